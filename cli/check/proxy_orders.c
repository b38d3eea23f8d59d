/* proxy_orders.c - see proxy_orders.h. */
#include "cli/check/proxy_orders.h"

#include <string.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "lib/file.h"
#include "lib/process/program.h"
#include "lib/xml.h"

enum { ORDER_LIMIT = 8192, OCF_NOT_RUNNING = 7 };

/* Runs the action for each proxy in the resource. */
static struct hf_error *run_action(const xmlNode *resource, const char *action, const char *argument)
{
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    struct hf_error *error = NULL;

    if (!resource_is_own(resource, "haproxy") && !resource_is_own(resource, "nginx")) {
        HF_XML_EACH_ANY (child, resource)
            if (error == NULL)
                error = run_action(child, action, argument);
        return error;
    }
    error = facts_run_proxy_agent(resource, hf_xml_get_or(resource_agent(resource), "type", ""), action,
                                  argument, &result);
    if (error == NULL && result.code != 0 && result.code != OCF_NOT_RUNNING)
        return hf_error_new(HF_FAILED, "%s",
                            hf_buf_text(result.output.length > 0 ? &result.output : &result.errors));
    return error;
}

static void carry_out(struct session *session, const char *id, const char *action, const char *argument,
                      struct hf_buf *answer)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib);

    if (error == NULL && resource_in(cib, id) == NULL)
        error = hf_error_new(HF_REFUSED, "there is no resource '%s'", id);
    if (error == NULL)
        error = run_action(resource_in(cib, id), action, argument);
    if (error == NULL)
        hf_buf_puts(answer, "done\n");
    else
        hf_buf_printf(answer, "not done: %s\n", hf_error_text(error));
}

/* Returns an empty order if it cannot be read.  The caller frees the result. */
static char *read_order(void)
{
    struct hf_buf order = {0};

    if (hf_read_all(STDIN_FILENO, ORDER_LIMIT, &order) != 0)
        hf_buf_reset(&order);
    return hf_buf_take(&order);
}

void proxy_order_reload(struct session *session, struct hf_buf *answer)
{
    HF_CLEANUP(hf_freep) char *id = read_order();

    carry_out(session, id, "request-reload", NULL, answer);
}

void proxy_order_file(struct session *session, struct hf_buf *answer)
{
    HF_CLEANUP(hf_freep) char *order = read_order();
    char *file = order;
    const char *id = strsep(&file, " "), *step = strsep(&file, " ");

    if (file == NULL || *file != '/')
        hf_buf_puts(answer, "not done: the order names no absolute path\n");
    else
        carry_out(session, id, strcmp(step, "write") == 0 ? "eject-write" : "eject-check", file, answer);
}
