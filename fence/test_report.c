/* test_report.c - see test.h: what the answers mean for each node. */
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "fence/test-private.h"
#include "lib/secret.h"
#include "lib/xml.h"
#include "proto/phrases.h"

/* The report on one node, while it is made. */
struct finding {
    const struct fence_test *test;
    size_t target;
    xmlNode *element;
    bool by_device; /* a device other than the watchdog works */
    struct hf_buf problems;
};

static void set_bool(xmlNode *element, const char *name, bool value)
{
    hf_xml_set(element, name, value ? "true" : "false");
}

/* --- one device --- */

/* Another node that pcmk_host_map puts on the same port, or NULL. */
static const char *port_sharer(const struct finding *finding, const struct fence_device *device)
{
    const struct fence_test *test = finding->test;
    const char *port = fence_device_port(device, test->nodes[finding->target].name);

    for (size_t i = 0; i < test->n_nodes; i++)
        if (i != finding->target && fence_device_lists(device, test->nodes[i].name) &&
            strcmp(fence_device_port(device, test->nodes[i].name), port) == 0)
            return test->nodes[i].name;
    return NULL;
}

/* A management board ignores the target node, so only the configuration shows that two nodes share one. */
static const char *board_problem(const struct finding *finding, const struct fence_device *device)
{
    const struct fence_test *test = finding->test;

    for (size_t i = 0; i < test->config->n_devices; i++) {
        const struct fence_device *other = test->devices[i].device;

        if (!fence_device_same_board(device, other))
            continue;
        for (size_t k = 0; k < test->n_nodes; k++)
            if (k != finding->target && fence_config_tries(test->config, other, test->nodes[k].name))
                return other == device
                           ? hf_arena_printf(test->arena,
                                             "it controls a single machine but is also used for %s",
                                             test->nodes[k].name)
                           : hf_arena_printf(test->arena,
                                             "it controls the same machine as %s, which is used for "
                                             "%s",
                                             other->id, test->nodes[k].name);
    }
    return NULL;
}

/* The port passed to the agent.  A fixed port parameter overrides pcmk_host_map. */
static const char *port_told(const struct fence_device *device, const char *node)
{
    const char *fixed = fence_device_fixed_port(device, fence_device_target_parameter(device));

    return fixed != NULL ? fixed : fence_device_port(device, node);
}

/* Why a device that is reached would not fence the node; NULL if it would. */
static const char *port_problem(const struct finding *finding, const struct tested_device *tested)
{
    const struct fence_device *device = tested->device;
    const struct fence_test_node *node = &finding->test->nodes[finding->target];
    const struct answer *answer = &tested->nodes[finding->target].port;
    const char *port = port_told(device, node->name), *sharer = port_sharer(finding, device);
    struct hf_arena *arena = finding->test->arena;

    if (!device->abilities.actions[fence_device_effective(device, FENCE_REBOOT)])
        return "its agent has neither reboot nor off";
    if (fence_test_unlisted(finding->test, tested, finding->target))
        return tested->list.kind == ANSWER_BAD
                   ? hf_arena_printf(arena, "list: %s", tested->list.words)
                   : hf_arena_printf(arena, "its list has no port %s (pcmk_host_map names ports)", port);
    if (answer->kind == ANSWER_BAD)
        return hf_arena_printf(arena, "port %s: %s", port, answer->words);
    if (answer->kind == ANSWER_OFF && node->running)
        return hf_arena_printf(arena, "it reports that port %s is off, but %s is running", port, node->name);
    if (sharer != NULL)
        return hf_arena_printf(arena, "pcmk_host_map also assigns port %s to %s", port, sharer);
    return board_problem(finding, device);
}

static const char *reference_hint(const struct fence_device *device)
{
    for (size_t i = 0; i < device->n_pairs; i++)
        if (hf_secret_name(device->pairs[i].name) && strncmp(device->pairs[i].value, "@/", 2) == 0 &&
            fence_reference_name(device->pairs[i].value) == NULL)
            return " (secrets are read only from " FENCE_SECRETS_DIRECTORY ")";
    return "";
}

