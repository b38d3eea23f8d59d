/* test_ipvs.c - unit tests of daemon/checkd: statements, pools, the table's difference, and when servers are
 * asked. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <linux/ip_vs.h>

#include "daemon/checkd/check/file_check.h"
#include "daemon/checkd/service/pool.h"
#include "lib/alloc.h"
#include "lib/buf.h"

static struct service *read_service(const char *statement)
{
    struct service *service;
    struct hf_error *error = service_parse(statement, &service);

    if (error != NULL)
        print_message("%s: %s\n", statement, hf_error_text(error));
    assert_null(error);
    return service;
}

/* --- statements --- */

static void a_statement_says_it_all(void **state)
{
    struct service *service =
        read_service("10.0.0.10:80 wrr dr persist 300 quorum 3 to 10.0.0.22:80 weight 2 "
                     "to 10.0.0.21 most 100 least 80 own-check tcp port 8080 "
                     "check http \"/health check\" status 200 every 5s drained 10.0.0.22");
    const struct real_server *first = &service->servers[0], *second = &service->servers[1];

    (void)state;
    assert_int_equal(service->count, 2);
    assert_string_equal(service->scheduler, "wrr");
    assert_int_equal(service->persist, 300);
    assert_int_equal(first->at.address[3], 21);
    assert_int_equal(first->at.port, 80);
    assert_int_equal(first->forward, FORWARD_DR);
    assert_int_equal(first->most, 100);
    assert_int_equal(first->check->kind, CHECK_TCP);
    assert_int_equal(first->check->at.port, 8080);
    assert_int_equal(second->weight, 2);
    assert_true(second->orders[ORDER_DRAIN] == ORDER_STANDS);
    assert_string_equal(second->check->argument, "/health check");
    assert_int_equal(second->check->interval_ms, 5000);
    assert_int_equal(check_status_is_good(second->check, 201), false);
    service_free(service);
}

static void words_are_taken_as_people_write_them(void **state)
{
    struct service *service;

    assert_null(service_parse(
        "10.0.0.1:80 WRR DR panic=all initial=up on-down=cut drain-timeout=30s to 10.0.0.2 weight=3 "
        "check HTTP /Up?a=b expect=\"A=b c\" via=service",
        &service));
    assert_string_equal(service->scheduler, "wrr");
    assert_true(service->forward == FORWARD_DR && service->panic && service->initial_up && service->cut);
    assert_int_equal(service->drain_ms, 30000);
    assert_int_equal(service->servers[0].weight, 3);
    assert_string_equal(service->servers[0].check->argument, "/Up?a=b");
    assert_string_equal(service->servers[0].check->expect, "A=b c");
    assert_true(service->servers[0].check->via);
    service_free(service);
}

