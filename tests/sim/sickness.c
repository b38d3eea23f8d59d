/* sickness.c - clients are served in time if any node could serve them, and the VIP moves only for a gain.
 *
 * The simulation has no HAProxy and no holdfast-checkd, so each story reports what they would see.  The judge
 * looks only at the machines. */
#include <inttypes.h>
#include <string.h>

#include "proto/haproxy/health.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { LOOK_MS = 100, POLL_MS = 500, CHECK_MS = 2500, LIMIT_MS = 5000, ROUND_MS = 90000, RUNS = 24 };

#define CONSTRAINT(xml) "<create into='constraints'>" xml "</create>"
#define MONITOR(id) "<operations><op id='" id "-m' name='monitor' interval='5s' timeout='20s'/></operations>"
#define PROXY                                                                                                \
    STORY_RESOURCE("<clone id='proxies'><primitive id='proxy' class='ocf' provider='holdfast' "              \
                   "type='haproxy'>" MONITOR("proxy") "</primitive></clone>")                                \
    CONSTRAINT(                                                                                              \
        "<rsc_colocation id='with' rsc='vip-clone' rsc-role='Promoted' with-rsc='proxies' score='1000'/>")
#define FOLLOWER(id, meta)                                                                                   \
    STORY_RESOURCE("<primitive id='" id                                                                      \
                   "' class='ocf' provider='heartbeat' type='Dummy'>" meta MONITOR(id) "</primitive>")       \
    CONSTRAINT("<rsc_colocation id='with-" id "' rsc='" id "' with-rsc='vip-clone' "                         \
               "with-rsc-role='Promoted' score='INFINITY'/>")
#define AFTER_VIP(id)                                                                                        \
    CONSTRAINT("<rsc_order id='after-" id "' first='vip-clone' first-action='promote' then='" id             \
               "' then-action='start'/>")
#define SERVICE FOLLOWER("r", NVPAIR("meta_attributes", "check", "http /")) FOLLOWER("neighbour", "")

enum illness { WELL, HANGS, NO_SERVERS, EXITS, ILLNESSES };

struct site {
    struct report *report;
    struct cluster *cluster;
    bool has_proxy;
    unsigned nodes;
    enum illness ill[N3 + 1];
    bool check_fails[N3 + 1];
    int64_t ill_since[N3 + 1], now;
    int owner;
    unsigned moves;
    int64_t wait, longest_wait;
};

static const char *site_resource(const struct site *site)
{
    return site->has_proxy ? "proxy" : "r";
}

static bool site_runs(const struct site *site, unsigned node)
{
    const struct service *service = service_find(&site->cluster->machines[node], site_resource(site));

    return service != NULL && service->state != SERVICE_STOPPED;
}

/* --- what the shell would report --- */

static void site_report_proxy(struct site *site, unsigned node)
{
    struct haproxy_backend backend = {
        .name = (char *)"servers", .regular = SERVERS_WORKING, .had_servers = true};
    struct haproxy_health health = {.frontends = &(struct haproxy_frontend){.name = (char *)"clients"},
                                    .backends = &backend,
                                    .n_frontends = 1,
                                    .n_backends = 1};
    struct node_proxy look = {.resource = "proxy",
                              .group = 2,
                              .state = PROXY_ANSWERS,
                              .clients = &(struct haproxy_clients){0},
                              .health = &health};

    if (!site_runs(site, node))
        look.state = PROXY_GONE;
    else if (site->ill[node] == HANGS)
        look.state = PROXY_STUCK;
    if (site->ill[node] == NO_SERVERS)
        backend.regular = site->now >= site->ill_since[node] + POLL_MS ? SERVERS_FAILED : SERVERS_DOUBTFUL;
    daemon_step(&site->cluster->machines[node], &(struct node_event){.type = NODE_PROXY, .proxy = &look});
}

