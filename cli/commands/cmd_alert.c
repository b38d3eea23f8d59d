/* cmd_alert.c - `holdfast alert`: sends a test message through the configured alerts. */
#include <string.h>

#include "cli/shell/command.h"
#include "lib/xml.h"
#include "proto/alert.h"

static void write_delivery(struct hf_writer *writer, const xmlNode *delivery)
{
    const char *alert = hf_xml_get_or(delivery, "alert", ""), *result = hf_xml_get_or(delivery, "result", "");
    const char *recipient = hf_xml_get_or(delivery, "recipient", ""),
               *reason = hf_xml_get(delivery, "reason");

    hf_write_object(writer, NULL);
    hf_write_string(writer, "alert", NULL, alert);
    hf_write_string(writer, "recipient", NULL, *recipient == '\0' ? NULL : recipient);
    hf_write_string(writer, "result", NULL, result);
    hf_write_string(writer, "reason", NULL, reason);
    hf_write_end(writer);
    hf_write_line(writer, "%-9s  %s%s%s%s%s", result, alert, *recipient == '\0' ? "" : " to ", recipient,
                  reason == NULL ? "" : " - ", reason == NULL ? "" : reason);
}

/* Returns whether something was delivered and nothing failed. */
static bool write_results(struct hf_writer *writer, const xmlNode *reply)
{
    int delivered = 0, failed = 0;

    hf_write_list(writer, "deliveries");
    HF_XML_EACH (delivery, reply, "delivery") {
        write_delivery(writer, delivery);
        delivered += strcmp(hf_xml_get_or(delivery, "result", ""), "delivered") == 0;
        failed += strcmp(hf_xml_get_or(delivery, "result", ""), "failed") == 0;
    }
    hf_write_end(writer);
    return delivered > 0 && failed == 0;
}

static struct hf_error *run_test(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error;

    hf_buf_puts(&request, "<alert-test");
    if (argc > 1) {
        hf_buf_puts(&request, " id=\"");
        hf_buf_xml(&request, argv[1]);
        hf_buf_putc(&request, '"');
    }
    hf_buf_puts(&request, "/>");
    /* The daemon runs only a few deliveries at a time. */
    error = session_call(session, hf_buf_text(&request), 3 * ALERT_TEST_MS, &reply);
    if (error == NULL)
        session->verdict = !write_results(session->writer, xmlDocGetRootElement(reply));
    return error;
}

static const struct command commands[] = {
    {"test", "[ID]", "Send a test message from this node through all alerts, or through one", "mail",
     run_test, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
};

const struct command_area area_alert = {"alert", "Mail, webhooks and alert agents", commands,
                                        HF_ARRAY_LENGTH(commands), NULL};