static void a_mistake_is_named(void **state)
{
    static const char *const cases[][2] = {
        {"", "statement is empty"},
        {"10.0.0.300:80 to 10.0.0.2", "10.0.0.300"},
        {"10.0.0.1:80 fastest to 10.0.0.2", "unknown keyword 'fastest'"},
        {"10.0.0.1:80/icmp to 10.0.0.2", "'icmp', expected tcp"},
        {"10.0.0.1:80 wlc", "no server"},
        {"10.0.0.1:80 to 10.0.0.2 weight 70000", "'70000', expected a number from 0 to 65535"},
        {"10.0.0.1:80 to 10.0.0.2 weight", "'weight' must be followed by"},
        {"10.0.0.1:80 nat to fd00::2", "different address families"},
        {"10.0.0.1:80 dr to 10.0.0.2:8080", "cannot change the port\nhint: use port 80"},
        {"10.0.0.1:80 quorum 3 to 10.0.0.2 to 10.0.0.3",
         "quorum 3 cannot be reached: the total weight of the servers is 2"},
        {"10.0.0.1:80 to 10.0.0.2 to 10.0.0.2:80", "10.0.0.2:80 is listed twice"},
        {"10.0.0.1:80 to 10.0.0.2 check ftp", "check 'ftp', expected tcp"},
        {"10.0.0.1:80 to 10.0.0.2 check http", "a path"},
        {"10.0.0.1:80 to 10.0.0.2 check http / every 2d", "'2d', expected a time"},
        {"10.0.0.1:80 to 10.0.0.2 check tcp check tcp", "a check is already defined"},
        {"10.0.0.1:80 to 10.0.0.2 quorum 1", "belongs to the service"},
        {"mark 7 to 10.0.0.2 check tcp", "no port to check"},
        {"10.0.0.1:80 quorum 101% to 10.0.0.2", "quorum '101%', expected a sum of weights"},
        {"10.0.0.1:80 quorum 2 hysteresis 1 to 10.0.0.2 to 10.0.0.3",
         "quorum 2 and hysteresis 1 cannot be reached"},
        {"10.0.0.1:80 quorum 1 hysteresis 1 to 10.0.0.2 to 10.0.0.3", "less than the quorum of 1"},
        {"10.0.0.1:80 on-down=wait to 10.0.0.2", "on-down 'wait', expected cut or drain"},
        {"10.0.0.1:80 initial on to 10.0.0.2", "initial 'on', expected up or down"},
        {"10.0.0.1:80 slow-start 0 to 10.0.0.2", "slow-start '0'"},
        {"10.0.0.1:80 to 10.0.0.2 drained 10.0.0.2@noon",
         "invalid time 'noon', expected a time such as 2026"},
        {"10.0.0.1:80 sh-port to 10.0.0.2", "must follow scheduler sh"},
        {"10.0.0.1:80 to 10.0.0.2 check tcp status 200",
         "'status' does not apply to tcp checks, only to http"},
        {"10.0.0.1:80 to 10.0.0.2 check http / status \"200 9\"",
         "expected one or more codes such as 200 or 301-302"},
        {"10.0.0.1:80 to 10.0.0.2 check http \"/ every 2s", "missing closing quote"},
        {"10.0.0.1:80 to 10.0.0.2 check http / match a(b", "missing closing parenthesis at character 4"},
        {"10.0.0.1:80 to 10.0.0.2 check http / header \"a\nb: c\"", "expected a line"},
        {"10.0.0.1:80 to 10.0.0.2 check http / digest 12", "expected 32, 40, 64 or 128"},
        {"10.0.0.1:80 to 10.0.0.2 check udp send 100%", "two hexadecimal digits"},
        {"10.0.0.1:80 to 10.0.0.2 check dns a.b type K", "type 'K', expected a record type such as A"},
        {"10.0.0.1:80 to 10.0.0.2 check ping port 3", "'port' does not apply to ping checks"},
        {"10.0.0.1:80 to 10.0.0.2 check tcp from here", "from: 'here' is not an address"},
        {"10.0.0.1 to 10.0.0.2", "no port"},
        {"10.0.0.1:80 quorum-up x quorum 1 user root to 10.0.0.2", "directly after the command"},
        {"10.0.0.1:80 to 10.0.0.2 check command x dynamic", "only to script"},
        {"10.0.0.1:80 to 10.0.0.2 check redis database 1", "only to mysql, postgres"},
        {"10.0.0.1:80 to 10.0.0.2 check mysql primary replica", "both 'primary' and 'replica'"},
        {"10.0.0.1:80 to 10.0.0.2 check mysql password a password-file /b", "both 'password' and"},
        {"10.0.0.1:80 to 10.0.0.2 check mysql password-file b", "not an absolute path"},
        {"10.0.0.1:80 to 10.0.0.2 check tcp proxy 3", "expected v1 or v2"},
        {"10.0.0.1:80 to 10.0.0.2 check file /a add-weight 0", "other than 0"},
        {"10.0.0.1:80-70 to 10.0.0.2", "'10.0.0.1:80-70': invalid port '80-70'"},
        {"10.0.0.9-3:80 to 10.0.0.2", "invalid address range"},
        {"10.0.0.1:80 also [fd00::1]:80 to 10.0.0.2", "cannot mix IPv4 and IPv6"},
        {"mark 7 also 10.0.0.1:80 to 10.0.0.2", "with a firewall mark"},
        {"10.0.0.1:80 gue 5555 to 10.0.0.2 dr checksum", "must follow 'gue PORT' or 'gre'"},
        {"10.0.0.1:80 gue to 10.0.0.2", "gue 'to'"},
        {"10.0.0.1:80/udp engine sip to 10.0.0.2", "requires 'persist TIME'"},
    };

    (void)state;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct service *service;
        struct hf_error *error = service_parse(cases[i][0], &service);

        assert_non_null(error);
        if (strstr(hf_error_text(error), cases[i][1]) == NULL)
            fail_msg("%s: %s", cases[i][0], hf_error_text(error));
        assert_null(service);
        hf_error_free(error);
    }
}

static void a_group_is_one_service(void **state)
{
    struct service *service = read_service("10.0.0.1:80,443 also 10.0.0.2-4:8000-8100/udp dr to 10.0.1.1");
    struct service *other =
        read_service("10.0.0.2-10.0.0.4:8000-8100/udp also 10.0.0.1:443,80 rr to 10.0.1.1");
    struct service *one = read_service("[fd00::1]:80 persist 60 to fd00::2");
    HF_CLEANUP(hf_freep) char *text = service_text(service);
    HF_CLEANUP(hf_freep) char *plain = service_text(one);

    (void)state;
    assert_string_equal(text, "10.0.0.1:80 also 10.0.0.1:443 also 10.0.0.2-10.0.0.4:8000-8100/udp");
    assert_string_equal(plain, "[fd00::1]:80");
    assert_int_not_equal(service->key.mark, 0);
    assert_int_equal(service_key_compare(&service->key, &other->key), 0);
    assert_int_equal(service->servers[0].at.port, 0);
    assert_int_equal(service->servers[0].check->at.port, 80);
    assert_int_equal(one->key.mark, 0);
    service_free(service);
    service_free(other);
    service_free(one);
}

