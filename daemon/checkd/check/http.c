/* http.c - the protocol of HTTP checks (RFC 9112).
 *
 * Only as much of the response is read as the check needs.  Redirects are not followed, but judged by their
 * status. */
#include <ctype.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "daemon/checkd/check/protocol.h"
#include "lib/hex.h"

enum { HEAD_MOST = 64 * 1024, STATUS_LINE_MOST = 512, CHUNK_MOST_BITS = 50 };

enum step {
    STEP_STATUS,
    STEP_HEAD,
    STEP_BODY,
    STEP_CHUNK_SIZE,
    STEP_CHUNK_EXTENSION,
    STEP_CHUNK,
    STEP_CHUNK_END
};

/* --- the request --- */

/* Encodes spaces and control characters, which would break the request line. */
static void put_path(struct hf_buf *out, const char *path)
{
    if (*path != '/' && *path != '*' && strstr(path, "://") == NULL)
        hf_buf_putc(out, '/');
    for (; *path != '\0'; path++)
        if ((unsigned char)*path <= ' ' || *path == 0x7f)
            hf_buf_printf(out, "%%%02X", (unsigned char)*path);
        else
            hf_buf_putc(out, *path);
}

static bool has_header(const char *headers, const char *name)
{
    size_t length = strlen(name);

    for (; headers != NULL && *headers != '\0'; headers = strchr(headers, '\n') + 1)
        if (strncasecmp(headers, name, length) == 0)
            return true;
    return false;
}

static const EVP_MD *digest_kind(const char *digest)
{
    size_t length = strlen(digest);

    return length == 32 ? EVP_md5() : length == 40 ? EVP_sha1() : length == 64 ? EVP_sha256() : EVP_sha512();
}

static void http_begin(struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;
    struct hf_buf *out = &dialogue->out;
    char address[ENDPOINT_TEXT];

    endpoint_text(&dialogue->at, address);
    hf_buf_printf(out, "%s ", check->method != NULL ? check->method : "GET");
    put_path(out, check->argument);
    hf_buf_puts(out, " HTTP/1.1\r\n");
    if (!has_header(check->headers, "host:"))
        hf_buf_printf(out, "Host: %s\r\n", check->host != NULL ? check->host : address);
    if (!has_header(check->headers, "user-agent:"))
        hf_buf_puts(out, "User-Agent: holdfast-checkd\r\n");
    if (!has_header(check->headers, "accept:"))
        hf_buf_puts(out, "Accept: */*\r\n");
    hf_buf_printf(out, "%sConnection: close\r\n\r\n", check->headers != NULL ? check->headers : "");
    if (check->digest != NULL) {
        dialogue->http.digest = EVP_MD_CTX_new();
        if (dialogue->http.digest == NULL ||
            !EVP_DigestInit_ex(dialogue->http.digest, digest_kind(check->digest), NULL))
            protocol_bad(dialogue, "this machine's OpenSSL does not support the algorithm of digest '%s'",
                         check->digest);
    }
}

static void http_clear(struct protocol_state *dialogue)
{
    EVP_MD_CTX_free(dialogue->http.digest);
}

/* --- the response header --- */

/* Returns 200 for "HTTP/1.1 200 OK", 0 if the line is incomplete, and -1 if it is not a status line. */
static int status_of(const char *text, size_t length)
{
    const char *end = memchr(text, '\n', length), *blank;

    if (strncmp(text, "HTTP/", length < 5 ? length : 5) != 0)
        return -1;
    if (end == NULL)
        return length < STATUS_LINE_MOST ? 0 : -1;
    blank = memchr(text, ' ', (size_t)(end - text));
    if (blank == NULL || !isdigit((unsigned char)blank[1]) || !isdigit((unsigned char)blank[2]) ||
        !isdigit((unsigned char)blank[3]) || isdigit((unsigned char)blank[4]))
        return -1;
    return (int)strtol(blank + 1, NULL, 10);
}

static bool needs_body(const struct check *check)
{
    return check->digest != NULL || check->expect != NULL || check->match != NULL || check->no_match != NULL;
}

/* The status is all that most checks want to know. */
static void read_status(struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;
    int status = status_of(hf_buf_text(&dialogue->in), dialogue->in.length);

    if (status == 0)
        return;
    if (status < 0) {
        protocol_bad(dialogue, "the answer is not HTTP");
    } else if (!check_status_is_good(check, status) && status >= 200) {
        HF_CLEANUP(hf_freep) char *statuses = check_statuses(check);

        protocol_bad(dialogue, "status %d, expected %s", status, statuses);
    } else if (status >= 200 && !needs_body(check)) {
        protocol_good(dialogue);
    } else {
        dialogue->step = STEP_HEAD;
    }
}

