/* short_form.h - expands the statements vip, haproxy, ipvs, service, gateway and postgres, with the
 * generators of the `configure' commands of the same names. */
#ifndef HF_CLI_APPLY_SHORT_FORM_H
#define HF_CLI_APPLY_SHORT_FORM_H

#include <stdbool.h>

#include "cli/config/balancers.h"
#include "cli/config/gateways.h"
#include "cli/config/services.h"
#include "cli/crm/edit.h"
#include "cli/postgres/form.h"

enum short_kind {
    SHORT_NONE,
    SHORT_VIP,
    SHORT_HAPROXY,
    SHORT_IPVS,
    SHORT_SERVICE,
    SHORT_GATEWAY,
    SHORT_POSTGRES
};

struct short_form {
    enum short_kind kind;
    char **words; /* the arguments */
    int count;
    char *id, *proxy; /* the ids of the main resource and of HAProxy; NULL until they are chosen */
    struct balancer balancer;
    struct unit_service service;
    struct gateway gateway;
    struct postgres_form postgres;
};

/* Sets kind to SHORT_NONE if the words are another statement.  The caller clears the form, even after an
 * error. */
struct hf_error *short_form_read(struct short_form *form, const struct crm_words *words) HF_MUST_CHECK;
void short_form_clear(struct short_form *form);
/* Takes the ids that the form's address has in the <configuration> `current', unless they are reserved, and
 * reserves them.  Adding, removing or reordering lines therefore does not rename the other resources. */
void short_form_adopt_ids(struct short_form *form, const xmlNode *current, crm_id_set *reserved);
/* Adds the form's objects.  New ids avoid those in reserved, which may be NULL. */
struct hf_error *short_form_expand(struct short_form *form, struct crm_edit *edit,
                                   const crm_id_set *reserved) HF_MUST_CHECK;
/* Returns the HAProxy primitive that a VIP's primitive follows, and the constraint that says so, or NULL. */
const xmlNode *short_form_proxy(const xmlNode *vip, const xmlNode **constraint);

#endif
