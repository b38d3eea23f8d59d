/* run.c - see run.h. */
#include "tests/sim/run.h"

#include <string.h>

#include "lib/xml.h"
#include "tests/sim/judge.h"
#include "tests/sim/verdicts.h"

enum {
    LOOK_MS = 500,
    WELL_WITHIN_MS = 90000,
    WELL_FOR_MS = 2000,
    WATCHDOG_MS = 2000,
    SLOW_WATCHDOG_MS = 15000,
    DRAIN_SPARE_MS = 2000, /* includes a longer lease */
};

/* The drain time replaces the survivors' whole estimate.  No chain of stops has more than two links. */
static int64_t run_drain_ms(const struct plan *plan)
{
    int64_t stop_ms = plan_timeout_ms(plan, SETTING_STOP_TIMEOUT),
            app_ms = plan_timeout_ms(plan, SETTING_APP_TIMEOUT);
    int64_t notice_ms = plan->token_ms * 11 / 5 * (plan->nodes > 2 ? 3 : 1);

    if (plan->setting[SETTING_DRAIN] == 0)
        return 0;
    return notice_ms + plan_timeout_ms(plan, SETTING_START_TIMEOUT) + stop_ms +
           (app_ms > stop_ms ? app_ms : stop_ms) + plan->lease_ms + DRAIN_SPARE_MS;
}

static struct cluster *run_set_up(const struct plan *plan, bool print)
{
    HF_CLEANUP(hf_freep) char *configuration = load_configuration(plan);

    return cluster_new(&(struct cluster_options){
        .nodes = (unsigned)plan->nodes,
        .seed = (uint64_t)plan->seed,
        .configuration = configuration,
        .resources = load_exclusive,
        .vips = load_vips,
        .always = true,
        .unfenced = !plan_has_fencing(plan),
        .unexcused = (enum excuse)plan->unexcused,
        .orders = load_orders,
        .scarce_clone = "solo",
        .vips_may_overlap = plan->right == RIGHT_QUORUM,
        .locks = plan->right == RIGHT_SERVERS,
        .arranges = plan->right == RIGHT_ARRANGED,
        .majority = plan->nodes > 2,
        .lease_ms = (uint32_t)plan->lease_ms,
        .drain_ms = (uint32_t)run_drain_ms(plan),
        .watchdog_ms = plan_has_watchdog(plan) ? WATCHDOG_MS : 0,
        .no_watchdog = (unsigned)plan->setting[SETTING_NO_WATCHDOG],
        .slow_watchdog = {(unsigned)plan->setting[SETTING_SLOW_WATCHDOG], SLOW_WATCHDOG_MS},
        .token_ms = plan->token_ms,
        .transfers = plan->setting[SETTING_MIGRATE] == 2,
        .print = print,
    });
}

/* Drawing faults does not affect the cluster, so replaying the plan gives the same run. */
static void run_faults(struct cluster *cluster, struct plan *plan, struct plotter *plotter,
                       struct verdict_judge *judge)
{
    int64_t draw_at = plotter == NULL ? INT64_MAX : PLAN_BEGIN_MS;

    for (int64_t now; (now = world_now(cluster->world)) < PLAN_END_MS && cluster->rule == NULL;) {
        int64_t next = faults_next(plan, now), look_at = now - now % LOOK_MS + LOOK_MS;

        next = look_at < next ? look_at : next;
        if (draw_at < next) {
            cluster_elapse(cluster, draw_at > now ? draw_at - now : 0);
            draw_at = plots_draw(plotter, plan, cluster);
        } else {
            cluster_elapse(cluster, next - now);
            faults_apply(cluster, plan);
            verdicts_look(judge, cluster, plan);
        }
    }
}

/* --- recovery --- */

static bool run_agree(const struct node *one, const struct node *other)
{
    const struct cib_document *a = cib_replica_document(node_replica(one)),
                              *b = cib_replica_document(node_replica(other));

    return cib_digest_equal(cib_document_configuration_digest(a), cib_document_configuration_digest(b)) &&
           cib_digest_equal(cib_document_status_digest(a), cib_document_status_digest(b));
}

/* Returns the rule that the current state would break if it lasted, and sets *what.  NULL means recovered. */
static const char *run_ailment(const struct cluster *cluster, const struct plan *plan, const char **what)
{
    for (const struct machine *machine = cluster->machines; machine < cluster->machines + plan->nodes;
         machine++) {
        *what = machine->name;
        if (daemon_node(machine) == NULL || !daemon_knows_all(machine) ||
            !cib_replica_open(node_replica(daemon_node(machine))))
            return "all are members with quorum again";
        if (!run_agree(daemon_node(machine), daemon_node(cluster->machines)))
            return "digests are equal again";
    }
    *what = served_missing(cluster, plan);
    if (*what != NULL)
        return "everything runs again, once";
    *what = sim_provider_misrouted(cluster);
    if (*what != NULL)
        return "the provider routes each VIP to its owner";
    *what = "the coordinator";
    return cluster_is_settled(cluster) ? NULL : "the cluster comes to rest";
}

static int64_t run_recovery(struct cluster *cluster, const struct plan *plan)
{
    const char *rule = NULL, *what = "";
    int64_t ill_at = 0, since = 0;
    struct repairs repairs = {0};

    while (cluster->rule == NULL && since < ill_at + WELL_FOR_MS) {
        operator_repair(cluster, plan, &repairs);
        cluster_elapse(cluster, LOOK_MS);
        faults_apply(cluster, plan);
        since = world_now(cluster->world) - PLAN_END_MS;
        rule = run_ailment(cluster, plan, &what);
        ill_at = rule != NULL ? since : ill_at;
        if (ill_at >= WELL_WITHIN_MS)
            judge_fail(cluster, rule, "not %s, %d s after the last fault", what, WELL_WITHIN_MS / 1000);
    }
    if (cluster->rule == NULL)
        ledger_check(cluster->machines, true);
    return ill_at;
}

static struct outcome run(struct plan *plan, struct plotter *plotter, bool print)
{
    struct cluster *cluster = run_set_up(plan, print);
    struct outcome outcome = {0};
    struct verdict_judge judge = {0};

    run_faults(cluster, plan, plotter, &judge);
    outcome.checked = judge.counts;
    outcome.well_after_ms = run_recovery(cluster, plan);
    outcome.rule = cluster->rule;
    memcpy(outcome.excused, cluster->excused, sizeof(outcome.excused));
    outcome.trace = world_trace(cluster->world);
    outcome.acknowledged = ledger_acknowledged(cluster);
    snprintf(outcome.text, sizeof(outcome.text), "%.*s", (int)strcspn(cluster_wrong(cluster), "\n"),
             cluster_wrong(cluster));
    if (print && outcome.rule != NULL && cluster_cib(cluster, 0) != NULL) {
        HF_CLEANUP(hf_freep) char *cib = hf_xml_text(cluster_cib(cluster, 0), true);

        puts(cib);
    }
    cluster_free(cluster);
    return outcome;
}

struct outcome run_drawn(struct plan *plan, struct plotter plotter, bool print)
{
    return run(plan, &plotter, print);
}

struct outcome run_plan(struct plan *plan, bool print)
{
    return run(plan, NULL, print);
}
