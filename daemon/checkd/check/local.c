/* local.c - see local.h. */
#include "daemon/checkd/check/local.h"

#include <netinet/in.h>
#include <string.h>

enum { INTERVAL_MS = 1000 };

static uint16_t usual_port(const struct check *check)
{
    static const struct {
        enum check_kind kind;
        uint16_t plain, tls;
    } ports[] = {
        {CHECK_HTTP, 80, 443},     {CHECK_SMTP, 25, 465},        {CHECK_DNS, 53, 53},
        {CHECK_MYSQL, 3306, 3306}, {CHECK_POSTGRES, 5432, 5432}, {CHECK_REDIS, 6379, 6379},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(ports); i++)
        if (ports[i].kind == check->kind)
            return check->tls ? ports[i].tls : ports[i].plain;
    return 0;
}

static struct hf_error *take_options(struct check *check, struct words *words)
{
    struct hf_error *error = NULL;

    while (error == NULL && (words->word = words_keyword(words)) != NULL)
        error = check_has_word(words->word)
                    ? check_take_word(check, words)
                    : hf_error_new(HF_USAGE,
                                   "'%s' is not an option of a check\n"
                                   "hint: options look like 'port 8080', 'at 192.0.2.1' and 'every 2s'",
                                   words->word);
    if (error == NULL && words->open)
        return hf_error_new(HF_USAGE, "missing closing quote (\")");
    return error;
}

/* Commands are refused, because the right to change a meta attribute must not include running a program. */
static struct hf_error *complete(struct check *check)
{
    if (check->kind == CHECK_NONE || check->kind == CHECK_FILE || check_runs_command(check))
        return hf_error_new(HF_USAGE, "expected a network check, such as tcp, http, dns or postgres\n"
                                      "hint: a VIP can track commands and files with track_script");
    if (check->via || check->agent != NULL)
        return hf_error_new(HF_USAGE, "'via' and 'agent' apply only to the real servers of IPVS");
    if (check->at.family == 0) {
        check->at.family = AF_INET;
        memcpy(check->at.address, &(uint32_t){htonl(INADDR_LOOPBACK)}, sizeof(uint32_t));
    }
    if (check_needs_port(check))
        check->at.port = usual_port(check);
    if (check_needs_port(check))
        return hf_error_new(HF_USAGE, "the check has no port\nhint: add 'port NUMBER'");
    return NULL;
}

struct hf_error *local_check_parse(char *text, struct check **check)
{
    struct words words = {.word = (char *)"check"};
    struct hf_error *error;

    words.text = text;
    error = check_parse(&words, check);
    if (error != NULL)
        return error;
    (*check)->interval_ms = INTERVAL_MS;
    error = take_options(*check, &words);
    return error != NULL ? error : complete(*check);
}

bool local_check_is_loopback(const struct check *check)
{
    return check->at.family == AF_INET
               ? check->at.address[0] == IN_LOOPBACKNET
               : memcmp(check->at.address, &in6addr_loopback, sizeof(in6addr_loopback)) == 0;
}
