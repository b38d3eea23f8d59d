/* world-private.h - what world.c, totem.c and disk.c share. */
#ifndef SIM_WORLD_PRIVATE_H
#define SIM_WORLD_PRIVATE_H

#include "lib/buf.h"
#include "tests/sim/world.h"

/* Messages and views on their way. */
struct queue {
    struct item *list;
    size_t head, count, capacity;
};

/* A ring of corosync, as one of its machines has it. */
struct ring {
    uint64_t id;       /* never used twice; 0: the machine is in none */
    uint64_t sequence; /* corosync's number for it */
    world_set machines;
    uint64_t position; /* of the last message that it ordered */
    uint64_t safe;     /* all its machines have the messages up to this position */
    bool turns;        /* its token goes round */
};

struct disk {
    uint64_t serial;
    struct hf_buf snapshot, log, old_snapshot; /* durable; old_snapshot: before the last, for the mutation */
    bool unsynced;                             /* the last snapshot is not durable */
    struct write *writes;                      /* waiting, in order */
    size_t n_writes, c_writes;
    size_t in_progress; /* how many of them are being written now */
    int64_t slow;
    bool full, gap, was_full;
    size_t reserve_left;
};

struct host {
    struct world *world;
    unsigned number, boots, starts;
    struct disk disk;
    /* corosync */
    struct process corosync; /* runs while the machine is on */
    bool dead, hung;         /* see world_corosync() and world_hang_corosync() */
    int64_t held_until;      /* see world_hold_deliveries() */
    bool left;               /* see world_leave_group() */
    bool stays_out;          /* the program does not want to rejoin yet */
    bool alone;              /* dead or left: the program is a group of one */
    world_set cut;           /* the machines that it cannot receive from */
    struct ring ring;
    cib_member listed;   /* this machine's member in the group; 0: none */
    unsigned losses;     /* see world_lose_messages() */
    cib_member leftover; /* see world_keep_listed() */
    struct queue inbox, outbox;
    uint64_t delivered; /* position in the ring */
    struct alarm gather, send, rejoin;
    /* the program */
    struct process process;
    void *program;
    cib_member member;
    cib_member view[WORLD_NODES];
    size_t n_view;
    struct alarm deliver, tick, quorum;
};

struct world {
    struct events events;
    unsigned n;
    uint64_t seed;
    const struct world_program *program;
    void *context;
    struct host hosts[WORLD_NODES];
    world_set exiting;
    uint64_t names;   /* counter for the ids of rings and views */
    int64_t token_ms; /* 0: see world_token() */
    unsigned witness;
    uint32_t term;
    bool unsynced;
    unsigned steps; /* percent of views that come in two steps */
    struct cib_digest trace;
};

/* A true time, from least_ms to most_ms from now. */
int64_t world_within(struct world *world, int64_t least_ms, int64_t most_ms);
/* Gives the host's program an event. */
void world_tell(struct host *host, struct world_event *event);

void totem_boot(struct host *host);
void totem_halt(struct host *host);
/* The host's program has begun, or ended. */
void totem_join(struct host *host);
void totem_leave(struct host *host);

/* The program ends in the middle of a write, by itself or with the power. */
void disk_interrupt(struct host *host, bool power);
void disk_free(struct disk *disk);

#endif
