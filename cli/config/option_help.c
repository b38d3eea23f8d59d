/* option_help.c - what the cluster's options mean and are if nobody sets them (see options.h). */
#include <string.h>

#include "cli/config/options.h"
#include "lib/alloc.h"

#define NO_USE "Has no effect in Holdfast: "

static const struct option_help texts[] = {
    {"no-quorum-policy", NULL, "stop", "What a partition without quorum does with its resources"},
    {"symmetric-cluster", NULL, "true",
     "Whether resources may run on any node unless a location constraint forbids it"},
    {"maintenance-mode", NULL, "false",
     "Whether the cluster is in maintenance mode, in which no resource is started, stopped or monitored"},
    {"start-failure-is-fatal", NULL, "true", "Whether one failed start keeps a resource away from the node"},
    {"enable-startup-probes", NULL, "true",
     "Whether the cluster checks which resources are already running on a node that joins"},
    {"stonith-enabled", "fencing-enabled", "true",
     "Whether a node that is lost, or fails to stop a resource, is fenced before its resources are recovered"},
    {"stonith-action", "fencing-action", "reboot", "What fencing does to a node"},
    {"stonith-timeout", "fencing-timeout", "60s", "How long one fence action may take"},
    {"stonith-max-attempts", "fencing-max-attempts", "10",
     "How many times in a row fencing may fail before the cluster waits for a change to try again"},
    {"stonith-watchdog-timeout", "fencing-watchdog-timeout", "0",
     "How long to wait before assuming that a lost node's watchdog has reset it; 0 disables this"},
    {"concurrent-fencing", NULL, "true", "Whether several nodes may be fenced at the same time"},
    {"startup-fencing", NULL, "true", "Whether nodes that were never seen are fenced, too"},
    {"fence-reaction", "fencing-reaction", NULL, NO_USE "a node without quorum follows no-quorum-policy"},
    {"priority-fencing-delay", NULL, "0",
     "How long to delay fencing the node that runs the resources with the highest priority"},
    {"node-pending-timeout", NULL, "0",
     NO_USE "a node that is slow to join is not fenced"},
    {"cluster-delay", NULL, "60s",
     "How long to wait for the result of an action on another node, in addition to the action's timeout"},
    {"cluster-recheck-interval", NULL, "15min", "How often the scheduler runs if nothing has changed"},
    {"dc-deadtime", NULL, NULL, NO_USE "the oldest member coordinates, without an election"},
    {"election-timeout", NULL, NULL, NO_USE "the oldest member coordinates, without an election"},
    {"shutdown-escalation", NULL, NULL, NO_USE "a node has 20 minutes to shut down"},
    {"join-integration-timeout", NULL, NULL, NO_USE "members join in corosync's order"},
    {"join-finalization-timeout", NULL, NULL, NO_USE "members join in corosync's order"},
    {"transition-delay", NULL, NULL, NO_USE "the scheduler runs as soon as something changes"},
    {"fence-remote-without-quorum", NULL, "false",
     NO_USE "remote nodes are not supported"},
    {"shutdown-lock", NULL, "false",
     NO_USE "resources move when their node shuts down"},
    {"shutdown-lock-limit", NULL, "0",
     NO_USE "resources move when their node shuts down"},
    {"batch-limit", NULL, "0", "How many actions may run in the cluster at the same time; 0 means no limit"},
    {"migration-limit", NULL, "-1",
     "How many live migrations a node may take part in at once; -1 means no limit"},
    {"node-action-limit", NULL, NULL, NO_USE "use batch-limit to limit the cluster's actions"},
    {"cluster-ipc-limit", NULL, NULL, NO_USE "the limits of the control socket are fixed"},
    {"load-threshold", NULL, NULL, NO_USE "system load does not delay actions"},
    {"remove-after-stop", NULL, NULL,
     NO_USE "the history of a deleted resource is removed once it has stopped"},
    {"stop-all-resources", NULL, "false", "Whether all resources are stopped and kept stopped"},
    {"stop-orphan-resources", "stop-removed-resources", "true",
     "Whether resources that are no longer configured are stopped"},
    {"stop-orphan-actions", "cancel-removed-actions", "true",
     "Whether recurring actions that are no longer configured are cancelled"},
    {"pe-error-series-max", NULL, NULL, NO_USE "the scheduler's inputs are not kept"},
    {"pe-warn-series-max", NULL, NULL, NO_USE "the scheduler's inputs are not kept"},
    {"pe-input-series-max", NULL, NULL, NO_USE "the scheduler's inputs are not kept"},
    {"placement-strategy", NULL, "default",
     "How the utilization of resources and nodes decides where they run"},
    {"node-health-strategy", NULL, "none", "How a node's health attributes (#health-...) affect its scores"},
    {"node-health-base", NULL, "0",
     "The initial health score of each node, with node-health-strategy=progressive"},
    {"node-health-green", NULL, "0", "The score of a health attribute whose value is green"},
    {"node-health-yellow", NULL, "0", "The score of a health attribute whose value is yellow"},
    {"node-health-red", NULL, "-INFINITY", "The score of a health attribute whose value is red"},
    {"enable-acl", NULL, "false",
     "Whether members of the group haclient can see and change only what their roles permit"},
    {"have-watchdog", NULL, "false",
     "Whether the nodes have a watchdog, which allows fencing without a fence device"},
    {"cluster-name", NULL, NULL, "The cluster's name; set by the cluster, from corosync.conf"},
    {"cluster-infrastructure", NULL, NULL, "The software that provides membership; set by the cluster"},
    {"dc-version", NULL, NULL, "The coordinator's version; set by the cluster"},
    {"holdfast-files", NULL, NULL, "The version of the managed files; set by 'holdfast file'"},
    {"last-lrm-refresh", NULL, NULL,
     "When a refresh of all resources was last requested; set by older tools"},
};

const struct option_help *option_help(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        if (strcmp(texts[i].name, name) == 0 ||
            (texts[i].other_name != NULL && strcmp(texts[i].other_name, name) == 0))
            return &texts[i];
    return NULL;
}
