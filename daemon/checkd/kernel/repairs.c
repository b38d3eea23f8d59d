/* repairs.c - see repairs.h. */
#include "daemon/checkd/kernel/repairs.h"

#include <stdarg.h>
#include <stdlib.h>

#include "lib/alloc.h"

/* Returns the slot for a new entry, replacing the oldest if all are in use. */
static struct repair *add(struct repairs *repairs, int64_t now)
{
    struct repair *repair = &repairs->last[repairs->count++ % REPAIRS_MOST];

    free(repair->what);
    repair->at = now;
    return repair;
}

void repairs_add(struct repairs *repairs, int64_t now, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(repairs, now)->what = hf_vasprintf(format, arguments);
    va_end(arguments);
}

struct comparison {
    struct repairs *repairs;
    const char *name;
    const struct table_service *found;
    int64_t now;
    size_t differences;
};

static char *describe(const struct comparison *comparison, enum table_change change,
                      const struct table_server *server)
{
    const struct table_service *found = comparison->found;
    char address[ENDPOINT_TEXT] = "";

    if (server != NULL)
        endpoint_text(&server->at, address);
    switch (change) {
    case TABLE_ADD_SERVICE:
        return hf_asprintf("%s was missing", comparison->name);
    case TABLE_SET_SERVICE:
        if (found == NULL)
            break;
        return hf_asprintf("%s had scheduler %s, persistence %us and flags 0x%x", comparison->name,
                           found->scheduler, found->persist, found->flags);
    case TABLE_ADD_SERVER:
        return hf_asprintf("%s had no server %s", comparison->name, address);
    case TABLE_SET_SERVER:
        return hf_asprintf("%s had server %s with weight %u", comparison->name, address,
                           table_find_server(found, &server->at)->weight);
    case TABLE_REMOVE_SERVER:
        return hf_asprintf("%s had an extra server %s", comparison->name, address);
    case TABLE_REMOVE_SERVICE:
        break;
    }
    return hf_asprintf("%s was not configured", comparison->name);
}

static void take(void *context, enum table_change change, const struct table_service *service,
                 const struct table_server *server)
{
    struct comparison *comparison = context;

    /* If the whole service is missing, its servers are not reported separately. */
    if (comparison->found != NULL || server == NULL)
        add(comparison->repairs, comparison->now)->what = describe(comparison, change, server);
    comparison->differences++;
}

size_t repairs_find(struct repairs *repairs, const char *name, const struct table_service *left,
                    const struct table_service *found, int64_t now)
{
    struct comparison comparison = {repairs, name, found, now, 0};

    table_difference(found, left, take, &comparison);
    return comparison.differences;
}

const struct repair *repairs_get(const struct repairs *repairs, size_t number)
{
    bool kept = number < repairs->count && number + REPAIRS_MOST >= repairs->count;

    return kept ? &repairs->last[number % REPAIRS_MOST] : NULL;
}

void repairs_free(struct repairs *repairs)
{
    for (size_t i = 0; i < REPAIRS_MOST; i++)
        free(repairs->last[i].what);
    *repairs = (struct repairs){0};
}
