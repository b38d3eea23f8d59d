/* ucarp.c - each ucarp process becomes a VIP.
 *
 * ucarp leaves it to its scripts to add and remove the address.  Here the guard does that, so a script
 * becomes a hook only if it does something else, too. */
#include "cli/import/ucarp.h"

#include <string.h>

/* What a script does. */
struct survey {
    const struct ucarp *ucarp;
    long prefix; /* 0: it names none */
    bool is_known, does_more;
};

/* --- scripts --- */

static bool is_among(const char *word, const char *const *list)
{
    while (*list != NULL && strcmp(*list, word) != 0)
        list++;
    return *list != NULL;
}

/* Whether a command of ip or ifconfig names the VIP.  Notes the prefix length that it gives. */
static bool names_address(struct survey *survey, const struct expand_words *words)
{
    const char *const names[] = {survey->ucarp->address, "$2", "${2}", NULL};
    const char *const extra[] = {"$3", "${3}", NULL};
    const char *mask = NULL;
    bool found = false;

    for (size_t i = 1; i < words->count; i++) {
        const char *slash = strchrnul(words->word[i], '/');
        HF_CLEANUP(hf_freep) char *address = hf_strndup(words->word[i], (size_t)(slash - words->word[i]));

        found = found || is_among(address, names);
        if (is_among(address, names) && *slash == '/')
            mask = slash + 1;
        else if (strcmp(words->word[i], "netmask") == 0)
            mask = words->word[i + 1];
    }
    if (found && mask != NULL)
        survey->prefix = import_prefix_length(is_among(mask, extra) ? survey->ucarp->extra : mask);
    return found;
}

static void survey_command(void *context, struct script *script, const struct script_command *command)
{
    static const char *const idle[] = {"exec", "exit", "set", "true", ":", "arping", "send_arp", NULL};
    static const char *const address[] = {"a", "addr", "address", NULL};
    struct survey *survey = context;
    const struct expand_words *words = &command->words;
    const char *program = words->word[0], *last = words->word[words->count - 1];
    bool configures = strcmp(program, "ifconfig") == 0;

    if (command->followed || is_among(program, idle))
        return;
    if (strcmp(program, "ip") == 0 && words->count > 2)
        configures = is_among(words->word[1 + (*words->word[1] == '-')], address);
    if (configures &&
        (names_address(survey, words) || (strcmp(last, "down") == 0 && strchr(words->word[1], ':') != NULL)))
        return;
    if ((strcmp(program, "ifup") != 0 && strcmp(program, "ifdown") != 0) || strstr(last, ":ucarp") == NULL)
        survey->does_more = true;
}

/* The scripts of the distributions only add and remove the address, unless the file here says otherwise. */
static struct survey survey_script(struct import *import, const struct ucarp *ucarp, const char *path)
{
    static const char *const stock[] = {"",
                                        "/usr/share/ucarp/vip-up",
                                        "/usr/share/ucarp/vip-down",
                                        "/usr/libexec/ucarp/vip-up",
                                        "/usr/libexec/ucarp/vip-down",
                                        NULL};
    enum { SCRIPT_BYTES_MOST = 64 * 1024 };
    const struct import_host *host = import->input->host;
    struct survey survey = {.ucarp = ucarp};
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_arena *arena = hf_arena_new();

    if (*path != '\0' && strcmp(path, "-") != 0 && strncmp(path, "/dev/", 5) != 0) {
        struct hf_error *error = host->read(host->context, path, SCRIPT_BYTES_MOST, &text);

        if (error == NULL)
            error = script_read(arena, host, &(struct script_text){.file = path, .at = hf_buf_text(&text)},
                                &(struct script_hooks){&survey, survey_command, import_no_foreign_lines});
        survey.is_known = error == NULL;
        hf_error_free(error);
    }
    hf_arena_free(arena);
    survey.does_more = survey.is_known ? survey.does_more : !is_among(path, stock);
    return survey;
}

/* The hook for a script and the commands of an interfaces stanza; "" if neither is needed. */
static const char *make_hook(struct import *import, const struct survey *survey, const char *path,
                             const char *commands)
{
    const struct ucarp *ucarp = survey->ucarp;

    if (!survey->does_more)
        return commands;
    import_look(import, ucarp->item,
                "%s %s becomes a hook; "
                "hint: copy it to every node, and remove the commands that add or delete the "
                "address, because Holdfast does that itself",
                path, survey->is_known ? "does more than set the address and" : "cannot be read here and");
    return hf_arena_printf(import->arena, "%s %s %s%s%s%s%s", import_quoted(import, path),
                           import_quoted(import, ucarp->interface), ucarp->address,
                           *ucarp->extra == '\0' ? "" : " ",
                           *ucarp->extra == '\0' ? "" : import_quoted(import, ucarp->extra),
                           *commands == '\0' ? "" : "; ", commands);
}

