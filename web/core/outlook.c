/* outlook.c - see outlook.h. */
#include "web/core/outlook.h"

#include "lib/buf.h"

static void outlook_add(json_t *lines, const char *level, const char *text)
{
    json_array_append_new(lines, json_pack("{ss ss}", "level", level, "text", text));
}

/* Records by id the nodes on which each primitive serves. Unpromoted instances do not count. */
static void outlook_places(const json_t *resources, json_t *places)
{
    JS_EACH (resource, resources) {
        const char *id = js_text(resource, "id");

        outlook_places(json_object_get(resource, "members"), places);
        if (!js_is(resource, "kind", "primitive"))
            continue;
        if (json_object_get(places, id) == NULL)
            json_object_set_new(places, id, json_array());
        if (!js_is(resource, "role", "Unpromoted"))
            json_array_extend(json_object_get(places, id), json_object_get(resource, "nodes"));
    }
}

/* Lists the names that are in `one' but not in `other'. The caller frees the result. */
static char *outlook_only(const json_t *one, const json_t *other)
{
    struct hf_buf names = {0};

    JS_EACH (node, one)
        if (json_is_string(node) && !js_has(other, json_string_value(node)))
            hf_buf_printf(&names, "%s%s", names.length > 0 ? ", " : "", json_string_value(node));
    return hf_buf_take(&names);
}

static void outlook_tell(json_t *lines, const char *id, const json_t *now, const json_t *then,
                         const char *dead)
{
    HF_CLEANUP(hf_freep)
    char *leaves = outlook_only(now, then), *comes = outlook_only(then, now),
         *stays = outlook_only(then, NULL), *text = NULL;
    bool stuck = js_has(then, dead) && json_array_size(then) == 1;

    if (stuck)
        text = hf_asprintf("%s is not taken over", id);
    else if (*comes != '\0')
        text = hf_asprintf("%s %s %s", id, *leaves != '\0' ? "moves to" : "starts on", comes);
    else if (*leaves != '\0')
        text =
            *stays != '\0' ? hf_asprintf("%s keeps running on %s", id, stays) : hf_asprintf("%s stops", id);
    if (text != NULL)
        outlook_add(lines, stuck || *stays == '\0' ? "bad" : "ok", text);
}

static json_t *outlook_lines(const json_t *status, const json_t *simulated, const char *dead)
{
    const json_t *after = json_object_get(simulated, "after");
    json_auto_t *now = json_object();
    json_auto_t *then = json_object();
    json_t *lines = json_array(), *nodes;
    const char *id;

    if (after == NULL) {
        HF_CLEANUP(hf_freep)
        char *text = hf_asprintf("the simulation failed: %s", js_text(simulated, "message"));

        outlook_add(lines, "bad", text);
        return lines;
    }
    outlook_places(json_object_get(status, "resources"), now);
    outlook_places(json_object_get(after, "resources"), then);
    json_object_foreach (now, id, nodes)
        outlook_tell(lines, id, nodes, json_object_get(then, id), dead);
    if (json_array_size(lines) == 0)
        outlook_add(lines, "ok", "nothing moves");
    return lines;
}

json_t *outlook_compare(const json_t *status, const json_t *simulated)
{
    return outlook_lines(status, simulated, "");
}

/* Whether the voters with this flag would lose their majority if one of them failed. */
static bool outlook_is_tight(const json_t *voters, const char *flag)
{
    size_t there = 0;

    JS_EACH (voter, voters)
        there += js_flag(voter, flag);
    return json_array_size(voters) > 2 && 2 * there <= json_array_size(voters) + 2;
}

json_t *outlook_of_death(const json_t *status, const json_t *simulated, const char *node)
{
    json_t *lines = outlook_lines(status, simulated, node);
    const char *lost = NULL;

    if (outlook_is_tight(json_object_get(status, "nodes"), "online"))
        lost = "quorum is lost: too few nodes are left";
    else if (outlook_is_tight(json_object_get(json_object_get(status, "guard"), "servers"), "up"))
        lost = "everything stops: too few lock servers are left";
    if (lost != NULL) {
        json_array_clear(lines);
        outlook_add(lines, "bad", lost);
    }
    return lines;
}
