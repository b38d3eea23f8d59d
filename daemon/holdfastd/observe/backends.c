/* backends.c - see backends.h. */
#include "daemon/holdfastd/observe/backends.h"

#include <glob.h>
#include <inttypes.h>

#include "lib/xml.h"
#include "proto/checkd/client.h"
#include "proto/facts/facts.h"
#include "proto/haproxy/client.h"

enum {
    ANSWER_MS = 1000,
    INCONCLUSIVE_LIMIT = 3,
    BYTES_PER_POLL = 128 * 1024, /* about 400 servers; a larger HAProxy is asked less often */
};

struct haproxy_round {
    struct backend_facts facts;
    size_t bytes;
};

static void backends_take_stat(void *context, const char *resource, const char *stat, size_t length)
{
    struct haproxy_round *round = context;

    backend_facts_add_haproxy(&round->facts, resource, stat);
    round->bytes += length;
}

/* After a reload, HAProxy calls every server up until its first check. That must not look like a recovery. */
void backend_poll_haproxy(struct backend_poll *poll)
{
    struct haproxy_round round = {0};
    bool conclusive;

    if (poll->pause > 0) {
        poll->pause--;
        return;
    }
    conclusive = haproxy_ask_all(ANSWER_MS, backends_take_stat, &round) && !round.facts.checking;
    poll->pause = round.bytes / BYTES_PER_POLL;
    poll->inconclusive = conclusive ? 0 : poll->inconclusive + 1;
    if (!conclusive && poll->inconclusive <= INCONCLUSIVE_LIMIT) {
        backend_facts_clear(&round.facts);
        return;
    }
    backend_facts_clear(&poll->haproxy);
    poll->haproxy = round.facts;
}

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
    backend_facts_clear(&poll->haproxy);
    backend_facts_clear(&poll->ipvs);
}
