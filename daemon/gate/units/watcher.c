/* watcher.c - see watcher.h.
 *
 * Reading a property of a unit that is not loaded makes systemd load it, and send signals about that.  This
 * file therefore asks only about units that are loaded. */
#include "daemon/gate/units/watcher.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"
#include "proto/systemd/bus.h"
#include "proto/systemd/watch.h"

enum { RECONNECT_MS = 200 };

struct watched {
    char *path; /* of systemd's object, or NULL if it is unknown; an alias has the path of its unit */
    const char *reported; /* UNITS_ACTIVE or one of its kin, or NULL */
};

struct watcher {
    const struct unit_list *units;
    struct watched *watched;
    sd_bus *bus;
    int64_t alive_at; /* ms: when to print the next empty line */
    bool (*reloaded)(const struct unit_list *units);
};

static bool watcher_counts_as_active(const char *state)
{
    return strcmp(state, "inactive") != 0 && strcmp(state, "failed") != 0 &&
           strcmp(state, "deactivating") != 0;
}

/* state is the unit's ActiveState. */
static void watcher_report(struct watcher *watcher, size_t index, const char *path, const char *state)
{
    struct watched *watched = &watcher->watched[index];
    const char *word = watcher_counts_as_active(state) ? UNITS_ACTIVE : UNITS_INACTIVE;

    if (strcmp(state, "activating") == 0)
        word = UNITS_STARTING;
    free(watched->path);
    watched->path = hf_strdup(path);
    if (watched->reported != NULL && strcmp(watched->reported, word) == 0)
        return;
    watched->reported = word;
    printf("%s%s\n", word, watcher->units->at[index].resource);
}

