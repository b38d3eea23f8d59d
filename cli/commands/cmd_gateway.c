/* cmd_gateway.c - `holdfast configure gateway'. */
#include "cli/config/gateways.h"
#include "cli/config/resources.h"
#include "cli/config/statements.h"
#include "cli/shell/command.h"
#include "daemon/cib/query.h"
#include "lib/print.h"
#include "lib/xml.h"

struct request {
    struct session *session;
    struct gateway gateway;
    bool is_new, lacks_fencing;
};

/* The VIPs can have any parameter, so they get the same checks as a statement. */
static struct hf_error *check_parts(const struct request *request, const struct crm_edit *edit)
{
    struct crm_statement parts[GATEWAY_PARTS];
    const struct crm_statements statements = {.statement = parts, .count = GATEWAY_PARTS};

    for (enum gateway_part part = 0; part < GATEWAY_PARTS; part++)
        parts[part] = (struct crm_statement){.section = "resources",
                                             .element = gateway_part(edit, request->gateway.id, part)};
    return statements_check(&(struct statements_edit){.session = request->session, .statements = &statements},
                            edit);
}

static struct hf_error *editor(struct crm_edit *edit, void *context)
{
    struct request *request = context;
    struct hf_error *error;

    request->is_new = gateway_part(edit, request->gateway.id, GATEWAY_CONNTRACKD) == NULL;
    request->lacks_fencing = !resource_fencing_is_settled(edit->configuration);
    edit->force = request->session->force;
    error = gateway_edit(edit, &request->gateway);
    return error != NULL ? error : check_parts(request, edit);
}

static void describe(const struct request *request)
{
    static const char *const keys[GATEWAY_PARTS] = {"inside", "outside", "conntrackd"};
    struct session *session = request->session;

    if (session->result.attempted && session->result.lines.length == 0)
        hf_write_line(session->writer, "Nothing changed.");
    hf_write_string(session->writer, "id", NULL, request->gateway.id);
    for (enum gateway_part part = 0; part < GATEWAY_PARTS; part++) {
        HF_CLEANUP(hf_freep) char *id = gateway_part_id(request->gateway.id, part);

        hf_write_string(session->writer, keys[part], NULL, id);
    }
    if (request->is_new)
        hf_write_line(session->writer,
                      "hint: load the same firewall rules on both nodes; for NAT, use 'snat to' the outside "
                      "VIP, not 'masquerade'");
    if (request->lacks_fencing)
        hf_print_message("holdfast: warning: no resource can start, because there is no fence device\n"
                         "hint: a gateway needs none; run 'holdfast configure property "
                         "stonith-enabled=false'\n");
}

struct hf_error *run_gateway(struct session *session, int argc, char **argv)
{
    struct request request = {.session = session};
    const struct session_edit edit = {.editor = editor, .context = &request};
    struct hf_error *error = gateway_read(&request.gateway, argc - 1, argv + 1);

    if (error == NULL)
        error = session_change(session, &edit, NULL);
    if (error == NULL)
        describe(&request);
    return error;
}
