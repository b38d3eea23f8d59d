/* facts_network.c - see facts.h: corosync.conf, its links, and what the firewall does to them. */
#include <arpa/inet.h>
#include <net/if.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "cli/check/facts.h"
#include "cli/check/firewall.h"
#include "proto/conf/corosync_conf.h"
#include "cli/config/hosts.h"
#include "lib/process/program.h"
#include "cli/session/session.h"

#define COROSYNC_CONF "/etc/corosync/corosync.conf"
#define SETUP "'holdfast setup NAME' makes a cluster of this machine, 'holdfast join TOKEN' a node of one"

enum { LINKS = 8, NODES = 64, NFT_MS = 10000, COROSYNC_PORT = 5405, PROTOCOL_VRRP = 112, LEAST_SERVERS = 3 };

/* A corosync link, as seen from this machine. */
struct link {
    char interface[IFNAMSIZ]; /* "" if this machine has no address on the link */
    char *peer;               /* the address of another node */
    int nodes;
};

/* --- addresses --- */

/* Resolves a host name, or returns NULL. The caller frees the result. */
static char *look_up(const char *host)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_DGRAM};
    struct addrinfo *found = NULL;
    char text[NI_MAXHOST];
    char *address = NULL;

    if (getaddrinfo(host, NULL, &hints, &found) != 0)
        return NULL;
    if (getnameinfo(found->ai_addr, found->ai_addrlen, text, sizeof(text), NULL, 0, NI_NUMERICHOST) == 0)
        address = hf_strdup(text);
    freeaddrinfo(found);
    return address;
}

static bool is_loopback(const char *address)
{
    return strncmp(address, "127.", 4) == 0 || strcmp(address, "::1") == 0;
}

/* --- corosync.conf --- */

static void add_node(struct hf_buf *facts, const char *host, struct link *link)
{
    HF_CLEANUP(hf_freep) char *address = look_up(host);
    char interface[IFNAMSIZ];

    link->nodes++;
    if (address == NULL) {
        CHECK_FACT(facts, "unknown-host", COROSYNC_CONF, host);
    } else if (is_loopback(address)) {
        HF_CLEANUP(hf_freep)
        char *text =
            strcmp(host, address) == 0
                ? hf_asprintf(COROSYNC_CONF
                              " has %s as a node's address, which no other machine reaches: it is an "
                              "example. " SETUP,
                              host)
                : hf_asprintf(COROSYNC_CONF
                              " names %s, which is %s here, and no other machine reaches that: write "
                              "its real address in its place, there or in /etc/hosts",
                              host, address);

        CHECK_FACT(facts, "corosync.conf", text);
    } else if (hosts_interface(address, interface)) {
        memcpy(link->interface, interface, sizeof(interface));
    } else if (link->peer == NULL) {
        link->peer = HF_STEAL(address);
    }
}

static void read_links(struct hf_buf *facts, const char *text, struct link links[LINKS])
{
    for (int l = 0; l < LINKS; l++) {
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("nodelist.node.ring%d_addr", l);

        for (int i = 0; i < NODES; i++) {
            HF_CLEANUP(hf_freep) char *host = corosync_conf_get(text, path, i);

            if (host == NULL)
                break;
            add_node(facts, host, &links[l]);
        }
        if (links[l].peer != NULL && *links[l].interface == '\0')
            CHECK_FACT(facts, "corosync.conf",
                       COROSYNC_CONF
                       " has no address of this machine: it is another cluster's, or an example");
    }
}

/* Adds the interface's MTU and whether it supports multicast. */
static void add_link(struct hf_buf *facts, int number, const char interface[IFNAMSIZ])
{
    HF_CLEANUP(hf_freep) char *mtu = NULL, *which = hf_asprintf("%d", number);
    struct ifreq request = {0};
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    memcpy(request.ifr_name, interface, sizeof(request.ifr_name));
    if (fd >= 0 && ioctl(fd, SIOCGIFMTU, &request) == 0) {
        mtu = hf_asprintf("%d", request.ifr_mtu);
        if (ioctl(fd, SIOCGIFFLAGS, &request) == 0)
            CHECK_FACT(facts, "link", which, interface, mtu,
                       (request.ifr_flags & IFF_MULTICAST) != 0 ? "yes" : "no");
    }
    if (fd >= 0)
        close(fd);
}

