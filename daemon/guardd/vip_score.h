/* vip_score.h - the promotion score of a VIP on this node.
 *
 * Failures are ignored, because the next monitor sets the score again. */
#ifndef GUARDD_VIP_SCORE_H
#define GUARDD_VIP_SCORE_H

/* The owner gets no bonus.  Its stickiness keeps the VIP, even if the guards moved it and the agent has not
 * run since. */
void vip_score_set(const char *instance, int weight, int timeout_ms);
void vip_score_delete(const char *instance, int timeout_ms);

#endif