/* Returns the offset of the body, or 0 if the header is incomplete. */
static size_t head_length(struct protocol_state *dialogue)
{
    const char *text = hf_buf_text(&dialogue->in);
    size_t i = dialogue->seen > 3 ? dialogue->seen - 3 : 0;

    for (; i + 1 < dialogue->in.length; i++) {
        if (text[i] != '\n')
            continue;
        if (text[i + 1] == '\n')
            return i + 2;
        if (text[i + 1] == '\r' && i + 2 < dialogue->in.length && text[i + 2] == '\n')
            return i + 3;
    }
    dialogue->seen = dialogue->in.length;
    return 0;
}

/* Returns a pointer to the value of a header field, or NULL.  The value is not terminated. */
static const char *header(const char *head, size_t length, const char *name)
{
    size_t name_length = strlen(name);
    const char *end = head + length;

    while ((head = memchr(head, '\n', (size_t)(end - head))) != NULL && ++head + name_length < end)
        if (strncasecmp(head, name, name_length) == 0 && head[name_length] == ':')
            return head + name_length + 1 + strspn(head + name_length + 1, " \t");
    return NULL;
}

static bool line_has(const char *line, const char *word)
{
    for (; line != NULL && *line != '\r' && *line != '\n' && *line != '\0'; line++)
        if (strncasecmp(line, word, strlen(word)) == 0)
            return true;
    return false;
}

/* Determines the length of the body (RFC 9112, 6.3) and processes the part that has already arrived. */
static void end_head(struct protocol_state *dialogue, size_t length)
{
    const char *text = hf_buf_text(&dialogue->in), *content_length = header(text, length, "content-length");
    int status = status_of(text, length);
    HF_CLEANUP(hf_freep) char *rest = hf_memdup(text + length, dialogue->in.length - length + 1);
    size_t rest_length = dialogue->in.length - length;
    bool interim = status < 200 && !check_status_is_good(dialogue->check, status);

    dialogue->in.length = interim ? 0 : length;
    dialogue->in.data[dialogue->in.length] = '\0';
    dialogue->seen = 0;
    if (interim) {
        dialogue->step = STEP_STATUS;
        if (rest_length > 0)
            dialogue->protocol->take(dialogue, rest, rest_length);
        return;
    }
    if (content_length != NULL && !isdigit((unsigned char)*content_length)) {
        protocol_bad(dialogue, "the answer is not HTTP: its Content-Length is not a number");
        return;
    }
    dialogue->http.body = length;
    dialogue->http.chunked = line_has(header(text, length, "transfer-encoding"), "chunked");
    dialogue->http.endless = !dialogue->http.chunked && content_length == NULL;
    dialogue->step = dialogue->http.chunked ? STEP_CHUNK_SIZE : STEP_BODY;
    if (content_length != NULL && !dialogue->http.chunked)
        dialogue->http.left = strtoull(content_length, NULL, 10);
    if (status < 200 || status == 204 || status == 304 ||
        (dialogue->check->method != NULL && strcasecmp(dialogue->check->method, "HEAD") == 0)) {
        dialogue->step = STEP_BODY;
        dialogue->http.chunked = dialogue->http.endless = false;
        dialogue->http.left = 0;
    }
    if (dialogue->check->digest == NULL)
        protocol_judge(dialogue, length, false);
    if (dialogue->judged)
        return;
    if (rest_length > 0 || (!dialogue->http.chunked && !dialogue->http.endless && dialogue->http.left == 0))
        dialogue->protocol->take(dialogue, rest, rest_length);
}

/* --- the response body --- */

static void end_body(struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;
    unsigned char digest[EVP_MAX_MD_SIZE];
    char text[2 * EVP_MAX_MD_SIZE + 1] = "";
    unsigned length = 0;

    if (check->digest != NULL) {
        EVP_DigestFinal_ex(dialogue->http.digest, digest, &length);
        hex_put(text, digest, length);
        if (strcasecmp(text, check->digest) != 0) {
            protocol_bad(dialogue, "the digest of the answer is %s, expected %s", text, check->digest);
            return;
        }
    }
    protocol_judge(dialogue, dialogue->http.body, true);
}

