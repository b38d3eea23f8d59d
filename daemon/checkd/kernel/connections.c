/* connections.c - see connections.h. */
#include "daemon/checkd/kernel/connections.h"

#include <arpa/inet.h>
#include <linux/ip_vs.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

enum {
    HEADER = 8,
    IPV4_BYTES = 36,
    IPV6_BYTES = 72,
    COUNT_MOST = 255,
    TYPE_IPV6 = 1,
    MESSAGE_VERSION = 1,
};

/* --- the list --- */

/* The connection states that are worth synchronizing, with the kernel's numbers for them. */
static const struct {
    const char *protocol, *state;
    uint16_t number, state_number;
} states[] = {
    {"TCP", "ESTABLISHED", IPPROTO_TCP, 1},   {"TCP", "FIN_WAIT", IPPROTO_TCP, 4},
    {"TCP", "CLOSE_WAIT", IPPROTO_TCP, 7},    {"UDP", "UDP", IPPROTO_UDP, 0},
    {"SCTP", "ESTABLISHED", IPPROTO_SCTP, 8},
};

/* Parses the whole text as a number.  Returns false if it is invalid or greater than most. */
static bool number(const char *text, int base, unsigned long most, uint32_t *value)
{
    char *end;
    unsigned long read = strtoul(text, &end, base);

    *value = (uint32_t)read;
    return end != text && *end == '\0' && read <= most;
}

/* "0A000001", or an IPv6 address with all its digits. */
static bool take_address(const char *text, const char *port, struct endpoint *at)
{
    uint32_t address, of_port;

    *at = (struct endpoint){0};
    if (!number(port, 16, UINT16_MAX, &of_port))
        return false;
    at->port = (uint16_t)of_port;
    if (strchr(text, ':') != NULL) {
        at->family = AF_INET6;
        return inet_pton(AF_INET6, text, at->address) == 1;
    }
    at->family = AF_INET;
    if (!number(text, 16, UINT32_MAX, &address))
        return false;
    address = htonl(address);
    memcpy(at->address, &address, sizeof(address));
    return true;
}

/* A persistence template has client port 0.  Its protocol is "IP" if the service uses a firewall mark. */
static bool take_state(const char *protocol, const char *state, struct connection *connection)
{
    connection->persistent = connection->client.port == 0;
    if (connection->persistent && strcmp(protocol, "IP") == 0) {
        connection->protocol = IPPROTO_IP;
        return true;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(states); i++) {
        connection->protocol = states[i].number;
        connection->state = connection->persistent ? 0 : states[i].state_number;
        if (strcmp(states[i].protocol, protocol) == 0 &&
            (connection->persistent || strcmp(states[i].state, state) == 0))
            return true;
    }
    return false;
}

/* An entry of a sync message has one address family.  Connections through a tunnel to a server of the other
 * family can stay in the list after their service was changed. */
static bool has_one_family(const struct connection *connection)
{
    return connection->service.family == connection->client.family &&
           connection->server.family == connection->client.family;
}

bool connection_parse(char *line, struct connection *connection)
{
    enum { PROTOCOL, CLIENT, CLIENT_PORT, SERVICE, SERVICE_PORT, SERVER, SERVER_PORT, STATE, LEFT, FIELDS };
    char *fields[FIELDS + 1], *rest = line, *word;
    size_t count = 0;

    while (count <= FIELDS && (word = strsep(&rest, " ")) != NULL)
        if (*word != '\0')
            fields[count++] = word;
    /* Lines with more fields have a persistence engine's data.  The kernel synchronizes those connections
     * with their next packet. */
    return count == FIELDS && number(fields[LEFT], 10, UINT32_MAX, &connection->left) &&
           connection->left > 0 && take_address(fields[CLIENT], fields[CLIENT_PORT], &connection->client) &&
           take_address(fields[SERVICE], fields[SERVICE_PORT], &connection->service) &&
           take_address(fields[SERVER], fields[SERVER_PORT], &connection->server) &&
           has_one_family(connection) && take_state(fields[PROTOCOL], fields[STATE], connection);
}

/* --- the message --- */

static void put(struct connection_message *message, uint32_t value, size_t size)
{
    while (size-- > 0)
        message->bytes[message->length++] = (uint8_t)(value >> (8 * size));
}

static void put_address(struct connection_message *message, const struct endpoint *at)
{
    size_t size = at->family == AF_INET6 ? 16 : 4;

    memcpy(message->bytes + message->length, at->address, size);
    message->length += size;
}

/* Finds the service of a connection by its destination or by its firewall mark.  A persistence template
 * stores the mark in place of the service's address. */
static const struct table_service *service_of(const struct connection *connection, const struct table *table)
{
    struct service_key key = {.at = connection->service, .protocol = connection->protocol};
    const struct table_service *service;

    if (connection->protocol == IPPROTO_IP) {
        memcpy(&key.mark, key.at.address, sizeof(key.mark));
        key.mark = ntohl(key.mark);
        key.at = (struct endpoint){.family = connection->client.family};
        return table_find(table, &key);
    }
    service = table_find(table, &key);

    for (size_t i = 0; service == NULL && i < table->count; i++) {
        const struct table_service *other = &table->services[i];
        struct endpoint any = connection->server;

        any.port = 0;
        if (other->key.mark != 0 && other->key.at.family == connection->client.family &&
            (table_find_server(other, &connection->server) != NULL || table_find_server(other, &any) != NULL))
            service = other;
    }
    return service;
}

static uint32_t flags_of(const struct connection *connection, const struct table_service *service)
{
    struct endpoint any = connection->server;
    const struct table_server *server = NULL;
    uint32_t flags = connection->persistent ? IP_VS_CONN_F_TEMPLATE : 0;

    any.port = 0;
    if (service != NULL)
        server = table_find_server(service, &connection->server);
    if (service != NULL && server == NULL)
        server = table_find_server(service, &any);
    if (server != NULL)
        flags |= server->forward;
    if (server != NULL && server->forward != FORWARD_NAT)
        flags |= IP_VS_CONN_F_NOOUTPUT;
    return flags;
}

bool connection_add(struct connection_message *message, uint8_t id, const struct connection *connection,
                    const struct table *table)
{
    bool ipv6 = connection->client.family == AF_INET6;
    size_t size = ipv6 ? IPV6_BYTES : IPV4_BYTES, end;
    const struct table_service *service = service_of(connection, table);

    if (message->length == 0)
        message->length = HEADER;
    if (message->length + size > sizeof(message->bytes) || message->count == COUNT_MOST)
        return false;
    put(message, ipv6 ? TYPE_IPV6 : 0, 1);
    put(message, connection->protocol, 1);
    put(message, (uint32_t)size, 2);
    put(message, flags_of(connection, service), 4);
    put(message, connection->state, 2);
    put(message, connection->client.port, 2);
    put(message, connection->service.port, 2);
    put(message, connection->server.port, 2);
    put(message, service == NULL ? 0 : service->key.mark, 4);
    put(message, connection->left, 4);
    put_address(message, &connection->client);
    put_address(message, &connection->service);
    put_address(message, &connection->server);
    /* Update the length and the count in the header. */
    end = message->length;
    message->length = 0;
    put(message, 0, 1);
    put(message, id, 1);
    put(message, (uint32_t)end, 2);
    put(message, ++message->count, 1);
    put(message, MESSAGE_VERSION, 1);
    put(message, 0, 2);
    message->length = end;
    return true;
}
