/* facts_proxies.c - see facts.h: the files of HAProxy and nginx, and whether the proxy accepts them.
 *
 * The agents' `inspect' action (agents/proxy.sh) lists and tests the files, because only the agent knows the
 * environment in which the proxy reads them. */
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/check/stray_listeners.h"
#include "cli/config/agents.h"
#include "cli/config/resources.h"
#include "cli/files/locks.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "lib/file.h"
#include "lib/ini.h"
#include "lib/secret.h"
#include "proto/haproxy/client.h"
#include "proto/haproxy/listeners.h"

enum {
    INSPECT_MS = 100 * 1000,
    OUTPUT_LIMIT = 4 * 1024 * 1024,
    SINGLE_FILES_LIMIT = 100, /* more files of one resource are compared by directory */
};

struct strings {
    char **item;
    size_t count, capacity;
};

static void strings_take(struct strings *strings, char *text)
{
    hf_grow(&strings->item, &strings->capacity, strings->count + 1, sizeof(*strings->item));
    strings->item[strings->count++] = text;
}

static void strings_clear(struct strings *strings)
{
    for (size_t i = 0; i < strings->count; i++)
        free(strings->item[i]);
    free(strings->item);
}

/* Translates the parameters of other providers' agents. */
static const char *own_parameter(const char *name)
{
    static const char *const names[][2] = {
        {"conffile", "config"}, {"configfile", "config"}, {"binpath", "binary"}, {"httpd", "binary"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (strcmp(name, names[i][0]) == 0)
            return names[i][1];
    return name;
}

/* The agent runs as an argument of sh. Its process would otherwise be named like the proxy, and deceive a VIP
 * that tracks that name. */
struct hf_error *facts_run_proxy_agent(const xmlNode *primitive, const char *agent, const char *action,
                                       const char *argument, struct program_result *result)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(HF_OCF_ROOT "/resource.d/holdfast/%s", agent);
    HF_CLEANUP(cib_values_free) struct cib_values values = {0};
    HF_CLEANUP(strings_clear) struct strings environment = {0};
    char *argv[] = {(char *)"/bin/sh", (char *)"-c", (char *)". \"$AGENT\"", (char *)"sh", (char *)action,
                    (char *)argument,  NULL};

    for (const xmlNode *owner = primitive; !hf_xml_is(owner, "resources"); owner = owner->parent)
        cib_values_add(&values, owner, CIB_PARAMETERS, NULL);
    for (size_t i = 0; i < values.count; i++)
        strings_take(&environment,
                     hf_asprintf("OCF_RESKEY_%s=%s", own_parameter(values.at[i].name), values.at[i].value));
    strings_take(&environment, hf_asprintf("AGENT=%s", path));
    strings_take(&environment, hf_asprintf("OCF_RESOURCE_INSTANCE=%s", hf_xml_get_or(primitive, "id", "")));
    strings_take(&environment, hf_asprintf("OCF_RESOURCE_PROVIDER=%s",
                                           hf_xml_get_or(resource_agent(primitive), "provider", "")));
    strings_take(&environment, hf_strdup("OCF_ROOT=" HF_OCF_ROOT));
    strings_take(&environment,
                 hf_strdup("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"));
    strings_take(&environment, hf_strdup("LC_ALL=C"));
    strings_take(&environment, NULL);
    return program_run(
        &(struct hf_child_spec){.path = argv[0], .argv = argv, .environment = environment.item}, INSPECT_MS,
        OUTPUT_LIMIT, result);
}

/* Returns the length of a prefix such as "/etc/haproxy/", or 0 if the path is not that deep. */
static size_t top_directory(const char *path)
{
    const char *slash = strchr(path + 1, '/');

    slash = slash == NULL ? NULL : strchr(slash + 1, '/');
    return slash == NULL ? 0 : (size_t)(slash + 1 - path);
}

/* The agent has sorted the paths. */
static void proxy_add_files(struct survey *survey, const struct strings *files, const xmlNode *primitive)
{
    for (size_t i = 0, end; i < files->count; i = end) {
        size_t length = files->count > SINGLE_FILES_LIMIT ? top_directory(files->item[i]) : 0;
        HF_CLEANUP(hf_freep) char *directory = hf_strndup(files->item[i], length);

        for (end = i + 1;
             length > 0 && end < files->count && strncmp(files->item[end], directory, length) == 0;)
            end++;
        if (length == 0)
            survey_file(survey, files->item[i], primitive);
        else
            survey_file_set(survey, directory, &files->item[i], end - i, primitive);
    }
    for (size_t i = 0; i < files->count; i++)
        survey_certificate(survey, files->item[i], primitive);
}

/* A push tries its files in place, and takes back those that a proxy refuses. */
static bool is_in_trial(void)
{
    return access(FILES_PHASE, F_OK) == 0;
}

/* The files count only if the agent has kept no copy of what the running proxy has loaded. */
static void proxy_read_clients(struct survey *survey, const struct strings *files, const char *id,
                               struct haproxy_clients *clients)
{
    HF_CLEANUP(hf_freep) char *copy = haproxy_loaded_path(id);

    survey_watch(survey, copy);
    if (haproxy_clients_read(clients, copy))
        return;
    for (size_t i = 0; i < files->count; i++)
        haproxy_clients_read(clients, files->item[i]);
}

/* Status judges a generated configuration by the parameters.  To miss only some VIPs may be intended, as on a
 * gateway. */
static void proxy_check_listeners(struct survey *survey, const struct strings *files,
                                  const xmlNode *primitive)
{
    const char *config = cib_parameter(primitive, "config"), *id = hf_xml_get_or(primitive, "id", "");
    const char *path = config != NULL ? config : "/etc/haproxy/haproxy.cfg";
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
    HF_CLEANUP(hf_freep) char *stray = NULL, *reason = NULL;
    struct cib_coverage coverage;

    if (!resource_is_own(primitive, "haproxy") || cib_parameter(primitive, "servers") != NULL)
        return;
    proxy_read_clients(survey, files, id, &clients);
    coverage = cib_coverage_of(primitive, &clients);
    if (coverage.missed > 0 && coverage.served == 0) {
        SURVEY_FACT(survey, FACT_PROXY_REFUSED, path,
                    clients.lacks_backend ? "a frontend has no backend"
                                          : "no frontend with a backend has the address of its VIP",
                    id, "useless", "unbound");
    } else if (coverage.served > 0 &&
               (stray = stray_listener_find(hf_buf_text(&clients.listeners), primitive)) != NULL) {
        reason = hf_asprintf("it binds %s, but neither a VIP nor this node has that address", stray);
        SURVEY_FACT(survey, FACT_PROXY_REFUSED, path, reason, id, "useless", "stray");
    }
}

static const char *proxy_main_file(const xmlNode *primitive)
{
    const char *config = cib_parameter(primitive, "config");

    return config != NULL ? config : "default";
}

static void proxy_add_facts(struct survey *survey, const xmlNode *primitive, const struct facts *found,
                            bool was_in_trial)
{
    const char *id = hf_xml_get_or(primitive, "id", "");
    HF_CLEANUP(strings_clear) struct strings files = {0};
    bool shared = false, unmounted = false;

    survey_watch(survey, COROSYNC_KEY);
    if (was_in_trial)
        survey_watch(survey, FILES_PHASE);
    FACTS_EACH (watch, found, FACT_WATCH)
        survey_watch(survey, watch->field[0]);
    FACTS_EACH (file, found, FACT_FILE) {
        if (*file->field[0] != '/')
            continue;
        strings_take(&files, hf_strdup(file->field[0]));
        if (survey_is_on_shared_storage(survey, file->field[0])) {
            shared = true;
            unmounted = unmounted || access(file->field[0], F_OK) != 0;
        }
    }
    FACTS_EACH (program, found, FACT_PROGRAM_MISSING)
        SURVEY_FACT(survey, FACT_PROGRAM_MISSING, id, program->field[0]);
    FACTS_EACH (refusal, found, FACT_PROXY_REFUSED) {
        HF_CLEANUP(hf_freep) char *reason = hf_secret_masked(refusal->field[1]);

        if (!unmounted && !was_in_trial)
            SURVEY_FACT(survey, FACT_PROXY_REFUSED, refusal->field[0], reason, id, refusal->field[3],
                        refusal->field[4]);
    }
    proxy_check_listeners(survey, &files, primitive);
    proxy_add_files(survey, &files, primitive);
    if (!shared)
        SURVEY_FACT(survey, FACT_FILES_LISTED, id, proxy_main_file(primitive));
}

static bool has_parameter_rules(const xmlNode *primitive)
{
    HF_XML_EACH (set, primitive, CIB_PARAMETERS)
        if (hf_xml_child(set, "rule") != NULL)
            return true;
    return false;
}

/* A drop-in or a local unit file may give the proxy other files than the distribution's. */
static bool has_custom_unit(const xmlNode *primitive, const char *agent)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("/etc/systemd/system/%s.service{,.d/*.conf}", agent);
    glob_t found = {0};
    bool custom = false;

    if (strcmp(hf_xml_get_or(resource_agent(primitive), "class", ""), "ocf") == 0)
        return false;
    glob(pattern, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && !custom; i++) {
        HF_CLEANUP(hf_freep) char *text = NULL;

        hf_error_free(hf_ini_read(found.gl_pathv[i], OUTPUT_LIMIT, &text));
        custom = text != NULL && (strstr(text, "ExecStart=") != NULL || strstr(text, "Environment") != NULL);
    }
    globfree(&found);
    return custom;
}

