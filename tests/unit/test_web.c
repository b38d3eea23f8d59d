/* test_web.c - the pure part of holdfast-webd: configuration, admission, commands, the directory, DNS, the
 * page. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <ldns/ldns.h>
#include <libxml/parser.h>
#include <string.h>

#include "web/core/admission.h"
#include "web/core/commands.h"
#include "proto/conf/web_conf.h"
#include "web/core/dns.h"
#include "web/core/outlook.h"
#include "web/core/page.h"
#include "web/core/services.h"

#define HEAD "# pxname,svname,status,weight,addr,bck,check_status,last_chk,scur\n"

/* JSON with ' for ". */
static json_t *parsed(const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    json_t *value;

    for (char *c = strchr(copy, '\''); c != NULL; c = strchr(c, '\''))
        *c = '"';
    value = json_loads(copy, 0, NULL);
    assert_non_null(value);
    return value;
}

static void only_localhost_goes_without_tls_and_login(void **state)
{
    static const struct {
        const char *text;
        bool tls, public;
    } cases[] = {{"", false, true},
                 {"listen = ::1", false, true},
                 {"[WEB]\nListen = ALL", true, false},
                 {"listen = 0.0.0.0", true, false},
                 {"public = yes\nlisten = 192.0.2.1", true, true},
                 {"public = no", false, false}};
    static const char *const bad[] = {"port = 0",       "listen = a.example", "key = /k",
                                      "name = a,DNS:b", "domain = a..b",      "tls = no"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(web_config_free) struct web_config config = {0};

        assert_null(web_config_parse(cases[i].text, "web.conf", &config));
        assert_true(config.tls == cases[i].tls && config.public == cases[i].public);
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(bad); i++) {
        HF_CLEANUP(web_config_free) struct web_config config = {0};
        HF_CLEANUP(hf_error_freep) struct hf_error *error = web_config_parse(bad[i], "web.conf", &config);

        assert_non_null(strstr(hf_error_text(error), "expected"));
    }
}

static void other_sites_are_kept_out(void **state)
{
    static const char *const known[] = {"192.0.2.1:7480", "[::1]:7480", "LocalHost", "a.example.:7480"};
    static const char *const unknown[] = {"",    "a", "a.example.evil.example", "192.0.2.1.evil.example",
                                          ":80", "["};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++)
        assert_true(admission_knows_host(known[i], "localhost a.example"));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(unknown); i++)
        assert_false(admission_knows_host(unknown[i], "localhost a.example"));
    assert_false(admission_is_foreign("a:7480", "https://a:7480", "same-origin"));
    assert_false(admission_is_foreign("a:7480", NULL, NULL));
    assert_true(admission_is_foreign("a:7480", "https://a", NULL));
    assert_true(admission_is_foreign("a:7480", "null", NULL));
}

static void a_guesser_slows_down_nobody_else(void **state)
{
    struct logins logins = {0};
    struct in6_addr guesser, other;

    web_address_parse("192.0.2.1", &guesser);
    web_address_parse("192.0.2.2", &other);
    for (int i = 0; i < 3 * LOGINS_AT_ONCE; i++)
        assert_int_equal(admission_may_log_in(&logins, &guesser, 1000), i < LOGINS_AT_ONCE);
    assert_true(admission_may_log_in(&logins, &other, 1000));
    assert_true(admission_may_log_in(&logins, &guesser, 1000 + LOGIN_EVERY_MS));
}

static void a_parameter_is_one_plain_word(void **state)
{
    static const char *const cases[][2] = {
        {"{'node': 'n1'}", "holdfast node standby n1"},
        {"{'for': '2h', 'node': 'n1'}", "holdfast node standby n1 --for 2h"},
        {"{}", NULL},
        {"{'node': '--force'}", NULL},
        {"{'node': 'a;b'}", NULL},
        {"{'node': 1}", NULL},
        {"{'node': 'n1', 'x': 'y'}", NULL}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        json_auto_t *parameters = parsed(cases[i][0]);
        json_auto_t *words = NULL;
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = web_command_words(web_command_find("node/standby"), parameters, &words);
        HF_CLEANUP(hf_freep) char *line = web_command_line(words);

        assert_int_equal(hf_error_kind(error), cases[i][1] != NULL ? HF_OK : HF_USAGE);
        if (error == NULL)
            assert_string_equal(line, cases[i][1]);
    }
}

/* --- the directory --- */

static void hear(struct directory *directory, enum source source, json_t *news, int64_t now)
{
    directory_hear(directory, source, news, now);
    json_decref(news);
}

