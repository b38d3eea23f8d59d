/* statement.c - parses a statement into a service; see service.h.
 *
 * A statement starts with the service's address or mark.  `to' begins a server, `check' the check for all
 * servers, and `own-check' the check for the preceding server.  Other words apply to the latest of these. */
#include <inttypes.h>
#include <linux/ip_vs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/service/service.h"
#include "lib/alloc.h"
#include "lib/ini.h"

enum {
    WEIGHT_MOST = 65535,
    SLOW_LEAST_MS = 1000,
    DRAIN_MS = 10 * 60 * 1000,
    COMMAND_MOST = 4096,
};

/* A drain or maintenance order.  It may appear before its server, or match no server. */
struct standing_order {
    enum order order;
    struct endpoint at;
    int64_t until;
};

/* A sum of weights, or a percentage of the total weight. */
struct amount {
    uint32_t value;
    bool percent;
};

enum part { PART_SERVICE, PART_SERVER, PART_CHECK };

struct reader {
    struct words words;
    struct service *service;
    struct check *common, *check; /* check: the one being parsed */
    struct notify *notify;        /* the command that the previous word gave, or NULL */
    enum part part;
    struct standing_order *orders;
    size_t count, capacity;
    struct amount quorum, hysteresis;
};

struct word {
    const char *name;
    unsigned parts; /* bit mask of the parts in which the word is allowed */
    struct hf_error *(*take)(struct reader *reader);
};

/* --- the service --- */

static struct real_server *last_server(struct reader *reader)
{
    return &reader->service->servers[reader->service->count - 1];
}

static struct hf_error *take_scheduler(struct reader *reader)
{
    snprintf(reader->service->scheduler, SCHEDULER_TEXT, "%s", reader->words.word);
    return NULL;
}

/* Parses nat, fullnat, dr or tun.  The words ipip, gue PORT and gre imply tun. */
static struct hf_error *take_forward(struct reader *reader)
{
    static const struct {
        const char *name;
        enum forward forward;
        uint8_t type;
    } ways[] = {{"nat", FORWARD_NAT, 0},
                {"fullnat", FORWARD_NAT, 0},
                {"dr", FORWARD_DR, 0},
                {"tun", FORWARD_TUN, IP_VS_CONN_F_TUNNEL_TYPE_IPIP},
                {"ipip", FORWARD_TUN, IP_VS_CONN_F_TUNNEL_TYPE_IPIP},
                {"gue", FORWARD_TUN, IP_VS_CONN_F_TUNNEL_TYPE_GUE},
                {"gre", FORWARD_TUN, IP_VS_CONN_F_TUNNEL_TYPE_GRE}};
    struct service *service = reader->service;
    bool of_server = reader->part == PART_SERVER;
    enum forward *forward = of_server ? &last_server(reader)->forward : &service->forward;
    struct tunnel *tunnel = of_server ? &last_server(reader)->tunnel : &service->tunnel;
    uint32_t port = 0;
    struct hf_error *error = NULL;
    size_t i = 0;

    while (strcmp(ways[i].name, reader->words.word) != 0)
        i++;
    if (ways[i].type == IP_VS_CONN_F_TUNNEL_TYPE_GUE)
        error = words_number(&reader->words, 1, 65535, &port);
    *forward = ways[i].forward;
    *tunnel = (struct tunnel){.type = ways[i].type, .port = (uint16_t)port};
    service->masquerade = service->masquerade || strcmp(ways[i].name, "fullnat") == 0;
    return error;
}

/* Parses checksum or remote-checksum, which apply to gue and gre. */
static struct hf_error *take_checksum(struct reader *reader)
{
    struct tunnel *tunnel =
        reader->part == PART_SERVER ? &last_server(reader)->tunnel : &reader->service->tunnel;

    if (tunnel->type == IP_VS_CONN_F_TUNNEL_TYPE_IPIP)
        return hf_error_new(HF_USAGE, "'%s' must follow 'gue PORT' or 'gre'", reader->words.word);
    tunnel->flags =
        *reader->words.word == 'c' ? IP_VS_TUNNEL_ENCAP_FLAG_CSUM : IP_VS_TUNNEL_ENCAP_FLAG_REMCSUM;
    return NULL;
}

