/* list.c - see list.h. */
#include "daemon/gate/units/list.h"

#include <string.h>

#include "lib/alloc.h"
#include "proto/systemd/unit.h"
#include "proto/systemd/watch.h"

struct unit_list unit_list_parse(char *text)
{
    struct unit_list list = {0};

    for (char *line; (line = strsep(&text, "\n")) != NULL;) {
        const char *mode = strsep(&line, " "), *resource = strsep(&line, " ");

        if (line == NULL || !unit_name_is_valid(line))
            continue;
        hf_grow(&list.at, &list.capacity, list.count + 1, sizeof(*list.at));
        list.at[list.count++] =
            (struct listed_unit){.mode = strcmp(mode, UNITS_GATED) == 0     ? UNIT_GATED
                                         : strcmp(mode, UNITS_UNGATED) == 0 ? UNIT_UNGATED
                                                                            : UNIT_UNDECIDED,
                                 .resource = resource,
                                 .name = line};
    }
    return list;
}
