/* witness.c - see witness.h. */
#include "agents/postgres/witness.h"

#include <inttypes.h>
#include <stdlib.h>

#include "agents/postgres/waiver.h"
#include "agents/postgres/disks.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/peer.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/server.h"

void witness_testify(const struct cluster *cluster, struct hf_buf *answer)
{
    const struct instance *pg = cluster->pg;
    struct copy copy = copy_inspect(pg);

    if (copy.kind == DATA_STANDBY && server_is(pg, "ready")) {
        HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);
        struct replay replay;

        if (replay_read(&sql, &replay) && replay.upstream != NULL && replay.has_own_name)
            database_answer_put(answer, "upstream", "%s", replay.upstream->name);
        if (sql.connection != NULL && !server_refuses_clients(&sql) && disks_describe_shortage(pg) == NULL)
            database_answer_put(answer, "can-serve", "1");
    }
    database_answer_put(answer, "recorded", "%d", copy.record.kind);
    database_answer_put(answer, "recorded-system", "%" PRIu64,
                        copy.proof == PROOF_VALID ? copy.wal.control.system : copy.record.system);
    database_answer_put(answer, "proof", "%d", copy.proof);
    database_answer_put(answer, "timeline", "%" PRIu32, history_current(&copy.wal.history));
    if (copy.wal.history.count > 0)
        database_answer_put(answer, "fork", "%" PRIu64,
                            copy.wal.history.at[copy.wal.history.count - 1].begin);
    database_answer_put(answer, "last", "%s", MARK_FORMAT(copy_last(&copy)));
    database_answer_put(answer, "reached", "%s", MARK_FORMAT(copy.record.reached));
    database_answer_put(answer, "acknowledged", "%s", MARK_FORMAT(copy_acknowledged(pg, &copy)));
    database_answer_put(answer, "has-floor", "%d", cluster_floors_are_in(cluster, &copy.wal));
    database_answer_put(answer, "waived", "%d", waiver_exists(pg));
    database_answer_put(answer, "promoted", "%d", note_exists(pg, NOTE_PROMOTED));
    database_answer_put(answer, "streamed", "%d", server_is_noted(pg, NOTE_STREAMED));
    database_answer_put(answer, "kind", "%d", copy.kind);
}

static const char *witness_text(const struct instance *pg, const char *answer, const char *key)
{
    return instance_keep(pg, database_answer_get(answer, key));
}

static uint64_t witness_number(const struct instance *pg, const char *answer, const char *key)
{
    const char *text = witness_text(pg, answer, key);

    return text != NULL ? strtoull(text, NULL, 10) : 0;
}

static struct witness witness_parse(const struct instance *pg, const char *answer)
{
    return (struct witness){
        .is_present = witness_text(pg, answer, "kind") != NULL,
        .kind = (enum data_kind)witness_number(pg, answer, "kind"),
        .recorded = (enum data_kind)witness_number(pg, answer, "recorded"),
        .proof = (enum proof)witness_number(pg, answer, "proof"),
        .recorded_system = witness_number(pg, answer, "recorded-system"),
        .timeline = (uint32_t)witness_number(pg, answer, "timeline"),
        .fork = witness_number(pg, answer, "fork"),
        .last = mark_parse(witness_text(pg, answer, "last")),
        .reached = mark_parse(witness_text(pg, answer, "reached")),
        .acknowledged = mark_parse(witness_text(pg, answer, "acknowledged")),
        .has_floor = witness_number(pg, answer, "has-floor") != 0,
        .can_serve = witness_number(pg, answer, "can-serve") != 0,
        .has_waived = witness_number(pg, answer, "waived") != 0,
        .is_promoted = witness_number(pg, answer, "promoted") != 0,
        .has_streamed = witness_number(pg, answer, "streamed") != 0,
        .upstream = witness_text(pg, answer, "upstream"),
    };
}

static struct witness witness_ask_server(const struct instance *pg, const struct instance_node *node)
{
    struct peer peer;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = peer_describe(pg, node, &peer);
    enum data_kind kind = peer.is_primary ? DATA_PRIMARY : DATA_STANDBY;

    return (struct witness){.is_present = error == NULL,
                            .is_old = true,
                            .kind = kind,
                            .recorded = kind,
                            .proof = PROOF_VALID,
                            .recorded_system = peer.system,
                            .timeline = history_current(&peer.history),
                            .last = {peer.system, history_current(&peer.history), peer.flushed, 0},
                            .has_floor = true,
                            .is_promoted = peer.is_primary};
}

struct hf_error *witness_hear(const struct instance *pg, const char *node, int limit_ms,
                              struct witness witnesses[INSTANCE_NODES_MAX])
{
    const char *answers[INSTANCE_NODES_MAX];
    struct hf_error *error = cluster_ask(pg, false, node, "testify", limit_ms, answers);

    memset(witnesses, 0, INSTANCE_NODES_MAX * sizeof(*witnesses));
    EACH_PEER (peer, pg) {
        const char *answer = answers[peer - pg->nodes];

        if (node == NULL || same(node, peer->name))
            witnesses[peer - pg->nodes] =
                same(answer, "") ? witness_ask_server(pg, peer) : witness_parse(pg, answer);
    }
    return error;
}