/* tcp-timeout, fin-timeout, udp-timeout. */
static struct hf_error *take_timeout(struct reader *reader)
{
    struct timeouts *timeouts = &reader->service->timeouts;
    uint32_t ms, *to = *reader->words.word == 't'   ? &timeouts->tcp
                       : *reader->words.word == 'f' ? &timeouts->fin
                                                    : &timeouts->udp;
    struct hf_error *error = words_duration(&reader->words, 1000, &ms);

    if (error == NULL)
        *to = ms / 1000;
    return error;
}

static struct hf_error *take_engine(struct reader *reader)
{
    char *name;
    struct hf_error *error = words_argument(&reader->words, "a persistence engine such as sip", &name);

    if (error != NULL)
        return error;
    if (*name == '\0' || strlen(name) >= SCHEDULER_TEXT)
        return hf_error_new(HF_USAGE, "invalid engine '%s', expected a persistence engine such as sip", name);
    snprintf(reader->service->engine, SCHEDULER_TEXT, "%s", name);
    return NULL;
}

static struct hf_error *take_sync(struct reader *reader)
{
    char *name;
    struct hf_error *error = words_argument(&reader->words, "an interface, auto or none", &name);

    if (error != NULL)
        return error;
    if (*name == '\0' || strlen(name) >= INTERFACE_TEXT)
        return hf_error_new(HF_USAGE, "invalid sync '%s', expected an interface, auto or none", name);
    snprintf(reader->service->sync, INTERFACE_TEXT, "%s", name);
    return NULL;
}

/* Parses an additional ADDRESS:PORT of the service. */
static struct hf_error *take_also(struct reader *reader)
{
    char *text;
    struct hf_error *error =
        words_argument(&reader->words, "an address and port such as 10.0.0.10:443", &text);

    if (error != NULL)
        return error;
    if (reader->service->ranges.count == 0)
        return hf_error_new(HF_USAGE, "'also' cannot be used with a firewall mark");
    error = address_group_add(&reader->service->ranges, text);
    reader->service->key = service_key_of(&reader->service->ranges);
    return error;
}

static struct hf_error *take_ipv6(struct reader *reader)
{
    return service_key_take_ipv6(&reader->service->key);
}

static struct hf_error *take_persist(struct reader *reader)
{
    uint32_t ms;
    struct hf_error *error = words_duration(&reader->words, 1000, &ms);

    if (error == NULL)
        reader->service->persist = ms / 1000;
    reader->service->flags |= IP_VS_SVC_F_PERSISTENT;
    return error;
}

static struct hf_error *take_netmask(struct reader *reader)
{
    uint32_t length;
    struct hf_error *error = words_number(&reader->words, 1, 128, &length);

    if (error != NULL)
        return error;
    if (reader->service->key.at.family == AF_INET && length > 32)
        return hf_error_new(HF_USAGE, "invalid netmask '%u', expected 1 to 32 for IPv4", length);
    reader->service->netmask =
        reader->service->key.at.family == AF_INET6 ? length : htonl(length == 32 ? ~0U : ~(~0U >> length));
    return NULL;
}

static struct hf_error *take_flag(struct reader *reader)
{
    static const struct {
        const char *name, *scheduler;
        uint32_t flag;
    } flags[] = {{"one-packet", NULL, IP_VS_SVC_F_ONEPACKET},
                 {"sh-fallback", "sh", IP_VS_SVC_F_SCHED_SH_FALLBACK},
                 {"sh-port", "sh", IP_VS_SVC_F_SCHED_SH_PORT},
                 {"mh-fallback", "mh", IP_VS_SVC_F_SCHED1},
                 {"mh-port", "mh", IP_VS_SVC_F_SCHED2}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(flags); i++) {
        if (strcmp(flags[i].name, reader->words.word) != 0)
            continue;
        if (flags[i].scheduler != NULL && strcmp(flags[i].scheduler, reader->service->scheduler) != 0)
            return hf_error_new(HF_USAGE, "'%s' must follow scheduler %s", reader->words.word,
                                flags[i].scheduler);
        reader->service->flags |= flags[i].flag;
    }
    return NULL;
}

