/* test_ipvs_kernel.c - tests daemon/checkd/kernel/request_queue.h against a simulated kernel, and compares
 * its messages with those of ipvsadm. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <netlink/msg.h>

#include "daemon/checkd/kernel/request_queue.h"
#include "daemon/checkd/kernel/message.h"
#include "daemon/checkd/service/pool.h"
#include "daemon/checkd/kernel/repairs.h"
#include "lib/alloc.h"

enum { FAMILY = 30 };

/* --- a kernel --- */

struct world {
    struct request_queue *queue;
    struct table kernel;  /* what the kernel has */
    struct table seen;    /* what was read */
    struct hf_buf answer; /* on its way */
    int refuse;           /* the error with which to refuse the next change */
    unsigned sends, done, refused, reads, losses, interrupt;
};

static void say(struct world *world, uint32_t sequence, uint16_t type, int error)
{
    struct {
        struct nlmsghdr header;
        int32_t error;
    } end = {{sizeof(end), type, 0, sequence, 0}, -error};

    hf_buf_add(&world->answer, &end, sizeof(end));
}

/* A dump entry has the same format as the request that creates the entry. */
static void say_entry(struct world *world, uint32_t sequence, const struct table_service *service,
                      const struct table_server *server)
{
    size_t at = world->answer.length;
    struct nlmsghdr *header;

    message_change(&world->answer, FAMILY, sequence, server == NULL ? TABLE_ADD_SERVICE : TABLE_ADD_SERVER,
                   service, server);
    header = (struct nlmsghdr *)(world->answer.data + at);
    header->nlmsg_flags = (uint16_t)(NLM_F_MULTI | (world->interrupt > 0 ? NLM_F_DUMP_INTR : 0));
}

static void dump(struct world *world, const struct nlmsghdr *request, uint8_t command)
{
    struct table asked = {0};
    const struct table_service *of;

    if (command == IPVS_CMD_GET_SERVICE) {
        for (size_t i = 0; i < world->kernel.count; i++)
            say_entry(world, request->nlmsg_seq, &world->kernel.services[i], NULL);
    } else {
        of = message_take_service(request, &asked);
        assert_non_null(of);
        of = table_find(&world->kernel, &of->key);
        for (size_t i = 0; of != NULL && i < of->count; i++)
            say_entry(world, request->nlmsg_seq, of, &of->servers[i]);
        table_clear(&asked);
    }
    if (world->interrupt > 0)
        world->interrupt--;
    say(world, request->nlmsg_seq, NLMSG_DONE, 0);
}

static void change(struct world *world, const struct nlmsghdr *request, uint8_t command)
{
    struct table asked = {0};
    struct table_service *service = message_take_service(request, &asked);
    int error = world->refuse;

    assert_non_null(service);
    world->refuse = 0;
    if (error == 0 && command <= IPVS_CMD_DEL_SERVICE)
        table_apply(&world->kernel, TABLE_ADD_SERVICE + command - IPVS_CMD_NEW_SERVICE, service, NULL);
    else if (error == 0)
        table_apply(&world->kernel, TABLE_ADD_SERVER + command - IPVS_CMD_NEW_DEST, service,
                    message_take_server(request, service));
    table_clear(&asked);
    say(world, request->nlmsg_seq, NLMSG_ERROR, error);
}

/* Delivers pending requests to the kernel.  Returns false if there were none. */
static bool deliver(struct world *world)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};
    int left;

    request_queue_send(world->queue, 1000, &out);
    if (out.length == 0)
        return false;
    world->sends++;
    left = (int)out.length;
    for (struct nlmsghdr *at = (struct nlmsghdr *)out.data; nlmsg_ok(at, left); at = nlmsg_next(at, &left)) {
        uint8_t command = ((struct genlmsghdr *)nlmsg_data(at))->cmd;

        assert_int_equal(at->nlmsg_type, FAMILY);
        if ((at->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP)
            dump(world, at, command);
        else
            change(world, at, command);
    }
    return true;
}

/* The kernel's answers arrive: all, or the first bytes of them. */
static void answer(struct world *world, size_t most)
{
    struct hf_buf answer = world->answer;

    world->answer = (struct hf_buf){0};
    request_queue_take(world->queue, answer.data, answer.length < most ? answer.length : most);
    hf_buf_free(&answer);
}

static void settle(struct world *world)
{
    while (deliver(world))
        answer(world, SIZE_MAX);
}

/* --- its user --- */

