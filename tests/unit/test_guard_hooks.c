/* test_guard_hooks.c - which hooks run when, from the guard's news and the agent's requests. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "daemon/guard/hooks.h"

#define MS INT64_C(1000000)
#define CONFIGURE(id, ...) configure(id, (const char *const[]){__VA_ARGS__, NULL})

static struct hooks *hooks;
static int64_t now;

static void hear(struct guard_frame frame)
{
    hooks_hear(hooks, &frame, now);
}

static void end_round(void)
{
    hear((struct guard_frame){.type = GUARD_SYNCED});
}

static struct guard_frame news(const char *id, enum vrrp_state state)
{
    struct guard_frame frame = {.type = GUARD_VIP_STATE, .vip_state = {.state = state, .lock = "vip/g"}};

    guard_copy(frame.vip_state.id, sizeof(frame.vip_state.id), id);
    return frame;
}

static void become(const char *id, enum vrrp_state state)
{
    hear(news(id, state));
    end_round();
}

static void hear_fitness(const char *id, bool poor)
{
    struct guard_frame frame = {.type = GUARD_FITNESS, .fitness.poor = poor};

    guard_copy(frame.fitness.id, sizeof(frame.fitness.id), id);
    hear(frame);
}

static void hear_lock(int64_t until, const char *holder)
{
    struct guard_frame frame = {.type = GUARD_LOCK, .lock = {.want.lock = "vip/g", .until = until}};

    guard_copy(frame.lock.holder, sizeof(frame.lock.holder), holder);
    hear(frame);
}

static void restart_guard(void)
{
    hooks_lose_guard(hooks, now);
    hear((struct guard_frame){.type = GUARD_HELLO});
}

static void configure(const char *id, const char *const *words)
{
    struct hook_set set = {0};

    for (; *words != NULL; words++)
        assert_true(hook_set_take(&set, *words));
    hooks_configure(hooks, id, &set);
}

/* Runs all hooks that are due, each of which ends at once. */
static void assert_ran(const char *expected)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ran = {0};

    for (struct hook_job *job; (job = hooks_next(hooks, now)) != NULL; hook_job_end(job)) {
        hf_buf_printf(&ran, "%s%s", ran.length > 0 ? ", " : "", job->hook.command);
        if (job->generic)
            hf_buf_printf(&ran, " %s %s %u", job->subject, hook_state_name(job->state), job->priority);
    }
    assert_string_equal(expected, hf_buf_text(&ran));
}

static int set_up(void **state)
{
    hooks = hooks_new();
    now = 1000 * MS;
    end_round();
    return 0;
}

static int tear_down(void **state)
{
    hooks_free(hooks);
    return 0;
}

static void begin_as_master(void)
{
    CONFIGURE("a", "notify=n");
    become("a", VRRP_BACKUP);
    hear_lock(now + 900 * MS, "");
    become("a", VRRP_MASTER);
    assert_ran("n a BACKUP 100, n a MASTER 100");
}

static void options_are_read(void **state)
{
    static const char *const wrong[] = {" ",           "user=nobody",  "user= x",       "user=a: x",
                                        "user=:a x",   "timeout=0 x",  "timeout=1e9 x", "timeout=nan x",
                                        "timeout=. x", "priority=0 x", "name='open x",  "timeout=86401 x"};
    struct hook hook;

    assert_null(hook_parse("notify", " name='a b' timeout=0.5s user=u:g priority=7 LANG=C x; y", &hook));
    assert_string_equal("a b", hook.name);
    assert_string_equal("u:g", hook.user);
    assert_int_equal(500, hook.timeout_ms);
    assert_int_equal(7, hook.priority);
    assert_string_equal("LANG=C x; y", hook.command);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(wrong); i++) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = hook_parse("notify", wrong[i], &hook);

        assert_int_equal(HF_REFUSED, hf_error_kind(error));
    }
}

static void a_weight_counts_for_the_whole_group(void **state)
{
    struct guard_frame weighted = news("a", VRRP_BACKUP);

    CONFIGURE("b", "notify=n", "priority=150", "sync_group=g");
    weighted.vip_state.track_weight = -20;
    hear(weighted);
    hear(weighted);
    become("b", VRRP_BACKUP);
    assert_ran("n b BACKUP 130");
    hear(news("a", VRRP_MASTER));
    become("b", VRRP_MASTER);
    assert_ran("n b MASTER 150");
    hear(weighted);
    weighted.vip_state.gone = true;
    hear(weighted);
    end_round();
    hooks_stopped(hooks, "b");
    assert_ran("n b STOP 130");
}

