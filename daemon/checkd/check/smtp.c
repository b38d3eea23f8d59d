/* smtp.c - the protocol of SMTP checks (RFC 5321): greeting, HELO, QUIT. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/check/protocol.h"

enum { LINES_MOST = 16 * 1024, SHOWN = 100 };

/* For each step: what the server is replying to, the expected code, and our next command. */
static const struct {
    const char *to;
    int code;
    const char *then, *awaits;
} steps[] = {
    {"the connection", 220, "HELO", "no answer to HELO"},
    {"HELO", 250, "QUIT", "no answer to QUIT"},
    {"QUIT", 221, NULL, NULL},
};

static void smtp_begin(struct protocol_state *dialogue)
{
    dialogue->awaits = "no greeting";
}

/* In the last line of a reply, no hyphen follows the code: "250-one", "250 two". */
static bool is_last(const char *line)
{
    return strlen(line) < 4 || line[3] != '-';
}

static int code_of(const char *line)
{
    for (int i = 0; i < 3; i++)
        if (!isdigit((unsigned char)line[i]))
            return -1;
    return line[3] == '\0' || line[3] == ' ' || line[3] == '-' ? (int)strtol(line, NULL, 10) : -1;
}

static void smtp_line(struct protocol_state *dialogue, const char *line)
{
    const char *then = steps[dialogue->step].then;
    int code = code_of(line);

    if (code < 0) {
        protocol_bad(dialogue, "the answer is not SMTP: '%.*s'", SHOWN, line);
    } else if (code != steps[dialogue->step].code) {
        protocol_bad(dialogue, "'%.*s' is the answer to %s, expected %d", SHOWN, line,
                     steps[dialogue->step].to, steps[dialogue->step].code);
    } else if (!is_last(line)) {
        return;
    } else if (then == NULL) {
        protocol_good(dialogue);
    } else {
        const char *name = dialogue->check->helo != NULL ? dialogue->check->helo : "localhost";

        hf_buf_printf(&dialogue->out, "%s%s%s\r\n", then, dialogue->step == 0 ? " " : "",
                      dialogue->step == 0 ? name : "");
        dialogue->awaits = steps[dialogue->step++].awaits;
    }
}

static void smtp_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    const char *line;

    if (length == 0 && steps[dialogue->step].then == NULL) {
        protocol_good(dialogue); /* the reply to QUIT is optional */
        return;
    }
    if (length == 0) {
        protocol_bad(dialogue, "the connection was closed: %s", dialogue->awaits);
        return;
    }
    hf_buf_add(&dialogue->in, bytes, length);
    while (!dialogue->judged && (line = protocol_line(dialogue)) != NULL)
        smtp_line(dialogue, line);
    if (!dialogue->judged && dialogue->in.length > LINES_MOST)
        protocol_bad(dialogue, "the answer is longer than %d bytes", LINES_MOST);
}

const struct protocol smtp_protocol = {smtp_begin, smtp_take, NULL};
