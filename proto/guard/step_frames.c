/* step_frames.c - see step_frames.h. */
#include "proto/guard/step_frames.h"

#include "proto/guard/protocol.h"

const char *step_kind_name(enum step_kind kind)
{
    return kind == STEP_PREPARE ? "prepare" : "announce";
}

const char *step_phase_name(enum step_phase phase)
{
    static const char *const names[] = {"idle", "preparing", "waiting", "serving"};

    return names[phase];
}

const char *step_outcome_name(enum step_outcome outcome)
{
    static const char *const names[] = {"none", "succeeded", "failed", "lapsed"};

    return names[outcome];
}

const char *step_frame_fault(const struct guard_frame *frame)
{
    const struct guard_steps *steps = &frame->steps;

    if (!guard_name_ok(frame->type == GUARD_STEPS ? steps->id : frame->step_result.id))
        return "a VIP's id has to be " GUARD_NAME_RULE;
    if (frame->type != GUARD_STEPS)
        return NULL;
    if ((unsigned)steps->phase > STEP_PHASE_SERVING)
        return "the phase of a VIP's steps must be 0 to 3";
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
        if ((unsigned)steps->outcomes[kind] > STEP_LAPSED)
            return "the outcome of a step must be 0 to 3";
    return NULL;
}

void step_frame_put(struct hf_buf *buf, const struct guard_frame *frame)
{
    const struct guard_step_result *result = &frame->step_result;
    const struct guard_steps *steps = &frame->steps;

    if (frame->type == GUARD_STEP_RESULT) {
        hf_put_string(buf, result->id);
        hf_put_u64(buf, result->ticket);
        hf_put_u8(buf, result->succeeded);
        hf_put_string(buf, result->reason);
        return;
    }
    hf_put_string(buf, steps->id);
    hf_put_u8(buf, (uint8_t)steps->phase);
    hf_put_u64(buf, steps->ticket);
    hf_put_u64(buf, steps->token);
    hf_put_u64(buf, (uint64_t)steps->deadline);
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        hf_put_u8(buf, (uint8_t)steps->outcomes[kind]);
        hf_put_string(buf, steps->reasons[kind]);
    }
}

void step_frame_get(struct hf_reader *reader, struct guard_frame *frame)
{
    struct guard_step_result *result = &frame->step_result;
    struct guard_steps *steps = &frame->steps;

    if (frame->type == GUARD_STEP_RESULT) {
        guard_get_text(reader, result->id, sizeof(result->id));
        result->ticket = hf_get_u64(reader);
        result->succeeded = guard_get_bool(reader);
        guard_get_text(reader, result->reason, sizeof(result->reason));
        return;
    }
    guard_get_text(reader, steps->id, sizeof(steps->id));
    steps->phase = (enum step_phase)hf_get_u8(reader);
    steps->ticket = hf_get_u64(reader);
    steps->token = hf_get_u64(reader);
    steps->deadline = (int64_t)hf_get_u64(reader);
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        steps->outcomes[kind] = (enum step_outcome)hf_get_u8(reader);
        guard_get_text(reader, steps->reasons[kind], sizeof(steps->reasons[kind]));
    }
}
