/* main.c - holdfast-webd, which serves the cluster's web page, API and endpoints. See doc/web.md.
 *
 * It runs as two processes. The server handles the network as an unprivileged user. The broker stays root and
 * does not use the network. Neither has state to save at shutdown, and each exits when the other does. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "proto/conf/guard_conf.h"
#include "lib/clock.h"
#include "lib/ini.h"
#include "lib/error_hint.h"
#include "lib/log.h"
#include "lib/program.h"
#include "lib/socket.h"
#include "lib/text.h"
#include "lib/xml.h"
#include "web/broker/balancers.h"
#include "web/broker/broker.h"
#include "web/broker/identity.h"
#include "web/certificate.h"
#include "web/server/nameserver.h"
#include "web/server/routes.h"
#include "web/switch.h"

#define NAME "holdfast-webd"

enum { TICK_NS = 1000 * 1000 * 1000, JOBS_WAITING = 256 };

static const char usage_text[] =
    "usage: holdfast-webd [-f] [-v]\n"
    "Serves the web page and the API. 'holdfast web on' writes the settings to " WEB_CONFIG ".\n"
    "  -f, --foreground     log to standard error instead of syslog\n"
    "  -v, --verbose        log debug messages too\n"
    "  -V, --version\n"
    "holdfastd uses these options for requests from other nodes:\n"
    "      --servers        print the services and servers of this machine\n"
    "      --switch         apply a request of 'holdfast web' from standard input\n"
    "The unit uses this option, because the daemon cannot write to /etc:\n"
    "      --certificate    create the self-signed certificate if it is missing or outdated\n"
    "Example: holdfast-webd --foreground\n";

/* --- the server --- */

struct server {
    struct site site;
    struct http *http;
};

static void server_tick(void *context)
{
    struct server *server = context;
    int64_t now = hf_monotonic_ms();

    endpoints_tick(server->site.endpoints, now);
    views_tick(server->site.views, now);
    http_tick(server->http, now);
    qb_loop_timer_add(server->site.loop, QB_LOOP_HIGH, TICK_NS, server, server_tick, NULL);
}

static int32_t server_on_broker_end(int32_t fd, int32_t events, void *loop)
{
    qb_loop_stop(loop);
    return 0;
}

static struct hf_error *server_give_up_root(const struct web_config *config, char **certificate, char **key)
{
    struct hf_error *error = NULL;

    if (config->tls)
        error = hf_ini_read(config->certificate != NULL ? config->certificate : WEB_CERTIFICATE,
                            WEB_FILE_MOST, certificate);
    if (config->tls && error == NULL)
        error = hf_ini_read(config->key != NULL ? config->key : WEB_KEY, WEB_FILE_MOST, key);
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return error != NULL ? error : identity_become(WEB_USER);
}

static struct hf_error *server_run(const struct web_config *config, const struct web_sockets *sockets,
                                   int end)
{
    HF_CLEANUP(hf_freep) char *names = certificate_names(config), *certificate = NULL, *key = NULL;
    struct hf_error *error = server_give_up_root(config, &certificate, &key);
    HF_CLEANUP(hf_freep) char *node = guard_config_node_name();
    qb_loop_t *loop = qb_loop_create();
    struct server server = {.site = {.loop = loop, .config = config, .node = node, .names = names}};
    struct directory *directory;

    if (error == NULL)
        error = http_start(
            &(struct http_spec){loop, sockets->http, certificate, key, routes_handle, &server.site},
            &server.http);
    if (error != NULL)
        return error;
    directory = directory_new();
    server.site.endpoints = endpoints_new(loop, directory);
    server.site.views = views_new(loop, routes_present, &server.site);
    if (config->dns_port != 0)
        nameserver_new(loop, sockets->dns_udp, sockets->dns_tcp,
                       &(struct dns_zone){.directory = directory, .domain = config->domain});
    qb_loop_poll_add(loop, QB_LOOP_HIGH, end, POLLIN, loop, server_on_broker_end);
    hf_notice("serving on port %u, %s TLS", config->port, config->tls ? "with" : "without");
    server_tick(&server);
    qb_loop_run(loop);
    return NULL;
}

