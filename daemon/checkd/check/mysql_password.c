/* mysql_password.c - see mysql_password.h. */
#include "daemon/checkd/check/mysql_password.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <string.h>

enum { CIPHER_MOST = 1024 /* bytes: a key of 8192 bits */ };

/* hash(password) XOR hash(salt and hash(hash(password))); the plugins differ in the order of the last two. */
static void scramble(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT],
                     const EVP_MD *hash, bool salt_first)
{
    uint8_t once[EVP_MAX_MD_SIZE] = {0}, both[EVP_MAX_MD_SIZE + MYSQL_SALT] = {0},
            mask[EVP_MAX_MD_SIZE] = {0};
    size_t size = (size_t)EVP_MD_size(hash);

    if (*password == '\0')
        return;
    EVP_Digest(password, strlen(password), once, NULL, hash, NULL);
    EVP_Digest(once, size, both + (salt_first ? MYSQL_SALT : 0), NULL, hash, NULL);
    memcpy(both + (salt_first ? 0 : size), salt, MYSQL_SALT);
    EVP_Digest(both, size + MYSQL_SALT, mask, NULL, hash, NULL);
    for (size_t i = 0; i < size; i++)
        hf_buf_putc(out, (char)(once[i] ^ mask[i]));
}

void mysql_password_native(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT])
{
    scramble(out, password, salt, EVP_sha1(), true);
}

void mysql_password_sha2(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT])
{
    scramble(out, password, salt, EVP_sha256(), false);
}

bool mysql_password_encrypted(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT],
                              const void *pem, size_t length)
{
    size_t size = strlen(password) + 1, written = CIPHER_MOST;
    HF_CLEANUP(hf_freep) char *masked = hf_strdup(password);
    BIO *text = BIO_new_mem_buf(pem, (int)length);
    /* The empty passphrase keeps OpenSSL from prompting for one if the text claims to be encrypted. */
    EVP_PKEY *key = text == NULL ? NULL : PEM_read_bio_PUBKEY(text, NULL, NULL, (void *)"");
    EVP_PKEY_CTX *context = key == NULL ? NULL : EVP_PKEY_CTX_new(key, NULL);
    uint8_t cipher[CIPHER_MOST];
    bool done;

    for (size_t i = 0; i < size; i++)
        masked[i] = (char)(masked[i] ^ salt[i % MYSQL_SALT]);
    done = context != NULL && EVP_PKEY_size(key) <= CIPHER_MOST && EVP_PKEY_encrypt_init(context) == 1 &&
           EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_OAEP_PADDING) == 1 &&
           EVP_PKEY_encrypt(context, cipher, &written, (const uint8_t *)masked, size) == 1;
    if (done)
        hf_buf_add(out, cipher, written);
    EVP_PKEY_CTX_free(context);
    EVP_PKEY_free(key);
    BIO_free(text);
    ERR_clear_error();
    return done;
}
