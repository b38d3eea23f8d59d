/* tokens.c - see tokens.h. */
#include "setup/tokens.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/clock.h"
#include "setup/files.h"

/* Each token is a line with its secret, role, expiry time, user and the machine that it replaces. */
#define FILE_PATH HF_RUNDIR "/tokens"
#define NOBODY "-"

int64_t tokens_now(void)
{
    return hf_boottime_ms() / 1000;
}

bool token_is_open(const struct given_token *token, int64_t now)
{
    return token->user[0] == '\0' && token->until > now;
}

static struct given_token *add(struct given_tokens *tokens, const char *secret, enum setup_role role,
                               int64_t until)
{
    struct given_token *token;

    if (tokens->count == TOKENS_MAX) /* drop the oldest */
        memmove(tokens->list, tokens->list + 1, --tokens->count * sizeof(tokens->list[0]));
    token = &tokens->list[tokens->count++];
    *token = (struct given_token){.role = role, .until = until};
    snprintf(token->secret, sizeof(token->secret), "%s", secret);
    token_key(token->secret, &token->key);
    return token;
}

static void take_name(char *name, size_t size, const char *word)
{
    if (word != NULL && strcmp(word, NOBODY) != 0)
        snprintf(name, size, "%s", word);
}

static const char *word_of(const char *name)
{
    return *name == '\0' ? NOBODY : name;
}

static void read_line(struct given_tokens *tokens, char *line)
{
    const char *first = strsep(&line, " "), *second = strsep(&line, " "), *until = strsep(&line, " ");
    struct given_token *token;

    if (first == NULL || second == NULL)
        return;
    if (strcmp(first, "port") == 0)
        tokens->port = (uint32_t)strtoul(second, NULL, 10);
    if (until == NULL || strlen(first) != TOKEN_SECRET)
        return;
    token = add(tokens, first, strcmp(second, "arbiter") == 0 ? SETUP_ARBITER : SETUP_NODE,
                strtoll(until, NULL, 10));
    take_name(token->user, sizeof(token->user), strsep(&line, " "));
    take_name(token->replaced, sizeof(token->replaced), strsep(&line, " "));
}

void tokens_load(struct given_tokens *tokens)
{
    HF_CLEANUP(hf_freep) char *text = files_read(FILE_PATH);
    char *rest = text, *line;

    *tokens = (struct given_tokens){.port = SETUP_PORT};
    while (rest != NULL && (line = strsep(&rest, "\n")) != NULL)
        read_line(tokens, line);
}

struct hf_error *tokens_save(const struct given_tokens *tokens)
{
    struct hf_buf text = {0};
    struct hf_error *error;

    hf_buf_printf(&text, "port %" PRIu32 "\n", tokens->port);
    for (size_t i = 0; i < tokens->count; i++)
        hf_buf_printf(&text, "%s %s %" PRId64 " %s %s\n", tokens->list[i].secret,
                      setup_role_name(tokens->list[i].role), tokens->list[i].until,
                      word_of(tokens->list[i].user), word_of(tokens->list[i].replaced));
    error = files_write(FILE_PATH, hf_buf_text(&text), text.length, 0600);
    hf_buf_free(&text);
    return error;
}

struct given_token *tokens_give(struct given_tokens *tokens, enum setup_role role, const char *replaced,
                                int skip)
{
    struct given_token *token;
    char secret[TOKEN_SECRET + 1];
    int64_t now = tokens_now();

    for (size_t i = 0; i < tokens->count; i++)
        if (tokens->list[i].role == role && strcmp(tokens->list[i].replaced, replaced) == 0 &&
            token_is_open(&tokens->list[i], now) && skip-- == 0)
            return &tokens->list[i];
    token_secret_new(secret);
    token = add(tokens, secret, role, now + TOKEN_SECONDS);
    take_name(token->replaced, sizeof(token->replaced), replaced);
    return token;
}

const struct given_token *tokens_find(const struct given_tokens *tokens, const char *key_id)
{
    for (size_t i = 0; i < tokens->count; i++)
        if (strcmp(tokens->list[i].key.id, key_id) == 0)
            return &tokens->list[i];
    return NULL;
}

struct hf_error *tokens_forget_used(enum setup_role role)
{
    struct given_tokens tokens;
    size_t kept = 0;

    tokens_load(&tokens);
    for (size_t i = 0; i < tokens.count; i++)
        if (tokens.list[i].role != role || tokens.list[i].user[0] == '\0')
            tokens.list[kept++] = tokens.list[i];
    tokens.count = kept;
    return tokens_save(&tokens);
}

struct hf_error *tokens_use(const char *key_id, const char *user)
{
    struct given_tokens tokens;

    tokens_load(&tokens);
    for (size_t i = 0; i < tokens.count; i++)
        if (strcmp(tokens.list[i].key.id, key_id) == 0)
            snprintf(tokens.list[i].user, sizeof(tokens.list[i].user), "%s", user);
    return tokens_save(&tokens);
}
