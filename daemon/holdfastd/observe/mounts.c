/* mounts.c - see mounts.h. */
#include "daemon/holdfastd/observe/mounts.h"

#include <errno.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include "lib/writable.h"
#include "proto/conf/guard_conf.h"
#include "proto/facts/facts.h"
#include "proto/guard/gate_map.h"

static bool is_on_bpffs(const char *path)
{
    struct statfs mounted;

    return statfs(path, &mounted) == 0 && (uint32_t)mounted.f_type == BPF_FS_MAGIC;
}

/* The guard creates the directory when it starts, and keeps its maps even if the directory disappears. */
static void probe_pins(struct hf_buf *facts)
{
    struct guard_config guard;

    if (is_on_bpffs(GATE_PINS))
        return;
    guard_config_init(&guard);
    hf_error_free(guard_config_read(GUARD_CONFIG, &guard)); /* a broken file has its own fact */
    if (guard.pins == NULL || !is_on_bpffs(guard.pins))
        FACT_WRITE(facts, FACT_PINS_MISSING, guard.pins != NULL ? guard.pins : GATE_PINS);
    guard_config_free(&guard);
}

void mounts_probe(struct hf_buf *facts)
{
    if (hf_check_writable(HF_RUNDIR) == ENOSPC)
        FACT_WRITE(facts, FACT_FULL, HF_RUNDIR);
    probe_pins(facts);
}
