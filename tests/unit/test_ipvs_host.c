/* test_ipvs_host.c - unit tests of daemon/checkd: connection synchronization, how a new director learns
 * connections, and the nftables rules. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <linux/ip_vs.h>

#include "daemon/checkd/kernel/connections.h"
#include "daemon/checkd/check/via_service.h"
#include "daemon/checkd/kernel/sync_bootstrap.h"
#include "daemon/checkd/kernel/nft_rules.h"
#include "lib/alloc.h"

/* --- connections --- */

static bool parse(const char *line, struct connection *connection)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(line);

    return connection_parse(copy, connection);
}

static void the_kernels_list_is_read(void **state)
{
    static const struct {
        const char *line;
        bool is_one;
    } cases[] = {
        {"TCP C0A80102 9C40 C0A80164 0050 0A08000B 0050 ESTABLISHED     899", true},
        {"UDP 2001:0db8:0000:0000:0000:0000:0000:0001 9C40 2001:0db8:0000:0000:0000:0000:0000:0002 0035 "
         "2001:0db8:0000:0000:0000:0000:0000:0003 0035 UDP             299",
         true},
        {"IP  C0A80102 0000 00000007 0000 0A08000B 0000 NONE            299", true},
        {"TCP C0A80102 9C40 C0A80164 0050 0A08000B 0050 SYN_RECV         59", false},
        {"TCP C0A80102 9C40 C0A80164 0050 0A08000B 0050 ESTABLISHED       0", false},
        {"UDP C0A80102 0000 C0A80164 13C4 0A08000B 13C4 NONE            299 sip abcd", false},
        {"TCP C0A80102 9C40 C0A80164 0050 2001:db8::3 0050 ESTABLISHED 899", false},
        {"UDP 2001:db8::1 9C40 C0A80164 0035 2001:db8::3 0035 UDP 299", false},
        {"Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires PEName PEData", false},
        {"", false},
    };
    struct connection connection;

    (void)state;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        if (parse(cases[i].line, &connection) != cases[i].is_one)
            fail_msg("%s", cases[i].line);
    assert_true(parse(cases[0].line, &connection));
    assert_int_equal(connection.client.address[3], 2);
    assert_int_equal(connection.client.port, 40000);
    assert_int_equal(connection.service.port, 80);
    assert_int_equal(connection.server.address[0], 10);
    assert_int_equal(connection.left, 899);
    assert_false(connection.persistent);
    assert_true(parse(cases[2].line, &connection));
    assert_true(connection.persistent);
}

/* The layout is that of a message which a kernel (6.1) sent. */
static void it_is_told_as_the_kernel_does(void **state)
{
    static const uint8_t expected[] = {
        0,   7,   0,    44,   1,   1,   0, 0,    /* id 7, 44 bytes, one connection, version 1 */
        0,   6,   0,    36,   0,   0,   0, 0x83, /* IPv4, TCP, 36 bytes, DR without its output */
        0,   1,   0x9c, 0x40, 0,   80,  0, 80,   /* established, ports */
        0,   0,   0,    0,    0,   0,   3, 0x83, /* no mark, 899 s */
        192, 168, 1,    2,    192, 168, 1, 100,  10, 8, 0, 11};
    struct table table = {0};
    struct service_key key = {.at = {{192, 168, 1, 100}, AF_INET, 80}, .protocol = IPPROTO_TCP};
    struct endpoint at = {{10, 8, 0, 11}, AF_INET, 80};
    struct connection_message message = {0};
    struct connection connection;
    unsigned fit = 1;

    (void)state;
    table_get_server(table_get(&table, &key), &at)->forward = FORWARD_DR;
    assert_true(parse("TCP C0A80102 9C40 C0A80164 0050 0A08000B 0050 ESTABLISHED     899", &connection));
    assert_true(connection_add(&message, 7, &connection, &table));
    assert_int_equal(message.length, sizeof(expected));
    assert_memory_equal(message.bytes, expected, sizeof(expected));
    while (connection_add(&message, 7, &connection, &table))
        fit++;
    assert_int_equal(fit, (CONNECTIONS_MESSAGE - 8) / 36);
    table_clear(&table);
}

/* --- the newcomer --- */

/* Simulates two directors.  One reports `told' connections, of which `arrive' reach the other. */
struct story {
    struct sync_bootstrap bootstrap;
    int64_t now;
    uint32_t told, arrive;
    bool answers;
    unsigned asked;
};

static void elapse(struct story *story, int64_t ms)
{
    struct note note = {.from = 5, .connections = story->told};

    for (int64_t end = story->now + ms; story->now < end; story->now += 100) {
        struct sync_bootstrap_update update = sync_bootstrap_step(&story->bootstrap, story->now);

        if (story->answers && story->now % 1000 == 0)
            sync_bootstrap_hear(&story->bootstrap, &note, story->now);
        if (update.count)
            sync_bootstrap_counted(&story->bootstrap, story->arrive, story->now);
        story->asked += update.ask;
        if (update.ask && story->answers) {
            note.kind = NOTE_TOLD;
            sync_bootstrap_hear(&story->bootstrap, &note, story->now);
            note.kind = NOTE_HERE;
        }
    }
}