static void hear_stat(struct directory *directory, enum source source, const char *stat, int64_t now)
{
    json_t *services = json_array();

    services_add_haproxy(services, "proxy", stat);
    hear(directory, source, json_pack("{so}", "services", services), now);
}

/* A letter for each server 10.0.0.N: up, refuses, silent, checking, drained, backup. */
static void see(struct directory *directory, enum source source, const char *letters, int64_t now)
{
    static const char kinds[] = "urscdb";
    static const char *const says[][2] = {{"UP", "0,L4OK,"},       {"DOWN", "0,L4CON,\"refused, sadly\""},
                                          {"DOWN", "0,* L4TOUT,"}, {"UP 1/3", "0,INI,"},
                                          {"DRAIN", "0,L4OK,"},    {"UP", "1,L4OK,"}};
    HF_CLEANUP(hf_buf_free) struct hf_buf stat = {0};

    hf_buf_puts(&stat, HEAD);
    for (int i = 0; letters[i] != '\0'; i++) {
        const char *const *said = says[strchr(kinds, letters[i]) - kinds];

        hf_buf_printf(&stat, "Web,s%d,%s,1,10.0.0.%d:80,%s,0\n", i + 1, said[0], i + 1, said[1]);
    }
    hear_stat(directory, source, hf_buf_text(&stat), now);
}

/* The last digit of each address, and " old". */
static void assert_listed(const struct directory *directory, const char *expected)
{
    const json_t *listing = directory_find(directory, "web");
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    assert_non_null(json_object_get(listing, "endpoints"));
    JS_EACH (endpoint, json_object_get(listing, "endpoints"))
        hf_buf_puts(&text, js_text(endpoint, "address") + strlen("10.0.0."));
    hf_buf_puts(&text, js_flag(listing, "old") ? " old" : "");
    assert_string_equal(hf_buf_text(&text), expected);
}

static int make_directory(void **state)
{
    *state = directory_new();
    hear(*state, SOURCE_CONFIGURATION, parsed("{'resources': {'proxy': true}}"), 0);
    return 0;
}

static int free_directory(void **state)
{
    directory_free(*state);
    return 0;
}

static void a_blind_checker_keeps_the_last_good_list(void **state)
{
    static const struct {
        int64_t second;
        const char *seen, *listed;
    } steps[] = {
        {1, "uucu", "124"}, /* no clients before the first good check */
        {2, "uuuu", "1234"},     {3, "uuus", "123"},      {60, "suus", "23"}, /* the cable breaks */
        {61, "ssus", "3"},       {62, "ssss", "123 old"}, /* without the one that had died before */
        {600, "sdss", "13 old"},                          /* a drain order applies even without checks */
        {601, "uuus", "123"},    {602, "uccc", "123"},    /* a reload */
        {700, "rrrs", ""},                                /* reachable, but refusing */
        {701, "urrb", "1"},      {702, "rrrb", "4"},
    };

    see(*state, SOURCE_HAPROXY, "cccc", 0);
    assert_null(json_object_get(directory_find(*state, "web"), "endpoints"));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(steps); i++) {
        see(*state, SOURCE_HAPROXY, steps[i].seen, steps[i].second * 1000);
        assert_listed(*state, steps[i].listed);
    }
}

static void other_nodes_stand_in_for_a_silent_checker(void **state)
{
    const json_t *listing;

    see(*state, SOURCE_HAPROXY, "uur", 0);
    listing = directory_find(*state, "web.proxy");
    see(*state, SOURCE_HAPROXY, "uus", 0);
    assert_ptr_equal(listing, directory_find(*state, "WEB")); /* nobody is woken */
    assert_false(directory_needs_nodes(*state));
    directory_tick(*state, SOURCE_SILENT_MS);
    assert_listed(*state, "12 old");
    assert_true(directory_needs_nodes(*state));
    see(*state, SOURCE_NODES, "rus", 4000);
    assert_listed(*state, "2");
    directory_tick(*state, 4000 + SOURCE_SILENT_MS);
    assert_listed(*state, "2 old");
    hear(*state, SOURCE_CONFIGURATION, parsed("{'resources': {}}"), 8000);
    assert_null(directory_find(*state, "web"));
}

/* --- DNS --- */

