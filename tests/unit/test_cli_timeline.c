/* test_cli_timeline.c - merges the event logs of two nodes whose clocks are an hour apart. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "cli/history/timeline.h"
#include "lib/xml.h"

/* generation, version, the node's own ms, priority, text */
static const char n1[] = "5 0 3 10 7200000000 5 n3 left: its machine is not heard any more\n"
                         "5 0 3 11 7200000100 6 transition 7: 2 actions, because a member was lost\n"
                         "5 0 3 11 7200000100 6 web_start_0 on n2\n"
                         "5 0 3 14 7200000900 5 transition 7: 2 of 2 actions done, 0 failed\n"
                         "5 0 4 15 7200900000 6 db_stop_0 on n1\n"
                         "5 0 4 16 7200900200 6 stop of db: done, exit code 0 (ok), 180 ms\n"
                         "5 0 4 16 7200900200 6 db_start_0 on n2\n";
static const char n2[] = "clock\t3600000000\n"
                         "5 0 3 10 3600000010 5 n3 left: its machine is not heard any more\n"
                         "5 0 3 12 3600000800 6 start of web: done, exit code 0 (ok), 700 ms\n"
                         "5 0 4 17 3600900900 6 start of db: done, exit code 0 (ok), 600 ms\n";

static char *tell(const struct story_teller *teller, size_t count, const xmlNode *revisions)
{
    const struct story_input input = {.teller = teller, .count = count, .revisions = revisions, .since = 1};
    struct hf_writer *writer = hf_writer_new(HF_WRITER_TEXT);
    char *text;

    story_write(writer, &input);
    text = hf_writer_finish(writer);
    hf_writer_free(writer);
    return text;
}

static void test_the_order_is_the_clusters(void **state)
{
    const struct story_teller tellers[] = {{"n2", n2}, {"n1", n1}, {"n3", NULL}};
    const char changes[] =
        "<reply><revision number=\"4\" time=\"7200899\" user=\"anna\" origin=\"resource move db n2\"/>"
        "</reply>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *revisions = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;

    (void)state;
    assert_null(hf_xml_parse(changes, strlen(changes), "test", &revisions));
    text = tell(tellers, 3, xmlDocGetRootElement(revisions));
    assert_string_equal(text, "1970-02-11 16:00:00  n2: n3 left: its machine is not heard any more\n"
                              "  08:00:00  n1         transition 7: 2 actions, because a member was lost\n"
                              "  16:00:00  n2         start of web: done, exit code 0 (ok), 700 ms\n"
                              "  16:00:00  n2         web gave no service for 0.8 s\n"
                              "  08:00:00  n1         transition 7: 2 of 2 actions done, 0 failed\n"
                              "\n1970-03-25 08:14:59  anna changed the configuration: resource move db n2\n"
                              "  08:15:00  n1         stop of db: done, exit code 0 (ok), 180 ms\n"
                              "  16:15:00  n2         start of db: done, exit code 0 (ok), 600 ms\n"
                              "  16:15:00  n2         db gave no service for 0.8 s\n");
}

static void test_nobody_tells_anything(void **state)
{
    const struct story_teller tellers[] = {{"n1", "5 0 x\n\n5 0 3 10 7200000000 5\n"}, {"n2", NULL}};
    HF_CLEANUP(hf_freep) char *text = tell(tellers, 2, NULL);

    (void)state;
    assert_string_equal(text, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_order_is_the_clusters),
        cmocka_unit_test(test_nobody_tells_anything),
    };

    setenv("TZ", "UTC", 1);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
