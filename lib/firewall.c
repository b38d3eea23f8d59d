/* firewall.c - see firewall.h. */
#include "lib/firewall.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/buf.h"

enum { WORDS_MAX = 64, DEPTH_MAX = 16, ADDRESS_BITS = 128 };

/* Whether a rule matches the packet. */
enum match { NO, MAYBE, YES };

/* The verdict on the packet. NEXT leaves the decision to later rules. */
enum fate { PASSES, DROPPED, NEXT };

struct walk {
    const char *table, *table_end; /* the text of the table that the chain is in */
    const struct firewall_packet *packet;
    bool leaves; /* the packet is outgoing */
};

/* --- text --- */

/* The next line, or the end. */
static const char *next_line(const char *at)
{
    at += strcspn(at, "\n");
    return at + (*at == '\n');
}

/* Returns the end of a word, a "quoted text" or a { list }. */
static const char *word_end(const char *at, const char *end)
{
    char last = *at == '"' ? '"' : *at == '{' ? '}' : ' ';

    for (at++; at < end && *at != last; at++)
        continue;
    return at < end && last != ' ' ? at + 1 : at;
}

static size_t split(const char *line, const char *end, char *words[WORDS_MAX])
{
    size_t count = 0;

    while (count < WORDS_MAX) {
        while (line < end && strchr(" \t", *line) != NULL)
            line++;
        if (line >= end)
            break;
        const char *behind = word_end(line, end);
        bool quoted = *line == '"' && behind > line + 1;
        words[count++] = hf_strndup(line + quoted, (size_t)(behind - line) - (quoted ? 2 : 0));
        line = behind;
    }
    return count;
}

static void free_words(char *words[WORDS_MAX], size_t count)
{
    for (size_t i = 0; i < count; i++)
        free(words[i]);
}

/* Returns the body of the section that starts with head, within [text, end). */
static const char *find_section(const char *text, const char *end, const char *head, const char **section_end)
{
    size_t length = strlen(head);

    for (const char *line = text; line < end; line = next_line(line)) {
        const char *begin = line + strspn(line, " \t");

        if (strncmp(begin, head, length) != 0 || strncmp(begin + length, " {", 2) != 0)
            continue;
        size_t indent = (size_t)(begin - line);
        const char *body = next_line(line);
        for (*section_end = body; *section_end < end; *section_end = next_line(*section_end))
            if (strspn(*section_end, " \t") == indent && (*section_end)[indent] == '}')
                return body;
        return body;
    }
    return NULL;
}

/* --- what rules compare --- */

static bool in_net(const char *net, const char *address)
{
    unsigned char wanted[16] = {0}, given[16] = {0};
    const char *slash = strchr(net, '/');
    HF_CLEANUP(hf_freep) char *host = hf_strndup(net, slash != NULL ? (size_t)(slash - net) : strlen(net));
    int family = strchr(address, ':') != NULL ? AF_INET6 : AF_INET;
    unsigned long bits = slash != NULL ? strtoul(slash + 1, NULL, 10) : family == AF_INET ? 32 : ADDRESS_BITS;

    if (inet_pton(family, host, wanted) != 1 || inet_pton(family, address, given) != 1 || bits > ADDRESS_BITS)
        return false;
    for (unsigned long i = 0; i < bits; i++)
        if (((wanted[i / 8] ^ given[i / 8]) >> (7 - i % 8) & 1) != 0)
            return false;
    return true;
}

static bool is_range(const char *text)
{
    return strchr(text, '-') != NULL;
}

static enum match match_port(const char *value, const struct firewall_packet *packet)
{
    char *rest;
    unsigned long low = strtoul(value, &rest, 10), high = *rest == '-' ? strtoul(rest + 1, &rest, 10) : low;

    if (*rest != '\0')
        return MAYBE;
    return packet->port >= low && packet->port <= high ? YES : NO;
}

static enum match match_address(const char *value, const struct firewall_packet *packet)
{
    if (packet->peer == NULL || is_range(value) || strspn(value, "0123456789abcdef.:/") != strlen(value))
        return MAYBE;
    return in_net(value, packet->peer) ? YES : NO;
}

