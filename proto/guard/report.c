/* report.c - see report.h. */
#include "proto/guard/report.h"

#include <errno.h>
#include <inttypes.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/writer.h"

#define MS INT64_C(1000000)

/* --- asking --- */

struct question {
    qb_loop_t *loop;
    bool answered;
};

static void on_attached(void *context, bool same)
{
    struct question *question = context;

    question->answered = true;
    qb_loop_stop(question->loop);
}

static void on_timeout(void *data)
{
    struct question *question = data;

    qb_loop_stop(question->loop);
}

void guard_status_clear(struct guard_status *status)
{
    free(status->locks);
    free(status->addresses);
    free(status->vips);
    free(status->steps);
    free(status->paths);
    *status = (struct guard_status){0};
}

static void status_copy(struct guard_status *copy, const struct guard_status *status)
{
    *copy = *status;
    copy->locks = hf_calloc(status->lock_count + 1, sizeof(*copy->locks));
    copy->addresses = hf_calloc(status->address_count + 1, sizeof(*copy->addresses));
    copy->vips = hf_calloc(status->vip_count + 1, sizeof(*copy->vips));
    copy->steps = hf_calloc(status->steps_count + 1, sizeof(*copy->steps));
    for (size_t i = 0; i < status->steps_count; i++)
        copy->steps[i] = status->steps[i];
    copy->paths = hf_calloc(status->path_count + 1, sizeof(*copy->paths));
    for (size_t i = 0; i < status->path_count; i++)
        copy->paths[i] = status->paths[i];
    for (size_t i = 0; i < status->vip_count; i++)
        copy->vips[i] = status->vips[i];
    for (size_t i = 0; i < status->lock_count; i++)
        copy->locks[i] = status->locks[i];
    for (size_t i = 0; i < status->address_count; i++)
        copy->addresses[i] = status->addresses[i];
}

static struct hf_error *report_ask(const char *socket, int timeout_ms, struct guard_status *status)
{
    static const struct guard_client_hooks hooks = {.attached = on_attached};
    const struct guard_client_settings settings = {.socket = socket, .observer = true};
    struct question question = {.loop = qb_loop_create()};
    struct guard_client *client = guard_client_new(question.loop, &settings, &hooks, &question);
    qb_loop_timer_handle timer;

    *status = (struct guard_status){0};
    qb_loop_timer_add(question.loop, QB_LOOP_MED, (uint64_t)timeout_ms * MS, &question, on_timeout, &timer);
    qb_loop_run(question.loop);
    if (question.answered) {
        status_copy(status, guard_client_status(client));
        qb_loop_timer_del(question.loop, timer);
    }
    guard_client_free(client);
    qb_loop_destroy(question.loop);
    if (question.answered)
        return NULL;
    return hf_error_new(HF_FAILED,
                        "holdfast-guard did not answer at %s within %d ms: is it running (systemctl status "
                        "holdfast-guard), and are you root?",
                        socket == NULL ? GUARD_SOCKET : socket, timeout_ms);
}

struct hf_error *guard_ask(const char *socket, int timeout_ms, struct guard_status *status)
{
    bool barred = access(socket == NULL ? GUARD_SOCKET : socket, W_OK) != 0 && errno == EACCES;

    *status = (struct guard_status){0};
    return barred ? hf_error_new(HF_FAILED, "only root may ask holdfast-guard")
                  : report_ask(socket, timeout_ms, status);
}

/* --- telling --- */

static int64_t to_ms(int64_t ns)
{
    return ns / MS;
}

/* Time left (or gone, for what lies behind), ms; 0 for never. */
static void write_time(struct hf_writer *writer, const char *key, int64_t time, int64_t now)
{
    hf_write_int(writer, key, NULL, time == 0 ? 0 : to_ms(time - now));
}

static void write_gate(struct hf_writer *writer, const struct guard_gate *gate)
{
    hf_write_object(writer, "gate");
    hf_write_string(writer, "mode", NULL, gate->kernel ? "kernel" : "user space only");
    hf_write_string(writer, "reason", NULL, gate->kernel ? "" : gate->reason);
    hf_write_string(writer, "hook", NULL, gate->kernel ? gate->reason : "");
    hf_write_end(writer);
    if (gate->kernel)
        hf_write_line(writer, "gate: kernel");
    else
        hf_write_line(writer, "gate: user space only (%s)", gate->reason);
    if (gate->kernel && gate->reason[0] != '\0')
        hf_write_line(writer, "gate hook: %s", gate->reason);
}

