/* proxy_header.c - see proxy_header.h. */
#include "daemon/checkd/check/proxy_header.h"

#include <arpa/inet.h>

#include "lib/wire.h"

enum { V2_PROXY = 0x21, V2_TCP4 = 0x11, V2_TCP6 = 0x21 };

static void put_text(struct hf_buf *out, const struct endpoint *from, const struct endpoint *to)
{
    char source[INET6_ADDRSTRLEN], destination[INET6_ADDRSTRLEN];

    inet_ntop(from->family, from->address, source, sizeof(source));
    inet_ntop(to->family, to->address, destination, sizeof(destination));
    hf_buf_printf(out, "PROXY TCP%d %s %s %u %u\r\n", to->family == AF_INET ? 4 : 6, source, destination,
                  from->port, to->port);
}

static void put_binary(struct hf_buf *out, const struct endpoint *from, const struct endpoint *to)
{
    static const char signature[] = "\r\n\r\n\0\r\nQUIT\n";
    size_t length = to->family == AF_INET ? 4 : 16;

    hf_buf_add(out, signature, sizeof(signature) - 1);
    hf_put_u8(out, V2_PROXY);
    hf_put_u8(out, to->family == AF_INET ? V2_TCP4 : V2_TCP6);
    hf_put_u16(out, (uint16_t)(2 * (length + sizeof(to->port))));
    hf_buf_add(out, from->address, length);
    hf_buf_add(out, to->address, length);
    hf_put_u16(out, from->port);
    hf_put_u16(out, to->port);
}

void proxy_header(struct hf_buf *out, int version, const struct endpoint *from, const struct endpoint *to)
{
    if (version == 1)
        put_text(out, from, to);
    else
        put_binary(out, from, to);
}
