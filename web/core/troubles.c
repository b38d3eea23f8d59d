/* troubles.c - see troubles.h. */
#include "web/core/troubles.h"

#include <string.h>

#include "web/core/services.h"

/* A problem is "bad" if clients notice it or the cluster cannot act, and "warn" if the next failure may have
 * that effect. */
struct troubles {
    json_t *bad, *warn;
};

/* Frees what and remedy. remedy may be NULL. */
static void trouble(json_t *list, char *what, const char *why, char *remedy)
{
    json_array_append_new(
        list, json_pack("{ss ss ss}", "what", what, "why", why, "remedy", remedy != NULL ? remedy : ""));
    free(what);
    free(remedy);
}

static void troubles_of_cluster(struct troubles *found, const json_t *status)
{
    if (!js_flag(status, "have-quorum"))
        trouble(found->bad, hf_strdup("No quorum"),
                "this node reaches too few of the other nodes and lock servers, so it starts nothing and "
                "refuses every action; another node may have the cluster",
                hf_strdup("holdfast check"));
    if (js_flag(status, "maintenance-mode"))
        trouble(found->warn, hf_strdup("The cluster is in maintenance"),
                "nothing is started, stopped or watched", hf_strdup("holdfast maintenance off"));
}

static void troubles_of_node(struct troubles *found, const json_t *status, const json_t *node)
{
    const char *name = js_text(node, "name");
    const char *note = js_text(js_find(json_object_get(status, "aside"), "node", name), "says");
    const json_t *fencing = js_find(json_object_get(status, "fencing"), "target", name);

    if (js_flag(node, "unclean"))
        trouble(found->bad, hf_asprintf("%s is lost and not fenced", name),
                js_is(fencing, "state", "failed") ? js_text(fencing, "reason")
                                                  : "what it ran may still run there",
                hf_strdup("holdfast fence history"));
    else if (!js_flag(node, "online"))
        trouble(js_number(node, "resources") > 0 ? found->bad : found->warn,
                hf_asprintf("%s is offline", name),
                "it has no power, no network, or its services are stopped",
                hf_asprintf("ssh root@%s holdfast cluster start", name));
    if (js_flag(node, "standby"))
        trouble(found->warn, hf_asprintf("%s is in standby", name), *note != '\0' ? note : "it runs nothing",
                hf_asprintf("holdfast node online %s", name));
    if (js_flag(node, "maintenance"))
        trouble(found->warn, hf_asprintf("%s is in maintenance", name),
                *note != '\0' ? note : "what runs there is neither watched nor moved",
                hf_asprintf("holdfast node ready %s", name));
}

static void troubles_of_resources(struct troubles *found, const json_t *status)
{
    const json_t *whys = json_object_get(status, "why");

    JS_EACH (why, whys) {
        const char *is = js_text(why, "is"), *node = js_text(why, "node");
        bool down =
            strcmp(is, "stopped") == 0 || strcmp(is, "waiting") == 0 || strcmp(is, "promoted nowhere") == 0;
        bool wanted = strncmp(js_text(why, "cause"), "it is to be", strlen("it is to be")) == 0;
        HF_CLEANUP(hf_freep)
        char *cause = hf_asprintf("%s%s%s", node, *node != '\0' ? ": " : "", js_text(why, "cause"));

        trouble(down && !wanted ? found->bad : found->warn,
                hf_asprintf("%s is %s", js_text(why, "resource"), is), cause,
                hf_strdup(js_text(why, "remedy")));
    }
    JS_EACH (failure, json_object_get(status, "failures")) {
        const char *id = js_text(failure, "resource"), *reason = js_text(failure, "exit-reason");
        bool degraded = js_number(failure, "rc") >= 190; /* clears itself once the cause is gone */

        if (js_find(whys, "resource", id) == NULL)
            trouble(found->warn,
                    degraded ? hf_asprintf("%s is degraded on %s", id, js_text(failure, "node"))
                             : hf_asprintf("%s of %s failed on %s", js_text(failure, "operation"), id,
                                           js_text(failure, "node")),
                    *reason != '\0' ? reason : js_text(failure, "rc-text"),
                    hf_asprintf("holdfast resource cleanup %s", id));
    }
    JS_EACH (move, json_object_get(status, "moves"))
        trouble(found->warn, hf_asprintf("%s %s", js_text(move, "resource"), js_text(move, "says")),
                *js_text(move, "by") != '\0' ? js_text(move, "by") : "somebody moved it",
                hf_asprintf("holdfast resource clear %s", js_text(move, "resource")));
}

static void troubles_of_addresses(struct troubles *found, const json_t *status)
{
    const json_t *guard = json_object_get(status, "guard");

    JS_EACH (vip, json_object_get(status, "vips"))
        JS_EACH (node, json_object_get(vip, "nodes"))
            if (*js_text(node, "fault") != '\0' && *js_text(vip, "owner") != '\0')
                trouble(found->warn,
                        hf_asprintf("%s is no good place for %s", js_text(node, "node"), js_text(vip, "id")),
                        js_text(node, "fault"),
                        hf_asprintf("holdfast explain %s@%s", js_text(vip, "id"), js_text(node, "node")));
    JS_EACH (server, json_object_get(guard, "servers"))
        if (!js_flag(server, "up"))
            trouble(found->warn, hf_asprintf("Lock server %s does not answer", js_text(server, "address")),
                    js_text(server, "problem"), hf_strdup("holdfast check"));
    if (*js_text(guard, "problem") != '\0' && strstr(js_text(guard, "problem"), "only root") == NULL)
        trouble(found->warn, hf_strdup("This node's guard does not answer"), js_text(guard, "problem"),
                hf_strdup("holdfast check"));
}

static void troubles_of_service(struct troubles *found, const json_t *service)
{
    const json_t *servers = json_object_get(service, "servers");
    const json_t *first = js_find(servers, "state", "down");
    size_t healthy = service_count_healthy(service);
    HF_CLEANUP(hf_freep) char *why = NULL;

    if (first == NULL && (healthy > 0 || js_find(servers, "state", "checking") != NULL))
        return;
    why = first == NULL ? hf_strdup("all are drained")
                        : hf_asprintf("%s is down: %s", js_text(first, "name"), js_text(first, "reason"));
    trouble(healthy == 0 ? found->bad : found->warn,
            hf_asprintf("%s '%s' has %zu of %zu servers",
                        js_is(service, "kind", "ipvs") ? "Service" : "Backend", js_text(service, "name"),
                        healthy, json_array_size(servers)),
            why, NULL);
}

json_t *troubles_find(const json_t *status, const json_t *services)
{
    struct troubles found = {json_array(), json_array()};

    troubles_of_cluster(&found, status);
    JS_EACH (node, json_object_get(status, "nodes"))
        troubles_of_node(&found, status, node);
    JS_EACH (each, json_object_get(status, "node-troubles"))
        trouble(found.warn, hf_asprintf("%s is in trouble", js_text(each, "node")), js_text(each, "trouble"),
                NULL);
    troubles_of_resources(&found, status);
    troubles_of_addresses(&found, status);
    JS_EACH (service, services)
        troubles_of_service(&found, service);

    JS_EACH (each, found.bad)
        json_object_set_new(each, "level", json_string("bad"));
    JS_EACH (each, found.warn)
        json_object_set_new(each, "level", json_string("warn"));
    json_array_extend(found.bad, found.warn);
    json_decref(found.warn);
    return found.bad;
}
