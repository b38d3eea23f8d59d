/* test_copy.c - what lock servers keep of a configuration: sealed parts, and the files that they are in. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "arbiter/copy_session.h"
#include "proto/lock/copy_frame.h"
#include "daemon/copy/keeper.h"
#include "proto/copy/orders.h"
#include "proto/copy/seal.h"
#include "lib/wire.h"

#define KEY_ONE "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n"
#define KEY_TWO "ffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100\n"

static void ok(struct hf_error *error)
{
    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
}

static struct seal_keys keys_of(const char *text)
{
    struct seal_keys keys;

    ok(seal_keys_parse(text, &keys));
    return keys;
}

/* --- seals --- */

static void who_has_the_key_reads_it(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf sealed = {0}, opened = {0}, later = {0};
    struct seal_keys one = keys_of(KEY_ONE), two = keys_of(KEY_TWO), both = keys_of(KEY_TWO KEY_ONE);
    uint64_t term = 0;

    seal_close(&one, 7, "configuration", 13, &sealed);
    assert_null(memmem(sealed.data, sealed.length, "config", 6));
    assert_true(seal_open(&one, sealed.data, sealed.length, &term, &opened));
    assert_int_equal(term, 7);
    assert_string_equal(hf_buf_text(&opened), "configuration");
    assert_false(seal_open(&two, sealed.data, sealed.length, &term, &later));
    assert_int_equal(term, 7); /* the term is readable without the key */
    assert_true(seal_open(&both, sealed.data, sealed.length, &term, &later));
    assert_string_equal(hf_buf_text(&later), "configuration");
}

static void what_was_changed_is_not_read(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf sealed = {0};
    struct seal_keys keys = keys_of(KEY_ONE);

    seal_close(&keys, 7, "configuration", 13, &sealed);
    for (size_t i = 0; i < sealed.length; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf opened = {0};
        uint64_t term;

        sealed.data[i] ^= 1;
        assert_false(seal_open(&keys, sealed.data, sealed.length, &term, &opened));
        assert_false(seal_open(&keys, sealed.data, i, &term, &opened));
        sealed.data[i] ^= 1;
    }
}

/* A part as the first implementation of format 1 wrote it. */
static void an_old_part_is_read(void **state)
{
    static const uint8_t part[] = {0x01, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x07, 0x47, 0x73, 0xd1,
                                   0x2e, 0x23, 0x71, 0xbb, 0x93, 0x62, 0x52, 0x0c, 0x7e, 0xbb, 0xf8, 0xb5,
                                   0xc4, 0xfb, 0xa8, 0x2e, 0xf7, 0xf7, 0x20, 0x86, 0x99, 0x58, 0x7c, 0x6a,
                                   0xaf, 0x79, 0x48, 0x34, 0x20, 0xc2, 0xfb, 0xc6, 0x96, 0x0f, 0xf3, 0xe4,
                                   0x3e, 0x65, 0xae, 0xee, 0xc4, 0x6a, 0x43, 0xf3, 0x1a, 0x75};
    HF_CLEANUP(hf_buf_free) struct hf_buf opened = {0};
    struct seal_keys keys = keys_of(KEY_ONE);
    uint64_t term;

    assert_true(seal_open(&keys, part, sizeof(part), &term, &opened));
    assert_int_equal(term, 7);
    assert_string_equal(hf_buf_text(&opened), "configuration");
}

static void keys_are_lines_of_digits(void **state)
{
    struct seal_keys keys;
    /* NOLINTNEXTLINE(bugprone-suspicious-missing-comma): KEY_ONE "x" is one text. */
    const char *const wrong[] = {"", "\n", "0011\n", KEY_ONE "x",
                                 "zz112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n"};

    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = seal_keys_parse(wrong[i], &keys);

        assert_non_null(error);
    }
    ok(seal_keys_parse(KEY_ONE KEY_TWO KEY_ONE KEY_TWO KEY_ONE, &keys));
    assert_int_equal(keys.count, SEAL_KEYS_MAX);
}

/* --- files --- */

static int make_folder(void **state)
{
    char *folder = hf_strdup("/tmp/holdfast-copy-XXXXXX");

    *state = mkdtemp(folder);
    return *state == NULL;
}

static int remove_folder(void **state)
{
    static const char *const names[] = {"a%2Fb.copy", "a%2Fb.copy.damaged", ".spare"};

    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", (char *)*state, names[i]);

        unlink(path);
    }

    int left = rmdir(*state);

    free(*state);
    return left;
}

static struct copyfile *open_file(const char *folder)
{
    struct copyfile *file;

    ok(copyfile_open(folder, "a/b", &file));
    return file;
}

