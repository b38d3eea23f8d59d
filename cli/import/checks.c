/* checks.c - a real server's check, in the words of ocf:holdfast:IPVS (doc/ipvs.md). */
#include <string.h>

#include "cli/import/work.h"

struct writer {
    struct import *import;
    struct import_item *service, *server, *check;
    struct import_item *target; /* says where the check connects to: mostly the check itself */
    struct hf_buf *text;
};

/* One word of a statement: quoted if it must be. */
static void put_word(struct hf_buf *text, const char *word)
{
    bool plain = *word != '\0' && strpbrk(word, " \t,\"\\") == NULL;

    hf_buf_puts(text, text->length > 0 ? " " : "");
    if (!plain)
        hf_buf_putc(text, '"');
    for (; *word != '\0'; word++) {
        if (*word == '"' || *word == '\\')
            hf_buf_putc(text, '\\');
        hf_buf_putc(text, *word);
    }
    if (!plain)
        hf_buf_putc(text, '"');
}

static void put_pair(struct writer *writer, const char *name, const char *value)
{
    put_word(writer->text, name);
    put_word(writer->text, value);
}

/* A word of the check, or what the server or service says for all checks. */
static struct import_item *find_setting(struct writer *writer, const char *name)
{
    struct import_item *of[] = {writer->target, writer->check, writer->server, writer->service}, *item = NULL;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(of) && item == NULL; i++)
        item = import_find(writer->import, of[i], name);
    return item != NULL && item->fate != IMPORT_IGNORED ? item : NULL;
}

static void put_seconds(struct writer *writer, const char *name, const char *as, double least)
{
    struct import_item *item = find_setting(writer, name);
    double seconds;
    long ms;

    if (!import_seconds(writer->import, item, &seconds))
        return;
    if (seconds < least)
        seconds = least;
    ms = (long)(seconds * 1000 + 0.5);
    hf_buf_printf(writer->text, " %s %ld%s", as, ms % 1000 == 0 ? ms / 1000 : ms,
                  ms % 1000 == 0 ? "s" : "ms");
    import_is(writer->import, item, IMPORT_DONE, "%s of the check", as);
}

static void put_retries(struct writer *writer)
{
    static const char *const names[] = {"retry", "nb_get_retry"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        struct import_item *item = find_setting(writer, names[i]);
        long count;

        if (!import_number(writer->import, item, 0, 1000, &count))
            continue;
        hf_buf_printf(writer->text, " retries %ld", count);
        import_is(writer->import, item, IMPORT_DONE, "retries of the check");
        return;
    }
}

static void put_network(struct writer *writer)
{
    static const struct {
        const char *name, *as;
    } names[] = {{"connect_ip", "at"},
                 {"connect_port", "port"},
                 {"bindto", "from"},
                 {"bind_if", "interface"},
                 {"fwmark", "fwmark"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        struct import_item *item = import_find(writer->import, writer->target, names[i].name);
        const char *value = item == NULL ? "" : import_item_word(item, 1);
        long number;

        if (item == NULL || item->fate == IMPORT_IGNORED)
            continue;
        if (*value == '\0') {
            import_is(writer->import, item, IMPORT_IGNORED, "it has no value");
            import_look(writer->import, item, "%s has no value: left out", names[i].name);
            continue;
        }
        if ((i == 1 || i == 4) &&
            !import_number(writer->import, item, 1, i == 1 ? 65535 : UINT32_MAX, &number))
            continue;
        put_pair(writer, names[i].as, value);
        import_is(writer->import, item, IMPORT_DONE, "%s of the check", names[i].as);
    }
}

/* A service of all ports has servers without one: keepalived connects to port 0 then, and never uses them. */
static void put_port(struct writer *writer, size_t at)
{
    static const struct {
        const char *kind, *port;
    } usual[] = {{"http ", "80"}, {"https ", "443"}, {"smtp", "25"}, {"dns ", "53"}};
    const char *ports[] = {import_item_word(writer->server, 2), import_item_word(writer->service, 2)};
    bool marked = strcmp(import_item_word(writer->service, 1), "fwmark") == 0 ||
                  strcmp(import_item_word(writer->service, 1), "group") == 0;
    char *text = writer->text->data + at;

    if (strtol(ports[0], NULL, 10) > 0 || (!marked && strtol(ports[1], NULL, 10) > 0) ||
        strncmp(text, "ping", 4) == 0 || import_find(writer->import, writer->target, "connect_port") != NULL)
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(usual); i++)
        if (strncmp(text, usual[i].kind, strlen(usual[i].kind)) == 0) {
            put_pair(writer, "port", usual[i].port);
            import_look(
                writer->import, writer->check,
                "neither server nor check has a port: keepalived never finds it up; here port %s is asked",
                usual[i].port);
            return;
        }
    writer->text->length = at;
    hf_buf_puts(writer->text, "ping");
    import_look(writer->import, writer->check,
                "neither server nor check has a port: keepalived never finds it up; here it is pinged");
}

