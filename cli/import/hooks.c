/* hooks.c - see hooks.h. */
#include "cli/import/hooks.h"

#include <string.h>

#include "proto/guard/hooks_options.h"

enum { PRIORITY_DEFAULT = 100, PRIORITY_MAX = 255, USER_WORD = 2 };

/* An instance or a sync group in one machine's file. */
struct block {
    struct import_item *item; /* NULL: the file has none */
    enum hook_scope scope;
    const char *default_name; /* what `notify' gets unless the hook has name= */
    bool of_peer;
};

/* Parameters for all nodes, for the node whose file it is, and for the others. */
struct placed {
    struct hf_buf *common, own, others;
};

/* keepalived has the same words for an instance and a group. */
static const char *keyword(enum hook_state state)
{
    return hook_parameter(HOOK_INSTANCE, state);
}

static bool has_hooks(const struct import_item *block)
{
    for (enum hook_state state = 0; block != NULL && state < HOOK_STATES; state++)
        for (struct import_item *item = NULL; (item = import_each(block, keyword(state), item)) != NULL;)
            if (*import_item_word(item, 1) != '\0')
                return true;
    return false;
}

static bool lists(const struct import_item *list, const char *name)
{
    for (const struct import_item *item = list->first; item != NULL; item = item->next)
        for (size_t i = 0; i < item->count; i++)
            if (strcmp(item->words[i], name) == 0)
                return true;
    return false;
}

/* The sync group of an instance in its own file, or NULL. */
static struct import_item *group_of(const struct import_item *instance)
{
    for (struct import_item *group = NULL;
         instance != NULL && (group = import_each(instance->parent, "vrrp_sync_group", group)) != NULL;) {
        const struct import_item *list = import_each(group, "group", NULL);

        if (list != NULL && lists(list, import_item_word(instance, 1)))
            return group;
    }
    return NULL;
}

bool import_works_without_address(const struct import_item *instance)
{
    const struct import_item *routes = import_each(instance, "virtual_routes", NULL),
                             *rules = import_each(instance, "virtual_rules", NULL);

    if (import_each(instance, "interface", NULL) == NULL ||
        import_each(instance, "virtual_router_id", NULL) == NULL)
        return false;
    return has_hooks(instance) || (routes != NULL && routes->first != NULL) ||
           (rules != NULL && rules->first != NULL) || has_hooks(group_of(instance));
}

/* --- one hook --- */

/* Unlike other words, a hook that is given twice keeps its first command. */
static struct import_item *find_hook(struct import *import, const struct block *block, enum hook_state state)
{
    struct import_item *first = block->item == NULL ? NULL : import_each(block->item, keyword(state), NULL);

    for (struct import_item *item = first;
         item != NULL && (item = import_each(block->item, keyword(state), item)) != NULL;) {
        import_is(import, item, IMPORT_IGNORED, "keepalived runs only the first %s, in line %d",
                  keyword(state), first->line);
        import_look(import, item, "%s", item->note);
    }
    return first;
}

static const char *user_of(struct import *import, const struct block *block, const struct import_item *item)
{
    const struct import_item *named = NULL;

    if (!block->of_peer || item->count > USER_WORD)
        return import_script_user(import, item, USER_WORD);
    for (struct import_item *global = NULL;
         (global = import_each(import->peer, "global_defs", global)) != NULL;)
        for (struct import_item *each = NULL; (each = import_each(global, "script_user", each)) != NULL;)
            named = each->count > 1 ? each : named;
    if (named != NULL)
        return import_script_user(import, named, 1);
    return import_has_account(import, "keepalived_script") ? "keepalived_script" : "root";
}

static long priority_of(struct import *import, const struct block *block)
{
    const struct import_item *item = import_find(import, block->item, "priority");
    long priority = item == NULL ? 0 : strtol(import_item_word(item, 1), NULL, 10);

    return priority < 1 || priority > PRIORITY_MAX ? PRIORITY_DEFAULT : priority;
}

/* The options that give `notify' the arguments that keepalived gave it. */
static void put_arguments(struct import *import, const struct block *block, const struct import_item *item,
                          struct hf_buf *value)
{
    const char *name = import_item_word(block->item, 1);
    long priority = block->scope == HOOK_GROUP ? PRIORITY_DEFAULT : priority_of(import, block);

