/* lock_setup.c - see lock_setup.h. */
#include "daemon/holdfastd/lock_setup.h"

#include <string.h>
#include <sys/stat.h>

#include "proto/conf/guard_conf.h"
#include "proto/guard/protocol.h"
#include "daemon/holdfastd/lockfiles.h"
#include "daemon/node/base/message.h"
#include "lib/log.h"
#include "lib/worker.h"

#define MS UINT64_C(1000000)

enum {
    LOOK_MS = 500,         /* polling interval */
    LOOKS_BETWEEN = 4,     /* polls between attempts to reach the lock servers */
    TRIES_BEFORE_WORD = 8, /* failures before a warning; a machine may be booting */
    LEAST_NODES = 3,
};

enum errand_kind { TRY, TAKE, SERVE };

struct blocking_call {
    struct hf_job head;
    enum errand_kind kind;
    char *text; /* TAKE, SERVE */
    bool is_new;
    uint64_t term;
    char *addresses[GUARD_SERVERS_MAX]; /* TRY */
    unsigned count;
    char *why; /* the error; NULL on success */
};

struct lock_setup {
    qb_loop_t *loop;
    struct guard_side *guard;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct hf_worker *worker;
    qb_loop_timer_handle timer;
    char *addresses[GUARD_SERVERS_MAX]; /* the proposed servers */
    unsigned count;
    uint32_t notice_ms;
    char *kept, *offer;
    struct stat file; /* identifies the file that kept was read from */
    bool reaches, trying, serves;
    unsigned looks, failures;
    uint8_t told; /* the flags last reported to the node */
    bool troubled;
};

/* --- what the node is told --- */

static uint8_t flags_now(const struct lock_setup *arrange)
{
    enum guard_side_right right = guard_side_right(arrange->guard);
    uint8_t flags = 0;

    if (*arrange->kept == '\0')
        return right != GUARD_SIDE_TAKES || arrange->count == 0 ? 0
               : arrange->reaches                               ? NODE_SERVERS_TAKES | NODE_SERVERS_REACHES
                                                                : NODE_SERVERS_TAKES;
    if (right == GUARD_SIDE_ARRANGED)
        flags = NODE_SERVERS_USES;
    return (uint8_t)(flags | (arrange->serves ? NODE_SERVERS_SERVES : 0));
}

static void tell(struct lock_setup *arrange, bool always)
{
    const struct node_servers known = {.kept = arrange->kept,
                                       .offer = arrange->reaches ? arrange->offer : "",
                                       .flags = flags_now(arrange),
                                       .notice_ms = arrange->notice_ms,
                                       .has_arbiter = guard_side_arbiter(arrange->guard) != NULL};
    struct node_event event = {.type = NODE_SERVERS, .servers = &known};

    if (!always && known.flags == arrange->told)
        return;
    arrange->told = known.flags;
    arrange->step(arrange->context, &event);
}

static void say_trouble(struct lock_setup *arrange, const char *unreached)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct node_event event = {.type = NODE_TROUBLE};

    arrange->failures = unreached == NULL ? 0 : arrange->failures + 1;
    if (unreached == NULL ? !arrange->troubled : arrange->troubled || arrange->failures < TRIES_BEFORE_WORD)
        return;
    arrange->troubled = unreached != NULL;
    if (unreached != NULL)
        text = hf_asprintf(
            "leases, which prevent split-brain, are not in use here until a lock server answers at %s\n"
            "hint: check that holdfast-arbiterd runs there, and that TCP port 7433 is reachable%s",
            unreached,
            guard_side_arbiter(arrange->guard) == NULL ? "" : "; a new arbiter needs 'holdfast join'");
    event.trouble.name = "lock-servers";
    event.trouble.text = text;
    arrange->step(arrange->context, &event);
}

/* --- errands --- */

static void run(void *context, struct hf_job *job)
{
    struct blocking_call *errand = (struct blocking_call *)job;
    struct hf_error *error = NULL;

    if (errand->kind == TRY)
        errand->why = lockfiles_try(errand->addresses, errand->count);
    else if (errand->kind == TAKE)
        error = lockfiles_keep(errand->text);
    else
        error = lockfiles_serve(errand->text, errand->is_new, errand->term);
    if (error != NULL)
        errand->why = hf_strdup(hf_error_text(error));
    hf_error_free(error);
}

static void done(void *context, struct hf_job *job)
{
    struct lock_setup *arrange = context;
    const struct blocking_call *errand = (struct blocking_call *)job;

    if (errand->kind == TRY) {
        arrange->trying = false;
        arrange->reaches = errand->why == NULL;
        say_trouble(arrange, *arrange->kept == '\0' ? errand->why : NULL);
    } else if (errand->why != NULL) {
        hf_error_log("%s", errand->why);
    } else if (errand->kind == TAKE) {
        free(arrange->kept);
        arrange->kept = hf_strdup(errand->text);
        /* A node that joins later takes the servers without having reached them. */
        say_trouble(arrange, NULL);
        guard_side_take_servers(arrange->guard);
    } else {
        arrange->serves = true;
    }
    tell(arrange, errand->kind == TAKE);
}

static void errand_free(struct hf_job *job)
{
    struct blocking_call *errand = (struct blocking_call *)job;

    for (unsigned i = 0; i < errand->count; i++)
        free(errand->addresses[i]);
    free(errand->text);
    free(errand->why);
    free(errand);
}

static const struct hf_worker_hooks hooks = {.run = run, .done = done, .free = errand_free};

static void try_servers(struct lock_setup *arrange)
{
    struct blocking_call *errand = hf_calloc(1, sizeof(*errand));

    errand->kind = TRY;
    errand->count = arrange->count;
    for (unsigned i = 0; i < arrange->count; i++)
        errand->addresses[i] = hf_strdup(arrange->addresses[i]);
    arrange->trying = true;
    hf_worker_add(arrange->worker, &errand->head);
}

