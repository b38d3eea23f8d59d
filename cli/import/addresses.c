/* addresses.c - vrrp_instance and vrrp_sync_group as resources of ocf:holdfast:VIP. */
#include <arpa/inet.h>
#include <net/if.h>
#include <string.h>

#include "cli/import/hooks.h"
#include "cli/import/tracking.h"

enum { ADDRESSES_MOST = 32 /* per resource */ };

struct address {
    const char *text; /* with its prefix */
    const char *nic;  /* "" for the instance's interface */
};

struct vip {
    struct import *import;
    /* twin is the same instance in the peer's file. group is NULL outside a sync group. */
    struct import_item *instance, *twin, *group;
    /* The instances that move together. The scheduler places the first one and the others follow, so the
     * first one tracks for all. */
    struct import_item **team;
    size_t n_team;
    const char *id, *nic, *name;
    const char *together; /* the name of its sync group, "" if it moves alone */
    struct address *addresses;
    size_t count, capacity;
    const char *meta;       /* meta attributes for the clone of its first resource */
    const char *advert_nic; /* the instance's interface, "" if the machines call it differently */
};

/* --- addresses --- */

/* Parses an address such as "192.0.2.10/24", ignoring the prefix. */
static bool read_address(const char *text, unsigned char bytes[16], int *family)
{
    char plain[INET6_ADDRSTRLEN];
    size_t length = strcspn(text, "/");

    if (length >= sizeof(plain))
        return false;
    memcpy(plain, text, length);
    plain[length] = '\0';
    memset(bytes, 0, 16);
    *family = strchr(plain, ':') != NULL ? AF_INET6 : AF_INET;
    return inet_pton(*family, plain, bytes) == 1;
}

static bool same_address(const char *one, const char *other)
{
    unsigned char bytes[2][16];
    int family[2];

    return read_address(one, bytes[0], &family[0]) && read_address(other, bytes[1], &family[1]) &&
           family[0] == family[1] && memcmp(bytes[0], bytes[1], sizeof(bytes[0])) == 0;
}

static const char *const address_blocks[] = {"virtual_ipaddress", "virtual_ipaddress_excluded"};

static bool lists_address(const struct import_item *instance, const char *address)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(address_blocks); i++)
        for (struct import_item *list = NULL;
             (list = import_each(instance, address_blocks[i], list)) != NULL;)
            for (const struct import_item *item = list->first; item != NULL; item = item->next)
                if (same_address(import_item_word(item, 0), address))
                    return true;
    return false;
}

/* Returns the first instance that has claimed the address for this purpose. */
static struct import_item *claim_address(const struct import *import, const char *purpose,
                                         const char *address, struct import_item *instance)
{
    unsigned char bytes[16];
    char text[INET6_ADDRSTRLEN];
    int family;

    if (!read_address(address, bytes, &family))
        return NULL;
    return import_index_claim(import->root, purpose, inet_ntop(family, bytes, text, sizeof(text)), instance);
}

static void claim_addresses(const struct import *import, const char *purpose, struct import_item *instance)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(address_blocks); i++)
        for (struct import_item *list = NULL;
             (list = import_each(instance, address_blocks[i], list)) != NULL;)
            for (const struct import_item *item = list->first; item != NULL; item = item->next)
                claim_address(import, purpose, import_item_word(item, 0), instance);
}

void import_list_addresses(struct import *import)
{
    for (struct import_item *item = NULL; (item = import_each(import->root, "vrrp_instance", item)) != NULL;)
        claim_addresses(import, "listed", item);
}

struct import_item *import_instance_with(const struct import *import, const char *address)
{
    return claim_address(import, "listed", address, NULL);
}

static bool has_address(const struct vip *vip, const char *text)
{
    for (size_t i = 0; i < vip->count; i++)
        if (same_address(vip->addresses[i].text, text))
            return true;
    return false;
}

static bool is_nic(const char *name)
{
    return strlen(name) < IF_NAMESIZE && strpbrk(name, "/: @{$<") == NULL;
}

#define BROADCAST "the broadcast address cannot be set: the prefix determines it"

