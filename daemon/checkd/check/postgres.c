/* postgres.c - the protocol of PostgreSQL checks (protocol 3.0): startup, login, the role, Terminate.
 *
 * PostgreSQL logs nothing about a client that hangs up when it is asked for a password, or that ends its
 * session with Terminate.  A check ends in one of these two ways. */
#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>

#include "daemon/checkd/check/database.h"
#include "daemon/checkd/check/scram.h"
#include "lib/hex.h"

enum step { STEP_TLS, STEP_LOGIN, STEP_CHALLENGE, STEP_SIGNATURE, STEP_VERDICT, STEP_SESSION, STEP_QUERY };

enum {
    PROTOCOL_3 = 3 << 16,
    TLS_REQUEST = 80877103,
    MESSAGE_MOST = 32 * 1024,
    AUTH_OK = 0,
    AUTH_CLEARTEXT = 3,
    AUTH_MD5 = 5,
    AUTH_SASL = 10,
    AUTH_SASL_CONTINUE = 11,
    AUTH_SASL_FINAL = 12,
    MD5_BYTES = 16,
    MD5_TEXT = 2 * MD5_BYTES + 1,
};

#define MECHANISM "SCRAM-SHA-256"

static void put_message(struct hf_buf *out, char type, const void *body, size_t length)
{
    if (type != '\0')
        hf_buf_putc(out, type);
    hf_put_u32(out, (uint32_t)(length + sizeof(uint32_t)));
    hf_buf_add(out, body, length);
}

static void put_text(struct protocol_state *dialogue, char type, const char *text)
{
    put_message(&dialogue->out, type, text, strlen(text) + 1);
}

static void start_up(struct protocol_state *dialogue, struct hf_buf *out)
{
    const char *database = dialogue->check->database != NULL ? dialogue->check->database : "postgres";
    const char *const words[] = {
        "user", database_user(dialogue), "database", database, "application_name", "holdfast-checkd", ""};
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0};

    hf_put_u32(&body, PROTOCOL_3);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        hf_buf_add(&body, words[i], strlen(words[i]) + 1);
    put_message(out, '\0', body.data, body.length);
    dialogue->step = STEP_LOGIN;
    dialogue->awaits = "no answer to the login";
}

static void postgres_begin(struct protocol_state *dialogue)
{
    if (!dialogue->check->tls) {
        start_up(dialogue, &dialogue->out);
        return;
    }
    hf_put_u32(&dialogue->out, 2 * sizeof(uint32_t));
    hf_put_u32(&dialogue->out, TLS_REQUEST);
    dialogue->awaits = "no answer to the request for TLS";
}

static void not_postgres(struct protocol_state *dialogue)
{
    protocol_bad(dialogue, "the answer is not PostgreSQL");
}

/* --- the login --- */

static void md5_text(const char *text, const void *more, size_t length, char result[MD5_TEXT])
{
    HF_CLEANUP(hf_buf_free) struct hf_buf all = {0};
    uint8_t digest[MD5_BYTES] = {0};

    hf_buf_puts(&all, text);
    hf_buf_add(&all, more, length);
    EVP_Digest(all.data, all.length, digest, NULL, EVP_md5(), NULL);
    hex_put(result, digest, MD5_BYTES);
}

static void send_md5(struct protocol_state *dialogue, const struct hf_reader *salt)
{
    const char *user = database_user(dialogue);
    char stored[MD5_TEXT], answer[3 + MD5_TEXT] = "md5";

    md5_text(database_password(dialogue), user, strlen(user), stored);
    md5_text(stored, salt->at, salt->left, answer + 3);
    put_text(dialogue, 'p', answer);
}

/* PostgreSQL takes the user from the startup message, so SCRAM's user is empty. */
static void begin_scram(struct protocol_state *dialogue)
{
    HF_CLEANUP(hf_freep) char *first = scram_first("", dialogue->secrets.nonce);
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0};

    hf_buf_add(&body, MECHANISM, sizeof(MECHANISM));
    hf_put_string(&body, first);
    put_message(&dialogue->out, 'p', body.data, body.length);
    dialogue->step = STEP_CHALLENGE;
}

static void continue_scram(struct protocol_state *dialogue, uint32_t request, const struct hf_reader *body)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)body->at, body->left), *answer = NULL;

    if (dialogue->step == STEP_SIGNATURE) {
        dialogue->step = STEP_VERDICT;
        if (request != AUTH_SASL_FINAL || !scram_verify(text, dialogue->login.signature))
            protocol_bad(dialogue, "the server did not prove that it knows the password");
        return;
    }
    if (request == AUTH_SASL_CONTINUE)
        answer = scram_final("", dialogue->secrets.nonce, database_password(dialogue), text,
                             dialogue->login.signature);
    if (answer == NULL) {
        protocol_bad(dialogue, "the server's SCRAM challenge is invalid, or asks for too many iterations");
        return;
    }
    put_message(&dialogue->out, 'p', answer, strlen(answer));
    dialogue->step = STEP_SIGNATURE;
}

