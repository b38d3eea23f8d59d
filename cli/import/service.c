/* service.c - see service.h: reading the words of a virtual_server, and writing those of a statement. */
#include "cli/import/service.h"

#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

#include "lib/quote.h"

struct import_setting {
    const struct import_item *block;
    const char *name;
    struct import_item *item;
    struct import_setting *next;
};

struct import_item *import_service_find(struct import_service *service, struct import_item *block,
                                        const char *name)
{
    struct import_setting *setting = service->settings;

    while (setting != NULL && (setting->block != block || strcmp(setting->name, name) != 0))
        setting = setting->next;
    if (setting == NULL) {
        setting = HF_ARENA_NEW(service->import->arena, struct import_setting);
        *setting = (struct import_setting){block, name, import_find(service->import, block, name),
                                           service->settings};
        service->settings = setting;
    }
    return setting->item;
}

struct import_item *import_server_find(struct import_service *service, struct import_item *server,
                                       const char *name)
{
    struct import_item *item = import_find(service->import, server, name);

    return item != NULL ? item : import_service_find(service, server->parent, name);
}

/* TUN [type gue port NUMBER | type gre] [nocsum | csum | remcsum] */
static const char *tunnel_of(struct import *import, const struct import_item *item)
{
    const char *type = "", *port = "6080", *checksum = "";

    for (size_t i = 2; i < item->count; i++) {
        if (strcmp(item->words[i], "type") == 0)
            type = import_item_word(item, i + 1);
        else if (strcmp(item->words[i], "port") == 0 && i + 1 < item->count)
            port = item->words[i + 1];
        else if (strcmp(item->words[i], "csum") == 0)
            checksum = " checksum";
        else if (strcmp(item->words[i], "remcsum") == 0)
            checksum = " remote-checksum";
    }
    if (strcmp(type, "gre") == 0)
        return hf_arena_printf(import->arena, "gre%s", checksum);
    return strcmp(type, "gue") == 0 ? hf_arena_printf(import->arena, "gue %s%s", port, checksum) : "tun";
}

const char *import_method(struct import *import, struct import_item *item)
{
    const char *name;

    if (item == NULL)
        return "";
    name = import_item_word(item, 1);
    import_is(import, item, IMPORT_DONE, "method");
    if (strcmp(name, "dr") == 0 || strcmp(name, "tun") == 0)
        import_look(import, item,
                    "keepalived does not recognize '%s' in lower case and uses NAT; the import uses the "
                    "method as written",
                    name);
    if (strcasecmp(name, "DR") == 0)
        return "dr";
    if (strcasecmp(name, "TUN") == 0)
        return tunnel_of(import, item);
    if (strcasecmp(name, "FNAT") == 0 || strcasecmp(name, "FULLNAT") == 0)
        return "fullnat";
    if (strcasecmp(name, "NAT") != 0)
        import_look(import, item, "'%s' is not NAT, DR or TUN: NAT is used", name);
    return "nat";
}

const char *import_method_of(struct import *import, struct import_item *block)
{
    struct import_item *item = import_find(import, block, "lvs_method");

    return import_method(import, item != NULL ? item : import_find(import, block, "lb_kind"));
}

bool import_is_address(const char *text)
{
    unsigned char bytes[16];

    return inet_pton(strchr(text, ':') != NULL ? AF_INET6 : AF_INET, text, bytes) == 1;
}

bool import_is_port(const char *text)
{
    char *end;
    long port = strtol(text, &end, 10);

    return *text == '\0' || (*end == '\0' && port >= 0 && port <= 65535);
}

const char *import_endpoint(struct import *import, const char *address, const char *port)
{
    if (strtol(port, NULL, 10) == 0)
        return address;
    return hf_arena_printf(import->arena, strchr(address, ':') != NULL ? "[%s]:%s" : "%s:%s", address, port);
}

void import_put_word(struct hf_buf *text, const char *word)
{
    bool plain = *word != '\0' && strpbrk(word, " \t,\"\\") == NULL;

    hf_buf_puts(text, text->length > 0 ? " " : "");
    if (plain)
        hf_buf_puts(text, word);
    else
        hf_buf_quoted(text, word);
}

void import_put_pair(struct hf_buf *text, const char *name, const char *value)
{
    import_put_word(text, name);
    import_put_word(text, value);
}

void import_put_command(struct import_service *service, struct hf_buf *text, struct import_item *block,
                        const char *name, const char *option)
{
    struct import *import = service->import;
    struct import_item *item = import_find(import, block, name),
                       *omega = import_service_find(service, service->item, "omega"),
                       *suspend = import_service_find(service, service->item, "ha_suspend");
    const char *command = import_script_line(import, item), *user;

    if (*command == '\0' || !service->with_commands)
        return;
    user = import_script_user(import, item, 2);
    import_put_pair(text, option, command);
    import_put_pair(text, "user", user);
    import_is(import, item, IMPORT_DONE, "%s, which runs as %s", option, user);
    if (strcmp(name, "quorum_up") == 0)
        import_look(import, item,
                    "the command runs as %s, as under keepalived, but also once when the service starts",
                    user);
    if (omega != NULL && omega->fate != IMPORT_MISSING && strstr(name, "_down") != NULL)
        import_is(import, omega, IMPORT_MISSING,
                  "quorum-down and notify-down do not run when the service is stopped");
    if (suspend != NULL && suspend->fate != IMPORT_MISSING)
        import_is(import, suspend, IMPORT_MISSING,
                  "every node checks the servers and runs the service's commands, not only the one with the "
                  "address");
}