/* "3", "50%". */
static struct hf_error *take_amount(struct reader *reader, uint32_t least, struct amount *amount)
{
    char *text;
    struct hf_error *error = words_argument(&reader->words, "a sum of weights or a percentage", &text);
    size_t length;

    if (error != NULL)
        return error;
    length = strlen(text);
    amount->percent = length > 0 && text[length - 1] == '%';
    if (amount->percent)
        text[length - 1] = '\0';
    if (hf_ini_number(text, false, least, amount->percent ? 100 : UINT32_MAX, &amount->value))
        return NULL;
    return hf_error_new(
        HF_USAGE, "invalid %s '%s%s', expected a sum of weights such as 2, or a percentage such as 50%%",
        reader->words.word, text, amount->percent ? "%" : "");
}

static struct hf_error *take_quorum(struct reader *reader)
{
    return take_amount(reader, 1, &reader->quorum);
}

static struct hf_error *take_hysteresis(struct reader *reader)
{
    return take_amount(reader, 0, &reader->hysteresis);
}

static struct hf_error *take_initial(struct reader *reader)
{
    char *state;
    struct hf_error *error = words_argument(&reader->words, "up or down", &state);

    if (error != NULL)
        return error;
    reader->service->initial_up = strcmp(state, "up") == 0;
    if (reader->service->initial_up || strcmp(state, "down") == 0)
        return NULL;
    return hf_error_new(HF_USAGE, "invalid initial '%s', expected up or down", state);
}

static struct hf_error *take_slow_start(struct reader *reader)
{
    return words_duration(&reader->words, SLOW_LEAST_MS, &reader->service->slow_ms);
}

/* notify-up, notify-down (of a server, or all), quorum-up, quorum-down. */
static struct hf_error *take_command(struct reader *reader)
{
    bool up = strcmp(strchr(reader->words.word, '-'), "-up") == 0, quorum = *reader->words.word == 'q';
    char *command;
    struct notify *to = quorum ? reader->service->quorum : reader->service->notify;
    struct hf_error *error = words_argument(&reader->words, "a command", &command);

    if (error != NULL)
        return error;
    if (*command == '\0' || strlen(command) > COMMAND_MOST)
        return hf_error_new(HF_USAGE, "%s has a command of %zu bytes, expected 1 to %d", reader->words.word,
                            strlen(command), COMMAND_MOST);
    if (reader->part == PART_SERVER)
        to = reader->service->servers[reader->service->count - 1].notify;
    reader->notify = &to[up];
    free(to[up].command);
    free(HF_STEAL(to[up].user));
    to[up].command = hf_strdup(command);
    return NULL;
}

static struct hf_error *take_user(struct reader *reader, struct notify *notify)
{
    char *user;
    struct hf_error *error = words_argument(&reader->words, "a user name", &user);

    if (error != NULL)
        return error;
    if (notify == NULL)
        return hf_error_new(HF_USAGE, "'user' must follow a check, or come directly after the command of "
                                      "notify-up, notify-down, quorum-up or quorum-down");
    if (*user == '\0')
        return hf_error_new(HF_USAGE, "invalid user '', expected a user name");
    notify->user = hf_strdup(user);
    return NULL;
}

static struct hf_error *take_attribute(struct reader *reader)
{
    char *name;
    struct hf_error *error = words_argument(&reader->words, "the name of a node attribute", &name);

    if (error != NULL)
        return error;
    free(reader->service->attribute);
    reader->service->attribute = hf_strdup(name);
    return NULL;
}

static struct hf_error *take_panic(struct reader *reader)
{
    words_optional(&reader->words, "all");
    reader->service->panic = true;
    return NULL;
}

static struct hf_error *take_cut(struct reader *reader)
{
    reader->service->cut = true;
    return NULL;
}

static struct hf_error *take_on_down(struct reader *reader)
{
    char *way;
    struct hf_error *error = words_argument(&reader->words, "cut or drain", &way);

    if (error != NULL)
        return error;
    reader->service->cut = strcasecmp(way, "cut") == 0;
    if (reader->service->cut || strcasecmp(way, "drain") == 0)
        return NULL;
    return hf_error_new(HF_USAGE, "invalid on-down '%s', expected cut or drain", way);
}