static void packets_are_wrapped_as_said(void **state)
{
    struct service *service = read_service("[fd00::1]:80 gue 5555 checksum tcp-timeout 60min sync eth1 "
                                           "to 10.0.0.2 to 10.0.0.3 gre to 10.0.0.4 tun");
    const struct real_server *servers = service->servers;

    (void)state;
    assert_int_equal(servers[0].forward, FORWARD_TUN);
    assert_int_equal(servers[0].tunnel.type, IP_VS_CONN_F_TUNNEL_TYPE_GUE);
    assert_int_equal(servers[0].tunnel.port, 5555);
    assert_int_equal(servers[0].tunnel.flags, IP_VS_TUNNEL_ENCAP_FLAG_CSUM);
    assert_int_equal(servers[1].tunnel.type, IP_VS_CONN_F_TUNNEL_TYPE_GRE);
    assert_int_equal(servers[1].tunnel.flags, 0);
    assert_int_equal(servers[2].tunnel.type, IP_VS_CONN_F_TUNNEL_TYPE_IPIP);
    assert_int_equal(service->timeouts.tcp, 3600);
    assert_string_equal(service->sync, "eth1");
    service_free(service);
}

/* --- pools --- */

struct story {
    struct schedule *checks;
    struct pool *pool;
    struct table table;
    int64_t now;
    unsigned sent;
};

static void drop(void *context, struct check_job *job)
{
    job->probe = NULL;
}

static void count(void *context, enum table_change change, const struct table_service *service,
                  const struct table_server *server)
{
    ((struct story *)context)->sent++;
}

static void begin(struct story *story, const char *statement)
{
    *story = (struct story){.checks = schedule_new(drop, NULL), .now = 1000};
    story->pool = pool_new(story->checks, read_service(statement), story->now);
}

static void end(struct story *story)
{
    pool_free(story->pool, story->checks);
    schedule_free(story->checks);
    table_clear(&story->table);
}

/* The servers' weights as the kernel has them now, in order: "1 0 -"; -: not there. */
static const char *weights(struct story *story)
{
    static char text[64];
    struct table_service wanted;
    struct table_service *is = table_find(&story->table, &story->pool->service->key);
    size_t length = 0;

    pool_plan(story->pool, is, story->now, &wanted);
    table_difference(is, &wanted, count, story);
    table_become(&story->table, &wanted);
    is = table_find(&story->table, &story->pool->service->key);
    for (size_t i = 0; i < story->pool->service->count; i++) {
        const struct table_server *server = table_find_server(is, &story->pool->members[i].server->at);

        length +=
            (size_t)(server == NULL ? snprintf(text + length, sizeof(text) - length, "- ")
                                    : snprintf(text + length, sizeof(text) - length, "%u ", server->weight));
    }
    text[length - 1] = '\0';
    return text;
}

/* Time passes; the servers whose numbers are set in `dead' do not answer. */
static void elapse_with(struct story *story, int64_t ms, unsigned dead)
{
    for (int64_t end_at = story->now + ms; story->now < end_at; story->now += 10) {
        struct check_job *job;

        while ((job = schedule_next(story->checks, story->now)) != NULL) {
            bool is_dead = false;

            for (size_t i = 0; i < story->pool->service->count; i++)
                is_dead = is_dead || (story->pool->members[i].job == job && (dead >> i & 1) != 0);
            schedule_result(story->checks, job, is_dead ? "no answer" : NULL, -1, story->now);
        }
    }
}

/* Like elapse_with(), for one dead server or -1 for none. */
static void elapse(struct story *story, int64_t ms, int dead)
{
    elapse_with(story, ms, dead < 0 ? 0 : 1U << dead);
}

static void set_connections(struct story *story, size_t server, uint32_t connections)
{
    struct table_service *service = table_find(&story->table, &story->pool->service->key);

    service->read = story->now += 10;
    table_find_server(service, &story->pool->members[server].server->at)->connections = connections;
}

