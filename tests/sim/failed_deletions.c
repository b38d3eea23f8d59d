/* failed_deletions.c - a resource whose stop fails keeps what it depends on, whichever of them are deleted.
 */
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { FOREVER_MS = 3600000, WATCH_MS = 90000, SLOW_STOP_MS = 35000 };

#define PART(id, type, stop_timeout)                                                                         \
    "<primitive id='" id "' class='ocf' provider='heartbeat' type='" type "'><operations>"                   \
    "<op id='" id "-stop' name='stop' interval='0' timeout='" stop_timeout "'/></operations></primitive>"
#define STACK(volume, fs, db)                                                                                \
    "<create into='resources'><group id='g'>" PART(volume, "Volume", "20s") PART(fs, "Mount", "20s")         \
        PART(db, "Database", "45s") "</group></create>"                                                      \
                                    "<create into='constraints'>"                                            \
                                    "<rsc_location id='g-at' rsc='g' node='n2' score='100'/></create>"
#define ERASE "<delete id='g-at'/><delete id='g'/>"
#define REPLACE(volume, fs, db) "<change>" ERASE STACK(volume, fs, db) "</change>"

static struct cluster *make(struct report *report, int64_t stop_ms)
{
    struct cluster *cluster = cluster_new(&(struct cluster_options){
        .nodes = 2,
        .seed = 1,
        .configuration = STORY_BEGIN("false") STACK("volume", "fs", "db") "</change>",
        .locks = true,
        .token_ms = TOKEN_MS,
        .print = report->print});

    expect_settled(report, cluster);
    expect(report, cluster_where(cluster, "db") == N2, "the group runs");
    cluster_slow(cluster, N2, "db", "stop", stop_ms);
    return cluster;
}

static void expect_all_kept(struct report *report, struct cluster *cluster)
{
    cluster_elapse(cluster, WATCH_MS);
    expect(report, cluster_where(cluster, "db") == N2, "the database has not stopped");
    expect(report, cluster_where(cluster, "fs") == N2, "its file system stays");
    expect(report, cluster_where(cluster, "volume") == N2, "so does the volume beneath that");
    expect(report, cluster_where(cluster, "fs2") == -1 && cluster_where(cluster, "volume2") == -1,
           "their replacements wait");
}

static void expect_recovery(struct report *report, struct cluster *cluster, const char *top)
{
    cluster_slow(cluster, N2, "db", "stop", 0);
    expect_done(report, cluster, N2, "<cleanup/>");
    cluster_elapse(cluster, WATCH_MS);
    expect(report, cluster_where(cluster, "fs") == -1, "the old file system stops after the database");
    expect(report, cluster_where(cluster, top) == N2, "the new group runs");
    cluster_free(cluster);
}

static void all_are_renamed_at_once(struct report *report)
{
    struct cluster *cluster = make(report, FOREVER_MS);

    expect_done(report, cluster, N1, REPLACE("volume2", "fs2", "db2"));
    expect_all_kept(report, cluster);
    expect_done(report, cluster, N1, "<cleanup refresh='true'/>");
    expect_all_kept(report, cluster);
    cluster_runner(cluster, N2);
    expect_all_kept(report, cluster);
    expect_recovery(report, cluster, "db2");
}

static void they_are_renamed_from_the_top(struct report *report)
{
    struct cluster *cluster = make(report, FOREVER_MS);

    expect_done(report, cluster, N1, REPLACE("volume", "fs", "db2"));
    expect_all_kept(report, cluster);
    expect_done(report, cluster, N1, REPLACE("volume", "fs2", "db2"));
    expect_all_kept(report, cluster);
    expect_recovery(report, cluster, "db2");
}

static void only_the_dependencies_are_renamed(struct report *report)
{
    struct cluster *cluster = make(report, FOREVER_MS);

    expect_done(report, cluster, N1, REPLACE("volume2", "fs2", "db"));
    expect_all_kept(report, cluster);
    expect_recovery(report, cluster, "db");
}

static void the_stop_timeout_survives_a_restart_of_the_runner(struct report *report)
{
    struct cluster *cluster = make(report, SLOW_STOP_MS);

    expect_done(report, cluster, N1, "<change>" ERASE "</change>");
    cluster_elapse(cluster, 2000);
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, WATCH_MS);
    expect(report, cluster_where(cluster, "db") == -1, "the database has had the time to stop");
    expect(report, cluster_where(cluster, "volume") == -1, "the rest has followed");
    cluster_free(cluster);
}

/* No daemon remembers the configured order, and the probe of the volume ends last. */
static void the_order_survives_a_restart_of_all_daemons(struct report *report)
{
    struct cluster *cluster = make(report, 0);
    bool is_in_order = true;

    cluster_slow(cluster, N2, "volume", "monitor", 600);
    cluster_kill(cluster, N2, WATCH_MS);
    cluster_elapse(cluster, WATCH_MS / 2);
    expect_done(report, cluster, N1, REPLACE("volume2", "fs2", "db2"));
    cluster_kill(cluster, N1, 1000);
    for (int ms = 0; ms < WATCH_MS; ms++) {
        cluster_elapse(cluster, 1);
        is_in_order =
            is_in_order && (cluster_where(cluster, "volume") == N2 || cluster_where(cluster, "db") == -1);
    }
    expect(report, is_in_order, "the volume stays until the database has stopped");
    expect(report, cluster_where(cluster, "db2") != -1, "the new group runs");
    cluster_free(cluster);
}

/* The probe of the new resource does not see what the old one has left. */
static void it_is_renamed_during_its_probe(struct report *report)
{
    struct cluster *cluster = make(report, 0);

    cluster_slow(cluster, N2, "volume", "monitor", 15000);
    cluster_runner(cluster, N2);
    cluster_elapse(cluster, 3000);
    expect_done(report, cluster, N1,
                "<change>" ERASE STORY_RESOURCE(PART("volume2", "Volume", "20s")) "</change>");
    cluster_elapse(cluster, 8000);
    expect(report, cluster_where(cluster, "volume") == N2, "the old volume is still active");
    expect(report, cluster_where(cluster, "volume2") == -1, "the new one waits");
    cluster_elapse(cluster, WATCH_MS);
    expect(report, cluster_where(cluster, "volume") == -1, "the old volume stops after its probe");
    expect(report, cluster_where(cluster, "volume2") != -1, "the new one starts");
    cluster_free(cluster);
}

int main(int argc, char **argv)
{
    static const struct story stories[] = {
        STORY(all_are_renamed_at_once),
        STORY(they_are_renamed_from_the_top),
        STORY(only_the_dependencies_are_renamed),
        STORY(the_stop_timeout_survives_a_restart_of_the_runner),
        STORY(the_order_survives_a_restart_of_all_daemons),
        STORY(it_is_renamed_during_its_probe),
        {NULL, NULL},
    };

    return story_main(stories, argc, argv);
}