static void site_report_check(struct site *site, unsigned node)
{
    struct machine *machine = &site->cluster->machines[node];
    const char *list = node_checks(daemon_node(machine)).list;
    HF_CLEANUP(hf_freep) char *name = list == NULL ? NULL : hf_strndup(list, strcspn(list, " "));
    struct check_report report = {.verdict = CHECK_PASSES, .name = name, .reason = "no answer"};

    if (!site_runs(site, node) || site->check_fails[node])
        report.verdict = CHECK_FAILS;
    else if (site->ill[node] != WELL)
        report.verdict = site->now >= site->ill_since[node] + CHECK_MS ? CHECK_TIMES_OUT : CHECK_PENDING;
    if (name != NULL && *name != '\0')
        daemon_step(machine, &(struct node_event){.type = NODE_CHECKED, .checked = &report});
}

static void site_report(struct site *site, unsigned node)
{
    if (site->ill[node] == EXITS && site_runs(site, node))
        cluster_break(site->cluster, node, site_resource(site));
    /* Each node polls at its own times. */
    if (daemon_node(&site->cluster->machines[node]) == NULL ||
        (site->now + 2L * node * LOOK_MS) % POLL_MS != 0)
        return;
    if (site->has_proxy)
        site_report_proxy(site, node);
    site_report_check(site, node);
}

/* --- the judge --- */

static void site_judge(struct site *site)
{
    int owner = cluster_where(site->cluster, "vip");
    bool is_served = owner >= 0 && site->ill[owner] == WELL && site_runs(site, (unsigned)owner),
         could = false;

    for (unsigned node = 0; node < site->nodes; node++)
        could = could || site->ill[node] == WELL;
    site->wait = is_served || !could ? 0 : site->wait + LOOK_MS;
    if (site->wait > site->longest_wait)
        site->longest_wait = site->wait;
    site->moves += owner >= 0 && owner != site->owner;
    site->owner = owner >= 0 ? owner : site->owner;
}

static void site_elapse(struct site *site, int64_t ms)
{
    for (int64_t until = site->now + ms; site->now < until; site->now += LOOK_MS) {
        cluster_elapse(site->cluster, LOOK_MS);
        for (unsigned node = 0; node < site->nodes; node++)
            site_report(site, node);
        site_judge(site);
    }
}

static void site_expect(struct site *site, int64_t ms, int64_t wait_ms, unsigned moves)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    site->moves = 0;
    site->wait = site->longest_wait = 0;
    site_elapse(site, ms);
    text = hf_asprintf("%s, illnesses %d %d %d: clients wait %" PRId64 " of at most %" PRId64
                       " ms, and the VIP moves %u of at most %u times",
                       site->has_proxy ? "proxy" : "service", site->ill[N1], site->ill[N2], site->ill[N3],
                       site->longest_wait, wait_ms, site->moves, moves);
    expect(site->report, site->longest_wait <= wait_ms && site->moves <= moves, text);
}

/* --- the stories --- */

static void site_ask(struct site *site, const char *request)
{
    expect_done(site->report, site->cluster, N1, request);
    site_elapse(site, LIMIT_MS);
}

static void site_sicken(struct site *site, unsigned node, enum illness illness)
{
    site->ill[node] = illness;
    site->ill_since[node] = site->now;
}

static struct site site_begin(struct site site)
{
    static const char *const vips[] = {"vip", NULL};

    site.cluster = one_resource_cluster(
        site.report, (struct cluster_options){.nodes = site.nodes,
                                              .vips = vips,
                                              .configuration = STORY_BEGIN("false") STORY_VIP "</change>"});
    site_ask(&site, site.has_proxy ? "<change>" PROXY "</change>" : "<change>" SERVICE "</change>");
    return site;
}

static struct site site_new(struct report *report, bool has_proxy, unsigned nodes)
{
    return site_begin((struct site){.report = report, .has_proxy = has_proxy, .nodes = nodes});
}

static void site_end(struct site *site)
{
    memset(site->ill, 0, sizeof(site->ill));
    site_elapse(site, ROUND_MS);
    site_expect(site, LIMIT_MS, 0, 0);
    expect_settled(site->report, site->cluster);
    cluster_free(site->cluster);
}

