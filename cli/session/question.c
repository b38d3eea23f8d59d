/* question.c - see question.h. */
#include "cli/session/question.h"

#include <stdarg.h>
#include <stdio.h>

bool ask_yes(struct session *session, const char *question)
{
    char answer[16];

    if (!session->interactive)
        return false;
    printf("%s [y/n] ", question);
    fflush(stdout);
    session->result.is_confirmed =
        fgets(answer, sizeof(answer), stdin) != NULL && (answer[0] == 'y' || answer[0] == 'Y');
    return session->result.is_confirmed;
}

struct hf_error *command_confirm(struct session *session, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *question = NULL;
    va_list arguments;

    if (!session->interactive || session->force || session->dry_run)
        return NULL;
    va_start(arguments, format);
    question = hf_vasprintf(format, arguments);
    va_end(arguments);
    return ask_yes(session, question) ? NULL : hf_error_new(HF_REFUSED, "cancelled; nothing was changed");
}
