/* acting_user.c - see acting_user.h. */
#include "cli/pacemaker/acting_user.h"

#include <stdlib.h>

#include "lib/buf.h"
#include "lib/control.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { QUERY_MS = 30000 };

static struct hf_error *is_restricted(const char *user, bool *restricted)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf query = {0};
    const char *name = getenv("HOLDFAST_CONTROL");
    struct hf_error *error = hf_control_connect_to(name != NULL ? name : HF_CONTROL_NAME, &control);

    /* Some commands need no daemon, and the others report its absence themselves. */
    if (error != NULL) {
        hf_error_free(error);
        return NULL;
    }
    hf_buf_puts(&query, "<query what=\"restrictions\" user=\"");
    hf_buf_xml(&query, user);
    hf_buf_puts(&query, "\"/>");
    error = hf_control_call(control, hf_buf_text(&query), QUERY_MS, &reply);
    /* An older daemon has no ACLs, and a caller that is refused is already restricted by its own. */
    if (hf_error_kind(error) == HF_USAGE || hf_error_kind(error) == HF_REFUSED) {
        hf_error_free(error);
        return NULL;
    }
    *restricted = error == NULL && hf_xml_child(xmlDocGetRootElement(reply), "restrictions") != NULL;
    return error;
}

bool acting_user_permitted(const char *tool)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    const char *user = getenv("CIB_user"), *file = getenv("CIB_file");
    bool restricted = false;

    if (user == NULL || *user == '\0' || (file != NULL && *file != '\0'))
        return true;
    error = is_restricted(user, &restricted);
    if (error != NULL)
        hf_print_message("%s: cannot check the permissions of user '%s': %s\n", tool, user,
                         hf_error_text(error));
    else if (restricted)
        hf_print_message("%s: CIB_user is not supported for user '%s', who is restricted by ACLs\n"
                         "hint: run the command as that user\n",
                         tool, user);
    return error == NULL && !restricted;
}
