/* fuzz_gateway.c - libFuzzer target for the arguments of `configure gateway'.  Each line of the input is a
 * command, and spaces separate its words.  Repeating an accepted command must be accepted too. */
#include <netdb.h>
#include <stdint.h>
#include <string.h>

#include "cli/config/gateways.h"
#include "lib/xml.h"

enum { WORDS_MAX = 16 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* No input may reach a name server. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **result)
{
    return EAI_NONAME;
}

/* Returns false if the configuration must be discarded, as after any refused edit. */
static bool run(struct crm_edit *edit, char *line)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf printed = {0};
    struct gateway gateway;
    char *words[WORDS_MAX];
    int count = 0;

    while (line != NULL && count < WORDS_MAX)
        words[count++] = strsep(&line, " ");
    error = gateway_read(&gateway, count, words);
    if (error == NULL)
        error = gateway_edit(edit, &gateway);
    if (error != NULL)
        return false;
    if (gateway_edit(edit, &gateway) != NULL || !gateway_print(edit, gateway.id, &printed))
        __builtin_trap();
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = xmlNewDoc(BAD_CAST "1.0");
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    struct crm_edit edit;

    xmlDocSetRootElement(document, xmlNewNode(NULL, BAD_CAST "configuration"));
    crm_edit_begin(&edit, xmlDocGetRootElement(document));
    edit.force = true;
    for (char *rest = text; rest != NULL && run(&edit, strsep(&rest, "\n"));)
        continue;
    crm_edit_end(&edit);
    return 0;
}
