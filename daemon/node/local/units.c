/* units.c - tracks the systemd units of the configuration, and notices those that someone else has started.
 *
 * The shell has holdfast-units watch the list of node_units(), and reports each change as NODE_UNIT.  A unit
 * that is active although the history has it stopped is a stray (strays.h).  Nothing here needs a timer while
 * there is no stray, and no unit and no status changes. */
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/node/local/strays.h"
#include "daemon/sched/history.h"
#include "proto/systemd/unit.h"
#include "proto/systemd/watch.h"

enum {
    LOOK_MS = 250, /* changes within this time share one pass over the units */
    /* The report that a unit has ended may arrive after the result of its stop. */
    REPORT_MS = 750,
    /* A second instance may end by itself, and the owner's history may be about to change. */
    SECOND_GRACE_MS = 750,
    /* Another resource may have pulled the unit in, just before the cluster starts it here. */
    SOLE_GRACE_MS = 3000,
    SLOW_STOP_MS = 3000, /* a stray that takes longer to stop is reported */
    OUTAGE_MS = 5000,    /* a longer restart of the cluster's instance is reported */
    MONITOR_MS = 500,    /* for the monitor to report an exit, which a hung runner prevents */
    RETURN_MS = 30000,   /* a stray that is started again within this time counts as returning */
    RELAPSE_MS = 60000,  /* after a failure, every outage is reported at once for this time */
    RETURNS_REPORTED = 3,
    CLAIM_MS = 10000, /* for the coordinator to order the probe of an adopted unit */
};

struct unit {
    char *resource, *name;
    bool shared; /* several resources name the unit, so its state says nothing about one of them */
    bool gated;  /* it needs a standing gate */
    bool probed; /* the cluster controls it on this node */
    bool active;
    bool handled;       /* something has been done since it became active */
    bool is_new;        /* it has become active, and units_adopt() has not decided about it yet */
    int64_t lock_until; /* ms: its adoption waits for its lock until then, or 0 */
    bool reported;      /* as a problem of this node */
    bool is_left;       /* it is a stray that this node will not stop */
    bool is_urgent; /* the configuration has changed since it became a stray, so a command may be waiting */
    int64_t stray_since;   /* ms, or 0 */
    int64_t stop_since;    /* ms: when the stop of the stray began, or 0 */
    unsigned returns;      /* the stops of a stray in a row, each within RETURN_MS of the previous one */
    int64_t returns_until; /* ms: when that row ends */
    bool is_down;          /* it is known to be inactive or starting */
    int64_t missed_since;  /* ms: since when the history has shown it running all the same, or 0 */
    int64_t suspect_until; /* ms: it has failed, so another exit is no restart by hand */
    bool is_outage_reported;
    bool was_stopped; /* the cluster has run a stop since the unit was last seen active */
    bool is_outdated; /* an operation has contradicted the last report, and no report has followed */
    int64_t ask_at;   /* ms: when to ask for that report, or 0 */
};

struct units {
    struct unit *at;
    size_t count, capacity;
    xmlHashTable *by_resource; /* points into at */
    struct cib_digest configuration;
    struct cib_version status_version;
    int64_t look_at;
    char *list;
    uint64_t generation;
    char *left_running;
};

struct units *units_new(void)
{
    return hf_memdup(&(struct units){.look_at = INT64_MAX}, sizeof(struct units));
}

static void units_clear(struct units *units)
{
    for (size_t i = 0; i < units->count; i++) {
        free(units->at[i].resource);
        free(units->at[i].name);
    }
    free(units->at);
    xmlHashFree(units->by_resource, NULL);
}

void units_free(struct units *units)
{
    units_clear(units);
    free(units->list);
    free(units->left_running);
    free(units);
}

static struct unit *units_find(const struct units *units, const char *resource)
{
    return xmlHashLookup(units->by_resource, BAD_CAST resource);
}

static void units_look_by(struct units *units, int64_t time)
{
    if (time < units->look_at)
        units->look_at = time;
}

/* text is NULL if the problem has ended. */
static void units_report(struct node *node, struct unit *unit, const char *text)
{
    HF_CLEANUP(hf_freep) char *name = NULL;

    if (unit->reported == (text != NULL))
        return;
    unit->reported = text != NULL;
    name = hf_asprintf(NODE_STRAY_TROUBLE "%s", unit->resource);
    problems_take(node, name, text);
}

