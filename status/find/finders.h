/* finders.h - the functions that judge a report. Each adds the findings about one subject.
 *
 * Finders are pure, and only report.c calls them. doc/internals/changing.md explains how to add a finding. */
#ifndef HF_STATUS_FIND_FINDERS_H
#define HF_STATUS_FIND_FINDERS_H

#include "status/report.h"

void find_failed_deliveries(const struct status_report *report, struct findings *findings);
void find_unsupported_features(const struct status_report *report, struct findings *findings);
void find_node_problems(const struct status_report *report, struct findings *findings);
void find_quorum_problems(const struct status_report *report, struct findings *findings);
void find_fencing_problems(const struct status_report *report, struct findings *findings);
void find_vip_problems(const struct status_report *report, struct findings *findings);
void find_gateway_problems(const struct status_report *report, struct findings *findings);
void find_redundancy_problems(const struct status_report *report, struct findings *findings);
void find_unattended_outages(const struct status_report *report, struct findings *findings);
void find_ungated_services(const struct status_report *report, struct findings *findings);
void find_database_problems(const struct status_report *report, struct findings *findings);
void find_losses(const struct status_report *report, struct findings *findings);
void find_resource_problems(const struct status_report *report, struct findings *findings);

/* In status/observed/. */
void find_observed_causes(const struct status_report *report, struct findings *findings);
void find_observed_problems(const struct status_report *report, struct findings *findings);

/* Extends the outages of a served VIP and its services with the setting that keeps it on its node. */
void find_pins(const struct status_report *report, const struct sched_service *service,
               struct findings *findings);
/* Adds the finding that a VIP is not served. The caller appends the explanation. */
struct finding *add_vip_outage(struct findings *findings, const struct status_vip *vip,
                               enum finding_severity severity);

#endif
