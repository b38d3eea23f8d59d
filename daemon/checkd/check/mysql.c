/* mysql.c - the protocol of MySQL and MariaDB checks: greeting, login, the role, COM_QUIT.
 *
 * The server blocks a host after max_connect_errors unfinished handshakes.  A refused login counts as
 * finished. The dialogue therefore answers until the server accepts or refuses, even if the login cannot
 * succeed. */
#include <string.h>

#include "daemon/checkd/check/database.h"
#include "daemon/checkd/check/mysql_password.h"

enum step { STEP_GREETING, STEP_LOGIN, STEP_KEY, STEP_VERDICT, STEP_COLUMNS, STEP_ROWS };
enum method { METHOD_NATIVE, METHOD_CACHING_SHA2, METHOD_SHA256, METHOD_ED25519, METHOD_OTHER };

static const char *const methods[] = {"mysql_native_password", "caching_sha2_password", "sha256_password",
                                      "client_ed25519"};

enum {
    PROTOCOL_VERSION = 10,
    PACKET_MOST = 32 * 1024,
    CHARSET_UTF8 = 33,
    ED25519_PROOF = 64,
    PARSEC_PROOF = 96,
    SALT_FIRST = 8, /* the greeting has the salt in two parts */

    CLIENT_LONG_PASSWORD = 0x1,
    CLIENT_CONNECT_WITH_DB = 0x8,
    CLIENT_PROTOCOL_41 = 0x200,
    CLIENT_SSL = 0x800,
    CLIENT_SECURE_CONNECTION = 0x8000,
    CLIENT_PLUGIN_AUTH = 0x80000,

    PACKET_OK = 0x00,
    PACKET_MORE = 0x01,
    PACKET_SWITCH = 0xfe, /* during the login; later it ends a list */
    PACKET_ERROR = 0xff,
    SHA256_ASK_KEY = 1,
    SHA2_ASK_KEY = 2,
    SHA2_FULL_LOGIN = 4,
    COM_QUIT = 1,
};

/* --- packets; numbers are little-endian --- */

static uint32_t get_number(struct hf_reader *reader, int bytes)
{
    uint32_t number = 0;

    for (int i = 0; i < bytes; i++)
        number |= (uint32_t)hf_get_u8(reader) << 8 * i;
    return number;
}

static void put_number(struct hf_buf *out, uint32_t number, int bytes)
{
    for (int i = 0; i < bytes; i++)
        hf_put_u8(out, (uint8_t)(number >> 8 * i));
}

static void put_string(struct hf_buf *out, const char *text)
{
    hf_buf_add(out, text, strlen(text) + 1);
}

static void put_zeros(struct hf_buf *out, size_t count)
{
    for (size_t i = 0; i < count; i++)
        hf_put_u8(out, 0);
}

static void put_packet(struct protocol_state *dialogue, struct hf_buf *out, const void *body, size_t length)
{
    put_number(out, (uint32_t)length, 3);
    hf_put_u8(out, dialogue->login.sequence++);
    hf_buf_add(out, body, length);
}

static void put_command(struct protocol_state *dialogue, const void *body, size_t length)
{
    dialogue->login.sequence = 0;
    put_packet(dialogue, &dialogue->out, body, length);
}

static void quit(struct protocol_state *dialogue)
{
    put_command(dialogue, &(uint8_t){COM_QUIT}, 1);
}

static void not_mysql(struct protocol_state *dialogue)
{
    protocol_bad(dialogue, "the answer is not MySQL");
}

/* --- the login --- */

static enum method method_of(const char *name)
{
    enum method method = METHOD_NATIVE;

    while (method < METHOD_OTHER && strcmp(methods[method], name) != 0)
        method++;
    return method;
}

/* The password is withheld from a server that should have offered TLS. */
static const char *password_of(const struct protocol_state *dialogue)
{
    return dialogue->login.obstacle == NULL ? database_password(dialogue) : "";
}

/* What the plugin expects first.  An unsupported plugin gets a wrong proof of the right length, because a
 * wrong length counts as an unfinished handshake.  The server also picks such plugins for unknown users. */
