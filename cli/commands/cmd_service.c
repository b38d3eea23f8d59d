/* cmd_service.c - `holdfast configure service', with an estimate of the service's failover time. */
#include <inttypes.h>
#include <stdbool.h>
#include <string.h>
#include <strings.h>

#include "cli/config/agents.h"
#include "cli/config/gate_support.h"
#include "cli/config/resources.h"
#include "cli/config/services.h"
#include "cli/config/unit_inspection.h"
#include "cli/config/vips.h"
#include "cli/session/snapshot.h"
#include "cli/shell/command.h"
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/sched/forecast.h"
#include "lib/duration.h"
#include "lib/print.h"
#include "status/timing.h"

enum { DEFAULT_STOP_MS = 20000, SHORT_STOP_MS = 5000, VERIFICATION_MS = 5000 };

/* The known state of the gate of a resource that has gated=true. */
enum coverage { COVERAGE_UNKNOWN, COVERAGE_BYPASSED, COVERAGE_VERIFIED };

static int64_t stop_timeout_ms(const xmlNode *primitive)
{
    const char *timeout = unit_service_timeout(primitive, "stop");
    int64_t ms = DEFAULT_STOP_MS;

    if (timeout == NULL)
        timeout = cib_value(cib_section(primitive, "op_defaults"), CIB_META, "timeout", NULL);
    hf_duration_ms(timeout, HF_BARE_SECONDS, &ms);
    return ms;
}

/* Returns the timing of the node from which a failover takes longest. */
static struct status_timing slowest_timing(const struct status_report *report, int64_t stop)
{
    struct status_timing slowest = status_timing_read(NULL);
    int64_t longest = 0;

    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];
        struct status_timing timing = status_timing_read(cib_node_state(report->root, node->name));
        int64_t ms = status_timing_takeover(&timing, report->model->n_nodes, stop);

        if (node->online && ms > longest) {
            longest = ms;
            slowest = timing;
        }
    }
    return slowest;
}

/* Returns the service's address if it is an ordinary resource such as IPaddr2, which must be stopped too. */
static const xmlNode *ordinary_address(const struct snapshot *snapshot, const struct unit_service *service)
{
    const xmlNode *address = resource_in(snapshot->cib, service->vip);

    if (address == NULL)
        address = vips_find(cib_section(snapshot->report->root, "resources"), service->vip);
    return address == NULL || resource_is_vip(address) ? NULL : address;
}

/* Returns the resource if it runs behind a verified gate, or else NULL. */
static const struct status_resource *verified_instance(const struct status_model *model, const char *id)
{
    for (int i = 0; i < model->n_resources; i++)
        if (strcmp(model->resources[i].id, id) == 0 && model->resources[i].gate == STATUS_GATE_VERIFIED)
            return &model->resources[i];
    return NULL;
}

/* A gated service still waits for the ungated resources that it depends on. */
static bool awaits_others(const struct status_report *report, const char *id)
{
    const struct status_resource *instance = verified_instance(report->model, id);

    return instance != NULL && sched_forecast_stop_ms(report->plan, instance) != SCHED_NO_WAIT;
}

/* The estimate assumes a managed resource and a cluster that is complete. */
static const char *estimate_condition(const struct status_model *model, const char *id)
{
    int usable = 0;

    for (int i = 0; i < model->n_resources; i++)
        if (strcmp(model->resources[i].id, id) == 0 &&
            (!model->resources[i].managed || model->resources[i].blocked) &&
            (model->resources[i].maintenance || model->resources[i].n_nodes > 0))
            return "the cluster manages it again";
    for (int i = 0; i < model->n_nodes; i++)
        usable += model->nodes[i].online && !model->nodes[i].standby && !model->nodes[i].maintenance;
    return usable == 1 ? "a second node can run resources" : NULL;
}

