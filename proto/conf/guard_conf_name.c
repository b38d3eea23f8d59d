/* guard_conf_name.c - recognizes a guard.conf that was copied from another node; see guard_conf.h. */
#include "proto/conf/guard_conf.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "lib/ini.h"
#include "lib/local_address.h"
#include "proto/conf/corosync_conf.h"

enum { COROSYNC_CONF_MAX = 1024 * 1024 };

/* What shows that an entry of the node list is this machine, from the weakest to the strongest.  The host
 * name serves if the list has no IP addresses, or if the network is not up yet. */
enum likeness { LIKENESS_UNLISTED, LIKENESS_NONE, LIKENESS_HOST_NAME, LIKENESS_ADDRESS };

static enum likeness name_likeness(const char *entry, const char *name)
{
    HF_CLEANUP(hf_freep) char *address = corosync_conf_get(entry, "ring0_addr", 0);
    char host[HOST_NAME_MAX + 1] = "";

    if (address != NULL && hf_is_local_address(address))
        return LIKENESS_ADDRESS;
    gethostname(host, sizeof(host) - 1);
    return strcmp(host, name) == 0 ? LIKENESS_HOST_NAME : LIKENESS_NONE;
}

struct hf_error *guard_config_check_name(const struct guard_config *config, const char *path)
{
    HF_CLEANUP(hf_freep) char *conf = NULL, *likeliest = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *unread = hf_ini_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &conf);
    enum likeness named = LIKENESS_UNLISTED, best = LIKENESS_NONE;

    for (int i = 0; unread == NULL; i++) {
        HF_CLEANUP(hf_freep) char *entry = corosync_conf_section(conf, "nodelist.node", i);
        HF_CLEANUP(hf_freep) char *name = entry == NULL ? NULL : corosync_conf_get(entry, "name", 0);
        enum likeness likeness;

        if (name == NULL)
            break;
        likeness = name_likeness(entry, name);
        if (strcmp(name, config->node) == 0)
            named = likeness;
        if (likeness > best) {
            best = likeness;
            free(likeliest);
            likeliest = HF_STEAL(name);
        }
    }
    if (named == LIKENESS_UNLISTED || named == best)
        return NULL;
    return hf_error_new(HF_REFUSED, "%s has 'node = %s', but this machine is %s", path, config->node,
                        likeliest);
}
