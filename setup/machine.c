/* machine.c - see machine.h. */
#include "setup/machine.h"

#include <glob.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/process/program.h"
#include "proto/lock/config.h"
#include "setup/files.h"
#include "lib/distribution.h"

enum { RUN_MS = 120000, MOVE_MS = 1900000, WAIT_S = 90, WORDS_MAX = 12 };

struct hf_error *machine_name(char name[FRAME_NAME_MAX + 1])
{
    char found[256] = "";

    gethostname(found, sizeof(found) - 1);
    if (strlen(found) > FRAME_NAME_MAX || !frame_name_ok(found) || strcmp(found, "localhost") == 0)
        return hf_error_new(HF_REFUSED,
                            "the host name '%s' cannot be used as a node name\n"
                            "hint: change it with 'hostnamectl hostname NAME'",
                            found);
    memcpy(name, found, strlen(found) + 1);
    return NULL;
}

/* --- addresses --- */

/* Whether the interface only connects this host's containers or virtual machines. */
static bool is_inner(const char *interface)
{
    static const char *const inner[] = {"docker", "veth",  "virbr",  "br-",  "cni",
                                        "lxc",    "lxdbr", "podman", "vnet", "tap"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(inner); i++)
        if (strncmp(interface, inner[i], strlen(inner[i])) == 0)
            return true;
    return false;
}

static unsigned bits_of(const unsigned char *mask, size_t length)
{
    unsigned bits = 0;

    for (size_t i = 0; i < length; i++)
        bits += (unsigned)__builtin_popcount(mask[i]);
    return bits;
}

static bool take(const struct ifaddrs *at, int family, struct plan_address *address)
{
    if (at->ifa_addr == NULL || at->ifa_netmask == NULL || at->ifa_addr->sa_family != family ||
        (at->ifa_flags & (IFF_LOOPBACK | IFF_POINTOPOINT)) != 0 || (at->ifa_flags & IFF_UP) == 0 ||
        is_inner(at->ifa_name))
        return false;
    if (family == AF_INET) {
        const struct sockaddr_in *one = (const void *)at->ifa_addr, *mask = (const void *)at->ifa_netmask;

        inet_ntop(AF_INET, &one->sin_addr, address->text, sizeof(address->text));
        address->prefix = bits_of((const void *)&mask->sin_addr, sizeof(mask->sin_addr));
        return address->prefix < 32;
    }

    const struct sockaddr_in6 *one = (const void *)at->ifa_addr, *mask = (const void *)at->ifa_netmask;

    inet_ntop(AF_INET6, &one->sin6_addr, address->text, sizeof(address->text));
    address->prefix = bits_of((const void *)&mask->sin6_addr, sizeof(mask->sin6_addr));
    return !IN6_IS_ADDR_LINKLOCAL(&one->sin6_addr) && address->prefix < 128;
}

void machine_addresses(struct plan_addresses *addresses)
{
    char taken[PLAN_LINKS_MAX][IF_NAMESIZE];
    struct ifaddrs *all = NULL;

    addresses->count = 0;
    if (getifaddrs(&all) != 0)
        return;
    for (int family = AF_INET; family != 0; family = family == AF_INET ? AF_INET6 : 0)
        for (const struct ifaddrs *at = all; at != NULL && addresses->count < PLAN_LINKS_MAX;
             at = at->ifa_next) {
            bool had = false;

            for (size_t i = 0; i < addresses->count; i++)
                had = had || strcmp(taken[i], at->ifa_name) == 0;
            if (had || !take(at, family, &addresses->list[addresses->count]))
                continue;
            snprintf(taken[addresses->count++], IF_NAMESIZE, "%s", at->ifa_name);
        }
    freeifaddrs(all);
}

static bool is_among(const char *address, const struct plan_addresses *addresses, const char *seen)
{
    for (size_t i = 0; i < addresses->count; i++)
        if (strcmp(addresses->list[i].text, address) == 0)
            return true;
    return strcmp(address, seen) == 0;
}

static bool leads_to(const char *name, const struct plan_addresses *addresses, const char *seen)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_DGRAM};
    struct addrinfo *found = NULL;
    char text[INET6_ADDRSTRLEN];
    bool same = is_among(name, addresses, seen);

    if (same || getaddrinfo(name, NULL, &hints, &found) != 0)
        return same;
    for (const struct addrinfo *at = found; at != NULL && !same; at = at->ai_next)
        same = getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof(text), NULL, 0, NI_NUMERICHOST) == 0 &&
               is_among(text, addresses, seen);
    freeaddrinfo(found);
    return same;
}