static void put_common(struct writer *writer)
{
    put_seconds(writer, "delay_loop", "every", 0.1);
    put_seconds(writer, "connect_timeout", "timeout", 0.01);
    put_retries(writer);
    put_seconds(writer, "delay_before_retry", "retry-after", 0.01);
}

/* --- the kinds --- */

static void put_one(struct writer *writer, struct import_item *parent, const char *name, const char *as)
{
    struct import_item *item = import_find(writer->import, parent, name);

    if (item == NULL || item->fate == IMPORT_IGNORED || *import_item_word(item, 1) == '\0')
        return;
    put_pair(writer, as, import_item_word(item, 1));
    import_is(writer->import, item, IMPORT_DONE, "%s of the check", as);
}

/* Several lines add up. */
static void put_status(struct writer *writer, struct import_item *url)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf all = {0};

    for (struct import_item *item = NULL; (item = import_each(url, "status_code", item)) != NULL;) {
        const char *codes = import_item_rest(writer->import->arena, item, 1);

        if (*codes == '\0' || codes[strspn(codes, "0123456789- ")] != '\0') {
            import_is(writer->import, item, IMPORT_IGNORED, "'%s' are no status codes", codes);
            import_look(writer->import, item, "%s: left out", item->note);
            continue;
        }
        hf_buf_printf(&all, "%s%s", all.length > 0 ? " " : "", codes);
        import_is(writer->import, item, IMPORT_DONE, "status of the check");
    }
    if (all.length > 0 || import_find(writer->import, url, "digest") == NULL)
        put_pair(writer, "status", all.length > 0 ? all.data : "200-299");
}

static void put_digest(struct writer *writer, struct import_item *url)
{
    struct import_item *item = import_find(writer->import, url, "digest");
    const char *text = item == NULL ? "" : import_item_word(item, 1);

    if (item == NULL)
        return;
    if (strlen(text) != 32 || text[strspn(text, "0123456789abcdefABCDEF")] != '\0') {
        import_is(writer->import, item, IMPORT_IGNORED, "'%s' is no MD5 digest of 32 figures", text);
        import_look(writer->import, item, "%s: keepalived does not compare it, and neither does this",
                    item->note);
        return;
    }
    put_pair(writer, "digest", text);
    import_is(writer->import, item, IMPORT_DONE, "digest of the check");
}

static void put_tls(struct writer *writer)
{
    struct import_item *settings = import_find(writer->import, writer->import->root, "SSL");

    put_one(writer, writer->check, "sni_name", "sni");
    put_one(writer, settings, "ca", "ca");
    put_one(writer, settings, "certificate", "certificate");
    put_one(writer, settings, "key", "key");
    import_is(writer->import, settings, IMPORT_DONE, "words of the checks by SSL_GET");
}

