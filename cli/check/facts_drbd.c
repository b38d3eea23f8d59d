/* facts_drbd.c - see facts.h: whether DRBD's fence-peer handler can reach the cluster.
 *
 * The kernel starts the handler, so it does not have the agents' PATH.  If the handler fails, DRBD suspends
 * all writes when it loses its peer, and refuses a promotion. */
#include <glob.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "cli/check/facts.h"
#include "cli/config/resources.h"
#include "cli/session/session.h"
#include "daemon/cib/query.h"

#define DRBD_CONF "/etc/drbd.conf"
#define DRBD_DIRECTORY "/etc/drbd.d"

static bool names_handler(struct survey *survey, const char *path)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t length;

    survey_watch(survey, path);
    hf_error_free(session_read_text(path, SESSION_TEXT_LIMIT, &text, &length));
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        line[strcspn(line, "#")] = '\0';
        if (strstr(line, "crm-fence-peer") != NULL)
            return true;
    }
    return false;
}

static bool uses_handler(struct survey *survey, const xmlNode *primitive)
{
    const char *path = cib_parameter(primitive, "drbdconf");
    bool used = names_handler(survey, path != NULL ? path : DRBD_CONF);
    glob_t found = {0};

    survey_watch(survey, DRBD_DIRECTORY);
    glob(DRBD_DIRECTORY "/*.{conf,res}", GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && !used; i++)
        used = names_handler(survey, found.gl_pathv[i]);
    globfree(&found);
    return used;
}

/* Reports the command, and returns false, unless `holdfast tools on' has installed it. */
static bool check_tool(struct survey *survey, const xmlNode *primitive, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/usr/sbin/%s", name);
    HF_CLEANUP(hf_freep) char *own_path = hf_asprintf(HF_LIBEXECDIR "/compat/%s", name);
    HF_CLEANUP(hf_freep) char *program = realpath(path, NULL), *own = realpath(own_path, NULL);

    survey_watch(survey, path);
    if (program != NULL && own != NULL && strcmp(program, own) == 0)
        return true;
    SURVEY_FACT(survey, FACT_PROGRAM_MISSING, hf_xml_get_or(primitive, "id", ""), path, "drbd-handler",
                program == NULL ? "missing" : "foreign");
    return false;
}

void survey_drbd(struct survey *survey, const xmlNode *primitive)
{
    if (strcmp(hf_xml_get_or(resource_agent(primitive), "type", ""), "drbd") == 0 &&
        uses_handler(survey, primitive) && check_tool(survey, primitive, "cibadmin"))
        check_tool(survey, primitive, "crmadmin");
}
