/* routes.c - imports the virtual_routes and virtual_rules of a vrrp_instance. */
#include <string.h>

#include "cli/import/work.h"
#include "proto/guard/vip.h"

enum { FIRST_PRIORITY = 16384 }; /* keepalived counts down from here for rules that have no priority */

enum effect {
    COPIED,
    NEEDLESS,
    LOST,   /* the line is imported without it */
    DECIDES /* the line would mean something else without it */
};

struct keyword {
    const char *names; /* with a space before and after each */
    const char *as;    /* NULL: the same name */
    unsigned values;
    enum effect effect;
};

/* Any other word of a route is its destination. */
static const struct keyword route_keywords[] = {
    {" via gw ", "via", 1, COPIED},
    {" dev oif ", "dev", 1, COPIED},
    {" metric priority preference ", "metric", 1, COPIED},
    {" src table mtu advmss ", NULL, 1, COPIED},
    {" onlink ", NULL, 0, COPIED},
    {" to inet inet6 no_track add prepend unicast ", NULL, 0, NEEDLESS},
    {" scope protocol proto ", NULL, 1, NEEDLESS},
    {" append nexthop ", NULL, 0, LOST},
    {" or weight expires hoplimit rtt rttvar reordering window cwnd ssthresh realms rto_min initcwnd "
     "initrwnd "
     "features quickack congctl pref ttl-propagate fastopen_no_cookie ",
     NULL, 1, LOST},
    {" from tos dsfield encap as vrf broadcast multicast anycast nat ", NULL, 0, DECIDES},
    {NULL, NULL, 0, COPIED},
};

static const struct keyword rule_keywords[] = {
    {" table lookup ", "table", 1, COPIED},
    {" priority preference order ", "priority", 1, COPIED},
    {" iif dev ", "iif", 1, COPIED},
    {" suppress_prefixlength sup_pl ", "suppress_prefixlength", 1, COPIED},
    {" from to oif fwmark ", NULL, 1, COPIED},
    {" not inet6 blackhole unreachable prohibit ", NULL, 0, COPIED},
    {" inet type no_track ", NULL, 0, NEEDLESS},
    {" protocol ", NULL, 1, NEEDLESS},
    {" realms ", NULL, 1, LOST},
    {NULL, NULL, 0, DECIDES},
};

/* One route or rule in the syntax of the VIP's parameter. */
struct line {
    const char *type, *destination; /* of a route */
    struct hf_buf options;
    const char *lost, *unknown; /* the first such word, or NULL */
    const char *interfaces[2];  /* that keepalived tracks for it, or NULL */
    bool ipv6, has_priority;
};

static bool is_among(const char *names, const char *word)
{
    HF_CLEANUP(hf_freep) char *padded = hf_asprintf(" %s ", word);

    return strstr(names, padded) != NULL;
}

static bool has_word(const struct import_item *item, const char *word)
{
    for (size_t i = 0; i < item->count; i++)
        if (strcmp(item->words[i], word) == 0)
            return true;
    return false;
}

/* Looks a table's name up as this machine's iproute2 would.  An unknown name is returned unchanged. */
static const char *table_number(struct import *import, const char *name)
{
    const struct import_host *host = import->input->host;
    HF_CLEANUP(hf_buf_free) struct hf_buf tables = {0};
    char *rest, *line;

    hf_error_free(host->read(host->context, "/etc/iproute2/rt_tables", IMPORT_LINE_LIMIT, &tables));
    hf_buf_puts(&tables, "\n254 main");
    for (rest = tables.data; (line = strsep(&rest, "\n")) != NULL;) {
        unsigned long number = strtoul(line, &line, 0);

        line += strspn(line, " \t");
        if (number > 0 && strcmp(strsep(&line, " \t#"), name) == 0)
            return hf_arena_printf(import->arena, "%lu", number);
    }
    return name;
}

static void copy_option(struct import *import, struct line *line, const char *name, const char *value)
{
    if (strcmp(name, "table") == 0)
        value = table_number(import, value);
    if (is_among(" from to ", name) && is_among(" default any ", value))
        value = "all";
    if (is_among(" from to ", name) && is_among(" default6 all6 any6 ", value))
        value = "::/0";
    if (is_among(" dev iif oif ", name))
        line->interfaces[strcmp(name, "oif") == 0] = value;
    line->has_priority = line->has_priority || strcmp(name, "priority") == 0;
    line->ipv6 = line->ipv6 || strchr(value, ':') != NULL;
    hf_buf_printf(&line->options, " %s%s%s", name, *value != '\0' ? " " : "", value);
}

