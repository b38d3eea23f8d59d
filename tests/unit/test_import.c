/* test_import.c - how typical keepalived.conf files are parsed, converted or refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "daemon/checkd/service/parameters.h"
#include "cli/crm/edit.h"
#include "cli/import/import.h"
#include "proto/guard/vip_options.h"
#include "lib/xml.h"

#define ROUTED(block, address)                                                                               \
    "vrrp_instance A {\n interface eth0\n virtual_router_id 4\n" block "\n virtual_ipaddress {\n" address    \
    "\n}\n}\n"
#define ROUTES(lines) ROUTED("virtual_routes {\n" lines "\n}", "192.0.2.1")

/* --- a machine with a few files --- */

static const char *const files[][2] = {
    {"/etc/keepalived/more.conf",
     "vrrp_instance B {\n interface eth1\n virtual_router_id 2\n virtual_ipaddress { 192.0.2.2 }\n}\n"},
    {"/etc/keepalived/again.conf", "include again.conf\n"},
    {"/bin/stops", "#!/bin/sh\npgrep nginx || systemctl stop keepalived\n"},
    {"/etc/iproute2/rt_tables", "# 7 isp\n200\tisp\n"},
    {"/bin/good", "#!/bin/sh\npgrep nginx\n"},
};

static char **match(void *context, const char *pattern)
{
    char **found = hf_calloc(2, sizeof(*found));

    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++)
        if (strcmp(files[i][0], pattern) == 0)
            found[0] = hf_strdup(pattern);
    return found;
}

static struct hf_error *read_file(void *context, const char *path, size_t limit, struct hf_buf *text)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++)
        if (strcmp(files[i][0], path) == 0) {
            hf_buf_puts(text, files[i][1]);
            return NULL;
        }
    return hf_error_new(HF_FAILED, "there is no %s", path);
}

static const char *variable(void *context, const char *name)
{
    return strcmp(name, "NIC") == 0 ? "eth7" : NULL;
}

static const struct import_host host = {.match = match, .read = read_file, .variable = variable};

static struct import *import_pair_of(const char *text, const char *peer)
{
    const struct import_input input = {.own = {"/etc/keepalived/keepalived.conf", text, "one"},
                                       .peer = {"other.conf", peer, "two"},
                                       .node = "n1",
                                       .host = &host};
    struct import *import;
    struct hf_error *error = import_keepalived(&input, &import);

    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
    return import;
}

static bool is_doubted(const struct import *import, const char *part)
{
    size_t count;
    const struct import_doubt *doubts = import_doubts(import, &count);

    for (size_t i = 0; i < count; i++)
        if (strstr(doubts[i].text, part) != NULL)
            return true;
    return false;
}

/* --- invariants for every file --- */

static const char *parameter_in_any_set(const xmlNode *primitive, const char *name)
{
    HF_XML_EACH (set, primitive, "instance_attributes")
        HF_XML_EACH (pair, set, "nvpair")
            if (strcmp(hf_xml_get(pair, "name"), name) == 0)
                return hf_xml_get(pair, "value");
    return NULL;
}

/* Joins the parameters into a statement as the agent does, and checks it. */
static void check_service(const xmlNode *primitive)
{
    char *values[PARAMETERS], *statement;
    struct hf_error *error;

    for (enum parameter i = 0; i < PARAMETERS; i++)
        values[i] = (char *)parameter_in_any_set(primitive, parameter_name(i));
    error = parameters_statement(values, &statement);
    if (error != NULL)
        fail_msg("%s: %s", hf_xml_get(primitive, "id"), hf_error_text(error));
    free(statement);
}

/* The parameters as the guard reads them. */
static void check_vip(const xmlNode *primitive)
{
    char *words[32];
    int count = 0;
    struct vip_options options;
    struct hf_error *error;

    HF_XML_EACH (pair, hf_xml_child(primitive, "instance_attributes"), "nvpair")
        words[count++] = hf_asprintf("%s=%s", hf_xml_get(pair, "name"), hf_xml_get(pair, "value"));
    error = vip_options_parse(hf_xml_get(primitive, "id"), words, count, &options);
    if (error != NULL)
        fail_msg("%s: %s", hf_xml_get(primitive, "id"), hf_error_text(error));
    while (count > 0)
        free(words[--count]);
}

