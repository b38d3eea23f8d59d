/* ucarp_files.c - the places where ucarp is configured: a shell script or systemd unit, Red Hat's
 * vip-NNN.conf, and Debian's /etc/network/interfaces.  Each of them ends up as a command line. */
#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

#include "cli/import/ucarp.h"
#include "lib/xml.h"

static const struct import_option options[] = {
    {"interface", 'i', OPTION_VALUED},  {"srcip", 's', OPTION_VALUED},
    {"mcast", 'm', OPTION_VALUED},      {"vhid", 'v', OPTION_VALUED},
    {"pass", 'p', OPTION_VALUED},       {"passfile", 'o', OPTION_VALUED},
    {"preempt", 'P', OPTION_PLAIN},     {"neutral", 'n', OPTION_PLAIN},
    {"addr", 'a', OPTION_VALUED},       {"advbase", 'b', OPTION_VALUED},
    {"advskew", 'k', OPTION_VALUED},    {"upscript", 'u', OPTION_VALUED},
    {"downscript", 'd', OPTION_VALUED}, {"deadratio", 'r', OPTION_VALUED},
    {"debug", 'D', OPTION_PLAIN},       {"shutdown", 'z', OPTION_PLAIN},
    {"daemonize", 'B', OPTION_PLAIN},   {"ignoreifstate", 'S', OPTION_PLAIN},
    {"nomcast", 'M', OPTION_PLAIN},     {"facility", 'f', OPTION_VALUED},
    {"xparam", 'x', OPTION_VALUED},     {NULL, 0, OPTION_PLAIN},
};

struct reader {
    struct import *import;
    struct import_item *root;
    struct ucarp **end;
    xmlHashTable *addresses;
    int address_line; /* of VIP_ADDRESS= */
};

/* --- a command line --- */

/* Returns false for an option that only concerns the CARP protocol or the daemon. */
static bool set_option(struct ucarp *ucarp, char letter, const char *value)
{
    const struct {
        char letter;
        const char **text;
        bool *flag;
        long *number;
    } targets[] = {{'i', .text = &ucarp->interface},    {'a', .text = &ucarp->address},
                   {'u', .text = &ucarp->up},           {'d', .text = &ucarp->down},
                   {'x', .text = &ucarp->extra},        {'P', .flag = &ucarp->preempts},
                   {'n', .flag = &ucarp->is_neutral},   {'z', .flag = &ucarp->shuts_down},
                   {'S', .flag = &ucarp->ignores_link}, {'b', .number = &ucarp->base},
                   {'k', .number = &ucarp->skew}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(targets); i++) {
        if (targets[i].letter != letter)
            continue;
        if (targets[i].text != NULL)
            *targets[i].text = value;
        else if (targets[i].flag != NULL)
            *targets[i].flag = true;
        else
            import_parse_number(value, UINT8_MAX, targets[i].number);
        return true;
    }
    return false;
}

static struct import_item *add_item(struct reader *reader, struct import_item *parent,
                                    const struct script_text *place, const char *word)
{
    struct expand_scope scope = {.arena = reader->import->arena};
    struct expand_words words = {0};

    expand_add(&scope, &words, word);
    return import_add_words(reader->import, parent, place, &words);
}

static void take_option(struct reader *reader, struct ucarp *ucarp, struct import_item *item, char letter,
                        const char *value)
{
    struct import *import = reader->import;

    if (set_option(ucarp, letter, import_one_line(import->arena, value)))
        import_is(import, item, IMPORT_DONE, "a setting of the VIP");
    else
        import_is(import, item, IMPORT_NEEDLESS,
                  "the cluster decides which node has the address, without CARP");
}

static struct ucarp *new_ucarp(struct reader *reader, struct import_item *item)
{
    struct ucarp *ucarp = HF_ARENA_NEW(reader->import->arena, struct ucarp);

    *ucarp = (struct ucarp){.item = item,
                            .address = "",
                            .interface = "",
                            .up = "",
                            .down = "",
                            .extra = "",
                            .base = 1,
                            .ifup = "",
                            .ifdown = ""};
    return ucarp;
}

