/* until.c - see until.h. */
#include "cli/config/until.h"

#include <pwd.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/shell/command.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"

enum { REASON_LENGTH = 200 };

static const struct mode {
    const char *name, *words, *end; /* end: the command that ends it */
} modes[] = {{"standby", "in standby", "online"}, {"maintenance", "in maintenance", "ready"}};

/* --- command-line options --- */

/* --NAME or --NAME=VALUE */
static bool is_option(const char *word, const char *name)
{
    size_t length = strlen(name);

    return strncmp(word, name, length) == 0 && (word[length] == '=' || word[length] == '\0');
}

/* Under sudo, returns the invoking user instead of root. */
static const char *who_asks(void)
{
    const char *before = getenv("SUDO_USER");
    const struct passwd *user = getpwuid(getuid());

    if (getuid() == 0 && before != NULL && *before != '\0')
        return before;
    return user != NULL ? user->pw_name : "?";
}

static struct hf_error *read_time(const char *text, int64_t now, struct until *until)
{
    int64_t ms;
    struct tm parts;
    time_t end;

    if (!parse_duration(text, &ms) || ms < 1000)
        return hf_error_new(HF_USAGE,
                            "invalid time '%s' for --for\n"
                            "hint: use a time such as 30min, 2h or 1d",
                            text);
    end = (time_t)(now + ms / 1000);
    gmtime_r(&end, &parts);
    strftime(until->end, sizeof(until->end), "%Y-%m-%d %H:%M:%SZ", &parts);
    return NULL;
}

static struct hf_error *check_reason(const char *reason)
{
    if (*reason == '\0')
        return hf_error_new(HF_USAGE, "--reason needs a value");
    return strlen(reason) <= REASON_LENGTH
               ? NULL
               : hf_error_new(HF_USAGE, "--reason is too long (%zu bytes; the limit is %d)", strlen(reason),
                              REASON_LENGTH);
}

struct hf_error *until_take(int *argc, char **argv, int64_t now, struct until *until)
{
    const char *reason = NULL;
    struct hf_error *error = NULL;
    int kept = 0;

    *until = (struct until){0};
    for (int i = 0; i < *argc && error == NULL; i++) {
        char *word = argv[i];
        bool is_time = is_option(word, "--for");
        const char *value = strchr(word, '=');

        if (!is_time && !is_option(word, "--reason")) {
            argv[kept++] = word;
            continue;
        }
        value = value != NULL ? value + 1 : i + 1 < *argc ? argv[++i] : "";
        error = is_time ? read_time(value, now, until) : check_reason(reason = value);
    }
    if (error != NULL)
        return error;
    *argc = kept;
    argv[kept] = NULL;
    if (reason != NULL || until->end[0] != '\0')
        until->note =
            hf_asprintf("%s%s%s", who_asks(), reason != NULL ? ": " : "", reason != NULL ? reason : "");
    return NULL;
}

void until_clear(struct until *until)
{
    free(until->note);
    *until = (struct until){0};
}

/* --- in the configuration --- */

static const xmlNode *nodes_of(const xmlNode *configuration)
{
    return hf_xml_child(configuration, "nodes");
}

void until_note(struct crm_edit *edit, const char *node, const char *subject, const char *note)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_NOTE "%s", subject);

    HF_XML_EACH (each, nodes_of(edit->configuration), "node") {
        bool meant = note != NULL && strcmp(hf_xml_get_or(each, "uname", ""), node) == 0;

        crm_edit_set_attribute(edit, each, "instance_attributes", name, meant ? note : NULL);
    }
}

/* Adds an attribute set that applies until the end time. */
static void add_set(xmlNode *node, const char *id, const char *mode, const char *end)
{
    xmlNode *set = hf_xml_add(node, "instance_attributes"), *rule, *date;

    hf_xml_set(set, "id", id);
    rule = hf_xml_add(set, "rule");
    hf_xml_setf(rule, "id", "%s-rule", id);
    hf_xml_set(rule, "score", "INFINITY");
    date = hf_xml_add(rule, "date_expression");
    hf_xml_setf(date, "id", "%s-end", id);
    hf_xml_set(date, "operation", "lt");
    hf_xml_set(date, "end", end);
    cib_pair_add(set, mode, "on");
}

struct hf_error *until_set_mode(struct crm_edit *edit, const char *node, const char *mode,
                                const struct until *until)
{
    HF_CLEANUP(hf_freep) char *id = until_set_id(node, mode), *subject = hf_asprintf("%s-%s", mode, node);
    xmlNode *element = cib_node(edit->configuration, node), *old;

    if (element == NULL)
        return hf_error_new(HF_REFUSED, "node '%s' does not exist", node);
    old = hf_xml_child_by_id(element, "instance_attributes", id);
    if (old != NULL)
        hf_xml_remove(old);
    crm_edit_set_attribute(edit, element, "instance_attributes", mode,
                           until != NULL && until->end[0] == '\0' ? "on" : NULL);
    until_note(edit, node, subject, until != NULL ? until->note : NULL);
    if (until != NULL && until->end[0] != '\0')
        add_set(element, id, mode, until->end);
    return NULL;
}

/* --- the status section --- */

static void write_mode(struct hf_writer *writer, const xmlNode *node, const struct mode *mode,
                       const char *words, bool *headed)
{
    const char *name = hf_xml_get_or(node, "uname", "");

    if (!*headed)
        hf_write_line(writer, "\nNodes in Standby or Maintenance:");
    *headed = true;
    hf_write_object(writer, NULL);
    hf_write_string(writer, "node", NULL, name);
    hf_write_string(writer, "mode", NULL, mode->name);
    hf_write_string(writer, "says", NULL, words);
    hf_write_end(writer);
    hf_write_line(writer, "  * %s is %s %s", name, mode->words, words);
    hf_write_line(writer, "    hint: holdfast node %s %s", mode->end, name);
}

void until_write(struct hf_writer *writer, const xmlDoc *cib, int64_t now)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");
    bool headed = false;

    hf_write_list(writer, "aside");
    HF_XML_EACH (node, nodes_of(configuration), "node") {
        for (size_t i = 0; i < HF_ARRAY_LENGTH(modes); i++) {
            HF_CLEANUP(hf_freep) char *words = until_words(cib, node, modes[i].name, now);

            if (words != NULL)
                write_mode(writer, node, &modes[i], words, &headed);
        }
    }
    hf_write_end(writer);
}