/* Adds a <from> for each member that tried.  Returns the failed members with the first error message, or
 * NULL. */
static const char *report_members(const struct finding *finding, const struct tested_device *tested,
                                  xmlNode *element)
{
    const struct fence_test *test = finding->test;
    HF_CLEANUP(hf_buf_free) struct hf_buf failed = {0};
    const char *words = NULL;

    for (size_t i = 0; i < test->n_members; i++) {
        const struct answer *obstacle = fence_test_obstacle(&tested->nodes[i]),
                            *login = &tested->nodes[i].login;
        xmlNode *from;

        if ((i == finding->target && test->n_members > 1) || (obstacle == NULL && login->kind == ANSWER_NONE))
            continue;
        from = hf_xml_add(element, "from");
        hf_xml_set(from, "node", test->nodes[i].name);
        hf_xml_setf(from, "ms", "%" PRId64, login->ms);
        if (obstacle == NULL)
            continue;
        hf_xml_set(from, "problem", obstacle->words);
        hf_buf_printf(&failed, " %s", test->nodes[i].name);
        if (words == NULL)
            words = obstacle->words;
    }
    if (words == NULL)
        return NULL;
    return hf_arena_printf(test->arena, "from%s: %s%s", hf_buf_text(&failed), words,
                           reference_hint(tested->device));
}

/* level 0: there is no topology for the node. */
static xmlNode *add_device(const struct finding *finding, const char *id, int level)
{
    xmlNode *element = hf_xml_add(finding->element, "device");

    hf_xml_set(element, "id", id);
    hf_xml_setf(element, "level", "%d", level);
    return element;
}

/* A device may work and have a problem: one member of several cannot use it.  Returns works. */
static bool conclude(struct finding *finding, xmlNode *element, bool works, const char *problem)
{
    set_bool(element, "works", works);
    hf_xml_set(element, "problem", problem);
    if (problem != NULL)
        hf_buf_printf(&finding->problems, "%s%s: %s", finding->problems.length > 0 ? "; " : "",
                      hf_xml_get_or(element, "id", ""), problem);
    return works;
}

static bool report_device(struct finding *finding, const struct tested_device *tested, int level)
{
    const struct answer *port = &tested->nodes[finding->target].port;
    xmlNode *element = add_device(finding, tested->device->id, level);
    const char *unreached, *problem;
    size_t member;

    if (!tested->nodes[finding->target].target)
        return conclude(finding, element, false, "the node is not in its pcmk_host_list or pcmk_host_map");
    hf_xml_set(element, "port", port_told(tested->device, finding->test->nodes[finding->target].name));
    unreached = report_members(finding, tested, element);
    if (!fence_test_executor(finding->test, tested, finding->target, &member))
        return conclude(finding, element, false, unreached);
    hf_xml_setf(element, "ms", "%" PRId64, port->ms);
    if (port->kind == ANSWER_GOOD || port->kind == ANSWER_OFF)
        hf_xml_set(element, "power", port->kind == ANSWER_GOOD ? "on" : "off");
    problem = port_problem(finding, tested);
    finding->by_device = finding->by_device || problem == NULL;
    return conclude(finding, element, problem == NULL, problem != NULL ? problem : unreached);
}

static bool report_watchdog(struct finding *finding, int level)
{
    bool has_one = finding->test->nodes[finding->target].watchdog;

    return conclude(finding, add_device(finding, FENCE_WATCHDOG, level), has_one,
                    has_one ? NULL : "the node has none in guard.conf");
}

/* --- one node --- */

static bool report_named(struct finding *finding, const char *id, int level)
{
    const struct fence_test *test = finding->test;

    if (test->only_device != NULL && strcmp(test->only_device->id, id) != 0)
        return false;
    if (strcmp(id, FENCE_WATCHDOG) == 0 && test->config->watchdog_timeout_ms > 0)
        return report_watchdog(finding, level);
    for (size_t i = 0; i < test->config->n_devices; i++)
        if (strcmp(test->devices[i].device->id, id) == 0)
            return report_device(finding, &test->devices[i], level);
    return conclude(finding, add_device(finding, id, level), false,
                    "there is no such fence device, or it is disabled");
}

