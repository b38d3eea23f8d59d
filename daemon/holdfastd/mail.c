/* mail.c - holdfast-mail, which sends one mail described on standard input.  Defaults are in brackets.
 *
 *   server HOST[:PORT]    the SMTP server [localhost:25; port 465 with tls=tls]
 *   tls MODE              no, starttls or tls [starttls if there is a user, else no]
 *   ca_file FILE          trusted certificates [the system's]
 *   user NAME             the login name; needs password_file FILE
 *   from ADDRESS          [holdfast@HOSTNAME]
 *   to ADDRESS            one line for each recipient
 *   subject TEXT
 *
 * An empty line and the body follow.  holdfastd runs the program as hacluster (daemon/holdfastd/alerts.c).
 * The exit status is 0 if the server accepted the mail, 1 for a temporary failure, and 2 or 3 for a permanent
 * one. */
#include <ctype.h>
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/error.h"
#include "lib/ini.h"

enum { INPUT_MAX = 1024 * 1024, CONNECT_S = 15, TOTAL_S = 50, PERMANENT = 500, SECRET_MAX = 4096 };

struct mail {
    const char *server, *tls, *ca_file, *user, *password_file, *from, *subject, *text;
    struct curl_slist *to;
};

/* --- what is to be sent --- */

/* Refuses characters that could end an SMTP command or a header. */
static bool is_address(const char *text)
{
    const char *at = strchr(text, '@');

    for (const char *c = text; *c != '\0'; c++)
        if ((unsigned char)*c <= ' ' || *c == 0x7f || strchr("<>,;\"()\\", *c) != NULL)
            return false;
    return at == NULL ? *text != '\0' : at > text && at[1] != '\0';
}

static struct hf_error *take(struct mail *mail, const char *name, const char *value)
{
    const struct {
        const char *name, **value;
    } known[] = {{"server", &mail->server},
                 {"tls", &mail->tls},
                 {"ca_file", &mail->ca_file},
                 {"user", &mail->user},
                 {"from", &mail->from},
                 {"subject", &mail->subject},
                 {"password_file", &mail->password_file}};

    if ((strcmp(name, "to") == 0 || strcmp(name, "from") == 0) && !is_address(value))
        return hf_error_new(HF_REFUSED, "'%s' is not a valid mail address", value);
    if (strcmp(name, "to") == 0) {
        mail->to = curl_slist_append(mail->to, value);
        return NULL;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++) {
        if (strcmp(known[i].name, name) == 0) {
            *known[i].value = value;
            return NULL;
        }
    }
    return hf_error_new(HF_USAGE, "unknown setting '%s'", name);
}

/* Splits input in place. */
static struct hf_error *read_mail(char *input, struct mail *mail)
{
    struct hf_error *error = NULL;
    char *rest = input, *line;

    while (error == NULL && (line = strsep(&rest, "\n")) != NULL && *line != '\0') {
        char *value = strchr(line, ' ');

        if (value != NULL) {
            *value++ = '\0';
            error = take(mail, line, value);
        } else {
            error = hf_error_new(HF_USAGE, "the setting '%s' has no value", line);
        }
    }
    mail->text = rest == NULL ? "" : rest;
    if (error == NULL && mail->to == NULL)
        error = hf_error_new(HF_REFUSED, "the mail has no recipient");
    return error;
}

/* --- headers --- */

static void put_base64(struct hf_buf *out, const char *text, size_t length)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    for (size_t i = 0; i < length; i += 3) {
        unsigned char c[3] = {0};

        memcpy(c, text + i, length - i < 3 ? length - i : 3);
        hf_buf_putc(out, digits[c[0] >> 2]);
        hf_buf_putc(out, digits[(c[0] & 3) << 4 | c[1] >> 4]);
        hf_buf_putc(out, i + 1 < length ? digits[(c[1] & 15) << 2 | c[2] >> 6] : '=');
        hf_buf_putc(out, i + 2 < length ? digits[c[2] & 63] : '=');
    }
}