/* Every word must be accounted for, and the statements must form a valid configuration. */
static void check(const struct import *import)
{
    xmlDoc *document = xmlNewDoc((const xmlChar *)"1.0");
    const char *text = import_statements(import);
    struct crm_statements statements;
    struct crm_edit edit;
    struct hf_error *error;

    for (const struct import_item *item = import_items(import); (item = import_item_next(item)) != NULL;)
        if (item->fate == IMPORT_OPEN)
            fail_msg("line %d: '%s' has no answer", item->line, item->text);
    xmlDocSetRootElement(document, xmlNewNode(NULL, (const xmlChar *)"configuration"));
    crm_edit_begin(&edit, xmlDocGetRootElement(document));
    error = crm_parse(text, strlen(text), &statements);
    if (error == NULL)
        error = crm_edit_apply_all(&edit, &statements, CRM_CREATE);
    if (error == NULL)
        error = crm_edit_finish(&edit);
    if (error != NULL)
        fail_msg("%s\n%s", hf_error_text(error), text);
    HF_XML_EACH (clone, hf_xml_child(xmlDocGetRootElement(document), "resources"), "clone")
        HF_XML_EACH (primitive, clone, "primitive")
            if (strcmp(hf_xml_get_or(primitive, "type", ""), "IPVS") == 0)
                check_service(primitive);
            else if (strcmp(hf_xml_get_or(primitive, "type", ""), "VIP") == 0)
                check_vip(primitive);
    crm_edit_end(&edit);
    crm_statements_free(&statements);
    xmlFreeDoc(document);
}

/* --- cases --- */

#define VIP "virtual_ipaddress {\n 192.0.2.1/24\n }\n"

