/* facts_services.c - see facts.h: the agents, programs and files that resources and alerts need. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/config/agents.h"
#include "cli/config/resources.h"
#include "cli/session/session.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "proto/attributes.h"
#include "proto/checkd/words.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/hooks_users.h"
#include "proto/guard/step_options.h"

/* A program that an agent runs and that a distribution may also start at boot. */
struct service {
    const char *agent, *unit;
    const char *file;              /* the configuration file that the unit uses */
    const char *parameter, *other; /* agent parameters that select another file */
};

static const struct service services[] = {
    {"haproxy", "haproxy", "/etc/haproxy/haproxy.cfg", "config", "conffile"},
    {"nginx", "nginx", "/etc/nginx/nginx.conf", "config", "configfile"},
    {"apache", "apache2", "/etc/apache2/apache2.conf", "configfile", "configfile"},
    {"apache", "httpd", "/etc/httpd/conf/httpd.conf", "configfile", "configfile"},
    {"mysql", "mariadb", "/etc/my.cnf", "config", "config"},
    {"mariadb", "mariadb", "/etc/my.cnf", "config", "config"},
    {"galera", "mariadb", "/etc/my.cnf", "config", "config"},
    {"named", "named", "/etc/bind/named.conf", "named_conf", "named_conf"},
    {"redis", "redis-server", "/etc/redis/redis.conf", "config", "config"},
    {"squid", "squid", "/etc/squid/squid.conf", "squid_conf", "squid_conf"},
};

static const struct service *service_of(const xmlNode *primitive, size_t index)
{
    const xmlNode *agent = resource_agent(primitive);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(services); i++)
        if (strcmp(hf_xml_get_or(agent, "class", ""), "ocf") == 0 &&
            strcmp(hf_xml_get_or(agent, "type", ""), services[i].agent) == 0 && index-- == 0)
            return &services[i];
    return NULL;
}

static const char *configured_file(const xmlNode *primitive, const struct service *service)
{
    const char *path = cib_parameter(primitive, service->parameter);

    return path != NULL ? path : cib_parameter(primitive, service->other);
}

const char *survey_distribution_unit(const xmlNode *primitive, size_t index, bool *same_file)
{
    const struct service *service = service_of(primitive, index);
    const char *path;

    if (service == NULL)
        return NULL;
    path = configured_file(primitive, service);
    *same_file =
        path != NULL ? strcmp(path, service->file) == 0 : cib_parameter(primitive, "servers") == NULL;
    return service->unit;
}

/* facts_proxies.c covers the files of proxies. */
static void look_at_files(struct survey *survey, const xmlNode *primitive)
{
    const struct service *service;

    for (size_t i = 0; (service = service_of(primitive, i)) != NULL; i++) {
        const char *path = configured_file(primitive, service);

        if (facts_proxy_agent(service->agent) == NULL && (path != NULL || access(service->file, F_OK) == 0))
            survey_file(survey, path != NULL ? path : service->file, primitive);
    }
}

/* Returns "missing" or "not-executable", or NULL if the program can run. */
static const char *program_fault(struct survey *survey, const char *path)
{
    struct stat status;

    if (*path != '/')
        return "missing";
    survey_watch(survey, path);
    if (stat(path, &status) != 0)
        return "missing";
    return S_ISREG(status.st_mode) && access(path, X_OK) == 0 ? NULL : "not-executable";
}

static void watch_agent(struct survey *survey, const struct agent_name *name, const char *found)
{
    HF_CLEANUP(hf_freep) char *expected = NULL;

    if (strcmp(name->class, "ocf") == 0)
        expected = hf_asprintf(HF_OCF_ROOT "/resource.d/%s/%s", name->provider, name->type);
    else
        expected = hf_asprintf("%s/%s", strcmp(name->class, "stonith") == 0 ? "/usr/sbin" : "/etc/init.d",
                               name->type);
    survey_watch(survey, found != NULL ? found : expected);
}

static void look_at_agent(struct survey *survey, const xmlNode *primitive)
{
    static const char *const program_parameters[] = {"binary", "binfile", "binpath", "httpd", "pgctl"};
    const xmlNode *agent = resource_agent(primitive);
    const char *id = hf_xml_get_or(primitive, "id", "");
    const struct agent_name name = {hf_xml_get_or(agent, "class", ""), hf_xml_get(agent, "provider"),
                                    hf_xml_get_or(agent, "type", "")};
    HF_CLEANUP(hf_freep) char *path = NULL, *text = agent_text(&name);
    HF_CLEANUP(hf_error_freep) struct hf_error *error = agent_find(&name, &path);

    watch_agent(survey, &name, path);
    if (error != NULL && !survey_unit_is_generated(name.type) && strcmp(name.type, "fence_watchdog") != 0)
        SURVEY_FACT(survey, FACT_AGENT_MISSING, id, text, strcmp(name.class, "systemd") == 0 ? "unit" : "");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(program_parameters); i++) {
        const char *program = cib_parameter(primitive, program_parameters[i]);

        if (program != NULL && *program == '/' && strchr(program, ' ') == NULL &&
            !survey_is_on_shared_storage(survey, program) && program_fault(survey, program) != NULL)
            SURVEY_FACT(survey, FACT_PROGRAM_MISSING, id, program);
    }
}

