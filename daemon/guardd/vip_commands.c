/* vip_commands.c - see vip_commands.h. */
#include "daemon/guardd/vip_commands.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "daemon/guardd/hooks_client.h"
#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/print.h"
#include "proto/guard/agent_client.h"
#include "proto/guard/hooks_users.h"
#include "proto/guard/vip_options.h"

enum { CHECK_MS = 1000 /* timeout of optional checks */ };
enum { RETRY_MS = 100 };
/* Makes a node with a fault the last choice. */
enum { POOR_WEIGHT = -1000 };

static void say(const struct vip_command *command, const char *format, ...) HF_PRINTF(2, 3);
static void say(const struct vip_command *command, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    if (command->outcome == NULL) {
        hf_print_message("%s\n", text);
        return;
    }
    free(command->outcome->message);
    command->outcome->message = hf_strdup(strrchr(text, '\n') != NULL ? strrchr(text, '\n') + 1 : text);
}

/* An exit reason is a single line, so a hint stays on that line. */
int vip_complain(const struct vip_command *command, int code, struct hf_error *error)
{
    char *line HF_CLEANUP(hf_freep) = hf_hints_inline(hf_error_text(error), '\n');

    say(command, "%s", line);
    hf_error_free(error);
    return code;
}

/* --- what depends on this machine's interfaces --- */

static bool same_network(const struct sockaddr *own, const struct sockaddr *mask,
                         const struct gate_address *address, uint8_t *prefix)
{
    const uint8_t *a, *m, *b;
    size_t length;

    if (own == NULL || mask == NULL ||
        own->sa_family != (guard_address_is_ipv4(address) ? AF_INET : AF_INET6))
        return false;
    if (own->sa_family == AF_INET) {
        a = (const uint8_t *)&((const struct sockaddr_in *)(const void *)own)->sin_addr;
        m = (const uint8_t *)&((const struct sockaddr_in *)(const void *)mask)->sin_addr;
        b = &address->bytes[12];
        length = 4;
    } else {
        a = (const uint8_t *)&((const struct sockaddr_in6 *)(const void *)own)->sin6_addr;
        m = (const uint8_t *)&((const struct sockaddr_in6 *)(const void *)mask)->sin6_addr;
        b = address->bytes;
        length = 16;
    }
    *prefix = 0;
    for (size_t i = 0; i < length; i++) {
        if ((a[i] & m[i]) != (b[i] & m[i]))
            return false;
        *prefix = (uint8_t)(*prefix + __builtin_popcount(m[i]));
    }
    return *prefix > 0 && *prefix < length * 8;
}

/* Finds the interface whose subnet contains address, and that subnet's prefix.  nic limits the search unless
 * "". */
static bool find_network(const struct ifaddrs *all, const struct gate_address *address, const char *nic,
                         const char **found, uint8_t *prefix)
{
    for (const struct ifaddrs *one = all; one != NULL; one = one->ifa_next) {
        if (*nic != '\0' && strcmp(nic, one->ifa_name) != 0)
            continue;
        if (!same_network(one->ifa_addr, one->ifa_netmask, address, prefix))
            continue;
        *found = one->ifa_name;
        return true;
    }
    return false;
}

/* Derives a missing nic from the first address's subnet, and missing netmasks from the nic.  A missing
 * interface is not an error, because it may appear later. */
static struct hf_error *complete(struct vip_options *options)
{
    struct vip_config *vip = &options->vip;
    struct ifaddrs *all = NULL;
    bool lacks = vip->interface[0] == '\0';

    for (unsigned i = 0; i < vip->address_count; i++)
        lacks = lacks || !options->prefix_given[i];
    if (!lacks)
        return NULL; /* The listing grows with the number of VIPs. */
    if (getifaddrs(&all) != 0)
        return hf_error_errno(errno, "cannot list the network interfaces");
    for (unsigned i = 0; i < vip->address_count; i++) {
        struct vip_address *address = vip_options_address(options, i);
        const char *nic;
        uint8_t prefix;
        bool found = find_network(all, &address->address, vip->interface, &nic, &prefix);

        if (!found && vip->interface[0] == '\0')
            guard_copy(vip->interface, sizeof(vip->interface), VIP_ANY_INTERFACE);
        if (found && vip->interface[0] == '\0')
            guard_copy(vip->interface, sizeof(vip->interface), nic);
        if (found && !options->prefix_given[i])
            address->prefix = prefix;
    }
    freeifaddrs(all);
    return NULL;
}

