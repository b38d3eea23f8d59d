/* ldirectord_checks.c - the health checks of an ldirectord.cf as checks of holdfast-checkd. */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "cli/import/ldirectord.h"

/* The check that is being written. */
struct check {
    const struct ldirectord_section *section;
    const struct virtual_service *service;
    struct import *import;
    const char *request, *receive; /* request: without a leading '/' */
    long port;                     /* 0: the check has none */
    struct hf_buf text;
};

struct protocol {
    const char *name;
    long port;         /* its standard port */
    const char *words; /* the first words of the check */
    void (*write)(struct check *check, const struct protocol *protocol);
};

static void put(struct check *check, const char *word, const char *value)
{
    if (*value != '\0')
        hf_buf_printf(&check->text, " %s %s", word, virtual_quote(check->import, value));
}

static const char *value_of(const struct check *check, const char *name)
{
    return ldirectord_value(check->section, name, "");
}

/* The remark goes to the setting, or to the section if the setting has its default. */
static void look(const struct check *check, const char *name, const char *text)
{
    const struct import_item *item = ldirectord_own(check->section, name);

    import_look(check->import, item != NULL ? item : check->section->item, "%s", text);
}

static bool is_udp(const struct check *check)
{
    return strcmp(check->service->protocol, "udp") == 0;
}

/* --- checktype=negotiate --- */

/* ldirectord applies the expression to each line or record of the answer. */
static void put_line_match(struct check *check)
{
    put(check, "match",
        hf_arena_printf(check->import->arena, "%s%s", strpbrk(check->receive, "^$") != NULL ? "(?m)" : "",
                        check->receive));
}

/* The request of a real server may be a whole URL. */
static const char *take_url(struct check *check, const struct protocol *protocol, const char **at)
{
    size_t length = strlen(protocol->name);
    struct virtual_address address;

    if (strncmp(check->request, protocol->name, length) != 0 ||
        strncmp(check->request + length, "://", 3) != 0)
        return check->request;

    const char *host = check->request + length + 3, *path = strchrnul(host, '/');

    if (virtual_parse_address(check->import,
                              hf_arena_strndup(check->import->arena, host, (size_t)(path - host)), "tcp",
                              &address) &&
        !address.is_name) {
        address.port = address.port != 0 ? address.port : protocol->port;
        *at = virtual_address_text(check->import, &address);
        check->port = 0;
    } else {
        look(check, "request", "the check goes to the real server, not to the host in the URL");
    }
    return path + (*path == '/');
}

static void write_http(struct check *check, const struct protocol *protocol)
{
    const char *at = "", *path = take_url(check, protocol, &at);

    hf_buf_printf(&check->text, "%s %s", protocol->words,
                  virtual_quote(check->import, hf_arena_printf(check->import->arena, "/%s", path)));
    put(check, "at", at);
    put(check, "host", value_of(check, "virtualhost"));
    put(check, "method", strcasecmp(value_of(check, "httpmethod"), "HEAD") == 0 ? "HEAD" : "");
    if (*check->receive == '\0')
        return;
    put(check, "status", "200-299");
    put(check, "match", check->receive);
    look(check, "receive", "the check does not follow redirects: the request must name the final page");
}

static void write_dns(struct check *check, const struct protocol *protocol)
{
    unsigned parts[4];
    int end = 0;
    const char *name = *check->request == '\0' ? "." : check->request;
    /* NOLINTNEXTLINE(cert-err34-c): three digits cannot overflow. */
    bool reverse = sscanf(name, "%3u.%3u.%3u.%3u%n", parts, parts + 1, parts + 2, parts + 3, &end) == 4 &&
                   name[end] == '\0';

    if (reverse)
        hf_buf_printf(&check->text, "dns %u.%u.%u.%u.in-addr.arpa type PTR", parts[3], parts[2], parts[1],
                      parts[0]);
    else
        hf_buf_printf(&check->text, "dns %s", virtual_quote(check->import, name));
    put_line_match(check);
    if (*check->receive == '\0')
        look(check, "service",
             "without receive, ldirectord counts every DNS server as down; now any answer is enough");
    if (!is_udp(check))
        look(check, "service", "the DNS check uses UDP, although the service uses TCP");
}