static void write_clock(struct hf_writer *writer, const struct guard_clock *clock, int64_t now)
{
    int64_t step = to_ms(clock->step);

    hf_write_object(writer, "clock");
    hf_write_int(writer, "step_ms", NULL, step);
    write_time(writer, "at_ms", clock->at, now);
    hf_write_end(writer);
    if (clock->at != 0)
        hf_write_line(writer, "clock: set %s by %" PRId64 " ms, %" PRId64 " s ago",
                      step > 0 ? "forward" : "back", step > 0 ? step : -step, to_ms(now - clock->at) / 1000);
}

static void write_hint(struct hf_writer *writer, const char *reason)
{
    if (hf_hint_of(reason) != NULL)
        hf_write_line(writer, "    hint: %s", hf_hint_of(reason));
}

static void write_watchdog(struct hf_writer *writer, const struct guard_watchdog *watchdog)
{
    const char *mode = guard_watchdog_mode_name(watchdog->mode);

    hf_write_object(writer, "watchdog");
    hf_write_string(writer, "mode", NULL, mode);
    hf_write_int(writer, "timeout_ms", NULL, watchdog->timeout_ms);
    hf_write_string(writer, "reason", NULL, watchdog->reason);
    hf_write_end(writer);
    if (watchdog->reason[0] == '\0')
        hf_write_line(writer, "watchdog: %s", mode);
    else
        hf_write_line(writer, "watchdog: %s (%.*s)", mode, hf_length_before_hint(watchdog->reason),
                      watchdog->reason);
    write_hint(writer, watchdog->reason);
}

void guard_write_paths(struct hf_writer *writer, const struct guard_status *status, const char *prefix,
                       bool all)
{
    if (status->path_count == 0)
        return;
    hf_write_list(writer, "paths");
    for (size_t i = 0; i < status->path_count; i++) {
        const struct guard_path *path = &status->paths[i];
        const struct guard_server *server = &status->servers[path->server];

        hf_write_object(writer, NULL);
        hf_write_string(writer, "server", NULL, server->name);
        hf_write_string(writer, "address", NULL, path->address);
        hf_write_bool(writer, "up", NULL, path->up);
        hf_write_bool(writer, "active", NULL, path->active);
        hf_write_string(writer, "problem", NULL, path->reason);
        hf_write_end(writer);
        if (!path->up && (all || server->up)) {
            hf_write_line(writer, "%s %s to lock server %s DOWN: %.*s", prefix, path->address, server->name,
                          hf_length_before_hint(path->reason), path->reason);
            write_hint(writer, path->reason);
        } else if (all) {
            hf_write_line(writer, "%s %s to lock server %s: %s", prefix, path->address, server->name,
                          path->active ? "active" : "standby");
        }
    }
    hf_write_end(writer);
}

static void write_server(struct hf_writer *writer, const struct guard_server *server, int64_t now)
{
    struct hf_buf line HF_CLEANUP(hf_buf_free) = {0};

    hf_write_object(writer, NULL);
    hf_write_string(writer, "server", NULL, server->name);
    hf_write_bool(writer, "up", NULL, server->up);
    hf_write_bool(writer, "known", NULL, server->known);
    write_time(writer, "heard_ms", server->last_heard, now);
    write_time(writer, "ready_ms", server->ready_at > now ? server->ready_at : 0, now);
    hf_write_string(writer, "reason", NULL, server->reason);
    hf_write_end(writer);

    hf_buf_printf(&line, "server %s: %s", server->name, server->up ? "answers" : "not reachable");
    if (server->last_heard > 0)
        hf_buf_printf(&line, ", heard %" PRId64 " ms ago", to_ms(now - server->last_heard));
    if (server->up && server->ready_at > now)
        hf_buf_printf(&line, ", grants in %" PRId64 " ms", to_ms(server->ready_at - now));
    if (server->reason[0] != '\0')
        hf_buf_printf(&line, ": %.*s", hf_length_before_hint(server->reason), server->reason);
    hf_write_line(writer, "%s", hf_buf_text(&line));
    write_hint(writer, server->reason);
}

