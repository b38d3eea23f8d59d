/* health.c - see health.h. */
#include "proto/haproxy/health.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

enum { FIRST_CHECK_MS = 1000 }; /* a margin, besides the wait for that check and its timeout */

struct haproxy_suspect {
    char *server; /* BACKEND/NAME */
    int64_t due;  /* ms: it can count as failed from then on */
    bool is_lost; /* it has failed, and has not worked since */
};

/* --- reading a reply --- */

const char *haproxy_server_state(const struct haproxy_clients *clients, const char *const row[STAT_COLUMNS])
{
    const char *state = haproxy_stat_state(row);

    if (strcmp(state, "up") == 0 && strcmp(row[STAT_WEIGHT], "0") == 0 &&
        !haproxy_clients_is_unbalanced(clients, row[STAT_BACKEND]))
        return "draining";
    return state;
}

/* Such a server may still serve its clients, which do not ask for the page of the check. */
static bool server_has_answered(const char *const row[STAT_COLUMNS])
{
    return strcmp(row[STAT_CHECK], "L7STS") == 0 || strcmp(row[STAT_CHECK], "L7RSP") == 0;
}

/* "UP 2/3" has two of three failures left before it is down, and "DOWN 1/2" has passed one of two checks. */
static enum haproxy_servers server_health(const struct haproxy_clients *clients,
                                          const char *const row[STAT_COLUMNS])
{
    const char *state = haproxy_server_state(clients, row), *status = row[STAT_STATUS];
    char *slash;
    long left = strtol(status + strcspn(status, " "), &slash, 10);
    long failures = *slash == '/' ? strtol(slash + 1, NULL, 10) - left : 0;

    if (strcmp(status, "MAINT (resolution)") == 0)
        return SERVERS_FAILED;
    /* With `observe', the errors of clients count.  A node without clients would always look better. */
    if (strcmp(row[STAT_CHECK], "HANA") == 0 && strcmp(state, "maintenance") != 0)
        return SERVERS_DOUBTFUL;
    if (strcmp(state, "down") == 0)
        return *slash == '/' ? SERVERS_DOUBTFUL : SERVERS_FAILED;
    if (strcmp(state, "checking") == 0)
        return SERVERS_DOUBTFUL;
    if (strcmp(state, "up") != 0)
        return SERVERS_DISABLED;
    /* A server that passes its first check after a start or a recovery is still short of full health. */
    if (failures == 0 || strstr(row[STAT_CHECK], "OK") != NULL)
        return SERVERS_WORKING;
    /* A check that gets no answer can take long, so the last one that `fall' allows is not awaited. */
    return failures > 1 && left == 1 && !server_has_answered(row) ? SERVERS_FAILED : SERVERS_DOUBTFUL;
}

static enum haproxy_servers better_of(enum haproxy_servers one, enum haproxy_servers other)
{
    return one > other ? one : other;
}

static bool frontend_is_paused(const char *const row[STAT_COLUMNS])
{
    return strcmp(row[STAT_STATUS], "PAUSED") == 0 || strcmp(row[STAT_STATUS], "STOP") == 0 ||
           strcmp(row[STAT_LIMIT], "0") == 0;
}

static int backend_compare(const void *one, const void *other)
{
    return strcmp(((const struct haproxy_backend *)one)->name, ((const struct haproxy_backend *)other)->name);
}

static const struct haproxy_backend *health_find(const struct haproxy_health *health, const char *name)
{
    const struct haproxy_backend key = {.name = (char *)name};

    if (health->n_backends == 0)
        return NULL;
    return bsearch(&key, health->backends, health->n_backends, sizeof(key), backend_compare);
}

static int suspect_compare(const void *one, const void *other)
{
    return strcmp(((const struct haproxy_suspect *)one)->server,
                  ((const struct haproxy_suspect *)other)->server);
}

static const struct haproxy_suspect *health_find_suspect(const struct haproxy_health *health,
                                                         const char *const row[STAT_COLUMNS])
{
    HF_CLEANUP(hf_freep) char *server = NULL;

    if (health->n_suspects == 0)
        return NULL;
    server = hf_asprintf("%s/%s", row[STAT_BACKEND], row[STAT_SERVER]);
    return bsearch(&(struct haproxy_suspect){.server = server}, health->suspects, health->n_suspects,
                   sizeof(*health->suspects), suspect_compare);
}

