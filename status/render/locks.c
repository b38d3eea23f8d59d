/* locks.c - see locks.h. */
#include "status/render/locks.h"

#include <inttypes.h>
#include <string.h>

#include "proto/guard/report.h"

#define MS INT64_C(1000000)

enum { CLOCK_SHOWN_S = 24 * 3600 };

/* --- lock servers --- */

static void write_server(struct hf_writer *writer, const struct guard_server *server, int64_t now)
{
    int64_t silent = server->last_heard > 0 ? (now - server->last_heard) / MS : -1;

    hf_write_object(writer, NULL);
    hf_write_string(writer, "address", NULL, server->name);
    hf_write_bool(writer, "up", NULL, server->up);
    hf_write_int(writer, "silent-ms", NULL, silent);
    hf_write_string(writer, "problem", NULL, server->reason);
    hf_write_end(writer);
    if (server->reason[0] != '\0')
        hf_write_with_hint(writer, "    ", "  * Lock server %s %s: %s", server->name,
                           server->up ? "does not grant" : "DOWN", server->reason);
    else if (!server->up)
        hf_write_line(writer, "  * Lock server %s DOWN", server->name);
}

/* Where no lease is the right to an address: for how long two nodes may have it, and what ends that. */
static void write_overlap(struct hf_writer *writer, const struct guard_status *status)
{
    const struct guard_right *right = &status->right;

    hf_write_string(writer, "right", NULL, status->server_count > 0 ? "lease" : "quorum");
    hf_write_int(writer, "overlap-ms", NULL, right->quorum ? right->notice_ms : 0);
    if (!right->quorum)
        return;
    hf_write_line(writer, "  * A partition can cause split-brain for %.1f s, or longer if it is partial.",
                  right->notice_ms / 1000.0);
    hf_write_line(writer, "    hint: %s",
                  right->by_name ? "remove 'right = quorum' from guard.conf on all nodes"
                                 : "add an arbiter, or run holdfast-arbiterd on three or more nodes");
}

static void write_servers(struct hf_writer *writer, const struct guard_status *status, int64_t now)
{
    struct hf_buf up HF_CLEANUP(hf_buf_free) = {0};
    size_t count = 0;

    for (size_t i = 0; i < status->server_count; i++) {
        const struct guard_server *server = &status->servers[i];

        if (!server->up)
            continue;
        count++;
        hf_buf_printf(&up, " %s", server->name);
    }
    if (status->server_count == 0)
        hf_write_line(writer, "  * No lock servers: VIP ownership follows corosync quorum.");
    else
        hf_write_line(writer, "  * Lock servers: %zu of %zu answer: [%s ]%s", count, status->server_count,
                      hf_buf_text(&up),
                      count * 2 > status->server_count ? ""
                      : status->alone.active           ? " - no majority, but this node serves alone"
                                                       : " - NOT ENOUGH to hold or get a lock");
    write_overlap(writer, status);
    hf_write_list(writer, "servers");
    for (size_t i = 0; i < status->server_count; i++)
        write_server(writer, &status->servers[i], now);
    hf_write_end(writer);
    guard_write_paths(writer, status, "  * Path", false);
}

/* --- locks and addresses --- */

static void line_lock(struct hf_writer *writer, const struct guard_lock *lock, bool owned, int64_t now)
{
    if (owned)
        hf_write_line(writer, "  * Lock %s: owned here, term %llu, %lld ms left", lock->want.lock,
                      (unsigned long long)lock->token, (long long)((lock->until - now) / MS));
    else if (lock->holder[0] != '\0')
        hf_write_line(writer, "  * Lock %s: held by %s", lock->want.lock, lock->holder);
    else
        hf_write_line(writer, "  * Lock %s: not owned here (%s)", lock->want.lock,
                      lease_state_name(lock->state));
}

static void write_lock(struct hf_writer *writer, const struct guard_lock *lock, int64_t now)
{
    bool owned = (lock->state == LEASE_OWNING || lock->state == LEASE_CLOSING) && now < lock->until;

    hf_write_object(writer, NULL);
    hf_write_string(writer, "lock", NULL, lock->want.lock);
    hf_write_string(writer, "state", NULL, lease_state_name(lock->state));
    hf_write_bool(writer, "owned", NULL, owned);
    hf_write_int(writer, "term", NULL, (int64_t)lock->token);
    hf_write_int(writer, "left-ms", NULL, owned ? (lock->until - now) / MS : 0);
    hf_write_string(writer, "holder", NULL, lock->holder);
    hf_write_end(writer);
    line_lock(writer, lock, owned, now);
}