/* Handles the ip(8) options after an address. Returns the value of "dev", and reports the others. */
static const char *take_address_words(struct import *import, struct import_item *item)
{
    static const struct {
        const char *name;
        size_t count;
        enum import_fate fate;
        const char *note;
    } words[] = {
        {"label", 2, IMPORT_MISSING,
         "labels are not supported: 'ip address' shows the address, but ifconfig does not"},
        {"peer", 2, IMPORT_MISSING,
         "peer addresses are not supported; hint: add a route to the peer in virtual_routes"},
        {"brd", 2, IMPORT_MISSING, BROADCAST},
        {"broadcast", 2, IMPORT_MISSING, BROADCAST},
        {"scope", 2, IMPORT_MISSING, "the scope cannot be set: it is global, or link for an fe80:: address"},
        {"preferred_lft", 2, IMPORT_MISSING, "the preferred lifetime of an address cannot be set"},
        {"no_track", 1, IMPORT_NEEDLESS, "a deleted address is restored automatically"},
    };
    const char *nic = "";

    for (size_t i = 1; i < item->count;) {
        size_t n = 0;

        while (n < HF_ARRAY_LENGTH(words) && strcmp(words[n].name, item->words[i]) != 0)
            n++;
        if (strcmp(item->words[i], "dev") == 0 && is_nic(import_item_word(item, i + 1))) {
            nic = import_item_word(item, i + 1);
            i += 2;
        } else if (strcmp(item->words[i], "scope") == 0 &&
                   strcmp(import_item_word(item, i + 1), "global") == 0) {
            i += 2;
        } else if (n < HF_ARRAY_LENGTH(words)) {
            import_is(import, import_part(import, item, i, words[n].count), words[n].fate, "%s",
                      words[n].note);
            i += words[n].count;
        } else {
            import_look(import, item, "'%s' after the address is left out", item->words[i++]);
        }
    }
    return nic;
}

static const char *interface_of(const struct import_item *instance)
{
    const struct import_item *item = instance != NULL ? import_each(instance, "interface", NULL) : NULL;

    return item != NULL ? import_item_word(item, 1) : "";
}

/* Returns an earlier instance with this address, or NULL. Two resources with one address would cause
 * split-brain. */
static const struct import_item *earlier_owner(const struct vip *vip, const char *address)
{
    const struct import_item *first = claim_address(vip->import, "imported", address, NULL);

    if (first != NULL && strncasecmp(address, "fe80:", strlen("fe80:")) == 0 &&
        strcmp(interface_of(first), interface_of(vip->instance)) != 0)
        return NULL; /* a link-local address is unique only on its link */
    return first != NULL && (vip->instance == NULL || vip->instance->parent != first->parent ||
                             first->number < vip->instance->number)
               ? first
               : NULL;
}

static void take_address(struct vip *vip, struct import_item *item)
{
    const char *text = import_item_word(item, 0), *slash = strchr(text, '/');
    const struct import_item *owner;
    unsigned char bytes[16];
    int family, first;

    if (read_address(text, bytes, &family) && slash != NULL) {
        char *end;
        long prefix = strtol(slash + 1, &end, 10);

        if (end == slash + 1 || *end != '\0' || prefix < 0 || prefix > (family == AF_INET ? 32 : 128)) {
            import_look(vip->import, item,
                        "'%s' is not a valid prefix length: the address is imported without it", slash + 1);
            text = hf_arena_strndup(vip->import->arena, text, (size_t)(slash - text));
        }
    }
    if (!read_address(text, bytes, &family)) {
        import_is(vip->import, item, IMPORT_IGNORED, "'%s' is not a valid address", text);
        import_look(vip->import, item,
                    "'%s' is not a valid address: keepalived ignores it, and so does the import", text);
        return;
    }
    if (has_address(vip, text)) {
        import_is(vip->import, item, IMPORT_IGNORED, "duplicate address");
        return;
    }
    owner = earlier_owner(vip, text);
    if (owner != NULL) {
        import_is(vip->import, item, IMPORT_IGNORED, "%s already has the address, in line %d",
                  import_item_word(owner, 1), owner->line);
        import_look(vip->import, item, "%s: it is left out here", item->note);
        return;
    }
    if (vip->count > 0 && read_address(vip->addresses[0].text, bytes, &first) && first != family &&
        strcmp(item->parent->known->name, address_blocks[0]) == 0)
        import_look(vip->import, item,
                    "keepalived ignores an address whose family differs from that of the first address; "
                    "Holdfast moves them together");
    if (strchr(text, '/') == NULL) /* keepalived's default; ours is the prefix of the interface's network */
        text = hf_arena_printf(vip->import->arena, "%s/%d", text, family == AF_INET ? 32 : 128);
    hf_grow(&vip->addresses, &vip->capacity, vip->count + 1, sizeof(*vip->addresses));
    vip->addresses[vip->count++] =
        (struct address){.text = text, .nic = take_address_words(vip->import, item)};
    import_is(vip->import, item, IMPORT_DONE, "an address of %s", vip->name);
    if (strcmp(vip->addresses[vip->count - 1].nic, "lo") == 0)
        import_look(vip->import, item,
                    "an address on lo answers on every interface, but split-brain is prevented only on "
                    "advert_nic; hint: check that advert_nic is the interface by which clients reach it");
    if (vip->twin != NULL && !lists_address(vip->twin, text))
        import_look(vip->import, item,
                    "%s is only in this file, not in %s: under keepalived it did not fail over",
                    import_item_word(item, 0), vip->import->input->peer.file);
}

