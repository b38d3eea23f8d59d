/* vip.c - input from the guards and from operators for the promotion of VIPs (ocf:holdfast:VIP).
 *
 * Both use transient node attributes (history.h).  A guard reports at once that it cannot serve, long before
 * the next monitor lowers the promotion score.  Its node then ranks last regardless of scores, or is not
 * promoted at all.  An operator's move acts like a location constraint with an infinite score, without
 * creating one. */
#include <stdlib.h>

#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "daemon/sched/model.h"
#include "lib/duration.h"
#include "proto/attributes.h"
#include "proto/phrases.h"
#include "proto/vip_attribute.h"

enum { FAULTS_MAX = 255 };

bool sc_is_vip(const struct resource *rsc)
{
    return sc_ieq(rsc->type, "VIP") && sc_ieq(rsc->provider, "holdfast");
}

bool sc_is_anycast(const struct resource *clone)
{
    const struct resource *vip =
        clone->kind == KIND_CLONE && clone->children.n > 0 ? clone->children.at[0] : NULL;

    return vip != NULL && sc_is_vip(vip) && sc_eq(cib_parameter(vip->xml, "announce"), "anycast");
}

static bool is_clone_of_vip(const struct resource *top)
{
    return top->kind == KIND_CLONE && top->children.n > 0 && sc_is_vip(top->children.at[0]);
}

bool sc_belongs_with_vip(struct run *run, const struct resource *top)
{
    if (top->flags & RSC_PROMOTABLE)
        return false;
    for (int i = 0; i < run->resources.n; i++) {
        if (!is_clone_of_vip(run->resources.at[i]))
            continue;
        if (run->colocated == NULL)
            run->colocated = colocated_new(run->config);
        if (colocated_with(run->colocated, top->xml_id, run->resources.at[i]->xml_id))
            return true;
    }
    return false;
}

static bool binds_any_address(const struct resource *proxy)
{
    const char *setting = cib_parameter(proxy->xml, "ip_nonlocal_bind");
    bool binds = true;

    return sc_eq(proxy->provider, "holdfast") &&
           (sc_eq(proxy->type, "haproxy") || sc_eq(proxy->type, "nginx")) &&
           (!hf_parse_bool(setting, &binds) || binds);
}

bool sc_vip_needs_proxy_first(struct run *run, const struct resource *vip, const struct resource *proxy)
{
    if (!run->input->probes_first || vip->children.n == 0 || !sc_is_vip(vip->children.at[0]) ||
        proxy->kind != KIND_CLONE || proxy->children.n == 0 || !binds_any_address(proxy->children.at[0]))
        return false;
    HF_XML_EACH (colocation, cib_section(vip->xml, "constraints"), "rsc_colocation")
        if (sc_eq(hf_xml_get(colocation, "rsc"), vip->id) &&
            sc_eq(hf_xml_get(colocation, "with-rsc"), proxy->id) &&
            sc_score_or(run, hf_xml_get(colocation, "score"), 0) > 0)
            return true;
    return false;
}

static const char *said_of(struct run *run, const struct resource *rsc, const struct node *node,
                           const char *prefix)
{
    const char *name = rsc->history_id != NULL ? rsc->history_id : sc_base_name(run, rsc->id);

    if (!sc_is_vip(rsc))
        return NULL;
    return sc_node_attr(node, hf_arena_printf(run->arena, "%s%s", prefix, name), NULL, false);
}

enum vip_fitness sc_vip_fitness(struct run *run, const struct resource *rsc, const struct node *node)
{
    enum vip_fitness worst = VIP_SOUND;
    const char *why = said_of(run, rsc, node, HISTORY_UNFIT);

    for (int i = 0; i < rsc->children.n; i++) {
        enum vip_fitness one = sc_vip_fitness(run, rsc->children.at[i], node);

        worst = one > worst ? one : worst;
    }
    if (why == NULL)
        return worst;
    return sc_prefix(why, HISTORY_UNFIT_POOR) ? VIP_POOR : VIP_UNFIT;
}

int sc_vip_faults(struct run *run, const struct resource *rsc, const struct node *node)
{
    const char *why = said_of(run, rsc, node, HISTORY_UNFIT);
    long count;

    if (why == NULL)
        return 0;
    why += strcspn(why, ": ");
    count = *why == ':' ? strtol(why + 1, NULL, 10) : 1;
    return count < 1 ? 1 : count > FAULTS_MAX ? FAULTS_MAX : (int)count;
}

bool sc_vip_has_own_fault(struct run *run, const struct resource *rsc, const struct node *node)
{
    const char *why = said_of(run, rsc, node, HISTORY_UNFIT);

    return why != NULL && phrase_decode(PHRASE_IN_VIP_FAULT, why).code != PHRASE_TRACKED_DOWN &&
           !sc_vip_only_flaps(run, rsc, node);
}

bool sc_vip_only_flaps(struct run *run, const struct resource *rsc, const struct node *node)
{
    const char *why = said_of(run, rsc, node, HISTORY_UNFIT);

    return why != NULL && phrase_decode(PHRASE_IN_VIP_FAULT, why).code == PHRASE_TRACKED_FLAPS;
}

bool sc_vip_is_lowered(struct run *run, const struct resource *rsc, const struct node *node)
{
    if (rsc->children.n > 0)
        return sc_vip_is_lowered(run, rsc->children.at[0], node);
    return *vip_attribute_after(said_of(run, rsc, node, NODE_VIP_ATTRIBUTE), "lowered") != '\0';
}

bool sc_vip_is_delayed(struct run *run, struct resource *rsc, const struct node *node)
{
    const char *delay = sc_attr(sc_params(run, rsc, node), "preempt_delay");
    int64_t delay_us;

    return hf_duration_us(delay, HF_BARE_SECONDS, &delay_us) && delay_us > 0 &&
           said_of(run, rsc, node, HISTORY_READY) == NULL;
}

bool sc_vip_has_relapsed(struct run *run, const struct resource *rsc, const struct node *node)
{
    return sc_eq(said_of(run, rsc, node, HISTORY_READY), HISTORY_RELAPSED);
}

struct vip_placed sc_vip_placed(struct run *run, const struct resource *rsc, const struct node *node)
{
    const char *value = said_of(run, rsc, node, HISTORY_PLACED);
    struct vip_placed placed = {0};
    char *end;

    if (value == NULL)
        return placed;
    placed.time = strtoll(value, &end, 10);
    if (placed.time < 1)
        placed.time = 1;
    if (*end == '.')
        placed.number = strtoll(end + 1, NULL, 10);
    return placed;
}

bool sc_vip_moved(struct run *run, const struct resource *rsc, const struct node *node)
{
    bool moved = said_of(run, rsc, node, HISTORY_PLACED) != NULL;

    for (int i = 0; i < rsc->children.n && !moved; i++)
        moved = sc_vip_moved(run, rsc->children.at[i], node);
    if (moved && rsc->children.n == 0 && run->input->show_scores)
        sc_note(run, rsc, node, SC_INFINITY, SC_NOTE_VIP_MOVED, NULL);
    return moved;
}
