/* overwrite.c - see overwrite.h. */
#include "cli/session/overwrite.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/session/question.h"

static bool is_other_file(const char *path, const char *signature)
{
    struct stat status;
    FILE *file =
        stat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0 ? fopen(path, "re") : NULL;

    if (file == NULL)
        return false;
    while (*signature != '\0' && fgetc(file) == (unsigned char)*signature)
        signature++;
    fclose(file);
    return *signature != '\0';
}

struct hf_error *overwrite_check(struct session *session, const char *path, const char *signature,
                                 const char *kind)
{
    if (!is_other_file(path, signature))
        return NULL;
    if (session->interactive || session->force)
        return command_confirm(session, "%s exists, and is not %s. Replace it?", path, kind);
    return hf_error_new(HF_REFUSED, "%s exists, and is not %s\nhint: choose another name, or add --force",
                        path, kind);
}
