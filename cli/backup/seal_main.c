/* seal_main.c - holdfast-seal, which encrypts and decrypts files for `holdfast backup` and `restore`.
 *
 *   holdfast-seal close|open FROM TO    the passphrase is the first line of standard input
 *
 * This is a separate program so that the CLI need not load libcrypto. scrypt derives the key from the
 * passphrase. The file consists of the line "holdfast-backup 1", 16 bytes of salt and a sealed part
 * (proto/copy/seal.h). */
#include <errno.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/file.h"
#include "proto/copy/seal.h"

#define HEAD "holdfast-backup 1\n"

enum {
    SALT = 16,
    PASSPHRASE_MAX = 1024,
    FILE_MAX = 256 * 1024 * 1024,
    SCRYPT_N = 1 << 15,
    SCRYPT_R = 8,
    SCRYPT_MEMORY = 64 * 1024 * 1024,
};

static struct hf_error *read_input(const char *path, struct hf_buf *bytes)
{
    int number = hf_read_file(path, FILE_MAX, bytes);

    if (number == EFBIG)
        return hf_error_new(HF_REFUSED, "%s is larger than %d MB", path, FILE_MAX / (1024 * 1024));
    return number == 0 ? NULL : hf_error_errno(number, "cannot open %s", path);
}

/* Creates the file with mode 0600, and syncs it before reporting success. */
static struct hf_error *write_file(const char *path, const struct hf_buf *bytes)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    struct hf_error *error = NULL;
    int number;

    if (fd < 0)
        return hf_error_errno(errno, "cannot open %s", path);
    number = hf_write_all(fd, bytes->data, bytes->length);
    if (number != 0)
        error = hf_error_errno(number, "cannot write %s", path);
    if (error == NULL && fsync(fd) != 0 && errno != EINVAL)
        error = hf_error_errno(errno, "cannot write %s to disk", path);
    close(fd);
    return error;
}

static struct hf_error *make_key(const uint8_t *salt, struct seal_keys *keys)
{
    char passphrase[PASSPHRASE_MAX] = "";

    if (fgets(passphrase, sizeof(passphrase), stdin) == NULL ||
        passphrase[strcspn(passphrase, "\r\n")] == '\0')
        passphrase[0] = '\0';
    passphrase[strcspn(passphrase, "\r\n")] = '\0';
    if (passphrase[0] == '\0')
        return hf_error_new(HF_USAGE, "the passphrase is empty");
    keys->count = 1;
    if (EVP_PBE_scrypt(passphrase, strlen(passphrase), salt, SALT, SCRYPT_N, SCRYPT_R, 1, SCRYPT_MEMORY,
                       keys->keys[0], SEAL_KEY_BYTES) != 1)
        return hf_error_new(HF_FAILED, "cannot derive a key from the passphrase");
    return NULL;
}

static struct hf_error *close_file(const struct hf_buf *from, struct hf_buf *to)
{
    struct seal_keys keys = {0};
    uint8_t salt[SALT];
    struct hf_error *error;

    if (RAND_bytes(salt, sizeof(salt)) != 1)
        return hf_error_new(HF_FAILED, "cannot generate random numbers");
    error = make_key(salt, &keys);
    if (error != NULL)
        return error;
    hf_buf_puts(to, HEAD);
    hf_buf_add(to, salt, sizeof(salt));
    seal_close(&keys, 0, from->data, from->length, to);
    return NULL;
}

static struct hf_error *open_file(const char *path, const struct hf_buf *from, struct hf_buf *to)
{
    const size_t head = strlen(HEAD);
    struct seal_keys keys = {0};
    struct hf_error *error;
    uint64_t term;

    if (from->length < head + SALT || memcmp(from->data, HEAD, head) != 0)
        return hf_error_new(HF_REFUSED, "%s is not a Holdfast backup", path);
    error = make_key((const uint8_t *)from->data + head, &keys);
    if (error == NULL && !seal_open(&keys, from->data + head + SALT, from->length - head - SALT, &term, to))
        error = hf_error_new(HF_REFUSED, "cannot decrypt %s: the passphrase is wrong, or the file is damaged",
                             path);
    return error;
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf from = {0}, to = {0};
    struct hf_error *error;
    int code;

    if (argc != 4 || (strcmp(argv[1], "close") != 0 && strcmp(argv[1], "open") != 0)) {
        fputs("Usage: holdfast-seal close|open FROM TO\n", stderr);
        return HF_USAGE;
    }
    error = read_input(argv[2], &from);
    if (error == NULL)
        error = strcmp(argv[1], "close") == 0 ? close_file(&from, &to) : open_file(argv[2], &from, &to);
    if (error == NULL)
        error = write_file(argv[3], &to);
    if (error != NULL)
        fprintf(stderr, "%s\n", hf_error_text(error));
    code = (int)hf_error_kind(error);
    hf_error_free(error);
    return code;
}