/* The request has one escape, \n. */
static void write_simple(struct check *check, const struct protocol *protocol)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    for (const char *at = check->request; *at != '\0'; at++) {
        if (*at == '\\' && at[1] == 'n') {
            hf_buf_puts(&bytes, "%0a");
            at++;
        } else if (*at == '%') {
            hf_buf_puts(&bytes, "%25");
        } else {
            hf_buf_putc(&bytes, *at);
        }
    }
    hf_buf_puts(&check->text, is_udp(check) ? "udp" : "tcp");
    put(check, "send", hf_buf_text(&bytes));
    if (*check->receive == '\0')
        hf_buf_puts(&check->text, " expect \"\"");
    else
        put_line_match(check);
}

static void write_database(struct check *check, const struct protocol *protocol)
{
    hf_buf_puts(&check->text, protocol->words);
    put(check, "user", value_of(check, "login"));
    put(check, "password", value_of(check, "passwd"));
    put(check, "database", value_of(check, "database"));
    look(check, "request",
         "the check logs in, but does not run the query; hint: use 'check command' if the query matters");
}

static void write_plain(struct check *check, const struct protocol *protocol)
{
    hf_buf_puts(&check->text, protocol->words);
}

static void write_greeting(struct check *check, const struct protocol *protocol)
{
    write_plain(check, protocol);
    if (*value_of(check, "login") != '\0' || strcmp(protocol->name, "ftp") == 0)
        look(check, "login",
             "the check reads the greeting, but does not log in; hint: use 'check command' for more");
}

static void write_port_only(struct check *check, const struct protocol *protocol)
{
    hf_buf_puts(&check->text, is_udp(check) ? "udp" : "tcp");
    look(check, "service",
         hf_arena_printf(check->import->arena,
                         "Holdfast has no %s check and only tests the port; "
                         "hint: use 'check command' for more",
                         protocol->name));
}

static const struct protocol protocols[] = {
    {"http", 80, "http", write_http},
    {"https", 443, "https", write_http},
    {"smtp", 25, "smtp", write_plain},
    {"submission", 587, "smtp", write_plain},
    {"dns", 53, "", write_dns},
    {"simpletcp", 0, "", write_simple},
    {"mysql", 3306, "mysql", write_database},
    {"pgsql", 5432, "postgres", write_database},
    {"ftp", 21, "tcp match ^2", write_greeting},
    {"nntp", 119, "tcp match ^2", write_greeting},
    {"pop", 110, "tcp expect +OK", write_greeting},
    {"pops", 995, "tcp tls expect +OK", write_greeting},
    {"imap", 143, "tcp expect \"* OK\"", write_greeting},
    {"imaps", 993, "tcp tls expect \"* OK\"", write_greeting},
    {"ldap", 389, "", write_port_only},
    {"ldaps", 636, "", write_port_only},
    {"oracle", 1521, "", write_port_only},
    {"radius", 1812, "", write_port_only},
    {"http_proxy", 3128, "", write_port_only},
    {"sip", 5060, "", write_port_only},
};

/* By the setting "service", else by the port of the virtual service.  NULL: none. */
static const struct protocol *find_protocol(const struct check *check)
{
    const char *name = value_of(check, "service");
    long port = check->service->at.port;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(protocols); i++)
        if (*name != '\0' ? strcasecmp(protocols[i].name, name) == 0 : port != 0 && protocols[i].port == port)
            return &protocols[i];
    return NULL;
}

/* --- the other types --- */

/* The program gets the address and port of the service, then those of the server. */
static void write_command(struct check *check, bool is_perl, long server_port)
{
    struct import *import = check->import;
    const struct virtual_service *service = check->service;
    const char *own = service->mark != 0 ? hf_arena_printf(import->arena, "%ld", service->mark)
                      : service->ipv6    ? hf_arena_printf(import->arena, "'[%s]'", service->at.host)
                                         : service->at.host;
    const char *line =
        hf_arena_printf(import->arena, "%s%s %s %ld %s %ld", is_perl ? "perl " : "",
                        import_quoted(import, ldirectord_value(check->section, "checkcommand", "/bin/true")),
                        own, service->at.port, service->ipv6 ? "\"[$1]\"" : "$1", server_port);

    import_note_program(import, service->item, ldirectord_value(check->section, "checkcommand", ""));
    hf_buf_printf(&check->text, "command %s user root", virtual_quote(import, line));
    check->port = 0;
}