static enum match match_protocol(const char *value, const struct firewall_packet *packet)
{
    return strcmp(value, packet->protocol) == 0 ? YES : NO;
}

static enum match match_interface(const char *value, const struct firewall_packet *packet)
{
    size_t length = strlen(value);

    if (strcmp(value, "lo") == 0)
        return NO;
    if (packet->interface == NULL)
        return MAYBE;
    if (length > 0 && value[length - 1] == '*')
        return strncmp(value, packet->interface, length - 1) == 0 ? YES : NO;
    return strcmp(value, packet->interface) == 0 ? YES : NO;
}

/* The packet is the first of its connection. */
static enum match match_state(const char *value, const struct firewall_packet *packet)
{
    return strcmp(value, "new") == 0 || strcmp(value, "untracked") == 0 ? YES : NO;
}

static enum match match_never(const char *value, const struct firewall_packet *packet)
{
    return NO;
}

typedef enum match matcher(const char *value, const struct firewall_packet *packet);

/* Matches a value or a comma-separated list, with or without braces. For a verdict map, sets *verdict from
 * the matching entry. */
static enum match match_any(matcher *matches, const char *values, const struct firewall_packet *packet,
                            char **verdict)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(values);
    enum match best = NO;

    if (*values == '@') { /* a named set or map */
        if (verdict != NULL)
            *verdict = hf_strdup("accept");
        return MAYBE;
    }
    for (char *rest = copy, *value; (value = strsep(&rest, ",{}")) != NULL;) {
        char *colon = verdict != NULL ? strstr(value, " : ") : NULL;
        enum match one;

        value += strspn(value, " \"");
        if (*value == '\0')
            continue;
        if (colon != NULL)
            *colon = '\0';
        value[strcspn(value, " \"")] = '\0';
        one = matches(value, packet);
        if (one <= best)
            continue;
        best = one;
        if (colon != NULL) {
            free(*verdict);
            *verdict = hf_strdup(colon + strlen(" : "));
        }
    }
    return best;
}

/* --- a rule --- */

struct selector {
    const char *first, *second; /* second is NULL for a one-word selector */
    matcher *matches;
    const char *protocol; /* the protocol that it applies to, or NULL for any */
};

static const struct selector *find_selector(const struct walk *walk, char **words, size_t count)
{
    static const struct selector in[] = {{"ip", "saddr", match_address, NULL},
                                         {"ip6", "saddr", match_address, NULL},
                                         {"iif", NULL, match_interface, NULL},
                                         {"iifname", NULL, match_interface, NULL}},
                                 out[] = {{"ip", "daddr", match_address, NULL},
                                          {"ip6", "daddr", match_address, NULL},
                                          {"oif", NULL, match_interface, NULL},
                                          {"oifname", NULL, match_interface, NULL}},
                                 always[] = {{"ct", "state", match_state, NULL},
                                             {"ct", "status", match_never, NULL},
                                             {"meta", "l4proto", match_protocol, NULL},
                                             {"ip", "protocol", match_protocol, NULL},
                                             {"ip6", "nexthdr", match_protocol, NULL},
                                             {"udp", "dport", match_port, "udp"},
                                             {"tcp", "dport", match_port, "tcp"},
                                             {"th", "dport", match_port, NULL}};
    const struct selector *lists[] = {always, walk->leaves ? out : in};
    const size_t counts[] = {HF_ARRAY_LENGTH(always), HF_ARRAY_LENGTH(in)};

    for (size_t l = 0; l < HF_ARRAY_LENGTH(lists); l++)
        for (size_t i = 0; i < counts[l]; i++) {
            const struct selector *one = &lists[l][i];

            if (strcmp(words[0], one->first) == 0 &&
                (one->second == NULL || (count > 1 && strcmp(words[1], one->second) == 0)))
                return one;
        }
    return NULL;
}

static enum match both(enum match one, enum match other)
{
    return one < other ? one : other;
}

/* Returns the number of words in a statement that does not affect matching, such as `counter'. Returns 0 for
 * anything else. */
