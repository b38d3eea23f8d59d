/* checks.c - translates a real server's health check for ocf:holdfast:IPVS (doc/ipvs.md). */
#include <string.h>

#include "cli/import/service.h"

struct writer {
    struct import *import;
    struct import_service *service;
    struct import_item *server, *check;
    struct import_item *target; /* the block with the address to check; usually the check itself */
    struct hf_buf *text;
};

/* keepalived's defaults, in milliseconds.  They are written out, because Holdfast's are much shorter. */
enum { DELAY_LOOP_MS = 60000, CONNECT_TIMEOUT_MS = 5000, RETRY_MS = 1000, HTTP_RETRY_MS = 3000 };

struct kind {
    const char *name;
    bool (*write)(struct writer *writer);
    const char *lacks; /* why keepalived leaves such a check out */
    long retries;      /* keepalived's default */
    long retry_ms;     /* keepalived's default; 0 means delay_loop */
};

static void put_pair(struct writer *writer, const char *name, const char *value)
{
    import_put_pair(writer->text, name, value);
}

/* Finds a setting in the check, or else in its server or service. */
static struct import_item *find_setting(struct writer *writer, const char *name)
{
    struct import_item *item = import_find(writer->import, writer->target, name);

    if (item == NULL)
        item = import_find(writer->import, writer->check, name);
    if (item == NULL)
        item = import_server_find(writer->service, writer->server, name);
    return item != NULL && item->fate != IMPORT_IGNORED ? item : NULL;
}

/* An item's time in milliseconds.  To keepalived, a time of 0 is the same as none. */
static long time_of(struct writer *writer, struct import_item *item, long otherwise)
{
    double seconds;

    if (!import_seconds(writer->import, item, &seconds))
        return otherwise;
    if (item->fate != IMPORT_DONE)
        import_is(writer->import, item, IMPORT_DONE, "timing of the check");
    if (seconds > 0 && seconds < 0.001) {
        import_look(writer->import, item, "%s s is less than a millisecond: left out",
                    import_item_word(item, 1));
        return otherwise;
    }
    return seconds == 0 ? otherwise : (long)(seconds * 1000 + 0.5);
}

static void put_time(struct writer *writer, const char *name, long ms, long least_ms)
{
    if (ms < least_ms)
        ms = least_ms;
    hf_buf_printf(writer->text, " %s %ld%s", name, ms % 1000 == 0 ? ms / 1000 : ms,
                  ms % 1000 == 0 ? "s" : "ms");
}

static long retries_of(struct writer *writer, long otherwise)
{
    static const char *const names[] = {"retry", "nb_get_retry"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        struct import_item *item = find_setting(writer, names[i]);
        long count;

        if (import_number(writer->import, item, 0, 1000, &count)) {
            import_is(writer->import, item, IMPORT_DONE, "retries of the check");
            return count;
        }
    }
    return otherwise;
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
            import_look(writer->import, item, "%s has no value and is left out", names[i].name);
            continue;
        }
        if ((i == 1 || i == 4) &&
            !import_number(writer->import, item, 1, i == 1 ? 65535 : UINT32_MAX, &number))
            continue;
        put_pair(writer, names[i].as, value);
        import_is(writer->import, item, IMPORT_DONE, "%s of the check", names[i].as);
    }
}

/* The servers of an all-ports service may have no port. keepalived then checks port 0 and never uses them. */
static void put_port(struct writer *writer, size_t at)
{
    static const struct {
        const char *kind, *port;
    } usual[] = {{"http ", "80"}, {"https ", "443"}, {"smtp", "25"}, {"dns ", "53"}};
    const char *ports[] = {import_item_word(writer->server, 2), import_item_word(writer->service->item, 2)};
    bool marked = strcmp(import_item_word(writer->service->item, 1), "fwmark") == 0 ||
                  strcmp(import_item_word(writer->service->item, 1), "group") == 0;
    char *text = writer->text->data + at;

    if (strtol(ports[0], NULL, 10) > 0 || (!marked && strtol(ports[1], NULL, 10) > 0) ||
        strncmp(text, "ping", 4) == 0 || import_find(writer->import, writer->target, "connect_port") != NULL)
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(usual); i++)
        if (strncmp(text, usual[i].kind, strlen(usual[i].kind)) == 0) {
            put_pair(writer, "port", usual[i].port);
            import_look(writer->import, writer->check,
                        "neither the server nor the check has a port, so the check always fails in "
                        "keepalived; Holdfast checks port %s",
                        usual[i].port);
            return;
        }
    writer->text->length = at;
    hf_buf_puts(writer->text, "ping");
    import_look(writer->import, writer->check,
                "neither the server nor the check has a port, so the check always fails in keepalived; "
                "Holdfast pings the server");
}

