/* token.c - see token.h. */
#include "setup/token.h"

#include <ctype.h>
#include <string.h>
#include <sys/random.h>

#include "lib/buf.h"
#include "lib/ini.h"

enum { GROUP = 5, MODULUS = 31 };

static const char letters[] = "0123456789abcdefghjkmnpqrstvwxyz"; /* Crockford's base 32 */

const char *setup_role_name(enum setup_role role)
{
    return role == SETUP_ARBITER ? "arbiter" : "node";
}

struct hf_error *token_check_role(enum setup_role issued, const char *used)
{
    if (strcmp(used, setup_role_name(issued)) == 0)
        return NULL;
    return hf_error_new(
        HF_REFUSED, "the token is for %s\nhint: use the token that 'holdfast setup' printed for this machine",
        issued == SETUP_NODE ? "a node, not for an arbiter" : "an arbiter, not for a node");
}

/* Returns the check character, which detects nearly all single wrong characters and swapped pairs. */
static char sum_of(const char *secret)
{
    unsigned sum = 0;

    for (unsigned i = 0; i < TOKEN_SECRET - 1; i++)
        sum += (i + 1) * (unsigned)(strchr(letters, secret[i]) - letters);
    return letters[sum % MODULUS];
}

void token_secret_new(char secret[TOKEN_SECRET + 1])
{
    unsigned char random[TOKEN_SECRET];

    if (getentropy(random, sizeof(random)) != 0)
        abort(); /* a secret that can be guessed is worse than none */
    for (size_t i = 0; i < sizeof(random); i++)
        secret[i] = letters[random[i] % (sizeof(letters) - 1)];
    secret[TOKEN_SECRET - 1] = sum_of(secret);
    secret[TOKEN_SECRET] = '\0';
}

char *token_write(const struct setup_token *token)
{
    struct hf_buf text = {0};

    hf_buf_printf(&text, "%s@%s", setup_role_name(token->role), token->addresses);
    if (token->port != SETUP_PORT)
        hf_buf_printf(&text, "+%u", token->port);
    for (int i = 0; i < TOKEN_SECRET; i++)
        hf_buf_printf(&text, "%s%c", i == 0 ? "/" : i % GROUP == 0 ? "-" : "", token->secret[i]);
    return hf_buf_take(&text);
}

static struct hf_error *read_secret(const char *text, char secret[TOKEN_SECRET + 1])
{
    int count = 0;

    for (; *text != '\0'; text++) {
        char letter = *text == 'o' ? '0' : *text == 'i' || *text == 'l' ? '1' : *text;

        if (letter == '-')
            continue;
        if (strchr(letters, letter) == NULL)
            return hf_error_new(HF_USAGE, "the token has the invalid character '%c' after the slash", *text);
        if (count < TOKEN_SECRET)
            secret[count] = letter;
        count++;
    }
    if (count != TOKEN_SECRET)
        return hf_error_new(HF_USAGE, "the token has %d characters after the slash, expected %d", count,
                            TOKEN_SECRET);
    secret[count] = '\0';
    if (secret[TOKEN_SECRET - 1] != sum_of(secret))
        return hf_error_new(HF_USAGE, "the token is mistyped\n"
                                      "hint: compare it with the output of 'holdfast setup'");
    return NULL;
}

/* Returns the text in lower case, without whitespace. */
static char *plain(const char *text)
{
    struct hf_buf word = {0};

    for (; *text != '\0'; text++)
        if (!isspace((unsigned char)*text))
            hf_buf_putc(&word, (char)tolower((unsigned char)*text));
    return hf_buf_take(&word);
}

struct hf_error *token_read(const char *text, struct setup_token *token)
{
    HF_CLEANUP(hf_freep) char *word = plain(text);
    char *at = strchr(word, '@'), *slash = strrchr(word, '/'), *plus;
    struct hf_error *error;

    *token = (struct setup_token){.port = SETUP_PORT};
    if (at == NULL || slash == NULL || slash < at + 2)
        return hf_error_new(HF_USAGE,
                            "'%s' is not a token\n"
                            "hint: use the whole word that 'holdfast setup' printed, such as "
                            "node@192.0.2.1/7kqm3-xw9p2-fd8hn-t4yzc",
                            text);
    *at = *slash = '\0';
    if (strcmp(word, setup_role_name(SETUP_ARBITER)) == 0)
        token->role = SETUP_ARBITER;
    else if (strcmp(word, setup_role_name(SETUP_NODE)) != 0)
        return hf_error_new(HF_USAGE, "the token begins with '%s', expected node or arbiter", word);
    plus = strchr(at + 1, '+');
    if (plus == at + 1)
        return hf_error_new(HF_USAGE, "the token has no address");
    if (plus != NULL) {
        *plus = '\0';
        if (!hf_ini_number(plus + 1, false, 1, 65535, &token->port))
            return hf_error_new(HF_USAGE, "the token has the invalid port '%s'", plus + 1);
    }
    error = read_secret(slash + 1, token->secret);
    if (error == NULL)
        token->addresses = hf_strdup(at + 1);
    return error;
}

void token_free(struct setup_token *token)
{
    hf_freep(&token->addresses);
    explicit_bzero(token->secret, sizeof(token->secret));
}

void token_key(const char *secret, struct lock_key *key)
{
    lock_key_of("holdfast join", secret, key);
}
