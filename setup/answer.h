/* answer.h - a node's side of the conversation with one joining machine; see join.h. */
#ifndef SETUP_ANSWER_H
#define SETUP_ANSWER_H

/* fd leads through the gateway to the machine at address, which has proved that it has the token with this
 * key id.  Logs the result and closes fd. */
void answer_join(int fd, const char *key_id, const char *address);

#endif
