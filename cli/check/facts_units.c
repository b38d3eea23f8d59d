/* facts_units.c - see facts.h: what systemd starts at boot, and what it does not.
 *
 * This file reads systemd's symbolic links directly. That needs no process, and works before systemd runs. */
#include <ctype.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/check/unit_properties.h"
#include "cli/config/agents.h"
#include "cli/config/resources.h"
#include "cli/session/session.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "proto/conf/guard_conf.h"
#include "proto/conf/web_conf.h"
#include "proto/database.h"
#include "proto/guard/hooks_options.h"

#define KEEPALIVED_CONF "/etc/keepalived/keepalived.conf"
#define UNITS "/etc/systemd/system"
#define GENERATED_UNITS "/run/systemd/generator"
#define INIT_SCRIPT_UNITS GENERATED_UNITS ".late" /* systemd-sysv-generator writes them */
#define DEPENDENCIES "/*.{wants,requires,upholds}"

static bool has_suffix(const char *text, const char *suffix)
{
    const char *dot = strrchr(text, '.');

    return dot != NULL && strcmp(dot, suffix) == 0;
}

/* A name such as php8.2-fpm has a dot but no type. The caller frees the result. */
static char *unit_full_name(const char *name)
{
    static const char *const types[] = {".service",   ".socket", ".timer",  ".path", ".mount",
                                        ".automount", ".swap",   ".target", ".slice"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(types); i++)
        if (has_suffix(name, types[i]))
            return hf_strdup(name);
    return hf_asprintf("%s.service", name);
}

static bool is_wanted_in(const char *directory, const char *name)
{
    HF_CLEANUP(hf_freep)
    char *unit = unit_full_name(name), *pattern = hf_asprintf("%s" DEPENDENCIES "/%s", directory, unit);
    glob_t found = {0};
    bool wanted = glob(pattern, GLOB_BRACE | GLOB_NOESCAPE, NULL, &found) == 0;

    globfree(&found);
    return wanted;
}

static bool is_masked(const char *name)
{
    HF_CLEANUP(hf_freep) char *unit = unit_full_name(name), *path = hf_asprintf(UNITS "/%s", unit);
    struct stat status;

    return stat(path, &status) == 0 && status.st_size == 0;
}

static bool is_enabled(const char *name)
{
    return is_wanted_in(UNITS, name) && !is_masked(name);
}

bool survey_unit_is_generated(const char *name)
{
    HF_CLEANUP(hf_freep)
    char *unit = unit_full_name(name), *pattern = hf_asprintf(GENERATED_UNITS "*/%s", unit);
    glob_t found = {0};
    bool generated = glob(pattern, GLOB_NOESCAPE, NULL, &found) == 0;

    globfree(&found);
    return generated;
}

static bool is_running(struct survey *survey, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/run/systemd/units/invocation:%s.service", name);
    struct stat status;

    survey_watch(survey, path);
    return lstat(path, &status) == 0;
}

/* Returns the first word of a setting in a unit file, or NULL. The caller frees it. */
static char *unit_setting(const char *path, const char *name)
{
    HF_CLEANUP(hf_freep) char *text = NULL, *start = hf_asprintf("\n%s=", name);
    const char *value;
    size_t length;

    hf_error_free(session_read_text(path, SESSION_TEXT_LIMIT, &text, &length));
    value = text == NULL ? NULL : strstr(text, start);
    return value == NULL ? NULL : hf_strndup(value + strlen(start), strcspn(value + strlen(start), " \t\n"));
}

/* --- units that the cluster starts --- */

/* Whether a timer, socket, path or automount unit starts this unit. */
static bool triggers(const char *path, const char *unit)
{
    const char *name = strrchr(path, '/') + 1;
    HF_CLEANUP(hf_freep) char *target = unit_setting(path, has_suffix(name, ".socket") ? "Service" : "Unit");

    if (target == NULL)
        target = hf_asprintf("%.*s.%s", (int)(strrchr(name, '.') - name), name,
                             has_suffix(name, ".automount") ? "mount" : "service");
    return strcmp(target, unit) == 0 && !is_masked(name);
}