static void clients_come_after_the_first_good_check(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 to 10.0.0.2 to 10.0.0.3 weight 5 check tcp every 1s retries 1");
    assert_string_equal(weights(&story), "- -");
    elapse(&story, 100, 0);
    assert_string_equal(weights(&story), "- 5");
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "1 5");
    /* A single failure does not take a server down. */
    elapse(&story, 10, 1);
    assert_string_equal(weights(&story), "1 5");
    elapse(&story, 1600, 1);
    assert_string_equal(weights(&story), "1 0");
    end(&story);
}

static void who_leaves_keeps_connections(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 drain 60s to 10.0.0.2 to 10.0.0.3");
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "1 1");
    set_connections(&story, 0, 7);
    elapse(&story, 5000, 0);
    assert_string_equal(weights(&story), "0 1");
    assert_true(pool_deadline(story.pool, story.now) < INT64_MAX);
    set_connections(&story, 0, 7);
    assert_string_equal(weights(&story), "0 1");
    set_connections(&story, 0, 0);
    assert_string_equal(weights(&story), "- 1");
    /* Another leaves the statement. */
    elapse(&story, 5000, -1);
    assert_string_equal(weights(&story), "1 1");
    set_connections(&story, 1, 3);
    pool_change(story.pool, story.checks, read_service("10.0.0.1:80 drain 60s to 10.0.0.2"), story.now);
    assert_string_equal(weights(&story), "1");
    assert_int_equal(story.table.services[0].count, 2);
    story.now += 61000;
    story.table.services[0].read = story.now;
    assert_string_equal(weights(&story), "1");
    assert_int_equal(story.table.services[0].count, 1);
    end(&story);
}

static void a_restart_changes_nothing(void **state)
{
    static const char statement[] = "10.0.0.1:80 to 10.0.0.2 weight 3 to 10.0.0.3";
    struct story story;
    struct table table;

    (void)state;
    begin(&story, statement);
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "3 1");
    table = story.table;
    story.table = (struct table){0};
    end(&story);
    begin(&story, statement);
    story.table = table;
    assert_string_equal(weights(&story), "3 1");
    assert_int_equal(story.sent, 0);
    end(&story);
}

static void below_the_quorum(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 quorum 2 sorry 10.0.0.9 to 10.0.0.2 to 10.0.0.3");
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "1 1");
    assert_int_equal(story.table.services[0].count, 2);
    elapse(&story, 5000, 1);
    assert_string_equal(weights(&story), "0 0");
    assert_int_equal(story.table.services[0].count, 3);
    elapse(&story, 5000, -1);
    assert_string_equal(weights(&story), "1 1");
    end(&story);
}

/* A server that is still up loses new clients to the sorry server, but keeps its connections. */
static void the_sorry_server_cuts_nobody(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 quorum 2 sorry 10.0.0.9 to 10.0.0.2 to 10.0.0.3");
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "1 1");
    story.now += 3600 * 1000;
    elapse(&story, 3000, -1);
    set_connections(&story, 0, 5);
    elapse(&story, 5000, 1);
    assert_string_equal(weights(&story), "0 0");
    set_connections(&story, 0, 5);
    assert_string_equal(weights(&story), "0 -");
    end(&story);
}

static void a_quorum_has_hysteresis(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 quorum 50% hysteresis 25% sorry 10.0.0.9 "
                  "to 10.0.0.2 to 10.0.0.3 to 10.0.0.4 to 10.0.0.5");
    assert_int_equal(story.pool->service->enough, 3);
    assert_int_equal(story.pool->service->least, 1);
    elapse_with(&story, 5000, 0);
    assert_string_equal(weights(&story), "1 1 1 1");
    elapse_with(&story, 5000, 7); /* one server still keeps the quorum */
    assert_string_equal(weights(&story), "0 0 0 1");
    elapse_with(&story, 5000, 15);
    assert_string_equal(weights(&story), "0 0 0 0");
    elapse_with(&story, 5000, 3); /* two are not yet enough */
    assert_string_equal(weights(&story), "0 0 0 0");
    elapse_with(&story, 5000, 1);
    assert_string_equal(weights(&story), "0 1 1 1");
    end(&story);
}

static void all_failing_together_is_the_checks_fault(void **state)
{
    static const char statement[] =
        "10.0.0.1:80 panic sorry 10.0.0.9 to 10.0.0.2 weight 2 to 10.0.0.3 to 10.0.0.4";
    struct story story;

    (void)state;
    begin(&story, statement);
    elapse_with(&story, 5000, 0);
    assert_string_equal(weights(&story), "2 1 1");
    elapse_with(&story, 5000, 7);
    assert_string_equal(weights(&story), "2 1 1");
    assert_int_equal(story.pool->mode, POOL_PANIC);
    elapse_with(&story, 5000, 3);
    assert_string_equal(weights(&story), "0 0 1");
    end(&story);
    /* Servers that fail one after another do not trigger panic mode. */
    begin(&story, statement);
    for (unsigned dead = 0; dead < 8; dead = dead * 2 + 1) {
        elapse_with(&story, 60000, dead);
        weights(&story);
    }
    assert_int_equal(story.pool->mode, POOL_SORRY);
    end(&story);
}

