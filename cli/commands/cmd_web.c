/* cmd_web.c - `holdfast web', which enables and disables holdfast-webd on all nodes and manages its tokens
 * and zones, and `holdfast endpoints'. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "lib/random.h"
#include "lib/xml.h"
#include "lib/hex.h"
#include "proto/conf/web_conf.h"
#include "proto/conf/web_settings.h"

enum { DAY_S = 24 * 60 * 60, USUAL_DAYS = 30, MOST_DAYS = 3650, TOKEN_BYTES = 24 };

/* --- on, off, status --- */

/* Returns the rest of the line after this keyword in a node's answer, or NULL. The caller frees the
 * result. */
static char *web_said(const xmlNode *node, const char *word)
{
    xmlChar *text = xmlNodeGetContent(hf_xml_child(node, "answer"));
    const char *found = text == NULL ? NULL : strstr((const char *)text, word);
    char *said = found == NULL ? NULL : hf_strndup(found + strlen(word), strcspn(found + strlen(word), "\n"));

    xmlFree(text);
    return said;
}

/* Returns whether the node succeeded. */
static bool web_write_node(struct hf_writer *writer, const xmlNode *node)
{
    HF_CLEANUP(hf_freep) char *state = web_said(node, "\nstate\t"), *said = web_said(node, "\nproblem\t");
    const char *name = hf_xml_get_or(node, "name", "?");
    const char *problem =
        state != NULL || said != NULL ? said : "it is unreachable, or its Holdfast has no web interface";
    char *fingerprint = state, *url = strsep(&fingerprint, " ");

    hf_write_object(writer, NULL);
    hf_write_string(writer, "node", NULL, name);
    hf_write_string(writer, "url", NULL, url != NULL && strcmp(url, "off") != 0 ? url : NULL);
    hf_write_string(writer, "fingerprint", NULL, fingerprint);
    hf_write_string(writer, "problem", NULL, problem);
    hf_write_end(writer);
    hf_write_line(writer, "%s: %s", name, problem != NULL ? problem : url);
    if (fingerprint != NULL)
        hf_write_line(writer, "  certificate, SHA-256: %s", fingerprint);
    return problem == NULL;
}

static struct hf_error *web_order(struct session *session, const char *order)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<ask what=\"write-web %s\"/>", order);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, request, SESSION_CALL_MS, &reply);
    bool all = true;

    if (error != NULL)
        return error;
    hf_write_list(session->writer, "nodes");
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node")
        all = web_write_node(session->writer, node) && all;
    hf_write_end(session->writer);
    session->verdict = !all;
    return all ? NULL
               : hf_error_new(HF_FAILED, "the command failed on some nodes\n"
                                         "hint: fix the problem on those nodes, then run the command again");
}

/* Each --OPTION VALUE is a line of web.conf. */
static struct hf_error *run_on(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    HF_CLEANUP(hf_freep) char *hex = NULL, *order = NULL;
    struct hf_error *error;

    hf_buf_puts(&text, "[web]\n");
    for (int i = 1; i < argc; i++) {
        const char *option = argv[i], *value = strchr(option, '=');

        value = value != NULL                     ? value + 1
                : strcmp(option, "--public") == 0 ? "yes"
                : i + 1 < argc                    ? argv[++i]
                                                  : "";
        if (strncmp(option, "--", 2) != 0 || *value == '\0' || strpbrk(value, "#\r\n") != NULL)
            return hf_error_new(HF_USAGE, "found '%s', expected --OPTION VALUE", option);
        hf_buf_printf(&text, "%.*s = %s\n", (int)strcspn(option + 2, "="), option + 2, value);
    }
    error = web_config_parse(hf_buf_text(&text), "web.conf", &config);
    if (error != NULL)
        return error;
    hex = hex_write(text.data, text.length);
    order = hf_asprintf("on %s", hex);
    return web_order(session, order);
}

static struct hf_error *run_order(struct session *session, int argc, char **argv)
{
    return web_order(session, argv[0]);
}

/* --- tokens and zones --- */

struct setting {
    const char *set, *name;
    const char *value; /* NULL deletes the setting */
};

static struct hf_error *setting_editor(struct crm_edit *edit, void *context)
{
    const struct setting *setting = context;
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s-%s", setting->set, setting->name);
    xmlNode *set = web_settings(edit->configuration, setting->set), *pair = NULL;

