/* database.c - see database.h. */
#include "daemon/checkd/check/database.h"

#include <string.h>

enum { ANSWERS_MOST = 64 * 1024, SHOWN = 200 };

const char *database_user(const struct protocol_state *dialogue)
{
    return dialogue->check->user != NULL ? dialogue->check->user : "holdfast";
}

const char *database_password(const struct protocol_state *dialogue)
{
    return dialogue->secrets.password != NULL ? dialogue->secrets.password : "";
}

bool database_needs_login(const struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;

    return check->user != NULL || dialogue->secrets.password != NULL || check->database != NULL ||
           check->role != ROLE_ANY;
}

void database_take(struct protocol_state *dialogue, const char *bytes, size_t length,
                   bool (*next)(struct protocol_state *dialogue, struct hf_reader *unused))
{
    if (length == 0) {
        protocol_bad(dialogue, "the connection was closed: %s", dialogue->awaits);
        return;
    }
    hf_buf_add(&dialogue->in, bytes, length);
    while (!dialogue->judged) {
        struct hf_reader unused =
            hf_reader(dialogue->in.data + dialogue->seen, dialogue->in.length - dialogue->seen);
        size_t waiting = dialogue->after_tls.length;

        if (!next(dialogue, &unused))
            break;
        dialogue->seen = dialogue->in.length - unused.left;
        /* Anyone on the path could have added these bytes, which would pass for encrypted ones. */
        if (dialogue->after_tls.length > waiting && unused.left > 0 && !dialogue->judged)
            protocol_bad(dialogue, "the server sent unencrypted data before the TLS handshake");
    }
    if (!dialogue->judged && dialogue->in.length > ANSWERS_MOST)
        protocol_bad(dialogue, "the answers are longer than %d bytes", ANSWERS_MOST);
}

struct hf_reader database_part(struct hf_reader *reader, size_t length)
{
    struct hf_reader part = {.at = reader->at, .failed = true};

    if (reader->failed || length > reader->left) {
        reader->failed = true;
        return part;
    }
    part = hf_reader(reader->at, length);
    reader->at += length;
    reader->left -= length;
    return part;
}

const char *database_string(struct hf_reader *reader)
{
    struct hf_reader part = database_part(reader, strnlen((const char *)reader->at, reader->left) + 1);

    return part.failed ? "" : (const char *)part.at;
}

void database_judge_role(struct protocol_state *dialogue)
{
    enum database_role wanted = dialogue->check->role, role = dialogue->login.role;

    if (wanted == ROLE_ANY || wanted == role)
        protocol_good(dialogue);
    else if (role == ROLE_ANY)
        protocol_bad(dialogue, "the server did not report its role");
    else if (role == ROLE_REPLICA)
        protocol_bad(dialogue, "the server is a replica, not the primary");
    else
        protocol_bad(dialogue, "the server is the primary, not a replica");
}

void database_refused(struct protocol_state *dialogue, const char *prefix, const void *text, size_t length)
{
    const char *bytes = text;
    char shown[SHOWN + 1] = "";

    for (size_t i = 0; i < length && i < SHOWN; i++)
        shown[i] = (char)(bytes[i] >= ' ' && bytes[i] <= '~' ? bytes[i] : '?');
    protocol_bad(dialogue, "%s%s", prefix, shown);
}
