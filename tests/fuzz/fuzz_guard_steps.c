/* fuzz_guard_steps.c - libFuzzer target: a step is refused with a reason, or is either a command or an agent
 * inside the directory of agents.
 *
 * Links: libguardproto.a liblease.a libvrrp.a libholdfast.a */
#include <stdlib.h>
#include <string.h>

#include "proto/guard/step_options.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_step(const struct step *step)
{
    HF_CLEANUP(hf_freep) char *program = step_program(step);

    if (step->timeout_ms == 0 || step->timeout_ms > VIP_STEP_MAX_MS ||
        (step->command == NULL) == (step->type == NULL))
        abort();
    if (step->command == NULL && (strchr(step->provider, '/') != NULL || strchr(step->type, '/') != NULL ||
                                  strstr(program, "/../") != NULL))
        abort();
    for (unsigned i = 0; i < step->parameter_count; i++)
        if (step->parameters[i].name[0] == '\0' || strchr(step->parameters[i].name, '=') != NULL ||
            strlen(step->parameters[i].value) > STEP_VALUE_MAX)
            abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);

    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        struct step step;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = step_parse(kind, text, &step);

        if (error == NULL)
            check_step(&step);
        else if (hf_error_text(error)[0] == '\0')
            abort();
    }
    return 0;
}
