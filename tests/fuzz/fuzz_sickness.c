/* fuzz_sickness.c - local checks, their reports, conditions, HAProxy's statistics and known hosts from any
 * bytes.
 *
 * Links: daemon/sched/condition.c libipvs.a libcheckdproto.a libconf.a liblocktls.a liblock.a libholdfast.a
 */
#include <stdint.h>
#include <stdlib.h>

#include "daemon/checkd/check/local.h"
#include "daemon/sched/condition.h"
#include "proto/checkd/watch.h"
#include "proto/conf/known_hosts.h"
#include "proto/haproxy/health.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(hf_freep) char *words = hf_strdup(text), *line = hf_strdup(text);
    struct condition condition = condition_parse_view(text, "vip");
    struct check_report report;
    struct check *check = NULL;
    struct haproxy_clients clients = {0};
    struct haproxy_health health = {0};
    struct haproxy_tally tally;

    hf_error_free(local_check_parse(words, &check));
    check_release(check);
    check_report_parse(line, &report);
    free(known_hosts_apply(text, "judge.example:7433"));
    haproxy_clients_add(&clients, text);
    haproxy_health_update(&health, &clients, text, 1);
    haproxy_health_update(&health, &clients, text, 5000);
    tally = haproxy_tally(&health, &clients, NULL, NULL);
    haproxy_health_clear(&health);
    haproxy_clients_clear(&clients);
    if (tally.bare < tally.stripped || tally.failed > tally.doubtful || condition.empty < 0 ||
        condition.empty > CONDITION_ALL)
        abort();
    return 0;
}
