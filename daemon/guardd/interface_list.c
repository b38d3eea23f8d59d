/* interface_list.c - see interface_list.h. */
#include "daemon/guardd/interface_list.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/alloc.h"

enum { IP_MTU_MIN = 68 /* RFC 791 */, MORE = -1 };

static const struct rtattr *find_attribute(const struct rtattr *first, int length, unsigned short type)
{
    for (const struct rtattr *at = first; RTA_OK(at, length); at = RTA_NEXT(at, length))
        if ((at->rta_type & NLA_TYPE_MASK) == type)
            return at;
    return NULL;
}

static bool is_port(const struct rtattr *info)
{
    const struct rtattr *kind =
        info == NULL ? NULL : find_attribute(RTA_DATA(info), (int)RTA_PAYLOAD(info), IFLA_INFO_SLAVE_KIND);

    return kind != NULL && (strcmp(RTA_DATA(kind), "bridge") == 0 || strcmp(RTA_DATA(kind), "bond") == 0);
}

static void take_interface(struct interface_list *list, const struct nlmsghdr *message)
{
    const struct ifinfomsg *link = NLMSG_DATA(message);
    int length = (int)IFLA_PAYLOAD(message);
    const struct rtattr *name = find_attribute(IFLA_RTA(link), length, IFLA_IFNAME);
    const struct rtattr *mtu = find_attribute(IFLA_RTA(link), length, IFLA_MTU);
    struct listed_interface interface = {
        .ifindex = link->ifi_index,
        .link_type = link->ifi_type,
        .has_ip =
            link->ifi_type != ARPHRD_CAN && (mtu == NULL || *(const uint32_t *)RTA_DATA(mtu) >= IP_MTU_MIN),
        .is_port = is_port(find_attribute(IFLA_RTA(link), length, IFLA_LINKINFO))};

    snprintf(interface.name, sizeof(interface.name), "%s", name == NULL ? "" : (const char *)RTA_DATA(name));
    hf_grow(&list->items, &list->capacity, list->count + 1, sizeof(interface));
    list->items[list->count++] = interface;
}

/* Reads one datagram of the answer.  Returns MORE, 0 or errno. */
static int receive(int fd, struct interface_list *list)
{
    char bytes[32768] __attribute__((aligned(8)));
    ssize_t length = TEMP_FAILURE_RETRY(recv(fd, bytes, sizeof(bytes), 0));

    if (length <= 0)
        return length == 0 ? EIO : errno;
    for (const struct nlmsghdr *message = (const void *)bytes; NLMSG_OK(message, length);
         message = NLMSG_NEXT(message, length)) {
        if (message->nlmsg_type == NLMSG_DONE)
            return 0;
        if (message->nlmsg_type == NLMSG_ERROR)
            return -((const struct nlmsgerr *)NLMSG_DATA(message))->error;
        if (message->nlmsg_type == RTM_NEWLINK)
            take_interface(list, message);
    }
    return MORE;
}

static int compare(const void *one, const void *other)
{
    int a = ((const struct listed_interface *)one)->ifindex;
    int b = ((const struct listed_interface *)other)->ifindex;

    return (a > b) - (a < b);
}

struct hf_error *interface_list_read(struct interface_list *list)
{
    const struct {
        struct nlmsghdr header;
        struct ifinfomsg link;
    } request = {.header = {.nlmsg_len = sizeof(request),
                            .nlmsg_type = RTM_GETLINK,
                            .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP}};
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    int result = fd < 0 || send(fd, &request, sizeof(request), 0) < 0 ? errno : MORE;

    while (result == MORE)
        result = receive(fd, list);
    if (fd >= 0)
        close(fd);
    if (list->count > 0)
        qsort(list->items, list->count, sizeof(*list->items), compare);
    return result == 0 ? NULL : hf_error_errno(result, "cannot list the network interfaces");
}

void interface_list_clear(struct interface_list *list)
{
    free(list->items);
    *list = (struct interface_list){0};
}

const struct listed_interface *interface_list_find(const struct interface_list *list, int ifindex)
{
    const struct listed_interface key = {.ifindex = ifindex};

    return list->count == 0 ? NULL : bsearch(&key, list->items, list->count, sizeof(key), compare);
}

bool interface_exists(int ifindex)
{
    char name[IF_NAMESIZE];

    return if_indextoname((unsigned)ifindex, name) != NULL;
}