char *machine_find(const char *conf, const struct plan_addresses *addresses, const char *seen)
{
    int count = plan_count(conf);

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *address = plan_address(conf, i);

        if (address != NULL && leads_to(address, addresses, seen))
            return plan_node(conf, i);
    }
    return NULL;
}

static bool shares_network(const struct ifaddrs *own, const struct sockaddr_in *other, bool *is_own)
{
    const struct sockaddr_in *address = (const void *)own->ifa_addr, *mask = (const void *)own->ifa_netmask;

    if (address == NULL || mask == NULL || address->sin_family != AF_INET ||
        ((address->sin_addr.s_addr ^ other->sin_addr.s_addr) & mask->sin_addr.s_addr) != 0)
        return false;
    *is_own |= address->sin_addr.s_addr == other->sin_addr.s_addr || (own->ifa_flags & IFF_LOOPBACK) != 0;
    return true;
}

static bool is_on_own_network(const char *host, bool *is_own)
{
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_DGRAM};
    struct addrinfo *found = NULL;
    struct ifaddrs *all = NULL;
    bool is_near = false;

    if (getaddrinfo(host, NULL, &hints, &found) != 0)
        return false;
    if (getifaddrs(&all) != 0)
        all = NULL;
    for (const struct addrinfo *at = found; at != NULL; at = at->ai_next)
        for (const struct ifaddrs *own = all; own != NULL; own = own->ifa_next)
            is_near |= shares_network(own, (const void *)at->ai_addr, is_own);
    freeifaddrs(all);
    freeaddrinfo(found);
    return is_near;
}

bool machine_has_neighbour(const char *host)
{
    bool is_own = false;

    return is_on_own_network(host, &is_own) && !is_own;
}

bool machine_is_host(const char *host)
{
    bool is_own = false;

    return is_on_own_network(host, &is_own) && is_own;
}

/* --- programs and units --- */

struct hf_error *machine_run(const char *program, ...)
{
    char *argv[WORDS_MAX + 1] = {(char *)program};
    int count = 1;
    va_list words;

    va_start(words, program);
    while (count < WORDS_MAX && (argv[count] = va_arg(words, char *)) != NULL)
        count++;
    va_end(words);
    argv[count] = NULL;
    return program_call(argv, NULL, RUN_MS, NULL);
}

static bool succeeds(struct hf_error *error)
{
    bool good = error == NULL;

    hf_error_free(error);
    return good;
}

bool machine_has_systemd(void)
{
    return access("/run/systemd/system", F_OK) == 0;
}

struct hf_error *machine_check(bool is_node)
{
    HF_CLEANUP(hf_freep) char *corosync = program_find("corosync");

    /* An arbiter in a container may be any user that can write its files. */
    if (!is_node && !machine_has_systemd())
        return NULL;
    if (geteuid() != 0)
        return hf_error_new(HF_REFUSED, "this command must be run as root");
    if (!machine_has_systemd())
        return hf_error_new(HF_REFUSED, "this machine does not run systemd\n"
                                        "hint: set up its services manually; see doc/setup.md");
    if (!is_node)
        return NULL;
    if (corosync == NULL) {
        HF_CLEANUP(hf_freep) char *hint = hf_install_hint("corosync");

        return hf_error_new(HF_REFUSED,
                            "corosync is not installed\n"
                            "hint: %s",
                            hint);
    }
    if (succeeds(machine_run("systemctl", "is-active", "pacemaker", NULL)) &&
        !succeeds(machine_run("systemctl", "is-active", "holdfast-pacemaker", NULL)))
        return hf_error_new(HF_REFUSED,
                            "Pacemaker is running on this machine and would start the same services\n"
                            "hint: run 'systemctl disable --now pacemaker' first");
    return NULL;
}

char *machine_conf(void)
{
    char *conf = files_read(COROSYNC_CONF);

    if (conf != NULL && plan_is_sample(conf))
        hf_freep(&conf);
    return conf;
}

struct hf_error *machine_node_conf(char **conf)
{
    struct hf_error *error = machine_check(true);

    *conf = machine_conf();
    return error != NULL || *conf != NULL ? error
                                          : hf_error_new(HF_REFUSED, "this machine is not in a cluster");
}

struct hf_error *machine_guard(struct guard_config *guard)
{
    guard_config_init(guard);
    return guard_config_read(GUARD_CONF, guard);
}

struct hf_error *machine_make_users(void)
{
    struct hf_error *error = machine_run("systemd-sysusers", NULL);

    return error != NULL ? error : machine_run("systemd-tmpfiles", "--create", "holdfast-arbiter.conf", NULL);
}

struct hf_error *machine_start_node(bool afresh)
{
    struct hf_error *error = machine_make_users();

