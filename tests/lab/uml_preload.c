/* uml_preload.c - lets User Mode Linux 6.1 run on processors with AMX.
 *
 * That kernel sets its processes' floating-point registers from a buffer of a fixed size.  The host accepts
 * only the full size, which AMX has made larger, so this ptrace() pads the buffer. */
#include <elf.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

enum { STATE_MAX = 32768 };

/* The caller has one thread, and a small stack. */
static long set_padded_state(pid_t pid, const struct iovec *given)
{
    static char state[STATE_MAX];
    static struct iovec whole;

    if (whole.iov_base == NULL) {
        whole = (struct iovec){state, sizeof(state)};
        if (syscall(SYS_ptrace, PTRACE_GETREGSET, pid, NT_X86_XSTATE, &whole) != 0)
            whole.iov_len = 0;
    }
    if (given->iov_len >= whole.iov_len)
        return syscall(SYS_ptrace, PTRACE_SETREGSET, pid, NT_X86_XSTATE, given);
    memcpy(state, given->iov_base, given->iov_len);
    return syscall(SYS_ptrace, PTRACE_SETREGSET, pid, NT_X86_XSTATE, &whole);
}

long ptrace(enum __ptrace_request request, ...)
{
    va_list arguments;
    void *address, *data;
    long word;
    pid_t pid;

    va_start(arguments, request);
    pid = va_arg(arguments, pid_t);
    address = va_arg(arguments, void *);
    data = va_arg(arguments, void *);
    va_end(arguments);
    if (request == PTRACE_SETREGSET && (size_t)address == NT_X86_XSTATE)
        return set_padded_state(pid, data);
    if (request != PTRACE_PEEKTEXT && request != PTRACE_PEEKDATA && request != PTRACE_PEEKUSER)
        return syscall(SYS_ptrace, request, pid, address, data);
    if (syscall(SYS_ptrace, request, pid, address, &word) != 0)
        return -1;
    errno = 0;
    return word;
}
