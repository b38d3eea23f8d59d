/* lease.c - see lease.h. */
#include "setup/lease.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/ini.h"
#include "proto/delays.h"
#include "proto/guard/agent_client.h"
#include "proto/guard/report.h"
#include "setup/files.h"
#include "setup/machine.h"
#include "setup/members.h"

enum {
    GUARD_MS = 2000,
    POLL_MS = 50,
    POLLING_MS = 1000, /* within one request */
    GRANT_MS = 10000,  /* for the lock servers to write the new lease */
};

static const char *const step_names[] = {[GUARD_LEASE_CHECK] = "check",
                                         [GUARD_LEASE_PREPARE] = "prepare",
                                         [GUARD_LEASE_APPLY] = "apply",
                                         [GUARD_LEASE_CONFIRM] = "confirm",
                                         [GUARD_LEASE_FINISH] = "finish"};

struct hf_error *lease_current(struct guard_lease *lease)
{
    struct guard_status status = {0};
    struct hf_error *error = guard_ask(NULL, GUARD_MS, &status);

    *lease = status.lease;
    if (error == NULL && status.server_count == 0)
        error = hf_error_new(HF_REFUSED, "this node has no lock servers, so it uses no lease");
    else if (error == NULL && lease->lease_ms == 0)
        error = hf_error_new(HF_REFUSED, "the running holdfast-guard is too old for this command\n"
                                         "hint: run 'systemctl restart holdfast-guard'");
    guard_status_clear(&status);
    return error;
}

/* --- the requesting node --- */

static struct hf_error *lease_ask_all(const char *conf, enum guard_lease_step step, uint32_t lease_ms)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("%s %" PRIu32, step_names[step], lease_ms);
    struct hf_error *error = members_ask("write-lease", request, conf, NULL);
    HF_CLEANUP(hf_freep) char *text = error == NULL ? NULL : hf_hint_on_own_line(hf_error_text(error));
    enum hf_error_kind kind = hf_error_kind(error);

    hf_error_free(error);
    return text == NULL ? NULL : hf_error_new(kind, "%s", text);
}

/* A shorter lease is complete only when the longer one has expired. */
static struct hf_error *lease_complete(const char *conf, uint32_t lease_ms, uint32_t previous_ms)
{
    int64_t end = hf_monotonic_ms() + previous_ms + GRANT_MS;
    struct hf_error *error = lease_ask_all(conf, GUARD_LEASE_APPLY, lease_ms);

    if (error != NULL)
        return error;
    while ((error = lease_ask_all(conf, GUARD_LEASE_CONFIRM, lease_ms)) != NULL && hf_monotonic_ms() < end) {
        hf_error_free(error);
        hf_sleep_ms(POLL_MS);
    }
    return error != NULL ? error : lease_ask_all(conf, GUARD_LEASE_FINISH, lease_ms);
}

/* Takes ownership of cause. If another command has set a third lease meanwhile, that is not undone. */
static struct hf_error *lease_undo(const char *conf, uint32_t lease_ms, uint32_t previous_ms,
                                   struct hf_error *cause)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *why = cause, *error = NULL;
    struct guard_lease now = {0};

    hf_error_free(lease_current(&now));
    if (now.lease_ms != 0 && now.lease_ms != lease_ms && now.lease_ms != previous_ms)
        return hf_error_new(HF_CONFLICT,
                            "another command has changed the lease to %s at the same time\n"
                            "hint: repeat the command with the lease that you want",
                            DELAY_TEXT(now.lease_ms));
    error = lease_complete(conf, previous_ms, lease_ms);
    if (error == NULL)
        return hf_error_new(HF_FAILED, "the lease is still %s: %s", DELAY_TEXT(previous_ms),
                            hf_error_text(why));
    return hf_error_new(
        HF_FAILED,
        "the change is incomplete: %s\n"
        "hint: the nodes may have different leases; repeat the command when all nodes are online",
        hf_error_text(why));
}

struct hf_error *lease_change(uint32_t lease_ms)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf();
    struct guard_lease previous;
    struct hf_error *error = lease_current(&previous);

    if (error == NULL && conf == NULL)
        error = hf_error_new(HF_REFUSED, "cannot read the list of nodes from " COROSYNC_CONF);
    if (error == NULL)
        error = hf_error_wrap(lease_ask_all(conf, GUARD_LEASE_CHECK, lease_ms), "the lease was not changed");
    if (error != NULL)
        return error;
    error = lease_ask_all(conf, GUARD_LEASE_PREPARE, lease_ms);
    if (error == NULL)
        error = lease_complete(conf, lease_ms, previous.longest_ms);
    if (error != NULL)
        return lease_undo(conf, lease_ms, previous.lease_ms, error);
    /* The servers never take back time, so the last renewal with the old lease would delay a failover. */
    if (previous.longest_ms > lease_ms)
        hf_sleep_ms(previous.longest_ms - lease_ms);
    return NULL;
}

