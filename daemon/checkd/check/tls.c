/* tls.c - see tls.h.
 *
 * CA certificates are slow to load and use much memory, so checks that name the same files share a
 * context. */
#include "daemon/checkd/check/tls.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/alloc.h"

enum { CONTEXTS = 32, NAME_MOST = 256 };
enum { AUTHORITY, CERTIFICATE, KEY, FILES };

static const char *const roles[FILES] = {"the authority", "the certificate", "the key"};

struct entry {
    char *names[FILES]; /* CA, certificate, key; NULL: none */
    struct timespec changed[FILES];
    SSL_CTX *context;
    uint64_t used;
};

struct check_tls {
    struct entry entries[CONTEXTS];
    uint64_t turn;
    char *refused; /* what was wrong with the last certificate that was refused */
};

struct check_tls *check_tls_new(void)
{
    return hf_calloc(1, sizeof(struct check_tls));
}

static void clear(struct entry *entry)
{
    for (int i = 0; i < FILES; i++)
        free(entry->names[i]);
    SSL_CTX_free(entry->context);
    *entry = (struct entry){0};
}

void check_tls_free(struct check_tls *secure)
{
    if (secure == NULL)
        return;
    for (int i = 0; i < CONTEXTS; i++)
        clear(&secure->entries[i]);
    free(secure->refused);
    free(secure);
}

/* --- certificates that are refused --- */

static char *date_of(const ASN1_TIME *time)
{
    struct tm date = {0};
    char text[32] = "?";

    if (ASN1_TIME_to_tm(time, &date) == 1)
        strftime(text, sizeof(text), "%Y-%m-%d", &date);
    return hf_strdup(text);
}

/* Returns the first name that the certificate was issued for. */
static char *subject_of(X509 *certificate)
{
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    char name[NAME_MOST] = "";

    for (int i = 0; i < sk_GENERAL_NAME_num(names) && name[0] == '\0'; i++) {
        const GENERAL_NAME *one = sk_GENERAL_NAME_value(names, i);

        if (one->type == GEN_DNS)
            snprintf(name, sizeof(name), "%.*s", ASN1_STRING_length(one->d.dNSName),
                     (const char *)ASN1_STRING_get0_data(one->d.dNSName));
    }
    GENERAL_NAMES_free(names);
    if (name[0] == '\0')
        X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, name, sizeof(name));
    return hf_strdup(name[0] == '\0' ? "nobody" : name);
}

static char *explain_certificate(SSL *ssl, X509 *certificate, int problem)
{
    const char *name = X509_VERIFY_PARAM_get0_host(SSL_get0_param(ssl), 0);
    HF_CLEANUP(hf_freep) char *subject = subject_of(certificate), *date = NULL;

    switch (problem) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
        date = date_of(X509_get0_notAfter(certificate));
        return hf_asprintf("the certificate of %s expired on %s", subject, date);
    case X509_V_ERR_CERT_NOT_YET_VALID:
        date = date_of(X509_get0_notBefore(certificate));
        return hf_asprintf("the certificate of %s is not valid before %s", subject, date);
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
        return hf_asprintf("the certificate is for %s, expected %s; hint: set the name with 'sni'", subject,
                           name == NULL ? "the server's address" : name);
    default:
        return hf_asprintf("the certificate of %s is not valid: %s", subject,
                           X509_verify_cert_error_string(problem));
    }
}

/* Saves the reason for a rejection, because OpenSSL does not keep the rejected certificate. */
static int on_verified(int good, X509_STORE_CTX *store)
{
    SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
    struct check_tls *secure = SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));

    if (!good) {
        free(secure->refused);
        secure->refused =
            explain_certificate(ssl, X509_STORE_CTX_get_current_cert(store), X509_STORE_CTX_get_error(store));
    }
    return good;
}

/* --- contexts --- */