static void take_plain_word(struct line *line, const char *word)
{
    if (is_among(" blackhole unreachable prohibit throw local ", word))
        line->type = word;
    else if (*line->destination != '\0')
        line->unknown = word;
    else if (is_among(" default all any ", word))
        line->destination = line->ipv6 ? "default6" : "default";
    else
        line->destination = is_among(" all6 any6 ", word) ? "default6" : word;
}

/* Of several next hops only the first is read. */
static struct line read_line(struct import *import, const struct import_item *item, bool is_route)
{
    struct line line = {.type = "", .destination = "", .ipv6 = has_word(item, "inet6")};
    unsigned hops = 0;

    for (size_t i = 0; i < item->count && line.unknown == NULL; i++) {
        const struct keyword *keyword = is_route ? route_keywords : rule_keywords;
        const char *word = item->words[i];

        while (keyword->names != NULL && !is_among(keyword->names, word))
            keyword++;
        hops += strcmp(word, "nexthop") == 0;
        if (hops > 1)
            break;
        if (keyword->values > 0 && is_among(" lock inet inet6 ", import_item_word(item, i + 1)))
            i++;
        i += keyword->values;
        if (keyword->effect == DECIDES)
            line.unknown = word;
        else if (keyword->effect == LOST && line.lost == NULL)
            line.lost = word;
        else if (keyword->names == NULL)
            take_plain_word(&line, word);
        else if (keyword->effect == COPIED)
            copy_option(import, &line, keyword->as != NULL ? keyword->as : word,
                        keyword->values > 0 ? import_item_word(item, i) : "");
    }
    return line;
}

static const char *line_text(struct import *import, const struct import_item *item, struct line *line,
                             bool is_route)
{
    const char *text;

    if (!is_route && !line->has_priority)
        hf_buf_printf(&line->options, " priority %u", FIRST_PRIORITY - import->unordered_rules[line->ipv6]++);
    if (!is_route && !has_word(item, "from") && !has_word(item, "to"))
        line->destination = "from all";
    text =
        hf_arena_printf(import->arena, "%s %s%s", line->type, line->destination, hf_buf_text(&line->options));
    return text + strspn(text, " ");
}

static void take_line(struct import *import, struct import_item *item, const char *block,
                      struct hf_buf *lines)
{
    bool is_route = strcmp(block, "virtual_routes") == 0;
    struct line line = read_line(import, item, is_route);

    if (line.unknown != NULL) {
        import_is(import, item, IMPORT_MISSING, "%s does not support '%s'", block, line.unknown);
        import_look(import, item, "%s: the line is left out", item->note);
    } else if (import_vip_add(import, item, NULL, block, lines, line_text(import, item, &line, is_route)) &&
               line.lost != NULL) {
        import_look(import, item, "%s does not support '%s': %s", block, line.lost,
                    is_among(" or nexthop ", line.lost) ? "only the first gateway is used"
                                                        : "the line is imported without it");
    }
    hf_buf_free(&line.options);
}

static const char *const blocks[] = {"virtual_routes", "virtual_rules"};

void import_routes(struct import *import, struct import_item *instance, struct hf_buf *parameters)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(blocks); i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf lines = {0};

        for (struct import_item *list = NULL; (list = import_each(instance, blocks[i], list)) != NULL;) {
            for (struct import_item *item = list->first; item != NULL; item = item->next)
                if (item->fate == IMPORT_OPEN && item->count > 0)
                    take_line(import, item, blocks[i], &lines);
            import_is(import, list, IMPORT_DONE, "%s", blocks[i]);
        }
        import_pair(parameters, blocks[i], hf_buf_text(&lines));
    }
}

static void track_line(struct import *import, struct import_item *item, bool is_route, const char *own,
                       struct hf_buf *names)
{
    struct line line = read_line(import, item, is_route);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(line.interfaces); i++) {
        const char *name = line.interfaces[i];
        HF_CLEANUP(hf_freep) char *listed = hf_asprintf(" %s lo %s ", own, hf_buf_text(names));
        struct import_item stand_in = *item; /* the line gets its own fate later */

        if (name != NULL && guard_interface_ok(name) && !is_among(listed, name))
            import_vip_add(import, &stand_in, NULL, "track_interface", names, name);
    }
    hf_buf_free(&line.options);
}

void import_route_interfaces(struct import *import, struct import_item *instance, struct hf_buf *names)
{
    const struct import_item *own = import_find(import, instance, "interface");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(blocks); i++)
        for (struct import_item *list = NULL; (list = import_each(instance, blocks[i], list)) != NULL;)
            for (struct import_item *item = list->first; item != NULL; item = item->next)
                if (!has_word(item, "no_track"))
                    track_line(import, item, i == 0, own == NULL ? "" : import_item_word(own, 1), names);
}