static void site_prefer(struct site *site, unsigned node)
{
    HF_CLEANUP(hf_freep)
    char *request =
        hf_asprintf("<change>" CONSTRAINT("<rsc_location id='prefer' rsc='vip-clone' role='Promoted' "
                                          "node='n%u' score='5000'/>") "</change>",
                    node + 1);

    site_ask(site, request);
}

static void site_administer(struct site *site, uint64_t *random)
{
    HF_CLEANUP(hf_freep)
    char *move =
        hf_asprintf("<place resource='vip' node='n%u'/>", (unsigned)sim_random(random, site->nodes) + 1);

    if (sim_random(random, 2) == 0)
        site_prefer(site, (unsigned)sim_random(random, site->nodes));
    if (sim_random(random, 2) == 0)
        site_ask(site, "<change><create into='vip-clone'>" NVPAIR("meta_attributes", "resource-stickiness",
                                                                  "50000") "</create></change>");
    if (sim_random(random, 2) == 0)
        site_ask(site, move);
}

/* A service that is not running cannot be examined, so each sick backup may cost one more attempt. */
static void any_sickness_after_any_history(struct report *report)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        uint64_t random = seed;
        struct site site = site_new(report, seed % 2 == 0, seed % 3 == 0 ? 3 : 2);
        enum illness illness = (enum illness)(1 + sim_random(&random, ILLNESSES - 1));
        unsigned backups = 0;

        site_administer(&site, &random);
        for (unsigned node = 0; node < site.nodes; node++) {
            if ((int)node != site.owner && sim_random(&random, 3) != 0)
                continue;
            site_sicken(&site, node, illness);
            backups += (int)node != site.owner;
        }
        if (site.has_proxy)
            site_expect(&site, ROUND_MS, LIMIT_MS,
                        backups + 1 < site.nodes ? 1
                        : illness == EXITS       ? site.nodes
                                                 : 0);
        else
            site_expect(&site, ROUND_MS, LIMIT_MS + backups * 25000L, backups + 2);
        site_end(&site);
    }
}

/* The second refresh arrives at any moment of the first, such as just before the result of the new monitor.
 */
static void a_refresh_never_ends_the_monitoring(struct report *report)
{
    struct site site = site_new(report, false, 2);

    cluster_slow(site.cluster, (unsigned)site.owner, "neighbour", "monitor", 100);
    for (int64_t delay_ms = 140; delay_ms < 300; delay_ms++) {
        expect_done(report, site.cluster, N1, "<cleanup refresh='true'/>");
        cluster_elapse(site.cluster, delay_ms);
        expect_done(report, site.cluster, N1, "<cleanup refresh='true'/>");
        site_elapse(&site, LIMIT_MS);
        cluster_break(site.cluster, (unsigned)site.owner, "neighbour");
        site_elapse(&site, 2L * LIMIT_MS);
        expect(report, cluster_where(site.cluster, "neighbour") == site.owner, "a failure is noticed");
    }
    site_end(&site);
}

static void a_sick_backup_moves_nothing(struct report *report)
{
    for (enum illness illness = HANGS; illness < ILLNESSES; illness++) {
        struct site site = site_new(report, true, 2);

        site_sicken(&site, site.owner == N1 ? N2 : N1, illness);
        site_expect(&site, ROUND_MS, 0, 0);
        site_end(&site);
    }
}

static void a_preferred_proxy_that_keeps_failing_does_not_call_the_vip_back(struct report *report)
{
    struct site site = site_new(report, true, 2);

    site_prefer(&site, N1);
    for (int round = 0; round < 6; round++) {
        site_sicken(&site, N1, NO_SERVERS);
        site_expect(&site, 2L * LIMIT_MS, round < 2 ? LIMIT_MS : 0, round < 2);
        site_sicken(&site, N1, WELL);
        site_expect(&site, 2L * LIMIT_MS, LOOK_MS, round < 1);
    }
    site_elapse(&site, ROUND_MS);
    expect(report, site.owner == N1, "the preferred node gets the VIP when it has been well for a while");
    site_end(&site);
}

