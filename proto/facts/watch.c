/* watch.c - see watch.h. */
#include "proto/facts/watch.h"

#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

/* A dangling link also counts, because systemd marks a running unit with one. */
static uint64_t watch_file(const char *path)
{
    struct stat status;

    if (stat(path, &status) != 0 && lstat(path, &status) != 0)
        return 0;
    if (S_ISCHR(status.st_mode)) /* A masked unit is a link to /dev/null. */
        return 1;
    return (uint64_t)status.st_ctim.tv_sec * 1000000000 + (uint64_t)status.st_ctim.tv_nsec +
           (uint64_t)status.st_ino * 1000003 + (uint64_t)status.st_size;
}

/* The kernel increments the generation with every change of the rules. */
static uint64_t watch_firewall(int netlink)
{
    struct {
        struct nlmsghdr header;
        struct nfgenmsg family;
        struct nlattr attribute;
        uint32_t generation;
    } message = {.header = {.nlmsg_len = NLMSG_LENGTH(sizeof(struct nfgenmsg)),
                            .nlmsg_type = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETGEN,
                            .nlmsg_flags = NLM_F_REQUEST}};

    if (send(netlink, &message, message.header.nlmsg_len, 0) < 0 ||
        recv(netlink, &message, sizeof(message), MSG_DONTWAIT) != (ssize_t)sizeof(message) ||
        message.header.nlmsg_type == NLMSG_ERROR || message.attribute.nla_type != NFTA_GEN_ID)
        return 0;
    return message.generation;
}

static uint64_t watch_interface(int fd, const char *name)
{
    struct ifreq request = {0};
    uint64_t mtu;

    snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", name);
    if (ioctl(fd, SIOCGIFMTU, &request) != 0)
        return 0;
    mtu = (uint64_t)request.ifr_mtu;
    return mtu * 2 + (ioctl(fd, SIOCGIFFLAGS, &request) == 0 && (request.ifr_flags & IFF_MULTICAST) != 0);
}

int64_t watch_signature(const char *target, int *netlink)
{
    uint64_t value;

    if (*target != '/' && *netlink < 0)
        *netlink = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER);
    if (*target == '/')
        value = watch_file(target);
    else if (*netlink < 0)
        value = 0;
    else if (strcmp(target, WATCH_FIREWALL) == 0)
        value = watch_firewall(*netlink);
    else
        value = watch_interface(*netlink, target);
    return (int64_t)(value % INT64_MAX) + 1;
}
