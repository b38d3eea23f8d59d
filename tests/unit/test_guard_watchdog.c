/* test_guard_watchdog.c - the watchdog's device, with a file in its place. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "daemon/guardd/watchdog.h"

/* The device is a FIFO here. */
static char directory[] = "/tmp/test_guard_watchdog.XXXXXX", path[64];
static int reader;

static int setup(void **state)
{
    strcpy(directory + strlen(directory) - 6, "XXXXXX");
    assert_non_null(mkdtemp(directory));
    snprintf(path, sizeof(path), "%s/watchdog", directory);
    assert_int_equal(mkfifo(path, 0600), 0);
    reader = open(path, O_RDONLY | O_NONBLOCK);
    return reader < 0;
}

static int teardown(void **state)
{
    close(reader);
    unlink(path);
    rmdir(directory);
    return 0;
}

static void check_written(const char *expected)
{
    char bytes[64];
    ssize_t length = read(reader, bytes, sizeof(bytes));

    if (length < 0)
        length = 0;
    assert_int_equal(length, strlen(expected));
    assert_memory_equal(bytes, expected, strlen(expected));
}

static void test_device(void **state)
{
    struct watchdog *watchdog = watchdog_new(path, 5000);

    assert_true(watchdog_device(watchdog).configured);
    assert_false(watchdog_device(watchdog).running);
    assert_int_equal(watchdog_device(watchdog).timeout_ms, 5000);
    check_written("");
    assert_null(watchdog_stop(watchdog)); /* not running: nothing to stop */
    check_written("");
    assert_null(watchdog_feed(watchdog));
    assert_true(watchdog_device(watchdog).running);
    check_written("\1");
    assert_null(watchdog_feed(watchdog));
    assert_null(watchdog_feed(watchdog));
    check_written("\1\1");
    assert_null(watchdog_stop(watchdog)); /* the magic close */
    check_written("V");
    assert_false(watchdog_device(watchdog).running);
    assert_null(watchdog_feed(watchdog)); /* and again */
    check_written("\1");
    watchdog_free(watchdog); /* left running: no magic */
    check_written("");
}

static void test_missing(void **state)
{
    struct watchdog *watchdog = watchdog_new("/no/such/watchdog", 5000);
    struct hf_error *error = watchdog_feed(watchdog);

    assert_int_equal(hf_error_kind(error), HF_FAILED);
    assert_non_null(strstr(hf_error_text(error), "/no/such/watchdog"));
    hf_error_free(error);
    assert_false(watchdog_device(watchdog).running);
    watchdog_free(watchdog);
    watchdog = watchdog_new(NULL, 5000);
    assert_false(watchdog_device(watchdog).configured);
    assert_null(watchdog_feed(watchdog));
    assert_null(watchdog_stop(watchdog));
    watchdog_free(watchdog);
    watchdog_free(NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_device, setup, teardown),
        cmocka_unit_test(test_missing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