/* HTTP_GET, SSL_GET: one question; false if there is none. */
static bool write_http(struct writer *writer)
{
    struct import *import = writer->import;
    struct import_item *url = import_each(writer->check, "url", NULL), *host, *path, *none;
    bool tls = strcmp(import_item_word(writer->check, 0), "SSL_GET") == 0;

    if (url == NULL)
        return false;
    path = import_find(import, url, "path");
    put_pair(writer, tls ? "https" : "http",
             path == NULL
                 ? "/"
                 : hf_arena_printf(import->arena, "%s%s", *import_item_word(path, 1) == '/' ? "" : "/",
                                   import_item_word(path, 1)));
    import_is(import, path, IMPORT_DONE, "path of the check");
    host = import_find(import, url, "virtualhost");
    if (host == NULL)
        host = find_setting(writer, "virtualhost");
    if (host != NULL && *import_item_word(host, 1) != '\0') {
        put_pair(writer, "host", import_item_word(host, 1));
        import_is(import, host, IMPORT_DONE, "host of the check");
    }
    put_status(writer, url);
    put_digest(writer, url);
    none = import_find(import, url, "regex_no_match");
    put_one(writer, url, "regex", none == NULL ? "match" : "no-match");
    import_is(import, none, IMPORT_DONE, "no-match of the check");
    if (tls)
        put_tls(writer);
    import_is(import, url, IMPORT_DONE, "the question of the check");
    while ((url = import_each(writer->check, "url", url)) != NULL) {
        import_is(import, url, IMPORT_MISSING, "a check asks one question here");
        import_look(import, url, "a check asks one question here: this one is left out");
    }
    return true;
}

/* MISC_CHECK: without misc_dynamic any status but 0 is bad. */
static bool write_script(struct writer *writer)
{
    struct import *import = writer->import;
    struct import_item *path = import_find(import, writer->check, "misc_path"),
                       *dynamic = import_find(import, writer->check, "misc_dynamic"),
                       *timeout = import_find(import, writer->check, "misc_timeout");
    const char *command = import_command(path);
    double seconds;

    if (*command == '\0')
        return false;
    put_pair(writer, "script",
             dynamic != NULL ? command : hf_arena_printf(import->arena, "%s || exit 1", command));
    import_is(import, path, IMPORT_DONE, "script of the check; it runs as nobody");
    import_is(import, dynamic, IMPORT_DONE, "the script's status is a weight");
    if (import_seconds(import, timeout, &seconds)) {
        hf_buf_printf(writer->text, " timeout %.0fms", seconds < 0.01 ? 10 : seconds * 1000);
        import_is(import, timeout, IMPORT_DONE, "timeout of the check");
    }
    return true;
}

static bool write_file(struct writer *writer)
{
    struct import *import = writer->import;
    struct import_item *name = import_find(import, writer->check, "track_file"), *file = NULL, *path;

    for (struct import_item *each = NULL;
         name != NULL && (each = import_each(import->root, "vrrp_track_file", each)) != NULL;)
        if (strcmp(import_item_word(each, 1), import_item_word(name, 1)) == 0)
            file = each;
    path = import_find(import, file, "file");
    if (path == NULL || *import_item_word(path, 1) == '\0')
        return false;
    put_pair(writer, "file", import_item_word(path, 1));
    import_is(import, path, IMPORT_DONE, "file of the check");
    import_is(import, file, IMPORT_DONE, "file of the check");
    import_is(import, name, IMPORT_DONE, "file of the check");
    return true;
}

static bool write_dns(struct writer *writer)
{
    struct import_item *name = import_find(writer->import, writer->check, "name"),
                       *type = import_find(writer->import, writer->check, "type");

    put_pair(writer, "dns",
             name == NULL || *import_item_word(name, 1) == '\0' ? "." : import_item_word(name, 1));
    put_pair(writer, "type",
             type == NULL || *import_item_word(type, 1) == '\0' ? "SOA" : import_item_word(type, 1));
    import_is(writer->import, name, IMPORT_DONE, "the question of the check");
    import_is(writer->import, type, IMPORT_DONE, "type of the check");
    return true;
}

