/* ldirectord.c - ldirectord.cf: its virtual sections become resources of ocf:holdfast:IPVS.
 *
 * The defaults are those of the program in resource-agents 4.12.  Its manual disagrees with it about
 * quiescent, which is "no". */
#include "cli/import/ldirectord.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "lib/secret.h"

enum { RANGE_SERVERS_MOST = 100000 /* in all ranges of a file */ };

enum scope { GLOBAL = 1, VIRTUAL = 2, BOTH = 3 };
enum form { TEXT, NUMBER, SECRET };

#define LOGS "holdfast-checkd logs to the journal"
#define CLUSTER_WIDE "a configuration change takes effect on all nodes immediately"
#define MAILS "an alert mails each change once"

/* A setting without a note is translated. */
static const struct keyword {
    const char *name;
    enum scope scope;
    enum form form;
    const char *note;
    enum import_fate fate;
} keywords[] = {
    {.name = "real", .scope = VIRTUAL},
    {.name = "real6", .scope = VIRTUAL},
    {.name = "fallback", .scope = BOTH},
    {.name = "fallback6", .scope = BOTH},
    {.name = "fallbackcommand", .scope = BOTH},
    {.name = "quiescent", .scope = BOTH},
    {.name = "fork", .scope = GLOBAL},
    {.name = "checktimeout", .scope = BOTH, .form = NUMBER},
    {.name = "negotiatetimeout", .scope = BOTH, .form = NUMBER},
    {.name = "checkinterval", .scope = BOTH, .form = NUMBER},
    {.name = "checkcount", .scope = BOTH, .form = NUMBER},
    {.name = "failurecount", .scope = BOTH, .form = NUMBER},
    {.name = "checkport", .scope = VIRTUAL, .form = NUMBER},
    {.name = "checktype", .scope = VIRTUAL},
    {.name = "checkcommand", .scope = VIRTUAL},
    {.name = "service", .scope = VIRTUAL},
    {.name = "request", .scope = VIRTUAL},
    {.name = "receive", .scope = VIRTUAL},
    {.name = "httpmethod", .scope = VIRTUAL},
    {.name = "virtualhost", .scope = VIRTUAL},
    {.name = "login", .scope = VIRTUAL},
    {.name = "passwd", .scope = VIRTUAL, .form = SECRET},
    {.name = "secret", .scope = VIRTUAL, .form = SECRET},
    {.name = "database", .scope = VIRTUAL},
    {.name = "scheduler", .scope = VIRTUAL},
    {.name = "schedflags", .scope = VIRTUAL},
    {.name = "persistent", .scope = VIRTUAL, .form = NUMBER},
    {.name = "netmask", .scope = VIRTUAL},
    {.name = "protocol", .scope = VIRTUAL},
    {.name = "ops", .scope = VIRTUAL},
    {.name = "emailalert", .scope = BOTH},
    {.name = "emailalertfrom", .scope = GLOBAL},
    {.name = "smtp", .scope = BOTH},
    {"emailalertfreq", BOTH, TEXT, MAILS, IMPORT_MISSING},
    {"emailalertstatus", BOTH, TEXT, MAILS, IMPORT_MISSING},
    {"maintenancedir", GLOBAL, TEXT,
     "maintenance files are not supported; "
     "hint: run 'holdfast ipvs maintenance'",
     IMPORT_MISSING},
    {"execute", GLOBAL, TEXT, "import the other configuration separately", IMPORT_MISSING},
    {"callback", GLOBAL, TEXT, "no command runs after a change; " CLUSTER_WIDE, IMPORT_MISSING},
    {"cleanstop", BOTH, TEXT,
     "stopping the resource removes the service; restarting holdfast-checkd keeps it", IMPORT_NEEDLESS},
    {"readdquiescent", GLOBAL, TEXT, "holdfast-checkd repairs the table", IMPORT_NEEDLESS},
    {"autoreload", GLOBAL, TEXT, CLUSTER_WIDE, IMPORT_NEEDLESS},
    {"supervised", GLOBAL, TEXT, "the cluster supervises holdfast-checkd", IMPORT_NEEDLESS},
    {"logfile", GLOBAL, TEXT, LOGS, IMPORT_NEEDLESS},
    {"monitorfile", VIRTUAL, TEXT, LOGS, IMPORT_NEEDLESS},
    {"servicename", VIRTUAL, TEXT, "mails name the resource", IMPORT_NEEDLESS},
    {"comment", VIRTUAL, TEXT, "mails name the resource", IMPORT_NEEDLESS},
    {"load", VIRTUAL, TEXT, "ldirectord does not use it", IMPORT_IGNORED},
};

