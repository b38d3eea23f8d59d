/* repeat.c - see repeat.h. */
#include "cli/import/repeat.h"

#include <string.h>

enum { ROUNDS_LIMIT = 4096 };

/* "a, b, c" up to a closing bracket or brace; returns its end. */
static const char *read_list(struct expand_scope *scope, const char *at, struct expand_words *list)
{
    for (;; at++) {
        size_t length;

        at += strspn(at, " \t");
        for (length = strcspn(at, ",)}"); length > 0 && strchr(" \t", at[length - 1]) != NULL;)
            length--;
        expand_add(scope, list, hf_arena_strndup(scope->arena, at, length));
        at += strcspn(at, ",)}");
        if (*at != ',')
            return at;
    }
}

/* {NAME, NAME}, {a, b}, {c, d} */
static bool read_tuples(struct expand_scope *scope, const char *at, struct import_repeat *repeat)
{
    at = read_list(scope, at + 1, &repeat->names);
    while ((at = strchr(at, '{')) != NULL && repeat->values.count < ROUNDS_LIMIT) {
        size_t end = repeat->values.count + repeat->names.count;

        at = read_list(scope, at + 1, &repeat->values);
        if (repeat->values.count > end)
            return false;
        while (repeat->values.count < end)
            expand_add(scope, &repeat->values, "");
    }
    return at == NULL;
}

/* [FIRST, [STEP,]] LAST */
static bool count(struct expand_scope *scope, const struct expand_words *given, bool hex,
                  struct expand_words *values)
{
    long long number[3] = {0}, first, step, last;

    if (given->count == 0 || given->count > HF_ARRAY_LENGTH(number))
        return false;
    for (size_t i = 0; i < given->count; i++) {
        char *end;

        number[i] = strtoll(given->word[i], &end, 0);
        if (end == given->word[i] || *end != '\0' || number[i] < INT32_MIN || number[i] > INT32_MAX)
            return false;
    }
    last = number[given->count - 1];
    first = given->count > 1 ? number[0] : last < 0 ? -1 : 1;
    step = given->count > 2 ? number[1] : last < first ? -1 : 1;
    if (step == 0 || (last - first) / step >= ROUNDS_LIMIT)
        return false;
    for (; step > 0 ? first <= last : first >= last; first += step)
        expand_add(scope, values, hf_arena_printf(scope->arena, hex ? "%llx" : "%lld", first));
    return true;
}

bool import_repeat_read(struct hf_arena *arena, const char *head, struct import_repeat *repeat)
{
    struct expand_scope scope = {.arena = arena};
    struct expand_words all = {0};
    const char *at = strchr(head, '(');
    bool lists = head[1] == 'L';

    *repeat = (struct import_repeat){0};
    if (at == NULL || strchr(at, ')') == NULL)
        return false;
    at += 1 + strspn(at + 1, " \t");
    if (lists && *at == '{')
        return read_tuples(&scope, at, repeat);
    read_list(&scope, at, &all);
    repeat->names = (struct expand_words){.word = all.word, .count = 1};
    all = (struct expand_words){.word = all.word + 1, .count = all.count - 1};
    if (lists)
        repeat->values = all;
    return lists || count(&scope, &all, head[4] == 'x', &repeat->values);
}
