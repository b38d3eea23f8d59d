/* lockfiles.c - the files in which a simulated holdfastd finds its lock servers: guard.conf, and
 * daemon/holdfastd/lockfiles.h with the thread that works on them. */
#include "daemon/holdfastd/lockfiles.h"

#include <sys/stat.h>
#include <unistd.h>

#include "proto/conf/guard_conf.h"
#include "lib/worker.h"
#include "tests/sim/machine.h"
#include "tests/sim/system.h"

#define ERRAND_MOST (60 * SIM_MS)

unsigned sim_lock_servers(const struct machine *machine)
{
    return machine->cluster->options.locks || machine->arranged != NULL ? machine->cluster->n_servers : 0;
}

/* --- guard.conf, which always exists --- */

SIM_WRAP(int, access, const char *path, int mode)
{
    return 0;
}

SIM_WRAP(int, stat, const char *path, struct stat *status)
{
    *status = (struct stat){0};
    return 0;
}

SIM_WRAP(struct hf_error *, guard_config_read, const char *path, struct guard_config *config)
{
    const struct machine *machine = system_machine();
    const struct cluster_options *options = &machine->cluster->options;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    hf_buf_printf(&text, "[guard]\ncluster = " SIM_CLUSTER_NAME "\nnode = %s\nlease = %ums\n", machine->name,
                  machine->lease_ms);
    for (unsigned i = 0; i < sim_lock_servers(machine); i++)
        hf_buf_printf(&text, "%sserver = 192.0.2.%u\n", i == 0 ? "key = /lock.key\n" : "", i + 1);
    if (!options->locks && !options->arranges)
        hf_buf_puts(&text, "right = quorum\n");
    if (options->drain_ms > 0)
        hf_buf_printf(&text, "drain = %ums\n", options->drain_ms);
    if (options->watchdog_ms > 0)
        hf_buf_printf(&text, "watchdog = /watchdog\nwatchdog-timeout = %ums\n", options->watchdog_ms);
    config->is_arranged = machine->arranged != NULL;
    return guard_config_parse(text.data, path, config);
}

/* --- the servers that the nodes arrange --- */

char *lockfiles_make(const char *cluster, const char *key_file, char *const *addresses, unsigned count)
{
    return hf_asprintf("%u servers, and key %d", count, (int)machine_random(system_machine(), INT32_MAX));
}

char *lockfiles_load(void)
{
    return hf_strdup(system_machine()->arranged == NULL ? "" : system_machine()->arranged);
}

struct hf_error *lockfiles_keep(const char *text)
{
    lockfiles_forget();
    system_machine()->arranged = hf_strdup(text);
    return NULL;
}

void lockfiles_forget(void)
{
    free(HF_STEAL(system_machine()->arranged));
}

char *lockfiles_try(char *const *addresses, unsigned count)
{
    const struct machine *machine = system_machine();

    for (unsigned i = 0; i < count; i++)
        if (machine->cluster->machines[i].server == NULL || machine->cluster->cables[machine->number][i].cut)
            return hf_strdup(addresses[i]);
    return NULL;
}

bool lockfiles_served(const char *text)
{
    return system_machine()->has_key;
}

struct hf_error *lockfiles_serve(const char *text, bool is_new, uint64_t term)
{
    sim_server_introduce(system_machine(), is_new, term);
    return NULL;
}

/* --- the thread --- */

struct hf_worker {
    struct machine *machine;
    const struct hf_worker_hooks *hooks;
    void *context;
    struct hf_job *jobs;
};

static void lockfiles_work(void *context, const void *bytes, size_t length)
{
    struct hf_worker *worker = context;
    struct hf_job *job = worker->jobs;

    worker->jobs = job->next;
    system_enter(worker->machine);
    worker->hooks->run(worker->context, job);
    worker->hooks->done(worker->context, job);
    worker->hooks->free(job);
}

SIM_WRAP(struct hf_worker *, hf_worker_start, qb_loop_t *loop, enum qb_loop_priority priority,
         const struct hf_worker_hooks *hooks, void *context)
{
    return hf_memdup(&(struct hf_worker){system_machine(), hooks, context, NULL}, sizeof(struct hf_worker));
}

SIM_WRAP(void, hf_worker_add, struct hf_worker *worker, struct hf_job *job)
{
    struct machine *machine = worker->machine;
    struct hf_job **end = &worker->jobs;

    while (*end != NULL)
        end = &(*end)->next;
    job->next = NULL;
    *end = job;
    process_post(world_place(machine->cluster->world, machine->number), machine_random(machine, ERRAND_MOST),
                 lockfiles_work, worker, NULL, 0);
}

/* A simulated daemon ends as if it were killed. */
SIM_WRAP(void, hf_worker_stop, struct hf_worker *worker, bool finish)
{
    for (struct hf_job *job; (job = worker->jobs) != NULL; worker->hooks->free(job))
        worker->jobs = job->next;
    free(worker);
}
