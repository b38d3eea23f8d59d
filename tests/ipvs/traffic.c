/* traffic.c - servers and clients for the load balancer's tests.  Each side is a single process, because
 * processes are expensive in User Mode Linux.
 *
 *     traffic serve NAME@ADDRESS:PORT...    each server answers any input with its name
 *     traffic client                        reads commands from stdin and prints one line for each
 *
 * The client's commands are:
 *
 *     open N ADDRESS:PORT [FROM]    opens N connections from the address FROM, and uses each once
 *     silent N ADDRESS:PORT         opens N connections without sending anything
 *     ask                           uses all open connections: "200 answer, 0 silent, 0 closed"
 *     fetch N ADDRESS:PORT [FROM]   makes N short connections and counts them by server: "3*a 3*b";
 *                                   failures appear under the names "closed" and "silent"
 *     close                         closes all connections */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { MOST = 2048, NAME = 16, WAIT_MS = 4000 };

static struct pollfd fds[MOST];
static char names[MOST][NAME]; /* the name of the server on each socket */
static int count;

static int64_t now_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* "10.0.0.1:80" or "[fd00::1]:80". */
static socklen_t parse(const char *text, struct sockaddr_storage *to)
{
    struct sockaddr_in *four = (struct sockaddr_in *)to;
    struct sockaddr_in6 *six = (struct sockaddr_in6 *)to;
    char address[64] = "";
    const char *colon = strrchr(text, ':');

    memset(to, 0, sizeof(*to));
    if (colon == NULL || colon - text >= (int)sizeof(address)) {
        fprintf(stderr, "traffic: '%s', expected ADDRESS:PORT\n", text);
        exit(2);
    }
    if (*text == '[') {
        memcpy(address, text + 1, (size_t)(colon - text) - 2);
        six->sin6_family = AF_INET6;
        six->sin6_port = htons((uint16_t)strtoul(colon + 1, NULL, 10));
        inet_pton(AF_INET6, address, &six->sin6_addr);
        return sizeof(*six);
    }
    memcpy(address, text, (size_t)(colon - text));
    four->sin_family = AF_INET;
    four->sin_port = htons((uint16_t)strtoul(colon + 1, NULL, 10));
    inet_pton(AF_INET, address, &four->sin_addr);
    return sizeof(*four);
}

static void add(int fd, const char *name)
{
    if (count == MOST) {
        fprintf(stderr, "traffic: more than %d connections\n", MOST);
        exit(1);
    }
    fds[count] = (struct pollfd){fd, POLLIN, 0};
    snprintf(names[count++], NAME, "%s", name);
}

static void drop(int i)
{
    close(fds[i].fd);
    fds[i] = fds[--count];
    memcpy(names[i], names[count], NAME);
}

/* --- servers --- */

static int serve(char **servers, int listeners)
{
    for (int i = 0; i < listeners; i++) {
        struct sockaddr_storage at;
        char *address = strchr(servers[i], '@');
        socklen_t length;
        int fd, one = 1;

        if (address == NULL) {
            fprintf(stderr, "traffic: '%s', expected NAME@ADDRESS:PORT\n", servers[i]);
            return 2;
        }
        *address++ = '\0';
        length = parse(address, &at);
        fd = socket(at.ss_family, SOCK_STREAM, 0);
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
        if (at.ss_family == AF_INET6)
            setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &one, sizeof(one));
        if (bind(fd, (struct sockaddr *)&at, length) != 0 || listen(fd, 512) != 0) {
            perror(address);
            return 1;
        }
        add(fd, servers[i]);
    }
    for (;;) {
        poll(fds, (nfds_t)count, -1);
        for (int i = count - 1; i >= 0; i--) {
            char heard[256];

            if (fds[i].revents == 0)
                continue;
            if (i < listeners)
                add(accept(fds[i].fd, NULL, NULL), names[i]);
            else if (recv(fds[i].fd, heard, sizeof(heard), 0) <= 0 ||
                     send(fds[i].fd, names[i], strlen(names[i]), MSG_NOSIGNAL) < 0)
                drop(i);
        }
    }
}

/* --- clients --- */

