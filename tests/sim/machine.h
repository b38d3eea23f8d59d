/* machine.h - the internals of a simulated machine, shared by the files that implement cluster.h.
 *
 * Each real program has a simulated shell in this directory.  doc/internals/simulation.md lists them. */
#ifndef SIM_MACHINE_H
#define SIM_MACHINE_H

#include "proto/guard/protocol.h"
#include "proto/guard/service_map.h"
#include "daemon/node/node.h"
#include "tests/sim/cluster.h"
#include "tests/sim/steps.h"

#define SIM_CLUSTER_NAME "sim"
#define SIM_LOCAL_DELAY (30 * SIM_US) /* from one process of a machine to another */

enum {
    SIM_MACHINES = WORLD_NODES + 1, /* the arbiter comes after the nodes */
    SIM_VIPS = 3,
    SIM_FIRST_VIP = 100,   /* the last byte of its address */
    SIM_DRIFT_PPM = 50000, /* the clock drift that the lock protocol tolerates, in either direction */
};

/* Kinds of operation, in the order of the faults from FAULT_SLOW_STARTS on. */
enum agent_work {
    WORK_START, /* or promote */
    WORK_STOP,  /* or demote */
    WORK_PROBE,
    WORK_RELOAD,
    WORK_NOTIFY,
    WORK_MIGRATE,
    WORK_OTHER, /* recurring monitors, meta-data, and everything of a VIP */
    WORKS
};

/* The temporary faults of a machine.  All zero means healthy. */
struct ailments {
    int64_t server_disk_ms; /* maximum duration of a write by its lock server */
    bool server_disk_full;
    bool gates_stuck;
    bool leaks;                           /* gated resources that start now leave their cgroup */
    char barred[GUARD_NAME_MAX + 1];      /* its guard's requests for this lock are dropped */
    unsigned start_percent, stop_percent; /* failure rates */
    unsigned lie_percent;                 /* rate of false results from starts and recurring monitors */
    int64_t agent_ms;                     /* maximum extra duration of any operation */
    int64_t slow_percent[WORKS];          /* extra duration, as a share of the operation's timeout */
    struct step_ailments steps;
};

/* One direction of a link, for all traffic except corosync's.  All zero means healthy. */
struct cable {
    bool cut;
    bool garbles; /* lock frames are lost, repeated and reordered, which is worse than TCP */
    int64_t lag_ms;
};

enum sim_socket { SIM_SOCKET_GUARD, SIM_SOCKET_RUNNER, SIM_SOCKET_COPY, SIM_SOCKETS };

struct machine {
    struct cluster *cluster;
    unsigned number;
    char name[12];
    struct ailments ailments;
    struct {
        int64_t base, since; /* the clock showed `base' at the true time `since' */
        int64_t ppm;         /* drift; positive is fast */
        int64_t wall_step;   /* offset of the wall clock in seconds */
    } clock;
    struct process kernel, guard_process, runner_process, server_process; /* kernel: runs while it is on */
    struct process hookd_process;

    /* Each is private to its file, and NULL while that program is not running. */
    struct daemon *daemon;
    struct system *system;
    struct copier *copier;
    struct sim_guard *guard;
    struct sim_hookd *hookd;
    struct sim_runner *runner;
    struct sim_server *server;

    /* State that a power cut erases. */
    uint64_t boot;
    struct service *services;
    struct service *former_services; /* at the last power cut, as evidence for the judge */
    char *attributes;                /* NODE_REMEMBER */
    struct hf_buf guard_orders;      /* what the guard keeps for its successor */
    struct node_lease node_lease;    /* NODE_LEASE_FILE */
    struct {
        int64_t until; /* by this machine's clock */
        bool assigned; /* the address is on the interface */
    } gates[SIM_VIPS];
    struct machine_steps steps[SIM_VIPS];
    uint64_t asking[SIM_VIPS];      /* the run of an agent that waits for the guard; 0: none */
    struct alarm lease_expiry;      /* of its node lease, for the judge */
    struct alarm watchdog, restart; /* restart: of holdfastd */

    /* State on disk, in addition to the CIB and the lock server's copy. */
    struct node_kept *kept;
    size_t n_kept, kept_capacity;
    struct hf_buf given_up, records;
    uint32_t lease_ms; /* of guard.conf */
    char *copy_keys;
    char *arranged; /* the lock servers that the nodes have arranged; NULL: none */
    bool has_key;   /* its lock server lets the nodes in */

