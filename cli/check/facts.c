/* facts.c - see facts.h: this machine's versions, guard, watchdog and clock. */
#include "cli/check/facts.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/timex.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "lib/process/program.h"
#include "proto/conf/guard_conf.h"
#include "proto/guard/report.h"
#include "lib/distribution.h"
#include "lib/hash.h"
#include "lib/ini.h"
#include "lib/text.h"

enum { PROGRAM_MS = 5000, GUARD_MS = 2000, CONFIG_MAX = 65536 };

void check_fact(struct hf_buf *facts, const char *word, const char *const *fields, size_t count)
{
    hf_buf_puts(facts, word);
    for (size_t i = 0; i < count; i++) {
        hf_buf_putc(facts, '\t');
        for (const char *c = fields[i]; *c != '\0'; c++)
            hf_buf_putc(facts, (unsigned char)*c < ' ' ? ' ' : *c);
    }
    hf_buf_putc(facts, '\n');
}

static void put_digest(struct hf_buf *facts, const char *path, const char digest[HF_SHA256_TEXT],
                       const char *resource)
{
    HF_CLEANUP(hf_freep) char *changed = NULL;
    struct stat status = {0};

    stat(path, &status);
    changed = hf_asprintf("%" PRId64, (int64_t)status.st_mtime);
    CHECK_FACT(facts, "file", path, digest, changed, resource);
}

/* A file that does not exist leaves the digest as it is.  False if the file cannot be read. */
static bool digest_file(const char *path, char digest[HF_SHA256_TEXT])
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct hf_sha256 *hash;
    char bytes[8192];
    ssize_t got;

    if (fd < 0)
        return errno == ENOENT;
    hash = hf_sha256_begin();
    while ((got = read(fd, bytes, sizeof(bytes))) > 0)
        hf_sha256_add(hash, bytes, (size_t)got);
    hf_sha256_end_text(hash, digest);
    close(fd);
    return got == 0;
}

void check_fact_file(struct hf_buf *facts, const char *path, const char *resource)
{
    char digest[HF_SHA256_TEXT] = "-";

    if (!digest_file(path, digest))
        return; /* the user may lack permission to read it */
    put_digest(facts, path, digest, resource);
}

/* --- the guard --- */

/* Collects guard.conf without the parts that may differ between nodes: the node name, comments and
 * whitespace. */
static struct hf_error *keep_line(void *context, const struct hf_ini_line *line)
{
    if (line->name != NULL && strcmp(line->name, "node") != 0)
        hf_buf_printf(context, "%s=%s\n", line->name, line->value);
    return NULL;
}

static void add_guard_file(struct hf_buf *facts)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf same = {0};
    struct hf_error *error = hf_ini_read(GUARD_CONFIG, CONFIG_MAX, &text);
    char digest[HF_SHA256_TEXT];

    if (error == NULL)
        error = hf_ini_parse(text, GUARD_CONFIG, "", keep_line, &same);
    if (error == NULL) {
        hf_sha256_text(hf_buf_text(&same), same.length, digest);
        put_digest(facts, GUARD_CONFIG, digest, "");
    }
    hf_error_free(error);
}

/* The guard resolves host names at startup, and does not start if one is unknown. */
static void add_servers(struct hf_buf *facts, struct guard_config *config)
{
    HF_CLEANUP(hf_freep) char *count = hf_asprintf("servers %u", config->server_count);
    struct hf_error *error = guard_config_resolve(config, 0);

    CHECK_FACT(facts, "guard",
               error != NULL              ? hf_error_text(error)
               : config->server_count > 0 ? count
                                          : "quorum");
    hf_error_free(error);
}