static void write_estimate(struct hf_writer *writer, const struct status_model *model, const char *id,
                           int64_t ms, bool fences)
{
    HF_CLEANUP(hf_freep) char *time = status_timing_text(ms);
    const char *condition = estimate_condition(model, id);

    hf_write_int(writer, "failover_ms", NULL, ms);
    hf_write_bool(writer, "waits_for_fencing", NULL, fences);
    hf_write_line(writer,
                  "If its node fails, a failover of %s takes about %s, plus the time to %sstart the unit.",
                  id, time, fences ? "fence the node and " : "");
    if (condition != NULL)
        hf_write_line(writer, "However, %s cannot fail over until %s.", id, condition);
}

static void write_failover(struct hf_writer *writer, const struct snapshot *snapshot,
                           const struct unit_service *service, const xmlNode *primitive,
                           enum coverage coverage)
{
    const struct status_model *model = snapshot->report->model;
    const xmlNode *address = ordinary_address(snapshot, service);
    const char *requirement = cib_meta(primitive, "requires");
    bool waits = requirement == NULL ||
                 (strcasecmp(requirement, "quorum") != 0 && strcasecmp(requirement, "nothing") != 0);
    bool fences = waits && model->fencing_enabled, stops = waits && !fences,
         gated = unit_service_is_gated(primitive) && coverage != COVERAGE_BYPASSED;
    int64_t own_stop = stop_timeout_ms(primitive),
            stop = own_stop + (address != NULL ? stop_timeout_ms(address) : 0);
    struct status_timing timing = slowest_timing(snapshot->report, stop);

    if (gated && stops && address == NULL && !timing.drains &&
        shared_storage_of(primitive, service->id) == NULL && !awaits_others(snapshot->report, service->id)) {
        HF_CLEANUP(hf_freep)
        char *slow = status_timing_text(status_timing_takeover(&timing, model->n_nodes, stop));

        write_estimate(writer, model, service->id, timing.lease, false);
        if (coverage == COVERAGE_UNKNOWN)
            hf_write_line(
                writer,
                "That holds only once a monitor has verified the gate, and it takes about %s otherwise.\n"
                "hint: check 'holdfast status' after the next start of %s",
                slow, service->id);
        return;
    }
    write_estimate(writer, model, service->id,
                   stops ? status_timing_takeover(&timing, model->n_nodes, stop) : timing.detection, fences);
    hf_write_line(writer, "To shorten the failover:");
    if (gated && stops && address != NULL)
        hf_write_line(writer, "  * replace %s with a VIP from 'holdfast configure vip'",
                      hf_xml_get_or(address, "id", ""));
    if (stops && timing.drains)
        hf_write_line(writer, "  * lower or remove 'drain' in guard.conf");
    else if (stops && own_stop > SHORT_STOP_MS)
        hf_write_line(writer,
                      "  * add stop-timeout=5s, if the unit always stops that quickly (now %" PRId64 " s)",
                      own_stop / 1000);
    if (stops)
        hf_write_line(writer, "  * configure a fence device%s",
                      timing.watchdog == 0 ? ", or run 'holdfast watchdog on'" : "");
    if (waits)
        hf_write_line(
            writer, "  * add requires=quorum, but only if the unit may safely run on two nodes for a moment");
    hf_write_line(writer, "  * lower the token timeout in corosync.conf");
}

/* --- the service gate --- */

/* The state of the cluster and the resource before the command changes them. */
struct outset {
    struct gate_support support;
    struct unit_inspection unit;
    bool existed, was_gated;
};

static void outset_clear(struct outset *outset)
{
    gate_support_clear(&outset->support);
    unit_inspection_clear(&outset->unit);
}

static struct hf_error *outset_read(struct session *session, const struct unit_service *service,
                                    struct outset *outset)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    struct hf_error *error = session_cib(session, &snapshot.cib);
    const xmlNode *old;

    if (error == NULL)
        error = snapshot_build(&snapshot);
    if (error != NULL)
        return error;
    old = resource_in(snapshot.cib, service->id);
    outset->support = gate_support_read(snapshot.report);
    outset->existed = old != NULL;
    outset->was_gated = old != NULL && unit_service_is_gated(old);
    outset->unit = unit_inspection_ask(session, service->unit);
    if (outset->support.obstacle == NULL && outset->unit.no_gate != NULL)
        outset->support =
            (struct gate_support){.obstacle = HF_STEAL(outset->unit.no_gate), .is_certain = true};
    return NULL;
}

