/* control_name.c - see control_name.h. */
#include "lib/control_name.h"

#include <poll.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/alloc.h"

/* libqb pads the name with zeros to the full length of the address. */
static int open_socket(const char *name, struct sockaddr_un *address)
{
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    snprintf(address->sun_path + 1, sizeof(address->sun_path) - 1, "%s", name);
    return socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

bool control_name_is_free(const char *name)
{
    struct sockaddr_un address;
    int fd = open_socket(name, &address);
    bool is_free;

    if (fd < 0)
        return false;
    is_free = bind(fd, (struct sockaddr *)&address, sizeof(address)) == 0;
    close(fd);
    return is_free;
}

bool control_name_holder(const char *name, struct ucred *holder)
{
    struct sockaddr_un address;
    socklen_t length = sizeof(*holder);
    int fd = open_socket(name, &address);
    bool found;

    if (fd < 0)
        return false;
    found = connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
            getsockopt(fd, SOL_SOCKET, SO_PEERCRED, holder, &length) == 0;
    close(fd);
    return found;
}

/* A server closes a connection that ends without a request. */
bool control_name_hangs(const char *name, int timeout_ms)
{
    struct sockaddr_un address;
    struct pollfd probe = {.fd = open_socket(name, &address), .events = POLLIN};
    bool hangs;

    if (probe.fd < 0)
        return false;
    hangs = connect(probe.fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
            shutdown(probe.fd, SHUT_WR) == 0 && poll(&probe, 1, timeout_ms) == 0;
    close(probe.fd);
    return hangs;
}

bool control_name_is_served(const char *name)
{
    struct ucred holder;

    return control_name_holder(name, &holder) && (holder.uid == 0 || holder.uid == geteuid());
}

char *control_name_path(const char *name)
{
    return hf_asprintf(HF_RUNDIR "/%s.socket-name", name);
}

char *control_name_substitute(const char *name)
{
    HF_CLEANUP(hf_freep) char *path = control_name_path(name);
    char substitute[sizeof(struct sockaddr_un)] = "";
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t length;

    if (fd < 0)
        return NULL;
    length = read(fd, substitute, sizeof(substitute) - 1);
    close(fd);
    return length > 0 && control_name_is_served(substitute) ? hf_strdup(substitute) : NULL;
}
