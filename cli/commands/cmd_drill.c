/* cmd_drill.c - see cmd_drill.h.
 *
 * A drill has two rounds. In the first, the owner stops answering at once, which gives the outage of a power
 * cut. In the second, the owner answers until its lease expires, which would reveal an overlap with its
 * successor. A VIP without layer 2 has only the first round, because its overlap cannot be measured. */
#include "cli/commands/cmd_drill.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "cli/commands/drill_placement.h"
#include "cli/commands/drill_round.h"
#include "cli/config/resources.h"
#include "cli/session/snapshot.h"
#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "lib/xml.h"
#include "proto/drill.h"

enum {
    IDLE_MS = 5000,      /* for pending work before the drill */
    SETTLE_MS = 300000,  /* for the resources to follow the VIP, unless --wait says otherwise */
    RECOVERY_MS = 15000, /* for a settled cluster to become healthy */
    DWELL_MS = 2000,     /* a VIP that returns sooner leaves no trace in the event log and the alerts */
    POLL_MS = 200,
};

static int64_t drill_wait_ms(const struct session *session)
{
    return session->wait_ms >= 0 ? session->wait_ms : SETTLE_MS;
}

/* --- the VIP and its nodes --- */

static bool drill_names_vip(const struct status_report *report, const struct status_vip *vip,
                            const char *name)
{
    const xmlNode *resource = resource_in(report->input.cib, name);

    return strcmp(vip->name, name) == 0 || (resource != NULL && resource_covers(resource, vip->id));
}

static struct hf_error *drill_choose_vip(const struct status_report *report, const char *name,
                                         const struct status_vip **vip)
{
    const struct status_vips *vips = &report->vips;

    *vip = vips->item;
    if (vips->count == 0)
        return hf_error_new(HF_REFUSED, "the cluster has no VIP to test");
    if (name == NULL && vips->count > 1)
        return hf_error_new(HF_USAGE, "the cluster has %zu VIPs\nhint: name one, as in 'holdfast drill %s'",
                            vips->count, vips->item[0].id);
    for (; *vip < vips->item + vips->count; (*vip)++)
        if (name == NULL || drill_names_vip(report, *vip, name))
            return NULL;
    return hf_error_new(HF_REFUSED, "'%s' is not a VIP", name);
}

/* A node that does not take over sees the failover as a client does, so the last successor is preferred. With
 * a virtual MAC address, only the successor itself can tell its frames from those of the old owner. */
static const char *drill_choose_observer(const struct status_report *report, const struct status_vip *vip)
{
    const struct status_vip_node *best = NULL;
    bool same_mac = false;

    hf_parse_bool(cib_parameter(resource_in(report->input.cib, vip->id), "use_vmac"), &same_mac);
    for (const struct status_vip_node *node = vip->nodes; node < vip->nodes + vip->n_nodes; node++) {
        if (node == vip->owner || !node->online || node->priority == 0)
            continue;
        if (best == NULL || (same_mac ? node->priority > best->priority : node->priority < best->priority))
            best = node;
    }
    return best != NULL ? best->node : NULL;
}

static struct hf_error *drill_check_health(const struct status_report *report)
{
    if (report->verdict == VERDICT_HEALTHY)
        return NULL;
    return hf_error_new(HF_REFUSED, "the cluster is %s: %s\nhint: see 'holdfast status'",
                        verdict_name(report->verdict), report->findings.item[0].message);
}

/* The round borrows its names from the report. */
static struct hf_error *drill_plan_round(const struct status_report *report, const char *id,
                                         struct drill_round *round)
{
    const struct status_vip *vip = status_vips_find(&report->vips, id);
    struct hf_error *error = drill_check_health(report);

    if (error != NULL)
        return error;
    if (vip == NULL || vip->owner == NULL)
        return hf_error_new(HF_REFUSED, "no node owns VIP %s", id);
    if (vip->is_anycast)
        return hf_error_new(HF_REFUSED,
                            "VIP %s is an anycast address, so it has no owner that could fail over", id);
    if (strcmp(vip->owner->right, "lock") != 0)
        return hf_error_new(HF_REFUSED, "VIP %s has no lease, because it does not use lock servers", id);
    *round = (struct drill_round){.vip = vip->id,
                                  .owner = vip->owner->node,
                                  .observer = drill_choose_observer(report, vip),
                                  .pings = !vip->has_layer2};
    return round->observer != NULL ? NULL
                                   : hf_error_new(HF_REFUSED, "no other node can take over VIP %s", id);
}