static struct hf_error *take_drain(struct reader *reader)
{
    return words_duration(&reader->words, 0, &reader->service->drain_ms);
}

static struct hf_error *server_address(struct reader *reader, struct endpoint *at)
{
    const struct service_key *key = &reader->service->key;
    char *text;
    struct hf_error *error = words_argument(&reader->words, "the address of a server", &text);

    if (error == NULL)
        error = endpoint_parse(text, at);
    if (error == NULL && at->port == 0)
        at->port = key->at.port;
    return error;
}

static struct hf_error *take_sorry(struct reader *reader)
{
    return server_address(reader, &reader->service->sorry);
}

/* --- servers --- */

static struct hf_error *take_to(struct reader *reader)
{
    struct service *service = reader->service;
    struct real_server *server;

    if (service->count == SERVICE_SERVERS_MAX)
        return hf_error_new(HF_USAGE, "the service has too many servers; the limit is %d",
                            SERVICE_SERVERS_MAX);
    hf_grow(&service->servers, &service->capacity, service->count + 1, sizeof(*service->servers));
    server = &service->servers[service->count++];
    *server = (struct real_server){.weight = 1, .forward = service->forward, .tunnel = service->tunnel};
    reader->part = PART_SERVER;
    return server_address(reader, &server->at);
}

static struct hf_error *take_weight(struct reader *reader)
{
    return words_number(&reader->words, 0, WEIGHT_MOST, &last_server(reader)->weight);
}

static struct hf_error *take_most(struct reader *reader)
{
    return words_number(&reader->words, 0, UINT32_MAX, &last_server(reader)->most);
}

static struct hf_error *take_least(struct reader *reader)
{
    return words_number(&reader->words, 0, UINT32_MAX, &last_server(reader)->least);
}

/* Parses ADDRESS or, with an end time, ADDRESS@2026-07-01T12:00:00Z.  Without a port, the order applies to
 * all servers at that address. */
static struct hf_error *take_order(struct reader *reader)
{
    struct standing_order *order;
    char *text;
    struct hf_error *error = words_argument(&reader->words, "the address of a server", &text);

    if (error != NULL)
        return error;
    hf_grow(&reader->orders, &reader->capacity, reader->count + 1, sizeof(*reader->orders));
    order = &reader->orders[reader->count++];
    order->order = strcmp(reader->words.word, "drained") == 0 ? ORDER_DRAIN : ORDER_MAINTENANCE;
    return order_parse(text, &order->at, &order->until);
}

static void apply_orders(struct reader *reader)
{
    for (size_t i = 0; i < reader->count * reader->service->count; i++) {
        const struct standing_order *order = &reader->orders[i / reader->service->count];
        struct real_server *server = &reader->service->servers[i % reader->service->count];
        struct endpoint at = order->at;

        if (at.port == 0)
            at.port = server->at.port;
        if (endpoint_equal(&at, &server->at) && order->until > server->orders[order->order])
            server->orders[order->order] = order->until;
    }
    free(reader->orders);
}

/* --- checks --- */

static struct hf_error *take_check(struct reader *reader)
{
    bool own = strcmp(reader->words.word, "own-check") == 0;
    struct check **to = &reader->common;
    struct hf_error *error;

    if (own && reader->service->count == 0)
        return hf_error_new(HF_USAGE, "'own-check' must follow 'to ADDRESS'");
    if (own)
        to = &last_server(reader)->check;
    if (*to != NULL)
        return hf_error_new(HF_USAGE, "unexpected '%s': a check is already defined", reader->words.word);
    error = check_parse(&reader->words, to);
    reader->check = *to;
    reader->part = PART_CHECK;
    return error;
}

/* --- the statement --- */

#define IN_SERVICE (1U << PART_SERVICE)
#define IN_SERVER (1U << PART_SERVER)
#define IN_CHECK (1U << PART_CHECK)
#define ANYWHERE (IN_SERVICE | IN_SERVER | IN_CHECK)