bool facts_can_inspect_proxy(const xmlNode *primitive, const char *agent)
{
    return !has_parameter_rules(primitive) && !has_custom_unit(primitive, agent);
}

static void look_at_proxy(struct survey *survey, const xmlNode *primitive)
{
    const char *agent = facts_proxy_agent(hf_xml_get_or(resource_agent(primitive), "type", "")),
               *id = hf_xml_get_or(primitive, "id", "");
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(facts_clear) struct facts found = {0};
    HF_CLEANUP(hf_freep) char *text = NULL;
    bool began_in_trial = is_in_trial();

    if (agent == NULL)
        return;
    if (!facts_can_inspect_proxy(primitive, agent)) {
        text = hf_asprintf("the files of %s, which depend on a rule or a modified unit", id);
        SURVEY_FACT(survey, FACT_UNREAD, text);
        return;
    }
    error = facts_run_proxy_agent(primitive, agent, "inspect", NULL, &result);
    if (error != NULL || result.code != 0) {
        text = hf_asprintf("the configuration of %s could not be tested", id);
        SURVEY_FACT(survey, FACT_UNOBSERVED, id, text);
        survey_watch(survey, HF_OCF_ROOT "/resource.d/holdfast");
        return;
    }
    facts_parse(&found, result.output.data);
    proxy_add_facts(survey, primitive, &found, began_in_trial || is_in_trial());
}

void survey_proxies(struct survey *survey)
{
    survey_each_primitive(survey, look_at_proxy);
}
