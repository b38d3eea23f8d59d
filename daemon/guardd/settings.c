/* settings.c - see settings.h. */
#include "daemon/guardd/settings.h"

#include <string.h>
#include <unistd.h>

#include "daemon/guardd/links.h"
#include "lib/clock.h"
#include "lib/durable.h"
#include "lib/ini.h"
#include "lib/socket.h"
#include "proto/node_lease.h"

#define SETTINGS_IN_USE HF_RUNDIR "/guard.conf.used"

enum { SETTINGS_BYTES_MAX = 65536 };

static bool settings_are_own(const char *path)
{
    return strcmp(path, GUARD_CONFIG) == 0 && geteuid() == 0;
}

struct hf_error *settings_check(const char *path, struct guard_config *config)
{
    struct hf_error *error = guard_config_read(path, config);

    if (error != NULL || !settings_are_own(path))
        return error;
    error = guard_config_check_name(config, path);
    return error != NULL ? error : links_check_keys(config);
}

static void settings_keep_copy(void)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hf_ini_read(GUARD_CONFIG, SETTINGS_BYTES_MAX, &text);

    hf_make_folder_of(SETTINGS_IN_USE);
    if (error != NULL || hf_replace_file(SETTINGS_IN_USE, text, strlen(text), 0600, (gid_t)-1) != 0)
        unlink(SETTINGS_IN_USE); /* an older copy may name other lock servers */
}

static bool settings_fall_back(struct guard_config *config)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = hf_ini_read(SETTINGS_IN_USE, SETTINGS_BYTES_MAX, &text);

    if (error != NULL || node_lease_read().held_until <= hf_boottime_ns())
        return false;
    guard_config_free(config);
    guard_config_init(config);
    error = guard_config_take(text, GUARD_CONFIG, NULL, config);
    return error == NULL;
}

struct hf_error *settings_load(const char *path, struct guard_config *config, struct hf_error **ignored)
{
    struct hf_error *error = settings_check(path, config);

    *ignored = NULL;
    if (!settings_are_own(path))
        return error;
    if (error == NULL)
        settings_keep_copy();
    else if (settings_fall_back(config))
        *ignored = HF_STEAL(error);
    return error;
}