/* An instance that predates gated=true says nothing about a bypass. */
static const struct finding *find_bypass(const struct status_report *report, const char *id,
                                         const struct outset *outset)
{
    if (outset->existed && !outset->was_gated)
        return NULL;
    return findings_find(&report->findings, FINDING_NOT_GATED, id, NULL);
}

static void write_gate(struct hf_writer *writer, const struct unit_service *service,
                       const struct outset *outset, const xmlNode *primitive, bool is_bypassed)
{
    bool gated = unit_service_is_gated(primitive);
    HF_CLEANUP(hf_freep) char *obstacle = gated ? NULL : unit_service_gate_obstacle(primitive);
    const char *reason = obstacle != NULL                   ? obstacle
                         : outset->support.obstacle != NULL ? outset->support.obstacle
                                                            : outset->unit.bypass;
    bool is_default = gated && !outset->existed && service->gated == UNIT_GATE_UNSET && reason == NULL;
    bool could_gate = !gated && reason == NULL;

    if (gated)
        reason = is_default ? "every node supports it" : "it has gated=true";
    else if (could_gate)
        reason = "it was created without the gate";
    hf_write_bool(writer, "gated", NULL, gated);
    hf_write_string(writer, "gate_reason", NULL, reason);
    if (gated && is_bypassed) {
        hf_write_line(writer, "%s has gated=true, but the service gate does not cover it.", service->id);
        return;
    }
    hf_write_line(writer, "%s %s the service gate, because %s.", service->id, gated ? "uses" : "does not use",
                  reason);
    if (is_default)
        hf_write_line(writer, "hint: the gate blocks only network traffic; add gated=false if the unit uses "
                              "shared storage or has no network sockets");
    else if (could_gate)
        hf_write_line(writer, "hint: add gated=true to use the gate, which every node supports");
    else if (outset->existed && gated != outset->was_gated)
        hf_write_line(writer,
                      "hint: the change takes effect at the next start; run 'holdfast resource restart %s'",
                      service->id);
}

/* Warns if something bypasses the gate. */
static enum coverage write_coverage(struct hf_writer *writer, const struct status_report *report,
                                    const char *id, const struct outset *outset)
{
    const struct finding *finding = find_bypass(report, id, outset);
    bool bypassed = finding != NULL || outset->unit.bypass != NULL;
    bool verified = !bypassed && verified_instance(report->model, id) != NULL;

    if (finding != NULL)
        hf_print_message("holdfast: warning: %s\nhint: %s\n", finding->message, finding->remedy);
    else if (bypassed)
        hf_print_message("holdfast: warning: the service gate cannot cover %s, because %s\n"
                         "hint: repeat the command with gated=false\n",
                         id, outset->unit.bypass);
    hf_write_bool(writer, "gate_verified", NULL, verified);
    return verified ? COVERAGE_VERIFIED : bypassed ? COVERAGE_BYPASSED : COVERAGE_UNKNOWN;
}

/* --- the command --- */

/* Only a running unit shows which sockets it opens, so the estimate waits for the first monitor. */
static void await_verification(struct session *session, const struct unit_service *service,
                               const struct outset *outset)
{
    bool gates =
        service->gated == UNIT_GATE_ON || (service->gated == UNIT_GATE_UNSET && service->gate_by_default);

    if (gates && !outset->existed && session->wait_ms < 0 && !session->dry_run &&
        !session_is_collecting(session))
        hf_error_free(session_settle(session, VERIFICATION_MS));
}

