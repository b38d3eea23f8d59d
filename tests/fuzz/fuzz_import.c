/* fuzz_import.c - libFuzzer target for the import.  Unless the input is refused for its size, every word must
 * be accounted for and the result must be valid crm statements. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "cli/crm/parse.h"
#include "cli/import/kind.h"
#include "lib/xml.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Every included file contains the fuzzer's input again, which exercises recursive includes. */
static char **match(void *context, const char *pattern)
{
    char **found = hf_calloc(2, sizeof(*found));

    found[0] = strlen(pattern) % 2 == 0 ? hf_strdup(pattern) : NULL;
    return found;
}

static struct hf_error *read_file(void *context, const char *path, size_t limit, struct hf_buf *text)
{
    if (strlen(context) > limit)
        return hf_error_new(HF_REFUSED, "%s is too large", path);
    hf_buf_puts(text, context);
    return NULL;
}

static const char *variable(void *context, const char *name)
{
    return *name == 'x' ? NULL : "$A value";
}

/* The result must account for every word and parse as crm statements. */
static void check(struct hf_error *error, struct import *import)
{
    struct crm_statements statements;

    if (error != NULL) {
        if (hf_error_kind(error) != HF_REFUSED || import != NULL)
            abort();
        hf_error_free(error);
        return;
    }
    for (const struct import_item *item = import_items(import); (item = import_item_next(item)) != NULL;)
        if (item->fate == IMPORT_OPEN || item->note == NULL)
            abort();
    if (crm_parse(import_statements(import), strlen(import_statements(import)), &statements) != NULL)
        abort();
    crm_statements_free(&statements);
    import_free(import);
}

/* Detection and the renaming of nodes have no result that could be checked, but must not crash. */
static void check_detection(const struct import_input *input)
{
    struct import_input mapped = *input;
    struct import *import;
    enum import_kind kind;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = import_kind_of(&input->own, &kind);

    if (error != NULL || (kind != IMPORT_CIB && kind != IMPORT_COMMANDS))
        return;
    mapped.node_map = "n1=n2,n2=x";
    hf_xml_init();
    hf_error_free(kind == IMPORT_CIB ? import_cib(&mapped, &(struct import_policy){0}, &import)
                                     : import_read(kind, &mapped, &import));
    import_free(import);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    const struct import_host host = {
        .context = text, .match = match, .read = read_file, .variable = variable};
    const struct import_input input = {.own = {"a/b.conf", text, "a"},
                                       .peer = {"c.conf", size % 3 == 0 ? text : NULL, "b"},
                                       .node = "n",
                                       .host = &host};
    struct import *import;
    struct hf_error *error = import_keepalived(&input, &import);

    check(error, import);
    error = import_haresources(&input, &import);
    check(error, import);
    error = import_commands(&input, &import);
    check(error, import);
    for (enum import_kind kind = IMPORT_IPVSADM; kind <= IMPORT_UCARP; kind++) {
        error = import_read(kind, &input, &import);
        check(error, import);
    }
    check_detection(&input);
    return 0;
}