static void a_recent_relapse_does_not_keep_a_service_down(struct report *report)
{
    struct site site = site_new(report, true, 2);

    site_ask(&site, "<change>" FOLLOWER("r", "") "</change>");
    site_prefer(&site, N1);
    for (int round = 0; round < 2; round++) {
        site_sicken(&site, N2, NO_SERVERS);
        site_elapse(&site, LIMIT_MS);
        site_sicken(&site, N2, WELL);
        site_elapse(&site, LIMIT_MS);
    }
    site_ask(&site, "<change>" CONSTRAINT(
                        "<rsc_location id='off' rsc='r' node='n1' score='-INFINITY'/>") "</change>");
    expect(report, cluster_where(site.cluster, "r") == N2, "the service runs on the other node");
    site_end(&site);
}

static void a_service_returns_to_a_node_where_it_failed_long_ago(struct report *report)
{
    struct site site = site_new(report, false, 2);

    for (int round = 0; round < 3; round++) {
        unsigned node = (unsigned)site.owner;

        site_sicken(&site, node, HANGS);
        site_expect(&site, ROUND_MS, LIMIT_MS, 1);
        site_sicken(&site, node, WELL);
    }
    site_end(&site);
}

static void a_restart_that_hangs_leads_to_a_node_with_an_old_failure(struct report *report)
{
    struct site site = site_new(report, false, 2);
    unsigned first = (unsigned)site.owner;

    site_sicken(&site, first, HANGS);
    site_expect(&site, ROUND_MS, LIMIT_MS, 1);
    site_sicken(&site, first, WELL);
    site_sicken(&site, (unsigned)site.owner, HANGS);
    cluster_break(site.cluster, (unsigned)site.owner, "r");
    site_expect(&site, ROUND_MS, 6L * LIMIT_MS, 1);
    site_end(&site);
}

static void a_slow_restart_of_a_neighbour_does_not_hold_the_vip(struct report *report)
{
    struct site site = site_new(report, false, 2);
    unsigned first = (unsigned)site.owner;

    site_ask(&site, "<change>" AFTER_VIP("r") AFTER_VIP("neighbour") "</change>");
    site_elapse(&site, 3L * LIMIT_MS);
    cluster_slow(site.cluster, first, "neighbour", "start", 18000);
    cluster_break(site.cluster, first, "neighbour");
    site_elapse(&site, LIMIT_MS + POLL_MS);
    site_sicken(&site, first, HANGS);
    site_expect(&site, ROUND_MS, LIMIT_MS, 1);
    site_end(&site);
}

static void a_check_that_fails_everywhere_moves_a_neighbour_once(struct report *report)
{
    struct site site = site_new(report, false, 2);

    site.check_fails[N1] = site.check_fails[N2] = true;
    site_expect(&site, 10L * ROUND_MS, LIMIT_MS, 1);
    site.check_fails[N1] = site.check_fails[N2] = false;
    site_end(&site);
}

static void an_old_failure_of_a_service_does_not_keep_the_vip_with_a_sick_proxy(struct report *report)
{
    for (enum illness illness = NO_SERVERS; illness < ILLNESSES; illness++) {
        struct site site = site_new(report, true, 2);
        int first = site.owner;

        site_ask(&site,
                 "<change>" FOLLOWER("r", NVPAIR("meta_attributes", "migration-threshold", "1")) "</change>");
        cluster_break(site.cluster, (unsigned)first, "r");
        site_elapse(&site, 4L * LIMIT_MS);
        expect(report, site.owner != first, "the VIP moves with the service");
        site_sicken(&site, (unsigned)site.owner, illness);
        site_expect(&site, ROUND_MS, LIMIT_MS, 1);
        expect(report, cluster_where(site.cluster, "r") == first, "the service is back on its first node");
        site_end(&site);
    }
}

