/* receipt.c - see receipt.h. */
#include "setup/receipt.h"

#include <string.h>
#include <unistd.h>

#include "proto/lock/config.h"
#include "setup/files.h"

/* A node's receipts are part of its state, which `holdfast leave' sets aside. */
static char *receipt_path(enum setup_role role)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};

    arbiter_config_here(&config);
    return hf_asprintf("%s/.joined", role == SETUP_NODE ? HF_STATEDIR : config.key_dir);
}

static char *receipt_id(const struct setup_token *token)
{
    struct lock_key key;
    char *id;

    token_key(token->secret, &key);
    id = hf_strdup(key.id);
    explicit_bzero(&key, sizeof(key));
    return id;
}

struct hf_error *receipt_add(const struct setup_token *token, const char *cluster, const char *proof)
{
    HF_CLEANUP(hf_freep)
    char *path = receipt_path(token->role), *id = receipt_id(token), *old = files_read(path);
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("%s%s %s %s\n", old != NULL ? old : "", id, cluster, proof);

    return files_write(path, text, strlen(text), 0600);
}

char *receipt_find(const struct setup_token *token)
{
    HF_CLEANUP(hf_freep) char *path = receipt_path(token->role), *text = files_read(path);

    return receipt_find_in(text, token);
}

char *receipt_find_in(char *text, const struct setup_token *token)
{
    HF_CLEANUP(hf_freep) char *id = receipt_id(token);
    char *rest = text, *line;

    while ((line = strsep(&rest, "\n")) != NULL) {
        const char *used = strsep(&line, " "), *cluster = strsep(&line, " ");

        if (line != NULL && strcmp(used, id) == 0 && access(line, F_OK) == 0)
            return hf_strdup(cluster);
    }
    return NULL;
}
