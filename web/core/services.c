/* services.c - see services.h. */
#include "web/core/services.h"

#include <string.h>

#include "lib/xml.h"
#include "proto/haproxy/stat.h"

/* A server as a checker describes it. */
struct told {
    const char *name, *at, *state, *reason, *weight, *connections, *rate;
};

static json_t *services_add(json_t *services, const char *name, const char *resource, const char *kind)
{
    json_t *service = json_pack("{so so ss s[]}", "name", js_string(name), "resource", js_string(resource),
                                "kind", kind, "servers");

    json_array_append_new(services, service);
    return service;
}

static json_int_t services_number(const char *text)
{
    int64_t number = 0;

    return hf_parse_int64(text, &number) && number >= 0 && number <= UINT32_MAX ? number : 0;
}

/* at: 10.0.0.21:80, [fd00::21]:80, or an address alone. */
static json_t *service_add_server(json_t *service, const struct told *told)
{
    bool bracket = *told->at == '[';
    const char *begin = told->at + bracket;
    size_t length = strcspn(begin, bracket ? "]" : strchr(begin, ':') == strrchr(begin, ':') ? ":" : "");
    HF_CLEANUP(hf_freep) char *address = hf_strndup(begin, length);

    json_t *server =
        json_pack("{so so sI ss so sI sI sI}", "name", js_string(told->name), "address", js_string(address),
                  "port", services_number(begin + length + strspn(begin + length, "]:")), "state",
                  told->state, "reason", js_string(told->reason), "weight", services_number(told->weight),
                  "connections", services_number(told->connections), "rate", services_number(told->rate));

    json_array_append_new(json_object_get(service, "servers"), server);
    return server;
}

void services_add_ipvs(json_t *services, const xmlNode *reply)
{
    HF_XML_EACH (element, reply, "service") {
        const char *resource = hf_xml_get_or(element, "resource", "");
        json_t *service = services_add(services, resource, resource, "ipvs");

        HF_XML_EACH (server, element, "server") {
            struct told told = {.name = hf_xml_get_or(server, "at", ""),
                                .at = hf_xml_get_or(server, "at", ""),
                                .state = hf_xml_get_or(server, "state", ""),
                                .reason = hf_xml_get_or(server, "reason", ""),
                                .weight = hf_xml_get(server, "weight"),
                                .connections = hf_xml_get(server, "active"),
                                .rate = hf_xml_get(server, "new-per-s")};

            json_t *added = service_add_server(service, &told);
            bool silent;

            if (hf_parse_bool(hf_xml_get(server, "silent"), &silent))
                json_object_set_new(added, "silent", json_boolean(silent));
        }
    }
}

/* --- HAProxy --- */

static void stat_add_server(json_t *service, const char *const row[STAT_COLUMNS])
{
    const char *state = haproxy_stat_state(row);
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s/%s", row[STAT_BACKEND], row[STAT_SERVER]);
    HF_CLEANUP(hf_freep) char *reason = haproxy_stat_reason(row);

    json_t *server = service_add_server(
        service, &(struct told){name, row[STAT_ADDRESS], state, strcmp(state, "down") == 0 ? reason : "",
                                row[STAT_WEIGHT], row[STAT_CONNECTIONS], row[STAT_RATE]});

    if (strcmp(state, "down") == 0)
        json_object_set_new(server, "silent", json_boolean(haproxy_stat_is_silent(row)));
    if (strcmp(row[STAT_BACKUP], "1") == 0)
        json_object_set_new(server, "backup", json_true());
}

void services_add_haproxy(json_t *services, const char *resource, const char *stat)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(stat);
    struct haproxy_stat reader = haproxy_stat_begin(copy);
    const char *row[STAT_COLUMNS];
    json_t *service = NULL;

    while (haproxy_stat_next(&reader, row)) {
        if (!js_is(service, "name", row[STAT_BACKEND]))
            service = services_add(services, row[STAT_BACKEND], resource, "haproxy");
        stat_add_server(service, row);
    }
}

/* --- merging --- */

char *service_full_name(const json_t *service)
{
    return hf_asprintf("%s.%s", js_text(service, "name"), js_text(service, "resource"));
}

bool server_is_healthy(const json_t *server)
{
    return js_is(server, "state", "up") && js_number(server, "weight") > 0;
}

size_t service_count_healthy(const json_t *service)
{
    size_t count = 0;

    JS_EACH (server, json_object_get(service, "servers"))
        count += server_is_healthy(server);
    return count;
}

/* Nodes list the servers of a service in the same order. */
static void service_add_load(json_t *to, const json_t *from)
{
    static const char *const sums[] = {"connections", "rate"};
    json_t *server;
    size_t at;

    json_array_foreach (json_object_get(to, "servers"), at, server) {
        const json_t *same = json_array_get(json_object_get(from, "servers"), at);

        if (!js_is(same, "name", js_text(server, "name")))
            continue;
        for (size_t i = 0; i < HF_ARRAY_LENGTH(sums); i++) {
            long long one = js_number(server, sums[i]), other = js_number(same, sums[i]);
            bool shared = js_is(to, "kind", "ipvs"); /* directors know each other's connections */

            json_object_set_new(server, sums[i],
                                json_integer(!shared       ? one + other
                                             : one > other ? one
                                                           : other));
        }
    }
}

void services_merge(json_t *services, const json_t *others)
{
    json_auto_t *by_name = json_object();

    JS_EACH (service, services) {
        HF_CLEANUP(hf_freep) char *name = service_full_name(service);

        json_object_set(by_name, name, service);
    }
    JS_EACH (other, others) {
        HF_CLEANUP(hf_freep) char *name = service_full_name(other);
        json_t *known = json_object_get(by_name, name);

        if (known == NULL) {
            json_array_append(services, other);
        } else if (service_count_healthy(other) > service_count_healthy(known)) {
            service_add_load(other, known);
            json_object_update(known, other);
        } else {
            service_add_load(known, other);
        }
    }
}

void services_drop_load(json_t *services)
{
    JS_EACH (service, services)
        JS_EACH (server, json_object_get(service, "servers")) {
            json_object_del(server, "connections");
            json_object_del(server, "rate");
        }
}
