/* local.c - creates and frees the state of this directory. */
#include "daemon/node/local/private.h"

void local_init(struct node *node, const struct node_config *config)
{
    node->local = hf_calloc(1, sizeof(*node->local));
    node->local->lease = own_lease_new();
    node->local->parking = parking_new();
    executor_take_attributes(node, config->attributes);
    started_load(node, config->kept, config->n_kept);
    node->local->leases = leases_new();
    node->local->hidden = hidden_attr_new();
    node->local->watchdog = watchdog_claim_new();
    node->local->witness = witness_new();
    node->local->standby = standby_new();
    node->local->observations = observations_new();
    node->local->units = units_new();
    node->local->checks = checks_new();
    node->local->conditions = conditions_new();
    vip_init(node);
    vip_placement_init(node);
}

void local_free(struct node *node)
{
    executor_free(node);
    deferred_clear(&node->local->deferred);
    metadata_free(node);
    started_free(node);
    failed_stops_free(node);
    abandoned_free(node);
    observations_free(node->local->observations);
    units_free(node->local->units);
    checks_free(node->local->checks);
    conditions_free(node->local->conditions);
    vip_free(node);
    hidden_attr_free(node->local->hidden);
    free(node->local->watchdog);
    witness_free(node->local->witness);
    standby_free(node->local->standby);
    vip_placement_free(node);
    leases_free(node->local->leases);
    own_lease_free(node->local->lease);
    parking_free(node->local->parking);
    free(node->local);
}
