/* resource_restart.c - `crm_resource --wait` and `--restart`; see resource.h.
 *
 * A restart changes the configuration so that the resource stops, and then undoes that change. The change is
 * also undone after a failure, a timeout or a signal. */
#include <string.h>
#include <strings.h>

#include "cli/pacemaker/resource.h"
#include "lib/clock.h"
#include "lib/process/interrupts.h"

enum { DEFAULT_TIMEOUT_MS = 60 * 60 * 1000, SIGNAL_CHECK_MS = 2000 };

struct restart {
    const char *resource;
    const char *node;     /* if only the instances on this node restart */
    xmlNode *stop, *undo; /* <change> requests */
    int64_t deadline;
};

static int64_t timeout_of(const struct resource_options *options)
{
    return options->timeout_ms > 0 ? options->timeout_ms : DEFAULT_TIMEOUT_MS;
}

int resource_wait(struct compat *compat, const struct resource_options *options)
{
    struct hf_error *error = compat_settle(compat, timeout_of(options));

    return error != NULL ? compat_fail_error(compat, error) : COMPAT_OK;
}

/* --- planning --- */

static void plan_ban(const struct restart *restart, const char *clone)
{
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("cli-ban-%s-on-%s-restart", clone, restart->node);
    xmlNode *location = resource_add_location(restart->stop, id, clone);

    hf_xml_set(location, "node", restart->node);
    hf_xml_set(location, "score", "-INFINITY");
    hf_xml_set(hf_xml_add(restart->undo, "delete"), "id", id);
}

static void add_assignment(xmlNode *change, const xmlNode *pair, const char *value)
{
    xmlNode *set = hf_xml_add(change, "set"), *attribute = hf_xml_add(set, "attr");

    hf_xml_set(set, "id", hf_xml_get(pair, "id"));
    hf_xml_set(attribute, "name", "value");
    hf_xml_set(attribute, "value", value);
}

static void plan_new_role(const struct restart *restart, const xmlNode *resource)
{
    const char *id = hf_xml_get_or(resource, "id", "");
    HF_CLEANUP(hf_freep) char *new_set = hf_asprintf("%s-" CIB_META, id);
    const char *set_id = cib_pair_target_set(
        &(struct cib_pair_place){.owner = resource, .kind = CIB_META, .new_set = new_set});
    bool has_set = hf_xml_child_by_id(resource, CIB_META, set_id) != NULL;
    xmlNode *parent = hf_xml_add(restart->stop, "create"), *pair;

    hf_xml_set(parent, "into", has_set ? set_id : id);
    if (!has_set) {
        parent = hf_xml_add(parent, CIB_META);
        hf_xml_set(parent, "id", set_id);
    }
    pair = cib_pair_add(parent, "target-role", "Stopped");
    hf_xml_setf(pair, "id", "%s-target-role", set_id);
    hf_xml_set(hf_xml_add(restart->undo, "delete"), "id", hf_xml_get(pair, "id"));
}

/* A member's own target-role would override that of its group or clone, so it is changed too. */
static void plan_roles(const struct restart *restart, const xmlNode *resource, bool outermost)
{
    const xmlNode *pair = cib_own_pair(resource, CIB_META, "target-role");

    if (pair != NULL) {
        add_assignment(restart->stop, pair, "Stopped");
        add_assignment(restart->undo, pair, hf_xml_get(pair, "value"));
    } else if (outermost || cib_value(resource, CIB_META, "target-role", NULL) != NULL) {
        plan_new_role(restart, resource);
    }
    HF_XML_EACH_ANY (member, resource)
        if (lookup_is_resource(member))
            plan_roles(restart, member, false);
}

/* --- carrying it out --- */

/* Waits until the cluster is idle, and reads its state again into compat->state. */
static int await_idle(struct compat *compat, int64_t deadline)
{
    struct hf_error *error = NULL;
    struct sched_output *state;

    do {
        int64_t left = deadline - hf_monotonic_ms();

        hf_error_free(error);
        compat_forget(compat);
        error = compat_settle(compat, left < 0 ? 0 : left < SIGNAL_CHECK_MS ? left : SIGNAL_CHECK_MS);
    } while (hf_error_kind(error) == HF_TIMED_OUT && hf_monotonic_ms() < deadline &&
             !interrupts_are_pending());
    if (error == NULL)
        error = compat_state(compat, &state);
    return error != NULL ? compat_fail_error(compat, error) : COMPAT_OK;
}

static int stop_and_undo(struct compat *compat, const struct restart *restart)
{
    int code = resource_send(compat, restart->stop), undone;

    if (code != COMPAT_OK)
        return code;
    code = await_idle(compat, restart->deadline);
    if (code == COMPAT_OK && compat_count_active(compat->state, restart->resource, restart->node) > 0)
        code = compat_fail(compat, COMPAT_TIMEOUT, "'%s' did not stop\nhint: run 'holdfast explain %s'",
                           restart->resource, restart->resource);
    compat_forget(compat);
    undone = resource_send(compat, restart->undo);
    if (undone != COMPAT_OK)
        return compat_fail(compat, undone, "'%s' may remain stopped\nhint: run 'holdfast resource %s %s'",
                           restart->resource, restart->node != NULL ? "clear" : "start", restart->resource);
    return code;
}

static int carry_out(struct compat *compat, const struct restart *restart)
{
    int active = compat_count_active(compat->state, restart->resource, NULL), code;
    sigset_t signals = interrupts_defer();

    code = stop_and_undo(compat, restart);
    interrupts_allow(&signals);
    if (code == COMPAT_OK)
        code = await_idle(compat, restart->deadline);
    if (code == COMPAT_OK && compat_count_active(compat->state, restart->resource, NULL) < active)
        code =
            compat_fail(compat, COMPAT_TIMEOUT, "'%s' did not start again\nhint: run 'holdfast explain %s'",
                        restart->resource, restart->resource);
    return code;
}

int resource_restart(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_xml_node_freep)
    xmlNode *stop = resource_new_change(compat), *undo = resource_new_change(compat);
    HF_CLEANUP(hf_freep) char *node = hf_strdup(options->node);
    const char *id = options->resource;
    const struct status_resource *status = compat_find_resource(options->state, id);
    const xmlNode *top = lookup_top(options->xml);
    bool cloned = !hf_xml_is(top, "primitive") && !hf_xml_is(top, "group");
    const struct restart restart = {id, cloned ? node : NULL, stop, undo,
                                    hf_monotonic_ms() + timeout_of(options)};
    int code;

    if (compat->control == NULL)
        return compat_fail(compat, COMPAT_USAGE, "--restart requires a running cluster, but CIB_file is set");
    if (strchr(id, ':') != NULL)
        return compat_fail(compat, COMPAT_INVALID,
                           "cannot restart the instance '%s'\nhint: name the clone, and add --node", id);
    if (status == NULL || compat_count_active(options->state, id, node) == 0)
        return compat_fail(compat, COMPAT_NO_SUCH, "%s is not running %s%s and so cannot be restarted", id,
                           node != NULL ? "on " : "anywhere", node != NULL ? node : "");
    if (!status->managed)
        return compat_fail(compat, COMPAT_ERROR, "'%s' is unmanaged and cannot be restarted", id);
    if (restart.node != NULL)
        plan_ban(&restart, hf_xml_get_or(top, "id", ""));
    else
        plan_roles(&restart, options->xml, true);
    code = carry_out(compat, &restart);
    if (code == COMPAT_OK)
        resource_say(compat, options, "Restarted %s\n", id);
    return code;
}
