/* protocol.h - what is said on the runner's socket (HF_RUNDIR "/runner.sock").
 *
 * The agent runner (main.c) is a small process of its own that runs every resource agent, so that holdfastd
 * may end and come back while actions run.  Both speak frames over a SOCK_SEQPACKET unix socket that only
 * root may open: one frame a packet, encoded with lib/wire.h, at most RUNNER_FRAME_MAX bytes.
 *
 * A connection begins with HELLO from both sides.  Its instance number tells the client whether this is
 * still the runner that it knew.  One client is the owner; a second owner's HELLO takes over from the first
 * (a restarted holdfastd need not wait until the kernel noticed).  An observer may only LIST.
 *
 * After HELLO the runner sends every RESULT that no owner acknowledged yet, in the order of their sequence
 * numbers, then new ones as they come; ACK n says that n and everything before it is safe.  For each RUN
 * there is at least one RESULT with its call id; for each CANCEL exactly one RESULT with status
 * RUNNER_CANCELLED (call id 0 if there was nothing to cancel) or RUNNER_INVALID.  A RUN that changes the
 * resource's state (any operation without interval except monitor, notify, meta-data and validate-all)
 * first cancels the resource's recurring operations, as Pacemaker's controller does, with one CANCELLED
 * RESULT for each.  A second RUN of the same recurring operation replaces the first (and runs at once).
 *
 * Malformed frames end the connection; nothing else is affected. */
#ifndef HF_RUNNER_PROTOCOL_H
#define HF_RUNNER_PROTOCOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/operation/operation.h"
#include "lib/buf.h"
#include "lib/error.h"

#define RUNNER_SOCKET HF_RUNDIR "/runner.sock"

enum {
    RUNNER_PROTOCOL_VERSION = 1,
    RUNNER_FRAME_MAX = 128 * 1024, /* bytes of one frame */
    RUNNER_USERDATA_MAX = 16 * 1024,
    RUNNER_PARAMS_MAX = 1024,      /* pairs */
    RUNNER_NAME_MAX = 1024,        /* bytes of an id, operation, class, provider or type */
    RUNNER_REASON_MAX = 512,       /* bytes of an exit reason that are kept */
    RUNNER_OUTPUT_MAX = 4096,      /* bytes of an action's output that are kept: its end */
    RUNNER_OUTPUT_LONG = 64 * 1024 /* the same for meta-data, of which nothing may be missing */
};

/* The names on the wire; the numbers are part of the protocol. */
enum runner_frame_type {
    RUNNER_HELLO = 1,   /* both ways */
    RUNNER_RUN = 2,     /* to the runner: call */
    RUNNER_CANCEL = 3,  /* call */
    RUNNER_FORGET = 4,  /* resource: its history and recurring operations, silently */
    RUNNER_LIST = 5,    /* answered by HISTORY frames and one END */
    RUNNER_ACK = 6,     /* sequence */
    RUNNER_RESULT = 7,  /* from the runner: result */
    RUNNER_HISTORY = 8, /* result */
    RUNNER_END = 9,
    RUNNER_HURRY = 10, /* to the runner: resource; its recurring operations have a turn now */
};

struct runner_frame {
    enum runner_frame_type type;
    /* HELLO */
    uint64_t instance; /* of the runner; 0 from a client */
    bool owner;        /* from a client: false is an observer */
    uint32_t pid;
    /* ACK */
    uint64_t sequence;
    char *resource;                 /* FORGET, HURRY */
    struct operation call;          /* RUN; CANCEL: its resource, task and interval */
    struct operation_result result; /* RESULT, HISTORY */
};

/* Appends one frame. HF_REFUSED, with nothing appended, if it would break a limit above. */
struct hf_error *runner_encode(const struct runner_frame *frame, struct hf_buf *buf) HF_MUST_CHECK;
/* Reads exactly one frame of length bytes into *frame, which the caller frees with runner_frame_clear().
 * HF_REFUSED if it is not one: wrong version, unknown type, too long, cut short or over a limit. */
struct hf_error *runner_decode(const void *bytes, size_t length, struct runner_frame *frame) HF_MUST_CHECK;

/* Frees what the frame owns, not itself, and leaves it empty. */
void runner_frame_clear(struct runner_frame *frame);
/* The operation in a result that answers a CANCEL of op itself, and no call.  Borrows from op. */
struct operation runner_cancel_of(const struct operation *op);
/* As the task of a CANCEL: kills the resource's running and waiting operations as if they had timed out, except
 * stops, demotions and recurring operations.  A runner before version 0.4.0 finds nothing to cancel. */
#define RUNNER_INTERRUPT "#interrupt"
/* The parameter in which a caller says which others the agent's meta-data call private: " a b ". */
#define RUNNER_PRIVATE_PARAM "CRM_meta_private"
#define RUNNER_PRIVATE_UNKNOWN "*" /* its meta-data have not been read yet */

/* "done", "Timed out", ... for people. */
const char *runner_status_text(enum runner_status status);
/* "ok", "not running", ... for people; "unknown exit code" for others. */
const char *runner_ocf_text(int rc);

#endif