/* Encodes a header as base64 words (RFC 2047). */
static void put_encoded(struct hf_buf *header, const char *text)
{
    enum { PIECE = 42 };
    size_t left = strlen(text);

    while (left > 0) {
        size_t length = left < PIECE ? left : PIECE;

        while (length > 0 && length < left && ((unsigned char)text[length] & 0xc0) == 0x80)
            length--; /* do not split a UTF-8 character */
        if (length == 0)
            length = left < PIECE ? left : PIECE;
        hf_buf_puts(header, "=?UTF-8?B?");
        put_base64(header, text, length);
        text += length;
        left -= length;
        hf_buf_printf(header, "?=%s", left > 0 ? "\r\n " : "");
    }
}

static bool is_plain(const char *text)
{
    enum { LONGEST = 900 };

    for (const char *c = text; *c != '\0'; c++)
        if ((unsigned char)*c < ' ' || (unsigned char)*c >= 0x7f)
            return false;
    return strlen(text) < LONGEST && strstr(text, "=?") == NULL;
}

static void put_header(struct hf_buf *out, const char *name, const char *text)
{
    hf_buf_printf(out, "%s: ", name);
    if (is_plain(text))
        hf_buf_puts(out, text);
    else
        put_encoded(out, text);
    hf_buf_puts(out, "\r\n");
}

static void put_headers(struct hf_buf *out, const struct mail *mail, const char *host)
{
    time_t now = time(NULL);
    struct tm parts;
    char date[64] = "";

    if (localtime_r(&now, &parts) != NULL)
        strftime(date, sizeof(date), "%a, %d %b %Y %T %z", &parts);
    put_header(out, "Date", date);
    put_header(out, "From", mail->from);
    for (const struct curl_slist *each = mail->to; each != NULL; each = each->next)
        hf_buf_printf(out, "%s%s", each == mail->to ? "To: " : ",\r\n ", each->data);
    hf_buf_puts(out, "\r\n");
    put_header(out, "Subject", mail->subject == NULL ? "Holdfast" : mail->subject);
    hf_buf_printf(out, "Message-ID: <%lld.%ld.holdfast@%s>\r\n", (long long)now, (long)getpid(), host);
    hf_buf_puts(out, "Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
                     "Content-Type: text/plain; charset=UTF-8\r\n");
}

/* --- the text --- */

/* Whether the body can be sent without encoding. */
static bool is_plain_text(const char *text)
{
    enum { LONGEST = 900 };

    for (const char *line = text; *line != '\0'; line += strcspn(line, "\n") + (strchr(line, '\n') != NULL))
        if (strcspn(line, "\n") > LONGEST)
            return false;
    for (const char *c = text; *c != '\0'; c++)
        if (((unsigned char)*c < ' ' && *c != '\n') || (unsigned char)*c >= 0x7f)
            return false;
    return true;
}

static void put_text(struct hf_buf *out, const char *text)
{
    enum { PIECE = 57 }; /* 76 digits */

    if (is_plain_text(text)) {
        hf_buf_puts(out, "Content-Transfer-Encoding: 7bit\r\n\r\n");
        for (const char *c = text; *c != '\0'; c++) {
            if (*c == '\n')
                hf_buf_putc(out, '\r');
            hf_buf_putc(out, *c);
        }
        return;
    }
    hf_buf_puts(out, "Content-Transfer-Encoding: base64\r\n\r\n");
    for (size_t left = strlen(text), length; left > 0; text += length, left -= length) {
        length = left < PIECE ? left : PIECE;
        put_base64(out, text, length);
        hf_buf_puts(out, "\r\n");
    }
}

/* --- sending --- */

static struct hf_error *set_login(CURL *curl, const struct mail *mail)
{
    HF_CLEANUP(hf_freep) char *password = NULL;
    struct hf_error *error;

    if (mail->user == NULL)
        return NULL;
    if (mail->password_file == NULL)
        return hf_error_new(HF_REFUSED, "the attribute 'user' requires 'password_file'");
    error = hf_ini_read(mail->password_file, SECRET_MAX, &password);
    if (error != NULL)
        return error;
    password[strcspn(password, "\r\n")] = '\0';
    curl_easy_setopt(curl, CURLOPT_USERNAME, mail->user);
    curl_easy_setopt(curl, CURLOPT_PASSWORD, password);
    return NULL;
}

static struct hf_error *set_server(CURL *curl, const struct mail *mail, const char *host)
{
    const char *server = mail->server == NULL ? "localhost" : mail->server,
               *tls = mail->tls != NULL    ? mail->tls
                      : mail->user != NULL ? "starttls"
                                           : "no";
    bool whole = strcmp(tls, "tls") == 0;

