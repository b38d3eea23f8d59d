/* client.c - see client.h. */
#include "proto/checkd/client.h"

#include <string.h>
#include <time.h>

#include "lib/buf.h"
#include "lib/control.h"
#include "lib/xml.h"

enum { ASK_MS = 20000 };

static struct hf_error *ask(const char *request, xmlDoc **reply)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    struct hf_error *error = hf_control_connect_to(IPVS_CONTROL_NAME, &control);

    if (error != NULL) {
        hf_error_free(error);
        return hf_error_new(
            HF_FAILED, IPVS_CONTROL_NAME
            " is not running on this node, or access was denied\n"
            "hint: run this as root on a node where an ocf:holdfast:IPVS resource is started");
    }
    hf_control_name_daemon(control, IPVS_CONTROL_NAME);
    return hf_control_call(control, request, ASK_MS, reply);
}

struct hf_error *ipvs_reload(void)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    return ask("<reload/>", &reply);
}

static int64_t number(const xmlNode *element, const char *name)
{
    int64_t value = 0;

    hf_parse_int64(hf_xml_get(element, name), &value);
    return value;
}

/* "7s", "12min", "3h", "5d". */
static char *time_text(int64_t ms)
{
    static const struct {
        int64_t ms;
        const char *unit;
    } units[] = {{86400000, "d"}, {3600000, "h"}, {60000, "min"}, {1000, "s"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(units); i++)
        if (ms >= (i + 1 == HF_ARRAY_LENGTH(units) ? 1 : 2) * units[i].ms)
            return hf_asprintf("%lld%s", (long long)(ms / units[i].ms), units[i].unit);
    return hf_asprintf("%lldms", (long long)ms);
}

/* Appends the load of a server: "weight 2, 12 connections, 3 new a second". */
static void put_load(struct hf_buf *line, const xmlNode *server)
{
    int64_t share = number(server, "share"), news = number(server, "new-per-s");

    hf_buf_printf(line, "weight %s", hf_xml_get_or(server, "weight", "?"));
    if (share < 100)
        hf_buf_printf(line, " (%lld%% so far)", (long long)share);
    hf_buf_printf(line, ", %s connections", hf_xml_get_or(server, "connections", "?"));
    if (news > 0)
        hf_buf_printf(line, ", %lld new per second", (long long)news);
}

static void write_properties(struct hf_writer *writer, const xmlNode *element)
{
    static const char *const numbers[] = {"weight",          "share",         "connections", "active",
                                          "for-ms",          "took-ms",       "new-per-s",   "bytes-in-per-s",
                                          "bytes-out-per-s", "checked-ms-ago"};

    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
        const char *name = (const char *)a->name;
        bool is_number = false;

        for (size_t i = 0; i < HF_ARRAY_LENGTH(numbers); i++)
            is_number = is_number || strcmp(numbers[i], name) == 0;
        if (is_number)
            hf_write_int(writer, name, NULL, number(element, name));
        else if (strcmp(name, "silent") == 0)
            hf_write_bool(writer, name, NULL, number(element, name) != 0);
        else
            hf_write_string(writer, name, NULL, hf_xml_get(element, name));
    }
}

static void print_server(struct hf_writer *writer, const xmlNode *server)
{
    const char *reason = hf_xml_get_or(server, "reason", "");
    HF_CLEANUP(hf_freep) char *since = time_text(number(server, "for-ms"));
    struct hf_buf line = {0};

    hf_write_object(writer, NULL);
    write_properties(writer, server);
    hf_write_end(writer);
    put_load(&line, server);
    if (hf_xml_get(server, "took-ms") != NULL) {
        HF_CLEANUP(hf_freep) char *ago = time_text(number(server, "checked-ms-ago"));

        hf_buf_printf(&line, ", checked %s ago in %s ms", ago, hf_xml_get(server, "took-ms"));
    }
    hf_write_with_hint(writer, "    ", "  %-22s %-11s for %-6s %s%s%s", hf_xml_get_or(server, "at", "?"),
                       hf_xml_get_or(server, "state", "?"), since, hf_buf_text(&line),
                       *reason == '\0' ? "" : ": ", reason);
    hf_buf_free(&line);
}

