/* switch.c - see switch.h. */
#include "web/switch.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/process/program.h"
#include "lib/durable.h"
#include "lib/ini.h"
#include "lib/socket.h"
#include "lib/hex.h"
#include "web/certificate.h"

#define UNIT "holdfast-webd.service"

enum { LOOK_MS = 20, PATIENCE_MS = 5000 };

struct hf_error *switch_read_config(struct web_config *config)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = hf_ini_read(WEB_CONFIG, WEB_FILE_MOST, &text);

    return error != NULL ? error : web_config_parse(text, WEB_CONFIG, config);
}

/* --- sockets --- */

/* The address may be a VIP that another node has now. */
static struct hf_error *switch_bind(const struct in6_addr *address, uint32_t port, int type, int *fd)
{
    const struct sockaddr_in6 six = {
        .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port), .sin6_addr = *address};
    const struct sockaddr_in four = {
        .sin_family = AF_INET, .sin_port = six.sin6_port, .sin_addr.s_addr = address->s6_addr32[3]};
    const int on = 1, off = 0, flags = SOCK_NONBLOCK | SOCK_CLOEXEC;
    bool is_four = IN6_IS_ADDR_V4MAPPED(address);

    *fd = socket(is_four ? AF_INET : AF_INET6, type | flags, 0);
    if (*fd < 0 && IN6_IS_ADDR_UNSPECIFIED(address)) { /* a kernel without IPv6 */
        is_four = true;
        *fd = socket(AF_INET, type | flags, 0);
    }
    setsockopt(*fd, SOL_SOCKET, SO_REUSEADDR, type == SOCK_STREAM ? &on : &off, sizeof(on));
    setsockopt(*fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof(on));
    setsockopt(*fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
    if (bind(*fd, is_four ? (const struct sockaddr *)&four : (const struct sockaddr *)&six,
             is_four ? sizeof(four) : sizeof(six)) != 0 ||
        (type == SOCK_STREAM && listen(*fd, SOMAXCONN) != 0))
        return hf_error_errno(errno, "cannot listen on %s port %u", type == SOCK_STREAM ? "TCP" : "UDP",
                              port);
    return NULL;
}

struct hf_error *switch_listen(const struct web_config *config, struct web_sockets *sockets)
{
    struct hf_error *error;

    *sockets = (struct web_sockets){-1, -1, -1};
    error = switch_bind(&config->address, config->port, SOCK_STREAM, &sockets->http);
    if (error == NULL && config->dns_port != 0)
        error = switch_bind(&config->address, config->dns_port, SOCK_DGRAM, &sockets->dns_udp);
    if (error == NULL && config->dns_port != 0)
        error = switch_bind(&config->address, config->dns_port, SOCK_STREAM, &sockets->dns_tcp);
    return error;
}

void switch_close(struct web_sockets *sockets)
{
    close(sockets->http);
    close(sockets->dns_udp);
    close(sockets->dns_tcp);
}

/* --- the process --- */

struct hf_error *switch_claim(void)
{
    int fd;

    umask(022);
    hf_make_folder_of(WEB_RUNDIR);
    hf_make_folder_of(WEB_LOCK);
    fd = open(WEB_LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || fcntl(fd, F_SETLK, &(struct flock){.l_type = F_WRLCK}) != 0)
        return hf_error_errno(errno, "cannot lock " WEB_LOCK " (is holdfast-webd already running?)");
    return NULL;
}

/* Returns the daemon's process id, or 0 if it is not running. */
static pid_t switch_find(void)
{
    struct flock lock = {.l_type = F_WRLCK};
    int fd = open(WEB_LOCK, O_RDWR | O_CLOEXEC);
    bool held = fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    close(fd);
    return held ? lock.l_pid : 0;
}

static void switch_await(bool running)
{
    for (int waited = 0; (switch_find() > 0) != running && waited < PATIENCE_MS; waited += LOOK_MS)
        hf_sleep_ms(LOOK_MS);
}

static bool switch_has_systemd(void)
{
    return access("/run/systemd/system", F_OK) == 0;
}

static struct hf_error *switch_systemctl(const char *verb)
{
    char *argv[] = {(char *)"systemctl", (char *)"--no-reload", (char *)verb, (char *)UNIT, NULL};

    return switch_has_systemd() ? program_call(argv, NULL, PATIENCE_MS, NULL) : NULL;
}

