/* old_files.c - see old_files.h. Old state stays inside the state directory, which may be a separate file
 * system. */
#include "setup/old_files.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/directory.h"
#include "setup/machine.h"

#define LEFT "left"
#define FOLDER HF_STATEDIR "/" LEFT

void old_files_move(const char *path)
{
    HF_CLEANUP(hf_freep) char *beside = hf_asprintf("%s.left", path);

    if (rename(path, beside) != 0 && errno != ENOENT)
        fprintf(stderr, "cannot rename %s: %s\n", path, strerror(errno));
}

bool old_files_exist(const char *path)
{
    HF_CLEANUP(hf_freep) char *beside = hf_asprintf("%s.left", path);

    return access(path, F_OK) != 0 && access(beside, F_OK) == 0;
}

/* Moves all entries except LEFT. Returns 0 or an errno value. */
static int move_all(const char *from, const char *to)
{
    DIR *folder = opendir(from);
    int failed = folder == NULL && errno != ENOENT ? errno : 0;

    for (const struct dirent *entry;
         folder != NULL && failed == 0 && (entry = hf_directory_next(folder, &failed)) != NULL;) {
        HF_CLEANUP(hf_freep) char *old = hf_asprintf("%s/%s", from, entry->d_name);
        HF_CLEANUP(hf_freep) char *new = hf_asprintf("%s/%s", to, entry->d_name);

        if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0 ||
            strcmp(entry->d_name, LEFT) == 0)
            continue;
        if (rename(old, new) != 0)
            failed = errno;
    }
    if (folder != NULL)
        closedir(folder);
    return failed;
}

struct hf_error *old_files_move_state(void)
{
    struct hf_error *error = machine_run("rm", "-rf", FOLDER, NULL);
    int failed;

    if (error == NULL && mkdir(FOLDER, 0700) != 0 && errno == ENOENT)
        return NULL; /* the machine has no cluster state */
    failed = error == NULL ? move_all(HF_STATEDIR, FOLDER) : 0;
    if (failed != 0)
        old_files_undo();
    return failed == 0 ? error : hf_error_errno(failed, "cannot move the old files out of " HF_STATEDIR);
}

void old_files_undo(void)
{
    int failed = move_all(FOLDER, HF_STATEDIR);

    if (failed != 0)
        fprintf(stderr, "cannot restore the files in " FOLDER ": %s\n", strerror(failed));
}