static void put_times(struct writer *writer, const struct kind *kind)
{
    struct import_item *service_loop =
        import_service_find(writer->service, writer->server->parent, "delay_loop");
    long every = time_of(writer, find_setting(writer, "delay_loop"), DELAY_LOOP_MS),
         retries = retries_of(writer, kind->retries);
    long retry_ms = time_of(writer, find_setting(writer, "delay_before_retry"),
                            kind->retry_ms != 0 ? kind->retry_ms : every);

    put_time(writer, "every", every, 100);
    if (strcmp(kind->name, "MISC_CHECK") == 0)
        put_time(writer, "timeout",
                 time_of(writer, import_find(writer->import, writer->check, "misc_timeout"),
                         time_of(writer, service_loop, DELAY_LOOP_MS)),
                 10);
    else
        put_time(writer, "timeout",
                 time_of(writer, find_setting(writer, "connect_timeout"), CONNECT_TIMEOUT_MS), 10);
    hf_buf_printf(writer->text, " retries %ld", retries);
    if (retries > 0)
        put_time(writer, "retry-after", retry_ms, 10);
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

/* Combines all status_code lines. */
static void put_status(struct writer *writer, struct import_item *url)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf all = {0};

    for (struct import_item *item = NULL; (item = import_each(url, "status_code", item)) != NULL;) {
        const char *codes = import_item_rest(writer->import->arena, item, 1);

        if (*codes == '\0' || codes[strspn(codes, "0123456789- ")] != '\0') {
            import_is(writer->import, item, IMPORT_IGNORED, "'%s' is not a valid list of status codes",
                      codes);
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
        import_is(writer->import, item, IMPORT_IGNORED, "'%s' is not an MD5 digest of 32 hexadecimal digits",
                  text);
        import_look(writer->import, item, "%s: keepalived ignores it, and so does the import", item->note);
        return;
    }
    put_pair(writer, "digest", text);
    import_is(writer->import, item, IMPORT_DONE, "digest of the check");
}

static void put_tls(struct writer *writer)
{
    struct import_item *settings = import_find(writer->import, writer->import->root, "SSL"),
                       *authority = import_find(writer->import, settings, "ca");

    if (authority != NULL && authority->fate == IMPORT_OPEN) {
        import_is(writer->import, authority, IMPORT_IGNORED,
                  "keepalived never verifies a server's certificate");
        import_look(writer->import, authority,
                    "%s, so the imported checks do not either; hint: add 'ca FILE' to a check to verify it",
                    authority->note);
    }
    put_one(writer, writer->check, "sni_name", "sni");
    put_one(writer, settings, "certificate", "certificate");
    put_one(writer, settings, "key", "key");
    import_is(writer->import, settings, IMPORT_DONE, "options of the SSL_GET checks");
}

/* Translates the first url of HTTP_GET or SSL_GET. Returns false if there is none. */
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
    import_is(import, url, IMPORT_DONE, "the request of the check");
    while ((url = import_each(writer->check, "url", url)) != NULL) {
        import_is(import, url, IMPORT_MISSING, "a check sends only one request");
        import_look(import, url, "a check sends only one request, so this one is left out");
    }
    return true;
}

