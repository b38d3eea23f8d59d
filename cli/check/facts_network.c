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
#include "lib/firewall.h"
#include "proto/conf/corosync_conf.h"
#include "cli/config/hosts.h"
#include "lib/process/program.h"
#include "cli/session/session.h"
#include "cli/config/resources.h"
#include "daemon/cib/databases.h"
#include "daemon/cib/query.h"
#include "proto/facts/watch.h"

#define SETUP "; hint: run 'holdfast setup NAME' to create a cluster, or 'holdfast join TOKEN' to join one"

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

static void add_node(struct survey *survey, const char *host, struct link *link)
{
    HF_CLEANUP(hf_freep) char *address = look_up(host);
    char interface[IFNAMSIZ];

    link->nodes++;
    if (address == NULL) {
        SURVEY_FACT(survey, FACT_UNKNOWN_HOST, COROSYNC_CONF, host);
    } else if (is_loopback(address)) {
        HF_CLEANUP(hf_freep)
        char *text =
            strcmp(host, address) == 0
                ? hf_asprintf(COROSYNC_CONF " is an example file with the loopback address %s" SETUP, host)
                : hf_asprintf(COROSYNC_CONF " names %s, which resolves to the loopback address %s"
                                            "; hint: correct /etc/hosts, or use the real address",
                              host, address);

        SURVEY_FACT(survey, FACT_COROSYNC_CONF, text);
    } else if (hosts_interface(address, interface)) {
        memcpy(link->interface, interface, sizeof(interface));
    } else if (link->peer == NULL) {
        link->peer = HF_STEAL(address);
    }
}

static void read_links(struct survey *survey, const char *text, struct link links[LINKS])
{
    for (int l = 0; l < LINKS; l++) {
        HF_CLEANUP(hf_freep) char *path = hf_asprintf("nodelist.node.ring%d_addr", l);

        for (int i = 0; i < NODES; i++) {
            HF_CLEANUP(hf_freep) char *host = corosync_conf_get(text, path, i);

            if (host == NULL)
                break;
            add_node(survey, host, &links[l]);
        }
        /* A running node that loses one of its addresses reports a link that is down. */
        if (links[l].peer != NULL && *links[l].interface == '\0' && !survey->published)
            SURVEY_FACT(survey, FACT_COROSYNC_CONF, COROSYNC_CONF " has no address of this machine");
    }
}

/* Without two_node or a quorum device, corosync gives quorum only to both nodes together. */
static void look_at_votes(struct survey *survey, const char *text, int nodes)
{
    HF_CLEANUP(hf_freep) char *two_node = corosync_conf_get(text, "quorum.two_node", 0);
    HF_CLEANUP(hf_freep) char *device = corosync_conf_get(text, "quorum.device.model", 0);
    const char *policy = cib_property(survey->cib, "no-quorum-policy");

    if (nodes == 2 && device == NULL && (two_node == NULL || strcmp(two_node, "0") == 0) &&
        (policy == NULL || strcmp(policy, "ignore") != 0))
        SURVEY_FACT(survey, FACT_COROSYNC_CONF,
                    COROSYNC_CONF " lacks 'two_node: 1', so the loss of one node ends quorum"
                                  "; hint: add it and 'wait_for_all: 0' to the quorum section");
}

