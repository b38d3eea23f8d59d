/* random.c - random runs of whole clusters from the command line; doc/internals/simulation.md. */
#include <inttypes.h>
#include <string.h>
#include <sys/times.h>
#include <unistd.h>

#include "lib/program.h"
#include "lib/xml.h"
#include "tests/sim/heap.h"
#include "tests/sim/run.h"

enum { REPLAY_EVERY = 20, SKIP_MOST = 100000 }; /* seeds */

static const char usage_text[] =
    "usage: random [--seed N] [--runs N] [--only WORDS] [--unexcused NAME]\n"
    "              [--first] [--no-shrink] [--print] [STORY...]\n"
    "  --seed N     begin with this seed [1, or the story's]\n"
    "  --runs N     so many seeds [1]\n"
    "  --only WORDS only the seeds of such clusters, as a story's first line has it: 'nodes=2 vip=1'\n"
    "  --unexcused NAME\n"
    "               a run fails if it needs this excuse of the judge\n"
    "  --first      end with the first run that fails\n"
    "  --no-shrink  name a failing seed, and do not tell its story\n"
    "  --print      the logs of all machines\n"
    "  STORY        a file with what a failing run printed: these faults, in place of random ones\n";

struct campaign {
    int64_t seed, runs; /* seed 0: not given */
    const char *only;
    enum excuse unexcused;
    bool first, no_shrink, print;
    uint64_t passed, failed, replayed, faults, acknowledged;
    uint64_t excused[EXCUSES]; /* runs */
    struct verdict_counts checked;
    int64_t slowest_ms;
};

static bool random_goes_on(const struct campaign *campaign, int64_t done)
{
    return done < campaign->runs && !(campaign->first && campaign->failed > 0);
}

static void random_judge(struct campaign *campaign, struct plan *plan, struct outcome outcome)
{
    if (outcome.rule == NULL && plan->seed % REPLAY_EVERY == 0) {
        campaign->replayed++;
        if (!cib_digest_equal(run_plan(plan, false).trace, outcome.trace))
            outcome = (struct outcome){.rule = "seeds replay", .text = "two runs of it differ"};
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(outcome.checked.verdicts); i++)
        campaign->checked.verdicts[i] += outcome.checked.verdicts[i];
    for (size_t i = 0; i < EXCUSES; i++)
        campaign->excused[i] += outcome.excused[i] > 0;
    campaign->checked.alerts += outcome.checked.alerts;
    campaign->checked.trials += outcome.checked.trials;
    campaign->faults += plan->count;
    campaign->acknowledged += outcome.acknowledged;
    if (outcome.rule == NULL) {
        campaign->passed++;
        if (outcome.well_after_ms > campaign->slowest_ms)
            campaign->slowest_ms = outcome.well_after_ms;
        return;
    }
    campaign->failed++;
    printf("FAIL seed %" PRId64 ", %zu faults: %s\n", plan->seed, plan->count, outcome.text);
    if (!campaign->no_shrink && !campaign->print) {
        outcome = shrink(plan, outcome);
        plan_print(plan, stdout);
        printf("# %s\n\n", outcome.text);
    }
    fflush(stdout);
}

static bool random_is_wanted(const struct campaign *campaign, int64_t seed)
{
    struct plan plan;

    plots_begin(seed, &plan);
    return plan_is(&plan, campaign->only);
}

static struct hf_error *random_seeds(struct campaign *campaign)
{
    int64_t seed = campaign->seed != 0 ? campaign->seed : 1;
    struct plotter plotter;
    struct plan plan;

    for (int64_t i = 0; random_goes_on(campaign, i); i++, seed++) {
        for (int skipped = 0; !random_is_wanted(campaign, seed); skipped++, seed++)
            if (skipped == SKIP_MOST)
                return hf_error_new(HF_USAGE, "--only: no cluster has '%s'", campaign->only);
        plotter = plots_begin(seed, &plan);
        plan.unexcused = campaign->unexcused;
        random_judge(campaign, &plan, run_drawn(&plan, plotter, campaign->print));
    }
    return NULL;
}

