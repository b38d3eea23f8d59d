/* tracking.c - what an address of keepalived's tracks, as parameters of ocf:holdfast:VIP. */
#include <ctype.h>
#include <string.h>

#include "cli/import/work.h"

enum { WEIGHT_MOST = 253, SCRIPT_LIMIT = 64 * 1024 };

struct tracker {
    struct import *import;
    struct import_item *instance; /* the one at hand */
    long gap, interval;           /* interval: the shortest of its scripts */
    struct hf_buf interfaces, scripts;
    struct hf_buf seen; /* "KIND NAME" a line: several of a team track the same */
};

/* --- weights --- */

/* What is behind a tracked thing's name: "weight N [reverse]"; *weight stays if there is none. */
static void take_weight(struct tracker *tracker, struct import_item *item, long *weight)
{
    const char *text = NULL;

    for (size_t i = 1; i < item->count; i++) {
        if (strcmp(item->words[i], "weight") == 0)
            text = import_item_word(item, ++i);
        else if (strcmp(item->words[i], "reverse") != 0 && strcmp(item->words[i], "noreverse") != 0)
            import_look(tracker->import, item,
                        "'%s' is in one line with '%s': it is not tracked, as with keepalived",
                        item->words[i], item->words[0]);
    }
    if (text == NULL)
        return;
    char *end;
    long number = strtol(text, &end, 10);

    if (end != text && *end == '\0' && number >= -WEIGHT_MOST && number <= WEIGHT_MOST)
        *weight = number;
    else
        import_look(tracker->import, item, "'%s' is no weight from -253 to 253: none is taken", text);
}

/* Whether up counts as down: the line that tracks says so, else the weight (NULL) of what is tracked. */
static bool is_reversed(const struct import_item *item, const struct import_item *weight)
{
    const char *last = import_item_word(item, item->count - 1);

    return strcmp(last, "reverse") == 0 || (strcmp(last, "noreverse") != 0 && weight != NULL &&
                                            strcmp(import_item_word(weight, 2), "reverse") == 0);
}

/* A weight that can never make the other machine's priority the better one, and other weights without effect.
 */
static void look_at_weight(struct tracker *tracker, const struct import_item *item, const char *what,
                           long weight)
{
    struct import_item *priority = import_find(tracker->import, tracker->instance, "priority");
    bool keeps = import_find(tracker->import, tracker->instance, "nopreempt") != NULL;
    const char *value = priority == NULL ? "" : import_item_word(priority, 1);

    if (weight == 0)
        return;
    if (strcmp(value, "255") == 0)
        import_look(tracker->import, item,
                    "priority 255 never changes: under keepalived the weight %ld of %s had no effect", weight,
                    what);
    else if (keeps)
        import_look(tracker->import, item,
                    "with nopreempt the other machine never took over for a lower priority: under keepalived "
                    "the weight "
                    "%ld of %s had no effect, here it counts",
                    weight, what);
    if (tracker->gap > 0 && labs(weight) <= tracker->gap)
        import_look(tracker->import, item,
                    "the weight %ld of %s is smaller than the gap of the priorities, %ld: when it fails the "
                    "address stays "
                    "where it is. Without a weight, or with one above %ld, it moves",
                    weight, what, tracker->gap, tracker->gap);
    else if (tracker->gap < 0 && labs(weight) < 10)
        import_look(tracker->import, item,
                    "the weight %ld of %s moves the address only if the other machine's priority is less "
                    "than %ld lower; "
                    "--peer FILE, its file, tells",
                    weight, what, labs(weight));
}

/* --- scripts --- */

static struct import_item *find_named(const struct import *import, const char *block, const char *name)
{
    struct import_item *item = NULL;

    while ((item = import_each(import->root, block, item)) != NULL &&
           strcmp(import_item_word(item, 1), name) != 0)
        ;
    return item; /* the first one, as keepalived has it */
}

/* Whether a script ends keepalived where its check fails, as many do. */
static bool ends_keepalived(const char *script)
{
    static const char *const endings[] = {"stop", "kill"};

    while (*script != '\0') {
        size_t length = strcspn(script, "\n");
        HF_CLEANUP(hf_freep) char *line = hf_strndup(script, length);

        for (size_t i = 0; i < HF_ARRAY_LENGTH(endings); i++)
            if (line[strspn(line, " \t")] != '#' && strstr(line, "keepalived") != NULL &&
                strstr(line, endings[i]) != NULL && strstr(line, "-0") == NULL)
                return true;
        script += length + (script[length] == '\n');
    }
    return false;
}

static void look_at_file(struct import *import, const struct import_item *item, const char *command)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_freep) char *path = hf_strndup(command, strcspn(command, " \t"));
    struct hf_error *error;

    if (*path != '/')
        return;
    error = import->input->host->read(import->input->host->context, path, SCRIPT_LIMIT, &text);
    if (hf_error_kind(error) == HF_FAILED)
        import_look(import, item, "there is no %s here: it has to be on every node, and executable", path);
    else if (error == NULL && ends_keepalived(hf_buf_text(&text)))
        import_look(import, item,
                    "%s ends keepalived when its check fails: here its exit status counts, so let it end "
                    "with 'exit 1'",
                    path);
    hf_error_free(error);
}