static void take_addresses(struct vip *vip)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(address_blocks); i++)
        for (struct import_item *list = NULL;
             (list = import_each(vip->instance, address_blocks[i], list)) != NULL;) {
            for (struct import_item *item = list->first; item != NULL; item = item->next)
                if (item->fate == IMPORT_OPEN)
                    take_address(vip, item);
            import_is(vip->import, list, IMPORT_DONE, "ip of %s", vip->name);
        }
}

/* --- the pair --- */

/* Warns if a setting differs between the machines, which can give keepalived two masters. */
static void compare(struct vip *vip, const char *word, const char *harm)
{
    struct import *import = vip->import;
    struct import_item *own = import_find(import, vip->instance, word),
                       *other = import_find(import, vip->twin, word);

    if (own != NULL && other != NULL && strcmp(import_item_word(own, 1), import_item_word(other, 1)) != 0)
        import_look(import, own, "%s is %s here and %s in %s (line %d): %s", word, import_item_word(own, 1),
                    import_item_word(other, 1), import->input->peer.file, other->line, harm);
}

/* --- parameters --- */

/* Returns the interface's addresses from index *at on, as many as fit in one resource. Returns "" at the
 * end. */
static const char *next_addresses(const struct vip *vip, const char *nic, size_t *at)
{
    struct hf_buf list = {0};
    const char *text;

    for (size_t count = 0; *at < vip->count && count < ADDRESSES_MOST; (*at)++) {
        const struct address *address = &vip->addresses[*at];

        if (strcmp(*address->nic == '\0' ? vip->nic : address->nic, nic) != 0)
            continue;
        hf_buf_printf(&list, "%s%s", count++ > 0 ? " " : "", address->text);
    }
    text = hf_arena_strdup(vip->import->arena, hf_buf_text(&list));
    hf_buf_free(&list);
    return text;
}

/* Returns whether the peer is in the list afterwards. */
static bool add_peer(struct vip *vip, struct import_item *item, const char *word, struct hf_buf *peers)
{
    struct import *import = vip->import;
    HF_CLEANUP(hf_freep) char *address = hf_strndup(word, strcspn(word, "/"));
    HF_CLEANUP(hf_freep)
    char *all = hf_asprintf(" %s ", hf_buf_text(peers)), *one = hf_asprintf(" %s ", address);

    if (item->fate != IMPORT_OPEN || *address == '\0')
        return false;
    if (strstr(all, one) != NULL || import_vip_add(import, item, next_addresses(vip, vip->nic, &(size_t){0}),
                                                   "unicast_peer", peers, address))
        import_is(import, item, IMPORT_DONE, "unicast_peer, the same list on all nodes");
    return item->fate == IMPORT_DONE;
}