/* The name of the unit for which this one is an alias, or NULL.  The caller frees the result. */
static char *unit_behind_alias(const char *unit)
{
    static const char *const directories[] = {UNITS, "/usr/lib/systemd/system"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(directories); i++) {
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", directories[i], unit);
        HF_CLEANUP(hf_freep) char *file = realpath(path, NULL);

        if (file != NULL)
            return has_suffix(file, strrchr(unit, '.')) && strcmp(strrchr(file, '/') + 1, unit) != 0
                       ? hf_strdup(strrchr(file, '/') + 1)
                       : NULL;
    }
    return NULL;
}

static void look_at_unit(struct survey *survey, const char *name, const char *resource, const char *kind)
{
    HF_CLEANUP(hf_freep) char *unit = unit_full_name(name), *real = unit_behind_alias(unit);
    glob_t found = {0};

    if (real != NULL && is_enabled(real))
        SURVEY_FACT(survey, FACT_UNIT, real, resource, kind);
    else if (is_enabled(name) || (is_wanted_in(INIT_SCRIPT_UNITS, name) && !is_masked(name)))
        SURVEY_FACT(survey, FACT_UNIT, name, resource, kind);
    else if (!has_suffix(unit, ".service") && is_wanted_in(GENERATED_UNITS, name))
        SURVEY_FACT(survey, FACT_UNIT, name, resource, "fstab");
    glob(UNITS DEPENDENCIES "/*.{timer,socket,path,automount}", GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++)
        if (triggers(found.gl_pathv[i], unit))
            SURVEY_FACT(survey, FACT_UNIT, strrchr(found.gl_pathv[i], '/') + 1, resource, "trigger");
    globfree(&found);
}

/* Returns NULL if the file does not settle which program runs.  The caller frees the result. */
static char *program_in_file(const char *unit)
{
    HF_CLEANUP(hf_freep) char *drop_ins = hf_asprintf(UNITS "/%s.d/*.conf", unit);
    HF_CLEANUP(hf_freep) char *path = NULL, *program = NULL, *root = NULL;
    glob_t found = {0};
    bool has_drop_in = glob(drop_ins, GLOB_NOESCAPE, NULL, &found) == 0;

    globfree(&found);
    hf_error_free(agent_find(&(struct agent_name){"systemd", NULL, unit}, &path));
    if (path == NULL || has_drop_in)
        return NULL;
    program = unit_setting(path, "ExecStart");
    root = unit_setting(path, "RootDirectory");
    return program == NULL || root != NULL || strpbrk(program, "%\\") != NULL ? NULL : HF_STEAL(program);
}

/* Returns NULL if the unit may fail to run its program, or sees other files than this process does. */
static char *program_in_properties(const char *properties)
{
    static const char *const mounts[] = {"RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths"};
    static const char start[] = "{ path=";
    HF_CLEANUP(hf_freep) char *command = unit_properties_get(properties, "ExecStart");
    const char *end = strstr(command, " ; argv[]=");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(mounts); i++) {
        HF_CLEANUP(hf_freep) char *value = unit_properties_get(properties, mounts[i]);

        if (*value != '\0')
            return NULL;
    }
    if (end == NULL || strncmp(command, start, strlen(start)) != 0 ||
        strstr(end, " ; ignore_errors=yes") != NULL)
        return NULL;
    return hf_strndup(command + strlen(start), (size_t)(end - command) - strlen(start));
}

static void look_at_unit_program(struct survey *survey, const char *program, const char *resource)
{
    if (program == NULL || *program != '/' || survey_is_on_shared_storage(survey, program))
        return;
    survey_watch(survey, program);
    if (access(program, X_OK) != 0)
        SURVEY_FACT(survey, FACT_PROGRAM_MISSING, resource, program);
}

