/* test_ipvs_databases.c - unit tests of the database checks, for answers that real servers do not give on
 * demand.  tests/ipvs/databases has the real servers.  Each answer comes whole, and a byte at a time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/checkd/check/protocol.h"
#include "daemon/checkd/check/scram.h"
#include "daemon/checkd/service/service.h"

struct netlink_blocking {
    const char *check, *answer;
    size_t length;
    const char *verdict; /* "": good; otherwise a part of the reason */
};

#define BYTES(text) text, sizeof(text) - 1

static void try_one(const struct netlink_blocking *talk, size_t piece)
{
    HF_CLEANUP(hf_freep) char *statement = hf_asprintf("10.0.0.1:80 to 10.0.0.2 check %s", talk->check);
    struct service *service;
    struct protocol_state dialogue;
    const char *reason;

    assert_null(service_parse(statement, &service));
    protocol_begin(&dialogue, service->servers[0].check, &service->servers[0].at, 1,
                   &(struct protocol_secrets){service->servers[0].check->password, "nonce"});
    for (size_t at = 0; at < talk->length; at += piece)
        protocol_take(&dialogue, talk->answer + at, piece);
    assert_true(protocol_take(&dialogue, "", 0));
    reason = dialogue.reason == NULL ? "" : dialogue.reason;
    if (*talk->verdict == '\0' ? *reason != '\0' : strstr(reason, talk->verdict) == NULL)
        fail_msg("%s in pieces of %zu: '%s', expected '%s'", talk->check, piece, reason, talk->verdict);
    protocol_clear(&dialogue);
    service_free(service);
}

static void try_all(const struct netlink_blocking *talks, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        try_one(&talks[i], talks[i].length);
        try_one(&talks[i], 1);
    }
}

#define GREETING                                                                                             \
    "\57\0\0\0\12"                                                                                           \
    "8\0"                                                                                                    \
    "idid"                                                                                                   \
    "saltsalt\0"                                                                                             \
    "\0\202"                                                                                                 \
    "0123456789abcdef"                                                                                       \
    "saltsaltsalt\0"
#define LOGGED_IN GREETING "\1\0\0\2\0"
#define END "\1\0\0\3\376"
#define COLUMNS                                                                                              \
    LOGGED_IN "\1\0\0\1\1"                                                                                   \
              "\4\0\0\2\3def" END

static void mysql_answers(void **state)
{
    static const struct netlink_blocking talks[] = {
        {"mysql", BYTES(LOGGED_IN), ""},
        {"mysql", BYTES(GREETING), "closed: no answer to the login"},
        {"mysql", BYTES("\12\0\0\0\377\20\4Too\33man"), "error 1040: Too?man"},
        {"mysql", BYTES("SSH-2.0-OpenSSH\r\n"), "not MySQL"},
        {"mysql",
         BYTES("\3\0\0\0\12"
               "8\0"),
         "not MySQL"},
        {"mysql", BYTES("\1\0\0\0\0"), "not MySQL"},
        {"mysql tls password x", BYTES(LOGGED_IN), "does not offer TLS"},
        {"mysql primary", BYTES(COLUMNS "\4\0\0\4\3OFF" END), ""},
        {"mysql primary", BYTES(COLUMNS "\3\0\0\4\2ON" END), "is a replica"},
        {"mysql primary", BYTES(COLUMNS END), "did not report its role"},
    };

    try_all(talks, HF_ARRAY_LENGTH(talks));
}

#define AUTH_OK "R\0\0\0\10\0\0\0\0"
#define READY "Z\0\0\0\5I"
#define SASL "R\0\0\0\27\0\0\0\12SCRAM-SHA-256\0\0"
#define CHALLENGE "R\0\0\0\33\0\0\0\13r=nonceX,s=AAAA,i=1"

static void postgres_answers(void **state)
{
    static const struct netlink_blocking talks[] = {
        {"postgres", BYTES(AUTH_OK READY), ""},
        {"postgres", BYTES(READY), "not PostgreSQL"},
        {"postgres", BYTES("HTTP/1.1 400 Bad Request\r\n"), "not PostgreSQL"},
        {"postgres", BYTES("E\0\0\0\17C28000\0Mx\0\0"), ""},
        {"postgres", BYTES("E\0\0\0\22C53300\0Mfull\0\0"), "full"},
        {"postgres password x", BYTES("R\0\0\0\10\0\0\0\7"), "authentication method"},
        {"postgres password x", BYTES(SASL AUTH_OK READY), "challenge is invalid"},
        {"postgres password x", BYTES(SASL CHALLENGE AUTH_OK READY), "did not prove"},
        {"postgres primary", BYTES(AUTH_OK READY READY), "did not report its role"},
    };
    static const struct netlink_blocking injected = {"postgres tls", BYTES("S" AUTH_OK READY),
                                                     "unencrypted data"};

    try_all(talks, HF_ARRAY_LENGTH(talks));
    try_one(&injected, injected.length);
}

static void redis_answers(void **state)
{
    static const struct netlink_blocking talks[] = {
        {"redis", BYTES("+PONG\r\n"), ""},
        {"redis", BYTES("-LOADING Redis is loading\r\n"), "LOADING"},
        {"redis", BYTES("220 mail\r\n"), "not Redis"},
        {"redis primary", BYTES("+PONG\r\n$16\r\n#\r\nrole:master\r\n\r\n"), ""},
        {"redis primary", BYTES("+PONG\r\n$16\r\n#\r\nrole:master\r\n"), "closed"},
        {"redis primary", BYTES("+PONG\r\n$99999999999\r\n"), "unexpected answer"},
    };

    try_all(talks, HF_ARRAY_LENGTH(talks));
}

/* The example of RFC 7677, section 3. */
static void scram_example(void **state)
{
#define NONCE "rOprNGfwEbeRWgbNEkqO"
#define BOTH NONCE "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"
    uint8_t signature[SCRAM_KEY];
    HF_CLEANUP(hf_freep)
    char *final =
        scram_final("user", NONCE, "pencil", "r=" BOTH ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", signature);

    assert_string_equal(final, "c=biws,r=" BOTH ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
    assert_true(scram_verify("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", signature));
    assert_false(scram_verify("v=", signature));
    assert_null(scram_final("user", NONCE, "pencil", "r=other,s=AAAA,i=1", signature));
    assert_null(scram_final("user", NONCE, "pencil", "r=" BOTH ",s=AAAA,i=2000000000", signature));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(mysql_answers),
        cmocka_unit_test(postgres_answers),
        cmocka_unit_test(redis_answers),
        cmocka_unit_test(scram_example),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
