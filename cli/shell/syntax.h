/* syntax.h - checks a command's words against the syntax in its table entry.
 *
 * A syntax is written like a usage line:
 *
 *   replace        a word without capitals stands for itself
 *   NODE           a word with capitals stands for any word that does not look like an option
 *   WORD           also accepts a single leading dash, as in the score -inf:
 *   VALUE          accepts any word
 *   since=TIME     a word that begins with "since="
 *   on|off         one of these words
 *   NODE...        one or more words; "on|off..." repeats the whole choice
 *   [A B]          an optional part, which cannot be repeated
 *   A B | C        either "A B" or "C"
 *   [--all]        an option, which may appear anywhere on the line
 *   [--for TIME]   an option with a value, also written --for=TIME; it may be given only once
 *   [--map M...]   an option with a value that may be given several times
 *   [--watch[=N]]  an option with an optional value
 *
 * The command itself checks what the values mean. */
#ifndef HF_CLI_SHELL_SYNTAX_H
#define HF_CLI_SHELL_SYNTAX_H

#include "lib/error.h"

/* Returns HF_USAGE with the first word that does not fit. The last `literal' words followed "--", so they may
 * begin with a dash. */
struct hf_error *syntax_check(const char *syntax, int count, char *const *words, int literal) HF_MUST_CHECK;
/* Returns HF_USAGE if two words of the form NAME=VALUE have the same name. */
struct hf_error *syntax_check_settings(int count, char *const *words) HF_MUST_CHECK;

#endif