static void units_report_outage(struct node *node, struct unit *unit, bool is_down)
{
    HF_CLEANUP(hf_freep) char *name = NULL, *text = NULL;

    if (unit->is_outage_reported == is_down)
        return;
    unit->is_outage_reported = is_down;
    name = hf_asprintf(NODE_INACTIVE_TROUBLE "%s", unit->resource);
    if (is_down)
        text = hf_asprintf(
            "%s is not running, because the unit %s has failed, or someone else has stopped or restarted it"
            "\nhint: run 'systemctl status %s' on that node",
            unit->resource, unit->name, unit->name);
    problems_take(node, name, text);
}

/* Each of the stops may be too short for a report of its own. */
static void units_count_returns(struct node *node, struct unit *unit, unsigned count)
{
    HF_CLEANUP(hf_freep) char *name = NULL, *text = NULL;
    bool was_reported = unit->returns >= RETURNS_REPORTED;

    unit->returns = count;
    unit->returns_until = node->now + RETURN_MS;
    if (was_reported == (count >= RETURNS_REPORTED))
        return;
    name = hf_asprintf(NODE_RETURNING_TROUBLE "%s", unit->resource);
    if (!was_reported)
        text =
            hf_asprintf("the unit %s keeps being started outside the cluster, so %s may be running twice\n"
                        "hint: look for what starts it, such as OnFailure=, a timer or a configuration tool",
                        unit->name, unit->resource);
    problems_take(node, name, text);
}

/* --- the configuration --- */

/* The resource inside a bundle runs in a container. */
static void units_collect(struct units *units, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "group") || hf_xml_is(child, "clone"))
            units_collect(units, child);
        if (!hf_xml_is(child, "primitive") || !stray_is_unit(child))
            continue;

        char *name = unit_name(stray_agent(child, "type"));

        hf_grow(&units->at, &units->capacity, units->count + 1, sizeof(*units->at));
        units->at[units->count++] =
            (struct unit){.resource = hf_strdup(hf_xml_get_or(child, "id", "")),
                          .name = name,
                          .gated = stray_is_gated(child) && unit_is_service(name) &&
                                   strcmp(stray_agent(child, "class"), "systemd") == 0};
    }
}

static void units_index(struct units *units)
{
    xmlHashTable *by_name = xmlHashCreate(0);

    units->by_resource = xmlHashCreate(0);
    for (size_t i = 0; i < units->count; i++) {
        struct unit *unit = &units->at[i], *other = xmlHashLookup(by_name, BAD_CAST unit->name);

        xmlHashAddEntry(units->by_resource, BAD_CAST unit->resource, unit);
        if (other != NULL)
            unit->shared = other->shared = true;
        else
            xmlHashAddEntry(by_name, BAD_CAST unit->name, unit);
    }
    xmlHashFree(by_name, NULL);
}

/* With resource-discovery, a node may run its own instance of a unit.  Otherwise every node is probed. */
static bool units_are_probed_everywhere(const xmlNode *cib)
{
    HF_XML_EACH (location, cib_section(cib, "constraints"), "rsc_location")
        if (strcmp(hf_xml_get_or(location, "resource-discovery", "always"), "always") != 0)
            return false;
    return true;
}

/* Keeps what was observed, and replaces what follows from the configuration. */
static void units_inherit(struct unit *unit, const struct unit *was)
{
    const struct unit configured = *unit;

    *unit = *was;
    unit->resource = configured.resource;
    unit->name = configured.name;
    unit->shared = configured.shared;
    unit->gated = configured.gated;
    unit->probed = configured.probed;
    unit->is_urgent = was->active || was->stop_since != 0;
}

/* Under its new name, a silent second instance would compete with the owner for the lock. */
static void units_stop_renamed_stray(struct node *node, const struct units *units, const char *name)
{
    for (size_t i = 0; i < units->count && node->local->executor.attached; i++)
        if (units->at[i].gated && !units->at[i].shared && strcmp(units->at[i].name, name) == 0)
            stray_stop(node, cib_document_find(cib_replica_document(node->replica), units->at[i].resource));
}

