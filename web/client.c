/* client.c - `holdfast endpoints': prints the healthy servers of a service, or keeps them up to date in a
 * file. See doc/endpoints.md.
 *
 * All nodes are queried in parallel, so that a failed or unreachable node causes no delay. The most recently
 * changed answer is used. A stale ("old") list is used only if no node has a current one. */
#include <curl/curl.h>
#include <errno.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/clock.h"
#include "lib/durable.h"
#include "lib/ini.h"
#include "lib/program.h"
#include "proto/conf/web_conf.h"
#include "web/core/json.h"

#define NAME "holdfast endpoints"

enum {
    NODES_MOST = 32,
    WAIT_S = 30,
    CONNECT_S = 5,
    PROBE_S = 5,
    AGAIN_MS = 1000,
    ANSWER_MOST = 16 * 1024 * 1024
};

static const char usage_text[] =
    "usage: holdfast endpoints [--watch] SERVICE [--from URL,...] [--ca FILE] [--file FILE] [--format "
    "FORMAT] [--exec COMMAND]\n"
    "  --watch            keep running, and repeat after each change\n"
    "  --from URL,...     the nodes to ask, such as https://a:7480,https://b:7480 [this node]\n"
    "  --ca FILE          the nodes' certificates, or the certificate of their CA\n"
    "  --file FILE        write the list to FILE instead of printing it\n"
    "  --format FORMAT    plain (ADDRESS:PORT WEIGHT ZONE), nginx or json [plain]\n"
    "  --exec COMMAND     run COMMAND when the list changes, with the list on its standard input\n"
    "Example: holdfast endpoints app --format nginx\n";

struct node {
    CURL *curl;
    char *url;
    struct curl_slist *headers;
    struct hf_buf body;
    char *etag;       /* of the response that is being received; NULL if it has none */
    json_t *listing;  /* NULL: it does not answer */
    uint64_t changed; /* sequence number of its last change */
    int64_t ask_at;   /* INT64_MAX during a request, or after the final one */
    bool complained;
};

struct client {
    const char *service, *from, *ca, *file, *format, *exec;
    bool watch, json;
    CURLM *multi;
    struct node nodes[NODES_MOST];
    size_t count;
    uint64_t changes;
    char *delivered; /* the text last delivered to the file and the command */
    int64_t deliver_at;
};

/* --- the list --- */

static const json_t *client_choose(const struct client *client)
{
    const struct node *best = NULL;

    for (const struct node *node = client->nodes; node < client->nodes + client->count; node++) {
        bool old = js_flag(node->listing, "old");

        if (node->listing != NULL &&
            (best == NULL || (old != js_flag(best->listing, "old") ? !old : node->changed > best->changed)))
            best = node;
    }
    return best == NULL ? NULL : best->listing;
}

/* The text may go into another program's configuration, so a node's answer is not trusted to be safe. */
static char *client_format(const struct client *client, const json_t *listing)
{
    bool nginx = strcmp(client->format, "nginx") == 0;
    struct hf_buf out = {0};

    if (strcmp(client->format, "json") == 0) {
        HF_CLEANUP(hf_freep) char *text = json_dumps(listing, 0);

        return hf_asprintf("%s\n", text);
    }
    JS_EACH (endpoint, json_object_get(listing, "endpoints")) {
        const char *address = js_text(endpoint, "address"), *zone = js_text(endpoint, "zone");
        bool six = strchr(address, ':') != NULL;
        struct in6_addr bytes;

        if (!web_address_parse(address, &bytes))
            continue;
        hf_buf_printf(&out, "%s%s%s%s", nginx ? "server " : "", six ? "[" : "", address, six ? "]" : "");
        if (js_number(endpoint, "port") != 0)
            hf_buf_printf(&out, ":%lld", js_number(endpoint, "port"));
        if (nginx)
            hf_buf_printf(&out, " weight=%lld;\n", js_number(endpoint, "weight"));
        else
            hf_buf_printf(&out, " %lld%s%.*s\n", js_number(endpoint, "weight"), *zone != '\0' ? " " : "",
                          (int)strcspn(zone, " \t\r\n"), zone);
    }
    if (nginx && out.length == 0)
        hf_buf_puts(&out, "server 127.0.0.1:1 down;\n"); /* nginx refuses an empty upstream */
    return hf_buf_take(&out);
}

static struct hf_error *client_execute(const char *command, const char *text)
{
    char *argv[] = {(char *)"sh", (char *)"-c", (char *)command, NULL};
    posix_spawn_file_actions_t actions;
    FILE *input = tmpfile();
    int number, status = 0;
    pid_t child = 0;

    if (input == NULL)
        return hf_error_errno(errno, "cannot create a temporary file");
    fputs(text, input);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, fileno(input), STDIN_FILENO);
    posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    number = fseek(input, 0, SEEK_SET) != 0 ? errno
                                            : posix_spawn(&child, "/bin/sh", &actions, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    if (number == 0)
        waitpid(child, &status, 0);
    fclose(input);
    if (number != 0)
        return hf_error_errno(number, "cannot run '%s'", command);
    return status == 0 ? NULL : hf_error_new(HF_FAILED, "'%s' failed", command);
}