static void put_parameters(struct import *import, const struct ucarp *ucarp, struct hf_buf *parameters)
{
    struct survey up = survey_script(import, ucarp, ucarp->up),
                  down = survey_script(import, ucarp, ucarp->down);
    const char *leave = make_hook(import, &down, ucarp->down, ucarp->ifdown);
    long prefix = up.prefix > 0 ? up.prefix : ucarp->prefix;

    import_pair(parameters, "ip",
                prefix > 0 ? hf_arena_printf(import->arena, "%s/%ld", ucarp->address, prefix)
                           : ucarp->address);
    import_pair(parameters, "nic", ucarp->interface);
    import_pair(parameters, "notify_master", make_hook(import, &up, ucarp->up, ucarp->ifup));
    import_pair(parameters, "notify_backup", leave);
    import_pair(parameters, "notify_fault", leave);
    import_pair(parameters, "notify_stop", ucarp->shuts_down ? leave : "");
    if (*leave != '\0' && (ucarp->is_neutral || *ucarp->ifdown != '\0'))
        import_look(import, ucarp->item,
                    "the commands for giving up the address now also run when a node starts as backup");
    if (ucarp->ignores_link)
        import_look(import, ucarp->item,
                    "--ignoreifstate is left out: the address leaves a node whose link is down");
}

/* --- which node is preferred --- */

/* Above 0 if the first process wins an election.  The one that advertises more often does. */
static long compare(const struct ucarp *one, const struct ucarp *other)
{
    long difference = (other->base - one->base) * 256 + other->skew - one->skew;

    return difference != 0 ? difference : (long)one->preempts - (long)other->preempts;
}

/* Returns whether the address goes back to a preferred node. */
static bool write_preference(struct import *import, const struct ucarp *own, const struct ucarp *twin,
                             const char *id)
{
    long lead = twin == NULL ? 0 : compare(own, twin);

    if (twin == NULL && (own->preempts || own->skew != 0))
        import_look(import, own->item,
                    "the address stays where it is; "
                    "hint: to keep a preferred node, add --peer FILE with the other "
                    "machine's file");
    if (twin == NULL || lead == 0 || !(lead > 0 ? own : twin)->preempts)
        return false;
    hf_buf_printf(&import->constraints,
                  "location %s-prefers %s-clone rule $role=Promoted 100: #uname %s %s\n", id, id,
                  lead > 0 ? "eq" : "ne", import->input->node);
    return true;
}

static void write_vip(struct import *import, const struct ucarp *ucarp, const struct ucarp *twin)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf parameters = {0};
    const char *id = import_id(import, hf_arena_printf(import->arena, "vip-%s", ucarp->address));

    put_parameters(import, ucarp, &parameters);
    import_write_vip(import, id, hf_buf_text(&parameters), 10,
                     write_preference(import, ucarp, twin, id) ? " resource-stickiness=0" : "");
    import_is(import, ucarp->item, IMPORT_DONE, "%s and its clone", id);
    if (twin != NULL && (strcmp(twin->interface, ucarp->interface) != 0 || strcmp(twin->up, ucarp->up) != 0 ||
                         strcmp(twin->down, ucarp->down) != 0 || strcmp(twin->extra, ucarp->extra) != 0 ||
                         strcmp(twin->ifup, ucarp->ifup) != 0 || strcmp(twin->ifdown, ucarp->ifdown) != 0))
        import_look(import, ucarp->item,
                    "the other machine has a different interface or different scripts; all nodes now use "
                    "those in this file");
}

static void write_vips(struct import *import, const struct ucarp *own, const struct ucarp *others)
{
    xmlHashTable *twins = xmlHashCreate(0);

    for (const struct ucarp *each = others; each != NULL; each = each->next)
        xmlHashAddEntry(twins, (const xmlChar *)each->address, (void *)each);
    for (; own != NULL; own = own->next) {
        write_vip(import, own, xmlHashLookup(twins, (const xmlChar *)own->address));
        xmlHashRemoveEntry(twins, (const xmlChar *)own->address, NULL);
    }
    for (; others != NULL; others = others->next)
        if (xmlHashLookup(twins, (const xmlChar *)others->address) != NULL)
            import_look(import, others->item, "left out: only the other machine has %s", others->address);
    xmlHashFree(twins, NULL);
}

struct hf_error *import_ucarp(const struct import_input *input, struct import **import)
{
    struct import *work = import_begin(input);
    struct ucarp *own, *others = NULL;
    struct hf_error *error = ucarp_read(work, &input->own, work->root, &own);

    if (error == NULL && input->peer.text != NULL) {
        work->peer = import_item_root(work->arena);
        error = ucarp_read(work, &input->peer, work->peer, &others);
    }
    if (error == NULL)
        write_vips(work, own, others);
    else
        import_free(work);
    *import = error == NULL ? import_end(work) : NULL;
    return error;
}
