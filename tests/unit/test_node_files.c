/* test_node_files.c - cli/backup/node_files.h: files reach a backup unchanged, and each version's answer is
 * read. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

#include "cli/backup/node_files.h"
#include "lib/utf8.h"

static struct hf_error *transfer(const struct hf_buf *bytes, struct node_file *file)
{
    int fd = memfd_create("file", 0);
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/self/fd/%d", fd);
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};

    assert_int_equal(write(fd, bytes->data, bytes->length), bytes->length);
    node_files_add(&answer, "/no/such/file");
    node_files_add(&answer, path);
    close(fd);
    assert_true(hf_utf8_is_valid(answer.data, HF_CHARS_LINES));
    return node_files_next(&(const char *){answer.data}, file);
}

static void every_byte_arrives(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(node_file_free) struct node_file file = {0};

    for (int i = 0; i < 64 * 1024; i++)
        hf_buf_putc(&bytes, (char)i);
    assert_null(transfer(&bytes, &file));
    assert_int_equal(file.bytes.length, bytes.length);
    assert_memory_equal(file.bytes.data, bytes.data, bytes.length);
}

static void a_large_or_truncated_file_is_an_error(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(node_file_free) struct node_file file = {0}, part = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *large = NULL, *truncated = NULL;

    hf_buf_printf(&bytes, "%*s", 201 * 1024, "");
    large = transfer(&bytes, &file);
    assert_non_null(large);
    truncated = node_files_next(&(const char *){"==> /a 9 644 <==\nabc\n"}, &part);
    assert_non_null(truncated);
}

static void both_forms_are_read(void **state)
{
    const char *answer = "clock\t1\n==> /plain 4 <==\n%fc\n\n==> /encoded 4 644 <==\n%fc\n\n";
    HF_CLEANUP(node_file_free) struct node_file plain = {0}, encoded = {0}, end = {0};

    assert_null(node_files_next(&answer, &plain));
    assert_string_equal(plain.bytes.data, "%fc\n");
    assert_false(plain.exact);
    assert_null(node_files_next(&answer, &encoded));
    assert_string_equal(encoded.bytes.data, "\374\n");
    assert_int_equal(encoded.mode, 0644);
    assert_null(node_files_next(&answer, &end));
    assert_null(end.path);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_byte_arrives),
        cmocka_unit_test(a_large_or_truncated_file_is_an_error),
        cmocka_unit_test(both_forms_are_read),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
