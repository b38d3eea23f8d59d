/* commit.c - stores an edited CIB; see commit.h. */
#include "cli/pacemaker/tools/commit.h"

#include <string.h>
#include <unistd.h>

#include "cli/pacemaker/cib_file.h"
#include "cli/pacemaker/tools/patch.h"
#include "daemon/cib/document.h"
#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "lib/random.h"

enum { ATTEMPTS = 100, AGAIN = -1 };

static bool same_xml(const xmlNode *one, const xmlNode *other)
{
    if (one == NULL || other == NULL)
        return one == other;

    HF_CLEANUP(hf_freep) char *left = hf_xml_text(one, false), *right = hf_xml_text(other, false);

    return strcmp(left, right) == 0;
}

/* crmsh deletes the state of a node that it has removed. The cluster ignores that state anyway. */
static void drop_removed_nodes(xmlNode *cib, const xmlNode *nodes)
{
    xmlNode *next;

    for (xmlNode *state = hf_xml_child(hf_xml_child(cib, "status"), "node_state"); state != NULL;
         state = next) {
        next = hf_xml_next(state, "node_state");
        if (hf_xml_child_by_id(nodes, "node", hf_xml_get_or(state, "id", "")) == NULL)
            hf_xml_remove(state);
    }
}

/* A running cluster maintains <status> and the attributes of <cib> itself. Changes to them are left out if
 * they merely come with a snapshot of the whole CIB, and refused otherwise. */
static bool is_snapshot(const struct edit *edit)
{
    return edit->command == EDIT_PATCH || edit->command == EDIT_UPGRADE ||
           hf_xml_child(edit->input, "configuration") != NULL;
}

static int check_only_configuration(const struct tool *tool, xmlNode *before, xmlNode *after)
{
    HF_CLEANUP(hf_xml_node_freep)
    xmlNode *old_root = xmlCopyNode(before, 2), *new_root = xmlCopyNode(after, 2);

    if (!same_xml(old_root, new_root))
        return tool_fail(tool, COMPAT_UNIMPLEMENTED,
                         "changing the attributes of <cib> is not supported in a running cluster");
    drop_removed_nodes(before, cib_section(after, "nodes"));
    drop_removed_nodes(after, cib_section(after, "nodes"));
    if (!same_xml(hf_xml_child(before, "status"), hf_xml_child(after, "status")))
        return tool_fail(
            tool, COMPAT_UNIMPLEMENTED,
            "changing the status section is not supported in a running cluster\n"
            "hint: use crm_attribute, crm_ticket, 'crm_resource --refresh' or 'stonith_admin --confirm'");
    return COMPAT_OK;
}

/* Validates the two outer levels, which the validation of a change does not cover. */
static int check_outline(const struct tool *tool, const xmlNode *cib)
{
    const xmlNode *configuration = hf_xml_child(cib, "configuration");

    if (!hf_xml_is(cib, "cib") || configuration == NULL)
        return tool_fail(tool, COMPAT_CONFIG, "the CIB must contain <configuration>");
    HF_XML_EACH_ANY (part, cib)
        if (part != configuration && part != hf_xml_child(cib, "status"))
            return tool_fail(tool, COMPAT_CONFIG, "<%s> cannot be added to <cib>", (const char *)part->name);
    HF_XML_EACH_ANY (section, configuration)
        if (hf_xml_next(section, (const char *)section->name) != NULL)
            return tool_fail(tool, COMPAT_CONFIG, "the configuration would contain <%s> twice",
                             (const char *)section->name);
    return COMPAT_OK;
}

/* Deleting a mandatory section is an error, even if the section is empty. */
static int check_sections(const struct tool *tool, const xmlNode *before, const xmlNode *after)
{
    static const char *const mandatory[] = {"crm_config", "nodes", "resources", "constraints"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(mandatory); i++)
        if (cib_section(before, mandatory[i]) != NULL && cib_section(after, mandatory[i]) == NULL)
            return tool_fail(tool, COMPAT_CONFIG, "the configuration must contain <%s>", mandatory[i]);
    return COMPAT_OK;
}

static int store_in_file(struct tool *tool, xmlDoc *before, xmlDoc *after, bool bump)
{
    xmlNode *old = xmlDocGetRootElement(before), *new = xmlDocGetRootElement(after);
    bool changed;
    struct hf_error *error = session_check_change(&tool->session, before, after, &changed);

    if (error != NULL)
        return tool_end(tool, error);
    if ((changed || bump) && cib_version_compare(patch_version(old), patch_version(new)) == 0) {
        hf_xml_setf(new, "epoch", "%llu", (unsigned long long)patch_version(old).epoch + 1);
        hf_xml_set(new, "num_updates", "0");
    }
    return same_xml(old, new) ? COMPAT_OK : tool_end(tool, cib_file_write(tool->session.file, new));
}

/* The daemon refuses invalid and forbidden changes alike. A refused change that is valid was forbidden. */
static bool was_forbidden(struct tool *tool, xmlDoc *before, xmlDoc *after)
{
    bool changed;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *invalid = session_check_change(&tool->session, before, after, &changed);

    return invalid == NULL;
}

static int store_in_cluster(struct tool *tool, xmlDoc *before, xmlDoc *after, bool bump)
{
    struct hf_error *error = session_change_exactly(&tool->session, before, after, bump);

    if (hf_error_kind(error) == HF_CONFLICT) {
        hf_error_free(error);
        return AGAIN;
    }
    if (hf_error_kind(error) == HF_REFUSED && geteuid() != 0 && was_forbidden(tool, before, after))
        return tool_end_with(tool, COMPAT_DENIED, error);
    return tool_end(tool, error);
}

static int store(struct tool *tool, const struct edit *edit, xmlDoc *before, xmlDoc *after)
{
    xmlNode *old = xmlDocGetRootElement(before), *new = xmlDocGetRootElement(after);
    xmlNode *configuration = hf_xml_child(new, "configuration");
    int code = check_outline(tool, new);
    bool bump;

    if (code == COMPAT_OK)
        code = check_sections(tool, old, new);
    if (code == COMPAT_OK && cib_version_compare(patch_version(new), patch_version(old)) < 0)
        code = tool_refuse_old(tool);
    if (code == COMPAT_OK && tool->session.file == NULL && !is_snapshot(edit))
        code = check_only_configuration(tool, old, new);
    if (code != COMPAT_OK)
        return code;
    session_upgrade(configuration);
    /* Adding or removing an empty section counts as a change too. */
    bump = edit->command == EDIT_BUMP ||
           xmlChildElementCount(configuration) != xmlChildElementCount(hf_xml_child(old, "configuration"));
    return tool->session.file != NULL ? store_in_file(tool, before, after, bump)
                                      : store_in_cluster(tool, before, after, bump);
}

int commit_edit(struct tool *tool, const struct edit *edit)
{
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL, *after = NULL;
        int code = tool_read_cib(tool, &before);
        uint8_t pause_ms;

        if (code != COMPAT_OK)
            return code;
        after = xmlCopyDoc(before, 1);
        code = edit_apply(tool, after, edit);
        if (code == COMPAT_OK)
            code = store(tool, edit, before, after);
        if (code != AGAIN)
            return code;
        hf_random(&pause_ms, sizeof(pause_ms));
        hf_sleep_ms(pause_ms % (10 * (attempt + 1)));
    }
    return tool_fail(tool, COMPAT_ERROR, "other clients keep changing the configuration\nhint: try again");
}