/* A hook with an unknown user would never run, and only the log would show it. */
static void look_at_hook_users(struct survey *survey, const xmlNode *vip)
{
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (enum hook_state state = 0; state < HOOK_STATES; state++) {
            const char *name = hook_parameter(scope, state), *value = cib_parameter(vip, name);
            HF_CLEANUP(hf_error_freep)
            struct hf_error *error = value == NULL ? NULL : hooks_check_user(name, value);

            if (value != NULL)
                survey_watch(survey, "/etc/passwd");
            if (error != NULL)
                SURVEY_FACT(survey, FACT_HOOK, hf_xml_get_or(vip, "id", ""), hf_error_text(error));
        }
}

/* A backup node's steps do not run before a failover depends on them. */
static void look_at_steps(struct survey *survey, const xmlNode *vip)
{
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        const char *value = cib_parameter(vip, step_parameter_name(kind));
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
        HF_CLEANUP(hf_freep) char *program = NULL;
        struct step step;

        if (value == NULL || *value == '\0')
            continue;
        error = step_parse(kind, value, &step);
        if (error == NULL) {
            program = step_program(&step);
            error = hooks_check_step(kind, value);
        }
        survey_watch(survey, "/etc/passwd");
        if (program != NULL)
            survey_watch(survey, program);
        if (error != NULL)
            SURVEY_FACT(survey, FACT_HOOK, hf_xml_get_or(vip, "id", ""), hf_error_text(error));
    }
}

/* Neither does the check of a service that runs on another node. */
static void look_at_check(struct survey *survey, const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(cib_meta(primitive, NODE_CHECK_META));
    struct words words = {.text = text};

    for (const char *word; text != NULL && (word = words_keyword(&words)) != NULL;) {
        bool names_file = strcmp(word, "password-file") == 0 || strcmp(word, "certificate") == 0 ||
                          strcmp(word, "key") == 0;
        const char *path = names_file ? words_next(&words) : NULL;

        if (path == NULL || *path != '/' || survey_is_on_shared_storage(survey, path))
            continue;
        survey_watch(survey, path);
        if (access(path, F_OK) != 0 && errno == ENOENT)
            SURVEY_FACT(survey, FACT_CHECK_FILE, hf_xml_get_or(primitive, "id", ""), path);
    }
}

static void look_at_resource(struct survey *survey, const xmlNode *primitive)
{
    look_at_agent(survey, primitive);
    look_at_files(survey, primitive);
    look_at_check(survey, primitive);
    survey_drbd(survey, primitive);
    if (resource_is_vip(primitive)) {
        look_at_hook_users(survey, primitive);
        look_at_steps(survey, primitive);
    }
}

/* A script fails like a missing program if its interpreter is missing, or if it has CRLF line endings. */
static bool lacks_interpreter(struct survey *survey, const char *path)
{
    FILE *file = fopen(path, "re");
    char line[256] = "", *interpreter = line + 2;
    bool script = file != NULL && fgets(line, sizeof(line), file) != NULL && strncmp(line, "#!", 2) == 0;

    if (file != NULL)
        fclose(file);
    interpreter += strspn(interpreter, " \t");
    interpreter[strcspn(interpreter, " \t\n")] = '\0';
    return script && program_fault(survey, interpreter) != NULL;
}

/* The fact omits the path, which may be a secret URL that was given by mistake. */
static void look_at_alerts(struct survey *survey)
{
    HF_XML_EACH (alert, cib_section(survey->cib, "alerts"), "alert") {
        const char *path = hf_xml_get_or(alert, "path", ""), *fault;
        bool enabled = true;

        hf_parse_bool(cib_value(alert, CIB_META, "enabled", NULL), &enabled);
        if (!enabled || strcmp(path, "smtp") == 0 || strcmp(path, "webhook") == 0)
            continue;
        fault = program_fault(survey, path);
        if (fault != NULL || lacks_interpreter(survey, path))
            SURVEY_FACT(survey, FACT_ALERT, hf_xml_get_or(alert, "id", ""),
                        fault != NULL ? fault : "no-interpreter");
    }
}

static bool has_listener(const char *text)
{
    for (const char *line = text; *line != '\0'; line += strcspn(line, "\n"), line += *line == '\n') {
        const char *word = line + strspn(line, " \t");

        if ((strncmp(word, "frontend", 8) == 0 && strchr(" \t", word[8]) != NULL) ||
            (strncmp(word, "listen", 6) == 0 && strchr(" \t", word[6]) != NULL))
            return true;
    }
    return false;
}

/* Before a cluster exists, checks HAProxy, the service that it is most likely to run. */
static void look_ahead(struct survey *survey)
{
    HF_CLEANUP(hf_freep) char *program = program_find(services[0].agent), *text = NULL;
    size_t length;

    if (program != NULL)
        hf_error_free(session_read_text(services[0].file, SESSION_TEXT_LIMIT, &text, &length));
    if (text != NULL && !has_listener(text))
        SURVEY_FACT(survey, FACT_PROXY_REFUSED, services[0].file, "it has no frontend or listen section", "",
                    "useless");
}

void survey_services(struct survey *survey)
{
    survey_each_primitive(survey, look_at_resource);
    look_at_alerts(survey);
    if (survey->cib == NULL)
        look_ahead(survey);
}