static void units_configure(struct node *node, struct units *units)
{
    struct units old = *units;
    bool everywhere = units_are_probed_everywhere(node_cib(node));

    units->at = NULL;
    units->count = units->capacity = 0;
    units_collect(units, cib_section(node_cib(node), "resources"));
    units_index(units);
    for (size_t i = 0; i < units->count; i++)
        units->at[i].probed = everywhere;
    for (size_t i = 0; i < old.count; i++) {
        struct unit *was = &old.at[i], *unit = units_find(units, was->resource);

        if (unit == NULL && was->gated && was->active && was->is_left)
            units_stop_renamed_stray(node, units, was->name);
        if (unit == NULL || unit->shared || strcmp(unit->name, was->name) != 0) {
            units_report(node, was, NULL);
            units_report_outage(node, was, false);
            units_count_returns(node, was, 0);
            continue;
        }
        units_inherit(unit, was);
    }
    units_clear(&old);
}

/* Rebuilds the table if the configuration has changed. */
static void units_refresh(struct node *node)
{
    struct units *units = node->local->units;
    struct cib_digest digest = cib_document_configuration_digest(cib_replica_document(node->replica));

    if (units->by_resource != NULL && cib_digest_equal(digest, units->configuration))
        return;
    units->configuration = digest;
    units_configure(node, units);
    units_look_by(units, node->now);
}

const xmlNode *units_primitive(struct node *node, const char *resource)
{
    const struct unit *unit;

    units_refresh(node);
    unit = units_find(node->local->units, resource);
    return unit == NULL || unit->shared ? NULL
                                        : cib_document_find(cib_replica_document(node->replica), resource);
}

static void units_write_list(struct node *node, struct units *units)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    for (size_t i = 0; i < units->count; i++) {
        struct unit *unit = &units->at[i];

        unit->probed = unit->probed || executor_history_of(node, unit->resource) != NULL;
        if (!unit->shared)
            hf_buf_printf(&list, "%s %s %s\n",
                          !unit->gated   ? UNITS_UNGATED
                          : unit->probed ? UNITS_GATED
                                         : UNITS_UNDECIDED,
                          unit->resource, unit->name);
    }
    if (units->list != NULL && strcmp(units->list, hf_buf_text(&list)) == 0)
        return;
    free(units->list);
    units->list = hf_buf_take(&list);
    units->generation++;
}

struct node_list node_units(const struct node *node)
{
    return (struct node_list){node->local->units->generation, node->local->units->list};
}

/* Has units_adopt() decide again, as if the unit had just started. */
static void units_reconsider(struct node *node, struct unit *unit)
{
    unit->is_new = true;
    unit->lock_until = 0;
    units_look_by(node->local->units, node->now + LOOK_MS);
}

/* A reported stray has a monitor only if it replaces another unit, which has now ended. */
static void units_monitor_failed(struct node *node, struct unit *unit)
{
    unit->suspect_until = node->now + RELAPSE_MS;
    if (unit->is_left && started_with(node, unit->resource) != NULL)
        units_reconsider(node, unit);
}

/* --- the age of a report --- */

/* systemd sends no signals while it reloads, so a report can be many seconds older than a result. */
void units_result(struct node *node, const struct operation_result *result)
{
    struct unit *unit = units_find(node->local->units, result->op.resource);
    bool is_stop = strcmp(result->op.task, "stop") == 0, is_start = strcmp(result->op.task, "start") == 0;
    bool is_probe = strcmp(result->op.task, "monitor") == 0;
    bool is_up = (is_start || is_probe) && result->rc == RUNNER_OCF_OK;
    bool is_down = is_stop ? result->rc == RUNNER_OCF_OK : is_probe && result->rc == RUNNER_OCF_NOT_RUNNING;

    if (unit == NULL || unit->shared)
        return;
    if (result->op.interval_ms != 0) {
        if (result->status == RUNNER_DONE && operation_result_failed(result))
            units_monitor_failed(node, unit);
        return;
    }
    unit->was_stopped = is_stop || (unit->was_stopped && !is_start);
    if (result->status != RUNNER_DONE || !((is_up && unit->is_down) || (is_down && unit->active)))
        return;
    unit->is_outdated = true;
    if (is_stop) /* if the next report shows it active, someone has started it again */
        unit->handled = false;
    unit->ask_at = node->now + REPORT_MS;
    units_look_by(node->local->units, unit->ask_at);
}

