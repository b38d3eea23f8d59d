/* test_lib_helpers.c - clocks, files, FNV, the heap, hexadecimal, quoting and running a program. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/file.h"
#include "lib/fnv.h"
#include "lib/heap.h"
#include "lib/hex.h"
#include "lib/process/program.h"
#include "lib/quote.h"

static void expect_clock(clockid_t clock, int64_t (*read_ms)(void))
{
    int64_t before = read_ms();
    struct timespec now;

    clock_gettime(clock, &now);
    assert_in_range(now.tv_sec * 1000LL + now.tv_nsec / 1000000, before, read_ms());
}

static void clocks_agree_with_the_system(void **state)
{
    int64_t before = hf_monotonic_ms();

    expect_clock(CLOCK_MONOTONIC, hf_monotonic_ms);
    expect_clock(CLOCK_BOOTTIME, hf_boottime_ms);
    expect_clock(CLOCK_REALTIME, hf_realtime_ms);
    hf_sleep_ms(2);
    assert_true(hf_monotonic_ms() > before);
}

static void a_file_is_read_up_to_its_limit(void **state)
{
    static char content[100000];
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    int fd = memfd_create("file", MFD_CLOEXEC);

    for (size_t i = 0; i < sizeof(content); i++)
        content[i] = (char)(i % 127);
    assert_int_equal(hf_write_all(fd, content, sizeof(content)), 0);
    lseek(fd, 0, SEEK_SET);
    assert_int_equal(hf_read_all(fd, sizeof(content), &bytes), 0);
    assert_int_equal(bytes.length, sizeof(content));
    assert_memory_equal(bytes.data, content, sizeof(content));
    hf_buf_reset(&bytes);
    lseek(fd, 0, SEEK_SET);
    assert_int_equal(hf_read_all(fd, sizeof(content) - 1, &bytes), EFBIG);
    close(fd);
}

static void file_errors_are_returned(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    assert_int_equal(hf_read_file("", 10, &bytes), ENOENT);
    assert_int_equal(hf_read_file(".", 10, &bytes), EISDIR);
    assert_int_equal(hf_read_file("/dev/zero", 10, &bytes), EFBIG);
    assert_int_equal(hf_write_all(-1, "x", 1), EBADF);
}

static void fnv_has_its_standard_values(void **state)
{
    assert_int_equal(hf_fnv32_text(hf_fnv32(HF_FNV32_START, "foo", 3), "bar"), 0xbf9cf968);
    assert_int_equal(hf_fnv64_text(hf_fnv64(HF_FNV64_START, "foo", 3), "bar"), 0x85944171f73967e8);
}

static void the_heap_agrees_with_a_linear_search(void **state)
{
    struct timer {
        bool queued;
        struct hf_heap_entry due;
    } timers[50] = {0};
    HF_CLEANUP(hf_heap_free) struct hf_heap heap = {0};
    unsigned seed = 1;

    for (int round = 0; round < 20000; round++) {
        struct timer *timer = &timers[(size_t)rand_r(&seed) % HF_ARRAY_LENGTH(timers)];
        int64_t least = INT64_MAX;
        size_t count = 0;

        if (round % 3 == 0 && heap.count > 0)
            timer = HF_HEAP_FIRST(&heap, struct timer, due);
        timer->queued = rand_r(&seed) % 3 != 0;
        if (timer->queued)
            hf_heap_set(&heap, &timer->due, rand_r(&seed) % 100);
        else
            hf_heap_remove(&heap, &timer->due);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(timers); i++) {
            count += timers[i].queued;
            if (timers[i].queued && timers[i].due.key < least)
                least = timers[i].due.key;
        }
        assert_int_equal(heap.count, count);
        assert_int_equal(hf_heap_first_key(&heap), least);
    }
}

static void hexadecimal_is_written_and_read(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    uint8_t bytes[3];
    size_t length;

    assert_true(hex_get("00aF9c", bytes, sizeof(bytes)));
    hex_append(&text, bytes, sizeof(bytes));
    assert_string_equal(text.data, "00af9c");
    assert_false(hex_get("00", bytes, sizeof(bytes)));
    assert_null(hex_read("0g", &length));
    assert_int_equal(length, 0);
}

static void quotes_and_backslashes_are_escaped(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    hf_buf_quoted(&text, "a\" \\");
    assert_string_equal(text.data, "\"a\\\" \\\\\"");
}

static void a_program_yields_all_its_output_and_errors(void **state)
{
    char *argv[] = {"sh", "-c", "cat; printf %60000s x >&2; exit 3", NULL};
    const struct hf_child_spec spec = {.path = "/bin/sh", .argv = argv, .input = "input"};
    HF_CLEANUP(program_result_free) struct program_result result = {0};

    assert_null(program_run(&spec, 600000, 100000, &result));
    assert_string_equal(hf_buf_text(&result.output), "input");
    assert_int_equal(result.errors.length, 60000);
    assert_int_equal(result.code, 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(clocks_agree_with_the_system),
        cmocka_unit_test(a_file_is_read_up_to_its_limit),
        cmocka_unit_test(file_errors_are_returned),
        cmocka_unit_test(fnv_has_its_standard_values),
        cmocka_unit_test(the_heap_agrees_with_a_linear_search),
        cmocka_unit_test(hexadecimal_is_written_and_read),
        cmocka_unit_test(quotes_and_backslashes_are_escaped),
        cmocka_unit_test(a_program_yields_all_its_output_and_errors),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