/* Adds the status that the guard reports, if it is running. */
static void add_status(struct hf_buf *facts, const struct guard_config *config)
{
    struct guard_status status = {0};
    struct hf_error *error = guard_ask(NULL, GUARD_MS, &status);
    bool has = error == NULL ? status.watchdog.mode != GUARD_WATCHDOG_OFF &&
                                   status.watchdog.mode != GUARD_WATCHDOG_MISSING
                             : config->watchdog != NULL;
    glob_t found = {0};

    for (size_t i = 0; error == NULL && i < status.server_count; i++)
        if (!status.servers[i].up || status.servers[i].reason[0] != '\0')
            CHECK_FACT(facts, "lock-server", status.servers[i].name,
                       status.servers[i].reason[0] != '\0' ? status.servers[i].reason : "it does not answer");
    for (size_t i = 0; error == NULL && i < status.path_count; i++)
        if (!status.paths[i].up && status.servers[status.paths[i].server].up)
            CHECK_FACT(facts, "lock-path", status.servers[status.paths[i].server].name,
                       status.paths[i].address, status.paths[i].reason);
    CHECK_FACT(facts, "watchdog", has ? "yes" : "no");
    CHECK_FACT(facts, "watchdog-device", glob("/dev/watchdog*", 0, NULL, &found) == 0 ? "yes" : "no");
    globfree(&found);
    hf_error_free(error);
    guard_status_clear(&status);
}

static void add_guard(const xmlDoc *cib, struct hf_buf *facts)
{
    struct guard_config config;
    struct hf_error *error = NULL;

    guard_config_init(&config);
    if (access(GUARD_CONFIG, F_OK) != 0)
        CHECK_FACT(facts, "guard", "absent");
    else if ((error = guard_config_read(GUARD_CONFIG, &config)) != NULL)
        CHECK_FACT(facts, "guard", hf_error_text(error));
    else
        add_servers(facts, &config);
    if (error == NULL)
        add_guard_file(facts);
    if (error == NULL && config.key != NULL && !config.is_arranged)
        check_fact_file(facts, config.key, "");
    add_status(facts, &config);
    hf_error_free(error);
    guard_config_free(&config);
}

/* --- the clock --- */

static bool runs_any(const char *const *programs, size_t count)
{
    glob_t found = {0};
    bool runs = false;

    glob("/proc/[0-9]*/comm", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && !runs; i++) {
        char name[32] = "";
        FILE *file = fopen(found.gl_pathv[i], "re");

        if (file == NULL)
            continue;
        if (fgets(name, sizeof(name), file) != NULL)
            name[strcspn(name, "\n")] = '\0';
        fclose(file);
        for (size_t p = 0; p < count; p++)
            runs = runs || strcmp(name, programs[p]) == 0;
    }
    globfree(&found);
    return runs;
}

/* Some time services do not tell the kernel that the clock is synchronized. A container uses the host's
 * clock. */
static void add_timekeeper(struct hf_buf *facts)
{
    static const char *const services[] = {"chronyd", "ntpd",    "systemd-timesyn",
                                           "ptp4l",   "phc2sys", "timemaster"};
    struct timex state = {0};
    bool kept = adjtimex(&state) >= 0 && (state.status & STA_UNSYNC) == 0;

    if (access("/run/systemd/container", F_OK) == 0)
        return;
    CHECK_FACT(facts, "timekeeper", kept || runs_any(services, HF_ARRAY_LENGTH(services)) ? "yes" : "no");
}

/* --- all facts --- */

/* Parses "Corosync Cluster Engine, version '3.1.7'". */
static void add_corosync_version(struct hf_buf *facts)
{
    char *argv[] = {(char *)"corosync", (char *)"-v", NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};
    struct hf_error *error = program_call(argv, NULL, PROGRAM_MS, &output);
    const char *version = error == NULL ? strchr(hf_buf_text(&output), '\'') : NULL;

    if (version != NULL) {
        HF_CLEANUP(hf_freep) char *number = hf_strndup(version + 1, strcspn(version + 1, "'"));

        CHECK_FACT(facts, "corosync", number);
    }
    hf_error_free(error);
}

static void add_machine(const xmlDoc *cib, struct hf_buf *facts)
{
    CHECK_FACT(facts, "version", HF_VERSION);
    CHECK_FACT(facts, "package-manager", hf_package_manager());
    add_corosync_version(facts);
    add_timekeeper(facts);
}

/* The parts that resolve host names come last, because an unknown name can take long. */
void check_facts(const xmlDoc *cib, struct hf_buf *facts, void (*said)(struct hf_buf *facts))
{
    static void (*const parts[])(const xmlDoc *cib, struct hf_buf *facts) = {
        add_machine, check_facts_services, add_guard, check_facts_network};

    setenv("RES_OPTIONS", "timeout:1 attempts:1", 0);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++) {
        parts[i](cib, facts);
        if (said != NULL)
            said(facts);
    }
}
