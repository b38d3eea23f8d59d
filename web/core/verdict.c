/* verdict.c - see verdict.h. */
#include "web/core/verdict.h"

#include <stdlib.h>
#include <string.h>

enum { CHAIN_MOST = 8 };

/* How a verdict or a severity is shown. */
struct look {
    const char *name, *level, *title;
};

static struct look verdict_look(const char *name)
{
    static const struct look looks[] = {
        {"healthy", "ok", "Healthy"}, {"degraded", "warn", "Degraded"}, {"down", "bad", "Down"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(looks); i++)
        if (strcmp(looks[i].name, name) == 0)
            return looks[i];
    return (struct look){NULL, "idle", "Status unknown"};
}

static void verdict_write_members(struct hf_buf *out, const json_t *status)
{
    const json_t *nodes = json_object_get(status, "nodes");
    long long online = 0;

    JS_EACH (node, nodes)
        online += js_flag(node, "online") && !js_flag(node, "unclean");
    html(out, "%lld of %lld nodes online", online, (long long)json_array_size(nodes));
    JS_EACH (arbiter, json_object_get(status, "arbiters")) {
        const json_t *server = js_find(json_object_get(json_object_get(status, "guard"), "servers"),
                                       "address", js_text(arbiter, "address"));

        html(out, " · arbiter %s is %s", js_text(arbiter, "name"),
             js_flag(server, "up") ? "reachable" : "unreachable");
    }
    if (*js_text(status, "dc") != '\0')
        html(out, " · coordinator: %s", js_text(status, "dc"));
}

const char *verdict_write(struct hf_buf *out, const json_t *status)
{
    struct look look = verdict_look(js_text(status, "verdict"));
    const char *cluster = js_text(status, "cluster");

    if (look.name == NULL) {
        html(out, "<section id=verdict class='wide bad'><h1>%s</h1><p>%s</p></section>", look.title,
             js_text(status, "message"));
        return look.title;
    }
    html(out, "<section id=verdict class='wide %s'><h1>%s%s is %s</h1><p>", look.level,
         *cluster != '\0' ? "Cluster " : "The cluster", cluster, look.name);
    verdict_write_members(out, status);
    if (json_array_size(json_object_get(status, "resources")) == 0)
        html(out, " · no resources are configured yet");
    html(out, " · last configuration change: %s</p></section>", js_text(status, "last-change"));
    return look.title;
}

/* --- findings --- */

/* Returns the index of the finding that explains this one, or its own.  "caused-by" is only a code, so among
 * several candidates it takes the one about the same node or subject. */
static size_t verdict_cause(const json_t *findings, size_t index)
{
    const json_t *finding = json_array_get(findings, index);
    const char *code = js_text(finding, "caused-by"), *node = js_text(finding, "node");
    size_t found = index, candidates = 0;

    for (size_t i = 0; *code != '\0' && i < json_array_size(findings); i++) {
        const json_t *other = json_array_get(findings, i);

        if (i == index || !js_is(other, "code", code) || js_is(other, "caused-by", code))
            continue;
        if ((*node != '\0' && js_is(other, "node", node)) ||
            js_is(other, "subject", js_text(finding, "subject")))
            return i;
        found = i;
        candidates++;
    }
    return candidates == 1 ? found : index;
}

/* A finding whose causes form a cycle is its own root. */
static size_t verdict_root(const json_t *findings, size_t index)
{
    size_t at = index;

    for (int step = 0; step < CHAIN_MOST; step++) {
        size_t cause = verdict_cause(findings, at);

        if (cause == at)
            return at;
        at = cause;
    }
    return index;
}

/* The findings are sorted, so the first one with this root has the highest severity. */
static void verdict_write_problem(struct hf_buf *out, const json_t *findings, const size_t *roots,
                                  size_t first)
{
    const json_t *root = json_array_get(findings, roots[first]);
    const char *remedy = js_text(root, "remedy");

    html(out, "<li class=%s><strong>%s</strong>",
         verdict_look(js_text(json_array_get(findings, first), "severity")).level, js_text(root, "message"));
    for (size_t i = first; i < json_array_size(findings); i++) {
        const json_t *finding = json_array_get(findings, i);

        if (roots[i] != roots[first] || finding == root)
            continue;
        html(out, " <p>%s</p>", js_text(finding, *js_text(finding, "effect") != '\0' ? "effect" : "message"));
        /* An outage with details of its own, such as a failed fencing, also has its own remedy. */
        if (js_is(finding, "severity", "down") && *js_text(finding, "effect") == '\0' &&
            *js_text(finding, "remedy") != '\0' && !js_is(finding, "remedy", remedy))
            html(out, " <code>%s</code>", js_text(finding, "remedy"));
    }
    if (*remedy != '\0')
        html(out, " <code>%s</code>", remedy);
    html(out, "</li>");
}

/* Moves and bans do not affect the verdict, but are easily forgotten. */
static void verdict_write_move(struct hf_buf *out, const json_t *move)
{
    html(out, "<li class=idle><strong>%s %s</strong> <span>%s</span>", js_text(move, "resource"),
         js_text(move, "says"), js_text(move, "by"));
    html(out, " <code>holdfast resource clear %s</code></li>", js_text(move, "resource"));
}

void verdict_write_findings(struct hf_buf *out, const json_t *status)
{
    const json_t *findings = json_object_get(status, "findings"), *moves = json_object_get(status, "moves");
    size_t count = json_array_size(findings);
    HF_CLEANUP(hf_freep) size_t *roots = hf_calloc(count + 1, sizeof(*roots));
    HF_CLEANUP(hf_freep) bool *shown = hf_calloc(count + 1, sizeof(*shown));

    for (size_t i = 0; i < count; i++)
        roots[i] = verdict_root(findings, i);
    html(out, "<section id=troubles class=wide%s><h2>%s</h2><ul>",
         count + json_array_size(moves) > 0 ? "" : " hidden",
         js_is(status, "verdict", "healthy") ? "Notes" : "Problems");
    for (size_t i = 0; i < count; i++) {
        if (!shown[roots[i]])
            verdict_write_problem(out, findings, roots, i);
        shown[roots[i]] = true;
    }
    JS_EACH (move, moves)
        verdict_write_move(out, move);
    html(out, "</ul></section>");
}
