/* test_guard_control.c - the guard's end of its control socket: clients that come and go. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

#include "daemon/guardd/control.h"
#include "lib/clock.h"

struct world {
    char dir[32], path[64];
    struct loop *loop;
    struct control *control;
    unsigned came, left;
};

static void ok(struct hf_error *error)
{
    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
}

/* With the owner's coming and going something changes, which all clients are told. */
static void on_owner(void *context, bool present)
{
    struct world *w = context;

    *(present ? &w->came : &w->left) += 1;
    control_tell(w->control, &(struct guard_frame){.type = GUARD_SYNCED});
}

static void take_order(void *context, uint64_t client, const struct guard_frame *frame)
{
}

static void describe(void *context, uint64_t client, uint32_t only)
{
}

static const struct control_hooks hooks = {
    .order = take_order, .owner = on_owner, .describe = describe};

static void open_world(struct world *w)
{
    assert_non_null(mkdtemp(w->dir));
    snprintf(w->path, sizeof(w->path), "%s/sock", w->dir);
    ok(loop_new(&w->loop));
    ok(control_new(w->loop, w->path, &hooks, w, &w->control));
}

static void close_world(struct world *w)
{
    char lock[80];

    control_free(w->control);
    loop_free(w->loop);
    unlink(w->path);
    snprintf(lock, sizeof(lock), "%s.lock", w->path);
    unlink(lock);
    assert_int_equal(rmdir(w->dir), 0);
}

static void turn(struct world *w)
{
    loop_once(w->loop, hf_boottime_ns() + 1000000000);
}

static int connect_hearing(struct world *w, enum guard_client_kind kind, uint64_t hears)
{
    struct guard_frame hello = {.type = GUARD_HELLO, .instance = hears, .kind = kind, .pid = 1};
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);

    snprintf(address.sun_path, sizeof(address.sun_path), "%s", w->path);
    assert_int_equal(connect(fd, (struct sockaddr *)&address, sizeof(address)), 0);
    ok(guard_encode(&hello, &bytes));
    assert_int_equal(send(fd, bytes.data, bytes.length, 0), bytes.length);
    turn(w); /* it is let in */
    turn(w); /* and greeted */
    return fd;
}

static int connect_as(struct world *w, enum guard_client_kind kind)
{
    return connect_hearing(w, kind, 0);
}

/* Both end at once: that the one is gone is news for the other, which cannot be told any more. */
static void the_last_two_go_together(void **state)
{
    struct world w = {.dir = "/tmp/test-guard-control.XXXXXX"};
    int owner, others[3];

    open_world(&w);
    owner = connect_as(&w, GUARD_OWNER);
    for (int i = 0; i < 3; i++)
        others[i] = connect_as(&w, GUARD_OBSERVER);
    assert_int_equal(w.came, 1);
    close(owner);
    for (int i = 0; i < 3; i++)
        close(others[i]);
    turn(&w);
    assert_int_equal(w.left, 1);
    owner = connect_as(&w, GUARD_OWNER);
    assert_int_equal(w.came, 2);
    close(owner);
    turn(&w);
    assert_int_equal(w.left, 2);
    close_world(&w);
}

static unsigned count_frames(int fd, enum guard_frame_type type)
{
    uint8_t bytes[GUARD_FRAME_MAX];
    unsigned count = 0;
    ssize_t length;

    while ((length = recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT)) > 0) {
        struct guard_frame frame;

        ok(guard_decode(bytes, (size_t)length, &frame));
        count += frame.type == type;
    }
    return count;
}

/* One of an earlier version would take a frame that it does not know for a mistake, and go. */
static void who_does_not_ask_for_news_of_later_hears_none(void **state)
{
    struct world w = {.dir = "/tmp/test-guard-control.XXXXXX"};
    int before, today;

    open_world(&w);
    before = connect_as(&w, GUARD_OBSERVER);
    today = connect_hearing(&w, GUARD_OBSERVER, GUARD_HEARS_FITNESS | GUARD_HEARS_RIGHT | GUARD_HEARS_FAILOVER);
    control_tell(w.control, &(struct guard_frame){.type = GUARD_FITNESS, .fitness = {.id = "web"}});
    assert_int_equal(count_frames(before, GUARD_FITNESS), 0);
    assert_int_equal(count_frames(today, GUARD_FITNESS), 1);
    control_tell(w.control, &(struct guard_frame){.type = GUARD_RIGHT, .right = {.quorum = true}});
    assert_int_equal(count_frames(before, GUARD_RIGHT), 0);
    assert_int_equal(count_frames(today, GUARD_RIGHT), 1);
    control_tell(w.control, &(struct guard_frame){.type = GUARD_FAILOVER, .failover = {.id = "web"}});
    assert_int_equal(count_frames(before, GUARD_FAILOVER), 0);
    assert_int_equal(count_frames(today, GUARD_FAILOVER), 1);
    control_tell(w.control, &(struct guard_frame){.type = GUARD_FAULTS, .faults = {.id = "web"}});
    assert_int_equal(count_frames(today, GUARD_FAULTS), 0); /* as a client of version 0.2.0 */
    close(before);
    close(today);
    close_world(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_last_two_go_together),
        cmocka_unit_test(who_does_not_ask_for_news_of_later_hears_none),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
