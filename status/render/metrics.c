/* metrics.c - see metrics.h. */
#include "status/render/metrics.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "daemon/sched/sched.h"
#include "lib/histogram.h"
#include "lib/xml.h"
#include "lib/secret.h"

enum { INFINITE = 1000000 };

/* --- the format --- */

static void head(struct hf_buf *out, const char *name, const char *type, const char *help)
{
    hf_buf_printf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

struct label {
    const char *name, *value;
};

static void put_labels(struct hf_buf *out, const struct label *labels, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        hf_buf_printf(out, "%s%s=\"", i == 0 ? "{" : ",", labels[i].name);
        for (const char *at = labels[i].value != NULL ? labels[i].value : ""; *at != '\0'; at++) {
            if (*at == '\\' || *at == '"')
                hf_buf_putc(out, '\\');
            if (*at == '\n')
                hf_buf_puts(out, "\\n");
            else
                hf_buf_putc(out, *at);
        }
        hf_buf_putc(out, '"');
    }
    hf_buf_puts(out, count > 0 ? "} " : " ");
}

#define LABELS(...)                                                                                          \
    (const struct label[]){__VA_ARGS__}, sizeof((const struct label[]){__VA_ARGS__}) / sizeof(struct label)

static void number(struct hf_buf *out, const char *name, const struct label *labels, size_t count,
                   int64_t value)
{
    hf_buf_puts(out, name);
    put_labels(out, labels, count);
    hf_buf_printf(out, "%" PRId64 "\n", value);
}

static void score(struct hf_buf *out, const char *name, const struct label *labels, size_t count,
                  int64_t value)
{
    if (value > -INFINITE && value < INFINITE) {
        number(out, name, labels, count, value);
        return;
    }
    hf_buf_puts(out, name);
    put_labels(out, labels, count);
    hf_buf_printf(out, "%cInf\n", value < 0 ? '-' : '+');
}

static void seconds(struct hf_buf *out, int64_t ms)
{
    hf_buf_printf(out, "%" PRId64 ".%03d", ms / 1000, (int)(ms % 1000));
}

static void histogram(struct hf_buf *out, const char *name, const char *help, const char *text)
{
    struct hf_histogram values;
    uint64_t below = 0;

    if (!hf_histogram_get(text, &values))
        return; /* a daemon of an earlier release */
    head(out, name, "histogram", help);
    for (int i = 0; i < HF_HISTOGRAM_BOUNDS; i++) {
        below += values.bucket[i];
        hf_buf_printf(out, "%s_bucket{le=\"", name);
        seconds(out, hf_histogram_bound[i]);
        hf_buf_printf(out, "\"} %" PRIu64 "\n", below);
    }
    hf_buf_printf(out, "%s_bucket{le=\"+Inf\"} %" PRIu64 "\n%s_sum ", name, values.count, name);
    seconds(out, values.sum);
    hf_buf_printf(out, "\n%s_count %" PRIu64 "\n", name, values.count);
}

/* --- metrics compatible with ha_cluster_exporter --- */

static void put_node(struct hf_buf *out, const struct status_node *node)
{
    const struct {
        const char *name;
        bool is;
    } states[] = {{"online", node->online},
                  {"standby", node->standby},
                  {"standby_onfail", node->standby_onfail},
                  {"maintenance", node->maintenance},
                  {"pending", node->pending},
                  {"unclean", node->unclean},
                  {"shutdown", node->shutdown},
                  {"expected_up", node->expected_up},
                  {"dc", node->is_dc}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(states); i++)
        number(out, "ha_cluster_pacemaker_nodes",
               LABELS({"node", node->name}, {"type", node->type == STATUS_NODE_CLUSTER ? "member" : "remote"},
                      {"status", states[i].name}),
               states[i].is);
}

static void put_resource_on(struct hf_buf *out, const struct status_resource *resource, const char *node)
{
    static const char *const roles[] = {"stopped", "started", "unpromoted", "promoted"};
    const struct {
        const char *name;
        bool is;
    } states[] = {{"active", resource->active},
                  {"orphaned", resource->removed},
                  {"blocked", resource->blocked},
                  {"failed", resource->failed},
                  {"failure_ignored", resource->failure_ignored}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(states); i++)
        number(out, "ha_cluster_pacemaker_resources",
               LABELS({"agent", resource->agent}, {"managed", resource->managed ? "true" : "false"},
                      {"node", node}, {"resource", resource->id}, {"role", roles[resource->role]},
                      {"status", states[i].name}),
               states[i].is);
}

/* Stopped instances of a clone share one name. They get one line, and only if no instance runs. */
static void put_resources(struct hf_buf *out, const struct status_resource *list, int count, bool stopped)
{
    for (int i = 0; i < count; i++) {
        const struct status_resource *resource = &list[i];
        bool clone = resource->kind == STATUS_CLONE;

        put_resources(out, resource->children,
                      clone && !resource->active && resource->n_children > 0 ? 1 : resource->n_children,
                      clone ? !resource->active && stopped : stopped);
        if (resource->agent == NULL || resource->implicit)
            continue;
        for (int n = 0; n < resource->n_nodes; n++)
            put_resource_on(out, resource, resource->nodes[n]);
        if (resource->n_nodes == 0 && stopped)
            put_resource_on(out, resource, "");
    }
}

