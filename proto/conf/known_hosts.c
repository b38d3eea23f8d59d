/* known_hosts.c - see known_hosts.h. */
#include "proto/conf/known_hosts.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/file.h"
#include "proto/lock/config.h"

enum { FILE_MAX = 64 * 1024, STACK_BYTES = 256 * 1024 }; /* the guard locks its memory */

char *known_hosts_read(void)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (hf_read_file(KNOWN_HOSTS_COPY, FILE_MAX, &text) != 0 &&
        hf_read_file(KNOWN_HOSTS, FILE_MAX, &text) != 0)
        return hf_strdup("");
    return hf_strdup(hf_buf_text(&text));
}

char *known_hosts_find(const char *text, const char *name)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);

    for (char *rest = copy, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (strcmp(strsep(&line, " "), name) == 0 && line != NULL && !host_is_name(line))
            return hf_strdup(line);
    return NULL;
}

char *known_hosts_apply(const char *text, const char *server)
{
    char host[256], port[8];
    HF_CLEANUP(hf_freep)
    char *address = arbiter_address_parse(server, host, port) ? known_hosts_find(text, host) : NULL;

    return address == NULL ? NULL : host_with_port(address, port);
}

bool host_is_name(const char *host)
{
    struct addrinfo *found;

    if (getaddrinfo(host, NULL, &(struct addrinfo){.ai_flags = AI_NUMERICHOST}, &found) != 0)
        return true;
    freeaddrinfo(found);
    return false;
}

char *host_with_port(const char *address, const char *port)
{
    return hf_asprintf(strchr(address, ':') != NULL ? "[%s]:%s" : "%s:%s", address, port);
}

/* --- a lookup with a time limit --- */

/* The thread owns this, and may outlive the caller's interest. */
struct question {
    char *name;
    int fd;
};

struct answer {
    int failure;
    char address[NI_MAXHOST];
};

static void *answer_question(void *data)
{
    struct question *question = data;
    struct addrinfo *found;
    struct answer answer = {
        getaddrinfo(question->name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found), ""};

    if (answer.failure == 0) {
        answer.failure = getnameinfo(found->ai_addr, found->ai_addrlen, answer.address,
                                     sizeof(answer.address), NULL, 0, NI_NUMERICHOST);
        freeaddrinfo(found);
    }
    send(question->fd, &answer, sizeof(answer), MSG_NOSIGNAL);
    close(question->fd);
    free(question->name);
    free(question);
    return NULL;
}

/* Takes the descriptor.  Without a thread, the lookup has no time limit. */
static void ask_question(const char *name, int fd)
{
    struct question *question = hf_memdup(&(struct question){hf_strdup(name), fd}, sizeof(*question));
    pthread_attr_t attributes;
    pthread_t thread;
    sigset_t all, old;

    sigfillset(&all);
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    pthread_sigmask(SIG_SETMASK, &all, &old);
    if (pthread_create(&thread, &attributes, answer_question, question) != 0)
        answer_question(question);
    pthread_sigmask(SIG_SETMASK, &old, NULL);
    pthread_attr_destroy(&attributes);
}

struct hf_error *host_look_up(const char *name, int limit_ms, char **address)
{
    struct answer answer;
    bool is_answered;
    int ends[2];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
        return hf_error_errno(errno, "cannot create a socket");
    ask_question(name, ends[1]);
    is_answered = poll(&(struct pollfd){.fd = ends[0], .events = POLLIN}, 1, limit_ms) == 1 &&
                  recv(ends[0], &answer, sizeof(answer), 0) == (ssize_t)sizeof(answer);
    close(ends[0]);
    if (!is_answered || answer.failure != 0)
        return hf_error_new(HF_FAILED, "%s",
                            is_answered ? gai_strerror(answer.failure) : "the name service does not answer");
    *address = hf_strdup(answer.address);
    return NULL;
}
