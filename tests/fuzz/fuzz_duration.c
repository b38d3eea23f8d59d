/* fuzz_duration.c - durations from any bytes.  All readers agree on a valid one, and it is within the limits.
 *
 * Links: lib/duration.o lib/alloc.o */
#include <stdlib.h>

#include "lib/alloc.h"
#include "lib/duration.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    int64_t us = -1, ms = -1, lenient = -1;
    bool valid = hf_duration_us(text, HF_BARE_SECONDS, &us);

    hf_duration_ms_lenient(text, HF_BARE_SECONDS, &lenient);
    if (hf_duration_ms(text, HF_BARE_SECONDS, &ms) != valid || (!valid && us != -1))
        abort();
    if (valid && (us < 0 || us > HF_DURATION_MAX_US || ms != us / 1000 || lenient != ms))
        abort();
    return 0;
}