static void add_ucarp(struct reader *reader, struct ucarp *ucarp)
{
    unsigned char bytes[16];

    if (inet_pton(AF_INET, ucarp->address, bytes) != 1 && inet_pton(AF_INET6, ucarp->address, bytes) != 1) {
        import_leave_out(reader->import, ucarp->item, "found '%s', expected the virtual address",
                         ucarp->address);
    } else if (xmlHashAddEntry(reader->addresses, (const xmlChar *)ucarp->address, ucarp) != 0) {
        import_leave_out(reader->import, ucarp->item, "an earlier line has the address %s", ucarp->address);
    } else {
        *reader->end = ucarp;
        reader->end = &ucarp->next;
    }
}

/* The items have the names of the options only, so that no report shows the password. */
static void take_call(struct reader *reader, const struct script_text *place, struct option_reader arguments)
{
    struct import *import = reader->import;
    struct ucarp *ucarp = new_ucarp(reader, add_item(reader, reader->root, place, "ucarp"));
    const char *value, *unknown = NULL;

    while (arguments.left > 0 || arguments.letters != NULL) {
        int found = import_next_option(&arguments, &value);

        if (found < 0) {
            import_look(import, ucarp->item, "'%.*s' is not an option of ucarp, or lacks its value",
                        (int)strcspn(arguments.bad, "="), arguments.bad);
            continue;
        }

        struct import_item *item =
            add_item(reader, ucarp->item, place, hf_arena_printf(import->arena, "--%s", options[found].name));

        take_option(reader, ucarp, item, options[found].letter, value);
        if (place->unknown != NULL && item->fate == IMPORT_DONE && strpbrk(value, "$`<") != NULL)
            unknown = strpbrk(value, "$`<");
    }
    if (unknown != NULL)
        import_leave_out(import, ucarp->item,
                         "the value of %s is unknown; "
                         "hint: write it out, or set it in the environment",
                         unknown);
    else
        add_ucarp(reader, ucarp);
}

/* --- scripts --- */

/* The number of the word at which ucarp's options begin, or 0.  ucarp may be the argument of a program such
 * as daemon or start-stop-daemon. */
static size_t find_options(const struct expand_words *words)
{
    size_t at = 0;

    while (at < words->count && strcmp(basename(words->word[at]), "ucarp") != 0)
        at++;
    if (at + 1 >= words->count || strcmp(words->word[0], "echo") == 0)
        return 0;
    for (size_t i = at + 1; at > 0 && i + 1 < words->count; i++)
        if (strcmp(words->word[i], "--") == 0)
            return i + 1;
    return at == 0 || (*words->word[at + 1] == '-' && words->count - at > 2) ? at + 1 : 0;
}

static void take_command(void *context, struct script *script, const struct script_command *command)
{
    struct reader *reader = context;
    const struct expand_words *words = &command->words;
    struct script_text place = command->place;
    size_t at = command->followed ? 0 : find_options(words);

    if (at > 0) {
        place.line = reader->address_line != 0 ? reader->address_line : place.line;
        take_call(
            reader, &place,
            (struct option_reader){.table = options, .words = words->word + at, .left = words->count - at});
        return;
    }

    struct import_item *item = add_item(reader, reader->root, &place, words->word[0]);

    if (strcmp(words->word[0], "VIP_ADDRESS=") == 0 && strcmp(place.file, reader->root->file) == 0)
        reader->address_line = place.line;
    if (command->followed)
        import_is(reader->import, item, IMPORT_DONE, "interpreted as shell syntax");
    else if (strcmp(words->word[0], ".") == 0 || strcmp(words->word[0], "source") == 0)
        import_leave_out(reader->import, item, "%s cannot be read, so its settings are missing",
                         words->word[1]);
    else
        import_is(reader->import, item, IMPORT_IGNORED, "only ucarp commands are imported");
}

/* Red Hat's start script reads vip-common.conf first, and then runs this command. */
#define COMMON ". vip-common.conf; "
#define START                                                                                                \
    "\nucarp --interface=\"${BIND_INTERFACE:-}\" --addr=\"${VIP_ADDRESS:-}\" ${OPTIONS:-} "                  \
    "--upscript=\"${UPSCRIPT:-/usr/libexec/ucarp/vip-up}\" "                                                 \
    "--downscript=\"${DOWNSCRIPT:-/usr/libexec/ucarp/vip-down}\"\n"