static struct hf_error *client_deliver(struct client *client, const json_t *listing)
{
    HF_CLEANUP(hf_freep) char *text = client_format(client, listing);
    struct hf_error *error = NULL;
    int number;

    if (client->delivered != NULL && strcmp(client->delivered, text) == 0)
        return NULL;
    free(HF_STEAL(client->delivered));
    if (js_flag(listing, "old"))
        fputs(NAME ": no health checker can reach the servers; using the last good list\n", stderr);
    if (client->file != NULL &&
        (number = hf_replace_file(client->file, text, strlen(text), 0644, (gid_t)-1)) != 0)
        return hf_error_errno(number, "cannot write %s", client->file);
    if (client->exec != NULL)
        error = client_execute(client->exec, text);
    else if (client->file == NULL)
        printf("%s%s", text, client->watch && strcmp(client->format, "json") != 0 ? "\n" : "");
    fflush(stdout);
    if (error == NULL)
        client->delivered = HF_STEAL(text);
    return error;
}

/* --- the nodes --- */

static size_t node_receive(char *bytes, size_t size, size_t count, void *context)
{
    struct node *node = context;

    hf_buf_add(&node->body, bytes, count);
    return node->body.length <= ANSWER_MOST ? count : 0;
}

static size_t node_receive_header(char *bytes, size_t size, size_t count, void *context)
{
    static const char name[] = "ETag:";
    HF_CLEANUP(hf_freep) char *line = hf_strndup(bytes, count);
    struct node *node = context;

    if (strncasecmp(line, name, strlen(name)) == 0) {
        const char *value = line + strlen(name) + strspn(line + strlen(name), " \t");

        free(node->etag);
        node->etag = hf_strndup(value, strcspn(value, "\r\n"));
    }
    return count;
}

static void client_add_node(struct client *client, const char *base)
{
    struct node *node = &client->nodes[client->count++];
    size_t length = strlen(base);
    char *service;

    node->curl = curl_easy_init();
    service = curl_easy_escape(node->curl, client->service, 0);
    node->url = hf_asprintf("%.*s/endpoints/%s?wait=%d",
                            (int)(length > 0 && base[length - 1] == '/' ? length - 1 : length), base, service,
                            WAIT_S);
    curl_free(service);
    curl_easy_setopt(node->curl, CURLOPT_URL, node->url);
    curl_easy_setopt(node->curl, CURLOPT_DEFAULT_PROTOCOL, "https");
    curl_easy_setopt(node->curl, CURLOPT_PROXY, "");
    curl_easy_setopt(node->curl, CURLOPT_WRITEFUNCTION, node_receive);
    curl_easy_setopt(node->curl, CURLOPT_WRITEDATA, node);
    curl_easy_setopt(node->curl, CURLOPT_HEADERFUNCTION, node_receive_header);
    curl_easy_setopt(node->curl, CURLOPT_HEADERDATA, node);
    curl_easy_setopt(node->curl, CURLOPT_PRIVATE, node);
    curl_easy_setopt(node->curl, CURLOPT_CONNECTTIMEOUT, (long)CONNECT_S);
    curl_easy_setopt(node->curl, CURLOPT_TIMEOUT, (long)CONNECT_S + (client->watch ? WAIT_S : CONNECT_S));
    /* A node that has lost its power and is back answers the next probe with a reset. */
    curl_easy_setopt(node->curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(node->curl, CURLOPT_TCP_KEEPIDLE, (long)PROBE_S);
    curl_easy_setopt(node->curl, CURLOPT_TCP_KEEPINTVL, 1L);
    if (client->ca != NULL) {
        curl_easy_setopt(node->curl, CURLOPT_CAINFO, client->ca);
        curl_easy_setopt(node->curl, CURLOPT_CAPATH,
                         NULL); /* Debian's libcurl would also trust /etc/ssl/certs. */
    }
}

/* Adds the local holdfast-webd, for use on a cluster node. */
static void client_add_local(struct client *client)
{
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    HF_CLEANUP(hf_freep) char *text = NULL, *base = NULL;

    hf_error_free(hf_ini_read(WEB_CONFIG, WEB_FILE_MOST, &text));
    hf_error_free(web_config_parse(text != NULL ? text : "", WEB_CONFIG, &config));
    if (config.tls && config.certificate == NULL && client->ca == NULL)
        client->ca = WEB_CERTIFICATE;
    base = hf_asprintf("%s://localhost:%u", config.tls ? "https" : "http", config.port);
    client_add_node(client, base);
}

static void client_take_answer(struct client *client, struct node *node, CURLcode result)
{
    json_auto_t *answer = json_loads(hf_buf_text(&node->body), 0, NULL);
    HF_CLEANUP(hf_freep) char *etag = HF_STEAL(node->etag);
    long status = 0;

    curl_easy_getinfo(node->curl, CURLINFO_RESPONSE_CODE, &status);
    hf_buf_reset(&node->body);
    node->ask_at = client->watch ? 0 : INT64_MAX;
    if (result == CURLE_OK && status == 304)
        return;
    json_decref(HF_STEAL(node->listing));
    curl_slist_free_all(HF_STEAL(node->headers));
    if (result == CURLE_OK && json_object_get(answer, "endpoints") != NULL && etag != NULL) {
        HF_CLEANUP(hf_freep) char *header = hf_asprintf("If-None-Match: %s", etag);

        node->headers = curl_slist_append(NULL, header);
        node->listing = json_incref(answer);
        node->changed = ++client->changes;
        node->complained = false;
        return;
    }
    if (!node->complained)
        fprintf(stderr, NAME ": %.*s: %s\n", (int)strcspn(node->url, "?"), node->url,
                result != CURLE_OK ? curl_easy_strerror(result)
                : answer != NULL   ? js_text(answer, "message")
                                   : "the server is not holdfast-webd");
    node->complained = true;
    if (client->watch)
        node->ask_at = hf_monotonic_ms() + AGAIN_MS;
}

/* Starts the requests that are due and handles the responses. Returns the number of pending requests. */
static int client_turn(struct client *client)
{
    int running = 0, left;
    CURLMsg *message;

    for (struct node *node = client->nodes; node < client->nodes + client->count; node++) {
        if (node->ask_at > hf_monotonic_ms())
            continue;
        node->ask_at = INT64_MAX;
        curl_easy_setopt(node->curl, CURLOPT_HTTPHEADER, node->headers);
        curl_multi_add_handle(client->multi, node->curl);
    }
    curl_multi_poll(client->multi, NULL, 0, AGAIN_MS, NULL);
    curl_multi_perform(client->multi, &running);
    while ((message = curl_multi_info_read(client->multi, &left)) != NULL) {
        char *node = NULL;

        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &node);
        client_take_answer(client, (struct node *)node, message->data.result);
        curl_multi_remove_handle(client->multi, message->easy_handle);
    }
    return running;
}