static const struct word words[] = {
    {"to", ANYWHERE, take_to}, /* first, because it may occur thousands of times */
    {"rr", IN_SERVICE, take_scheduler},
    {"wrr", IN_SERVICE, take_scheduler},
    {"lc", IN_SERVICE, take_scheduler},
    {"wlc", IN_SERVICE, take_scheduler},
    {"lblc", IN_SERVICE, take_scheduler},
    {"lblcr", IN_SERVICE, take_scheduler},
    {"dh", IN_SERVICE, take_scheduler},
    {"sh", IN_SERVICE, take_scheduler},
    {"sed", IN_SERVICE, take_scheduler},
    {"nq", IN_SERVICE, take_scheduler},
    {"fo", IN_SERVICE, take_scheduler},
    {"ovf", IN_SERVICE, take_scheduler},
    {"mh", IN_SERVICE, take_scheduler},
    {"twos", IN_SERVICE, take_scheduler},
    {"ipv6", IN_SERVICE, take_ipv6},
    {"one-packet", IN_SERVICE, take_flag},
    {"sh-fallback", IN_SERVICE, take_flag},
    {"sh-port", IN_SERVICE, take_flag},
    {"mh-fallback", IN_SERVICE, take_flag},
    {"mh-port", IN_SERVICE, take_flag},
    {"persist", IN_SERVICE, take_persist},
    {"netmask", IN_SERVICE, take_netmask},
    {"quorum", IN_SERVICE, take_quorum},
    {"hysteresis", IN_SERVICE, take_hysteresis},
    {"initial", IN_SERVICE, take_initial},
    {"slow-start", IN_SERVICE, take_slow_start},
    {"quorum-up", IN_SERVICE, take_command},
    {"quorum-down", IN_SERVICE, take_command},
    {"notify-up", IN_SERVICE | IN_SERVER, take_command},
    {"notify-down", IN_SERVICE | IN_SERVER, take_command},
    {"attribute", IN_SERVICE, take_attribute},
    {"panic", IN_SERVICE, take_panic},
    {"cut", IN_SERVICE, take_cut},
    {"on-down", IN_SERVICE, take_on_down},
    {"drain", IN_SERVICE, take_drain},
    {"drain-timeout", IN_SERVICE, take_drain},
    {"sorry", IN_SERVICE, take_sorry},
    {"also", IN_SERVICE, take_also},
    {"engine", IN_SERVICE, take_engine},
    {"tcp-timeout", IN_SERVICE, take_timeout},
    {"fin-timeout", IN_SERVICE, take_timeout},
    {"udp-timeout", IN_SERVICE, take_timeout},
    {"sync", IN_SERVICE, take_sync},
    {"fullnat", IN_SERVICE, take_forward},
    {"nat", IN_SERVICE | IN_SERVER, take_forward},
    {"dr", IN_SERVICE | IN_SERVER, take_forward},
    {"tun", IN_SERVICE | IN_SERVER, take_forward},
    {"ipip", IN_SERVICE | IN_SERVER, take_forward},
    {"gue", IN_SERVICE | IN_SERVER, take_forward},
    {"gre", IN_SERVICE | IN_SERVER, take_forward},
    {"checksum", IN_SERVICE | IN_SERVER, take_checksum},
    {"remote-checksum", IN_SERVICE | IN_SERVER, take_checksum},
    {"drained", ANYWHERE, take_order},
    {"maintenance", ANYWHERE, take_order},
    {"weight", IN_SERVER, take_weight},
    {"most", IN_SERVER, take_most},
    {"least", IN_SERVER, take_least},
    {"check", ANYWHERE, take_check},
    {"own-check", ANYWHERE, take_check},
};

bool service_is_scheduler(const char *word)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (words[i].take == take_scheduler && strcmp(words[i].name, word) == 0)
            return true;
    return false;
}

static const char *const part_names[] = {"the service", "a server ('to ADDRESS')", "a check ('check KIND')"};

static struct hf_error *take_word(struct reader *reader)
{
    struct notify *previous = HF_STEAL(reader->notify);