static void put_count(struct tracker *tracker, struct import_item *script, const char *name, const char *as,
                      long most)
{
    struct import_item *item = import_find(tracker->import, script, name);
    long count;

    if (item == NULL || !import_number(tracker->import, item, 1, INT32_MAX, &count))
        return;
    if (count > most) {
        import_look(tracker->import, item, "%s is at most %ld here", name, most);
        count = most;
    }
    hf_buf_printf(&tracker->scripts, "%s=%ld ", as, count);
    import_is(tracker->import, item, IMPORT_DONE, "%s=%ld in track_script", as, count);
}

static void take_interval(struct tracker *tracker, struct import_item *script)
{
    struct import_item *item = import_find(tracker->import, script, "interval");
    double seconds = 1; /* as keepalived has it */
    long whole;

    if (item != NULL && !import_seconds(tracker->import, item, &seconds))
        return;
    whole = seconds < 2 ? 2 : (long)seconds;
    import_is(tracker->import, item, IMPORT_DONE, "the monitor of the address runs it, each %ld s or sooner",
              whole);
    if (tracker->interval == 0 || whole < tracker->interval)
        tracker->interval = whole;
}

/* Adds the command that looks at what a block describes, and an item tracks.  weight: if neither says one. */
static void put_command(struct tracker *tracker, struct import_item *item, struct import_item *block,
                        const char *command, long weight)
{
    struct import *import = tracker->import;
    struct import_item *own = import_find(import, block, "weight");
    bool reversed = is_reversed(item, own);
    long number;

    if (import_number(import, own, -WEIGHT_MOST - 1, WEIGHT_MOST + 1, &number)) {
        weight = labs(number) > WEIGHT_MOST ? 0 : number; /* 254 outweighs any priority */
        import_is(import, own, IMPORT_DONE, "weight=%ld in track_script", weight);
    }
    take_weight(tracker, item, &weight);
    look_at_weight(tracker, item, import_item_word(item, 0), weight);
    if (block->known->opens == BLOCK_FILE && weight <= 0) /* its value is multiplied by the weight */
        reversed = !reversed;
    hf_buf_puts(&tracker->scripts, tracker->scripts.length > 0 ? "; " : "");
    if (weight != 0)
        hf_buf_printf(&tracker->scripts, "weight=%ld ", weight);
    put_count(tracker, block, "fall", reversed ? "rise" : "fall", 1000);
    put_count(tracker, block, "rise", reversed ? "fall" : "rise", 1000);
    put_count(tracker, block, "timeout", "timeout", 15);
    hf_buf_printf(&tracker->scripts, reversed ? "! (%s)" : "%s", command);
    take_interval(tracker, block);
    import_is(import, block, IMPORT_DONE, "track_script of the address");
    import_is(import, item, IMPORT_DONE, "track_script");
}

/* The command, or NULL if there is none that could be tracked. */
static const char *script_command(struct tracker *tracker, struct import_item *script)
{
    struct import_item *item = import_find(tracker->import, script, "script");
    const char *command = import_command(item);

    command += strspn(command, " \t");
    if (item == NULL || *command == '\0') {
        import_is(tracker->import, item, IMPORT_IGNORED, "there is no command");
        import_look(tracker->import, item == NULL ? script : item, "%s has no command: it is not tracked",
                    import_item_word(script, 1));
        return NULL;
    }
    if (strpbrk(command, ";\n") != NULL) {
        import_is(tracker->import, item, IMPORT_MISSING, "a command with ';' has to be a file here");
        import_look(tracker->import, item, "the command has a ';': put it into a file, and track that");
        return NULL;
    }
    if (item->fate == IMPORT_OPEN)
        look_at_file(tracker->import, item, command);
    import_is(tracker->import, item, IMPORT_DONE, "track_script of the address");
    return command;
}

static void track_script(struct tracker *tracker, struct import_item *item)
{
    struct import *import = tracker->import;
    const char *name = import_item_word(item, 0), *command;
    struct import_item *script = find_named(import, "vrrp_script", name);

    if (script == NULL) {
        import_is(import, item, IMPORT_IGNORED, "there is no vrrp_script %s", name);
        import_look(import, item, "there is no vrrp_script %s: keepalived tracks nothing, and so does this",
                    name);
        return;
    }
    if (script->line > item->line && strcmp(script->file, item->file) == 0)
        import_look(import, item,
                    "vrrp_script %s comes only in line %d: keepalived does not find it, and tracked nothing; "
                    "here it is "
                    "tracked",
                    name, script->line);
    command = script_command(tracker, script);
    if (command == NULL) {
        import_is(import, item, IMPORT_MISSING, "its command cannot be tracked, see line %d", script->line);
        return;
    }
    put_command(tracker, item, script, command, 0);
}

