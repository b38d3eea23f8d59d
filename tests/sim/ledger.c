/* ledger.c - clients that change the configuration and record the answers.
 *
 * When a change is acknowledged, it must be on the disks of a majority of the nodes or of the lock servers.
 * It must also be in every configuration that is used for decisions afterwards.  A refused change must be in
 * none. */
#include <stdio.h>
#include <string.h>

#include "arbiter/copyfile.h"
#include "proto/copy/seal.h"
#include "lib/wire.h"
#include "tests/sim/judge.h"

struct written {
    char id[24];
    enum { WRITTEN_UNKNOWN, WRITTEN_DONE, WRITTEN_REFUSED } outcome;
    uint64_t generation; /* in which it was acknowledged */
};

void ledger_write(struct machine *machine)
{
    struct cluster *cluster = machine->cluster;
    struct written written = {0};
    char request[128];

    snprintf(written.id, sizeof(written.id), "change-%04u", (unsigned)cluster->n_written);
    snprintf(request, sizeof(request),
             "<change><create into='rsc_defaults'><meta_attributes id='%s'/></create></change>", written.id);
    daemon_request(machine, LEDGER_CLIENTS + cluster->n_written, request);
    hf_grow(&cluster->ledger, &cluster->ledger_capacity, cluster->n_written + 1, sizeof(written));
    cluster->ledger[cluster->n_written++] = written;
}

/* A server that has lost its disk counts, because it may have had the change. */
static bool ledger_server_has(unsigned server, const struct seal_keys *keys, const char *id)
{
    HF_CLEANUP(hf_freep) char *folder = hf_asprintf("%u", server);
    HF_CLEANUP(hf_buf_free) struct hf_buf parts = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf opened = {0};
    struct copyfile *file;
    struct hf_reader reader;
    bool blank;

    if (copyfile_open(folder, SIM_CLUSTER_NAME, &file) != NULL || copyfile_read(file, &parts) != NULL)
        abort();
    blank = copyfile_blank(file);
    copyfile_close(file);
    reader = hf_reader(parts.data, parts.length);
    for (uint32_t count = hf_get_u32(&reader); count > 0; count--) {
        size_t length;
        const void *sealed = hf_get_bytes(&reader, &length);
        uint64_t term;

        seal_open(keys, sealed, length, &term, &opened);
    }
    return blank || memmem(hf_buf_text(&opened), opened.length, id, strlen(id)) != NULL;
}

static void ledger_check_disks(struct machine *machine, const char *id)
{
    struct cluster *cluster = machine->cluster;
    unsigned nodes = 0, servers = 0;
    struct seal_keys keys;

    for (unsigned i = 0; i < cluster->options.nodes; i++)
        nodes += world_disk_has(cluster->world, i, id);
    if (nodes > cluster->options.nodes / 2)
        return;
    hf_error_free(seal_keys_parse(machine->copy_keys, &keys));
    for (unsigned i = 0; i < sim_lock_servers(machine); i++)
        servers += ledger_server_has(i, &keys, id);
    if (servers <= cluster->n_servers / 2)
        judge_fail(cluster, "acknowledged is on most disks",
                   "%s acknowledges %s, which %u of %u nodes and %u of %u lock servers have", machine->name,
                   id, nodes, cluster->options.nodes, servers, cluster->n_servers);
}

void ledger_answer(struct machine *machine, uint64_t client, enum hf_error_kind answer)
{
    struct written *written = &machine->cluster->ledger[client - LEDGER_CLIENTS];

    machine_log(machine, "%s: %s", written->id, hf_error_kind_name(answer));
    if (answer == HF_TIMED_OUT)
        return;
    written->outcome = answer == HF_OK ? WRITTEN_DONE : WRITTEN_REFUSED;
    written->generation = cib_replica_generation(node_replica(daemon_node(machine)));
    if (answer == HF_OK)
        ledger_check_disks(machine, written->id);
}

void ledger_check(struct machine *machine, bool at_rest)
{
    struct cluster *cluster = machine->cluster;
    const struct cib_replica *replica = node_replica(daemon_node(machine));

    for (size_t i = 0; i < cluster->n_written; i++) {
        const struct written *written = &cluster->ledger[i];
        bool there = cib_document_find(cib_replica_document(replica), written->id) != NULL;

        if (written->outcome == WRITTEN_DONE && !there &&
            (at_rest || written->generation < cib_replica_generation(replica)))
            judge_fail(cluster, "nothing acknowledged is lost", "%s goes on without %s", machine->name,
                       written->id);
        if (written->outcome == WRITTEN_REFUSED && there)
            judge_fail(cluster, "nothing refused is done", "%s has %s", machine->name, written->id);
    }
}

unsigned ledger_acknowledged(const struct cluster *cluster)
{
    unsigned count = 0;

    for (size_t i = 0; i < cluster->n_written; i++)
        count += cluster->ledger[i].outcome == WRITTEN_DONE;
    return count;
}
