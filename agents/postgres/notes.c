/* notes.c - see notes.h. */
#include "agents/postgres/notes.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "lib/clock.h"
#include "lib/file.h"

static const char *note_path(const struct instance *pg, const char *name)
{
    return TEXT(pg, "%s/%s", pg->notes, name);
}

struct hf_error *notes_create(const struct instance *pg)
{
    AS_ROOT;

    mkdir(files_parent(pg, pg->notes), 0755);
    return mkdir(pg->notes, 0755) == 0 || errno == EEXIST
               ? NULL
               : hf_error_errno(errno, "cannot create %s", pg->notes);
}

void notes_remove(const struct instance *pg)
{
    AS_ROOT;

    files_remove(pg->notes);
}

void notes_remember_streaming(const struct instance *pg)
{
    AS_ROOT;

    if (!notes_recall_streaming(pg))
        instance_warn(files_write(pg, TEXT(pg, "%s." NOTE_STREAMED, pg->notes), ""));
}

bool notes_recall_streaming(const struct instance *pg)
{
    AS_ROOT;

    return files_exist(TEXT(pg, "%s." NOTE_STREAMED, pg->notes));
}

const char *note_get(const struct instance *pg, const char *name)
{
    AS_ROOT;
    char *text = files_read(pg, note_path(pg, name));

    if (text != NULL && *text != '\0')
        text[strlen(text) - 1] = '\0';
    return text;
}

bool note_exists(const struct instance *pg, const char *name)
{
    return note_get(pg, name) != NULL;
}

/* The modification time is set to the time since the boot, so that a clock step does not change a note's age.
 */
bool note_set(const struct instance *pg, const char *name, const char *text)
{
    const char *draft = note_path(pg, TEXT(pg, ".%d", getpid()));
    int64_t now = hf_boottime_ms();
    const struct timespec stamp = {.tv_sec = now / 1000, .tv_nsec = now % 1000 * 1000000};
    bool is_written;
    int fd;
    AS_ROOT;

    if (text == NULL)
        return unlink(note_path(pg, name)) == 0 || errno == ENOENT;
    fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    if (fd < 0)
        return false;
    is_written = hf_write_all(fd, TEXT(pg, "%s\n", text), strlen(text) + 1) == 0 &&
                 futimens(fd, (struct timespec[]){stamp, stamp}) == 0 &&
                 rename(draft, note_path(pg, name)) == 0;
    close(fd);
    unlink(draft);
    return is_written;
}

void note_report(const struct instance *pg, const char *name, const char *text)
{
    if (!same(text, note_get(pg, name)) && note_set(pg, name, text) && text != NULL)
        instance_log("%s", text);
}

int64_t note_age_ms(const struct instance *pg, const char *name)
{
    struct stat status;
    AS_ROOT;

    if (stat(note_path(pg, name), &status) != 0)
        return INT64_MAX;
    return hf_boottime_ms() - ((int64_t)status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1000000);
}

int64_t note_lasted_ms(const struct instance *pg, const char *name, const char *text)
{
    int64_t age = same(text, note_get(pg, name)) ? note_age_ms(pg, name) : INT64_MAX;

    if (age != INT64_MAX)
        return age;
    note_set(pg, name, text);
    return 0;
}