static size_t skip_statement(char **words, size_t count)
{
    static const char *const with_value[] = {"comment", "prefix", "level", "group",
                                             "packets", "bytes",  "flags"};

    if (strcmp(words[0], "counter") == 0 || strcmp(words[0], "log") == 0)
        return 1;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(with_value); i++)
        if (strcmp(words[0], with_value[i]) == 0)
            return count > 1 ? 2 : 1;
    return 0;
}

static bool is_verdict(const char *word)
{
    static const char *const verdicts[] = {"accept", "drop", "reject", "return",
                                           "jump",   "goto", "queue",  "continue"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(verdicts); i++)
        if (strncmp(word, verdicts[i], strlen(verdicts[i])) == 0)
            return true;
    return false;
}

/* Evaluates the condition at words, and returns how many words it has. */
static size_t take_condition(const struct walk *walk, char **words, size_t count, enum match *match,
                             char **verdict)
{
    const struct selector *selector = find_selector(walk, words, count);
    size_t at;
    enum match one;
    bool negated, mapped;

    if (selector == NULL) {
        *match = both(*match, MAYBE);
        return 1;
    }
    at = selector->second == NULL ? 1 : 2;
    negated = at < count && strcmp(words[at], "!=") == 0;
    mapped = at < count && strcmp(words[at], "vmap") == 0;
    at += negated || mapped;
    one = at < count ? match_any(selector->matches, words[at], walk->packet, mapped ? verdict : NULL) : MAYBE;
    if (negated)
        one = one == YES ? NO : one == NO ? YES : MAYBE;
    if (selector->protocol != NULL && strcmp(selector->protocol, walk->packet->protocol) != 0)
        one = NO;
    *match = both(*match, one);
    return at + 1;
}

static enum fate run_chain(const struct walk *walk, const char *name, int depth);

/* Applies the verdict of a rule that certainly or possibly matches the packet. */
static enum fate follow(const struct walk *walk, enum match match, const char *verdict, int depth)
{
    enum fate fate = PASSES;

    if (strncmp(verdict, "drop", 4) == 0 || strncmp(verdict, "reject", 6) == 0)
        return match == YES ? DROPPED : NEXT;
    if (strncmp(verdict, "continue", 8) == 0)
        return NEXT;
    if (strncmp(verdict, "jump ", 5) == 0 || strncmp(verdict, "goto ", 5) == 0)
        fate = run_chain(walk, verdict + 5, depth + 1);
    if (fate == NEXT && *verdict == 'g')
        fate = PASSES; /* the return path of a goto is not followed */
    return fate == DROPPED && match != YES ? NEXT : fate;
}

static enum fate run_rule(const struct walk *walk, const char *line, const char *end, int depth,
                          bool *returns)
{
    char *words[WORDS_MAX];
    size_t count = split(line, end, words);
    HF_CLEANUP(hf_freep) char *verdict = NULL;
    enum match match = YES;
    enum fate fate = NEXT;

    for (size_t i = 0; i < count && verdict == NULL && match != NO;) {
        size_t skipped = skip_statement(words + i, count - i);

        if (skipped > 0)
            i += skipped;
        else if (strcmp(words[i], "xt") == 0 && i + 1 < count && strcmp(words[i + 1], "target") == 0)
            verdict = hf_strdup("accept"); /* an iptables target that cannot be evaluated */
        else if (is_verdict(words[i]))
            verdict = hf_asprintf("%s %s", words[i], i + 1 < count ? words[i + 1] : "");
        else
            i += take_condition(walk, words + i, count - i, &match, &verdict);
    }
    free_words(words, count);
    if (match == NO || verdict == NULL)
        return NEXT;
    if (strncmp(verdict, "return", 6) != 0)
        fate = follow(walk, match, verdict, depth);
    else if (match == YES)
        *returns = true;
    else
        fate = PASSES; /* evaluation may continue in another chain */
    return fate;
}

static enum fate run_rules(const struct walk *walk, const char *at, const char *end, int depth)
{
    bool returns = false;
    enum fate fate = NEXT;

    for (; at < end && fate == NEXT && !returns; at = next_line(at))
        fate = run_rule(walk, at, at + strcspn(at, "\n"), depth, &returns);
    return fate;
}

static enum fate run_chain(const struct walk *walk, const char *name, int depth)
{
    HF_CLEANUP(hf_freep) char *head = hf_asprintf("chain %.*s", (int)strcspn(name, " "), name);
    const char *end,
        *body = depth > DEPTH_MAX ? NULL : find_section(walk->table, walk->table_end, head, &end);