    for (const char *c = server; *c != '\0'; c++)
        if (!isalnum((unsigned char)*c) && strchr(".-_:[]", *c) == NULL)
            return hf_error_new(HF_REFUSED, "server must be HOST or HOST:PORT, not '%s'", server);
    if (!whole && strcmp(tls, "no") != 0 && strcmp(tls, "starttls") != 0)
        return hf_error_new(HF_REFUSED, "tls must be no, starttls or tls, not '%s'", tls);

    HF_CLEANUP(hf_freep) char *url = hf_asprintf("%s://%s/%s", whole ? "smtps" : "smtp", server, host);

    curl_easy_setopt(curl, CURLOPT_URL, url);
    curl_easy_setopt(curl, CURLOPT_USE_SSL,
                     (long)(strcmp(tls, "no") == 0 ? CURLUSESSL_NONE : CURLUSESSL_ALL));
    if (mail->ca_file != NULL) {
        curl_easy_setopt(curl, CURLOPT_CAINFO, mail->ca_file);
        curl_easy_setopt(curl, CURLOPT_CAPATH, NULL); /* Debian's libcurl would also trust /etc/ssl/certs. */
    }
    curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, (long)CONNECT_S);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)TOTAL_S);
    return NULL;
}

static struct hf_error *perform(CURL *curl, const struct mail *mail)
{
    char said[CURL_ERROR_SIZE] = "";
    long response = 0;
    CURLcode code;

    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, said);
    code = curl_easy_perform(curl);
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &response);
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, NULL);
    if (code == CURLE_OK)
        return NULL;
    return hf_error_new(response >= PERMANENT ? HF_REFUSED : HF_FAILED, "%s: %s",
                        mail->server == NULL ? "localhost" : mail->server,
                        *said != '\0' ? said : curl_easy_strerror(code));
}

struct upload {
    struct hf_buf text;
    size_t sent;
};

static size_t read_upload(char *to, size_t size, size_t count, void *data)
{
    struct upload *upload = data;
    size_t left = upload->text.length - upload->sent, length = left < size * count ? left : size * count;

    if (length > 0)
        memcpy(to, upload->text.data + upload->sent, length);
    upload->sent += length;
    return length;
}

static struct hf_error *send_mail(CURL *curl, struct mail *mail)
{
    char host[256] = "localhost";
    struct upload upload = {.sent = 0};
    struct hf_error *error;

    gethostname(host, sizeof(host) - 1);

    HF_CLEANUP(hf_freep) char *from = hf_asprintf("holdfast@%s", host);

    if (mail->from == NULL)
        mail->from = from;
    put_headers(&upload.text, mail, host);
    put_text(&upload.text, mail->text);
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, read_upload);
    curl_easy_setopt(curl, CURLOPT_READDATA, &upload);
    curl_easy_setopt(curl, CURLOPT_MAIL_FROM, mail->from);
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, mail->to);
    error = set_server(curl, mail, host);
    if (error == NULL)
        error = set_login(curl, mail);
    if (error == NULL)
        error = perform(curl, mail);
    hf_buf_free(&upload.text);
    return error;
}

int main(void)
{
    struct mail mail = {0};
    struct hf_buf input = {0};
    char bytes[4096];
    size_t got;
    struct hf_error *error;
    CURL *curl;
    int status;

    curl_global_init(CURL_GLOBAL_DEFAULT);
    curl = curl_easy_init();
    while (input.length < INPUT_MAX && (got = fread(bytes, 1, sizeof(bytes), stdin)) > 0)
        hf_buf_add(&input, bytes, got);

    HF_CLEANUP(hf_freep) char *text = hf_buf_take(&input);

    error = read_mail(text, &mail);
    if (error == NULL)
        error = curl == NULL ? hf_error_new(HF_FAILED, "cannot initialize libcurl") : send_mail(curl, &mail);
    if (error != NULL)
        fprintf(stderr, "%s\n", hf_error_text(error));
    status = (int)hf_error_kind(error);
    hf_error_free(error);
    curl_slist_free_all(mail.to);
    curl_easy_cleanup(curl);
    curl_global_cleanup();
    return status;
}
