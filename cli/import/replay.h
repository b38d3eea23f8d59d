/* replay.h - applies a script's commands in order to an initially empty configuration.
 *
 * This is the part that crm and pcs share. Their own commands are in crmsh.c and pcs*.c. Private to
 * cli/import. */
#ifndef HF_CLI_IMPORT_REPLAY_H
#define HF_CLI_IMPORT_REPLAY_H

#include "cli/crm/edit.h"
#include "cli/import/script.h"
#include "cli/import/work.h"

struct replay {
    struct import *import;
    struct crm_edit edit;
    struct crm_statements waiting; /* containers whose members come later, or are in the cluster */
    const char *level;             /* the crm shell's level; "configure" at the top */
    int loads;                     /* nesting depth of loaded files */
    xmlHashTable *references;      /* a resource's id -> struct replay_reference */
    xmlHashTable *makers;          /* an object's id -> the item of the command that made it */
    bool has_draft; /* a command has written a CIB file, which `pcs cluster cib-push' may name */
    int serial;     /* the last number that made an id unique after many collisions */
    /* The current command. */
    bool conditional;
    struct import_item *item;
    const char *const *words; /* the remaining words, without options; terminated by "" */
    size_t left;
};

struct replay_reference {
    const char *constraint; /* its id */
    const struct replay_reference *next;
};

typedef struct hf_error *replay_function(struct replay *replay, const char *detail);

struct replay_command {
    const char *words;    /* the prefix, such as "resource|stonith enable"; NULL ends a table */
    replay_function *run; /* NULL: it configures nothing, and detail says why */
    const char *detail;
};

#define REPLAY_LOOKS "it is a read-only command"
#define REPLAY_PASSES "it does not change the configuration"
#define REPLAY_SETS_UP "'holdfast setup' creates the cluster"
#define REPLAY_AT_ONCE "the whole script is applied as one change"

/* --- the current command --- */

/* Adds these words as an import item, and makes them the current command. */
void replay_begin(struct replay *replay, const struct script_text *place, const char *const *words,
                  size_t count);
/* Sets the current command's fate, and frees the error. */
void replay_end(struct replay *replay, struct hf_error *error);
/* Returns the error for a command that uses an unresolved variable. */
struct hf_error *replay_unknown(const char *what);
/* Runs the first matching command in the table. */
struct hf_error *replay_run(struct replay *replay, const struct replay_command *table) HF_MUST_CHECK;
/* Removes the options from the words. valued lists those that take a value, such as "-f|--group". */
void replay_drop_options(struct replay *replay, const char *valued);
/* Returns an option's value from the original command, or NULL if the option is absent. */
const char *replay_option(const struct replay *replay, const char *names);

/* Whether word is one of the choices "a|b". Case is ignored, except in options. */
bool replay_is(const char *word, const char *choices);
const char *replay_next(struct replay *replay);
/* Takes the next word if it is one of these. */
bool replay_take(struct replay *replay, const char *choices);
/* Takes the next word if it is NAME=VALUE. */
bool replay_pair(struct replay *replay, const char **name, const char **value);
/* Takes all following NAME=VALUE words. If there are any, appends keyword and the pairs to text. */
void replay_put_pairs(struct replay *replay, const char *keyword, struct hf_buf *text);
/* Quotes a word for use in a statement. */
const char *replay_quote(struct replay *replay, const char *word);

/* --- the configuration --- */

/* Takes ownership of the statement. */
struct hf_error *replay_apply(struct replay *replay, struct crm_statement *statement,
                              enum crm_mode mode) HF_MUST_CHECK;
struct hf_error *replay_state(struct replay *replay, enum crm_mode mode, const char *format, ...)
    HF_PRINTF(3, 4) HF_MUST_CHECK;
/* The object that the next word names. */
struct hf_error *replay_object(struct replay *replay, xmlNode **object) HF_MUST_CHECK;
/* Returns an unused id based on wanted. */
const char *replay_free_id(struct replay *replay, const char *wanted);
/* Call this after adding an element with an id directly to the XML. */
void replay_index(struct replay *replay, xmlNode *element);
/* Stores the following NAME=VALUE words in an attribute set of the object. An empty value removes the
 * attribute. */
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
/* Reads a line of interactive crm shell input. Returns its length, or 0 if it is not a crm line. */
size_t crmsh_line(struct replay *replay, struct script *script, const struct script_text *text);
struct hf_error *pcs_command(struct replay *replay) HF_MUST_CHECK;
replay_function pcs_create, pcs_resource, pcs_manage, pcs_constraint;

#endif