static void a_newcomer_learns(void **state)
{
    struct story story = {.told = 200, .arrive = 150, .answers = true};

    (void)state;
    sync_bootstrap_begin(&story.bootstrap, false, 0);
    elapse(&story, 1000);
    assert_false(story.bootstrap.knows);
    assert_int_equal(sync_bootstrap_lacks(&story.bootstrap), 50);
    story.arrive = 200;
    elapse(&story, 2000);
    assert_true(story.bootstrap.knows);
    assert_false(story.bootstrap.late);
    assert_int_equal(sync_bootstrap_lacks(&story.bootstrap), 0);
    assert_in_range(story.asked, 2, 3);
    assert_true(sync_bootstrap_deadline(&story.bootstrap) == INT64_MAX);
    /* After a cut cable is repaired, there may be new connections to learn. */
    story.answers = false;
    elapse(&story, 10000);
    assert_true(story.bootstrap.knows);
    story.answers = true;
    story.told = 300;
    elapse(&story, 1500);
    assert_false(story.bootstrap.knows);
    story.arrive = 300;
    elapse(&story, 2000);
    assert_true(story.bootstrap.knows);
}

static void nobody_waits_for_ever(void **state)
{
    struct story alone = {0}, late = {.told = 200, .arrive = 199, .answers = true};

    (void)state;
    sync_bootstrap_begin(&alone.bootstrap, false, 0);
    elapse(&alone, 2900);
    assert_false(alone.bootstrap.knows);
    elapse(&alone, 200);
    assert_true(alone.bootstrap.knows);
    assert_false(alone.bootstrap.late);
    sync_bootstrap_begin(&late.bootstrap, false, 0);
    elapse(&late, 59000);
    assert_false(late.bootstrap.knows);
    elapse(&late, 2000);
    assert_true(late.bootstrap.knows);
    assert_true(late.bootstrap.late);
    assert_int_equal(sync_bootstrap_lacks(&late.bootstrap), 1);
}

static void notes_are_read_as_written(void **state)
{
    struct note note = {NOTE_TOLD, 7, 123456, 0x123456789abcdefULL}, read;
    uint8_t bytes[NOTE_BYTES];

    (void)state;
    note_write(&note, bytes);
    assert_true(note_read(bytes, sizeof(bytes), &read));
    assert_int_equal(read.kind, note.kind);
    assert_int_equal(read.id, note.id);
    assert_int_equal(read.connections, note.connections);
    assert_true(read.from == note.from);
    assert_false(note_read(bytes, sizeof(bytes) - 1, &read));
    bytes[4] = 9;
    assert_false(note_read(bytes, sizeof(bytes), &read));
}

/* --- rules --- */

static void groups_and_sources_have_rules(void **state)
{
    static const char *const statements[] = {
        "10.0.0.1:80,443 also 10.0.0.2-4:8000-8100/udp to 10.0.1.1", "10.0.0.9:80 fullnat to 10.0.1.1",
        "[fd00::9]:53/udp fullnat to fd00::1", "10.0.0.5:80 to 10.0.1.1", "mark 7 fullnat to 10.0.1.1"};
    static const char *const expected[] = {
        "ip daddr 10.0.0.1 tcp dport 443 meta mark set 0x",
        "ip daddr 10.0.0.2-10.0.0.4 udp dport 8000-8100 meta mark set 0x",
        "meta l4proto tcp ct original ip daddr 10.0.0.9 ct original proto-dst 80 masquerade",
        "meta l4proto udp ct original ip6 daddr fd00::9 ct original proto-dst 53 masquerade",
        "meta mark 0x00000007 masquerade"};
    struct service *services[HF_ARRAY_LENGTH(statements)];
    HF_CLEANUP(hf_freep) char *rules = NULL, *none = NULL;

    (void)state;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(statements); i++)
        assert_null(service_parse(statements[i], &services[i]));
    rules = nft_rules_text((const struct service *const *)services, HF_ARRAY_LENGTH(statements));
    none = nft_rules_text((const struct service *const *)&services[3], 1);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(expected); i++)
        if (strstr(rules, expected[i]) == NULL)
            fail_msg("no '%s' in\n%s", expected[i], rules);
    assert_string_equal(none, "");
    assert_null(strstr(rules, "10.0.0.5"));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(statements); i++)
        service_free(services[i]);
}

/* --- checks through the service --- */

static void a_detour_leads_to_one_server(void **state)
{
    struct service *service;
    struct table_service wanted;
    struct via_service first, second;

    (void)state;
    assert_null(service_parse("10.0.0.1:80 dr to 10.0.1.1 to 10.0.1.2 own-check tcp check http / via service",
                              &service));
    first = via_service_of(service, &service->servers[0]);
    second = via_service_of(service, &service->servers[1]);
    assert_int_equal(second.mark, 0);
    assert_int_not_equal(first.mark, 0);
    assert_int_equal(first.to.address[3], 1);
    assert_int_equal(first.to.port, 80);
    via_service_plan(service, &service->servers[0], &wanted);
    assert_int_equal(wanted.key.mark, first.mark);
    assert_int_equal(wanted.count, 1);
    assert_int_equal(wanted.servers[0].forward, FORWARD_DR);
    assert_int_equal(wanted.servers[0].weight, 1);
    assert_true(via_service_is_of(service, &wanted.key));
    assert_false(via_service_is_of(service, &service->key));
    table_service_clear(&wanted);
    service_free(service);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_kernels_list_is_read),
        cmocka_unit_test(it_is_told_as_the_kernel_does),
        cmocka_unit_test(a_newcomer_learns),
        cmocka_unit_test(nobody_waits_for_ever),
        cmocka_unit_test(notes_are_read_as_written),
        cmocka_unit_test(groups_and_sources_have_rules),
        cmocka_unit_test(a_detour_leads_to_one_server),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
