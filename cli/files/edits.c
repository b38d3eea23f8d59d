/* edits.c - see edits.h. */
#include "cli/files/edits.h"

#include <string.h>

#include "cli/files/store.h"
#include "cli/session/question.h"
#include "lib/print.h"

enum { NEW_FILES_ASKED_MAX = 32 }; /* each takes a request to every node */

enum peer_copy { COPY_UNKNOWN, COPY_SAME, COPY_DIFFERS };

static enum peer_copy compare_copy(const struct push *push, const struct peer *peer,
                                   const struct file_entry *entry)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("offer %s", entry->path), *answer = NULL;
    HF_CLEANUP(manifest_clear) struct manifest offer = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = peer_call(push->session, peer->name, request, &answer);

    if (error == NULL)
        error = manifest_decode(answer, &offer);
    if (error != NULL || offer.count != 1)
        return COPY_UNKNOWN;
    return strcmp(offer.entry[0].digest, entry->digest) == 0 ? COPY_SAME : COPY_DIFFERS;
}

/* Configuration management makes the same edit on every node.  Nodes report no edits of a file that is not
 * managed yet. */
static bool has_edit(const struct push *push, const struct peer *peer, const struct file_entry *entry)
{
    const char *state = peer_difference(peer, entry->path);

    if (manifest_find(&push->before, entry->path, 0) == NULL)
        return compare_copy(push, peer, entry) == COPY_DIFFERS;
    return state != NULL && strcmp(state, "modified") == 0 && compare_copy(push, peer, entry) != COPY_SAME;
}

/* Returns the other nodes whose edits the entry would replace, or NULL.  The caller frees the result. */
static char *find_editors(const struct push *push, const char *source, const struct file_entry *entry)
{
    struct hf_buf nodes = {0};

    PEERS_EACH (peer, &push->peers)
        if (push_includes(push, peer) && strcmp(peer->name, source) != 0 && has_edit(push, peer, entry))
            hf_buf_printf(&nodes, "%s%s", nodes.length > 0 ? ", " : "", peer->name);
    return nodes.data;
}

static void warn_of_other_copies(const struct push *push, const char *source)
{
    int asked = 0;

    MANIFEST_EACH (entry, &push->after) {
        bool is_new = manifest_find(&push->before, entry->path, 0) == NULL;
        HF_CLEANUP(hf_freep)
        char *nodes = is_new && asked++ < NEW_FILES_ASKED_MAX ? find_editors(push, source, entry) : NULL;

        if (nodes != NULL)
            hf_print_message("holdfast: warning: this replaces a different %s on %s, where a copy is kept "
                             "as " FILES_REPLACED "%s\n",
                             entry->path, nodes, entry->path);
    }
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

    if (source == NULL)
        source = push->peers.self->name;
    warn_of_other_copies(push, source);
    MANIFEST_EACH (entry, &push->after)
        had_changes = had_changes || push_changes(push, entry->path);
    MANIFEST_EACH (old, &push->before) {
        struct hf_error *error = protect_file(push, source, old, manifest_find(named, old->path, 0) != NULL);

        if (error != NULL)
            return error;
    }
    MANIFEST_EACH (entry, &push->after)
        has_changes = has_changes || push_changes(push, entry->path);
    if (had_changes && !has_changes && stamp_equal(&push->peers.self->installed, &push->stamp))
        push->changed = false;
    return NULL;
}
