/* balancers.c - see balancers.h. */
#include "web/broker/balancers.h"

#include <poll.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "proto/checkd/client.h"
#include "lib/buf.h"
#include "lib/control.h"
#include "proto/haproxy/client.h"
#include "lib/xml.h"
#include "web/broker/run.h"
#include "web/core/services.h"
#include "proto/conf/web_settings.h"

enum {
    QUICK_MS = 40, /* polling interval for the local checkers */
    SLOW_MS = 1000,
    ANSWER_MS = 2000,
    /* After a poll without changes, pause for this multiple of its CPU time. This limits polling to 2% of a
     * core. */
    REST = 50,
};

/* State that is kept between polls. */
struct looker {
    struct hf_control *checkd;
    char *request;
};

static void looker_clear(struct looker *looker)
{
    hf_control_close(HF_STEAL(looker->checkd));
    free(HF_STEAL(looker->request));
}

/* --- this machine --- */

static xmlDoc *balancers_ask_checkd(struct looker *looker, const char *request)
{
    xmlDoc *reply = NULL;

    if (looker->checkd == NULL)
        hf_error_free(hf_control_connect_to(IPVS_CONTROL_NAME, &looker->checkd));
    if (looker->checkd != NULL)
        hf_error_free(hf_control_call(looker->checkd, request, ANSWER_MS, &reply));
    if (reply == NULL)
        looker_clear(looker);
    return reply;
}

static void balancers_add_haproxy(void *services, const char *resource, const char *stat, size_t length)
{
    services_add_haproxy(services, resource, stat);
}

json_t *balancers_here(void)
{
    HF_CLEANUP(looker_clear) struct looker looker = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = balancers_ask_checkd(&looker, "<status/>");
    json_t *services = json_array();

    services_add_ipvs(services, xmlDocGetRootElement(reply));
    haproxy_ask_all(ANSWER_MS, balancers_add_haproxy, services);
    return services;
}

/* --- all nodes --- */

/* Runs `holdfast-webd --servers' on each node. Falls back to the local checkers if no node answers, for
 * example because the answers are too long. */
json_t *balancers_everywhere(void)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = run_request("<ask what='servers'/>");
    json_auto_t *services = json_array();

    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        xmlChar *text = xmlNodeGetContent(hf_xml_child(node, "answer"));
        const char *list = text == NULL ? NULL : strchr((const char *)text, '[');
        json_auto_t *others = list == NULL ? NULL : json_loads(list, 0, NULL);

        services_merge(services, others);
        xmlFree(text);
    }
    return json_array_size(services) > 0 ? json_incref(services) : balancers_here();
}

/* --- polling: each poll returns an update for the directory, or NULL if nothing changed --- */

static json_t *balancers_news(json_t *services)
{
    services_drop_load(services);
    return json_pack("{so}", "services", services);
}

static json_t *balancers_look_ipvs(struct looker *looker)
{
    HF_CLEANUP(hf_xml_doc_freep)
    xmlDoc *reply =
        balancers_ask_checkd(looker, looker->request != NULL ? looker->request : "<status after=''/>");
    const xmlNode *root = xmlDocGetRootElement(reply), *plan = hf_xml_child(root, "plan");
    json_t *services;

    if (hf_xml_child(root, "unchanged") != NULL)
        return NULL;
    if (plan != NULL) {
        free(looker->request);
        looker->request = hf_asprintf("<status after='%s'/>", hf_xml_get_or(plan, "number", ""));
    }
    services = json_array();
    services_add_ipvs(services, root);
    return balancers_news(services);
}

static json_t *balancers_look_haproxy(struct looker *looker)
{
    json_t *services = json_array();

    haproxy_ask_all(ANSWER_MS, balancers_add_haproxy, services);
    return balancers_news(services);
}

static json_t *balancers_look_nodes(struct looker *looker)
{
    return balancers_news(balancers_everywhere());
}

static void balancers_find(const xmlNode *element, json_t *resources)
{
    HF_XML_EACH_ANY (child, element) {
        const char *type = hf_xml_get_or(child, "type", "");

        if (!hf_xml_is(child, "primitive"))
            balancers_find(child, resources);
        else if (strcmp(hf_xml_get_or(child, "provider", ""), "holdfast") == 0 &&
                 (strcmp(type, "IPVS") == 0 || strcmp(type, "haproxy") == 0))
            json_object_set(resources, hf_xml_get_or(child, "id", ""), json_true());
    }
}

static json_t *balancers_look_configuration(struct looker *looker)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = run_request(RUN_CIB);
    const xmlNode *configuration = hf_xml_child(run_cib_in(reply), "configuration");
    json_t *news;

    if (configuration == NULL)
        return NULL;
    news = json_pack("{s{} s{}}", "resources", "zones");
    balancers_find(hf_xml_child(configuration, "resources"), json_object_get(news, "resources"));
    CIB_EACH_IN_SET (pair, web_settings(configuration, WEB_ZONES))
        json_object_set_new(json_object_get(news, "zones"), web_setting_name(pair.element),
                            js_string(pair.value));
    return news;
}

void balancers_follow(enum source source, bool (*tell)(const json_t *news))
{
    static const struct {
        json_t *(*look)(struct looker *looker);
        int pause_ms, longest_ms;
    } sources[SOURCES] = {
        [SOURCE_IPVS] = {balancers_look_ipvs, QUICK_MS, QUICK_MS},
        [SOURCE_HAPROXY] = {balancers_look_haproxy, QUICK_MS, SLOW_MS},
        [SOURCE_NODES] = {balancers_look_nodes, SLOW_MS, SLOW_MS},
        [SOURCE_CONFIGURATION] = {balancers_look_configuration, 2 * SLOW_MS, 30 * SLOW_MS},
    };
    HF_CLEANUP(looker_clear) struct looker looker = {0};
    json_auto_t *as_before = json_object();
    json_auto_t *last = NULL;

    for (int64_t told_at = 0;;) {
        clock_t begin = clock();
        json_auto_t *news = sources[source].look(&looker);
        bool changed = news != NULL && !json_equal(news, last);
        int pause = changed ? 0 : (int)((clock() - begin) * REST / (CLOCKS_PER_SEC / 1000));

        if (changed) {
            json_decref(last);
            last = json_incref(news);
        }
        if (changed || hf_monotonic_ms() - told_at >= SLOW_MS) {
            if (!tell(changed ? news : as_before))
                return;
            told_at = hf_monotonic_ms();
        }
        pause = pause < sources[source].pause_ms     ? sources[source].pause_ms
                : pause > sources[source].longest_ms ? sources[source].longest_ms
                                                     : pause;
        if (json_array_size(json_object_get(last, "services")) == 0 && pause < SLOW_MS / 2)
            pause = SLOW_MS / 2; /* there is no such checker here */
        hf_sleep_ms(pause);
    }
}