/* In watch mode, a failed delivery is retried. While no node answers, the last list stays in place. */
static struct hf_error *client_run(struct client *client)
{
    for (;;) {
        int running = client_turn(client);
        const json_t *listing = client_choose(client);

        if (client->watch) {
            if (listing != NULL && client->deliver_at <= hf_monotonic_ms() &&
                hf_program_fail(NAME, client_deliver(client, listing)) != HF_OK)
                client->deliver_at = hf_monotonic_ms() + AGAIN_MS;
        } else if (listing != NULL && (running == 0 || !js_flag(listing, "old"))) {
            return client_deliver(client, listing);
        } else if (running == 0) {
            return hf_error_new(HF_FAILED, "no node has a list for %s%s", client->service,
                                client->from == NULL
                                    ? "\nhint: run 'holdfast web status' to see which nodes serve lists"
                                    : "");
        }
    }
}

static struct hf_error *client_start(struct client *client)
{
    HF_CLEANUP(hf_freep) char *from = hf_strdup(client->from);
    char *rest = from, *base;

    if (strcmp(client->format, "plain") != 0 && strcmp(client->format, "nginx") != 0 &&
        strcmp(client->format, "json") != 0)
        return hf_error_new(HF_USAGE, "unknown format '%s'\nhint: use plain, nginx or json", client->format);
    client->multi = curl_multi_init();
    while (client->count < NODES_MOST && (base = strsep(&rest, ",")) != NULL)
        client_add_node(client, base);
    if (rest != NULL)
        return hf_error_new(HF_USAGE, "--from has more than %d nodes", NODES_MOST);
    if (client->count == 0)
        client_add_local(client);
    return client_run(client);
}

int main(int argc, char **argv)
{
    static struct client client = {.format = "plain"};
    const struct hf_option known[] = {
        {.name = "watch", .flag = &client.watch}, {.name = "json", .flag = &client.json},
        {.name = "from", .text = &client.from},   {.name = "ca", .text = &client.ca},
        {.name = "file", .text = &client.file},   {.name = "format", .text = &client.format},
        {.name = "exec", .text = &client.exec},
    };
    const struct hf_program program = {.name = NAME,
                                       .usage = usage_text,
                                       .options = known,
                                       .option_count = HF_ARRAY_LENGTH(known),
                                       .words = HF_WORDS_AMONG};
    int code = hf_program_options(&program, argc, argv);
    struct hf_error *error;

    if (code >= 0)
        return code;
    if (client.json)
        client.format = "json";
    client.service = argv[optind];
    curl_global_init(CURL_GLOBAL_DEFAULT);
    error = optind + 1 == argc ? client_start(&client)
                               : hf_error_new(HF_USAGE, "exactly one service name is required");
    if (error != NULL && client.json) {
        json_auto_t *told = js_error(hf_error_new(hf_error_kind(error), "%s", hf_error_text(error)));

        json_dumpf(told, stdout, 0);
    }
    return hf_program_fail(NAME, error);
}
