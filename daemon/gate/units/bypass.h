/* bypass.h - finds out, before a unit is gated, whether some of its traffic would bypass the gate. */
#ifndef HF_GATE_UNITS_BYPASS_H
#define HF_GATE_UNITS_BYPASS_H

/* Examines the unit's socket units, and its processes if it runs.  Returns a clause that can follow
 * "because", or NULL.  The caller frees it. */
char *bypass_find(const char *unit);

#endif
