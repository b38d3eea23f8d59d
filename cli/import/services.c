/* services.c - virtual_server as resources of ocf:holdfast:IPVS: their options, and the resource itself. */
#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

#include "cli/import/service.h"
#include "lib/balancer.h"

/* --- options --- */

static const char *scheduler_of(struct import_service *service)
{
    static const char *const names[] = {"rr", "wrr", "lc", "wlc", "lblc", "lblcr", "dh",
                                        "sh", "sed", "nq", "fo",  "ovf",  "mh",    "twos"};
    struct import_item *item = import_find(service->import, service->item, "lvs_sched");

    if (item == NULL)
        item = import_find(service->import, service->item, "lb_algo");
    for (size_t i = 0; item != NULL && i < HF_ARRAY_LENGTH(names); i++)
        if (strcasecmp(import_item_word(item, 1), names[i]) == 0) {
            import_is(service->import, item, IMPORT_DONE, "scheduler");
            if (strcmp(import_item_word(item, 1), names[i]) != 0)
                import_look(service->import, item,
                            "keepalived does not recognize '%s' in upper case and uses wlc; the import uses "
                            "the scheduler as written",
                            import_item_word(item, 1));
            return names[i];
        }
    if (item != NULL) {
        import_is(service->import, item, IMPORT_IGNORED, "there is no scheduler '%s': wlc is used",
                  import_item_word(item, 1));
        import_look(service->import, item, "%s", item->note);
    }
    return "wlc";
}

static void put_persistence(struct import_service *service, struct hf_buf *options)
{
    struct import *import = service->import;
    struct import_item *timeout = import_find(import, service->item, "persistence_timeout"),
                       *mask = import_find(import, service->item, "persistence_granularity"),
                       *engine = import_find(import, service->item, "persistence_engine");
    long seconds = 360; /* keepalived's default if no value is given */
    struct in_addr bits;

    if (timeout != NULL && (timeout->count < 2 || import_number(import, timeout, 1, 86400, &seconds))) {
        import_put_pair(options, "persist", hf_arena_printf(import->arena, "%lds", seconds));
        import_is(import, timeout, IMPORT_DONE, "persist %lds", seconds);
    } else if (engine != NULL || service->all_ports) {
        import_put_pair(options, "persist", "360s");
        import_look(import, service->item,
                    "this service needs persistence but has no persistence_timeout: 360 s is used");
    }
    if (mask != NULL && strstr(hf_buf_text(options), "persist") == NULL) {
        import_is(import, mask, IMPORT_IGNORED, "it has no effect without persistence_timeout");
    } else if (mask != NULL && inet_pton(AF_INET, import_item_word(mask, 1), &bits) == 1 &&
               bits.s_addr != 0) {
        long length = 32 - __builtin_ctz(ntohl(bits.s_addr));

        import_put_pair(options, "netmask", hf_arena_printf(import->arena, "%ld", length));
        import_is(import, mask, IMPORT_DONE, "netmask %ld", length);
    } else if (mask != NULL) {
        long length;

        if (import_number(import, mask, 1, strchr(service->address, ':') != NULL ? 128 : 32, &length)) {
            import_put_pair(options, "netmask", import_item_word(mask, 1));
            import_is(import, mask, IMPORT_DONE, "netmask %ld", length);
        }
    }
    if (engine != NULL && strcmp(import_item_word(engine, 1), "sip") == 0) {
        import_put_pair(options, "engine", "sip");
        import_is(import, engine, IMPORT_DONE, "engine sip");
    }
}

