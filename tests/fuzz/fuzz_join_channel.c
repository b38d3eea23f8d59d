/* fuzz_join_channel.c - the messages of `holdfast join', and the parsers that both ends apply to their
 * fields. */
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "setup/channel.h"
#include "setup/corosync_key.h"
#include "lib/hex.h"
#include "setup/plan.h"

enum { INPUT_MAX = 32 * 1024 }; /* fits into a socket's buffer */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void read_hello(const struct channel_word *word)
{
    static const struct plan_addresses own = {.list = {{"192.0.2.1", 24}, {"2001:db8::1", 64}}, .count = 2};
    struct plan_joiner joiner = {.name = channel_get(word, "name"), .seen = "192.0.2.2"};
    HF_CLEANUP(hf_freep) char *conf = plan_conf("web", "first", &own), *changed = NULL;
    struct hf_error *error = plan_addresses_read(channel_get(word, "addresses"), &joiner.addresses);

    if (error == NULL && frame_name_ok(joiner.name))
        error = plan_add(conf, &joiner, &own, &changed);
    hf_error_free(error);
}

static void read_plan(const struct channel_word *word)
{
    const char *conf = channel_get(word, "corosync-conf");
    struct lock_keys keys;
    size_t length;

    hf_error_free(lock_keys_parse(channel_get(word, "arbiter-key"), "key", &keys));
    free(hex_read(channel_get(word, "corosync-key"), &length));
    free(corosync_key_file(conf));
    plan_agrees(conf, conf);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct channel_word word;
    struct channel *channel;
    struct hf_error *error;
    int pair[2];

    if (size > INPUT_MAX)
        return 0;
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0 || write(pair[1], data, size) != (ssize_t)size)
        abort();
    close(pair[1]);
    channel = channel_local(pair[0]);
    while ((error = channel_hear(channel, 1, &word)) == NULL) {
        read_hello(&word);
        read_plan(&word);
        channel_clear(&word);
    }
    hf_error_free(error);
    channel_free(channel);
    return 0;
}
