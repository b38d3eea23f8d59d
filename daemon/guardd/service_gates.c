/* service_gates.c - see service_gates.h. */
#include "daemon/guardd/service_gates.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/clock.h"
#include "proto/guard/service_map.h"

struct service_gates {
    char *path; /* NULL: the kernel has no gate */
    int map;    /* -1: not open yet */
    bool failing;
};

struct service_gates *service_gates_new(const char *pins)
{
    struct service_gates *gates = hf_calloc(1, sizeof(*gates));

    gates->path = pins == NULL ? NULL : hf_asprintf("%s/" SERVICE_MAP_PIN, pins);
    gates->map = -1;
    return gates;
}

void service_gates_free(struct service_gates *gates)
{
    if (gates == NULL)
        return;
    if (gates->map >= 0)
        close(gates->map);
    free(gates->path);
    free(gates);
}

/* The supported versions of libbpf have no common function for this. */
static int create_map(void)
{
    union bpf_attr map;

    memset(&map, 0, sizeof(map));
    map.map_type = BPF_MAP_TYPE_HASH;
    map.key_size = sizeof(struct service_lock);
    map.value_size = sizeof(struct service_lease);
    map.max_entries = SERVICE_MAP_ENTRIES;
    snprintf(map.map_name, sizeof(map.map_name), "hf_services");
    return (int)syscall(SYS_bpf, BPF_MAP_CREATE, &map, sizeof(map));
}

/* Returns 0 or an errno value. */
static int open_map(struct service_gates *gates)
{
    int failure;

    if (gates->map < 0)
        gates->map = bpf_obj_get(gates->path);
    if (gates->map >= 0)
        return 0;
    gates->map = create_map();
    if (gates->map < 0)
        return errno;
    failure = -bpf_obj_pin(gates->map, gates->path);
    if (failure != 0) {
        close(gates->map);
        gates->map = -1;
    }
    return failure;
}

static int write_lease(int map, const char *lock, int64_t deadline, uint64_t token)
{
    struct service_lock key = {{0}};
    struct service_lease lease = {0};

    snprintf(key.name, sizeof(key.name), "%s", lock);
    if (deadline == 0)
        return bpf_map_delete_elem(map, &key) == 0 || errno == ENOENT ? 0 : errno;
    bpf_map_lookup_elem(map, &key, &lease);
    lease = service_lease_renew(lease, (uint64_t)deadline, token, (uint64_t)hf_boottime_ns());
    return bpf_map_update_elem(map, &key, &lease, BPF_ANY) == 0 ? 0 : errno;
}

struct hf_error *service_gates_set(struct service_gates *gates, const char *lock, int64_t deadline,
                                   uint64_t token)
{
    bool was_failing = gates->failing;
    int failure;

    if (gates->path == NULL)
        return NULL;
    failure = open_map(gates);
    if (failure == 0)
        failure = write_lease(gates->map, lock, deadline, token);
    gates->failing = failure != 0;
    if (failure == 0 || was_failing)
        return NULL;
    return hf_error_errno(failure, "cannot update the service gate of lock %s in %s", lock, gates->path);
}

void service_gates_shorten(struct service_gates *gates, int64_t deadline)
{
    HF_CLEANUP(hf_freep) struct service_lock *locks = hf_calloc(SERVICE_MAP_ENTRIES, sizeof(*locks));
    struct service_lease lease;
    size_t count = 0;

    if (gates->path != NULL && gates->map < 0)
        gates->map = bpf_obj_get(gates->path);
    if (gates->map < 0)
        return;
    /* An update changes the order of the keys, so they are collected first. */
    while (count < SERVICE_MAP_ENTRIES &&
           bpf_map_get_next_key(gates->map, count == 0 ? NULL : &locks[count - 1], &locks[count]) == 0)
        count++;
    for (size_t i = 0; i < count; i++) {
        if (bpf_map_lookup_elem(gates->map, &locks[i], &lease) != 0 || lease.deadline <= (uint64_t)deadline)
            continue;
        lease.deadline = (uint64_t)deadline;
        bpf_map_update_elem(gates->map, &locks[i], &lease, BPF_EXIST);
    }
}
