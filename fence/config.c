/* config.c - see config.h. */
#include "fence/config.h"

#include <inttypes.h>
#include <regex.h>
#include <string.h>
#include <strings.h>

#include "daemon/cib/query.h"
#include "fence/unusable.h"
#include "lib/xml.h"

enum { DEFAULT_TIMEOUT_MS = 60000, DEPTH_MAX = 16 };

struct reader {
    const xmlNode *configuration;
    struct cib_rules rules;
    struct hf_buf *problems;
    struct fence_config *config;
    cib_unsupported_visitor *visit_unusable; /* may be NULL */
    void *context;
};

static void problem(const struct reader *reader, struct hf_error *error)
{
    if (error != NULL && reader->problems != NULL)
        hf_buf_printf(reader->problems, "%s\n", hf_error_text(error));
    hf_error_free(error);
}

/* --- devices --- */

static bool is_stopped(const struct reader *reader, const xmlNode *primitive, struct cib_values *meta)
{
    const xmlNode *defaults = hf_xml_child(reader->configuration, "rsc_defaults");
    const char *role;

    for (const xmlNode *owner = primitive; !hf_xml_is(owner, "resources"); owner = owner->parent)
        cib_values_add(meta, owner, CIB_META, &reader->rules);
    cib_values_add(meta, defaults, CIB_META, &reader->rules);
    role = cib_values_get(meta, "target-role");
    return role != NULL && strcasecmp(role, "Stopped") == 0;
}

static void report_unusable(const struct reader *reader, const xmlNode *primitive,
                            const struct hf_error *error)
{
    static const struct cib_unsupported feature = {
        .problem = "a fence device with an invalid parameter is not supported",
        .remedy = "correct the device with 'holdfast configure edit', then run 'holdfast fence test'",
        .effect = CIB_RESOURCE_NOT_RUN};
    const char *id = hf_xml_get_or(primitive, "id", "");
    HF_CLEANUP(hf_freep)
    char *message = hf_asprintf("%s; the device cannot fence any node", hf_error_text(error));

    reader->visit_unusable(reader->context, &(struct cib_unsupported_use){&feature, primitive, id, message});
}

static void add_device(struct reader *reader, const xmlNode *primitive)
{
    const xmlNode *template = cib_template(primitive);
    const xmlNode *kind = template != NULL ? template : primitive;
    struct cib_values meta = {0}, parameters = {0};
    struct fence_config *config = reader->config;
    struct fence_device *device = NULL;
    const char *provides;

    if (strcmp(hf_xml_get_or(kind, "class", ""), "stonith") != 0)
        return;
    if (!is_stopped(reader, primitive, &meta)) {
        HF_CLEANUP(hf_freep) struct fence_pair *pairs = NULL;
        struct hf_error *error;

        for (const xmlNode *owner = primitive; !hf_xml_is(owner, "resources"); owner = owner->parent)
            cib_values_add(&parameters, owner, CIB_PARAMETERS, &reader->rules);
        pairs = hf_calloc(parameters.count + 1, sizeof *pairs);
        for (size_t i = 0; i < parameters.count; i++)
            pairs[i] = (struct fence_pair){.name = (char *)parameters.at[i].name,
                                           .value = (char *)parameters.at[i].value};
        error = fence_device_new(hf_xml_get_or(primitive, "id", ""), hf_xml_get_or(kind, "type", ""), pairs,
                                 parameters.count, &device);
        if (error != NULL && reader->visit_unusable != NULL)
            report_unusable(reader, primitive, error);
        problem(reader, error);
    }
    if (device != NULL) {
        provides = cib_values_get(&meta, "provides");
        device->unfencing = provides != NULL && strcasecmp(provides, "unfencing") == 0;
        config->devices = hf_realloc(config->devices, config->n_devices + 1, sizeof(struct fence_device *));
        config->devices[config->n_devices++] = device;
    }
    cib_values_free(&meta);
    cib_values_free(&parameters);
}

static void add_devices(struct reader *reader, const xmlNode *parent, int depth)
{
    if (depth > DEPTH_MAX)
        return;
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            add_device(reader, child);
        else if (hf_xml_is(child, "group") || hf_xml_is(child, "clone") || hf_xml_is(child, "master"))
            add_devices(reader, child, depth + 1);
    }
}

/* --- topology --- */

static void add_level_devices(struct fence_level *level, const char *list)
{
    while (*(list += strspn(list, " ,")) != '\0') {
        size_t length = strcspn(list, " ,");

        level->devices = hf_realloc(level->devices, level->n_devices + 1, sizeof *level->devices);
        level->devices[level->n_devices++] = hf_strndup(list, length);
        list += length;
    }
}