static void warn_of_leftovers(const struct unit_service *service, const struct unit_inspection *unit)
{
    if (unit->leftovers != NULL)
        hf_print_message("holdfast: warning: processes of %s may keep running after a move, because %s\n"
                         "hint: set KillMode=mixed in the unit, unless the service has only one process\n",
                         service->id, unit->leftovers);
    if (unit->survivors != NULL)
        hf_print_message("holdfast: warning: parts of %s may run on two nodes after a move, because %s\n"
                         "hint: add PartOf=%s to the [Unit] section of each unit that must move\n",
                         service->id, unit->survivors, service->unit);
}

/* Nothing tells which program a tracked check asks. */
static void warn_of_tracked_checks(const xmlNode *primitive, const char *id)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(primitive);

    HF_XML_EACH (clone, cib_section(primitive, "resources"), "clone") {
        const char *vip = hf_xml_get_or(resource_member(clone), "id", "");

        if (cib_parameter(resource_member(clone), "track_check") != NULL &&
            cib_meta(primitive, "check") == NULL && colocated_with(sets, id, vip))
            hf_print_message("holdfast: warning: if the track_check of %s asks %s, it fails on every backup, "
                             "so a hang moves nothing\n"
                             "hint: give that check to the service instead, with check=\n",
                             vip, id);
    }
}

/* The change has been made, so a failure to describe it is not an error. */
static void describe(struct session *session, const struct unit_service *service, const struct outset *outset)
{
    const char *id = service->id;
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = snapshot_take(session, &snapshot);
    const xmlNode *primitive = error == NULL ? resource_in(snapshot.cib, id) : NULL;
    enum coverage coverage = COVERAGE_UNKNOWN;

    if (session->result.attempted && session->result.lines.length == 0)
        hf_write_line(session->writer, "Nothing changed.");
    hf_write_string(session->writer, "id", NULL, id);
    if (primitive == NULL)
        return;
    if (sched_lacks_fence_device(snapshot.report->plan))
        hf_print_message("holdfast: warning: %s cannot start, because there is no fence device\n"
                         "hint: configure one, or run 'holdfast configure property stonith-enabled=false'\n",
                         id);
    if (outset->unit.unloaded != NULL)
        hf_print_message("holdfast: warning: %s cannot run on every node, because %s\n"
                         "hint: install the unit on each node that may own the VIP\n",
                         id, outset->unit.unloaded);
    warn_of_leftovers(service, &outset->unit);
    warn_of_tracked_checks(primitive, id);
    write_gate(session->writer, service, outset, primitive, find_bypass(snapshot.report, id, outset) != NULL);
    if (unit_service_is_gated(primitive))
        coverage = write_coverage(session->writer, snapshot.report, id, outset);
    write_failover(session->writer, &snapshot, service, primitive, coverage);
}

static struct hf_error *check_installed(const char *unit)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *metadata = NULL;
    const struct agent_name name = {.class = "systemd", .type = unit};

    return hf_error_wrap(agent_metadata(&name, &metadata), "refused (--force overrides)");
}

struct hf_error *run_service(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(unit_service_clear) struct unit_service service = {0};
    HF_CLEANUP(outset_clear) struct outset outset = {0};
    const struct session_edit edit = {.editor = unit_service_edit, .context = &service};
    struct hf_error *error = unit_service_read(&service, argc - 1, argv + 1);

    if (error == NULL && !session->force)
        error = check_installed(service.unit);
    if (error == NULL)
        error = outset_read(session, &service, &outset);
    if (error == NULL && service.gated == UNIT_GATE_ON && outset.support.is_certain && !session->force)
        error = hf_error_new(HF_REFUSED,
                             "refused (--force overrides): %s cannot use the service gate, because %s",
                             service.id, outset.support.obstacle);
    service.gate_by_default = outset.support.obstacle == NULL && outset.unit.bypass == NULL;
    if (error == NULL)
        error = session_change(session, &edit, NULL);
    if (error != NULL)
        return error;
    await_verification(session, &service, &outset);
    describe(session, &service, &outset);
    return NULL;
}
