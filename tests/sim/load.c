/* load.c - the resources of the clusters in random runs. */
#include <string.h>

#include "lib/buf.h"
#include "tests/sim/machine.h"
#include "tests/sim/run.h"

const char *const load_exclusive[] = {"plain", "leased", "gated", "first", "second", NULL};
const char *const load_vips[] = {"vip", "inner", "outer", NULL};

static void load_pair(struct hf_buf *xml, const char *set, const char *id, const char *name,
                      const char *value)
{
    hf_buf_printf(xml, "<%s id='%s-%s-set'><nvpair id='%s-%s' name='%s' value='%s'/></%s>", set, id, name, id,
                  name, name, value, set);
}

/* The timeout exceeds the allowed recovery time, so a run fails if the cluster waits for a lost result. */
static void load_monitor(struct hf_buf *xml, const char *id, int seconds, const char *role)
{
    hf_buf_printf(xml, "<op id='%s-%d' name='monitor' interval='%ds' timeout='120s'%s/>", id, seconds,
                  seconds, role);
}

static void load_gate(struct hf_buf *xml, const char *id)
{
    if (strncmp(id, "gated", strlen("gated")) != 0)
        return;
    load_pair(xml, "meta_attributes", id, "requires", "lease");
    load_pair(xml, "meta_attributes", id, "gated", "true");
}

static void load_primitive(struct hf_buf *xml, const char *into, const char *id, bool leased)
{
    hf_buf_printf(xml, "<create into='%s'><primitive id='%s' class='ocf' provider='heartbeat' type='Dummy'>",
                  into, id);
    if (leased)
        load_pair(xml, "meta_attributes", id, "requires", "lease");
    load_gate(xml, id);
    hf_buf_puts(xml, "<operations>");
    load_monitor(xml, id, 2, "");
    hf_buf_puts(xml, "</operations></primitive></create>");
}

static void load_promotable(struct hf_buf *xml, const char *id, bool vip, const char *sync_group)
{
    hf_buf_printf(xml, "<create into='resources'><clone id='%s-clone'>", id);
    load_pair(xml, "meta_attributes", id, "promotable", "true");
    hf_buf_printf(xml, "<primitive id='%s' class='ocf' %s>", id,
                  vip ? "provider='holdfast' type='VIP'" : "provider='heartbeat' type='Stateful'");
    if (sync_group != NULL)
        load_pair(xml, "instance_attributes", id, "sync_group", sync_group);
    if (strcmp(id, "outer") == 0)
        load_pair(xml, "instance_attributes", id, "nic", "eth1");
    load_gate(xml, id);
    hf_buf_puts(xml, "<operations>");
    if (vip) /* as `holdfast configure vip' has it */
        hf_buf_printf(xml, "<op id='%s-promote' name='promote' interval='0' timeout='30s'/>", id);
    load_monitor(xml, id, 4, " role='Promoted'");
    load_monitor(xml, id, 5, " role='Unpromoted'");
    hf_buf_printf(
        xml,
        "</operations></primitive></clone></create>"
        "<create into='constraints'><rsc_location id='%s-may' rsc='%s-clone'>"
        "<rule id='%s-rule' role='Promoted' score='1000'>"
        "<expression id='%s-any' attribute='#uname' operation='defined'/></rule></rsc_location></create>",
        id, id, id, id);
}

/* One member of the sync group has no prepare step, and must wait for the other's. */
static void load_steps(struct hf_buf *xml, const char *id, bool releases)
{
    if (strcmp(id, "inner") != 0) {
        hf_buf_printf(xml, "<create into='%s'>", id);
        load_pair(xml, "instance_attributes", id, "prepare_step",
                  releases ? "timeout=2 on-failure=release true" : "timeout=2 true");
        hf_buf_puts(xml, "</create>");
    }
    hf_buf_printf(xml, "<create into='%s'>", id);
    load_pair(xml, "instance_attributes", id, "announce_step", "timeout=3 interval=2 true");
    hf_buf_puts(xml, "</create>");
}

static void load_options(struct hf_buf *xml, bool fencing)
{
    HF_CLEANUP(hf_freep) char *timeout = hf_asprintf("%dms", PLAN_TIMEOUT_MS);

    hf_buf_puts(xml, "<create into='crm_config'>");
    load_pair(xml, "cluster_property_set", "options", "stonith-enabled", fencing ? "true" : "false");
    hf_buf_puts(xml, "</create><create into='op_defaults'>");
    load_pair(xml, "meta_attributes", "defaults", "timeout", timeout);
    hf_buf_puts(xml, "</create>");
    if (!fencing)
        return;
    hf_buf_puts(xml, "<create into='resources'><primitive id='power' class='stonith' type='fence_sim'>");
    load_pair(xml, "instance_attributes", "power", "pcmk_host_list", "n1 n2 n3 n4 n5 n6 n7");
    hf_buf_puts(xml, "</primitive></create>");
}

