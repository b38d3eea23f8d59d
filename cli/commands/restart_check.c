/* restart_check.c - see restart_check.h. */
#include "cli/commands/restart_check.h"

#include <string.h>

#include "cli/check/answers.h"
#include "cli/session/question.h"
#include "cli/session/snapshot.h"

static const struct finding *find_obstacle(const struct status_report *report, const char *primitive,
                                           const char *node)
{
    static const enum finding_code codes[] = {FINDING_AGENT_MISSING, FINDING_PROGRAM_MISSING,
                                              FINDING_PROXY_CONFIG_REFUSED};
    const struct finding *found = NULL;

    for (size_t i = 0; found == NULL && i < HF_ARRAY_LENGTH(codes); i++)
        found = findings_find(&report->findings, codes[i], primitive, node);
    return found;
}

/* Returns one node's obstacle if every node that may run resources has one, or else NULL. */
static const struct finding *find_common_obstacle(const struct status_report *report, const char *primitive)
{
    const struct finding *found = NULL;

    for (const struct status_node *node = report->model->nodes;
         node < report->model->nodes + report->model->n_nodes; node++)
        if (node->online && !node->standby && (found = find_obstacle(report, primitive, node->name)) == NULL)
            break;
    return found;
}

static struct hf_error *refuse(struct session *session, const char *id, const struct finding *obstacle)
{
    if (session->interactive)
        return command_confirm(session, "%s. Stop %s all the same?", obstacle->message, id);
    return hf_error_new(HF_REFUSED,
                        "'%s' was not restarted, because it might not start again: %s\n"
                        "hint: run 'holdfast check', or add --force",
                        id, obstacle->message);
}

struct hf_error *restart_check(struct session *session, const char *id)
{
    HF_CLEANUP(check_answers_clear) struct check_answers answers = {0};
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (session->force || session->file != NULL)
        return NULL;
    answers = check_answers_ask(session, false);
    snapshot = (struct snapshot){.fresh = answers.list, .fresh_count = answers.count};
    error = snapshot_take(session, &snapshot);
    for (int i = 0; error == NULL && i < snapshot.report->n_services; i++) {
        const struct sched_service *service = &snapshot.report->services[i];
        bool is_named = strcmp(service->id, id) == 0 || strcmp(service->top, id) == 0 ||
                        strcmp(service->primitive, id) == 0;
        const struct finding *obstacle = is_named && service->node != NULL
                                             ? find_common_obstacle(snapshot.report, service->primitive)
                                             : NULL;

        if (obstacle != NULL)
            return refuse(session, id, obstacle);
    }
    return NULL;
}
