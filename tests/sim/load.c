/* load.c - the configuration of the clusters in random runs. */
#include <inttypes.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/xml.h"
#include "tests/sim/run.h"

const char *const load_exclusive[] = {"plain", "leased", "gated", "first", "second", "app", "solo", NULL};
const char *const load_vips[] = {"vip", "inner", "outer", NULL};
const struct cluster_order load_orders[] = {
    {"first", "second"}, {"plain", "app"}, {"leased", "app"}, {NULL, NULL}};

static void load_pair(struct hf_buf *xml, const char *set, const char *id, const char *name,
                      const char *value)
{
    hf_buf_printf(xml, "<%s id='%s-%s-set'><nvpair id='%s-%s' name='%s' value='%s'/></%s>", set, id, name, id,
                  name, name, value, set);
}

/* --- the operator's edits --- */

/* A configuration that is being written. */
struct draft {
    struct hf_buf xml;
    const struct plan *plan;
    int64_t now; /* the edits that are active at this time apply */
};

/* Edits of the whole cluster have the resource LOAD_VIP. */
static const struct fault *load_edit(const struct draft *draft, enum fault_kind kind, enum plan_load resource)
{
    for (const struct fault *fault = draft->plan->faults; fault < draft->plan->faults + draft->plan->count;
         fault++)
        if (fault->kind == kind && fault->resource == resource && fault_is_active(fault, draft->now))
            return fault;
    return NULL;
}

static bool load_has(const struct draft *draft, enum plan_load load)
{
    return draft->plan->load[load] && load_edit(draft, FAULT_DELETE, load) == NULL;
}

/* --- operations --- */

/* Writes nothing if the defaults apply. */
static void load_operation(struct draft *draft, const char *id, const char *name, int64_t timeout_ms,
                           int64_t on_fail)
{
    if (timeout_ms == 0 && on_fail == ON_FAIL_RESTART)
        return;
    hf_buf_printf(&draft->xml, "<op id='%s-%s' name='%s' interval='0'", id, name, name);
    if (timeout_ms != 0)
        hf_buf_printf(&draft->xml, " timeout='%" PRId64 "ms'", timeout_ms);
    if (on_fail != ON_FAIL_RESTART)
        hf_buf_printf(&draft->xml, " on-fail='%s'", plan_on_fails[on_fail]);
    hf_buf_puts(&draft->xml, "/>");
}

/* The timeout exceeds the allowed recovery time, so a run fails if the cluster waits for a lost result. */
static void load_monitor(struct hf_buf *xml, const char *id, int seconds, const char *role, int64_t on_fail)
{
    hf_buf_printf(xml, "<op id='%s-%d' name='monitor' interval='%ds' timeout='120s'%s", id, seconds, seconds,
                  role);
    if (on_fail != ON_FAIL_RESTART)
        hf_buf_printf(xml, " on-fail='%s'", plan_on_fails[on_fail]);
    hf_buf_puts(xml, "/>");
}

/* Returns 0 for the default. */
static int64_t load_stop_timeout(const struct draft *draft, enum plan_load load)
{
    const struct fault *edit = load_edit(draft, FAULT_SET_TIMEOUT, load);
    int64_t ms = plan_timeout_ms(draft->plan, load == LOAD_APP ? SETTING_APP_TIMEOUT : SETTING_STOP_TIMEOUT);

    if (edit != NULL)
        return ms * edit->size / 100;
    return ms == plan_timeout_ms(draft->plan, SETTING_TIMEOUT) ? 0 : ms;
}

static bool load_is_promotable(enum plan_load load)
{
    return load == LOAD_PROMOTABLE || load == LOAD_GATED_PROMOTABLE;
}