/* MISC_CHECK: the exit status sets the weight only with misc_dynamic. */
static bool write_script(struct writer *writer)
{
    struct import *import = writer->import;
    struct import_item *path = import_find(import, writer->check, "misc_path"),
                       *dynamic = import_find(import, writer->check, "misc_dynamic"),
                       *named = import_find(import, writer->check, "user");
    const char *command = import_script_line(import, path), *user;

    if (*command == '\0')
        return false;
    user = import_script_user(import, named, 1);
    put_pair(writer, dynamic != NULL ? "script" : "command", command);
    if (dynamic != NULL)
        import_put_word(writer->text, "dynamic");
    put_pair(writer, "user", user);
    import_is(import, path, IMPORT_DONE, "the command of the check, which runs as %s", user);
    import_is(import, named, IMPORT_DONE, "the user of the check");
    import_is(import, dynamic, IMPORT_DONE, "the script's exit status sets the weight");
    return true;
}

static struct import_item *tracked_file(struct import *import, const struct import_item *name)
{
    static const char *const blocks[] = {"vrrp_track_file", "track_file"};
    struct import_item *file = NULL;

    for (size_t i = 0; name != NULL && i < HF_ARRAY_LENGTH(blocks); i++)
        for (struct import_item *each = NULL; (each = import_each(import->root, blocks[i], each)) != NULL;)
            if (strcmp(import_item_word(each, 1), import_item_word(name, 1)) == 0)
                file = each;
    return file;
}

/* FILE_CHECK: the file's number times the weight is added to the server's weight.  With weight 0, a number
 * other than 0 takes the server out. */
static bool write_file(struct writer *writer)
{
    struct import *import = writer->import;
    struct import_item *name = import_find(import, writer->check, "track_file"),
                       *file = tracked_file(import, name), *path = import_find(import, file, "file"),
                       *weight = import_find(import, writer->check, "weight");
    long factor;
    bool reverse;

    if (path == NULL || *import_item_word(path, 1) == '\0')
        return false;
    if (weight == NULL)
        weight = import_find(import, file, "weight");
    if (import_number(import, weight, -65535, 65535, &factor))
        import_is(import, weight, IMPORT_DONE, "multiplier for the value in the file");
    else
        factor = 1;
    reverse = weight != NULL && strcmp(import_item_word(weight, 2), "reverse") == 0;
    put_pair(writer, "file", import_item_word(path, 1));
    if (factor != 0)
        hf_buf_printf(writer->text, " add-weight %ld", reverse ? -factor : factor);
    else if (reverse)
        import_put_word(writer->text, "nonzero");
    import_is(import, path, IMPORT_DONE, "file of the check");
    import_is(import, file, IMPORT_DONE, "file of the check");
    import_is(import, name, IMPORT_DONE, "file of the check");
    return true;
}

/* Appends each pair of hexadecimal digits of an item after the prefix.  any: what stands for a byte with an X
 * in it, or NULL if there must be none.  False if the item has something else. */
static bool put_bytes(struct import *import, struct hf_buf *text, struct import_item *item,
                      const char *prefix, const char *any)
{
    const char *digits = import_item_rest(import->arena, item, 1);

    for (; *(digits += strspn(digits, " ")) != '\0'; digits += 2) {
        if (strspn(digits, "0123456789abcdefABCDEF") >= 2) {
            hf_buf_printf(text, "%s%.2s", prefix, digits);
        } else if (any != NULL && strspn(digits, "0123456789abcdefABCDEFxX") >= 2) {
            hf_buf_puts(text, any);
        } else {
            import_is(import, item, IMPORT_IGNORED, "it is not a series of hexadecimal bytes");
            import_look(import, item, "%s: left out", item->note);
            return false;
        }
    }
    import_is(import, item, IMPORT_DONE, "bytes of the check");
    return true;
}

static bool write_udp(struct writer *writer)
{
    struct import *import = writer->import;
    struct import_item *payload = import_find(import, writer->check, "payload"),
                       *reply = import_find(import, writer->check, "require_reply");
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};

    import_put_word(writer->text, "udp");
    if (payload != NULL && put_bytes(import, &request, payload, "%", NULL) && request.length > 0)
        put_pair(writer, "send", request.data);
    if (reply == NULL)
        return true;
    if (put_bytes(import, &answer, reply, "\\x", ".") && answer.length > 0)
        put_pair(writer, "match", hf_arena_printf(import->arena, "(?s)^%s", answer.data));
    else
        put_pair(writer, "expect", "");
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
    import_is(writer->import, name, IMPORT_DONE, "the request of the check");
    import_is(writer->import, type, IMPORT_DONE, "type of the check");
    return true;
}