    if (!crm_is_id(setting->name))
        return hf_error_new(HF_USAGE,
                            "invalid name '%s'\n"
                            "hint: use a letter, followed by letters, digits, '.', '-' and '_'",
                            setting->name);
    CIB_EACH_IN_SET (each, set)
        if (strcmp(web_setting_name(each.element), setting->name) == 0)
            pair = each.element;
    if (setting->value == NULL) {
        if (pair == NULL)
            return hf_error_new(HF_REFUSED, "there is no '%s' in %s", setting->name, setting->set);
        crm_edit_remove(edit, xmlChildElementCount(set) == 1 ? set : pair);
        return NULL;
    }
    if (set == NULL) {
        set = hf_xml_add(hf_xml_ensure(edit->configuration, "crm_config"), "cluster_property_set");
        hf_xml_set(set, "id", setting->set);
    }
    if (pair == NULL) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf(WEB_SETTING "%s", setting->name);

        pair = cib_pair_add(set, name, setting->value);
        hf_xml_set(pair, "id", id);
    }
    hf_xml_set(pair, "value", setting->value);
    return NULL;
}

static struct hf_error *setting_change(struct session *session, const char *set, const char *name,
                                       const char *value)
{
    struct setting setting = {set, name, value};

    return session_change(session, &(struct session_edit){.editor = setting_editor, .context = &setting},
                          NULL);
}

static bool parse_lifetime_s(const char *text, int64_t *seconds)
{
    if (!parse_duration(text, seconds))
        return false;
    *seconds /= 1000;
    return *seconds > 0 && *seconds <= (int64_t)MOST_DAYS * DAY_S;
}

/* Returns the value of the --for that follows the name and the role, or "" if it is elsewhere. */
static const char *lifetime_option(int argc, char **argv)
{
    if (argc == 4 && strncmp(argv[3], "--for=", 6) == 0)
        return argv[3] + 6;
    return argc == 5 && strcmp(argv[3], "--for") == 0 ? argv[4] : "";
}

static struct hf_error *run_token(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char *secret = NULL, *value = NULL;
    int64_t seconds = (int64_t)USUAL_DAYS * DAY_S, end;
    char digest[WEB_DIGEST_TEXT];
    uint8_t bytes[TOKEN_BYTES];
    struct hf_error *error;

    if (argc > 3 && !parse_lifetime_s(lifetime_option(argc, argv), &seconds))
        return hf_error_new(HF_USAGE, "found '%s', expected --for TIME, such as 2h or 90d, and at most %dd",
                            argv[argc - 1], MOST_DAYS);
    hf_random(bytes, sizeof(bytes));
    secret = hex_write(bytes, sizeof(bytes));
    web_digest(secret, digest);
    end = time(NULL) + seconds;
    value = hf_asprintf("%s %" PRId64 " %s", argv[2], end, digest);
    error = setting_change(session, WEB_TOKENS, argv[1], value);
    if (error != NULL)
        return error;
    hf_buf_free(&session->result.lines); /* the token itself is the result */
    hf_write_string(session->writer, "token", NULL, secret);
    hf_write_int(session->writer, "end", NULL, end);
    hf_write_line(session->writer, "%s", secret);
    return NULL;
}

static struct hf_error *run_revoke(struct session *session, int argc, char **argv)
{
    return result_replace(session, setting_change(session, WEB_TOKENS, argv[1], NULL),
                          "Revoked the token named %s.", argv[1]);
}

static struct hf_error *run_tokens(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    hf_write_list(session->writer, "tokens");
    CIB_EACH_IN_SET (pair,
                     web_settings(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), WEB_TOKENS)) {
        struct web_token token;
        char end[32] = "?";
        struct tm parts;

        if (!web_token_parse(pair.value, &token))
            continue;
        if (gmtime_r(&(time_t){token.end}, &parts) != NULL)
            strftime(end, sizeof(end), "%F %TZ", &parts);
        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "name", NULL, web_setting_name(pair.element));
        hf_write_string(session->writer, "role", NULL, token.operates ? "operate" : "read");
        hf_write_int(session->writer, "end", NULL, token.end);
        hf_write_end(session->writer);
        hf_write_line(session->writer, "%-20s %-8s %s %s", web_setting_name(pair.element),
                      token.operates ? "operate" : "read", token.end > time(NULL) ? "until" : "ended", end);
    }
    hf_write_end(session->writer);
    return NULL;
}

