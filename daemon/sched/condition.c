/* condition.c - see condition.h.
 *
 * The text is "STATE EMPTY DOUBTFUL RELAPSED BARE STRIPPED BACKENDS LACKS-ALL UNBOUND PAUSED WORSENED
 * RESTARTING ONLY-CHECK", such as "up 0 4 0 0 0 2 0 0 0 0 0 0".  Each view follows as ";VIP" with the same
 * numbers. */
#include "daemon/sched/condition.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

static const char *const state_words[] = {[CONDITION_UNKNOWN] = "unknown",
                                          [CONDITION_UP] = "up",
                                          [CONDITION_UNPROVEN] = "unproven",
                                          [CONDITION_DOWN] = "down"};

/* A backend that the other node does not have at all is no better there. */
int condition_count_stripped(struct condition own, struct condition other)
{
    int count = own.bare - other.bare - (own.backends > other.backends ? own.backends - other.backends : 0);

    if (other.state != CONDITION_UP || count < 0)
        return 0;
    return count < own.stripped ? count : own.stripped;
}

bool condition_lacks_route(struct condition own, struct condition other)
{
    return own.state == CONDITION_UP && !own.is_unbound && own.backends == 0 && other.state == CONDITION_UP &&
           other.backends > 0 && !other.lacks_all_servers;
}

static char *condition_numbers(struct condition condition)
{
    return hf_asprintf(" %d %d %d %d %d %d %d %d %d %d %d %d", condition.empty, condition.doubtful,
                       condition.has_relapsed, condition.bare, condition.stripped, condition.backends,
                       condition.lacks_all_servers, condition.is_unbound, condition.paused,
                       condition.has_worsened, condition.is_restarting, condition.fails_only_check);
}

void condition_print(struct hf_buf *text, struct condition condition)
{
    HF_CLEANUP(hf_freep) char *numbers = condition_numbers(condition);

    if (condition.state != CONDITION_UNKNOWN || condition.doubtful > 0 || condition.has_relapsed ||
        condition.fails_only_check)
        hf_buf_printf(text, "%s%s", state_words[condition.state], numbers);
}

void condition_print_view(struct hf_buf *text, struct condition whole, const char *vip, struct condition view)
{
    HF_CLEANUP(hf_freep) char *usual = condition_numbers(whole), *own = NULL;

    view.has_relapsed = whole.has_relapsed;
    view.has_worsened = whole.has_worsened;
    view.fails_only_check = whole.fails_only_check;
    own = condition_numbers(view);
    if (text->length > 0 && strcmp(own, usual) != 0)
        hf_buf_printf(text, ";%s%s", vip, own);
}

static int take_count(const char **text)
{
    char *end;
    long count = strtol(*text, &end, 10);

    *text = end;
    return count < 0 ? 0 : count > CONDITION_ALL ? CONDITION_ALL : (int)count;
}

static struct condition condition_read(enum condition_state state, const char *numbers)
{
    struct condition condition = {.state = state};

    condition.empty = take_count(&numbers);
    condition.doubtful = take_count(&numbers);
    condition.has_relapsed = take_count(&numbers) != 0;
    condition.bare = take_count(&numbers);
    condition.stripped = take_count(&numbers);
    condition.backends = take_count(&numbers);
    condition.lacks_all_servers = take_count(&numbers) != 0;
    condition.is_unbound = take_count(&numbers) != 0;
    condition.paused = take_count(&numbers);
    condition.has_worsened = take_count(&numbers) != 0;
    condition.is_restarting = take_count(&numbers) != 0;
    condition.fails_only_check = take_count(&numbers) != 0;
    return condition;
}

static bool begins_with_word(const char *text, const char *word)
{
    return strncmp(text, word, strlen(word)) == 0 && text[strlen(word)] == ' ';
}

struct condition condition_parse(const char *text)
{
    for (size_t i = 0; text != NULL && i < HF_ARRAY_LENGTH(state_words); i++)
        if (begins_with_word(text, state_words[i]))
            return condition_read((enum condition_state)i, text + strlen(state_words[i]));
    return (struct condition){.doubtful = CONDITION_ALL};
}

struct condition condition_parse_view(const char *text, const char *vip)
{
    struct condition whole = condition_parse(text);

    while (text != NULL && (text = strchr(text, ';')) != NULL)
        if (begins_with_word(++text, vip))
            return condition_read(whole.state, text + strlen(vip));
    return whole;
}
