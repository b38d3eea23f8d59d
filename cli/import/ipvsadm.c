/* ipvsadm.c - the output of `ipvsadm -S', or a shell script that calls ipvsadm.
 *
 * The rules are replayed on an empty table, with the defaults of ipvsadm(8). */
#include <string.h>
#include <strings.h>

#include "cli/crm/lex.h"
#include "cli/import/virtual.h"

/* The commands come first. */
enum {
    ADD_SERVICE,
    EDIT_SERVICE,
    DELETE_SERVICE,
    ADD_SERVER,
    EDIT_SERVER,
    DELETE_SERVER,
    CLEAR,
    RESTORE,
    SET,
    START_DAEMON,
    STOP_DAEMON,
    SAVE,
    LIST,
    LIST_TOO,
    ZERO,
    TCP,
    UDP,
    SCTP,
    MARK,
    IPV6,
    SCHEDULER,
    PERSISTENT,
    NETMASK,
    ENGINE,
    FLAGS,
    ONE_PACKET,
    SERVER,
    GATEWAYING,
    TUNNEL,
    MASQUERADING,
    TUNNEL_TYPE,
    TUNNEL_PORT,
    NO_CHECKSUM,
    CHECKSUM,
    REMOTE_CHECKSUM,
    WEIGHT,
    UPPER,
    LOWER,
    INTERFACE,
    SYNC_ID,
    SYNC_LENGTH,
    SYNC_GROUP,
    SYNC_PORT,
    SYNC_TTL,
    NUMERIC,
    OPTIONS
};

static const struct import_option options[OPTIONS + 1] = {
    [ADD_SERVICE] = {"add-service", 'A', OPTION_PLAIN},
    [EDIT_SERVICE] = {"edit-service", 'E', OPTION_PLAIN},
    [DELETE_SERVICE] = {"delete-service", 'D', OPTION_PLAIN},
    [ADD_SERVER] = {"add-server", 'a', OPTION_PLAIN},
    [EDIT_SERVER] = {"edit-server", 'e', OPTION_PLAIN},
    [DELETE_SERVER] = {"delete-server", 'd', OPTION_PLAIN},
    [CLEAR] = {"clear", 'C', OPTION_PLAIN},
    [RESTORE] = {"restore", 'R', OPTION_PLAIN},
    [SET] = {"set", 0, OPTION_PLAIN},
    [START_DAEMON] = {"start-daemon", 0, OPTION_VALUED},
    [STOP_DAEMON] = {"stop-daemon", 0, OPTION_PLAIN},
    [SAVE] = {"save", 'S', OPTION_PLAIN},
    [LIST] = {"list", 'L', OPTION_PLAIN},
    [LIST_TOO] = {"list", 'l', OPTION_PLAIN},
    [ZERO] = {"zero", 'Z', OPTION_PLAIN},
    [TCP] = {"tcp-service", 't', OPTION_VALUED},
    [UDP] = {"udp-service", 'u', OPTION_VALUED},
    [SCTP] = {"sctp-service", 0, OPTION_VALUED},
    [MARK] = {"fwmark-service", 'f', OPTION_VALUED},
    [IPV6] = {"ipv6", '6', OPTION_PLAIN},
    [SCHEDULER] = {"scheduler", 's', OPTION_VALUED},
    [PERSISTENT] = {"persistent", 'p', OPTION_MAY_HAVE_NUMBER},
    [NETMASK] = {"netmask", 'M', OPTION_VALUED},
    [ENGINE] = {"pe", 0, OPTION_VALUED},
    [FLAGS] = {"sched-flags", 'b', OPTION_VALUED},
    [ONE_PACKET] = {"ops", 'o', OPTION_PLAIN},
    [SERVER] = {"real-server", 'r', OPTION_VALUED},
    [GATEWAYING] = {"gatewaying", 'g', OPTION_PLAIN},
    [TUNNEL] = {"ipip", 'i', OPTION_PLAIN},
    [MASQUERADING] = {"masquerading", 'm', OPTION_PLAIN},
    [TUNNEL_TYPE] = {"tun-type", 0, OPTION_VALUED},
    [TUNNEL_PORT] = {"tun-port", 0, OPTION_VALUED},
    [NO_CHECKSUM] = {"tun-nocsum", 0, OPTION_PLAIN},
    [CHECKSUM] = {"tun-csum", 0, OPTION_PLAIN},
    [REMOTE_CHECKSUM] = {"tun-remcsum", 0, OPTION_PLAIN},
    [WEIGHT] = {"weight", 'w', OPTION_VALUED},
    [UPPER] = {"u-threshold", 'x', OPTION_VALUED},
    [LOWER] = {"l-threshold", 'y', OPTION_VALUED},
    [INTERFACE] = {"mcast-interface", 0, OPTION_VALUED},
    [SYNC_ID] = {"syncid", 0, OPTION_VALUED},
    [SYNC_LENGTH] = {"sync-maxlen", 0, OPTION_VALUED},
    [SYNC_GROUP] = {"mcast-group", 0, OPTION_VALUED},
    [SYNC_PORT] = {"mcast-port", 0, OPTION_VALUED},
    [SYNC_TTL] = {"mcast-ttl", 0, OPTION_VALUED},
    [NUMERIC] = {"numeric", 'n', OPTION_PLAIN},
};