/* --- each node --- */

/* An explicit drain time must include a lease and the watchdog's timeout (doc/internals/architecture.md). */
static struct hf_error *lease_check_drain(const struct guard_config *config, uint32_t lease_ms)
{
    uint32_t needed_ms = lease_ms + (config->watchdog != NULL ? config->watchdog_ms : 0);

    if (config->drain_ms == 0 || lease_ms <= config->lease_ms || config->drain_ms > needed_ms)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "drain is %s in " GUARD_CONF ", but must be longer than %s with this lease\n"
                        "hint: raise drain on all nodes first",
                        DELAY_TEXT(config->drain_ms), DELAY_TEXT(needed_ms));
}

static struct hf_error *lease_write(uint32_t lease_ms)
{
    HF_CLEANUP(hf_freep) char *value = hf_asprintf("%" PRIu32 "ms", lease_ms);
    HF_CLEANUP(hf_freep) char *text = files_read(GUARD_CONF), *changed = NULL;
    HF_CLEANUP(guard_config_free) struct guard_config config = {0};
    struct hf_error *error;
    struct stat status;

    guard_config_init(&config);
    if (text == NULL || stat(GUARD_CONF, &status) != 0)
        return hf_error_new(HF_FAILED, "cannot read " GUARD_CONF);
    changed = plan_guard_set(text, "lease", value);
    error = guard_config_take(changed, GUARD_CONF, NULL, &config);
    if (error == NULL && config.lease_ms != lease_ms)
        error = hf_error_new(HF_FAILED, "cannot find the line [guard] in " GUARD_CONF);
    return error != NULL ? error : files_write(GUARD_CONF, changed, strlen(changed), status.st_mode & 07777);
}

/* The file comes first, so that a guard that restarts at any moment does not return to the old lease. */
static struct hf_error *lease_follow_in_file(const struct guard_lease_order *order)
{
    HF_CLEANUP(guard_config_free) struct guard_config config = {0};
    struct hf_error *error = machine_guard(&config);

    if (error == NULL && order->step == GUARD_LEASE_CHECK)
        error = lease_check_drain(&config, order->lease_ms);
    if (error == NULL && order->step == GUARD_LEASE_APPLY && config.lease_ms != order->lease_ms)
        error = lease_write(order->lease_ms);
    return error;
}

static struct hf_error *lease_tell_guard(const struct guard_lease_order *order)
{
    const struct guard_frame frame = {.type = GUARD_SET_LEASE, .lease_order = *order};
    int64_t end = hf_monotonic_ms() + (order->step == GUARD_LEASE_CONFIRM ? POLLING_MS : 0);
    HF_CLEANUP(hf_freep) char *refusal = NULL;
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(NULL, NULL, GUARD_MS, &agent);

    while (error == NULL && (error = guard_agent_order(agent, &frame, GUARD_MS, &refusal)) == NULL &&
           refusal != NULL && hf_monotonic_ms() < end) {
        hf_freep(&refusal);
        hf_sleep_ms(POLL_MS);
    }
    guard_agent_close(agent);
    return error != NULL || refusal == NULL ? error : hf_error_new(HF_REFUSED, "%s", refusal);
}

static bool lease_read_request(char *request, struct guard_lease_order *order)
{
    const char *name = strsep(&request, " ");

    for (order->step = 0; order->step < HF_ARRAY_LENGTH(step_names); order->step++)
        if (strcmp(name, step_names[order->step]) == 0)
            return request != NULL &&
                   hf_ini_number(request, false, GUARD_LEASE_MIN_MS, GUARD_LEASE_MAX_MS, &order->lease_ms);
    return false;
}

struct hf_error *lease_take_step(void)
{
    HF_CLEANUP(hf_freep) char *request = members_question();
    struct guard_lease_order order;
    struct guard_lease current;
    struct hf_error *error;

    if (!lease_read_request(request, &order))
        return hf_error_new(HF_USAGE, "the request to change the lease is malformed");
    error = lease_current(&current);
    if (error == NULL)
        error = lease_follow_in_file(&order);
    return error != NULL ? error : lease_tell_guard(&order);
}
