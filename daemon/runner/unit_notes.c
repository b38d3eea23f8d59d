/* unit_notes.c - see unit_notes.h. */
#include "daemon/runner/unit_notes.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/socket.h"

/* Each note is a link in this directory, which systemd ignores. */
static char *notes_path(const char *root, const char *unit, const char *name)
{
    return hf_asprintf("%s/%s.holdfast/%s", root, unit, name);
}

static void notes_add(const char *root, const char *unit, const char *name)
{
    HF_CLEANUP(hf_freep) char *link = notes_path(root, unit, name);

    hf_make_folder_of(link);
    if (symlink(name, link) != 0 && errno != EEXIST)
        fprintf(stderr, "%s: %s\n", link, strerror(errno));
}

/* The services of a socket's single connections come and go, so they are left out. */
void unit_notes_take(sd_bus *bus, const char *root, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(hf_freep) char *id = systemd_get_text(bus, path, SYSTEMD_UNIT, "Id");
    HF_CLEANUP(unit_set_clear) struct unit_set services = {0};
    bool is_socket = strcmp(strrchr(unit, '.'), ".socket") == 0;

    if (id != NULL && strchr(id, '.') != NULL && strcmp(id, unit) != 0)
        notes_add(root, unit, id);
    relations_add_triggered(bus, unit, &services);
    for (size_t i = 0; i < services.count; i++)
        if (!is_socket || strchr(services.names[i], '@') == NULL)
            notes_add(root, unit, services.names[i]);
}

void unit_notes_recall(const char *root, const char *unit, struct unit_set *noted)
{
    HF_CLEANUP(hf_freep) char *path = notes_path(root, unit, "");
    DIR *directory = opendir(path);

    if (directory == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
        if (entry->d_name[0] != '.')
            unit_set_add(noted, entry->d_name);
    closedir(directory);
}

void unit_notes_forget(const char *root, const char *unit)
{
    HF_CLEANUP(hf_freep) char *directory = notes_path(root, unit, "");
    HF_CLEANUP(unit_set_clear) struct unit_set noted = {0};

    unit_notes_recall(root, unit, &noted);
    for (size_t i = 0; i < noted.count; i++) {
        HF_CLEANUP(hf_freep) char *link = notes_path(root, unit, noted.names[i]);

        unlink(link);
    }
    rmdir(directory);
}