static const struct {
    const char *text, *peer;
    const char *has, *lacks; /* of the statements */
    const char *doubt;
} words[] = {
    {"vrrp_instance A {\n interface eth0\n" VIP "}\n", NULL, "primitive A ocf:holdfast:VIP", "location",
     "no virtual_router_id"},
    {"vrrp_instance A\n{\n interface eth0 # the outer one\n" VIP "}", NULL, "nic=eth0 ", NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n priority 100\n" VIP "}\n",
     "vrrp_instance A {\n interface eth0\n priority 90\n" VIP "}\n", "rule $role=Promoted 10: #uname eq n1",
     NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n priority 90\n" VIP "}\n",
     "vrrp_instance A {\n interface eth0\n priority 100\n" VIP "}\n", "rule $role=Promoted 10: #uname ne n1",
     NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n" VIP "}\n", "vrrp_instance A {\n interface ens3\n" VIP "}\n",
     "ip=", "nic=", NULL},
    {"vrrp_script s {\n script /bin/good\n weight 5\n}\nvrrp_instance A {\n priority 100\n track_script "
     "{\n s\n }\n" VIP "}\n",
     "vrrp_instance A {\n priority 90\n" VIP "}\n", "weight=5 interval=1 timeout=1 /bin/good", NULL,
     "does not exceed the priority difference, 10"},
    {"vrrp_script s {\n script /bin/stops\n}\nvrrp_instance A {\n track_script {\n s\n }\n" VIP "}\n", NULL,
     "timeout=1 /bin/stops", NULL, "make the script run 'exit 1'"},
    {"vrrp_instance A {\n track_script {\n s\n }\n" VIP "}\nvrrp_script s {\n script /bin/good\n}\n", NULL,
     "ip=", "track_script", "keepalived does not find it"},
    {"vvrp_script s {\n script /bin/good\n}\nvrrp_instance A {\n track_script {\n s\n }\n" VIP "}\n", NULL,
     "ip=", "track_script", "did you mean 'vrrp_script'?"},
    {"vrrp_instance A {\n state MASTER\n nopreempt\n" VIP "}\n", NULL, "ip=", NULL,
     "ignores nopreempt with 'state MASTER'"},
    {"vrrp_instance A {\n authentication {\n auth_type PASS\n" VIP "}\nvrrp_instance B {\n" VIP "}\n", NULL,
     "primitive B", NULL, "'}' is missing"},
    {"include more.conf\ninclude nothing.conf\n", NULL, "primitive B ", NULL, NULL},
    {"$NET=192.0.2\n$NICS= \\\n interface eth3 \\\n priority 7\nvrrp_instance A {\n $NICS\n "
     "virtual_ipaddress {\n ${NET}.9/24\n }\n}\n",
     NULL, "ip=192.0.2.9/24 nic=eth3", NULL, NULL},
    {"vrrp_instance A {\n @one interface eth1\n @two interface eth2\n @^one interface eth3\n" VIP "}\n", NULL,
     "nic=eth1", NULL, NULL},
    {"vrrp_instance A {\n interface ${_ENV NIC}\n" VIP "}\n", NULL, "nic=eth7", NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n virtual_ipaddress {\n 192.0.2.1/24\n 198.51.100.1/24 dev "
     "eth1\n }\n}\n",
     NULL,
     "primitive A-eth1 ocf:holdfast:VIP \\\n    params ip=198.51.100.1/24 nic=eth1 advert_nic=eth0 "
     "sync_group=A",
     NULL, NULL},
    {"vrrp_sync_group G {\n group {\n A\n B\n C\n }\n}\nvrrp_instance A {\n" VIP "}\ninclude more.conf\n",
     NULL, "colocation B-with-A inf: B-clone:Promoted A-clone:Promoted", NULL, "there is no vrrp_instance C"},
    {"vrrp_instance A {\n notify_fault \"/bin/f 'a b' $x\" root adm\n notify_stop /bin/s\n" VIP
     "}\nglobal_defs {\n script_user keeper\n}\n",
     NULL, "notify_fault=\"user=root:adm /bin/f 'a b' '$x'\" notify_stop=\"user=keeper /bin/s\"", NULL,
     "no such user"},
    {"vrrp_instance A {\n priority 150\n notify /bin/n\n" VIP "}\n", NULL, "notify=\"priority=150 /bin/n\"",
     NULL, "priority 150 on every node"},
    {"vrrp_instance A {\n notify_master /bin/x\n notify_master /bin/y\n" VIP "}\n", NULL,
     "notify_master=/bin/x", "/bin/y", "only the first"},
    {"vrrp_instance A {\n notify_backup /bin/x\n notify_stop /bin/s\n" VIP "}\n",
     "vrrp_instance A {\n notify_backup /bin/y\n notify_stop /bin/s\n" VIP "}\n",
     "notify_stop=/bin/s \\\n    params rule #uname eq n1 notify_backup=/bin/x \\\n"
     "    params rule #uname ne n1 notify_backup=/bin/y",
     NULL, "priority"},
    {"vrrp_sync_group G {\n group {\n A\n B\n }\n notify /bin/n\n}\nvrrp_instance A {\n" VIP
     "}\ninclude more.conf\n",
     NULL, "group_notify=\"name=G /bin/n\"", "ocf:holdfast:command", NULL},
    {"vrrp_instance A {\n interface eth1\n virtual_router_id 7\n notify_master /bin/x\n}\n", NULL,
     "params nic=eth1 vrid=7 ", "ip=", NULL},
    {"vrrp_instance A {\n notify_master \"/bin/x here\"\n notify_backup /bin/y\n" VIP "}\n", NULL,
     "notify_master=\"/bin/x here\" notify_backup=/bin/y", NULL, NULL},
    {"virtual_server 192.0.2.1 80 {\n lb_kind DR\n persistence_timeout 50\n real_server 10.0.0.1 80 {\n "
     "weight 3\n HTTP_GET {\n"
     " url {\n path /a,b\n status_code 200 204\n }\n connect_timeout 0.5\n }\n }\n}\n",
     NULL, "http \\\"/a,b\\\" status \\\"200 204\\\" every 60s timeout 500ms", NULL, NULL},
    {"virtual_server group G {\n protocol UDP\n real_server 10.0.0.1 53 {\n MISC_CHECK {\n misc_path "
     "\"/bin/c 'a b'\"\n }\n }\n}\n"
     "virtual_server_group G {\n 192.0.2.1 53\n 192.0.2.5-7 53\n}\n",
     NULL, "service=\"192.0.2.1:53/udp also 192.0.2.5-7:53/udp\"", NULL, NULL},
    {"virtual_server 192.0.2.1 80 {\n real_server 10.0.0.1 80 {\n TCP_CHECK {\n }\n }\n}\n",
     "virtual_server 192.0.2.1 80 {\n real_server 10.0.0.2 80 {\n TCP_CHECK {\n }\n }\n}\n",
     " real_servers=10.0.0.2:80", "10.0.0.1:80, 10.0.0.2:80", "the two files differ"},
    {"virtual_server fwmark 7 {\n real_server 10.0.0.1 {\n PING_CHECK {\n }\n }\n}\n", NULL,
     "service=\"mark 7\"", NULL, NULL},
    {"virtual_server 2001:db8::1 80 {\n real_server 2001:db8::2 80 {\n SSL_GET {\n url {\n path /\n }\n "
     "}\n }\n}\n",
     NULL, "[2001:db8::1]:80", NULL, NULL},
    {"static_routes {\n 10.9.0.0/16 via 192.0.2.250 dev eth0\n blackhole 10.8.0.0/16\n}\n", NULL,
     "ocf:heartbeat:Route \\\n    params gateway=192.0.2.250 device=eth0 destination=10.9.0.0/16", "10.8",
     NULL},
    {"vrrp_instance A {\n interface eth0\n \n virtual_ipaddress {\n~LST({A, B}, {1,2},{3,4}) ~SEQ(N, 9, "
     "-2, 7) 10.${A}.${B}.$N\n}\n}\n",
     NULL, "10.1.2.9/32 10.1.2.7/32 10.3.4.9/32 10.3.4.7/32\"", NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n \n virtual_ipaddress {\n~LST(A, 1) ~SEQx(N, 9, 0xa) "
     "fd0${A}::$N\n}\n}\n",
     NULL, "fd01::9/128 fd01::a/128\"", NULL, NULL},
    {"$ONE= \\\n 10.0.0.$N\n$TWO= \\\n $N=1 \\\n $ONE \\\n\n $N=2 \\\n $ONE\nvrrp_instance A {\n "
     "interface eth0\n \n virtual_ipaddress {\n$TWO\n}\n}\n",
     NULL, "10.0.0.1/32 10.0.0.2/32\"", NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n virtual_router_id 4\n unicast_peer { 10.0.0.2 }\n "
     "virtual_ipaddress {\n192.0.2.1 dev eth1 label eth1:0\n}\n}\n",
     NULL, "ip=192.0.2.1/32 nic=eth1 advert_nic=eth0 vrid=4 unicast_peer=10.0.0.2", NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n \n virtual_ipaddress {\n192.0.2.1 192.0.2.2\n}\n}\n", NULL,
     "ip=192.0.2.1/32 ", NULL, "'192.0.2.2' after the address"},
    {"vrrp_instance A {\n interface eth0\n interface {{ nic }}\n priority ${P}\n virtual_ipaddress "
     "{\n192.0.2.1\n}\n}\n",
     NULL, "ip=192.0.2.1/32 ", "nic=", "placeholder"},
    {"vrrp_instance A {\n interface eth0\n virtual_rules {\n from all to 10.0.0.0/8 lookup isp\n from "
     "10.0.0.1\n }\n virtual_ipaddress {\n192.0.2.1\n}\n}\n",
     NULL, "\"from all to 10.0.0.0/8 table 200 priority 16384\"", NULL, "needs a routing table"},
    {ROUTED("", "203.0.113.9/32 dev lo"), NULL, "nic=lo advert_nic=eth0 ", NULL, "an address on lo"},
    {ROUTES("default via 192.0.2.9 dev eth0 onlink table 7"), NULL,
     "\"default via 192.0.2.9 dev eth0 onlink table 7\"", "track_interface", NULL},
    {ROUTES("blackhole 10.0.0.0/8\n src 192.0.2.1 to 10.1.0.0/16 gw 192.0.2.9 scope global mtu lock 1400"),
     NULL, "\"blackhole 10.0.0.0/8; 10.1.0.0/16 src 192.0.2.1 via 192.0.2.9 mtu 1400\"", NULL, NULL},
    {ROUTES("inet6 default dev eth1\n 10.0.0.0/8 dev eth2 no_track\n 10.1.0.0/16 dev eth1"), NULL,
     "track_interface=eth1 garp_master_refresh=0 virtual_routes=\"default6 dev eth1; ", NULL, NULL},
    {ROUTES("10.0.0.0/8 via 192.0.2.8 or 192.0.2.9"), NULL, "\"10.0.0.0/8 via 192.0.2.8\"", NULL,
     "only the first gateway"},
    {ROUTES("10.0.0.0/8 nexthop via 192.0.2.8 weight 2 nexthop via 192.0.2.9"), NULL,
     "\"10.0.0.0/8 via 192.0.2.8\"", NULL, "only the first gateway"},
    {ROUTES("10.0.0.0/8 via 192.0.2.8 initcwnd 20"), NULL, "\"10.0.0.0/8 via 192.0.2.8\"", NULL,
     "'initcwnd'"},
    {ROUTES("10.0.0.0/8 tos 4 via 192.0.2.8"), NULL, "ip=192.0.2.1/32 ", "virtual_routes", "'tos'"},
    {ROUTED("virtual_rules {\n fwmark 0x10 lookup 7\n not to 10.0.0.0/8 prohibit preference 5\n table 8\n}",
            "192.0.2.1"),
     NULL,
     "\"from all fwmark 0x10 table 7 priority 16384; not to 10.0.0.0/8 prohibit priority 5; from all table 8 "
     "priority 16383\"",
     NULL, NULL},
    {"vrrp_instance A {\n interface eth0\n unicast_peer {\n 192.0.2.3/24\n fd00::1\n }\n "
     "virtual_ipaddress {\n192.0.2.1\n}\n}\n",
     NULL, "unicast_peer=192.0.2.3 ", NULL, "family"},
    {"vrrp_instance A {\n interface eth0\n notify_master /bin/x master\n virtual_ipaddress "
     "{\n192.0.2.1\n}\n}\n",
     NULL, "notify_master=\"user=master /bin/x\"", NULL, "as a user"},
    {"vrrp_script s {\n script 'pidof x'\n weight 20 reverse\n fall 3\n timeout 60\n}\nvrrp_instance A "
     "{\n interface eth0\n track_script { s }\n virtual_ipaddress {\n192.0.2.1\n}\n}\n",
     NULL, "weight=-20 fall=3 interval=1 timeout=60 ! pidof x", NULL, NULL},
    {"track_file f {\n file /run/f\n}\nvrrp_instance A {\n interface eth0\n track_file { f weight 0 }\n "
     "virtual_ipaddress {\n192.0.2.1\n}\n}\n",
     NULL, "\"! file=/run/f\"", NULL, NULL},
    {"virtual_server 192.0.2.1 80 {\n real_server 10.0.0.1 80 {\n HTTP_GET { url {\n path up\n "
     "status_code 200\n status_code 301 } }\n}\n}\n",
     NULL, "http /up status \\\"200 301\\\"", NULL, NULL},
    {"virtual_server 192.0.2.1 80 {\n real_server 10.0.0.1 80 {\n SMTP_CHECK { host { connect_port 26 } "
     "}\n}\n}\n",
     NULL, "smtp port 26", NULL, NULL},
    {"virtual_server 192.0.2.1 0 {\n real_server 10.0.0.1 80 {\n TCP_CHECK { }\n}\n}\n", NULL, "persist 360s",
     NULL, "needs persistence"},
    {"vrrp_instance A {\n" VIP "}\n", "include /etc/keepalived/more.conf\n", "primitive A", NULL,
     "192.0.2.2 is only in this file"},
    {"vrrp_instance meta {\n" VIP "}\n", NULL, "primitive meta-2 ", NULL, NULL},
    {"", NULL, "", "primitive", NULL},
    {"vrrp_script s {\n script /bin/good\n}\nvrrp_sync_group G {\n group {\n B\n A\n }\n}\nvrrp_instance "
     "A {\n interface eth0\n"
     " track_script {\n s\n }\n" VIP
     "}\nvrrp_instance B {\n interface eth1\n virtual_ipaddress {\n 192.0.3.1\n }\n}\n",
     NULL, "ip=192.0.3.1/32 nic=eth1 sync_group=G track_script=\"interval=1 timeout=1 /bin/good", NULL, NULL},
    {"vrrp_sync_group G {\n group {\n B\n A\n }\n}\nvrrp_instance A {\n" VIP "}\nvrrp_instance B {\n" VIP
     "}\n",
     NULL, "primitive A ", "B", "A already has the address"},
    {"vrrp_instance A {\n interface\xc2\xa0"
     "eth0\n" VIP "}\n",
     NULL, "nic=eth0 ", NULL, "from a web page"},
    {"vrrp_instance A {\n interface eth0 # \xd6\xf7\xbb\xfa\n" VIP "}\n", NULL, "nic=eth0 ", NULL, NULL},
    {"}}}{{{ \"", NULL, "", "primitive", "unmatched '}'"},
    {"vrrp_instance {\n" VIP "}\nvrrp_instance A b {\n virtual_ipaddress {\n }\n}\n", NULL, "primitive vip ",
     NULL, "has no name"},
    {"vrrp_instance \"\xe4\xb8\xbb 1\" {\n" VIP
     "}\nvrrp_instance A {\n virtual_ipaddress {\n 300.1.1.1\n }\n}\n",
     NULL, "primitive ", "primitive A", "'300.1.1.1' is not a valid address"},
};

