/* hooks.c - see hooks.h. */
#include "cli/import/hooks.h"

#include <string.h>

/* Commands at a change of state: a resource that is where the address is. */
static void write_commands(struct import *import, const char *vip, struct import_item *of, const char *kind,
                           const char *name)
{
    static const char *const words[] = {"notify_master", "notify_backup", "notify_fault", "notify_stop"};
    struct import_item *item[HF_ARRAY_LENGTH(words)], *each = import_find(import, of, "notify");
    const char *start = "", *stop = "", *id;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++) {
        item[i] = import_find(import, of, words[i]);
        if (item[i] != NULL && item[i]->count > 2 && strcmp(item[i]->words[2], "root") != 0)
            import_look(import, item[i],
                        "keepalived takes '%s' for a user, not for an argument; here the command runs as "
                        "root, without it",
                        item[i]->words[2]);
    }
    if (item[0] != NULL)
        start = import_item_word(item[0], 1);
    for (size_t i = 1; i < HF_ARRAY_LENGTH(words) && *stop == '\0'; i++)
        if (item[i] != NULL)
            stop = import_item_word(item[i], 1);
    if (each != NULL && *import_item_word(each, 1) != '\0') {
        const char *command = import_item_word(each, 1);

        start = hf_arena_printf(import->arena, "%s%s%s %s %s MASTER 100", start, *start == '\0' ? "" : "; ",
                                command, kind, name);
        stop = hf_arena_printf(import->arena, "%s%s%s %s %s BACKUP 100", stop, *stop == '\0' ? "" : "; ",
                               command, kind, name);
    }
    if (*start == '\0' && *stop == '\0')
        return;
    id = import_id(import, hf_arena_printf(import->arena, "%s-notify", vip));
    hf_buf_printf(&import->resources, "primitive %s ocf:holdfast:command \\\n    params", id);
    import_pair(&import->resources, "start", start);
    import_pair(&import->resources, "stop", stop);
    hf_buf_puts(&import->resources,
                " \\\n    op start interval=0s timeout=60s op stop interval=0s timeout=60s\n");
    hf_buf_printf(&import->constraints,
                  "colocation %s-with-%s inf: %s %s-clone:Promoted\norder %s-after-%s Mandatory: "
                  "%s-clone:promote %s:start\n",
                  id, vip, id, vip, id, vip, vip, id);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (item[i] != NULL && strcmp(i == 0 ? start : stop, "") != 0) {
            bool used = i == 0 || strncmp(stop, import_item_word(item[i], 1),
                                          strlen(import_item_word(item[i], 1))) == 0;

            import_is(import, item[i], used ? IMPORT_DONE : IMPORT_NEEDLESS,
                      used ? "%s of %s%s"
                           : "the command of notify_backup is run when the address goes, whatever the reason",
                      i == 0 ? "start" : "stop", id, item[i]->count > 2 ? ", which runs it as root" : "");
        }
    import_is(import, each, IMPORT_DONE, "start and stop of %s", id);
}

void import_hooks(struct import *import, const struct import_hooked *vip, struct hf_buf *parameters)
{
    const char *id = vip->instance->id, *name = import_item_word(vip->instance, 1);

    write_commands(import, id, vip->instance, "INSTANCE", *name == '\0' ? id : name);
    if (vip->group != NULL && vip->first)
        write_commands(import, id, vip->group, "GROUP", import_item_word(vip->group, 1));
}