static void put_flags(struct import_service *service, struct hf_buf *options, const char *scheduler)
{
    static const struct {
        const char *name, *scheduler, *option;
    } flags[] = {{"ops", NULL, "one-packet"},          {"sh-port", "sh", "sh-port"},
                 {"sh-fallback", "sh", "sh-fallback"}, {"mh-port", "mh", "mh-port"},
                 {"mh-fallback", "mh", "mh-fallback"}, {"flag-1", "sh", "sh-fallback"},
                 {"flag-2", "sh", "sh-port"},          {"flag-1", "mh", "mh-fallback"},
                 {"flag-2", "mh", "mh-port"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(flags); i++) {
        struct import_item *item = import_find(service->import, service->item, flags[i].name);

        if (item == NULL || item->fate == IMPORT_DONE)
            continue;
        if (flags[i].scheduler != NULL && strcmp(flags[i].scheduler, scheduler) != 0) {
            import_is(service->import, item, IMPORT_IGNORED, "it applies to a different scheduler");
            continue;
        }
        if (flags[i].scheduler == NULL && strcmp(service->protocol, "/udp") != 0 &&
            *service->address != '\0') {
            import_is(service->import, item, IMPORT_IGNORED, "it applies only to UDP");
            continue;
        }
        import_put_word(options, flags[i].option);
        import_is(service->import, item, IMPORT_DONE, "%s", flags[i].option);
    }
}

static long total_weight(struct import_service *service)
{
    long total = 0;

    for (size_t i = 0; i < service->count; i++) {
        long weight;

        total += import_number(service->import, import_server_find(service, service->servers[i], "weight"), 0,
                               65535, &weight)
                     ? weight
                     : 1;
    }
    return total;
}

/* keepalived lowers a quorum that the servers cannot reach, and a hysteresis that is not below the quorum. */
static void put_quorum(struct import_service *service, struct hf_buf *options)
{
    struct import *import = service->import;
    struct import_item *item = import_find(import, service->item, "quorum");
    long quorum = 1, hysteresis, total = total_weight(service);

    if (import_number(import, item, 1, INT32_MAX, &quorum)) {
        if (quorum > total && total > 0) {
            quorum = total;
            import_look(import, item,
                        "the quorum is reduced to the total weight of the servers, %ld, as in keepalived",
                        total);
        }
        import_put_pair(options, "quorum", hf_arena_printf(import->arena, "%ld", quorum));
        import_is(import, item, IMPORT_DONE, "quorum");
    } else {
        quorum = 1;
    }
    item = import_find(import, service->item, "hysteresis");
    if (import_number(import, item, 0, INT32_MAX, &hysteresis)) {
        if (hysteresis >= quorum) {
            hysteresis = quorum - 1;
            import_look(import, item,
                        "the hysteresis must be below the quorum, so it is %ld, as with keepalived",
                        hysteresis);
        }
        if (quorum + hysteresis > total && total >= quorum) {
            hysteresis = total - quorum;
            import_look(import, item,
                        "under keepalived a lost quorum was never regained, because the total weight is too "
                        "low for this hysteresis; it is reduced to %ld",
                        hysteresis);
        }
        import_put_pair(options, "hysteresis", hf_arena_printf(import->arena, "%ld", hysteresis));
        import_is(import, item, IMPORT_DONE, "hysteresis");
    }
    import_put_command(service, options, service->item, "quorum_up", "quorum-up");
    import_put_command(service, options, service->item, "quorum_down", "quorum-down");
}

/* Whether a switch such as `alpha' or `alpha off' is on. */
static bool is_on(const struct import_item *item)
{
    static const char *const off[] = {"off", "false", "no"};

    for (size_t i = 0; item != NULL && i < HF_ARRAY_LENGTH(off); i++)
        if (strcmp(import_item_word(item, 1), off[i]) == 0)
            return false;
    return item != NULL;
}

/* A switch that keepalived has for each server, and Holdfast for the service: whether any server has it. */
static bool any_server_has(struct import_service *service, const char *name)
{
    struct import_item *on = NULL;
    bool all = true;

    for (size_t i = 0; i < service->count; i++) {
        struct import_item *item = import_server_find(service, service->servers[i], name);

        for (struct import_item *check = service->servers[i]->first; check != NULL && !is_on(item);
             check = check->next)
            if (import_each(check, name, NULL) != NULL)
                item = import_find(service->import, check, name);
        if (item != NULL && item->fate == IMPORT_OPEN)
            import_is(service->import, item, IMPORT_DONE, "sets the options of the service");
        all = all && is_on(item);
        on = on == NULL && is_on(item) ? item : on;
    }
    if (on != NULL && !all)
        import_look(service->import, on,
                    "only some servers have %s; here it applies to all servers of the service", name);
    return on != NULL;
}

/* keepalived gives clients to a server before its first check, and drops the connections of one that fails.
 */
static void put_habits(struct import_service *service, struct hf_buf *options)
{
    if (!any_server_has(service, "alpha"))
        import_put_pair(options, "initial", "up");
    if (!any_server_has(service, "inhibit_on_failure"))
        import_put_pair(options, "on-down", "cut");
}

/* lvs_timeouts [tcp N] [tcpfin N] [udp N] */
static void put_timeouts(struct import_service *service, struct hf_buf *options)
{
    static const char *const names[][2] = {
        {"tcp", "tcp-timeout"}, {"tcpfin", "fin-timeout"}, {"udp", "udp-timeout"}};
    struct import *import = service->import;
    struct import_item *item = import_global(import, "lvs_timeouts");

    for (size_t i = 1; item != NULL && i + 1 < item->count; i += 2)
        for (size_t n = 0; n < HF_ARRAY_LENGTH(names); n++)
            if (strcmp(item->words[i], names[n][0]) == 0 && strtol(item->words[i + 1], NULL, 10) > 0)
                import_put_pair(options, names[n][1],
                                hf_arena_printf(import->arena, "%lds", strtol(item->words[i + 1], NULL, 10)));
    import_is(import, item, IMPORT_DONE, "timeouts of the services");
}

/* Sets the interface for connection synchronization, from the instance that has the service's address or else
 * from global_defs. */
static void put_sync(struct import_service *service, struct hf_buf *options)
{
    struct import *import = service->import;
    struct import_item *used =
        import_find(import, import_instance_with(import, service->address), "lvs_sync_daemon_interface");

    if (used == NULL)
        used = import_global(import, "lvs_sync_daemon");
    if (used == NULL || *import_item_word(used, 1) == '\0' || strlen(import_item_word(used, 1)) > 15)
        return;
    import_put_pair(options, "sync", import_item_word(used, 1));
    import_is(import, used, IMPORT_DONE, "sync %s of the services", import_item_word(used, 1));
}

/* --- the resource --- */

static void look_for_address(struct import_service *service)
{
    struct import *import = service->import;

    if (*service->address != '\0' && import_instance_with(import, service->address) == NULL)
        import_look(import, service->item,
                    "no vrrp_instance in this file has the address: also import the file that has it, or run "
                    "'holdfast configure vip %s'",
                    service->address);
}

static bool has_down_command(const struct import_service *service)
{
    for (size_t i = 0; i < service->count; i++)
        if (import_each(service->servers[i], "notify_down", NULL) != NULL)
            return true;
    return import_each(service->item, "quorum_down", NULL) != NULL;
}

/* In an active/passive pair each director lists only its own server, and a script stops keepalived when that
 * server fails.  Here that script moves nothing, so the address tracks the service instead. */
static void follow_service(struct import_service *service)
{
    struct import *import = service->import;
    struct import_item *instance = import_instance_with(import, service->address);

    if (instance != NULL)
        instance->tracked =
            hf_arena_printf(import->arena, "%s-quorum%s%s", service->id, instance->tracked != NULL ? " " : "",
                            instance->tracked != NULL ? instance->tracked : "");
    import_look(import, service->item,
                "the address leaves a node whose own servers are down; a script that stopped keepalived for "
                "that purpose is no longer needed");
}

void import_track_services(struct import *import, struct import_item *const *instances, size_t count,
                           struct hf_buf *parameters)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};

    for (size_t i = 0; i < count; i++)
        if (instances[i]->tracked != NULL)
            import_put_word(&names, instances[i]->tracked);
    import_pair(parameters, "track_attribute", hf_buf_text(&names));
}

