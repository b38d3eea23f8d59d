/* phrases.h - the phrases that stand for codes in released protocols.
 *
 * A guard's fault, a failed fencing and a failed server check travel as text, and nodes of version 0.2.0
 * recognize them by these words.  The words are therefore protocol constants and must never change.  Senders
 * build their text from the macros, and receivers call phrase_decode() and decide by its code. */
#ifndef HF_PROTO_PHRASES_H
#define HF_PROTO_PHRASES_H

#include <stddef.h>

#define WORDS_NO_INTERFACE "no network interface"
#define WORDS_TRACKED_DOWN ", which is tracked, is down"
#define WORDS_TRACKED_FLAPS ", which is tracked, has been flapping"
#define WORDS_INTERFACE_DOWN " is down"
#define WORDS_NO_SOURCE " has no IPv"
#define WORDS_ADDRESS_IN_USE " is in use by another machine"
#define WORDS_NEEDS_LOCK_SERVERS " needs lock servers, and this node has none"
#define WORDS_BGP_NO_DAEMON "neither BIRD nor FRR's bgpd is running"
#define WORDS_BGP_NO_ANSWER "the routing daemon does not answer"
#define WORDS_BGP_NO_SESSION "no BGP session is established"
#define WORDS_BGP_NOT_EXPORTED "the routing daemon does not export the route"
#define WORDS_BGP_WRONG_MED "the routing daemon does not send the route's metric as the MED"
#define WORDS_FENCE_TIMEOUT "timed out on "
#define WORDS_WATCHDOG_ONLY "can be fenced only by its watchdog: "
#define WORDS_UNFENCEABLE "cannot be fenced: "
#define WORDS_CHECK_TIMEOUT " within "
#define WORDS_NO_RUNNER "the agent runner is not there"

enum phrase_field {
    PHRASE_IN_VIP_FAULT,
    PHRASE_IN_FENCE_RESULT, /* the part of a fencing's reason that follows a device's name */
    PHRASE_IN_CHECK_RESULT,
    PHRASE_IN_EXIT_REASON, /* of an operation for which no agent ran */
    PHRASE_IN_FENCE_TEST,
    PHRASE_IN_LOCK_FAULT, /* only for guards that send no code */
};

enum phrase_code {
    PHRASE_OTHER,
    PHRASE_NO_INTERFACE,
    PHRASE_TRACKED_DOWN,
    PHRASE_TRACKED_FLAPS,
    PHRASE_INTERFACE_DOWN,
    PHRASE_NO_SOURCE, /* the interface has no address to send adverts from */
    PHRASE_ADDRESS_IN_USE,
    PHRASE_NEEDS_LOCK_SERVERS,
    PHRASE_BGP_NO_DAEMON, /* or it does not answer */
    PHRASE_BGP_NO_SESSION,
    PHRASE_BGP_NOT_EXPORTED,
    PHRASE_BGP_WRONG_MED,
    PHRASE_FENCE_TIMEOUT,
    PHRASE_SERVER_SILENT,
    PHRASE_NO_RUNNER,
    PHRASE_UNFENCEABLE,
    PHRASE_WATCHDOG_ONLY,
    PHRASE_LOCK_KEY_REFUSED,
    PHRASE_LOCK_SERVER_STOPPED,
};

struct phrase_match {
    enum phrase_code code;
    const char *subject; /* the word before the phrase, such as an interface; not terminated */
    size_t subject_length;
};

struct phrase_match phrase_decode(enum phrase_field field, const char *text);

#endif