/* Adds the interface's MTU and whether it supports multicast. */
static void add_link(struct survey *survey, int number, const char interface[IFNAMSIZ])
{
    HF_CLEANUP(hf_freep) char *mtu = NULL, *which = hf_asprintf("%d", number);
    struct ifreq request = {0};
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    survey_watch(survey, interface);
    memcpy(request.ifr_name, interface, sizeof(request.ifr_name));
    if (fd >= 0 && ioctl(fd, SIOCGIFMTU, &request) == 0) {
        mtu = hf_asprintf("%d", request.ifr_mtu);
        if (ioctl(fd, SIOCGIFFLAGS, &request) == 0)
            SURVEY_FACT(survey, FACT_LINK, which, interface, mtu,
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

static void try_packet(struct survey *survey, const char *rules, const struct link *link,
                       const char *protocol, unsigned port, const char *what)
{
    const struct firewall_packet packet = {.protocol = protocol,
                                           .port = port,
                                           .peer = link->peer,
                                           .interface = *link->interface != '\0' ? link->interface : NULL,
                                           .service = is_arbiter() ? "holdfast-arbiter" : "holdfast"};
    HF_CLEANUP(hf_freep) char *cure = firewall_cure(rules, &packet);

    if (cure != NULL)
        SURVEY_FACT(survey, FACT_FIREWALL, what, cure, protocol, FACT_NUMBER(port));
}

/* purpose is followed by the resource's id, as in "clients of web". */
static void try_port(struct survey *survey, const char *rules, const xmlNode *primitive, const char *text,
                     const char *purpose)
{
    const char *id = hf_xml_get_or(primitive, "id", "");
    HF_CLEANUP(hf_freep) char *cure = NULL, *what = NULL;
    int64_t port;

    if (text == NULL || !hf_parse_int64(text, &port))
        return;
    cure = firewall_cure(rules, &(struct firewall_packet){.protocol = "tcp", .port = (unsigned)port});
    what = hf_asprintf("TCP %s (%s %s)", text, purpose, id);
    if (cure != NULL)
        SURVEY_FACT(survey, FACT_FIREWALL, what, cure, "tcp", text, id);
}

/* Tests the ports of the HAProxy configurations that Holdfast generates. */
static void try_proxy_ports(struct survey *survey, const char *rules, const xmlNode *element)
{
    const char *bind = NULL;

    HF_XML_EACH_ANY (child, element)
        try_proxy_ports(survey, rules, child);
    if (!hf_xml_is(element, "primitive") ||
        strcmp(hf_xml_get_or(resource_agent(element), "type", ""), "haproxy") != 0 ||
        cib_parameter(element, "servers") == NULL)
        return;
    bind = cib_parameter(element, "bind");

    HF_CLEANUP(hf_freep) char *listeners = hf_strdup(bind != NULL ? bind : "*:80");

    for (char *rest = listeners, *listener; (listener = strsep(&rest, " ")) != NULL;) {
        const char *colon = strrchr(listener, ':');

        if (colon != NULL && !is_loopback(listener))
            try_port(survey, rules, element, colon + 1, "clients of");
    }
}

/* Tests the probe ports of VIPs. */
static void try_probe_ports(struct survey *survey, const char *rules, const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        try_probe_ports(survey, rules, child);
    if (resource_is_own(element, "VIP"))
        try_port(survey, rules, element, cib_parameter(element, "probe_port"), "probe port of");
}

static void try_database_ports(struct survey *survey, const char *rules)
{
    CIB_EACH_DATABASE (primitive, survey->cib) {
        const char *port = cib_parameter(primitive, "port");

        try_port(survey, rules, primitive, port != NULL ? port : "5432", "clients of");
    }
}

static void add_firewall(struct survey *survey, const struct link *links)
{
    char *argv[] = {(char *)"nft", (char *)"--terse", (char *)"list", (char *)"ruleset", NULL};
    HF_CLEANUP(hf_freep) char *nft = program_find("nft");
    HF_CLEANUP(hf_buf_free) struct hf_buf rules = {0};
    struct hf_error *error;

    if (nft == NULL)
        return;
    survey_watch(survey, WATCH_FIREWALL);
    error = geteuid() == 0 ? program_call(argv, NULL, NFT_MS, &rules)
                           : hf_error_new(HF_REFUSED, "only root can read them");
    if (error != NULL) {
        HF_CLEANUP(hf_freep) char *text = hf_asprintf("the firewall rules: %s", hf_error_text(error));

        SURVEY_FACT(survey, FACT_UNREAD, text);
    } else {
        if (!is_arbiter())
            try_packet(survey, hf_buf_text(&rules), &links[0], "udp", COROSYNC_PORT, "UDP 5405 (corosync)");
        if (survey->serves_locks || access(ARBITER_CONFIG, F_OK) == 0 || links[0].nodes >= LEAST_SERVERS)
            try_packet(survey, hf_buf_text(&rules), &links[0], "tcp", ARBITER_PORT, "TCP 7433 (lock server)");
        if (!is_arbiter())
            try_packet(survey, hf_buf_text(&rules), &links[0], "vrrp", 0, "VRRP (IP protocol 112)");
        try_proxy_ports(survey, hf_buf_text(&rules), cib_section(survey->cib, "resources"));
        try_probe_ports(survey, hf_buf_text(&rules), cib_section(survey->cib, "resources"));
        try_database_ports(survey, hf_buf_text(&rules));
    }
    hf_error_free(error);
}

void survey_network(struct survey *survey)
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
        SURVEY_FACT(survey, FACT_COROSYNC_CONF, COROSYNC_CONF " does not exist" SETUP);
    else if (error != NULL)
        SURVEY_FACT(survey, FACT_COROSYNC_CONF, hf_error_text(error));
    else
        read_links(survey, text, links);
    if (survey->cib != NULL && links[0].nodes > 0)
        look_at_votes(survey, text, links[0].nodes);
    if (error == NULL && text != NULL)
        survey_file(survey, COROSYNC_CONF, NULL);
    else
        survey_watch(survey, COROSYNC_CONF);
    survey_file(survey, COROSYNC_KEY, NULL);
    survey_watch(survey, "/etc/hosts");
    hf_error_free(error);
    for (int l = 0; l < LINKS; l++)
        if (*links[l].interface != '\0')
            add_link(survey, l, links[l].interface);
    add_firewall(survey, links);
    for (int l = 0; l < LINKS; l++)
        free(links[l].peer);
}