static void on_changed(void *context, enum table_change what, const struct table_service *service,
                       const struct table_server *server, int error)
{
    struct world *world = context;

    world->done += error == 0;
    world->refused += error != 0;
}

static void on_read(void *context, struct table *table)
{
    struct world *world = context;

    table_clear(&world->seen);
    world->seen = *table;
    world->reads++;
}

static void on_lost(void *context, const char *why)
{
    ((struct world *)context)->losses++;
}

static const struct request_queue_hooks hooks = {on_changed, on_read, on_lost};

static struct table_service make_service(unsigned number)
{
    return (struct table_service){
        .key = {.at = {{10, 0, 0, (uint8_t)number}, AF_INET, 80}, .protocol = IPPROTO_TCP},
        .scheduler = "wlc",
        .netmask = ~0U};
}

static struct table_server make_server(unsigned number)
{
    return (struct table_server){.at = {{10, 0, 1, (uint8_t)number}, AF_INET, 80}, .weight = number};
}

static void add(struct world *world, unsigned services, unsigned servers)
{
    for (unsigned i = 1; i <= services; i++) {
        struct table_service service = make_service(i);

        request_queue_change(world->queue, TABLE_ADD_SERVICE, &service, NULL);
        for (unsigned k = 1; k <= servers; k++) {
            struct table_server server = make_server(k);

            request_queue_change(world->queue, TABLE_ADD_SERVER, &service, &server);
        }
    }
}

static struct world begin(void)
{
    return (struct world){0};
}

static void end(struct world *world)
{
    request_queue_free(world->queue);
    table_clear(&world->kernel);
    table_clear(&world->seen);
    hf_buf_free(&world->answer);
}

static void count(void *context, enum table_change what, const struct table_service *service,
                  const struct table_server *server)
{
    ++*(unsigned *)context;
}

/* How many changes make one table into the other. */
static unsigned differences(const struct table *a, const struct table *b)
{
    unsigned changes = 0;

    for (size_t i = 0; i < a->count; i++)
        table_difference(&a->services[i], table_find(b, &a->services[i].key), count, &changes);
    for (size_t i = 0; i < b->count; i++)
        if (table_find(a, &b->services[i].key) == NULL)
            changes++;
    return changes;
}

/* --- tests --- */

static void many_changes_go_together(void **state)
{
    struct world world = begin();

    (void)state;
    world.queue = request_queue_new(FAMILY, &hooks, &world);
    add(&world, 10, 29);
    assert_false(request_queue_is_idle(world.queue));
    settle(&world);
    assert_true(request_queue_is_idle(world.queue));
    assert_int_equal(world.done, 300);
    assert_int_equal(world.sends, 2);
    request_queue_read(world.queue);
    settle(&world);
    assert_int_equal(world.reads, 1);
    assert_int_equal(world.seen.count, 10);
    assert_int_equal(differences(&world.seen, &world.kernel), 0);
    end(&world);
}

static void a_refusal_comes_with_its_change(void **state)
{
    struct world world = begin();

    (void)state;
    world.queue = request_queue_new(FAMILY, &hooks, &world);
    world.refuse = ENOENT;
    add(&world, 1, 0);
    add(&world, 2, 0);
    settle(&world);
    assert_int_equal(world.refused, 1);
    assert_int_equal(world.done, 2);
    end(&world);
}

/* If a dump is truncated by a full buffer or never answered, no part of it is delivered. */
static void half_a_table_is_none(void **state)
{
    struct world world = begin();

    (void)state;
    world.queue = request_queue_new(FAMILY, &hooks, &world);
    add(&world, 3, 3);
    settle(&world);
    request_queue_read(world.queue);
    assert_true(deliver(&world));
    answer(&world, 200);
    assert_int_equal(request_queue_deadline(world.queue), 6000);
    request_queue_lose(world.queue, FAMILY, strerror(ENOBUFS));
    assert_int_equal(world.losses, 1);
    assert_int_equal(world.reads, 0);
    assert_true(request_queue_deadline(world.queue) == INT64_MAX);
    request_queue_read(world.queue);
    settle(&world);
    assert_int_equal(world.reads, 1);
    assert_int_equal(differences(&world.seen, &world.kernel), 0);
    end(&world);
}

