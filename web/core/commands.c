/* commands.c - see commands.h.  web/static/openapi.json describes each. */
#include "web/core/commands.h"

#include <ctype.h>
#include <string.h>

#include "lib/buf.h"

enum { VALUE_MOST = 255 };

#define DRAINS "The server gets no new clients from any node. Existing connections are kept."
#define READIES "The server gets clients again if it passes its health check."

static const struct web_command commands[] = {
    {"status", "status", WEB_MACHINE, NULL},
    {"metrics", "metrics", WEB_MACHINE | WEB_TEXT, NULL},
    {"explain", "explain $resource", WEB_MACHINE, NULL},
    {"simulate", "simulate -L -S --node-fail $node-fail?", 0, NULL},
    {"cluster/status", "cluster status", 0, NULL},
    {"cluster/health", "cluster health", WEB_MACHINE, NULL},
    {"resource/locate", "resource locate $resource", 0, NULL},
    {"fence/history", "fence history", 0, NULL},
    {"history/story", "history story", 0, NULL},
    {"ipvs/status", "ipvs status", 0, NULL},
    {"haproxy/status", "haproxy status", WEB_MACHINE, NULL},
    {"node/standby", "node standby $node --for $for?", WEB_SIMULATE, "All resources move off the node."},
    {"node/online", "node online $node", WEB_SIMULATE, "The node may run resources again."},
    {"node/maintenance", "node maintenance $node --for $for?", WEB_SIMULATE,
     "The node's resources keep running, but are not monitored, restarted or moved."},
    {"node/ready", "node ready $node", WEB_SIMULATE, "The node's resources are monitored and managed again."},
    {"resource/move", "resource move $resource $node --for $for?", WEB_SIMULATE,
     "The resource moves to the node. The move is undone if it fails to start there."},
    {"resource/clear", "resource clear $resource", WEB_SIMULATE,
     "The resource's moves and bans are removed."},
    {"resource/cleanup", "resource cleanup $resource", 0,
     "The resource's failures are cleared. It is checked again, and started where it should run."},
    {"ipvs/drain", "ipvs drain $resource $server --for $for?", 0, DRAINS},
    {"ipvs/ready", "ipvs ready $resource $server", 0, READIES},
    {"haproxy/drain", "haproxy drain $server $resource", 0, DRAINS},
    {"haproxy/ready", "haproxy ready $server $resource", 0, READIES},
};

const struct web_command *web_command_find(const char *path)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++)
        if (strcmp(commands[i].path, path) == 0)
            return &commands[i];
    return NULL;
}

static bool command_is_plain(const char *value)
{
    for (const unsigned char *c = (const unsigned char *)value; *c != '\0'; c++)
        if (*c < 0x80 && !isalnum(*c) && strchr("_.:-/@[]", *c) == NULL)
            return false;
    return *value != '\0' && *value != '-' && strlen(value) <= VALUE_MOST;
}

/* word is "name" or "name?". The parameter is removed from the object `left'. */
static struct hf_error *command_add_parameter(const char *word, json_t *left, json_t *words)
{
    HF_CLEANUP(hf_freep) char *name = hf_strndup(word, strcspn(word, "?"));
    json_t *value = json_object_get(left, name);

    if (value == NULL && strchr(word, '?') != NULL) {
        json_array_remove(words, json_array_size(words) - 1);
        return NULL;
    }
    if (value == NULL)
        return hf_error_new(HF_USAGE, "the parameter '%s' is missing", name);
    if (!command_is_plain(js_text(left, name)))
        return hf_error_new(
            HF_USAGE, "parameter '%s' must be a name, an address or a time, as a string of at most %d bytes",
            name, VALUE_MOST);
    json_array_append(words, value);
    json_object_del(left, name);
    return NULL;
}

struct hf_error *web_command_words(const struct web_command *command, json_t *parameters, json_t **words)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_strdup(command->words);
    json_auto_t *left = json_copy(parameters);
    struct hf_error *error = NULL;
    char *rest = pattern, *word;

    *words = json_array();
    while (error == NULL && (word = strsep(&rest, " ")) != NULL) {
        if (*word == '$')
            error = command_add_parameter(word + 1, left, *words);
        else
            json_array_append_new(*words, json_string(word));
    }
    if (error == NULL && json_object_size(left) > 0)
        error = hf_error_new(HF_USAGE, "%s has no parameter '%.60s'", command->path,
                             json_object_iter_key(json_object_iter(left)));
    return error;
}

char *web_command_line(const json_t *words)
{
    struct hf_buf line = {0};

    hf_buf_puts(&line, "holdfast");
    JS_EACH (word, words)
        hf_buf_printf(&line, " %s", json_string_value(word));
    return hf_buf_take(&line);
}
