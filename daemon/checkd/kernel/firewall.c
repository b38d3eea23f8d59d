/* firewall.c - see firewall.h. */
#include "daemon/checkd/kernel/firewall.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/checkd/kernel/nft_rules.h"
#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/child.h"
#include "lib/distribution.h"
#include "lib/log.h"

enum {
    NFT_MS = 3000,
    LOOK_MS = 200,  /* delay after an external change, since more may follow */
    REST_MS = 2000, /* minimum time between two comparisons */
};

struct firewall {
    qb_loop_t *loop;
    struct repairs *repairs;
    char *memory;
    char *rules; /* NULL until firewall_set() is called */
    char *left;  /* nft's listing of the table after we loaded it */
    int news;    /* socket for nftables notifications; -1: none */
    int64_t looked_at;
    qb_loop_timer_handle timer;
};

static int64_t now_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* --- nft --- */

static void read_rest(int fd, struct hf_buf *out)
{
    char bytes[4096];
    ssize_t got;

    while ((got = read(fd, bytes, sizeof(bytes))) > 0)
        hf_buf_add(out, bytes, (size_t)got);
}

/* Runs nft, which blocks for a few milliseconds.  input may be NULL.  out receives the output. */
static struct hf_error *run_nft(char *const *argv, const char *input, struct hf_buf *out)
{
    struct hf_child_spec spec = {.path = "/usr/sbin/nft", .argv = argv, .input = input};
    HF_CLEANUP(hf_buf_free) struct hf_buf errors = {0};
    int64_t end = now_ms() + NFT_MS;
    struct hf_child child;
    int status = 0, error = hf_child_start(&spec, &child);
    bool ended = false;

    if (error != 0) {
        HF_CLEANUP(hf_freep) char *hint = hf_install_hint("nftables");

        return hf_error_new(
            HF_REFUSED, "groups of addresses or ports, and fullnat, need nftables: cannot run %s: %s (%s)",
            spec.path, strerror(error), hint);
    }
    while (!ended && now_ms() < end) {
        struct pollfd fds[] = {
            {child.output, POLLIN, 0}, {child.errors, POLLIN, 0}, {child.pidfd, POLLIN, 0}};

        poll(fds, HF_ARRAY_LENGTH(fds), (int)(end - now_ms()));
        read_rest(child.output, out);
        read_rest(child.errors, &errors);
        ended = hf_child_reap(&child, &status);
    }
    if (!ended) {
        hf_child_signal(&child, SIGKILL);
        waitpid(child.pid, &status, 0);
    }
    read_rest(child.output, out);
    read_rest(child.errors, &errors);
    close(child.output);
    close(child.errors);
    close(child.pidfd);
    if (ended && WIFEXITED(status) && WEXITSTATUS(status) == 0)
        return NULL;
    if (errors.length > 0)
        errors.data[strcspn(errors.data, "\n")] = '\0';
    return hf_error_new(HF_REFUSED, "nft: %s", ended ? hf_buf_text(&errors) : "it did not end");
}

static char *show(void)
{
    char *argv[] = {"nft", "--stateless", "list", "table", "inet", "holdfast_ipvs", NULL};
    struct hf_buf out = {0};

    hf_error_free(run_nft(argv, NULL, &out)); /* a missing table gives empty output */
    return hf_buf_take(&out);
}

/* Replaces the table atomically: nft sends its input as one transaction. */
static struct hf_error *load(const char *rules)
{
    char *argv[] = {"nft", "-f", "-", NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0}, out = {0};

    hf_buf_puts(&text, "table " RULES_TABLE "\ndelete table " RULES_TABLE "\n");
    if (*rules != '\0')
        hf_buf_printf(&text, "table " RULES_TABLE " {\n%s}\n", rules);
    return run_nft(argv, hf_buf_text(&text), &out);
}

/* --- external changes --- */