bool haproxy_server_is_lost(const struct haproxy_health *health, const char *const row[STAT_COLUMNS])
{
    const struct haproxy_suspect *suspect = health_find_suspect(health, row);

    return suspect != NULL && suspect->is_lost;
}

/* The result of a check may come from a state file of any age, until a new check can have failed. */
static bool health_may_be_restored(const struct haproxy_health *health, const struct haproxy_clients *clients,
                                   const char *const row[STAT_COLUMNS], int64_t now)
{
    HF_CLEANUP(hf_freep) char *server = NULL;

    if (!clients->restores_states || health->started_at == 0 || *row[STAT_CHECK] == '\0')
        return false;
    server = hf_asprintf("%s/%s", row[STAT_BACKEND], row[STAT_SERVER]);
    return now < health->started_at + 2 * haproxy_intervals_find(&clients->intervals, server, false) +
                     FIRST_CHECK_MS;
}

/* With `fastinter' or `fall 1', a server is down here long before the next check on another node, which looks
 * better until then.  A server therefore stays in doubt for one interval of the check that it has failed. */
static enum haproxy_servers health_add_server(struct haproxy_health *health,
                                              const struct haproxy_clients *clients,
                                              const char *const row[STAT_COLUMNS],
                                              const struct haproxy_health *before, int64_t now)
{
    enum haproxy_servers state = server_health(clients, row);
    bool by_agent = strstr(row[STAT_STATUS], "(agent)") != NULL;
    const struct haproxy_suspect *was;
    struct haproxy_suspect suspect;

    if (state == SERVERS_WORKING && health_may_be_restored(before, clients, row, now))
        return SERVERS_DOUBTFUL;
    if (state != SERVERS_FAILED && state != SERVERS_DOUBTFUL)
        return state;
    suspect.server = hf_asprintf("%s/%s", row[STAT_BACKEND], row[STAT_SERVER]);
    was = health_find_suspect(before, row);
    suspect.is_lost = state == SERVERS_FAILED || (was != NULL && was->is_lost);
    suspect.due =
        was != NULL ? was->due : now + haproxy_intervals_find(&clients->intervals, suspect.server, by_agent);
    hf_grow(&health->suspects, &health->suspects_capacity, health->n_suspects + 1, sizeof(suspect));
    health->suspects[health->n_suspects++] = suspect;
    if (now < suspect.due)
        return SERVERS_DOUBTFUL;
    return state == SERVERS_DOUBTFUL && suspect.is_lost ? SERVERS_LOST : state;
}

/* `counts' has the number of regular servers in each state.  Disabled ones are missing on all nodes. */
static enum haproxy_servers threshold_state(const long counts[SERVERS_WORKING + 1], long needed)
{
    for (int state = SERVERS_WORKING; needed > 0 && state >= SERVERS_FAILED; state--) {
        needed -= counts[state];
        if (needed <= 0)
            return (enum haproxy_servers)state;
    }
    return SERVERS_NONE;
}

/* Frontends normally keep their order, so the search begins at the same index. */
static bool frontend_had_default(const struct haproxy_health *before, const struct haproxy_clients *clients,
                                 const char *name, size_t index)
{
    const struct haproxy_route *route = haproxy_clients_route(clients, name);

    if (route != NULL && route->has_default)
        return true;
    for (size_t i = 0; i < before->n_frontends; i++) {
        const struct haproxy_frontend *was = &before->frontends[(index + i) % before->n_frontends];

        if (strcmp(was->name, name) == 0)
            return was->had_default;
    }
    return false;
}

static void health_sort_backends(struct haproxy_health *health)
{
    if (health->n_backends > 0)
        qsort(health->backends, health->n_backends, sizeof(*health->backends), backend_compare);
}

/* HAProxy does not list these.  A name can occur in several branches of an `.if', so the reply takes
 * precedence. */