    uint32_t notice_ms;         /* what its corosync reports, if that differs from the others; or 0 */
    bool lacks_watchdog;        /* the device in guard.conf cannot be opened */
    uint32_t least_watchdog_ms; /* the shortest timeout that its driver accepts */
    bool no_carrier;            /* on eth1, the second interface for VIPs */
    bool link_down;             /* the interface of its VIPs */
    bool first_release;         /* its guard knows nothing of arranged servers */
    bool served_alone;          /* it was allowed to own locks without a majority */
    unsigned shots;
    int64_t halted_at;
    int64_t confirmed_at; /* when an operator last said that it is off */
    int64_t stuck_until;  /* until then, a gate may be shut because the kernel refused to open it */
    struct machine_evidence evidence;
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
    struct cluster_steps steps[SIM_VIPS];
    struct process provider;
    uint64_t step_runs;
    uint32_t next_lease_ms; /* of the `holdfast lease' that is running; 0: none */
    struct promises *promises;
    struct written *ledger;
    size_t n_written, ledger_capacity;
    const char *rule; /* the first that was broken; NULL: none */
    struct hf_buf wrong, alerted, mailed;
    struct hf_buf calls; /* a line for each call to an agent, its operation */
    unsigned transitions, multicasts, exits, resets, failed_stops;
    bool fencing_broken;
    struct sim_switch power;
    bool is_split;     /* corosync has a fault */
    int64_t edited_at; /* when an operator last changed a setting that affects stops */
    unsigned excused[EXCUSES];
    char *last_shot;
    int64_t last_shot_at;
    uint64_t requests; /* counts cluster_request() calls; the last reply follows */
    char *reply;
    enum hf_error_kind answer;
};

/* --- machine.c: power, clock and log --- */

/* Return CLOCK_BOOTTIME in ns, the true time at which that clock shows local, and seconds since 1970. */
int64_t machine_now(const struct machine *machine);
int64_t machine_when(const struct machine *machine, int64_t local);
int64_t machine_wall(const struct machine *machine);
void machine_drift(struct machine *machine, int64_t ppm);
int64_t machine_random(const struct machine *machine, int64_t limit);
bool machine_chance(const struct machine *machine, unsigned percent);
void machine_log(const struct machine *machine, const char *format, ...) HF_PRINTF(2, 3);
/* Starts only the kernel, without any program. */
void machine_boot(struct machine *machine);
void machine_halt(struct machine *machine);
void machine_free(struct machine *machine);

/* --- tcp.c: connections to lock servers --- */

/* A client's handlers. */
struct tcp_client {
    bool copies;         /* it uses the copy protocol instead of the lock protocol */
    event_handler *data; /* with the connection as context */
    void (*changed)(struct connection *connection, bool up); /* up: connected; else failed or closed */
};

struct connection {
    uint32_t number;
    struct machine *node, *server;
    struct process *process; /* on the node */
    const struct tcp_client *client;
    bool at_node, at_server; /* whether each end is open */
    bool up;
    struct copy_session *talk; /* the server's */
    struct tcp_way {
        struct connection *connection;
        struct hf_buf unsent; /* held up by a cut */
        int64_t last, pause;
    } to_server, to_node;
};

struct connection *tcp_connect(struct machine *node, struct process *process, unsigned server,
                               const struct tcp_client *client);
void tcp_send(struct tcp_way *way, const void *bytes, size_t length);
/* Closes the sending end of this direction.  Data that was already sent still arrives. */
void tcp_close(struct tcp_way *way);
void tcp_free(struct cluster *cluster);

/* --- server.c: holdfast-arbiterd --- */

void sim_server_start(struct machine *machine);
void sim_server_kill(struct machine *machine);
/* Gives the server the cluster's key.  With is_new, also tells it that the cluster begins at term. */
void sim_server_introduce(struct machine *machine, bool is_new, uint64_t term);
void sim_server_lose_disk(struct machine *machine);
int64_t sim_server_last_copy(const struct machine *machine); /* ms: when it last worked on the copy */
bool sim_server_accepts(const struct machine *machine, bool copies);
/* Length 0 means that the client has closed the connection. */
void sim_server_receive(struct connection *connection, const void *bytes, size_t length);

/* --- system.c: replacements for Linux and libqb in holdfastd's real shell --- */

void system_open(struct machine *machine);
void system_close(struct machine *machine);
/* Attributes the following calls to this machine's holdfastd. */
void system_enter(struct machine *machine);
struct machine *system_machine(void);
/* The peer of one of holdfastd's sockets writes or hangs up. */
void system_write(struct machine *machine, enum sim_socket socket, const void *bytes, size_t length);
void system_hang_up(struct machine *machine, enum sim_socket socket);
/* The peers' read handlers.  The context is the machine.  Length 0 means that holdfastd closed the socket. */
event_handler sim_guard_read, sim_runner_read, copier_read;

/* --- daemon.c: holdfastd; copier.c: holdfast-copy; fence.c: fence agents --- */