    if (error == NULL)
        error = machine_run("systemctl", "enable", "corosync", "holdfast-guard", "holdfastd", NULL);
    if (error == NULL)
        error = machine_run("systemctl", afresh ? "restart" : "start", "corosync", NULL);
    if (error == NULL)
        error = machine_run("systemctl", "restart", "holdfast-guard", "holdfastd", NULL);
    return error;
}

struct hf_error *machine_end_daemon(void)
{
    char *argv[] = {(char *)"systemctl", (char *)"disable", (char *)"--now", (char *)"holdfastd", NULL};

    return program_call(argv, NULL, MOVE_MS, NULL);
}

struct hf_error *machine_pause_node(void)
{
    char *argv[] = {(char *)"systemctl", (char *)"stop", (char *)"holdfastd", NULL};
    struct hf_error *error = program_call(argv, NULL, MOVE_MS, NULL);

    return error != NULL ? error : machine_run("systemctl", "stop", "holdfast-guard", "corosync", NULL);
}

static bool has_lock_keys(const struct arbiter_config *config)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("%s/*.key", config->key_dir);
    glob_t keys = {0};
    bool found = glob(pattern, GLOB_NOSORT, NULL, &keys) == 0;

    globfree(&keys);
    return found;
}

bool machine_is_arbiter(void)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};

    if (conf != NULL || access(GUARD_CONF, F_OK) == 0)
        return false;
    arbiter_config_here(&config);
    return config.ca != NULL || has_lock_keys(&config);
}

bool machine_unit_is_enabled(const char *unit)
{
    return succeeds(machine_run("systemctl", "is-enabled", unit, NULL));
}

bool machine_unit_has_failed(const char *unit)
{
    return succeeds(machine_run("systemctl", "is-failed", unit, NULL));
}

bool machine_serves_at_boot(void)
{
    return machine_unit_is_enabled("holdfastd");
}

void machine_stop_node(bool corosync)
{
    hf_error_free(machine_run("systemctl", "disable", "--now", "holdfastd", "holdfast-guard", NULL));
    hf_error_free(machine_run("systemctl", "stop", "holdfast-runner", NULL));
    /* A lock server that is enabled in its own right may be the arbiter of other clusters. */
    if (!machine_unit_is_enabled("holdfast-arbiterd"))
        hf_error_free(machine_run("systemctl", "stop", "holdfast-arbiterd", NULL));
    hf_error_free(machine_run("systemctl", "stop", "holdfast-hookd", NULL));
    if (corosync)
        hf_error_free(machine_run("systemctl", "disable", "--now", "corosync", NULL));
}

/* --- the cluster --- */

static int count_of(const char *json, const char *key)
{
    int count = 0;

    for (const char *at = json; (at = strstr(at, key)) != NULL; at++)
        count++;
    return count;
}

struct hf_error *machine_wait(int members)
{
    char *argv[] = {(char *)"holdfast", (char *)"--json", (char *)"cluster", (char *)"status", NULL};
    int found = 0;

    for (int64_t end = hf_monotonic_ms() + WAIT_S * INT64_C(1000); hf_monotonic_ms() < end;) {
        HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};
        struct hf_error *error = program_call(argv, NULL, RUN_MS, &output);

        found = error == NULL && strstr(hf_buf_text(&output), "\"joined\": true") != NULL
                    ? count_of(hf_buf_text(&output), "\"name\": ")
                    : 0;
        hf_error_free(error);
        if (found >= members)
            return NULL;
        hf_sleep_ms(200);
    }
    return hf_error_new(HF_TIMED_OUT, "timed out after %d s: %s", WAIT_S,
                        found == 0 ? "holdfastd does not answer\n"
                                     "hint: see 'journalctl -u holdfastd -u corosync'"
                                   : "the other nodes are unreachable\n"
                                     "hint: allow UDP port 5405 between the nodes");
}

bool machine_hears(const char *node)
{
    char *argv[] = {(char *)"holdfast", (char *)"--json", (char *)"cluster", (char *)"status", NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};
    HF_CLEANUP(hf_freep) char *member = hf_asprintf("\"name\": \"%s\"", node);

    hf_error_free(program_call(argv, NULL, RUN_MS, &output));
    return count_of(hf_buf_text(&output), member) > 0;
}

bool machine_hears_id(const char *id)
{
    HF_CLEANUP(hf_freep) char *key = hf_asprintf("runtime.members.%s.status", id);
    char *argv[] = {(char *)"corosync-cmapctl", (char *)"-g", key, NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};

    hf_error_free(program_call(argv, NULL, RUN_MS, &output));
    return strstr(hf_buf_text(&output), "joined") != NULL;
}