static void look_at_settings(struct survey *survey, const char *name, const char *resource)
{
    static const char wanted[] =
        "LoadState,NeedDaemonReload,KillMode,ExecStart,RootDirectory,RootImage,BindPaths,BindReadOnlyPaths";
    HF_CLEANUP(hf_freep) char *unit = unit_full_name(name), *program = NULL;
    HF_CLEANUP(hf_freep) char *properties = unit_properties_ask(survey, unit, wanted);
    HF_CLEANUP(hf_freep) char *state = unit_properties_get(properties, "LoadState");
    HF_CLEANUP(hf_freep) char *mode = unit_properties_get(properties, "KillMode");
    HF_CLEANUP(hf_freep) char *outdated = unit_properties_get(properties, "NeedDaemonReload");

    if (is_masked(name))
        SURVEY_FACT(survey, FACT_BOOT, name, "masked", resource);
    else if (strcmp(state, "masked") == 0)
        SURVEY_FACT(survey, FACT_BOOT, name, "masked", resource, "runtime");
    else
        program = strcmp(state, "loaded") == 0 ? program_in_properties(properties) : program_in_file(unit);
    look_at_unit_program(survey, program, resource);
    /* A start reloads systemd first, so the error of an outdated unit says nothing about it. */
    if ((strcmp(state, "bad-setting") == 0 || strcmp(state, "error") == 0) && strcmp(outdated, "yes") != 0)
        SURVEY_FACT(survey, FACT_AGENT_MISSING, resource, name, "invalid-unit");
    if (!survey->published && has_suffix(unit, ".service") &&
        (strcmp(mode, "process") == 0 || strcmp(mode, "none") == 0))
        SURVEY_FACT(survey, FACT_LEFTOVERS, resource, mode);
}

/* Returns the name that systemd gives to the mount unit of a directory. The caller frees it. */
static char *mount_unit(const char *directory)
{
    struct hf_buf name = {0};

    for (const char *c = directory + strspn(directory, "/"); *c != '\0'; c++) {
        if (*c == '/')
            hf_buf_puts(&name, c[1] == '/' || c[1] == '\0' ? "" : "-");
        else if (isalnum((unsigned char)*c) || *c == ':' || *c == '_' || (*c == '.' && name.length > 0))
            hf_buf_putc(&name, *c);
        else
            hf_buf_printf(&name, "\\x%02x", (unsigned char)*c);
    }
    hf_buf_puts(&name, ".mount");
    return hf_buf_take(&name);
}

/* A clone is meant to be mounted on every node. */
static void look_at_file_system(struct survey *survey, const xmlNode *primitive)
{
    const char *directory = cib_parameter(primitive, "directory");
    HF_CLEANUP(hf_freep) char *unit = NULL;

    if (directory == NULL || hf_xml_is(primitive->parent, "clone") ||
        hf_xml_is(primitive->parent->parent, "clone"))
        return;
    unit = mount_unit(directory);
    look_at_unit(survey, unit, hf_xml_get_or(primitive, "id", ""), "systemd");
}

/* Debian's unit `postgresql' starts each cluster unless its start.conf says otherwise. */
static bool starts_with_all_clusters(struct survey *survey, const char *config)
{
    HF_CLEANUP(hf_freep)
    char *text = NULL, *path = hf_asprintf("%.*s/start.conf", (int)(strrchr(config, '/') - config), config);

    survey_watch(survey, path);
    hf_error_free(session_read_text(path, SESSION_TEXT_LIMIT, &text, &(size_t){0}));
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        line += strspn(line, " \t");
        if (*line != '#' && *line != '\0')
            return strncmp(line, "auto", strlen("auto")) == 0;
    }
    return access(config, F_OK) == 0;
}

static void look_at_database(struct survey *survey, const xmlNode *primitive)
{
    const char *id = hf_xml_get_or(primitive, "id", ""), *pgdata = cib_parameter(primitive, "pgdata"),
               *config = cib_parameter(primitive, "config");
    HF_CLEANUP(hf_freep) char *unit = pgdata != NULL ? database_distribution_unit(pgdata, config) : NULL;

    if (unit == NULL)
        return;
    look_at_unit(survey, unit, id, "systemd");
    if (strchr(unit, '@') != NULL && starts_with_all_clusters(survey, config) && !is_masked(unit))
        look_at_unit(survey, "postgresql", id, "systemd");
}

