/* protection.c - see protection.h. */
#include "status/render/protection.h"

#include <string.h>
#include <strings.h>

#include "status/render/status.h"
#include "status/render/vips.h"
#include "proto/attributes.h"
#include "fence/test.h"
#include "lib/xml.h"

/* A protection is a set of these. */
enum { BY_GATE = 1, BY_LEASE = 2, BY_DEVICE = 4, BY_WATCHDOG = 8, N_PROTECTIONS = 16 };
static const char *const means[] = {"lease and gate", "lease", "fence device", "watchdog"};

struct machine {
    const char *name;
    const xmlNode *state;
    unsigned stopped_by; /* BY_DEVICE, BY_WATCHDOG */
};

struct survey {
    struct hf_writer *writer;
    const struct status_model *model;
    struct machine *machines; /* one for each of the model's nodes */
    int names;
    struct {
        struct hf_buf text;
        int count;
    } lines[N_PROTECTIONS];
};

/* --- machines --- */

static struct machine *find_machine(const struct survey *survey, const char *name)
{
    for (int i = 0; i < survey->model->n_nodes; i++)
        if (strcmp(survey->model->nodes[i].name, name) == 0)
            return &survey->machines[i];
    return NULL;
}

static unsigned stopped_by(const struct survey *survey, const struct fence_config *config,
                           const struct machine *machine)
{
    unsigned watchdog = hf_xml_get(machine->state, NODE_WATCHDOG) != NULL ? BY_WATCHDOG : 0;

    if (!survey->model->fencing_enabled)
        return strcmp(survey->model->no_quorum_policy, "ignore") != 0 ? watchdog : 0;
    if (config->watchdog_timeout_ms == 0)
        watchdog = 0;
    for (size_t i = 0; i < config->n_devices; i++)
        if (fence_config_tries(config, config->devices[i], machine->name))
            return BY_DEVICE | watchdog;
    return watchdog;
}

static void heed_trouble(void *context, const char *node, const char *text)
{
    struct machine *machine = find_machine(context, node);

    if (machine != NULL && strncmp(text, FENCE_TEST_UNFENCEABLE, strlen(FENCE_TEST_UNFENCEABLE)) == 0)
        machine->stopped_by = 0;
    if (machine != NULL && strncmp(text, FENCE_TEST_WATCHDOG_ONLY, strlen(FENCE_TEST_WATCHDOG_ONLY)) == 0)
        machine->stopped_by &= BY_WATCHDOG;
}

static void survey_machines(struct survey *survey, const xmlDoc *cib)
{
    const xmlNode *root = xmlDocGetRootElement(cib);
    struct fence_config *config = fence_config_read(hf_xml_child(root, "configuration"), NULL, NULL, NULL);

    for (int i = 0; i < survey->model->n_nodes; i++) {
        const struct status_node *node = &survey->model->nodes[i];
        struct machine *machine = &survey->machines[i];

        machine->name = node->host != NULL ? node->host : node->name;
        machine->state = hf_xml_child_by_id(hf_xml_child(root, "status"), "node_state", node->id);
        machine->stopped_by = stopped_by(survey, config, machine);
    }
    fence_config_free(config);
    status_each_trouble(cib, heed_trouble, survey);
}

/* --- resources --- */

static bool requires_is(const struct status_resource *resource, const char *word)
{
    return resource->required != NULL && strcasecmp(resource->required, word) == 0;
}

static unsigned protection_of(const struct status_resource *resource, const struct machine *machine)
{
    if (strcmp(resource->agent, "ocf:holdfast:VIP") == 0) /* a VIP moves without waiting for fencing */
        return vip_status_is_leased(machine->state, resource->id) ? BY_GATE : 0;
    if (requires_is(resource, "quorum") || requires_is(resource, "nothing"))
        return 0;
    return machine->stopped_by | (requires_is(resource, "lease") ? BY_LEASE : 0);
}

