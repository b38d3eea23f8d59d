/* words.h - phrases in a node's report about a lock server, which commands use to suggest a remedy. */
#ifndef HF_PROTO_LOCK_WORDS_H
#define HF_PROTO_LOCK_WORDS_H

/* The server has a different key for this cluster, or none. */
#define LOCK_KEY_REFUSED "does not accept this cluster's lock key"
/* The machine is reachable, but runs no lock server. */
#define LOCK_START_SERVER "start holdfast-arbiterd there"

#endif
