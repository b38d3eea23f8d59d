/* fuzz_facts.c - the facts of two nodes, through the debouncer and the finders, and HAProxy's statistics.
 *
 * Links: daemon/holdfastd/observe/backend_facts.c libstatus.a libfence.a libsched.a libcib.a libschema.a
 * Links: libguardproto.a libholdfast.a */
#include <stdlib.h>
#include <string.h>

#include "daemon/holdfastd/observe/backend_facts.h"
#include "lib/utf8.h"
#include "proto/facts/debounce.h"
#include "status/report.h"
#include "tests/unit/observed_cluster.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(backend_facts_clear) struct backend_facts backends = {0};
    HF_CLEANUP(haproxy_health_clear) struct haproxy_health health = {0};
    HF_CLEANUP(debounce_clear) struct debounce debounce = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf published = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    const struct status_fresh_facts fresh = {"a", text};

    hf_xml_init();
    haproxy_health_update(&health, &(struct haproxy_clients){0}, text, 0);
    backend_facts_add_haproxy(&backends, "proxy", &(struct haproxy_clients){0}, &health, text);
    debounce_set(&debounce, text, 0);
    debounce_set(&debounce, text + strlen(text) / 2, 1);
    debounce_write(&debounce, DEBOUNCE_MS, &published);
    /* The CIB would refuse the whole update. */
    if (!hf_utf8_is_valid(hf_buf_text(&published), HF_CHARS_XML))
        abort();
    cib = observed_cluster(hf_buf_text(&backends.counts), hf_buf_text(&published));
    if (cib == NULL ||
        status_report_build(&(struct status_input){.cib = cib, .now = 1, .fresh = &fresh, .fresh_count = 1},
                            &report) != NULL)
        abort();
    return 0;
}
