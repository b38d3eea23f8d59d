/* run_once.c - see run_once.h. */
#include "daemon/checkd/check/run_once.h"

#include <stdlib.h>

#include "daemon/checkd/check/probe.h"
#include "lib/alloc.h"
#include "lib/clock.h"

enum { WAIT_MS = 1000 };

enum trial_state { TRIAL_WAITS, TRIAL_UP, TRIAL_DOWN, TRIAL_IMPOSSIBLE };

/* The state of one server.  Only its first result counts. */
struct trial {
    const struct real_server *server;
    struct check_job *job;
    enum trial_state state;
    bool heard; /* its agent check has finished */
    uint32_t took_ms;
    char *reason;
};

struct trials {
    struct schedule *checks;
    struct trial *at;
    size_t count, waiting; /* waiting: outstanding results of servers and agents */
};

static void settle(struct trials *trials, struct trial *trial, enum trial_state state, const char *reason)
{
    trial->state = state;
    trial->took_ms = trial->job->took_ms;
    trial->reason = hf_strdup(reason);
    trials->waiting--;
}

/* The users of a check are the trials that wait for it. */
static void on_result(void *context, struct check_job *job, enum probe_outcome outcome, const char *reason,
                      int weight)
{
    struct trials *trials = context;
    size_t count;
    void *const *users = check_users(job, &count);

    schedule_result(trials->checks, job, reason, weight, hf_monotonic_ms());
    for (size_t i = 0; i < count; i++) {
        struct trial *trial = users[i];

        if (trial->job->agent == job && !trial->heard) {
            trial->heard = true;
            trials->waiting--;
        }
        if (trial->job != job || trial->state != TRIAL_WAITS)
            continue;
        settle(trials, trial,
               outcome == PROBE_GOOD         ? TRIAL_UP
               : outcome == PROBE_IMPOSSIBLE ? TRIAL_IMPOSSIBLE
                                             : TRIAL_DOWN,
               reason);
    }
}

static void on_drop(void *context, struct check_job *job)
{
    probe_cancel(context, job);
}

static void begin(struct trials *trials, const struct service *service)
{
    int64_t now = hf_monotonic_ms();

    trials->count = trials->waiting = service->count;
    trials->at = hf_calloc(service->count, sizeof(*trials->at));
    for (size_t i = 0; i < service->count; i++) {
        struct trial *trial = &trials->at[i];

        trial->server = &service->servers[i];
        trial->job = schedule_hold(trials->checks, trial->server->check, &trial->server->at, trial, now);
        trials->waiting += trial->job->agent != NULL;
        if (trial->server->check->kind == CHECK_NONE)
            settle(trials, trial, TRIAL_UP, NULL);
        else if (trial->server->check->via)
            settle(trials, trial, TRIAL_IMPOSSIBLE, "'via service' works only while the service is running");
    }
}

static void ask(struct trials *trials, struct prober *prober)
{
    while (trials->waiting > 0) {
        int64_t wait = schedule_deadline(trials->checks) - hf_monotonic_ms();

        prober_turn(prober, wait < 0 ? 0 : wait < WAIT_MS ? (int)wait : WAIT_MS);
        prober_run_due(prober, trials->checks, hf_monotonic_ms());
    }
}

static void write_trial(struct hf_writer *writer, const struct trial *trial)
{
    static const char *const states[] = {"?", "up", "down", "not checked"};
    const char *reason = trial->reason == NULL ? "" : trial->reason;
    const char *said =
        trial->job->agent == NULL || trial->job->agent->reason == NULL ? "" : trial->job->agent->reason;
    char address[ENDPOINT_TEXT];

    endpoint_text(&trial->server->at, address);
    hf_write_object(writer, NULL);
    hf_write_string(writer, "at", NULL, address);
    hf_write_string(writer, "state", NULL, states[trial->state]);
    hf_write_string(writer, "reason", NULL, reason);
    hf_write_string(writer, "agent", NULL, said);
    hf_write_int(writer, "weight", NULL, trial->job->weight);
    hf_write_int(writer, "took-ms", NULL, trial->took_ms);
    hf_write_end(writer);
    hf_write_line(writer, "%-22s %-11s %u ms%s%s%s%s", address, states[trial->state], trial->took_ms,
                  *reason == '\0' ? "" : ": ", reason, *said == '\0' ? "" : "; its agent: ", said);
}

struct hf_error *run_once_service(const struct service *service, struct hf_writer *writer)
{
    struct trials trials = {0};
    struct prober *prober = prober_new(on_result, &trials);
    size_t bad = 0;

    trials.checks = schedule_new(on_drop, prober);
    begin(&trials, service);
    ask(&trials, prober);
    hf_write_answer(writer);
    hf_write_list(writer, "servers");
    for (size_t i = 0; i < trials.count; i++) {
        write_trial(writer, &trials.at[i]);
        bad += trials.at[i].state != TRIAL_UP;
    }
    hf_write_end(writer);
    for (size_t i = 0; i < trials.count; i++) {
        schedule_release(trials.checks, trials.at[i].job, &trials.at[i]);
        free(trials.at[i].reason);
    }
    free(trials.at);
    schedule_free(trials.checks);
    prober_free(prober);
    return bad == 0 ? NULL : hf_error_new(HF_REFUSED, "%zu of %zu servers are not up", bad, trials.count);
}