static void load_operations(struct draft *draft, const char *id, enum plan_load load)
{
    const int64_t *setting = draft->plan->setting;
    int64_t on_fail = setting[SETTING_ON_FAIL] == ON_FAIL_DEMOTE ? ON_FAIL_RESTART : setting[SETTING_ON_FAIL];

    hf_buf_puts(&draft->xml, "<operations>");
    load_operation(draft, id, "start", setting[SETTING_START_TIMEOUT], setting[SETTING_ON_START_FAIL]);
    load_operation(draft, id, "stop", load_stop_timeout(draft, load),
                   setting[SETTING_STOP_BLOCKS] ? ON_FAIL_BLOCK : ON_FAIL_RESTART);
    load_operation(draft, id, "monitor", setting[SETTING_PROBE_TIMEOUT], ON_FAIL_RESTART);
    if (load_is_promotable(load)) {
        load_operation(draft, id, "promote", setting[SETTING_START_TIMEOUT], ON_FAIL_RESTART);
        load_operation(draft, id, "demote", load_stop_timeout(draft, load), ON_FAIL_RESTART);
        load_monitor(&draft->xml, id, 4, " role='Promoted'", setting[SETTING_ON_FAIL]);
        load_monitor(&draft->xml, id, 5, " role='Unpromoted'", on_fail);
    } else {
        load_monitor(&draft->xml, id, 2, "", on_fail);
    }
    hf_buf_puts(&draft->xml, "</operations>");
}

/* --- resources --- */

static void load_agent(struct draft *draft, const char *id, enum plan_load load)
{
    struct hf_buf *xml = &draft->xml;
    const char *type = load_is_promotable(load) ? "Stateful" : "Dummy";
    bool gated = load == LOAD_GATED || load == LOAD_GATED_PROMOTABLE;

    hf_buf_printf(xml, "<primitive id='%s' class='ocf' provider='heartbeat' type='%s'>", id,
                  draft->plan->setting[SETTING_RELOAD] ? "Reloadable" : type);
    if (load == LOAD_LEASED || gated)
        load_pair(xml, "meta_attributes", id, "requires", "lease");
    if (gated)
        load_pair(xml, "meta_attributes", id, "gated", "true");
    if ((load == LOAD_PLAIN || load == LOAD_LEASED) && draft->plan->setting[SETTING_MIGRATE])
        load_pair(xml, "meta_attributes", id, "allow-migrate", "true");
    if (load_edit(draft, FAULT_UNMANAGE, load) != NULL)
        load_pair(xml, "meta_attributes", id, "is-managed", "false");
    if (load_edit(draft, FAULT_SET_PARAMETER, load) != NULL)
        load_pair(xml, "instance_attributes", id, "size", "large");
    load_operations(draft, id, load);
    hf_buf_puts(xml, "</primitive>");
}

static void load_primitive(struct draft *draft, const char *into, const char *id, enum plan_load load)
{
    if (!load_has(draft, load))
        return;
    hf_buf_printf(&draft->xml, "<create into='%s'>", into);
    load_agent(draft, id, load);
    hf_buf_puts(&draft->xml, "</create>");
}

static void load_promotion_score(struct hf_buf *xml, const char *id)
{
    hf_buf_printf(
        xml,
        "<create into='constraints'><rsc_location id='%s-may' rsc='%s-clone'>"
        "<rule id='%s-rule' role='Promoted' score='1000'>"
        "<expression id='%s-any' attribute='#uname' operation='defined'/></rule></rsc_location></create>",
        id, id, id, id);
}

static void load_clone(struct draft *draft, const char *id, enum plan_load load)
{
    struct hf_buf *xml = &draft->xml;

    if (!load_has(draft, load))
        return;
    hf_buf_printf(xml, "<create into='resources'><clone id='%s-clone'>", id);
    if (load_is_promotable(load))
        load_pair(xml, "meta_attributes", id, "promotable", "true");
    if (load == LOAD_SOLO)
        load_pair(xml, "meta_attributes", id, "clone-max", "1");
    if (draft->plan->setting[SETTING_NOTIFY])
        load_pair(xml, "meta_attributes", id, "notify", "true");
    load_agent(draft, id, load);
    hf_buf_puts(xml, "</clone></create>");
    if (load_is_promotable(load))
        load_promotion_score(xml, id);
}