/* The parameters that one machine's file gives a resource. */
struct definition {
    const char *values[IMPORT_PARAMETERS];
    const char *statement; /* the same as holdfast-checkd reads it, without the entrance */
};

static struct definition define(struct import_service *service)
{
    struct hf_arena *arena = service->import->arena;
    HF_CLEANUP(hf_buf_free) struct hf_buf options = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf statement = {0};
    const char *scheduler = scheduler_of(service);
    struct definition definition = {
        .values = {[IMPORT_SCHEDULER] = scheduler, [IMPORT_METHOD] = service->method}};

    put_persistence(service, &options);
    put_flags(service, &options, scheduler);
    put_quorum(service, &options);
    put_habits(service, &options);
    put_timeouts(service, &options);
    put_sync(service, &options);
    import_put_pair(&options, "attribute", hf_arena_printf(arena, "%s-quorum", service->id));
    definition.values[IMPORT_OPTIONS] = hf_arena_strdup(arena, options.data);
    hf_buf_printf(&statement, "%s %s %s", scheduler, service->method, options.data);
    import_write_servers(service, definition.values, &statement);
    definition.statement = hf_arena_strdup(arena, statement.data);
    return definition;
}

/* The same from the other machine's file.  Its remarks are dropped, like all others about that file. */
static struct definition define_for_peer(struct import_service *peer)
{
    struct import *import = peer->import;
    struct import_item *root = import->root;
    size_t n_doubts = import->n_doubts;
    struct definition definition;