/* Lists the addresses of all nodes, so that every node can use the same list. */
static void put_peers(struct vip *vip, struct hf_buf *parameters)
{
    struct import *import = vip->import;
    struct import_item *of[] = {vip->instance, vip->twin};
    HF_CLEANUP(hf_buf_free) struct hf_buf peers = {0};
    bool any = false;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(of); i++) {
        struct import_item *own = import_find(import, of[i], "unicast_src_ip"),
                           *list = import_find(import, of[i], "unicast_peer");

        if (own != NULL)
            add_peer(vip, own, import_item_word(own, 1), &peers);
        for (struct import_item *item = list == NULL ? NULL : list->first; item != NULL; item = item->next) {
            any = add_peer(vip, item, import_item_word(item, 0), &peers) || any;
            if (item->count > 1)
                import_look(import, item, "'%s' after the address is left out", item->words[1]);
        }
        import_is(import, list, IMPORT_DONE, "unicast_peer");
    }
    if (any)
        import_pair(parameters, "unicast_peer", hf_buf_text(&peers));
    else
        import_is(import, import_find(import, vip->instance, "unicast_src_ip"), IMPORT_MISSING,
                  "without peers, adverts are multicast from the interface's own address");
}

/* The instance's own value, else that of global_defs, else keepalived's default where ours differs. */
static void put_announcements(struct vip *vip, struct hf_buf *parameters)
{
    static const struct {
        const char *name, *usual, *least; /* least: the default with vrrp_min_garp */
    } names[] = {{"garp_master_delay", "", "0"},
                 {"garp_master_repeat", "", "1"},
                 {"garp_master_refresh", "0", "0"},
                 {"garp_master_refresh_repeat", "", ""},
                 {"garp_interval", "", ""}};
    struct import *import = vip->import;
    struct import_item *least = import_global(import, "vrrp_min_garp");

    import_is(import, least, IMPORT_DONE, "garp_master_repeat and garp_master_delay");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        struct import_item *item = import_find(import, vip->instance, names[i].name);
        const char *usual = import_is_on(least) ? names[i].least : names[i].usual;
        HF_CLEANUP(hf_buf_free) struct hf_buf taken = {0};
        double value;

        if (item == NULL)
            item = import_global(import, hf_arena_printf(import->arena, "vrrp_%s", names[i].name));
        if (item != NULL && item->fate != IMPORT_IGNORED && import_seconds(import, item, &value)) {
            if (value > 0 && value < 1 && strstr(names[i].name, "repeat") != NULL)
                import_look(import, item, "'%s' is not a whole number: 1 is used", item->words[1]);
            if (value == 0 && strcmp(names[i].name, "garp_interval") == 0)
                import_is(import, item, IMPORT_NEEDLESS, "0 is the default");
            else /* keepalived sends at least one */
                import_vip_add(import, item, NULL, names[i].name, &taken,
                               value < 1 && strstr(names[i].name, "repeat") != NULL
                                   ? "1"
                                   : hf_arena_printf(import->arena, "%s%s", *item->words[1] == '.' ? "0" : "",
                                                     item->words[1]));
        }
        import_pair(parameters, names[i].name, taken.length > 0 ? hf_buf_text(&taken) : usual);
    }
}

static void put_interval(struct vip *vip, struct hf_buf *parameters)
{
    struct import *import = vip->import;
    struct import_item *item = import_find(import, vip->instance, "advert_int");
    double seconds;

    if (!import_seconds(import, item, &seconds))
        return;
    if (seconds < 0.01) {
        import_is(import, item, IMPORT_IGNORED, "VRRP has no interval below 0.01 s");
        import_look(import, item, "%s: left out", item->note);
        return;
    }
    if (seconds < 0.1) {
        if ((long)(seconds * 1e6 + 0.5) % 10000 != 0)
            import_look(import, item, "VRRP counts in steps of 0.01 s, so the interval becomes %.2f s",
                        seconds);
        import_pair(parameters, "advert_int", hf_arena_printf(import->arena, "%.2f", seconds));
        import_is(import, item, IMPORT_DONE, "advert_int");
        return;
    }
    if (seconds <= 1)
        import_is(import, item, IMPORT_NEEDLESS,
                  "adverts are sent every 0.1 s, so a failed owner is detected sooner");
    else
        import_is(import, item, IMPORT_MISSING,
                  "keepalived tolerated %g s of silence before a failover; here the lease decides, and a "
                  "shorter outage can move the address",
                  3 * seconds);
}

