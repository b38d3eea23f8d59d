/* measures.c - see measures.h. */
#include "daemon/node/base/measures.h"

enum { OTHERS_DO_MS = 60000 }; /* by then, another coordinator has measured the recovery */

void measures_free(struct measures *measures)
{
    free(measures->pending);
    *measures = (struct measures){0};
}

void measures_begin(struct measures *measures, uint64_t client, int64_t now)
{
    if (client == 0)
        return;
    hf_grow(&measures->pending, &measures->capacity, measures->n_pending + 1, sizeof(*measures->pending));
    measures->pending[measures->n_pending++] = (struct measures_change){client, now};
}

void measures_end(struct measures *measures, uint64_t client, bool done, int64_t now)
{
    for (size_t i = 0; i < measures->n_pending; i++) {
        if (measures->pending[i].client != client)
            continue;
        if (done)
            hf_histogram_add(&measures->change, now - measures->pending[i].since);
        measures->pending[i] = measures->pending[--measures->n_pending];
        return;
    }
}

void measures_lost(struct measures *measures, int64_t now)
{
    if (measures->lost_at == 0)
        measures->lost_at = now;
}

void measures_settled(struct measures *measures, bool coordinates, bool settled, int64_t now)
{
    if (measures->lost_at == 0 || now <= measures->lost_at)
        return;
    if (coordinates && settled)
        hf_histogram_add(&measures->recovery, now - measures->lost_at);
    else if (coordinates || now - measures->lost_at < OTHERS_DO_MS)
        return;
    measures->lost_at = 0;
}

void measures_write(const struct measures *measures, struct hf_buf *out)
{
    const struct {
        const char *name;
        const struct hf_histogram *histogram;
    } all[] = {{"change", &measures->change},
               {"recovery", &measures->recovery},
               {"lease-margin", &measures->margin}};

    hf_buf_puts(out, "<metrics");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(all); i++) {
        hf_buf_printf(out, " %s=\"", all[i].name);
        hf_histogram_put(all[i].histogram, out);
        hf_buf_putc(out, '"');
    }
    hf_buf_puts(out, "/>");
}
