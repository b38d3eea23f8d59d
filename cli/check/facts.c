/* facts.c - see facts.h: what the collectors share. */
#include "cli/check/facts.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "daemon/cib/support.h"
#include "lib/clock.h"
#include "lib/utf8.h"
#include "proto/facts/watch.h"

enum { TIMESTAMP_LAG_NS = 20 * 1000 * 1000 }; /* File systems use a coarse clock. */

struct survey survey_begin(const xmlDoc *cib, bool published)
{
    struct survey survey = {.cib = xmlDocGetRootElement(cib),
                            .published = published,
                            .began_ns = hf_realtime_ns() - TIMESTAMP_LAG_NS,
                            .netlink = -1};

    if (published && survey_digest(COROSYNC_KEY, survey.key) != 0)
        survey.key[0] = '\0';
    return survey;
}

void survey_clear(struct survey *survey)
{
    hf_buf_free(&survey->facts);
    if (survey->netlink >= 0)
        close(survey->netlink);
}

static bool survey_saw_change(const struct survey *survey, const char *path)
{
    struct stat status;
    int64_t changed;

    if (*path != '/' || stat(path, &status) != 0)
        return false;
    changed = (int64_t)status.st_ctim.tv_sec * 1000000000 + status.st_ctim.tv_nsec;
    return changed >= survey->began_ns && changed <= hf_realtime_ns();
}

/* A file that changed during the survey gets a signature that never matches, which repeats the survey. */
void survey_watch(struct survey *survey, const char *target)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    int64_t signature;

    if (!survey->published || !hf_utf8_is_valid(target, HF_CHARS_LINE) || strchr(target, '\t') != NULL)
        return;
    signature = watch_signature(target, &survey->netlink);
    FACT_WRITE(&line, FACT_WATCH, target, FACT_NUMBER(survey_saw_change(survey, target) ? 0 : signature));
    if (strstr(hf_buf_text(&survey->facts), line.data) == NULL)
        hf_buf_puts(&survey->facts, line.data);
}

/* The resource inside a bundle runs in a container, and needs nothing from this machine. */
static void survey_walk(struct survey *survey, const xmlNode *parent,
                        void (*visit)(struct survey *survey, const xmlNode *primitive))
{
    HF_XML_EACH_ANY (child, parent) {
        if (cib_unsupported_resource(child) != NULL)
            continue;
        if (hf_xml_is(child, "primitive"))
            visit(survey, child);
        else if (!hf_xml_is(child, "bundle"))
            survey_walk(survey, child, visit);
    }
}

void survey_each_primitive(struct survey *survey,
                           void (*visit)(struct survey *survey, const xmlNode *primitive))
{
    survey_walk(survey, cib_section(survey->cib, "resources"), visit);
}

static bool survey_mounts(const xmlNode *element, const char *path)
{
    if (hf_xml_is(element, "primitive")) {
        bool mounts = strcmp(hf_xml_get_or(resource_agent(element), "type", ""), "Filesystem") == 0;
        const char *directory = mounts ? cib_parameter(element, "directory") : NULL;
        size_t length = directory == NULL ? 0 : strlen(directory);

        return length > 0 && strncmp(path, directory, length) == 0 &&
               (path[length] == '/' || path[length] == '\0' || directory[length - 1] == '/');
    }
    HF_XML_EACH_ANY (child, element)
        if (survey_mounts(child, path))
            return true;
    return false;
}

/* A link to the shared storage dangles on a standby node, so realpath() is not enough. */
bool survey_is_on_shared_storage(const struct survey *survey, const char *path)
{
    const xmlNode *resources = cib_section(survey->cib, "resources");
    HF_CLEANUP(hf_freep) char *prefix = hf_strdup(path);

    for (char *slash; (slash = strrchr(prefix, '/')) != NULL; *slash = '\0') {
        char target[PATH_MAX] = "";

        if (readlink(prefix, target, sizeof(target) - 1) > 0 && survey_mounts(resources, target))
            return true;
    }
    return survey_mounts(resources, path);
}

void survey_machine(struct survey *survey, void (*flush)(struct hf_buf *facts))
{
    static void (*const parts[])(struct survey *) = {survey_software, survey_services,      survey_guard,
                                                     survey_units,    survey_managed_files, survey_network};

    setenv("RES_OPTIONS", "timeout:1 attempts:1", 0);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++) {
        parts[i](survey);
        if (flush != NULL)
            flush(&survey->facts);
    }
}