/* Returns the text as a shell script with the same line numbers. */
static const char *as_script(struct hf_arena *arena, const char *text)
{
    static const char *const prefixes[] = {"ExecStart=-", "ExecStart=", "Environment="};
    HF_CLEANUP(hf_buf_free) struct hf_buf script = {0};
    bool calls = false, sets_address = false;

    for (const char *line; (line = import_take_line(arena, &text)) != NULL;) {
        size_t i = 0;

        while (i < HF_ARRAY_LENGTH(prefixes) && strncmp(line, prefixes[i], strlen(prefixes[i])) != 0)
            i++;
        hf_buf_printf(&script, "%s\n", line + (i < HF_ARRAY_LENGTH(prefixes) ? strlen(prefixes[i]) : 0));
        line += strspn(line, " \t");
        sets_address = sets_address || import_sets_ucarp_address(line);
        calls = calls || (*line != '#' && strstr(line, "VIP_ADDRESS") != NULL && strchr(line, '$') != NULL &&
                          !import_sets_ucarp_address(line));
    }
    return hf_arena_printf(arena, sets_address && !calls ? COMMON "%s" START : "%s", hf_buf_text(&script));
}

bool import_sets_ucarp_address(const char *line)
{
    line += strncmp(line, "export ", strlen("export ")) == 0 ? strlen("export ") : 0;
    return strncmp(line, "VIP_ADDRESS=", strlen("VIP_ADDRESS=")) == 0;
}

/* --- Debian's interfaces --- */

static bool is_word(const struct import_item *item, const char *word)
{
    return strcasecmp(item->words[0], word) == 0;
}

/* Makes an item of each stanza, with its options below it.  stanzas: those of "iface", by name. */
static void read_stanzas(struct reader *reader, struct script_text text, xmlHashTable *stanzas)
{
    struct import *import = reader->import;
    struct import_item *stanza = reader->root;

    for (const char *line; (line = import_take_line(import->arena, &text.at)) != NULL; text.line++) {
        struct expand_words words = import_split(import->arena, line);

        if (words.count == 0)
            continue;

        bool opens = strcmp(words.word[0], "iface") == 0;
        struct import_item *item = import_add_words(import, opens ? reader->root : stanza, &text, &words);

        import_is(import, item, IMPORT_IGNORED, "it stays in the machine's network configuration");
        if (strcasestr(line, "ucarp") != NULL && strcasestr(line, "pass") != NULL)
            item->text = words.word[0];
        if (opens) {
            stanza = item;
            xmlHashAddEntry(stanzas, (const xmlChar *)words.word[1], item);
        }
    }
}

static void take_ucarp_option(struct reader *reader, struct ucarp *ucarp, struct import_item *item)
{
    static const struct {
        const char *name;
        char letter;
    } names[] = {{"vip", 'a'},        {"vid", 'v'},       {"password", 'p'}, {"upscript", 'u'},
                 {"downscript", 'd'}, {"advskew", 'k'},   {"advbase", 'b'},  {"master", 'P'},
                 {"nomcast", 'M'},    {"deadratio", 'r'}, {"xparam", 'x'}};
    const char *value = import_item_word(item, 1);
    bool on = true;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        if (strcasecmp(item->words[0] + strlen("ucarp-"), names[i].name) != 0)
            continue;
        if (names[i].letter == 'P' && hf_parse_bool(value, &on) && !on)
            import_is(reader->import, item, IMPORT_DONE, "this node does not take the address back");
        else
            take_option(reader, ucarp, item, names[i].letter, value);
        return;
    }
    import_is(reader->import, item, IMPORT_IGNORED, "Debian's ucarp package does not know this option");
}

/* An option of the stanza INTERFACE:ucarp.  commands: those for ifup, and those for ifdown. */
static void take_alias_option(struct import *import, struct ucarp *ucarp, struct import_item *item,
                              struct hf_buf commands[2])
{
    const char *value = import_item_word(item, 1), *slash = strchrnul(value, '/');
    bool up = is_word(item, "pre-up") || is_word(item, "up") || is_word(item, "post-up");

