/* waiver.c - see waiver.h. */
#include "agents/postgres/waiver.h"

#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"
#include "proto/database.h"

enum { ASK_MS = 3000 };

static const char *waiver_path(const struct instance *pg)
{
    return files_annex(pg, pg->pgdata, "grant-waived");
}

struct hf_error *waiver_give(const struct instance *pg)
{
    struct hf_error *error = files_make_directory(pg, files_parent(pg, waiver_path(pg)), 0700);

    if (error == NULL)
        error = files_write(pg, waiver_path(pg), "");
    return error == NULL && note_exists(pg, NOTE_PROMOTED) ? hf_error_new(HF_REFUSED, "it is being promoted")
                                                           : error;
}

bool waiver_obtain(const struct instance *pg, const char *node)
{
    const struct instance_node *standby = instance_find_node(pg, node);
    const char *answers[INSTANCE_NODES_MAX];

    if (standby == NULL || cluster_tenure(pg) != TENURE_HELD)
        return false;
    hf_error_free(cluster_ask(pg, true, node, "waive", ASK_MS, answers));
    return instance_keep(pg, database_answer_get(answers[standby - pg->nodes], "done")) != NULL &&
           cluster_tenure(pg) == TENURE_HELD;
}

bool waiver_exists(const struct instance *pg)
{
    return files_exist(waiver_path(pg));
}

/* The primary gives no new grant while the file exists, so the score cannot change after this look. */
void waiver_expire(const struct instance *pg)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};

    if (!waiver_exists(pg))
        return;
    cluster = cluster_read(pg);
    if (same(cluster_score(&cluster, pg->node), DATABASE_INELIGIBLE))
        unlink(waiver_path(pg));
}
