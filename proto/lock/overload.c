/* overload.c - see overload.h. */
#include "proto/lock/overload.h"

#include <string.h>

#include "proto/lock/tls.h"

static const struct {
    const char *name, *cause, *remedy;
} overloads[LOCK_OVERLOAD_END] = {
    [LOCK_OVERLOAD_NONE] = {"none", "", ""},
    [LOCK_OVERLOAD_CPU] = {"cpu", "renewals need nearly all of the processor time that it gets",
                           "give it a core of its own, lengthen the clusters' leases with 'holdfast lease', "
                           "or move clusters to another arbiter"},
    [LOCK_OVERLOAD_CONNECTIONS] = {"connections", "it has reached its limit of connections",
                                   "raise 'connections' in arbiter.conf and restart it, "
                                   "or move clusters to another arbiter"},
};

const char *overload_name(enum lock_overload overload)
{
    return overloads[overload].name;
}

const char *overload_cause(enum lock_overload overload)
{
    return overloads[overload].cause;
}

const char *overload_remedy(enum lock_overload overload)
{
    return overloads[overload].remedy;
}

const uint8_t overload_alert[7] = {SSL3_RT_ALERT, 3, 3, 0, 2, SSL3_AL_FATAL, SSL_AD_ACCESS_DENIED};

/* A PSK identity follows its u16 length.  Searching for it costs far less than parsing the message with
 * OpenSSL. */
bool overload_read_identity(const uint8_t *hello, size_t length, struct tls_peer *peer)
{
    static const char start[] = "hf1 ";
    const uint8_t *at = length > 2 ? memmem(hello + 2, length - 2, start, strlen(start)) : NULL;
    size_t size = at != NULL ? (size_t)at[-2] << 8 | at[-1] : 0;

    return at != NULL && size <= length - (size_t)(at - hello) &&
           lock_identity_read((const char *)at, size, peer->cluster, peer->node, peer->key_id);
}