static void health_add_disabled(struct haproxy_health *health, size_t *capacity,
                                const struct haproxy_clients *clients)
{
    HF_CLEANUP(hf_freep) char *names = hf_strdup(hf_buf_text(&clients->disabled));
    size_t listed = health->n_backends;

    for (char *rest = names, *name; (name = strsep(&rest, " ")) != NULL;) {
        const struct haproxy_health reply = {.backends = health->backends, .n_backends = listed};

        if (*name == '\0' || health_find(&reply, name) != NULL)
            continue;
        hf_grow(&health->backends, capacity, health->n_backends + 1, sizeof(*health->backends));
        health->backends[health->n_backends++] = (struct haproxy_backend){
            .name = hf_strdup(name), .regular = SERVERS_DISABLED, .had_servers = true};
    }
    if (health->n_backends > listed)
        health_sort_backends(health);
}

static struct haproxy_health health_read(char *text, const struct haproxy_clients *clients,
                                         const struct haproxy_health *before, int64_t now)
{
    struct haproxy_stat reader = haproxy_stat_begin(text);
    struct haproxy_health health = {.started_at = before->started_at};
    struct haproxy_backend backend = {0};
    const char *row[STAT_COLUMNS];
    size_t frontends_capacity = 0, backends_capacity = 0;
    long counts[SERVERS_WORKING + 1] = {0};

    for (enum stat_row kind; (kind = haproxy_stat_next_row(&reader, row)) != STAT_ROW_NONE;) {
        if (kind == STAT_ROW_FRONTEND) {
            hf_grow(&health.frontends, &frontends_capacity, health.n_frontends + 1,
                    sizeof(*health.frontends));
            health.frontends[health.n_frontends] = (struct haproxy_frontend){
                hf_strdup(row[STAT_BACKEND]), frontend_is_paused(row),
                frontend_had_default(before, clients, row[STAT_BACKEND], health.n_frontends)};
            health.n_frontends++;
        } else if (kind == STAT_ROW_SERVER) {
            enum haproxy_servers *set =
                strcmp(row[STAT_BACKUP], "1") == 0 ? &backend.backup : &backend.regular;
            enum haproxy_servers state = health_add_server(&health, clients, row, before, now);

            *set = better_of(*set, state);
            counts[state] += set == &backend.regular;
            backend.had_servers = true;
        } else {
            const struct haproxy_backend *was = health_find(before, row[STAT_BACKEND]);

            backend.name = hf_strdup(row[STAT_BACKEND]);
            backend.had_servers = backend.had_servers || (was != NULL && was->had_servers) ||
                                  haproxy_clients_awaits_servers(clients, backend.name);
            backend.threshold =
                threshold_state(counts, haproxy_thresholds_find(&clients->thresholds, backend.name));
            memset(counts, 0, sizeof(counts));
            hf_grow(&health.backends, &backends_capacity, health.n_backends + 1, sizeof(backend));
            health.backends[health.n_backends++] = backend;
            backend = (struct haproxy_backend){0};
        }
    }
    health_sort_backends(&health);
    health_add_disabled(&health, &backends_capacity, clients);
    if (health.n_suspects > 0)
        qsort(health.suspects, health.n_suspects, sizeof(*health.suspects), suspect_compare);
    return health;
}

static bool health_equal(const struct haproxy_health *one, const struct haproxy_health *other)
{
    if (one->n_frontends != other->n_frontends || one->n_backends != other->n_backends)
        return false;
    for (size_t i = 0; i < one->n_frontends; i++)
        if (strcmp(one->frontends[i].name, other->frontends[i].name) != 0 ||
            one->frontends[i].is_paused != other->frontends[i].is_paused)
            return false;
    for (size_t i = 0; i < one->n_backends; i++)
        if (backend_compare(&one->backends[i], &other->backends[i]) != 0 ||
            one->backends[i].regular != other->backends[i].regular ||
            one->backends[i].threshold != other->backends[i].threshold ||
            one->backends[i].backup != other->backends[i].backup)
            return false;
    return true;
}

bool haproxy_health_update(struct haproxy_health *health, const struct haproxy_clients *clients,
                           const char *stat, int64_t now)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(stat);
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health before = *health;

    *health = health_read(text, clients, &before, now);
    return !health_equal(health, &before);
}

void haproxy_health_clear(struct haproxy_health *health)
{
    for (size_t i = 0; i < health->n_frontends; i++)
        free(health->frontends[i].name);
    for (size_t i = 0; i < health->n_backends; i++)
        free(health->backends[i].name);
    for (size_t i = 0; i < health->n_suspects; i++)
        free(health->suspects[i].server);
    free(health->suspects);
    free(health->frontends);
    free(health->backends);
    *health = (struct haproxy_health){0};
}

