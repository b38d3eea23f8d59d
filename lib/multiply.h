/* multiply.h - the upper half of a 128-bit product, also on machines without a 128-bit type. */
#ifndef HF_MULTIPLY_H
#define HF_MULTIPLY_H

#include <stdint.h>

static inline uint64_t hf_multiply_high(uint64_t x, uint64_t y)
{
#ifdef __SIZEOF_INT128__
    return (uint64_t)((unsigned __int128)x * y >> 64);
#else
    uint64_t x_low = (uint32_t)x, x_high = x >> 32, y_low = (uint32_t)y, y_high = y >> 32;
    uint64_t first = x_high * y_low + (x_low * y_low >> 32), second = x_low * y_high + (uint32_t)first;

    return x_high * y_high + (first >> 32) + (second >> 32);
#endif
}

#endif
