/* outages.c - see outages.h. */
#include "cli/session/outages.h"

#include <net/if.h>
#include <string.h>

#include "cli/config/changed.h"
#include "cli/config/dead_servers.h"
#include "cli/config/failing_checks.h"
#include "cli/config/failing_restarts.h"
#include "cli/config/lost_addresses.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/print.h"
#include "setup/machine.h"

static void warn(void *has_warned, const char *message)
{
    hf_print_message("holdfast: warning: %s\n", message);
    *(bool *)has_warned = true;
}

static bool is_on_own_network(const char *addresses)
{
    HF_CLEANUP(hf_freep) char *first = hf_strndup(addresses, strcspn(addresses, "/ ,"));

    return machine_has_neighbour(first) || machine_is_host(first);
}

/* Without nic, the guard looks for an interface in the address's network. */
static bool needs_own_network(const xmlNode *vip)
{
    return resource_is_own(vip, "VIP") && cib_parameter(vip, "nic") == NULL &&
           cib_parameter(vip, "announce") == NULL;
}

static bool leaves_own_network(const char *before, const char *after)
{
    return before != NULL && after != NULL && strchr(before, ':') == NULL && strchr(after, ':') == NULL &&
           is_on_own_network(before) && !is_on_own_network(after);
}

static struct hf_error *warn_of_foreign_address(void *has_warned, const xmlNode *old, const xmlNode *vip)
{
    const char *address = changed_parameter(old, vip, "ip");
    HF_CLEANUP(hf_freep) char *message = NULL;

    if (!needs_own_network(vip) || !leaves_own_network(cib_parameter(old, "ip"), address))
        return NULL;
    message = hf_asprintf("%s will not be served, because this node has no interface in the network of %s",
                          hf_xml_get_or(vip, "id", ""), address);
    warn(has_warned, message);
    return NULL;
}

/* Nodes may name their interfaces differently, so this needs a VIP that has one here. */
static struct hf_error *warn_of_missing_interface(void *has_warned, const xmlNode *old, const xmlNode *vip)
{
    const char *nic = changed_parameter(old, vip, "nic"),
               *former = old != NULL ? cib_parameter(old, "nic") : NULL;
    HF_CLEANUP(hf_freep) char *message = NULL;

    if (old == NULL || nic == NULL || !resource_is_own(vip, "VIP") || if_nametoindex(nic) != 0 ||
        (former != NULL && if_nametoindex(former) == 0))
        return NULL;
    message = hf_asprintf("this node will not serve %s, because it has no interface %s",
                          hf_xml_get_or(vip, "id", ""), nic);
    warn(has_warned, message);
    return NULL;
}

static struct hf_error *warn_of_lost_clone(void *has_warned, const xmlNode *old, const xmlNode *vip)
{
    const char *id = hf_xml_get_or(vip, "id", "");
    HF_CLEANUP(hf_freep) char *message = NULL;

    if (old == NULL || !resource_is_own(vip, "VIP") || !cib_is_promotable(old->parent) ||
        !hf_xml_is(vip->parent, "resources"))
        return NULL;
    message = hf_asprintf("%s will remain, but cannot be served without its promotable clone\n"
                          "hint: 'holdfast configure delete %s' deletes both",
                          id, id);
    warn(has_warned, message);
    return NULL;
}

bool outages_warn(const xmlNode *before, const xmlNode *after, bool is_in_use)
{
    HF_CLEANUP(hf_freep) char *dead_servers = is_in_use ? dead_servers_find(before, after) : NULL;
    HF_CLEANUP(hf_freep) char *failing_restart = is_in_use ? failing_restarts_find(before, after) : NULL;
    HF_CLEANUP(hf_freep) char *failing_check = is_in_use ? failing_checks_find(before, after) : NULL;
    bool has_warned = false;

    if (failing_restart != NULL)
        warn(&has_warned, failing_restart);
    if (failing_check != NULL)
        warn(&has_warned, failing_check);
    if (dead_servers != NULL)
        warn(&has_warned, dead_servers);
    if (is_in_use) {
        hf_error_free(changed_each_primitive(before, after, warn_of_foreign_address, &has_warned));
        hf_error_free(changed_each_primitive(before, after, warn_of_missing_interface, &has_warned));
    }
    hf_error_free(changed_each_primitive(before, after, warn_of_lost_clone, &has_warned));
    lost_addresses_each_warning(before, after, warn, &has_warned);
    return has_warned;
}
