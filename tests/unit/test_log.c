/* test_log.c - a log does not grow without bounds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <cmocka.h>

#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/log_socket.h"

static int setup(void **state)
{
    char *directory = hf_strdup("/tmp/test_log.XXXXXX");

    *state = directory;
    if (mkdtemp(directory) == NULL || chdir(directory) != 0)
        return -1;
    hf_log_open("test", true, false);
    qb_log_ctl(QB_LOG_STDERR, QB_LOG_CONF_ENABLED, QB_FALSE);
    return hf_log_to_file("log", false) ? 0 : -1;
}

static int teardown(void **state)
{
    HF_CLEANUP(hf_freep) char *directory = *state;

    hf_log_close();
    unlink("log");
    unlink("log.1");
    return chdir("/") != 0 || rmdir(directory) != 0;
}

static unsigned count_lines(const char *text)
{
    FILE *file = fopen("log", "re");
    char line[1024];
    unsigned count = 0;

    assert_non_null(file);
    while (fgets(line, sizeof(line), file) != NULL)
        count += strstr(line, text) != NULL;
    fclose(file);
    return count;
}

static void test_routine_is_thinned_and_nothing_else(void **state)
{
    for (int i = 0; i < 2 * HF_LOG_BURST; i++)
        hf_info("routine");
    hf_notice("a node left");
    assert_in_range(count_lines("info: routine"), HF_LOG_BURST - 1, HF_LOG_BURST + 1000);
    assert_int_equal(count_lines("are left out"), 1);
    assert_int_equal(count_lines("a node left"), 1);
}

static void test_a_hint_stays_on_the_line(void **state)
{
    hf_warn("cannot start: %s", "the disk is full\nhint: free some space");
    assert_int_equal(count_lines("cannot start: the disk is full; hint: free some space\n"), 1);
}

static void test_a_hung_reader_stops_no_writer(void **state)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "socket"};
    int reader = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0), sent = 0;
    char line[256] = "";

    assert_int_equal(log_socket_send("socket", "test", LOG_ERR, "lost"), LOG_SOCKET_UNUSABLE);
    assert_int_equal(bind(reader, (struct sockaddr *)&address, sizeof(address)), 0);
    for (int i = 0; i < 5000; i++)
        sent += log_socket_send("socket", "test", LOG_ERR, "100% full") == LOG_SOCKET_SENT;
    assert_in_range(sent, 1, 4999);
    while (recv(reader, line, sizeof(line) - 1, MSG_DONTWAIT) > 0)
        sent--;
    assert_int_equal(sent, 0);
    assert_memory_equal(line, "<27>", 4);
    assert_non_null(strstr(line, "]: 100% full"));
    assert_int_equal(log_socket_send("socket", "test", LOG_ERR, "again"), LOG_SOCKET_SENT);
    close(reader);
    unlink("socket");
}

static void test_a_file_is_rotated(void **state)
{
    struct stat file;

    for (int i = 0; i < 5 * HF_LOG_FILE_SIZE / 2 / 400; i++)
        hf_warn("%0400d", i);
    hf_warn("the last word");
    assert_int_equal(stat("log.1", &file), 0);
    assert_in_range(file.st_size, HF_LOG_FILE_SIZE, HF_LOG_FILE_SIZE + 1024);
    assert_int_equal(stat("log", &file), 0);
    assert_in_range(file.st_size, 1, HF_LOG_FILE_SIZE);
    assert_int_equal(count_lines("the last word"), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_routine_is_thinned_and_nothing_else),
        cmocka_unit_test(test_a_hint_stays_on_the_line),
        cmocka_unit_test(test_a_hung_reader_stops_no_writer),
        cmocka_unit_test(test_a_file_is_rotated),
    };

    return cmocka_run_group_tests(tests, setup, teardown);
}
