/* host.c - see host.h. */
#include "daemon/checkd/kernel/host.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "daemon/checkd/kernel/firewall.h"
#include "daemon/checkd/kernel/nft_rules.h"
#include "daemon/checkd/kernel/sysctl.h"
#include "daemon/checkd/kernel/sync.h"
#include "daemon/checkd/kernel/netlink_blocking.h"
#include "lib/alloc.h"
#include "lib/log.h"

struct host {
    struct repairs *repairs;
    struct sysctls *settings;
    struct firewall *firewall;
    struct sync *sync;
    char *timeouts_file; /* stores the original timeouts */
};

/* --- settings --- */

static void want(struct host *host, const char *name, const char *value)
{
    struct hf_error *error = sysctls_want(host->settings, name, value);

    if (error != NULL)
        hf_warn("%s", hf_error_text(error));
    hf_error_free(error);
}

/* Whether a setting begins with this digit now. */
static bool has_value(const char *path, char digit)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    char value = '\0';
    bool same = fd >= 0 && read(fd, &value, 1) == 1 && value == digit;

    if (fd >= 0)
        close(fd);
    return same;
}

/* Whether any interface uses strict reverse path filtering. */
static bool is_strict(void)
{
    bool strict = false;
    glob_t found;

    if (glob("/proc/sys/net/ipv4/conf/*/rp_filter", 0, NULL, &found) != 0)
        return false;
    for (size_t i = 0; i < found.gl_pathc && !strict; i++)
        strict = has_value(found.gl_pathv[i], '1');
    globfree(&found);
    return strict;
}

/* With DR or a tunnel, the reply to a check through the service comes from the VIP.  The kernel must accept
 * it even if the VIP is a local address. */
static void set_via_services(struct host *host, const struct service *const *services, size_t count)
{
    bool any = false;

    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < services[i]->count && !any; k++)
            any = services[i]->servers[k].check->via && services[i]->servers[k].forward != FORWARD_NAT;
    want(host, "net/ipv4/conf/all/accept_local", any ? "1" : NULL);
    if (!any || is_strict())
        want(host, "net/ipv4/conf/all/rp_filter", any ? "2" : NULL);
}

/* A server of weight 0 must not get new connections from persistent clients either.  A connection to a
 * removed server must expire, so that its packets are not dropped silently. */
static void set_kernel(struct host *host, const struct service *const *services, size_t count)
{
    bool masquerade = false;

    for (size_t i = 0; i < count; i++)
        masquerade = masquerade || services[i]->masquerade;
    want(host, "net/ipv4/vs/expire_quiescent_template", count > 0 ? "1" : NULL);
    want(host, "net/ipv4/vs/expire_nodest_conn", count > 0 ? "1" : NULL);
    /* Other software turns this off.  A client that reuses a port would then stay with its old server. */
    if (count == 0 || has_value("/proc/sys/net/ipv4/vs/conn_reuse_mode", '0'))
        want(host, "net/ipv4/vs/conn_reuse_mode", count > 0 ? "1" : NULL);
    want(host, "net/ipv4/vs/conntrack", masquerade ? "1" : NULL);
    set_via_services(host, services, count);
}

/* --- timeouts --- */

static void take_timeouts(void *context, const struct nlmsghdr *answer)
{
    message_take_timeouts(answer, context);
}

static uint32_t longer(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* Timeouts apply to all services.  The longest one wins, so that no service loses connections early. */
static struct timeouts wanted_timeouts(const struct service *const *services, size_t count)
{
    struct timeouts wanted = {0};

    for (size_t i = 0; i < count; i++) {
        wanted.tcp = longer(wanted.tcp, services[i]->timeouts.tcp);
        wanted.fin = longer(wanted.fin, services[i]->timeouts.fin);
        wanted.udp = longer(wanted.udp, services[i]->timeouts.udp);
    }
    return wanted;
}

static bool read_before(const struct host *host, struct timeouts *before)
{
    uint32_t *const values[] = {&before->tcp, &before->fin, &before->udp};
    char line[64] = "", *at = line;
    FILE *file = fopen(host->timeouts_file, "re");
    bool found = file != NULL && fgets(line, sizeof(line), file) != NULL;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(values); i++)
        *values[i] = (uint32_t)strtoul(at, &at, 10);
    if (file != NULL)
        fclose(file);
    return found;
}