/* vrrp_track_process: whether pidof finds one. */
static void track_process(struct tracker *tracker, struct import_item *item)
{
    struct import *import = tracker->import;
    const char *name = import_item_word(item, 0), *program;
    struct import_item *process = find_named(import, "vrrp_track_process", name), *of;

    of = import_find(import, process, "process");
    program = of == NULL ? "" : import_item_word(of, 1);
    if (*program == '\0' || strpbrk(program, ";\n") != NULL) {
        import_is(import, item, IMPORT_IGNORED, "there is no vrrp_track_process %s that names a process",
                  name);
        import_look(import, item, "%s", item->note);
        return;
    }
    put_command(tracker, item, process, hf_arena_printf(import->arena, "pidof %s", program), 0);
    import_is(import, of, IMPORT_DONE, "track_script of the address: pidof %s", program);
    if (of->count > 2)
        import_look(import, of, "any process of the name counts, whatever its arguments");
}

/* vrrp_track_file: whether it has another number than 0. */
static void track_file(struct tracker *tracker, struct import_item *item)
{
    struct import *import = tracker->import;
    struct import_item *block = find_named(import, "vrrp_track_file", import_item_word(item, 0)),
                       *file = import_find(import, block, "file");

    if (file == NULL || file->count < 2 || strpbrk(file->words[1], ";'") != NULL) {
        import_is(import, item, IMPORT_IGNORED, "there is no vrrp_track_file %s that names a file",
                  import_item_word(item, 0));
        import_look(import, item, "%s", item->note);
        return;
    }
    put_command(tracker, item, block, hf_arena_printf(import->arena, "grep -qs '[1-9]' '%s'", file->words[1]),
                1);
    import_is(import, file, IMPORT_DONE, "track_script of the address");
    import_look(import, file,
                "keepalived multiplies the weight by the number in the file; here any but 0 counts as 1");
}

/* --- interfaces --- */

static void track_interface(struct tracker *tracker, struct import_item *item)
{
    struct import_item *own = import_find(tracker->import, tracker->instance, "interface");
    const char *name = import_item_word(item, 0);
    long weight = 0;

    take_weight(tracker, item, &weight);
    if (is_reversed(item, NULL)) {
        import_is(tracker->import, item, IMPORT_MISSING,
                  "'reverse' is not here for an interface: track a script in its place");
        import_look(tracker->import, item, "%s", item->note);
        return;
    }
    if (own != NULL && weight == 0 && strcmp(import_item_word(own, 1), name) == 0) {
        import_is(tracker->import, item, IMPORT_NEEDLESS, "the address' own interface is always watched");
        return;
    }
    if (strlen(name) > 15 || strpbrk(name, ":/ ,{$<") != NULL) {
        import_is(tracker->import, item, IMPORT_IGNORED, "'%s' cannot be the name of an interface", name);
        import_look(tracker->import, item, "%s", item->note);
        return;
    }
    look_at_weight(tracker, item, name, weight);
    import_vip_add(tracker->import, item, NULL, "track_interface", &tracker->interfaces,
                   weight == 0 ? name : hf_arena_printf(tracker->import->arena, "%s:%ld", name, weight));
}

/* --- all of them --- */

static bool is_repeated(struct tracker *tracker, const char *kind, const struct import_item *item)
{
    HF_CLEANUP(hf_freep) char *line = hf_asprintf("\n%s %s\n", kind, import_item_word(item, 0));

    if (strstr(hf_buf_text(&tracker->seen), line) != NULL)
        return true;
    hf_buf_puts(&tracker->seen, line);
    return false;
}

typedef void track_function(struct tracker *tracker, struct import_item *item);

static void track_all(struct tracker *tracker, struct import_item *parent, const char *block,
                      track_function *track)
{
    if (parent == NULL)
        return;
    for (struct import_item *list = NULL; (list = import_each(parent, block, list)) != NULL;) {
        for (struct import_item *item = list->first; item != NULL; item = item->next)
            if (item->count > 0 && is_repeated(tracker, block, item))
                import_is(tracker->import, item, IMPORT_DONE, "it is tracked already");
            else if (item->count > 0 && (item->fate == IMPORT_OPEN || item->fate == IMPORT_DONE))
                track(tracker, item);
        import_is(tracker->import, list, IMPORT_DONE, "%s", "");
    }
}

void import_tracking(struct import *import, struct import_item *const *team, size_t count,
                     struct import_item *group, long gap, struct hf_buf *parameters, long *interval)
{
    struct tracker tracker = {.import = import, .gap = gap};

    for (size_t i = 0; i <= count; i++) {
        struct import_item *of = i < count ? team[i] : group;

        tracker.instance = i < count ? team[i] : team[0];
        track_all(&tracker, of, "track_interface", track_interface);
        track_all(&tracker, of, "track_script", track_script);
        track_all(&tracker, of, "track_process", track_process);
        track_all(&tracker, of, "track_file", track_file);
    }
    import_pair(parameters, "track_interface", hf_buf_text(&tracker.interfaces));
    import_pair(parameters, "track_script", hf_buf_text(&tracker.scripts));
    *interval = tracker.interval;
    hf_buf_free(&tracker.interfaces);
    hf_buf_free(&tracker.scripts);
    hf_buf_free(&tracker.seen);
}
