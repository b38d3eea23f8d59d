/* guard_conf.c - see guard_conf.h. */
#include "proto/conf/guard_conf.h"

#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "proto/lock/frame.h"
#include "proto/conf/server_paths.h"
#include "lib/ini.h"

enum { CONFIG_FILE_MAX = 64 * 1024 };

enum kind { NAME, PATH, DURATION, NUMBER, SERVER, RIGHT, ARBITER };

/* One option: where its value goes, and what is acceptable. */
struct option {
    const char *name;
    enum kind kind;
    size_t offset; /* of a char * or uint32_t in struct guard_config */
    uint32_t least, most;
};

#define AT(member) offsetof(struct guard_config, member)

static const struct option options[] = {
    {"cluster", NAME, AT(cluster), 0, 0},
    {"node", NAME, AT(node), 0, 0},
    {"server", SERVER, 0, 0, 0},
    {"arbiter", ARBITER, AT(arbiter), 0, 0},
    {"right", RIGHT, 0, 0, 0},
    {"key", PATH, AT(key), 0, 0},
    {"certificate", PATH, AT(certificate), 0, 0},
    {"private-key", PATH, AT(private_key), 0, 0},
    {"ca", PATH, AT(ca), 0, 0},
    {"lease", DURATION, AT(lease_ms), GUARD_LEASE_MIN_MS, GUARD_LEASE_MAX_MS},
    {"drain", DURATION, AT(drain_ms), 0, 600000},
    {"watchdog", PATH, AT(watchdog), 0, 0},
    {"watchdog-timeout", DURATION, AT(watchdog_ms), GUARD_WATCHDOG_MIN_MS, GUARD_WATCHDOG_MAX_MS},
    {"priority", NUMBER, AT(priority), 0, 99},
    {"socket", PATH, AT(socket), 0, 0},
    {"orders", PATH, AT(orders), 0, 0},
    {"pins", PATH, AT(pins), 0, 0},
};

void guard_config_init(struct guard_config *config)
{
    char host[256] = "";

    *config =
        (struct guard_config){.lease_ms = 1000, .watchdog_ms = GUARD_WATCHDOG_DEFAULT_MS, .priority = 20};
    if (gethostname(host, sizeof(host) - 1) == 0 && frame_name_ok(host))
        config->node = hf_strdup(host);
    config->socket = hf_strdup(GUARD_SOCKET);
    config->orders = hf_strdup(HF_RUNDIR "/guard.orders");
    config->arranged = hf_strdup(GUARD_ARRANGED);
}

void guard_config_free(struct guard_config *config)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(options); i++)
        if (options[i].kind == NAME || options[i].kind == PATH || options[i].kind == ARBITER)
            free(*(char **)((char *)config + options[i].offset));
    for (unsigned i = 0; i < config->server_count; i++) {
        free(config->servers[i].address);
        free(config->servers[i].others);
        free(config->servers[i].name);
    }
    free(config->arranged);
    free(config->arbiter_others);
    *config = (struct guard_config){0};
}

/* --- values --- */

static void set_text(char **member, const char *value)
{
    free(*member);
    *member = hf_strdup(value);
}

char *guard_config_addresses(const char *first, const char *others)
{
    return others == NULL ? hf_strdup(first) : hf_asprintf("%s,%s", first, others);
}

/* The list ends at the first blank that is not next to a comma. */
static size_t list_length(const char *value)
{
    size_t length = strcspn(value, " \t");

    for (;;) {
        size_t next = length + strspn(value + length, " \t");

        if (length == 0 || value[next] == '\0' || (value[length - 1] != ',' && value[next] != ','))
            return length;
        length = next + strcspn(value + next, " \t");
    }
}

static struct hf_error *check_unused(const struct server_paths *paths, const struct guard_config *config)
{
    for (unsigned i = 0; i < config->server_count; i++) {
        char *list HF_CLEANUP(hf_freep) =
            guard_config_addresses(config->servers[i].address, config->servers[i].others);
        struct server_paths earlier HF_CLEANUP(server_paths_free);

        hf_error_free(server_paths_parse(list, &earlier));
        for (unsigned k = 0; k < paths->count; k++)
            if (server_paths_have(&earlier, paths->addresses[k]))
                return hf_error_new(HF_REFUSED, "%s is listed twice", paths->addresses[k]);
    }
    return NULL;
}

static struct hf_error *take_server(const char *value, struct guard_config *config)
{
    size_t length = list_length(value);
    const char *name = value + length + strspn(value + length, " \t");

    if (config->server_count == GUARD_SERVERS_MAX)
        return hf_error_new(HF_REFUSED, "server: more than %d lock servers are listed", GUARD_SERVERS_MAX);
    if (strpbrk(name, " \t") != NULL)
        return hf_error_new(HF_REFUSED, "server: expected ADDRESS[:PORT] [NAME], found '%s'", value);

