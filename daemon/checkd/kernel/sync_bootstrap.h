/* sync_bootstrap.h - how a newly started director learns the connections of the other directors.
 *
 *     new director                    owner of a service's address (a teller)
 *     ASK  ->                         sends all its connections as sync messages (connections.h)
 *                                <-   TOLD, with their number
 *     counts its connections, and asks again if it has fewer
 *
 * A teller sends HERE every second.  A director that misses these for a while, for example because a cable
 * was cut, learns again.  If no teller answers or connections remain missing, the new director counts as
 * ready after a timeout.
 *
 * Pure. */
#ifndef HF_CHECKD_KERNEL_SYNC_BOOTSTRAP_H
#define HF_CHECKD_KERNEL_SYNC_BOOTSTRAP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    NOTE_BYTES = 24,
    SYNC_BOOTSTRAP_SENDERS = 8,
    HERE_MS = 1000,
};

enum note_kind { NOTE_HERE, NOTE_ASK, NOTE_TOLD };

struct note {
    enum note_kind kind;
    uint8_t id;           /* the sync id, as in struct sync_daemon */
    uint32_t connections; /* of NOTE_TOLD */
    uint64_t from;        /* identifies the sender; changes with every start */
};

void note_write(const struct note *note, uint8_t bytes[NOTE_BYTES]);
/* Returns false if the bytes are not a valid note. */
bool note_read(const uint8_t *bytes, size_t length, struct note *note);

struct teller {
    uint64_t from;
    uint32_t connections;
};

struct sync_bootstrap {
    bool knows;
    bool late;                          /* ready by timeout, with connections missing */
    uint32_t known;                     /* connections at the last count */
    int64_t since, heard, asks, counts; /* ms: start, last note, next ASK, next count; INT64_MAX: never */
    struct teller tellers[SYNC_BOOTSTRAP_SENDERS];
    size_t teller_count;
};

struct sync_bootstrap_update {
    bool ask, count; /* what is to be done now */
};

/* knows is true if the kernel was already receiving sync messages before this program started. */
void sync_bootstrap_begin(struct sync_bootstrap *bootstrap, bool knows, int64_t now);
void sync_bootstrap_hear(struct sync_bootstrap *bootstrap, const struct note *note, int64_t now);
void sync_bootstrap_counted(struct sync_bootstrap *bootstrap, uint32_t known, int64_t now);
struct sync_bootstrap_update sync_bootstrap_step(struct sync_bootstrap *bootstrap, int64_t now);
int64_t sync_bootstrap_deadline(const struct sync_bootstrap *bootstrap);
/* Returns how many of the connections that the tellers reported are missing here. */
uint32_t sync_bootstrap_lacks(const struct sync_bootstrap *bootstrap);

#endif
