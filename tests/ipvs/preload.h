/* preload.h - what preload.c needs from the code that plays the kernel's IPVS. */
#ifndef HF_TESTS_IPVS_PRELOAD_H
#define HF_TESTS_IPVS_PRELOAD_H

/* Descriptors that stand in for netlink sockets are below this limit. */
enum { PRELOAD_DESCRIPTORS = 1 << 20 };

/* A send buffer of this size holds a whole dump of the table. */
enum { PRELOAD_BUFFER = 16 * 1024 * 1024 };

#pragma GCC visibility push(hidden)

/* Returns a connected SOCK_SEQPACKET socket with these SOCK_CLOEXEC and SOCK_NONBLOCK flags, or -1. */
int preload_connect(int flags);
/* Called after the program has sent a packet on such a socket. */
void preload_sent(int fd);
/* Called before the program closes such a socket. */
void preload_closing(int fd);

#pragma GCC visibility pop

#endif