    char *list HF_CLEANUP(hf_freep) = hf_strndup(value, length);
    struct server_paths paths HF_CLEANUP(server_paths_free);
    struct hf_error *error = server_paths_parse(list, &paths);

    if (error == NULL)
        error = check_unused(&paths, config);
    if (error != NULL)
        return hf_error_wrap(error, "server");
    config->servers[config->server_count].address = hf_strdup(paths.addresses[0]);
    config->servers[config->server_count].others = server_paths_join(&paths, 1);
    config->servers[config->server_count++].name = *name == '\0' ? NULL : hf_strdup(name);
    return NULL;
}

static struct hf_error *take_arbiter(const char *value, struct guard_config *config)
{
    struct server_paths paths HF_CLEANUP(server_paths_free);
    struct hf_error *error = server_paths_parse(value, &paths);

    if (error != NULL)
        return hf_error_wrap(error, "arbiter");
    set_text(&config->arbiter, paths.addresses[0]);
    free(config->arbiter_others);
    config->arbiter_others = server_paths_join(&paths, 1);
    return NULL;
}

static struct hf_error *take_right(const char *value, struct guard_config *config)
{
    config->quorum = strcasecmp(value, "quorum") == 0;
    if (!config->quorum && strcasecmp(value, "lease") != 0)
        return hf_error_new(HF_REFUSED, "right: expected lease or quorum, found '%s'", value);
    return NULL;
}

/* A path without a folder is beside the file that has it. */
static struct hf_error *take_path(const struct option *option, const char *value, const char *source,
                                  char **member)
{
    const char *slash = strrchr(source, '/');

    if (value[0] != '/' && (slash == NULL || value[0] == '\0'))
        return hf_error_new(HF_REFUSED, "%s: expected an absolute path, found '%s'", option->name, value);
    free(*member);
    *member =
        value[0] == '/' ? hf_strdup(value) : hf_asprintf("%.*s/%s", (int)(slash - source), source, value);
    return NULL;
}

static struct hf_error *take_value(const struct option *option, const char *value, const char *source,
                                   struct guard_config *config)
{
    void *member = (char *)config + option->offset;
    uint32_t number = 0;

    switch (option->kind) {
    case SERVER:
        return take_server(value, config);
    case RIGHT:
        return take_right(value, config);
    case NAME:
        if (!frame_name_ok(value))
            return hf_error_new(HF_REFUSED,
                                "%s: expected 1 to 63 letters, digits and . _ - : @ /, found '%s'",
                                option->name, value);
        set_text(member, value);
        return NULL;
    case ARBITER:
        return take_arbiter(value, config);
    case PATH:
        return take_path(option, value, source, member);
    case DURATION:
        if (!hf_ini_number(value, true, option->least, option->most, &number))
            return hf_error_new(HF_REFUSED,
                                "%s: expected a duration from %u to %u ms (units: ms, s, min), found '%s'",
                                option->name, option->least, option->most, value);
        break;
    case NUMBER:
        if (!hf_ini_number(value, false, option->least, option->most, &number))
            return hf_error_new(HF_REFUSED, "%s: expected a number from %u to %u, found '%s'", option->name,
                                option->least, option->most, value);
        break;
    }
    *(uint32_t *)member = number;
    return NULL;
}

/* --- lines --- */

struct parser {
    const char *source;
    struct guard_config *config;
    bool in_section;
    uint32_t seen; /* options, a bit each */
};

static struct hf_error *take_option(struct parser *parser, const char *name, const char *value)
{
    if (!parser->in_section)
        return hf_error_new(HF_REFUSED, "expected '[guard]' before the option %s", name);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(options); i++) {
        if (strcmp(options[i].name, name) != 0)
            continue;
        if ((parser->seen & 1U << i) != 0 && options[i].kind != SERVER)
            return hf_error_new(HF_REFUSED, "%s is set twice", name);
        parser->seen |= 1U << i;
        parser->config->drains = parser->config->drains || options[i].offset == AT(drain_ms);
        return take_value(&options[i], value, parser->source, parser->config);
    }
    return hf_error_new(
        HF_REFUSED,
        "unknown option '%s'\n"
        "hint: the options are cluster, node, server, arbiter, right, key, certificate, private-key, ca, "
        "lease, drain, watchdog, watchdog-timeout, priority, socket, orders and pins",
        name);
}

static struct hf_error *take_line(void *context, const struct hf_ini_line *line)
{
    struct parser *parser = context;

    if (line->section == NULL)
        return take_option(parser, line->name, line->value);
    if (strcmp(line->section, "guard") != 0)
        return hf_error_new(HF_REFUSED, "unknown section '[%s]'; expected [guard]", line->section);
    parser->in_section = true;
    return NULL;
}

/* What no single line can tell. */
static struct hf_error *check_whole(const struct guard_config *config)
{
    bool certificate = config->certificate != NULL || config->private_key != NULL || config->ca != NULL;