struct entry {
    struct virtual_service service;
    const char *id; /* tells it from an earlier service with the same key that was deleted */
    bool removed;
    struct entry *next;
};

struct table {
    struct import *import;
    struct entry *first, **end;
    xmlHashTable *services; /* by key */
    xmlHashTable *servers;  /* by the service's id and the address */
    size_t count;
    long timeouts[3];
    const char *sync; /* the interface of the sync daemon, or NULL */
};

struct rule {
    struct import_item *item;
    int command;                /* -1: none */
    const char *value[OPTIONS]; /* NULL: not given */
    struct option_reader rest;
};

/* --- services --- */

static bool read_key(struct import *import, const struct rule *rule, struct virtual_service *service)
{
    const char *const *value = rule->value;
    const char *address = value[TCP] != NULL ? value[TCP] : value[UDP] != NULL ? value[UDP] : value[SCTP];

    *service = (struct virtual_service){.item = rule->item, .ipv6 = value[IPV6] != NULL, .options = ""};
    service->protocol = value[UDP] != NULL ? "udp" : value[SCTP] != NULL ? "sctp" : "tcp";
    if (value[MARK] != NULL)
        return import_parse_number(value[MARK], INT32_MAX, &service->mark) && service->mark > 0;
    return address != NULL && virtual_parse_address(import, address, service->protocol, &service->at);
}

static bool read_service(struct import *import, const struct rule *rule, struct virtual_service *service)
{
    const char *const *value = rule->value;

    service->scheduler = value[SCHEDULER] != NULL ? value[SCHEDULER] : "wlc";
    if (!virtual_add_persistence(import, service, value[PERSISTENT], value[NETMASK]))
        return false;
    if (value[ENGINE] != NULL)
        virtual_add_option(import, service, "engine %s", virtual_quote(import, value[ENGINE]));
    if (value[ONE_PACKET] != NULL)
        virtual_add_option(import, service, "one-packet");
    return value[FLAGS] == NULL || virtual_add_flags(import, service, value[FLAGS]);
}

/* entry: the one that is edited, or NULL. */
static void set_service(struct table *table, const struct rule *rule, struct virtual_service *service,
                        struct entry *entry)
{
    struct import *import = table->import;

    if (!read_service(import, rule, service)) {
        import_leave_out(import, rule->item, "the value of -p, -M or -b is not valid");
    } else if (entry != NULL) {
        entry->service.scheduler = service->scheduler;
        entry->service.options = service->options;
    } else {
        entry = HF_ARENA_NEW(import->arena, struct entry);
        entry->service = *service;
        entry->id = hf_arena_printf(import->arena, "%zu", table->count++);
        *table->end = entry;
        table->end = &entry->next;
        xmlHashAddEntry(table->services, (const xmlChar *)virtual_key(import, service), entry);
    }
}

