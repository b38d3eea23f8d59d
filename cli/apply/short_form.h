/* short_form.h - expands the statements vip, haproxy, ipvs, service, gateway and postgres, with the
 * generators of the `configure' commands of the same names. */
#ifndef HF_CLI_APPLY_SHORT_FORM_H
#define HF_CLI_APPLY_SHORT_FORM_H

#include <stdbool.h>

#include "cli/config/balancers.h"
#include "cli/config/gateways.h"
#include "cli/config/services.h"
#include "cli/config/vips.h"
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

/* The ids that are numbered if a form has none. */
enum short_series { SERIES_VIP, SERIES_HAPROXY, SERIES_IPVS, SERIES_COUNT };

/* Returns "vip" for 0, "vip2" for 1, and so on.  The caller frees the result. */
char *short_series_name(enum short_series series, unsigned number);
/* Returns the member that holds the form's id of that series, or NULL. */
char **short_form_id(struct short_form *form, enum short_series series);

/* What the forms of one description share, so that each takes constant time.  Initialise it with zeros. */
struct short_expansion {
    const crm_id_set *reserved; /* new ids avoid these; may be NULL */
    unsigned numbers[SERIES_COUNT];
    struct addresses *addresses; /* NULL until a form needs it */
    xmlHashTable *balancers;     /* likewise */
};

void short_expansion_clear(struct short_expansion *expansion);
/* Adds the form's objects. */
struct hf_error *short_form_expand(struct short_form *form, struct crm_edit *edit,
                                   struct short_expansion *expansion) HF_MUST_CHECK;
/* Returns the HAProxy primitive that a VIP's primitive follows, and the constraint that says so, or NULL. */
const xmlNode *short_form_proxy(const xmlNode *vip, const xmlNode **constraint);

#endif
