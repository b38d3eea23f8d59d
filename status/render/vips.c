/* vips.c - see vips.h. */
#include "status/render/vips.h"

#include <inttypes.h>
#include <string.h>

#include "lib/alloc.h"
#include "status/find/evidence.h"

static void write_node_json(struct hf_writer *writer, const struct status_vip_node *node)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "node", NULL, node->node);
    hf_write_string(writer, "state", NULL, node->state);
    hf_write_int(writer, "priority", NULL, node->priority);
    hf_write_string(writer, "right", NULL, node->right);
    hf_write_bool(writer, "has-right", NULL, node->has_right && !node->is_deposed);
    hf_write_int(writer, "term", NULL, node->term);
    hf_write_string(writer, "interface", NULL, node->interface);
    hf_write_bool(writer, "contested", NULL, node->contested);
    hf_write_string(writer, "fault", NULL, node->fault);
    hf_write_int(writer, "failover-ms", NULL, node->failover_ms);
    hf_write_int(writer, "lease-ms", NULL, node->lease_ms);
    hf_write_end(writer);
}

static void write_node_text(struct hf_writer *writer, const struct status_vip_node *node, bool is_stale)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0}, lease = {0};

    hf_buf_printf(&line, "    * %s: %s%s on %s, priority %" PRId64, node->node,
                  is_stale || node->is_deposed ? "last reported " : "", node->state,
                  strcmp(node->interface, "?") == 0 ? "no interface" : node->interface, node->priority);
    if (node->priority == 0)
        hf_buf_puts(&line, " (no automatic takeover)");
    if (node->master && node->guard_down)
        hf_buf_puts(&line, ", NOT SERVING: the guard is down");
    else if (node->master && (!node->has_right || node->is_deposed))
        hf_buf_printf(&line, ", NOT SERVING: no %s", node->right);
    if (node->contested)
        hf_buf_puts(&line, ", CONTESTED: another router also advertises this address");
    if (node->fault[0] != '\0')
        hf_buf_printf(&line, ", FAULT: %s", node->fault_words);
    hf_write_line(writer, "%s", hf_buf_text(&line));
    if (node->lease_ms > 0)
        hf_buf_printf(&lease, " (lease %" PRId64 " ms)", node->lease_ms);
    if (node->master && node->failover_ms > 0)
        hf_write_line(writer, "      * took over %" PRId64 " ms after the former master's last advert%s",
                      node->failover_ms, hf_buf_text(&lease));
}

static void write_anycast_node(struct hf_writer *writer, const struct status_vip_node *node)
{
    const char *state = !node->online     ? "offline"
                        : node->guard_down ? "unknown, because the guard is down"
                        : node->master    ? node->unfit ? "serving without a session" : "announcing"
                                          : "withdrawn";

    hf_write_line(writer, "    * %s: %s%s%s", node->node, state, node->fault[0] != '\0' ? ", FAULT: " : "",
                  node->fault_words);
}

static void write_ownership(struct hf_writer *writer, const struct status_vip *vip)
{
    const char *right = vip->n_nodes > 0 ? vip->nodes[vip->n_nodes - 1].right : NULL;
    const char *vrid = vip->n_nodes > 0 ? vip->nodes[0].vrid : NULL;
    int64_t overlap_ms = 0;

    for (int i = 0; i < vip->n_nodes; i++)
        if (vip->nodes[i].overlap_ms > overlap_ms)
            overlap_ms = vip->nodes[i].overlap_ms;
    hf_write_string(writer, "right", NULL, right);
    hf_write_string(writer, "vrid", NULL, vrid);
    hf_write_int(writer, "overlap-ms", NULL, overlap_ms);
    hf_write_string(writer, "announce", NULL, vip->announce);
    hf_write_bool(writer, "single-owner", NULL, right != NULL && strcmp(right, "lock") == 0);
    if (vip->is_anycast)
        hf_write_line(writer,
                      "    * Anycast: there is no single owner, and every healthy node serves the address");
    if (right == NULL || vrid == NULL || vip->is_anycast)
        return;
    if (strcmp(vrid, "0") == 0)
        vrid = "none";
    if (!vip->has_layer2)
        hf_write_line(writer, "    * No layer 2 (announce=%s), ownership by lock", vip->announce);
    else if (strcmp(right, "none") == 0)
        hf_write_line(writer, "    * VRID %s, lock=none: a router outside the cluster may also own it", vrid);
    else
        hf_write_line(writer, "    * VRID %s, ownership by %s", vrid, right);
    if (overlap_ms > 0 && vip->has_layer2)
        hf_write_line(writer,
                      "    * A partition can cause split-brain for %.1f s, or longer if it is partial",
                      (double)overlap_ms / 1000);
}

static void write_vip(struct hf_writer *writer, const struct status_report *report, const struct status_vip *vip)
{
    const struct status_node *holder = evidence_unreported_owner(report, vip);
    HF_CLEANUP(hf_buf_free) struct hf_buf owners = {0};
    const char *shown = vip->kept != NULL ? vip->kept : vip->ip;
    const char *scope = status_limited_nowhere(report->root);
    bool with_netmask = vip->netmask != NULL && (shown == NULL || strchr(shown, '/') == NULL);

    for (int i = 0; i < vip->n_nodes; i++)
        if (vip->nodes[i].master && !vip->nodes[i].guard_down && !vip->nodes[i].is_deposed &&
            (vip->nodes[i].online || !vip->is_anycast))
            hf_buf_printf(&owners, "%s%s", owners.length > 0 ? " " : "", vip->nodes[i].node);
    if (owners.length == 0 && holder != NULL)
        hf_buf_puts(&owners, holder->name);
    hf_write_object(writer, NULL);
    hf_write_string(writer, "id", NULL, vip->id);
    hf_write_string(writer, "ip", NULL, vip->ip);
    hf_write_string(writer, "cidr_netmask", NULL, vip->netmask);
    hf_write_string(writer, "owner", NULL, owners.length > 0 ? hf_buf_text(&owners) : NULL);
    hf_write_line(writer, "  * %s (%s%s%s): %s", vip->id, shown == NULL ? "no address" : shown,
                  with_netmask ? "/" : "", with_netmask ? vip->netmask : "",
                  owners.length > 0 ? hf_buf_text(&owners) : scope != NULL ? scope : "nowhere");
    write_ownership(writer, vip);
    hf_write_list(writer, "nodes");
    for (int i = 0; i < vip->n_nodes; i++) {
        write_node_json(writer, &vip->nodes[i]);
        if (vip->is_anycast)
            write_anycast_node(writer, &vip->nodes[i]);
        else
            write_node_text(writer, &vip->nodes[i],
                            evidence_is_stale(report, status_report_node(report, vip->nodes[i].node)));
    }
    hf_write_end(writer);
    hf_write_end(writer);
}

void vip_status_write(struct hf_writer *writer, const struct status_report *report)
{
    const struct status_vips *vips = &report->vips;

    if (vips->count == 0)
        return;
    hf_write_list(writer, "vips");
    hf_write_line(writer, "\nVIPs:");
    for (size_t i = 0; i < vips->count; i++)
        write_vip(writer, report, &vips->item[i]);
    hf_write_end(writer);
}
