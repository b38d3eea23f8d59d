/* step_options.h - the parameters prepare_step and announce_step of ocf:holdfast:VIP.  Pure. */
#ifndef HF_PROTO_GUARD_STEP_OPTIONS_H
#define HF_PROTO_GUARD_STEP_OPTIONS_H

#include "proto/guard/hooks_options.h"
#include "proto/guard/step_frames.h"

enum {
    STEP_PREPARE_TIMEOUT_S = 5,
    STEP_ANNOUNCE_TIMEOUT_S = 30,
    STEP_INTERVAL_S = 10,
    STEP_AGENT_PARAMETERS_MAX = 32,
    STEP_VALUE_MAX = 4095,
};

/* One parameter's value: options, and then either COMMAND or ocf:PROVIDER:TYPE NAME=VALUE... */
struct step {
    char user[HOOK_WORD_MAX + 1]; /* "": root */
    uint32_t timeout_ms;
    uint32_t interval_ms; /* announce */
    bool releases;        /* prepare: on-failure=release */
    /* The strings below point into text, so a step must not be copied. */
    const char *command;         /* NULL for an agent */
    const char *provider, *type; /* NULL for a command */
    struct step_parameter {
        const char *name, *value;
    } parameters[STEP_AGENT_PARAMETERS_MAX];
    unsigned parameter_count;
    char text[STEP_VALUE_MAX + 1];
};

/* All that the steps of a VIP depend on.  Zero-initialised is empty. */
struct step_set {
    char *values[STEP_KINDS]; /* NULL: there is no such step */
    char *addresses;          /* the parameter ip, or NULL */
};

/* "prepare_step", "announce_step" */
const char *step_parameter_name(enum step_kind kind);
/* HF_REFUSED, with the parameter's name and what was expected.  The message never quotes the command or an
 * agent's parameters. */
struct hf_error *step_parse(enum step_kind kind, const char *value, struct step *step) HF_MUST_CHECK;
/* The path of the agent, or of a command that begins with an absolute path; otherwise NULL.  The caller frees
 * it. */
char *step_program(const struct step *step);
/* Parses the value, and records what the guard needs to know about it. */
struct hf_error *step_configure(enum step_kind kind, const char *value,
                                struct vip_steps *steps) HF_MUST_CHECK;

/* Adds a NAME=VALUE word.  Returns false if steps do not depend on the word, or if its value is empty or
 * invalid. */
bool step_set_take(struct step_set *set, const char *word);
bool step_set_has_any(const struct step_set *set);
void step_set_clear(struct step_set *set);

#endif