extern const struct world_program daemon_program;
void daemon_step(struct machine *machine, struct node_event *event);
void daemon_request(struct machine *machine, uint64_t client, const char *text);
void daemon_sigterm(struct machine *machine);
/* NULL if the daemon does not run. */
const struct node *daemon_node(const struct machine *machine);
/* Whether the daemon sees exactly the machines that are on and the daemons that are running. */
bool daemon_knows_all(const struct machine *machine);
/* The number of the last corosync ring that the daemon saw. */
uint64_t daemon_ring(const struct machine *machine);
/* Builds the report as `holdfast status' would.  The caller frees it, and then *reply. */
struct status_report *daemon_status(struct machine *machine, xmlDoc **reply);

void copier_start(struct machine *machine);
void copier_end(struct machine *machine);

void sim_fence(struct machine *machine, const struct node_effect *effect);

/* --- guard.c: holdfast-guard; lockfiles.c: its configuration --- */

void sim_guard_start(struct machine *machine);
void sim_guard_kill(struct machine *machine);
void sim_guard_sighup(struct machine *machine);
/* Sends an agent's order to the guard.  The agent exits when the answer arrives. */
void sim_guard_order(struct machine *machine, uint64_t run, const struct guard_frame *order);
/* Gives the guard an order of the command line.  Returns false unless the guard carries it out. */
bool sim_guard_command(struct machine *machine, const struct guard_frame *order);
/* Returns the guard's state of a VIP, or NULL if it does not know the VIP. */
const struct vip_state *sim_guard_vip(const struct machine *machine, const char *id);
bool sim_guard_has_servers(const struct machine *machine);

/* How many lock servers the machine's files name. */
unsigned sim_lock_servers(const struct machine *machine);

/* --- lease_change.c: `holdfast lease' --- */

/* Does nothing while an earlier change is running. */
void sim_lease_change(struct cluster *cluster, uint32_t lease_ms);

/* --- runner.c: holdfast-runner; agents.c and vip_agent.c: what it runs --- */

void sim_runner_start(struct machine *machine);
void sim_runner_kill(struct machine *machine);
/* The operation of an agent that runs; NULL if that has ended. */
const struct operation *sim_runner_operation(const struct machine *machine, uint64_t run);
void sim_runner_exit(struct machine *machine, uint64_t run, int rc, const char *reason);

enum service_state { SERVICE_STOPPED, SERVICE_STARTED, SERVICE_PROMOTED };

struct service_gate {
    struct service_lease lease; /* the entry in the kernel's map */
    bool installed;
    enum service_state role; /* the role that needs the lease */
    uint64_t token;          /* 0: the gate is not bound to a lease */
    bool leaks;              /* a process is outside the cgroup */
    bool superseded;         /* a newer instance has reached the network */
};

/* The actual state of a resource on one machine. */
struct service {
    struct service *next;
    char *id;
    enum service_state state;
    enum service_state claim; /* a start or promotion counts from when it begins, a stop from when it ends */
    bool sick;
    char *runs_with;
    char *slow; /* this operation takes slow_ms longer; NULL: none */
    int64_t slow_ms;
    bool is_arriving;     /* a migrate_to has this node as its target, and no stop here has ended it */
    unsigned target_life; /* of the kernel of the target, when the last migrate_to began */
    struct service_gate gate;
    struct service_evidence evidence;
};

/* NULL if no agent was ever run for it. */
struct service *service_find(const struct machine *machine, const char *id);
struct service *service_get(struct machine *machine, const char *id);
void services_free(struct service *services);
/* "" if it has none. */
const char *agent_param(const struct operation *operation, const char *name);
enum agent_work agent_work(const struct operation *operation);
void agent_begin(struct machine *machine, uint64_t run, const struct operation *operation);
void agent_exit(struct machine *machine, uint64_t run, int rc);

/* Returns the index of id in options.vips, or -1. */
int vip_agent_index(const struct cluster *cluster, const char *id);
/* Returns false while the guard is unreachable. */
bool vip_agent_act(struct machine *machine, uint64_t run, const struct operation *operation);
/* Called when the guard has answered an agent, and when the guard has died. */
void vip_agent_answered(struct machine *machine, uint64_t run, bool done);
void vip_agents_hang_up(struct machine *machine);

/* --- gate.c: holdfast-gate and the service gate in the kernel --- */

/* until is 0 to close the gate. */
void sim_gate_set_lease(struct machine *machine, const char *lock, int64_t until, uint64_t token);
/* Whether the service's packets reach the network.  True for a service without a gate. */
bool sim_gate_passes(const struct machine *machine, const struct service *service);
/* Returns why the agent must not run, or NULL. */
const char *sim_gate_before(struct machine *machine, struct service *service,
                            const struct operation *operation);
/* Takes the agent's exit code and returns that of holdfast-gate.  May set *reason. */
int sim_gate_after(struct machine *machine, struct service *service, const struct operation *operation,
                   int rc, const char **reason);

#endif
