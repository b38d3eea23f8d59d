/* interrupts.c - see interrupts.h. */
#include "lib/process/interrupts.h"

#include "lib/alloc.h"

static const int ending_signals[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE};

sigset_t interrupts_defer(void)
{
    sigset_t blocked, previous;

    sigemptyset(&blocked);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(ending_signals); i++)
        sigaddset(&blocked, ending_signals[i]);
    sigprocmask(SIG_BLOCK, &blocked, &previous);
    return previous;
}

bool interrupts_are_pending(void)
{
    sigset_t pending;

    sigpending(&pending);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(ending_signals); i++) {
        struct sigaction action;

        if (sigismember(&pending, ending_signals[i]) && sigaction(ending_signals[i], NULL, &action) == 0 &&
            action.sa_handler != SIG_IGN)
            return true;
    }
    return false;
}

void interrupts_allow(const sigset_t *previous)
{
    sigprocmask(SIG_SETMASK, previous, NULL);
}