    import->root = import->peer;
    definition = define(peer);
    import->root = root;
    import->n_doubts = n_doubts;
    return definition;
}

/* Validates the whole statement now, because options that are valid separately may conflict. */
static void try_definition(struct import_service *service, const char *reached,
                           const struct definition *definition)
{
    HF_CLEANUP(hf_freep) char *statement = hf_asprintf("%s %s", reached, definition->statement);
    const struct import_host *host = service->import->input->host;
    struct hf_error *error = NULL;
    size_t size = strlen(reached);

    for (size_t i = 0; i < IMPORT_PARAMETERS; i++)
        size += strlen(definition->values[i]);
    if (size > (size_t)HF_BALANCER_BYTES_MAX) /* checked even without holdfast-checkd */
        error = hf_error_new(HF_USAGE, HF_BALANCER_TOO_LARGE, size, HF_BALANCER_BYTES_MAX);
    else if (host->try_service != NULL)
        error = host->try_service(host->context, statement);
    if (hf_error_kind(error) == HF_USAGE)
        import_look(service->import, service->item, "the service will not start as configured: %s",
                    hf_error_text(error));
    hf_error_free(error);
}

/* Writes the parameters that are the same as in the other definition, or those that differ. */
static void put_parameters(struct hf_buf *text, const struct definition *definition,
                           const struct definition *other, bool same)
{
    static const char *const names[IMPORT_PARAMETERS] = {"scheduler",    "method", "options",
                                                         "real_servers", "check",  "sorry_server"};

    for (size_t i = 0; i < IMPORT_PARAMETERS; i++) {
        if (*definition->values[i] == '\0' || (strcmp(definition->values[i], other->values[i]) == 0) != same)
            continue;
        if (same && (i == IMPORT_SERVERS || i == IMPORT_CHECK))
            hf_buf_puts(text, " \\\n   ");
        import_pair(text, names[i], definition->values[i]);
    }
}

/* What only some nodes have; comparison is "eq" for the node whose file this is, and "ne" for the others. */
static void put_own_parameters(struct import *import, const char *comparison,
                               const struct definition *definition, const struct definition *other)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf pairs = {0};

    put_parameters(&pairs, definition, other, false);
    if (pairs.length > 0)
        hf_buf_printf(&import->resources, " \\\n    params rule #uname %s %s%s", comparison,
                      import->input->node, pairs.data);
}

/* peer: the same service in the other machine's file, or NULL. */
static void write_resource(struct import_service *service, struct import_service *peer,
                           const struct import_entrance *entrance)
{
    struct import *import = service->import;
    struct hf_buf *text = &import->resources;
    struct definition own, other;

    service->id = import_id(import, entrance->name);
    service->with_commands = entrance == service->entrances;
    other = own = define(service);
    try_definition(service, entrance->reached, &own);
    if (peer != NULL) {
        peer->id = service->id;
        peer->with_commands = service->with_commands;
        other = define_for_peer(peer);
    }
    hf_buf_printf(text, "primitive %s ocf:holdfast:IPVS \\\n    params", service->id);
    import_pair(text, "service", entrance->reached);
    put_parameters(text, &own, &other, true);
    if (strcmp(own.statement, other.statement) != 0) {
        try_definition(service, entrance->reached, &other);
        put_own_parameters(import, "eq", &own, &other);
        put_own_parameters(import, "ne", &other, &own);
        import_look(import, service->item,
                    "the two files differ in this service: %s keeps this file's servers and settings, and "
                    "every other node gets those of the other file",
                    import->input->node);
    }
    hf_buf_printf(text,
                  " \\\n    op start interval=0s timeout=20s op stop interval=0s timeout=20s op monitor "
                  "interval=10s timeout=20s\n"
                  "clone %s-clone %s meta interleave=true\n",
                  service->id, service->id);
    if (strcmp(own.values[IMPORT_SERVERS], other.values[IMPORT_SERVERS]) != 0 && *service->address != '\0' &&
        has_down_command(service))
        follow_service(service);
    else if (import->peer == NULL && service->count == 1 &&
             import_each(service->servers[0], "notify_down", NULL) != NULL)
        import_look(
            import, service->item,
            "the only server has a notify_down, as in a pair whose other machine lists another server; all "
            "nodes "
            "would use this one, even when it is down; hint: add --peer FILE, the other machine's file");
    look_for_address(service);
    import_is(import, service->item, IMPORT_DONE, "%s and its clone %s-clone", service->id, service->id);
}