static void remove_service(struct table *table, struct entry *entry)
{
    entry->removed = true;
    xmlHashRemoveEntry(table->services, (const xmlChar *)virtual_key(table->import, &entry->service), NULL);
}

/* --- servers --- */

/* NULL if the options of the tunnel are not valid. */
static const char *read_method(struct import *import, const char *const *value)
{
    const char *type = value[TUNNEL_TYPE] != NULL ? value[TUNNEL_TYPE] : "ipip";
    const char *checksum = value[CHECKSUM] != NULL          ? " checksum"
                           : value[REMOTE_CHECKSUM] != NULL ? " remote-checksum"
                                                            : "";
    long port;

    if (value[TUNNEL] == NULL)
        return value[MASQUERADING] != NULL ? "nat" : "dr";
    if (strcmp(type, "ipip") == 0)
        return "tun";
    if (strcmp(type, "gre") == 0)
        return hf_arena_printf(import->arena, "gre%s", checksum);
    if (strcmp(type, "gue") != 0 || value[TUNNEL_PORT] == NULL ||
        !import_parse_number(value[TUNNEL_PORT], UINT16_MAX, &port))
        return NULL;
    return hf_arena_printf(import->arena, "gue %ld%s", port, checksum);
}

static bool read_number(const char *text, long *number)
{
    return text == NULL || import_parse_number(text, INT32_MAX, number);
}

static bool read_server(struct import *import, const struct rule *rule, const struct virtual_service *service,
                        struct virtual_server *server)
{
    const char *const *value = rule->value;

    *server = (struct virtual_server){
        .item = rule->item, .method = read_method(import, value), .check = "none", .weight = 1};
    if (server->method == NULL || value[SERVER] == NULL ||
        !virtual_parse_address(import, value[SERVER], service->protocol, &server->at))
        return false;
    /* -d has no method, and takes the port as it is. */
    server->at.port = virtual_server_port(service, rule->command == DELETE_SERVER ? "nat" : server->method,
                                          server->at.port);
    return read_number(value[WEIGHT], &server->weight) && read_number(value[UPPER], &server->most) &&
           read_number(value[LOWER], &server->least);
}

static void change_server(struct table *table, const struct rule *rule, struct entry *entry)
{
    struct import *import = table->import;
    struct virtual_server server, *known;

    if (!read_server(import, rule, &entry->service, &server)) {
        import_leave_out(import, rule->item,
                         "the server's address, weight, threshold or tunnel is not valid");
        return;
    }

    const xmlChar *id = (const xmlChar *)entry->id,
                  *key = (const xmlChar *)virtual_address_text(import, &server.at);

    known = xmlHashLookup2(table->servers, key, id);
    if ((known == NULL) != (rule->command == ADD_SERVER)) {
        import_leave_out(import, rule->item,
                         known == NULL ? "no earlier line adds this server"
                                       : "an earlier line already adds this server");
    } else if (known == NULL) {
        xmlHashAddEntry2(table->servers, key, id, virtual_add_server(import, &entry->service, &server));
    } else if (rule->command == EDIT_SERVER) {
        server.next = known->next;
        *known = server;
    } else {
        known->removed = true;
        xmlHashRemoveEntry2(table->servers, key, id, NULL);
    }
}

/* --- rules --- */

static void change_table(struct table *table, const struct rule *rule)
{
    struct import *import = table->import;
    struct virtual_service service;

    if (!read_key(import, rule, &service)) {
        import_leave_out(import, rule->item, "expected a service: -t or -u with ADDRESS:PORT, or -f MARK");
        return;
    }

    struct entry *entry = xmlHashLookup(table->services, (const xmlChar *)virtual_key(import, &service));

    if ((entry == NULL) != (rule->command == ADD_SERVICE))
        import_leave_out(import, rule->item,
                         entry == NULL ? "no earlier line adds this service"
                                       : "an earlier line already adds this service");
    else if (rule->command == ADD_SERVICE || rule->command == EDIT_SERVICE)
        set_service(table, rule, &service, entry);
    else if (rule->command == DELETE_SERVICE)
        remove_service(table, entry);
    else
        change_server(table, rule, entry);
}