static void add_level(struct reader *reader, const xmlNode *element)
{
    struct fence_config *config = reader->config;
    struct fence_level level = {.id = hf_strdup(hf_xml_get_or(element, "id", ""))};
    int64_t index = 0;
    size_t at;

    hf_parse_int64(hf_xml_get(element, "index"), &index);
    level.target = hf_strdup(hf_xml_get(element, "target"));
    level.pattern = hf_strdup(hf_xml_get(element, "target-pattern"));
    level.attribute = hf_strdup(hf_xml_get(element, "target-attribute"));
    level.value = hf_strdup(hf_xml_get(element, "target-value"));
    add_level_devices(&level, hf_xml_get_or(element, "devices", ""));
    if (index < 1 || index > FENCE_LEVEL_MAX)
        problem(reader, hf_error_new(HF_REFUSED, "fencing-level '%s': index %s: expected 1 to %d", level.id,
                                     hf_xml_get_or(element, "index", "missing"), FENCE_LEVEL_MAX));
    level.index = index < 1 ? 1 : index > FENCE_LEVEL_MAX ? FENCE_LEVEL_MAX : (int)index;
    config->levels = hf_realloc(config->levels, config->n_levels + 1, sizeof *config->levels);
    for (at = config->n_levels; at > 0 && config->levels[at - 1].index > level.index; at--)
        config->levels[at] = config->levels[at - 1];
    config->levels[at] = level;
    config->n_levels++;
    for (size_t i = 0; i < level.n_devices; i++)
        if (fence_config_device(config, level.devices[i]) == NULL &&
            (strcmp(level.devices[i], FENCE_WATCHDOG) != 0 || config->watchdog_timeout_ms == 0))
            problem(reader, hf_error_new(HF_REFUSED, "fencing-level '%s': there is no fence device '%s'",
                                         level.id, level.devices[i]));
}

/* --- nodes and options --- */

static void add_node(struct reader *reader, const xmlNode *element)
{
    struct fence_config *config = reader->config;
    struct cib_values values = {0};
    struct fence_node *node;

    config->nodes = hf_realloc(config->nodes, config->n_nodes + 1, sizeof *config->nodes);
    node = &config->nodes[config->n_nodes++];
    cib_values_add(&values, element, CIB_ATTRIBUTES, &reader->rules);
    *node = (struct fence_node){.name = hf_strdup(hf_xml_get_or(element, "uname", "")),
                                .attributes = hf_calloc(values.count + 1, sizeof *node->attributes),
                                .n_attributes = values.count};
    for (size_t i = 0; i < values.count; i++) {
        node->attributes[i].name = hf_strdup(values.at[i].name);
        node->attributes[i].value = hf_strdup(values.at[i].value);
    }
    cib_values_free(&values);
}

/* As in the scheduler, the current name of an option takes precedence. */
static const char *option(const struct cib_values *values, const char *old_name, const char *name)
{
    const char *value = cib_values_get(values, name);

    return value != NULL ? value : cib_values_get(values, old_name);
}

static void read_time(const struct reader *reader, const char *name, const char *value, int64_t *ms)
{
    if (value != NULL && !fence_parse_time(value, ms))
        problem(reader,
                hf_error_new(HF_REFUSED, "value '%s' of %s: expected a time such as 60s", value, name));
}

static void read_options(struct reader *reader)
{
    const xmlNode *crm_config = hf_xml_child(reader->configuration, "crm_config");
    struct fence_config *config = reader->config;
    struct cib_values values = {0};

    config->enabled = config->concurrent = true;
    config->timeout_ms = DEFAULT_TIMEOUT_MS;
    cib_values_add(&values, crm_config, CIB_PROPERTIES, &reader->rules);
    hf_parse_bool(option(&values, "stonith-enabled", "fencing-enabled"), &config->enabled);
    hf_parse_bool(cib_values_get(&values, "concurrent-fencing"), &config->concurrent);
    read_time(reader, "stonith-timeout", option(&values, "stonith-timeout", "fencing-timeout"),
              &config->timeout_ms);
    read_time(reader, "stonith-watchdog-timeout",
              option(&values, "stonith-watchdog-timeout", "fencing-watchdog-timeout"),
              &config->watchdog_timeout_ms);
    cib_values_free(&values);
}

/* --- the whole --- */

struct fence_config *fence_config_read(const xmlNode *configuration, fence_set_applies *applies,
                                       void *context, struct hf_buf *problems)
{
    struct fence_config *config = hf_calloc(1, sizeof *config);
    struct reader reader = {configuration, {applies, context}, problems, config, NULL, NULL};
    const xmlNode *section;

    read_options(&reader);
    if ((section = hf_xml_child(configuration, "nodes")) != NULL)
        HF_XML_EACH (node, section, "node")
            add_node(&reader, node);
    if ((section = hf_xml_child(configuration, "resources")) != NULL)
        add_devices(&reader, section, 0);
    if ((section = hf_xml_child(configuration, "fencing-topology")) != NULL)
        HF_XML_EACH (level, section, "fencing-level")
            add_level(&reader, level);
    return config;
}

static bool always_applies(void *context, const xmlNode *set)
{
    return true;
}

void fence_each_unusable(const xmlNode *configuration, cib_unsupported_visitor *visit, void *context)
{
    struct fence_config *config = hf_calloc(1, sizeof *config);
    struct reader reader = {configuration, {always_applies, NULL}, NULL, config, visit, context};

    add_devices(&reader, hf_xml_child(configuration, "resources"), 0);
    fence_config_free(config);
}

