/* address.c - see address.h. */
#include "proto/guard/address.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

#include "lib/fnv.h"

static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};

bool guard_address_is_ipv4(const struct gate_address *address)
{
    return memcmp(address->bytes, mapped, sizeof(mapped)) == 0;
}

enum vrrp_family guard_address_family(const struct gate_address *address)
{
    return guard_address_is_ipv4(address) ? VRRP_IPV4 : VRRP_IPV6;
}

struct hf_error *guard_address_parse(const char *text, struct gate_address *address)
{
    memcpy(address->bytes, mapped, sizeof(mapped));
    if (inet_pton(AF_INET, text, &address->bytes[12]) == 1)
        return NULL;
    if (inet_pton(AF_INET6, text, address->bytes) == 1 && !guard_address_is_ipv4(address))
        return NULL;
    return hf_error_new(HF_USAGE, "'%s' is not an address such as 192.0.2.7 or 2001:db8::7", text);
}

bool guard_prefix_parse(const char *text, bool ipv4, uint8_t *prefix)
{
    struct in_addr mask;
    char *end;
    unsigned long number = strtoul(text, &end, 10);

    if (isdigit((unsigned char)text[0]) && *end == '\0' && number <= (ipv4 ? 32 : 128)) {
        *prefix = (uint8_t)number;
        return true;
    }
    if (!ipv4 || strchr(text, '.') == NULL || inet_pton(AF_INET, text, &mask) != 1)
        return false;

    uint32_t bits = ntohl(mask.s_addr);

    *prefix = bits == 0 ? 0 : (uint8_t)(32 - __builtin_ctz(bits));
    return *prefix == 0 || bits == ~UINT32_C(0) << (32 - *prefix);
}

bool guard_address_in(const struct gate_address *address, const struct gate_address *network, uint8_t prefix)
{
    unsigned bits = prefix + (guard_address_is_ipv4(network) ? 96U : 0);

    return guard_address_is_ipv4(address) == guard_address_is_ipv4(network) &&
           memcmp(address, network, bits / 8) == 0 &&
           (bits % 8 == 0 || (address->bytes[bits / 8] ^ network->bytes[bits / 8]) >> (8 - bits % 8) == 0);
}

void guard_address_text(const struct gate_address *address, char text[46])
{
    if (guard_address_is_ipv4(address))
        inet_ntop(AF_INET, &address->bytes[12], text, 46);
    else
        inet_ntop(AF_INET6, address->bytes, text, 46);
}

bool guard_address_equal(const struct gate_address *a, const struct gate_address *b)
{
    return memcmp(a->bytes, b->bytes, sizeof(a->bytes)) == 0;
}

uint32_t guard_zone_of(const char *interface)
{
    return hf_fnv32_text(HF_FNV32_START, interface) | 1;
}

struct gate_address guard_address_key(const struct gate_address *address, const char *interface)
{
    struct gate_address key = *address;

    if (gate_address_needs_zone(address))
        memcpy(&key.bytes[GATE_ZONE_AT], &(uint32_t){guard_zone_of(interface)}, sizeof(uint32_t));
    return key;
}

struct gate_address guard_address_of_key(const struct gate_address *key)
{
    struct gate_address address = *key;

    memset(&address.bytes[GATE_ZONE_AT], 0, sizeof(uint32_t));
    return gate_address_needs_zone(&address) ? address : *key;
}

struct vrrp_address guard_address_to_vrrp(const struct gate_address *address)
{
    struct vrrp_address result = {.family = guard_address_family(address)};

    if (result.family == VRRP_IPV4)
        memcpy(result.bytes, &address->bytes[12], 4);
    else
        memcpy(result.bytes, address->bytes, 16);
    return result;
}

struct gate_address guard_address_from_vrrp(const struct vrrp_address *address)
{
    struct gate_address result;

    if (address->family == VRRP_IPV6) {
        memcpy(result.bytes, address->bytes, 16);
        return result;
    }
    memcpy(result.bytes, mapped, sizeof(mapped));
    memcpy(&result.bytes[12], address->bytes, 4);
    return result;
}
