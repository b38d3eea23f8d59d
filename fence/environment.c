/* environment.c - see environment.h. */
#include "fence/environment.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"

/* The fence-agents library turns off its own short timeouts if it sees this PCMK_service. */
static const char *const settings[] = {
    "PCMK_service=pacemaker-fenced",
    "PCMK_cluster_type=corosync",
    "PCMK_quorum_type=corosync",
    "PCMK_logfacility=daemon",
    "PCMK_debug=0",
    "HA_cluster_type=corosync",
    "HA_quorum_type=corosync",
    "HA_logfacility=daemon",
    "HA_LOGFACILITY=daemon",
    "HA_debug=0",
    "LC_ALL=C",
};

static bool is_inherited(const char *entry)
{
    static const char *const withheld[] = {"PATH=", "OCF_", "NOTIFY_SOCKET=", "LISTEN_", "WATCHDOG_"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(withheld); i++)
        if (strncmp(entry, withheld[i], strlen(withheld[i])) == 0)
            return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        if (strncmp(entry, settings[i], strcspn(settings[i], "=") + 1) == 0)
            return false;
    return true;
}

char **fence_environment(struct hf_arena *arena)
{
    const char *path = getenv("PATH");
    size_t inherited = 0, count = 0;
    char **entries;

    while (environ[inherited] != NULL)
        inherited++;
    entries = hf_arena_alloc(arena, (inherited + HF_ARRAY_LENGTH(settings) + 2) * sizeof(*entries));
    for (size_t i = 0; i < inherited; i++)
        if (is_inherited(environ[i]))
            entries[count++] = environ[i];
    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        entries[count++] = (char *)settings[i];
    /* Some agents call Pacemaker's commands. */
    entries[count++] =
        hf_arena_printf(arena, "PATH=%s/compat:%s", HF_LIBEXECDIR,
                        path != NULL && *path != '\0' ? path : "/usr/sbin:/usr/bin:/sbin:/bin");
    entries[count] = NULL;
    return entries;
}
