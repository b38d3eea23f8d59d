/* test_formats.c - wire formats added after version 0.1.0, as bytes that must stay readable.
 *
 * doc/internals/cib.md and doc/internals/protocol.md name the versions. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "proto/lock/frame.h"
#include "daemon/cib/message.h"
#include "daemon/cib/release.h"
#include "daemon/cib/replica.h"
#include "daemon/node/base/message.h"

#define BYTES(literal) (literal), sizeof(literal) - 1

/* "sixteen bytes id" fills the field, and GCC 15 warns of a string that has no room for its NUL. */
/* clang-format off */
#define BOOT_ID {'s', 'i', 'x', 't', 'e', 'e', 'n', ' ', 'b', 'y', 't', 'e', 's', ' ', 'i', 'd'}
/* clang-format on */

/* --- messages of the replica --- */

/* Generation 5, epoch 7, with the node n1. */
static const uint8_t state_2[] = {
    0x02, 0x00, 0x00, 0x00, 0xd3, 0x78, 0x01, 0x63, 0x64, 0x80, 0x00, 0x56, 0x28, 0xcd, 0x39, 0x23, 0x48,
    0xf9, 0x6d, 0x7d, 0xcd, 0x89, 0x7d, 0x13, 0xcb, 0xb3, 0x53, 0xb4, 0xd6, 0xdf, 0x74, 0x05, 0x8b, 0xaf,
    0xb1, 0x49, 0xce, 0x4c, 0x52, 0x48, 0x4c, 0xc9, 0xcd, 0xcc, 0x8b, 0x4f, 0x2d, 0xc8, 0x4f, 0xce, 0xb0,
    0x55, 0x32, 0x50, 0x52, 0x80, 0xb2, 0xcc, 0x95, 0x14, 0xf2, 0x4a, 0x73, 0xe3, 0x4b, 0x0b, 0x52, 0x12,
    0x4b, 0x52, 0x8b, 0x6d, 0x95, 0x8c, 0x95, 0xec, 0x6c, 0x92, 0xf3, 0xf3, 0xd2, 0x32, 0xd3, 0x4b, 0x8b,
    0x12, 0x4b, 0x32, 0xf3, 0xf3, 0x80, 0xdc, 0xa2, 0xdc, 0x78, 0x88, 0x90, 0xbe, 0x9d, 0x4d, 0x5e, 0x7e,
    0x4a, 0x6a, 0x31, 0x84, 0x52, 0xc8, 0x4c, 0xb1, 0x55, 0x32, 0x54, 0x52, 0x28, 0xcd, 0x4b, 0xcc, 0x4d,
    0xb5, 0x55, 0xca, 0x33, 0x54, 0x02, 0xca, 0xeb, 0x43, 0x15, 0x14, 0xa5, 0x16, 0xe7, 0x97, 0x16, 0x25,
    0xa7, 0x16, 0x03, 0xc5, 0x80, 0x9a, 0x8b, 0x4b, 0x8a, 0x12, 0x33, 0xf3, 0x4a, 0x40, 0x3c, 0x7d, 0x34,
    0xe3, 0x8b, 0x4b, 0x12, 0x4b, 0x4a, 0x21, 0x12, 0x99, 0x49, 0x76, 0x00, 0x76, 0xf0, 0x44, 0xca};

static void deliver(struct cib_replica *replica, cib_member sender, const struct cib_message *message)
{
    HF_CLEANUP(cib_updates_free) struct cib_updates updates = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct cib_event event = {.type = CIB_EVENT_MESSAGE, .now = 1, .sender = sender};

    cib_put_message(&bytes, message);
    event.bytes = bytes.data;
    event.length = bytes.length;
    cib_replica_step(replica, &event, &updates);
}

static void a_joiner_takes_a_deflated_state(void **state)
{
    HF_CLEANUP(cib_updates_free) struct cib_updates updates = {0};
    const cib_member members[] = {cib_member_make(1, 1), cib_member_make(2, 1)};
    const struct cib_replica_options options = {.self = members[0], .node_name = "n1"};
    const struct cib_event view = {.type = CIB_EVENT_VIEW, .now = 1, .members = members, .n_members = 2};
    struct cib_saved saved = {.document = cib_document_new(NULL)};
    struct cib_replica *replica = cib_replica_new(&options, &saved);
    struct cib_message hello, chunk = {.type = CIB_STATE, .bytes = state_2};

    cib_replica_step(replica, &view, &updates);
    assert_null(cib_get_message(updates.list[0].bytes.data, updates.list[0].bytes.length, &hello));
    deliver(replica, members[0], &hello);
    hello.hello.lineage.generation = 5;
    deliver(replica, members[1], &hello);
    assert_false(cib_replica_in_sync(replica));

    chunk.tag = hello.tag;
    chunk.length = chunk.total = sizeof(state_2);
    deliver(replica, members[1], &chunk);
    assert_true(cib_replica_in_sync(replica));
    assert_int_equal(cib_replica_generation(replica), 5);
    assert_int_equal(cib_document_version(cib_replica_document(replica)).epoch, 7);
    cib_replica_free(replica);
}

static void expect_release(const char *expected, struct cib_member_list seniority)
{
    char version[CIB_RELEASE_TEXT];

    cib_release_of(&(struct cib_hello){.seniority = seniority}, version);
    assert_string_equal(version, expected);
}

