/* lockfiles.c - see lockfiles.h. */
#include "daemon/holdfastd/lockfiles.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netdb.h>
#include <poll.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/hex.h"
#include "proto/lock/command.h"
#include "proto/lock/config.h"
#include "proto/lock/keydir.h"
#include "proto/conf/guard_conf.h"
#include "lib/durable.h"
#include "lib/log.h"

#define KEY_NAME "lock-servers.key" /* beside GUARD_ARRANGED */
#define KEY_FILE HF_STATEDIR "/" KEY_NAME

enum { FILE_LIMIT = 8192, PATIENCE_MS = 1000 };

static bool take_secret(const char *key_file, unsigned char secret[LOCK_KEY_BYTES])
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct lock_keys keys;

    if (key_file == NULL) {
        if (getentropy(secret, LOCK_KEY_BYTES) != 0)
            abort();
        return true;
    }
    error = lock_keys_read(key_file, &keys);
    if (error != NULL)
        hf_error_log("%s", hf_error_text(error));
    memcpy(secret, keys.keys[0].secret, LOCK_KEY_BYTES);
    explicit_bzero(&keys, sizeof(keys));
    return error == NULL;
}

char *lockfiles_make(const char *cluster, const char *key_file, char *const *addresses, unsigned count)
{
    unsigned char secret[LOCK_KEY_BYTES];
    struct hf_buf text = {0};

    if (!take_secret(key_file, secret))
        return NULL;
    hf_buf_printf(&text, "# Made by holdfastd, the same on all nodes.\ncluster %s\nkey ", cluster);
    hex_append(&text, secret, sizeof(secret));
    explicit_bzero(secret, sizeof(secret));
    hf_buf_printf(&text,
                  "\n[guard]\n# Made by holdfastd: these are the cluster's lock servers.\ncluster = "
                  "%s\nkey = %s\n",
                  cluster, KEY_NAME);
    for (unsigned i = 0; i < count; i++)
        hf_buf_printf(&text, "server = %s\n", addresses[i]);
    return hf_buf_take(&text);
}

/* --- files --- */

/* Returns the text's [guard] section, or the end of the text if there is none. */
static const char *configuration_of(const char *text)
{
    const char *at = strstr(text, "[guard]");

    return at == NULL ? text + strlen(text) : at;
}

static void read_into(const char *path, struct hf_buf *text)
{
    char bytes[FILE_LIMIT];
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t got = fd < 0 ? 0 : read(fd, bytes, sizeof(bytes));

    if (got > 0)
        hf_buf_add(text, bytes, (size_t)got);
    if (fd >= 0)
        close(fd);
}

char *lockfiles_load(void)
{
    struct hf_buf text = {0};

    if (access(GUARD_ARRANGED, F_OK) == 0) {
        read_into(KEY_FILE, &text);
        read_into(GUARD_ARRANGED, &text);
    }
    return hf_buf_take(&text);
}

static struct hf_error *write_file(const char *path, const char *text, size_t length, mode_t mode,
                                   gid_t group)
{
    int error = hf_replace_file(path, text, length, mode, group);

    return error == 0 ? NULL : hf_error_errno(error, "cannot write %s", path);
}

struct hf_error *lockfiles_keep(const char *text)
{
    const char *configuration = configuration_of(text);
    struct hf_error *error;

    if (*configuration == '\0')
        return hf_error_new(HF_REFUSED, "cannot parse the lock server settings from another node");
    error = write_file(KEY_FILE, text, (size_t)(configuration - text), 0600, 0);
    return error != NULL ? error : write_file(GUARD_ARRANGED, configuration, strlen(configuration), 0644, 0);
}

void lockfiles_forget(void)
{
    if (unlink(GUARD_ARRANGED) == 0)
        hf_notice(
            "guard.conf now determines VIP ownership; this node no longer uses the automatic lock servers");
    unlink(KEY_FILE);
}

/* --- other machines' lock servers --- */

struct attempt {
    int fd; /* -1: none, or over */
    const char *why;
};

