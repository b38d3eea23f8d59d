/* access.c - see access.h. */
#include "daemon/checkd/access.h"

#include <pwd.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/control.h"
#include "lib/worker.h"
#include "lib/xml.h"

enum { QUERY_MS = 15000, WAITING_MAX = 64 };

struct ipvs_access {
    qb_loop_t *loop;
    ipvs_access_handler *handler;
    void *context;
    char *own_user;
    struct hf_worker *worker; /* started for the first client that needs it */
    size_t waiting;
};

struct lookup {
    struct hf_job job;
    uint64_t client;
    xmlNode *request;
    struct hf_buf query;
    xmlDoc *reply;
    struct hf_error *error;
};

static void lookup_run(void *context, struct hf_job *job)
{
    struct lookup *lookup = (struct lookup *)job;
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    struct hf_error *error = hf_control_connect(&control);

    if (error == NULL)
        error = hf_control_call(control, hf_buf_text(&lookup->query), QUERY_MS, &lookup->reply);
    lookup->error = hf_error_wrap(error, "cannot check your permissions");
}

static void lookup_done(void *context, struct hf_job *job)
{
    struct ipvs_access *access = context;
    const struct lookup *lookup = (struct lookup *)job;

    access->waiting--;
    access->handler(access->context, lookup->client, lookup->request,
                    hf_xml_child(xmlDocGetRootElement(lookup->reply), "restrictions"), lookup->error);
}

static void lookup_free(struct hf_job *job)
{
    struct lookup *lookup = (struct lookup *)job;

    xmlFreeNode(lookup->request);
    hf_buf_free(&lookup->query);
    xmlFreeDoc(lookup->reply);
    hf_error_free(lookup->error);
    free(lookup);
}

void ipvs_access_look_up(struct ipvs_access *access, uint64_t client, const char *user,
                         const xmlNode *request)
{
    static const struct hf_worker_hooks hooks = {lookup_run, lookup_done, lookup_free, NULL};
    struct lookup *lookup;

    if (strcmp(user, "root") == 0 || strcmp(user, "hacluster") == 0 || strcmp(user, access->own_user) == 0) {
        access->handler(access->context, client, request, NULL, NULL);
        return;
    }
    if (access->waiting == WAITING_MAX) {
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = hf_error_new(HF_REFUSED, "too many requests are waiting for holdfastd");

        access->handler(access->context, client, request, NULL, error);
        return;
    }
    lookup = hf_calloc(1, sizeof(*lookup));
    lookup->client = client;
    lookup->request = xmlCopyNode((xmlNode *)request, 2);
    hf_buf_puts(&lookup->query, "<query what=\"restrictions\" user=\"");
    hf_buf_xml(&lookup->query, user);
    hf_buf_puts(&lookup->query, "\"/>");
    if (access->worker == NULL)
        access->worker = hf_worker_start(access->loop, QB_LOOP_LOW, &hooks, access);
    access->waiting++;
    hf_worker_add(access->worker, &lookup->job);
}

/* Every parameter except the check shows in the status.  A check shows only in the reasons, which are
 * removed. */
static bool filter_service(xmlNode *service, const xmlNode *resource)
{
    HF_XML_EACH (parameter, resource, "hidden") {
        if (strcmp(hf_xml_get_or(parameter, "id", ""), "check") != 0)
            return false;
        HF_XML_EACH (server, service, "server")
            hf_xml_set(server, "reason", "");
    }
    return resource != NULL;
}

char *ipvs_access_filter(const char *status, const xmlNode *restrictions)
{
    HF_CLEANUP(hf_freep) char *wrapped = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct hf_buf visible = {0};
    bool complete = true;

    if (restrictions == NULL)
        return hf_strdup(status);
    wrapped = hf_asprintf("<status>%s</status>", status);
    hf_error_free(hf_xml_parse(wrapped, strlen(wrapped), "status", &document));
    HF_XML_EACH (resource, restrictions, "resource")
        if (strcmp(hf_xml_get_or(resource, "type", ""), "IPVS") == 0)
            complete &= filter_service(NULL, resource);
    HF_XML_EACH_ANY (element, xmlDocGetRootElement(document)) {
        const xmlNode *resource =
            hf_xml_child_by_id(restrictions, "resource", hf_xml_get_or(element, "resource", ""));

        /* Synchronization and repairs follow the services, and may concern any of them. */
        if (hf_xml_is(element, "service") ? filter_service(element, resource)
                                          : complete && visible.length > 0) {
            HF_CLEANUP(hf_freep) char *text = hf_xml_text(element, false);

            hf_buf_puts(&visible, text);
        } else {
            complete = false;
        }
    }
    return hf_buf_take(&visible);
}

struct ipvs_access *ipvs_access_new(qb_loop_t *loop, ipvs_access_handler *handler, void *context)
{
    const struct passwd *own = getpwuid(geteuid());
    struct ipvs_access *access = hf_calloc(1, sizeof(*access));

    *access = (struct ipvs_access){.loop = loop, .handler = handler, .context = context};
    access->own_user = own != NULL ? hf_strdup(own->pw_name) : hf_asprintf("%u", (unsigned)geteuid());
    return access;
}

void ipvs_access_free(struct ipvs_access *access)
{
    hf_worker_stop(access->worker, false);
    free(access->own_user);
    free(access);
}