static struct hf_error *run_zone(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf networks = {0};

    for (int i = 2; i < argc; i++) {
        HF_CLEANUP(hf_freep) char *first = hf_strndup(argv[i], strcspn(argv[i], "/"));

        if (web_networks_match(argv[i], first) < 0)
            return hf_error_new(HF_USAGE, "found '%s', expected a network such as 10.0.1.0/24, or an address",
                                argv[i]);
        hf_buf_printf(&networks, "%s%s", i > 2 ? " " : "", argv[i]);
    }
    return result_replace(
        session, setting_change(session, WEB_ZONES, argv[1], argc > 2 ? hf_buf_text(&networks) : NULL),
        "%s zone %s.", argc > 2 ? "Set the networks of" : "Deleted", argv[1]);
}

/* --- endpoints --- */

struct hf_error *run_endpoints(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char **words = hf_calloc((size_t)argc + 2, sizeof(*words));
    struct hf_error *missing = command_check_features(COMMAND_WEB);

    /* This command reads --json itself, so it also reports the missing feature itself. */
    for (int i = 1; missing != NULL && i < argc; i++)
        session->json = session->json || strcmp(argv[i], "--json") == 0;
    if (missing != NULL)
        return missing;
    if (argc == 2 && argv[1][0] == '-' && strcmp(argv[1], "--help") != 0 && strcmp(argv[1], "-h") != 0) {
        session->json = session->json || strcmp(argv[1], "--json") == 0;
        return hf_error_new(HF_USAGE, "found '%s', expected a service", argv[1]);
    }
    if (!session->once)
        return hf_error_new(HF_USAGE, "'endpoints' is not available in this shell\n"
                                      "hint: run 'holdfast endpoints' from the system shell");
    memcpy(words, argv, (size_t)argc * sizeof(*words));
    words[0] = (char *)"holdfast endpoints";
    words[argc] = session->json ? (char *)"--json" : NULL;
    execv(HF_LIBEXECDIR "/holdfast-endpoints", words);
    return hf_error_errno(errno, "cannot run " HF_LIBEXECDIR "/holdfast-endpoints");
}

static const struct command commands[] = {
    {"on",
     "[--listen ADDRESS|all] [--port N] [--name HOST] [--public] [--certificate FILE --key FILE] [--dns-port "
     "N] [--domain DOMAIN]",
     "Serve the web page, API and endpoints on all nodes: on localhost, or on other addresses with TLS",
     "--listen all", run_on,
     "[--listen ADDRESS] [--port N] [--name HOST...] [--public[=BOOLEAN]] [--certificate FILE] [--key FILE] "
     "[--dns-port N] [--domain DOMAIN]",
     COMMAND_CLUSTER | COMMAND_WEB, COMPLETE_NOTHING},
    {"off", "", "Stop serving the web page, API and endpoints", "", run_order, NULL,
     COMMAND_CLUSTER | COMMAND_WEB, COMPLETE_NOTHING},
    {"status", "", "Print where each node listens, and the fingerprint of its certificate", "", run_order,
     NULL, COMMAND_CLUSTER | COMMAND_WEB, COMPLETE_NOTHING},
    {"token", "NAME read|operate [--for TIME]",
     "Create and print an API token that is valid on all nodes, by default for 30 days",
     "dashboard read --for 90d", run_token, NULL, COMMAND_WEB | COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"tokens", "", "List the tokens with their roles and expiry times", "", run_tokens, NULL, COMMAND_WEB,
     COMPLETE_NOTHING},
    {"revoke", "NAME", "Revoke a token immediately", "dashboard", run_revoke, NULL,
     COMMAND_WEB | COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"zone", "NAME [NETWORK...]",
     "Assign the endpoints in these networks to a zone; without a network, delete the zone",
     "east 192.0.2.0/24", run_zone, NULL, COMMAND_WEB | COMMAND_DRY_RUN, COMPLETE_NOTHING},
};

const struct command_area area_web = {"web", "The web page, the HTTP API and server lists for clients",
                                      commands, HF_ARRAY_LENGTH(commands), NULL};