static void switch_stop(void)
{
    pid_t pid;

    hf_error_free(switch_systemctl("stop"));
    pid = switch_find();
    if (pid > 0)
        kill(pid, SIGTERM);
    switch_await(false);
}

static struct hf_error *switch_start(void)
{
    struct hf_error *error = switch_systemctl("enable");
    int number = 0;

    if (getpwnam(WEB_USER) == NULL) /* installed without a package */
        hf_error_free(program_call((char *[]){(char *)"systemd-sysusers", NULL}, NULL, PATIENCE_MS, NULL));
    if (error == NULL)
        error = switch_systemctl("start");
    if (!switch_has_systemd())
        number = hf_child_detach(HF_SBINDIR "/holdfast-webd", (char *[]){(char *)"holdfast-webd", NULL});
    if (error == NULL && number != 0)
        error = hf_error_errno(number, "cannot start holdfast-webd");
    if (error == NULL)
        switch_await(true);
    return error;
}

/* --- orders --- */

/* Checks that the ports are free, allowing time for the previous daemon to release them. */
static struct hf_error *switch_try(const struct web_config *config)
{
    for (int waited = 0;; waited += LOOK_MS) {
        struct web_sockets sockets;
        struct hf_error *error = switch_listen(config, &sockets);

        switch_close(&sockets);
        if (error == NULL || waited >= PATIENCE_MS / 5)
            return error;
        hf_error_free(error);
        hf_sleep_ms(LOOK_MS);
    }
}

/* If the new configuration does not work, the previous one stays in effect. */
static struct hf_error *switch_on(const char *hex)
{
    size_t length;
    HF_CLEANUP(hf_freep)
    char *bytes = hex_read(hex, &length),
         *text = hf_strndup(bytes != NULL ? bytes : "?", length + (bytes == NULL)), *fingerprint = NULL;
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    struct hf_error *error = web_config_parse(text, "web.conf", &config);
    int number;

    hf_make_folder_of(WEB_CONFIG);
    if (error == NULL && config.tls)
        error = certificate_provide(&config, &fingerprint);
    if (error != NULL)
        return error;
    switch_stop();
    error = switch_try(&config);
    if (error == NULL && (number = hf_replace_file(WEB_CONFIG, text, length, 0644, (gid_t)-1)) != 0)
        error = hf_error_errno(number, "cannot write " WEB_CONFIG);
    if (error == NULL)
        return switch_start();
    if (access(WEB_CONFIG, F_OK) == 0)
        hf_error_free(switch_start());
    return error;
}

/* The certificate is kept, because clients may already trust it. */
static struct hf_error *switch_off(void)
{
    switch_stop();
    if (unlink(WEB_CONFIG) != 0 && errno != ENOENT)
        return hf_error_errno(errno, "cannot remove " WEB_CONFIG);
    return switch_systemctl("disable");
}

static struct hf_error *switch_describe(char **state)
{
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    HF_CLEANUP(hf_freep) char *fingerprint = NULL;
    struct hf_error *error = switch_read_config(&config);
    bool four = IN6_IS_ADDR_V4MAPPED(&config.address),
         all = IN6_IS_ADDR_UNSPECIFIED(&config.address) || (four && config.address.s6_addr32[3] == 0);
    char host[256] = "";

    if (error == NULL && config.tls)
        error = certificate_provide(&config, &fingerprint);
    if (error == NULL && switch_find() == 0)
        error = hf_error_new(HF_FAILED, "holdfast-webd is not running\n"
                                        "hint: see 'journalctl -t holdfast-webd'");
    if (error != NULL)
        return error;
    if (all)
        gethostname(host, sizeof(host) - 1);
    else
        inet_ntop(four ? AF_INET : AF_INET6, &config.address.s6_addr[four ? 12 : 0], host, sizeof(host));
    *state = hf_asprintf("%s://%s%s%s:%u/%s%s", config.tls ? "https" : "http", four || all ? "" : "[", host,
                         four || all ? "" : "]", config.port, fingerprint != NULL ? " " : "",
                         fingerprint != NULL ? fingerprint : "");
    return NULL;
}

struct hf_error *switch_obey(const char *order, char **state)
{
    struct hf_error *error = NULL;

    if (strncmp(order, "on ", strlen("on ")) == 0)
        error = switch_on(order + strlen("on "));
    else if (strcmp(order, "off") == 0)
        error = switch_off();
    if (error != NULL)
        return error;
    if (access(WEB_CONFIG, F_OK) == 0)
        return switch_describe(state);
    *state = hf_strdup("off");
    return NULL;
}
