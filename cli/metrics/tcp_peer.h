/* tcp_peer.h - the user at the other end of a TCP connection within this machine. */
#ifndef HF_CLI_METRICS_TCP_PEER_H
#define HF_CLI_METRICS_TCP_PEER_H

/* Returns the name, or else the number, of the user who owns the other end of a connected IPv4 socket.  The
 * caller frees it.  NULL if no process in this network namespace holds that end. */
char *tcp_peer_user(int fd);

#endif