/* --- timing --- */

/* The section's other timeout comes before the global one of the same name. */
static const char *find_timeout(const struct ldirectord_section *section, bool negotiates)
{
    const char *name = negotiates ? "negotiatetimeout" : "checktimeout",
               *other = negotiates ? "checktimeout" : "negotiatetimeout";

    if (ldirectord_own(section, name) == NULL &&
        (ldirectord_own(section, other) != NULL || ldirectord_own(section->global, name) == NULL))
        name = other;
    return ldirectord_value(section, name, negotiates ? "30" : "5");
}

static void put_timing(struct check *check, bool negotiates, bool pings)
{
    const struct ldirectord_section *section = check->section;
    bool forks = strcasecmp(ldirectord_value(section, "fork", "no"), "yes") == 0;
    long tries = pings ? strtol(ldirectord_value(section, "checkcount", "1"), NULL, 10) : 1;
    long failures = strtol(ldirectord_value(section, "failurecount", "1"), NULL, 10);

    hf_buf_printf(&check->text, " every %ss timeout %ss retries %ld",
                  ldirectord_value(forks ? section : section->global, "checkinterval", "10"),
                  find_timeout(section, negotiates), tries > 0 ? tries - 1 : 0);
    if (failures > 1)
        hf_buf_printf(&check->text, " fall %ld", failures);
    if (!forks && ldirectord_own(section, "checkinterval") != NULL)
        import_is(check->import, ldirectord_own(section, "checkinterval"), IMPORT_IGNORED,
                  "ldirectord uses the global interval unless fork=yes");
}

/* --- the check --- */

static const char *unchecked(const struct check *check, const char *type)
{
    look(check, "checktype",
         strcasecmp(type, "off") == 0
             ? "checktype=off keeps the servers out of use, so they get weight 0"
             : "the servers are not checked, so a dead one keeps its clients: consider check=tcp");
    return "none";
}

/* The port that ldirectord checks, or 0 if that is the server's port in the table anyway. */
static long find_port(const struct check *check, const struct protocol *protocol, long written)
{
    long port = strtol(value_of(check, "checkport"), NULL, 10);

    if (port == 0)
        port = written != 0 ? written : protocol != NULL ? protocol->port : 0;
    return port == check->service->at.port && (written == 0 || written == port) ? 0 : port;
}

const char *ldirectord_check(const struct ldirectord_section *section, const struct virtual_service *service,
                             const struct ldirectord_probe *probe)
{
    struct check check = {.section = section, .service = service, .import = section->import};
    const char *type = ldirectord_value(section, "checktype", "negotiate"), *text;
    const struct protocol *protocol = find_protocol(&check);
    bool combines = isdigit((unsigned char)*type),
         negotiates = combines || strcasecmp(type, "negotiate") == 0;
    bool connects = strcasecmp(type, "connect") == 0 || (combines && protocol == NULL);
    bool pings = strcasecmp(type, "ping") == 0 || (connects && is_udp(&check));

    check.request = probe->request != NULL ? probe->request : value_of(&check, "request");
    check.request += *check.request == '/';
    check.receive = probe->receive != NULL ? probe->receive : value_of(&check, "receive");
    check.port = pings ? 0 : find_port(&check, protocol, probe->port);
    if (pings || connects)
        hf_buf_puts(&check.text, pings ? "ping" : "tcp");
    else if (negotiates && protocol != NULL)
        protocol->write(&check, protocol);
    else if (strncasecmp(type, "external", strlen("external")) == 0)
        write_command(&check, type[strlen("external")] != '\0', probe->port);
    else
        return unchecked(&check, type);
    if (combines)
        look(&check, "checktype",
             "every check now sends the full request; ldirectord only tested the connection between full "
             "checks");
    if (check.port != 0)
        hf_buf_printf(&check.text, " port %ld", check.port);
    put_timing(&check, negotiates, pings);
    text = hf_arena_strdup(check.import->arena, hf_buf_text(&check.text));
    hf_buf_free(&check.text);
    return text;
}
