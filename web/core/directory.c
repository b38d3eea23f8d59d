/* directory.c - see directory.h. */
#include "web/core/directory.h"

#include <ctype.h>
#include <string.h>

#include "proto/conf/web_conf.h"
#include "web/core/services.h"
#include "proto/conf/web_settings.h"
#include "proto/phrases.h"

struct directory {
    json_t *said[SOURCES];
    int64_t heard[SOURCES];
    bool silent[SOURCES];
    /* Maps each full name to {"name", "resource", "listing", "servers", "left"}. "servers" has the healthy
     * servers by name, and "left" has {"server", "at"} for the removed ones. */
    json_t *entries;
    json_t *listings; /* keyed by short and by full name, in lower case */
    bool needs_nodes, partial;
};

struct directory *directory_new(void)
{
    struct directory *directory = hf_calloc(1, sizeof(*directory));

    *directory = (struct directory){.entries = json_object(), .listings = json_object(), .partial = true};
    return directory;
}

void directory_free(struct directory *directory)
{
    for (enum source source = 0; source < SOURCES; source++)
        json_decref(directory->said[source]);
    json_decref(directory->entries);
    json_decref(directory->listings);
    free(directory);
}

/* --- one service --- */

/* Whether the checker has no response from the server. A refused connection or a wrong answer counts as a
 * response. */
static bool server_is_silent(const json_t *server)
{
    if (!js_is(server, "state", "down"))
        return js_is(server, "state", "checking");
    if (json_object_get(server, "silent") != NULL)
        return js_flag(server, "silent");
    /* Released versions give only a reason. */
    return phrase_decode(PHRASE_IN_CHECK_RESULT, js_text(server, "reason")).code == PHRASE_SERVER_SILENT;
}

static bool service_is_blind(const json_t *service)
{
    if (service_count_healthy(service) > 0)
        return false;
    JS_EACH (server, json_object_get(service, "servers"))
        if (server_is_silent(server))
            return true;
    return false;
}

/* Adds the healthy servers by name. A listed server stays while its check restarts, as it does at each
 * HAProxy reload. */
static void service_choose(const json_t *service, const json_t *listed, bool backup, json_t *chosen)
{
    JS_EACH (server, json_object_get(service, "servers")) {
        const char *name = js_text(server, "name");

        if (js_flag(server, "backup") != backup)
            continue;
        if (server_is_healthy(server))
            json_object_set(chosen, name, server);
        else if (js_is(server, "state", "checking") && json_object_get(listed, name) != NULL)
            json_object_set(chosen, name, json_object_get(listed, name));
    }
}

/* After a link failure, the servers time out one by one. This restores the list from before the first of
 * them. */
static void entry_recall(const json_t *entry, const json_t *service, int64_t now, json_t *chosen)
{
    JS_EACH (server, json_object_get(service, "servers")) {
        const char *name = js_text(server, "name");
        const json_t *left = json_object_get(json_object_get(entry, "left"), name);
        json_t *known = json_object_get(json_object_get(entry, "servers"), name);

        if (known == NULL && now - js_number(left, "at") <= LEFT_TOGETHER_MS)
            known = json_object_get(left, "server");
        if (known != NULL && server_is_silent(server))
            json_object_set(chosen, name, known);
    }
}

static void entry_note_leavers(json_t *entry, const json_t *chosen, int64_t now)
{
    json_t *left = json_object_get(entry, "left"), *value;
    const char *name;
    void *next;

    json_object_foreach_safe (left, next, name, value)
        if (now - js_number(value, "at") > LEFT_TOGETHER_MS)
            json_object_del(left, name);
    json_object_foreach (json_object_get(entry, "servers"), name, value)
        if (json_object_get(chosen, name) == NULL)
            json_object_set_new(left, name, json_pack("{sO sI}", "server", value, "at", (json_int_t)now));
}

/* Updates the entry from a checker's view of the service. Returns whether its servers are stale. */
static bool entry_follow(json_t *entry, const json_t *service, int64_t now)
{
    const json_t *listed = json_object_get(entry, "servers");
    json_auto_t *chosen = json_object();
    bool blind = service_is_blind(service);

    if (blind && listed == NULL)
        return true;
    if (blind)
        entry_recall(entry, service, now, chosen);
    else
        service_choose(service, listed, false, chosen);
    if (json_object_size(chosen) == 0)
        service_choose(service, listed, true, chosen);
    entry_note_leavers(entry, chosen, now);
    json_object_set(entry, "servers", chosen);
    return blind && json_object_size(chosen) > 0;
}

static const char *zone_of(json_t *zones, const char *address)
{
    const char *name, *best = "";
    json_t *networks;
    int longest = -1;

    json_object_foreach (zones, name, networks) {
        int prefix = web_networks_match(js_text(zones, name), address);

        if (prefix > longest) {
            longest = prefix;
            best = name;
        }
    }
    return best;
}