static void each_state_has_its_hook(void **state)
{
    struct guard_frame weighted = news("a", VRRP_MASTER);

    CONFIGURE("a", "notify_master=m", "notify_backup=b", "notify_fault=f", "notify_stop=s", "notify=n \n",
              "priority=150");
    end_round();
    assert_ran("");
    become("a", VRRP_BACKUP);
    become("a", VRRP_BACKUP);
    assert_ran("b, n a BACKUP 150");
    weighted.vip_state.track_weight = -20;
    hear(weighted);
    hear_fitness("a", true);
    end_round();
    assert_ran("m, n a MASTER 130");
    become("a", VRRP_BACKUP);
    assert_ran("f, n a FAULT 150");
    hooks_stopped(hooks, "a");
    hooks_stopped(hooks, "a");
    assert_true(hooks_are_busy(hooks, "a"));
    assert_ran("s, n a STOP 150");
    assert_false(hooks_are_busy(hooks, NULL));
}

static void half_a_round_is_no_transition(void **state)
{
    begin_as_master();
    hear(news("a", VRRP_BACKUP));
    assert_ran("");
    hear_fitness("a", true);
    end_round();
    assert_ran("n a FAULT 100");
}

static void a_slow_hook_delays_only_later_transitions(void **state)
{
    struct hook_job *slow, *other;

    CONFIGURE("a", "notify_backup=timeout=1 slow", "notify=n");
    CONFIGURE("b", "notify_master=m");
    become("a", VRRP_BACKUP);
    become("a", VRRP_MASTER);
    slow = hooks_next(hooks, now);
    become("b", VRRP_MASTER);
    assert_ran("m");
    now = hooks_deadline(hooks);
    assert_int_equal(slow->step_at + HOOK_HEAD_START_MS * MS, now);
    assert_ran("n a BACKUP 100");
    now = hooks_deadline(hooks);
    other = hooks_next(hooks, now);
    assert_ptr_equal(slow, other);
    assert_int_equal(HOOK_TERMINATED, slow->step);
    now += HOOK_KILL_MS * MS;
    end_round();
    assert_ptr_equal(slow, hooks_next(hooks, now));
    assert_int_equal(HOOK_KILLED, slow->step);
    assert_ran("");
    hook_job_end(slow);
    assert_ran("n a MASTER 100");
}

static void a_full_queue_ends_in_the_present_state(void **state)
{
    unsigned count = 0;

    CONFIGURE("a", "notify=n");
    for (int i = 0; i <= 1000; i++)
        become("a", i % 2 == 0 ? VRRP_BACKUP : VRRP_MASTER);
    for (struct hook_job *job; (job = hooks_next(hooks, now)) != NULL; hook_job_end(job))
        count++;
    assert_int_equal(HOOKS_WAITING_MAX, count);
    end_round();
    assert_ran("n a BACKUP 100");
}

static void a_group_runs_its_hooks_once(void **state)
{
    CONFIGURE("a", "sync_group=g", "group_notify=first", "notify_fault=f");
    CONFIGURE("b", "sync_group=g", "group_notify=second");
    become("a", VRRP_BACKUP);
    become("b", VRRP_BACKUP);
    become("unhooked", VRRP_FAULT);
    assert_ran("f, first g BACKUP 0, first g FAULT 0");
    hear(news("unhooked", VRRP_MASTER));
    hear(news("a", VRRP_MASTER));
    become("b", VRRP_MASTER);
    assert_ran("first g MASTER 0");
    hooks_stopped(hooks, "a");
    assert_ran("");
    hooks_stopped(hooks, "b");
    assert_true(hooks_are_busy(hooks, "b"));
    assert_ran("first g STOP 0");
}

static void changing_hooks_is_no_transition(void **state)
{
    become("a", VRRP_MASTER);
    CONFIGURE("a", "notify=n", "group_notify=g");
    end_round();
    CONFIGURE("a", "notify=new", "group_notify=g");
    end_round();
    assert_ran("");
    become("a", VRRP_BACKUP);
    assert_ran("new a BACKUP 100, g a BACKUP 0");
    CONFIGURE("a", "priority=100");
    become("a", VRRP_MASTER);
    assert_ran("");
}

