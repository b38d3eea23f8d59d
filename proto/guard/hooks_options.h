/* hooks_options.h - the hooks among the parameters of ocf:holdfast:VIP.  Pure. */
#ifndef HF_PROTO_GUARD_HOOKS_OPTIONS_H
#define HF_PROTO_GUARD_HOOKS_OPTIONS_H

#include "proto/guard/vip.h"

/* The directory has a file ID.hooks for each running VIP with hooks or steps. */
#define HOOKS_DIRECTORY HF_RUNDIR "-hooks"
#define HOOKS_SOCKET HOOKS_DIRECTORY "/hookd.sock"

/* A state as hooks know it.  HOOK_NONE is the state before the first transition; as an index it stands for
 * the hook of every transition, `notify'. */
enum hook_state { HOOK_NONE, HOOK_BACKUP, HOOK_MASTER, HOOK_FAULT, HOOK_STOP, HOOK_STATES };
enum hook_scope { HOOK_INSTANCE, HOOK_GROUP, HOOK_SCOPES };

enum { HOOK_WORD_MAX = 127, HOOK_TIMEOUT_S = 60 };

/* One parameter's value: [user=USER[:GROUP]] [timeout=SECONDS] [name=NAME] [priority=N] COMMAND */
struct hook {
    char user[HOOK_WORD_MAX + 1]; /* "": root */
    char name[HOOK_WORD_MAX + 1]; /* "": the resource's id, or the name of its sync group */
    uint32_t timeout_ms;
    unsigned priority;   /* 0: the VIP's */
    const char *command; /* borrowed from the value */
};

/* All that the hooks of a VIP depend on. */
struct hook_set {
    char *values[HOOK_SCOPES][HOOK_STATES]; /* NULL: there is no such hook */
    char group[GUARD_NAME_MAX + 1];         /* sync_group; "" for none */
    unsigned priority;
    bool tracks; /* scripts or attributes, whose states the guard learns only after the start */
};

/* "notify_master", "group_notify" */
const char *hook_parameter(enum hook_scope scope, enum hook_state state);
/* "MASTER"; "NONE" */
const char *hook_state_name(enum hook_state state);
/* "INSTANCE", "GROUP" */
const char *hook_scope_name(enum hook_scope scope);

/* The text after NAME=, or NULL if the word has another name. */
const char *hook_word_value(const char *word, const char *name);
/* Whether the value has the form USER or USER:GROUP. */
bool hook_user_ok(const char *value);

/* HF_REFUSED, with the parameter's name and what was expected. */
struct hf_error *hook_parse(const char *parameter, const char *value, struct hook *hook) HF_MUST_CHECK;

/* Adds a NAME=VALUE word to a zero-initialised set.  Returns false if hooks do not depend on the word, or if
 * its value is empty or invalid. */
bool hook_set_take(struct hook_set *set, const char *word);
bool hook_set_has(const struct hook_set *set, enum hook_scope scope);
void hook_set_clear(struct hook_set *set);

#endif