static void expect_parts(struct copyfile *file, const char *expected)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf parts = {0}, text = {0};

    ok(copyfile_read(file, &parts));

    struct hf_reader reader = hf_reader(parts.data, parts.length);

    for (uint32_t count = hf_get_u32(&reader); count > 0; count--) {
        size_t length;
        const char *part = hf_get_bytes(&reader, &length);

        hf_buf_printf(&text, "%.*s ", (int)length, part);
    }
    assert_true(hf_reader_done(&reader));
    assert_string_equal(hf_buf_text(&text), expected);
}

static void parts_are_there_after_a_restart(void **state)
{
    struct copyfile *file = open_file(*state);

    expect_parts(file, "");
    ok(copyfile_set_opening(file, 3));
    ok(copyfile_add(file, true, "whole", 5));
    ok(copyfile_add(file, false, "one", 3));
    ok(copyfile_add(file, false, "two", 3));
    copyfile_close(file);
    file = open_file(*state);
    assert_int_equal(copyfile_opening(file), 3);
    expect_parts(file, "whole one two ");
    ok(copyfile_set_opening(file, 4));
    expect_parts(file, "whole one two ");
    ok(copyfile_add(file, true, "new", 3));
    copyfile_close(file);
    file = open_file(*state);
    assert_int_equal(copyfile_opening(file), 4);
    expect_parts(file, "new ");
    copyfile_close(file);
}

static void what_was_cut_off_is_no_part(void **state)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/a%%2Fb.copy", (char *)*state);
    struct copyfile *file = open_file(*state);
    struct stat info;

    ok(copyfile_set_opening(file, 3));
    ok(copyfile_add(file, true, "whole", 5));
    ok(copyfile_add(file, false, "one", 3));
    copyfile_close(file);
    assert_int_equal(stat(path, &info), 0);
    assert_int_equal(truncate(path, info.st_size - 1), 0);
    file = open_file(*state);
    expect_parts(file, "whole ");
    ok(copyfile_add(file, false, "two", 3));
    copyfile_close(file);
    file = open_file(*state);
    expect_parts(file, "whole two ");
    copyfile_close(file);
}

static void what_is_no_copy_is_set_aside(void **state)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/a%%2Fb.copy", (char *)*state);
    int fd = open(path, O_WRONLY | O_CREAT, 0600);
    struct copyfile *file;

    assert_int_equal(write(fd, "something else that is long enough", 34), 34);
    close(fd);
    file = open_file(*state);
    expect_parts(file, "");
    ok(copyfile_set_opening(file, 1));
    copyfile_close(file);
}

/* --- who writes --- */

/* Sends a message to the server and returns its answer. */
static enum copy_answer say(struct copybook *book, struct copy_session *talk, enum copy_type type,
                            uint64_t number)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0}, answer = {0};

    hf_put_u8(&message, (uint8_t)type);
    hf_put_u64(&message, number);
    if (type != COPY_OPEN)
        hf_put_string(&message, "part");
    assert_true(copy_session_take(book, talk, message.data, message.length, &answer));
    assert_true(answer.length > COPY_HEAD + 1);
    return (enum copy_answer)answer.data[COPY_HEAD + 1];
}

static void who_is_refused_takes_nothing_from_others(void **state)
{
    struct copybook book = {.folder = *state, .most = 1000};
    struct copy_session one = {.cluster = "a/b"}, late = {.cluster = "a/b"}, next = {.cluster = "a/b"};

    assert_int_equal(say(&book, &one, COPY_OPEN, 2), COPY_BLANK);
    assert_int_equal(say(&book, &one, COPY_WHOLE, 1), COPY_DONE);
    assert_int_equal(say(&book, &late, COPY_OPEN, 1), COPY_TAKEN);
    assert_int_equal(say(&book, &one, COPY_PUT, 2), COPY_DONE);
    assert_int_equal(say(&book, &next, COPY_OPEN, 3), COPY_DONE);
    assert_int_equal(say(&book, &one, COPY_PUT, 3), COPY_TAKEN);
    copy_session_end(&book, &one);
    copy_session_end(&book, &late);
    copy_session_end(&book, &next);
}

/* --- the node's side --- */

static unsigned count_of(struct keeper_updates *updates, enum keeper_action action, unsigned server)
{
    unsigned count = 0;

    for (size_t i = 0; i < updates->count; i++)
        count += updates->items[i].action == action && updates->items[i].server == server;
    keeper_updates_reset(updates);
    return count;
}

static void answer_open(struct keeper *keeper, unsigned server, enum copy_answer what,
                        struct keeper_updates *updates)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};

    hf_put_u8(&answer, COPY_HAVE);
    hf_put_u8(&answer, (uint8_t)what);
    hf_put_u64(&answer, 0);
    hf_put_u32(&answer, 0);
    keeper_answer(keeper, server, answer.data, answer.length, updates);
}

