/* fuzz_ipvs_sync.c - the input as other directors' messages, and as the kernel's list of connections.
 *
 * Any host on the network can send the former, and can add to the latter through the kernel's sync daemon.
 *
 * Links: libipvs.a libcheckdproto.a libholdfast.a */
#include <assert.h>
#include <string.h>

#include "daemon/checkd/kernel/connections.h"
#include "daemon/checkd/kernel/sync_bootstrap.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { TICK_MS = 100, MEANINGFUL_BYTES = 12, HEADER = 8 };

/* The last two bytes of a message are unused.  Here they give the time that passes and the connection count.
 */
static void hear_notes(const uint8_t *data, size_t size)
{
    struct sync_bootstrap bootstrap;
    struct note note;
    int64_t now = 0;

    sync_bootstrap_begin(&bootstrap, size % 2 != 0, now);
    for (; note_read(data, size, &note); data += NOTE_BYTES, size -= NOTE_BYTES) {
        uint8_t again[NOTE_BYTES];

        note_write(&note, again);
        assert(memcmp(again + HEADER, data + HEADER, MEANINGFUL_BYTES) == 0);
        sync_bootstrap_hear(&bootstrap, &note, now);
        now += (int64_t)data[NOTE_BYTES - 2] * TICK_MS;
        if (sync_bootstrap_step(&bootstrap, now).count)
            sync_bootstrap_counted(&bootstrap, data[NOTE_BYTES - 1], now);
        sync_bootstrap_lacks(&bootstrap);
        assert(bootstrap.teller_count <= SYNC_BOOTSTRAP_SENDERS);
        assert(bootstrap.knows || sync_bootstrap_deadline(&bootstrap) < INT64_MAX);
    }
}

/* Fills a message, and checks that a receiver can step through it by the sizes that its entries state. */
static void tell_connection(const struct connection *connection)
{
    struct connection_message message = {0};
    size_t at = HEADER;

    while (connection_add(&message, 1, connection, &(struct table){0}))
        assert(message.length <= CONNECTIONS_MESSAGE);
    for (unsigned i = 0; i < message.count; i++)
        at += message.bytes[at + 3];
    assert(message.count > 0 && at == message.length);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *line = hf_strndup((const char *)data, size);
    struct connection connection = {0};

    hear_notes(data, size);
    if (connection_parse(line, &connection))
        tell_connection(&connection);
    return 0;
}
