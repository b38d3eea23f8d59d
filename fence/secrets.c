/* secrets.c - see secrets.h. */
#include "fence/secrets.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "fence/device.h"
#include "lib/secret.h"
#include "lib/text.h"

/* The agent runner is a unit of its own, and finds holdfastd's credentials here. */
#define DAEMON_CREDENTIALS "/run/credentials/holdfastd.service"

enum { SECRET_MAX = 4096 };

static void wipe(struct hf_buf *buf)
{
    if (buf->data != NULL)
        explicit_bzero(buf->data, buf->length);
    hf_buf_free(buf);
}

static char *credential_path(const char *name)
{
    const char *own = getenv("CREDENTIALS_DIRECTORY");
    HF_CLEANUP(hf_freep) char *path = own != NULL ? hf_asprintf("%s/%s", own, name) : NULL;

    if (path != NULL && access(path, F_OK) == 0)
        return HF_STEAL(path);
    return hf_asprintf(DAEMON_CREDENTIALS "/%s", name);
}

static struct hf_error *read_file(const char *path, struct hf_buf *content)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK); /* a FIFO must not stop the daemon */
    struct hf_error *error;
    struct stat file;

    if (fd < 0)
        return hf_error_new(HF_FAILED, "%s: %s", path, strerror(errno));
    if (fstat(fd, &file) == 0 && S_ISREG(file.st_mode))
        error = hf_text_read(fd, SECRET_MAX, path, content);
    else
        error = hf_error_new(HF_REFUSED, "%s: expected a regular file", path);
    close(fd);
    return error;
}

static struct hf_error *read_secret(const char *reference, struct hf_buf *secret)
{
    const char *name = fence_reference_name(reference);
    HF_CLEANUP(hf_freep) char *path = NULL;
    struct hf_error *error;

    if (*name == '\0' || strchr(name, '/') != NULL)
        return hf_error_new(HF_REFUSED, "'%s': expected the name of a secret, without '/'", name);
    path = reference[1] == '/' ? hf_strdup(reference + 1) : credential_path(name);
    error = read_file(path, secret);
    if (error != NULL)
        return error;
    while (secret->length > 0 && secret->data[secret->length - 1] == '\n')
        secret->data[--secret->length] = '\0';
    if (secret->length == 0)
        return hf_error_new(HF_REFUSED, "%s is empty", path);
    if (strcspn(secret->data, "\n") != secret->length) /* the agent would take the rest for parameters */
        return hf_error_new(HF_REFUSED, "%s: expected one line of text", path);
    return NULL;
}

static struct hf_error *add_parameter(struct fence_input_text *text, const char *name, const char *value)
{
    HF_CLEANUP(wipe) struct hf_buf secret = {0};
    bool refers = fence_reference_name(value) != NULL;

    if (refers) {
        struct hf_error *error = read_secret(value, &secret);

        if (error != NULL)
            return hf_error_wrap(error, "cannot read the %s", name);
        value = hf_buf_text(&secret);
    }
    hf_buf_printf(&text->lines, "%s=%s\n", name, value);
    if (refers || hf_secret_name(name)) {
        size_t length;

        value += strspn(value, " \t\""); /* agents strip these */
        for (length = strlen(value); length > 0 && strchr(" \t\"", value[length - 1]) != NULL;)
            length--;
        hf_buf_add(&text->secrets, value, length);
        hf_buf_putc(&text->secrets, '\0');
    }
    return NULL;
}

struct hf_error *fence_secrets_resolve(const char *input, struct fence_input_text *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(input);
    struct hf_error *error = NULL;

    for (char *rest = copy; rest != NULL && error == NULL;) {
        char *value = strsep(&rest, "\n");
        const char *name = strsep(&value, "=");

        if (value != NULL)
            error = add_parameter(text, name, value);
    }
    return error;
}

/* hf_secret_erase() ignores short secrets, such as a PDU's "apc".  Erase those where they form a whole
 * word. */
static void erase(char *text, const char *secret)
{
    size_t length = strlen(secret);

    if (length == 0)
        return;
    hf_secret_erase(text, secret);
    for (char *at = strstr(text, secret); at != NULL; at = strstr(at + length, secret))
        if ((at == text || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[length]))
            memset(at, '*', length);
}

/* fence-agents log "2026-01-31 04:00:00,123 ERROR: cause". */
static const char *without_stamp(const char *line)
{
    static const char level[] = "ERROR: ";
    const char *rest = line + strspn(line, "0123456789-:, ");

    return strncmp(rest, level, strlen(level)) == 0 ? rest + strlen(level) : line;
}

const char *fence_secrets_reason(const struct fence_input_text *text, struct hf_buf *errors)
{
    const char *reason = "";

    if (errors->data == NULL)
        return reason;
    for (size_t at = 0; at < text->secrets.length; at += strlen(text->secrets.data + at) + 1)
        erase(errors->data, text->secrets.data + at);
    hf_secret_erase_parameter(errors->data, "input", text->lines.data);
    for (char *rest = errors->data; rest != NULL;) {
        char *line = strsep(&rest, "\r\n");

        for (size_t length = strlen(line); length > 0 && isblank((unsigned char)line[length - 1]);)
            line[--length] = '\0';
        if (*line != '\0' && strstr(line, "'-h' for usage") == NULL) /* fence-agents add that to a cause */
            reason = without_stamp(line);
    }
    return reason;
}

void fence_secrets_clear(struct fence_input_text *text)
{
    wipe(&text->lines);
    wipe(&text->secrets);
}
