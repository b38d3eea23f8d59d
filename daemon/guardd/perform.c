/* perform.c - steps the guard, carries out its updates in order, and reports their results to it. */
#include "daemon/guardd/guardd.h"

#include <string.h>

#include "lib/clock.h"
#include "lib/log.h"

static void perform_listen(struct guardd *guardd, struct survey *survey, const char *interface,
                           enum vrrp_family family)
{
    int ifindex = survey_interface(survey, interface)->ifindex;
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;

    if (ifindex != 0)
        error = sockets_need(guardd->sockets, interface, ifindex, family);
    if (error != NULL)
        hf_error_log("%s", hf_error_text(error));
}

/* Listens for VRRP only on each VIP's interfaces and macvlans. */
static void perform_listen_anew(struct guardd *guardd, struct survey *survey)
{
    const struct vip_config *vip;

    guardd->sockets_stale = false;
    sockets_begin(guardd->sockets);
    for (size_t i = 0; (vip = guard_vip_at(guardd->guard, i)) != NULL; i++) {
        if (!vip_has_layer2(vip))
            continue;
        if (vip->address_count == 0)
            perform_listen(guardd, survey, vip_advert_interface(vip),
                           vip_has_family(vip, true) ? VRRP_IPV4 : VRRP_IPV6);
        for (unsigned k = 0; k < vip->address_count; k++) {
            const struct gate_address *address = &vip_address_at(vip, k)->address;
            const struct gate_address key = vip_address_key(vip, k);
            const char *interface = addresses_interface(guardd->addresses, &key);

            perform_listen(guardd, survey, vip_advert_interface(vip), guard_address_family(address));
            if (interface != NULL)
                perform_listen(guardd, survey, interface, guard_address_family(address));
        }
    }
    sockets_end(guardd->sockets);
}

static void perform_protect(struct guardd *guardd, struct survey *survey, const struct guard_update *update)
{
    const struct guard_address *address = &update->protect.address;
    const char *parent = update->protect.parent;

    addresses_protect(guardd->addresses, update,
                      strcmp(address->interface, parent) != 0 ? parent : update->protect.adverts);
    if (update->protect.inherited && update->protect.exported)
        addresses_inherit_route(guardd->addresses, &update->protect.key);
    addresses_forward(guardd->addresses, &update->protect.key, update->protect.forwards ? parent : NULL);
    if (update->protect.everywhere)
        return;
    perform_listen(guardd, survey, update->protect.adverts, guard_address_family(&address->address));
    perform_listen(guardd, survey, address->interface, guard_address_family(&address->address));
}

static struct hf_error *perform_check(struct guardd *guardd, struct survey *survey)
{
    struct hf_error *error = addresses_check(guardd->addresses, hf_boottime_ns());
    const struct vip_config *vip;

    routing_check(guardd->routing, hf_boottime_ns());
    for (size_t i = 0; (vip = guard_vip_at(guardd->guard, i)) != NULL; i++)
        survey_vip(survey, vip);
    perform_listen_anew(guardd, survey);
    carriers_watch(guardd->carriers, &survey->seen);
    return error;
}

static void perform_probe(struct guardd *guardd, const struct gate_address *key)
{
    const struct gate_address address = guard_address_of_key(key);
    struct network_interface found;

    if (network_find(guardd->network, addresses_interface(guardd->addresses, key), &found))
        probe_ask(guardd->probe, &found, &address);
}

static struct hf_error *perform_macvlan(struct network *network, const struct guard_update *update)
{
    struct network_interface parent;

    if (!update->macvlan.add)
        return network_macvlan_remove(network, update->macvlan.name);
    if (!network_find(network, update->macvlan.parent, &parent))
        return hf_error_new(HF_FAILED, "there is no network interface %s", update->macvlan.parent);
    return network_macvlan_add(network, &parent, update->macvlan.name, update->macvlan.mac);
}

static struct hf_error *perform_save(const struct guardd *guardd)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};

    guard_orders(guardd->guard, &bytes);
    return orders_save(guardd->config.orders, &bytes);
}

/* When a VIP's parameters change, only these come between the removal of its routes and their return. */
static bool perform_defers_removals(enum guard_action action)
{
    return action == GUARD_DO_ROUTE || action == GUARD_DO_RULE || action == GUARD_DO_PROTECT ||
           action == GUARD_DO_UNPROTECT || action == GUARD_DO_OPEN || action == GUARD_DO_SHUT ||
           action == GUARD_DO_TELL || action == GUARD_DO_LOG;
}

