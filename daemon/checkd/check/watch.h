/* watch.h - runs checks of the local machine for another program; proto/checkd/watch.h has the formats. */
#ifndef HF_CHECKD_CHECK_WATCH_H
#define HF_CHECKD_CHECK_WATCH_H

#include "lib/error.h"

enum watch_end { WATCH_UNTIL_READER_GOES, WATCH_UNTIL_DECIDED };

/* Prints the verdicts of the checks in the list.  The list is split in place. */
void watch_checks(char *list, enum watch_end end);
/* The same for the lists that arrive on this packet socket, until it is closed. */
void watch_follow(int input);
/* Fails if a check in the list is invalid. */
struct hf_error *watch_verify(char *list) HF_MUST_CHECK;

#endif
