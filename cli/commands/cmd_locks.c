/* cmd_locks.c - `holdfast arbiter`: the lock server of this machine; `holdfast lock-key`: the keys that nodes
 * and lock servers share. */
#include <stdlib.h>

#include "proto/lock/command.h"
#include "proto/lock/key.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"

/* --- arbiter --- */

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    return arbiter_status(argc > 1 ? argv[1] : NULL, session->json, stdout);
}

static struct hf_error *run_teach(struct session *session, int argc, char **argv)
{
    return result_add(session, arbiter_teach(NULL, argv[1], argv[2]),
                      ARBITER_TEACH_RESULT, argv[1], argv[2]);
}

static struct hf_error *run_new_cluster(struct session *session, int argc, char **argv)
{
    struct hf_error *error = command_confirm(
        session, "Warning: if cluster %s has ever had a lock, two nodes can own one lock.\nIs the cluster new?", argv[1]);

    return result_add(session, error != NULL ? error : arbiter_new_cluster(NULL, argv[1]),
                      ARBITER_NEW_RESULT, argv[1]);
}

static const struct command arbiter_commands[] = {
    {"status", "[SOCKET]", "Print this lock server's clusters, locks and refused clients", "", run_status,
     NULL, 0, COMPLETE_FILES},
    {"move", "HOST,...",
     "Replace or add the arbiter; run this on a node, and the printed command on the new arbiter",
     "192.0.2.3", run_move_arbiter, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"teach", "CLUSTER TERM",
     "Tell a lock server that has lost its disk the highest term that a cluster has reached", "shop 42",
     run_teach, NULL, 0, COMPLETE_NOTHING},
    {"new", "CLUSTER",
     "Declare that a cluster has never had a lock. Warning: if it has, two nodes can own one lock", "shop",
     run_new_cluster, NULL, 0, COMPLETE_NOTHING},
};

const struct command_area area_arbiter = {"arbiter", "The lock server on this machine", arbiter_commands,
                                          HF_ARRAY_LENGTH(arbiter_commands), NULL};

/* --- lock-key --- */

static struct hf_error *run_new_key(struct session *session, int argc, char **argv)
{
    return result_add(session, lock_key_new(argv[2], argv[1]), LOCK_KEY_NEW_RESULT, argv[2],
                      argv[1]);
}

static struct hf_error *run_add(struct session *session, int argc, char **argv)
{
    return result_add(session, lock_key_add(argv[1]), LOCK_KEY_ADD_RESULT, argv[1]);
}

static struct hf_error *run_use(struct session *session, int argc, char **argv)
{
    return result_add(session, lock_key_use(argv[1]), LOCK_KEY_USE_RESULT, argv[1]);
}

static struct hf_error *run_prune(struct session *session, int argc, char **argv)
{
    struct hf_error *error = command_confirm(session, "Permanently delete the unused keys in %s?", argv[1]);

    return result_add(session, error != NULL ? error : lock_key_prune(argv[1]),
                      LOCK_KEY_PRUNE_RESULT, argv[1]);
}

static const struct command key_commands[] = {
    {"new", "CLUSTER FILE", "Create a key file for a cluster", "shop shop.key", run_new_key, NULL, 0,
     COMPLETE_FILES},
    {"add", "FILE", "Add a key, which is accepted but not used yet", "shop.key", run_add, NULL, 0,
     COMPLETE_FILES},
    {"use", "FILE", "Start using the most recently added key", "shop.key", run_use, NULL, 0, COMPLETE_FILES},
    {"prune", "FILE", "Remove all keys except the one in use", "shop.key", run_prune, NULL, 0,
     COMPLETE_FILES},
};

const struct command_area area_lock_key = {
    "lock-key", "The key that a cluster's nodes and lock servers share", key_commands,
    HF_ARRAY_LENGTH(key_commands), NULL};
