/* machine.h - a simulated machine from the inside: what the files behind cluster.h share.
 *
 * Each program of a real machine has a file here that is its shell; doc/simulation.md has the table. */
#ifndef SIM_MACHINE_H
#define SIM_MACHINE_H

#include "daemon/guard/protocol.h"
#include "daemon/node/node.h"
#include "tests/sim/cluster.h"

#define SIM_CLUSTER_NAME "sim"
#define SIM_LOCAL_DELAY (30 * SIM_US) /* from one process of a machine to another */

enum {
    SIM_MACHINES = WORLD_NODES + 1, /* the arbiter comes after the nodes */
    SIM_VIPS = 3,
    SIM_FIRST_VIP = 100,   /* the last byte of its address */
    SIM_DRIFT_PPM = 50000, /* what the lock protocol allows a clock, either way */
};

/* What is wrong with a machine for a while.  Zero-initialised: nothing. */
struct ailments {
    int64_t server_disk_ms; /* a write of its lock server takes up to so long */
    bool server_disk_full;
    bool gates_stuck;
    char barred[GUARD_NAME_MAX + 1];      /* what its guard asks about this lock never arrives */
    unsigned start_percent, stop_percent; /* fail */
    unsigned lie_percent;                 /* of starts and recurring monitors */
    int64_t agent_ms;                     /* any operation may take so much longer */
};

/* One direction between two machines, for all but corosync.  Zero-initialised is sound. */
struct cable {
    bool cut;
    bool garbles; /* frames of locks are lost, repeated and overtaken: more than TCP does to them */
    int64_t lag_ms;
};

enum sim_socket { SIM_SOCKET_GUARD, SIM_SOCKET_RUNNER, SIM_SOCKET_COPY, SIM_SOCKETS };

struct machine {
    struct cluster *cluster;
    unsigned number;
    char name[12];
    struct ailments ailments;
    struct {
        int64_t base, since; /* it read base at the true time since */
        int64_t ppm;         /* it gains so much */
        int64_t wall_step;   /* s by which the wall clock is off */
    } clock;
    struct process kernel, guard_process, runner_process, server_process; /* kernel: runs while it is on */

    /* Each is its file's own, and NULL while that program does not run. */
    struct daemon *daemon;
    struct system *system;
    struct copier *copier;
    struct sim_guard *guard;
    struct sim_runner *runner;
    struct sim_server *server;

    /* Until the power goes. */
    uint64_t boot;
    struct service *services;
    char *attributes;           /* NODE_REMEMBER */
    struct hf_buf guard_orders; /* what the guard keeps for its successor */
    struct {
        int64_t until; /* by this machine's clock */
        bool assigned; /* the address is on the interface */
    } gates[SIM_VIPS];
    uint64_t asking[SIM_VIPS];      /* the run of an agent that waits for the guard; 0: none */
    struct alarm watchdog, restart; /* restart: of holdfastd */

    /* On its disk, beside the CIB and the lock server's copy. */
    struct node_kept *kept;
    size_t n_kept, kept_capacity;
    struct hf_buf given_up, records;
    char *copy_keys;
    char *arranged; /* the lock servers that the nodes have arranged; NULL: none */
    bool has_key;   /* its lock server lets the nodes in */

    bool no_carrier;    /* on eth1, the second interface for VIPs */
    bool link_down;     /* the interface of its VIPs */
    bool first_release; /* its guard knows nothing of arranged servers */
    unsigned shots;
    int64_t halted_at;
    bool abandoned;      /* an operator has ended its maintenance, and it could not hear of that */
    int64_t hindered_at; /* when it was last unable to stop what it runs; 0: never */
};

struct cluster {
    struct cluster_options options;
    struct world *world;
    struct events *events;
    struct machine machines[SIM_MACHINES];
    unsigned n_machines, n_servers;                  /* the first machines are the lock servers */
    struct cable cables[SIM_MACHINES][SIM_MACHINES]; /* from, to */
    unsigned side[SIM_MACHINES];                     /* of the last cluster_cut() */
    struct connection **connections;
    size_t n_connections, connections_capacity;
    char vip_locks[SIM_VIPS][GUARD_NAME_MAX + 1];
    struct promises *promises;
    struct written *ledger;
    size_t n_written, ledger_capacity;
    const char *rule; /* the first that was broken; NULL: none */
    struct hf_buf wrong, alerted;
    struct hf_buf calls; /* a line for each call to an agent, its operation */
    unsigned transitions, exits, resets, failed_stops;
    bool fencing_broken;
    struct sim_switch power;
    bool is_split, was_split; /* corosync has had a fault */
    char *last_shot;
    int64_t last_shot_at;
    uint64_t requests; /* by cluster_request(); the last one's reply: */
    char *reply;
    enum hf_error_kind answer;
};

/* --- machine.c: power, clock and log --- */

/* CLOCK_BOOTTIME, ns; the true time at which it reads that; seconds since 1970. */
int64_t machine_now(const struct machine *machine);
int64_t machine_when(const struct machine *machine, int64_t local);
int64_t machine_wall(const struct machine *machine);
void machine_drift(struct machine *machine, int64_t ppm);
int64_t machine_random(const struct machine *machine, int64_t limit);
bool machine_chance(const struct machine *machine, unsigned percent);
void machine_log(const struct machine *machine, const char *format, ...) HF_PRINTF(2, 3);
/* The kernel alone: no program runs yet. */
void machine_boot(struct machine *machine);
void machine_halt(struct machine *machine);
void machine_free(struct machine *machine);

