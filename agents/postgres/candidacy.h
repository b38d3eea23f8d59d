/* candidacy.h - collects the evidence on whether this node may be promoted, and explains a refusal. */
#ifndef HF_AGENTS_POSTGRES_CANDIDACY_H
#define HF_AGENTS_POSTGRES_CANDIDACY_H

#include "agents/postgres/witness.h"

/* Returns why this node may not be promoted, or NULL.  witnesses is NULL if no node was asked.  The answer is
 * final only while this node holds the lock. */
struct hf_error *candidacy_check(const struct cluster *cluster, const struct copy *copy,
                                 const struct witness *witnesses) HF_MUST_CHECK;
/* A former primary offers itself on the assumption that nobody has had the lock since its demotion.  Unless
 * the token of its promotion proves that, this removes the assumption from the cluster and the snapshot. */
struct hf_error *candidacy_check_token(struct cluster *cluster, const struct copy *copy,
                                       uint64_t token) HF_MUST_CHECK;
/* Returns a standby that has WAL which this running primary lacks, or NULL. */
const char *candidacy_find_objector(const struct instance *pg, const struct copy *copy,
                                    const struct witness *witnesses);
/* Makes this node's promotion score agree with a verdict.  refusal is the reason, or NULL. */
struct hf_error *candidacy_publish(const struct cluster *cluster, const struct copy *copy,
                                   const char *refusal) HF_MUST_CHECK;
/* Gives up a claim.  The node keeps the use of its grant only if it could be promoted. */
struct hf_error *candidacy_yield(const struct cluster *cluster, const struct copy *copy) HF_MUST_CHECK;

/* Only a primary can grant.  A standby that has seen itself without a grant and without a primary therefore
 * ignores a grant that comes from an old configuration, until it follows a primary again. */
void candidacy_remember_exclusion(const struct cluster *cluster);
void candidacy_forget_exclusion(const struct instance *pg);

#endif