/* "RCODE COUNT FIRST", and " tc". */
static void assert_answer(const struct directory *directory, const char *name, ldns_rr_type type,
                          bool datagram, const char *expected)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};
    HF_CLEANUP(hf_freep) uint8_t *wire = NULL;
    HF_CLEANUP(hf_freep) char *first = NULL, *text = NULL;
    ldns_pkt *query = NULL, *answer = NULL;
    const ldns_rr *record;
    size_t length;

    ldns_pkt_query_new_frm_str(&query, name, type, LDNS_RR_CLASS_IN, 0);
    ldns_pkt2wire(&wire, query, &length);
    dns_answer(&(struct dns_zone){.directory = directory, .domain = "ha.test"}, wire, length, datagram, &out);
    assert_int_equal(ldns_wire2pkt(&answer, (const uint8_t *)out.data, out.length), LDNS_STATUS_OK);
    record = ldns_rr_list_rr(ldns_pkt_answer(answer), 0);
    first = record == NULL ? hf_strdup("-") : ldns_rdf2str(ldns_rr_rdf(record, ldns_rr_rd_count(record) - 1));
    text = hf_asprintf("%d %d %s%s", ldns_pkt_get_rcode(answer), ldns_pkt_ancount(answer), first,
                       ldns_pkt_tc(answer) ? " tc" : "");
    ldns_pkt_free(query);
    ldns_pkt_free(answer);
    assert_string_equal(text, expected);
}

static void dns_has_the_same_servers(void **state)
{
    char many[101] = "";

    assert_answer(*state, "web.ha.test.", LDNS_RR_TYPE_A, true, "2 0 -");
    hear_stat(
        *state, SOURCE_HAPROXY,
        HEAD "web,a,UP,1,10.0.0.1:80\nweb,b,UP,1,10.0.0.1:81\nweb,c,UP,1,[fd00::1]:80\nweb,d,UP,1,unix\n", 0);
    assert_answer(*state, "wEb.HA.test.", LDNS_RR_TYPE_A, true, "0 1 10.0.0.1");
    assert_answer(*state, "web.ha.test.", LDNS_RR_TYPE_AAAA, true, "0 1 fd00::1");
    assert_answer(*state, "_web._tcp.ha.test.", LDNS_RR_TYPE_SRV, true, "0 3 0a000001.addr.ha.test.");
    assert_answer(*state, "fd000000000000000000000000000001.addr.ha.test.", LDNS_RR_TYPE_AAAA, true,
                  "0 1 fd00::1");
    assert_answer(*state, "web.ha.test.", LDNS_RR_TYPE_TXT, true, "0 1 \"old=false\"");
    assert_answer(*state, "web.ha.test.", LDNS_RR_TYPE_MX, true, "0 0 -");
    assert_answer(*state, "none.ha.test.", LDNS_RR_TYPE_A, true, "3 0 -");
    assert_answer(*state, "web.aha.test.", LDNS_RR_TYPE_A, true, "5 0 -");
    memset(many, 'u', sizeof(many) - 1);
    see(*state, SOURCE_HAPROXY, many, 1);
    assert_answer(*state, "web.ha.test.", LDNS_RR_TYPE_A, true, "0 0 - tc");
    assert_answer(*state, "web.ha.test.", LDNS_RR_TYPE_A, false, "0 100 10.0.0.1");
}

/* --- the page --- */

static void a_death_that_costs_the_majority_is_foreseen(void **state)
{
    json_auto_t *status = parsed("{'resources': [{'id': 'db', 'kind': 'primitive', 'nodes': ['a']}], "
                                 "'guard': {'servers': [{'up': true}, {'up': true}, {'up': true}]}}");
    json_auto_t *simulated =
        parsed("{'after': {'resources': [{'id': 'db', 'kind': 'primitive', 'nodes': ['b']}]}}");
    json_auto_t *whole = outlook_of_death(status, simulated, "a");
    json_auto_t *lame = NULL;

    assert_string_equal(js_text(json_array_get(whole, 0), "text"), "db moves to b");
    json_object_clear(json_array_get(json_object_get(json_object_get(status, "guard"), "servers"), 2));
    lame = outlook_of_death(status, simulated, "a");
    assert_string_equal(js_text(json_array_get(lame, 0), "level"), "bad");
}

static void text_stays_text(void **state)
{
    json_auto_t *status =
        parsed("{'verdict': 'down', 'cluster': '<x', 'nodes': [{'name': '\\u0027><x'}], 'findings': "
               "[{'severity': '<x', 'message': '<x\\n\\ndata: %s', 'remedy': '<x'}]}");
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    assert_string_equal(page_write(&out, &(struct page){.status = status}), "Down");
    assert_non_null(strstr(hf_buf_text(&out), "&apos;&gt;&lt;x"));
    assert_null(strstr(hf_buf_text(&out), "<x"));
    assert_null(strchr(hf_buf_text(&out), '\n')); /* which would end an event */
}

