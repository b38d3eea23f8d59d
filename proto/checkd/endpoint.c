/* endpoint.c - see endpoint.h. */
#include "proto/checkd/endpoint.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/ini.h"

static char *put_number(char *to, unsigned number)
{
    if (number > 9)
        to = put_number(to, number / 10);
    *to++ = (char)('0' + number % 10);
    return to;
}

/* IPv4 is formatted by hand for speed, because a reload formats every server's address at least once. */
void endpoint_text(const struct endpoint *endpoint, char text[ENDPOINT_TEXT])
{
    char address[INET6_ADDRSTRLEN] = "?";

    if (endpoint->family == AF_INET) {
        for (int i = 0; i < 4; i++) {
            text = put_number(text, endpoint->address[i]);
            *text++ = '.';
        }
        if (endpoint->port != 0) {
            text[-1] = ':';
            text = put_number(text, endpoint->port) + 1;
        }
        text[-1] = '\0';
        return;
    }
    inet_ntop(endpoint->family, endpoint->address, address, sizeof(address));
    snprintf(text, ENDPOINT_TEXT, endpoint->port == 0 ? "%s" : "[%s]:%u", address, endpoint->port);
}

struct hf_error *endpoint_parse(const char *text, struct endpoint *endpoint)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *address = copy, *port = NULL, *end;
    uint32_t number = 0;

    *endpoint = (struct endpoint){0};
    if (*address == '[' && (end = strchr(address, ']')) != NULL && (end[1] == ':' || end[1] == '\0')) {
        address++;
        port = end[1] == ':' ? end + 2 : NULL;
        *end = '\0';
    } else if ((end = strchr(address, ':')) != NULL && strchr(end + 1, ':') == NULL) {
        port = end + 1;
        *end = '\0';
    }
    if (port != NULL && !hf_ini_number(port, false, 1, 65535, &number))
        return hf_error_new(HF_USAGE, "'%s': invalid port '%s', expected 1 to 65535", text, port);
    endpoint->port = (uint16_t)number;
    endpoint->family = strchr(address, ':') != NULL ? AF_INET6 : AF_INET;
    if (inet_pton(endpoint->family, address, endpoint->address) != 1)
        return hf_error_new(HF_USAGE, "'%s' is not an address such as 10.0.0.21:80 or [2001:db8::21]:80",
                            text);
    return NULL;
}

bool endpoint_equal(const struct endpoint *a, const struct endpoint *b)
{
    return a->family == b->family && a->port == b->port &&
           memcmp(a->address, b->address, sizeof(a->address)) == 0;
}
