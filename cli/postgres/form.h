/* form.h - the statement `postgres ADDRESS [NAME=VALUE...]': a database's clone, its VIP, and the constraint
 * between them. */
#ifndef HF_CLI_POSTGRES_FORM_H
#define HF_CLI_POSTGRES_FORM_H

#include "cli/crm/edit.h"
#include "lib/buf.h"

/* The words are borrowed. */
struct postgres_form {
    char *const *words;
    int count;
    const char *id;
    bool gate_by_default;
};

struct hf_error *postgres_form_read(struct postgres_form *form, int count, char *const *words) HF_MUST_CHECK;
/* Creates or updates the objects.  The database's place is that of the existing resource, or else of this
 * machine's database. */
struct hf_error *postgres_form_edit(struct crm_edit *edit, const struct postgres_form *form) HF_MUST_CHECK;
/* Prints the statement that may stand for a primitive, and removes its objects.  Returns false if there is
 * none. */
bool postgres_form_propose(struct crm_edit *edit, xmlNode *primitive, struct hf_buf *line);

#endif
