/* database.h - what the checks of MySQL, PostgreSQL and Redis have in common.  Pure. */
#ifndef HF_CHECKD_CHECK_DATABASE_H
#define HF_CHECKD_CHECK_DATABASE_H

#include "daemon/checkd/check/protocol.h"
#include "lib/wire.h"

/* The account to log in with. */
const char *database_user(const struct protocol_state *dialogue);
/* "" if the check has none. */
const char *database_password(const struct protocol_state *dialogue);
/* False if the check only asks whether the server answers.  A refused login is then a good answer. */
bool database_needs_login(const struct protocol_state *dialogue);

/* Keeps bytes that came, and calls next() for as long as it returns true, which means that it has used a
 * message.  The reader has the unused bytes; next() reads its message from it. */
void database_take(struct protocol_state *dialogue, const char *bytes, size_t length,
                   bool (*next)(struct protocol_state *dialogue, struct hf_reader *unused));
/* Takes the next length bytes of a reader as a reader of their own, which has failed if there are too few. */
struct hf_reader database_part(struct hf_reader *reader, size_t length);
/* A string that ends with a zero byte, borrowed.  If there is none, the reader fails and the result is "". */
const char *database_string(struct hf_reader *reader);

/* The verdict after a successful login: compares login.role with the role that the check asks for. */
void database_judge_role(struct protocol_state *dialogue);
/* Fails the check with the server's own error text. */
void database_refused(struct protocol_state *dialogue, const char *prefix, const void *text, size_t length);

#endif