/* Older files give the address to check in a `host' block. */
static bool write_smtp(struct writer *writer)
{
    struct import_item *host = import_each(writer->check, "host", NULL);

    writer->target = host != NULL ? host : writer->check;
    import_is(writer->import, host, IMPORT_DONE, "target of the check");
    while (host != NULL && (host = import_each(writer->check, "host", host)) != NULL)
        import_is(writer->import, host, IMPORT_MISSING, "a check sends only one request");
    import_put_word(writer->text, "smtp");
    put_one(writer, writer->check, "helo_name", "helo");
    return true;
}

static bool write_plain(struct writer *writer)
{
    const char *name = import_item_word(writer->check, 0);

    import_put_word(writer->text, *name == 'T' ? "tcp" : "ping");
    return true;
}

/* A server has only one check in Holdfast, so the most informative kinds come first. */
static const struct kind kinds[] = {
    {"HTTP_GET", write_http, "it has no url", 1, HTTP_RETRY_MS},
    {"SSL_GET", write_http, "it has no url", 1, HTTP_RETRY_MS},
    {"MISC_CHECK", write_script, "it has no misc_path", 0, RETRY_MS},
    {"SMTP_CHECK", write_smtp, "", 1, RETRY_MS},
    {"DNS_CHECK", write_dns, "", 3, 0},
    {"FILE_CHECK", write_file, "there is no vrrp_track_file of that name", 0, 0},
    {"UDP_CHECK", write_udp, "", 1, RETRY_MS},
    {"TCP_CHECK", write_plain, "", 1, RETRY_MS},
    {"PING_CHECK", write_plain, "", 1, RETRY_MS},
};

/* Whether the check is complete enough for keepalived to run it. */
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
    import_is(import, check, IMPORT_IGNORED, "%s, so keepalived ignores it", kinds[kind].lacks);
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
    if (kinds[kind].write == write_file) /* keepalived notices a change of the file at once */
        hf_buf_puts(writer->text, " every 500ms retries 0");
    else
        put_times(writer, &kinds[kind]);
    import_is(import, check, IMPORT_DONE, "the check of the server");
    return true;
}

static bool connects_to_server(struct writer *writer, const struct kind *kind)
{
    struct import_item *port = import_find(writer->import, writer->target, "connect_port");

    return (kind->write == write_http || kind->write == write_smtp || strcmp(kind->name, "TCP_CHECK") == 0) &&
           import_find(writer->import, writer->target, "connect_ip") == NULL &&
           (port == NULL || strcmp(import_item_word(port, 1), import_item_word(writer->server, 2)) == 0);
}

void import_check(struct import_service *service, struct import_item *server, struct hf_buf *check)
{
    struct import *import = service->import;
    struct writer writer = {.import = import, .service = service, .server = server, .text = check};
    const char *used = NULL;
    bool connected = false; /* the check in use makes a TCP connection to the server itself */

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++)
        for (struct import_item *item = NULL; (item = import_each(server, kinds[i].name, item)) != NULL;) {
            writer.check = writer.target = item;
            if (!has_question(import, item, i)) {
                leave_out(import, item, i);
                continue;
            }
            if (used == NULL) {
                used = write_check(&writer, i) ? kinds[i].name : NULL;
                connected = used != NULL && connects_to_server(&writer, &kinds[i]);
                continue;
            }
            struct import_item *port = import_find(import, item, "connect_port");
            bool covered =
                connected && import_find(import, item, "connect_ip") == NULL &&
                (port == NULL || strcmp(import_item_word(port, 1), import_item_word(server, 2)) == 0) &&
                (strcmp(item->known->name, "TCP_CHECK") == 0 || strcmp(item->known->name, "PING_CHECK") == 0);

            import_is(import, item, covered ? IMPORT_NEEDLESS : IMPORT_MISSING, "%s",
                      covered ? "the server's other check covers this" : "a server can have only one check");
            if (!covered)
                import_look(import, item, "a server can have only one check (%s), so this one is left out",
                            used);
            import_all_is(item, item->fate, item->note);
        }
}
