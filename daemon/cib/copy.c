/* copy.c - see copy.h. */
#include "daemon/cib/copy.h"

enum { SERIAL = 1 };

void cib_copy_add(struct cib_copy *copy, bool snapshot, const void *bytes, size_t length)
{
    if (snapshot) {
        cib_copy_clear(copy);
        hf_buf_add(&copy->snapshot, bytes, length);
        hf_error_free(cib_log_put_header(&copy->log, SERIAL, bytes, length)); /* reading reports errors */
    } else if (copy->snapshot.length > 0 && length > 0) {
        cib_log_put_batch(&copy->log, SERIAL, copy->log.length, bytes, length);
    }
}

struct hf_error *cib_copy_read(const struct cib_copy *copy, const struct cib_schema *schema,
                               const char *source, struct cib_saved *saved)
{
    struct cib_log_result result;
    struct hf_error *error;

    *saved = (struct cib_saved){0};
    if (copy->snapshot.length == 0)
        return NULL;
    error = cib_log_get_snapshot(schema, copy->snapshot.data, copy->snapshot.length, source, saved);
    if (error != NULL)
        return error;
    result = cib_log_replay(SERIAL, copy->log.data, copy->log.length, source, saved, NULL, NULL);
    if (result.end == CIB_LOG_WHOLE)
        return NULL;
    cib_saved_free(saved);
    return result.why;
}

void cib_copy_clear(struct cib_copy *copy)
{
    hf_buf_free(&copy->snapshot);
    hf_buf_free(&copy->log);
}