static void a_weight_grows(void **state)
{
    static const char statement[] = "10.0.0.1:80 slow-start 20s to 10.0.0.2 to 10.0.0.3 weight 2";
    struct story story;
    struct table table;

    (void)state;
    begin(&story, statement);
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "20 40"); /* no slow start when all begin together */
    elapse(&story, 4000, 1);
    assert_string_equal(weights(&story), "20 0");
    elapse(&story, 2000, -1);
    assert_string_equal(weights(&story), "20 2");
    assert_in_range(pool_deadline(story.pool, story.now), story.now + 1, story.now + 1000);
    elapse(&story, 10000, -1);
    assert_string_equal(weights(&story), "20 22");
    /* A restarted daemon resumes from the kernel's weights. */
    table = story.table;
    story.table = (struct table){0};
    end(&story);
    begin(&story, statement);
    story.table = table;
    weights(&story);
    elapse(&story, 100, -1);
    assert_string_equal(weights(&story), "20 24");
    elapse(&story, 10000, -1);
    assert_string_equal(weights(&story), "20 40");
    end(&story);
}

static void an_order_ends_by_itself(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 to 10.0.0.2 to 10.0.0.3 drained 10.0.0.2@2026-07-01T12:00:00Z "
                  "maintenance 10.0.0.3");
    story.pool->epoch = (INT64_C(1782907200) - 60) * 1000; /* a minute before */
    elapse(&story, 3000, -1);
    assert_string_equal(weights(&story), "- -");
    assert_int_equal(story.pool->members[0].state, SERVER_DRAINING);
    assert_int_equal(story.pool->members[1].state, SERVER_MAINTENANCE);
    assert_true(pool_deadline(story.pool, story.now) <= 60000);
    elapse(&story, 60000, -1);
    assert_string_equal(weights(&story), "1 -");
    end(&story);
}

static void a_server_speaks_for_itself(void **state)
{
    struct story story;
    struct check_job *agent;

    (void)state;
    begin(&story, "10.0.0.1:80 initial up to 10.0.0.2 weight 10 to 10.0.0.3 check tcp agent 8081");
    agent = story.pool->members[0].job->agent;
    schedule_result(story.checks, agent, "50%", 0, story.now);
    assert_string_equal(weights(&story), "5 1");
    schedule_result(story.checks, agent, "drain # for a while", 0, story.now);
    assert_string_equal(weights(&story), "0 1");
    assert_int_equal(story.pool->members[0].state, SERVER_DRAINING);
    assert_string_equal(member_reason(&story.pool->members[0]), "drain # for a while");
    schedule_result(story.checks, agent, "ready 100%", 0, story.now);
    assert_string_equal(weights(&story), "10 1");
    end(&story);
}

static void initially_up(void **state)
{
    struct story story;

    (void)state;
    begin(&story, "10.0.0.1:80 initial up to 10.0.0.2 to 10.0.0.3");
    assert_string_equal(weights(&story), "1 1");
    elapse(&story, 3000, 0);
    assert_string_equal(weights(&story), "0 1");
    end(&story);
}

struct heard {
    unsigned servers, modes, first;
};

static void hear(void *context, const struct pool *pool, const struct member *member, bool first)
{
    struct heard *heard = context;

    heard->servers += member != NULL;
    heard->modes += member == NULL;
    heard->first += first;
}

/* Thousands of servers fail and come back a few at a time for an hour; each change is told once, and in the
 * end all have their weight. */
static void news_are_told_once(void **state)
{
    enum { SERVERS = 5000, AT_ONCE = 50 };
    struct hf_buf statement = {0};
    struct story story;
    struct heard heard = {0};

    (void)state;
    hf_buf_puts(&statement, "10.0.0.1:80 quorum 60% check tcp every 10s retries 0");
    for (int i = 0; i < SERVERS; i++)
        hf_buf_printf(&statement, " to 10.1.%d.%d", i / 250, i % 250 + 1);
    begin(&story, hf_buf_text(&statement));
    for (int turn = 0; turn <= SERVERS / AT_ONCE; turn++, story.now += 36000) {
        struct check_job *job;
        struct table_service wanted, *is;

        while ((job = schedule_next(story.checks, story.now)) != NULL) {
            const struct member *member = &story.pool->members[turn * AT_ONCE % SERVERS];
            bool dead = turn < SERVERS / AT_ONCE &&
                        memcmp(&job->at, &member->server->at, sizeof(job->at)) >= 0 &&
                        memcmp(&job->at, &member[AT_ONCE - 1].server->at, sizeof(job->at)) <= 0;

            schedule_result(story.checks, job, dead ? "no answer" : NULL, -1, story.now);
        }
        is = table_find(&story.table, &story.pool->service->key);
        pool_plan(story.pool, is, story.now, &wanted);
        table_become(&story.table, &wanted);
        pool_news(story.pool, hear, &heard);
        pool_news(story.pool, hear, &heard);
    }
    assert_int_equal(story.table.services[0].count, SERVERS);
    assert_int_equal(heard.first, SERVERS + 1);
    assert_int_equal(heard.modes, 1);
    assert_int_equal(heard.servers, SERVERS - AT_ONCE + 2 * SERVERS);
    end(&story);
    hf_buf_free(&statement);
}

