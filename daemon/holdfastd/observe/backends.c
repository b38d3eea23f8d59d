/* backends.c - see backends.h. */
#include "daemon/holdfastd/observe/backends.h"

#include <glob.h>
#include <inttypes.h>

#include "lib/xml.h"
#include "proto/checkd/client.h"
#include "proto/facts/facts.h"

enum { ANSWER_MS = 1000 };

static bool backends_need_checkd(void)
{
    glob_t found = {0};
    bool needed = glob(IPVS_DIRECTORY "/*.service", GLOB_NOSORT, NULL, &found) == 0;

    globfree(&found);
    return needed;
}

static struct hf_error *backends_ask_checkd(struct backend_poll *poll, xmlDoc **reply)
{
    HF_CLEANUP(hf_freep)
    char *request = hf_asprintf("<status after='%" PRId64 "'/>", poll->checkd != NULL ? poll->plan : -1);
    struct hf_error *error =
        poll->checkd != NULL ? NULL : hf_control_connect_to(IPVS_CONTROL_NAME, &poll->checkd);

    return error != NULL ? error : hf_control_call(poll->checkd, request, ANSWER_MS, reply);
}

void backend_poll_ipvs(struct backend_poll *poll, struct hf_buf *daemons)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    const xmlNode *root;

    if (!backends_need_checkd()) {
        hf_control_closep(&poll->checkd);
        backend_facts_clear(&poll->ipvs);
        return;
    }
    error = backends_ask_checkd(poll, &reply);
    if (error != NULL) {
        FACT_WRITE(daemons, FACT_DAEMON, IPVS_CONTROL_NAME,
                   hf_error_kind(error) == HF_TIMED_OUT ? "hung" : "stopped");
        hf_control_closep(&poll->checkd);
        return;
    }
    root = xmlDocGetRootElement(reply);
    if (hf_xml_child(root, "unchanged") != NULL)
        return;
    hf_parse_int64(hf_xml_get(hf_xml_child(root, "plan"), "number"), &poll->plan);
    backend_facts_clear(&poll->ipvs);
    backend_facts_add_ipvs(&poll->ipvs, root);
}

void backend_poll_clear(struct backend_poll *poll)
{
    hf_control_closep(&poll->checkd);
    backend_facts_clear(&poll->ipvs);
}
