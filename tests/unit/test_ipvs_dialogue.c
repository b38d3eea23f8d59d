/* test_ipvs_dialogue.c - unit tests of the health check protocols (daemon/checkd/check/protocol.h).
 *
 * Each answer must give the same verdict when it arrives whole, byte by byte, and in pieces of three
 * bytes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/checkd/check/protocol.h"
#include "lib/alloc.h"

static struct check *read_check(const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    struct words words = {.text = copy, .word = "check"};
    struct check *check;
    struct hf_error *error = check_parse(&words, &check);

    while (error == NULL && (words.word = words_next(&words)) != NULL)
        error = check_take_word(check, &words);
    if (error != NULL)
        fail_msg("%s: %s", text, hf_error_text(error));
    return check;
}

static const struct endpoint server = {.address = {10, 0, 0, 2}, .family = AF_INET, .port = 80};

/* Returns "" for success, "?" for no verdict, or the reason for failure.  The caller frees.  said receives
 * everything that was sent. */
static char *talk(const struct check *check, const char *answer, size_t length, size_t piece, bool closes,
                  struct hf_buf *said)
{
    struct protocol_state dialogue;
    char *result;

    protocol_begin(&dialogue, check, &server, 0x1234, NULL);
    for (size_t at = 0; at < length && !dialogue.judged; at += piece)
        protocol_take(&dialogue, answer + at, length - at < piece ? length - at : piece);
    if (!dialogue.judged && closes)
        protocol_take(&dialogue, "", 0);
    hf_buf_add(said, hf_buf_text(&dialogue.out), dialogue.out.length);
    result = hf_strdup(!dialogue.judged ? "?" : dialogue.reason == NULL ? "" : dialogue.reason);
    protocol_clear(&dialogue);
    return result;
}

struct netlink_blocking {
    const char *check, *answer, *verdict;
};

static void try_all(const struct netlink_blocking *talks, size_t count, bool closes)
{
    for (size_t i = 0; i < count; i++) {
        struct check *check = read_check(talks[i].check);
        const size_t pieces[] = {SIZE_MAX / 2, 1, 3};

        for (size_t k = 0; k < HF_ARRAY_LENGTH(pieces); k++) {
            struct hf_buf said = {0};
            HF_CLEANUP(hf_freep)
            char *verdict = talk(check, talks[i].answer, strlen(talks[i].answer), pieces[k], closes, &said);

            if (talks[i].verdict[0] == '\0' ? verdict[0] != '\0' : strstr(verdict, talks[i].verdict) == NULL)
                fail_msg("%s, '%s' in pieces of %zu: '%s', expected '%s'", talks[i].check, talks[i].answer,
                         pieces[k], verdict, talks[i].verdict);
            hf_buf_free(&said);
        }
        check_release(check);
    }
}

#define OK "HTTP/1.1 200 OK\r\n"

static void http_answers(void **state)
{
    static const struct netlink_blocking closed[] = {
        {"http /", OK "\r\nfine", ""},
        {"http /", OK, ""},
        {"http /", "HTTP/1.0 503 Busy\r\n\r\n", "status 503, expected 200-399"},
        {"http / status \"200 301-302\"", "HTTP/1.0 302 There\r\nLocation: /\r\n\r\n", ""},
        {"http / status \"200 301-302\"", "HTTP/1.0 303 There\r\n\r\n", "status 303, expected 200 301-302"},
        {"http /", "", "closed without an answer"},
        {"http /", "SSH-2.0-OpenSSH\r\n", "not HTTP"},
        {"http /", "HTTP/1.1 2000 OK\r\n", "not HTTP"},
        {"http /", "HTTP/1.1", "not HTTP"},
        {"http / expect fine", OK "\r\nfine", ""},
        {"http / expect X-Node", OK "X-Node: 1\r\n\r\n", ""},
        {"http / expect better", OK "\r\nfine", "does not contain 'better'"},
        {"http / match ^fine$", OK "X: fine\r\n\r\nfine", ""},
        {"http / match ^X", OK "X: fine\r\n\r\nfine", "does not match '^X'"},
        {"http / no-match fine", OK "\r\nfine", "matches 'fine'"},
        {"http / match fine", OK "Content-Length: 9\r\n\r\nfine", "closed in the middle"},
        {"http / match fine", OK "Content-Length: x\r\n\r\nfine", "not a number"},
        {"http / match ^fine$", OK "Transfer-Encoding: chunked\r\n\r\n2;a=b\r\nfi\r\n002\r\nne\r\n0\r\n\r\n",
         ""},
        {"http / match ^fine$", OK "Transfer-Encoding: chunked\r\n\r\nfine", "a chunk without a length"},
        {"http / match ^fine$", OK "Transfer-Encoding: chunked\r\n\r\nffffffffffffffffff\r\n",
         "a chunk without"},
        {"http / match fine", OK "Transfer-Encoding: chunked\r\n\r\n4\r\nfine", "closed in the middle"},
        {"http / digest fbe5e21a5d7b60ec33b0cb9d6e0fb0a4", OK "\r\nfine", "the digest of the answer is"},
    };
    /* These responses have a known length, so the server need not close the connection. */
    static const struct netlink_blocking kept[] = {
        {"http / match ^fine$", OK "content-length: 4\r\n\r\nfine and more", ""},
        {"http / match ^fine$", "HTTP/1.1 100 Continue\r\n\r\n" OK "Content-Length:4\r\n\r\nfine", ""},
        {"http / method HEAD match ^$", OK "Content-Length: 4\r\n\r\n", ""},
        {"http / match ^$", "HTTP/1.1 204 No Content\r\n\r\n", ""},
        {"http / digest 900150983cd24fb0d6963f7d28e17f72", OK "Content-Length: 3\r\n\r\nabc", ""},
        {"http / digest a9993e364706816aba3e25717850c26c9cd0d89d",
         OK "Transfer-Encoding: CHUNKED\r\n\r\n3\r\nabc\r\n0\r\n", ""},
        {"http / match x", OK "\r\nfine", "?"},
        {"http / expect fine", OK "\r\nfine", ""},
    };

    (void)state;
    try_all(closed, HF_ARRAY_LENGTH(closed), true);
    try_all(kept, HF_ARRAY_LENGTH(kept), false);
}

