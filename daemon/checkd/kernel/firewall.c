/* firewall.c - see firewall.h. */
#include "daemon/checkd/kernel/firewall.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "daemon/checkd/kernel/nft_rules.h"
#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/clock.h"
#include "lib/distribution.h"
#include "lib/log.h"
#include "lib/process/program.h"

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

/* --- nft --- */

/* Runs nft, which blocks for a few milliseconds.  input may be NULL.  out receives the output. */
static struct hf_error *run_nft(char *const *argv, const char *input, struct hf_buf *out)
{
    struct hf_child_spec spec = {.path = "/usr/sbin/nft", .argv = argv, .input = input};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    struct hf_error *error;
    const char *errors;

    if (access(spec.path, X_OK) != 0) {
        int number = errno;
        HF_CLEANUP(hf_freep) char *hint = hf_install_hint("nftables");

        return hf_error_new(
            HF_REFUSED, "groups of addresses or ports, and fullnat, need nftables: cannot run %s: %s (%s)",
            spec.path, strerror(number), hint);
    }
    error = program_run(&spec, NFT_MS, SIZE_MAX, &result);
    hf_buf_puts(out, hf_buf_text(&result.output));
    errors = hf_buf_text(&result.errors);
    if (error == NULL && result.code != 0)
        error = hf_error_new(HF_REFUSED, "%.*s", (int)strcspn(errors, "\n"), errors);
    return hf_error_wrap(error, "nft");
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
    firewall->looked_at = hf_monotonic_ms();
    now = show();
    if (firewall->left == NULL || strcmp(now, firewall->left) == 0)
        return;
    error = load(firewall->rules);
    if (error == NULL)
        repairs_add(firewall->repairs, time(NULL), "the rules of nftables table " RULES_TABLE " %s",
                    *now == '\0' ? "were missing" : "were changed");
    hf_warn("another program changed nftables table " RULES_TABLE ": %s",
            error == NULL ? "repaired it" : hf_error_text(error));
    hf_error_free(error);
}

static int32_t on_news(int32_t fd, int32_t events, void *context)
{
    struct firewall *firewall = context;
    char bytes[8192];
    int64_t now = hf_monotonic_ms(), at = firewall->looked_at + REST_MS;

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