static void late_answers_are_nobodys(void **state)
{
    struct world world = begin();
    struct hf_buf late;

    (void)state;
    world.queue = request_queue_new(FAMILY, &hooks, &world);
    add(&world, 2, 0);
    assert_true(deliver(&world));
    late = world.answer;
    world.answer = (struct hf_buf){0};
    request_queue_lose(world.queue, FAMILY, "no answer");
    add(&world, 1, 1);
    assert_true(deliver(&world));
    request_queue_take(world.queue, late.data, late.length);
    assert_int_equal(world.done, 0);
    answer(&world, SIZE_MAX);
    assert_int_equal(world.done, 2);
    hf_buf_free(&late);
    end(&world);
}

static void a_table_that_changes_is_read_again(void **state)
{
    struct world world = begin();

    (void)state;
    world.queue = request_queue_new(FAMILY, &hooks, &world);
    add(&world, 3, 2);
    settle(&world);
    world.interrupt = 3;
    request_queue_read(world.queue);
    settle(&world);
    assert_int_equal(world.reads, 1);
    assert_int_equal(differences(&world.seen, &world.kernel), 0);
    /* A table that keeps changing is still read eventually. */
    world.interrupt = 1000;
    request_queue_read(world.queue);
    settle(&world);
    assert_int_equal(world.reads, 2);
    assert_int_equal(differences(&world.seen, &world.kernel), 0);
    end(&world);
}

static void what_is_queued_is_in_the_table(void **state)
{
    struct world world = begin();
    struct table_service third = make_service(3), first = make_service(1);
    struct table_server server = make_server(1), other = make_server(2);

    (void)state;
    world.queue = request_queue_new(FAMILY, &hooks, &world);
    add(&world, 2, 1);
    settle(&world);
    request_queue_read(world.queue);
    assert_true(deliver(&world));
    request_queue_change(world.queue, TABLE_ADD_SERVICE, &third, NULL);
    request_queue_change(world.queue, TABLE_ADD_SERVER, &third, &server);
    request_queue_change(world.queue, TABLE_ADD_SERVER, &first, &other);
    request_queue_change(world.queue, TABLE_REMOVE_SERVER, &first, &server);
    answer(&world, SIZE_MAX);
    settle(&world);
    assert_int_equal(world.reads, 1);
    assert_int_equal(world.kernel.count, 3);
    assert_int_equal(world.kernel.services[0].count, 1);
    assert_int_equal(differences(&world.seen, &world.kernel), 0);
    end(&world);
}

static void a_hand_is_noticed(void **state)
{
    static const char *const expected[] = {
        "web had scheduler rr, persistence 0s and flags 0x0", "web had server 10.0.1.2:80 with weight 9",
        "web had no server 10.0.1.3:80", "web had an extra server 10.0.1.4:80", "web was missing"};
    struct repairs repairs = {0};
    struct table left = {0}, found = {0};
    struct table_service service = make_service(1), other = make_service(1);

    (void)state;
    memcpy(other.scheduler, "rr", 3);
    table_apply(&left, TABLE_ADD_SERVICE, &service, NULL);
    table_apply(&found, TABLE_ADD_SERVICE, &other, NULL);
    for (unsigned i = 1; i <= 4; i++) {
        struct table_server server = make_server(i);

        if (i != 4)
            table_apply(&left, TABLE_ADD_SERVER, &service, &server);
        server.weight = i == 2 ? 9 : i;
        if (i != 3)
            table_apply(&found, TABLE_ADD_SERVER, &service, &server);
    }
    assert_int_equal(repairs_find(&repairs, "web", left.services, left.services, 7), 0);
    assert_int_equal(repairs_find(&repairs, "web", left.services, found.services, 8), 4);
    repairs_find(&repairs, "web", left.services, NULL, 9);
    assert_int_equal(repairs.count, HF_ARRAY_LENGTH(expected));
    for (size_t i = 0; i < repairs.count; i++)
        assert_string_equal(repairs_get(&repairs, i)->what, expected[i]);
    for (int i = 0; i < REPAIRS_MOST; i++)
        repairs_add(&repairs, 10, "number %d", i);
    assert_null(repairs_get(&repairs, 4));
    assert_string_equal(repairs_get(&repairs, 5)->what, "number 0");
    repairs_free(&repairs);
    table_clear(&left);
    table_clear(&found);
}

/* --- messages --- */

/* Asserts that each attribute of inner has the same bytes in outer.  Our service keys have fewer
 * attributes. */