static void add_body(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    const struct check *check = dialogue->check;
    size_t room = dialogue->in.length < PROTOCOL_KEEPS ? PROTOCOL_KEEPS - dialogue->in.length : 0;

    if (check->digest != NULL)
        EVP_DigestUpdate(dialogue->http.digest, bytes, length);
    if (check->expect == NULL && check->match == NULL && check->no_match == NULL)
        return;
    hf_buf_add(&dialogue->in, bytes, length < room ? length : room);
    if (check->digest == NULL)
        protocol_judge(dialogue, dialogue->http.body, false);
}

static void begin_chunk(struct protocol_state *dialogue)
{
    dialogue->step = STEP_CHUNK;
    if (dialogue->http.left == 0) /* the last chunk; only trailers follow */
        end_body(dialogue);
}

/* Processes one byte of chunk framing. */
static void frame_byte(struct protocol_state *dialogue, char c)
{
    int digit = hex_digit(c);
    bool wrong = false;

    if (dialogue->step == STEP_CHUNK_END) {
        wrong = c != '\r' && c != '\n';
        dialogue->http.digits = false;
        if (c == '\n')
            dialogue->step = STEP_CHUNK_SIZE;
    } else if (dialogue->step == STEP_CHUNK_SIZE && digit >= 0) {
        wrong = dialogue->http.left >> CHUNK_MOST_BITS != 0;
        dialogue->http.left = dialogue->http.left * 16 + (unsigned)digit;
        dialogue->http.digits = true;
    } else if (dialogue->step == STEP_CHUNK_SIZE &&
               (!dialogue->http.digits || strchr("; \t\r\n", c) == NULL)) {
        wrong = true;
    } else if (c == '\n') {
        begin_chunk(dialogue);
    } else {
        dialogue->step = STEP_CHUNK_EXTENSION;
    }
    if (wrong)
        protocol_bad(dialogue, "the answer is not HTTP: a chunk without a length");
}

static void read_body(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    while (length > 0 && !dialogue->judged) {
        bool framing = dialogue->step != STEP_BODY && dialogue->step != STEP_CHUNK;
        size_t part = framing                                                  ? 1
                      : dialogue->http.endless || length < dialogue->http.left ? length
                                                                               : dialogue->http.left;

        if (framing) {
            frame_byte(dialogue, *bytes);
        } else {
            dialogue->http.left -= dialogue->http.endless ? 0 : part;
            add_body(dialogue, bytes, part);
            if (dialogue->http.left == 0 && dialogue->step == STEP_CHUNK)
                dialogue->step = STEP_CHUNK_END;
            else if (dialogue->http.left == 0 && !dialogue->http.endless)
                break;
        }
        bytes += part;
        length -= part;
    }
    if (!dialogue->judged && dialogue->step == STEP_BODY && !dialogue->http.endless &&
        dialogue->http.left == 0)
        end_body(dialogue);
}

static void http_end(struct protocol_state *dialogue)
{
    if (dialogue->step == STEP_BODY && dialogue->http.endless)
        end_body(dialogue);
    else if (dialogue->in.length == 0)
        protocol_bad(dialogue, "the connection was closed without an answer");
    else if (dialogue->step == STEP_STATUS)
        protocol_bad(dialogue, "the answer is not HTTP");
    else
        protocol_bad(dialogue, "the connection was closed in the middle of the answer");
}

static void http_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    size_t head;

    dialogue->awaits = "no complete answer";
    if (dialogue->step >= STEP_BODY) {
        if (length > 0 ||
            (!dialogue->http.endless && dialogue->http.left == 0 && dialogue->step == STEP_BODY))
            read_body(dialogue, bytes, length);
        else
            http_end(dialogue);
        return;
    }
    if (length == 0) {
        http_end(dialogue);
        return;
    }
    hf_buf_add(&dialogue->in, bytes, length);
    if (dialogue->step == STEP_STATUS)
        read_status(dialogue);
    if (dialogue->judged || dialogue->step != STEP_HEAD)
        return;
    head = head_length(dialogue);
    if (head > 0)
        end_head(dialogue, head);
    else if (dialogue->in.length > HEAD_MOST)
        protocol_bad(dialogue, "the header of the answer is longer than %d bytes", HEAD_MOST);
}

const struct protocol http_protocol = {http_begin, http_take, http_clear};
