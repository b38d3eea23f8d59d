/* proxy_ports.c - see proxy_ports.h. */
#include "daemon/holdfastd/observe/proxy_ports.h"

#include <glob.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/file.h"
#include "proto/facts/facts.h"

/* The columns of /proc/net/tcp. */
enum { LOCAL = 1, STATE = 3, INODE = 9, COLUMNS };

static bool is_proxy(const char *process)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/comm", process);
    HF_CLEANUP(hf_buf_free) struct hf_buf name = {0};

    if (hf_read_file(path, 64, &name) != 0 || name.length == 0)
        return false;
    name.data[strcspn(name.data, "\n")] = '\0';
    return facts_proxy_agent(name.data) != NULL;
}

/* Appends the targets of the process's descriptors, such as "socket:[1234]". */
static void add_descriptors(const char *process, struct hf_buf *targets)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("%s/fd/*", process);
    glob_t found = {0};

    glob(pattern, GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char target[32];
        ssize_t length = readlink(found.gl_pathv[i], target, sizeof(target));

        if (length > 0)
            hf_buf_add(targets, target, (size_t)length);
    }
    globfree(&found);
}

/* The kernel prints an address as 32-bit words in hexadecimal, followed by a colon and the port. */
static struct proxy_port parse_port(int family, const char *text)
{
    struct proxy_port port = {.family = family};
    size_t digits = strcspn(text, ":");

    for (size_t i = 0; i < digits / 8 && i < HF_ARRAY_LENGTH(port.address.words); i++) {
        char word[9] = "";

        memcpy(word, text + 8 * i, 8);
        port.address.words[i] = (uint32_t)strtoul(word, NULL, 16);
    }
    if (text[digits] == ':')
        port.port = (uint16_t)strtoul(text + digits + 1, NULL, 16);
    return port;
}

static void add_if_listening(struct proxy_ports *ports, int family, char *line, const char *descriptors)
{
    char *column[COLUMNS], *rest = NULL, target[32];

    for (size_t i = 0; i < COLUMNS; i++)
        if ((column[i] = strtok_r(i == 0 ? line : NULL, " ", &rest)) == NULL)
            return;
    snprintf(target, sizeof(target), "socket:[%s]", column[INODE]);
    if (strtol(column[STATE], NULL, 16) == TCP_LISTEN && strstr(descriptors, target) != NULL)
        ports->item[ports->count++] = parse_port(family, column[LOCAL]);
}

static void read_table(struct proxy_ports *ports, int family, const char *path, const char *descriptors)
{
    FILE *table = fopen(path, "re");
    char line[256];

    if (table == NULL)
        return;
    while (ports->count < PROXY_PORTS_MAX && fgets(line, sizeof(line), table) != NULL)
        add_if_listening(ports, family, line, descriptors);
    fclose(table);
}

void proxy_ports_find(struct proxy_ports *ports)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf descriptors = {0};
    glob_t processes = {0};

    glob("/proc/[0-9]*", GLOB_NOSORT, NULL, &processes);
    for (size_t i = 0; i < processes.gl_pathc; i++)
        if (is_proxy(processes.gl_pathv[i]))
            add_descriptors(processes.gl_pathv[i], &descriptors);
    globfree(&processes);
    ports->count = 0;
    read_table(ports, AF_INET, "/proc/net/tcp", hf_buf_text(&descriptors));
    read_table(ports, AF_INET6, "/proc/net/tcp6", hf_buf_text(&descriptors));
}