/* The unit may have changed back, which can go unreported.  A new watcher reports every unit. */
static void units_ask_again(struct node *node, struct unit *unit)
{
    if (unit->ask_at > node->now) {
        units_look_by(node->local->units, unit->ask_at);
    } else if (unit->ask_at != 0) {
        unit->ask_at = 0;
        node->local->units->generation++;
    }
}

/* --- strays --- */

/* The history does not show this stop, so nothing else would report the second instance. */
static void units_report_stop(struct node *node, struct unit *unit)
{
    HF_CLEANUP(hf_freep)
    char *text =
        hf_asprintf("the unit %s was started outside the cluster and has not stopped yet, so %s may be "
                    "running twice\nhint: to end it now, run 'systemctl kill --signal=KILL %s' on that node",
                    unit->name, unit->resource, unit->name);

    if (!abandoned_has(node, unit->resource)) /* that has its own report */
        units_report(node, unit, text);
}

void units_stopping(struct node *node, const char *resource, bool is_stopping)
{
    struct unit *unit = units_find(node->local->units, resource);
    bool was_reported;

    if (unit == NULL)
        return;
    unit->stop_since = is_stopping ? node->now : 0;
    was_reported = unit->reported;
    units_report(node, unit, NULL);
    if (is_stopping && was_reported)
        units_report_stop(node, unit);
    units_look_by(node->local->units, node->now + LOOK_MS);
}

/* A resource without a history is either about to be probed, or not the cluster's concern on this node. */
static bool units_is_idle(const struct node *node, const struct unit *unit)
{
    const xmlNode *last = history_last(executor_history_of(node, unit->resource));
    int64_t status = RUNNER_PENDING;

    hf_parse_int64(hf_xml_get(last, "op-status"), &status);
    return status == RUNNER_DONE && !leases_waits(node, unit->resource) &&
           !witness_holds(node, unit->resource);
}

/* An unmanaged resource that is given another unit keeps the start record and the history of the old one. */
static bool units_is_ours(const struct node *node, const struct unit *unit)
{
    const struct operation *start = started_with(node, unit->resource);
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), unit->resource);
    HF_CLEANUP(hf_freep) char *name = start != NULL ? unit_name(start->type) : NULL;

    return name != NULL && (strcmp(name, unit->name) == 0 || !modes_is_unmanaged(node, primitive));
}

static bool units_is_stray(const struct node *node, const struct unit *unit)
{
    return unit->active && !unit->is_outdated && !units_is_ours(node, unit) && units_is_idle(node, unit);
}

/* If only a probe has found a gated unit, its gate may not be bound to the lease yet.  The gate may also have
 * closed while no daemon was running. */
static bool units_can_adopt(struct node *node, const struct unit *unit)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), unit->resource);
    bool probes = true;

    hf_parse_bool(node_property(node, "enable-startup-probes", "true"), &probes);
    if (!probes || !modes_is_unmanaged(node, primitive) || !units_are_probed_everywhere(node_cib(node)))
        return false;
    if (!units_is_ours(node, unit))
        return stray_is_sole(node, primitive);
    return unit->gated &&
           (!leases_is_serving(node, unit->resource) || leases_is_unobserved(node, unit->resource));
}

/* An unmanaged unit that someone starts becomes the cluster's instance, if there is no other.  A probe
 * records it, and opens its gate if the node has the lock by then.  The decision is made once for each start,
 * so that a second instance does not replace an owner that restarts.  Returns true while it is under way. */
static bool units_adopt(struct node *node, struct unit *unit)
{
    if (!unit->is_new || unit->is_outdated || !units_is_idle(node, unit))
        return false;
    if (unit->lock_until == 0)
        unit->lock_until = node->now + quorum_own_lock(node)->lease_ms + SOLE_GRACE_MS;
    unit->is_new = node->now < unit->lock_until && units_can_adopt(node, unit);
    if (!unit->is_new)
        return false;
    if (!leases_claim(node, unit->resource, node->now + CLAIM_MS)) {
        units_look_by(node->local->units, node->now + LOOK_MS);
        return true;
    }
    unit->is_new = false;
    node_log(node, LOG_NOTICE, "%s: the unit %s is active while it is not managed; probing it",
             unit->resource, unit->name);
    executor_forget(node, unit->resource);
    return true;
}

