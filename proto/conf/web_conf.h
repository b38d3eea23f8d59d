/* web_conf.h - /etc/holdfast/web.conf, which `holdfast web on' writes on each node; holdfast-webd(8) has its
 * options. */
#ifndef HF_PROTO_CONF_WEB_CONF_H
#define HF_PROTO_CONF_WEB_CONF_H

#include <netinet/in.h>
#include <stdbool.h>

#include "lib/error.h"

#define WEB_CONFIG HF_SYSCONFDIR "/holdfast/web.conf"
#define WEB_CERTIFICATE HF_SYSCONFDIR "/holdfast/web.crt" /* generated if none is configured */
#define WEB_KEY HF_SYSCONFDIR "/holdfast/web.key"
#define WEB_USER "holdfast-web"
#define WEB_RUNDIR HF_RUNDIR "/web"
#define WEB_LOCK WEB_RUNDIR "/lock" /* locked while holdfast-webd runs */

enum { WEB_PORT = 7480, WEB_DNS_PORT = 7453, WEB_FILE_MOST = 64 * 1024 };

struct web_config {
    struct in6_addr address; /* IPv4 is mapped */
    uint32_t port, dns_port; /* dns_port 0: no DNS */
    char *domain;
    char *names;             /* additional host names, separated by spaces */
    char *certificate, *key; /* NULL for a self-signed certificate */
    bool tls;
    bool public; /* read access needs no login */
};

/* source names the text in error messages. Free config even on error. */
struct hf_error *web_config_parse(const char *text, const char *source,
                                  struct web_config *config) HF_MUST_CHECK;
void web_config_free(struct web_config *config);

/* Parses an IPv6 address, or an IPv4 address into its IPv4-mapped form. */
bool web_address_parse(const char *text, struct in6_addr *address);

#endif