static void write_lock(struct hf_writer *writer, const struct guard_lock *lock, int64_t now)
{
    const char *state = lease_state_name(lock->state);
    bool owned = (lock->state == LEASE_OWNING || lock->state == LEASE_CLOSING) && now < lock->until;
    struct hf_buf line HF_CLEANUP(hf_buf_free) = {0};

    hf_write_object(writer, NULL);
    hf_write_string(writer, "lock", NULL, lock->want.lock);
    hf_write_string(writer, "state", NULL, state);
    hf_write_bool(writer, "wanted", NULL, lock->wanted);
    hf_write_bool(writer, "owned", NULL, owned);
    hf_write_int(writer, "rank", NULL, lock->want.rank);
    hf_write_int(writer, "token", NULL, (int64_t)lock->token);
    if (lock->want.drain_ms != GUARD_DRAIN_DEFAULT)
        hf_write_int(writer, "drain_ms", NULL, lock->want.drain_ms);
    write_time(writer, "left_ms", lock->until, now);
    hf_write_string(writer, "holder", NULL, lock->holder);
    hf_write_end(writer);

    hf_buf_printf(&line, "lock %s: %s", lock->want.lock, state);
    if (owned)
        hf_buf_printf(&line, ", token %" PRIu64 ", %" PRId64 " ms left", lock->token,
                      to_ms(lock->until - now));
    if (lock->state == LEASE_WAITING && lock->holder[0] != '\0')
        hf_buf_printf(&line, ", held by %s", lock->holder);
    if (lock->state == LEASE_WAITING && lock->not_before > now)
        hf_buf_printf(&line, ", bids again in %" PRId64 " ms", to_ms(lock->not_before - now));
    hf_write_line(writer, "%s", hf_buf_text(&line));
}

static void write_gated(struct hf_writer *writer, const struct guard_address *gated, int64_t now)
{
    bool open = gated->until > now;
    char address[46];

    guard_address_text(&gated->address, address);
    hf_write_object(writer, NULL);
    hf_write_string(writer, "id", NULL, gated->id);
    hf_write_string(writer, "address", NULL, address);
    hf_write_int(writer, "prefix", NULL, gated->prefix);
    hf_write_string(writer, "interface", NULL, gated->interface);
    hf_write_string(writer, "lock", NULL, gated->lock);
    hf_write_bool(writer, "open", NULL, open);
    hf_write_bool(writer, "protected", NULL, gated->protected);
    hf_write_string(writer, "fault", NULL, gated->fault);
    hf_write_end(writer);
    hf_write_line(writer, "vip %s: %s/%u on %s, gate %s%s%s%s", gated->id, address, gated->prefix,
                  gated->interface, open ? "open" : "shut",
                  gated->protected ? "" : ", NOT protected by the kernel",
                  gated->fault[0] == '\0' ? "" : ": ", gated->fault);
}

static void vip_line(struct hf_buf *line, const struct vip_state *vip, const char *master, int64_t now)
{
    hf_buf_printf(line,
                  "router %s: %s for %" PRId64 " s, VRID %u%s on %s, version %u, priority %u, right %s%s",
                  vip->id, vip_state_name(vip->state), to_ms(now - vip->since) / 1000, vip->vrid,
                  vip->vrid_chosen ? " (chosen)" : "", vip->interface, vip->version, vip->priority,
                  vip_right_name(vip->right),
                  vip->right == VRRP_RIGHT_NONE && vip->vrid == 0 ? " (anycast)"
                  : vip->right == VRRP_RIGHT_NONE ? " (only VRRP protects it from split-brain)"
                  : vip->has_right                ? ""
                                                  : " (not here)");
    if (vip->token != 0)
        hf_buf_printf(line, ", token %" PRIu64, vip->token);
    if (vip->stands_back)
        hf_buf_puts(line, ", passive until it is promoted or another node is MASTER");
    if (vip->master_heard && vip->state != VRRP_MASTER)
        hf_buf_printf(line, ", last heard %s with priority %u", master, vip->master_priority);
    hf_buf_printf(line,
                  "; %" PRIu64 " adverts sent, %" PRIu64 " heard, %" PRIu64 " refused, %" PRIu64 " contested",
                  vip->sent, vip->heard, vip->refused, vip->contested);
    if (vip->refusal[0] != '\0')
        hf_buf_printf(line, "; last refused %s", vip->refusal);
    if (vip->fault[0] != '\0')
        hf_buf_printf(line, ": %s", vip->fault);
}

static void write_addresses(struct hf_writer *writer, const struct vip_state *vip)
{
    char address[46], text[52];

    hf_write_list(writer, "addresses");
    for (unsigned i = 0; i < vip->address_count; i++) {
        guard_address_text(&vip->addresses[i].address, address);
        snprintf(text, sizeof(text), "%s/%u", address, vip->addresses[i].prefix);
        hf_write_string(writer, NULL, NULL, text);
    }
    hf_write_end(writer);
}