/* Parses and completes the parameters.  On failure, *code is the OCF exit code. */
static struct hf_error *read_options(const struct vip_command *command, struct vip_options *options,
                                     int *code)
{
    struct hf_error *error = vip_options_parse(command->id, command->words, command->count, options);

    *code = OCF_ERR_CONFIGURED;
    if (error != NULL)
        return error;
    *code = OCF_ERR_GENERIC;
    return complete(options);
}

/* --- commands --- */

/* Repeats the order if the guard restarts before it answers.  Every order names a state, so that is safe. */
static struct hf_error *deliver(const struct vip_command *command, const struct guard_frame *frame,
                                char **refusal)
{
    int64_t until = hf_monotonic_ms() + command->timeout_ms;

    for (int left = command->timeout_ms;;) {
        struct guard_agent *agent = NULL;
        struct hf_error *error = guard_agent_open(command->socket, command->id, left, &agent);

        if (error != NULL)
            return error;
        error = guard_agent_order(agent, frame, left, refusal);
        guard_agent_close(agent);
        left = (int)(until - hf_monotonic_ms()) - RETRY_MS;
        if (error == NULL || hf_error_kind(error) != HF_FAILED || left <= 0)
            return error;
        hf_error_free(error);
        hf_sleep_ms(RETRY_MS);
    }
}

int vip_give_order(const struct vip_command *command, struct guard_frame *frame)
{
    char *refusal HF_CLEANUP(hf_freep) = NULL;
    struct hf_error *error = deliver(command, frame, &refusal);

    if (error != NULL)
        return vip_complain(command, OCF_ERR_GENERIC, error);
    if (refusal == NULL)
        return OCF_SUCCESS;
    say(command, "%s", refusal);
    return OCF_ERR_GENERIC;
}

/* Hooks get half of the time, and the guard the rest. */
static struct hooks_client hooks_of(const struct vip_command *command)
{
    return (struct hooks_client){
        .id = command->id, .guard_socket = command->socket, .timeout_ms = command->timeout_ms / 2};
}

int vip_start(const struct vip_command *command)
{
    struct vip_options options;
    int code;
    struct hf_error *error = read_options(command, &options, &code);
    const struct hooks_client hooks = hooks_of(command);

    if (error == NULL)
        error = hooks_client_configure(&hooks, command->words, command->count);
    if (error != NULL)
        return vip_complain(command, code, error);
    return vip_give_order(command, &(struct guard_frame){.type = GUARD_VIP_START, .vip = options.vip});
}

int vip_find_interface(const struct vip_command *command)
{
    struct vip_options options;
    int code;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = read_options(command, &options, &code);

    return error == NULL && strcmp(options.vip.interface, VIP_ANY_INTERFACE) == 0 ? OCF_SUCCESS
                                                                                  : vip_start(command);
}

static int give_named(const struct vip_command *command, enum guard_frame_type type)
{
    struct guard_frame frame = {.type = type};

    guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), command->id);
    if (command->successor != NULL)
        guard_copy(frame.vip_order.node, sizeof(frame.vip_order.node), command->successor);
    /* The guard times out first, so that it can report the reason. */
    if (type == GUARD_VIP_PROMOTE)
        frame.vip_order.wait_ms = (uint32_t)(command->timeout_ms - command->timeout_ms / 10);
    return vip_give_order(command, &frame);
}

int vip_stop(const struct vip_command *command)
{
    const struct hooks_client hooks = hooks_of(command);
    int code = give_named(command, GUARD_VIP_STOP);

    /* A failed stop would get the node fenced, and a slow hook is no reason for that. */
    if (code == OCF_SUCCESS)
        hf_error_free(hooks_client_stopped(&hooks));
    return code;
}

int vip_promote(const struct vip_command *command)
{
    return give_named(command, GUARD_VIP_PROMOTE);
}

/* Skips malformed words and unknown VIPs.  Uses half of the timeout, so that the other VIPs cannot make the
 * first demotion fail. */
static struct hf_error *demote_others(const struct vip_command *command)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(command->socket, command->id, command->timeout_ms / 2, &agent);

    for (int i = 0; i < command->count && error == NULL; i++) {
        struct guard_frame frame = {.type = GUARD_VIP_DEMOTE};
        char *node = command->words[i], *id = strsep(&node, "=");

        if (node == NULL || strlen(id) > VIP_ID_MAX || !guard_name_ok(id) || !guard_name_ok(node)) {
            say(command, "%s: expected ID=NODE", id);
            continue;
        }
        guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), id);
        guard_copy(frame.vip_order.node, sizeof(frame.vip_order.node), node);
        error = guard_agent_post(agent, &frame);
    }
    if (error == NULL)
        error = guard_agent_post(agent, NULL);
    guard_agent_close(agent);
    return error;
}