    if (*name != '\0' && strcmp(name, block->default_name) != 0)
        hf_buf_printf(value, "name=%s ", import_quoted(import, import_one_line(import->arena, name)));
    if (priority == PRIORITY_DEFAULT)
        return;
    hf_buf_printf(value, "priority=%ld ", priority);
    if (import->peer == NULL)
        import_look(import, item,
                    "its last argument is the priority %ld on every node; hint: to keep the other machine's "
                    "priority, name its file with --peer",
                    priority);
}

/* The parameter's value; "" if the block has no such hook, or if the hook cannot be kept. */
static const char *value_of(struct import *import, const struct block *block, enum hook_state state)
{
    struct import_item *item = find_hook(import, block, state);
    const char *line = import_script_line(import, item), *user;
    HF_CLEANUP(hf_buf_free) struct hf_buf value = {0}, accepted = {0};

    if (*line == '\0') {
        import_is(import, item, IMPORT_IGNORED, "it has no command");
        return "";
    }
    user = import_one_line(import->arena, user_of(import, block, item));
    if (item->count > USER_WORD && !import_has_account(import, item->words[USER_WORD]))
        import_look(
            import, item,
            "keepalived treats '%s' as a user, not as an argument, and /etc/passwd has no such user: the "
            "command runs only where that user exists. To pass arguments, quote the whole command",
            item->words[USER_WORD]);
    if (strcmp(user, "root") != 0)
        hf_buf_printf(&value, "user=%s ", import_quoted(import, user));
    if (state == HOOK_NONE)
        put_arguments(import, block, item, &value);
    hf_buf_puts(&value, line);
    import_vip_add(import, item, NULL, hook_parameter(block->scope, state), &accepted, hf_buf_text(&value));
    return hf_arena_strdup(import->arena, hf_buf_text(&accepted));
}

/* --- all hooks of a VIP --- */

/* other: NULL if the other machine's file is not known, or lacks the instance. */
static void place_hooks(struct import *import, const struct block *own, const struct block *other,
                        struct placed *placed)
{
    static const enum hook_state order[] = {HOOK_MASTER, HOOK_BACKUP, HOOK_FAULT, HOOK_STOP, HOOK_NONE};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(order); i++) {
        const char *name = hook_parameter(own->scope, order[i]), *here = value_of(import, own, order[i]);
        const char *there = other == NULL ? here : value_of(import, other, order[i]);

        if (strcmp(here, there) == 0) {
            import_pair(placed->common, name, here);
            continue;
        }
        import_pair(&placed->own, name, here);
        import_pair(&placed->others, name, there);
    }
}

static void put_for_nodes(struct import *import, const char *operation, const struct hf_buf *pairs,
                          struct hf_buf *parameters)
{
    if (pairs->length > 0)
        hf_buf_printf(parameters, " \\\n    params rule #uname %s %s%s", operation, import->input->node,
                      hf_buf_text(pairs));
}

static bool has_addresses(const struct import_item *instance)
{
    const struct import_item *list = import_each(instance, "virtual_ipaddress", NULL);

    return list != NULL && list->first != NULL;
}

void import_hooks(struct import *import, const struct import_hooked *vip, struct hf_buf *parameters)
{
    const char *id = vip->instance->id;
    const struct block instances[] = {{vip->instance, HOOK_INSTANCE, id, false},
                                      {vip->twin, HOOK_INSTANCE, id, true}},
                       groups[] = {{vip->group, HOOK_GROUP, "", false},
                                   {group_of(vip->twin), HOOK_GROUP, "", true}};
    struct placed placed = {.common = parameters};

    place_hooks(import, &instances[0], vip->twin != NULL ? &instances[1] : NULL, &placed);
    /* A member without an address is valid only with hooks; the group runs each of them once anyway. */
    if (vip->first || !has_addresses(vip->instance))
        place_hooks(import, &groups[0], vip->twin != NULL ? &groups[1] : NULL, &placed);
    put_for_nodes(import, "eq", &placed.own, parameters);
    put_for_nodes(import, "ne", &placed.others, parameters);
    hf_buf_free(&placed.own);
    hf_buf_free(&placed.others);
}
