/* tracked.c - vrrp_script, vrrp_track_process and track_file blocks as entries of track_script. */
#include <string.h>

#include "cli/import/tracking.h"

enum { SCRIPT_LIMIT = 64 * 1024, KERNEL_NAME_MAX = 15, QUORUM_MAX = 65535 };

/* --- options --- */

static void put_count(struct import *import, struct hf_buf *options, struct import_item *item, const char *as,
                      long least, long most)
{
    long count;

    if (!import_number(import, item, least, most, &count))
        return;
    hf_buf_printf(options, " %s=%ld", as, count);
    import_is(import, item, IMPORT_DONE, "%s=%ld in track_script", as, count);
}

/* Returns the seconds of an interval or timeout, or otherwise if the block gives none. */
static double period(struct import *import, struct import_item *block, const char *name, double otherwise)
{
    struct import_item *item = import_find(import, block, name);
    double seconds;

    if (!import_seconds(import, item, &seconds))
        return otherwise;
    if (seconds == 0)
        seconds = 1;
    if (seconds < 0.1) {
        import_look(import, item, "the shortest %s is 0.1 s", name);
        seconds = 0.1;
    }
    import_is(import, item, IMPORT_DONE, "%s=%g in track_script", name, seconds);
    return seconds;
}

/* Returns the options without the blank that they begin with. */
static const char *kept(struct import *import, const struct hf_buf *options)
{
    return hf_arena_strdup(import->arena, hf_buf_text(options) + (options->length > 0));
}

static void look_for_keepalived(struct import *import, const struct import_item *item, const char *words)
{
    for (const char *at = words; (at = strstr(at, "keepalived")) != NULL; at++)
        if ((at == words || at[-1] == ' ') && strchr(" .'", at[strlen("keepalived")]) != NULL)
            import_look(import, item, "this refers to keepalived itself, which will no longer run");
}

/* --- scripts --- */

/* Whether a script stops keepalived when its check fails, as many do. */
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
        import_look(import, item,
                    "there is no %s on this machine: it must exist and be executable on every node", path);
    else if (error == NULL && ends_keepalived(hf_buf_text(&text)))
        import_look(import, item,
                    "%s stops keepalived when its check fails: Holdfast uses the exit status; hint: make the "
                    "script run 'exit 1' instead",
                    path);
    hf_error_free(error);
}

static void put_user(struct import *import, struct hf_buf *options, struct import_item *block)
{
    struct import_item *item = import_find(import, block, "user");
    const char *user = import_script_user(import, item, 1);

    if (strcmp(user, "root") != 0)
        hf_buf_printf(options, " user=%s", import_quoted(import, user));
    import_is(import, item, IMPORT_DONE, "the command runs as %s", user);
}

struct import_entry import_script_entry(struct import *import, struct import_item *block)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf options = {0};
    struct import_item *item = import_find(import, block, "script"),
                       *failed = import_find(import, block, "init_fail");
    const char *command = import_script_line(import, item);
    double interval;

    if (item == NULL || *command == '\0') {
        import_is(import, item, IMPORT_IGNORED, "there is no command");
        import_look(import, item == NULL ? block : item, "%s has no command: it is not tracked",
                    import_item_word(block, 1));
        return (struct import_entry){0};
    }
    if (item->count > 2 && !item->quoted)
        import_look(import, item,
                    "keepalived ignores the words after '%s', and so does the import; "
                    "hint: put the whole command "
                    "in quotes to pass them",
                    item->words[1]);
    look_for_keepalived(import, item, command);
    if (item->fate == IMPORT_OPEN)
        look_at_file(import, item, command);
    import_is(import, item, IMPORT_DONE, "track_script of the address");
    put_user(import, &options, block);
    put_count(import, &options, import_find(import, block, "fall"), "fall", 1, INT32_MAX);
    put_count(import, &options, import_find(import, block, "rise"), "rise", 1, INT32_MAX);
    hf_buf_puts(&options, failed != NULL ? " init=failed" : "");
    import_is(import, failed, IMPORT_DONE, "init=failed in track_script");
    interval = period(import, block, "interval", 1);
    hf_buf_printf(&options, " interval=%g timeout=%g", interval, period(import, block, "timeout", interval));
    return (struct import_entry){kept(import, &options), command};
}

/* --- processes --- */

