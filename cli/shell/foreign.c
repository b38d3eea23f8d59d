/* foreign.c - see foreign.h. */
#include "cli/shell/foreign.h"

#include <stddef.h>
#include <string.h>

#include "lib/alloc.h"

#define SETUP "use 'holdfast setup' and 'holdfast join' to set up nodes"
#define ELSEWHERE                                                                                            \
    "Holdfast does not run commands on other nodes; use ssh or your configuration management"
#define STATUS_EDIT                                                                                          \
    "the status cannot be edited; to try out events, use 'simulate' with --node-fail, "        \
    "--node-standby, --op-fail, -u, -d, -q, -g TICKET"
#define TEMPLATES                                                                                            \
    "write the statements to a file and run 'configure load update "  \
    "FILE', or 'configure vip' for an address; rsc_template defines what several primitives share"
#define SCHEDULER_INPUT                                                                                      \
    "the scheduler's inputs are not kept; use 'history transition N' for past actions, 'configure diff" \
    " REVISION' for changes, or 'simulate'"
#define PERIOD "add since=TIME and until=TIME to a history command"
#define WATCHDOG "run 'holdfast watchdog on'; for fencing by a shared disk, see doc/fencing.md"

static const struct {
    const char *area, *word, *instead;
} words[] = {
    {"", "assist", "write the constraints: 'configure colocation ...', 'configure order ...'"},
    {"", "cibstatus", STATUS_EDIT},
    {"", "options", "give --force, --wait or --json with each command, and set EDITOR to choose the editor"},
    {"", "sbd", WATCHDOG},
    {"", "script", TEMPLATES},
    {"", "template", TEMPLATES},
    {"", "bootstrap", SETUP},
    {"", "undo", "'configure history' lists the revisions, and 'configure rollback N' restores one"},
    {"", "ui", "run 'holdfast' without a command to start the shell"},
    {"configure", "cibstatus", STATUS_EDIT},
    {"configure", "assist", "write the constraints: 'configure colocation ...', 'configure order ...'"},
    {"configure", "default-timeouts",
     "set each operation's timeout; 'ra info AGENT' prints the recommended values"},
    {"configure", "default_timeouts",
     "set each operation's timeout; 'ra info AGENT' prints the recommended values"},
    {"configure", "graph", "'simulate -D FILE' writes the transition for Graphviz"},
    {"configure", "rsctest",
     "check parameters with 'ra validate AGENT NAME=VALUE...', or preview a change with 'simulate --change FILE'"},
    {"configure", "template", TEMPLATES},
    {"configure", "commit",
     "outside the shell, each command is committed at once; 'configure <FILE' applies a file as one change"},
    {"configure", "refresh", "outside the shell, there are no uncommitted changes"},
    {"configure", "up", "this command works only in the shell; run 'holdfast' without a command"},
    {"cib", "cibstatus", STATUS_EDIT},
    {"resource", "secret",
     "keep the secret in a file, and use an agent parameter such as passwd_script or password_file"},
    {"resource", "tune", "use 'configure set RESOURCE.NAME VALUE'"},
    {"resource", "reprobe", "'resource refresh'"},
    {"node", "server_list", "'node server'"},
    {"node", "rename", "node names come from corosync.conf; run 'corosync edit' on each node"},
    {"cluster", "init", SETUP},
    {"cluster", "join", SETUP},
    {"cluster", "add", SETUP},
    {"cluster", "remove", "run 'holdfast leave' on the node, or 'holdfast leave NODE' if it is down"},
    {"cluster", "rename",
     "run 'corosync set totem.cluster_name NAME' on each node, then restart the cluster"},
    {"cluster", "geo_init", "grant tickets with 'site ticket', either manually or from booth"},
    {"cluster", "geo_join", "grant tickets with 'site ticket', either manually or from booth"},
    {"cluster", "geo_init_arbitrator",
     "grant tickets with 'site ticket', either manually or from booth"},
    {"cluster", "crash_test", "use 'fence test' to test fencing"},
    {"cluster", "run", ELSEWHERE},
    {"cluster", "copy", ELSEWHERE},
    {"cluster", "diff", ELSEWHERE},
    {"corosync", "push", ELSEWHERE},
    {"corosync", "pull", ELSEWHERE},
    {"corosync", "diff", ELSEWHERE},
    {"corosync", "add-node", "run 'corosync edit' on each node, then 'corosync reload'"},
    {"corosync", "del-node", "run 'corosync edit' on each node, then 'corosync reload'"},
    {"corosync", "link",
     "links are written in corosync.conf ('corosync edit'); 'corosync status' shows them"},
    {"maintenance", "action",
     "run the agent by hand: OCF_ROOT=/usr/lib/ocf OCF_RESKEY_NAME=VALUE... "
     "/usr/lib/ocf/resource.d/PROVIDER/TYPE ACTION"},
    {"history", "limit", PERIOD},
    {"history", "timeframe", PERIOD},
    {"history", "source", "the log is read from the journal, or from the files in HOLDFAST_LOG"},
    {"history", "session", "use 'report FILE' to save the current state and logs"},
    {"history", "setnodes", "give the node as an argument, as in 'history node NODE'"},
    {"history", "detail", "use since=TIME and until=TIME, or 'history log' for every line"},
    {"history", "exclude", "pipe 'history log' into grep -v"},
    {"history", "refresh", "every command reads the current log"},
    {"history", "peinputs", SCHEDULER_INPUT},
    {"history", "graph", SCHEDULER_INPUT},
    {"history", "show", SCHEDULER_INPUT},
    {"history", "diff", SCHEDULER_INPUT},
    {"history", "wdiff", SCHEDULER_INPUT},
};

const char *foreign_word(const char *area, const char *word)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (strcmp(words[i].area, area) == 0 && strcmp(words[i].word, word) == 0)
            return words[i].instead;
    return NULL;
}
