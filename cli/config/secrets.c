/* secrets.c - see secrets.h. */
#include "cli/config/secrets.h"

#include <string.h>

#include "cli/config/agents.h"
#include "daemon/cib/query.h"
#include "lib/secret.h"
#include "lib/xml.h"

struct secrets_agent {
    char *name;    /* class:provider:type */
    char *private; /* the names of its private parameters, each between two newlines */
};

/* --- private agent parameters --- */

static char *private_names(const struct agent_name *name)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *metadata = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = agent_metadata(name, &metadata);
    const xmlNode *root = error != NULL || metadata == NULL ? NULL : xmlDocGetRootElement(metadata);
    struct hf_buf names = {0};

    hf_buf_putc(&names, '\n');
    HF_XML_EACH (parameter, hf_xml_child(root, "parameters"), "parameter") {
        bool is_private = false;

        hf_parse_bool(hf_xml_get(parameter, "private"), &is_private);
        if (is_private)
            hf_buf_printf(&names, "%s\n", hf_xml_get_or(parameter, "name", ""));
    }
    return hf_buf_take(&names);
}

static const char *private_of(struct secrets *secrets, const xmlNode *resource)
{
    const struct agent_name name = {hf_xml_get(resource, "class"), hf_xml_get(resource, "provider"),
                                    hf_xml_get(resource, "type")};
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct secrets_agent *agent;

    if (name.class == NULL || name.type == NULL)
        return "";
    text = agent_text(&name);
    for (size_t i = 0; i < secrets->n_agents; i++)
        if (strcmp(secrets->agents[i].name, text) == 0)
            return secrets->agents[i].private;
    hf_grow(&secrets->agents, &secrets->agents_capacity, secrets->n_agents + 1, sizeof(*secrets->agents));
    agent = &secrets->agents[secrets->n_agents++];
    *agent = (struct secrets_agent){HF_STEAL(text), private_names(&name)};
    return agent->private;
}

/* --- finding --- */

/* Returns the resource that the pair is a parameter of, or its template if it has one. Returns NULL for
 * other pairs. */
static const xmlNode *owner_of(const xmlNode *pair)
{
    const xmlNode *set = pair->parent, *owner = set == NULL ? NULL : set->parent;
    const char *template = owner == NULL ? NULL : hf_xml_get(owner, "template");

    if (owner == NULL || !hf_xml_is(set, "instance_attributes") ||
        (!hf_xml_is(owner, "primitive") && !hf_xml_is(owner, "template")))
        return NULL;
    for (const xmlNode *around = owner->parent; template != NULL && around != NULL; around = around->parent)
        if (hf_xml_is(around, "resources"))
            return hf_xml_child_by_id(around, "template", template);
    return owner;
}

static bool is_secret(struct secrets *secrets, const xmlNode *pair)
{
    const char *name = hf_xml_get_or(pair, "name", "");
    const xmlNode *owner = hf_secret_name(name) ? NULL : owner_of(pair);
    HF_CLEANUP(hf_freep) char *line = hf_asprintf("\n%s\n", name);

    return hf_secret_name(name) || (owner != NULL && strstr(private_of(secrets, owner), line) != NULL);
}

void secrets_find(struct secrets *secrets, const xmlNode *element, const char *text)
{
    const char *value = cib_is_pair(element) ? hf_xml_get(element, "value") : NULL;

    if (value != NULL && *value != '\0' && (text == NULL || strstr(text, value) != NULL) &&
        is_secret(secrets, element)) {
        hf_grow(&secrets->values, &secrets->capacity, secrets->count + 1, sizeof(*secrets->values));
        secrets->values[secrets->count++] = hf_strdup(value);
    }
    if (hf_xml_is(element, "recipient"))
        value = hf_xml_get(element, "value");
    if (value != NULL && hf_secret_occurs(value))
        hf_buf_add(&secrets->carriers, value, strlen(value) + 1);
    HF_XML_EACH_ANY (child, element)
        secrets_find(secrets, child, text);
}

void secrets_erase(const struct secrets *secrets, char *text)
{
    for (size_t i = 0; i < secrets->count; i++)
        hf_secret_erase(text, secrets->values[i]);
    for (size_t at = 0; at < secrets->carriers.length; at += strlen(secrets->carriers.data + at) + 1)
        hf_secret_erase_parameter(text, "value", secrets->carriers.data + at);
}

void secrets_free(struct secrets *secrets)
{
    for (size_t i = 0; i < secrets->count; i++)
        free(secrets->values[i]);
    for (size_t i = 0; i < secrets->n_agents; i++) {
        free(secrets->agents[i].name);
        free(secrets->agents[i].private);
    }
    hf_buf_free(&secrets->carriers);
    free(secrets->values);
    free(secrets->agents);
    *secrets = (struct secrets){.count = 0};
}
