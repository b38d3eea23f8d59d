/* watchdog.h - each node's part of `holdfast watchdog'.  doc/internals/control.md describes the requests.
 *
 * A node changes its watchdog by writing guard.conf and restarting its guard, which keeps its locks. */
#ifndef SETUP_WATCHDOG_H
#define SETUP_WATCHDOG_H

/* holdfast-softdog.service loads softdog at boot if this file exists. */
#define WATCHDOG_SOFTDOG_FILE HF_SYSCONFDIR "/holdfast/softdog"

/* The fields of FACT_WATCHDOG_STATE. */
enum { WATCHDOG_MODE, WATCHDOG_DEVICE, WATCHDOG_DRIVER, WATCHDOG_TIMEOUT_MS, WATCHDOG_PROBLEM };

/* Prints this node's FACT_WATCHDOG_STATE.  This function and the next return the exit status. */
int watchdog_answer_state(void);
/* Carries out the request on standard input, then prints the state. */
int watchdog_answer_order(void);

/* A joining node gets another node's guard.conf.  If that names a watchdog, this function replaces it with a
 * device of this machine, or removes it.  It is a join_adapter (join.h). */
char *watchdog_adapt(void);

#endif
