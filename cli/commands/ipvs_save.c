/* ipvs_save.c - `holdfast ipvs save': the configured services as rules for `ipvsadm -R'.
 *
 * holdfast-checkd has the parser of statements, so it does the conversion.  No daemon has to be running. */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "cli/config/balancers.h"
#include "cli/shell/command.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { LIMIT_MS = 60000, LIMIT_BYTES = 256 * 1024 * 1024 };

static void put_service(xmlNode *services, const xmlNode *primitive)
{
    static const char *const names[] = {"service",      "scheduler", "method",  "options",
                                        "real_servers", "check",     "drained", "maintenance"};
    xmlNode *service = hf_xml_add(services, "service");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        hf_xml_set(service, names[i], balancer_parameter(primitive, names[i]));
}

static bool is_stopped(const xmlNode *resource)
{
    for (; resource != NULL && !hf_xml_is(resource, "resources"); resource = resource->parent) {
        const char *role = cib_value(resource, CIB_META, "target-role", NULL);

        if (role != NULL && strcasecmp(role, "Stopped") == 0)
            return true;
    }
    return false;
}

/* A stopped service is not in the kernel's table. */
static void put_services(xmlNode *services, const xmlNode *parent)
{
    HF_XML_EACH_ANY (element, parent) {
        if (balancer_is(element) && !is_stopped(element))
            put_service(services, element);
        else
            put_services(services, element);
    }
}

static struct hf_error *convert(struct session *session, const xmlNode *services)
{
    HF_CLEANUP(hf_freep) char *input = hf_xml_text(services, false);
    const char *path = getenv("HOLDFAST_CHECKD");
    char *argv[] = {(char *)"holdfast-checkd", (char *)"save", NULL};
    const struct hf_child_spec spec = {
        .path = path != NULL ? path : HF_SBINDIR "/holdfast-checkd", .argv = argv, .input = input};
    struct program_result result;
    struct hf_error *error = program_run(&spec, LIMIT_MS, LIMIT_BYTES, &result);
    const char *said = hf_buf_text(&result.errors);

    if (error == NULL && result.code != 0)
        error = hf_error_new(HF_REFUSED, "%.*s", (int)strcspn(said, "\n"), said);
    for (size_t length; error == NULL && *(said += strspn(said, "\n")) != '\0'; said += length) {
        length = strcspn(said, "\n");
        hf_print_message("holdfast: warning: %.*s\n", (int)length, said);
    }
    if (error == NULL && session->json)
        hf_write_string(session->writer, "rules", NULL, hf_buf_text(&result.output));
    else if (error == NULL)
        hf_write_raw(session->writer, hf_buf_text(&result.output));
    program_result_free(&result);
    return error;
}

struct hf_error *run_ipvs_save(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_xml_node_freep) xmlNode *services = xmlNewNode(NULL, (const xmlChar *)"services");
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    put_services(services,
                 hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "resources"));
    return convert(session, services);
}
