/* test_database_rules.c - tables of situations for the rules that protect a database's commits. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "agents/database/history.h"
#include "agents/database/rules.h"
#include "lib/alloc.h"

#define EXPECT(name, actual, expected)                                                                       \
    do {                                                                                                     \
        if ((int)(actual) != (int)(expected))                                                                \
            fail_msg("%s: got %d, expected %d", (name), (int)(actual), (int)(expected));                     \
    } while (0)

static void test_proof(void **state)
{
    static const struct {
        const char *name;
        struct proof_evidence evidence; /* record, database, files, position, sealed */
        enum proof expected;
    } cases[] = {
        {"untouched", {true, true, true, true, false}, PROOF_VALID},
        {"never seen", {false, true, true, true, false}, PROOF_NO_RECORD},
        {"initialized again", {true, false, false, false, true}, PROOF_OTHER_DATABASE},
        {"rolled back in place", {true, true, true, false, true}, PROOF_ROLLED_BACK},
        {"restored", {true, true, false, false, true}, PROOF_ROLLED_BACK},
        {"replaced after a crash", {true, true, false, true, false}, PROOF_REPLACED},
        {"moved to another disk after a stop", {true, true, false, true, true}, PROOF_VALID},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        EXPECT(cases[i].name, rules_prove(&cases[i].evidence), cases[i].expected);
}

#define STANDBY .kind = DATA_STANDBY, .recorded = DATA_STANDBY
#define PRIMARY .kind = DATA_PRIMARY, .recorded = DATA_PRIMARY
#define PROMOTED_BY_HAND .kind = DATA_PRIMARY, .recorded = DATA_STANDBY
#define FIRST .kind = DATA_PRIMARY, .is_first = true
#define INTACT .proof = PROOF_VALID, .has_floor = true
#define GRANTED STANDBY, INTACT, .is_granted = true
#define ANSWERS .is_present = true, .is_same_database = true
#define RELIABLE ANSWERS, .proof = PROOF_VALID

struct promotion_case {
    const char *name;
    struct candidate candidate;
    struct testimony witness;
    enum promotion expected;
};

static void expect_promotions(const struct promotion_case *cases, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct candidate candidate = cases[i].candidate;

        candidate.witnesses = &cases[i].witness;
        candidate.witness_count = 1;
        EXPECT(cases[i].name, rules_promote(&candidate, &(size_t){0}), cases[i].expected);
    }
}

static void test_promotion_of_standby(void **state)
{
    static const struct promotion_case cases[] = {
        {"a failover", {GRANTED}, {0}, PROMOTION_ALLOWED},
        {"an asynchronous standby", {STANDBY, INTACT}, {0}, PROMOTION_NOT_GRANTED},
        {"a restored standby",
         {STANDBY, .proof = PROOF_ROLLED_BACK, .is_granted = true, .has_floor = true},
         {0},
         PROMOTION_UNPROVEN},
        {"a machine that was rolled back",
         {STANDBY, .proof = PROOF_VALID, .is_granted = true},
         {0},
         PROMOTION_BELOW_FLOOR},
        {"a restarted standby yields",
         {GRANTED},
         {RELIABLE, PRIMARY, .has_more = true},
         PROMOTION_OTHER_HAS_MORE},
        {"a running standby ignores an unacknowledged tail",
         {GRANTED, .has_streamed = true},
         {RELIABLE, PRIMARY, .has_more = true},
         PROMOTION_ALLOWED},
        {"a clone has confirmed commits",
         {GRANTED, .has_streamed = true},
         {RELIABLE, PRIMARY, .has_more_acknowledged = true},
         PROMOTION_OTHER_HAS_MORE},
        {"the primary was restored",
         {GRANTED},
         {ANSWERS, PRIMARY, .proof = PROOF_ROLLED_BACK, .has_more = true},
         PROMOTION_ALLOWED},
        {"the primary was recovered to a point in time",
         {GRANTED},
         {ANSWERS, PRIMARY, .proof = PROOF_ROLLED_BACK, .was_promoted = true},
         PROMOTION_OTHER_PROMOTED},
        {"an abandoned primary",
         {GRANTED},
         {RELIABLE, PRIMARY, .is_obsolete = true, .has_more_acknowledged = true},
         PROMOTION_ALLOWED},
        {"an asynchronous standby is ahead",
         {GRANTED},
         {RELIABLE, STANDBY, .has_more = true},
         PROMOTION_ALLOWED},
        {"it is ahead of a standby that may have been rolled back",
         {GRANTED, .has_rebooted = true},
         {RELIABLE, STANDBY, .has_more = true},
         PROMOTION_STANDBY_HAS_MORE},
    };

    expect_promotions(cases, HF_ARRAY_LENGTH(cases));
}

