/* drill_main.c - holdfast-drill, each node's part of `holdfast drill'.
 *
 * holdfastd starts it on all nodes at the same time, with "STEP VIP OWNER OBSERVER [ping]" on standard input.
 * The owner lets the VIP's lease expire, the observer measures the takeover, and the other nodes do nothing.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/guardd/drill_observer.h"
#include "daemon/guardd/drill_ping.h"
#include "lib/clock.h"
#include "lib/control.h"
#include "lib/error_hint.h"
#include "lib/file.h"
#include "lib/program.h"
#include "lib/xml.h"
#include "proto/drill.h"
#include "proto/guard/agent_client.h"
#include "proto/guard/report.h"

enum {
    REQUEST_MAX = 1024,
    ASK_MS = 2000,
    CHECK_MS = 200,
    HEAD_START_MS = 500, /* for the observer */
    SPARE_MS = 2000,     /* in addition to the time that a takeover should need */
    WATCH_MAX_MS = 7500,
};

struct request {
    const char *step, *vip, *owner, *observer;
    bool pings;
};

static struct hf_error *drill_find_vip(const struct guard_status *guard, const char *id,
                                       const struct vip_state **found)
{
    if (guard->lease.lease_ms == 0)
        return hf_error_new(HF_REFUSED, "the running holdfast-guard is too old for a drill\n"
                                        "hint: run 'systemctl restart holdfast-guard'");
    if (guard->lease.lease_ms > DRILL_LEASE_MAX_MS)
        return hf_error_new(HF_REFUSED, "a drill needs a lease of at most %d s", DRILL_LEASE_MAX_MS / 1000);
    for (size_t i = 0; i < guard->vip_count; i++) {
        *found = &guard->vips[i];
        if (strcmp(guard->vips[i].id, id) == 0 && guard->vips[i].address_count > 0)
            return NULL;
    }
    return hf_error_new(HF_REFUSED, "the guard has no address of VIP %s that could be probed", id);
}

/* --- the owner --- */

static struct hf_error *drill_fail_over(const struct request *request, const struct vip_state *vip)
{
    struct guard_frame order = {.type = GUARD_DRILL,
                                .drill.close_gate = strcmp(request->step, DRILL_POWER_CUT) == 0};
    HF_CLEANUP(hf_freep) char *refusal = NULL;
    struct guard_agent *agent = NULL;
    struct hf_error *error;

    if (vip->state != VRRP_MASTER)
        return hf_error_new(HF_REFUSED, "this node no longer owns VIP %s", vip->id);
    if (strcmp(request->step, DRILL_CHECK) == 0)
        return NULL;
    hf_sleep_ms(HEAD_START_MS);
    guard_copy(order.drill.vip, sizeof(order.drill.vip), vip->id);
    error = guard_agent_open(NULL, vip->id, ASK_MS, &agent);
    if (error == NULL)
        error = guard_agent_order(agent, &order, ASK_MS, &refusal);
    guard_agent_close(agent);
    return error != NULL || refusal == NULL ? error : hf_error_new(HF_REFUSED, "%s", refusal);
}

/* --- the observer --- */