/* --- waiting --- */

/* The guards report a takeover a moment after it has happened, so the cluster may have to settle again. */
static struct hf_error *drill_await_recovery(struct session *session, const char *id,
                                             struct snapshot *snapshot, struct drill_round *next)
{
    struct hf_error *error = NULL;
    int64_t end = 0;

    do {
        hf_error_free(error);
        hf_sleep_ms(POLL_MS);
        snapshot_clear(snapshot);
        *snapshot = (struct snapshot){0};
        error = session_settle(session, drill_wait_ms(session));
        if (error == NULL)
            error = snapshot_take(session, snapshot);
        if (error != NULL)
            return error;
        end = end != 0 ? end : hf_monotonic_ms() + RECOVERY_MS;
        error = drill_plan_round(snapshot->report, id, next);
    } while (error != NULL && hf_monotonic_ms() < end);
    return error;
}

/* --- the rounds --- */

static void drill_write_round(struct hf_writer *writer, const char *step, const struct drill_round *round,
                              const char *successor)
{
    int64_t outage_ms = (round->outage_us + 500) / 1000, overlap_ms = (round->overlap_us + 999) / 1000;
    int64_t resolution_ms = (round->resolution_us + 999) / 1000;
    HF_CLEANUP(hf_freep)
    char *overlap = round->pings      ? hf_strdup("overlap unknown")
                    : overlap_ms == 0 ? hf_strdup("no overlap")
                                      : hf_asprintf("overlap %" PRId64 " ms", overlap_ms);

    hf_write_object(writer, NULL);
    hf_write_string(writer, "fault", NULL, step);
    hf_write_string(writer, "owner", NULL, round->owner);
    if (successor != NULL)
        hf_write_string(writer, "successor", NULL, successor);
    hf_write_string(writer, "observer", NULL, round->observer);
    hf_write_int(writer, "outage-ms", NULL, outage_ms);
    if (round->pings)
        hf_write_string(writer, "overlap-ms", NULL, NULL);
    else
        hf_write_int(writer, "overlap-ms", NULL, overlap_ms);
    hf_write_int(writer, "resolution-ms", NULL, resolution_ms);
    hf_write_end(writer);
    hf_write_line(writer, "Simulated %s of %s: %s took over. Outage %" PRId64 " ms, %s (measured on %s).",
                  strcmp(step, DRILL_POWER_CUT) == 0 ? "power cut" : "hang", round->owner,
                  successor != NULL ? successor : "another node", outage_ms, overlap, round->observer);
    if (round->pings && round->observer_took_over)
        hf_write_line(writer,
                      "  %s pinged itself, so this excludes the time until the network routes the VIP there.",
                      round->observer);
    if (resolution_ms > 10 && resolution_ms > outage_ms / 10)
        hf_write_line(writer, "  %s was busy, so these figures may be off by %" PRId64 " ms.",
                      round->observer, resolution_ms);
}

/* Runs a round, and plans the next one with names from `after'. */
static struct hf_error *drill_play(struct session *session, const char *step, struct drill_round *round,
                                   struct snapshot *after, struct drill_round *next)
{
    struct hf_error *error = drill_round_run(session, step, round);
    const char *successor = round->observer_took_over ? round->observer : NULL;

    if (error != NULL)
        return error;
    hf_sleep_ms(DWELL_MS);
    error = drill_await_recovery(session, round->vip, after, next);
    if (successor == NULL && error == NULL && strcmp(next->owner, round->owner) != 0)
        successor = next->owner;
    drill_write_round(session->writer, step, round, successor);
    if (round->overlap_us == 0)
        return hf_error_wrap(error, "after the failover");
    hf_error_free(error);
    return hf_error_new(HF_FAILED, "two machines answered for VIP %s at the same time (split-brain)",
                        round->vip);
}

static struct hf_error *drill_play_rounds(struct session *session, struct drill_round *first)
{
    HF_CLEANUP(snapshot_clear) struct snapshot between = {0}, after = {0};
    struct drill_round second = {0}, unused = {0};
    struct hf_error *error;

    hf_write_list(session->writer, "rounds");
    error = drill_play(session, DRILL_POWER_CUT, first, &between, &second);
    if (error == NULL && !first->pings)
        error = drill_play(session, DRILL_HANG, &second, &after, &unused);
    hf_write_end(session->writer);
    return error;
}

