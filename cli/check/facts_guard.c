/* facts_guard.c - see facts.h: guard.conf, the lock servers and the watchdog. */
#include <errno.h>
#include <glob.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/config/hosts.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/ini.h"
#include "proto/conf/corosync_conf.h"
#include "proto/conf/guard_conf.h"
#include "proto/delays.h"
#include "proto/facts/guard.h"
#include "proto/guard/report.h"
#include "proto/lock/config.h"
#include "proto/lock/key.h"
#include "setup/watchdog.h"
#include "setup/watchdog_devices.h"

enum { GUARD_MS = 2000, CONFIG_MAX = 65536, LINKS = 8 };

/* guard.conf without the node's name, comments and whitespace. */
struct guard_text {
    struct hf_buf all;    /* Released versions compare this. */
    struct hf_buf shared; /* This also omits the watchdog, which depends on the machine. */
};

static struct hf_error *keep_line(void *context, const struct hf_ini_line *line)
{
    struct guard_text *text = context;

    if (line->name == NULL || strcmp(line->name, "node") == 0)
        return NULL;
    hf_buf_printf(&text->all, "%s=%s\n", line->name, line->value);
    if (strcmp(line->name, "watchdog") != 0 && strcmp(line->name, "watchdog-timeout") != 0)
        hf_buf_printf(&text->shared, "%s=%s\n", line->name, line->value);
    return NULL;
}

static void add_guard_file(struct survey *survey)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct guard_text kept = {0};
    struct hf_error *error = hf_ini_read(GUARD_CONFIG, CONFIG_MAX, &text);

    if (error == NULL)
        error = hf_ini_parse(text, GUARD_CONFIG, "", keep_line, &kept);
    if (error == NULL)
        survey_file_text(survey, GUARD_CONFIG, hf_buf_text(&kept.all), hf_buf_text(&kept.shared));
    hf_error_free(error);
    hf_buf_free(&kept.all);
    hf_buf_free(&kept.shared);
}

/* Returns the name of the node that has this address in corosync.conf, or NULL. The caller frees it. */
static char *node_at(const char *corosync, const char *address, const char *host)
{
    for (int link = 0; corosync != NULL && link < LINKS; link++) {
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("nodelist.node.ring%d_addr", link);

        for (int i = 0;; i++) {
            HF_CLEANUP(hf_freep) char *given = corosync_conf_get(corosync, path, i);
            char *name;

            if (given == NULL)
                break;
            if (strcmp(given, address) != 0 && strcmp(given, host) != 0)
                continue;
            name = corosync_conf_get(corosync, "nodelist.node.name", i);
            return name != NULL ? name : HF_STEAL(given);
        }
    }
    return NULL;
}

/* Replaces a numeric address with its host name, if it has one. */
static void find_host_name(char host[NI_MAXHOST])
{
    struct addrinfo *found;
    char name[NI_MAXHOST];

    if (getaddrinfo(host, NULL, &(struct addrinfo){.ai_flags = AI_NUMERICHOST}, &found) != 0)
        return;
    if (getnameinfo(found->ai_addr, found->ai_addrlen, name, sizeof(name), NULL, 0, NI_NAMEREQD) == 0)
        snprintf(host, NI_MAXHOST, "%s", name);
    freeaddrinfo(found);
}

/* Tells which machine each lock server is, so that findings can name it. */
static void add_lock_hosts(struct survey *survey, const struct guard_config *config)
{
    HF_CLEANUP(hf_freep) char *corosync = NULL;

    hf_error_free(hf_ini_read(COROSYNC_CONF, CONFIG_MAX, &corosync));
    for (unsigned i = 0; i < config->server_count; i++) {
        const char *server = config->servers[i].address;
        char address[256], port[8], interface[IFNAMSIZ], host[NI_MAXHOST];
        HF_CLEANUP(hf_freep) char *node = NULL;

        if (config->servers[i].name == NULL || !arbiter_address_parse(server, address, port))
            continue;
        snprintf(host, sizeof(host), "%s", config->servers[i].name);
        node = node_at(corosync, address, host);
        if (hosts_interface(address, interface)) {
            survey->serves_locks = true;
            SURVEY_FACT(survey, FACT_LOCK_HOST, server, "self");
        } else if (node != NULL) {
            SURVEY_FACT(survey, FACT_LOCK_HOST, server, "node", node);
        } else {
            find_host_name(host);
            SURVEY_FACT(survey, FACT_LOCK_HOST, server, "arbiter", host);
        }
    }
}

/* The guard does without a server whose name has never resolved. */
static void add_servers(struct survey *survey, struct guard_config *config)
{
    HF_CLEANUP(hf_freep) char *count = hf_asprintf("servers %u", config->server_count);
    struct hf_error *error = guard_config_resolve(config);

    SURVEY_FACT(survey, FACT_GUARD,
                error != NULL              ? hf_error_text(error)
                : config->server_count > 0 ? count
                                           : "quorum");
    add_lock_hosts(survey, config);
    /* With an arbiter, the nodes become lock servers as soon as they can reach each other. */
    if (config->server_count == 0 && config->arbiter != NULL)
        survey->serves_locks = true;
    hf_error_free(error);
}