static struct hf_error *random_story(struct campaign *campaign, const char *path)
{
    struct plan story;
    struct hf_error *error = plan_read(path, &story);

    printf("%s\n", path);
    for (int64_t i = 0; error == NULL && random_goes_on(campaign, i); i++) {
        struct plan plan = story;

        plan.seed = (campaign->seed != 0 ? campaign->seed : story.seed) + i;
        if (campaign->unexcused != EXCUSE_NONE)
            plan.unexcused = campaign->unexcused;
        random_judge(campaign, &plan, run_plan(&plan, campaign->print));
    }
    return error;
}

static void random_report(const struct campaign *campaign)
{
    const struct verdict_counts *checked = &campaign->checked;
    uint64_t runs = campaign->passed + campaign->failed + campaign->replayed;
    struct tms used;
    double ms;

    times(&used);
    ms = (double)(used.tms_utime + used.tms_stime + used.tms_cutime + used.tms_cstime) * 1000 /
         (double)sysconf(_SC_CLK_TCK);
    fputs("runs with an excuse:", stdout);
    for (size_t i = EXCUSE_NONE + 1; i < EXCUSES; i++)
        printf(" %s=%" PRIu64, excuse_names[i], campaign->excused[i]);
    printf("\nverdicts checked: %u healthy, %u degraded, %u down; %u alerts, %u trial failures\n",
           checked->verdicts[VERDICT_HEALTHY], checked->verdicts[VERDICT_DEGRADED],
           checked->verdicts[VERDICT_DOWN], checked->alerts, checked->trials);
    printf("%" PRIu64 " faults, %" PRIu64
           " changes acknowledged, well again within %.1f s; %.1f ms of processor time a run\n",
           campaign->faults, campaign->acknowledged, (double)campaign->slowest_ms / 1000, ms / (double)runs);
    if (heap_allocations() > 0)
        printf("%" PRIu64 " allocations a run\n", heap_allocations() / runs);
    printf("%" PRIu64 " passed, %" PRIu64 " failed\n", campaign->passed, campaign->failed);
}

int main(int argc, char **argv)
{
    struct campaign campaign = {.only = ""};
    const char *seed = "0", *runs = "1", *unexcused = excuse_names[EXCUSE_NONE];
    const struct hf_option known[] = {
        {.name = "seed", .text = &seed},
        {.name = "runs", .text = &runs},
        {.name = "only", .text = &campaign.only},
        {.name = "unexcused", .text = &unexcused},
        {.name = "first", .flag = &campaign.first},
        {.name = "no-shrink", .flag = &campaign.no_shrink},
        {.name = "print", .flag = &campaign.print},
    };
    const struct hf_program program = {.name = "random",
                                       .usage = usage_text,
                                       .options = known,
                                       .option_count = HF_ARRAY_LENGTH(known),
                                       .words = HF_WORDS_AMONG};
    int status = hf_program_options(&program, argc, argv);
    struct hf_error *error = NULL;

    if (status >= 0)
        return status;
    hf_xml_init();
    while (campaign.unexcused < EXCUSES && strcmp(excuse_names[campaign.unexcused], unexcused) != 0)
        campaign.unexcused++;
    if (!hf_parse_int64(seed, &campaign.seed) || !hf_parse_int64(runs, &campaign.runs) || campaign.runs < 1)
        error = hf_error_new(HF_USAGE, "--seed and --runs: expected numbers from 1 on");
    else if (campaign.unexcused == EXCUSES)
        error = hf_error_new(HF_USAGE, "--unexcused: there is no excuse '%s'", unexcused);
    else if (optind == argc)
        error = random_seeds(&campaign);
    for (int i = optind; error == NULL && i < argc; i++)
        error = random_story(&campaign, argv[i]);
    if (error != NULL)
        return hf_program_fail(program.name, error);
    random_report(&campaign);
    return campaign.failed > 0;
}