static void free_level(struct fence_level *level)
{
    for (size_t i = 0; i < level->n_devices; i++)
        free(level->devices[i]);
    free(level->devices);
    free(level->id);
    free(level->target);
    free(level->pattern);
    free(level->attribute);
    free(level->value);
}

static void free_node(struct fence_node *node)
{
    for (size_t i = 0; i < node->n_attributes; i++) {
        free(node->attributes[i].name);
        free(node->attributes[i].value);
    }
    free(node->attributes);
    free(node->name);
}

void fence_config_free(struct fence_config *config)
{
    if (config == NULL)
        return;
    for (size_t i = 0; i < config->n_devices; i++)
        fence_device_free(config->devices[i]);
    for (size_t i = 0; i < config->n_levels; i++)
        free_level(&config->levels[i]);
    for (size_t i = 0; i < config->n_nodes; i++)
        free_node(&config->nodes[i]);
    free(config->devices);
    free(config->levels);
    free(config->nodes);
    free(config);
}

struct fence_device *fence_config_device(const struct fence_config *config, const char *id)
{
    for (size_t i = 0; i < config->n_devices; i++)
        if (strcmp(config->devices[i]->id, id) == 0)
            return config->devices[i];
    return NULL;
}

static bool matches_pattern(const char *pattern, const char *node)
{
    regex_t regex;
    bool matches;

    if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB | REG_ICASE) != 0)
        return false;
    matches = regexec(&regex, node, 0, NULL, 0) == 0;
    regfree(&regex);
    return matches;
}

static bool has_attribute(const struct fence_config *config, const char *name, const char *attribute,
                          const char *value)
{
    for (size_t i = 0; i < config->n_nodes; i++) {
        const struct fence_node *node = &config->nodes[i];

        if (strcasecmp(node->name, name) != 0)
            continue;
        for (size_t j = 0; j < node->n_attributes; j++)
            if (strcmp(node->attributes[j].name, attribute) == 0 && node->attributes[j].value != NULL)
                return strcmp(node->attributes[j].value, value) == 0;
    }
    return false;
}

bool fence_level_matches(const struct fence_config *config, const struct fence_level *level, const char *node)
{
    if (level->target != NULL)
        return strcasecmp(level->target, node) == 0;
    if (level->pattern != NULL)
        return matches_pattern(level->pattern, node);
    return level->attribute != NULL && level->value != NULL &&
           has_attribute(config, node, level->attribute, level->value);
}

/* How closely a level names its targets: by name, by pattern, by attribute.  Kinds are not mixed. */
static int closeness(const struct fence_level *level)
{
    return level->target != NULL ? 3 : level->pattern != NULL ? 2 : 1;
}

const struct fence_level **fence_config_levels(const struct fence_config *config, const char *node)
{
    const struct fence_level **levels = hf_calloc(config->n_levels + 1, sizeof(struct fence_level *));
    size_t count = 0;

    for (int wanted = 3; wanted > 0 && count == 0; wanted--)
        for (size_t i = 0; i < config->n_levels; i++)
            if (closeness(&config->levels[i]) == wanted && fence_level_matches(config, &config->levels[i], node))
                levels[count++] = &config->levels[i];
    return levels;
}

bool fence_config_tries(const struct fence_config *config, const struct fence_device *device, const char *node)
{
    HF_CLEANUP(hf_freep) const struct fence_level **levels = NULL;

    if (fence_device_check(device, false) == FENCE_CHECK_STATIC && !fence_device_lists(device, node))
        return false;
    levels = fence_config_levels(config, node);
    for (size_t i = 0; levels[i] != NULL; i++)
        for (size_t j = 0; j < levels[i]->n_devices; j++)
            if (strcmp(levels[i]->devices[j], device->id) == 0)
                return true;
    return levels[0] == NULL;
}

void fence_config_describe(const struct fence_config *config, struct hf_buf *text)
{
    hf_buf_printf(text, "%d %" PRId64 " %" PRId64 "\n", config->enabled, config->timeout_ms,
                  config->watchdog_timeout_ms);
    for (size_t i = 0; i < config->n_devices; i++) {
        const struct fence_device *device = config->devices[i];

        hf_buf_printf(text, "device %s %s\n", device->id, device->agent);
        for (size_t j = 0; j < device->n_pairs; j++)
            hf_buf_printf(text, " %s=%s\n", device->pairs[j].name, device->pairs[j].value);
    }
    for (size_t i = 0; i < config->n_nodes; i++) {
        HF_CLEANUP(hf_freep) const struct fence_level **levels = fence_config_levels(config, config->nodes[i].name);

        hf_buf_printf(text, "node %s\n", config->nodes[i].name);
        for (size_t j = 0; levels[j] != NULL; j++)
            for (size_t k = 0; k < levels[j]->n_devices; k++)
                hf_buf_printf(text, " %d %s\n", levels[j]->index, levels[j]->devices[k]);
    }
}
