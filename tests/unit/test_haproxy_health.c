/* test_haproxy_health.c - what HAProxy's statistics and configuration mean for the clients of an address. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "lib/alloc.h"
#include "proto/haproxy/health.h"

#define HEAD "# pxname,svname,status,weight,check_status,bck,type\n"
#define OPEN(name) name ",FRONTEND,OPEN\n"
#define PAUSED(name) name ",FRONTEND,PAUSED\n"
#define END(name) name ",BACKEND\n"
#define WORKS(name) name ",a,UP,1,L4OK\n" END(name)
#define FAILS(name) name ",a,DOWN,1,L4CON\n" END(name)
#define DISABLED(name) name ",a,MAINT,1,\n" END(name)

enum { MUCH_LATER = 60000 };

static bool has_address(const char *listeners, const void *address)
{
    return strstr(listeners, address) != NULL;
}

static struct haproxy_tally tally_of(const char *configuration, const char *stat, const char *address)
{
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};

    haproxy_clients_add(&clients, configuration);
    haproxy_health_update(&health, &clients, stat, 1);
    haproxy_health_update(&health, &clients, stat, MUCH_LATER);
    return haproxy_tally(&health, &clients, address != NULL ? has_address : NULL, address);
}

static void backends_without_a_server_are_counted(void **state)
{
    static const struct {
        const char *servers;
        int failed, doubtful;
    } cases[] = {
        {"web,a,UP,1,L4OK\nweb,b,DOWN,1,L4CON\n", 0, 0},
        {WORKS("api") "web,a,DOWN,1,L4CON\nweb,b,DOWN,1,L4CON\n", 1, 1},
        {"web,a,UP 2/3,1,L4CON\n", 0, 1},
        {"web,a,UP 1/3,1,L4CON\n", 1, 1},
        {"web,a,UP 1/3,1,L7TOUT\n", 1, 1},
        {"web,a,UP 1/3,1,L7STS\n", 0, 1},
        {"web,a,UP 11/15,1,L4CON\n", 0, 1},
        {"web,a,UP 1/15,1,L4CON\n", 1, 1},
        {"web,a,UP 1/2,1,L4TOUT\n", 0, 1},
        {"web,a,UP 1/3,1,L4OK\n", 0, 0},
        {"web,a,no check,1,\n", 0, 0},
        {"web,BACKEND,DOWN,1,L4CON,0,2\n", 1, 1},
        {"web,FRONTEND,UP,1,L4OK,0,2\nweb,b,DOWN,1,L4CON,0,2\n", 0, 0},
        {"web,a,DOWN,1,HANA\n", 0, 1},
        {"web,a,UP 1/3,1,* HANA\n", 0, 1},
        {"web,a,MAINT,1,\nweb,b,DRAIN,0,L4OK\n", 1, 1},
        {DISABLED("spare") "web,b,UP,1,L4OK\n", 0, 0},
        {"web,a,MAINT,1,\nweb,b,DOWN,1,L4CON\n", 1, 1},
        {"web,a,MAINT (resolution),1,\n", 1, 1},
        {"web,a,UP,1,L4OK,0\nweb,sorry,DOWN,1,L4CON,1\n", 0, 0},
        {"web,a,DOWN,1,L4CON,0\nweb,sorry,no check,1,,1\n", 1, 1},
        {"web,a,DOWN,1,L4CON,0\nweb,sorry,DOWN,1,L4CON,1\n", 2, 2},
        {"web,a,MAINT,1,,0\nweb,sorry,no check,1,,1\n", 0, 0},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *stat = hf_asprintf(HEAD OPEN("in") "%s" END("web"), cases[i].servers);
        struct haproxy_tally tally = tally_of("", stat, NULL);

        assert_int_equal(tally.failed, cases[i].failed);
        assert_int_equal(tally.doubtful, cases[i].doubtful);
    }
}

static void a_backend_below_a_threshold_is_counted(void **state)
{
#define ONE_OF_TWO "web,a,UP,1,L4OK\nweb,b,DOWN,1,L4CON\n"
    static const struct {
        const char *configuration, *servers;
        int failed, doubtful;
    } cases[] = {
        {"frontend x\n use_backend sorry if { nbsrv(web) lt 2 }\n", ONE_OF_TWO, 1, 1},
        {"frontend x\r\n\tacl few nbsrv(web) -m int le 1\r\n", ONE_OF_TWO, 1, 1},
        {"backend web\n http-request deny unless { nbsrv ge 2 }\n", ONE_OF_TWO, 1, 1},
        {"backend api\n http-request deny unless { nbsrv ge 2 }\n", ONE_OF_TWO, 0, 0},
        {"frontend x\n acl a nbsrv(web) gt 3\n acl b nbsrv(web) gt 1\n", ONE_OF_TWO, 1, 1},
        {"frontend x\n acl a nbsrv(web) lt 1\n acl b nbsrv(web) eq 2\n acl c nbsrv(", ONE_OF_TWO, 0, 0},
        {"frontend x\n # acl a nbsrv(web) lt 2\n", ONE_OF_TWO, 0, 0},
        {"frontend x\n acl a nbsrv(web) lt 2\n", ONE_OF_TWO "web,c,UP,1,L4OK\n", 0, 0},
        {"frontend x\n acl a nbsrv(web) lt 2\n", ONE_OF_TWO "web,c,UP 2/3,1,L4CON\n", 0, 1},
        {"frontend x\n acl a nbsrv(web) lt 2\n", "web,a,UP,1,L4OK\nweb,b,MAINT,1,\n", 0, 0},
        {"frontend x\n acl a nbsrv(web) lt 2\n", "web,a,DOWN,1,L4CON\nweb,b,DOWN,1,L4CON\n", 2, 2},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *stat = hf_asprintf(HEAD OPEN("in") "%s" END("web"), cases[i].servers);
        struct haproxy_tally tally = tally_of(cases[i].configuration, stat, NULL);

        assert_int_equal(tally.failed, cases[i].failed);
        assert_int_equal(tally.doubtful, cases[i].doubtful);
    }
}

static void an_address_has_only_the_backends_of_its_frontends(void **state)
{
    static const char file[] =
        "defaults\n  default_backend usual\n"
        "frontend shop\n  bind 192.0.2.1:80\n  default_backend shop # the same name\n"
        "frontend blog\r\n  bind 192.0.2.2:80\r\n  use_backend pictures if { path /p }\r\n"
        "frontend sites\n  bind 192.0.2.3:80\n  use_backend %[req.hdr(host)]\n"
        "listen mail\n  bind 192.0.2.4:25\n  server a 192.0.2.9:25\n";
    static const char stat[] = HEAD OPEN("shop") OPEN("blog") OPEN("sites") OPEN("mail") FAILS("mail")
        WORKS("shop") FAILS("usual") FAILS("pictures") FAILS("unused");

    assert_int_equal(tally_of(file, stat, "192.0.2.1").failed, 0);
    assert_true(tally_of(file, stat, "192.0.2.1").has_server);
    assert_int_equal(tally_of(file, stat, "192.0.2.2").failed, 2);
    assert_false(tally_of(file, stat, "192.0.2.2").has_server);
    assert_int_equal(tally_of(file, stat, "192.0.2.3").failed, 4);
    assert_int_equal(tally_of(file, stat, "192.0.2.4").failed, 1);
}

static void a_backend_that_a_reload_has_renamed_still_counts(void **state)
{
    struct haproxy_tally tally = tally_of("frontend in\n  bind '192.0.2.1:80'\n  default_backend old\n",
                                          HEAD OPEN("in") WORKS("new"), "192.0.2.1");

    assert_int_equal(tally.backends, 1);
    assert_true(tally.has_server);
}

static void a_reload_keeps_only_the_failures_of_the_same_servers(void **state)
{
    static const struct haproxy_clients clients;
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};

    haproxy_health_update(&health, &clients, HEAD OPEN("in") WORKS("web") FAILS("old"), 1);
    haproxy_health_update(&health, &clients,
                          HEAD OPEN("in") "web,a,UP,1,INI\n" END("web") "old,a,UP,1,INI\n" END("old"),
                          MUCH_LATER);
    assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).lost, 1);
    haproxy_health_update(&health, &clients, HEAD OPEN("in") "web,a,UP,1,INI\n" END("web"), MUCH_LATER);
    assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).lost, 0);
}

static void a_frontend_inherits_from_one_defaults_section(void **state)
{
    static const char file[] = "defaults A\n  default_backend web\n"
                               "defaults B from A\n  default_backend api\n"
                               "defaults from A # unnamed\n"
                               "frontend last\n  bind 192.0.2.1:80\n"
                               "frontend named from A\r\n  bind 192.0.2.2:80\n"
                               "frontend overridden from B\n  bind 192.0.2.3:80\n";
    static const char stat[] = HEAD OPEN("last") OPEN("named") OPEN("overridden") WORKS("web") FAILS("api");

    assert_int_equal(tally_of(file, stat, "192.0.2.1").failed, 0);
    assert_true(tally_of(file, stat, "192.0.2.1").has_server);
    assert_int_equal(tally_of(file, stat, "192.0.2.2").failed, 0);
    assert_int_equal(tally_of(file, stat, "192.0.2.3").failed, 1);
    assert_false(tally_of(file, stat, "192.0.2.3").has_server);
}

static void a_frontend_with_statistics_may_inherit_its_backend(void **state)
{
    static const char file[] = "defaults\n  default_backend web\n"
                               "frontend shop\n  bind 192.0.2.1:80\n  stats enable\n  stats uri /stats\n"
                               "frontend page\n  bind 192.0.2.2:80\n  stats uri /\n";
    static const char stat[] = HEAD OPEN("shop") OPEN("page") FAILS("web");

    assert_int_equal(tally_of(file, stat, "192.0.2.1").failed, 1);
    assert_int_equal(tally_of(file, stat, "192.0.2.2").failed, 0);
}

static void fixed_answers_on_all_addresses_serve_no_clients(void **state)
{
#define ALIVE "frontend alive\n  bind *:8080\n  http-request return status 200\n"
#define TO_HTTPS(address) "frontend plain\n  bind " address ":80\n  redirect scheme https\n"
#define SITE "frontend site\n  bind 192.0.2.1:443\n  default_backend web\n"
#define SERVERS "backend web\n  server a 192.0.2.9:80\n"
    static const struct {
        const char *file, *listeners;
    } cases[] = {
        {ALIVE SITE SERVERS, "192.0.2.1:443 "},
        {ALIVE SITE "  disabled\n" SERVERS, ""},
        {ALIVE SERVERS, ""},
        {ALIVE, "*:8080 "},
        {TO_HTTPS("") SITE SERVERS, "192.0.2.1:443 "},
        {TO_HTTPS("192.0.2.2") SITE SERVERS, "192.0.2.2:80 192.0.2.1:443 "},
        {TO_HTTPS("") SERVERS, ":80 "},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};

        haproxy_clients_add(&clients, cases[i].file);
        assert_string_equal(hf_buf_text(&clients.listeners), cases[i].listeners);
    }
}

static void an_inner_frontend_counts_for_those_that_lead_to_it(void **state)
{
    static const char file[] = "frontend last\n  bind unix@/run/last\n  default_backend app\n"
                               "listen middle\n  bind 127.0.0.1:81\n  server last /run/last\n"
                               "listen first\n  bind abns@tls\n  server middle localhost:81\n"
                               "listen shop\n  bind 192.0.2.1:443\n  server tls abns@tls send-proxy\n"
                               "listen blog\n  bind 192.0.2.2:80\n  server a 192.0.2.9:81\n";
    static const char stat[] = HEAD OPEN("last") OPEN("middle") WORKS("middle") OPEN("first") WORKS("first")
        OPEN("shop") WORKS("shop") OPEN("blog") WORKS("blog") FAILS("app");

    assert_int_equal(tally_of(file, stat, "192.0.2.1").failed, 1);
    assert_int_equal(tally_of(file, stat, "192.0.2.2").backends, 1);
    assert_int_equal(tally_of(file, stat, NULL).failed, 1);
    assert_false(tally_of(file, stat, "192.0.2.1").has_server);
}

static void a_backend_that_only_leads_to_a_frontend_serves_nobody_itself(void **state)
{
    static const struct {
        const char *servers, *inner;
        bool has_server;
    } cases[] = {
        {"", "  default_backend web\n", false},
        {"  server b 192.0.2.9:80\n", "  default_backend web\n", true},
        {"  server b 127.0.0.1:6081\n", "  default_backend web\n", true},
        {"", "  http-request return status 200\n", true},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep)
        char *file = hf_asprintf("listen edge\n  bind 192.0.2.1:80\n  server a abns@inner\n%s"
                                 "frontend www\n  bind abns@inner\n%s",
                                 cases[i].servers, cases[i].inner);
        struct haproxy_tally tally =
            tally_of(file, HEAD OPEN("edge") WORKS("edge") OPEN("www") DISABLED("web"), "192.0.2.1");

        assert_int_equal(tally.has_server, cases[i].has_server);
        assert_int_equal(tally.failed, !cases[i].has_server);
    }
}

static void a_frontend_that_has_lost_its_default_is_stripped(void **state)
{
    static const struct {
        const char *rule;
        int bare, stripped;
    } steps[] = {
        {"# default_backend web", 1, 0},
        {"default_backend web", 0, 0},
        {"http-request deny if { src 192.0.2.7 }", 1, 1},
        {"use_backend web unless x", 1, 1},
        {"use_backend web # if only", 0, 0},
        {"http-request deny", 0, 0},
    };
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(steps); i++) {
        HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
        HF_CLEANUP(hf_freep)
        char *file = hf_asprintf("frontend www\n  bind :80\n  use_backend api if x\n  %s\n", steps[i].rule);
        struct haproxy_tally tally;

        haproxy_clients_add(&clients, file);
        haproxy_health_update(&health, &clients, HEAD OPEN("www") WORKS("api") WORKS("web"), 1);
        tally = haproxy_tally(&health, &clients, NULL, NULL);
        assert_int_equal(tally.bare, steps[i].bare);
        assert_int_equal(tally.stripped, steps[i].stripped);
    }
}

static void a_local_frontend_counts_only_if_another_program_may_lead_to_it(void **state)
{
    static const char others[] = "listen shop\n  bind 192.0.2.1:80\n  server a 192.0.2.9:80\n"
                                 "listen cached\n  bind 192.0.2.2:80\n  server cache 127.0.0.1:6081\n"
                                 "frontend plain\n  bind 192.0.2.3:80\n  redirect scheme https\n";
    static const char stat[] =
        HEAD OPEN("shop") WORKS("shop") OPEN("cached") WORKS("cached") OPEN("plain") OPEN("db") FAILS("db");
    HF_CLEANUP(hf_freep)
    char *file = hf_asprintf("%slisten db\n  bind 127.0.0.1:5432\n  server a 192.0.2.9:5432\n", others);
    HF_CLEANUP(hf_freep)
    char *proxied =
        hf_asprintf("%slisten db\n  bind /run/db accept-proxy\n  server a 192.0.2.9:80\n", others);

    assert_int_equal(tally_of(file, stat, "192.0.2.1").failed, 0);
    assert_int_equal(tally_of(file, stat, "192.0.2.2").failed, 1);
    assert_int_equal(tally_of(file, stat, "192.0.2.3").failed, 1);
    assert_int_equal(tally_of(proxied, stat, "192.0.2.1").failed, 1);
}

static void a_server_finds_its_socket_in_the_chroot(void **state)
{
    static const char file[] =
        "global\n  chroot /var/lib/haproxy/\n"
        "listen edge\n  bind 192.0.2.1:80\n  server loop /www.sock send-proxy\n"
        "listen www\n  bind /var/lib/haproxy/www.sock accept-proxy\n  server a 192.0.2.9:80\n"
        "listen api\n  bind 192.0.2.2:80\n  server a 192.0.2.9:81\n";
    static const char stat[] =
        HEAD OPEN("edge") WORKS("edge") OPEN("www") FAILS("www") OPEN("api") WORKS("api");

    assert_int_equal(tally_of(file, stat, "192.0.2.1").failed, 1);
    assert_int_equal(tally_of(file, stat, "192.0.2.2").failed, 0);
}

static void a_frontend_that_the_file_has_twice_may_use_any_backend(void **state)
{
    static const char file[] =
        ".if defined(TEST)\nfrontend web\n  bind 192.0.2.1:80\n  default_backend test\n"
        ".else\nfrontend web\n  bind 192.0.2.2:80\n  default_backend app\n.endif\n";

    assert_int_equal(tally_of(file, HEAD OPEN("web") FAILS("app") FAILS("test"), "192.0.2.1").failed, 2);
}

static void a_paused_frontend_cuts_off_only_what_no_other_uses(void **state)
{
    static const char file[] =
        "frontend web\n  bind :80\n  default_backend app\n"
        "frontend legacy\n  bind :8081\n  default_backend app\n  use_backend old if TRUE\n"
        "listen page\n  bind :8404\n  stats enable\n";
    struct haproxy_tally one =
        tally_of(file, HEAD OPEN("web") PAUSED("legacy") PAUSED("page") WORKS("app") WORKS("old"), NULL);
    struct haproxy_tally both =
        tally_of(file, HEAD PAUSED("web") PAUSED("legacy") OPEN("page") WORKS("app") WORKS("old"), NULL);

    assert_int_equal(one.paused, 1);
    assert_int_equal(one.cut_off, 1);
    assert_false(one.is_shut);
    assert_true(both.is_shut);
}

static void a_disabled_backend_is_stripped_if_a_frontend_names_it(void **state)
{
    static const char stat[] = HEAD OPEN("web") DISABLED("blue") WORKS("green");

    assert_int_equal(
        tally_of("frontend web\n  use_backend green if TRUE\n  default_backend blue\n", stat, NULL).stripped,
        1);
    assert_int_equal(tally_of("frontend web\n  use_backend %[var(proc.live)]\n", stat, NULL).stripped, 0);
}

static void a_backend_that_the_file_disables_is_stripped(void **state)
{
    static const char file[] = "frontend web\n  use_backend green if x\n  default_backend blue\n"
                               "backend blue\n  disabled\n  server a 192.0.2.9:80\n"
                               "backend retired\n  disabled\n";

    assert_int_equal(tally_of(file, HEAD OPEN("web") WORKS("green"), NULL).stripped, 1);
    assert_int_equal(tally_of(file, HEAD OPEN("web") WORKS("blue") WORKS("green"), NULL).stripped, 0);
}

static void servers_without_weight_work_if_only_rules_choose_them(void **state)
{
#define RULE "listen web\n  use-server a if { path_beg /api }\n"
    static const struct {
        const char *configuration, *servers;
        int failed;
    } cases[] = {
        {RULE "  server a 10.0.0.1 weight 0\n", "web,a,UP,0,L4OK\n", 0},
        {RULE "  server a 10.0.0.1 weight 0\n", "web,a,DOWN,0,L4CON\n", 1},
        {RULE "  default-server\tweight  0\r\n  server a 10.0.0.1\r\n", "web,a,UP,0,L4OK\n", 0},
        {RULE "  server a 10.0.0.1 weight 0\n  server b 10.0.0.2 backup\r\n", "web,a,UP,0,L4OK\n", 0},
        {RULE "  server a 10.0.0.1 weight 0\n  server backup 10.0.0.2 # weight 0\n",
         "web,a,UP,0,L4OK\nweb,backup,DOWN,1,L4CON\n", 1},
        {"listen web\n  server a 10.0.0.1 weight 0\n", "web,a,UP,0,L4OK\n", 1},
    };
#undef RULE

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *stat = hf_asprintf(HEAD OPEN("web") "%s" END("web"), cases[i].servers);

        assert_int_equal(tally_of(cases[i].configuration, stat, NULL).failed, cases[i].failed);
    }
}

static void a_backend_that_has_lost_its_server_lines_is_remembered(void **state)
{
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};
    const struct haproxy_clients clients = {0};
    struct haproxy_tally tally;

    assert_true(haproxy_health_update(&health, &clients, HEAD OPEN("web") WORKS("app") END("deny"), 1));
    assert_true(haproxy_health_update(&health, &clients, HEAD OPEN("web") END("app") END("deny"), 2));
    assert_false(haproxy_health_update(&health, &clients, HEAD OPEN("web") END("app") END("deny"), 3));
    tally = haproxy_tally(&health, &clients, NULL, NULL);
    assert_int_equal(tally.bare, 2);
    assert_int_equal(tally.stripped, 1);
}

static void each_server_has_the_interval_of_its_checks(void **state)
{
    static const char file[] = "defaults\n  default-server inter 10s fastinter 500ms\n"
                               "peers nodes\n  default-server inter 1h\n  server a 192.0.2.1:1024\n"
                               "backend inherits\n  server a 192.0.2.9:80 check\n"
                               "  server b 192.0.2.9:81 track own/a\n  server c 192.0.2.9:82 track b\n"
                               "  server loop 192.0.2.9:83 track loop\n"
                               "backend own\r\n  server a 192.0.2.9:80 check inter  300 agent-inter 5s\r\n"
                               "listen mixed\n  default-server inter 1s\n  server a 192.0.2.9:80 check\n"
                               "  server-template b1 20 b.example:80 check inter 1m # inter 1h\n"
                               "defaults\n"
                               "backend usual\n  server inter 192.0.2.9:80 check\n"
                               "defaults fast\n  default-server inter 100\n"
                               "defaults derived from fast\n  default-server agent-inter 3s\n"
                               "defaults slow\n  default-server inter 1h\n"
                               "backend named from derived\n  server a 192.0.2.9:80 check\n";
    static const struct {
        const char *server;
        int64_t check_ms, agent_ms;
    } cases[] = {
        {"inherits/a", 10000, 2000}, {"inherits/b", 300, 2000},
        {"inherits/c", 300, 2000},   {"inherits/loop", 10000, 2000},
        {"own/a", 300, 5000},        {"mixed/a", 1000, 2000},
        {"mixed/b112", 60000, 2000}, {"usual/inter", 2000, 2000},
        {"usual/added", 0, 0},       {"nodes/a", 0, 0},
        {"named/a", 100, 3000},
    };
    HF_CLEANUP(haproxy_intervals_clear) struct haproxy_intervals intervals = {0};

    haproxy_intervals_add(&intervals, file);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        assert_int_equal(haproxy_intervals_find(&intervals, cases[i].server, false), cases[i].check_ms);
        assert_int_equal(haproxy_intervals_find(&intervals, cases[i].server, true), cases[i].agent_ms);
    }
}

static void only_the_check_that_has_failed_delays_the_verdict(void **state)
{
    static const char file[] = "backend web\n  server a 192.0.2.9:80 check inter 1s agent-inter 5s\n"
                               "  server spare 192.0.2.9:81 check inter 30s\n";
    static const struct {
        const char *before, *after;
        int64_t delay_ms;
    } cases[] = {
        {"web,spare,MAINT,1,\n", "web,a,DOWN,1,L4CON\nweb,spare,MAINT,1,\n", 1000},
        {"web,spare,DOWN,1,L4CON\n", "web,a,DOWN,1,L4CON\nweb,spare,DOWN,1,L4CON\n", 1000},
        {"web,spare,MAINT,1,\n", "web,a,DOWN (agent),1,L4OK\nweb,spare,MAINT,1,\n", 5000},
        {"web,spare,UP,1,L4OK\n", "web,a,DOWN,1,L4CON\nweb,spare,DOWN,1,L4CON\n", 30000},
    };
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};

    haproxy_clients_add(&clients, file);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};
        HF_CLEANUP(hf_freep) char *before = hf_asprintf(HEAD OPEN("in") "%s" WORKS("web"), cases[i].before);
        HF_CLEANUP(hf_freep) char *after = hf_asprintf(HEAD OPEN("in") "%s" END("web"), cases[i].after);

        haproxy_health_update(&health, &clients, before, 1);
        haproxy_health_update(&health, &clients, after, MUCH_LATER);
        haproxy_health_update(&health, &clients, after, MUCH_LATER + cases[i].delay_ms - 1);
        assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).failed, 0);
        haproxy_health_update(&health, &clients, after, MUCH_LATER + cases[i].delay_ms);
        assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).failed, 1);
    }
}

static void a_backend_that_cannot_answer_without_servers_is_stripped(void **state)
{
    static const char file[] = "backend dynamic\n  balance roundrobin\n"
                               "backend page\n  errorfile 503 /etc/haproxy/sorry.http\n"
                               "backend deny\n  http-request deny\n";
    struct haproxy_tally tally = tally_of(file, HEAD OPEN("in") END("dynamic") END("page") END("deny"), NULL);

    assert_int_equal(tally.bare, 3);
    assert_int_equal(tally.stripped, 1);
}

static void a_backend_has_failed_only_after_one_interval_of_its_own(void **state)
{
    static const char file[] = "backend slow\n  server a 192.0.2.9:80 check inter 10s fall 1\n"
                               "backend fast\n  server a 192.0.2.9:81 check inter 1s fall 1\n";
    static const struct {
        int64_t now;
        const char *stat;
        int failed, doubtful;
    } looks[] = {
        {1000, HEAD OPEN("in") FAILS("slow") WORKS("fast"), 0, 1},
        {2000, HEAD OPEN("in") FAILS("slow") FAILS("fast"), 0, 2},
        {3000, HEAD OPEN("in") FAILS("slow") FAILS("fast"), 1, 2},
        {11000, HEAD OPEN("in") FAILS("slow") FAILS("fast"), 2, 2},
        {12000, HEAD OPEN("in") WORKS("slow") WORKS("fast"), 0, 0},
        {13000, HEAD OPEN("in") FAILS("slow") WORKS("fast"), 0, 1},
    };
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};

    haproxy_clients_add(&clients, file);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(looks); i++) {
        assert_true(haproxy_health_update(&health, &clients, looks[i].stat, looks[i].now));
        assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).failed, looks[i].failed);
        assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).doubtful, looks[i].doubtful);
    }
}

static void a_restored_state_is_no_result_of_a_check(void **state)
{
    static const char stat[] = HEAD OPEN("web") WORKS("web");
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {.started_at = 1000};

    haproxy_clients_add(&clients, "defaults\n  load-server-state-from-file global\n"
                                  "listen web\n  bind :80\n  server a 192.0.2.1:80 check inter 2s\n");
    haproxy_health_update(&health, &clients, stat, 1000);
    haproxy_health_update(&health, &clients, stat, 5900);
    assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).doubtful, 1);
    assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).failed, 0);
    assert_true(haproxy_health_update(&health, &clients, stat, 6000));
    assert_int_equal(haproxy_tally(&health, &clients, NULL, NULL).doubtful, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(backends_without_a_server_are_counted),
        cmocka_unit_test(a_backend_below_a_threshold_is_counted),
        cmocka_unit_test(an_address_has_only_the_backends_of_its_frontends),
        cmocka_unit_test(a_backend_that_a_reload_has_renamed_still_counts),
        cmocka_unit_test(a_reload_keeps_only_the_failures_of_the_same_servers),
        cmocka_unit_test(a_frontend_inherits_from_one_defaults_section),
        cmocka_unit_test(a_frontend_with_statistics_may_inherit_its_backend),
        cmocka_unit_test(fixed_answers_on_all_addresses_serve_no_clients),
        cmocka_unit_test(an_inner_frontend_counts_for_those_that_lead_to_it),
        cmocka_unit_test(a_backend_that_only_leads_to_a_frontend_serves_nobody_itself),
        cmocka_unit_test(a_frontend_that_has_lost_its_default_is_stripped),
        cmocka_unit_test(a_local_frontend_counts_only_if_another_program_may_lead_to_it),
        cmocka_unit_test(a_server_finds_its_socket_in_the_chroot),
        cmocka_unit_test(a_frontend_that_the_file_has_twice_may_use_any_backend),
        cmocka_unit_test(a_paused_frontend_cuts_off_only_what_no_other_uses),
        cmocka_unit_test(a_disabled_backend_is_stripped_if_a_frontend_names_it),
        cmocka_unit_test(a_backend_that_the_file_disables_is_stripped),
        cmocka_unit_test(servers_without_weight_work_if_only_rules_choose_them),
        cmocka_unit_test(a_backend_that_has_lost_its_server_lines_is_remembered),
        cmocka_unit_test(a_restored_state_is_no_result_of_a_check),
        cmocka_unit_test(each_server_has_the_interval_of_its_checks),
        cmocka_unit_test(only_the_check_that_has_failed_delays_the_verdict),
        cmocka_unit_test(a_backend_that_cannot_answer_without_servers_is_stripped),
        cmocka_unit_test(a_backend_has_failed_only_after_one_interval_of_its_own),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