static void http_requests(void **state)
{
    static const char *const cases[][2] = {
        {"http /", "GET / HTTP/1.1\r\nHost: 10.0.0.2:80\r\n"},
        {"http \"/a b\nX: y\"", "GET /a%20b%0AX:%20y HTTP/1.1\r\n"},
        {"http health method HEAD host www.example.com",
         "HEAD /health HTTP/1.1\r\nHost: www.example.com\r\n"},
        {"http / header \"Host: other\" header \"X-A: b\"",
         "GET / HTTP/1.1\r\nUser-Agent: holdfast-checkd\r\nAccept: */*\r\nHost: other\r\nX-A: "
         "b\r\nConnection: close\r\n\r\n"},
    };

    (void)state;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct check *check = read_check(cases[i][0]);
        struct hf_buf said = {0};

        free(talk(check, "", 0, 1, false, &said));
        if (strncmp(hf_buf_text(&said), cases[i][1], strlen(cases[i][1])) != 0)
            fail_msg("%s: %s", cases[i][0], hf_buf_text(&said));
        hf_buf_free(&said);
        check_release(check);
    }
}

/* A gigabyte, of which no more is kept than a check can need. */
static void a_body_without_end(void **state)
{
    static const struct {
        const char *check, *verdict;
    } cases[] = {{"http / expect never", "does not contain"},
                 {"http / match never", "does not match"},
                 {"http / digest 900150983cd24fb0d6963f7d28e17f72", "?"}};
    static char bytes[64 * 1024];

    (void)state;
    memset(bytes, 'x', sizeof(bytes));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct check *check = read_check(cases[i].check);
        struct protocol_state dialogue;

        protocol_begin(&dialogue, check, &server, 1, NULL);
        protocol_take(&dialogue, OK "\r\n", strlen(OK "\r\n"));
        for (int k = 0; k < 1024 && !dialogue.judged; k++)
            protocol_take(&dialogue, bytes, sizeof(bytes));
        assert_true(dialogue.in.capacity <= 4 * PROTOCOL_KEEPS);
        if (dialogue.judged)
            assert_non_null(strstr(dialogue.reason, cases[i].verdict));
        else
            assert_string_equal(cases[i].verdict, "?");
        protocol_clear(&dialogue);
        check_release(check);
    }
}

static void endless_headers(void **state)
{
    struct check *check = read_check("http / expect x");
    struct protocol_state dialogue;

    (void)state;
    protocol_begin(&dialogue, check, &server, 1, NULL);
    protocol_take(&dialogue, OK, strlen(OK));
    for (int i = 0; i < 100000 && !dialogue.judged; i++)
        protocol_take(&dialogue, "A: b\r\n", 6);
    assert_non_null(strstr(dialogue.reason, "header of the answer is longer"));
    protocol_clear(&dialogue);
    check_release(check);
}

static void smtp_answers(void **state)
{
    static const struct netlink_blocking closed[] = {
        {"smtp", "220 me\r\n250 you\r\n221 bye\r\n", ""},
        {"smtp", "220-one\r\n220 two\r\n250-a\r\n250 b\r\n", ""},
        {"smtp", "220 me\n250\n221\n", ""},
        {"smtp", "554 no\r\n", "'554 no' is the answer to the connection, expected 220"},
        {"smtp", "220 me\r\n501 who?\r\n", "'501 who?' is the answer to HELO, expected 250"},
        {"smtp", "220 me\r\n", "closed: no answer to HELO"},
        {"smtp", "HTTP/1.1 400\r\n", "not SMTP"},
        {"smtp", "", "closed: no greeting"},
    };
    struct check *check = read_check("smtp helo me.example.com");
    struct hf_buf said = {0};

    (void)state;
    try_all(closed, HF_ARRAY_LENGTH(closed), true);
    free(talk(check, "220 a\r\n250 b\r\n", 14, 1, false, &said));
    assert_string_equal(hf_buf_text(&said), "HELO me.example.com\r\nQUIT\r\n");
    hf_buf_free(&said);
    check_release(check);
}