/* --- settings --- */

static const struct keyword *find_keyword(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(keywords); i++)
        if (strcasecmp(keywords[i].name, name) == 0)
            return &keywords[i];
    return NULL;
}

struct import_item *ldirectord_own(const struct ldirectord_section *section, const char *name)
{
    return section->settings[find_keyword(name) - keywords];
}

static struct import_item *find_setting(const struct ldirectord_section *section, const char *name)
{
    struct import_item *item = ldirectord_own(section, name);

    return item != NULL || section->global == NULL ? item : ldirectord_own(section->global, name);
}

const char *ldirectord_value(const struct ldirectord_section *section, const char *name, const char *usual)
{
    struct import_item *item = find_setting(section, name);

    if (item != NULL && item->fate == IMPORT_OPEN)
        import_is(section->import, item, IMPORT_DONE, "a setting of the service");
    return item != NULL ? item->words[1] : usual;
}

static struct ldirectord_section *new_section(struct import *import, struct import_item *item,
                                              const struct ldirectord_section *global)
{
    struct ldirectord_section *section = HF_ARENA_NEW(import->arena, struct ldirectord_section);

    *section = (struct ldirectord_section){.import = import, .item = item, .global = global};
    section->settings =
        hf_arena_alloc(import->arena, HF_ARRAY_LENGTH(keywords) * sizeof(struct import_item *));
    return section;
}

/* NAME = VALUE, NAME = "VALUE".  As in ldirectord, '#' starts a comment even within quotes. */
static struct import_item read_setting(struct hf_arena *arena, char *line)
{
    const char **words = hf_arena_alloc(arena, 3 * sizeof(*words));
    size_t length = strcspn(line += strspn(line, " \t"), "#");

    while (length > 0 && isblank((unsigned char)line[length - 1]))
        length--;
    line[length] = '\0';
    length = strcspn(line, " \t=");

    const char *value = line + length + strspn(line + length, " \t");

    value += *value == '=';
    value += strspn(value, " \t");
    words[0] = hf_arena_strndup(arena, line, length);
    length = strlen(value);
    words[1] = length > 1 && *value == '"' && value[length - 1] == '"'
                   ? hf_arena_strndup(arena, value + 1, length - 2)
                   : value;
    words[2] = "";
    return (struct import_item){.text = line, .words = words, .count = 2};
}

static void add_setting(struct ldirectord_section *section, const struct keyword *keyword,
                        const struct import_item *like)
{
    struct import *import = section->import;
    struct import_item *item = import_item_add(import->arena, section->item, like);
    long number;

    if (keyword == NULL) {
        import_leave_out(import, item, "'%s' is not a keyword of ldirectord", item->words[0]);
    } else if ((keyword->scope & (section->global == NULL ? GLOBAL : VIRTUAL)) == 0) {
        import_leave_out(import, item, "%s belongs in a virtual section", keyword->name);
    } else if (keyword->form == NUMBER && !import_parse_number(item->words[1], INT32_MAX, &number)) {
        import_leave_out(import, item, "'%s' is not a number", item->words[1]);
    } else if (keyword->fate == IMPORT_MISSING) {
        import_leave_out(import, item, "%s", keyword->note);
    } else if (keyword->note != NULL) {
        import_is(import, item, keyword->fate, "%s", keyword->note);
    } else {
        section->settings[keyword - keywords] = item;
        if (keyword->form == SECRET)
            item->text = hf_arena_printf(import->arena, "%s=%s", keyword->name, HF_SECRET_MASK);
    }
}

/* Returns the global section, with the virtual ones after it.  Indentation only decides where a keyword that
 * is valid in both places belongs, so that a file whose indentation was lost can be read. */
static struct ldirectord_section *read_sections(struct import *import, const struct import_source *source)
{
    struct ldirectord_section *global = new_section(import, import->root, NULL), *last = global;
    const char *text = source->text, *file = hf_arena_strdup(import->arena, source->file);
    bool indents = false;
    int number = 1;

