/* paths.c - see paths.h. */
#include "daemon/lease/paths.h"

#define MS INT64_C(1000000)
#define NEVER INT64_MAX

#define PROBE_INTERVAL (5000 * MS)
/* A server that closes every connection at once must not keep the node busy. */
#define RECONNECT_PAUSE (10 * MS)
/* After an interface has failed, a handover may be waiting for the answer. */
#define SUSPECT_TIME (100 * MS)
#define SUSPECT_PATIENCE (1 * MS)

struct paths paths_new(uint32_t lease_ms)
{
    return (struct paths){.active = PATHS_NONE, .lease = lease_ms * MS, .asked_at = NEVER};
}

unsigned paths_count(const struct paths *paths)
{
    unsigned count = 0;

    for (int i = 0; i < PATHS_MAX; i++)
        count += paths->health[i] != PATH_UNUSED;
    return count;
}

/* A renewal may take 0.65 of the lease.  Waiting for an eighth leaves enough for the three round trips of a
 * new connection.  A distant server gets more time, or every renewal would start a search. */
static int64_t patience(const struct paths *paths)
{
    int64_t wanted = 2 * paths->last_wait, least = paths->lease / 8, most = paths->lease / 3;

    if (paths->asked_at < paths->suspect_until)
        return SUSPECT_PATIENCE;
    return wanted < least ? least : wanted > most ? most : wanted;
}

int64_t paths_deadline(const struct paths *paths)
{
    if (paths->asked_at == NEVER || paths->searching || paths_count(paths) < 2)
        return NEVER;
    return paths->asked_at + patience(paths);
}

static void activate(struct paths *paths, int path)
{
    paths->active = path;
    paths->asked_at = NEVER;
    paths->searching = false;
}

static void connect_others(const struct paths *paths, int64_t at, struct paths_actions *actions)
{
    for (int i = 0; i < PATHS_MAX; i++)
        if (i != paths->active && paths->health[i] != PATH_UNUSED)
            actions->connect_at[i] = at;
}

static void deactivate(struct paths *paths, int64_t now, struct paths_actions *actions)
{
    if (paths->active != PATHS_NONE && !paths->searching)
        connect_others(paths, now + RECONNECT_PAUSE, actions);
    activate(paths, PATHS_NONE);
}

static void connected(struct paths *paths, int path, int64_t now, struct paths_actions *actions)
{
    paths->health[path] = PATH_UP;
    if (paths->active != PATHS_NONE && !paths->searching) {
        actions->connect_at[path] = now + PROBE_INTERVAL;
        return;
    }
    /* The old path may only have lost a packet, so its next attempt decides whether it is down. */
    if (paths->active != PATHS_NONE)
        actions->connect_at[paths->active] = now + RECONNECT_PAUSE;
    activate(paths, path);
    actions->up = true;
}

static void heard(struct paths *paths, int64_t now)
{
    if (paths->asked_at != NEVER)
        paths->last_wait = now - paths->asked_at;
    activate(paths, paths->active);
}

struct paths_actions paths_step(struct paths *paths, enum paths_input input, int path, int64_t now)
{
    struct paths_actions actions = {0};

    switch (input) {
    case PATHS_ADDED:
        paths->health[path] = PATH_UNTRIED;
        break;
    case PATHS_REMOVED:
    case PATHS_FAILED:
        paths->health[path] = input == PATHS_FAILED ? PATH_DOWN : PATH_UNUSED;
        actions.down = path == paths->active;
        if (actions.down)
            deactivate(paths, now, &actions);
        break;
    case PATHS_CONNECTED:
        connected(paths, path, now, &actions);
        break;
    case PATHS_SENT:
        if (paths->active != PATHS_NONE && paths->asked_at == NEVER)
            paths->asked_at = now;
        break;
    case PATHS_HEARD:
        heard(paths, now);
        break;
    case PATHS_RESET:
        deactivate(paths, now, &actions);
        break;
    case PATHS_SUSPECT:
        paths->suspect_until = now + SUSPECT_TIME;
        break;
    case PATHS_TICK:
        if (now < paths_deadline(paths))
            break;
        /* Unlike an ACQUIRE, a heartbeat does not wait for the server's disk. */
        paths->searching = actions.ping = true;
        connect_others(paths, now, &actions);
        break;
    }
    return actions;
}