/* --- checks --- */

static void the_same_check_runs_once(void **state)
{
    struct schedule *checks = schedule_new(drop, NULL);
    struct pool *pools[5];
    struct check_job *job;
    int asked = 0;

    (void)state;
    for (int i = 0; i < 5; i++) {
        HF_CLEANUP(hf_freep)
        char *statement = hf_asprintf("10.0.0.%d:80 to 10.0.1.1 check tcp every 1s", i + 1);

        pools[i] = pool_new(checks, read_service(statement), 0);
    }
    for (int64_t now = 0; now < 10000; now += 10)
        while ((job = schedule_next(checks, now)) != NULL) {
            asked++;
            schedule_result(checks, job, NULL, -1, now);
        }
    assert_in_range(asked, 10, 11);
    for (int i = 0; i < 5; i++)
        pool_free(pools[i], checks);
    schedule_free(checks);
}

/* All of ten thousand servers are checked on time, although a tenth of them never answer. */
static void nobody_delays_another(void **state)
{
    struct schedule *checks = schedule_new(drop, NULL);
    struct hf_buf statement = {0};
    struct pool *pool;
    struct check_job *job;
    unsigned asked = 0, most = 0, wakeups = 0;

    (void)state;
    hf_buf_puts(&statement, "10.0.0.1:80 check tcp every 10s timeout 3s retries 0");
    for (int i = 0; i < 10000; i++)
        hf_buf_printf(&statement, " to 10.1.%d.%d", i / 250, i % 250 + 1);
    pool = pool_new(checks, read_service(hf_buf_text(&statement)), 0);
    for (int64_t now = 0; now < 60000; now++) {
        unsigned at_once = 0;

        while ((job = schedule_next(checks, now)) != NULL) {
            if (job->probe != NULL) { /* its time is up */
                job->probe = NULL;
                schedule_result(checks, job, "no answer", -1, now);
            } else if (job->at.address[3] % 10 == 0) {
                job->probe = job;
            } else {
                schedule_result(checks, job, NULL, -1, now);
            }
            at_once++;
            asked++;
        }
        if (now > 20000 && at_once > most)
            most = at_once;
        wakeups += now >= 20000 && at_once > 0;
    }
    assert_in_range(asked, 65000, 77000);
    /* One batch starts every 10 ms.  It has 11 checks and timeouts on average. */
    assert_in_range(wakeups, 3900, 4000);
    assert_true(most < 40);
    pool_free(pool, checks);
    schedule_free(checks);
    hf_buf_free(&statement);
}

/* Identical checks share one job, regardless of word order and service. */
static void order_of_words_is_no_matter(void **state)
{
    struct schedule *checks = schedule_new(drop, NULL);
    struct pool *a = pool_new(
        checks, read_service("10.0.0.1:80 to 10.0.1.1 check http /a host b status \"200 301-302\" every 1s"),
        0);
    struct pool *b = pool_new(
        checks, read_service("10.0.0.2:80 to 10.0.1.1 check http /a every 1000ms status 301,200,302 host b"),
        0);
    struct pool *c =
        pool_new(checks, read_service("10.0.0.3:80 to 10.0.1.1 check http /a host c every 1s"), 0);

    (void)state;
    assert_ptr_equal(a->members[0].job, b->members[0].job);
    assert_ptr_not_equal(a->members[0].job, c->members[0].job);
    pool_free(a, checks);
    pool_free(b, checks);
    pool_free(c, checks);
    schedule_free(checks);
}

