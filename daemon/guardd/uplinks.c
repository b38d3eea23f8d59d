/* uplinks.c - see uplinks.h. */
#include "daemon/guardd/uplinks.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemon/guardd/blocking_calls.h"
#include "daemon/guardd/gate_namespace.h"
#include "daemon/guardd/interface_list.h"
#include "lib/clock.h"
#include "lib/log.h"

enum {
    VERIFY_MS = 900,         /* the least time between two verifications of all interfaces */
    VERIFY_PER_LINK_MS = 10, /* with many interfaces, the time grows by this much for each */
    TEXT_SIZE = 256,
};

/* What a round has achieved. */
struct coverage {
    enum uplinks_need served;
    bool socket, netfilter; /* these hooks are attached */
    bool interfaces;        /* so are the programs of all interfaces */
    bool visited;           /* a round has attached the programs wherever that is possible */
    char limit[TEXT_SIZE];  /* why there is no netfilter hook */
    char fault[TEXT_SIZE];  /* what else could not be attached */
};

/* The thread owns this while a round is running. */
struct round {
    struct gate *gate;
    enum uplinks_need need;
    bool avoids_netfilter;
    bool verifies;   /* also look at the interfaces that earlier rounds have covered */
    bool unfinished; /* netfilter's hook is enough to begin with, so the interfaces wait for the next round */
    struct coverage coverage;
    struct interface_list known; /* the interfaces of the previous round */
};

struct uplinks {
    struct loop *loop;
    struct blocking_calls *thread; /* NULL until the first round */
    uplinks_handler *handler;
    void *context;
    enum uplinks_need need;
    bool due, running;
    uint64_t changes;
    int64_t verify_at; /* ms */
    struct coverage coverage;
    struct round round;
};

/* --- a round, in the thread --- */

/* Keeps the first error's text, and frees the error.  Returns whether there was none. */
static bool note(char text[TEXT_SIZE], struct hf_error *error)
{
    bool succeeded = error == NULL;

    if (!succeeded && text[0] == '\0')
        snprintf(text, TEXT_SIZE, "%s", hf_error_text(error));
    hf_error_free(error);
    return succeeded;
}

/* A port of a bridge or a bond delivers nothing to this machine by itself.  A gate there would only block
 * the traffic of virtual machines. */
static void round_cover(struct round *round, const struct listed_interface *interface)
{
    const struct listed_interface *before = interface_list_find(&round->known, interface->ifindex);
    struct hf_error *error;

    if (before != NULL && before->is_port == interface->is_port && !round->verifies)
        return;
    if (interface->is_port) {
        if (before == NULL || !before->is_port)
            gate_uncover(round->gate, interface->ifindex);
        return;
    }
    if (!gate_supports(interface->link_type) && (round->coverage.netfilter || !interface->has_ip))
        return;
    error = gate_cover(round->gate, interface->ifindex, interface->link_type);
    if (error != NULL && !interface_exists(interface->ifindex))
        hf_error_free(error);
    else if (error != NULL)
        note(round->coverage.fault, hf_error_wrap(error, "%s", interface->name));
}

static void round_cover_all(struct round *round)
{
    struct interface_list now = {0};

    if (!note(round->coverage.fault, interface_list_read(&now))) {
        interface_list_clear(&now);
        return;
    }
    for (size_t i = 0; i < round->known.count; i++)
        if (interface_list_find(&now, round->known.items[i].ifindex) == NULL)
            gate_forget(round->gate, round->known.items[i].ifindex);
    for (size_t i = 0; i < now.count; i++)
        round_cover(round, &now.items[i]);
    interface_list_clear(&round->known);
    round->known = now;
}

static void round_uncover_all(struct round *round)
{
    interface_list_clear(&round->known);
    note(round->coverage.fault, interface_list_read(&round->known));
    for (size_t i = 0; i < round->known.count; i++)
        gate_uncover(round->gate, round->known.items[i].ifindex);
    interface_list_clear(&round->known);
    gate_namespace_detach(round->gate, GATE_HOOK_NETFILTER);
    round->coverage.netfilter = false;
}

/* The socket hook comes first and goes last, so it tells the next guard that there may be more to remove. */
static void round_run(struct round *round)
{
    struct coverage *coverage = &round->coverage;
    bool changed = coverage->served != round->need;

    if (changed || round->verifies)
        coverage->fault[0] = '\0';
    if (round->need != UPLINKS_NOTHING && !coverage->socket)
        coverage->socket = note(coverage->fault, gate_namespace_attach(round->gate, GATE_HOOK_SOCKET));
    if (round->need == UPLINKS_EVERYTHING && changed && !round->avoids_netfilter)
        coverage->netfilter = note(coverage->limit, gate_namespace_attach(round->gate, GATE_HOOK_NETFILTER));
    round->unfinished = round->need == UPLINKS_EVERYTHING && changed && coverage->netfilter;
    if (round->need == UPLINKS_EVERYTHING && !round->unfinished)
        round_cover_all(round);
    if (round->need == UPLINKS_NOTHING || (round->need == UPLINKS_PORTS && changed))
        round_uncover_all(round);
    coverage->interfaces = coverage->fault[0] == '\0';
    if (round->need == UPLINKS_NOTHING) {
        gate_namespace_detach(round->gate, GATE_HOOK_SOCKET);
        coverage->socket = false;
    }
    coverage->visited = round->need == UPLINKS_EVERYTHING && !round->unfinished;
    coverage->served = round->need;
}