/* Compares the recorded pauses and round trips with the lease. */
static void add_delays(struct survey *survey, uint32_t lease_ms)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(delays_clear) struct delays record = {0};
    int number = hf_read_file(DELAYS_PATH, DELAYS_FILE_MAX, &text);

    if (number != 0 && number != ENOENT)
        SURVEY_FACT(survey, FACT_UNREAD, "pauses and round trips, because " DELAYS_PATH " is unreadable");
    delays_parse(&record, hf_buf_text(&text));
    for (enum delay_kind kind = 0; kind < DELAY_KINDS; kind++) {
        struct delay_summary summary =
            delays_summarize(&record, kind, lease_ms, delays_day(hf_realtime_ms()));

        if (summary.excessive > 0)
            SURVEY_FACT(survey, FACT_DELAYS, delay_kind_name(kind), FACT_NUMBER(lease_ms),
                        FACT_NUMBER(summary.excessive), FACT_NUMBER(summary.longest_ms),
                        FACT_NUMBER(summary.coverable), FACT_NUMBER(summary.advised_lease_ms));
    }
}

/* Adds the status that the guard reports, if it is running. */
static void add_status(struct survey *survey, const struct guard_config *config, bool is_valid)
{
    struct guard_status status = {0};
    struct hf_error *error = access(GUARD_SOCKET, F_OK) == 0
                                 ? guard_ask(NULL, GUARD_MS, &status)
                                 : hf_error_new(HF_FAILED, "the guard is not running");
    bool has = error == NULL ? status.watchdog.mode != GUARD_WATCHDOG_OFF &&
                                   status.watchdog.mode != GUARD_WATCHDOG_MISSING
                             : config->watchdog != NULL;
    /* An idle guard does not try its device. */
    bool is_missing = config->watchdog != NULL && access(config->watchdog, F_OK) != 0;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *no_reset = config->watchdog != NULL ? watchdog_check_reset(config->watchdog) : NULL;
    glob_t found = {0};

    /* holdfastd publishes these itself, but `check' also works without it. */
    if (!survey->published) {
        facts_of_lock_servers(&status, &survey->facts);
        facts_of_lock_paths(&status, &survey->facts);
        if (config->server_count > 0)
            add_delays(survey, status.lease.lease_ms != 0 ? status.lease.lease_ms : config->lease_ms);
    }
    if (has && is_valid && config->watchdog == NULL)
        SURVEY_FACT(survey, FACT_WATCHDOG, "yes", "until-reboot");
    else if (no_reset != NULL)
        SURVEY_FACT(survey, FACT_WATCHDOG, "yes", "only-logs");
    else if (has && config->watchdog != NULL && watchdog_is_softdog(config->watchdog) &&
             access(WATCHDOG_SOFTDOG_FILE, F_OK) != 0)
        SURVEY_FACT(survey, FACT_WATCHDOG, "yes", "not-loaded-at-boot");
    else
        SURVEY_FACT(survey, FACT_WATCHDOG, has && !is_missing ? "yes" : "no");
    SURVEY_FACT(survey, FACT_WATCHDOG_DEVICE, glob("/dev/watchdog*", 0, NULL, &found) == 0 ? "yes" : "no");
    globfree(&found);
    hf_error_free(error);
    guard_status_clear(&status);
}

/* A running lock server does not notice a mistake in its file before its next start. */
static void add_server_file(struct survey *survey)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    survey_watch(survey, ARBITER_CONFIG);
    arbiter_config_init(&config);
    if (access(ARBITER_CONFIG, R_OK) == 0)
        error = arbiter_config_read(ARBITER_CONFIG, &config);
    if (error != NULL)
        SURVEY_FACT(survey, FACT_ARBITER_CONF, hf_error_text(error));
}

/* Only root can read the key. */
static struct hf_error *check_key(const struct guard_config *config)
{
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    struct hf_error *error;

    if (config->server_count == 0 || config->key == NULL)
        return NULL;
    if (access(config->key, R_OK) != 0)
        return errno == ENOENT ? hf_error_new(HF_REFUSED, "its key %s does not exist", config->key) : NULL;
    if (config->is_arranged || config->cluster == NULL)
        return NULL;
    error = lock_keys_read(config->key, &keys);
    if (error != NULL || strcmp(keys.cluster, config->cluster) == 0)
        return error;
    return hf_error_new(HF_REFUSED, "its key %s is for cluster %s, not for %s", config->key, keys.cluster,
                        config->cluster);
}

static struct hf_error *read_usable(struct guard_config *config)
{
    struct hf_error *error = guard_config_read(GUARD_CONFIG, config);

    if (error == NULL)
        error = check_key(config);
    return error != NULL ? error : guard_config_check_name(config, GUARD_CONFIG);
}

void survey_guard(struct survey *survey)
{
    struct guard_config config;
    struct hf_error *error = NULL;

    survey_watch(survey, GUARD_CONFIG);
    survey_watch(survey, GUARD_ARRANGED);
    survey_watch(survey, GUARD_SOCKET); /* A restarted guard may have gained a watchdog. */
    guard_config_init(&config);
    if (access(GUARD_CONFIG, F_OK) != 0 && access(GUARD_SOCKET, F_OK) != 0)
        SURVEY_FACT(survey, FACT_GUARD, "absent");
    else if ((error = read_usable(&config)) != NULL)
        SURVEY_FACT(survey, FACT_GUARD, hf_error_text(error));
    else
        add_servers(survey, &config);
    if (config.key != NULL)
        survey_watch(survey, config.key);
    if (error == NULL)
        add_guard_file(survey);
    if (error == NULL && config.key != NULL && !config.is_arranged)
        survey_file(survey, config.key, NULL);
    if (survey->serves_locks)
        add_server_file(survey);
    add_status(survey, &config, error == NULL);
    hf_error_free(error);
    guard_config_free(&config);
}
