/* shadow_path.c - see shadow_path.h. */
#include "cli/pacemaker/shadow_path.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"

char *shadow_path(const char *name)
{
    const char *folder = getenv("CIB_shadow_dir"), *home = getenv("HOME");

    if (folder != NULL && *folder != '\0')
        return hf_asprintf("%s/shadow.%s", folder, name);
    if (geteuid() == 0 || home == NULL || *home != '/')
        return hf_asprintf("/var/lib/pacemaker/cib/shadow.%s", name);
    return hf_asprintf("%s/.cib/shadow.%s", home, name);
}

void shadow_use_named(void)
{
    const char *name = getenv("CIB_shadow"), *file = getenv("CIB_file");

    if (name != NULL && *name != '\0' && (file == NULL || *file == '\0')) {
        HF_CLEANUP(hf_freep) char *path = shadow_path(name);

        setenv("CIB_file", path, 1);
    }
    unsetenv("CIB_shadow");
}