static void words_and_what_becomes_of_them(void **state)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++) {
        struct import *import = import_pair_of(words[i].text, words[i].peer);
        const char *text = import_statements(import);

        check(import);
        if (strstr(text, words[i].has) == NULL ||
            (words[i].lacks != NULL && strstr(text, words[i].lacks) != NULL))
            fail_msg("%s\nis\n%s\nexpected %s", words[i].text, text, words[i].has);
        if (words[i].doubt != NULL && !is_doubted(import, words[i].doubt))
            fail_msg("%s\nhas no doubt '%s'", words[i].text, words[i].doubt);
        import_free(import);
    }
}

static void heartbeats_two_files(void **state)
{
    const struct import_input input = {
        .own = {"haresources",
                "a 192.0.2.10/24/eth0 drbddisk::r0 \\\n Filesystem::/dev/drbd0::/srv::ext4 haproxy web\nb "
                "odd%name\n",
                ""},
        .peer = {"ha.cf", "auto_failback off\nping 192.0.2.1\nkeepalive 2\nwhat is this\n", ""},
        .host = &host};
    static const char *const expected[] = {
        "params ip=192.0.2.10/24 nic=eth0 track_attribute=pingd",
        "resource-stickiness=200",
        "drbd_resource=r0",
        "params device=/dev/drbd0 directory=/srv fstype=ext4",
        "group services Filesystem web\n",
        "colocation vip-with-haproxy 1000: vip-clone:Promoted haproxy-clone",
        "role=Promoted 100: a",
        "host_list=192.0.2.1"};
    struct import *import;

    assert_null(import_haresources(&input, &import));
    check(import);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(expected); i++)
        if (strstr(import_statements(import), expected[i]) == NULL)
            fail_msg("%s\nexpected %s", import_statements(import), expected[i]);
    assert_true(is_doubted(import, "'what' is not a heartbeat keyword"));
    assert_true(is_doubted(import, "'odd%name' is not a valid service name"));
    import_free(import);
}