    if (reader->part == PART_CHECK && check_has_word(reader->words.word))
        return check_take_word(reader->check, &reader->words);
    if (strcmp(reader->words.word, "user") == 0)
        return take_user(reader, previous);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++) {
        if (strcmp(words[i].name, reader->words.word) != 0)
            continue;
        if ((words[i].parts & 1U << reader->part) != 0)
            return words[i].take(reader);
        return hf_error_new(HF_USAGE, "'%s' is not an option of %s; it belongs to %s", reader->words.word,
                            part_names[reader->part],
                            part_names[words[i].parts & IN_SERVICE ? PART_SERVICE : PART_SERVER]);
    }
    if (check_has_word(reader->words.word))
        return hf_error_new(HF_USAGE, "'%s' is not an option of %s; it belongs to %s", reader->words.word,
                            part_names[reader->part], part_names[PART_CHECK]);
    if (reader->part == PART_SERVICE && reader->service->count == 0)
        return hf_error_new(HF_USAGE,
                            "unknown keyword '%s', expected a scheduler (rr wrr lc wlc sh mh ...), nat, dr, "
                            "tun, persist, quorum, sorry, check or 'to ADDRESS'",
                            reader->words.word);
    return hf_error_new(HF_USAGE, "unknown keyword '%s' in the options of %s", reader->words.word,
                        part_names[reader->part]);
}

/* --- validation of the whole statement --- */

static struct hf_error *server_fits(const struct service *service, const struct real_server *server)
{
    char text[ENDPOINT_TEXT];

    endpoint_text(&server->at, text);
    if (server->forward != FORWARD_TUN && server->at.family != service->key.at.family)
        return hf_error_new(HF_USAGE,
                            "server %s and the service have different address families, which requires 'tun'",
                            text);
    if (server->forward != FORWARD_NAT && service->key.mark == 0 && server->at.port != service->key.at.port)
        return hf_error_new(HF_USAGE,
                            "server %s: dr and tun cannot change the port\n"
                            "hint: use port %u, or 'nat'",
                            text, service->key.at.port);
    if (server->check->via && service->ranges.count == 0)
        return hf_error_new(HF_USAGE, "'via service' cannot be used with a firewall mark");
    if (server->at.port == 0 && check_needs_port(server->check))
        return hf_error_new(HF_USAGE,
                            "server %s has no port to check\n"
                            "hint: add 'port NUMBER' after the check",
                            text);
    return NULL;
}

static int by_endpoint(const void *a, const void *b)
{
    const struct real_server *x = a, *y = b;

    return memcmp(&x->at, &y->at, sizeof(x->at));
}

static uint64_t amount_of(const struct amount *amount, uint64_t all)
{
    return amount->percent ? (all * amount->value + 99) / 100 : amount->value;
}

/* Rejects a quorum that could never be reached or never be lost. */
static struct hf_error *take_sums(struct reader *reader, uint64_t all)
{
    uint64_t quorum = amount_of(&reader->quorum, all), hysteresis = amount_of(&reader->hysteresis, all);

    if (quorum + hysteresis > all && quorum != 0) {
        HF_CLEANUP(hf_freep)
        char *on_top = hysteresis == 0 ? hf_strdup("") : hf_asprintf(" and hysteresis %" PRIu64, hysteresis);

        return hf_error_new(
            HF_USAGE, "quorum %" PRIu64 "%s cannot be reached: the total weight of the servers is %" PRIu64,
            quorum, on_top, all);
    }
    if (hysteresis != 0 && hysteresis >= quorum)
        return hf_error_new(HF_USAGE, "hysteresis %" PRIu64 " must be less than the quorum of %" PRIu64,
                            hysteresis, quorum);
    reader->service->enough = quorum == 0 ? 1 : (uint32_t)(quorum + hysteresis);
    reader->service->least = quorum == 0 ? 1 : (uint32_t)(quorum - hysteresis);
    return NULL;
}

static struct hf_error *check_whole(struct reader *reader)
{
    struct service *service = reader->service;
    uint64_t weight = 0;
    struct hf_error *error;
    char text[ENDPOINT_TEXT];

