/* repairs.h - records external changes to the kernel's table that the daemon has undone.
 *
 * Pure.  The expected table is compared with the actual one, and the latest differences are kept for the
 * status output. */
#ifndef HF_CHECKD_KERNEL_REPAIRS_H
#define HF_CHECKD_KERNEL_REPAIRS_H

#include "daemon/checkd/kernel/table.h"

enum { REPAIRS_MOST = 20 };

struct repair {
    int64_t at; /* seconds since 1970 */
    char *what; /* "10.0.0.10:80 was missing" */
};

/* Empty when zero-initialised.  Free it with repairs_free(). */
struct repairs {
    struct repair last[REPAIRS_MOST]; /* the newest is at (count - 1) % REPAIRS_MOST */
    size_t count;                     /* total, including overwritten entries */
};

/* Records the differences between the expected service (left) and the actual one (found, or NULL if it is
 * missing), and returns their number.  name is the name of the service. */
size_t repairs_find(struct repairs *repairs, const char *name, const struct table_service *left,
                    const struct table_service *found, int64_t now);
/* Records a repair outside the IPVS table. */
void repairs_add(struct repairs *repairs, int64_t now, const char *format, ...) HF_PRINTF(3, 4);
/* Returns a repair by its number, from 0 to count - 1, or NULL if it has been overwritten. */
const struct repair *repairs_get(const struct repairs *repairs, size_t number);
void repairs_free(struct repairs *repairs);

#endif