/* steps is NULL if the VIP has run none. */
static void write_steps(struct hf_writer *writer, const struct guard_steps *steps, struct hf_buf *line)
{
    if (steps == NULL)
        return;
    hf_write_object(writer, "steps");
    hf_write_string(writer, "phase", NULL, step_phase_name(steps->phase));
    hf_buf_printf(line, "\nsteps %s: %s", steps->id, step_phase_name(steps->phase));
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        const char *outcome = step_outcome_name(steps->outcomes[kind]), *reason = steps->reasons[kind];

        hf_write_object(writer, step_kind_name(kind));
        hf_write_string(writer, "outcome", NULL, outcome);
        hf_write_string(writer, "reason", NULL, reason);
        hf_write_end(writer);
        if (steps->outcomes[kind] != STEP_NO_RESULT)
            hf_buf_printf(line, "; %s %s%s%s", step_kind_name(kind), outcome, *reason != '\0' ? ": " : "",
                          reason);
    }
    hf_write_end(writer);
}

static void write_vip(struct hf_writer *writer, const struct vip_state *vip, const struct guard_steps *steps,
                      int64_t now)
{
    struct hf_buf line HF_CLEANUP(hf_buf_free) = {0};
    char master[46] = "";

    if (vip->master_heard)
        guard_address_text(&vip->master, master);
    hf_write_object(writer, NULL);
    hf_write_string(writer, "id", NULL, vip->id);
    hf_write_string(writer, "state", NULL, vip_state_name(vip->state));
    hf_write_string(writer, "reason", NULL, vip->reason);
    hf_write_string(writer, "interface", NULL, vip->interface);
    hf_write_string(writer, "lock", NULL, vip->lock);
    hf_write_string(writer, "right", NULL, vip_right_name(vip->right));
    hf_write_bool(writer, "has_right", NULL, vip->has_right);
    hf_write_bool(writer, "promoted", NULL, vip->promoted);
    hf_write_bool(writer, "stands_back", NULL, vip->stands_back);
    hf_write_bool(writer, "vrid_chosen", NULL, vip->vrid_chosen);
    hf_write_int(writer, "version", NULL, vip->version);
    hf_write_int(writer, "vrid", NULL, vip->vrid);
    hf_write_int(writer, "priority", NULL, vip->priority);
    hf_write_int(writer, "token", NULL, (int64_t)vip->token);
    hf_write_int(writer, "changes", NULL, (int64_t)vip->changes);
    write_time(writer, "since_ms", vip->since, now);
    write_addresses(writer, vip);
    hf_write_string(writer, "master", NULL, master);
    hf_write_int(writer, "master_priority", NULL, vip->master_priority);
    hf_write_int(writer, "sent", NULL, (int64_t)vip->sent);
    hf_write_int(writer, "heard", NULL, (int64_t)vip->heard);
    hf_write_int(writer, "refused", NULL, (int64_t)vip->refused);
    hf_write_int(writer, "contested", NULL, (int64_t)vip->contested);
    hf_write_int(writer, "became_master", NULL, (int64_t)vip->became_master);
    hf_write_string(writer, "refusal", NULL, vip->refusal);
    hf_write_string(writer, "fault", NULL, vip->fault);
    vip_line(&line, vip, master, now);
    write_steps(writer, steps, &line);
    hf_write_end(writer);

    hf_write_line(writer, "%s", hf_buf_text(&line));
}

static void write_status(struct hf_writer *writer, const struct guard_status *status, int64_t now)
{
    hf_write_int(writer, "pid", NULL, status->pid);
    hf_write_line(writer, "guard: process %u", status->pid);
    write_gate(writer, &status->gate);
    if (status->lease.lease_ms != 0)
        hf_write_int(writer, "lease_ms", NULL, status->lease.lease_ms);
    write_clock(writer, &status->clock, now);
    write_watchdog(writer, &status->watchdog);
    hf_write_list(writer, "servers");
    for (size_t i = 0; i < status->server_count; i++)
        write_server(writer, &status->servers[i], now);
    hf_write_end(writer);
    guard_write_paths(writer, status, "path", true);
    hf_write_list(writer, "locks");
    for (size_t i = 0; i < status->lock_count; i++)
        write_lock(writer, &status->locks[i], now);
    hf_write_end(writer);
    hf_write_list(writer, "vips");
    for (size_t i = 0; i < status->address_count; i++)
        write_gated(writer, &status->addresses[i], now);
    hf_write_end(writer);
    hf_write_list(writer, "routers");
    for (size_t i = 0; i < status->vip_count; i++)
        write_vip(writer, &status->vips[i], guard_status_steps(status, status->vips[i].id), now);
    hf_write_end(writer);
}

char *guard_report(const struct guard_status *status, bool json)
{
    struct hf_writer *writer = hf_writer_new(json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    char *text;

    write_status(writer, status, hf_boottime_ns());
    text = hf_writer_finish(writer);
    hf_writer_free(writer);
    return text;
}
