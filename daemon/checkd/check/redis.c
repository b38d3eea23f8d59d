/* redis.c - the protocol of Redis checks: AUTH if there is an account, PING, and INFO if the role matters. */
#include <string.h>

#include "daemon/checkd/check/database.h"
#include "lib/ini.h"

enum step { STEP_AUTH, STEP_PING, STEP_INFO };

enum { INFO_MOST = 60 * 1024 };

/* Arguments carry their length, so a password may contain anything. */
static void put_command(struct protocol_state *dialogue, const char *const *words, size_t count)
{
    hf_buf_printf(&dialogue->out, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++)
        hf_buf_printf(&dialogue->out, "$%zu\r\n%s\r\n", strlen(words[i]), words[i]);
}

static void ping(struct protocol_state *dialogue)
{
    put_command(dialogue, (const char *[]){"PING"}, 1);
    dialogue->step = STEP_PING;
    dialogue->awaits = "no answer to PING";
}

static void redis_begin(struct protocol_state *dialogue)
{
    const char *user = dialogue->check->user, *password = database_password(dialogue);

    dialogue->awaits = "no answer to AUTH";
    if (user != NULL)
        put_command(dialogue, (const char *[]){"AUTH", user, password}, 3);
    else if (*password != '\0')
        put_command(dialogue, (const char *[]){"AUTH", password}, 2);
    else
        ping(dialogue);
}

static bool has_line(const struct hf_reader *info, const char *line)
{
    return memmem(info->at, info->left, line, strlen(line)) != NULL;
}

/* line is "$LENGTH"; false if that many bytes have not come yet. */
static bool take_info(struct protocol_state *dialogue, const char *line, struct hf_reader *unused)
{
    struct hf_reader info;
    uint32_t length;

    if (*line != '$' || !hf_ini_number(line + 1, false, 0, INFO_MOST, &length)) {
        database_refused(dialogue, "unexpected answer to INFO: ", line, strlen(line));
        return false;
    }
    info = database_part(unused, length + strlen("\r\n"));
    if (info.failed)
        return false;
    dialogue->login.role = has_line(&info, "\nrole:master\r")  ? ROLE_PRIMARY
                           : has_line(&info, "\nrole:slave\r") ? ROLE_REPLICA
                                                               : ROLE_ANY;
    database_judge_role(dialogue);
    return true;
}

static void take_status(struct protocol_state *dialogue, const char *line)
{
    if (strcmp(line, dialogue->step == STEP_AUTH ? "+OK" : "+PONG") != 0) {
        database_refused(dialogue, "the answer is not Redis: ", line, strlen(line));
    } else if (dialogue->step == STEP_AUTH) {
        ping(dialogue);
    } else if (dialogue->check->role == ROLE_ANY) {
        protocol_good(dialogue);
    } else {
        put_command(dialogue, (const char *[]){"INFO", "replication"}, 2);
        dialogue->step = STEP_INFO;
        dialogue->awaits = "no answer to INFO";
    }
}

static bool next_reply(struct protocol_state *dialogue, struct hf_reader *unused)
{
    const uint8_t *end = memmem(unused->at, unused->left, "\r\n", 2);
    HF_CLEANUP(hf_freep) char *line = NULL;

    if (end == NULL)
        return false;
    line = hf_strndup((const char *)unused->at, (size_t)(end - unused->at));
    database_part(unused, (size_t)(end - unused->at) + 2);
    /* The first word of an error is its code. */
    if (strncmp(line, "-NOAUTH ", strlen("-NOAUTH ")) == 0 && !database_needs_login(dialogue))
        protocol_good(dialogue);
    else if (*line == '-')
        database_refused(dialogue, "", line + 1, strlen(line + 1));
    else if (dialogue->step == STEP_INFO)
        return take_info(dialogue, line, unused);
    else
        take_status(dialogue, line);
    return true;
}

static void redis_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    database_take(dialogue, bytes, length, next_reply);
}

const struct protocol redis_protocol = {redis_begin, redis_take, NULL};