/* --- both processes --- */

static struct hf_error *listen_for_jobs(int *listener)
{
    const struct passwd *user = getpwnam(WEB_USER);
    struct hf_error *error;

    if (user == NULL)
        return hf_error_new(HF_FAILED, "user " WEB_USER " does not exist\nhint: run 'systemd-sysusers'");
    error = switch_claim();
    if (error == NULL)
        error = hf_socket_listen(BROKER_SOCKET, SOCK_STREAM, 0600, JOBS_WAITING, listener);
    if (error == NULL && chown(BROKER_SOCKET, user->pw_uid, user->pw_gid) != 0)
        error = hf_error_errno(errno, "cannot change the owner of " BROKER_SOCKET " to " WEB_USER);
    return error;
}

static struct hf_error *serve(void)
{
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    HF_CLEANUP(hf_freep) char *fingerprint = NULL;
    struct hf_error *error = switch_read_config(&config);
    struct web_sockets sockets;
    int listener = -1, ends[2];
    pid_t server;

    if (error == NULL && config.tls)
        error = certificate_provide(&config, &fingerprint);
    if (error == NULL)
        error = switch_listen(&config, &sockets);
    if (error == NULL)
        error = listen_for_jobs(&listener);
    if (error != NULL)
        return error;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0 || (server = fork()) < 0)
        return hf_error_errno(errno, "cannot start the server process");
    if (server == 0) {
        close(listener);
        close(ends[0]);
        _exit(hf_daemon_fail(NAME, server_run(&config, &sockets, ends[1])));
    }
    switch_close(&sockets);
    close(ends[1]);
    broker_serve(listener, ends[0], &config);
    return hf_error_new(HF_FAILED, "the server process has exited");
}

static int provide_certificate(void)
{
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    HF_CLEANUP(hf_freep) char *fingerprint = NULL;
    struct hf_error *error = switch_read_config(&config);

    if (error == NULL && config.tls)
        error = certificate_provide(&config, &fingerprint);
    return error == NULL ? HF_OK : hf_daemon_fail(NAME, error);
}

/* --- for holdfastd --- */

static int print_servers(void)
{
    json_auto_t *services = balancers_here();

    return json_dumpf(services, stdout, JSON_COMPACT) == 0 ? HF_OK : HF_FAILED;
}

static int obey(void)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = hf_text_read(STDIN_FILENO, WEB_FILE_MOST, "order", &text);
    HF_CLEANUP(hf_freep) char *state = NULL;

    if (error == NULL)
        error = switch_obey(hf_buf_text(&text) + strspn(hf_buf_text(&text), " "), &state);
    HF_CLEANUP(hf_freep) char *problem = hf_hints_inline(hf_error_text(error), '\n');

    printf("%s\t%s\n", error != NULL ? "problem" : "state", error != NULL ? problem : state);
    return (int)hf_error_kind(error);
}

int main(int argc, char **argv)
{
    bool foreground = false, verbose = false, servers = false, switches = false, certifies = false;
    const struct hf_option known[] = {
        {.name = "foreground", .letter = 'f', .flag = &foreground},
        {.name = "verbose", .letter = 'v', .flag = &verbose},
        {.name = "servers", .flag = &servers},
        {.name = "switch", .flag = &switches},
        {.name = "certificate", .flag = &certifies},
    };
    const struct hf_program program = {
        .name = NAME, .usage = usage_text, .options = known, .option_count = HF_ARRAY_LENGTH(known)};
    int code = hf_program_options(&program, argc, argv);

    hf_xml_init();
    if (code >= 0)
        return code;
    if (servers)
        return print_servers();
    if (switches)
        return obey();
    hf_daemon_begin(NAME, foreground, verbose);
    return certifies ? provide_certificate() : hf_daemon_fail(NAME, serve());
}
