/* cmap_preload.c - kills corosync between the requests for the size and the value of the key $FATAL_KEY.
 *
 * Load it with LD_PRELOAD on a lab machine.  $FATAL_PID is the pid of that machine's corosync. */
#include <corosync/cmap.h>
#include <dlfcn.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

cs_error_t cmap_get(cmap_handle_t handle, const char *key_name, void *value, size_t *value_len,
                    cmap_value_types_t *type)
{
    static bool killed;
    const char *key = getenv("FATAL_KEY"), *pid = getenv("FATAL_PID");
    __typeof__(cmap_get) *real;

    if (!killed && value != NULL && key != NULL && pid != NULL && strcmp(key, key_name) == 0)
        killed = kill((pid_t)strtol(pid, NULL, 10), SIGKILL) == 0;
    *(void **)&real = dlsym(RTLD_NEXT, "cmap_get");
    return real(handle, key_name, value, value_len, type);
}