/* A ban is a node attribute, so that the operator can repeat the request that ends it. */
static void load_ban(struct hf_buf *xml, const char *id, const char *role)
{
    hf_buf_printf(xml,
                  "<create into='constraints'><rsc_location id='%s-ban' rsc='%s'>"
                  "<rule id='%s-ban-rule' role='%s' score='-INFINITY'>"
                  "<expression id='%s-banned' attribute='ban' operation='eq' value='on'/>"
                  "</rule></rsc_location></create>",
                  id, id, id, role, id);
}

char *load_configuration(const struct plan *plan)
{
    struct hf_buf xml = {0};

    hf_buf_puts(&xml, "<change>");
    load_options(&xml, plan->protection == PROTECTION_FENCE);
    if (plan->load[LOAD_VIP])
        load_promotable(&xml, "vip", true, NULL);
    if (plan->load[LOAD_VIP_PAIR]) {
        load_promotable(&xml, "inner", true, "pair");
        load_promotable(&xml, "outer", true, "pair");
    }
    if (plan->load[LOAD_VIP_PAIR] && plan->seed % 2 == 0) { /* a sync group works with and without this */
        hf_buf_puts(&xml,
                    "<create into='constraints'><rsc_colocation id='pair' score='INFINITY' rsc='outer-clone' "
                    "rsc-role='Promoted' with-rsc='inner-clone' with-rsc-role='Promoted'/></create>");
    }
    for (size_t i = 0; load_vips[i] != NULL && plan->load[LOAD_STEPS]; i++)
        if (plan->load[i == 0 ? LOAD_VIP : LOAD_VIP_PAIR])
            load_steps(&xml, load_vips[i], plan->load[LOAD_RELEASE]);
    if (plan->load[LOAD_PLAIN])
        load_primitive(&xml, "resources", "plain", false);
    if (plan->load[LOAD_LEASED])
        load_primitive(&xml, "resources", "leased", true);
    if (plan->load[LOAD_GROUP]) {
        hf_buf_puts(&xml, "<create into='resources'><group id='group'/></create>");
        load_primitive(&xml, "group", "first", false);
        load_primitive(&xml, "group", "second", false);
    }
    if (plan->load[LOAD_PROMOTABLE])
        load_promotable(&xml, "database", false, NULL);
    if (plan->load[LOAD_GATED])
        load_primitive(&xml, "resources", "gated", false);
    if (plan->load[LOAD_GATED] && plan->load[LOAD_VIP] && plan->seed % 2 == 0)
        hf_buf_puts(&xml,
                    "<create into='constraints'><rsc_colocation id='with-vip' score='INFINITY' rsc='gated' "
                    "with-rsc='vip-clone' with-rsc-role='Promoted'/></create>");
    if (plan->load[LOAD_GATED_PROMOTABLE])
        load_promotable(&xml, "gated-database", false, NULL);
    if (plan->load[LOAD_BANS] && plan->load[LOAD_VIP])
        load_ban(&xml, "vip-clone", "Promoted");
    else if (plan->load[LOAD_BANS] && plan->load[LOAD_PLAIN])
        load_ban(&xml, "plain", "Started");
    if (plan->load[LOAD_ALERT])
        hf_buf_puts(&xml, "<create into='alerts'><alert id='mail' path='smtp'>"
                          "<recipient id='mail-to' value='admin@example.org'/></alert></create>");
    hf_buf_puts(&xml, "</change>");
    return hf_buf_take(&xml);
}

static bool load_is_absent(int where, bool once)
{
    return once ? where < 0 : where == -1;
}

static const char *load_find_absent(const struct cluster *cluster, const struct plan *plan, bool once)
{
    static const struct {
        enum plan_load load;
        const char *id;
    } singles[] = {{LOAD_VIP, "vip"},      {LOAD_VIP_PAIR, "inner"}, {LOAD_VIP_PAIR, "outer"},
                   {LOAD_PLAIN, "plain"},  {LOAD_LEASED, "leased"},  {LOAD_GROUP, "first"},
                   {LOAD_GROUP, "second"}, {LOAD_GATED, "gated"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(singles); i++)
        if (plan->load[singles[i].load] && load_is_absent(cluster_where(cluster, singles[i].id), once))
            return singles[i].id;
    if (plan->load[LOAD_PROMOTABLE] && load_is_absent(cluster_promoted(cluster, "database"), once))
        return "database";
    if (plan->load[LOAD_GATED_PROMOTABLE] &&
        load_is_absent(cluster_promoted(cluster, "gated-database"), once))
        return "gated-database";
    return NULL;
}

const char *load_missing(const struct cluster *cluster, const struct plan *plan)
{
    return load_find_absent(cluster, plan, true);
}

const char *load_unserved(const struct cluster *cluster, const struct plan *plan)
{
    int outer = plan->load[LOAD_VIP_PAIR] ? cluster_where(cluster, "outer") : -1;

    /* An owner without a carrier keeps the VIP if no node is better, but no client reaches it. */
    if (outer >= 0 && cluster->machines[outer].no_carrier)
        return "outer";
    return load_find_absent(cluster, plan, false);
}
