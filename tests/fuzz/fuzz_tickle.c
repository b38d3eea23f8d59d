/* fuzz_tickle.c - the input as other nodes' lists of connections, between takeovers and scans.
 *
 * Links: libtickle.a libguardproto.a libvrrp.a libholdfast.a */
#include <assert.h>

#include "daemon/tickle/lists.h"
#include "daemon/tickle/packet.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { OWNS_IPV4 = 1, OWNS_IPV6 = 2, HAS_BOTH = 4, JOINED = 8, NODE_SHIFT = 4, STEP_MS = 700 };

/* Whatever arrives, packets go only from an owned address to a valid client. */
static void drain(struct lists *lists, int64_t now)
{
    struct tickle_connection connection;
    unsigned round;

    while (tickle_queue_next(&lists->queue, now, &connection, &round)) {
        HF_CLEANUP(hf_buf_free) struct hf_buf packet = {0};

        assert(lists_find(lists, &connection.vip)->owned && tickle_connection_is_valid(&connection));
        tickle_packet_build(&connection, round, &packet);
    }
    while (tickle_outbox_peek(&lists->outbox) != NULL)
        tickle_outbox_pop(&lists->outbox);
    if (now >= lists_scan_due(lists))
        lists_scanned(lists, &(struct tickle_set){0}, 0, now);
}

/* Each step is one byte of events, one byte of length, and a message. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct lists lists = {0};

    for (int64_t now = 0; size >= 2; now += STEP_MS) {
        size_t length = data[1] < size - 2 ? data[1] : size - 2;
        struct lists_address addresses[] = {
            {.address.bytes = {[10] = 0xff, [11] = 0xff}, .owned = (data[0] & OWNS_IPV4) != 0},
            {.owned = (data[0] & OWNS_IPV6) != 0},
        };

        lists_set_members(&lists, true, (data[0] & JOINED) != 0);
        lists_set_addresses(&lists, addresses, (data[0] & HAS_BOTH) != 0 ? 2 : 1, now);
        lists_receive(&lists, data[0] >> NODE_SHIFT, data + 2, length, now);
        drain(&lists, now);
        data += 2 + length;
        size -= 2 + length;
    }
    lists_free(&lists);
    return 0;
}
