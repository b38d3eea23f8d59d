/* step_frames.h - the frames with which the guard requests a VIP's steps, and holdfast-hookd reports their
 * results.  See "Steps" in doc/internals/guard.md. */
#ifndef HF_PROTO_GUARD_STEP_FRAMES_H
#define HF_PROTO_GUARD_STEP_FRAMES_H

#include "proto/guard/vip.h"

struct guard_frame;

/* The numbers of these enums are part of the protocol. */
enum step_kind { STEP_PREPARE, STEP_ANNOUNCE, STEP_KINDS };

enum step_phase {
    STEP_PHASE_IDLE,      /* no step may run */
    STEP_PHASE_PREPARING, /* the prepare step is to run */
    STEP_PHASE_WAITING,   /* the gates wait for the prepare step of another VIP in the group */
    STEP_PHASE_SERVING,   /* the gates are open, and the announce step is to run */
};

enum step_outcome {
    STEP_NO_RESULT,
    STEP_SUCCEEDED,
    STEP_FAILED,
    STEP_LAPSED, /* announce: it has succeeded since the takeover, but fails now */
};

/* From the guard: what is to run for a VIP, and how its steps have ended. */
struct guard_steps {
    char id[GUARD_NAME_MAX + 1];
    enum step_phase phase;
    uint64_t ticket;  /* names this request; never repeated in one boot; 0 if no step is requested */
    uint64_t token;   /* of the lock; 0 without a lease */
    int64_t deadline; /* PREPARING: the end of the step's timeout */
    enum step_outcome outcomes[STEP_KINDS];
    char reasons[STEP_KINDS][GUARD_TEXT_MAX + 1]; /* why a step failed; otherwise "" */
};

/* To the guard, which does not answer.  It ignores a result whose ticket is no longer current. */
struct guard_step_result {
    char id[GUARD_NAME_MAX + 1];
    uint64_t ticket;
    bool succeeded;
    char reason[GUARD_TEXT_MAX + 1];
};

/* "prepare", "announce" */
const char *step_kind_name(enum step_kind kind);
/* "idle", "preparing", "waiting", "serving" */
const char *step_phase_name(enum step_phase phase);
/* "none", "succeeded", "failed", "lapsed" */
const char *step_outcome_name(enum step_outcome outcome);

/* These are for protocol.c, and accept only STEPS and STEP_RESULT. */
const char *step_frame_fault(const struct guard_frame *frame);
void step_frame_put(struct hf_buf *buf, const struct guard_frame *frame);
void step_frame_get(struct hf_reader *reader, struct guard_frame *frame);

#endif