/* Older files say in `host' where it connects to. */
static bool write_smtp(struct writer *writer)
{
    struct import_item *host = import_each(writer->check, "host", NULL);

    writer->target = host != NULL ? host : writer->check;
    import_is(writer->import, host, IMPORT_DONE, "where the check connects to");
    while (host != NULL && (host = import_each(writer->check, "host", host)) != NULL)
        import_is(writer->import, host, IMPORT_MISSING, "a check asks one question here");
    put_word(writer->text, "smtp");
    put_one(writer, writer->check, "helo_name", "helo");
    return true;
}

static bool write_plain(struct writer *writer)
{
    const char *name = import_item_word(writer->check, 0);

    put_word(writer->text, *name == 'T' ? "tcp" : *name == 'U' ? "udp" : "ping");
    return true;
}

/* What says the most about a server comes first: a server has one check here. */
static const struct {
    const char *name;
    bool (*write)(struct writer *writer);
    const char *lacks;
} kinds[] = {
    {"HTTP_GET", write_http, "it has no url"},
    {"SSL_GET", write_http, "it has no url"},
    {"MISC_CHECK", write_script, "it has no misc_path"},
    {"SMTP_CHECK", write_smtp, ""},
    {"DNS_CHECK", write_dns, ""},
    {"FILE_CHECK", write_file, "there is no vrrp_track_file of that name"},
    {"UDP_CHECK", write_plain, ""},
    {"TCP_CHECK", write_plain, ""},
    {"PING_CHECK", write_plain, ""},
};

/* Whether keepalived would run it. */
static bool has_question(struct import *import, struct import_item *check, size_t kind)
{
    struct import_item *path;

    if (kinds[kind].write == write_http)
        return import_each(check, "url", NULL) != NULL;
    path = kinds[kind].write == write_script ? import_find(import, check, "misc_path") : check;
    return path != NULL && *import_item_word(path, path != check) != '\0';
}

static void leave_out(struct import *import, struct import_item *check, size_t kind)
{
    import_is(import, check, IMPORT_IGNORED, "%s: keepalived leaves it out", kinds[kind].lacks);
    import_all_is(check, IMPORT_IGNORED, "its check has no effect");
}

static bool write_check(struct writer *writer, size_t kind)
{
    struct import *import = writer->import;
    struct import_item *check = writer->check;
    bool connects =
        strcmp(kinds[kind].name, "MISC_CHECK") != 0 && strcmp(kinds[kind].name, "FILE_CHECK") != 0;

    if (!kinds[kind].write(writer)) {
        leave_out(import, check, kind);
        return false;
    }
    if (connects) {
        put_port(writer, 0);
        put_network(writer);
    }
    if (strcmp(kinds[kind].name, "MISC_CHECK") == 0) { /* its time is misc_timeout */
        put_seconds(writer, "delay_loop", "every", 0.1);
        put_retries(writer);
        put_seconds(writer, "delay_before_retry", "retry-after", 0.01);
    } else {
        put_common(writer);
    }
    import_is(import, check, IMPORT_DONE, "the check of the server");
    return true;
}

void import_check(struct import *import, struct import_item *service, struct import_item *server,
                  struct hf_buf *check)
{
    struct writer writer = {.import = import, .service = service, .server = server, .text = check};
    const char *used = NULL;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++)
        for (struct import_item *item = NULL; (item = import_each(server, kinds[i].name, item)) != NULL;) {
            writer.check = writer.target = item;
            if (!has_question(import, item, i)) {
                leave_out(import, item, i);
                continue;
            }
            if (used == NULL) {
                used = write_check(&writer, i) ? kinds[i].name : NULL;
                continue;
            }
            struct import_item *port = import_find(import, item, "connect_port");
            bool covered =
                (port == NULL || strcmp(import_item_word(port, 1), import_item_word(server, 2)) == 0) &&
                (strcmp(item->known->name, "TCP_CHECK") == 0 || strcmp(item->known->name, "PING_CHECK") == 0);

            import_is(import, item, covered ? IMPORT_NEEDLESS : IMPORT_MISSING, "%s",
                      covered ? "the server's other check shows that, too" : "a server has one check here");
            if (!covered)
                import_look(import, item, "a server has one check here, %s: this one is left out", used);
            import_all_is(item, item->fate, item->note);
        }
}