static void entry_list(json_t *entry, json_t *zones, bool old)
{
    json_t *servers = json_object_get(entry, "servers"), *endpoints = servers == NULL ? NULL : json_array(),
           *server;
    json_auto_t *listing =
        json_pack("{ss sb so*}", "service", js_text(entry, "name"), "old", old, "endpoints", endpoints);
    const char *name;

    json_object_foreach (servers, name, server) {
        const char *address = js_text(server, "address");
        struct in6_addr bytes;

        if (web_address_parse(address, &bytes)) /* skip Unix sockets */
            json_array_append_new(
                endpoints, json_pack("{ss sI sI ss}", "address", address, "port", js_number(server, "port"),
                                     "weight", js_number(server, "weight"), "zone", zone_of(zones, address)));
    }
    if (!json_equal(listing, json_object_get(entry, "listing")))
        json_object_set(entry, "listing", listing);
}

/* --- all services --- */

static char *small_letters(const char *name)
{
    char *small = hf_strdup(name);

    for (char *c = small; *c != '\0'; c++)
        *c = (char)tolower((unsigned char)*c);
    return small;
}

static void directory_index(struct directory *directory, const char *name, const json_t *entry)
{
    HF_CLEANUP(hf_freep) char *small = small_letters(name);

    if (json_object_get(directory->listings, small) == NULL)
        json_object_set(directory->listings, small, json_object_get(entry, "listing"));
}

/* Adds a source's services to views by full name, unless an earlier source has an equally good view. Also
 * collects their resources. */
static void directory_view(struct directory *directory, enum source source, json_t *views, json_t *resources)
{
    if (directory->silent[source])
        return;
    JS_EACH (service, json_object_get(directory->said[source], "services")) {
        HF_CLEANUP(hf_freep) char *name = service_full_name(service);
        const json_t *known = json_object_get(views, name);

        if (known == NULL || (service_is_blind(known) && !service_is_blind(service)))
            json_object_set(views, name, service);
        if (source != SOURCE_NODES && service_is_blind(service))
            directory->needs_nodes = true;
        json_object_set(resources, js_text(service, "resource"), json_true());
        if (json_object_get(directory->entries, name) == NULL)
            json_object_set_new(directory->entries, name,
                                json_pack("{ss ss s{}}", "name", js_text(service, "name"), "resource",
                                          js_text(service, "resource"), "left"));
    }
}

static bool has_all(const json_t *heard, json_t *configured)
{
    const char *id;
    json_t *value;

    json_object_foreach (configured, id, value)
        if (!js_flag(heard, id))
            return false;
    return true;
}

static void directory_settle(struct directory *directory, int64_t now)
{
    json_t *configured = json_object_get(directory->said[SOURCE_CONFIGURATION], "resources"), *entry;
    json_t *zones = json_object_get(directory->said[SOURCE_CONFIGURATION], "zones");
    json_auto_t *views = json_object();
    json_auto_t *heard = json_object();
    const char *name;
    void *next;

    directory->needs_nodes = false;
    directory_view(directory, SOURCE_IPVS, views, heard);
    directory_view(directory, SOURCE_HAPROXY, views, heard);
    directory->needs_nodes |= !has_all(heard, configured);
    directory_view(directory, SOURCE_NODES, views, heard);
    directory->partial = configured == NULL || !has_all(heard, configured);

    json_object_clear(directory->listings);
    json_object_foreach_safe (directory->entries, next, name, entry) {
        const json_t *service = json_object_get(views, name);
        const char *resource = js_text(entry, "resource");

        if (service == NULL &&
            (js_flag(heard, resource) || (configured != NULL && !js_flag(configured, resource)))) {
            json_object_del(directory->entries, name); /* deleted, not just unreported */
            continue;
        }
        entry_list(entry, zones, service == NULL || entry_follow(entry, service, now));
        directory_index(directory, name, entry);
        directory_index(directory, js_text(entry, "name"), entry);
    }
}

bool directory_hear(struct directory *directory, enum source source, json_t *news, int64_t now)
{
    bool changed = directory->silent[source];

    directory->heard[source] = now;
    directory->silent[source] = false;
    if (json_object_size(news) > 0 && !json_equal(news, directory->said[source])) {
        json_decref(directory->said[source]);
        directory->said[source] = json_incref(news);
        changed = true;
    }
    if (changed)
        directory_settle(directory, now);
    return changed;
}

bool directory_tick(struct directory *directory, int64_t now)
{
    bool changed = false;

    for (enum source source = 0; source < SOURCE_CONFIGURATION; source++)
        if (!directory->silent[source] && now - directory->heard[source] >= SOURCE_SILENT_MS)
            changed = directory->silent[source] = true;
    if (changed)
        directory_settle(directory, now);
    return changed;
}

bool directory_needs_nodes(const struct directory *directory)
{
    return directory->needs_nodes;
}

bool directory_is_partial(const struct directory *directory)
{
    return directory->partial;
}

json_t *directory_find(const struct directory *directory, const char *name)
{
    HF_CLEANUP(hf_freep) char *small = small_letters(name);

    return json_object_get(directory->listings, small);
}

json_t *directory_names(const struct directory *directory)
{
    json_t *names = json_array(), *entry;
    const char *full;

    json_object_foreach (directory->entries, full, entry) {
        const char *name = js_text(entry, "name");

        json_array_append_new(
            names,
            json_string(directory_find(directory, name) == json_object_get(entry, "listing") ? name : full));
    }
    return names;
}
