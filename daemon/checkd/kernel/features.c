/* features.c - see features.h. */
#include "daemon/checkd/kernel/features.h"

#include <errno.h>
#include <linux/ip_vs.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/kernel/netlink_blocking.h"
#include "lib/alloc.h"

enum { TRIAL_MARK = 0x7ffffffe };

struct trial {
    struct netlink_blocking netlink;
    struct table_service service;
};

static void take_server(void *context, const struct nlmsghdr *answer)
{
    message_take_server(answer, context);
}

static int change(struct trial *trial, enum table_change what, const struct table_server *server)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};

    message_change(&request, trial->netlink.family, trial->netlink.sequence, what, &trial->service, server);
    return netlink_blocking_say(&trial->netlink, &request, NULL, NULL);
}

/* Whether the kernel supports a tunnel type.  A kernel without support silently uses ipip. */
static bool has_tunnel(struct trial *trial, const struct tunnel *tunnel)
{
    struct table_server server = {
        .at = {{10, 255, 255, 254}, AF_INET, 0}, .forward = FORWARD_TUN, .tunnel = *tunnel};
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    const struct table_server *found;
    bool has;

    if (change(trial, TABLE_ADD_SERVER, &server) != 0)
        return false;
    message_ask(&request, trial->netlink.family, trial->netlink.sequence, &trial->service);
    netlink_blocking_say(&trial->netlink, &request, take_server, &trial->service);
    found = table_find_server(&trial->service, &server.at);
    has = found != NULL && found->tunnel.type == tunnel->type;
    change(trial, TABLE_REMOVE_SERVER, &server);
    free(HF_STEAL(trial->service.servers));
    trial->service.count = trial->service.capacity = 0;
    return has;
}

static struct hf_error *refusal(int error, const struct service *service, const char *engine)
{
    if (error == ENOENT && *engine != '\0')
        return hf_error_new(HF_REFUSED, "this kernel has no persistence engine '%s' (module ip_vs_pe_%s)",
                            engine, engine);
    if (error == ENOENT)
        return hf_error_new(HF_REFUSED, "this kernel has no scheduler '%s' (module ip_vs_%s)",
                            service->scheduler, service->scheduler);
    if (error == EAFNOSUPPORT)
        return hf_error_new(HF_REFUSED, "this kernel's IPVS does not support IPv6");
    return hf_error_new(HF_REFUSED, "this kernel's IPVS refuses scheduler %s: %s", service->scheduler,
                        strerror(error));
}

/* Adds a trial service with this persistence engine ("" for none), tests the tunnels, and removes it. */
static struct hf_error *run_once_service(struct trial *trial, const struct service *service,
                                         const char *engine)
{
    static const char *const tunnels[] = {"ipip", "gue", "gre"};
    struct hf_error *error = NULL;
    int result;

    memcpy(trial->service.engine, engine, strlen(engine) + 1);
    change(trial, TABLE_REMOVE_SERVICE, NULL); /* a killed daemon may have left it */
    result = change(trial, TABLE_ADD_SERVICE, NULL);
    if (result != 0)
        return refusal(result, service, engine);
    for (size_t i = 0; i < service->count && error == NULL; i++) {
        const struct tunnel *tunnel = &service->servers[i].tunnel;

        if (tunnel->type != IP_VS_CONN_F_TUNNEL_TYPE_IPIP &&
            (i == 0 || tunnel->type != service->servers[i - 1].tunnel.type) &&
            service->key.at.family == AF_INET && !has_tunnel(trial, tunnel))
            error = hf_error_new(HF_REFUSED, "this kernel's IPVS does not support %s tunnels",
                                 tunnels[tunnel->type]);
    }
    change(trial, TABLE_REMOVE_SERVICE, NULL);
    return error;
}

/* Returns the features that a service needs, as a key for the cache of successful trials. */
static char *needs_of(const struct service *service)
{
    unsigned tunnels = 0;

    for (size_t i = 0; i < service->count; i++)
        tunnels |= 1U << service->servers[i].tunnel.type;
    return hf_asprintf("\n%u %s %s %u\n", service->key.at.family, service->scheduler, service->engine,
                       tunnels);
}

struct hf_error *features_check(const struct service *service, char **known)
{
    HF_CLEANUP(hf_freep) char *needs = needs_of(service), *before = NULL;
    struct trial trial = {.service = {.key = {.at.family = service->key.at.family, .mark = TRIAL_MARK},
                                      .flags = service->flags,
                                      .persist = service->persist,
                                      .netmask = service->netmask}};
    struct hf_error *error;

    if (*known != NULL && strstr(*known, needs) != NULL)
        return NULL;
    error = netlink_blocking_open(&trial.netlink);
    if (error != NULL)
        return error;
    memcpy(trial.service.scheduler, service->scheduler, sizeof(trial.service.scheduler));
    error = run_once_service(&trial, service, "");
    if (error == NULL && *service->engine != '\0')
        error = run_once_service(&trial, service, service->engine);
    netlink_blocking_close(&trial.netlink);
    if (error == NULL) {
        before = *known;
        *known = hf_asprintf("%s%s", before == NULL ? "" : before, needs);
    }
    return error;
}