static void load_vip(struct hf_buf *xml, const char *id, const char *sync_group)
{
    hf_buf_printf(xml, "<create into='resources'><clone id='%s-clone'>", id);
    load_pair(xml, "meta_attributes", id, "promotable", "true");
    hf_buf_printf(xml, "<primitive id='%s' class='ocf' provider='holdfast' type='VIP'>", id);
    if (sync_group != NULL)
        load_pair(xml, "instance_attributes", id, "sync_group", sync_group);
    if (strcmp(id, "outer") == 0)
        load_pair(xml, "instance_attributes", id, "nic", "eth1");
    /* `holdfast configure vip' sets this timeout too. */
    hf_buf_printf(xml, "<operations><op id='%s-promote' name='promote' interval='0' timeout='30s'/>", id);
    load_monitor(xml, id, 4, " role='Promoted'", ON_FAIL_RESTART);
    load_monitor(xml, id, 5, " role='Unpromoted'", ON_FAIL_RESTART);
    hf_buf_puts(xml, "</operations></primitive></clone></create>");
    load_promotion_score(xml, id);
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

static void load_addresses(struct hf_buf *xml, const struct plan *plan)
{
    if (plan->load[LOAD_VIP])
        load_vip(xml, "vip", NULL);
    if (plan->load[LOAD_VIP_PAIR]) {
        load_vip(xml, "inner", "pair");
        load_vip(xml, "outer", "pair");
    }
    if (plan->load[LOAD_VIP_PAIR] && plan->seed % 2 == 0) { /* a sync group works with and without this */
        hf_buf_puts(xml,
                    "<create into='constraints'><rsc_colocation id='pair' score='INFINITY' rsc='outer-clone' "
                    "rsc-role='Promoted' with-rsc='inner-clone' with-rsc-role='Promoted'/></create>");
    }
    for (size_t i = 0; load_vips[i] != NULL && plan->load[LOAD_STEPS]; i++)
        if (plan->load[i == 0 ? LOAD_VIP : LOAD_VIP_PAIR])
            load_steps(xml, load_vips[i], plan->load[LOAD_RELEASE]);
}

static void load_app(struct draft *draft)
{
    const char *needed = load_has(draft, LOAD_PLAIN)    ? "plain"
                         : load_has(draft, LOAD_LEASED) ? "leased"
                                                        : NULL;

    load_primitive(draft, "resources", "app", LOAD_APP);
    if (load_has(draft, LOAD_APP) && needed != NULL)
        hf_buf_printf(&draft->xml,
                      "<create into='constraints'><rsc_order id='app-after' first='%s' then='app'/></create>"
                      "<create into='constraints'>"
                      "<rsc_colocation id='app-with' rsc='app' with-rsc='%s' score='%s'/></create>",
                      needed, needed, draft->plan->setting[SETTING_COLOCATED] ? "INFINITY" : "-100");
}

static void load_services(struct draft *draft)
{
    const struct plan *plan = draft->plan;

    load_primitive(draft, "resources", "plain", LOAD_PLAIN);
    load_primitive(draft, "resources", "leased", LOAD_LEASED);
    if (load_has(draft, LOAD_GROUP))
        hf_buf_puts(&draft->xml, "<create into='resources'><group id='group'/></create>");
    load_primitive(draft, "group", "first", LOAD_GROUP);
    load_primitive(draft, "group", "second", LOAD_GROUP);
    load_clone(draft, "database", LOAD_PROMOTABLE);
    load_primitive(draft, "resources", "gated", LOAD_GATED);
    if (load_has(draft, LOAD_GATED) && plan->load[LOAD_VIP] && plan->seed % 2 == 0)
        hf_buf_puts(&draft->xml,
                    "<create into='constraints'><rsc_colocation id='with-vip' score='INFINITY' rsc='gated' "
                    "with-rsc='vip-clone' with-rsc-role='Promoted'/></create>");
    load_clone(draft, "gated-database", LOAD_GATED_PROMOTABLE);
    load_app(draft);
    load_clone(draft, "solo", LOAD_SOLO);
    load_clone(draft, "copies", LOAD_COPIES);
    if (plan->load[LOAD_BANS] && plan->load[LOAD_VIP])
        load_ban(&draft->xml, "vip-clone", "Promoted");
    else if (plan->load[LOAD_BANS] && load_has(draft, LOAD_PLAIN))
        load_ban(&draft->xml, "plain", "Started");
}

/* --- the whole configuration --- */

static void load_property(struct hf_buf *xml, const char *name, const char *value)
{
    hf_buf_puts(xml, "<create into='crm_config'>");
    load_pair(xml, "cluster_property_set", "options", name, value);
    hf_buf_puts(xml, "</create>");
}

static void load_options(struct draft *draft)
{
    const struct plan *plan = draft->plan;
    struct hf_buf *xml = &draft->xml;
    int64_t policy =
        load_edit(draft, FAULT_FREEZE, LOAD_VIP) != NULL ? POLICY_FREEZE : plan->setting[SETTING_POLICY];
    char text[24];

    load_property(xml, "stonith-enabled", plan_has_fencing(plan) ? "true" : "false");
    if (plan_has_fencing(plan) && plan_has_watchdog(plan)) {
        snprintf(text, sizeof(text), "%" PRId64 "ms", plan->setting[SETTING_WATCHDOG_FENCING]);
        load_property(xml, "have-watchdog", "true");
        load_property(xml, "stonith-watchdog-timeout", text);
    }
    if (policy != POLICY_STOP)
        load_property(xml, "no-quorum-policy", plan_policies[policy]);
    if (load_edit(draft, FAULT_MAINTENANCE_MODE, LOAD_VIP) != NULL)
        load_property(xml, "maintenance-mode", "true");
    snprintf(text, sizeof(text), "%" PRId64 "ms", plan_timeout_ms(plan, SETTING_TIMEOUT));
    hf_buf_puts(xml, "<create into='op_defaults'>");
    load_pair(xml, "meta_attributes", "defaults", "timeout", text);
    hf_buf_puts(xml, "</create>");
}

static void load_device(struct hf_buf *xml)
{
    hf_buf_puts(xml, "<create into='resources'><primitive id='power' class='stonith' type='fence_sim'>");
    load_pair(xml, "instance_attributes", "power", "pcmk_host_list", "n1 n2 n3 n4 n5 n6 n7");
    hf_buf_puts(xml, "</primitive></create>");
}

/* The changes of the ledger are in rsc_defaults, and stay. */
static void load_clear(struct hf_buf *xml, const xmlNode *cib)
{
    static const char *const sections[] = {"constraints", "resources", "crm_config", "op_defaults", "alerts"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(sections); i++)
        HF_XML_EACH_ANY (element, hf_xml_child(hf_xml_child(cib, "configuration"), sections[i]))
            hf_buf_printf(xml, "<delete id='%s'/>", hf_xml_get(element, "id"));
}

char *load_edited(const struct plan *plan, const xmlNode *cib, int64_t now)
{
    struct draft draft = {.plan = plan, .now = now};

    hf_buf_puts(&draft.xml, "<change>");
    if (cib != NULL)
        load_clear(&draft.xml, cib);
    load_options(&draft);
    if (plan->protection == PROTECTION_FENCE)
        load_device(&draft.xml);
    load_addresses(&draft.xml, plan);
    load_services(&draft);
    if (plan->load[LOAD_ALERT])
        hf_buf_puts(&draft.xml, "<create into='alerts'><alert id='mail' path='smtp'>"
                                "<recipient id='mail-to' value='admin@example.org'/></alert></create>");
    hf_buf_puts(&draft.xml, "</change>");
    return hf_buf_take(&draft.xml);
}

char *load_configuration(const struct plan *plan)
{
    return load_edited(plan, NULL, 0);
}
