/* fuzz_dns_tcp.c - a stream of DNS queries, in pieces whose size the first byte gives.  The name server must
 * send whole responses, in the order of the queries.
 *
 * Links: tests/fuzz/client.c web/server/nameserver.o libweb.a libconf.a libholdfast.a */
#include <assert.h>
#include <string.h>
#include <sys/socket.h>

#include "tests/fuzz/client.h"
#include "web/core/services.h"
#include "web/server/nameserver.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { PREFIX = 2, ID = 2, HEADER = 12, IS_RESPONSE = 0x80 };

static qb_loop_t *loop;
static int listener;

static void start_server(void)
{
    json_auto_t *news = json_pack("{s[] s[]}", "services", "nodes");
    struct directory *directory = directory_new();

    services_add_haproxy(json_object_get(news, "services"), "proxy",
                         "# pxname,svname,status,weight,addr,check_status,last_chk\n"
                         "w,a,UP,1,192.0.2.1:80,L4OK,\nw,b,UP,2,[2001:db8::1]:80,L4OK,\n");
    directory_hear(directory, SOURCE_HAPROXY, news, 0);
    loop = qb_loop_create();
    listener = client_listen();
    nameserver_new(loop, socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0), listener,
                   &(struct dns_zone){.directory = directory, .domain = "d"});
}

/* Returns the message at *at, which must be complete, and steps over it. */
static const uint8_t *next_message(const struct hf_buf *stream, size_t *at)
{
    const uint8_t *bytes = (const uint8_t *)stream->data + *at;
    size_t length;

    assert(*at + PREFIX <= stream->length);
    length = (size_t)bytes[0] << 8 | bytes[1];
    *at += PREFIX + length;
    assert(length >= HEADER && *at <= stream->length);
    return bytes + PREFIX;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf queries = {0}, responses = {0};

    if (loop == NULL)
        start_server();
    if (size == 0)
        return 0;
    hf_buf_add(&queries, data + 1, size - 1);
    client_ask(loop, listener, &queries, data[0] + 1U, true, &responses);
    for (size_t asked = 0, answered = 0; answered < responses.length;) {
        const uint8_t *query = next_message(&queries, &asked),
                      *response = next_message(&responses, &answered);

        assert(memcmp(query, response, ID) == 0 && (response[ID] & IS_RESPONSE) != 0);
    }
    return 0;
}
