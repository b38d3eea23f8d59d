/* copykeys.c - see copykeys.h. */
#include "daemon/holdfastd/copykeys.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/durable.h"
#include "lib/hex.h"
#include "lib/log.h"
#include "lib/random.h"

enum { KEY_BYTES = 32, FILE_MAX = 4096 };

static char *make_key(void)
{
    unsigned char bytes[KEY_BYTES];
    struct hf_buf text = {0};

    hf_random(bytes, sizeof(bytes));
    hex_append(&text, bytes, sizeof(bytes));
    hf_buf_putc(&text, '\n');
    return hf_buf_take(&text);
}

void copykeys_keep(const char *folder, const char *text)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/copy.keys", folder);
    int error = hf_replace_file(path, text, strlen(text), 0600, -1);

    if (error != 0)
        hf_error_log("cannot write %s: %s", path, strerror(error));
}

char *copykeys_load(const char *folder)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/copy.keys", folder);
    char text[FILE_MAX] = "", *made;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t got = fd < 0 ? 0 : read(fd, text, sizeof(text) - 1);

    if (fd >= 0)
        close(fd);
    if (got > 0)
        return hf_strdup(text);
    made = make_key();
    copykeys_keep(folder, made);
    return made;
}
