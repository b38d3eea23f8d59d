/* token_input.h - gets the token of `holdfast join' from an argument, a file or standard input. */
#ifndef SETUP_TOKEN_INPUT_H
#define SETUP_TOKEN_INPUT_H

#include "setup/token.h"

#define TOKEN_INPUT_USAGE "[TOKEN | - | --token-file FILE]"

/* words are the arguments after `join'.  Call token_free() even after an error. */
struct hf_error *token_input(int count, char *const *words, struct setup_token *token) HF_MUST_CHECK;

#endif
