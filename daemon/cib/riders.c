/* riders.c - see riders.h. */
#include "daemon/cib/riders.h"

#include <string.h>

#include <libxml/hash.h>

#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "lib/alloc.h"
#include "lib/xml.h"

struct rider {
    struct rider *next;
    const xmlNode *vip;
};

/* Both tables hold lists of riders. */
struct riders {
    xmlHashTable *by_group, *by_leader;
};

static void riders_add(xmlHashTable *table, const char *key, const xmlNode *vip)
{
    struct rider rider = {xmlHashLookup(table, (const xmlChar *)key), vip};

    xmlHashUpdateEntry(table, (const xmlChar *)key, hf_memdup(&rider, sizeof(rider)), NULL);
}

static void riders_drop_follower(void *candidates, const xmlNode *vip, const xmlNode *proxy)
{
    xmlHashRemoveEntry(candidates, (const xmlChar *)hf_xml_get_or(vip->parent, "id", ""), NULL);
}

static void riders_add_member(void *vip, void *riders, const xmlChar *clone)
{
    const char *group = cib_parameter(vip, "sync_group");

    if (group != NULL && *group != '\0')
        riders_add(((struct riders *)riders)->by_group, group, vip);
}

struct riders *riders_new(const xmlNode *cib)
{
    struct riders *riders = hf_calloc(1, sizeof(*riders));
    xmlHashTable *candidates = cib_index_own_clones(cib, "VIP");

    *riders = (struct riders){xmlHashCreate(0), xmlHashCreate(0)};
    cib_each_followed_proxy(cib, riders_drop_follower, candidates);
    xmlHashScan(candidates, riders_add_member, riders);
    HF_XML_EACH (colocation, cib_section(cib, "constraints"), "rsc_colocation") {
        const xmlNode *vip = xmlHashLookup(candidates, (const xmlChar *)hf_xml_get_or(colocation, "rsc", ""));
        const char *score = hf_xml_get_or(colocation, "score", "");

        if (vip != NULL && strcmp(score + (*score == '+'), "INFINITY") == 0)
            riders_add(riders->by_leader, hf_xml_get_or(colocation, "with-rsc", ""), vip);
    }
    xmlHashFree(candidates, NULL);
    return riders;
}

static void riders_free_list(void *list, const xmlChar *key)
{
    for (struct rider *rider = list, *next; rider != NULL; rider = next) {
        next = rider->next;
        free(rider);
    }
}

void riders_freep(struct riders **riders)
{
    if (*riders == NULL)
        return;
    xmlHashFree((*riders)->by_group, riders_free_list);
    xmlHashFree((*riders)->by_leader, riders_free_list);
    free(*riders);
}

static bool riders_any_arrives(xmlHashTable *table, const char *key, const char *listeners)
{
    const struct rider *rider = key != NULL ? xmlHashLookup(table, (const xmlChar *)key) : NULL;

    while (rider != NULL && !cib_listeners_may_serve(listeners, rider->vip))
        rider = rider->next;
    return rider != NULL;
}

bool riders_may_arrive(const struct riders *riders, const xmlNode *vip, const char *listeners)
{
    return riders_any_arrives(riders->by_group, cib_parameter(vip, "sync_group"), listeners) ||
           riders_any_arrives(riders->by_leader, hf_xml_get(vip->parent, "id"), listeners);
}