static struct attempt begin(const char *address)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct attempt attempt = {.fd = -1, .why = "no such address"};
    struct addrinfo *found;
    char host[256], port[8];

    if (!arbiter_address_parse(address, host, port) || getaddrinfo(host, port, &hints, &found) != 0)
        return attempt;
    attempt.fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    attempt.why = "no answer";
    if (attempt.fd >= 0 && connect(attempt.fd, found->ai_addr, found->ai_addrlen) != 0 &&
        errno != EINPROGRESS) {
        attempt.why = strerror(errno);
        close(attempt.fd);
        attempt.fd = -1;
    }
    freeaddrinfo(found);
    return attempt;
}

static const char *finish(struct attempt *attempt)
{
    struct pollfd wait = {.fd = attempt->fd, .events = POLLOUT};
    int failed = ETIMEDOUT;
    socklen_t length = sizeof(failed);

    if (attempt->fd < 0)
        return attempt->why;
    if (poll(&wait, 1, PATIENCE_MS) == 1)
        getsockopt(attempt->fd, SOL_SOCKET, SO_ERROR, &failed, &length);
    close(attempt->fd);
    return failed == 0 ? NULL : strerror(failed);
}

char *lockfiles_try(char *const *addresses, unsigned count)
{
    HF_CLEANUP(hf_freep) struct attempt *attempts = hf_calloc(count, sizeof(*attempts));
    struct hf_buf text = {0};

    for (unsigned i = 0; i < count; i++)
        attempts[i] = begin(addresses[i]);
    for (unsigned i = 0; i < count; i++) {
        const char *why = finish(&attempts[i]);

        if (why != NULL)
            hf_buf_printf(&text, "%s%s (%s)", text.length > 0 ? ", " : "", addresses[i], why);
    }
    return text.length == 0 ? NULL : hf_buf_take(&text);
}

/* --- the local lock server --- */

static struct hf_error *claim_key(const struct arbiter_config *config, const char *status_socket,
                                  const char *text, struct lock_keys *keys, struct keydir_entry *entry)
{
    HF_CLEANUP(hf_freep) char *key = hf_strndup(text, (size_t)(configuration_of(text) - text));
    struct hf_error *error = lock_keys_parse(key, KEY_FILE, keys);

    explicit_bzero(key, strlen(key));
    return error != NULL ? error : keydir_claim(config->key_dir, status_socket, keys, entry);
}

bool lockfiles_served(const char *text)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};

    arbiter_config_here(&config);
    hf_error_free(claim_key(&config, NULL, text, &keys, &entry));
    return entry.keys.count > 0;
}

static struct hf_error *introduce(const char *socket, const char *cluster, uint64_t term)
{
    char number[24];

    snprintf(number, sizeof(number), "%" PRIu64, term);
    return term == 0 ? arbiter_new_cluster(socket, cluster) : arbiter_teach(socket, cluster, number);
}

struct hf_error *lockfiles_serve(const char *text, bool is_new, uint64_t term)
{
    HF_CLEANUP(lock_keys_wipe) struct lock_keys keys = {0};
    HF_CLEANUP(keydir_release) struct keydir_entry entry = {0};
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    struct hf_error *error;

    arbiter_config_here(&config);
    /* A record without a key file is this cluster's own, unless clusters may use certificates here. */
    error = claim_key(&config, config.ca != NULL ? config.status_socket : NULL, text, &keys, &entry);
    if (error != NULL)
        return error;
    /* Register the cluster before installing its key, so that no node can connect and find its record
     * missing. */
    error = is_new ? introduce(config.status_socket, lock_keys_identity(&entry.keys), term) : NULL;
    if (hf_error_kind(error) == HF_REFUSED) { /* an existing record is just as good */
        hf_notice("local lock server: %s", hf_error_text(error));
        hf_error_free(HF_STEAL(error));
    }
    if (error == NULL)
        error = keydir_add(&entry, &keys);
    if (error == NULL)
        error = arbiter_reload(config.status_socket);
    return error;
}
