/* via_service.h - checks that reach a server as its clients do, through the virtual service.
 *
 * With direct routing, a server that lacks the VIP still answers at its own address, although it serves no
 * clients.  To detect this, the check connects to the VIP with a firewall mark.  The kernel has a separate
 * service for that mark, with only this server.  The source is this machine's own address, because the
 * server's replies to the VIP would not arrive.
 *
 * Pure. */
#ifndef HF_CHECKD_CHECK_VIA_SERVICE_H
#define HF_CHECKD_CHECK_VIA_SERVICE_H

#include "daemon/checkd/kernel/table.h"

/* The range of marks for helper services.  It does not overlap with the marks of groups (address_group.c). */
#define VIA_SERVICE_MARK_FIRST 0x20000000U
#define VIA_SERVICE_MARK_LAST 0x3fffffffU

/* The helper service to one server of one service, for schedule_hold_through(). */
struct via_service {
    uint32_t mark;          /* 0: there is none */
    struct endpoint to;     /* the service */
    struct endpoint server; /* the server to check */
};

/* Returns the server's helper service.  Its mark is 0 unless the check goes through the service. */
struct via_service via_service_of(const struct service *service, const struct real_server *server);
/* Fills wanted with the helper service.  wanted must be empty, and belongs to the caller. */
void via_service_plan(const struct service *service, const struct real_server *server,
                      struct table_service *wanted);
/* Whether key belongs to a helper service of this service. */
bool via_service_is_of(const struct service *service, const struct service_key *key);

#endif