static struct hf_error *drill_measure(const struct request *request, const struct vip_state *vip,
                                      uint32_t lease_ms)
{
    bool checks = strcmp(request->step, DRILL_CHECK) == 0;
    int64_t watch_ms = HEAD_START_MS + 2 * (int64_t)lease_ms + SPARE_MS;
    const struct gate_address *address = &vip->addresses[0].address;
    struct drill_meter meter = {0};
    char text[46];
    int64_t limit_ms = checks                                       ? CHECK_MS
                       : watch_ms < WATCH_MAX_MS && !request->pings ? watch_ms
                                                                    : WATCH_MAX_MS;
    /* The successor waits for the rest of the lease, which is at least two thirds of it. */
    struct hf_error *error = request->pings
                                 ? drill_ping(address, limit_ms, checks ? limit_ms : lease_ms / 2, &meter)
                                 : drill_observe(vip->interface, address, limit_ms, &meter);

    guard_address_text(address, text);
    if (error != NULL)
        return error;
    if (meter.owner_at == 0 && request->pings)
        return hf_error_new(HF_REFUSED,
                            "%s does not answer pings from this node\n"
                            "hint: a drill needs a route to the VIP, and the parameter local_clients=true",
                            text);
    if (meter.owner_at == 0)
        return hf_error_new(HF_REFUSED, "%s does not answer probes on %s", text, vip->interface);
    if (checks)
        return meter.successor_at == 0 ? NULL : hf_error_new(HF_REFUSED, "two machines answer for %s", text);
    if (meter.successor_at == 0)
        return hf_error_new(HF_FAILED, "no other node was seen to answer for %s", text);
    printf(DRILL_MEASURED "\t%" PRId64 "\t%" PRId64 "\t%" PRId64 "\t%s\n", drill_meter_outage(&meter),
           drill_meter_overlap(&meter), meter.resolution,
           meter.successor_is_observer ? request->observer : "");
    return NULL;
}

/* --- the request --- */

/* The caller frees the name. */
static struct hf_error *drill_own_name(char **name)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = hf_control_connect(&control);

    if (error == NULL)
        error = hf_control_call(control, "<query what=\"node\"/>", ASK_MS, &reply);
    *name = hf_strdup(hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", ""));
    return error;
}

static bool drill_read_request(char *text, struct request *request)
{
    request->step = strsep(&text, " ");
    request->vip = strsep(&text, " ");
    request->owner = strsep(&text, " ");
    request->observer = strsep(&text, " \n");
    request->pings = text != NULL && strcmp(strsep(&text, " \n"), DRILL_BY_PING) == 0;
    return request->observer != NULL &&
           (strcmp(request->step, DRILL_CHECK) == 0 || strcmp(request->step, DRILL_POWER_CUT) == 0 ||
            strcmp(request->step, DRILL_HANG) == 0);
}

static struct hf_error *drill_take_part(char *text)
{
    HF_CLEANUP(guard_status_clear) struct guard_status guard = {0};
    HF_CLEANUP(hf_freep) char *self = NULL;
    const struct vip_state *vip = NULL;
    struct request request;
    struct hf_error *error;

    if (!drill_read_request(text, &request))
        return hf_error_new(HF_USAGE, "the request for a drill is malformed");
    error = drill_own_name(&self);
    if (error != NULL || (strcmp(self, request.owner) != 0 && strcmp(self, request.observer) != 0))
        return error;
    error = guard_ask(NULL, ASK_MS, &guard);
    if (error == NULL)
        error = drill_find_vip(&guard, request.vip, &vip);
    if (error != NULL || vip == NULL)
        return error;
    return strcmp(self, request.owner) == 0 ? drill_fail_over(&request, vip)
                                            : drill_measure(&request, vip, guard.lease.lease_ms);
}

int main(int argc, char **argv)
{
    static const struct hf_program program = {
        .name = "holdfast-drill",
        .usage =
            "usage: holdfast-drill\n"
            "holdfastd runs this program for 'holdfast drill', and passes the request on standard input.\n"
            "Example: holdfast drill\n"};
    HF_CLEANUP(hf_buf_free) struct hf_buf input = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL, *reason = NULL;
    int code = hf_program_options(&program, argc, argv);

    if (code >= 0)
        return code;
    hf_xml_init();
    hf_read_all(STDIN_FILENO, REQUEST_MAX, &input);
    text = hf_buf_take(&input);
    error = drill_take_part(text);
    reason = hf_hints_inline(hf_error_text(error), '\n');
    if (error == NULL)
        puts(DRILL_DONE);
    else
        printf(DRILL_FAILED "\t%s\n", reason);
    return (int)hf_error_kind(error);
}