/* Whether an earlier instance has the same VRID on the same interface. */
static bool is_taken(struct import *import, const struct import_item *instance, const char *nic,
                     const char *vrid)
{
    HF_CLEANUP(hf_freep) char *key = hf_asprintf("%s %s", vrid, nic);
    const struct import_item *first = import_index_claim(import->root, "vrid", key, NULL);

    return first != NULL && first->number < instance->number;
}

static void claim_vrid(struct import *import, struct import_item *instance)
{
    const struct import_item *vrid = import_find(import, instance, "virtual_router_id"),
                             *interface = import_find(import, instance, "interface");
    HF_CLEANUP(hf_freep) char *key = NULL;

    if (vrid == NULL || interface == NULL)
        return;
    key = hf_asprintf("%s %s", import_item_word(vrid, 1), import_item_word(interface, 1));
    import_index_claim(import->root, "vrid", key, instance);
}

static void put_vrid(struct vip *vip, struct hf_buf *parameters)
{
    struct import *import = vip->import;
    struct import_item *item = import_find(import, vip->instance, "virtual_router_id"),
                       *vmac = import_find(import, vip->instance, "use_vmac");
    long vrid;

    if (item == NULL)
        import_look(
            import, vip->instance,
            "there is no virtual_router_id: keepalived ignores the instance; Holdfast chooses a VRID");
    if (item == NULL || !import_number(import, item, 1, 255, &vrid)) {
        import_is(import, vmac, IMPORT_MISSING, "the virtual MAC address is derived from virtual_router_id");
        return;
    }
    if (is_taken(import, vip->instance, vip->advert_nic, import_item_word(item, 1))) {
        import_is(import, item, IMPORT_IGNORED, "another instance on %s uses %ld, so Holdfast chooses a VRID",
                  vip->advert_nic, vrid);
        import_look(import, item, "%s", item->note);
        import_is(import, vmac, IMPORT_MISSING, "the virtual MAC address is derived from virtual_router_id");
        return;
    }
    hf_buf_printf(parameters, " vrid=%ld", vrid);
    import_is(import, item, IMPORT_DONE, "vrid=%ld", vrid);
    if (vmac != NULL && vmac->count > 1)
        import_look(
            import, vmac,
            "'%s' is not kept: Holdfast names the interface itself and uses the standard MAC address; "
            "hint: check firewall rules that use them",
            import_item_rest(import->arena, vmac, 1));
    if (vmac != NULL) {
        hf_buf_puts(parameters, " use_vmac=true");
        import_is(import, vmac, IMPORT_DONE, "use_vmac=true");
    }
}

/* --- the resources --- */

/* Writes the resources for the addresses on one interface. Addresses on another interface or beyond the limit
 * get separate resources, which move with the first. */
static void write_resources(struct vip *vip, const char *id, const char *nic, const char *more)
{
    const char *list;

    for (size_t at = 0; *(list = next_addresses(vip, nic, &at)) != '\0' || (vip->count == 0 && id != NULL);
         more = "") {
        struct hf_buf parameters = {0};

        if (id == NULL)
            id = import_id(vip->import, hf_arena_printf(vip->import->arena, "%s-%s", vip->id, nic));
        import_pair(&parameters, "ip", list);
        import_pair(&parameters, "nic", nic);
        if (*nic != '\0' && strcmp(nic, vip->advert_nic) != 0)
            import_pair(&parameters, "advert_nic", vip->advert_nic);
        import_pair(&parameters, "sync_group", vip->together);
        hf_buf_puts(&parameters, more);
        /* The first resource decides for all that move with it, so the others must not hold it back. */
        import_write_vip(vip->import, id, hf_buf_text(&parameters), 10,
                         strcmp(id, vip->team[0]->id) == 0 ? vip->meta : " resource-stickiness=0");
        hf_buf_free(&parameters);
        if (strcmp(id, vip->id) != 0)
            hf_buf_printf(&vip->import->constraints,
                          "colocation %s-with-%s inf: %s-clone:Promoted %s-clone:Promoted\n", id, vip->id, id,
                          vip->id);
        id = NULL;
    }
}

