/* rules.h - the decisions that protect the commits of a database with a synchronous standby.  This module is
 * pure.
 *
 * An agent collects the evidence and carries out the verdict.  Nothing here is specific to one database
 * product. doc/internals/databases.md defines the terms grant, record, floor and witness, and explains why
 * the rules are safe. */
#ifndef HF_AGENTS_DATABASE_RULES_H
#define HF_AGENTS_DATABASE_RULES_H

#include <stdbool.h>
#include <stddef.h>

/* The values of the first two enums are sent to other nodes, so add new ones at the end. */

/* What a data directory contains. */
enum data_kind {
    DATA_NONE,
    DATA_PRIMARY,
    DATA_STANDBY,
    DATA_BACKUP,     /* a restored backup whose recovery has not finished */
    DATA_UNFINISHED, /* the agent was interrupted while it rewrote the directory */
    DATA_FOREIGN,    /* files that are no database */
};

/* Whether the directory is still the copy that the node's record describes. */
enum proof {
    PROOF_NO_RECORD,
    PROOF_VALID,
    PROOF_OTHER_DATABASE, /* or none at all */
    PROOF_REPLACED,
    PROOF_ROLLED_BACK,
};

bool data_is_database(enum data_kind kind);

struct proof_evidence {
    bool has_record;
    bool is_same_database;
    bool has_same_files;
    bool has_recorded_position;
    bool is_sealed; /* the server was stopped when the position was recorded */
};

enum proof rules_prove(const struct proof_evidence *evidence);

/* --- may this node be promoted? --- */

/* What another node has just said about its copy, compared with the candidate's. */
struct testimony {
    bool is_present;
    bool is_forced;
    bool is_successor; /* the candidate was the primary, and this node may have taken over */
    enum data_kind kind;
    enum data_kind recorded; /* DATA_NONE unless its record is about the candidate's database */
    enum proof proof;
    bool is_same_database;
    bool is_obsolete;      /* its history ends before the candidate's timeline, or it lacks the floor */
    bool was_promoted;     /* its copy or its record has a later timeline than the candidate's */
    bool has_branched_off; /* that timeline begins before the end of the candidate's log */
    bool has_more;         /* it has, or once had, log records that the candidate lacks */
    bool has_more_acknowledged;
};

struct candidate {
    enum data_kind kind, recorded;
    enum proof proof;
    bool is_granted, is_forced;
    bool is_first; /* the cluster has never had a primary */
    bool has_floor;
    bool owns_floor;     /* no later primary has stored a floor */
    bool was_last_owner; /* no other node has had the lock since this one was demoted */
    bool has_rebooted;   /* since it last streamed */
    bool has_streamed;   /* the running server has streamed from the primary, so its files cannot have been
                            restored */
    const struct testimony *witnesses;
    size_t witness_count;
};

enum promotion {
    PROMOTION_ALLOWED,
    PROMOTION_NO_DATABASE,
    PROMOTION_UNRECOVERED,
    PROMOTION_UNPROVEN,
    PROMOTION_NOT_GRANTED,
    PROMOTION_BELOW_FLOOR,
    /* The remaining verdicts are about one witness. */
    PROMOTION_OTHER_FORCED,
    PROMOTION_OTHER_ABSENT,
    PROMOTION_OTHER_PROMOTED,
    PROMOTION_OTHER_HAS_MORE,
    PROMOTION_STANDBY_HAS_MORE,
    PROMOTION_OTHER_DATABASE,
};

/* Sets *witness to the index of the witness that the verdict is about, if any. */
enum promotion rules_promote(const struct candidate *candidate, size_t *witness);
/* Whether the witness shows that a primary which someone has restarted runs on older data. */
bool rules_contradict_primary(const struct testimony *witness);

/* --- how does this node become a standby of the primary? --- */

struct follower {
    enum data_kind kind;
    enum proof proof;
    bool is_same_database;
    bool shares_log;       /* as far as it can be compared, the log before the fork is the primary's */
    bool has_diverged;     /* it has log records after the fork */
    bool has_own_commits;  /* these may include commits */
    bool has_acknowledged; /* a client may have been told of a commit after the fork */
    bool predates_force; /* an administrator has chosen a primary without proof since this copy last followed
                            one */
    bool can_catch_up;   /* the log that it needs is still available */
    bool cannot_rewind;
    int futile_copies; /* how many new copies it has made since it last caught up */
};

enum rejoin {
    REJOIN_FOLLOW,
    REJOIN_REWIND,
    REJOIN_COPY, /* the old directory is set aside */
    /* With the remaining verdicts, the directory stays as it is until an administrator decides. */
    REJOIN_FOREIGN,
    REJOIN_OTHER_DATABASE,
    REJOIN_HAS_COMMITS,
    REJOIN_UNPROVEN,
    REJOIN_FUTILE,
};

enum rejoin rules_rejoin(const struct follower *follower);

/* --- which standby do the primary's commits wait for? --- */

struct replica {
    bool is_connected;
    bool keeps_up;     /* commits would not stall if they waited for it */
    bool is_suspect;   /* the server that uses its name cannot be verified */
    bool is_held_back; /* the cluster would not promote it now */
    bool is_preferred;
    bool is_successor; /* it may have the grant */
};

enum { REPLICA_NONE = -1 };

/* Returns an index or REPLICA_NONE.  A patient primary keeps waiting for its successor if no standby can
 * replace it. */
int rules_choose_replica(const struct replica *replicas, size_t count, bool is_patient);

#endif