static void put_quorum(struct import *import, struct hf_buf *options, struct import_item *block)
{
    struct import_item *least = import_find(import, block, "quorum"),
                       *most = import_find(import, block, "quorum_max");

    if (most != NULL && strcmp(import_item_word(most, 1), "0") == 0) {
        hf_buf_puts(options, " min=0");
        import_is(import, least, IMPORT_IGNORED, "quorum_max 0 requires that no such process runs");
    } else {
        put_count(import, options, least, "min", 1, QUORUM_MAX);
    }
    put_count(import, options, most, "max", 0, QUORUM_MAX);
}

/* "delay" sets both delays, and the last line counts. */
static void put_delay(struct import *import, struct hf_buf *options, struct import_item *block,
                      const char *name, const char *as)
{
    struct import_item *both = import_find(import, block, "delay"), *item = import_find(import, block, name);
    double seconds;

    if (item == NULL || import_each(block, "delay", item) != NULL)
        item = both;
    if (!import_seconds(import, item, &seconds))
        return;
    hf_buf_printf(options, " %s=%.3f", as, seconds);
    while (options->data[options->length - 1] == '0')
        options->data[--options->length] = '\0';
    if (options->data[options->length - 1] == '.')
        options->data[--options->length] = '\0';
    import_is(import, item, IMPORT_DONE, "%s in track_script", item == both ? "both delays" : as);
}

/* Returns the value of args=, or NULL if the kernel's name of the process counts. */
static const char *match_of(struct import *import, struct import_item *block, bool has_arguments)
{
    struct import_item *match = import_find(import, block, "param_match"),
                       *full = import_find(import, block, "full_command");
    const char *how = match == NULL ? NULL : import_item_word(match, 1), *args = NULL;

    if (how != NULL && strcmp(how, "partial") == 0)
        args = "first";
    else if (how != NULL && strcmp(how, "initial") == 0)
        args = "prefix";
    else if (has_arguments || (how != NULL && *how == '\0'))
        args = "exact";
    else if (full != NULL)
        args = "first";
    if (args != NULL) {
        import_is(import, match, IMPORT_DONE, "args=%s in track_script", args);
        import_is(import, full, IMPORT_DONE, "args=%s in track_script", args);
    }
    return args;
}

struct import_entry import_process_entry(struct import *import, struct import_item *block)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct import_item *item = import_each(block, "process", NULL);
    const char *name = item == NULL ? "" : import_item_word(item, 1), *args;

    if (item == NULL || *name == '\0') {
        import_look(import, block, "%s names no process: it is not tracked", import_item_word(block, 1));
        return (struct import_entry){0};
    }
    look_for_keepalived(import, item, name);
    args = match_of(import, block, item->count > 2);
    if (args == NULL && strlen(name) > KERNEL_NAME_MAX)
        import_look(import, item,
                    "the kernel keeps %d characters of a process name, so keepalived never found '%s'; here "
                    "the first %d are compared",
                    KERNEL_NAME_MAX, name, KERNEL_NAME_MAX);
    hf_buf_printf(&text, " process=%s", import_quoted(import, name));
    put_quorum(import, &text, block);
    put_delay(import, &text, block, "terminate_delay", "down_delay");
    put_delay(import, &text, block, "fork_delay", "up_delay");
    if (args != NULL)
        hf_buf_printf(&text, " args=%s", args);
    for (size_t i = 2; i < item->count; i++)
        hf_buf_printf(&text, " %s", import_quoted(import, item->words[i]));
    import_is(import, item, IMPORT_DONE, "process= in track_script");
    return (struct import_entry){"", kept(import, &text)};
}

/* --- files --- */

static void put_initial(struct import *import, struct hf_buf *text, struct import_item *item)
{
    const char *option = "create", *number = "0";

    if (item == NULL)
        return;
    for (size_t i = 1; i < item->count; i++)
        if (strcmp(item->words[i], "overwrite") == 0)
            option = "reset";
        else
            number = item->words[i];
    hf_buf_printf(text, " %s=%s", option, import_quoted(import, number));
    import_is(import, item, IMPORT_DONE, "%s= in track_script", option);
}

struct import_entry import_file_entry(struct import *import, struct import_item *block)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct import_item *item = import_each(block, "file", NULL);
    const char *path = item == NULL ? "" : import_item_word(item, 1);

    if (*path == '\0') {
        import_look(import, block, "%s names no file: it is not tracked", import_item_word(block, 1));
        return (struct import_entry){0};
    }
    hf_buf_printf(&text, " file=%s", import_quoted(import, path));
    put_initial(import, &text, import_find(import, block, "init_file"));
    import_is(import, item, IMPORT_DONE, "file= in track_script");
    return (struct import_entry){"", kept(import, &text)};
}
