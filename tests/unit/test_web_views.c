/* test_web_views.c - tests what the viewers of a session receive. The test takes the place of the broker and
 * of the HTTP server, so it determines the order of requests, answers and ticks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "lib/clock.h"
#include "web/server/job.h"
#include "web/server/views.h"

enum { JOBS_MOST = 64 };

struct job {
    job_listener *listener; /* NULL once the job has ended */
    void *context;
    bool is_status;
    bool refused; /* the session had ended when the job started */
};

struct client {
    struct request request; /* must be first: a request is cast to its client */
    struct hf_buf received;
    void (*gone)(void *context);
    void *context;
};

static struct job jobs[JOBS_MOST];
static size_t job_count;
static bool logged_out;
static struct views *views;
static struct client first, second;

struct job *job_start(qb_loop_t *loop, json_t *request, job_listener *listener, void *context)
{
    assert_true(job_count < JOBS_MOST);
    jobs[job_count] = (struct job){listener, context, js_is(request, "path", "status"), logged_out};
    json_decref(request);
    return &jobs[job_count++];
}

void job_cancel(struct job *job)
{
    if (job != NULL)
        job->listener = NULL;
}

void request_stream(struct request *request, void (*gone)(void *context), void *context)
{
    ((struct client *)request)->gone = gone;
    ((struct client *)request)->context = context;
}

bool request_event(struct request *request, const char *event, const char *data)
{
    if (strcmp(event, "alive") != 0)
        hf_buf_printf(&((struct client *)request)->received, "%s;", event);
    return true;
}

void request_end_stream(struct request *request)
{
    struct client *client = (struct client *)request;

    HF_STEAL(client->gone)(client->context);
}

static void present(void *context, struct request *request, const json_t *status, const char *verdict,
                    const char *content)
{
    request_event(request, js_flag(status, "login") ? "login" : "page", content);
}

/* Answers the running status job, or all other running jobs. */
static void answer(bool status)
{
    for (size_t i = 0, count = job_count; i < count; i++) {
        json_auto_t *line = json_pack("{si sb s{}}", "code", jobs[i].refused ? HF_REFUSED : HF_OK, "login",
                                      jobs[i].refused, "answer");

        if (jobs[i].listener != NULL && jobs[i].is_status == status)
            HF_STEAL(jobs[i].listener)(jobs[i].context, line, true);
    }
}

static void join(struct client *client, bool live)
{
    assert_true(views_join(views, &client->request, "secret", live));
}

static void expect_received(struct client *client, const char *events)
{
    assert_string_equal(hf_buf_text(&client->received), events);
    hf_buf_reset(&client->received);
}

/* Each test starts with a session that has just loaded its page. */
static int load_page(void **state)
{
    job_count = 0;
    logged_out = false;
    views = views_new(NULL, present, NULL);
    join(&first, false);
    answer(true);
    answer(false);
    expect_received(&first, "page;");
    return 0;
}

static int close_all(void **state)
{
    views_tick(views, hf_monotonic_ms());
    free(views);
    hf_buf_free(&first.received);
    hf_buf_free(&second.received);
    return 0;
}

static void test_stream_after_logout_gets_no_cached_page(void **state)
{
    logged_out = true;
    join(&first, true);
    views_tick(views, hf_monotonic_ms());
    answer(false);
    expect_received(&first, "");
    answer(true);
    expect_received(&first, "login;");
}

static void test_request_after_logout_does_not_share_an_earlier_job(void **state)
{
    join(&first, false);
    logged_out = true;
    join(&second, false);
    answer(true);
    expect_received(&first, "page;");
    expect_received(&second, "");
    answer(true);
    expect_received(&second, "login;");
}

static void test_open_stream_ends_after_logout(void **state)
{
    join(&first, true);
    answer(true);
    expect_received(&first, "page;");
    logged_out = true;
    views_tick(views, hf_monotonic_ms() + 1000);
    answer(true);
    expect_received(&first, "login;");
    assert_null(first.gone);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_stream_after_logout_gets_no_cached_page, load_page, close_all),
        cmocka_unit_test_setup_teardown(test_request_after_logout_does_not_share_an_earlier_job, load_page,
                                        close_all),
        cmocka_unit_test_setup_teardown(test_open_stream_ends_after_logout, load_page, close_all),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