static void look(void *context)
{
    struct firewall *firewall = context;
    HF_CLEANUP(hf_freep) char *now = NULL;
    struct hf_error *error;

    firewall->timer = 0;
    firewall->looked_at = now_ms();
    now = show();
    if (firewall->left == NULL || strcmp(now, firewall->left) == 0)
        return;
    error = load(firewall->rules);
    if (error == NULL)
        repairs_add(firewall->repairs, time(NULL), "the rules of nftables' table " RULES_TABLE " %s",
                    *now == '\0' ? "were missing" : "were others");
    hf_warn("somebody else changed nftables' table " RULES_TABLE ": %s",
            error == NULL ? "it is put right" : hf_error_text(error));
    hf_error_free(error);
}

static int32_t on_news(int32_t fd, int32_t events, void *context)
{
    struct firewall *firewall = context;
    char bytes[8192];
    int64_t now = now_ms(), at = firewall->looked_at + REST_MS;

    while (recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT) >= 0 || errno == ENOBUFS)
        ;
    if (firewall->timer == 0)
        qb_loop_timer_add(firewall->loop, QB_LOOP_LOW,
                          (uint64_t)(at > now + LOOK_MS ? at - now : LOOK_MS) * 1000000, firewall, look,
                          &firewall->timer);
    return 0;
}

static void watch(struct firewall *firewall)
{
    struct sockaddr_nl at = {.nl_family = AF_NETLINK};
    int group = NFNLGRP_NFTABLES;
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER);

    if (fd < 0 || bind(fd, (struct sockaddr *)&at, sizeof(at)) != 0 ||
        setsockopt(fd, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, &group, sizeof(group)) != 0) {
        hf_warn("cannot watch nftables: %s", strerror(errno));
        if (fd >= 0)
            close(fd);
        return;
    }
    firewall->news = fd;
    qb_loop_poll_add(firewall->loop, QB_LOOP_LOW, fd, POLLIN, firewall, on_news);
}

static void unwatch(struct firewall *firewall)
{
    qb_loop_timer_del(firewall->loop, firewall->timer);
    firewall->timer = 0;
    if (firewall->news < 0)
        return;
    qb_loop_poll_del(firewall->loop, firewall->news);
    close(firewall->news);
    firewall->news = -1;
}

/* --- setting the rules --- */

static void remember(const struct firewall *firewall, bool is_there)
{
    int fd = is_there ? open(firewall->memory, O_WRONLY | O_CREAT | O_CLOEXEC, 0600) : -1;

    if (fd >= 0)
        close(fd);
    else if (is_there || (unlink(firewall->memory) != 0 && errno != ENOENT))
        hf_warn("cannot write %s: %s", firewall->memory, strerror(errno));
}

struct hf_error *firewall_set(struct firewall *firewall, const char *rules)
{
    struct hf_error *error;

    if (firewall->rules != NULL && strcmp(firewall->rules, rules) == 0)
        return NULL;
    if (firewall->rules == NULL && *rules == '\0' && access(firewall->memory, F_OK) != 0)
        return NULL;
    if (*rules != '\0')
        remember(firewall, true);
    error = load(rules);
    if (error != NULL)
        return error;
    free(firewall->rules);
    free(firewall->left);
    firewall->rules = hf_strdup(rules);
    firewall->left = *rules == '\0' ? NULL : show();
    unwatch(firewall);
    if (*rules != '\0')
        watch(firewall);
    else
        remember(firewall, false);
    return NULL;
}

struct firewall *firewall_new(qb_loop_t *loop, const char *memory, struct repairs *repairs)
{
    struct firewall *firewall = hf_calloc(1, sizeof(*firewall));

    *firewall = (struct firewall){.loop = loop, .memory = hf_strdup(memory), .repairs = repairs, .news = -1};
    return firewall;
}

void firewall_free(struct firewall *firewall)
{
    if (firewall == NULL)
        return;
    unwatch(firewall);
    free(firewall->memory);
    free(firewall->rules);
    free(firewall->left);
    free(firewall);
}
