/* fnv.h - the FNV-1a hash, for hash tables and derived identifiers.  See hash.h for cryptographic hashes.
 *
 * VRIDs, firewall marks and the lock protocol depend on these values, so they must be equal in all releases.
 * Each function continues the hash that it is given; begin with HF_FNV32_START or HF_FNV64_START. */
#ifndef HF_LIB_FNV_H
#define HF_LIB_FNV_H

#include <stddef.h>
#include <stdint.h>

#define HF_FNV32_START UINT32_C(2166136261)
#define HF_FNV64_START UINT64_C(14695981039346656037)

static inline uint32_t hf_fnv32(uint32_t hash, const void *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++)
        hash = (hash ^ ((const uint8_t *)bytes)[i]) * UINT32_C(16777619);
    return hash;
}

static inline uint32_t hf_fnv32_text(uint32_t hash, const char *text)
{
    for (; *text != '\0'; text++)
        hash = hf_fnv32(hash, text, 1);
    return hash;
}

static inline uint64_t hf_fnv64(uint64_t hash, const void *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++)
        hash = (hash ^ ((const uint8_t *)bytes)[i]) * UINT64_C(1099511628211);
    return hash;
}

static inline uint64_t hf_fnv64_text(uint64_t hash, const char *text)
{
    for (; *text != '\0'; text++)
        hash = hf_fnv64(hash, text, 1);
    return hash;
}

#endif