static void a_hello_tells_the_version(void **state)
{
    const cib_member sender = cib_member_make(1, 0x40000c00);

    expect_release("0.1.0", (struct cib_member_list){{sender}, 1});
    expect_release("0.2.0", (struct cib_member_list){{sender, 1}, 2});
    expect_release("0.3.0", (struct cib_member_list){{sender, 1, 0x40000c00}, 3});
    expect_release("1023.1023.1023", (struct cib_member_list){{sender, 1, 0x7fffffff}, 3});
    expect_release("1.20.100", (struct cib_member_list){{cib_release_mark("1.20.100")}, 1});
    assert_int_equal(cib_release_mark("0.3.0"), 0x40000c00);
}

static void quorum_may_be_blind(void **state)
{
    struct cib_message message;

    assert_null(cib_get_message(BYTES("HF\1\5some tag\2\0\0\0\7\0\0"), &message));
    assert_true(message.type == CIB_QUORUM && message.quorate && message.blind);
    assert_int_equal(message.term, 7);
}

/* --- messages of nodes --- */

static void expect_message(const struct node_message *message, const char *bytes, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf written = {0};
    HF_CLEANUP(node_message_clear) struct node_message read = {0};

    assert_null(node_message_decode(bytes, length, &read));
    node_message_encode(message, &written);
    node_message_encode(&read, &written);
    assert_int_equal(written.length, 2 * length);
    assert_memory_equal(written.data, bytes, length);
    assert_memory_equal(written.data + length, bytes, length);
}

static void messages_of_nodes(void **state)
{
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_WITNESS, .ticket = 7},
                   BYTES("\2\x18\0\0\0\0\0\0\0\0\0\0\0\7"));
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_WITNESSED, .ticket = 7, .rc = 3},
                   BYTES("\2\x19\0\0\0\0\0\0\0\0\0\0\0\7\0\0\0\3\0\0\0\0"));
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_BOOT, .boot = BOOT_ID},
                   BYTES("\2\x20\0\0\0\0sixteen bytes id"));
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_STAND_DOWN, .to = 2}, BYTES("\2\x29\0\0\0\2"));
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_PULSE, .to = 2, .ticket = 7},
                   BYTES("\2\x2a\0\0\0\2\0\0\0\0\0\0\0\7"));
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_STANDBY,
                                          .to = 2,
                                          .action = {.task = "start", .resource = "web", .timeout_ms = 9},
                                          .text = "vip "},
                   BYTES("\2\x28\0\0\0\2\0\0\0\0\0\0\0\5start\0\0\0\0\0\0\0\3web\0\0\0\0\0\0\0\0\0\0\0\0"
                         "\0\0\0\0\0\0\0\x09\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\4vip "));
    expect_message(
        &(struct node_message){
            .kind = NODE_MESSAGE_TERMS, .to = 2, .ticket = 7, .key = "db", .rc = 1, .text = "web"},
        BYTES("\2\x32\0\0\0\2\0\0\0\0\0\0\0\7\0\0\0\2db\0\0\0\1\0\0\0\0\0\0\0\3web"));
    expect_message(&(struct node_message){.kind = NODE_MESSAGE_BUNDLE, .bytes = "messages", .length = 8},
                   BYTES("\2\x1emessages"));
}

/* --- frames of the lock protocol --- */

#define SEQ_6_SESSION_7 "\0\0\0\6\0\0\0\0\0\0\0\7"

static void expect_frame(struct frame frame, const char *bytes, size_t length)
{
    struct frame_item items[FRAME_ITEMS_MAX];
    uint8_t written[FRAME_MAX];
    struct frame read;

    frame.seq = 6;
    frame.session = 7;
    assert_int_equal(frame_encode(&frame, written), length);
    assert_memory_equal(written, bytes, length);
    assert_null(frame_decode(written, length, &read, items));
    assert_int_equal(frame_encode(&read, written), length);
    assert_memory_equal(written, bytes, length);
}

static void frames_of_the_lock_protocol(void **state)
{
    expect_frame((struct frame){.type = FRAME_REVOKE, .node = "n1", .boot = BOOT_ID},
                 BYTES("\0\x23\1\4" SEQ_6_SESSION_7 "\2n1sixteen bytes id"));
    expect_frame((struct frame){.type = FRAME_AGAIN, .sum = 0x102},
                 BYTES("\0\x18\1\5" SEQ_6_SESSION_7 "\0\0\0\0\0\0\1\2"));
    expect_frame((struct frame){.type = FRAME_SUM, .sum = 0x102},
                 BYTES("\0\x18\1\x84" SEQ_6_SESSION_7 "\0\0\0\0\0\0\1\2"));
    assert_int_equal(frame_summand(frame_hash("cluster"), 7, true), UINT64_C(0xe34a087335049059));
}

/* An ACK of entry 5 by a DC whose disk is full, and whose keeper has entry 7. */
static void an_ack_reports_on_the_keeper(void **state)
{
    static const uint8_t body[] = {0, 0, 0, 0, 0, 0, 0, 5, [24] = 1, 0, 0, 0, 0, 0, 0, 0, 7};
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct cib_message ack = {.type = CIB_ACK, .index = 5, .full = true, .kept = 7};

    cib_put_message(&bytes, &ack);
    assert_memory_equal(bytes.data + bytes.length - sizeof(body), body, sizeof(body));
    assert_null(cib_get_message(bytes.data, bytes.length, &ack));
    assert_int_equal(ack.kept, 7);
    assert_null(cib_get_message(bytes.data, bytes.length - sizeof(ack.kept), &ack));
    assert_int_equal(ack.kept, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_joiner_takes_a_deflated_state),
        cmocka_unit_test(an_ack_reports_on_the_keeper),
        cmocka_unit_test(a_hello_tells_the_version),
        cmocka_unit_test(quorum_may_be_blind),
        cmocka_unit_test(messages_of_nodes),
        cmocka_unit_test(frames_of_the_lock_protocol),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
