/* work.h - helpers that the translators share for finding items, setting their fate and writing statements.
 * Private to cli/import. */
#ifndef HF_CLI_IMPORT_WORK_H
#define HF_CLI_IMPORT_WORK_H

#include <libxml/hash.h>

#include "cli/import/import.h"
#include "cli/import/index.h"
#include "cli/import/words.h"

struct import {
    struct hf_arena *arena;
    const struct import_input *input;
    struct import_item *root, *peer; /* peer: NULL without the other file */
    struct import_doubt *doubts;
    size_t n_doubts, capacity;
    xmlHashTable *ids;             /* maps each used id to its last numeric suffix */
    xmlHashTable *uncreated;       /* for virtual.c: the addresses of the services */
    struct import_doubt *programs; /* those that this machine lacks; the text is the name */
    size_t n_programs, programs_capacity;
    unsigned unordered_rules[2];                  /* routing rules without a priority so far: IPv4, IPv6 */
    struct hf_buf resources, constraints, others; /* statements */
    bool runs_scripts;                            /* import_script_user() has been called */
    const char *script_user; /* the default user for commands, or NULL if not known yet */
};

struct import *import_begin(const struct import_input *input);
/* Joins the statements, and gives a fate to every item that has none. */
struct import *import_end(struct import *work);

/* --- finding --- */

/* Returns the last item with this name under parent, or NULL. Earlier ones are marked as overridden. */
struct import_item *import_find(struct import *import, struct import_item *parent, const char *name);
/* Iterates over the items with this name under parent. Start with before = NULL. */
struct import_item *import_each(const struct import_item *parent, const char *name,
                                const struct import_item *before);
/* Returns the block with the same keyword and first two arguments in the peer's file, or NULL. */
struct import_item *import_twin(const struct import *import, const struct import_item *item);
/* Parses the item's value as a number from least to most. Returns false if item is NULL or the value is
 * invalid. An invalid value is reported. */
bool import_number(struct import *import, struct import_item *item, long least, long most, long *number);
/* Parses seconds, with an optional fraction. */
bool import_seconds(struct import *import, struct import_item *item, double *seconds);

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
/* Records a program that the item runs, if this machine does not have it. */
void import_note_program(struct import *import, const struct import_item *item, const char *program);
/* Whether /etc/passwd of this machine has the user. */
bool import_has_account(struct import *import, const char *name);
/* The word in single quotes, if sh needs them. */
const char *import_quoted(struct import *import, const char *word);

/* --- fate --- */

void import_is(struct import *import, struct import_item *item, enum import_fate fate, const char *format,
               ...) HF_PRINTF(4, 5);
/* Adds a warning about the item for the user to review. */
void import_look(struct import *import, const struct import_item *item, const char *format, ...)
    HF_PRINTF(3, 4);
/* Creates a child item from count words, starting at index `from', so that they can have a separate fate. */
struct import_item *import_part(struct import *import, struct import_item *item, size_t from, size_t count);
/* Sets the fate of all descendants that have none. */
void import_all_is(struct import_item *item, enum import_fate fate, const char *note);

/* --- writing --- */

/* Writes an ocf:holdfast:VIP primitive and its clone. parameters and the clone's meta are sequences of "
 * NAME=VALUE". interval is the monitor interval in seconds. */
void import_write_vip(struct import *import, const char *id, const char *parameters, long interval,
                      const char *meta);

/* Adds a value to a parameter of ocf:holdfast:VIP. If the guard would reject it, records the reason on the
 * item instead. ip is the VIP's addresses, or NULL if they do not matter. */
bool import_vip_add(struct import *import, struct import_item *item, const char *ip, const char *name,
                    struct hf_buf *values, const char *value);

/* Reduces a name to letters, digits, '.', '_' and '-'. */
const char *import_name(struct import *import, const char *name);
/* Derives an id from name that is unique in this import. */
const char *import_id(struct import *import, const char *name);
/* Appends " NAME=VALUE", unless the value is empty. */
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
/* Adds the interfaces of the instance's routes and rules to track_interface, because keepalived tracks
 * them. */
void import_route_interfaces(struct import *import, struct import_item *instance, struct hf_buf *names);
/* Indexes the instances' addresses.  Afterwards, the second function returns the first instance that has an
 * address, however it is written, or NULL. */
void import_list_addresses(struct import *import);
struct import_item *import_instance_with(const struct import *import, const char *address);

#endif
