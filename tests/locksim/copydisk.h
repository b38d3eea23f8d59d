/* copydisk.h - the disks of simulated lock servers: arbiter/copyfile.h without files.
 *
 * The directory name is the number of a server. */
#ifndef LOCKSIM_COPYDISK_H
#define LOCKSIM_COPYDISK_H

#include <stdbool.h>

enum { COPYDISKS = 9 };

/* Erases all disks. */
void copydisks_reset(void);
void copydisk_lose(int server);
void copydisk_fill(int server, bool full);
/* Whether the server's disk has a copy that is not blank. */
bool copydisk_knows(int server);

#endif
