/* test_log_thread.c - the guard continues while syslog is stuck. */
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/guardd/log_thread.h"
#include "lib/log.h"

enum { LINES = 3000 };

static pthread_mutex_t stuck = PTHREAD_MUTEX_INITIALIZER;
static long written, dropped;

static void count_line(int priority, const char *line)
{
    pthread_mutex_lock(&stuck);
    if (priority == LOG_WARNING)
        dropped += strtol(line, NULL, 10);
    else if (priority == LOG_NOTICE && strstr(line, "line 000") != NULL)
        written++;
    pthread_mutex_unlock(&stuck);
}

static void test_every_line_is_written_or_counted(void **state)
{
    hf_log_open("test", false, false);
    assert_true(log_thread_start(count_line, false));
    pthread_mutex_lock(&stuck);
    for (int i = 0; i < LINES; i++)
        hf_notice("line %0400d", i);
    pthread_mutex_unlock(&stuck);
    log_thread_stop(600000);
    hf_log_close();
    assert_true(written > 0 && dropped > 0);
    assert_int_equal(written + dropped, LINES);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_every_line_is_written_or_counted)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