static struct hf_error *cannot_use(const char *what, const char *file)
{
    unsigned long code = ERR_peek_last_error();
    struct hf_error *error =
        hf_error_new(HF_FAILED, "%s %s cannot be used: %s", what, file,
                     ERR_SYSTEM_ERROR(code) ? strerror(ERR_GET_REASON(code)) : ERR_reason_error_string(code));

    ERR_clear_error();
    return error;
}

static bool is_file(char *const names[FILES], int i)
{
    return names[i] != NULL &&
           (i == AUTHORITY ? strcmp(names[i], "system") != 0 : names[CERTIFICATE] != NULL);
}

struct hf_error *check_tls_open_files(const struct check *check, struct hf_descriptors *files)
{
    char *const names[FILES] = {check->ca, check->certificate, check->key};

    for (int i = 0; i < FILES; i++) {
        int fd, number;

        if (!is_file(names, i))
            continue;
        fd = open(names[i], O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        if (fd < 0) {
            number = errno;
            hf_descriptors_close(files);
            return hf_error_errno(number, "%s %s cannot be used", roles[i], names[i]);
        }
        files->at[files->count++] = fd;
    }
    return NULL;
}

static struct hf_error *load_copies(SSL_CTX *context, char *const names[FILES],
                                    const struct hf_file_copy copies[FILES])
{
    int key = names[KEY] != NULL ? KEY : CERTIFICATE;

    ERR_clear_error();
    if (names[AUTHORITY] != NULL &&
        (is_file(names, AUTHORITY) ? SSL_CTX_load_verify_file(context, copies[AUTHORITY].path)
                                   : SSL_CTX_set_default_verify_paths(context)) != 1)
        return cannot_use(roles[AUTHORITY], names[AUTHORITY]);
    if (names[CERTIFICATE] == NULL)
        return NULL;
    if (SSL_CTX_use_certificate_chain_file(context, copies[CERTIFICATE].path) != 1)
        return cannot_use(roles[CERTIFICATE], names[CERTIFICATE]);
    if (SSL_CTX_use_PrivateKey_file(context, copies[key].path, SSL_FILETYPE_PEM) != 1)
        return cannot_use(roles[KEY], names[key]);
    return NULL;
}

static struct hf_error *load(SSL_CTX *context, char *const names[FILES], const struct hf_descriptors *files)
{
    struct hf_file_copy copies[FILES] = {{0}};
    struct hf_error *error = NULL;

    for (int i = 0, next = 0; i < FILES && error == NULL; i++)
        if (is_file(names, i) && !hf_file_copy_make(files->at[next++], &copies[i]))
            error = hf_error_errno(errno, "%s %s cannot be used", roles[i], names[i]);
    if (error == NULL)
        error = load_copies(context, names, copies);
    for (int i = 0; i < FILES; i++)
        hf_file_copy_free(&copies[i]);
    return error;
}

static struct hf_error *fill(struct check_tls *secure, struct entry *entry,
                             const struct hf_descriptors *files)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());

    if (context == NULL)
        return hf_error_new(HF_FAILED, "no memory for TLS");
    entry->context = context;
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                                  SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF | SSL_OP_NO_TICKET);
    SSL_CTX_set_verify(context, entry->names[0] != NULL ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, on_verified);
    SSL_CTX_set_app_data(context, secure);
    return load(context, entry->names, files);
}

static bool same_text(const char *a, const char *b)
{
    return a == b || (a != NULL && b != NULL && strcmp(a, b) == 0);
}