/* --- tcp.c: connections to lock servers --- */

/* A client's handlers. */
struct tcp_client {
    bool copies;         /* it speaks of the copy of the configuration, and not of locks */
    event_handler *data; /* with the connection as context */
    void (*changed)(struct connection *connection, bool up); /* it stands; or it failed, or has ended */
};

struct connection {
    uint32_t number;
    struct machine *node, *server;
    struct process *process; /* on the node */
    const struct tcp_client *client;
    bool at_node, at_server; /* open there */
    bool up;
    struct copytalk *talk; /* the server's */
    struct tcp_way {
        struct connection *connection;
        struct hf_buf unsent; /* held up by a cut */
        int64_t last, pause;
    } to_server, to_node;
};

struct connection *tcp_connect(struct machine *node, struct process *process, unsigned server,
                               const struct tcp_client *client);
void tcp_send(struct tcp_way *way, const void *bytes, size_t length);
/* Closes the end from which this way leads; what was sent still arrives. */
void tcp_close(struct tcp_way *way);
void tcp_free(struct cluster *cluster);

/* --- server.c: holdfast-arbiterd --- */

void sim_server_start(struct machine *machine);
void sim_server_kill(struct machine *machine);
/* It gets the key; is_new: and the word that the cluster begins at term. */
void sim_server_introduce(struct machine *machine, bool is_new, uint64_t term);
void sim_server_lose_disk(struct machine *machine);
bool sim_server_accepts(const struct machine *machine, bool copies);
/* No bytes: the client has closed it. */
void sim_server_receive(struct connection *connection, const void *bytes, size_t length);

/* --- system.c: what holdfastd's own shell finds in place of Linux and libqb --- */

void system_open(struct machine *machine);
void system_close(struct machine *machine);
/* The calls that follow are this machine's holdfastd's. */
void system_enter(struct machine *machine);
struct machine *system_machine(void);
/* The other end of one of its sockets writes, or is gone. */
void system_write(struct machine *machine, enum sim_socket socket, const void *bytes, size_t length);
void system_hang_up(struct machine *machine, enum sim_socket socket);
/* Those ends read; the context is the machine.  No bytes: holdfastd has closed the socket. */
event_handler sim_guard_read, sim_runner_read, copier_read;

/* --- daemon.c: holdfastd; copier.c: holdfast-copy; fence.c: fence agents --- */

extern const struct world_program daemon_program;
void daemon_step(struct machine *machine, struct node_event *event);
void daemon_request(struct machine *machine, uint64_t client, const char *text);
void daemon_sigterm(struct machine *machine);
/* NULL if the daemon does not run. */
const struct node *daemon_node(const struct machine *machine);
/* It has heard of all machines that are on and all daemons that run, and of no others. */
bool daemon_knows_all(const struct machine *machine);

void copier_start(struct machine *machine);
void copier_end(struct machine *machine);

void sim_fence(struct machine *machine, const struct node_effect *effect);

/* --- guard.c: holdfast-guard; lockfiles.c: its configuration --- */

void sim_guard_start(struct machine *machine);
void sim_guard_kill(struct machine *machine);
void sim_guard_sighup(struct machine *machine);
/* An agent's order; the agent ends with the answer. */
void sim_guard_order(struct machine *machine, uint64_t run, const struct guard_frame *order);
/* What it says of a VIP; NULL if it has none. */
const struct vip_state *sim_guard_vip(const struct machine *machine, const char *id);
bool sim_guard_has_servers(const struct machine *machine);

/* How many lock servers the machine's files name. */
unsigned sim_lock_servers(const struct machine *machine);

/* --- runner.c: holdfast-runner; agents.c and vip_agent.c: what it runs --- */

void sim_runner_start(struct machine *machine);
void sim_runner_kill(struct machine *machine);
/* The operation of an agent that runs; NULL if that has ended. */
const struct operation *sim_runner_operation(const struct machine *machine, uint64_t run);
void sim_runner_exit(struct machine *machine, uint64_t run, int rc);

enum service_state { SERVICE_STOPPED, SERVICE_STARTED, SERVICE_PROMOTED };

/* What an agent looks after on one machine. */
struct service {
    struct service *next;
    char *id;
    enum service_state state;
    enum service_state claim; /* a start or promotion counts from when it begins, a stop from when it ends */
    bool sick;
    char *runs_with;
    char *slow; /* this operation takes slow_ms longer; NULL: none */
    int64_t slow_ms;
};

/* NULL if no agent was ever run for it. */
struct service *service_find(const struct machine *machine, const char *id);
void services_free(struct machine *machine);
/* "" if it has none. */
const char *agent_param(const struct operation *operation, const char *name);
void agent_begin(struct machine *machine, uint64_t run, const struct operation *operation);
void agent_exit(struct machine *machine, uint64_t run, int rc);

/* Its place among options.vips; -1: it is none. */
int vip_agent_index(const struct cluster *cluster, const char *id);
/* False while the guard cannot be spoken to. */
bool vip_agent_act(struct machine *machine, uint64_t run, const struct operation *operation);
/* The guard has answered one; it is gone. */
void vip_agent_answered(struct machine *machine, uint64_t run, bool done);
void vip_agents_hang_up(struct machine *machine);

#endif
