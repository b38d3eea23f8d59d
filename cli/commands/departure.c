/* departure.c - see departure.h.
 *
 * The local daemon may be the first to exit.  Corosync keeps running, and then tells which daemons remain. */
#include "cli/commands/departure.h"

#include <string.h>

#include "lib/clock.h"
#include "lib/print.h"
#include "lib/process/program.h"
#include "lib/xml.h"

#define GROUP_PREFIX "holdfast,"

enum { POLL_MS = 200, QUERY_MS = 3000 };

static bool departure_is_requested(const char *name, char *const *names, int count)
{
    for (int i = 0; i < count; i++)
        if (strcmp(names[i], name) == 0)
            return true;
    return count == 0;
}

/* Each line of the table has a group, a process id and a node id. */
static bool departure_is_in_group(const char *table, const char *id)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(table);

    for (char *rest = copy, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (strncmp(line, GROUP_PREFIX, strlen(GROUP_PREFIX)) == 0 && strcmp(strrchr(line, ',') + 1, id) == 0)
            return true;
    return false;
}

static struct hf_error *departure_list_remaining(struct session *session, const xmlNode *members,
                                                 char *const *names, int count, struct hf_buf *remaining)
{
    char *argv[] = {(char *)"corosync-cpgtool", (char *)"-d", (char *)",", NULL};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf table = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *silent = session_call(session, "<query what=\"node\"/>", QUERY_MS, &reply);
    const xmlNode *now = hf_xml_child(xmlDocGetRootElement(reply), "node");
    struct hf_error *error = silent != NULL ? program_call(argv, NULL, QUERY_MS, &table) : NULL;

    HF_XML_EACH (member, members, "member") {
        const char *id = hf_xml_get_or(member, "id", ""), *name = hf_xml_get_or(member, "name", "");

        if (departure_is_requested(name, names, count) &&
            (hf_xml_child_by_id(now, "member", id) != NULL || strcmp(hf_xml_get_or(now, "id", ""), id) == 0 ||
             departure_is_in_group(hf_buf_text(&table), id)))
            hf_buf_printf(remaining, "%s%s", remaining->length > 0 ? ", " : "", name);
    }
    return hf_error_wrap(error, "cannot tell whether the other nodes have stopped");
}

struct hf_error *departure_await(struct session *session, const xmlNode *members, char *const *names,
                                 int count)
{
    int64_t end = hf_monotonic_ms() + session->wait_ms;

    while (session->wait_ms >= 0) {
        HF_CLEANUP(hf_buf_free) struct hf_buf remaining = {0};
        HF_CLEANUP(hf_error_freep)
        struct hf_error *unknown = departure_list_remaining(session, members, names, count, &remaining);

        if (unknown != NULL) /* only root may ask corosync */
            hf_print_message("holdfast: warning: %s\n", hf_error_text(unknown));
        if (unknown != NULL || remaining.length == 0)
            break;
        if (hf_monotonic_ms() >= end)
            return hf_error_new(HF_TIMED_OUT,
                                "Holdfast is still shutting down on %s\n"
                                "hint: run 'holdfast status' there to see which resources have not stopped",
                                hf_buf_text(&remaining));
        hf_sleep_ms(POLL_MS);
    }
    return NULL;
}