static void write_others(struct vip *vip)
{
    for (size_t i = 0; i < vip->count; i++) {
        const char *nic = vip->addresses[i].nic;
        bool seen = *nic == '\0' || strcmp(nic, vip->nic) == 0;

        for (size_t n = 0; n < i && !seen; n++)
            seen = strcmp(vip->addresses[n].nic, nic) == 0;
        if (!seen)
            write_resources(vip, NULL, nic, "");
    }
}

static void write_vip(struct vip *vip)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf parameters = {0};
    struct import *import = vip->import;

    compare(vip, "virtual_router_id",
            "the machines ignored each other's adverts, and both had the address (split-brain)");
    compare(vip, "advert_int", "the machines used different failure timeouts");
    put_vrid(vip, &parameters);
    put_interval(vip, &parameters);
    put_peers(vip, &parameters);
    if (vip->team[0] == vip->instance) {
        const struct import_team team = {vip->team, vip->n_team, vip->group};
        struct import_preference preference = import_preference(import, &team);

        import_pair(&parameters, "preempt_delay", preference.delay);
        import_tracking(import, &team, &preference, &parameters);
        import_track_services(import, vip->team, vip->n_team, &parameters);
        vip->meta = import_write_preference(import, &preference, vip->id);
    }
    put_announcements(vip, &parameters);
    import_routes(import, vip->instance, &parameters);
    import_hooks(import,
                 &(struct import_hooked){.instance = vip->instance,
                                         .twin = vip->twin,
                                         .group = vip->group,
                                         .first = vip->team[0] == vip->instance},
                 &parameters);
    write_resources(vip, vip->id, vip->nic, hf_buf_text(&parameters));
    write_others(vip);
}

/* --- instances and groups --- */

/* Whether the instance has an address that no earlier instance has. */
static bool has_any_address(struct import *import, struct import_item *instance)
{
    const struct vip vip = {.import = import, .instance = instance};
    unsigned char bytes[16];
    int family;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(address_blocks); i++)
        for (struct import_item *list = NULL;
             (list = import_each(instance, address_blocks[i], list)) != NULL;)
            for (const struct import_item *item = list->first; item != NULL; item = item->next)
                if (read_address(import_item_word(item, 0), bytes, &family) &&
                    earlier_owner(&vip, import_item_word(item, 0)) == NULL)
                    return true;
    return false;
}

/* Returns the instance with this name if it is imported, or NULL. */
static struct import_item *instance_named(const struct import *import, const char *name)
{
    struct import_item *item = import_index_named(import->root, "vrrp_instance", name);

    return item != NULL && item->id != NULL ? item : NULL;
}

/* An instance belongs to the first group that lists it. */
static void claim_members(struct import *import, struct import_item *group)
{
    struct import_item *list = import_find(import, group, "group");

    for (struct import_item *item = list == NULL ? NULL : list->first; item != NULL; item = item->next)
        for (size_t i = 0; i < item->count; i++) /* a line may list several members */
            import_index_claim(import->root, "member", item->words[i], group);
}

/* Finds the instance's sync group and the members that are imported. */
static void find_team(struct vip *vip)
{
    struct import *import = vip->import;
    struct import_item *list;
    size_t capacity = 0;

    vip->group = import_index_claim(import->root, "member", import_item_word(vip->instance, 1), NULL);
    list = import_find(import, vip->group, "group");
    for (struct import_item *item = list == NULL ? NULL : list->first; item != NULL; item = item->next)
        for (size_t i = 0; i < item->count; i++) {
            struct import_item *member = instance_named(import, item->words[i]);

            if (member == NULL)
                continue;
            hf_grow(&vip->team, &capacity, vip->n_team + 1, sizeof(struct import_item *));
            vip->team[vip->n_team++] = member;
        }
    if (vip->group != NULL)
        return;
    hf_grow(&vip->team, &capacity, 1, sizeof(struct import_item *));
    vip->team[0] = vip->instance;
    vip->n_team = 1;
}

/* Returns the interface if both machines use the same name, or only one machine is known. Otherwise returns
 * "". */