    if (service->key.mark == 0 && service->key.at.port == 0 && service->persist == 0)
        return hf_error_new(HF_USAGE, "the service has no port\n"
                                      "hint: add one such as :80, or add 'persist TIME' to serve all ports");
    if (*service->engine != '\0' && service->persist == 0)
        return hf_error_new(HF_USAGE, "engine %s requires 'persist TIME'", service->engine);
    if (service->netmask == 0)
        service->netmask = service->key.at.family == AF_INET6 ? 128 : ~0U;
    if (service->count == 0)
        return hf_error_new(HF_USAGE, "the service has no servers\n"
                                      "hint: add 'to ADDRESS'");
    for (size_t i = 0; i < service->count; i++) {
        weight += service->servers[i].weight;
        if ((error = server_fits(service, &service->servers[i])) != NULL)
            return error;
    }
    if ((error = take_sums(reader, weight)) != NULL)
        return error;
    qsort(service->servers, service->count, sizeof(*service->servers), by_endpoint);
    for (size_t i = 1; i < service->count; i++) {
        if (!endpoint_equal(&service->servers[i - 1].at, &service->servers[i].at))
            continue;
        endpoint_text(&service->servers[i].at, text);
        return hf_error_new(HF_USAGE, "server %s is listed twice", text);
    }
    return NULL;
}

/* Servers without their own check get the service's.  In a group, a server without a port is checked at the
 * group's first port. */
static void spread_check(struct reader *reader)
{
    struct service *service = reader->service;
    const struct address_range *range = service->ranges.count == 0 ? NULL : &service->ranges.at[0];

    if (reader->common == NULL)
        reader->common = check_new(range != NULL && range->protocol == IPPROTO_TCP ? CHECK_TCP : CHECK_NONE);
    for (size_t i = 0; i < service->count; i++) {
        struct real_server *server = &service->servers[i];

        if (server->check == NULL)
            server->check = check_hold(reader->common);
        if (range != NULL && server->at.port == 0 && check_needs_port(server->check))
            server->check->at.port = range->first.port;
    }
    check_release(reader->common);
}

/* Returns the subject of the phrase that was just parsed. */
static enum phrase phrase_of(const struct reader *reader)
{
    if (strcmp(reader->words.word, "drained") == 0 || strcmp(reader->words.word, "maintenance") == 0)
        return PHRASE_ORDER;
    if (reader->part == PART_CHECK && reader->check == reader->common)
        return PHRASE_CHECK;
    return reader->part == PART_SERVICE ? PHRASE_SERVICE : PHRASE_SERVER;
}

/* Frees the spare capacity, because a service is long-lived and gains no servers after parsing. */
static void trim_servers(struct service *service)
{
    if (service->count == service->capacity)
        return;
    service->servers = hf_realloc(service->servers, service->count, sizeof(*service->servers));
    service->capacity = service->count;
}

struct hf_error *service_parse_phrases(const char *statement, struct service **service,
                                       phrase_listener *listener, void *context)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(statement);
    struct reader reader = {.words.text = copy, .service = hf_calloc(1, sizeof(**service))};
    struct hf_error *error;
    size_t begin;

    *reader.service = (struct service){.scheduler = "wlc", .drain_ms = DRAIN_MS, .sync = SYNC_AUTO};
    reader.words.word = words_next(&reader.words);
    error = service_key_take(&reader.words, &reader.service->ranges, &reader.service->key);
    begin = (size_t)(reader.words.text - copy);
    if (error == NULL && listener != NULL)
        listener(context, PHRASE_KEY, "", statement, begin);
    while (error == NULL && (reader.words.word = words_keyword(&reader.words)) != NULL) {
        size_t end;

        error = take_word(&reader);
        end = (size_t)(reader.words.text - copy);
        if (error == NULL && listener != NULL)
            listener(context, phrase_of(&reader), reader.words.word, statement + begin, end - begin);
        begin = end;
    }
    if (error == NULL && reader.words.open)
        error = hf_error_new(HF_USAGE, "missing closing quote (\")");
    spread_check(&reader);
    apply_orders(&reader);
    if (error == NULL)
        error = check_whole(&reader);
    if (error != NULL)
        service_free(HF_STEAL(reader.service));
    else
        trim_servers(reader.service);
    *service = reader.service;
    return error;
}

struct hf_error *service_parse(const char *statement, struct service **service)
{
    return service_parse_phrases(statement, service, NULL, NULL);
}