/* --- counting --- */

enum { DEPTH_MAX = 4 }; /* of a chain of frontends behind the first one */

/* How the chosen frontends use a backend. */
enum {
    USE_ANY = 1,
    USE_OPEN = 2,  /* one of them accepts clients */
    USE_NAMED = 4, /* one of them names it, so the use is no guess */
};

static void uses_add_all(const struct haproxy_health *health, unsigned char *uses, unsigned use)
{
    for (size_t i = 0; i < health->n_backends; i++)
        uses[i] |= use;
}

/* route is NULL if the configuration does not show the frontend.  If it names a backend that HAProxy does not
 * have, HAProxy has loaded a newer configuration, in which the frontend may use any other. */
static void uses_add(const struct haproxy_health *health, unsigned char *uses,
                     const struct haproxy_route *route, bool is_paused)
{
    HF_CLEANUP(hf_freep) char *names = route != NULL ? hf_strdup(route->backends) : NULL;
    unsigned use = USE_ANY | (is_paused ? 0 : USE_OPEN);
    bool is_outdated = false;

    for (char *rest = names, *name; (name = strsep(&rest, " ")) != NULL;) {
        const struct haproxy_backend *backend = health_find(health, name);

        if (backend != NULL)
            uses[backend - health->backends] |= use | USE_NAMED;
        is_outdated |= backend == NULL && *name != '\0';
    }
    if (route == NULL || route->is_computed || is_outdated)
        uses_add_all(health, uses, use);
}

static unsigned uses_of(const struct haproxy_health *health, const unsigned char *uses, const char *backends)
{
    HF_CLEANUP(hf_freep) char *names = hf_strdup(backends);
    unsigned use = 0;

    for (char *rest = names, *name; (name = strsep(&rest, " ")) != NULL;) {
        const struct haproxy_backend *backend = health_find(health, name);

        use |= backend != NULL ? uses[backend - health->backends] : 0;
    }
    return use;
}

/* Another program, such as one that terminates TLS, may bring the clients to a frontend that no backend leads
 * to. That is assumed if it expects the PROXY protocol, or if `is_forwarded'. */
static unsigned inner_use(const struct haproxy_health *health, const unsigned char *uses,
                          const struct haproxy_route *route, bool is_forwarded)
{
    if (route == NULL || route->feeders == NULL || route->is_left_out)
        return 0;
    if (!route->is_fed && (is_forwarded || route->accepts_proxy))
        return USE_ANY | USE_OPEN;
    return uses_of(health, uses, route->feeders);
}

/* Adds the local frontends that the clients reach, and returns how many of them are paused. */
static int uses_add_inner(const struct haproxy_health *health, const struct haproxy_clients *clients,
                          unsigned char *uses, bool is_forwarded)
{
    int paused = 0;

    for (size_t i = 0; i < health->n_frontends; i++) {
        const struct haproxy_frontend *frontend = &health->frontends[i];
        const struct haproxy_route *route = haproxy_clients_route(clients, frontend->name);
        unsigned use = inner_use(health, uses, route, is_forwarded);

        if (use == 0)
            continue;
        uses_add(health, uses, route, frontend->is_paused || !(use & USE_OPEN));
        paused += frontend->is_paused;
    }
    return paused;
}

static bool uses_any_server(const struct haproxy_health *health, const unsigned char *uses)
{
    for (size_t i = 0; i < health->n_backends; i++)
        if (uses[i] != 0 && health->backends[i].had_servers)
            return true;
    return false;
}

/* Only a frontend that has lost its default is suspect, because many are meant to have none. */
static void tally_defaults(struct haproxy_tally *tally, const struct haproxy_frontend *frontend,
                           const struct haproxy_route *route)
{
    if (route == NULL || route->has_default)
        return;
    tally->bare++;
    tally->stripped += frontend->had_default;
}

static void tally_set(struct haproxy_tally *tally, enum haproxy_servers set, unsigned use)
{
    tally->failed += set == SERVERS_FAILED;
    tally->lost += set >= SERVERS_FAILED && set <= SERVERS_LOST;
    tally->doubtful += set >= SERVERS_FAILED && set <= SERVERS_DOUBTFUL;
    tally->cut_off += set > SERVERS_FAILED && !(use & USE_OPEN);
}