void lock_setup_perform(struct lock_setup *arrange, const struct node_effect *effect)
{
    struct blocking_call *errand = hf_calloc(1, sizeof(*errand));

    errand->kind = effect->type == NODE_TAKE_SERVERS ? TAKE : SERVE;
    errand->text = hf_strdup(effect->bytes);
    errand->is_new = effect->level != 0;
    errand->term = effect->ticket;
    hf_worker_add(arrange->worker, &errand->head);
}

/* --- time --- */

static void look(void *data);

static void look_later(struct lock_setup *arrange)
{
    if (arrange->timer == 0 && arrange->count > 0 && guard_side_right(arrange->guard) == GUARD_SIDE_TAKES)
        qb_loop_timer_add(arrange->loop, QB_LOOP_LOW, LOOK_MS * MS, arrange, look, &arrange->timer);
}

static void look(void *data)
{
    struct lock_setup *arrange = data;

    arrange->timer = 0;
    if (guard_side_right(arrange->guard) != GUARD_SIDE_TAKES)
        return;
    if (*arrange->kept != '\0')
        guard_side_take_servers(arrange->guard); /* the guard missed the first request */
    else if (!arrange->trying && arrange->looks++ % LOOKS_BETWEEN == 0)
        try_servers(arrange);
    look_later(arrange);
}

/* Another server may have taken the place of one that is gone (setup/servers.h). */
static void read_anew(struct lock_setup *arrange)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct stat now;

    if (*arrange->kept == '\0' || stat(GUARD_ARRANGED, &now) != 0 ||
        (now.st_ino == arrange->file.st_ino && now.st_mtime == arrange->file.st_mtime))
        return;
    arrange->file = now;
    text = lockfiles_load();
    if (*text == '\0' || strcmp(text, arrange->kept) == 0)
        return;
    free(arrange->kept);
    arrange->kept = HF_STEAL(text);
    tell(arrange, true);
}

void lock_setup_guard(struct lock_setup *arrange)
{
    if (arrange == NULL)
        return;
    read_anew(arrange);
    tell(arrange, false);
    look_later(arrange);
}

/* --- choosing the servers --- */

static int by_id(const void *a, const void *b)
{
    const struct corosync_node *one = *(const struct corosync_node *const *)a,
                               *other = *(const struct corosync_node *const *)b;

    return one->id < other->id ? -1 : one->id > other->id;
}

static void forget_addresses(struct lock_setup *arrange)
{
    for (unsigned i = 0; i < arrange->count; i++)
        free(arrange->addresses[i]);
    arrange->count = 0;
}

/* Chooses an odd number of servers to avoid ties: the nodes with the lowest ids, and the arbiter if it makes
 * the number odd. */
void lock_setup_nodes(struct lock_setup *arrange, const struct corosync_node *nodes, int count,
                      uint32_t notice_ms)
{
    const struct corosync_node *sorted[COROSYNC_NODES_MAX];
    const char *arbiter = guard_side_arbiter(arrange->guard);
    unsigned with_address = 0, wanted, beside = arbiter != NULL;

    for (int i = 0; i < count; i++)
        if (nodes[i].address[0] != '\0')
            sorted[with_address++] = &nodes[i];
    qsort(sorted, with_address, sizeof(sorted[0]), by_id);
    beside = beside && with_address % 2 == 0 && with_address < GUARD_SERVERS_MAX;
    wanted = with_address > GUARD_SERVERS_MAX ? GUARD_SERVERS_MAX
                                              : with_address - (with_address % 2 == 0 && beside == 0);
    forget_addresses(arrange);
    arrange->notice_ms = notice_ms;
    arrange->reaches = false;
    arrange->looks = 0;
    if (with_address + beside < LEAST_NODES || guard_side_cluster(arrange->guard) == NULL)
        return;
    for (; arrange->count < wanted; arrange->count++)
        arrange->addresses[arrange->count] = hf_strdup(sorted[arrange->count]->address);
    if (beside != 0)
        arrange->addresses[arrange->count++] = hf_strdup(arbiter);
    free(arrange->offer);
    arrange->offer =
        lockfiles_make(guard_side_cluster(arrange->guard), guard_side_arbiter_key(arrange->guard),
                       arrange->addresses, arrange->count);
    if (arrange->offer == NULL) {
        arrange->offer = hf_strdup("");
        forget_addresses(arrange);
    }
    lock_setup_guard(arrange);
}

/* --- start and stop --- */

struct lock_setup *lock_setup_start(qb_loop_t *loop, struct guard_side *guard,
                                    void (*step)(void *context, struct node_event *event), void *context)
{
    struct lock_setup *arrange = hf_calloc(1, sizeof(*arrange));

    *arrange = (struct lock_setup){.loop = loop, .guard = guard, .step = step, .context = context};
    if (guard_side_has_own_right(guard))
        lockfiles_forget();
    arrange->kept = lockfiles_load();
    arrange->offer = hf_strdup("");
    arrange->serves = *arrange->kept != '\0' && lockfiles_served(arrange->kept);
    arrange->worker = hf_worker_start(loop, QB_LOOP_MED, &hooks, arrange);
    tell(arrange, true);
    return arrange;
}

void lock_setup_stop(struct lock_setup *arrange)
{
    if (arrange == NULL)
        return;
    if (arrange->timer != 0)
        qb_loop_timer_del(arrange->loop, arrange->timer);
    hf_worker_stop(arrange->worker, true);
    forget_addresses(arrange);
    free(arrange->kept);
    free(arrange->offer);
    free(arrange);
}