static void put_failcounts(struct hf_buf *out, struct sched_output *output, const char *name, bool threshold)
{
    const struct status_model *model = sched_status(output);

    for (int i = 0; i < model->n_nodes; i++) {
        int count = 0;
        const struct sched_failcount *list = sched_failcounts(output, model->nodes[i].name, &count);

        for (int n = 0; n < count; n++)
            score(out, name, LABELS({"node", model->nodes[i].name}, {"resource", list[n].resource}),
                  threshold ? list[n].threshold : list[n].count);
    }
}

static void put_constraints(struct hf_buf *out, const xmlDoc *cib)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");

    head(out, "ha_cluster_pacemaker_location_constraints", "gauge",
         "Resource location constraints. The value indicates the score.");
    HF_XML_EACH (constraint, hf_xml_child(configuration, "constraints"), "rsc_location") {
        const char *text = hf_xml_get(constraint, "score"),
                   *digits = text == NULL ? "" : text + strspn(text, "+-");
        HF_CLEANUP(hf_freep) char *role = hf_strdup(hf_xml_get_or(constraint, "role", ""));
        int64_t value = 0;

        if (text == NULL || (strcmp(digits, "INFINITY") != 0 && !hf_parse_int64(digits, &value)))
            continue; /* its score is in a rule, or an attribute's value */
        value = strcmp(digits, "INFINITY") == 0 ? INFINITE : value;
        for (char *at = role; *at != '\0'; at++)
            *at = (char)tolower((unsigned char)*at);
        score(out, "ha_cluster_pacemaker_location_constraints",
              LABELS({"constraint", hf_xml_get(constraint, "id")}, {"node", hf_xml_get(constraint, "node")},
                     {"resource", hf_xml_get(constraint, "rsc")}, {"role", role}),
              *text == '-' ? -value : value);
    }
}

static void put_last_change(struct hf_buf *out, const xmlDoc *cib)
{
    struct tm parts = {.tm_isdst = -1};
    const char *text = hf_xml_get_or(xmlDocGetRootElement((xmlDoc *)cib), "cib-last-written", "");

    if (strptime(text, "%a %b %e %H:%M:%S %Y", &parts) == NULL)
        return;
    head(out, "ha_cluster_pacemaker_config_last_change", "counter",
         "The timestamp of the last change of the cluster configuration");
    number(out, "ha_cluster_pacemaker_config_last_change", NULL, 0, (int64_t)mktime(&parts));
}

static void put_cluster(const struct status_report *report, struct hf_buf *out)
{
    const struct status_model *model = report->model;
    struct sched_output *output = report->plan;

    head(out, "ha_cluster_pacemaker_nodes", "gauge",
         "The nodes in the cluster; one line per name, per status");
    for (int i = 0; i < model->n_nodes; i++)
        put_node(out, &model->nodes[i]);
    head(out, "ha_cluster_pacemaker_resources", "gauge",
         "The resources in the cluster; one line per id, per status");
    put_resources(out, model->resources, model->n_resources, true);
    head(out, "ha_cluster_pacemaker_fail_count", "gauge", "The Fail count number per node and resource id");
    put_failcounts(out, output, "ha_cluster_pacemaker_fail_count", false);
    head(out, "ha_cluster_pacemaker_migration_threshold", "gauge",
         "The migration_threshold number per node and resource id");
    put_failcounts(out, output, "ha_cluster_pacemaker_migration_threshold", true);
    head(out, "ha_cluster_pacemaker_stonith_enabled", "gauge", "Whether or not stonith is enabled");
    number(out, "ha_cluster_pacemaker_stonith_enabled", NULL, 0, model->fencing_enabled);
    head(out, "ha_cluster_corosync_quorate", "gauge", "Whether or not the cluster is quorate");
    number(out, "ha_cluster_corosync_quorate", NULL, 0, model->have_quorum);
    put_constraints(out, report->input.cib);
    put_last_change(out, report->input.cib);
}

/* --- Holdfast's own metrics --- */

/* The message is not a label, because every change of it would start a new time series. */
static void put_health(const struct status_report *report, struct hf_buf *out)
{
    head(out, "holdfast_health", "gauge", "The health verdict: 1 for the current one, 0 for the others");
    for (enum verdict verdict = VERDICT_HEALTHY; verdict <= VERDICT_DOWN; verdict++)
        number(out, "holdfast_health",
               LABELS({"cluster", report->cluster}, {"verdict", verdict_name(verdict)}),
               verdict == report->verdict);
    head(out, "holdfast_finding", "gauge", "A current health finding; the series ends when it is resolved");
    for (size_t i = 0; i < report->findings.count; i++) {
        const struct finding *finding = &report->findings.item[i];
        HF_CLEANUP(hf_freep) char *subject = hf_secret_masked(finding->subject);

        number(out, "holdfast_finding",
               LABELS({"cluster", report->cluster}, {"code", finding_code_name(finding->code)},
                      {"node", finding->node}, {"severity", finding_severity_name(finding->severity)},
                      {"subject", subject}),
               1);
    }
}

