/* unsent.c - see unsent.h. */
#include "daemon/gate/unsent.h"

#include <dirent.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/stat.h>

#include "daemon/gate/cgroup.h"
#include "lib/netlink.h"
#include "lib/alloc.h"

/* The id of a cgroup is the inode number of its directory. */
static void unsent_add_tree(const char *path, struct unsent_cgroups *cgroups)
{
    DIR *directory = opendir(path);
    struct stat status;

    if (directory == NULL)
        return;
    if (fstat(dirfd(directory), &status) == 0) {
        hf_grow(&cgroups->ids, &cgroups->capacity, cgroups->count + 1, sizeof(*cgroups->ids));
        cgroups->ids[cgroups->count++] = status.st_ino;
    }
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (entry->d_type != DT_DIR || entry->d_name[0] == '.')
            continue;

        HF_CLEANUP(hf_freep) char *child = hf_asprintf("%s/%s", path, entry->d_name);

        unsent_add_tree(child, cgroups);
    }
    closedir(directory);
}

struct unsent_cgroups unsent_find_cgroups(const char *path)
{
    HF_CLEANUP(hf_freep) char *directory = path == NULL ? NULL : hf_asprintf(CGROUP_MOUNT "%s", path);
    struct unsent_cgroups cgroups = {0};

    if (directory != NULL)
        unsent_add_tree(directory, &cgroups);
    return cgroups;
}

void unsent_cgroups_clear(struct unsent_cgroups *cgroups)
{
    free(cgroups->ids);
}

struct tally {
    const struct unsent_cgroups *cgroups;
    uint64_t bytes;
};

/* The FIN counts as one byte of the queue. */
static void unsent_take_socket(void *context, struct netlink_bytes payload)
{
    struct tally *tally = context;
    const struct inet_diag_msg *socket = (const void *)payload.bytes;
    struct netlink_bytes cgroup = netlink_find(netlink_skip(payload, sizeof(*socket)), INET_DIAG_CGROUP_ID);
    uint64_t id;

    if (cgroup.length != sizeof(id) || socket->idiag_wqueue == 0)
        return;
    memcpy(&id, cgroup.bytes, sizeof(id));
    for (size_t i = 0; i < tally->cgroups->count; i++)
        if (tally->cgroups->ids[i] == id)
            tally->bytes += socket->idiag_wqueue - 1;
}

uint64_t unsent_count_bytes(const struct unsent_cgroups *cgroups)
{
    const struct inet_diag_req body = {.idiag_states =
                                           1 << TCP_FIN_WAIT1 | 1 << TCP_CLOSING | 1 << TCP_LAST_ACK};
    struct tally tally = {.cgroups = cgroups};

    if (cgroups->count > 0)
        netlink_call(&(struct netlink_request){NETLINK_SOCK_DIAG, TCPDIAG_GETSOCK, NLM_F_DUMP, &body,
                                               sizeof(body), unsent_take_socket, &tally});
    return tally.bytes;
}