static struct hf_error *perform(struct guardd *guardd, const struct guard_update *update,
                                struct survey *survey)
{
    if (update->action != GUARD_DO_OPEN)
        gate_flush(guardd->gate);
    if (!perform_defers_removals(update->action))
        routing_flush(guardd->routing);
    switch (update->action) {
    case GUARD_DO_PROTECT:
        perform_protect(guardd, survey, update);
        break;
    case GUARD_DO_UNPROTECT:
        addresses_unprotect(guardd->addresses, &update->gate.address);
        guardd->sockets_stale = true;
        break;
    case GUARD_DO_OPEN:
        return addresses_open(guardd->addresses, &update->gate.address, update->gate.until,
                              update->gate.metric, hf_boottime_ns());
    case GUARD_DO_SHUT:
        return addresses_shut(guardd->addresses, &update->gate.address);
    case GUARD_DO_ANNOUNCE:
        addresses_announce(guardd->addresses, &update->gate.address, update->gate.times, hf_boottime_ns());
        break;
    case GUARD_DO_PROBE:
        perform_probe(guardd, &update->gate.address);
        break;
    case GUARD_DO_CHECK:
        return perform_check(guardd, survey);
    case GUARD_DO_SERVICE_GATE:
        return service_gates_set(guardd->service_gates, update->service.lock, update->service.until,
                                 update->service.token);
    case GUARD_DO_ADVERT:
        return sockets_send(guardd->sockets, update->advert.interface, &update->advert.source,
                            &update->advert.destination, update->advert.bytes, update->advert.length);
    case GUARD_DO_ROUTE:
        if (update->routing.add)
            addresses_hurry_for(guardd->addresses, &update->routing.route, hf_boottime_ns());
        /* fall through */
    case GUARD_DO_RULE:
        routing_change(guardd->routing, update, hf_boottime_ns());
        break;
    case GUARD_DO_MACVLAN:
        guardd->sockets_stale = true;
        return perform_macvlan(guardd->network, update);
    case GUARD_DO_SEND:
        delay_meter_asked(&guardd->delays, update->link.server, hf_boottime_ns());
        links_send(guardd->links, update->link.server, update->link.bytes, update->link.length);
        break;
    case GUARD_DO_RECONNECT:
        links_reconnect(guardd->links, update->link.server);
        break;
    case GUARD_DO_FEED:
        return watchdog_feed(guardd->watchdog);
    case GUARD_DO_DISARM:
        return watchdog_stop(guardd->watchdog);
    case GUARD_DO_SAVE:
        return perform_save(guardd);
    case GUARD_DO_SAVE_NODE_LEASE:
        return node_lease_file_save(&guardd->node_lease, &update->node_lease);
    case GUARD_DO_TELL:
        control_tell(guardd->control, &update->news.frame);
        break;
    case GUARD_DO_REPLY:
        control_reply(guardd->control, update->news.client, &update->news.frame);
        break;
    case GUARD_DO_LOG:
        hf_log((uint8_t)update->log.priority, "%s", update->log.text);
        break;
    }
    return NULL;
}

static void perform_step(struct guardd *guardd, struct guard_event event)
{
    event.now = hf_boottime_ns();
    guard_reserve(guardd->guard, &event, &guardd->updates);
    guard_step(guardd->guard, &event, &guardd->updates);
}

static void perform_and_report(struct guardd *guardd, const struct guard_update *update)
{
    struct survey survey HF_CLEANUP(survey_free) = {.network = guardd->network};
    struct hf_error *error HF_CLEANUP(hf_error_freep) = perform(guardd, update, &survey);

    if (!guardd->backlog && addresses_have_backlog(guardd->addresses)) {
        guardd->backlog = true;
        perform_step(guardd, (struct guard_event){.type = GUARD_ON_BACKLOG, .present = true});
    }
    if (update->awaited || error != NULL)
        perform_step(guardd, (struct guard_event){.type = GUARD_ON_RESULT,
                                                  .update = update,
                                                  .text = error == NULL ? NULL : hf_error_text(error),
                                                  .network = &survey.seen,
                                                  .watchdog = watchdog_device(guardd->watchdog)});
}

void guardd_step(struct guardd *guardd, struct guard_event event)
{
    struct guard_update update;

    perform_step(guardd, event);
    if (guardd->performing)
        return;
    guardd->performing = true;
    while (guard_updates_take(&guardd->updates, &update))
        perform_and_report(guardd, &update);
    gate_flush(guardd->gate);
    routing_flush(guardd->routing);
    if (guard_starves_watchdog(guardd->guard))
        watchdog_starve(guardd->watchdog);
    guardd->performing = false;
    if (guardd->sockets_stale) {
        struct survey survey HF_CLEANUP(survey_free) = {.network = guardd->network};

        perform_listen_anew(guardd, &survey);
    }
}