static const char *common_nic(struct vip *vip)
{
    struct import *import = vip->import;
    struct import_item *own = import_find(import, vip->instance, "interface"),
                       *other = import_find(import, vip->twin, "interface");
    const char *nic;

    if (own == NULL && other == NULL)
        own = import_global(import, "default_interface");
    if (own == NULL)
        return "";
    nic = import_item_word(own, 1);
    if (!is_nic(nic)) {
        import_is(import, own, IMPORT_IGNORED, "'%s' is not a valid interface name", nic);
        import_look(import, own, "%s: it may be a placeholder that was not filled in", own->note);
        return "";
    }
    if (other == NULL || strcmp(nic, import_item_word(other, 1)) == 0) {
        import_is(import, own, IMPORT_DONE, "nic=%s", nic);
        return nic;
    }
    import_is(import, own, IMPORT_NEEDLESS, "%s here, %s in %s: each node uses its interface on that network",
              nic, import_item_word(other, 1), import->input->peer.file);
    return "";
}

/* Handles an instance whose addresses are all on other interfaces. */
static void follow_addresses(struct vip *vip)
{
    struct import *import = vip->import;
    struct import_item *own = import_find(import, vip->instance, "interface");

    for (size_t i = 0; i < vip->count; i++)
        if (*vip->addresses[i].nic == '\0' || strcmp(vip->addresses[i].nic, vip->nic) == 0)
            return;
    if (own != NULL && own->fate == IMPORT_NEEDLESS &&
        strcmp(import_item_word(own, 1), vip->addresses[0].nic) == 0) {
        for (size_t i = 0; i < vip->count; i++) /* the peer uses another interface name */
            if (strcmp(vip->addresses[i].nic, import_item_word(own, 1)) == 0)
                vip->addresses[i].nic = "";
        return;
    }
    vip->nic = vip->addresses[0].nic;
    if (*vip->advert_nic != '\0')
        import_is(import, own, IMPORT_DONE, "advert_nic=%s", vip->advert_nic);
}

/* Without an address, a node cannot find the interface by its network. */
static void name_own_nic(struct vip *vip)
{
    struct import_item *own = import_find(vip->import, vip->instance, "interface");

    if (*vip->nic != '\0' || !is_nic(import_item_word(own, 1)))
        return;
    vip->nic = import_item_word(own, 1);
    import_is(vip->import, own, IMPORT_DONE, "nic=%s", vip->nic);
    import_look(vip->import, own,
                "the other machine uses a different interface, but a VIP without an address uses %s on every "
                "node; hint: set nic for the other node with a rule on #uname",
                vip->nic);
}

/* Returns an earlier instance with the same name, or NULL. */
static const struct import_item *earlier_instance(const struct import *import,
                                                  const struct import_item *instance)
{
    const struct import_item *first =
        import_index_named(import->root, "vrrp_instance", import_item_word(instance, 1));

    return *import_item_word(instance, 1) != '\0' && first != instance ? first : NULL;
}

static void leave_out(struct import *import, struct import_item *instance, const char *why)
{
    import_is(import, instance, IMPORT_IGNORED, "%s", why);
    import_look(import, instance, "%s", why);
    import_all_is(instance, IMPORT_IGNORED, "its instance is left out");
}

static void take_instance(struct import *import, struct import_item *instance)
{
    struct vip vip = {.import = import,
                      .instance = instance,
                      .twin = import_instance_twin(import, instance),
                      .together = ""};

    vip.name = import_item_word(instance, 1);
    if (*vip.name == '\0') {
        vip.name = instance->id == NULL ? "vip" : instance->id;
        import_look(import, instance,
                    "the instance has no name, so keepalived ignores it; it is imported as %s", vip.name);
    }
    vip.nic = vip.advert_nic = common_nic(&vip);
    take_addresses(&vip);
    if (vip.count == 0 && import_works_without_address(instance)) {
        name_own_nic(&vip);
    } else if (vip.count == 0) {
        instance->id = NULL;
        leave_out(import, instance,
                  hf_arena_printf(import->arena, "%s has no address, so there is nothing to move", vip.name));
        free(vip.addresses);
        return;
    }
    vip.id = instance->id;
    if (vip.count > 0)
        follow_addresses(&vip);
    find_team(&vip);
    if (vip.n_team > 1)
        vip.together = import_name(import, import_item_word(vip.group, 1));
    if (vip.count > ADDRESSES_MOST && *vip.together == '\0')
        vip.together = vip.id;
    for (size_t i = 0; i < vip.count && *vip.together == '\0'; i++)
        if (*vip.addresses[i].nic != '\0' && strcmp(vip.addresses[i].nic, vip.nic) != 0 && *vip.nic != '\0')
            vip.together = vip.id;
    write_vip(&vip);
    if (vip.team[0] != instance)
        hf_buf_printf(&import->constraints,
                      "colocation %s-with-%s inf: %s-clone:Promoted %s-clone:Promoted\n", vip.id,
                      vip.team[0]->id, vip.id, vip.team[0]->id);
    import_is(import, instance, IMPORT_DONE, "%s and its clone %s-clone", vip.id, vip.id);
    free(vip.addresses);
    free(vip.team);
}

