/* fuzz_web_broker.c - requests that a compromised web server could send to the broker, which is root.
 *
 * An action needs the token with the role operate and never runs as root.  No parameter becomes an option.
 * This file plays holdfastd, the command line, PAM and the change of user.
 *
 * Links: web/broker/broker.o web/broker/identity.o libweb.a libconf.a libcib.a libholdfast.a -lpam
 * Links: -Wl,--wrap=identity_become,--wrap=identity_log_in,--wrap=identity_log_out,--wrap=alarm */
#include <assert.h>
#include <string.h>

#include "lib/xml.h"
#include "web/broker/balancers.h"
#include "web/broker/broker.h"
#include "web/broker/run.h"
#include "proto/conf/web_settings.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
struct hf_error *become(const char *account) __asm__("__wrap_identity_become");
struct hf_error *log_in(const char *user, const char *password, const char *from,
                        char **secret) __asm__("__wrap_identity_log_in");
void log_out(const char *secret) __asm__("__wrap_identity_log_out");
unsigned ignore_alarm(unsigned seconds) __asm__("__wrap_alarm");

static bool is_root, may_read, may_operate;

struct hf_error *become(const char *account)
{
    assert(strcmp(account, "hacluster") == 0);
    is_root = false;
    return NULL;
}

struct hf_error *log_in(const char *user, const char *password, const char *from, char **secret)
{
    return hf_error_new(HF_REFUSED, "%s %s %s", user, password, from);
}

void log_out(const char *secret)
{
    assert(secret != NULL);
}

/* libFuzzer needs the timer to detect hangs. */
unsigned ignore_alarm(unsigned seconds)
{
    return 0;
}

xmlDoc *run_request(const char *request)
{
    char reader[WEB_DIGEST_TEXT], writer[WEB_DIGEST_TEXT];
    HF_CLEANUP(hf_freep) char *text = NULL;
    xmlDoc *reply = NULL;

    web_digest("read", reader);
    web_digest("operate", writer);
    text = hf_asprintf("<reply><node quorate='true'/><cib><configuration><crm_config>"
                       "<cluster_property_set id='" WEB_TOKENS "'>"
                       "<nvpair id='a' name='web.a' value='read 9999999999 %s'/>"
                       "<nvpair id='b' name='web.b' value='operate 9999999999 %s'/>"
                       "</cluster_property_set></crm_config></configuration></cib></reply>",
                       reader, writer);
    if (hf_xml_parse(text, strlen(text), "reply", &reply) != NULL)
        abort();
    return reply;
}

const xmlNode *run_cib_in(const xmlDoc *reply)
{
    return hf_xml_child(xmlDocGetRootElement(reply), "cib");
}

json_t *run_failure(struct hf_error *error)
{
    return json_pack("{si so}", "code", HF_FAILED, "answer", js_error(error));
}

json_t *run_success(json_t *answer)
{
    return json_pack("{si so}", "code", HF_OK, "answer", answer);
}

json_t *run_command(const struct web_command *command, const json_t *words)
{
    assert(may_read && (command->effect == NULL || (may_operate && !is_root)));
    assert(!is_root || (command->flags & WEB_MACHINE) != 0);
    assert(json_array_size(words) <= WEB_WORDS_MOST);
    JS_EACH (word, words) {
        const char *text = json_string_value(word);

        assert(text != NULL && strpbrk(text, " \t\n'\"") == NULL);
        assert(*text != '-' || strstr(command->words, text) != NULL);
    }
    return run_success(json_pack("{s[{ss sb}]}", "nodes", "name", "a", "online", true));
}

json_t *run_preview(const struct web_command *command, const json_t *words)
{
    return run_command(command, words);
}

json_t *run_what_if(const json_t *status, const char *node)
{
    assert(may_read);
    return run_success(json_pack("{s[s]}", "outlook", node));
}

json_t *balancers_everywhere(void)
{
    assert(may_read);
    return json_array();
}

void balancers_follow(enum source source, bool (*tell)(const json_t *news))
{
    assert((unsigned)source < SOURCES);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct web_config config = {.public = size % 2 != 0};
    json_auto_t *request = json_loadb((const char *)data, size, 0, NULL);
    json_auto_t *answer = NULL;

    is_root = true;
    may_operate = js_is(request, "token", "operate");
    may_read = may_operate || config.public || js_is(request, "token", "read");
    answer = broker_answer(request, &config);
    assert(json_object_get(answer, "answer") != NULL || js_is(request, "job", "follow"));
    if (may_operate)
        assert(!js_flag(answer, "login") || js_is(request, "job", "login"));
    return 0;
}
