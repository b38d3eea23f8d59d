/* pcs.c - commands of pcs 0.9 to 0.12 that are about the whole cluster: options, nodes, fencing levels,
 * alerts, tags. */
#include <string.h>

#include "cli/import/replay.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

static void unset_option(struct replay *replay, const char *statement, const char *name)
{
    const char *section = strcmp(statement, "property") == 0 ? "crm_config" : statement;

    HF_XML_EACH_ANY (set, hf_xml_child(replay->edit.configuration, section)) {
        xmlNode *pair = cib_pair_in(set, name);

        if (pair != NULL) {
            crm_edit_remove(&replay->edit, xmlChildElementCount(set) == 1 ? set : pair);
            return;
        }
    }
}

static struct hf_error *unset_options(struct replay *replay, const char *statement)
{
    while (replay->left > 0)
        unset_option(replay, statement, replay_next(replay));
    return NULL;
}

/* [update] NAME=[VALUE]...; pcs 0.9 sets a node's attributes with --node. */
static struct hf_error *set_options(struct replay *replay, const char *statement)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf pairs = {0};
    const char *node = replay_option(replay, "--node");

    if (replay_take(replay, "set"))
        return hf_error_new(HF_REFUSED,
                            "named sets are not imported; "
                            "hint: create one with 'holdfast configure %s ID: ...'",
                            statement);
    replay_take(replay, "update");
    for (const char *name, *value; replay_pair(replay, &name, &value);)
        if (*value == '\0')
            unset_option(replay, statement, name);
        else
            import_pair(&pairs, name, value);
    if (pairs.length == 0)
        return NULL;
    if (node != NULL)
        return replay_state(replay, CRM_CREATE, "node %s attributes%s", replay_quote(replay, node),
                            pairs.data);
    return replay_state(replay, CRM_CREATE, "%s%s", statement, pairs.data);
}

/* NODE NAME=VALUE... */
static struct hf_error *set_node(struct replay *replay, const char *keyword)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf pairs = {0};
    const char *node = replay_next(replay);

    if (replay->left == 0)
        import_is(replay->import, replay->item, IMPORT_NEEDLESS, REPLAY_LOOKS);
    for (const char *name, *value; replay_pair(replay, &name, &value);) {
        xmlNode *known = *value == '\0' ? crm_edit_find(&replay->edit, node) : NULL;

        import_pair(&pairs, name, value);
        if (hf_xml_is(known, "node"))
            crm_edit_set_attribute(&replay->edit, known,
                                   replay_is(keyword, "attributes") ? "instance_attributes" : keyword, name,
                                   NULL);
    }
    if (pairs.length == 0)
        return NULL;
    return replay_state(replay, CRM_CREATE, "node %s %s%s", replay_quote(replay, node), keyword, pairs.data);
}

/* LEVEL [node%]NODE|regexp%PATTERN|attrib%NAME=VALUE DEVICE... */
static struct hf_error *add_level(struct replay *replay, const char *detail)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf devices = {0};
    const char *index = replay_next(replay), *target = replay_next(replay), *equals = strchr(target, '=');
    xmlNode *level;

    while (replay->left > 0)
        hf_buf_printf(&devices, "%s%s", devices.length > 0 ? "," : "", replay_next(replay));
    if (devices.length == 0 || strlen(index) != 1 || strchr("123456789", *index) == NULL)
        return hf_error_new(HF_REFUSED, "expected a level from 1 to 9, a node and devices");
    level = hf_xml_add(hf_xml_ensure(replay->edit.configuration, "fencing-topology"), "fencing-level");
    hf_xml_set(level, "id", import_id(replay->import, "fencing-level"));
    hf_xml_set(level, "index", index);
    hf_xml_set(level, "devices", devices.data);
    if (strncmp(target, "regexp%", 7) == 0) {
        hf_xml_set(level, "target-pattern", target + 7);
    } else if (strncmp(target, "attrib%", 7) == 0 && equals != NULL) {
        hf_xml_setf(level, "target-attribute", "%.*s", (int)(equals - target - 7), target + 7);
        hf_xml_set(level, "target-value", equals + 1);
    } else {
        hf_xml_set(level, "target", target + (strncmp(target, "node%", 5) == 0 ? 5 : 0));
    }
    replay_index(replay, level);
    return NULL;
}

/* path=PATH, or ALERT value=RECIPIENT; then [id=ID] [description=TEXT] [options NAME=VALUE...] [meta
 * NAME=VALUE...] */
static struct hf_error *add_alert(struct replay *replay, const char *kind)
{
    bool is_alert = strcmp(kind, "alert") == 0;
    const char *needed = is_alert ? "path" : "value", *value = replay_option(replay, needed),
               *id = replay_option(replay, "id");
    xmlNode *parent = hf_xml_ensure(replay->edit.configuration, "alerts"), *element;
    struct hf_error *error = is_alert ? NULL : replay_object(replay, &parent);

