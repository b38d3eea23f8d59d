/* count.c - starts a number of resources on three nodes, changes one parameter, and prints what that has
 * cost.
 *
 *   count RESOURCES
 *
 * Under `valgrind --tool=callgrind --instr-atstart=no', the profile has the instructions of that change on
 * all three nodes, without those of the scheduler's thread. */
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

#if __has_include(<valgrind/callgrind.h>)
#include <valgrind/callgrind.h>
#else
#define CALLGRIND_START_INSTRUMENTATION ((void)0)
#define CALLGRIND_STOP_INSTRUMENTATION ((void)0)
#endif

#include "lib/buf.h"
#include "lib/xml.h"
#include "tests/cost/group.h"

enum { GROUP_SIZE = 5 };

static bool counting;

static void around_scheduler(bool begins)
{
    if (counting && begins)
        CALLGRIND_STOP_INSTRUMENTATION;
    else if (counting)
        CALLGRIND_START_INSTRUMENTATION;
}

static char *configuration(int resources)
{
    struct hf_buf text = {0};

    hf_buf_puts(&text,
                "<change><create into='crm_config'><cluster_property_set id='options'>"
                "<nvpair id='fencing' name='stonith-enabled' value='false'/>"
                "</cluster_property_set></create><create into='rsc_defaults'><meta_attributes id='defaults'>"
                "<nvpair id='sticky' name='resource-stickiness' value='100'/></meta_attributes></create>");
    for (int i = 0; i < resources; i++) {
        if (i % GROUP_SIZE == 0)
            hf_buf_printf(&text, "<create into='resources'><group id='g%d'>", i);
        hf_buf_printf(
            &text,
            "<primitive id='r%d' class='ocf' provider='lab' type='Mark'><instance_attributes id='r%d-p'>"
            "<nvpair id='r%d-word' name='word' value='old'/></instance_attributes>"
            "<operations><op id='r%d-m' name='monitor' interval='60s'/></operations></primitive>",
            i, i, i, i);
        if (i % GROUP_SIZE == GROUP_SIZE - 1 || i == resources - 1)
            hf_buf_puts(&text, "</group></create>");
    }
    hf_buf_puts(&text, "</change>");
    return hf_buf_take(&text);
}

static void change_parameter(struct group *group, const char *value)
{
    HF_CLEANUP(hf_freep)
    char *change =
        hf_asprintf("<change><set id='r4-word'><attr name='value' value='%s'/></set></change>", value);

    group_change(group, change);
}

static void print_counts(const char *step, struct group_counts before, struct group_counts after)
{
    printf("%s_messages=%zu\n", step, after.messages - before.messages);
    printf("%s_bytes=%zu\n", step, after.bytes - before.bytes);
    printf("%s_stored=%zu\n", step, after.stored - before.stored);
    printf("%s_operations=%zu\n", step, after.operations - before.operations);
}

int main(int argc, char **argv)
{
    struct group_counts before;
    struct group *group;
    int64_t resources;
    char *text;

    if (argc != 2 || !hf_parse_int64(argv[1], &resources) || resources < GROUP_SIZE || resources > 100000) {
        fputs("usage: count RESOURCES\n", stderr);
        return 2;
    }
    hf_xml_init();
    group = group_new(around_scheduler);
    text = configuration((int)resources);
    before = group_counts(group);
    group_change(group, text);
    free(text);
    print_counts("start", before, group_counts(group));

    change_parameter(group, "first"); /* The scheduler's copy catches up with the results of the start. */
    group_rest(group, 100);
    printf("running=%zu\n", group_counts(group).running);
    printf("heap=%zu\n", (mallinfo2().uordblks + mallinfo2().hblkhd) / GROUP_NODES);

    before = group_counts(group);
    counting = true;
    CALLGRIND_START_INSTRUMENTATION;
    change_parameter(group, "second");
    CALLGRIND_STOP_INSTRUMENTATION;
    print_counts("change", before, group_counts(group));
    group_free(group);
    return 0;
}