/* Returns false if systemd did not answer. */
static bool watcher_ask(struct watcher *watcher, size_t index)
{
    HF_CLEANUP(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
    HF_CLEANUP(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
    HF_CLEANUP(hf_freep) char *state = NULL;
    const char *path;

    if (sd_bus_call_method(watcher->bus, MANAGER, "GetUnit", &error, &reply, "s",
                           watcher->units->at[index].name) < 0) {
        if (!sd_bus_error_has_name(&error, SYSTEMD ".NoSuchUnit"))
            return false;
        watcher_report(watcher, index, NULL, "inactive");
        return true;
    }
    if (sd_bus_message_read(reply, "o", &path) < 0)
        return false;
    state = systemd_get_text(watcher->bus, path, SYSTEMD_UNIT, "ActiveState");
    if (state != NULL)
        watcher_report(watcher, index, path, state);
    return state != NULL;
}

/* Returns the ActiveState in a PropertiesChanged signal, or NULL. */
static const char *watcher_state_in(sd_bus_message *signal)
{
    const char *interface, *name, *state;

    if (sd_bus_message_read(signal, "s", &interface) < 0 || strcmp(interface, SYSTEMD_UNIT) != 0 ||
        sd_bus_message_enter_container(signal, 'a', "{sv}") < 0)
        return NULL;
    while (sd_bus_message_enter_container(signal, 'e', "sv") > 0 &&
           sd_bus_message_read(signal, "s", &name) >= 0) {
        if (strcmp(name, "ActiveState") == 0)
            return sd_bus_message_read(signal, "v", "s", &state) < 0 ? NULL : state;
        if (sd_bus_message_skip(signal, "v") < 0 || sd_bus_message_exit_container(signal) < 0)
            break;
    }
    return NULL;
}

/* Returns whether a watched unit has this path. */
static bool watcher_report_path(struct watcher *watcher, const char *path, const char *state)
{
    bool known = false;

    for (size_t i = 0; i < watcher->units->count; i++) {
        if (watcher->watched[i].path == NULL || strcmp(watcher->watched[i].path, path) != 0)
            continue;
        watcher_report(watcher, i, path, state);
        known = true;
    }
    return known;
}

/* A unit that was not loaded before is recognized by one of its names. */
static void watcher_report_names(struct watcher *watcher, const char *path, const char *state)
{
    HF_CLEANUP(systemd_list_freep) char **names = systemd_get_list(watcher->bus, path, "Names");

    for (char **name = names; *name != NULL; name++)
        for (size_t i = 0; i < watcher->units->count; i++)
            if (strcmp(watcher->units->at[i].name, *name) == 0)
                watcher_report(watcher, i, path, state);
}

static int watcher_on_change(sd_bus_message *signal, void *data, sd_bus_error *error)
{
    const char *state = watcher_state_in(signal), *path = sd_bus_message_get_path(signal);

    if (state != NULL && !watcher_report_path(data, path, state) && watcher_counts_as_active(state))
        watcher_report_names(data, path, state);
    return 0;
}

static void watcher_note_reload(struct watcher *watcher)
{
    if (watcher->reloaded != NULL && !watcher->reloaded(watcher->units))
        watcher->reloaded = NULL;
}

static int watcher_on_reload(sd_bus_message *signal, void *data, sd_bus_error *error)
{
    int begins;

    if (sd_bus_message_read(signal, "b", &begins) >= 0 && !begins)
        watcher_note_reload(data);
    return 0;
}

static bool watcher_match(struct watcher *watcher, const char *interface, const char *member,
                          sd_bus_message_handler_t handler)
{
    const char *sender = sd_bus_is_bus_client(watcher->bus) > 0 ? SYSTEMD : NULL;

    return sd_bus_match_signal(watcher->bus, NULL, sender, NULL, interface, member, handler, watcher) >= 0;
}

static bool watcher_connect(struct watcher *watcher)
{
    if (systemd_connect(&watcher->bus) < 0 ||
        !watcher_match(watcher, "org.freedesktop.DBus.Properties", "PropertiesChanged", watcher_on_change) ||
        !watcher_match(watcher, SYSTEMD ".Manager", "Reloading", watcher_on_reload) ||
        sd_bus_call_method(watcher->bus, MANAGER, "Subscribe", NULL, NULL, "") < 0)
        return false;
    watcher_note_reload(watcher); /* one may have passed while there was no connection */
    for (size_t i = 0; i < watcher->units->count; i++)
        if (!watcher_ask(watcher, i))
            return false;
    return true;
}

/* Waits for the bus, or for RECONNECT_MS without one.  Returns false if holdfastd has gone. */
static bool watcher_sleep(struct watcher *watcher)
{
    sd_bus *bus = watcher->bus;
    struct pollfd fds[] = {{.fd = STDOUT_FILENO}, {.fd = -1}};

    if (bus != NULL)
        fds[1] = (struct pollfd){.fd = sd_bus_get_fd(bus), .events = (short)sd_bus_get_events(bus)};
    if (hf_monotonic_ms() >= watcher->alive_at) {
        putchar('\n');
        watcher->alive_at = hf_monotonic_ms() + UNITS_ALIVE_MS;
    }
    fflush(stdout);
    poll(fds, HF_ARRAY_LENGTH(fds), bus != NULL ? UNITS_ALIVE_MS : RECONNECT_MS);
    return fds[0].revents == 0;
}

/* systemd drops its connections when it is re-executed. */
void watcher_run(const struct unit_list *units, bool (*reloaded)(const struct unit_list *units))
{
    struct watcher watcher = {
        .units = units, .watched = hf_calloc(units->count, sizeof(*watcher.watched)), .reloaded = reloaded};

    do {
        int progress = watcher_connect(&watcher) ? 1 : -1;

        while (progress > 0 || (progress == 0 && watcher_sleep(&watcher)))
            progress = sd_bus_process(watcher.bus, NULL);
        watcher.bus = sd_bus_close_unref(watcher.bus);
    } while (watcher_sleep(&watcher));
    for (size_t i = 0; i < units->count; i++)
        free(watcher.watched[i].path);
    free(watcher.watched);
}
