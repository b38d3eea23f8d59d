/* record.c - see record.h. */
#include "agents/postgres/record.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "lib/durable.h"

#define RECORD_DIRECTORY "/var/lib/holdfast/postgres"

/* One sector is overwritten atomically, even on a full disk. */
enum { RECORD_SIZE = 512 };

static const char *const kinds[] = {
    [DATA_PRIMARY] = "primary", [DATA_STANDBY] = "standby", [DATA_UNFINISHED] = "rewinding"};

static const char *record_path(const struct instance *pg)
{
    return TEXT(pg, RECORD_DIRECTORY "/%s", pg->id);
}

static const char *next_field(char **rest, const char *missing)
{
    const char *field = strsep(rest, " \n");

    return field != NULL && *field != '\0' ? field : missing;
}

struct record record_parse(const struct instance *pg, const char *text)
{
    char *rest = TEXT(pg, "%s", text);
    const char *kind = next_field(&rest, "");
    struct record record = {.text = text, .is_old_copying = same(kind, "copying")};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++)
        if (same(kind, kinds[i]))
            record.kind = (enum data_kind)i;
    record.system = (uint64_t)strtoll(next_field(&rest, ""), NULL, 10);
    record.successor = next_field(&rest, NULL);
    record.files = next_field(&rest, NULL);
    record.checkpoint = strtoull(next_field(&rest, ""), NULL, 16);
    record.reached = mark_parse(next_field(&rest, NULL));
    record.acknowledged = mark_parse(next_field(&rest, NULL));
    record.is_sealed = same(next_field(&rest, NULL), "sealed");
    return record;
}

static const char *record_format(const struct instance *pg, const struct record *record)
{
    const char *line =
        TEXT(pg, "%s %" PRId64 " %s %s %" PRIX64 " %s %s %s", kinds[record->kind], (int64_t)record->system,
             record->successor != NULL ? record->successor : "", record->files != NULL ? record->files : "",
             record->checkpoint, MARK_FORMAT(record->reached), MARK_FORMAT(record->acknowledged),
             record->is_sealed ? "sealed" : "open");

    return TEXT(pg, "%-*s\n", RECORD_SIZE - 1, line);
}

static int record_open(const struct instance *pg, int flags)
{
    AS_ROOT;
    int fd = open(record_path(pg), flags | O_CLOEXEC, 0644);

    if (fd >= 0)
        flock(fd, flags == O_RDONLY ? LOCK_SH : LOCK_EX);
    return fd;
}

static const char *record_text(const struct instance *pg, int fd)
{
    char *text = hf_arena_alloc(pg->arena, RECORD_SIZE + 1);

    return fd >= 0 && pread(fd, text, RECORD_SIZE, 0) > 0 ? text : "";
}

struct record record_read(const struct instance *pg)
{
    int fd = record_open(pg, O_RDONLY);
    struct record record = record_parse(pg, record_text(pg, fd));

    if (fd >= 0)
        close(fd);
    return record;
}

bool record_is_newer(const struct instance *pg, const char *path)
{
    struct stat record, other;
    AS_ROOT;

    return stat(record_path(pg), &record) == 0 && stat(path, &other) == 0 &&
           record.st_mtime >= other.st_ctime;
}

struct hf_error *record_write(const struct instance *pg, struct record *record)
{
    AS_ROOT;
    bool is_new = !files_exist(record_path(pg));
    int fd, number = 0;

    if (is_new && mkdir(RECORD_DIRECTORY, 0755) == 0)
        hf_sync_folder_of(RECORD_DIRECTORY);
    record->text = record_format(pg, record);
    fd = record_open(pg, O_RDWR | O_CREAT);
    if (fd < 0 || pwrite(fd, record->text, RECORD_SIZE, 0) != RECORD_SIZE || flock(fd, LOCK_UN) != 0 ||
        fdatasync(fd) != 0)
        number = errno != 0 ? errno : EIO;
    else if (is_new)
        number = hf_sync_folder_of(record_path(pg));
    if (fd >= 0)
        close(fd);
    return number == 0 ? NULL : hf_error_errno(number, "cannot write %s", record_path(pg));
}

void record_update(const struct instance *pg, struct record *record)
{
    const char *text = record_format(pg, record);
    int fd = same(text, record->text) ? -1 : record_open(pg, O_RDWR);

    if (fd < 0)
        return;
    if (same(record_text(pg, fd), record->text) && pwrite(fd, text, RECORD_SIZE, 0) == RECORD_SIZE)
        record->text = text;
    close(fd);
}

void record_inherit(const struct instance *pg, const char *files)
{
    AS_ROOT;

    EACH_PATH (path, pg, RECORD_DIRECTORY "/*") {
        const char *text = same(path, record_path(pg)) ? NULL : files_read(pg, path);
        struct record own = record_read(pg), other = record_parse(pg, text != NULL ? text : "");

        if (!same(other.files, files))
            continue;
        if (same(own.files, files) &&
            (own.reached.timeline != other.reached.timeline ? own.reached.timeline > other.reached.timeline
                                                            : own.reached.position >= other.reached.position))
            unlink(path);
        else
            rename(path, record_path(pg));
        hf_sync_folder_of(path);
    }
}

void record_remove(const struct instance *pg)
{
    AS_ROOT;

    unlink(record_path(pg));
}
