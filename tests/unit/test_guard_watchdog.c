/* test_guard_watchdog.c - the watchdog's device, with a file in its place. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "daemon/guardd/watchdog.h"
#include "lib/clock.h"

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

/* A simulated driver, which the linker puts in the place of ioctl().  It accepts timeouts from 2 s on. */
static struct {
    uint32_t options; /* 0: there is no driver */
    int seconds;
} driver;

int __wrap_ioctl(int fd, unsigned long request, void *argument);
int __wrap_ioctl(int fd, unsigned long request, void *argument)
{
    if (driver.options != 0 && request == WDIOC_GETSUPPORT)
        *(struct watchdog_info *)argument = (struct watchdog_info){.options = driver.options};
    else if (driver.options != 0 && request == WDIOC_SETTIMEOUT && *(int *)argument >= 2)
        driver.seconds = *(int *)argument;
    else
        return -1;
    return 0;
}

static void test_pending_reset_outlives_the_guard(void **state)
{
    HF_CLEANUP(hf_freep) char *record = hf_asprintf("%s.reset", path);
    struct watchdog *watchdog = watchdog_new(path, 600000);

    driver.options = WDIOF_MAGICCLOSE;
    assert_false(watchdog_take_over(watchdog, record, true, INT64_MAX));
    assert_null(watchdog_feed(watchdog));
    check_written("\1");
    watchdog_starve(watchdog);
    usleep(5000);
    watchdog_free(watchdog);
    assert_in_range(driver.seconds, 300, 599);

    driver.seconds = 600; /* as a killed guard leaves it */
    watchdog = watchdog_new(path, 600000);
    assert_true(watchdog_take_over(watchdog, record, true, INT64_MAX));
    assert_in_range(driver.seconds, 300, 599);
    check_written("");
    assert_null(watchdog_feed(watchdog));
    assert_int_equal(driver.seconds, 600);
    assert_int_not_equal(access(record, F_OK), 0);
    watchdog_free(watchdog);
    assert_int_equal(driver.seconds, 600);
}

/* The record as commit 47a48e7 writes it: CLOCK_BOOTTIME in milliseconds, as 64 bits in host byte order. */
static void take_over_record(int64_t reset_at, bool opens_device)
{
    HF_CLEANUP(hf_freep) char *record = hf_asprintf("%s.reset", path);
    struct watchdog *watchdog = watchdog_new(path, 6000000);
    int file = creat(record, 0600);

    assert_int_equal(write(file, &reset_at, 8), 8);
    close(file);
    assert_true(watchdog_take_over(watchdog, record, true, INT64_MAX));
    assert_true(watchdog_device(watchdog).running); /* or the guard would arm it with the full timeout */
    assert_int_equal(read(reader, &(char){0}, 1), opens_device ? -1 : 0);
    hf_error_free(watchdog_stop(watchdog));
    check_written("V");
    assert_false(watchdog_device(watchdog).running);
    watchdog_free(watchdog);
    unlink(record);
}

static void test_stored_record(void **state)
{
    driver.options = WDIOF_MAGICCLOSE;
    take_over_record(hf_boottime_ms() + 3000000, true);
    assert_in_range(driver.seconds, 2000, 3000);
    take_over_record(1, true); /* overdue */
    assert_int_equal(driver.seconds, 2);
    take_over_record(0, false); /* the last second */
}

static void test_deadline_without_a_configuration(void **state)
{
    HF_CLEANUP(hf_freep) char *record = hf_asprintf("%s.reset", path), *mark = hf_asprintf("%s.watchdog", path);
    HF_CLEANUP(hf_freep) char *note = hf_asprintf("%s.device", path), *fixture = hf_asprintf("600000 %s", path);
    struct watchdog *watchdog = watchdog_new(path, 600000);
    char text[128] = "";
    int file;

    driver.options = WDIOF_MAGICCLOSE;
    watchdog_use_mark(watchdog, path);
    assert_null(watchdog_feed(watchdog));
    watchdog_free(watchdog);
    check_written("\1");
    file = open(note, O_RDONLY);
    assert_true(read(file, text, sizeof(text) - 1) > 0);
    close(file);
    assert_string_equal(text, fixture);

    watchdog_keep_deadline(path, record, INT64_MAX);
    assert_int_equal(driver.seconds, 600);
    watchdog_keep_deadline(path, record, hf_boottime_ms() + 300000);
    assert_in_range(driver.seconds, 200, 300);
    check_written("");

    watchdog = watchdog_new(NULL, 600000); /* it was turned off */
    watchdog_use_mark(watchdog, path);
    watchdog_take_over(watchdog, record, true, INT64_MAX);
    watchdog_free(watchdog);
    watchdog_keep_deadline(path, record, hf_boottime_ms() + 100000);
    assert_in_range(driver.seconds, 200, 300);
    unlink(mark);
}

static struct watchdog *start_guard_with(const char *device, uint32_t timeout_ms)
{
    HF_CLEANUP(hf_freep) char *record = hf_asprintf("%s.reset", path);
    struct watchdog *watchdog = watchdog_new(device, timeout_ms);

    watchdog_use_mark(watchdog, path);
    watchdog_inherit(watchdog, path);
    watchdog_take_over(watchdog, record, true, INT64_MAX);
    return watchdog;
}

static void test_armed_device_outlives_its_setting(void **state)
{
    HF_CLEANUP(hf_freep) char *mark = hf_asprintf("%s.watchdog", path);
    struct watchdog *watchdog = start_guard_with(path, 600000);

    driver.options = WDIOF_MAGICCLOSE;
    assert_null(watchdog_feed(watchdog));
    watchdog_free(watchdog);
    check_written("\1");

    watchdog = start_guard_with(NULL, 5000);
    check_written("\1");
    assert_true(watchdog_device(watchdog).configured);
    assert_int_equal(driver.seconds, 600);
    watchdog_starve(watchdog);
    watchdog_free(watchdog);

    driver.options = 0; /* so that it can be stopped */
    watchdog = start_guard_with("/dev/null", 600000);
    check_written(""); /* the reset is still pending */
    assert_null(watchdog_feed(watchdog));
    assert_null(watchdog_stop(watchdog));
    check_written("\1V");
    assert_null(watchdog_feed(watchdog)); /* this goes to the configured device */
    check_written("");
    watchdog_free(watchdog);

    watchdog = start_guard_with(NULL, 5000);
    assert_false(watchdog_device(watchdog).configured);
    watchdog_free(watchdog);
    unlink(mark);
}

static void test_driver_without_magic_close(void **state)
{
    struct watchdog *watchdog = watchdog_new(path, 5000);
    struct hf_error *error;

    driver.options = WDIOF_SETTIMEOUT;
    error = watchdog_feed(watchdog);
    assert_non_null(strstr(hf_error_text(error), "stops if the guard dies"));
    check_written("\1");
    hf_error_free(error);
    watchdog_free(watchdog);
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
        cmocka_unit_test_setup_teardown(test_pending_reset_outlives_the_guard, setup, teardown),
        cmocka_unit_test_setup_teardown(test_driver_without_magic_close, setup, teardown),
        cmocka_unit_test_setup_teardown(test_stored_record, setup, teardown),
        cmocka_unit_test_setup_teardown(test_deadline_without_a_configuration, setup, teardown),
        cmocka_unit_test_setup_teardown(test_armed_device_outlives_its_setting, setup, teardown),
        cmocka_unit_test(test_missing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