int vip_demote(const struct vip_command *command)
{
    int code = give_named(command, GUARD_VIP_DEMOTE);
    struct hf_error *error = code == OCF_SUCCESS && command->count > 0 ? demote_others(command) : NULL;

    return error != NULL ? vip_complain(command, code, error) : code;
}

/* A problem with hooks is reported, but the address is served. */
static void monitor_hooks(const struct vip_command *command)
{
    struct hooks_client hooks = hooks_of(command);
    struct hf_error *error;

    if (hooks.timeout_ms > CHECK_MS)
        hooks.timeout_ms = CHECK_MS;
    error = hooks_client_monitored(&hooks);
    if (error != NULL)
        vip_complain(command, OCF_SUCCESS, error);
}

int vip_monitor(const struct vip_command *command)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(command->socket, command->id, command->timeout_ms, &agent);
    const struct vip_state *state;
    int code = OCF_NOT_RUNNING;

    if (error != NULL)
        return vip_complain(command, OCF_ERR_GENERIC, error);
    state = guard_agent_vip(agent, command->id);
    if (state != NULL) {
        bool master = state->state == VRRP_MASTER;
        int weight = state->poor || state->state == VRRP_FAULT ? POOR_WEIGHT : state->track_weight;

        if (command->outcome != NULL)
            command->outcome->weight = weight;
        else
            printf("%s %u %d %s\n", vip_state_name(state->state), state->priority, weight, state->reason);
        fflush(stdout);
        monitor_hooks(command);
        if (state->fault[0] != '\0')
            say(command, "%s", state->fault);
        code = !master                                                    ? OCF_SUCCESS
               : guard_agent_address_fault(agent, command->id)[0] != '\0' ? OCF_FAILED_PROMOTED
                                                                          : OCF_RUNNING_PROMOTED;
    }
    guard_agent_close(agent);
    return code;
}

/* Fails if another VIP on the interface has the same VRID. */
static int check_vrid(const struct vip_command *command, const struct vip_config *vip)
{
    struct guard_agent *agent = NULL;
    struct hf_error *error HF_CLEANUP(hf_error_freep) =
        guard_agent_open(command->socket, NULL, CHECK_MS, &agent);
    const struct vip_state *others;
    size_t count;
    int code = OCF_SUCCESS;

    if (error != NULL)
        return OCF_SUCCESS; /* the guard, once it runs, refuses it too */
    others = guard_agent_vips(agent, &count);
    for (size_t i = 0; i < count; i++) {
        if (others[i].vrid != vip->vrid || strcmp(others[i].interface, vip->interface) != 0 ||
            strcmp(others[i].id, vip->id) == 0)
            continue;
        say(command, "vrid: %u is already used by VIP %s on %s; hint: change or omit vrid", vip->vrid,
            others[i].id, vip->interface);
        code = OCF_ERR_CONFIGURED;
    }
    guard_agent_close(agent);
    return code;
}

int vip_check(const struct vip_command *command)
{
    struct vip_options options;
    int code;
    struct hf_error *error = read_options(command, &options, &code);

    if (error != NULL)
        return vip_complain(command, code, error);
    return options.vip.vrid == 0 || options.vip.advert_interface[0] != '\0'
               ? OCF_SUCCESS
               : check_vrid(command, &options.vip);
}

int vip_validate(const struct vip_command *command)
{
    int code = vip_check(command);
    struct vip_options options;
    struct hf_error *error = NULL;

    if (code != OCF_SUCCESS)
        return code;
    error = read_options(command, &options, &code);
    if (error == NULL && strcmp(options.vip.interface, VIP_ANY_INTERFACE) == 0)
        error = hf_error_new(
            HF_REFUSED,
            "nic: no network interface here has an address in the network of the first VIP address\n"
            "hint: correct the address, or set nic");
    else if (error == NULL && if_nametoindex(options.vip.interface) == 0)
        error = hf_error_new(HF_REFUSED, "nic: there is no network interface %s here", options.vip.interface);
    else if (error == NULL && if_nametoindex(vip_advert_interface(&options.vip)) == 0)
        error = hf_error_new(HF_REFUSED, "advert_nic: there is no network interface %s here",
                             options.vip.advert_interface);
    if (error == NULL)
        error = hooks_check_users(command->words, command->count);
    return error != NULL ? vip_complain(command, OCF_ERR_INSTALLED, error) : OCF_SUCCESS;
}
