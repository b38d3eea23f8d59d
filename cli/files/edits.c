/* edits.c - see edits.h. */
#include "cli/files/edits.h"

#include <string.h>

#include "cli/files/store.h"
#include "cli/session/question.h"
#include "lib/print.h"

/* Configuration management makes the same edit on every node. */
static bool has_same_contents(const struct push *push, const struct peer *peer,
                              const struct file_entry *entry)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("offer %s", entry->path), *answer = NULL;
    HF_CLEANUP(manifest_clear) struct manifest offer = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = peer_call(push->session, peer->name, request, &answer);

    if (error == NULL)
        error = manifest_decode(answer, &offer);
    return error == NULL && offer.count == 1 && strcmp(offer.entry[0].digest, entry->digest) == 0;
}

/* Returns the other nodes whose edits the entry would replace, or NULL.  The caller frees the result. */
static char *find_editors(const struct push *push, const char *source, const struct file_entry *entry)
{
    struct hf_buf nodes = {0};

    PEERS_EACH (peer, &push->peers) {
        const char *state = push_includes(push, peer) ? peer_difference(peer, entry->path) : NULL;

        if (state != NULL && strcmp(state, "modified") == 0 && strcmp(peer->name, source) != 0 &&
            !has_same_contents(push, peer, entry))
            hf_buf_printf(&nodes, "%s%s", nodes.length > 0 ? ", " : "", peer->name);
    }
    return nodes.data;
}

static bool is_unchanged(const struct file_entry *old, const struct file_entry *new)
{
    return file_entry_same(old, new) && strcmp(old->sources, new->sources) == 0 &&
           strcmp(old->validate, new->validate) == 0 && strcmp(old->reload, new->reload) == 0;
}

static struct hf_error *confirm(struct session *session, const char *path, const char *nodes)
{
    if (session->interactive || session->force)
        return command_confirm(session, "%s was also edited on %s. Replace that edit?", path, nodes);
    return hf_error_new(HF_REFUSED,
                        "%s was also edited on %s, so nothing was pushed\n"
                        "hint: merge the edits, and run 'holdfast file push %s'",
                        path, nodes, path);
}

static struct hf_error *protect_file(struct push *push, const char *source, const struct file_entry *old,
                                     bool is_named)
{
    const struct file_entry *new = manifest_find(&push->after, old->path, 0);
    HF_CLEANUP(hf_freep)
    char *nodes = new != NULL &&push_changes(push, old->path) ? find_editors(push, source, new) : NULL;
    struct hf_error *error = NULL;

    if (nodes == NULL)
        return NULL;
    if (!is_named && is_unchanged(old, new)) {
        hf_print_message("holdfast: warning: %s was edited only on %s, and is left alone\n"
                         "hint: push it there, or discard the edit with 'holdfast file restore %s'\n",
                         old->path, nodes, old->path);
        manifest_add(&push->after, old);
        return NULL;
    }
    if (!is_named)
        error = confirm(push->session, old->path, nodes);
    if (error == NULL)
        hf_print_message(
            "holdfast: warning: this replaces an edit of %s on %s, where a copy is kept as " FILES_REPLACED
            "%s\n",
            old->path, nodes, old->path);
    return error;
}

struct hf_error *edits_protect(struct push *push, const char *source, const struct manifest *named)
{
    bool had_changes = false, has_changes = false;

    MANIFEST_EACH (entry, &push->after)
        had_changes = had_changes || push_changes(push, entry->path);
    MANIFEST_EACH (old, &push->before) {
        struct hf_error *error = protect_file(push, source != NULL ? source : push->peers.self->name, old,
                                              manifest_find(named, old->path, 0) != NULL);

        if (error != NULL)
            return error;
    }
    MANIFEST_EACH (entry, &push->after)
        has_changes = has_changes || push_changes(push, entry->path);
    if (had_changes && !has_changes && stamp_equal(&push->peers.self->installed, &push->stamp))
        push->changed = false;
    return NULL;
}