static void write_gated(struct hf_writer *writer, const struct guard_address *gated, int64_t now)
{
    char address[46];

    guard_address_text(&gated->address, address);
    hf_write_object(writer, NULL);
    hf_write_string(writer, "id", NULL, gated->id);
    hf_write_string(writer, "address", NULL, address);
    hf_write_string(writer, "interface", NULL, gated->interface);
    hf_write_string(writer, "lock", NULL, gated->lock);
    hf_write_bool(writer, "open", NULL, gated->until > now);
    hf_write_bool(writer, "protected", NULL, gated->protected);
    hf_write_string(writer, "problem", NULL, gated->fault);
    hf_write_end(writer);
    hf_write_line(writer, "  * Address %s on %s (%s): %s%s%s%s", address, gated->interface, gated->id,
                  gated->until > now ? "open" : "closed", gated->protected ? "" : ", NOT protected by the kernel",
                  gated->fault[0] != '\0' ? ": " : "", gated->fault);
}

/* --- the whole --- */

static void write_protection(struct hf_writer *writer, const struct guard_status *status)
{
    const struct guard_watchdog *watchdog = &status->watchdog;

    hf_write_string(writer, "gate", NULL, status->gate.kernel ? "kernel" : "user-space");
    hf_write_string(writer, "gate-problem", NULL, status->gate.kernel ? "" : status->gate.reason);
    hf_write_string(writer, "gate-hook", NULL, status->gate.kernel ? status->gate.reason : "");
    hf_write_string(writer, "watchdog", NULL, guard_watchdog_mode_name(watchdog->mode));
    hf_write_int(writer, "watchdog-timeout-ms", NULL, watchdog->timeout_ms);
    hf_write_string(writer, "watchdog-problem", NULL, watchdog->reason);
    if (status->gate.kernel)
        hf_write_line(writer, "  * Gate: kernel%s%s", status->gate.reason[0] != '\0' ? ", by " : "",
                      status->gate.reason);
    else
        hf_write_line(writer, "  * Gate: user space only: %s", status->gate.reason);
    hf_write_with_hint(writer, "    ", "  * Watchdog: %s%s%s", guard_watchdog_mode_name(watchdog->mode),
                       watchdog->reason[0] != '\0' ? ": " : "", watchdog->reason);
}

/* Set by hand, by a time service that jumps, or because the machine was stopped as a whole: worth a look for
 * a day. */
static void write_clock(struct hf_writer *writer, const struct guard_clock *clock, int64_t now)
{
    int64_t ago = (now - clock->at) / (1000 * MS), step = clock->step / MS;

    hf_write_int(writer, "clock-step-ms", NULL, step);
    hf_write_int(writer, "clock-set-seconds-ago", NULL, clock->at == 0 ? -1 : ago);
    if (clock->at == 0 || ago > CLOCK_SHOWN_S)
        return;
    hf_write_line(writer,
                  "  * The clock was set %s by %" PRId64 " ms, %" PRId64
                  " s ago. This affects certificates, date rules and logs, but not leases.",
                  step > 0 ? "forward" : "back", step > 0 ? step : -step, ago);
    hf_write_line(writer, "    hint: check time synchronization on all nodes with 'timedatectl'");
}

void locks_write_status(struct hf_writer *writer, const struct guard_status *status, int64_t now)
{
    write_servers(writer, status, now);
    hf_write_list(writer, "locks");
    for (size_t i = 0; i < status->lock_count; i++)
        write_lock(writer, &status->locks[i], now);
    hf_write_end(writer);
    hf_write_list(writer, "addresses");
    for (size_t i = 0; i < status->address_count; i++)
        write_gated(writer, &status->addresses[i], now);
    hf_write_end(writer);
    write_protection(writer, status);
    write_clock(writer, &status->clock, now);
}

void locks_write(struct hf_writer *writer, const struct status_report *report)
{
    const struct status_input *input = &report->input;

    if (input->guard == NULL && input->guard_problem == NULL)
        return;
    hf_write_line(writer, "\nLocks (as this machine's guard sees them):");
    hf_write_object(writer, "guard");
    hf_write_bool(writer, "answers", NULL, input->guard != NULL);
    hf_write_string(writer, "problem", NULL, input->guard != NULL ? "" : input->guard_problem);
    if (input->guard == NULL)
        hf_write_line(writer, "  * %s", input->guard_problem);
    else
        locks_write_status(writer, input->guard, input->boottime);
    hf_write_end(writer);
}
