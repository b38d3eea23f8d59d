/* message.h - encodes and decodes the generic netlink messages of IPVS, as defined in <linux/ip_vs.h>.
 *
 * Pure.  request_queue.h decides when to send them. */
#ifndef HF_CHECKD_KERNEL_MESSAGE_H
#define HF_CHECKD_KERNEL_MESSAGE_H

#include <linux/netlink.h>

#include "daemon/checkd/kernel/table.h"
#include "lib/buf.h"

/* These functions append a message to out.  The kernel's answers carry the same sequence number.  family is
 * the generic netlink family id of IPVS. */
void message_change(struct hf_buf *out, uint16_t family, uint32_t sequence, enum table_change change,
                    const struct table_service *service, const struct table_server *server);
/* Asks for all services, or for the servers of one. */
void message_ask(struct hf_buf *out, uint16_t family, uint32_t sequence, const struct table_service *of);

/* One of the kernel's two connection synchronization daemons. */
struct sync_daemon {
    uint32_t state; /* IP_VS_STATE_MASTER sends, IP_VS_STATE_BACKUP receives */
    uint32_t id;    /* 1 to 255; shared by directors that synchronize with each other */
    char interface[INTERFACE_TEXT];
};

/* Starts or stops a daemon.  Stopping needs only its state. */
void message_daemon(struct hf_buf *out, uint16_t family, uint32_t sequence, bool start,
                    const struct sync_daemon *daemon);
void message_ask_daemons(struct hf_buf *out, uint16_t family, uint32_t sequence);
/* A value of 0 leaves that timeout unchanged. */
void message_timeouts(struct hf_buf *out, uint16_t family, uint32_t sequence,
                      const struct timeouts *timeouts);
void message_ask_timeouts(struct hf_buf *out, uint16_t family, uint32_t sequence);

/* These functions return false if the message is of another kind. */
bool message_take_daemon(const struct nlmsghdr *message, struct sync_daemon *daemon);
bool message_take_timeouts(const struct nlmsghdr *message, struct timeouts *timeouts);
/* Adds the service in a message to table and returns it.  Returns NULL if the message has no service. */
struct table_service *message_take_service(const struct nlmsghdr *message, struct table *table);
/* The same for a server. */
struct table_server *message_take_server(const struct nlmsghdr *message, struct table_service *service);

#endif
