/* bgp_replies.c - see bgp_replies.h.
 *
 * Each line of BIRD's reply begins with a four-digit code and '-', or with a space if it has the code of the
 * previous line.  The last line has a space after its code.  FRR ends a reply with three NULs and a status.
 */
#include "daemon/guard/bgp_replies.h"

#include <stdlib.h>
#include <string.h>

enum { BIRD_PROTOCOL = 1002, BIRD_ROUTE = 1007, BIRD_CODE_LENGTH = 4, BIRD_WORDS = 4 };

struct bird_line {
    long code;
    char words[BIRD_WORDS][BGP_NAME_MAX + 1]; /* the first ones; "" if missing or too long */
};

static bool is_med_of(uint64_t token, const char *number)
{
    unsigned long long med = strtoull(number, NULL, 10);

    return med == bgp_metric(token, 0) || med == bgp_metric(token, BGP_SETTLE_S);
}

/* --- BIRD --- */

static bool bird_has_code(const char *line)
{
    for (int i = 0; i < BIRD_CODE_LENGTH; i++)
        if (line[i] < '0' || line[i] > '9')
            return false;
    return line[BIRD_CODE_LENGTH] == '-' || line[BIRD_CODE_LENGTH] == ' ';
}

bool bird_reply_is_complete(const char *bytes, size_t length)
{
    size_t start;

    if (length == 0 || bytes[length - 1] != '\n')
        return false;
    for (start = length - 1; start > 0 && bytes[start - 1] != '\n';)
        start--;
    return bird_has_code(bytes + start) && bytes[start + BIRD_CODE_LENGTH] == ' ';
}

/* Reads the line at *rest, and moves *rest past it.  *line holds the previous line. */
static bool bird_next_line(const char **rest, struct bird_line *line)
{
    const char *at = *rest;

    if (*at == '\0')
        return false;
    if (bird_has_code(at)) {
        line->code = strtol(at, NULL, 10);
        at += BIRD_CODE_LENGTH + 1;
    }
    for (size_t i = 0; i < BIRD_WORDS; i++) {
        size_t length, kept;

        at += strspn(at, " \t");
        length = strcspn(at, " \t\n");
        kept = length <= BGP_NAME_MAX ? length : 0;
        memcpy(line->words[i], at, kept);
        line->words[i][kept] = '\0';
        at += length;
    }
    at += strcspn(at, "\n");
    *rest = at + (*at == '\n');
    return true;
}

static bool bird_line_is(const struct bird_line *line, const char *first, const char *second)
{
    return strcmp(line->words[0], first) == 0 && strcmp(line->words[1], second) == 0;
}

/* A BGP protocol is "up" while its session is established.  A channel is up if both ends have its family. */
void bird_read_sessions(const char *reply, bool ipv4, struct bgp_sessions *sessions)
{
    struct bird_line line = {0}, protocol = {0};
    bool in_channel = false;

    sessions->count = 0;
    while (sessions->count < BGP_SESSIONS_MAX && bird_next_line(&reply, &line)) {
        if (line.code == BIRD_PROTOCOL)
            protocol = line;
        if (in_channel && bird_line_is(&line, "State:", "UP") && strcmp(protocol.words[1], "BGP") == 0 &&
            strcmp(protocol.words[3], "up") == 0)
            memcpy(sessions->names[sessions->count++], protocol.words[0], sizeof(sessions->names[0]));
        in_channel = bird_line_is(&line, "Channel", ipv4 ? "ipv4" : "ipv6");
    }
}

/* BIRD 3 has renamed the attribute. */
enum bgp_condition bird_read_export(const char *reply, uint64_t token)
{
    enum bgp_condition condition = BGP_NOT_EXPORTED;
    struct bird_line line = {0};

    while (bird_next_line(&reply, &line)) {
        bool is_med = strcmp(line.words[0], "BGP.med:") == 0 || strcmp(line.words[0], "bgp_med:") == 0;

        if (is_med && is_med_of(token, line.words[1]))
            return BGP_READY;
        if (line.code == BIRD_ROUTE)
            condition = BGP_WRONG_MED;
    }
    return condition;
}

/* --- FRR --- */

bool frr_reply_is_complete(const char *bytes, size_t length)
{
    return length >= 4 && memcmp(bytes + length - 4, "\0\0\0", 3) == 0;
}

/* Returns the value of the next JSON member with this quoted name, or NULL.  Quotes inside a string are
 * escaped, so a description cannot be mistaken for a member. */
static const char *frr_next_value(const char *json, const char *name)
{
    while ((json = strstr(json, name)) != NULL) {
        json += strlen(name);
        json += strspn(json, " ");
        if (*json == ':')
            return json + 1 + strspn(json + 1, " ");
    }
    return NULL;
}

bool frr_has_session(const char *reply)
{
    static const char established[] = "\"Established\"";

    while ((reply = frr_next_value(reply, "\"state\"")) != NULL)
        if (strncmp(reply, established, strlen(established)) == 0)
            return true;
    return false;
}

enum bgp_condition frr_read_export(const char *reply, uint64_t token)
{
    if (frr_next_value(reply, "\"advertisedTo\"") == NULL)
        return BGP_NOT_EXPORTED;
    while ((reply = frr_next_value(reply, "\"metric\"")) != NULL)
        if (is_med_of(token, reply))
            return BGP_READY;
    return BGP_WRONG_MED;
}