/* --- the loop --- */

static void on_run(struct blocking_call *call)
{
    round_run(&((struct uplinks *)call->context)->round);
}

static void on_done(const struct blocking_call *call)
{
    struct uplinks *uplinks = call->context;
    const struct coverage before = uplinks->coverage, *now = &uplinks->round.coverage;
    int64_t pause_ms = (int64_t)uplinks->round.known.count * VERIFY_PER_LINK_MS;

    uplinks->running = false;
    uplinks->coverage = *now;
    if (uplinks->round.verifies)
        uplinks->verify_at = hf_boottime_ms() + (pause_ms > VERIFY_MS ? pause_ms : VERIFY_MS);
    if (strcmp(before.limit, now->limit) != 0)
        hf_notice("%s; an interface that appears while the guard is frozen is only partly covered",
                  now->limit);
    if (now->fault[0] != '\0' && strcmp(before.fault, now->fault) != 0)
        hf_warn("%s", now->fault);
    uplinks->due = uplinks->due || uplinks->round.unfinished;
    uplinks->handler(uplinks->context);
}

void uplinks_start(struct uplinks *uplinks)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (!uplinks_are_due(uplinks))
        return;
    uplinks->due = false;
    if (uplinks->thread == NULL)
        error = blocking_calls_new(uplinks->loop, &uplinks->thread);
    if (error != NULL) {
        hf_error_log("cannot attach the gate to all interfaces: %s", hf_error_text(error));
        return;
    }
    uplinks->round.need = uplinks->need;
    uplinks->round.verifies = hf_boottime_ms() >= uplinks->verify_at;
    uplinks->running = blocking_calls_add(
        uplinks->thread, &(struct blocking_call){.run = on_run, .done = on_done, .context = uplinks});
}

bool uplinks_are_due(const struct uplinks *uplinks)
{
    return uplinks->due && !uplinks->running && gate_mode(uplinks->round.gate) == GATE_KERNEL;
}

void uplinks_need(struct uplinks *uplinks, enum uplinks_need need)
{
    uplinks->due = uplinks->due || uplinks->need != need;
    uplinks->need = need;
    gate_keep_covering(uplinks->round.gate, need == UPLINKS_EVERYTHING);
}

void uplinks_check(struct uplinks *uplinks, uint64_t changes)
{
    bool stale = changes != uplinks->changes || hf_boottime_ms() >= uplinks->verify_at;

    uplinks->changes = changes;
    if ((stale && uplinks->need == UPLINKS_EVERYTHING) ||
        (!uplinks->running && !uplinks_are_gated(uplinks, uplinks->need)))
        uplinks->due = true;
}

/* A running round may be removing what the last one attached. */
bool uplinks_are_ready(const struct uplinks *uplinks, enum uplinks_need need)
{
    return gate_mode(uplinks->round.gate) == GATE_USER_SPACE ||
           (uplinks->coverage.served >= need && (!uplinks->running || uplinks->round.need >= need));
}

bool uplinks_have_programs(const struct uplinks *uplinks)
{
    return uplinks->coverage.visited && uplinks_are_ready(uplinks, UPLINKS_EVERYTHING);
}

bool uplinks_are_gated(const struct uplinks *uplinks, enum uplinks_need need)
{
    const struct coverage *coverage = &uplinks->coverage;

    if (need == UPLINKS_NOTHING)
        return true;
    return uplinks_are_ready(uplinks, need) && coverage->socket &&
           (need == UPLINKS_PORTS || coverage->interfaces || coverage->netfilter);
}

struct uplinks *uplinks_new(struct gate *gate, struct loop *loop, uplinks_handler *handler, void *context)
{
    struct uplinks *uplinks = hf_calloc(1, sizeof(*uplinks));

    uplinks->loop = loop;
    uplinks->handler = handler;
    uplinks->context = context;
    uplinks->round.gate = gate;
    uplinks->due = gate_mode(gate) == GATE_KERNEL && gate_namespace_is_used(gate);
    return uplinks;
}

void uplinks_avoid_netfilter(struct uplinks *uplinks)
{
    uplinks->round.avoids_netfilter = true;
}

void uplinks_free(struct uplinks *uplinks)
{
    if (uplinks == NULL)
        return;
    blocking_calls_free(uplinks->thread);
    if (uplinks->need < uplinks->round.coverage.served) {
        uplinks->round.need = uplinks->need;
        round_run(&uplinks->round);
    }
    interface_list_clear(&uplinks->round.known);
    free(uplinks);
}
