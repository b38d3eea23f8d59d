/* metrics.c - a lock server's counters in the Prometheus text format. */
#include <inttypes.h>

#include "arbiter/server-private.h"

#define PREFIX "holdfast_arbiter_"

static void metrics_head(struct hf_buf *out, const char *name, const char *type, const char *help)
{
    hf_buf_printf(out, "# HELP " PREFIX "%s %s\n# TYPE " PREFIX "%s %s\n", name, help, name, type);
}

static void metrics_number(struct hf_buf *out, const char *name, const char *type, const char *help,
                           uint64_t value)
{
    metrics_head(out, name, type, help);
    hf_buf_printf(out, PREFIX "%s %" PRIu64 "\n", name, value);
}

void metrics_print(const struct server *server, struct hf_buf *out)
{
    struct table_renewals renewals = table_renewals(server->table);

    metrics_head(out, "overloaded", "gauge", "Whether the server admits no more clusters for this cause");
    for (enum lock_overload cause = LOCK_OVERLOAD_NONE + 1; cause < LOCK_OVERLOAD_END; cause++)
        hf_buf_printf(out, PREFIX "overloaded{cause=\"%s\"} %d\n", overload_name(cause),
                      server->overload == cause);
    metrics_head(out, "load_ratio", "gauge", "Share of the last second that lock requests took");
    hf_buf_printf(out, PREFIX "load_ratio %.2f\n", server->load.percent / 100);
    metrics_number(out, "connections", "gauge", "Open connections", server->conn_count);
    metrics_number(out, "connections_limit", "gauge", "Maximum number of connections", server->room);
    metrics_number(out, "disk_failed", "gauge", "Whether the disk cannot be written",
                   server_disk_trouble(server) != NULL);
    metrics_number(out, "requests_total", "counter", "Frames received from nodes", server->frames);
    metrics_number(out, "renewals_total", "counter", "Renewals of locks", renewals.all);
    metrics_number(out, "late_renewals_total", "counter", "Renewals that came after 0.4 of the lease",
                   renewals.late);
    metrics_head(out, "refused_total", "counter", "Connections that were refused or closed");
    for (enum refusal cause = REFUSED_NOTHING + 1; cause < REFUSAL_COUNT; cause++)
        hf_buf_printf(out, PREFIX "refused_total{cause=\"%s\"} %" PRIu64 "\n", refusal_name(cause),
                      server->refused[cause]);
}
