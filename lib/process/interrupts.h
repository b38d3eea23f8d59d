/* interrupts.h - lets a command undo a temporary change before a signal ends it. */
#ifndef HF_LIB_PROCESS_INTERRUPTS_H
#define HF_LIB_PROCESS_INTERRUPTS_H

#include <signal.h>
#include <stdbool.h>

/* Blocks the signals that would end the command, and returns the previous mask. */
sigset_t interrupts_defer(void);
/* Whether such a signal has arrived since. */
bool interrupts_are_pending(void);
/* Restores the mask.  A pending signal ends the command here. */
void interrupts_allow(const sigset_t *previous);

#endif
