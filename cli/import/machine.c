/* machine.c - imports the machine-wide settings of a keepalived.conf: mail and static routes. */
#include <string.h>

#include "cli/import/work.h"

/* --- mails --- */

/* Extracts "ops@example.org" from "Ops <ops@example.org>". Returns "" if there is no address. */
static const char *address_in(struct import *import, const struct import_item *item)
{
    for (size_t i = 0; i < item->count; i++) {
        const char *word = item->words[i] + strspn(item->words[i], "<,;");

        if (strchr(word, '@') != NULL)
            return hf_arena_strndup(import->arena, word, strcspn(word, ">,;"));
    }
    return "";
}

static bool is_repeated(struct import *import, const struct import_item *list, const struct import_item *item,
                        const char *address)
{
    for (const struct import_item *each = list->first; each != item; each = each->next)
        if (strcmp(address_in(import, each), address) == 0)
            return true;
    return false;
}

static void put_recipients(struct import *import, struct import_item *list, struct hf_buf *recipients)
{
    for (struct import_item *item = list->first; item != NULL; item = item->next) {
        const char *address = address_in(import, item);

        if (item->fate != IMPORT_OPEN || item->count == 0)
            continue;
        if (*address == '\0' || strpbrk(address, " \"\\") != NULL ||
            is_repeated(import, list, item, address)) {
            import_is(import, item, IMPORT_IGNORED, "%s",
                      *address == '\0' ? "it is not an email address" : "duplicate recipient");
            continue;
        }
        if (strstr(address, "@firewall.loc") != NULL)
            import_look(import, item, "%s is a placeholder from keepalived's sample configuration", address);
        hf_buf_puts(recipients, " to ");
        hf_buf_printf(recipients, "\"%s\"", address);
        import_is(import, item, IMPORT_DONE, "a recipient of the alert");
    }
}

/* The alert reports every failover, whereas keepalived sends VRRP mails only on request. */
static void look_at_switches(struct import *import, const struct import_item *list,
                             const struct import_item *server)
{
    bool any = false;

    for (struct import_item *item = import->root; (item = import_item_next(item)) != NULL;) {
        if (item->known == NULL || strncmp(item->known->name, "smtp_alert", strlen("smtp_alert")) != 0)
            continue;
        any = true;
        if (!import_is_on(item))
            import_is(import, item, IMPORT_MISSING, "the alert sends a mail for every problem and failover");
    }
    if (server == NULL)
        import_look(import, list, "without smtp_server keepalived sent no mail; here mail is sent");
    else if (!any)
        import_look(
            import, list,
            "without smtp_alert keepalived sent no mail when an address moved; here every failover is "
            "mailed");
}

static void write_mails(struct import *import, struct import_item *global)
{
    struct import_item *list = import_find(import, global, "notification_email"),
                       *from = import_find(import, global, "notification_email_from"),
                       *server = import_find(import, global, "smtp_server");
    struct hf_buf recipients = {0}, attributes = {0};

    if (list != NULL)
        put_recipients(import, list, &recipients);
    if (recipients.length == 0) {
        struct import_item *unused[] = {list, from, server};

        for (size_t i = 0; i < HF_ARRAY_LENGTH(unused); i++)
            import_is(import, unused[i], IMPORT_IGNORED, "there are no mail recipients");
        hf_buf_free(&recipients);
        return;
    }
    look_at_switches(import, list, server);
    if (server != NULL && *import_item_word(server, 1) != '\0') {
        const char *port = import_item_word(server, 2);

        import_pair(&attributes, "server",
                    hf_arena_printf(import->arena, *port == '\0' ? "%s" : "%s:%s",
                                    import_item_word(server, 1), port));
        import_is(import, server, IMPORT_DONE, "server of the alert");
    }
    if (from != NULL && *import_item_word(from, 1) != '\0') {
        import_pair(&attributes, "from", import_item_word(from, 1));
        import_is(import, from, IMPORT_DONE, "sender of the alert");
    }
    hf_buf_printf(&import->others, "alert %s smtp", import_id(import, "mail"));
    if (attributes.length > 0)
        hf_buf_printf(&import->others, " attributes%s", hf_buf_text(&attributes));
    hf_buf_printf(&import->others, "%s\n", hf_buf_text(&recipients));
    import_is(import, list, IMPORT_DONE, "recipients of the alert");
    hf_buf_free(&recipients);
    hf_buf_free(&attributes);
}

/* --- static routes --- */

/* Translates [src ADDRESS] [to] NETWORK [via|gw ADDRESS] [dev NIC] [table N]. Returns false if the route has
 * other options. */
static bool put_route(struct import *import, struct import_item *item, struct hf_buf *parameters)
{
    static const char *const names[][2] = {
        {"via", "gateway"}, {"gw", "gateway"}, {"dev", "device"}, {"src", "source"}, {"table", "table"}};
    const char *destination = "";

    for (size_t i = 0; i < item->count; i++) {
        const char *word = item->words[i], *as = NULL;

        for (size_t n = 0; n < HF_ARRAY_LENGTH(names); n++)
            if (strcmp(names[n][0], word) == 0)
                as = names[n][1];
        if (as != NULL && i + 1 < item->count)
            import_pair(parameters, as, item->words[++i]);
        else if (strcmp(word, "to") == 0 || strcmp(word, "no_track") == 0)
            continue;
        else if (*destination == '\0' && as == NULL)
            destination = word;
        else
            return false;
    }
    import_pair(parameters, "destination", destination);
    return *destination != '\0' && parameters->length > strlen(destination) + strlen(" destination=");
}

static void write_routes(struct import *import, struct import_item *list)
{
    for (struct import_item *item = list->first; item != NULL; item = item->next) {
        struct hf_buf parameters = {0};
        const char *id;

        if (item->fate != IMPORT_OPEN || item->count == 0)
            continue;
        if (put_route(import, item, &parameters)) {
            id = import_id(import, "route");
            hf_buf_printf(&import->resources,
                          "primitive %s ocf:heartbeat:Route \\\n    params%s \\\n    op monitor interval=10s "
                          "timeout=20s\n"
                          "clone %s-clone %s meta interleave=true\n",
                          id, hf_buf_text(&parameters), id, id);
            import_is(import, item, IMPORT_DONE, "%s, on all nodes", id);
        } else {
            import_is(import, item, IMPORT_MISSING,
                      "such a route belongs to the machine's own network configuration");
            import_look(import, item, "%s", item->note);
        }
        hf_buf_free(&parameters);
    }
    import_is(import, list, IMPORT_DONE, "routes on all nodes");
}

static void look_at_spacing(struct import *import)
{
    struct import_item *ipv6 = import_global(import, "vrrp_gna_interval"),
                       *ipv4 = import_global(import, "vrrp_garp_interval");

    if (ipv6 != NULL && strtod(import_item_word(ipv6, 1), NULL) !=
                            (ipv4 == NULL ? 0 : strtod(import_item_word(ipv4, 1), NULL)))
        import_is(import, ipv6, IMPORT_MISSING, "IPv6 has no interval of its own: garp_interval applies");
}

void import_machine(struct import *import)
{
    struct import_item *global = NULL;

    look_at_spacing(import);
    while ((global = import_each(import->root, "global_defs", global)) != NULL) {
        write_mails(import, global);
        import_is(import, global, IMPORT_DONE, "%s", "");
    }
    for (struct import_item *list = NULL; (list = import_each(import->root, "static_routes", list)) != NULL;)
        write_routes(import, list);
}