/* A rule that computes the name of a backend may be avoiding a disabled one, as in a blue-green deployment.
 */
static void tally_backends(struct haproxy_tally *tally, const struct haproxy_health *health,
                           const struct haproxy_clients *clients, const unsigned char *uses)
{
    int disabled = 0, named = 0;

    for (size_t i = 0; i < health->n_backends; i++) {
        const struct haproxy_backend *backend = &health->backends[i];
        enum haproxy_servers best = better_of(backend->regular, backend->backup);

        if (uses[i] == 0)
            continue;
        tally_set(tally, best, uses[i]);
        if (backend->backup > SERVERS_DISABLED)
            tally_set(tally, backend->regular, uses[i]);
        tally_set(tally, backend->threshold, uses[i]);
        tally->has_server |= best == SERVERS_WORKING && !haproxy_clients_is_relay(clients, backend->name);
        tally->backends += backend->had_servers;
        tally->bare += best == SERVERS_NONE;
        tally->stripped += best == SERVERS_NONE && backend->had_servers;
        disabled += best == SERVERS_DISABLED;
        named += best == SERVERS_DISABLED && (uses[i] & USE_NAMED);
    }
    tally->bare += named;
    tally->stripped += tally->has_server ? named : 0;
    tally->failed += tally->has_server ? 0 : disabled;
    tally->lost += tally->has_server ? 0 : disabled;
    tally->doubtful += tally->has_server ? 0 : disabled;
}

/* Counts only what concerns the frontends, and fills in `uses'. */
static struct haproxy_tally tally_frontends(const struct haproxy_health *health,
                                            const struct haproxy_clients *clients, haproxy_chooser *chooses,
                                            const void *context, unsigned char *uses)
{
    struct haproxy_tally tally = {0};
    int frontends = 0;
    bool is_forwarded;

    for (size_t i = 0; i < health->n_frontends; i++) {
        const struct haproxy_frontend *frontend = &health->frontends[i];
        const struct haproxy_route *route = haproxy_clients_route(clients, frontend->name);

        if (route != NULL && (route->is_left_out || route->feeders != NULL ||
                              (chooses != NULL && !chooses(route->listeners, context))))
            continue;
        uses_add(health, uses, route, frontend->is_paused);
        tally_defaults(&tally, frontend, route);
        frontends++;
        tally.paused += frontend->is_paused;
    }
    tally.is_shut = tally.paused > 0 && tally.paused == frontends;
    is_forwarded = chooses == NULL || !uses_any_server(health, uses);
    for (int depth = 1; depth < DEPTH_MAX; depth++)
        uses_add_inner(health, clients, uses, is_forwarded);
    tally.paused += uses_add_inner(health, clients, uses, is_forwarded);
    return tally;
}

struct haproxy_tally haproxy_tally(const struct haproxy_health *health, const struct haproxy_clients *clients,
                                   haproxy_chooser *chooses, const void *context)
{
    HF_CLEANUP(hf_freep) unsigned char *uses = hf_calloc(health->n_backends + 1, sizeof(*uses));
    struct haproxy_tally tally = tally_frontends(health, clients, chooses, context, uses);

    tally_backends(&tally, health, clients, uses);
    return tally;
}

void haproxy_list_unused(const struct haproxy_health *health, const struct haproxy_clients *clients,
                         struct hf_buf *names)
{
    HF_CLEANUP(hf_freep) unsigned char *uses = hf_calloc(health->n_backends + 1, sizeof(*uses));

    tally_frontends(health, clients, NULL, NULL, uses);
    for (size_t i = 0; i < health->n_backends; i++)
        if (uses[i] == 0)
            hf_buf_printf(names, " %s ", health->backends[i].name);
}

void haproxy_list_paused(const struct haproxy_health *health, const struct haproxy_clients *clients,
                         struct hf_buf *names)
{
    for (size_t i = 0; i < health->n_frontends; i++) {
        const struct haproxy_frontend *frontend = &health->frontends[i];
        const struct haproxy_route *route = haproxy_clients_route(clients, frontend->name);

        if (frontend->is_paused && (route == NULL || !route->is_left_out))
            hf_buf_printf(names, "%s%s", names->length > 0 ? ", " : "", frontend->name);
    }
}
