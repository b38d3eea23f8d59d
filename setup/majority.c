/* majority.c - see majority.h. */
#include "setup/majority.h"

#include <string.h>

#include "lib/clock.h"
#include "proto/conf/guard_conf.h"
#include "proto/guard/report.h"
#include "setup/machine.h"
#include "setup/members.h"
#include "setup/succession.h"

#define MS INT64_C(1000000)

enum { WAIT_MS = 4000, GUARD_ANSWERS_MS = 2000, LOOK_MS = 100 }; /* holdfastd allows 8 s for an answer */

struct hf_error *majority_check(const char *conf, const char *address)
{
    HF_CLEANUP(hf_error_freep)
    struct hf_error *objection = address == NULL ? NULL : members_objection("lock-majority", address, conf);

    if (objection == NULL || hf_error_kind(objection) != HF_REFUSED)
        return HF_STEAL(objection);
    return hf_error_new(HF_REFUSED,
                        "the cluster cannot spare the lock server %s now: %s\n"
                        "hint: repeat the command when 'holdfast status' shows that the other lock servers "
                        "grant locks; a new one needs up to a minute",
                        address, hf_error_text(objection));
}

struct hf_error *majority_check_node(const char *conf, const char *node)
{
    HF_CLEANUP(hf_freep) char *address = plan_address_of(conf, node);

    return majority_check(conf, address);
}

static struct hf_error *majority_look(size_t index, int64_t since)
{
    HF_CLEANUP(guard_status_clear) struct guard_status status = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *absent = guard_ask(NULL, GUARD_ANSWERS_MS, &status);

    if (absent != NULL || status.alone.active)
        return NULL; /* This node depends on no lock server. */
    return succession_spare(status.servers, status.server_count, index, since);
}

/* A guard asks each server twice in a lease.  With a long lease, an earlier answer has to suffice. */
static struct hf_error *majority_await(size_t index, uint32_t lease_ms)
{
    int64_t end = hf_boottime_ns() + WAIT_MS * MS;
    int64_t since = end - (lease_ms > WAIT_MS ? lease_ms : WAIT_MS) * MS;
    struct hf_error *error = majority_look(index, since);

    while (error != NULL && hf_boottime_ns() < end) {
        hf_error_free(error);
        hf_sleep_ms(LOOK_MS);
        error = majority_look(index, since);
    }
    return error;
}

struct hf_error *majority_answer(void)
{
    HF_CLEANUP(hf_freep) char *address = members_question();
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    struct hf_error *error = machine_guard(&guard);

    for (unsigned i = 0; error == NULL && i < guard.server_count; i++)
        if (strcmp(guard.servers[i].address, address) == 0)
            return majority_await(i, guard.lease_ms);
    return error;
}