    import_is(import, item, IMPORT_DONE, "a setting of the VIP");
    if (is_word(item, "address")) {
        const char *address = hf_arena_strndup(import->arena, value, (size_t)(slash - value));

        if (strcmp(address, ucarp->address) != 0)
            import_look(import, item, "ifup adds this address and not %s, so it is the VIP", ucarp->address);
        ucarp->address = address;
        ucarp->prefix = *slash == '/' ? import_prefix_length(slash + 1) : ucarp->prefix;
    } else if (is_word(item, "netmask")) {
        ucarp->prefix = import_prefix_length(value);
    } else if (up || is_word(item, "pre-down") || is_word(item, "down") || is_word(item, "post-down")) {
        hf_buf_printf(&commands[!up], "%s%s%s", commands[!up].length > 0 ? "; " : "",
                      strstr(item->text, "IFACE") == NULL
                          ? ""
                          : hf_arena_printf(import->arena, "export IFACE=%s; ",
                                            import_quoted(import, ucarp->interface)),
                      import_item_rest(import->arena, item, 1));
        if (is_word(item, "pre-up") || is_word(item, "down") || is_word(item, "pre-down"))
            import_look(import, item, "the command now runs after the address has been added or removed");
    } else if (is_word(item, "auto") || strncmp(item->words[0], "allow-", 6) == 0 ||
               strncmp(item->words[0], "source", 6) == 0) {
        import_is(import, item, IMPORT_IGNORED, "it stays in the machine's network configuration");
    } else {
        import_leave_out(import, item, "the VIP has no such setting; a route belongs in its virtual_routes");
    }
}

static void take_alias(struct import *import, struct ucarp *ucarp, struct import_item *alias)
{
    struct hf_buf commands[2] = {{0}};

    import_is(import, alias, IMPORT_DONE, "the address of the VIP");
    for (struct import_item *item = alias->first; item != NULL; item = item->next)
        take_alias_option(import, ucarp, item, commands);
    ucarp->ifup = hf_arena_strdup(import->arena, hf_buf_text(&commands[0]));
    ucarp->ifdown = hf_arena_strdup(import->arena, hf_buf_text(&commands[1]));
    hf_buf_free(&commands[0]);
    hf_buf_free(&commands[1]);
}

static void take_stanza(struct reader *reader, struct import_item *stanza, xmlHashTable *stanzas)
{
    struct import *import = reader->import;
    struct ucarp *ucarp = new_ucarp(reader, stanza);
    const xmlChar *name =
        (const xmlChar *)hf_arena_printf(import->arena, "%s:ucarp", import_item_word(stanza, 1));
    struct import_item *alias = xmlHashLookup(stanzas, name);
    bool any = false;

    ucarp->interface = import_item_word(stanza, 1);
    ucarp->shuts_down = true;
    for (struct import_item *item = stanza->first; item != NULL; item = item->next)
        if (strncasecmp(item->words[0], "ucarp-", 6) == 0 || strncasecmp(item->words[0], "ucarp_", 6) == 0) {
            take_ucarp_option(reader, ucarp, item);
            any = true;
        }
    if (!any)
        return;
    /* A stanza of an alias such as eth0:1 is on eth0. */
    ucarp->interface = hf_arena_strndup(import->arena, ucarp->interface, strcspn(ucarp->interface, ":"));
    if (alias != NULL)
        take_alias(import, ucarp, alias);
    xmlHashRemoveEntry(stanzas, name, NULL);
    add_ucarp(reader, ucarp);
}

bool import_is_ucarp_option(const char *line)
{
    return strncasecmp(line, "ucarp-vip", 9) == 0 || strncasecmp(line, "ucarp_vip", 9) == 0;
}

/* --- a file --- */

static bool is_interfaces(struct hf_arena *arena, const char *text)
{
    for (const char *line; (line = import_take_line(arena, &text)) != NULL;)
        if (import_is_ucarp_option(line + strspn(line, " \t")))
            return true;
    return false;
}

struct hf_error *ucarp_read(struct import *import, const struct import_source *source,
                            struct import_item *root, struct ucarp **first)
{
    struct reader reader = {.import = import, .root = root, .end = first, .addresses = xmlHashCreate(0)};
    struct script_text text = {
        .file = hf_arena_strdup(import->arena, source->file), .at = source->text, .line = 1};
    struct hf_error *error = NULL;

    *first = NULL;
    root->file = text.file;
    if (is_interfaces(import->arena, text.at)) {
        xmlHashTable *stanzas = xmlHashCreate(0);

        read_stanzas(&reader, text, stanzas);
        for (struct import_item *item = root->first; item != NULL; item = item->next)
            if (is_word(item, "iface"))
                take_stanza(&reader, item, stanzas);
            else if (import_is_ucarp_option(item->words[0]))
                import_leave_out(import, item, "the option is not in an iface stanza");
        xmlHashFree(stanzas, NULL);
    } else {
        text.at = as_script(import->arena, text.at);
        error = script_read(import->arena, import->input->host, &text,
                            &(struct script_hooks){&reader, take_command, import_no_foreign_lines});
    }
    xmlHashFree(reader.addresses, NULL);
    return error;
}
