/* increment.h - expands values of the form NAME++ and NAME+=N. This module is pure. */
#ifndef HF_CLI_PACEMAKER_INCREMENT_H
#define HF_CLI_PACEMAKER_INCREMENT_H

/* Adds the increment to the current score, which may be NULL. Any other value is copied. The caller frees
 * the result. */
char *increment_expand(const char *name, const char *value, const char *now);

#endif