    if (config->cluster == NULL)
        return hf_error_new(HF_REFUSED,
                            "cluster is missing\n"
                            "hint: set it to the name by which the lock servers know this cluster");
    if (config->node == NULL)
        return hf_error_new(HF_REFUSED, "node is missing, and the host name is not a valid node name");
    if (config->quorum && config->server_count > 0)
        return hf_error_new(HF_REFUSED, "'right = quorum' cannot be combined with 'server'");
    if (config->arbiter != NULL && (config->quorum || config->server_count > 0))
        return hf_error_new(HF_REFUSED, "'arbiter' cannot be combined with '%s'",
                            config->quorum ? "right = quorum" : "server");
    if (config->arbiter != NULL && config->key == NULL)
        return hf_error_new(HF_REFUSED, "key is missing\n"
                                        "hint: set it to the file with the lock key that the arbiter uses");
    if (config->server_count % 2 == 0 && config->server_count > 0)
        return hf_error_new(HF_REFUSED,
                            "there are %u lock servers; a majority without ties needs an odd number",
                            config->server_count);
    if (config->server_count > 0 && config->key == NULL && !certificate)
        return hf_error_new(
            HF_REFUSED,
            "key is missing\n"
            "hint: set it to the cluster's lock key file, or set certificate, private-key and ca");
    if (config->key != NULL && certificate)
        return hf_error_new(HF_REFUSED, "'key' cannot be combined with 'certificate'");
    if (certificate && (config->certificate == NULL || config->private_key == NULL || config->ca == NULL))
        return hf_error_new(HF_REFUSED, "certificate, private-key and ca must be set together");
    return NULL;
}

struct hf_error *guard_config_parse(const char *text, const char *source, struct guard_config *config)
{
    struct parser parser = {.source = source, .config = config};
    struct hf_error *error = hf_ini_parse(text, source, "'option = value' or '[guard]'", take_line, &parser);

    return error != NULL ? error : hf_error_wrap(check_whole(config), "%s", source);
}

/* The arranged file names the arbiter by one address, because version 0.2.0 reads that file, too. */
static void add_arbiter_paths(struct guard_config *config)
{
    char *list HF_CLEANUP(hf_freep) = guard_config_addresses(config->arbiter, config->arbiter_others);
    struct server_paths paths HF_CLEANUP(server_paths_free);

    hf_error_free(server_paths_parse(list, &paths));
    for (unsigned i = 0; i < config->server_count; i++)
        for (unsigned k = 0; k < paths.count; k++) {
            char *found = paths.addresses[k];

            if (strcmp(config->servers[i].address, found) != 0)
                continue;
            paths.addresses[k] = paths.addresses[0];
            paths.addresses[0] = found;
            set_text(&config->arbiter, found);
            free(config->arbiter_others);
            free(config->servers[i].others);
            config->arbiter_others = server_paths_join(&paths, 1);
            config->servers[i].others = server_paths_join(&paths, 1);
            return;
        }
}

/* It has a key; what guard.conf may have of certificates was for other servers. */
static struct hf_error *read_arranged(struct guard_config *config, const char *given)
{
    char *text HF_CLEANUP(hf_freep) = hf_strdup(given), *arbiter;
    struct hf_error *error;

    if (given != NULL ? *given == '\0' : access(config->arranged, F_OK) != 0)
        return NULL;
    hf_freep(&config->certificate);
    hf_freep(&config->private_key);
    hf_freep(&config->ca);
    arbiter = HF_STEAL(config->arbiter); /* it is one of those servers */
    error = given != NULL ? NULL : hf_ini_read(config->arranged, CONFIG_FILE_MAX, &text);
    if (error == NULL)
        error = guard_config_parse(text, config->arranged, config);
    config->arbiter = arbiter;
    if (error == NULL && arbiter != NULL)
        add_arbiter_paths(config);
    config->is_arranged = true;
    return hf_error_wrap(error, "the generated list of lock servers\n"
                                "hint: remove the file on this node only; the other nodes will restore it");
}

struct hf_error *guard_config_read(const char *path, struct guard_config *config)
{
    char *text HF_CLEANUP(hf_freep) = NULL;
    struct hf_error *error = hf_ini_read(path, CONFIG_FILE_MAX, &text);

    if (error != NULL)
        return hf_error_wrap(error, "the guard's configuration");
    return guard_config_take(text, path, NULL, config);
}

struct hf_error *guard_config_take(const char *text, const char *path, const char *arranged,
                                   struct guard_config *config)
{
    struct hf_error *error = guard_config_parse(text, path, config);

    return error != NULL || config->server_count > 0 || config->quorum ? error
                                                                       : read_arranged(config, arranged);
}

char *guard_config_node_name(void)
{
    HF_CLEANUP(guard_config_free) struct guard_config config = {0};

    guard_config_init(&config);
    hf_error_free(guard_config_read(GUARD_CONFIG, &config));
    return hf_strdup(config.node != NULL ? config.node : "localhost");
}
