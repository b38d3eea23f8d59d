/* coordinator.c - creates and frees the state that outlives a term as coordinator. */
#include "daemon/node/coordinator/private.h"

void coordinator_init(struct node *node, const struct node_config *config)
{
    node->coordinator = hf_calloc(1, sizeof(*node->coordinator));
    peers_load(node, config->kept, config->n_kept);
    node->coordinator->fence_tests = fence_tests_new();
    node->coordinator->fencing = fencing_new(config->name, (uint64_t)config->self << 32 | config->pid);
}

void coordinator_free(struct node *node)
{
    controller_free(node->controller);
    free(node->coordinator->absences.away);
    hf_buf_free(&node->coordinator->journal);
    hf_buf_free(&node->coordinator->peers);
    hf_buf_free(&node->coordinator->leased_peers);
    hf_buf_free(&node->coordinator->claims);
    free(node->coordinator->lost);
    free(node->coordinator->absent.list);
    fencing_end(node);
    free(node->coordinator);
}

int coordinator_last_transition(const struct node *node)
{
    return node->coordinator->transition;
}