/* Three servers, of which the last has a full disk, and no network for a while. */
static void whoever_was_ill_or_away_is_asked_again(void **state)
{
    static const char *const names[] = {"a", "b", "c"};
    HF_CLEANUP(hf_buf_free) struct hf_buf keys = {0}, order = {0};
    struct keeper *keeper = keeper_new(1);
    struct keeper_updates updates = {0};

    keeper_servers(keeper, names, 3, NULL);
    hf_put_u8(&keys, COPY_ORDER_KEYS);
    hf_put_string(&keys, KEY_ONE);
    keeper_order(keeper, 0, keys.data, keys.length, &updates);
    hf_put_u8(&order, COPY_ORDER_OPEN);
    hf_put_u64(&order, 1);
    hf_put_u64(&order, 0);
    keeper_order(keeper, 0, order.data, order.length, &updates);
    keeper_step(keeper, 0, &updates);
    assert_int_equal(count_of(&updates, KEEPER_CONNECT, 2), 1);
    for (unsigned i = 0; i < 3; i++)
        keeper_link(keeper, i, KEEPER_UP, "");
    keeper_step(keeper, 10, &updates);
    assert_int_equal(count_of(&updates, KEEPER_SEND, 2), 1);
    for (unsigned i = 0; i < 3; i++)
        answer_open(keeper, i, i == 2 ? COPY_DISK : COPY_DONE, &updates);
    keeper_step(keeper, 20, &updates);
    assert_int_equal(count_of(&updates, KEEPER_CLOSE, 2), 1);
    keeper_step(keeper, 1000, &updates);
    assert_int_equal(count_of(&updates, KEEPER_CONNECT, 2), 0);
    keeper_step(keeper, 10000, &updates);
    assert_int_equal(count_of(&updates, KEEPER_CONNECT, 2), 1);
    keeper_step(keeper, 11000, &updates);
    assert_int_equal(count_of(&updates, KEEPER_CONNECT, 2), 0);
    keeper_step(keeper, 12000, &updates); /* nobody answered */
    assert_int_equal(count_of(&updates, KEEPER_CONNECT, 2), 1);
    keeper_free(keeper);
    keeper_updates_free(&updates);
}

static void a_part_that_was_never_sent_is_not_kept(void **state)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf keys = {0}, order = {0}, answer = {0};
    struct keeper *keeper = keeper_new(1);
    struct keeper_updates updates = {0};

    keeper_servers(keeper, (const char *[]){"a"}, 1, NULL);
    hf_put_u8(&keys, COPY_ORDER_KEYS);
    hf_put_string(&keys, KEY_ONE);
    keeper_order(keeper, 0, keys.data, keys.length, &updates);
    hf_put_u8(&order, COPY_ORDER_OPEN);
    hf_put_u64(&order, 1);
    hf_put_u64(&order, 0);
    keeper_order(keeper, 0, order.data, order.length, &updates);
    keeper_link(keeper, 0, KEEPER_UP, "");
    keeper_step(keeper, 10, &updates);
    answer_open(keeper, 0, COPY_DONE, &updates);
    keeper_step(keeper, 20, &updates);
    assert_int_equal(updates.news.data[COPY_HEAD], COPY_NEWS_OPENED);
    keeper_updates_reset(&updates);
    hf_put_u8(&answer, COPY_KEPT);
    hf_put_u8(&answer, COPY_DONE);
    hf_put_u64(&answer, 1);
    keeper_answer(keeper, 0, answer.data, answer.length, &updates);
    keeper_step(keeper, 30, &updates);
    assert_int_equal(updates.news.length, 0);
    keeper_free(keeper);
    keeper_updates_free(&updates);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(who_has_the_key_reads_it),
        cmocka_unit_test(what_was_changed_is_not_read),
        cmocka_unit_test(an_old_part_is_read),
        cmocka_unit_test(keys_are_lines_of_digits),
        cmocka_unit_test_setup_teardown(parts_are_there_after_a_restart, make_folder, remove_folder),
        cmocka_unit_test_setup_teardown(what_was_cut_off_is_no_part, make_folder, remove_folder),
        cmocka_unit_test_setup_teardown(what_is_no_copy_is_set_aside, make_folder, remove_folder),
        cmocka_unit_test_setup_teardown(who_is_refused_takes_nothing_from_others, make_folder, remove_folder),
        cmocka_unit_test(whoever_was_ill_or_away_is_asked_again),
        cmocka_unit_test(a_part_that_was_never_sent_is_not_kept),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