static void clear(struct table *table)
{
    for (struct entry *entry = table->first; entry != NULL; entry = entry->next)
        remove_service(table, entry);
    table->first = NULL;
    table->end = &table->first;
}

static void set_timeouts(struct table *table, const struct rule *rule)
{
    long seconds[3];

    for (size_t i = 0; i < HF_ARRAY_LENGTH(seconds); i++)
        if (rule->rest.left != 3 || !import_parse_number(rule->rest.words[i], INT32_MAX, &seconds[i])) {
            import_leave_out(table->import, rule->item, "--set needs three numbers");
            return;
        }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(seconds); i++)
        table->timeouts[i] = seconds[i] != 0 ? seconds[i] : table->timeouts[i];
}

static void start_daemon(struct table *table, const struct rule *rule)
{
    const char *const *value = rule->value;

    table->sync = value[INTERFACE];
    if (value[SYNC_ID] != NULL || value[SYNC_GROUP] != NULL || value[SYNC_PORT] != NULL ||
        value[SYNC_TTL] != NULL)
        import_look(table->import, rule->item,
                    "Holdfast chooses the id, multicast group and port of connection synchronisation itself");
}

/* Reading ends at a command that has arguments of its own, or that only prints. */
static struct rule read_rule(struct import_item *item, size_t first)
{
    struct rule rule = {
        .item = item,
        .command = -1,
        .rest = {.table = options, .words = item->words + first, .left = item->count - first}};
    const char *value;

    for (int found; rule.command != SET && rule.command < STOP_DAEMON &&
                    (found = import_next_option(&rule.rest, &value)) >= 0;) {
        rule.value[found] = value;
        if (found <= ZERO && rule.command < 0)
            rule.command = found;
    }
    return rule;
}

/* conditional: an init script clears the table in its branch for "stop", which must not undo the rest. */
static void run_rule(struct table *table, const struct rule *rule, bool conditional)
{
    struct import *import = table->import;
    int command = rule->command;

    import_is(import, rule->item, IMPORT_DONE, "a change to the IPVS table");
    if (rule->rest.bad != NULL)
        import_leave_out(import, rule->item, "'%s' is not an option of ipvsadm, or lacks its value",
                         rule->rest.bad);
    else if (command < 0 || command >= STOP_DAEMON || command == RESTORE)
        import_is(import, rule->item, IMPORT_NEEDLESS, "it does not change the table");
    else if (conditional && (command == CLEAR || command == DELETE_SERVICE || command == DELETE_SERVER))
        import_leave_out(import, rule->item, "the script deletes this only under a condition");
    else if (command == CLEAR)
        clear(table);
    else if (command == SET)
        set_timeouts(table, rule);
    else if (command == START_DAEMON)
        start_daemon(table, rule);
    else
        change_table(table, rule);
    if (conditional && rule->item->fate == IMPORT_DONE)
        import_look(import, rule->item,
                    "the script does this under a condition, which is assumed to be true");
}

/* What `ipvsadm -R' reads.  It allows the program's name before a rule. */
static void read_rules(struct table *table, struct script_text text, bool conditional)
{
    struct import *import = table->import;

    for (const char *line; (line = import_take_line(import->arena, &text.at)) != NULL; text.line++) {
        struct expand_words words = import_split(import->arena, line);

        if (words.count > 0) {
            struct rule rule = read_rule(import_add_words(import, import->root, &text, &words),
                                         strcmp(words.word[0], "ipvsadm") == 0);

            run_rule(table, &rule, conditional);
        }
    }
}

/* --- scripts --- */

static void restore(struct table *table, struct import_item *item, const struct script_command *command)
{
    if (command->input.at == NULL) {
        import_leave_out(table->import, item,
                         "the rules that it loads cannot be read: import them separately");
        return;
    }
    import_is(table->import, item, IMPORT_DONE, "the rules that it loads");
    read_rules(table, command->input, command->conditional);
}