void units_lock_acquired(struct node *node, const char *resource)
{
    struct unit *unit = units_find(node->local->units, resource);

    if (unit != NULL && unit->gated && unit->active)
        units_reconsider(node, unit);
}

static void units_handle(struct node *node, struct unit *unit, const xmlNode *primitive,
                         enum stray_verdict verdict)
{
    int64_t due = unit->stray_since + (verdict == STRAY_SECOND ? SECOND_GRACE_MS : SOLE_GRACE_MS);

    unit->is_left = verdict == STRAY_LEAVE;
    if (verdict == STRAY_SECOND && unit->is_urgent)
        units_report_stop(node, unit);
    if (verdict == STRAY_LEAVE) {
        HF_CLEANUP(hf_freep)
        char *text = hf_asprintf(
            "the unit %s runs, but the cluster did not start it here, and leaves it alone "
            "during a maintenance or while %s is unmanaged\nhint: stop the unit before the maintenance ends, "
            "or run 'holdfast resource refresh %s' if it has stopped on all other nodes",
            unit->name, unit->resource, unit->resource);

        units_report(node, unit, text);
        units_look_by(node->local->units, node->now + SOLE_GRACE_MS); /* a maintenance may expire */
    } else if (node->dismissed) { /* nobody will order a probe, or start the unit here */
        unit->handled = true;
        stray_stop(node, primitive);
    } else if (node->now < due) {
        units_look_by(node->local->units, due);
    } else if (verdict != STRAY_SECOND && node->local->executor.batching.n_running > 0) {
        units_look_by(node->local->units, node->now + SOLE_GRACE_MS);
    } else if (verdict == STRAY_PROBE) {
        unit->handled = true;
        node_log(node, LOG_NOTICE,
                 "%s: the unit %s was started on this node, but not by the cluster; probing it",
                 unit->resource, unit->name);
        executor_forget(node, unit->resource);
    } else {
        unit->handled = true;
        units_count_returns(node, unit, unit->returns + 1);
        stray_stop(node, primitive);
    }
}

static void units_look(struct node *node, struct unit *unit)
{
    const xmlNode *primitive;

    if (unit->stop_since != 0) {
        if (!unit->is_urgent && node->now < unit->stop_since + SLOW_STOP_MS)
            units_look_by(node->local->units, unit->stop_since + SLOW_STOP_MS);
        else
            units_report_stop(node, unit);
        return;
    }
    if (units_adopt(node, unit))
        return;
    if (!units_is_stray(node, unit)) {
        unit->stray_since = 0;
        unit->is_left = unit->is_urgent = false;
        units_report(node, unit, NULL);
        return;
    }
    if (unit->handled)
        return;
    if (unit->stray_since == 0)
        unit->stray_since = node->now;
    primitive = cib_document_find(cib_replica_document(node->replica), unit->resource);
    units_handle(node, unit, primitive, stray_judge(node, primitive));
}

/* The monitor tolerates a restart by hand or by a package upgrade, but clients are not served meanwhile.
 * No monitor runs during a maintenance.  Without quorum, the history does not show the stops that this node
 * has run. */
static void units_look_for_outage(struct node *node, struct unit *unit)
{
    int64_t grace_ms = node->now < unit->suspect_until ? 0 : unit->active ? OUTAGE_MS : MONITOR_MS;
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), unit->resource);
    bool is_missed =
        unit->is_down && !unit->is_outdated && !unit->was_stopped &&
        !started_is_ending(node, unit->resource) &&
        history_shown_state(history_last(executor_history_of(node, unit->resource))) == OPERATION_RUNNING &&
        (!modes_is_unmanaged(node, primitive) ||
         (modes_is_unmonitored(node, primitive) && units_is_ours(node, unit)));

    if (!is_missed || unit->missed_since == 0)
        unit->missed_since = is_missed ? node->now : 0;
    if (is_missed && node->now < unit->missed_since + grace_ms)
        units_look_by(node->local->units, unit->missed_since + grace_ms);
    units_report_outage(node, unit, is_missed && node->now >= unit->missed_since + grace_ms);
}

