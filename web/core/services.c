/* services.c - see services.h. */
#include "web/core/services.h"

#include <string.h>

#include "lib/xml.h"

enum column { BACKEND, SERVER, STATUS, WEIGHT, CONNECTIONS, RATE, ADDRESS, CHECK, WORDS, BACKUP, COLUMNS };
enum { FIELDS_MOST = 512 };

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

/* Cuts a line of CSV into its fields, in place. */
static size_t stat_split(char *line, const char *fields[FIELDS_MOST])
{
    size_t count = 1;
    bool quoted = false;
    char *out = line;

    fields[0] = line;
    for (; *line != '\0' && count < FIELDS_MOST; line++) {
        if (*line == '"' && quoted && line[1] == '"') {
            *out++ = *++line;
        } else if (*line == '"') {
            quoted = !quoted;
        } else if (*line == ',' && !quoted) {
            *out++ = '\0';
            fields[count++] = out;
        } else {
            *out++ = *line;
        }
    }
    *out = '\0';
    return count;
}

static void stat_find_columns(char *head, size_t places[COLUMNS])
{
    static const char *const names[COLUMNS] = {"# pxname", "svname", "status",       "weight",   "scur",
                                               "rate",     "addr",   "check_status", "last_chk", "bck"};
    const char *fields[FIELDS_MOST];
    size_t count = stat_split(head, fields);

    for (enum column column = 0; column < COLUMNS; column++) {
        places[column] = FIELDS_MOST;
        for (size_t i = 0; i < count; i++)
            if (strcmp(fields[i], names[column]) == 0)
                places[column] = i;
    }
}

/* HAProxy calls a server up until its first check has failed. */
static const char *stat_state(const char *status, const char *check)
{
    static const char *const states[][2] = {{"UP", "up"},
                                            {"no check", "up"},
                                            {"DRAIN", "draining"},
                                            {"NOLB", "draining"},
                                            {"MAINT", "maintenance"}};

    if (strncmp(status, "UP", 2) == 0 && strcmp(check, "INI") == 0)
        return "checking";
    for (size_t i = 0; i < HF_ARRAY_LENGTH(states); i++)
        if (strncmp(status, states[i][0], strlen(states[i][0])) == 0)
            return states[i][1];
    return "down";
}

static void stat_add_server(json_t *service, const char *const row[COLUMNS])
{
    const char *check = row[CHECK] + strspn(row[CHECK], "* "); /* '*' marks a check in progress */
    const char *state = stat_state(row[STATUS], check);
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s/%s", row[BACKEND], row[SERVER]);
    HF_CLEANUP(hf_freep) char *reason = hf_asprintf("%s %s", check, row[WORDS]);

    json_t *server = service_add_server(service, &(struct told){name, row[ADDRESS], state,
                                                                strcmp(state, "down") == 0 ? reason : "",
                                                                row[WEIGHT], row[CONNECTIONS], row[RATE]});

    if (strcmp(row[BACKUP], "1") == 0)
        json_object_set_new(server, "backup", json_true());
}

void services_add_haproxy(json_t *services, const char *resource, const char *stat)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(stat);
    char *rest = copy, *line;
    size_t places[COLUMNS];
    json_t *service = NULL;

    stat_find_columns(strsep(&rest, "\n"), places);
    while ((line = strsep(&rest, "\n")) != NULL) {
        const char *fields[FIELDS_MOST], *row[COLUMNS];
        size_t count = stat_split(line, fields);

        for (enum column column = 0; column < COLUMNS; column++)
            row[column] = places[column] < count ? fields[places[column]] : "";
        if (*row[SERVER] == '\0' || *row[BACKEND] == '\0')
            continue;
        if (!js_is(service, "name", row[BACKEND]))
            service = services_add(services, row[BACKEND], resource, "haproxy");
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