static void take_command(void *context, struct script *script, const struct script_command *command)
{
    struct table *table = context;
    struct import *import = table->import;
    struct import_item *item = import_add_words(import, import->root, &command->place, &command->words);
    const char *program = item->words[0];
    bool is_rule = strcmp(program, "ipvsadm") == 0;
    bool may_be_rule = is_rule || command->lost || (*program == '$' && *item->words[1] == '-');
    struct rule rule = read_rule(item, 1);

    if (command->followed)
        import_is(import, item, IMPORT_DONE, "interpreted as shell syntax");
    else if (command->place.unknown != NULL && may_be_rule)
        import_leave_out(import, item,
                         "the value of %s is unknown; hint: write it out, or set it in the environment",
                         command->place.unknown);
    else if (strcmp(program, "ipvsadm-restore") == 0 || (is_rule && rule.command == RESTORE))
        restore(table, item, command);
    else if (is_rule && !crm_is_text(import_item_rest(import->arena, item, 0)))
        import_leave_out(import, item, "it is not UTF-8");
    else if (is_rule)
        run_rule(table, &rule, command->conditional);
    else
        import_is(import, item, IMPORT_IGNORED, "only ipvsadm commands are imported");
}

/* --- the import --- */

static void write_service(struct table *table, struct virtual_service *service)
{
    static const char *const timeouts[] = {"tcp-timeout", "fin-timeout", "udp-timeout"};
    struct import *import = table->import;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(timeouts); i++)
        if (table->timeouts[i] != 0)
            virtual_add_option(import, service, "%s %lds", timeouts[i], table->timeouts[i]);
    if (table->sync != NULL)
        virtual_add_option(import, service, "sync %s", virtual_quote(import, table->sync));
    for (const struct virtual_server *server = service->first; server != NULL; server = server->next)
        if (!server->removed && server->weight == 0)
            import_look(import, server->item,
                        "the server has weight 0 and gets no clients; it may only have been down when the "
                        "table was saved");
    virtual_write(import, service);
    if (service->item->fate == IMPORT_DONE)
        import_look(import, service->item,
                    "ipvsadm has no health checks, so a dead server keeps its clients: consider check=tcp");
}

bool import_is_ipvsadm_rule(const char *line)
{
    struct hf_arena *arena = hf_arena_new();
    struct expand_words words = import_split(arena, line);
    struct import_item item = {.words = words.word, .count = words.count};
    struct rule rule = words.count == 0 ? (struct rule){.command = -1} : read_rule(&item, 0);
    bool found = rule.command >= 0 && rule.command <= DELETE_SERVER &&
                 (rule.value[TCP] != NULL || rule.value[UDP] != NULL || rule.value[SCTP] != NULL ||
                  rule.value[MARK] != NULL);

    hf_arena_free(arena);
    return found;
}

/* A dump begins with a rule, and a script with a command. */
static bool is_dump(struct hf_arena *arena, const char *text)
{
    for (const char *line; (line = import_take_line(arena, &text)) != NULL;) {
        line += strspn(line, " \t");
        if (*line != '\0' && *line != '#' && script_prompt_length(line) == 0)
            return *line == '-';
    }
    return false;
}

struct hf_error *import_ipvsadm(const struct import_input *input, struct import **import)
{
    struct table table = {.import = import_begin(input),
                          .end = &table.first,
                          .services = xmlHashCreate(0),
                          .servers = xmlHashCreate(0)};
    struct hf_arena *arena = table.import->arena;
    const struct script_text text = {
        .file = hf_arena_strdup(arena, input->own.file), .at = input->own.text, .line = 1};
    const struct script_hooks hooks = {&table, take_command, import_no_foreign_lines};
    struct hf_error *error = NULL;

    if (is_dump(arena, text.at))
        read_rules(&table, text, false);
    else
        error = script_read(arena, input->host, &text, &hooks);
    for (struct entry *entry = table.first; error == NULL && entry != NULL; entry = entry->next)
        if (!entry->removed)
            write_service(&table, &entry->service);
    xmlHashFree(table.services, NULL);
    xmlHashFree(table.servers, NULL);
    if (error != NULL)
        import_free(table.import);
    if (error == NULL)
        virtual_finish(table.import);
    *import = error == NULL ? import_end(table.import) : NULL;
    return error;
}
