/* bgp_replies.h - reads the replies of BIRD and of FRR's bgpd to the BGP watcher's questions.  Pure. */
#ifndef GUARD_BGP_REPLIES_H
#define GUARD_BGP_REPLIES_H

#include "proto/guard/bgp.h"

enum { BGP_SESSIONS_MAX = 64, BGP_NAME_MAX = 64 };

/* BIRD's established sessions for one address family.  Further sessions are ignored. */
struct bgp_sessions {
    size_t count;
    char names[BGP_SESSIONS_MAX][BGP_NAME_MAX + 1];
};

/* Whether these bytes are a whole reply. */
bool bird_reply_is_complete(const char *bytes, size_t length);
bool frr_reply_is_complete(const char *bytes, size_t length);

/* The reply to "show protocols all". */
void bird_read_sessions(const char *reply, bool ipv4, struct bgp_sessions *sessions);
/* The reply to "show bgp FAMILY unicast summary json". */
bool frr_has_session(const char *reply);

/* These return BGP_READY, BGP_NOT_EXPORTED or BGP_WRONG_MED for the owner with this token. */
/* The reply to "show route PREFIX export SESSION all". */
enum bgp_condition bird_read_export(const char *reply, uint64_t token);
/* The reply to "show bgp FAMILY unicast PREFIX json". */
enum bgp_condition frr_read_export(const char *reply, uint64_t token);

#endif