static char *words_of(unsigned protection)
{
    struct hf_buf words = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(means); i++)
        if ((protection >> i & 1) != 0)
            hf_buf_printf(&words, "%s%s", words.length > 0 ? ", " : "", means[i]);
    if (protection == 0)
        hf_buf_puts(&words, "none");
    return hf_buf_take(&words);
}

static void write_instance(struct survey *survey, const struct status_resource *resource, const char *node,
                           unsigned protection)
{
    hf_write_object(survey->writer, NULL);
    hf_write_string(survey->writer, "resource", NULL, resource->id);
    hf_write_string(survey->writer, "node", NULL, node);
    hf_write_list(survey->writer, "by");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(means); i++)
        if ((protection >> i & 1) != 0)
            hf_write_string(survey->writer, NULL, NULL, means[i]);
    hf_write_end(survey->writer);
    hf_write_end(survey->writer);
    if (survey->lines[protection].count++ < survey->names)
        hf_buf_printf(&survey->lines[protection].text, " %s", resource->id);
}

/* everywhere is set inside an anonymous clone, where only a promoted instance is exclusive. */
static void survey_resource(struct survey *survey, const struct status_resource *resource, bool everywhere)
{
    for (int i = 0; i < resource->n_children; i++)
        survey_resource(survey, &resource->children[i],
                        everywhere || (resource->kind == STATUS_CLONE && !resource->unique));
    if (resource->agent == NULL || strncmp(resource->agent, "stonith:", strlen("stonith:")) == 0 ||
        (everywhere && resource->role != STATUS_PROMOTED))
        return;
    for (int i = 0; i < resource->n_nodes; i++) {
        const struct machine *machine = find_machine(survey, resource->nodes[i]);

        if (machine != NULL)
            write_instance(survey, resource, resource->nodes[i], protection_of(resource, machine));
    }
}

/* --- the text --- */

static void put_unfenceable(const struct survey *survey, struct hf_buf *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf nodes = {0};

    for (int i = 0; i < survey->model->n_nodes; i++)
        if (survey->model->nodes[i].type == STATUS_NODE_CLUSTER && survey->machines[i].stopped_by == 0)
            hf_buf_printf(&nodes, " %s", survey->machines[i].name);
    if (nodes.length > 0)
        hf_buf_printf(text, "\n  * Cannot be fenced: [%s ]", hf_buf_text(&nodes));
}

static void write_text(const struct survey *survey)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (unsigned i = 0; i < N_PROTECTIONS; i++) {
        HF_CLEANUP(hf_freep) char *words = words_of(i);
        int count = survey->lines[i].count;

        if (count > 0)
            hf_buf_printf(&text, "\n  * %s: [%s ]", words, hf_buf_text(&survey->lines[i].text));
        if (count > survey->names)
            hf_buf_printf(&text, " and %d more (holdfast status protection)", count - survey->names);
    }
    if (survey->model->fencing_enabled && survey->model->n_resources > 0)
        put_unfenceable(survey, &text);
    if (text.length == 0)
        return;
    hf_write_line(survey->writer, "\nProtection:");
    hf_write_lines(survey->writer, text.data + strlen("\n"));
}

void protection_write(struct hf_writer *writer, const xmlDoc *cib, const struct status_model *model,
                      enum protection_names names)
{
    HF_CLEANUP(hf_freep) struct machine *machines = hf_calloc((size_t)model->n_nodes + 1, sizeof(*machines));
    struct survey survey = {.writer = writer, .model = model, .machines = machines, .names = (int)names};

    survey_machines(&survey, cib);
    hf_write_list(writer, "protection");
    for (int i = 0; i < model->n_resources; i++)
        survey_resource(&survey, &model->resources[i], false);
    hf_write_end(writer);
    if (names != PROTECTION_NO_TEXT)
        write_text(&survey);
    for (size_t i = 0; i < N_PROTECTIONS; i++)
        hf_buf_free(&survey.lines[i].text);
}