static void put_proof(struct protocol_state *dialogue, struct hf_buf *out)
{
    const char *password = password_of(dialogue);

    if (dialogue->login.method == METHOD_NATIVE) {
        mysql_password_native(out, password, dialogue->login.salt);
    } else if (dialogue->login.method == METHOD_CACHING_SHA2) {
        mysql_password_sha2(out, password, dialogue->login.salt);
    } else if (dialogue->login.method >= METHOD_ED25519) {
        put_zeros(out, dialogue->login.method == METHOD_ED25519 ? ED25519_PROOF : 0);
        if (dialogue->login.obstacle == NULL && database_needs_login(dialogue))
            dialogue->login.obstacle = "the account's authentication plugin is not mysql_native_password, "
                                       "caching_sha2_password or sha256_password";
    } else if (*password == '\0' || dialogue->check->tls) {
        put_string(out, password);
    } else {
        hf_put_u8(out, SHA256_ASK_KEY);
        dialogue->step = STEP_KEY;
    }
}

static void log_in(struct protocol_state *dialogue, bool tls)
{
    const char *database = dialogue->check->database;
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0}, proof = {0};

    put_number(&body,
               CLIENT_LONG_PASSWORD | CLIENT_PROTOCOL_41 | CLIENT_SECURE_CONNECTION | CLIENT_PLUGIN_AUTH |
                   (database != NULL ? CLIENT_CONNECT_WITH_DB : 0) | (tls ? CLIENT_SSL : 0),
               4);
    put_number(&body, PACKET_MOST, 4);
    hf_put_u8(&body, CHARSET_UTF8);
    put_zeros(&body, 23); /* reserved */
    if (tls)              /* this much of the packet asks for TLS */
        put_packet(dialogue, &dialogue->out, body.data, body.length);
    put_string(&body, database_user(dialogue));
    put_proof(dialogue, &proof);
    hf_put_u8(&body, (uint8_t)proof.length);
    hf_buf_add(&body, hf_buf_text(&proof), proof.length);
    if (database != NULL)
        put_string(&body, database);
    put_string(&body, methods[dialogue->login.method]);
    put_packet(dialogue, tls ? &dialogue->after_tls : &dialogue->out, body.data, body.length);
    dialogue->step = STEP_LOGIN;
    dialogue->awaits = "no answer to the login";
}

static void take_greeting(struct protocol_state *dialogue, struct hf_reader *body)
{
    struct hf_reader first, second;
    uint32_t abilities;

    database_string(body);  /* version */
    database_part(body, 4); /* connection id */
    first = database_part(body, SALT_FIRST + 1);
    abilities = get_number(body, 2);
    database_part(body, 16); /* character set, status, further abilities, length of the salt, reserved */
    second = database_part(body, MYSQL_SALT - SALT_FIRST + 1);
    if (body->failed || (abilities & CLIENT_PROTOCOL_41) == 0) {
        not_mysql(dialogue);
        return;
    }
    memcpy(dialogue->login.salt, first.at, SALT_FIRST);
    memcpy(dialogue->login.salt + SALT_FIRST, second.at, MYSQL_SALT - SALT_FIRST);
    /* If the account has another plugin, the server asks to switch to it. */
    dialogue->login.method =
        method_of(database_string(body)) == METHOD_CACHING_SHA2 ? METHOD_CACHING_SHA2 : METHOD_NATIVE;
    if (dialogue->check->tls && (abilities & CLIENT_SSL) == 0)
        dialogue->login.obstacle = "the server does not offer TLS";
    log_in(dialogue, dialogue->check->tls && dialogue->login.obstacle == NULL);
}

static void take_switch(struct protocol_state *dialogue, struct hf_reader *body)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf proof = {0};

    dialogue->login.method = (uint8_t)method_of(database_string(body));
    if (!body->failed && body->left >= MYSQL_SALT)
        memcpy(dialogue->login.salt, body->at, MYSQL_SALT);
    put_proof(dialogue, &proof);
    put_packet(dialogue, &dialogue->out, hf_buf_text(&proof), proof.length);
}

/* caching_sha2_password wants the password itself for the first login after the server has started. */
static void take_more(struct protocol_state *dialogue, struct hf_reader *body)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};
    const char *password = password_of(dialogue);

    if (dialogue->step == STEP_KEY) {
        if (!mysql_password_encrypted(&answer, password, dialogue->login.salt, body->at, body->left))
            dialogue->login.obstacle = "the password cannot be encrypted with the server's public key";
        dialogue->step = STEP_VERDICT;
    } else if (dialogue->login.method == METHOD_CACHING_SHA2) {
        if (hf_get_u8(body) != SHA2_FULL_LOGIN)
            return;
        dialogue->step = dialogue->check->tls ? STEP_VERDICT : STEP_KEY;
        if (dialogue->check->tls)
            put_string(&answer, password);
        else
            hf_put_u8(&answer, SHA2_ASK_KEY);
    } else { /* the second round of MariaDB's parsec; other plugins read this as an empty password */
        put_zeros(&answer, PARSEC_PROOF);
    }
    put_packet(dialogue, &dialogue->out, hf_buf_text(&answer), answer.length);
}

