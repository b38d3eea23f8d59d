/* service.h - a virtual_server while it is translated.  Private to services.c, service_addresses.c, servers.c
 * and checks.c. */
#ifndef HF_CLI_IMPORT_SERVICE_H
#define HF_CLI_IMPORT_SERVICE_H

#include "cli/import/work.h"

/* What clients connect to.  Each entrance becomes one resource. */
struct import_entrance {
    const char *name;    /* the id is made from it */
    const char *reached; /* the parameter `service' */
    struct import_entrance *next;
};

struct import_service {
    struct import *import;
    struct import_item *item;
    const char *id;
    const char *address, *port; /* "" for a mark or a group */
    const char *protocol;       /* "", "/udp" or "/sctp" */
    const char *method;
    bool all_ports;     /* it, or a member of its group, has no port */
    bool with_commands; /* false for all but the first resource of a group, so that each command runs once */
    struct import_entrance *entrances;
    struct import_item **servers;
    size_t count, capacity;
    struct import_setting *settings; /* results of import_service_find() */
};

/* The parameters of the resource, as text in the arena. */
enum import_parameter {
    IMPORT_SCHEDULER,
    IMPORT_METHOD,
    IMPORT_OPTIONS,
    IMPORT_SERVERS,
    IMPORT_CHECK,
    IMPORT_SORRY,
    IMPORT_PARAMETERS
};

/* --- service.c --- */

/* import_find() in a virtual_server block.  It remembers the answer, because every server asks. */
struct import_item *import_service_find(struct import_service *service, struct import_item *block,
                                        const char *name);
/* A word of a real server, or else of its virtual_server. */
struct import_item *import_server_find(struct import_service *service, struct import_item *server,
                                       const char *name);
/* The forwarding method that lvs_method, lb_kind or sorry_server_lvs_method names; "" for NULL. */
const char *import_method(struct import *import, struct import_item *item);
/* The same for the lvs_method or lb_kind of a block. */
const char *import_method_of(struct import *import, struct import_item *block);

bool import_is_address(const char *text);
/* "" and "0" stand for all ports. */
bool import_is_port(const char *text);
const char *import_endpoint(struct import *import, const char *address, const char *port);

/* These append to a statement, after a blank and in quotes where that is necessary. */
void import_put_word(struct hf_buf *text, const char *word);
void import_put_pair(struct hf_buf *text, const char *name, const char *value);
/* The command of the block's item NAME as the option OPTION, with its user. */
void import_put_command(struct import_service *service, struct hf_buf *text, struct import_item *block,
                        const char *name, const char *option);

/* --- service_addresses.c --- */

/* The protocol of a virtual_server, as in struct import_service. */
const char *import_protocol(struct import *import, struct import_item *item);
/* Sets the address, the port and the entrances, which depend on the servers.  False if there is no entrance.
 */
bool import_find_entrances(struct import_service *service);

/* --- servers.c --- */

/* Collects the servers of the block, and of later blocks for the same service. */
void import_collect_servers(struct import_service *service);
/* Sets IMPORT_SERVERS, IMPORT_CHECK and IMPORT_SORRY, and appends the servers as a statement has them. */
void import_write_servers(struct import_service *service, const char *values[IMPORT_PARAMETERS],
                          struct hf_buf *statement);

/* --- checks.c --- */

/* Appends the check of a real server; nothing if it has none. */
void import_check(struct import_service *service, struct import_item *server, struct hf_buf *check);

#endif