/* Returns why the service is left out, or NULL.  The caller frees service->servers. */
static const char *read_service(struct import *import, struct import_item *item,
                                struct import_service *service)
{
    *service = (struct import_service){.import = import, .item = item, .address = "", .port = ""};
    service->protocol = import_protocol(import, item);
    service->method = import_method_of(import, item);
    if (*service->method == '\0')
        service->method = "nat";
    import_collect_servers(service);
    if (!import_find_entrances(service))
        return hf_arena_printf(import->arena, "'%s' is not a valid address, mark or group",
                               import_item_rest(import->arena, item, 1));
    return service->count == 0 ? "it has no real_server" : NULL;
}

/* Reads the same service from the other machine's file; false if that has none. */
static bool read_twin(const struct import_service *service, struct import_service *peer)
{
    struct import *import = service->import;
    struct import_item *root = import->root;
    size_t n_doubts = import->n_doubts;
    bool found = false;

    import->root = import->peer;
    for (struct import_item *item = NULL;
         !found && (item = import_each(import->peer, "virtual_server", item)) != NULL;)
        if (item->fate == IMPORT_OPEN &&
            strcmp(import_item_word(item, 1), import_item_word(service->item, 1)) == 0 &&
            strcmp(import_item_word(item, 2), import_item_word(service->item, 2)) == 0 &&
            strcmp(import_protocol(import, item), service->protocol) == 0) {
            free(peer->servers);
            found = read_service(import, item, peer) == NULL;
            import_is(import, item, IMPORT_DONE, "the same service as in this file");
        }
    import->root = root;
    import->n_doubts = n_doubts;
    return found;
}

static void take_service(struct import *import, struct import_item *item)
{
    struct import_service service, peer = {0};
    const char *left_out = read_service(import, item, &service);
    bool has_twin = left_out == NULL && import->peer != NULL && import->peer != import->root &&
                    read_twin(&service, &peer);

    if (left_out != NULL) {
        import_is(import, item, IMPORT_IGNORED, "%s", left_out);
        import_look(import, item, "%s: the service is left out", left_out);
        import_all_is(item, IMPORT_IGNORED, "its service is left out");
    } else {
        if (import->peer != NULL && !has_twin)
            import_look(import, item, "only one of the two files has this service; here every node gets it");
        for (const struct import_entrance *entrance = service.entrances; entrance != NULL;
             entrance = entrance->next)
            write_resource(&service, has_twin ? &peer : NULL, entrance);
    }
    free(service.servers);
    free(peer.servers);
}

static void take_services(struct import *import)
{
    for (struct import_item *item = NULL; (item = import_each(import->root, "virtual_server", item)) != NULL;)
        if (item->fate == IMPORT_OPEN)
            take_service(import, item);
}

void import_services(struct import *import)
{
    struct import_item *root = import->root;

    take_services(import);
    if (import->peer != NULL) { /* the services that only the other file has */
        import->root = import->peer;
        take_services(import);
        import->root = root;
    }
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "virtual_server_group", item)) != NULL;)
        if (item->fate == IMPORT_OPEN)
            import_is(import, item, IMPORT_IGNORED, "no virtual_server refers to it");
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "vrrp_instance", item)) != NULL;) {
        struct import_item *sync = import_find(import, item, "lvs_sync_daemon_interface");

        if (sync != NULL && sync->fate == IMPORT_OPEN)
            import_is(import, sync, IMPORT_NEEDLESS,
                      "no virtual_server in this file uses its address; services synchronize their "
                      "connections automatically");
    }
}