static void take_success(struct protocol_state *dialogue)
{
    static const char query[] = "\003SELECT @@global.read_only"; /* COM_QUERY */

    if (dialogue->login.obstacle == NULL && dialogue->check->role != ROLE_ANY) {
        put_command(dialogue, query, strlen(query));
        dialogue->step = STEP_COLUMNS;
        dialogue->awaits = "no answer to the query";
        return;
    }
    quit(dialogue);
    if (dialogue->login.obstacle != NULL)
        protocol_bad(dialogue, "%s", dialogue->login.obstacle);
    else
        protocol_good(dialogue);
}

/* --- answers --- */

/* Errors that are about the account, and do not mean that the server is unwell. */
static bool is_refused_login(uint32_t code)
{
    static const uint32_t codes[] = {1045 /* access denied */, 1251 /* unsupported plugin */,
                                     1524 /* plugin not loaded */, 1698 /* access denied, no password */,
                                     3159 /* TLS is required */};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(codes); i++)
        if (codes[i] == code)
            return true;
    return false;
}

static void take_error(struct protocol_state *dialogue, struct hf_reader *body)
{
    uint32_t code = get_number(body, 2);
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("error %u: ", code);

    if (body->left > strlen("#28000") && *body->at == '#')
        database_part(body, strlen("#28000"));
    if (dialogue->step >= STEP_COLUMNS)
        quit(dialogue);
    if (dialogue->login.obstacle != NULL)
        protocol_bad(dialogue, "%s", dialogue->login.obstacle);
    else if (!database_needs_login(dialogue) && is_refused_login(code))
        protocol_good(dialogue);
    else
        database_refused(dialogue, prefix, body->at, body->left);
}

/* The result is the columns, an end marker, the row, and another end marker.  A row begins with the length of
 * its value, which is a number, or OFF, ON and others since MariaDB 12. */
static void take_result(struct protocol_state *dialogue, uint8_t first, const struct hf_reader *body)
{
    if (first == PACKET_SWITCH && dialogue->step == STEP_COLUMNS) {
        dialogue->step = STEP_ROWS;
    } else if (first == PACKET_SWITCH) {
        quit(dialogue);
        database_judge_role(dialogue);
    } else if (dialogue->step == STEP_ROWS && first > 0 && first == body->left) {
        bool writable = (first == 1 && *body->at == '0') || (first == 3 && memcmp(body->at, "OFF", 3) == 0);

        dialogue->login.role = writable ? ROLE_PRIMARY : ROLE_REPLICA;
    }
}

static void take_packet(struct protocol_state *dialogue, struct hf_reader *body)
{
    uint8_t first = hf_get_u8(body);
    bool logs_in = dialogue->step != STEP_GREETING;

    if (first == PACKET_ERROR)
        take_error(dialogue, body);
    else if (dialogue->step >= STEP_COLUMNS)
        take_result(dialogue, first, body);
    else if (!logs_in && first == PROTOCOL_VERSION)
        take_greeting(dialogue, body);
    else if (logs_in && first == PACKET_OK)
        take_success(dialogue);
    else if (dialogue->step == STEP_LOGIN && first == PACKET_SWITCH)
        take_switch(dialogue, body);
    else if (logs_in && dialogue->step != STEP_VERDICT &&
             (first == PACKET_MORE || dialogue->login.method == METHOD_OTHER))
        take_more(dialogue, body);
    else
        not_mysql(dialogue);
}

static bool next_packet(struct protocol_state *dialogue, struct hf_reader *unused)
{
    uint32_t length = get_number(unused, 3);
    uint8_t sequence = hf_get_u8(unused);
    struct hf_reader body;

    if (!unused->failed && (length == 0 || length > PACKET_MOST))
        not_mysql(dialogue);
    body = database_part(unused, length);
    if (body.failed || dialogue->judged)
        return false;
    dialogue->login.sequence = (uint8_t)(sequence + 1);
    take_packet(dialogue, &body);
    return true;
}

static void mysql_begin(struct protocol_state *dialogue)
{
    dialogue->awaits = "no greeting";
}

static void mysql_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    database_take(dialogue, bytes, length, next_packet);
}

const struct protocol mysql_protocol = {mysql_begin, mysql_take, NULL};
