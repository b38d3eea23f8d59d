/* random.c - see random.h. */
#include "lib/random.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/random.h>

void hf_random(void *bytes, size_t length)
{
    for (size_t done = 0; done < length;) {
        ssize_t got = getrandom((char *)bytes + done, length - done, 0);

        if (got > 0)
            done += (size_t)got;
        else if (got == 0 || errno != EINTR)
            abort();
    }
}