static void test_promotion_of_primary(void **state)
{
    static const struct promotion_case cases[] = {
        {"the standby was promoted by hand before the failure",
         {PRIMARY, INTACT},
         {RELIABLE, PROMOTED_BY_HAND, .is_successor = true, .was_promoted = true, .has_more = true,
          .has_branched_off = true},
         PROMOTION_ALLOWED},
        {"it has acknowledged commits",
         {PRIMARY, INTACT},
         {RELIABLE, PROMOTED_BY_HAND, .is_successor = true, .was_promoted = true, .has_more = true,
          .has_branched_off = true, .has_more_acknowledged = true},
         PROMOTION_OTHER_PROMOTED},
        {"it was promoted by hand after the failure",
         {PRIMARY, INTACT},
         {RELIABLE, PROMOTED_BY_HAND, .is_successor = true, .was_promoted = true, .has_more = true},
         PROMOTION_OTHER_PROMOTED},
        {"an absent standby has not had the lock",
         {PRIMARY, INTACT, .was_last_owner = true},
         {.is_successor = true},
         PROMOTION_ALLOWED},
        {"someone runs its server as a primary",
         {PRIMARY, INTACT, .was_last_owner = true},
         {.is_successor = true, .was_promoted = true},
         PROMOTION_OTHER_ABSENT},
        {"the only copy", {PRIMARY, INTACT}, {0}, PROMOTION_ALLOWED},
        {"the only copy was restored",
         {PRIMARY, .proof = PROOF_REPLACED, .has_floor = true},
         {0},
         PROMOTION_UNPROVEN},
        {"its machine was rolled back",
         {PRIMARY, INTACT},
         {RELIABLE, STANDBY, .has_more = true},
         PROMOTION_OTHER_HAS_MORE},
        {"the successor is absent", {PRIMARY, INTACT}, {.is_successor = true}, PROMOTION_OTHER_ABSENT},
        {"the successor is a standby",
         {PRIMARY, INTACT},
         {RELIABLE, STANDBY, .is_successor = true},
         PROMOTION_ALLOWED},
        {"the successor was restored",
         {PRIMARY, INTACT},
         {ANSWERS, STANDBY, .proof = PROOF_ROLLED_BACK, .is_successor = true},
         PROMOTION_ALLOWED},
        {"the successor took over",
         {PRIMARY, INTACT},
         {RELIABLE, PRIMARY, .is_successor = true, .was_promoted = true},
         PROMOTION_OTHER_PROMOTED},
        {"the successor took over and lost its disk",
         {PRIMARY, INTACT},
         {.is_present = true, .recorded = DATA_PRIMARY, .proof = PROOF_OTHER_DATABASE, .is_successor = true},
         PROMOTION_OTHER_PROMOTED},
        {"another node was promoted by hand",
         {PRIMARY, INTACT},
         {RELIABLE, PROMOTED_BY_HAND, .was_promoted = true},
         PROMOTION_ALLOWED},
    };

    expect_promotions(cases, HF_ARRAY_LENGTH(cases));
}

static void test_promotion_of_newcomer(void **state)
{
    static const struct promotion_case cases[] = {
        {"the standby was installed again",
         {PRIMARY, INTACT, .owns_floor = true},
         {.is_present = true, .is_successor = true},
         PROMOTION_ALLOWED},
        {"the next primary was installed again",
         {PRIMARY, INTACT},
         {.is_present = true, .is_successor = true},
         PROMOTION_OTHER_PROMOTED},
        {"the first primary", {FIRST}, {.is_present = true}, PROMOTION_ALLOWED},
        {"a node may have the real data", {FIRST}, {0}, PROMOTION_OTHER_ABSENT},
        {"two unknown databases",
         {FIRST},
         {.is_present = true, .kind = DATA_PRIMARY},
         PROMOTION_OTHER_DATABASE},
        {"a former primary under a new id", {PRIMARY, INTACT, .is_first = true}, {0}, PROMOTION_OTHER_ABSENT},
        {"an existing pair", {FIRST}, {ANSWERS, .kind = DATA_STANDBY}, PROMOTION_ALLOWED},
        {"the older of two copies",
         {FIRST},
         {ANSWERS, .kind = DATA_PRIMARY, .has_more = true},
         PROMOTION_OTHER_HAS_MORE},
        {"a reinstalled node",
         {.kind = DATA_PRIMARY, .has_floor = true},
         {.is_present = true},
         PROMOTION_UNPROVEN},
        {"a switchover by hand", {PROMOTED_BY_HAND, INTACT}, {RELIABLE, PRIMARY}, PROMOTION_ALLOWED},
        {"a promotion by hand beside a primary",
         {PROMOTED_BY_HAND, INTACT, .is_granted = true},
         {RELIABLE, PRIMARY, .has_more = true},
         PROMOTION_OTHER_HAS_MORE},
    };

    expect_promotions(cases, HF_ARRAY_LENGTH(cases));
}

static void test_forced_promotion(void **state)
{
    static const struct promotion_case cases[] = {
        {"force", {STANDBY, .is_forced = true}, {RELIABLE, PRIMARY, .has_more = true}, PROMOTION_ALLOWED},
        {"force on another node", {GRANTED}, {.is_forced = true}, PROMOTION_OTHER_FORCED},
        {"force without data", {.is_forced = true}, {0}, PROMOTION_NO_DATABASE},
        {"force on an unrecovered backup",
         {.kind = DATA_BACKUP, .is_forced = true},
         {0},
         PROMOTION_UNRECOVERED},
    };

    expect_promotions(cases, HF_ARRAY_LENGTH(cases));
}

