/* webhook.c - holdfast-webhook, which posts one JSON document that is described on standard input.
 *
 *   url URL               http or https
 *   authorization VALUE   the Authorization header
 *   ca_file FILE          trusted certificates, instead of the system's
 *   proxy URL
 *
 * An empty line and the document follow. The URL is not an argument, because it usually contains a secret.
 * The exit status is 0 if the server accepted the request, 1 for a temporary failure, and 2 or 3 for a
 * permanent one. */
#include <curl/curl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/text.h"
#include "proto/alert.h"

enum { INPUT_MAX = 1024 * 1024, CONNECT_S = 10, TOTAL_S = 25 };

static struct hf_error *take_setting(CURL *curl, struct curl_slist **headers, const char *name,
                                     const char *value)
{
    if (strcmp(name, "url") == 0) {
        if (!alert_is_url(value))
            return hf_error_new(HF_REFUSED, "the recipient is not an http:// or https:// URL");
        curl_easy_setopt(curl, CURLOPT_URL, value);
    } else if (strcmp(name, "authorization") == 0) {
        HF_CLEANUP(hf_freep) char *header = hf_asprintf("Authorization: %s", value);

        *headers = curl_slist_append(*headers, header);
    } else if (strcmp(name, "ca_file") == 0) {
        curl_easy_setopt(curl, CURLOPT_CAINFO, value);
        curl_easy_setopt(curl, CURLOPT_CAPATH, NULL); /* Debian's libcurl would also trust /etc/ssl/certs. */
    } else if (strcmp(name, "proxy") == 0) {
        curl_easy_setopt(curl, CURLOPT_PROXY, value);
    } else {
        return hf_error_new(HF_USAGE, "unknown setting '%s'", name);
    }
    return NULL;
}

/* Splits input in place. It must stay valid until the request is sent. */
static struct hf_error *read_request(CURL *curl, struct curl_slist **headers, char *input)
{
    for (char *line; (line = strsep(&input, "\n")) != NULL && *line != '\0';) {
        const char *name = strsep(&line, " ");
        struct hf_error *error = take_setting(curl, headers, name, line == NULL ? "" : line);

        if (error != NULL)
            return error;
    }
    if (input == NULL || !alert_is_document(input))
        return hf_error_new(HF_REFUSED, "the template must be json, slack or a JSON document");
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, input);
    return NULL;
}

static size_t discard(char *bytes, size_t size, size_t count, void *data)
{
    return size * count;
}

static bool is_temporary(long status)
{
    return status == 408 || status == 425 || status == 429 || status >= 500;
}

/* Errors omit libcurl's detailed message and the server's answer, because both can repeat the URL. */
static struct hf_error *post(CURL *curl, const struct curl_slist *headers)
{
    long status = 0;
    CURLcode code;

    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "Holdfast/" HF_VERSION);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, discard);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, (long)CONNECT_S);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)TOTAL_S);
    code = curl_easy_perform(curl);
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    if (status / 100 == 2)
        return NULL;
    if (code != CURLE_OK)
        return hf_error_new(code == CURLE_URL_MALFORMAT ? HF_REFUSED : HF_FAILED, "%s",
                            curl_easy_strerror(code));
    return hf_error_new(is_temporary(status) ? HF_FAILED : HF_REFUSED,
                        "the server answered with HTTP status %ld%s", status,
                        status / 100 == 3 ? " (redirects are not followed)" : "");
}

int main(void)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf input = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = hf_text_read(STDIN_FILENO, INPUT_MAX, "standard input", &input);
    struct curl_slist *headers;
    CURL *curl;

    curl_global_init(CURL_GLOBAL_DEFAULT);
    curl = curl_easy_init();
    headers = curl_slist_append(NULL, "Content-Type: application/json");
    if (error == NULL)
        error = curl == NULL ? hf_error_new(HF_FAILED, "cannot initialize libcurl")
                             : read_request(curl, &headers, input.data);
    if (error == NULL)
        error = post(curl, headers);
    if (error != NULL)
        fprintf(stderr, "%s\n", hf_error_text(error));
    curl_easy_cleanup(curl);
    curl_slist_free_all(headers);
    curl_global_cleanup();
    return (int)hf_error_kind(error);
}