/* Printing a check and parsing the text gives the same check. */
static void a_check_reads_what_it_writes(void **state)
{
    static const char *const cases[] = {
        "none",
        "tcp port 81 reset from 10.0.0.9 interface eth0 fwmark 7 send PING%0d%0a expect +PONG rise 2 fall 3",
        "https /a?b=c sni a.example.com ca /etc/ca.pem certificate /a key /b header \"X-A: b c\" header Y:z",
        "http / method HEAD digest 0123456789abcdef0123456789abcdef",
        "http \"/a b\" expect \"say \\\"hi\\\"\" match ^a.*b$ no-match \"x y\"",
        "smtp helo me.example.com at [fd00::1]:2525 timeout 3s agent 8081",
        "dns example.com type mx match ^10",
        "udp send %00%01 no-match x",
        "ping at 10.0.0.3 retries 0",
        "file /run/x exists",
        "file /run/x nonzero",
        "file /run/x add-weight -10",
        "command /bin/x user bob:staff",
        "mariadb user a password \"b c\" database d primary tls proxy v1",
        "postgres password-file /etc/p replica",
        "redis proxy v2",
        "script \"/bin/x -a\" every 1min",
        "tcp match \"^\\d+\\\\ \\\"$\"",
    };

    (void)state;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *statement = hf_asprintf("10.0.0.1:80 to 10.0.0.2 check %s", cases[i]);
        struct service *service = read_service(statement);
        HF_CLEANUP(hf_freep) char *text = check_text(service->servers[0].check);
        HF_CLEANUP(hf_freep) char *again = hf_asprintf("10.0.0.1:80 to 10.0.0.2 check %s", text);
        struct service *second = read_service(again);
        HF_CLEANUP(hf_freep) char *same = check_text(second->servers[0].check);

        assert_string_equal(text, same);
        service_free(service);
        service_free(second);
    }
}

/* The result of the next check, whenever it is due. */
static bool next_result(struct schedule *checks, const struct check_job *of, const char *reason, int weight,
                        int64_t *now)
{
    for (;; *now += 10) {
        struct check_job *job = schedule_next(checks, *now);

        if (job == of)
            return schedule_result(checks, job, reason, weight, *now);
        if (job != NULL)
            schedule_result(checks, job, NULL, -1, *now);
    }
}

static void rise_and_fall(void **state)
{
    struct schedule *checks = schedule_new(drop, NULL);
    struct pool *pool = pool_new(
        checks,
        read_service("10.0.0.1:80 to 10.0.0.2 check tcp every 1s retries 1 retry-after 100ms rise 2 fall 2"),
        0);
    const struct check_job *job = pool->members[0].job;
    int64_t now = 0;

    (void)state;
    assert_true(next_result(checks, job, NULL, -1, &now));
    for (int i = 0; i < 3; i++)
        assert_false(next_result(checks, job, "no", -1, &now));
    assert_int_equal(job->verdict, VERDICT_GOOD);
    assert_true(next_result(checks, job, "no", -1, &now));
    assert_int_equal(job->verdict, VERDICT_BAD);
    assert_false(next_result(checks, job, NULL, -1, &now));
    assert_true(next_result(checks, job, NULL, -1, &now));
    assert_int_equal(job->verdict, VERDICT_GOOD);
    pool_free(pool, checks);
    schedule_free(checks);
}

/* A local problem, such as a lack of descriptors or a missing interface, takes no server down. */
static void who_cannot_ask_knows_nothing(void **state)
{
    struct schedule *checks = schedule_new(drop, NULL);
    struct pool *pool = pool_new(checks, read_service("10.0.0.1:80 to 10.0.0.2 check tcp retries 0"), 0);
    struct check_job *job = schedule_next(checks, 0);
    int64_t now = 0;

    (void)state;
    schedule_result(checks, job, NULL, -1, now);
    for (int i = 0; i < 5; i++) {
        for (job = NULL; job == NULL; now += 10)
            job = schedule_next(checks, now);
        schedule_postpone(checks, job, "Too many open files", now);
        assert_int_equal(job->verdict, VERDICT_GOOD);
    }
    assert_string_equal(job->reason, "it cannot be checked from here: Too many open files");
    assert_false(next_result(checks, job, NULL, -1, &now));
    assert_null(job->reason);
    pool_free(pool, checks);
    schedule_free(checks);
}

static void an_agent_speaks_for_its_server(void **state)
{
    struct schedule *checks = schedule_new(drop, NULL);
    struct pool *pool = pool_new(checks, read_service("10.0.0.1:80 to 10.0.0.2 check http / agent 8081"), 0);
    const struct check_job *agent = pool->members[0].job->agent;
    int64_t now = 0;

    (void)state;
    assert_int_equal(agent->at.port, 8081);
    assert_true(next_result(checks, agent, "50%, drain # for a while, up", 0, &now));
    assert_int_equal(agent->said.percent, 50);
    assert_int_equal(agent->said.order, AGENT_DRAIN);
    assert_false(agent->said.down);
    /* A silent agent is recorded, but its last report stays in effect. */
    assert_false(next_result(checks, agent, "Connection refused", -1, &now));
    assert_int_equal(agent->said.order, AGENT_DRAIN);
    assert_int_equal(agent->verdict, VERDICT_BAD);
    assert_true(next_result(checks, agent, "READY down", 0, &now));
    assert_int_equal(agent->said.order, AGENT_READY);
    assert_true(agent->said.down);
    assert_false(next_result(checks, agent, "nonsense 5", 0, &now));
    pool_free(pool, checks);
    schedule_free(checks);
}