static void a_check_that_passes_first_on_the_backup_moves_nothing(struct report *report)
{
    struct site site = site_new(report, true, 2);
    int owner;

    site_ask(&site, "<change><create into='proxy'>" NVPAIR("meta_attributes", "check",
                                                           "http /") "</create></change>");
    site.check_fails[N1] = site.check_fails[N2] = true;
    site_elapse(&site, 4L * LIMIT_MS);
    owner = site.owner;
    site.check_fails[owner == N1 ? N2 : N1] = false;
    site_elapse(&site, 2L * POLL_MS);
    site.check_fails[owner] = false;
    site_expect(&site, 2L * LIMIT_MS, 0, 0);
    expect(report, site.owner == owner, "the VIP has stayed");
    site_end(&site);
}

static void servers_that_come_up_first_for_the_backup_move_nothing(struct report *report)
{
    struct site site = site_begin((struct site){
        .report = report, .has_proxy = true, .nodes = 2, .ill = {[N1] = NO_SERVERS, [N2] = NO_SERVERS}});
    int owner;

    site_elapse(&site, 4L * LIMIT_MS);
    owner = site.owner;
    site_sicken(&site, owner == N1 ? N2 : N1, WELL);
    site_elapse(&site, 2L * POLL_MS);
    site_sicken(&site, (unsigned)owner, WELL);
    site_expect(&site, 2L * LIMIT_MS, 0, 0);
    expect(report, site.owner == owner, "the VIP has stayed");
    site_end(&site);
}

static void the_vip_leaves_a_dead_proxy_without_the_runner(struct report *report)
{
    struct site site = site_new(report, true, 2);
    unsigned node = (unsigned)site.owner;

    cluster_stop_runner(site.cluster, node, true);
    site_sicken(&site, node, EXITS);
    site_expect(&site, 4L * LIMIT_MS, LIMIT_MS, 1);
    cluster_stop_runner(site.cluster, node, false);
    site_end(&site);
}

static void the_vip_leaves_a_proxy_that_no_daemon_watches(struct report *report)
{
    struct site site = site_new(report, true, 2);
    unsigned node = (unsigned)site.owner;

    cluster_crash(site.cluster, node, ROUND_MS / 2);
    site_sicken(&site, node, EXITS);
    site_expect(&site, ROUND_MS, 3L * LIMIT_MS, 1);
    site_end(&site);
}

static void the_vip_does_not_wait_for_a_backup_whose_guard_hangs(struct report *report)
{
    struct site site = site_new(report, true, 2);
    struct process *guard = &site.cluster->machines[site.owner == N1 ? N2 : N1].guard_process;

    process_stop(guard, true);
    cluster_break(site.cluster, (unsigned)site.owner, "proxy");
    site_expect(&site, 2L * LIMIT_MS, LIMIT_MS / 2, 0);
    process_stop(guard, false);
    site_expect(&site, 2L * LIMIT_MS, 0, 0);
    site_end(&site);
}

static const struct story stories[] = {
    STORY(any_sickness_after_any_history),
    STORY(a_refresh_never_ends_the_monitoring),
    STORY(a_sick_backup_moves_nothing),
    STORY(a_preferred_proxy_that_keeps_failing_does_not_call_the_vip_back),
    STORY(a_recent_relapse_does_not_keep_a_service_down),
    STORY(a_service_returns_to_a_node_where_it_failed_long_ago),
    STORY(a_restart_that_hangs_leads_to_a_node_with_an_old_failure),
    STORY(a_slow_restart_of_a_neighbour_does_not_hold_the_vip),
    STORY(a_check_that_fails_everywhere_moves_a_neighbour_once),
    STORY(an_old_failure_of_a_service_does_not_keep_the_vip_with_a_sick_proxy),
    STORY(a_check_that_passes_first_on_the_backup_moves_nothing),
    STORY(servers_that_come_up_first_for_the_backup_move_nothing),
    STORY(the_vip_leaves_a_dead_proxy_without_the_runner),
    STORY(the_vip_leaves_a_proxy_that_no_daemon_watches),
    STORY(the_vip_does_not_wait_for_a_backup_whose_guard_hangs),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
