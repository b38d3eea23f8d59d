/* condition.c - see condition.h.
 *
 * The text is "STATE EMPTY DOUBTFUL RELAPSED BARE STRIPPED BACKENDS LACKS-ALL UNBOUND", such as "up 0 1 0 0 0
 * 2 0 0".
 */
#include "daemon/sched/condition.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

static const char *const state_words[] = {[CONDITION_UNKNOWN] = "unknown",
                                          [CONDITION_UP] = "up",
                                          [CONDITION_UNPROVEN] = "unproven",
                                          [CONDITION_DOWN] = "down"};

char *condition_text(struct condition condition)
{
    if (condition.state == CONDITION_UNKNOWN && condition.doubtful == 0 && !condition.has_relapsed)
        return NULL;
    return hf_asprintf("%s %d %d %d %d %d %d %d %d", state_words[condition.state], condition.empty,
                       condition.doubtful, condition.has_relapsed, condition.bare, condition.stripped,
                       condition.backends, condition.lacks_all_servers, condition.unbound);
}

static int take_count(const char **text)
{
    char *end;
    long count = strtol(*text, &end, 10);

    *text = end;
    return count < 0 ? 0 : count > CONDITION_ALL ? CONDITION_ALL : (int)count;
}

struct condition condition_parse(const char *text)
{
    for (size_t i = 0; text != NULL && i < HF_ARRAY_LENGTH(state_words); i++) {
        struct condition condition = {.state = (enum condition_state)i};
        size_t length = strlen(state_words[i]);

        if (strncmp(text, state_words[i], length) != 0 || text[length] != ' ')
            continue;
        text += length;
        condition.empty = take_count(&text);
        condition.doubtful = take_count(&text);
        condition.has_relapsed = take_count(&text) != 0;
        condition.bare = take_count(&text);
        condition.stripped = take_count(&text);
        condition.backends = take_count(&text);
        condition.lacks_all_servers = take_count(&text) != 0;
        condition.unbound = take_count(&text);
        return condition;
    }
    return (struct condition){.doubtful = CONDITION_ALL};
}
