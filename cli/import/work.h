/* work.h - what the translators of this folder have in common: finding items, giving them their fate, and
 * writing statements.  Private to cli/import. */
#ifndef HF_CLI_IMPORT_WORK_H
#define HF_CLI_IMPORT_WORK_H

#include <libxml/hash.h>

#include "cli/import/import.h"
#include "cli/import/words.h"

struct import {
    struct hf_arena *arena;
    const struct import_input *input;
    struct import_item *root, *peer; /* peer: NULL without the other file */
    struct import_doubt *doubts;
    size_t n_doubts, capacity;
    xmlHashTable *ids; /* those that are taken -> the last number that was appended to make another */
    unsigned unordered_rules[2];                  /* routing rules without a priority so far: IPv4, IPv6 */
    struct import_balanced *balanced;             /* the latest first */
    struct hf_buf resources, constraints, others; /* statements */
    bool runs_scripts;                            /* import_script_user() has been called */
    const char *script_user;                      /* of commands that name none; NULL: not known yet */
};

/* An address that has to leave a node whose servers are down. */
struct import_balanced {
    const char *address, *attribute; /* attribute: of a node, 1 while enough servers are up */
    struct import_balanced *next;
};

struct import *import_begin(const struct import_input *input);
/* Puts the statements together, and gives each item a fate that has none. */
struct import *import_end(struct import *work);

/* --- finding --- */

/* The last item of this name under parent, which counts; earlier ones are told so. NULL: there is none. */
struct import_item *import_find(struct import *import, struct import_item *parent, const char *name);
/* Each item of this name under parent, one after the other: begin with NULL. */
struct import_item *import_each(const struct import_item *parent, const char *name,
                                const struct import_item *before);
/* The block of the same name and first word in the other machine's file, or NULL. */
struct import_item *import_twin(const struct import *import, const struct import_item *item);
/* A number behind an item's name, from least to most.  Otherwise false, and it is told (item NULL: just
 * false). */
bool import_number(struct import *import, struct import_item *item, long least, long most, long *number);
/* Seconds, with a fraction or without. */
bool import_seconds(struct import *import, struct import_item *item, double *seconds);

/* The command behind an item's name, quoted or not; "" for NULL. */
const char *import_command(const struct import_item *item);

/* Whether a switch is there, and not followed by off, false or no. */
bool import_is_on(const struct import_item *item);
/* The last item of this name in any global_defs, or NULL. */
struct import_item *import_global(struct import *import, const char *name);

/* --- commands (programs.c) --- */

/* The command after an item's keyword, quoted so that sh gets the words that keepalived would execute.  "" if
 * there is none, or item is NULL. */
const char *import_script_line(struct import *import, struct import_item *item);
/* "USER" or "USER:GROUP" from the item's words from number at on.  If there are none, or item is NULL, it is
 * keepalived's default: script_user, else keepalived_script if this machine has that account, else root. */
const char *import_script_user(struct import *import, const struct import_item *item, size_t at);
/* Whether /etc/passwd of this machine has the user. */
bool import_has_account(struct import *import, const char *name);
/* The word in single quotes, if sh needs them. */
const char *import_quoted(struct import *import, const char *word);

/* --- fate --- */

void import_is(struct import *import, struct import_item *item, enum import_fate fate, const char *format,
               ...) HF_PRINTF(4, 5);
/* Somebody has to look at it. */
void import_look(struct import *import, const struct import_item *item, const char *format, ...)
    HF_PRINTF(3, 4);
/* Makes count words of an item, from number from on, an item of their own under it, for a fate of their own.
 */
struct import_item *import_part(struct import *import, struct import_item *item, size_t from, size_t count);
/* Gives all under an item that have none this fate. */
void import_all_is(struct import_item *item, enum import_fate fate, const char *note);

/* --- writing --- */

/* A primitive of ocf:holdfast:VIP and its clone.  parameters: " NAME=VALUE" each; interval: seconds between
 * two monitors; meta: of the clone, " NAME=VALUE" each. */
void import_write_vip(struct import *import, const char *id, const char *parameters, long interval,
                      const char *meta);

/* Adds an item's value to a parameter of ocf:holdfast:VIP, unless the guard would refuse that: then the item
 * is told why.  ip: the VIP's addresses, or NULL where they do not matter. */
bool import_vip_add(struct import *import, struct import_item *item, const char *ip, const char *name,
                    struct hf_buf *values, const char *value);

/* A name in letters, digits and . _ - alone. */
const char *import_name(struct import *import, const char *name);
/* An id made of a name, which nothing else here has. */
const char *import_id(struct import *import, const char *name);
/* " NAME=VALUE", nothing for an empty value. */
void import_pair(struct hf_buf *text, const char *name, const char *value);

/* --- the translators --- */

void import_services(struct import *import);  /* virtual_server */
void import_addresses(struct import *import); /* vrrp_instance, vrrp_sync_group; after the services */
void import_machine(struct import *import);   /* mails, static routes */

/* Appends the parameters virtual_routes and virtual_rules of an instance. */
void import_routes(struct import *import, struct import_item *instance, struct hf_buf *parameters);
/* Appends track_attribute for the services that these instances have to follow. */
void import_track_services(struct import *import, struct import_item *const *instances, size_t count,
                           struct hf_buf *parameters);
/* Adds the interfaces that they name to the value of track_interface, because keepalived tracks those. */
void import_route_interfaces(struct import *import, struct import_item *instance, struct hf_buf *names);
/* Whether an instance has this address, however it is written. */
bool import_has_address(const struct import_item *instance, const char *address);

#endif
