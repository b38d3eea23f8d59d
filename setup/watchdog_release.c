/* watchdog_release.c - see watchdog_release.h. */
#include "setup/watchdog_release.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "lib/control.h"
#include "lib/file.h"
#include "lib/xml.h"
#include "proto/attributes.h"
#include "proto/guard/watchdog_sysfs.h"
#include "proto/node_lease.h"
#include "setup/watchdog_devices.h"

enum {
    ASK_MS = 5000,
    LOOK_MS = 400, /* for each query while the device is open; two must fit into the margin */
    WITHDRAWAL_MS = 5000,
    POLL_MS = 100,
    MARGIN_MS = 1000, /* from the latest possible reset until the lock is free */
};

struct standing {
    size_t members;
    bool quorate, claims;
};

static struct hf_error *release_look(struct standing *standing, int limit_ms)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *view = NULL;
    struct hf_error *error = hf_control_connect(&control);
    const xmlNode *node, *state;

    if (error == NULL)
        error = hf_control_call(control, "<query what=\"cib\"/>", limit_ms, &cib);
    if (error == NULL)
        error = hf_control_call(control, "<query what=\"node\"/>", limit_ms, &view);
    if (error != NULL)
        return error;
    node = hf_xml_child(xmlDocGetRootElement(view), "node");
    state = cib_node_state(hf_xml_child(xmlDocGetRootElement(cib), "cib"), hf_xml_get_or(node, "name", ""));
    *standing = (struct standing){.claims = hf_xml_get(state, NODE_WATCHDOG) != NULL};
    hf_parse_bool(hf_xml_get(node, "quorate"), &standing->quorate);
    HF_XML_EACH (member, node, "member")
        standing->members++;
    return NULL;
}

static struct hf_error *release_refuse_nowayout(const char *device)
{
    return hf_error_new(HF_REFUSED,
                        "the kernel does not allow stopping %s\n"
                        "hint: set its driver's option nowayout=0 in /etc/modprobe.d, reboot this node, and "
                        "repeat the command",
                        device);
}

struct hf_error *watchdog_release_prepare(struct watchdog_release *release, const char *armed,
                                          uint32_t timeout_ms)
{
    struct standing standing = {0};
    struct hf_error *error = release_look(&standing, ASK_MS);

    *release = (struct watchdog_release){standing.members, timeout_ms, node_lease_read().held_until};
    if (error != NULL || armed == NULL)
        return error;
    if (watchdog_sysfs_initial(armed, "nowayout") == '1')
        return release_refuse_nowayout(armed);
    if (!standing.quorate)
        return hf_error_new(HF_NO_QUORUM,
                            "this node has no quorum, and the other nodes may rely on its watchdog\n"
                            "hint: repeat the command when the node has quorum");
    return NULL;
}

/* Opening and closing the device feed it too.  The lock servers never take back time that they have granted.
 */
static bool release_may_feed(struct watchdog_release *release, const struct node_lease *lease)
{
    if (lease->held_until > release->held_until)
        release->held_until = lease->held_until;
    return !lease->is_bound ||
           hf_boottime_ms() + release->timeout_ms + MARGIN_MS < release->held_until / 1000000;
}

static struct hf_error *release_give_up(void)
{
    return hf_error_new(HF_FAILED, "the other nodes may still rely on it\n"
                                   "hint: repeat the command when the cluster is stable");
}

/* The lease is read second.  Once the claim is gone, the file is that of the guard without a watchdog. */
static struct hf_error *release_await_withdrawal(struct watchdog_release *release, int fd)
{
    for (int64_t end = hf_monotonic_ms() + WITHDRAWAL_MS; hf_monotonic_ms() < end; hf_sleep_ms(POLL_MS)) {
        struct standing standing = {0};
        struct hf_error *error = release_look(&standing, LOOK_MS);
        struct node_lease lease = node_lease_read();

        if (error == NULL && standing.quorate && standing.members >= release->members && !standing.claims &&
            (!lease.is_bound || lease.is_settled))
            return NULL;
        hf_error_free(error);
        if (!release_may_feed(release, &lease))
            break;
        ioctl(fd, WDIOC_KEEPALIVE, NULL);
    }
    return release_give_up();
}

struct hf_error *watchdog_release_finish(struct watchdog_release *release, const char *device)
{
    const struct node_lease lease = node_lease_read();
    struct hf_error *error;
    int fd;

    if (!release_may_feed(release, &lease))
        return release_give_up();
    fd = open(device, O_WRONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return hf_error_errno(errno, "cannot open %s", device);
    error = release_await_withdrawal(release, fd);
    if (error != NULL) {
        close(fd);
        return error;
    }
    return watchdog_disarm(fd) ? NULL : release_refuse_nowayout(device);
}