static void put_measures(const xmlNode *measures, struct hf_buf *out)
{
    histogram(out, "holdfast_change_seconds",
              "From a request to change the configuration, made on this node, until it was durable and "
              "acknowledged",
              hf_xml_get(measures, "change"));
    histogram(out, "holdfast_recovery_seconds",
              "Time from the loss of a member to the end of recovery, while this node was coordinator",
              hf_xml_get(measures, "recovery"));
    histogram(out, "holdfast_lease_margin_seconds", "Time left on this node's lease when it was renewed",
              hf_xml_get(measures, "lease-margin"));
}

static void put_guard(const struct guard_status *guard, int64_t now, struct hf_buf *out)
{
    head(out, "holdfast_lock_server_up", "gauge", "Whether the lock server answers this node");
    for (size_t i = 0; i < guard->server_count; i++)
        number(out, "holdfast_lock_server_up", LABELS({"server", guard->servers[i].name}),
               guard->servers[i].up);
    head(out, "holdfast_lock_owned", "gauge", "Whether this node has the lock");
    for (size_t i = 0; i < guard->lock_count; i++)
        number(out, "holdfast_lock_owned", LABELS({"lock", guard->locks[i].want.lock}),
               (guard->locks[i].state == LEASE_OWNING || guard->locks[i].state == LEASE_CLOSING) &&
                   guard->locks[i].until > now);
    head(out, "holdfast_address_open", "gauge", "Whether this node answers for the address");
    for (size_t i = 0; i < guard->address_count; i++) {
        char address[46];

        guard_address_text(&guard->addresses[i].address, address);
        number(out, "holdfast_address_open",
               LABELS({"address", address}, {"resource", guard->addresses[i].id}),
               guard->addresses[i].until > now);
    }
    head(out, "holdfast_gate_kernel", "gauge", "Whether the kernel blocks an address when its lease expires");
    number(out, "holdfast_gate_kernel", NULL, 0, guard->gate.kernel);
}

static void put_database_nodes(const struct status_databases *databases, struct hf_buf *out)
{
    static const struct {
        const char *name, *help;
    } gauges[] = {
        {"holdfast_database_primary", "Whether the node's server runs as a primary"},
        {"holdfast_database_standby", "Whether the node's server runs as a standby"},
        {"holdfast_database_timeline", "The timeline of the node's data"},
        {"holdfast_database_synchronous", "Whether commits wait for this standby"},
        {"holdfast_database_lag_bytes", "WAL that the standby has not flushed, rounded down"},
        {"holdfast_database_replay_lag_bytes", "WAL that the standby has not replayed, rounded down"},
        {"holdfast_database_restart_pending", "Whether a changed setting needs a restart"},
    };

    for (size_t gauge = 0; gauge < HF_ARRAY_LENGTH(gauges); gauge++) {
        head(out, gauges[gauge].name, "gauge", gauges[gauge].help);
        for (size_t i = 0; i < databases->count; i++) {
            for (size_t k = 0; k < databases->item[i].n_nodes; k++) {
                const struct status_database_node *node = &databases->item[i].nodes[k];
                const int64_t values[] = {strcmp(node->role, "primary") == 0,
                                          strcmp(node->role, "standby") == 0,
                                          node->timeline > 0 ? node->timeline : -1,
                                          node->is_synchronous,
                                          node->replication != NULL ? node->lag_bytes : -1,
                                          node->replication != NULL ? node->replay_lag_bytes : -1,
                                          node->pending != NULL};

                if (values[gauge] >= 0)
                    number(out, gauges[gauge].name,
                           LABELS({"resource", databases->item[i].id}, {"node", node->node->name}),
                           values[gauge]);
            }
        }
    }
}

static void put_databases(const struct status_databases *databases, struct hf_buf *out)
{
    if (databases->count == 0)
        return;
    head(out, "holdfast_database_failover_possible", "gauge", "Whether a standby could take over now");
    for (size_t i = 0; i < databases->count; i++)
        number(out, "holdfast_database_failover_possible", LABELS({"resource", databases->item[i].id}),
               databases->item[i].obstacle == NULL);
    put_database_nodes(databases, out);
}

void metrics_write(const struct metrics_input *input, struct hf_buf *out)
{
    if (input->report != NULL) {
        put_cluster(input->report, out);
        put_health(input->report, out);
        put_databases(&input->report->databases, out);
    }
    head(out, "holdfast_up", "gauge", "Whether holdfastd answers on this node");
    number(out, "holdfast_up", NULL, 0, input->report != NULL);
    if (input->measures != NULL)
        put_measures(input->measures, out);
    if (input->guard != NULL)
        put_guard(input->guard, input->boottime, out);
}
