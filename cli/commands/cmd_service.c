/* cmd_service.c - `holdfast configure service', with an estimate of the service's failover time.
 *
 * The estimate follows "The stop timeout" in doc/timeouts.md. */
#include <inttypes.h>
#include <stdbool.h>
#include <strings.h>

#include "cli/config/agents.h"
#include "cli/config/resources.h"
#include "cli/config/services.h"
#include "cli/session/snapshot.h"
#include "cli/shell/command.h"
#include "daemon/cib/query.h"
#include "lib/duration.h"
#include "lib/print.h"
#include "proto/attributes.h"
#include "proto/conf/guard_conf.h"

enum {
    DEFAULT_DETECTION_MS = 6600, /* corosync's token and consensus timeouts */
    DEFAULT_STOP_MS = 20000,
    DECISION_MS = 1000,
    PARTITION_ROUNDS = 3,
    SHORT_STOP_MS = 5000,
};

static int64_t stop_timeout_ms(const xmlNode *primitive)
{
    const char *timeout = unit_service_timeout(primitive, "stop");
    int64_t ms = DEFAULT_STOP_MS;

    if (timeout == NULL)
        timeout = cib_value(cib_section(primitive, "op_defaults"), CIB_META, "timeout", NULL);
    hf_duration_ms(timeout, HF_BARE_SECONDS, &ms);
    return ms;
}

/* Returns the longest time until a node's watchdog resets it, or INT64_MAX if a node has no watchdog. */
static int64_t reset_ms(const xmlNode *cib)
{
    int64_t longest = 0;

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state") {
        int64_t ms = INT64_MAX;

        hf_parse_int64(hf_xml_get(state, NODE_WATCHDOG), &ms);
        longest = ms > longest ? ms : longest;
    }
    return longest > 0 ? longest : INT64_MAX;
}

/* The time for which the service may still run on a lost node, after corosync has reported the loss. */
static int64_t takeover_wait_ms(const struct snapshot *snapshot, int64_t detection, int64_t stop)
{
    int64_t reset = reset_ms(snapshot->report->root);
    HF_CLEANUP(guard_config_free) struct guard_config config;

    guard_config_init(&config);
    if (snapshot->guard_answered)
        hf_error_free(guard_config_read(GUARD_CONFIG, &config));
    if (config.drains)
        return config.drain_ms;
    return detection * (snapshot->report->model->n_nodes > 2 ? PARTITION_ROUNDS : 1) +
           2 * (int64_t)config.lease_ms + DECISION_MS + (reset < stop ? reset : stop);
}

static void write_failover(struct hf_writer *writer, const struct snapshot *snapshot,
                           const xmlNode *primitive)
{
    const char *requirement = cib_meta(primitive, "requires");
    bool waits = requirement == NULL ||
                 (strcasecmp(requirement, "quorum") != 0 && strcasecmp(requirement, "nothing") != 0);
    bool fences = waits && snapshot->report->model->fencing_enabled;
    int64_t detection =
        snapshot->guard.right.notice_ms > 0 ? snapshot->guard.right.notice_ms : DEFAULT_DETECTION_MS;
    int64_t stop = stop_timeout_ms(primitive);
    int64_t total = detection + (waits && !fences ? takeover_wait_ms(snapshot, detection, stop) : 0);

    hf_write_int(writer, "failover_ms", NULL, total);
    hf_write_bool(writer, "waits_for_fencing", NULL, fences);
    hf_write_line(
        writer,
        "If its node fails, a failover of %s takes about %" PRId64 " s, plus the time to %sstart the unit.",
        hf_xml_get_or(primitive, "id", ""), (total + 999) / 1000, fences ? "fence the node and " : "");
    hf_write_line(writer, "To shorten the failover:");
    if (waits && !fences && stop > SHORT_STOP_MS)
        hf_write_line(writer,
                      "  * add stop-timeout=5s, if the unit always stops that quickly (now %" PRId64 " s)",
                      stop / 1000);
    if (waits && !fences)
        hf_write_line(writer, "  * configure a fence device%s",
                      reset_ms(snapshot->report->root) == INT64_MAX ? " or a watchdog" : "");
    if (waits)
        hf_write_line(
            writer, "  * add requires=quorum, but only if the unit may safely run on two nodes for a moment");
    hf_write_line(writer, "  * lower the token timeout in corosync.conf");
}

/* The change has been made, so a failure to describe it is not an error. */
static void describe(struct session *session, const char *id)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = snapshot_take(session, &snapshot);
    const xmlNode *primitive = error == NULL ? resource_in(snapshot.cib, id) : NULL;

    if (session->result.attempted && session->result.lines.length == 0)
        hf_write_line(session->writer, "Nothing changed.");
    hf_write_string(session->writer, "id", NULL, id);
    if (primitive == NULL)
        return;
    if (sched_lacks_fence_device(snapshot.report->plan))
        hf_print_message("holdfast: warning: %s cannot start, because there is no fence device\n"
                         "hint: configure one, or run 'holdfast configure property stonith-enabled=false'\n",
                         id);
    write_failover(session->writer, &snapshot, primitive);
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
    const struct session_edit edit = {.editor = unit_service_edit, .context = &service};
    struct hf_error *error = unit_service_read(&service, argc - 1, argv + 1);

    if (error == NULL && !session->force)
        error = check_installed(service.unit);
    if (error == NULL)
        error = session_change(session, &edit, NULL);
    if (error == NULL)
        describe(session, service.id);
    return error;
}