static void open_one(const char *to, const char *from)
{
    const struct timeval most = {.tv_sec = WAIT_MS / 1000};
    struct sockaddr_storage at, source;
    socklen_t length = parse(to, &at);
    int fd = socket(at.ss_family, SOCK_STREAM, 0);
    bool done;

    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &most, sizeof(most));
    done = from == NULL || bind(fd, (struct sockaddr *)&source, parse(from, &source)) == 0;
    if (done && connect(fd, (struct sockaddr *)&at, length) == 0) {
        add(fd, "");
        return;
    }
    close(fd);
    add(-1, errno == EINPROGRESS || errno == EAGAIN || errno == ETIMEDOUT ? "silent" : "closed");
}

/* Sends a request on each connection from index first on, and records which server answers. */
static void ask(int first)
{
    int waiting = 0;
    int64_t end = now_ms() + WAIT_MS;

    for (int i = first; i < count; i++) {
        if (fds[i].fd < 0)
            continue;
        strcpy(names[i], "silent");
        if (send(fds[i].fd, "?", 1, MSG_NOSIGNAL) == 1)
            waiting++;
        else
            strcpy(names[i], "closed");
    }
    while (waiting > 0 && now_ms() < end) {
        poll(fds + first, (nfds_t)(count - first), 100);
        for (int i = first; i < count; i++) {
            ssize_t got;

            if (fds[i].fd < 0 || fds[i].revents == 0 || strcmp(names[i], "silent") != 0)
                continue;
            got = recv(fds[i].fd, names[i], NAME - 1, MSG_DONTWAIT);
            if (got > 0)
                names[i][got] = '\0';
            else
                strcpy(names[i], "closed");
            waiting--;
        }
    }
}

static int by_name(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* "3*a 3*b" */
static void tell_names(int first)
{
    static char sorted[MOST][NAME];

    memcpy(sorted, names[first], (size_t)(count - first) * NAME);
    qsort(sorted, (size_t)(count - first), NAME, by_name);
    for (int i = 0, same; i < count - first; i += same) {
        for (same = 1; i + same < count - first && strcmp(sorted[i], sorted[i + same]) == 0;)
            same++;
        printf("%s%d*%s", i == 0 ? "" : " ", same, sorted[i]);
    }
    putchar('\n');
}

static void tell_sums(void)
{
    int silent = 0, closed = 0;

    for (int i = 0; i < count; i++) {
        silent += strcmp(names[i], "silent") == 0;
        closed += strcmp(names[i], "closed") == 0;
    }
    printf("%d answer, %d silent, %d closed\n", count - silent - closed, silent, closed);
}

static void obey(const char *order, int number, const char *to, const char *from)
{
    int first = count;

    if (strcmp(order, "ask") == 0) {
        ask(0);
        tell_sums();
        return;
    }
    if (to != NULL)
        for (int i = 0; i < number; i++)
            open_one(to, from);
    if (strcmp(order, "silent") != 0 && strcmp(order, "close") != 0)
        ask(first);
    if (strcmp(order, "fetch") == 0)
        tell_names(first);
    else
        printf("%d\n", count);
    while (count > (strcmp(order, "fetch") == 0 ? first : strcmp(order, "close") == 0 ? 0 : MOST))
        drop(count - 1);
}

static int client(void)
{
    char line[256];

    while (fgets(line, sizeof(line), stdin) != NULL) {
        char *words[4] = {NULL}, *rest = line;

        for (int i = 0; i < 4 && rest != NULL; i++)
            words[i] = strsep(&rest, " \n");
        obey(words[0], words[1] == NULL ? 0 : (int)strtol(words[1], NULL, 10), words[2],
             words[3] == NULL || *words[3] == '\0' ? NULL : words[3]);
        fflush(stdout);
    }
    return 0;
}

int main(int argc, char **argv)
{
    const struct rlimit descriptors = {MOST + 64, MOST + 64};

    setrlimit(RLIMIT_NOFILE, &descriptors);
    if (argc > 2 && strcmp(argv[1], "serve") == 0)
        return serve(argv + 2, argc - 2);
    if (argc == 2 && strcmp(argv[1], "client") == 0)
        return client();
    fprintf(stderr, "usage: traffic serve NAME@ADDRESS:PORT... | traffic client\n");
    return 2;
}