    if (error == NULL && (value == NULL || !hf_xml_is(parent, is_alert ? "alerts" : "alert")))
        error = hf_error_new(HF_REFUSED, "expected %s%s=", is_alert ? "" : "an alert and ", needed);
    if (error != NULL)
        return error;
    element = hf_xml_add(parent, kind);
    hf_xml_set(element, "id", replay_free_id(replay, id != NULL ? id : kind));
    hf_xml_set(element, needed, value);
    replay_index(replay, element);
    for (const char *name; replay_pair(replay, &name, &value);)
        if (strcmp(name, "description") == 0)
            hf_xml_set(element, name, value);
    while (replay_is(*replay->words, "options|meta"))
        replay_set_pairs(replay, element,
                         replay_is(replay_next(replay), "meta") ? "meta_attributes" : "instance_attributes");
    return NULL;
}

static struct hf_error *create_tag(struct replay *replay, const char *detail)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ids = {0};

    while (replay->left > 0)
        hf_buf_printf(&ids, " %s", replay_quote(replay, replay_next(replay)));
    return replay_state(replay, CRM_CREATE, "tag%s", hf_buf_text(&ids));
}

static struct hf_error *refuse(struct replay *replay, const char *why)
{
    return hf_error_new(HF_REFUSED, "%s", why);
}

/* A file that no command of the script has written brings a configuration of its own. */
static struct hf_error *push_cib(struct replay *replay, const char *detail)
{
    if (!replay->has_draft)
        return refuse(replay, "it loads a CIB that the script did not create: import that file separately");
    import_is(replay->import, replay->item, IMPORT_NEEDLESS, REPLAY_AT_ONCE);
    return NULL;
}

#define NO_REMOTE "Holdfast does not support Pacemaker Remote, so it has no remote or guest nodes"
#define RESTORES "it restores a saved configuration: import that CIB separately"

/* An empty choice stands for the command's end. */
static const struct replay_command commands[] = {
    {"resource|stonith|constraint|property|alert|tag |show|list|config|status|describe", NULL, REPLAY_LOOKS},
    {"config restore", refuse, RESTORES},
    {"config checkpoint restore", refuse, RESTORES},
    {"cluster node add-remote|add-guest", refuse, NO_REMOTE},
    {"cluster remote-node add", refuse, NO_REMOTE},
    {"cluster edit", refuse, "the changes that were made in the editor are unknown"},
    {"cluster cib-push|push", push_cib, ""},
    {"status|config|", NULL, REPLAY_LOOKS},
    {"cluster cib|cib-upgrade|verify", NULL, REPLAY_AT_ONCE},
    {"node|cluster standby|unstandby|maintenance|unmaintenance", NULL,
     "an import does not change node states; hint: use 'holdfast node'"},
    {"cluster|host|quorum|qdevice|pcsd|client", NULL, REPLAY_SETS_UP},
    {"property set", set_options, "property"},
    {"property unset", unset_options, "property"},
    {"resource|stonith defaults |config", NULL, REPLAY_LOOKS},
    {"resource|stonith defaults", set_options, "rsc_defaults"},
    {"resource|stonith op defaults |config", NULL, REPLAY_LOOKS},
    {"resource|stonith op defaults", set_options, "op_defaults"},
    {"stonith level add", add_level, ""},
    {"resource create", pcs_create, ""},
    {"stonith create", pcs_create, "stonith:"},
    {"resource|stonith", pcs_resource, ""},
    {"constraint", pcs_constraint, ""},
    {"node attribute", set_node, "attributes"},
    {"node utilization", set_node, "utilization"},
    {"alert create", add_alert, "alert"},
    {"alert recipient add", add_alert, "recipient"},
    {"tag create", create_tag, ""},
    {"alert|tag delete|remove", replay_delete, ""},
    {NULL, NULL, NULL},
};

/* Options that are understood, or that do not change what is configured. */
#define OPTIONS                                                                                              \
    "-f|--group|--before|--after|--node|--request-timeout|--force|--wait|--debug|--disabled|--clone|--"      \
    "master|--promoted|--no-default-ops|--monitor|--autocorrect|--agent-validation|--future|--safe|--brief|" \
    "--no-strict|--strict|--all|--"

static void look_at_options(struct replay *replay)
{
    for (size_t i = 1; replay->item->fate == IMPORT_OPEN && i < replay->item->count; i++) {
        const char *word = replay->item->words[i];
        HF_CLEANUP(hf_freep) char *name = hf_strndup(word, strcspn(word, "="));

        if (strncmp(name, "--", 2) == 0 && !replay_is(name, OPTIONS))
            import_look(replay->import, replay->item, "the unknown option %s is left out", name);
    }
}

struct hf_error *pcs_command(struct replay *replay)
{
    const char **words = hf_arena_alloc(replay->import->arena, (replay->left + 1) * sizeof(*words));
    bool creates = replay_option(replay, "create") != NULL;

    /* pcs 0.9 wrote "clone" and "master" as options. */
    for (size_t i = 0; i <= replay->left; i++)
        words[i] = replay->words[i] + (creates && replay_is(replay->words[i], "--clone|--master") ? 2 : 0);
    replay->words = words;
    replay_drop_options(replay, "-f|--group|--before|--after|--node|--request-timeout|--name");
    replay->has_draft = replay->has_draft || replay_option(replay, "-f") != NULL;
    if (replay_option(replay, "--simulate|--expired|--help|-h|--version") != NULL) {
        import_is(replay->import, replay->item, IMPORT_NEEDLESS, REPLAY_PASSES);
        return NULL;
    }

    struct hf_error *error = replay_run(replay, commands);

    if (error == NULL)
        look_at_options(replay);
    return error;
}