static void assert_within(const char *what, struct nlattr *inner, struct nlattr *outer)
{
    struct nlattr *at;
    int left;

    assert_non_null(inner);
    assert_non_null(outer);
    nla_for_each_nested(at, inner, left)
    {
        const struct nlattr *other = nla_find(nla_data(outer), nla_len(outer), nla_type(at));

        if (other == NULL || nla_len(other) != nla_len(at) ||
            memcmp(nla_data(other), nla_data(at), (size_t)nla_len(at)) != 0)
            fail_msg("%s: attribute %d differs", what, nla_type(at));
    }
}

static struct nlattr *nest_of(const unsigned char *body, size_t length, int type)
{
    return nla_find((struct nlattr *)(body + GENL_HDRLEN), (int)length - GENL_HDRLEN, type);
}

static void assert_same(const char *what, const unsigned char *theirs, size_t their_length,
                        const unsigned char *ours, size_t our_length)
{
    struct nlattr *service = nest_of(theirs, their_length, IPVS_CMD_ATTR_SERVICE);
    struct nlattr *server = nest_of(theirs, their_length, IPVS_CMD_ATTR_DEST);

    assert_int_equal(theirs[0], ours[0]);
    assert_within(what, nest_of(ours, our_length, IPVS_CMD_ATTR_SERVICE), service);
    if (server == NULL) {
        assert_within(what, service, nest_of(ours, our_length, IPVS_CMD_ATTR_SERVICE));
        return;
    }
    assert_within(what, nest_of(ours, our_length, IPVS_CMD_ATTR_DEST), server);
    assert_within(what, server, nest_of(ours, our_length, IPVS_CMD_ATTR_DEST));
}

static size_t from_hex(const char *text, unsigned char *bytes)
{
    size_t length = 0;

    for (; text[0] > ' ' && text[1] > ' '; text += 2) {
        const char digits[] = {text[0], text[1], '\0'};

        bytes[length++] = (unsigned char)strtoul(digits, NULL, 16);
    }
    return length;
}

static void say_change(void *context, enum table_change what, const struct table_service *service,
                       const struct table_server *server)
{
    message_change(context, FAMILY, 1, what, service, server);
}

/* Returns the messages that apply a statement to an empty table. */
static struct hf_buf messages_of(const char *statement)
{
    struct schedule *checks = schedule_new(NULL, NULL);
    struct hf_buf messages = {0};
    struct table_service wanted;
    struct service *service;
    struct pool *pool;

    assert_null(service_parse(statement, &service));
    service->initial_up = true;
    pool = pool_new(checks, service, 1000);
    pool_plan(pool, NULL, 1000, &wanted);
    table_difference(NULL, &wanted, say_change, &messages);
    table_service_clear(&wanted);
    pool_free(pool, checks);
    schedule_free(checks);
    return messages;
}

static void they_are_those_of_ipvsadm(void **state)
{
    const char *folder = getenv("srcdir");
    HF_CLEANUP(hf_freep)
    char *path = hf_asprintf("%s/tests/unit/ipvsadm.txt", folder == NULL ? "../holdfast" : folder);
    FILE *file = fopen(path, "re");
    char statement[256], arguments[256], hex[1024];
    unsigned char theirs[512] __attribute__((aligned(NLMSG_ALIGNTO))) = {0};
    unsigned cases = 0;

    (void)state;
    assert_non_null(file);
    while (fgets(statement, sizeof(statement), file) != NULL) {
        HF_CLEANUP(hf_buf_free) struct hf_buf ours = {0};
        struct nlmsghdr *at;
        int left;

        if (*statement == '#' || *statement == '\n')
            continue;
        ours = messages_of(statement);
        at = (struct nlmsghdr *)ours.data;
        left = (int)ours.length;
        for (int i = 0; i < 2; i++, at = nlmsg_next(at, &left)) {
            assert_non_null(fgets(arguments, sizeof(arguments), file));
            assert_non_null(fgets(hex, sizeof(hex), file));
            assert_true(nlmsg_ok(at, left));
            assert_same(arguments, theirs, from_hex(hex, theirs), nlmsg_data(at), (size_t)nlmsg_datalen(at));
        }
        cases++;
    }
    fclose(file);
    assert_in_range(cases, 10, 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(many_changes_go_together),
        cmocka_unit_test(a_refusal_comes_with_its_change),
        cmocka_unit_test(half_a_table_is_none),
        cmocka_unit_test(late_answers_are_nobodys),
        cmocka_unit_test(a_table_that_changes_is_read_again),
        cmocka_unit_test(what_is_queued_is_in_the_table),
        cmocka_unit_test(a_hand_is_noticed),
        cmocka_unit_test(they_are_those_of_ipvsadm),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
