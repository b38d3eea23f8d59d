/* directory.h - reading a directory without mistaking an error for its end. */
#ifndef HF_DIRECTORY_H
#define HF_DIRECTORY_H

#include <dirent.h>
#include <errno.h>
#include <stddef.h>

/* Returns the next entry, or NULL.  With NULL, *error is 0 at the end and an errno value otherwise. */
static inline const struct dirent *hf_directory_next(DIR *directory, int *error)
{
    const struct dirent *entry;

    errno = 0;
    entry = readdir(directory);
    *error = entry == NULL ? errno : 0;
    return entry;
}

#endif
