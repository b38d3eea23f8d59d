/* facts_services.c - see facts.h: for each resource, whether systemd also starts its service, whether its
 * configuration file is valid, and the file's digest. */
#include <glob.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/config/agents.h"
#include "cli/check/facts.h"
#include "cli/crm/edit.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "cli/config/resources.h"
#include "cli/session/session.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/hooks_users.h"
#include "lib/xml.h"

#define KEEPALIVED_CONF "/etc/keepalived/keepalived.conf"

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

/* Checks the unit's symbolic links directly, because systemd may not be running yet. */
static bool is_enabled(const char *unit)
{
    static const char *const links[] = {"wants", "requires"};
    bool enabled = false;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(links); i++) {
        HF_CLEANUP(hf_freep)
        char *pattern = hf_asprintf("/etc/systemd/system/*.%s/%s.service", links[i], unit);
        glob_t found = {0};

        enabled = enabled || glob(pattern, 0, NULL, &found) == 0;
        globfree(&found);
    }
    return enabled;
}

/* --- other cluster managers --- */

static bool has_address(const xmlNode *element, const char *text)
{
    const char *address = hf_xml_is(element, "primitive") ? cib_parameter(element, "ip") : NULL;
    size_t length = address == NULL ? 0 : strcspn(address, "/, ");

    for (const char *at = text; length > 0 && (at = strchr(at, *address)) != NULL; at++)
        if (strncmp(at, address, length) == 0 && strchr("0123456789.", at[length]) == NULL &&
            (at == text || strchr("0123456789.", at[-1]) == NULL))
            return true;
    HF_XML_EACH_ANY (child, element)
        if (has_address(child, text))
            return true;
    return false;
}

/* keepalived is a conflict only if it manages one of the cluster's addresses. */
static void look_for_rivals(struct hf_buf *facts, const xmlNode *resources)
{
    HF_CLEANUP(hf_freep) char *pacemaker = program_find("pacemakerd"), *text = NULL;
    size_t length;

    if (pacemaker != NULL && is_enabled("pacemaker"))
        CHECK_FACT(facts, "rival", "pacemaker");
    if (!is_enabled("keepalived") || access(KEEPALIVED_CONF, R_OK) != 0)
        return;
    hf_error_free(session_read_text(KEEPALIVED_CONF, SESSION_TEXT_LIMIT, &text, &length));
    if (text != NULL && has_address(resources, text))
        CHECK_FACT(facts, "rival", "keepalived");
}

/* --- HAProxy --- */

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

static void look_at_haproxy(struct hf_buf *facts, const char *path)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct stat status;
    size_t length;
    struct hf_error *error;

    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return; /* the agent reports a missing file, and reads a directory itself */
    error = session_read_text(path, SESSION_TEXT_LIMIT, &text, &length);
    if (error == NULL && !has_listener(text))
        CHECK_FACT(facts, "haproxy", path,
                   "there is no frontend and no listen in it: HAProxy would serve nobody. Add one, with a "
                   "bind line");
    hf_error_free(error);
}

/* The agent validates the file, because it knows the environment in which the program reads it. */
static void ask_agent(struct hf_buf *facts, const xmlNode *primitive, const char *path)
{
    const struct agent_name name = {"ocf", "holdfast", hf_xml_get_or(primitive, "type", "")};
    HF_CLEANUP(hf_freep) char *config = hf_asprintf("config=%s", path);
    struct hf_error *error;

    if (strcmp(hf_xml_get_or(primitive, "provider", ""), "holdfast") != 0)
        return;
    error = agent_validate(&name, hf_xml_get_or(primitive, "id", ""), (char *const[]){config}, 1);
    if (error != NULL)
        CHECK_FACT(facts, "haproxy", path, hf_error_text(error));
    hf_error_free(error);
}

/* --- resources --- */

static void look_at(struct hf_buf *facts, const xmlNode *primitive, const struct service *service)
{
    const char *named = cib_parameter(primitive, service->parameter), *id = hf_xml_get(primitive, "id");
    const char *path;

    if (strcmp(service->agent, "haproxy") == 0 && cib_parameter(primitive, "servers") != NULL)
        return; /* it reads no file */
    if (named == NULL)
        named = cib_parameter(primitive, service->other);
    path = named != NULL ? named : service->file;
    if (strcmp(path, service->file) == 0 && is_enabled(service->unit))
        CHECK_FACT(facts, "unit", service->unit, id,
                   strcmp(hf_xml_get_or(primitive, "provider", ""), "holdfast") == 0 ? "holdfast" : "ocf");
    if (strchr(path, ' ') != NULL ||
        (named == NULL && access(path, F_OK) != 0 && strcmp(service->agent, "haproxy") != 0))
        return;
    check_fact_file(facts, path, id);
    if (strcmp(service->agent, "haproxy") == 0)
        look_at_haproxy(facts, path);
    if (access(path, F_OK) == 0)
        ask_agent(facts, primitive, path);
}

/* A hook with an unknown user would never run, and only the log would show it. */
static void look_at_hook_users(struct hf_buf *facts, const xmlNode *vip)
{
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (enum hook_state state = 0; state < HOOK_STATES; state++) {
            const char *name = hook_parameter(scope, state), *value = cib_parameter(vip, name);
            HF_CLEANUP(hf_error_freep)
            struct hf_error *error = value == NULL ? NULL : hooks_check_user(name, value);

            if (error != NULL)
                CHECK_FACT(facts, "hook", hf_xml_get_or(vip, "id", ""), hf_error_text(error));
        }
}

static void look_at_resources(struct hf_buf *facts, const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element) {
        const xmlNode *agent = resource_agent(child);
        const char *class_ = hf_xml_get_or(agent, "class", ""), *type = hf_xml_get_or(agent, "type", "");

        look_at_resources(facts, child);
        if (!hf_xml_is(child, "primitive"))
            continue;
        if (resource_is_vip(child))
            look_at_hook_users(facts, child);
        if ((strcmp(class_, "systemd") == 0 || strcmp(class_, "service") == 0 ||
             strcmp(class_, "lsb") == 0) &&
            is_enabled(type))
            CHECK_FACT(facts, "unit", type, hf_xml_get_or(child, "id", ""), "systemd");
        for (size_t i = 0; i < HF_ARRAY_LENGTH(services); i++)
            if (strcmp(class_, "ocf") == 0 && strcmp(type, services[i].agent) == 0)
                look_at(facts, child, &services[i]);
    }
}

/* Before a cluster exists, checks HAProxy, the service that it is most likely to run. */
static void look_ahead(struct hf_buf *facts)
{
    const struct service *haproxy = &services[0];
    HF_CLEANUP(hf_freep) char *program = program_find(haproxy->agent);

    if (program == NULL || access(haproxy->file, F_OK) != 0)
        return;
    if (is_enabled(haproxy->unit))
        CHECK_FACT(facts, "unit", haproxy->unit, "", "");
    look_at_haproxy(facts, haproxy->file);
}

void check_facts_services(const xmlDoc *cib, struct hf_buf *facts)
{
    const xmlNode *configuration =
        cib == NULL ? NULL : hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");

    look_for_rivals(facts, hf_xml_child(configuration, "resources"));
    if (cib == NULL)
        look_ahead(facts);
    else
        look_at_resources(facts, hf_xml_child(configuration, "resources"));
}