/* --- the firewall --- */

/* Whether this machine is a lock server but not a node. */
static bool is_arbiter(void)
{
    return access(ARBITER_CONFIG, F_OK) == 0 && access(HF_SYSCONFDIR "/holdfast/guard.conf", F_OK) != 0;
}

static void try_packet(struct hf_buf *facts, const char *rules, const struct link *link, const char *protocol,
                       unsigned port, const char *what)
{
    const struct firewall_packet packet = {.protocol = protocol,
                                           .port = port,
                                           .peer = link->peer,
                                           .interface = *link->interface != '\0' ? link->interface : NULL,
                                           .service = is_arbiter() ? "holdfast-arbiter" : "holdfast"};
    HF_CLEANUP(hf_freep) char *cure = firewall_cure(rules, &packet);

    if (cure != NULL)
        CHECK_FACT(facts, "firewall", what, cure);
}

static void add_firewall(struct hf_buf *facts, const struct link *links)
{
    char *argv[] = {(char *)"nft", (char *)"list", (char *)"ruleset", NULL};
    HF_CLEANUP(hf_freep) char *nft = program_find("nft");
    HF_CLEANUP(hf_buf_free) struct hf_buf rules = {0};
    struct hf_error *error;

    if (nft == NULL)
        return;
    error = geteuid() == 0 ? program_call(argv, NULL, NFT_MS, &rules)
                           : hf_error_new(HF_REFUSED, "only root may read it");
    if (error != NULL) {
        HF_CLEANUP(hf_freep) char *text = hf_asprintf("what the firewall drops: %s", hf_error_text(error));

        CHECK_FACT(facts, "unread", text);
    } else {
        if (!is_arbiter())
            try_packet(facts, hf_buf_text(&rules), &links[0], "udp", COROSYNC_PORT,
                       "UDP 5405, by which the nodes hear each other");
        if (access(ARBITER_CONFIG, F_OK) == 0 || links[0].nodes >= LEAST_SERVERS)
            try_packet(facts, hf_buf_text(&rules), &links[0], "tcp", ARBITER_PORT,
                       "TCP 7433, where the lock server is asked");
        if (!is_arbiter())
            try_packet(facts, hf_buf_text(&rules), &links[0], "vrrp", 0,
                       "VRRP (IP protocol 112), by which nodes tell each other who has an address");
    }
    hf_error_free(error);
}

void check_facts_network(const xmlDoc *cib, struct hf_buf *facts)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct link links[LINKS] = {0};
    size_t length;
    struct hf_error *error = session_read_text(COROSYNC_CONF, SESSION_TEXT_LIMIT, &text, &length);

    if (error == NULL)
        error = hf_error_wrap(corosync_conf_check(text), COROSYNC_CONF);
    if (text == NULL && is_arbiter())
        hf_error_free(HF_STEAL(error));
    else if (access(COROSYNC_CONF, F_OK) != 0)
        CHECK_FACT(facts, "corosync.conf", "there is no " COROSYNC_CONF ". " SETUP);
    else if (error != NULL)
        CHECK_FACT(facts, "corosync.conf", hf_error_text(error));
    else
        read_links(facts, text, links);
    if (error == NULL && text != NULL)
        check_fact_file(facts, COROSYNC_CONF, "");
    if (access("/etc/corosync/authkey", F_OK) == 0)
        check_fact_file(facts, "/etc/corosync/authkey", "");
    hf_error_free(error);
    for (int l = 0; l < LINKS; l++)
        if (*links[l].interface != '\0')
            add_link(facts, l, links[l].interface);
    add_firewall(facts, links);
    for (int l = 0; l < LINKS; l++)
        free(links[l].peer);
}