/* Whether all devices of some level work. */
static bool report_levels(struct finding *finding, const struct fence_level *const *levels)
{
    bool any = false;

    while (*levels != NULL) {
        bool all = (*levels)->n_devices > 0;

        for (int index = (*levels)->index; *levels != NULL && (*levels)->index == index; levels++)
            for (size_t i = 0; i < (*levels)->n_devices; i++)
                all = report_named(finding, (*levels)->devices[i], index) && all;
        any = any || all;
    }
    return any;
}

/* Whether a device without a configured host list reports that it does not control the node.  That is not an
 * error. */
static bool disowns(const struct finding *finding, const struct tested_device *tested)
{
    if (fence_test_check(tested) == FENCE_CHECK_STATUS)
        return tested->nodes[finding->target].port.kind == ANSWER_BAD;
    return tested->list.kind == ANSWER_GOOD && fence_test_unlisted(finding->test, tested, finding->target);
}

static bool disowns_all(const struct fence_test *test, const struct tested_device *tested)
{
    for (struct finding each = {.test = test}; each.target < test->n_nodes; each.target++)
        if (tested->nodes[each.target].target && !disowns(&each, tested))
            return false;
    return true;
}

/* Without topology: whether any device works. */
static bool report_each(struct finding *finding)
{
    const struct fence_test *test = finding->test;
    const struct tested_device *end = test->devices + test->config->n_devices;
    bool any = false;

    for (const struct tested_device *tested = test->devices; tested < end; tested++)
        if (tested->nodes[finding->target].target && !disowns(finding, tested))
            any = report_device(finding, tested, 0) || any;
    if (test->config->watchdog_timeout_ms > 0)
        any = report_named(finding, FENCE_WATCHDOG, 0) || any;
    /* If no device works, the devices that disown the node may explain why. */
    for (const struct tested_device *tested = test->devices; tested < end && !any; tested++)
        if (tested->nodes[finding->target].target && disowns(finding, tested) &&
            (test->only_device == NULL || disowns_all(test, tested)))
            report_device(finding, tested, 0);
    return any;
}

/* Returns true if the node has no problem. */
static bool report_node(const struct fence_test *test, size_t target, xmlNode *report)
{
    const char *name = test->nodes[target].name;
    struct finding finding = {.test = test, .target = target, .element = hf_xml_add(report, "node")};
    HF_CLEANUP(hf_freep) const struct fence_level **levels = fence_config_levels(test->config, name);
    bool fenceable = *levels != NULL ? report_levels(&finding, levels) : report_each(&finding);
    HF_CLEANUP(hf_freep) char *problems = hf_buf_take(&finding.problems);

    hf_xml_set(finding.element, "name", name);
    if (test->only_device != NULL) { /* one device does not decide about a node */
        if (finding.element->children == NULL)
            hf_xml_remove(finding.element);
        return *problems == '\0';
    }
    set_bool(finding.element, "fenceable", fenceable);
    if (!fenceable)
        hf_xml_setf(finding.element, "trouble", WORDS_UNFENCEABLE "%s",
                    *problems != '\0' ? problems : "no fence device reaches it");
    else if (*problems != '\0')
        hf_xml_setf(finding.element, "trouble", "%s%s",
                    finding.by_device ? "can be fenced, but not by every method: " : WORDS_WATCHDOG_ONLY,
                    problems);
    return fenceable && *problems == '\0';
}

xmlNode *fence_test_report(const struct fence_test *test)
{
    xmlNode *report = xmlNewNode(NULL, (const xmlChar *)"fence-test");
    bool passed = true;

    for (size_t i = 0; i < test->n_nodes; i++)
        if (test->only_node == NULL || test->only_node == &test->nodes[i])
            passed = report_node(test, i, report) && passed;
    if (test->only_device != NULL && report->children == NULL) {
        passed = false;
        hf_xml_setf(hf_xml_add(report, "note"), "text",
                    "%s is not used for any node; hint: check its pcmk_host_list and the fencing topology",
                    test->only_device->id);
    }
    set_bool(report, "passed", passed);
    return report;
}