#define RELATED .kind = DATA_PRIMARY, .is_same_database = true, .shares_log = true
#define DIVERGED RELATED, .proof = PROOF_VALID, .has_diverged = true

static void test_rejoin(void **state)
{
    static const struct {
        const char *name;
        struct follower follower;
        enum rejoin expected;
    } cases[] = {
        {"an empty directory", {.kind = DATA_NONE}, REJOIN_COPY},
        {"an interrupted rewind", {.kind = DATA_UNFINISHED}, REJOIN_COPY},
        {"other files", {.kind = DATA_FOREIGN}, REJOIN_FOREIGN},
        {"another database", {.kind = DATA_PRIMARY}, REJOIN_OTHER_DATABASE},
        {"another log on the same timeline",
         {.kind = DATA_STANDBY, .is_same_database = true, .can_catch_up = true},
         REJOIN_HAS_COMMITS},
        {"a restored backup", {RELATED, .can_catch_up = true}, REJOIN_FOLLOW},
        {"a long absence", {RELATED}, REJOIN_COPY},
        {"an unacknowledged tail", {DIVERGED, .has_own_commits = true, .can_catch_up = true}, REJOIN_REWIND},
        {"a sole primary without commits",
         {DIVERGED, .has_acknowledged = true, .can_catch_up = true},
         REJOIN_REWIND},
        {"acknowledged commits",
         {DIVERGED, .has_own_commits = true, .has_acknowledged = true},
         REJOIN_HAS_COMMITS},
        {"a forced promotion",
         {DIVERGED, .has_own_commits = true, .predates_force = true, .can_catch_up = true},
         REJOIN_HAS_COMMITS},
        {"a recovery to a point in time",
         {RELATED, .has_diverged = true, .can_catch_up = true},
         REJOIN_UNPROVEN},
        {"a rewind that could not catch up", {DIVERGED}, REJOIN_COPY},
        {"a rewind that keeps failing", {DIVERGED, .can_catch_up = true, .cannot_rewind = true}, REJOIN_COPY},
        {"a new copy that fell behind", {RELATED, .futile_copies = 1}, REJOIN_COPY},
        {"new copies that keep falling behind", {RELATED, .futile_copies = 2}, REJOIN_FUTILE},
        {"a directory that was emptied after them", {.kind = DATA_NONE, .futile_copies = 2}, REJOIN_COPY},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        EXPECT(cases[i].name, rules_rejoin(&cases[i].follower), cases[i].expected);
}

#define WORKS .is_connected = true, .keeps_up = true

static void test_choice(void **state)
{
    static const struct {
        const char *name;
        struct replica replicas[2];
        bool is_patient;
        int expected;
    } cases[] = {
        {"the first in the list", {{WORKS}, {WORKS, .is_successor = true}}, false, 0},
        {"the target of a switchover", {{WORKS}, {WORKS, .is_preferred = true}}, false, 1},
        {"the first has just rebooted", {{WORKS, .is_held_back = true}, {WORKS}}, false, 1},
        {"the only one has just rebooted", {{WORKS, .is_held_back = true}}, false, 0},
        {"a name conflict", {{WORKS, .is_suspect = true}, {WORKS}}, false, 1},
        {"a stalled standby", {{.is_connected = true, .is_successor = true}}, false, REPLICA_NONE},
        {"strict mode waits", {{0}, {.is_successor = true}}, true, 1},
        {"strict mode changes over", {{.is_successor = true}, {WORKS}}, true, 1},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        EXPECT(cases[i].name, rules_choose_replica(cases[i].replicas, 2, cases[i].is_patient),
               cases[i].expected);
}

static void test_history(void **state)
{
    struct timeline line[] = {{1, 0}, {2, 100}, {4, 300}}, twin[] = {{1, 0}, {2, 150}};
    const struct history all = {line, 3}, earlier = {line, 2}, same_number = {twin, 2};
    const struct mark mark = {UINT64_MAX, UINT32_MAX, UINT64_MAX, UINT32_MAX};

    assert_int_equal(history_timeline_at(&all, 99), 1);
    assert_int_equal(history_timeline_at(&all, 100), 2);
    assert_int_equal(history_current(&all), 4);
    assert_true(history_fork(&all, &all) == HISTORY_OPEN_END);
    assert_int_equal(history_fork(&earlier, &all), 300);
    assert_int_equal(history_fork(&same_number, &earlier), 100);
    assert_int_equal(mark_parse(MARK_FORMAT(mark)).checksum, mark.checksum);
    assert_int_equal(mark_parse("1:2:3").timeline, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_proof),
                                       cmocka_unit_test(test_promotion_of_standby),
                                       cmocka_unit_test(test_promotion_of_primary),
                                       cmocka_unit_test(test_promotion_of_newcomer),
                                       cmocka_unit_test(test_forced_promotion),
                                       cmocka_unit_test(test_rejoin),
                                       cmocka_unit_test(test_choice),
                                       cmocka_unit_test(test_history)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