/* Prints the state of connection synchronization. */
static void print_sync(struct hf_writer *writer, const xmlNode *sync)
{
    const char *state = hf_xml_get_or(sync, "state", "off"), *reason = hf_xml_get_or(sync, "reason", "");
    bool tells = strcmp(hf_xml_get_or(sync, "tells", ""), "true") == 0;
    bool hears = strcmp(hf_xml_get_or(sync, "hears", ""), "true") == 0;
    int64_t lacks = 0;

    hf_parse_int64(hf_xml_get(sync, "lacks"), &lacks);
    hf_write_string(writer, "state", NULL, state);
    hf_write_bool(writer, "tells", NULL, tells);
    hf_write_bool(writer, "hears", NULL, hears);
    hf_write_string(writer, "interface", NULL, hf_xml_get_or(sync, "interface", ""));
    hf_write_int(writer, "lacks", NULL, lacks);
    hf_write_string(writer, "reason", NULL, reason);
    if (strcmp(state, "off") == 0)
        hf_write_with_hint(writer, "    ", "connections are not synchronised%s%s",
                           *reason == '\0' ? "" : ": ", reason);
    else
        hf_write_line(writer, "connections: %s over %s; %s%lld missing here",
                      tells && hears ? "sent and received"
                      : tells        ? "sent"
                                     : "received",
                      hf_xml_get_or(sync, "interface", "?"),
                      strcmp(state, "learning") == 0 ? "still learning, " : "", (long long)lacks);
}

/* Prints an external change to the kernel's table that the daemon has repaired. */
static void print_repair(struct hf_writer *writer, const xmlNode *repair)
{
    int64_t at = 0;
    time_t seconds;
    char text[32];
    struct tm when;

    hf_parse_int64(hf_xml_get(repair, "at"), &at);
    seconds = (time_t)at;
    strftime(text, sizeof(text), "%FT%TZ", gmtime_r(&seconds, &when));
    hf_write_object(writer, NULL);
    hf_write_string(writer, "at", NULL, text);
    hf_write_string(writer, "what", NULL, hf_xml_get_or(repair, "what", ""));
    hf_write_end(writer);
    hf_write_line(writer, "repaired at %s: %s", text, hf_xml_get_or(repair, "what", ""));
}

struct hf_error *ipvs_ask_status(xmlDoc **reply)
{
    return ask("<status/>", reply);
}

struct hf_error *ipvs_write_status(struct hf_writer *writer)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = ipvs_ask_status(&reply);

    if (error != NULL)
        return error;
    hf_write_answer(writer);
    hf_write_list(writer, "services");
    HF_XML_EACH (service, xmlDocGetRootElement(reply), "service") {
        HF_CLEANUP(hf_freep) char *since = time_text(number(service, "for-ms"));
        bool good = strcmp(hf_xml_get_or(service, "mode", ""), "quorate") == 0;

        hf_write_object(writer, NULL);
        write_properties(writer, service);
        hf_write_line(writer, "%s %s %s (%s)%s%s%s%s", hf_xml_get_or(service, "at", "?"),
                      hf_xml_get_or(service, "scheduler", "?"), hf_xml_get_or(service, "forward", "?"),
                      hf_xml_get_or(service, "resource", "?"), good ? "" : ": ",
                      good ? "" : hf_xml_get_or(service, "mode-text", "?"), good ? "" : ", for ",
                      good ? "" : since);
        hf_write_list(writer, "servers");
        HF_XML_EACH (server, service, "server")
            print_server(writer, server);
        hf_write_end(writer);
        hf_write_end(writer);
    }
    hf_write_end(writer);
    hf_write_object(writer, "sync");
    HF_XML_EACH (sync, xmlDocGetRootElement(reply), "sync")
        print_sync(writer, sync);
    hf_write_end(writer);
    hf_write_list(writer, "repairs");
    HF_XML_EACH (repair, xmlDocGetRootElement(reply), "repair")
        print_repair(writer, repair);
    hf_write_end(writer);
    return NULL;
}

struct hf_error *ipvs_check_state(const char *resource)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_buf request = {0};
    struct hf_error *error;
    const xmlNode *service = NULL;
    const char *mode;

    hf_buf_puts(&request, "<status resource='");
    hf_buf_xml(&request, resource);
    hf_buf_puts(&request, "'/>");
    error = ask(hf_buf_text(&request), &reply);
    hf_buf_free(&request);
    if (error != NULL)
        return error;
    HF_XML_EACH (each, xmlDocGetRootElement(reply), "service")
        if (strcmp(hf_xml_get_or(each, "resource", ""), resource) == 0)
            service = each;
    if (service == NULL)
        return hf_error_new(HF_REFUSED, IPVS_CONTROL_NAME " does not have this service");
    mode = hf_xml_get_or(service, "mode", "");
    if (strcmp(mode, "quorate") == 0 || strcmp(mode, "checking") == 0)
        return NULL;
    HF_XML_EACH (server, service, "server")
        if (strcmp(hf_xml_get_or(server, "state", ""), "down") == 0)
            return hf_error_new(HF_NO_QUORUM, "%s; %s is down: %s", hf_xml_get_or(service, "mode-text", ""),
                                hf_xml_get_or(server, "at", ""), hf_xml_get_or(server, "reason", ""));
    return hf_error_new(HF_NO_QUORUM, "%s", hf_xml_get_or(service, "mode-text", ""));
}
