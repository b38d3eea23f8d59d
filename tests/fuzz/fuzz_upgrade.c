/* fuzz_upgrade.c - libFuzzer target: upgrading any configuration must leave no obsolete syntax in it.
 * `tests/fuzz/all 60 upgrade` builds and runs it. */
#include <stdint.h>
#include <stdlib.h>

#include "daemon/cib/schema-upgrade.h"
#include "lib/xml.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *parsed = hf_xml_parse((const char *)data, size, "fuzz", &document);
    HF_CLEANUP(hf_buf_free) struct hf_buf said = {0};

    if (parsed != NULL)
        return 0;
    cib_schema_upgrade(xmlDocGetRootElement(document), &said);
    if (cib_schema_upgrade(xmlDocGetRootElement(document), &said))
        abort();
    return 0;
}
