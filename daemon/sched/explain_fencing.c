/* explain_fencing.c - explains why a node has not been fenced, with the fence agent's message and a remedy.
 *
 * Never suggest extending pcmk_host_list.  A device that does not control the node might switch off a
 * different one, and the cluster would wrongly consider the node fenced. */
#include "daemon/sched/explain.h"
#include "daemon/sched/history.h"
#include "proto/phrases.h"

enum { LEAST_TIMEOUT_S = 60, TIMES_LONGER = 3 };

/* The last completed attempt if it failed, or the pending retry that has replaced it. */
static const xmlNode *failed_fencing(const struct run *run, const struct node *node)
{
    const xmlNode *last = NULL;

    HF_XML_EACH (event, hf_xml_child(run->status, "fence-history"), "fence-event")
        if (sc_eq(hf_xml_get(event, "target"), node->name) &&
            !history_fencing_is_outdated(node->state, event) &&
            (!sc_eq(hf_xml_get(event, "state"), "pending") || hf_xml_get(event, "last-reason") != NULL))
            last = event;
    return last != NULL && !sc_eq(hf_xml_get(last, "state"), "success") ? last : NULL;
}

/* What the reason ("DEVICE: failed on n1: ...; DEVICE: ...") says of the device, or NULL. */
static const char *said_of(const char *reason, const struct resource *device)
{
    const size_t length = strlen(device->id);

    for (const char *at = strstr(reason, device->id); at != NULL; at = strstr(at + 1, device->id))
        if (at[length] == ':' && (at == reason || at[-1] == ' ' || at[-1] == '\''))
            return at + length + 1;
    return NULL;
}

/* The first device that the reason blames, and what it says of that one. */
static struct resource *blamed_device(const struct run *run, const char *reason, const char **said)
{
    struct resource *found = NULL;

    *said = reason + strlen(reason);
    for (int i = 0; i < run->resources.n; i++) {
        struct resource *rsc = run->resources.at[i];
        const char *words = (rsc->flags & RSC_FENCE_DEVICE) ? said_of(reason, rsc) : NULL;
        if (words != NULL && words < *said) {
            *said = words;
            found = rsc;
        }
    }
    return found;
}

/* --- remedies --- */

/* Suggests three times the current timeout. */
static const char *longer_timeout(struct run *run, struct resource *device, const char *action)
{
    const char *name = hf_arena_printf(run->arena, "pcmk_%s_timeout", action);
    const char *own = sc_attr(sc_params(run, device, NULL), name);
    int64_t seconds =
        TIMES_LONGER * sc_seconds(sc_interval_or(own != NULL ? own : sc_option(run, "fencing-timeout"), 0));

    return hf_arena_printf(run->arena, "holdfast resource param %s set %s %llds", device->xml_id, name,
                           (long long)(seconds < LEAST_TIMEOUT_S ? LEAST_TIMEOUT_S : seconds));
}

static const char *remedy_of(struct run *run, const xmlNode *event, const char *reason)
{
    const char *said = NULL;
    struct resource *device = blamed_device(run, reason, &said);

    if (device == NULL)
        return NULL;
    return phrase_decode(PHRASE_IN_FENCE_RESULT, said).code == PHRASE_FENCE_TIMEOUT
               ? longer_timeout(run, device, hf_xml_get_or(event, "action", "off"))
               : sc_login_remedy(run, device, said);
}

const char *sc_confirm_remedy(struct run *run, const struct node *node)
{
    return hf_arena_printf(run->arena,
                           "holdfast fence confirm %s # Warning: never confirm a node that may still be "
                           "running. Two nodes could then write to the same data.",
                           node->name);
}

void sc_fencing_words(struct run *run, const struct node *node, struct sched_reason *reason)
{
    const xmlNode *event = failed_fencing(run, node);
    const char *said =
        event == NULL ? "" : hf_xml_get_or(event, "reason", hf_xml_get_or(event, "last-reason", ""));

    reason->kind = SCHED_CAUSE_FENCING;
    reason->cause = "the node must be fenced first, because its state is unknown";
    if (*said != '\0')
        reason->cause =
            hf_arena_printf(run->arena, "the node must be fenced first, but fencing failed: %s%s", said,
                            sc_lacks_fence_agent(said) ? " (the fence agent is not installed)" : "");
    reason->remedy = remedy_of(run, event, said);
    if (reason->remedy == NULL)
        reason->remedy = sc_confirm_remedy(run, node);
}
