/* random.h - random bytes from the kernel, suitable for keys. */
#ifndef HF_RANDOM_H
#define HF_RANDOM_H

#include <stddef.h>

/* Waits until the kernel's generator is ready.  Aborts if the kernel cannot provide the bytes. */
void hf_random(void *bytes, size_t length);

#endif
