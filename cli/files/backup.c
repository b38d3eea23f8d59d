/* backup.c - see backup.h. */
#include "cli/files/backup.h"

#include "cli/files/locks.h"
#include "cli/files/edits.h"
#include "cli/files/output.h"
#include "cli/files/store.h"
#include "lib/print.h"
#include "lib/xml.h"

#define STORE_FORMAT "%s/managed"

static struct hf_error *copy_objects(const struct manifest *manifest, const char *from, const char *to)
{
    MANIFEST_EACH (entry, manifest) {
        HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
        struct hf_error *error = store_get(from, entry->digest, &bytes);

        if (error == NULL)
            error = store_put(to, &bytes);
        if (error != NULL)
            return hf_error_wrap(error, "%s", entry->path);
    }
    return NULL;
}

struct hf_error *files_backup_save(struct session *session, const char *backup)
{
    HF_CLEANUP(hf_freep) char *store = hf_asprintf(STORE_FORMAT, backup);
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_fresh(session, &cib);
    struct stamp wanted = peers_stamp(cib), stamp;
    int lock;

    if (error != NULL || wanted.serial == 0)
        return error;
    lock = file_lock_take("steps", true);
    stamp = store_current(FILES_STORE, &manifest);
    error = copy_objects(&manifest, FILES_STORE, store);
    file_lock_release(&lock);
    if (stamp.serial < wanted.serial)
        hf_print_message("holdfast: warning: the backup has outdated managed files, because this node has "
                         "not caught up\n");
    if (error == NULL)
        error = store_put_manifest(store, &manifest, &stamp);
    return error != NULL ? error : store_set_current(store, &stamp);
}

bool files_backup_has_any(const char *backup)
{
    HF_CLEANUP(hf_freep) char *store = hf_asprintf(STORE_FORMAT, backup);
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};

    store_current(store, &manifest);
    return manifest.count > 0;
}

void files_backup_install(struct session *session, const char *backup)
{
    HF_CLEANUP(hf_freep) char *store = hf_asprintf(STORE_FORMAT, backup);
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};

    store_current(store, &manifest);
    MANIFEST_EACH (entry, &manifest) {
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = store_install(store, entry, &(struct manifest){0});

        if (error != NULL)
            hf_print_message("holdfast: warning: %s\n", hf_error_text(error));
        else
            hf_write_line(session->writer, "Restored %s.", entry->path);
    }
}

struct hf_error *files_backup_push(struct session *session, const char *backup)
{
    HF_CLEANUP(hf_freep) char *store = hf_asprintf(STORE_FORMAT, backup);
    HF_CLEANUP(push_clear) struct push push = push_of(session, session->dry_run);
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    struct hf_error *error;

    store_current(store, &manifest);
    if (manifest.count == 0)
        return NULL;
    error = push_begin(&push);
    if (error == NULL && !push.read_only)
        error = copy_objects(&manifest, store, FILES_STORE);
    if (error != NULL)
        return error;
    MANIFEST_EACH (entry, &manifest)
        push_set(&push, entry);
    error = edits_protect(&push, "", &manifest); /* this node's edits count too */
    if (error == NULL)
        error = push_finish(&push);
    if (error == NULL)
        files_print_result(&push, &manifest);
    if (error == NULL && push.read_only)
        hf_print_message("holdfast: warning: a dry run does not push the backup's managed files, so the "
                         "checks that follow see the present ones\n");
    return error;
}