static void tell_group(struct import *import, struct import_item *group)
{
    struct import_item *list = import_find(import, group, "group");
    size_t members = 0;

    for (struct import_item *item = list == NULL ? NULL : list->first; item != NULL; item = item->next)
        for (size_t i = 0; i < item->count; i++) {
            struct import_item *member = instance_named(import, item->words[i]);

            members += member != NULL;
            if (member != NULL) {
                import_is(import, item, IMPORT_DONE, "it moves with the other members of the group");
                continue;
            }
            import_is(import, item, IMPORT_IGNORED, "there is no vrrp_instance %s", item->words[i]);
            import_look(import, item, "%s", item->note);
        }
    import_is(import, list, members > 1 ? IMPORT_DONE : IMPORT_NEEDLESS, "%s",
              members > 1 ? "sync_group of its addresses" : "a single address needs no group");
    import_is(import, group, list == NULL ? IMPORT_IGNORED : list->fate, "%s",
              list == NULL ? "it has no members" : list->note);
}

/* Warns about addresses that are only in the peer's file, because they are not imported. */
static void look_at_peer(struct import *import)
{
    for (const struct import_item *item = import->peer;
         item != NULL && (item = import_item_next(item)) != NULL;) {
        const struct import_word *list = item->parent->known;

        if (list != NULL && item->count > 0 &&
            strncmp(list->name, address_blocks[0], strlen(address_blocks[0])) == 0 &&
            earlier_owner(&(struct vip){.import = import}, item->words[0]) == NULL)
            import_look(import, item, "%s is only in this file: it is left out", item->words[0]);
    }
}

void import_addresses(struct import *import)
{
    const struct import_item *earlier;

    for (struct import_item *item = NULL;
         (item = import_each(import->root, "vrrp_sync_group", item)) != NULL;)
        claim_members(import, item);
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "vrrp_instance", item)) != NULL;) {
        claim_vrid(import, item);
        if ((earlier = earlier_instance(import, item)) != NULL)
            leave_out(import, item,
                      hf_arena_printf(
                          import->arena,
                          "vrrp_instance %s is already defined in line %d, so keepalived ignores this one",
                          import_item_word(item, 1), earlier->line));
        else if (has_any_address(import, item) || import_works_without_address(item))
            item->id =
                import_id(import, *import_item_word(item, 1) == '\0' ? "vip" : import_item_word(item, 1));
        if (item->id != NULL)
            claim_addresses(import, "imported", item);
    }
    for (struct import_item *item = NULL; (item = import_each(import->root, "vrrp_instance", item)) != NULL;)
        if (item->fate != IMPORT_IGNORED)
            take_instance(import, item);
    look_at_peer(import);
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "vrrp_sync_group", item)) != NULL;)
        tell_group(import, item);
    for (struct import_item *item = NULL; (item = import_each(import->root, "vrrp_script", item)) != NULL;)
        if (item->fate == IMPORT_OPEN) {
            import_is(import, item, IMPORT_IGNORED, "nothing tracks it, or its name is a duplicate");
            import_look(import, item, "no instance tracks this %s: it has no effect",
                        import_item_word(item, 1));
        }
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "vrrp_track_process", item)) != NULL;)
        if (item->fate == IMPORT_OPEN)
            import_is(import, item, IMPORT_IGNORED, "nothing tracks it");
}
