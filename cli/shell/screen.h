/* screen.h - text that fits a terminal. */
#ifndef HF_CLI_SHELL_SCREEN_H
#define HF_CLI_SHELL_SCREEN_H

#include "lib/buf.h"

/* Crops text to rows and columns, and clears the rest of each line. The last row counts the omitted lines.
 * Colours (ESC [ ... m) have no width and end with their line. */
void screen_fit(const char *text, int rows, int columns, struct hf_buf *out);

#endif
