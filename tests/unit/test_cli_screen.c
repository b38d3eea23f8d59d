/* test_cli_screen.c - text on a terminal of a given size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cli/shell/screen.h"

#define END "\033[0m\033[K"

static void shows(const char *text, int rows, int columns, const char *expected)
{
    struct hf_buf out = {0};

    screen_fit(text, rows, columns, &out);
    assert_string_equal(hf_buf_text(&out), expected);
    hf_buf_free(&out);
}

static void test_what_fits_is_whole(void **state)
{
    (void)state;
    shows("a\nbc\n", 2, 2, "a" END "\nbc" END);
    shows("", 2, 2, "");
}

static void test_long_lines_are_cut_by_characters(void **state)
{
    (void)state;
    shows("abcd\n", 5, 3, "abc" END);
    shows("\xc3\xa4\xc3\xb6\xc3\xbc\n", 5, 2, "\xc3\xa4\xc3\xb6" END);
}

static void test_colours_take_no_room(void **state)
{
    (void)state;
    shows("\033[1;31mabc\033[0md\n", 5, 3, "\033[1;31mabc\033[0m" END);
}

static void test_what_is_left_out_is_counted(void **state)
{
    (void)state;
    shows("a\nb\nc\nd", 3, 9, "a" END "\nb" END "\n... 2 more lines\033[K");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_fits_is_whole),
        cmocka_unit_test(test_long_lines_are_cut_by_characters),
        cmocka_unit_test(test_colours_take_no_room),
        cmocka_unit_test(test_what_is_left_out_is_counted),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