static void units_forget_returns(struct node *node, struct unit *unit)
{
    if (unit->returns > 0 && node->now < unit->returns_until && started_with(node, unit->resource) == NULL)
        units_look_by(node->local->units, unit->returns_until);
    else if (unit->returns > 0)
        units_count_returns(node, unit, 0);
}

/* A plan parks only what the history shows as running.  The probe that adopts a unit can take as long as the
 * unit's start, so what systemd reports must be enough. */
static bool units_needs_parking(struct node *node, const struct unit *unit)
{
    if (unit->gated || unit->reported)
        return !unit->gated;
    return unit->active && !unit->is_outdated &&
           history_shown_state(history_last(executor_history_of(node, unit->resource))) !=
               OPERATION_RUNNING &&
           modes_is_unmanaged(node, cib_document_find(cib_replica_document(node->replica), unit->resource));
}

static void units_list_left_running(struct node *node, struct units *units)
{
    struct hf_buf list = {0};

    for (size_t i = 0; i < units->count; i++)
        if (units_needs_parking(node, &units->at[i]))
            hf_buf_printf(&list, "%s%s", list.length > 0 ? " " : "", units->at[i].resource);
    free(units->left_running);
    units->left_running = hf_buf_take(&list);
}

const char *units_left_running(const struct node *node)
{
    return node->local->units->left_running;
}

bool units_any_left_running(const struct node *node)
{
    const char *list = units_left_running(node);

    return list != NULL && *list != '\0';
}

static bool units_can_look(const struct node *node)
{
    return executor_is_known(node) && node->local->executor.attached;
}

bool units_delay_farewell(const struct node *node)
{
    const struct units *units = node->local->units;

    for (size_t i = 0; units_can_look(node) && i < units->count; i++)
        if (units->at[i].stop_since != 0)
            return true;
    return false;
}

bool units_is_down(const struct node *node, const char *resource)
{
    const struct unit *unit = units_find(node->local->units, resource);

    return unit != NULL && unit->is_down && !unit->is_outdated;
}

void units_changed(struct node *node, const char *resource, bool active, bool is_starting)
{
    struct unit *unit;

    if (units_can_look(node))
        units_refresh(node);
    unit = units_find(node->local->units, resource);
    if (unit == NULL || unit->shared)
        return;
    unit->is_down = !active || is_starting;
    unit->was_stopped = unit->was_stopped && unit->is_down;
    unit->is_outdated = false;
    unit->ask_at = 0;
    unit->missed_since = unit->is_down ? unit->missed_since : 0;
    units_look_by(node->local->units, node->now + LOOK_MS);
    conditions_stir(node);
    if (unit->active == active)
        return;
    if (!active && units_can_look(node) && conditions_is_running(node, resource) &&
        !modes_is_unmanaged(node, cib_document_find(cib_replica_document(node->replica), resource)))
        node_hurry(node, resource); /* The monitor tells a failure from a restart by hand. */
    unit->active = active;
    unit->handled = false;
    unit->is_new = active;
    unit->stray_since = unit->lock_until = 0;
    /* The maintenance may end at once, and the probe that follows opens the gate only under the lock. */
    if (unit->gated && units_can_look(node))
        units_adopt(node, unit);
}

void units_settle(struct node *node)
{
    struct units *units = node->local->units;
    struct cib_version version = cib_document_version(cib_replica_document(node->replica));

    if (!units_can_look(node))
        return;
    units_refresh(node);
    if (cib_version_compare(version, units->status_version) != 0 && units->count > 0)
        units_look_by(units, node->now + LOOK_MS);
    units->status_version = version;
    if (node->now < units->look_at && !node->dismissed)
        return;
    units->look_at = INT64_MAX;
    units_write_list(node, units);
    for (size_t i = 0; i < units->count; i++) {
        units_ask_again(node, &units->at[i]);
        units_look(node, &units->at[i]);
        units_look_for_outage(node, &units->at[i]);
        units_forget_returns(node, &units->at[i]);
    }
    units_list_left_running(node, units);
}

int64_t units_deadline(const struct node *node)
{
    return units_can_look(node) ? node->local->units->look_at : INT64_MAX;
}
