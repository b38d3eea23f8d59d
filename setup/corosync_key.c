/* corosync_key.c - see corosync_key.h. */
#include "setup/corosync_key.h"

#include <string.h>

#include "proto/conf/corosync_conf.h"

/* Corosync uses the last value of an option that is repeated. */
static char *corosync_key_option(const char *conf, const char *path)
{
    char *last = NULL, *value;

    for (int i = 0; (value = corosync_conf_get(conf, path, i)) != NULL; i++) {
        free(last);
        last = value;
    }
    return last;
}

/* secauth only supplies the defaults of the cipher and the hash. */
static bool corosync_key_enables(const char *conf, const char *path)
{
    HF_CLEANUP(hf_freep) char *value = corosync_key_option(conf, path);
    HF_CLEANUP(hf_freep) char *secauth = corosync_key_option(conf, "totem.secauth");

    return value != NULL ? strcmp(value, "none") != 0 : secauth != NULL && strcmp(secauth, "on") == 0;
}

bool corosync_key_is_used(const char *conf)
{
    return corosync_key_enables(conf, "totem.crypto_cipher") ||
           corosync_key_enables(conf, "totem.crypto_hash");
}

char *corosync_key_file(const char *conf)
{
    HF_CLEANUP(hf_freep) char *file = corosync_key_option(conf, "totem.keyfile");

    return hf_strdup(file != NULL && *file == '/' ? file : COROSYNC_KEY);
}

struct hf_error *corosync_key_check(const char *conf)
{
    HF_CLEANUP(hf_freep) char *file = corosync_key_option(conf, "totem.keyfile");
    HF_CLEANUP(hf_freep) char *key = corosync_key_option(conf, "totem.key");

    if (file == NULL && key != NULL)
        return hf_error_new(HF_REFUSED, "cannot replace a key that is written in corosync.conf (totem.key)\n"
                                        "hint: run corosync-keygen, copy " COROSYNC_KEY " to all nodes, "
                                        "remove totem.key on all nodes, and run 'corosync-cfgtool -R'");
    if (file != NULL && *file != '/')
        return hf_error_new(HF_REFUSED,
                            "cannot locate corosync's key file %s\n"
                            "hint: set totem.keyfile in corosync.conf to an absolute path",
                            file);
    return NULL;
}