    for (char *line; (line = import_take_line(import->arena, &text)) != NULL; number++) {
        bool indented = isblank((unsigned char)*line);
        struct import_item item = read_setting(import->arena, line);
        const struct keyword *keyword = find_keyword(item.words[0]);
        enum scope scope = keyword == NULL ? BOTH : keyword->scope;

        item.file = file;
        item.line = number;
        if (strcasecmp(item.words[0], "virtual") == 0 || strcasecmp(item.words[0], "virtual6") == 0) {
            last = last->next =
                new_section(import, import_item_add(import->arena, import->root, &item), global);
            indents = false;
        } else if (*item.text != '\0') {
            indents = indents || indented;
            add_setting(scope == GLOBAL || (scope == BOTH && indents && !indented) ? global : last, keyword,
                        &item);
        }
    }
    return global;
}

/* --- real servers --- */

static const char *method_of(const char *word)
{
    static const char *const methods[][2] = {{"gate", "dr"}, {"masq", "nat"}, {"ipip", "tun"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(methods); i++)
        if (strcasecmp(methods[i][0], word) == 0)
            return methods[i][1];
    return NULL;
}

/* Cuts "REQUEST", "RECEIVE" out of the line. */
static void take_probe(struct import *import, char *line, struct ldirectord_probe *probe)
{
    char *open = strchr(line, '"'), *close = strrchr(line, '"');
    const char *middle = open == close ? NULL : strchr(open + 1, '"');
    const char *second = middle == close || middle == NULL ? NULL : middle + 1 + strspn(middle + 1, ", \t");

    if (second == NULL || second == close || *second != '"')
        return;
    probe->request = hf_arena_strndup(import->arena, open + 1, (size_t)(middle - open - 1));
    probe->receive = hf_arena_strndup(import->arena, second + 1, (size_t)(close - second - 1));
    memset(open, ' ', (size_t)(close - open + 1));
}

/* METHOD [WEIGHT] [l:N] [u:N], from the second word on. */
static bool read_server(const struct expand_words *words, struct virtual_server *server)
{
    bool valid = words->count > 1 && (server->method = method_of(words->word[1])) != NULL;

    for (size_t i = 2; valid && i < words->count; i++) {
        const char *word = words->word[i];

        if (strncmp(word, "l:", 2) == 0 || strncmp(word, "u:", 2) == 0)
            valid = import_parse_number(word + 2, INT32_MAX, *word == 'l' ? &server->least : &server->most);
        else
            valid = i == 2 && import_parse_number(word, INT32_MAX, &server->weight);
    }
    return valid;
}

struct pool {
    const struct ldirectord_section *section;
    struct virtual_service *service;
    xmlHashTable *known; /* the servers of this service */
    const char *checked; /* the last check that was made, for a server at ... */
    long checked_port;   /* ... this port */
    long *budget;        /* how many more servers ranges may add */
};

static void add_server(struct pool *pool, const struct virtual_server *server)
{
    struct import *import = pool->section->import;

    if (xmlHashAddEntry(pool->known, (const xmlChar *)virtual_address_text(import, &server->at), pool) == 0)
        virtual_add_server(import, pool->service, server);
    else
        import_leave_out(import, server->item, "an earlier line has the same server");
}

/* FIRST->LAST; the server has the last address. */
static void add_range(struct pool *pool, const char *first, struct virtual_server *server)
{
    struct import *import = pool->section->import;
    struct in_addr from, to;

    if (inet_pton(AF_INET, first, &from) != 1 || inet_pton(AF_INET, server->at.host, &to) != 1 ||
        ntohl(from.s_addr) > ntohl(to.s_addr)) {
        import_leave_out(import, server->item, "a range needs two IPv4 addresses, the lower one first");
        return;
    }

    int64_t count = (int64_t)ntohl(to.s_addr) - ntohl(from.s_addr) + 1;

    if (count > *pool->budget / (1 + (long)strlen(server->check) / 200)) {
        import_leave_out(import, server->item, "the ranges of a file may have at most %d servers",
                         RANGE_SERVERS_MOST);
        return;
    }
    *pool->budget -= (long)count * (1 + (long)strlen(server->check) / 200);
    for (; count > 0; count--, from.s_addr = htonl(ntohl(from.s_addr) + 1)) {
        char text[INET_ADDRSTRLEN];

        server->at.host = hf_arena_strdup(import->arena, inet_ntop(AF_INET, &from, text, sizeof(text)));
        add_server(pool, server);
    }
}

static const char *check_of(struct pool *pool, const struct ldirectord_probe *probe)
{
    if (probe->request != NULL)
        return ldirectord_check(pool->section, pool->service, probe);
    if (pool->checked == NULL || pool->checked_port != probe->port)
        pool->checked = ldirectord_check(pool->section, pool->service, probe);
    pool->checked_port = probe->port;
    return pool->checked;
}

static void take_real(struct pool *pool, struct import_item *item)
{
    struct import *import = pool->section->import;
    char *line = hf_arena_strdup(import->arena, item->words[1]);
    struct virtual_server server = {.item = item, .weight = 1};
    struct ldirectord_probe probe = {0};

    take_probe(import, line, &probe);

    struct expand_words words = import_split(import->arena, line);
    const char *arrow = words.count == 0 ? NULL : strstr(words.word[0], "->");

    if (!read_server(&words, &server) ||
        !virtual_parse_address(import, arrow != NULL ? arrow + 2 : words.word[0], pool->service->protocol,
                               &server.at)) {
        import_leave_out(import, item,
                         "expected ADDRESS[:PORT] gate|masq|ipip [WEIGHT] [\"REQUEST\", \"RECEIVE\"]");
        return;
    }
    probe.port = server.at.port;
    server.check = check_of(pool, &probe);
    server.at.port = virtual_server_port(pool->service, server.method, server.at.port);
    if (strcasecmp(ldirectord_value(pool->section, "checktype", ""), "off") == 0)
        server.weight = 0;
    if (arrow != NULL)
        add_range(pool, hf_arena_strndup(import->arena, words.word[0], (size_t)(arrow - words.word[0])),
                  &server);
    else
        add_server(pool, &server);
}

/* --- services --- */

static const char *lower(struct import *import, const char *text)
{
    char *copy = hf_arena_strdup(import->arena, text);

    for (char *at = copy; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    return copy;
}

static bool read_key(const struct ldirectord_section *section, struct virtual_service *service)
{
    const char *text = section->item->words[1], *port = strrchr(text, ':');
    bool is_dns = port != NULL && (strcmp(port, ":53") == 0 || strcmp(port, ":domain") == 0);

    service->ipv6 = strcasecmp(section->item->words[0], "virtual6") == 0;
    service->protocol = lower(section->import, ldirectord_value(section, "protocol", is_dns ? "udp" : "tcp"));
    if (import_parse_number(text, INT32_MAX, &service->mark)) {
        service->protocol = "tcp";
        return service->mark > 0;
    }
    return (strcmp(service->protocol, "tcp") == 0 || strcmp(service->protocol, "udp") == 0) &&
           virtual_parse_address(section->import, text, service->protocol, &service->at);
}

/* ADDRESS[:PORT] [METHOD].  A sorry server has the method of its service, and the real servers their own. */
static void take_fallback(const struct ldirectord_section *section, struct virtual_service *service)
{
    struct import *import = section->import;
    struct import_item *item = find_setting(section, service->ipv6 ? "fallback6" : "fallback");

    if (item == NULL)
        return;

    struct expand_words words = import_split(import->arena, item->words[1]);
    const char *method = words.count == 1 ? "dr" : words.count == 2 ? method_of(words.word[1]) : NULL;
    struct virtual_address at;

    if (method == NULL || !virtual_parse_address(import, words.word[0], service->protocol, &at)) {
        import_leave_out(import, item, "expected ADDRESS[:PORT] [gate|masq|ipip]");
        return;
    }
    at.port = virtual_server_port(service, method, at.port);
    service->sorry = at;
    service->method = method;
    import_is(import, item, IMPORT_DONE, "sorry_server");
}

static void take_fallback_command(const struct ldirectord_section *section, struct virtual_service *service)
{
    static const char *const events[][2] = {{"quorum-down", "start"}, {"quorum-up", "stop"}};
    struct import *import = section->import;
    const char *command = ldirectord_value(section, "fallbackcommand", "");
    const char *arguments =
        service->mark != 0
            ? ":0 fwm"
            : hf_arena_printf(import->arena, "%s %s",
                              import_quoted(import, virtual_address_text(import, &service->at)),
                              service->protocol);

    if (*command == '\0')
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(events); i++)
        virtual_add_option(import, service, "%s %s user root", events[i][0],
                           virtual_quote(import, hf_arena_printf(import->arena, "%s %s %s", command,
                                                                 events[i][1], arguments)));
    import_note_program(import, find_setting(section, "fallbackcommand"), command);
    import_look(import, find_setting(section, "fallbackcommand"),
                "the command now runs on every node, not only on the active director");
}

static void take_options(const struct ldirectord_section *section, struct virtual_service *service)
{
    struct import *import = section->import;
    const char *flags = ldirectord_value(section, "schedflags", NULL);

    service->scheduler = lower(import, ldirectord_value(section, "scheduler", "wrr"));
    if (!virtual_add_persistence(import, service, ldirectord_value(section, "persistent", NULL),
                                 ldirectord_value(section, "netmask", NULL)))
        import_leave_out(import, ldirectord_own(section, "netmask"),
                         "persistence, because the netmask is not valid");
    if (flags != NULL && !virtual_add_flags(import, service, flags))
        import_leave_out(import, ldirectord_own(section, "schedflags"),
                         "the scheduler does not have these flags");
    if (strcasecmp(ldirectord_value(section, "ops", "no"), "yes") == 0 &&
        strcmp(service->protocol, "udp") == 0)
        virtual_add_option(import, service, "one-packet");
    if (strcasecmp(ldirectord_value(section, "quiescent", "no"), "yes") != 0)
        virtual_add_option(import, service, "on-down cut");
    take_fallback(section, service);
    take_fallback_command(section, service);
}

/* keys: those of the services so far. */
static void take_service(const struct ldirectord_section *section, xmlHashTable *keys, long *budget)
{
    struct import *import = section->import;
    struct virtual_service service = {.item = section->item, .options = ""};

    if (!read_key(section, &service)) {
        import_leave_out(import, section->item, "expected ADDRESS:PORT with protocol tcp or udp, or a mark");
        return;
    }
    if (xmlHashAddEntry(keys, (const xmlChar *)virtual_key(import, &service), section->item) != 0) {
        import_leave_out(import, section->item, "an earlier section has the same service");
        return;
    }

    struct pool pool = {.section = section, .service = &service, .known = xmlHashCreate(0)};

    pool.budget = budget;
    take_options(section, &service);
    for (struct import_item *item = section->item->first; item != NULL; item = item->next)
        if (item->fate == IMPORT_OPEN && strncasecmp(item->words[0], "real", 4) == 0)
            take_real(&pool, item);
    xmlHashFree(pool.known, NULL);
    virtual_write(import, &service);
    import_all_is(section->item, IMPORT_IGNORED, "the service does not use it");
}

/* --- mail --- */

static void write_alert(const struct ldirectord_section *section, xmlHashTable *served)
{
    struct import *import = section->import;
    struct import_item *item = ldirectord_own(section, "emailalert");
    HF_CLEANUP(hf_buf_free) struct hf_buf recipients = {0}, attributes = {0};

    if (item == NULL)
        return;
    for (char *rest = hf_arena_strdup(import->arena, item->words[1]), *word;
         (word = strsep(&rest, ", \t<>\"\\")) != NULL;)
        if (strchr(word, '@') != NULL && xmlHashAddEntry(served, (const xmlChar *)word, item) == 0)
            hf_buf_printf(&recipients, " to \"%s\"", word);
    import_is(import, item, IMPORT_DONE, "an email alert");
    if (strchr(item->words[1], '@') == NULL)
        import_leave_out(import, item, "a recipient needs a domain");
    if (recipients.length == 0)
        return;
    import_pair(&attributes, "server", ldirectord_value(section, "smtp", ""));
    import_pair(&attributes, "from", ldirectord_value(section, "emailalertfrom", ""));
    hf_buf_printf(&import->others, "alert %s smtp%s%s%s\n", import_id(import, "mail"),
                  attributes.length > 0 ? " attributes" : "", hf_buf_text(&attributes), recipients.data);
    import_look(import, item, "the recipients now get mail about all services and the whole cluster");
}

struct hf_error *import_ldirectord(const struct import_input *input, struct import **import)
{
    struct import *work = import_begin(input);
    xmlHashTable *keys = xmlHashCreate(0), *recipients = xmlHashCreate(0);
    long budget = RANGE_SERVERS_MOST;

    for (const struct ldirectord_section *section = read_sections(work, &input->own); section != NULL;
         section = section->next) {
        write_alert(section, recipients);
        if (section->global != NULL)
            take_service(section, keys, &budget);
    }
    xmlHashFree(keys, NULL);
    xmlHashFree(recipients, NULL);
    virtual_finish(work);
    *import = import_end(work);
    return NULL;
}