static void refused(const char *text, const char *part)
{
    const struct import_input input = {
        .own = {"/etc/keepalived/keepalived.conf", text, ""}, .node = "n1", .host = &host};
    struct import *import;
    struct hf_error *error = import_keepalived(&input, &import);

    assert_non_null(error);
    assert_null(import);
    assert_int_equal(hf_error_kind(error), HF_REFUSED);
    if (strstr(hf_error_text(error), part) == NULL)
        fail_msg("'%s', expected '%s'", hf_error_text(error), part);
    hf_error_free(error);
}

static void what_is_too_much(void **state)
{
    struct hf_buf text = {0};

    for (int i = 0; i < 40; i++)
        hf_buf_puts(&text, "a {\n");
    refused(hf_buf_text(&text), "line 33: more than 32 nested blocks");
    hf_buf_reset(&text);
    while (text.length <= IMPORT_TEXT_LIMIT)
        hf_buf_puts(&text, "# nothing\n");
    refused(hf_buf_text(&text), "more than 4194304 bytes");
    refused("include again.conf\n", "includes itself");
    refused("~SEQ(A, 1, 0, 5) x\n", "line 1: expected ~SEQ(");
    refused("~SEQ(A, 4000) ~SEQ(B, 4000) ~SEQ(C, 4000) @other a line of some length\n",
            "more than 4194304 bytes");
    refused("$A=$A $A\n$A\n", "recursive definition");
    hf_buf_free(&text);
}

/* Checks the files named on the command line, for testing many at once. */
static int check_files(int count, char **paths)
{
    for (int i = 0; i < count; i++) {
        FILE *file = fopen(paths[i], "re");
        struct hf_buf text = {0};
        char chunk[4096];

        if (file == NULL)
            return 1;
        for (size_t got; (got = fread(chunk, 1, sizeof(chunk), file)) > 0;)
            hf_buf_add(&text, chunk, got);
        fclose(file);

        struct import *import = import_pair_of(hf_buf_text(&text), NULL);

        check(import);
        import_free(import);
        hf_buf_free(&text);
    }
    return 0;
}

static char **given;
static int n_given;

static void all_that_are_given(void **state)
{
    assert_int_equal(check_files(n_given, given), 0);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(words_and_what_becomes_of_them),
                                       cmocka_unit_test(heartbeats_two_files),
                                       cmocka_unit_test(what_is_too_much)};
    const struct CMUnitTest named[] = {cmocka_unit_test(all_that_are_given)};

    hf_xml_init();
    given = argv + 1;
    n_given = argc - 1;
    if (n_given > 0)
        return cmocka_run_group_tests_name("import", named, NULL, NULL);
    return cmocka_run_group_tests_name("import", tests, NULL, NULL);
}
