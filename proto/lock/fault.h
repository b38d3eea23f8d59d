/* fault.h - why a connection to a lock server fails. Commands choose a remedy by this code. */
#ifndef HF_PROTO_LOCK_FAULT_H
#define HF_PROTO_LOCK_FAULT_H

/* The numbers are part of the guard's protocol. */
enum lock_fault {
    LOCK_FAULT_UNREPORTED = 0, /* guards before version 0.3.0 send only a text */
    LOCK_FAULT_OTHER = 1,
    LOCK_FAULT_NOT_LISTENING = 2, /* the machine is reachable, but runs no lock server */
    LOCK_FAULT_KEY_REFUSED = 3,   /* the server has a different key for this cluster, or none */
    LOCK_FAULT_OVERLOADED = 4,    /* the server admits no more clusters; this node may still be connected */
    LOCK_FAULT_DISK = 5,          /* the server is connected, but cannot write to its disk */
};

#endif