/* Returns why the placement was not restored. If the cluster is not healthy afterwards, the drill has failed.
 */
static struct hf_error *drill_go_home(struct session *session, const struct status_report *before,
                                      const struct status_vip *vip, struct hf_error **failure)
{
    HF_CLEANUP(snapshot_clear) struct snapshot after = {0};
    struct hf_error *error = drill_restore_placement(session, before, vip, drill_wait_ms(session));
    struct drill_round unused;

    if (error == NULL)
        error = drill_await_recovery(session, vip->id, &after, &unused);
    if (after.report == NULL)
        return error;
    if (*failure == NULL)
        *failure = HF_STEAL(error);
    hf_error_free(error);
    return drill_compare_placement(before, after.report);
}

static void drill_write_result(struct session *session, const struct status_vip *vip,
                               const struct hf_error *failure, const struct hf_error *displaced)
{
    struct hf_writer *writer = session->writer;

    session->verdict = failure != NULL || displaced != NULL;
    hf_write_bool(writer, "passed", NULL, session->verdict == 0);
    hf_write_bool(writer, "restored", NULL, displaced == NULL);
    if (session->verdict != 0)
        hf_write_string(writer, "problem", NULL, hf_error_text(failure != NULL ? failure : displaced));
    if (failure != NULL)
        hf_write_with_hint(writer, "", "The drill failed: %s", hf_error_text(failure));
    if (displaced != NULL)
        hf_write_with_hint(writer, "", "The placement was not restored: %s", hf_error_text(displaced));
    else
        hf_write_line(writer, "%s%s is on %s again.", failure == NULL ? "The drill passed. " : "", vip->name,
                      vip->owner->node);
}

/* The administrator may be logged in through the VIP, and the placement must be restored nevertheless. */
static void drill_carry_out(struct session *session, const struct status_report *before,
                            const struct status_vip *vip, struct drill_round *first)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *failure = NULL, *displaced = NULL;
    struct sigaction ignore = {.sa_handler = SIG_IGN}, previous;

    sigaction(SIGHUP, &ignore, &previous);
    hf_write_string(session->writer, "vip", NULL, vip->id);
    failure = drill_play_rounds(session, first);
    displaced = drill_go_home(session, before, vip, &failure);
    drill_write_result(session, vip, failure, displaced);
    sigaction(SIGHUP, &previous, NULL);
}

/* --- the command --- */

static struct hf_error *drill_prepare(struct session *session, const struct status_report *report,
                                      const struct status_vip *vip, struct drill_round *first)
{
    struct hf_error *error = drill_plan_round(report, vip->id, first);

    return hf_error_wrap(error != NULL ? error : drill_round_run(session, DRILL_CHECK, first),
                         "no drill was run");
}

/* The question may stay open for long, so the cluster is examined before and after it. */
static struct hf_error *drill_begin(struct session *session, const char *name, bool confirmed)
{
    HF_CLEANUP(snapshot_clear) struct snapshot before = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *busy = session_settle(session, IDLE_MS);
    struct hf_error *error = snapshot_take(session, &before);
    const struct status_vip *vip = NULL;
    struct drill_round first = {0};

    if (error == NULL)
        error = drill_choose_vip(before.report, name, &vip);
    if (error == NULL)
        error = drill_prepare(session, before.report, vip, &first);
    if (error == NULL && hf_error_kind(busy) == HF_TIMED_OUT)
        error = hf_error_new(
            HF_REFUSED, "no drill was run: the cluster is busy\nhint: run 'holdfast cluster settle' first");
    if (error != NULL)
        return error;
    if (!confirmed)
        return command_confirm(session,
                               "%s and the resources that follow it will fail over %s, which interrupts "
                               "its clients. Continue?",
                               vip->name, first.pings ? "and back" : "twice");
    drill_carry_out(session, before.report, vip, &first);
    return NULL;
}

struct hf_error *run_drill(struct session *session, int argc, char **argv)
{
    const char *name = argc > 1 ? argv[1] : NULL;
    struct hf_error *error = NULL;

    if (geteuid() != 0)
        return hf_error_new(HF_REFUSED, "this command must be run as root");
    if (session->interactive && !session->force)
        error = drill_begin(session, name, false);
    return error != NULL ? error : drill_begin(session, name, true);
}