static void write_before(const struct host *host, const struct timeouts *before)
{
    FILE *file = fopen(host->timeouts_file, "we");

    if (file == NULL || fprintf(file, "%u %u %u\n", before->tcp, before->fin, before->udp) < 0 ||
        fclose(file) != 0)
        hf_warn("cannot write %s: %s", host->timeouts_file, strerror(errno));
}

/* Timeouts that no service specifies get their original values. */
static void set_timeouts(struct host *host, const struct service *const *services, size_t count)
{
    struct timeouts wanted = wanted_timeouts(services, count), before = {0};
    bool named = wanted.tcp + wanted.fin + wanted.udp > 0, known = read_before(host, &before);
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct netlink_blocking netlink;
    struct hf_error *error;

    if (!named && !known)
        return;
    error = netlink_blocking_open(&netlink);
    if (error != NULL) {
        hf_error_free(error);
        return;
    }
    if (!known) {
        message_ask_timeouts(&request, netlink.family, netlink.sequence);
        netlink_blocking_say(&netlink, &request, take_timeouts, &before);
        write_before(host, &before);
    }
    wanted = (struct timeouts){wanted.tcp == 0 ? before.tcp : wanted.tcp,
                               wanted.fin == 0 ? before.fin : wanted.fin,
                               wanted.udp == 0 ? before.udp : wanted.udp};
    message_timeouts(&request, netlink.family, netlink.sequence, &wanted);
    netlink_blocking_say(&netlink, &request, NULL, NULL);
    netlink_blocking_close(&netlink);
    if (!named)
        unlink(host->timeouts_file);
}

/* --- services --- */

struct hf_error *host_serve(struct host *host, const struct service *const *services, size_t count)
{
    HF_CLEANUP(hf_freep) char *rules = nft_rules_text(services, count);
    struct hf_error *error = sync_check(services, count);

    if (error == NULL)
        error = firewall_set(host->firewall, rules);
    if (error != NULL)
        return error;
    set_kernel(host, services, count);
    set_timeouts(host, services, count);
    sync_serve(host->sync, services, count);
    if (count == 0)
        sysctls_restore(host->settings);
    return NULL;
}

void host_compare(struct host *host)
{
    sysctls_compare(host->settings, host->repairs, time(NULL));
}

bool host_is_ready(const struct host *host)
{
    return sync_is_ready(host->sync);
}

void host_status(const struct host *host, struct hf_buf *out)
{
    sync_status(host->sync, out);
}

/* --- creation and cleanup --- */

struct hf_error *host_new(qb_loop_t *loop, const struct host_spec *spec, struct host **result)
{
    struct host *host = hf_calloc(1, sizeof(*host));
    HF_CLEANUP(hf_freep) char *settings = hf_asprintf("%s/settings", spec->folder);
    HF_CLEANUP(hf_freep) char *rules = hf_asprintf("%s/rules", spec->folder);
    struct hf_error *error;

    host->repairs = spec->repairs;
    host->timeouts_file = hf_asprintf("%s/timeouts", spec->folder);
    host->settings = sysctls_new("/proc/sys", settings);
    host->firewall = firewall_new(loop, rules, spec->repairs);
    error = sync_new(loop, host->settings, spec->table, spec->ready, spec->context, &host->sync);
    if (error != NULL)
        host_free(HF_STEAL(host));
    *result = host;
    return error;
}

void host_free(struct host *host)
{
    if (host == NULL)
        return;
    sync_free(host->sync);
    firewall_free(host->firewall);
    sysctls_free(host->settings);
    free(host->timeouts_file);
    free(host);
}