static void smtp_without_end(void **state)
{
    struct check *check = read_check("smtp");
    struct protocol_state dialogue;

    (void)state;
    protocol_begin(&dialogue, check, &server, 1, NULL);
    for (int i = 0; i < 100000 && !dialogue.judged; i++)
        protocol_take(&dialogue, "220-more\r\n", 10);
    assert_non_null(strstr(dialogue.reason, "longer than"));
    protocol_clear(&dialogue);
    check_release(check);
}

static void plain_answers(void **state)
{
    static const struct netlink_blocking closed[] = {
        {"tcp send PING%0d%0a expect +PONG", "+PONG\r\n", ""},
        {"tcp expect a%00b", "nothing", "does not contain"},
        {"tcp match ^SSH-2", "SSH-2.0-x\r\n", ""},
        {"tcp send x", "", ""},
    };
    struct check *check = read_check("udp send %00%7f%25x expect \"\"");
    struct protocol_state dialogue;

    (void)state;
    try_all(closed, HF_ARRAY_LENGTH(closed), true);
    protocol_begin(&dialogue, check, &server, 1, NULL);
    assert_int_equal(dialogue.out.length, 4);
    assert_memory_equal(dialogue.out.data, "\0\x7f%x", 4);
    assert_false(dialogue.patient);
    assert_true(protocol_take(&dialogue, "any", 3));
    assert_null(dialogue.reason);
    protocol_clear(&dialogue);
    check_release(check);
}

/* Turns the query into a response with this code, and optionally an A record for 10.9.8.7. */
static void answer_dns(struct protocol_state *dialogue, uint8_t code, bool record)
{
    static const uint8_t address[] = {0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 10, 9, 8, 7};
    char packet[512];
    size_t length = dialogue->out.length;

    memcpy(packet, dialogue->out.data, length);
    packet[2] = (char)(packet[2] | 0x80);
    packet[3] = (char)code;
    if (record) {
        packet[7] = 1;
        memcpy(packet + length, address, sizeof(address));
        length += sizeof(address);
    }
    protocol_take(dialogue, packet, length);
}

static void dns_answers(void **state)
{
    static const struct {
        const char *check;
        uint8_t code;
        bool record;
        const char *verdict;
    } cases[] = {{"dns example.com", 0, true, NULL},
                 {"dns .", 0, false, NULL},
                 {"dns example.com", 3, false, "NXDOMAIN"},
                 {"dns example.com", 5, false, "REFUSED"},
                 {"dns example.com expect 10.9.8.7", 0, true, NULL},
                 {"dns example.com match ^10.9.8.8$", 0, true, "does not match"},
                 {"dns example.com expect 10.9.8.7", 0, false, "does not contain"}};

    (void)state;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        struct check *check = read_check(cases[i].check);
        struct protocol_state dialogue;

        protocol_begin(&dialogue, check, &server, 0x1234, NULL);
        assert_false(protocol_take(&dialogue, "\x12\x34", 2));
        assert_false(protocol_take(&dialogue, "\x12\x35........................", 26));
        assert_false(protocol_take(&dialogue, dialogue.out.data, dialogue.out.length)); /* our own question */
        answer_dns(&dialogue, cases[i].code, cases[i].record);
        assert_true(dialogue.judged);
        if (cases[i].verdict == NULL)
            assert_null(dialogue.reason);
        else
            assert_non_null(strstr(dialogue.reason, cases[i].verdict));
        protocol_clear(&dialogue);
        check_release(check);
    }
}

static void ping_answers(void **state)
{
    struct check *check = read_check("ping");
    struct protocol_state dialogue;
    char packet[64];
    size_t length;

    (void)state;
    protocol_begin(&dialogue, check, &server, 0x1234, NULL);
    length = dialogue.out.length;
    memcpy(packet, dialogue.out.data, length);
    assert_false(protocol_take(&dialogue, packet, length)); /* a request is no answer */
    packet[0] = 0;
    assert_false(protocol_take(&dialogue, packet, length - 1));
    packet[7] ^= 1;
    assert_false(protocol_take(&dialogue, packet, length)); /* the reply to another request */
    packet[7] ^= 1;
    assert_true(protocol_take(&dialogue, packet, length));
    assert_null(dialogue.reason);
    protocol_clear(&dialogue);
    check_release(check);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(http_answers),       cmocka_unit_test(http_requests),
        cmocka_unit_test(a_body_without_end), cmocka_unit_test(endless_headers),
        cmocka_unit_test(smtp_answers),       cmocka_unit_test(smtp_without_end),
        cmocka_unit_test(plain_answers),      cmocka_unit_test(dns_answers),
        cmocka_unit_test(ping_answers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