static void a_restarted_guard_that_keeps_the_lock_is_no_transition(void **state)
{
    begin_as_master();
    restart_guard();
    become("a", VRRP_BACKUP);
    now += 500 * MS;
    become("a", VRRP_MASTER);
    now += 500 * MS;
    assert_ran("");
}

static void a_restarted_guard_that_lost_the_lock_is_backup(void **state)
{
    begin_as_master();
    restart_guard();
    become("a", VRRP_BACKUP);
    hear_lock(0, "n2");
    end_round();
    assert_ran("n a BACKUP 100");
}

static void a_dead_guard_is_master_until_its_lease_ends(void **state)
{
    begin_as_master();
    hooks_lose_guard(hooks, now);
    assert_int_equal(now + 900 * MS, hooks_deadline(hooks));
    assert_ran("");
    now += 900 * MS;
    assert_ran("n a BACKUP 100");
    restart_guard();
    become("a", VRRP_BACKUP);
    assert_ran("");
}

static void a_frozen_guard_is_not_master(void **state)
{
    begin_as_master();
    now += HOOKS_SILENCE_MS * MS;
    assert_ran("n a BACKUP 100");
}

static void a_fault_outlasts_the_guard_until_a_monitor(void **state)
{
    CONFIGURE("a", "notify=n");
    become("a", VRRP_FAULT);
    assert_ran("n a FAULT 100");
    restart_guard();
    become("a", VRRP_BACKUP);
    assert_ran("");
    hooks_monitored(hooks, "a", now);
    assert_ran("");
    now += HOOKS_RETOLD_MS * MS;
    end_round();
    hooks_monitored(hooks, "a", now);
    assert_ran("n a BACKUP 100");
}

static void the_first_hook_waits_for_tracked_scripts(void **state)
{
    CONFIGURE("a", "notify=n", "track_script=x");
    become("a", VRRP_BACKUP);
    hear_fitness("a", true);
    end_round();
    hooks_monitored(hooks, "a", now);
    assert_ran("n a FAULT 100");
    hear_fitness("a", false);
    CONFIGURE("b", "notify=n", "track_attribute=x");
    CONFIGURE("c", "notify=n", "track_script=x");
    hear(news("b", VRRP_BACKUP));
    become("c", VRRP_BACKUP);
    assert_ran("n a BACKUP 100");
    hooks_monitored(hooks, "b", now);
    assert_ran("n b BACKUP 100");
    become("c", VRRP_MASTER);
    assert_ran("n c BACKUP 100, n c MASTER 100");
}

static void read_hooks(const char *id, struct hook_set *set)
{
    hook_set_take(set, "notify=n");
    hook_set_take(set, "group_notify=g");
    hook_set_take(set, "sync_group=g");
}

static void the_next_daemon_runs_what_was_missed(void **state)
{
    static const char saved[] = "INSTANCE MASTER a\nINSTANCE BACKUP b\nGROUP MASTER g\n";
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    hooks_restore(hooks, "damaged\nINSTANCE MASTER\n", read_hooks);
    hooks_restore(hooks, saved, read_hooks);
    restart_guard();
    hear(news("a", VRRP_MASTER));
    become("b", VRRP_MASTER);
    hooks_save(hooks, &text);
    assert_string_equal(saved, hf_buf_text(&text));
    assert_ran("n b MASTER 100");
    hf_buf_reset(&text);
    hooks_save(hooks, &text);
    assert_non_null(strstr(hf_buf_text(&text), "INSTANCE MASTER b\n"));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(options_are_read),
        TEST(each_state_has_its_hook),
        TEST(a_weight_counts_for_the_whole_group),
        TEST(half_a_round_is_no_transition),
        TEST(a_slow_hook_delays_only_later_transitions),
        TEST(a_full_queue_ends_in_the_present_state),
        TEST(a_group_runs_its_hooks_once),
        TEST(changing_hooks_is_no_transition),
        TEST(a_restarted_guard_that_keeps_the_lock_is_no_transition),
        TEST(a_restarted_guard_that_lost_the_lock_is_backup),
        TEST(a_dead_guard_is_master_until_its_lease_ends),
        TEST(a_frozen_guard_is_not_master),
        TEST(a_fault_outlasts_the_guard_until_a_monitor),
        TEST(the_first_hook_waits_for_tracked_scripts),
        TEST(the_next_daemon_runs_what_was_missed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