static struct hf_error *find(struct check_tls *secure, const struct check *check,
                             const struct hf_descriptors *files, SSL_CTX **context)
{
    char *const names[FILES] = {check->ca, check->certificate, check->key};
    struct timespec changed[FILES] = {{0}};
    struct entry *oldest = &secure->entries[0];
    struct hf_error *error;
    struct stat status;

    for (size_t i = 0; i < files->count && i < FILES; i++)
        if (fstat(files->at[i], &status) == 0)
            changed[i] = status.st_mtim;
    for (int i = 0; i < CONTEXTS; i++) {
        struct entry *entry = &secure->entries[i];
        bool same = entry->context != NULL && memcmp(entry->changed, changed, sizeof(changed)) == 0;

        for (int k = 0; k < FILES; k++)
            same = same && same_text(names[k], entry->names[k]);
        if (same) {
            entry->used = ++secure->turn;
            *context = entry->context;
            return NULL;
        }
        if (entry->used < oldest->used)
            oldest = entry;
    }
    clear(oldest);
    memcpy(oldest->changed, changed, sizeof(changed));
    for (int i = 0; i < FILES; i++)
        oldest->names[i] = hf_strdup(names[i]);
    oldest->used = ++secure->turn;
    error = fill(secure, oldest, files);
    *context = oldest->context;
    if (error != NULL)
        clear(oldest);
    return error;
}

struct hf_error *check_tls_check_files(const struct check *check)
{
    struct check_tls *secure = check_tls_new();
    SSL_CTX *context;
    HF_CLEANUP(hf_descriptors_close) struct hf_descriptors files = {0};
    struct hf_error *error = check_tls_open_files(check, &files);

    if (error == NULL)
        error = find(secure, check, &files, &context);
    check_tls_free(secure);
    return error;
}

/* --- connections --- */

/* The certificate must match `sni' if that is set, otherwise `host', otherwise the server's address. */
static void expect_name(SSL *ssl, const struct check *check, const struct endpoint *at)
{
    char name[NAME_MOST], address[16], *port;
    struct endpoint bare = *at;
    X509_VERIFY_PARAM *verify = SSL_get0_param(ssl);

    bare.port = 0;
    if (check->sni != NULL || check->host != NULL)
        snprintf(name, sizeof(name), "%s", check->sni != NULL ? check->sni : check->host);
    else
        endpoint_text(&bare, name);
    if (inet_pton(AF_INET6, name, address) != 1 && (port = strchr(name, ':')) != NULL)
        *port = '\0'; /* remove the port from "example.com:8443" */
    if (X509_VERIFY_PARAM_set1_ip_asc(verify, name) == 1)
        return;
    ERR_clear_error();
    SSL_set_tlsext_host_name(ssl, name);
    X509_VERIFY_PARAM_set1_host(verify, name, 0);
}

struct hf_error *check_tls_connect(struct check_tls *secure, const struct check *check,
                                   const struct hf_descriptors *files, const struct endpoint *at, int fd,
                                   SSL **ssl)
{
    SSL_CTX *context;
    struct hf_error *error = find(secure, check, files, &context);

    *ssl = NULL;
    if (error != NULL)
        return error;
    *ssl = SSL_new(context);
    if (*ssl == NULL || SSL_set_fd(*ssl, fd) != 1)
        return hf_error_new(HF_FAILED, "no memory for TLS");
    expect_name(*ssl, check, at);
    SSL_set_connect_state(*ssl);
    return NULL;
}

char *check_tls_explain(SSL *ssl, int result)
{
    int failed = errno, kind = SSL_get_error(ssl, result);
    unsigned long code = ERR_peek_error();
    struct check_tls *secure = SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
    char *text;

    if (ERR_GET_REASON(code) == SSL_R_CERTIFICATE_VERIFY_FAILED && secure->refused != NULL)
        text = HF_STEAL(secure->refused);
    else if (ERR_GET_REASON(code) == SSL_R_WRONG_VERSION_NUMBER || ERR_GET_REASON(code) == SSL_R_HTTP_REQUEST)
        text = hf_strdup("the server does not use TLS on this port");
    else if (code != 0)
        text = hf_asprintf("TLS: %s", ERR_reason_error_string(code));
    else if (kind == SSL_ERROR_SYSCALL && failed != 0)
        text = hf_asprintf("TLS: %s", strerror(failed));
    else
        text = hf_strdup("the connection was closed during the TLS handshake");
    ERR_clear_error();
    return text;
}
