/* commands.c - see commands.h. */
#include "cli/check/commands.h"

#include <string.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "proto/guard/hooks_options.h"
#include "lib/buf.h"
#include "lib/xml.h"

struct pair {
    const xmlNode *command, *vip; /* primitives */
};

static bool is_command(const xmlNode *resource)
{
    const xmlNode *agent = resource_agent(resource);

    return hf_xml_is(resource, "primitive") &&
           strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(agent, "type", ""), "command") == 0;
}

/* The import appended "-notify" to the VIP's id, and cut the result.  Other command resources, such as the
 * scripts of heartbeat's haresources, are services that the scheduler has to manage. */
static bool has_imported_id(const struct pair *pair)
{
    enum { CUT_AT = 40 };
    HF_CLEANUP(hf_freep) char *usual = hf_asprintf("%s-notify", hf_xml_get_or(pair->vip, "id", ""));
    const char *id = hf_xml_get_or(pair->command, "id", "");

    return strstr(id, "-notify") != NULL || strncmp(id, usual, CUT_AT) == 0;
}

/* Whether the colocation puts a command resource where a VIP is promoted. */
static bool read_pair(const xmlDoc *cib, const xmlNode *colocation, struct pair *pair)
{
    const char *role = hf_xml_get_or(colocation, "with-rsc-role", "");
    const xmlNode *clone;

    if ((strcmp(role, "Promoted") != 0 && strcmp(role, "Master") != 0) ||
        *hf_xml_get_or(colocation, "score", "") == '-')
        return false;
    pair->command = resource_in(cib, hf_xml_get_or(colocation, "rsc", ""));
    if (pair->command == NULL || !is_command(pair->command))
        return false;
    clone = resource_in(cib, hf_xml_get_or(colocation, "with-rsc", ""));
    pair->vip = clone == NULL ? NULL : hf_xml_child(clone, "primitive");
    return pair->vip != NULL && resource_is_vip(pair->vip) && has_imported_id(pair);
}

static bool has_hooks(const xmlNode *vip, enum hook_scope scope)
{
    CIB_EACH_PAIR (pair, vip, CIB_PARAMETERS)
        for (enum hook_state state = 0; state < HOOK_STATES; state++)
            if (strcmp(pair.name, hook_parameter(scope, state)) == 0)
                return true;
    return false;
}

/* The import called an instance's resource ID-notify, and that of its sync group ID-notify-2. */
static enum hook_scope scope_of(const struct pair *pair)
{
    HF_CLEANUP(hf_freep) char *second = hf_asprintf("%s-notify-2", hf_xml_get_or(pair->vip, "id", ""));

    return strcmp(hf_xml_get_or(pair->command, "id", ""), second) == 0 ? HOOK_GROUP : HOOK_INSTANCE;
}

static void put_setting(struct hf_buf *remedy, const struct pair *pair, const char *from,
                        enum hook_state state)
{
    const char *command = cib_parameter(pair->command, from);

    if (command == NULL || *command == '\0')
        return;
    hf_buf_printf(remedy, " && holdfast resource param %s set %s '", hf_xml_get_or(pair->vip, "id", ""),
                  hook_parameter(scope_of(pair), state));
    for (; *command != '\0'; command++)
        if (*command == '\'')
            hf_buf_puts(remedy, "'\\''");
        else
            hf_buf_putc(remedy, *command);
    hf_buf_putc(remedy, '\'');
}

/* The stop command is disarmed first, because the deletion would run it on the node that has the address. The
 * hooks come last, because a change of the VIP restarts what is ordered after it. */
static char *remedy_for(const struct pair *pair)
{
    const char *id = hf_xml_get_or(pair->command, "id", "");
    struct hf_buf remedy = {0};

    hf_buf_printf(
        &remedy,
        "holdfast --wait resource param %s set stop true && holdfast --wait --force configure delete %s", id,
        id);
    if (!has_hooks(pair->vip, scope_of(pair))) {
        put_setting(&remedy, pair, "start", HOOK_MASTER);
        put_setting(&remedy, pair, "stop", HOOK_BACKUP);
    }
    return hf_buf_take(&remedy);
}

static char *text_for(const struct pair *pair)
{
    const char *command = hf_xml_get_or(pair->command, "id", ""), *vip = hf_xml_get_or(pair->vip, "id", "");

    if (has_hooks(pair->vip, scope_of(pair)))
        return hf_asprintf(
            "%s runs commands where the VIP %s is, although the VIP has hooks that should replace it",
            command, vip);
    return hf_asprintf("%s runs commands where the VIP %s is, and they can be a minute late, unlike the "
                       "hooks that upgraded nodes provide",
                       command, vip);
}

void check_commands_beside_vips(const xmlDoc *cib, struct findings *findings)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");

    HF_XML_EACH (colocation, hf_xml_child(configuration, "constraints"), "rsc_colocation") {
        HF_CLEANUP(hf_freep) char *text = NULL;
        struct finding *finding;
        struct pair pair;

        if (!read_pair(cib, colocation, &pair))
            continue;
        text = text_for(&pair);
        finding = findings_add(findings, FINDING_COMMAND_FOLLOWS_VIP, SEVERITY_INFO,
                               hf_xml_get_or(pair.command, "id", ""), NULL, "%s", text);
        finding->remedy = remedy_for(&pair);
    }
}
