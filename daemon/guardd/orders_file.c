/* orders_file.c - see orders_file.h. */
#include "daemon/guardd/orders_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/file.h"
#include "lib/hex.h"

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
        int digit = hex_digit(text[i]);

        if (digit < 0)
            continue;
        boot[digits / 2] = (uint8_t)(boot[digits / 2] << 4 | digit);
        digits++;
    }
    return digits == 2 * ORDERS_BOOT_BYTES ? NULL
                                           : hf_error_new(HF_FAILED, "cannot read the boot ID from %s", path);
}

struct hf_error *orders_save(const char *path, const struct hf_buf *bytes)
{
    char *beside HF_CLEANUP(hf_freep) = hf_asprintf("%s.new", path);
    int fd = open(beside, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    if (fd < 0)
        return hf_error_errno(errno, "cannot write the guard's orders to %s", beside);

    int number = hf_write_all(fd, bytes->data, bytes->length);

    close(fd);
    if (number == 0 && rename(beside, path) == 0)
        return NULL;
    number = number == 0 ? errno : number;
    unlink(beside);
    return hf_error_errno(number, "cannot write the guard's orders to %s", path);
}

struct hf_error *orders_load(const char *path, const uint8_t boot[ORDERS_BOOT_BYTES], struct orders *orders)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    int number = hf_read_file(path, ORDERS_FILE_MAX, &bytes);

    *orders = (struct orders){0};
    if (number == ENOENT)
        return NULL;
    if (number != 0 && number != EFBIG) /* the decoder reports a file that is too long */
        return hf_error_errno(number, "cannot read the guard's orders from %s", path);
    return hf_error_wrap(orders_decode(bytes.data, bytes.length, boot, orders), "%s", path);
}
