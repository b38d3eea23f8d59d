/* scram.c - see scram.h. */
#include "daemon/checkd/check/scram.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/ini.h"

enum { ITERATIONS_MOST = 100000, SALT_MOST = 192, KEY_TEXT = 45 };

struct challenge {
    const char *nonce;
    uint8_t salt[SALT_MOST];
    int salt_length;
    uint32_t iterations;
};

char *scram_first(const char *user, const char *nonce)
{
    return hf_asprintf("n,,n=%s,r=%s", user, nonce);
}

/* The value of the next attribute, if it has that name; otherwise "". */
static const char *attribute(char **rest, char name)
{
    const char *text = strsep(rest, ",");

    return text != NULL && text[0] == name && text[1] == '=' ? text + 2 : "";
}

/* Cuts up text. */
static bool read_challenge(char *text, struct challenge *challenge)
{
    const char *salt;
    size_t length;

    challenge->nonce = attribute(&text, 'r');
    salt = attribute(&text, 's');
    length = strlen(salt);
    if (length == 0 || length % 4 != 0 || length / 4 * 3 > SALT_MOST)
        return false;
    /* EVP_DecodeBlock() counts the padding as bytes. */
    challenge->salt_length = EVP_DecodeBlock(challenge->salt, (const uint8_t *)salt, (int)length) -
                             (salt[length - 1] == '=') - (salt[length - 2] == '=');
    return challenge->salt_length > 0 &&
           hf_ini_number(attribute(&text, 'i'), false, 1, ITERATIONS_MOST, &challenge->iterations);
}

static void sign(const uint8_t key[SCRAM_KEY], const char *text, uint8_t result[SCRAM_KEY])
{
    HMAC(EVP_sha256(), key, SCRAM_KEY, (const uint8_t *)text, strlen(text), result, NULL);
}

char *scram_final(const char *user, const char *nonce, const char *password, const char *text,
                  uint8_t signature[SCRAM_KEY])
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text), *queue = NULL;
    uint8_t salted[SCRAM_KEY], key[SCRAM_KEY] = {0}, stored[SCRAM_KEY], proof[SCRAM_KEY] = {0};
    char encoded[KEY_TEXT];
    struct challenge challenge;

    if (!read_challenge(copy, &challenge) || strncmp(challenge.nonce, nonce, strlen(nonce)) != 0 ||
        PKCS5_PBKDF2_HMAC(password, (int)strlen(password), challenge.salt, challenge.salt_length,
                          (int)challenge.iterations, EVP_sha256(), SCRAM_KEY, salted) != 1)
        return NULL;
    queue = hf_asprintf("n=%s,r=%s,%s,c=biws,r=%s", user, nonce, text, challenge.nonce);
    sign(salted, "Client Key", key);
    SHA256(key, SCRAM_KEY, stored);
    sign(stored, queue, proof);
    for (size_t i = 0; i < SCRAM_KEY; i++)
        proof[i] ^= key[i];
    sign(salted, "Server Key", key);
    sign(key, queue, signature);
    EVP_EncodeBlock((uint8_t *)encoded, proof, SCRAM_KEY);
    return hf_asprintf("c=biws,r=%s,p=%s", challenge.nonce, encoded);
}

bool scram_verify(const char *message, const uint8_t signature[SCRAM_KEY])
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(message);
    char encoded[KEY_TEXT], *rest = copy;

    EVP_EncodeBlock((uint8_t *)encoded, signature, SCRAM_KEY);
    return strcmp(attribute(&rest, 'v'), encoded) == 0;
}
