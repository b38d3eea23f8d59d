/* links.c - see links.h. */
#include "daemon/holdfastd/observe/links.h"

#include <corosync/cmap.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "proto/facts/facts.h"

enum { KNET_LINKS = 8 };

/* Returns false if the connection to corosync is lost. Link numbers may have gaps. */
static bool links_read_peer(cmap_handle_t statistics, const struct corosync_node *peer, struct hf_buf *facts)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf down = {0};
    HF_CLEANUP(hf_freep) char *addresses = hf_strdup(peer->links);
    char *rest = addresses;
    bool reachable = false;

    for (int link = 0; link < KNET_LINKS && rest != NULL; link++) {
        char key[64];
        uint8_t connected = 0;
        const char *address;
        cs_error_t result;

        snprintf(key, sizeof(key), "stats.knet.node%" PRIu32 ".link%d.connected", peer->id, link);
        result = cmap_get_uint8(statistics, key, &connected);
        if (result == CS_ERR_LIBRARY || result == CS_ERR_BAD_HANDLE)
            return false;
        if (result != CS_OK)
            continue;
        address = strsep(&rest, " ");
        if (connected)
            reachable = true;
        else
            FACT_WRITE(&down, FACT_LINK_DOWN, FACT_NUMBER(link), peer->name, address);
    }
    if (reachable)
        hf_buf_puts(facts, hf_buf_text(&down));
    return true;
}

void link_states_read(uint64_t *statistics, const struct corosync_node *peers, size_t count,
                      struct hf_buf *facts)
{
    if (count > 0 && *statistics == 0 && cmap_initialize_map(statistics, CMAP_MAP_STATS) != CS_OK)
        *statistics = 0;
    for (size_t i = 0; i < count && *statistics != 0; i++)
        if (!links_read_peer(*statistics, &peers[i], facts))
            link_states_close(statistics);
}

void link_states_close(uint64_t *statistics)
{
    if (*statistics != 0)
        cmap_finalize(*statistics);
    *statistics = 0;
}