static void a_checkers_code_counts_more_than_its_reason(void **state)
{
    static const char *const steps[][2] = {
        {"state='up'", "1"},
        {"state='down' silent='1' reason='any text'", "1 old"},
        {"state='down' reason='no connection within 500 ms'", "1 old"}, /* from version 0.2.0 */
        {"state='down' silent='0' reason='503 database unreachable'", ""}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(steps); i++) {
        HF_CLEANUP(hf_freep)
        char *text = hf_asprintf(
            "<reply><service resource='web'><server at='10.0.0.1:80' weight='1' %s/></service></reply>",
            steps[i][0]);
        xmlDoc *reply = xmlParseDoc((const xmlChar *)text);
        json_t *services = json_array();

        services_add_ipvs(services, xmlDocGetRootElement(reply));
        xmlFreeDoc(reply);
        hear(*state, SOURCE_IPVS, json_pack("{so}", "services", services), 0);
        assert_listed(*state, steps[i][1]);
    }
}

static void a_root_cause_is_shown_once(void **state)
{
    json_auto_t *status =
        parsed("{'verdict': 'down', 'nodes': [], 'findings': ["
               "{'code': 'vip', 'subject': 'v', 'severity': 'down', 'message': 'V: B', 'effect': 'V', "
               "'caused-by': 'stopped'},"
               "{'code': 'stopped', 'subject': 'db', 'node': 'b', 'message': 'DB', 'caused-by': 'offline'},"
               "{'code': 'offline', 'node': 'a', 'severity': 'degraded', 'message': 'A'},"
               "{'code': 'offline', 'node': 'b', 'severity': 'degraded', 'message': 'B', 'remedy': 'R'},"
               "{'code': 'x', 'severity': 'info', 'message': 'X', 'caused-by': 'missing'}]}");
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    page_write(&out, &(struct page){.status = status});
    assert_non_null(
        strstr(hf_buf_text(&out),
               "<ul><li class=bad><strong>B</strong> <p>V</p> <p>DB</p> <code>R</code></li>"
               "<li class=warn><strong>A</strong></li><li class=idle><strong>X</strong></li></ul>"));
    json_object_del(status, "verdict");
    assert_string_equal(page_write(&out, &(struct page){.status = status}), "Status unknown");
}

static void an_anycast_address_is_served_without_an_owner(void **state)
{
    json_auto_t *status =
        parsed("{'nodes': [], 'vips': [{'id': 'v', 'announce': 'anycast', 'owner': 'a b'}]}");
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    page_write(&out, &(struct page){.status = status});
    assert_non_null(
        strstr(hf_buf_text(&out), "'state ok'>a b</span></td><td>none (anycast: no single owner)"));
}

static void versions_are_shown_while_they_differ(void **state)
{
    json_auto_t *status = parsed("{'nodes': [{'name': 'a'}, {'name': 'b'}, {'name': 'c'}], 'node-versions': "
                                 "[{'node': 'a', 'version': '0.2.0'}, {'node': 'b', 'version': '0.3.0'}]}");
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    page_write(&out, &(struct page){.status = status});
    assert_non_null(strstr(hf_buf_text(&out), "version 0.2.0"));
    assert_non_null(strstr(hf_buf_text(&out), "version 0.3.0"));
    json_array_remove(json_object_get(status, "node-versions"), 0);
    hf_buf_reset(&out);
    page_write(&out, &(struct page){.status = status});
    assert_null(strstr(hf_buf_text(&out), "version"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_localhost_goes_without_tls_and_login),
        cmocka_unit_test(other_sites_are_kept_out),
        cmocka_unit_test(a_guesser_slows_down_nobody_else),
        cmocka_unit_test(a_parameter_is_one_plain_word),
        cmocka_unit_test_setup_teardown(a_checkers_code_counts_more_than_its_reason, make_directory,
                                        free_directory),
        cmocka_unit_test_setup_teardown(a_blind_checker_keeps_the_last_good_list, make_directory,
                                        free_directory),
        cmocka_unit_test_setup_teardown(other_nodes_stand_in_for_a_silent_checker, make_directory,
                                        free_directory),
        cmocka_unit_test_setup_teardown(dns_has_the_same_servers, make_directory, free_directory),
        cmocka_unit_test(a_death_that_costs_the_majority_is_foreseen),
        cmocka_unit_test(versions_are_shown_while_they_differ),
        cmocka_unit_test(text_stays_text),
        cmocka_unit_test(a_root_cause_is_shown_once),
        cmocka_unit_test(an_anycast_address_is_served_without_an_owner),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