    return body == NULL ? PASSES : run_rules(walk, body, end, depth);
}

/* --- the commands --- */

static void put_command(struct hf_buf *cure, const struct firewall_packet *packet, const char *family,
                        const char *table, const char *chain, bool leaves)
{
    bool is_iptables =
        strcmp(table, "filter") == 0 && (strcmp(chain, "INPUT") == 0 || strcmp(chain, "OUTPUT") == 0);

    if (strcmp(table, "firewalld") == 0 && !leaves && packet->service == NULL) {
        hf_buf_printf(cure, "firewall-cmd --permanent --add-port=%u/%s && firewall-cmd --reload",
                      packet->port, packet->protocol);
    } else if (strcmp(table, "firewalld") == 0 && !leaves) {
        hf_buf_printf(cure, "firewall-cmd --permanent --add-service=%s && firewall-cmd --reload",
                      packet->service);
    } else if (is_iptables) {
        hf_buf_printf(cure, "%s -I %s -p %s", strcmp(family, "ip6") == 0 ? "ip6tables" : "iptables", chain,
                      packet->protocol);
        if (packet->port != 0)
            hf_buf_printf(cure, " --dport %u", packet->port);
        hf_buf_puts(cure, " -j ACCEPT");
    } else if (packet->port != 0) {
        hf_buf_printf(cure, "nft insert rule %s %s %s %s dport %u accept", family, table, chain,
                      packet->protocol, packet->port);
    } else {
        hf_buf_printf(cure, "nft insert rule %s %s %s meta l4proto %s accept", family, table, chain,
                      packet->protocol);
    }
}

/* Evaluates a base chain, such as `type filter hook input priority filter; policy drop;'. */
static void try_chain(struct walk *walk, const char *family, const char *table, const char *line,
                      struct hf_buf *cure)
{
    HF_CLEANUP(hf_freep)
    char *name = hf_strndup(line + strlen("chain "), strcspn(line + strlen("chain "), " {\n"));
    const char *head = next_line(line), *body = next_line(head), *end;
    HF_CLEANUP(hf_freep) char *type = hf_strndup(head, strcspn(head, "\n"));
    HF_CLEANUP(hf_freep) char *section = hf_asprintf("chain %s", name);
    enum fate fate;

    if (strstr(type, "type filter hook ") == NULL ||
        (strstr(type, "hook input ") == NULL && strstr(type, "hook output ") == NULL))
        return;
    walk->leaves = strstr(type, "hook output ") != NULL;
    if ((walk->leaves && walk->packet->service == NULL) ||
        find_section(walk->table, walk->table_end, section, &end) == NULL)
        return;
    fate = run_rules(walk, body, end, 0);
    if (fate != DROPPED && (fate != NEXT || strstr(type, "policy drop") == NULL))
        return;
    if (cure->length > 0)
        hf_buf_puts(cure, " && ");
    put_command(cure, walk->packet, family, table, name, walk->leaves);
}

char *firewall_cure(const char *ruleset, const struct firewall_packet *packet)
{
    bool is_ipv6 = packet->peer != NULL && strchr(packet->peer, ':') != NULL;
    struct hf_buf cure = {0};

    for (const char *line = ruleset; *line != '\0'; line = next_line(line)) {
        char family[16], table[128];
        HF_CLEANUP(hf_freep) char *section = NULL;
        struct walk walk = {.packet = packet};

        if (sscanf(line, "table %15s %127s {", family, table) != 2 ||
            (strcmp(family, "inet") != 0 && strcmp(family, is_ipv6 ? "ip6" : "ip") != 0))
            continue;
        section = hf_asprintf("table %s %s", family, table);
        walk.table = find_section(line, line + strlen(line), section, &walk.table_end);
        for (const char *at = walk.table; at != NULL && at < walk.table_end; at = next_line(at))
            if (strncmp(at, "\tchain ", 7) == 0)
                try_chain(&walk, family, table, at + 1, &cure);
    }
    return cure.length > 0 ? hf_buf_take(&cure) : NULL;
}
