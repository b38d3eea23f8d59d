/* story.h - resources, expectations and options shared by the programs that test whole clusters.
 *
 *     PROGRAM [--story NAME] [--print]
 *
 * Each scenario creates a cluster (cluster.h), acts on it and checks the result. */
#ifndef SIM_STORY_H
#define SIM_STORY_H

#include "tests/sim/cluster.h"

struct report {
    unsigned passed, failed;
    const char *story;
    bool bad, print;
};

struct story {
    const char *name;
    void (*tell)(struct report *report);
};
/* clang-format off */
#define STORY(name) {#name, name}
/* clang-format on */

/* A resource that is monitored every 100 ms. */
#define STORY_PRIMITIVE(id)                                                                                  \
    "<primitive id='" id "' class='ocf' provider='heartbeat' type='Dummy'><operations>"                      \
    "<op id='" id "-m' name='monitor' interval='100ms' timeout='20s'/></operations></primitive>"
/* The beginning of a <change> that turns fencing on or off. */
#define STORY_BEGIN(fencing)                                                                                 \
    "<change><create into='crm_config'><cluster_property_set id='options'>"                                  \
    "<nvpair id='o1' name='stonith-enabled' value='" fencing "'/></cluster_property_set></create>"
#define STORY_RESOURCE(xml) "<create into='resources'>" xml "</create>"
/* A VIP named "vip" that any node may own. */
#define STORY_VIP                                                                                            \
    STORY_RESOURCE("<clone id='vip-clone'><meta_attributes id='vm'>"                                         \
                   "<nvpair id='vm1' name='promotable' value='true'/></meta_attributes>"                     \
                   "<primitive id='vip' class='ocf' provider='holdfast' type='VIP'/></clone>")               \
    "<create into='constraints'><rsc_location id='may' rsc='vip-clone'>"                                     \
    "<rule id='may-rule' role='Promoted' score='10'>"                                                        \
    "<expression id='may-e' attribute='#uname' operation='defined'/></rule></rsc_location></create>"
/* A device that fences n1 to n5. */
#define STORY_FENCING                                                                                        \
    STORY_RESOURCE("<primitive id='power' class='stonith' type='fence_sim'><instance_attributes id='pi'>"    \
                   "<nvpair id='p1' name='pcmk_host_list' value='n1 n2 n3 n4 n5'/></instance_attributes>"    \
                   "</primitive>")

void expect(struct report *report, bool holds, const char *what);
/* Expects the cluster to settle without having violated an invariant. */
void expect_settled(struct report *report, struct cluster *cluster);
/* A client's request to node, which must be answered with success. */
void expect_done(struct report *report, struct cluster *cluster, unsigned node, const char *request);
/* main() of such a program; the list ends with a NULL name. */
int story_main(const struct story *stories, int argc, char **argv);
/* The same, but each story runs twice: with *variant false, and with it true. */
int story_main_twice(const struct story *stories, bool *variant, int argc, char **argv);
/* main() of PROGRAM [RUNS [FIRST-SEED]].  run() adds its result to the totals.  Without arguments, the seeds
 * in found run too; that list ends with 0, or is NULL. */
int story_main_seeded(void (*run)(uint64_t seed, struct report *totals), int64_t runs, const uint64_t *found,
                      int argc, char **argv);

#endif
