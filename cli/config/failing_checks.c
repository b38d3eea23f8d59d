/* failing_checks.c - see failing_checks.h. */
#include "cli/config/failing_checks.h"

#include "cli/config/changed.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "proto/checkd/verify.h"
#include "proto/guard/track.h"

enum { TRIES_MAX = 8 }; /* limits the time that a large change takes */

struct search {
    int tries;
    char *found;
};

struct failure {
    char *check, *reason;
    bool is_weighted;
};

static void failure_clear(struct failure *failure)
{
    free(failure->check);
    free(failure->reason);
}

/* Returns the verdict of the first entry that does not pass, and describes that entry. */
static enum check_verdict try_entries(struct search *search, const char *entries, struct failure *failure)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(entries);
    enum check_verdict verdict = CHECK_PASSES;

    for (char *rest = text; verdict == CHECK_PASSES && track_has_next(&rest);) {
        HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
        struct track_entry entry;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = track_parse_check(&rest, &entry);

        if (error != NULL || search->tries++ >= TRIES_MAX)
            return CHECK_UNUSABLE;
        check_watch_add(&list, "track_check", entry.subject);
        verdict = check_try_any(list.data, &failure->reason);
        failure->check = verdict != CHECK_PASSES ? hf_strdup(entry.subject) : NULL;
        failure->is_weighted = entry.weight != 0;
    }
    return verdict;
}

static struct hf_error *examine(void *context, const xmlNode *old, const xmlNode *vip)
{
    HF_CLEANUP(failure_clear) struct failure failure = {0}, old_failure = {0};
    const char *before = old != NULL ? cib_parameter(old, "track_check") : NULL;
    const char *after = changed_parameter(old, vip, "track_check");
    struct search *search = context;

    if (search->found != NULL || old == NULL || after == NULL || !resource_is_own(vip, "VIP"))
        return NULL;
    if (try_entries(search, before != NULL ? before : "", &old_failure) == CHECK_PASSES &&
        try_entries(search, after, &failure) == CHECK_FAILS)
        search->found =
            hf_asprintf("the new check '%s' fails here (%s); %s %s", failure.check, failure.reason,
                        hf_xml_get_or(vip, "id", ""),
                        failure.is_weighted
                            ? "prefers a node where it passes"
                            : "leaves a node where it fails, and counts as down if it fails on all nodes");
    return NULL;
}

char *failing_checks_find(const xmlNode *before, const xmlNode *after)
{
    struct search search = {0};

    hf_error_free(changed_each_primitive(before, after, examine, &search));
    return search.found;
}
