/* transfer.c - see transfer.h. */
#include "cli/files/transfer.h"

#include <openssl/evp.h>
#include <stdbool.h>

#include "cli/files/store.h"
#include "lib/hex.h"
#include "lib/random.h"
#include "lib/xml.h"
#include "proto/copy/seal.h"

/* In hexadecimal, a chunk must fit into one answer of holdfastd. */
enum { CHUNK_BYTES = 96 * 1024, KEY_BYTES = 32, KEY_DIGITS = 2 * KEY_BYTES };

static void key_free(EVP_PKEY **key)
{
    EVP_PKEY_free(*key);
}

/* Appends the public key to the message. Returns NULL on failure. */
static EVP_PKEY *key_generate(struct hf_buf *message)
{
    uint8_t bytes[KEY_BYTES];
    size_t length = sizeof(bytes);
    HF_CLEANUP(key_free) EVP_PKEY *key = NULL;

    hf_random(bytes, sizeof(bytes));
    key = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, NULL, bytes, sizeof(bytes));
    if (key == NULL || EVP_PKEY_get_raw_public_key(key, bytes, &length) != 1)
        return NULL;
    hex_append(message, bytes, length);
    return HF_STEAL(key);
}

/* The message begins with the other side's public key. */
static bool key_agree(EVP_PKEY *own, const char *message, struct seal_keys *keys)
{
    HF_CLEANUP(key_free) EVP_PKEY *other = NULL;
    uint8_t bytes[KEY_BYTES];
    size_t length = sizeof(bytes);
    EVP_PKEY_CTX *context;
    bool agreed;

    if (own == NULL || strlen(message) < KEY_DIGITS || !hex_get(message, bytes, sizeof(bytes)))
        return false;
    other = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, NULL, bytes, sizeof(bytes));
    context = EVP_PKEY_CTX_new(own, NULL);
    agreed = other != NULL && context != NULL && EVP_PKEY_derive_init(context) == 1 &&
             EVP_PKEY_derive_set_peer(context, other) == 1 && EVP_PKEY_derive(context, bytes, &length) == 1 &&
             EVP_Digest(bytes, length, keys->keys[0], NULL, EVP_sha256(), NULL) == 1;
    EVP_PKEY_CTX_free(context);
    keys->count = 1;
    return agreed;
}

struct hf_error *transfer_serve(char *arguments, struct hf_buf *answer)
{
    const char *digest = strsep(&arguments, " "), *start = strsep(&arguments, " ");
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0}, sealed = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *missing = NULL;
    HF_CLEANUP(key_free) EVP_PKEY *key = NULL;
    struct seal_keys keys = {0};
    int64_t offset = 0;
    size_t left;

    if (arguments == NULL || !hf_parse_int64(start, &offset))
        return hf_error_new(HF_USAGE, "invalid request");
    missing = store_get(FILES_STORE, digest, &bytes);
    if (missing != NULL)
        return NULL;
    if (offset < 0 || (uint64_t)offset > bytes.length)
        return hf_error_new(HF_USAGE, "invalid offset");
    key = key_generate(answer);
    if (!key_agree(key, arguments, &keys))
        return hf_error_new(HF_FAILED, "the key exchange failed");
    left = bytes.length - (size_t)offset;
    seal_close(&keys, 0, hf_buf_text(&bytes) + offset, left < CHUNK_BYTES ? left : CHUNK_BYTES, &sealed);
    hex_append(answer, sealed.data, sealed.length);
    return NULL;
}

/* Appends the next chunk. Returns HF_REFUSED if the node lacks the object. */
static struct hf_error *fetch_chunk(struct session *session, const char *node, const char *digest,
                                    struct hf_buf *bytes)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_freep) char *answer = NULL, *sealed = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(key_free) EVP_PKEY *key = NULL;
    struct seal_keys keys = {0};
    size_t length = 0;
    uint64_t term;

    hf_buf_printf(&request, "get %s %zu ", digest, bytes->length);
    key = key_generate(&request);
    error = peer_call(session, node, request.data, &answer);
    if (error != NULL)
        return hf_error_new(HF_FAILED, "cannot fetch from %s: %s", node, hf_error_text(error));
    if (*answer == '\0')
        return hf_error_new(HF_REFUSED, "%s does not have this version", node);
    if (key_agree(key, answer, &keys))
        sealed = hex_read(answer + KEY_DIGITS, &length);
    if (sealed == NULL || !seal_open(&keys, sealed, length, &term, bytes))
        return hf_error_new(HF_FAILED, "cannot decrypt the data from %s", node);
    return NULL;
}

static struct hf_error *fetch_from(struct session *session, const char *node, const char *digest)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    char actual[HF_SHA256_TEXT];

    /* A short chunk is the last one. */
    for (size_t offset = 0; offset == bytes.length && offset <= FILES_MANIFEST_LIMIT; offset += CHUNK_BYTES) {
        struct hf_error *error = fetch_chunk(session, node, digest, &bytes);

        if (error != NULL)
            return error;
    }
    hf_sha256_text(hf_buf_text(&bytes), bytes.length, actual);
    if (strcmp(actual, digest) != 0)
        return hf_error_new(HF_FAILED, "%s sent damaged data", node);
    return store_put(FILES_STORE, &bytes);
}

struct hf_error *transfer_fetch(struct session *session, struct peers *peers, const char *digest)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *failure = NULL;
    bool all_answered = true;

    if (store_has(FILES_STORE, digest))
        return NULL;
    if (peers->self == NULL)
        failure = peers_read(session, false, peers);
    PEERS_EACH (peer, peers) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

        all_answered = all_answered && peer->answered;
        if (peer->is_self || !peer->answered)
            continue;
        error = fetch_from(session, peer->name, digest);
        if (error == NULL)
            return NULL;
        if (failure == NULL && hf_error_kind(error) != HF_REFUSED)
            failure = HF_STEAL(error);
    }
    if (failure != NULL)
        return hf_error_new(HF_FAILED, "%s", hf_error_text(failure));
    return hf_error_new(all_answered ? HF_REFUSED : HF_FAILED, "no online node has the required version");
}