static void send_password(struct protocol_state *dialogue, uint32_t request, const struct hf_reader *body)
{
    dialogue->step = STEP_VERDICT;
    if (dialogue->secrets.password == NULL && dialogue->check->role == ROLE_ANY)
        protocol_good(dialogue); /* as for pg_isready: the server accepts connections */
    else if (dialogue->secrets.password == NULL)
        protocol_bad(dialogue, "the server asks for a password, and the check has none");
    else if (request == AUTH_CLEARTEXT)
        put_text(dialogue, 'p', dialogue->secrets.password);
    else if (request == AUTH_MD5)
        send_md5(dialogue, body);
    else if (request == AUTH_SASL && memmem(body->at, body->left, MECHANISM, sizeof(MECHANISM)) != NULL)
        begin_scram(dialogue);
    else
        protocol_bad(dialogue, "the server's authentication method is not scram-sha-256, md5 or password");
}

static void take_request(struct protocol_state *dialogue, struct hf_reader *body)
{
    uint32_t request = hf_get_u32(body);
    bool open = !body->failed && dialogue->step < STEP_SESSION;

    if (open && (dialogue->step == STEP_CHALLENGE || dialogue->step == STEP_SIGNATURE))
        continue_scram(dialogue, request, body);
    else if (open && request == AUTH_OK)
        dialogue->step = STEP_SESSION;
    else if (open && dialogue->step == STEP_LOGIN)
        send_password(dialogue, request, body);
    else
        not_postgres(dialogue);
}

/* --- the session --- */

static void terminate(struct protocol_state *dialogue)
{
    put_message(&dialogue->out, 'X', "", 0);
}

/* SQLSTATE class 28 is a refused login, and 3D000 an unknown database. */
static void take_error(struct protocol_state *dialogue, struct hf_reader *body)
{
    const char *code = "", *message = "an error without a message";

    for (uint8_t field; (field = hf_get_u8(body)) != 0;) {
        const char *value = database_string(body);

        code = field == 'C' ? value : code;
        message = field == 'M' ? value : message;
    }
    if (dialogue->step == STEP_QUERY)
        terminate(dialogue);
    if (!database_needs_login(dialogue) && (strncmp(code, "28", 2) == 0 || strcmp(code, "3D000") == 0))
        protocol_good(dialogue);
    else
        database_refused(dialogue, "", message, strlen(message));
}

static void take_row(struct protocol_state *dialogue, struct hf_reader *body)
{
    size_t length;
    uint16_t columns = hf_get_u16(body);
    const char *value = hf_get_bytes(body, &length);

    if (columns == 1 && length == 1)
        dialogue->login.role = *value == 't' ? ROLE_REPLICA : *value == 'f' ? ROLE_PRIMARY : ROLE_ANY;
}

static void take_ready(struct protocol_state *dialogue)
{
    if (dialogue->step < STEP_SESSION) {
        not_postgres(dialogue);
    } else if (dialogue->step == STEP_SESSION && dialogue->check->role != ROLE_ANY) {
        put_text(dialogue, 'Q', "SELECT pg_catalog.pg_is_in_recovery()");
        dialogue->step = STEP_QUERY;
        dialogue->awaits = "no answer to the query";
    } else {
        terminate(dialogue);
        database_judge_role(dialogue);
    }
}

static void take_tls_answer(struct protocol_state *dialogue, uint8_t answer)
{
    if (answer == 'S')
        start_up(dialogue, &dialogue->after_tls);
    else if (answer == 'N')
        protocol_bad(dialogue, "the server does not offer TLS");
    else
        not_postgres(dialogue);
}

static bool next_message(struct protocol_state *dialogue, struct hf_reader *unused)
{
    uint8_t type = hf_get_u8(unused);
    uint32_t length;
    struct hf_reader body;

    if (!unused->failed && dialogue->step == STEP_TLS) {
        take_tls_answer(dialogue, type);
        return true;
    }
    length = hf_get_u32(unused);
    if (!unused->failed && (length < sizeof(length) || length > MESSAGE_MOST))
        not_postgres(dialogue);
    body = database_part(unused, length - sizeof(length));
    if (body.failed || dialogue->judged)
        return false;
    if (type == 'R')
        take_request(dialogue, &body);
    else if (type == 'E')
        take_error(dialogue, &body);
    else if (type == 'Z')
        take_ready(dialogue);
    else if (type == 'D' && dialogue->step == STEP_QUERY)
        take_row(dialogue, &body);
    return true;
}

static void postgres_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    database_take(dialogue, bytes, length, next_message);
}

const struct protocol postgres_protocol = {postgres_begin, postgres_take, NULL};