static void look_at_resource(struct survey *survey, const xmlNode *primitive)
{
    const xmlNode *agent = resource_agent(primitive);
    const char *id = hf_xml_get_or(primitive, "id", ""), *class_ = hf_xml_get_or(agent, "class", ""),
               *type = hf_xml_get_or(agent, "type", ""), *unit;
    bool own = strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0, same_file;
    bool is_unit = strcmp(class_, "systemd") == 0 || strcmp(class_, "service") == 0;

    if (is_unit || strcmp(class_, "lsb") == 0)
        look_at_unit(survey, type, id, "systemd");
    if (is_unit)
        look_at_settings(survey, type, id);
    if (strcmp(class_, "ocf") == 0 && strcmp(type, "Filesystem") == 0)
        look_at_file_system(survey, primitive);
    if (own && strcmp(type, "postgres") == 0)
        look_at_database(survey, primitive);
    if (own && strcmp(type, "IPVS") == 0 && is_masked("holdfast-checkd"))
        SURVEY_FACT(survey, FACT_BOOT, "holdfast-checkd", "masked", id);
    for (size_t i = 0; (unit = survey_distribution_unit(primitive, i, &same_file)) != NULL; i++) {
        if (same_file)
            look_at_unit(survey, unit, id, own ? "holdfast" : "ocf");
        if (facts_proxy_agent(type) != NULL && is_running(survey, unit))
            SURVEY_FACT(survey, FACT_UNIT_RUNNING, unit, id, same_file ? "same" : "other");
    }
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
static void look_for_rivals(struct survey *survey, const xmlNode *resources)
{
    HF_CLEANUP(hf_freep) char *pacemaker = program_find("pacemakerd"), *text = NULL;
    HF_CLEANUP(hf_freep) char *program = pacemaker != NULL ? realpath(pacemaker, NULL) : NULL;
    size_t length;

    /* After `holdfast tools on', pacemakerd is Holdfast's own program. */
    if (program != NULL && strcmp(strrchr(program, '/'), "/holdfast-compat") != 0 && is_enabled("pacemaker"))
        SURVEY_FACT(survey, FACT_RIVAL, "pacemaker");
    if ((!is_enabled("keepalived") && !is_running(survey, "keepalived")) ||
        access(KEEPALIVED_CONF, R_OK) != 0)
        return;
    survey_watch(survey, KEEPALIVED_CONF);
    hf_error_free(session_read_text(KEEPALIVED_CONF, SESSION_TEXT_LIMIT, &text, &length));
    if (text != NULL && has_address(resources, text))
        SURVEY_FACT(survey, FACT_RIVAL, "keepalived", is_enabled("keepalived") ? "" : "running");
}

/* --- Holdfast's own units --- */

static void look_at_boot(struct survey *survey)
{
    const struct {
        const char *name;
        bool needed;
        bool indirect; /* another unit or daemon starts it, so it need not be enabled */
    } units[] = {
        {"corosync", true, true},
        {"holdfastd", true, false},
        {"holdfast-runner", true, true},
        {"holdfast-guard", access(GUARD_CONFIG, F_OK) == 0, false},
        {"holdfast-arbiterd", survey->serves_locks, true},
        {"holdfast-hookd", access(HOOKS_DIRECTORY, F_OK) == 0, true},
        {"holdfast-webd", HF_WITH_WEB && access(WEB_CONFIG, F_OK) == 0, false},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(units); i++) {
        if (units[i].needed && is_masked(units[i].name))
            SURVEY_FACT(survey, FACT_BOOT, units[i].name, "masked");
        else if (units[i].needed && !units[i].indirect && !is_enabled(units[i].name))
            SURVEY_FACT(survey, FACT_BOOT, units[i].name, "disabled");
    }
}

static void watch_units(struct survey *survey)
{
    glob_t found = {0};

    survey_watch(survey, UNITS);
    survey_watch(survey, GENERATED_UNITS); /* Each daemon-reload creates it again. */
    glob(UNITS DEPENDENCIES, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++)
        survey_watch(survey, found.gl_pathv[i]);
    globfree(&found);
}

void survey_units(struct survey *survey)
{
    bool booted = access("/run/systemd/system", F_OK) == 0;

    if (survey->published && !booted)
        return;
    watch_units(survey);
    look_for_rivals(survey, cib_section(survey->cib, "resources"));
    survey_each_primitive(survey, look_at_resource);
    if (booted && !survey->published)
        survey_each_primitive(survey, survey_unit_pulls);
    /* A slow reload must not change the cluster's health, so only `check' hears of this. */
    if (booted && !survey->published && survey->has_skipped_units)
        SURVEY_FACT(survey, FACT_UNOBSERVED, "units",
                    "some units were not examined, because systemd did not answer in time");
    if (booted && (survey->cib != NULL || access(GUARD_CONFIG, F_OK) == 0))
        look_at_boot(survey);
    /* Before a cluster exists, HAProxy is the service that it is most likely to run. */
    if (survey->cib == NULL && is_enabled("haproxy"))
        SURVEY_FACT(survey, FACT_UNIT, "haproxy");
}
