/* replay.h - a configuration that begins empty, and that a script's commands change one after the other.
 *
 * What crm and pcs do alike is here; crmsh.c and pcs*.c have their own commands.  Private to cli/import. */
#ifndef HF_CLI_IMPORT_REPLAY_H
#define HF_CLI_IMPORT_REPLAY_H

#include "cli/crm/edit.h"
#include "cli/import/script.h"
#include "cli/import/work.h"

struct replay {
    struct import *import;
    struct crm_edit edit;
    struct crm_statements waiting; /* containers whose members come later, or are in the cluster */
    const char *level;             /* of the crm shell: "resource" ...; at its top "configure" */
    int loads;                     /* files within each other */
    xmlHashTable *references;      /* a resource's id -> struct replay_reference */
    xmlHashTable *makers;          /* an object's id -> the item of the command that made it */
    bool has_draft; /* a command has written a CIB file, which `pcs cluster cib-push' may name */
    int serial;     /* the last number that made an id unique after many collisions */
    /* The command at hand. */
    bool conditional;
    struct import_item *item;
    const char *const *words; /* those that are left, without options; "" behind the last */
    size_t left;
};

struct replay_reference {
    const char *constraint; /* its id */
    const struct replay_reference *next;
};

typedef struct hf_error *replay_function(struct replay *replay, const char *detail);

struct replay_command {
    const char *words;    /* that it begins with: "resource|stonith enable"; NULL ends a table */
    replay_function *run; /* NULL: it configures nothing, and detail says why */
    const char *detail;
};

#define REPLAY_LOOKS "it only looks"
#define REPLAY_PASSES "it changes no configuration"
#define REPLAY_SETS_UP "'holdfast setup' makes the cluster"
#define REPLAY_AT_ONCE "all of the script is one change"

/* --- the command at hand --- */

/* Makes these words an item of the import, and the command at hand. */
void replay_begin(struct replay *replay, const struct script_text *place, const char *const *words,
                  size_t count);
/* Gives it its fate; the error is used up. */
void replay_end(struct replay *replay, struct hf_error *error);
/* Why a command with a variable that has no value is left out. */
struct hf_error *replay_unknown(const char *what);
/* Runs the first of the table that fits. */
struct hf_error *replay_run(struct replay *replay, const struct replay_command *table) HF_MUST_CHECK;
/* Takes the options out of the words; valued: those that have a value behind them, "-f|--group". */
void replay_drop_options(struct replay *replay, const char *valued);
/* The value of an option of the command as it was written, or NULL if it has not that option. */
const char *replay_option(const struct replay *replay, const char *names);

/* Whether it is one of "a|b", in any case. */
bool replay_is(const char *word, const char *choices);
const char *replay_next(struct replay *replay);
/* Takes the next word if it is one of these. */
bool replay_take(struct replay *replay, const char *choices);
/* Takes the next word if it is NAME=VALUE. */
bool replay_pair(struct replay *replay, const char **name, const char **value);
/* Takes all such words, and adds them to a statement behind keyword, if there are any. */
void replay_put_pairs(struct replay *replay, const char *keyword, struct hf_buf *text);
/* A word as a statement has to have it. */
const char *replay_quote(struct replay *replay, const char *word);

/* --- the configuration --- */

/* The statement is used up. */
struct hf_error *replay_apply(struct replay *replay, struct crm_statement *statement,
                              enum crm_mode mode) HF_MUST_CHECK;
struct hf_error *replay_state(struct replay *replay, enum crm_mode mode, const char *format, ...)
    HF_PRINTF(3, 4) HF_MUST_CHECK;
/* The object that the next word names. */
struct hf_error *replay_object(struct replay *replay, xmlNode **object) HF_MUST_CHECK;
/* An id like this one that nothing has. */
const char *replay_free_id(struct replay *replay, const char *wanted);
/* After an element with an id was added by hand. */
void replay_index(struct replay *replay, xmlNode *element);
/* Takes all NAME=VALUE into a set of an object; an empty value removes. */
void replay_set_pairs(struct replay *replay, xmlNode *object, const char *set);

void replay_note_references(struct replay *replay, const xmlNode *constraint);
/* The constraints that have named this resource.  Some of them may be gone. */
const struct replay_reference *replay_references(const struct replay *replay, const char *resource);
/* Makes all constraints on one resource name another. */
void replay_move_constraints(struct replay *replay, const char *from, const char *to);

replay_function replay_delete; /* ID... */
replay_function replay_mark;   /* ID...: they get the meta attribute NAME=VALUE of detail */
replay_function replay_move;   /* ID NODE; detail: "prefer" or "ban" */
replay_function replay_clear;  /* ID */

/* --- the programs --- */

void crmsh_command(struct replay *replay, struct script *script, const struct script_command *command);
/* A line as it is typed into the crm shell: how many bytes it has, 0 if it is none. */
size_t crmsh_line(struct replay *replay, struct script *script, const struct script_text *text);
struct hf_error *pcs_command(struct replay *replay) HF_MUST_CHECK;
replay_function pcs_create, pcs_resource, pcs_manage, pcs_constraint;

#endif