static void haproxys_word_for_failure(void **state)
{
    struct agent_state said = AGENT_STATE_NEW;

    assert_true(agent_hear(&said, "fail #disk full"));
    assert_true(said.down);
}

/* The first server dies while it has connections. */
static void hashing_refuses_nobody(void **state)
{
    static const struct {
        const char *words, *weights;
        uint32_t flags;
    } cases[] = {
        {"sh to 10.0.0.2 to 10.0.0.3", "0 1", IP_VS_SVC_F_SCHED_SH_FALLBACK},
        {"mh mh-port to 10.0.0.2 to 10.0.0.3", "0 1", IP_VS_SVC_F_SCHED1 | IP_VS_SVC_F_SCHED2},
        {"mh to 10.0.0.2 weight 1000 to 10.0.0.3", "- 1", IP_VS_SVC_F_SCHED1},
        {"dh to 10.0.0.2 to 10.0.0.3", "- 1", 0},
        {"dh to 10.0.0.2 to 10.0.0.3 to 10.0.0.4 weight 0", "- 1 -", 0},
        {"dh to 10.0.0.2", "0", 0},
        {"rr to 10.0.0.2 weight 1000 to 10.0.0.3", "0 1", 0},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *statement = hf_asprintf("10.0.0.1:80 %s", cases[i].words);
        struct story story;

        begin(&story, statement);
        elapse(&story, 3000, -1);
        weights(&story);
        set_connections(&story, 0, 7);
        elapse(&story, 5000, 0);
        assert_string_equal(weights(&story), cases[i].weights);
        assert_int_equal(story.table.services[0].flags, cases[i].flags);
        end(&story);
    }
}

static void a_file_adds_to_the_weight(void **state)
{
    static const struct {
        const char *contents, *weights;
    } cases[] = {{NULL, "10"},
                 {"5\r\n", "20"},
                 {"-3", "4"},
                 {"-30", "0"},
                 {"0x10", "42"},
                 {"\xef\xbb\xbf"
                  "1",
                  "12"},
                 {"nonsense", "10"},
                 {"99999999999999999999", "65535"}};
    struct story story;
    struct check_job *job;
    int weight;

    begin(&story, "10.0.0.1:80 to 10.0.0.2 weight 10 check file /run/x add-weight 2");
    job = schedule_next(story.checks, story.now);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        assert_null(file_check_judge(job->check, cases[i].contents, &weight));
        schedule_result(story.checks, job, NULL, weight, story.now);
        assert_string_equal(weights(&story), cases[i].weights);
    }

    HF_CLEANUP(hf_freep) char *reason = file_check_judge(job->check, "-2147483648\n", &weight);

    assert_string_equal(reason, "/run/x has '-2147483648'");
    end(&story);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_statement_says_it_all),
        cmocka_unit_test(words_are_taken_as_people_write_them),
        cmocka_unit_test(a_mistake_is_named),
        cmocka_unit_test(a_group_is_one_service),
        cmocka_unit_test(packets_are_wrapped_as_said),
        cmocka_unit_test(clients_come_after_the_first_good_check),
        cmocka_unit_test(who_leaves_keeps_connections),
        cmocka_unit_test(a_restart_changes_nothing),
        cmocka_unit_test(below_the_quorum),
        cmocka_unit_test(the_sorry_server_cuts_nobody),
        cmocka_unit_test(a_quorum_has_hysteresis),
        cmocka_unit_test(all_failing_together_is_the_checks_fault),
        cmocka_unit_test(a_weight_grows),
        cmocka_unit_test(an_order_ends_by_itself),
        cmocka_unit_test(a_server_speaks_for_itself),
        cmocka_unit_test(initially_up),
        cmocka_unit_test(news_are_told_once),
        cmocka_unit_test(the_same_check_runs_once),
        cmocka_unit_test(nobody_delays_another),
        cmocka_unit_test(order_of_words_is_no_matter),
        cmocka_unit_test(a_check_reads_what_it_writes),
        cmocka_unit_test(rise_and_fall),
        cmocka_unit_test(who_cannot_ask_knows_nothing),
        cmocka_unit_test(an_agent_speaks_for_its_server),
        cmocka_unit_test(haproxys_word_for_failure),
        cmocka_unit_test(hashing_refuses_nobody),
        cmocka_unit_test(a_file_adds_to_the_weight),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
