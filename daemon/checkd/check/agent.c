/* agent.c - see agent.h.  In the protocol of an agent check, the server sends one line without being
 * asked. */
#include "daemon/checkd/check/agent.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "daemon/checkd/check/protocol.h"

enum { LINE_MOST = 1024, PERCENT_MOST = 10000 };

/* Parses a percentage such as "50%".  Returns -1 for any other word. */
static long percent_of(const char *word)
{
    size_t digits = strspn(word, "0123456789");

    return digits > 0 && digits < 8 && strcmp(word + digits, "%") == 0 ? strtol(word, NULL, 10) : -1;
}

static bool hear_word(struct agent_state *state, const char *word)
{
    static const struct {
        const char *word;
        enum agent_order order;
    } orders[] = {{"ready", AGENT_READY}, {"drain", AGENT_DRAIN}, {"maint", AGENT_MAINTENANCE}};
    long percent = percent_of(word);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(orders); i++) {
        if (strcasecmp(word, orders[i].word) != 0)
            continue;
        state->order = orders[i].order;
        return true;
    }
    if (percent >= 0) {
        state->percent = (uint16_t)(percent < PERCENT_MOST ? percent : PERCENT_MOST);
        return true;
    }
    if (strcasecmp(word, "up") == 0) {
        state->down = false;
        return true;
    }
    if (strcasecmp(word, "down") == 0 || strcasecmp(word, "fail") == 0 || strcasecmp(word, "failed") == 0 ||
        strcasecmp(word, "stopped") == 0) {
        state->down = true;
        return true;
    }
    return false;
}

bool agent_hear(struct agent_state *state, const char *line)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strndup(line, strcspn(line, "#\r\n")); /* # starts a comment */
    char *rest = copy, *word;
    bool any = false;

    while ((word = strsep(&rest, " \t,")) != NULL)
        any |= *word != '\0' && hear_word(state, word);
    return any;
}

/* --- the dialogue --- */

static void agent_begin(struct protocol_state *dialogue)
{
    dialogue->awaits = "no answer from the agent";
}

static void agent_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    const char *text;

    hf_buf_add(&dialogue->in, bytes, length);
    text = hf_buf_text(&dialogue->in);
    if (length > 0 && strpbrk(text, "\r\n") == NULL && dialogue->in.length <= LINE_MOST)
        return;
    if (*text == '\0')
        protocol_bad(dialogue, "%s", "");
    else
        protocol_bad(dialogue, "%.*s", (int)strcspn(text, "\r\n"), text);
}

const struct protocol agent_protocol = {agent_begin, agent_take, NULL};
