/* orders_file.c - see orders_file.h. */
#include "daemon/guardd/orders_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* "01234567-89ab-..." to 16 bytes. */
struct hf_error *orders_boot(uint8_t boot[ORDERS_BOOT_BYTES])
{
    static const char path[] = "/proc/sys/kernel/random/boot_id";
    char text[64] = "";
    int fd = open(path, O_RDONLY | O_CLOEXEC), digits = 0;
    ssize_t length = fd < 0 ? -1 : read(fd, text, sizeof(text) - 1);

    if (fd >= 0)
        close(fd);
    memset(boot, 0, ORDERS_BOOT_BYTES);
    for (ssize_t i = 0; i < length && digits < 2 * ORDERS_BOOT_BYTES; i++) {
        static const char hex[] = "0123456789abcdef";
        const char *at = text[i] == '\0' ? NULL : strchr(hex, text[i]);

        if (at == NULL)
            continue;
        boot[digits / 2] = (uint8_t)(boot[digits / 2] << 4 | (at - hex));
        digits++;
    }
    return digits == 2 * ORDERS_BOOT_BYTES
               ? NULL
               : hf_error_new(HF_FAILED, "cannot read this boot's id from %s", path);
}

static bool write_all(int fd, const char *bytes, size_t length)
{
    while (length > 0) {
        ssize_t written = write(fd, bytes, length);

        if (written < 0 && errno == EINTR)
            continue;
        if (written <= 0)
            return false;
        bytes += written;
        length -= (size_t)written;
    }
    return true;
}

struct hf_error *orders_save(const char *path, const struct hf_buf *bytes)
{
    char *beside HF_CLEANUP(hf_freep) = hf_asprintf("%s.new", path);
    int fd = open(beside, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    if (fd < 0)
        return hf_error_errno(errno, "cannot write the guard's orders to %s", beside);

    bool written = write_all(fd, bytes->data, bytes->length);
    int number = errno;

    close(fd);
    if (written && rename(beside, path) == 0)
        return NULL;
    number = written ? errno : number;
    unlink(beside);
    return hf_error_errno(number, "cannot write the guard's orders to %s", path);
}

struct hf_error *orders_load(const char *path, const uint8_t boot[ORDERS_BOOT_BYTES], struct orders *orders)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    char part[4096];
    ssize_t length = 0;

    *orders = (struct orders){0};
    if (fd < 0 && errno == ENOENT)
        return NULL;
    if (fd < 0)
        return hf_error_errno(errno, "cannot read the guard's orders from %s", path);
    while (bytes.length <= ORDERS_FILE_MAX && (length = read(fd, part, sizeof(part))) > 0)
        hf_buf_add(&bytes, part, (size_t)length);

    int number = errno;

    close(fd);
    if (length < 0)
        return hf_error_errno(number, "cannot read the guard's orders from %s", path);
    return hf_error_wrap(orders_decode(bytes.data, bytes.length, boot, orders), "%s", path);
}
