/* story.c - see story.h. */
#include "tests/sim/story.h"

#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "lib/xml.h"

void expect(struct report *report, bool holds, const char *what)
{
    if (holds)
        return;
    printf("%s: expected that %s\n", report->story, what);
    report->bad = true;
}

void expect_settled(struct report *report, struct cluster *cluster)
{
    expect(report, cluster_settle(cluster, 120000), "the cluster comes to rest");
    if (cluster_wrong(cluster)[0] != '\0') {
        printf("%s: %s", report->story, cluster_wrong(cluster));
        report->bad = true;
    }
}

void expect_done(struct report *report, struct cluster *cluster, unsigned node, const char *request)
{
    expect(report, cluster_request(cluster, node, request, 10000) == HF_OK, request);
}

static void story_tell(const struct story *story, struct report *report, bool *variant)
{
    story->tell(report);
    if (variant == NULL)
        return;
    *variant = true;
    story->tell(report);
    *variant = false;
}

int story_main(const struct story *stories, int argc, char **argv)
{
    return story_main_twice(stories, NULL, argc, argv);
}

int story_main_twice(const struct story *stories, bool *variant, int argc, char **argv)
{
    static const struct option known[] = {
        {"story", required_argument, NULL, 't'}, {"print", no_argument, NULL, 'p'}, {NULL, 0, NULL, 0}};
    struct report report = {0};
    const char *only = NULL;
    int option;

    while ((option = getopt_long(argc, argv, "t:p", known, NULL)) != -1) {
        if (option == 'p')
            report.print = true;
        else if (option == 't')
            only = optarg;
        else
            return 2;
    }
    hf_xml_init();
    for (const struct story *story = stories; story->name != NULL; story++) {
        if (only != NULL && strcmp(only, story->name) != 0)
            continue;
        report.story = story->name;
        report.bad = false;
        story_tell(story, &report, variant);
        printf("%s %s\n", report.bad ? "FAIL" : "ok  ", story->name);
        fflush(stdout);
        report.failed += report.bad;
        report.passed += !report.bad;
    }
    printf("%u passed, %u failed\n", report.passed, report.failed);
    return report.failed > 0;
}

int story_main_seeded(void (*run)(uint64_t seed, struct report *totals), int64_t runs, const uint64_t *found,
                      int argc, char **argv)
{
    struct report totals = {0};
    int64_t first = 1;

    if (argc > 3 || (argc > 1 && !hf_parse_int64(argv[1], &runs)) ||
        (argc > 2 && !hf_parse_int64(argv[2], &first))) {
        fprintf(stderr, "usage: %s [RUNS [FIRST-SEED]]\n", argv[0]);
        return 2;
    }
    totals.print = runs == 1;
    for (int64_t seed = first; seed < first + runs; seed++)
        run((uint64_t)seed, &totals);
    for (; argc == 1 && found != NULL && *found != 0; found++)
        run(*found, &totals);
    printf("%u passed, %u failed\n", totals.passed, totals.failed);
    return totals.failed > 0 || totals.passed == 0;
}
