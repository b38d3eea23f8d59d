/* certificate.c - see certificate.h. */
#include "web/certificate.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <limits.h>
#include <netdb.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <unistd.h>

#include "proto/conf/guard_conf.h"
#include "lib/buf.h"
#include "lib/durable.h"
#include "lib/ini.h"
#include "lib/random.h"

enum { DAY_S = 24 * 60 * 60, VALID_DAYS = 3650 };

struct pair {
    X509 *certificate;
    EVP_PKEY *key;
};

static void pair_clear(struct pair *pair)
{
    X509_free(HF_STEAL(pair->certificate));
    EVP_PKEY_free(HF_STEAL(pair->key));
}

/* The fully qualified name comes only from /etc/hosts, so that an unreachable name server causes no delay. */
char *certificate_names(const struct web_config *config)
{
    char host[HOST_NAME_MAX + 1] = "";
    HF_CLEANUP(hf_freep) char *node = guard_config_node_name();
    struct hf_buf names = {0};
    const struct hostent *entry;

    gethostname(host, sizeof(host) - 1);
    hf_buf_printf(&names, "%s %s", config->names, host);
    if (strcmp(node, host) != 0)
        hf_buf_printf(&names, " %s", node);
    while ((entry = gethostent()) != NULL)
        if (strncasecmp(entry->h_name, host, strlen(host)) == 0 && entry->h_name[strlen(host)] == '.')
            hf_buf_printf(&names, " %s", entry->h_name);
    endhostent();
    return hf_buf_take(&names);
}

static struct hf_error *pair_read(const char *certificate, const char *key, struct pair *pair)
{
    HF_CLEANUP(hf_freep) char *certificate_text = NULL, *key_text = NULL;
    struct hf_error *error = hf_ini_read(certificate, WEB_FILE_MOST, &certificate_text);
    BIO *bytes;

    if (error == NULL)
        error = hf_ini_read(key, WEB_FILE_MOST, &key_text);
    if (error != NULL)
        return error;
    bytes = BIO_new_mem_buf(certificate_text, -1);
    pair->certificate = PEM_read_bio_X509(bytes, NULL, NULL, NULL);
    BIO_free(bytes);
    bytes = BIO_new_mem_buf(key_text, -1);
    pair->key = PEM_read_bio_PrivateKey(bytes, NULL, NULL, (void *)"");
    BIO_free(bytes);
    if (pair->certificate == NULL)
        return hf_error_new(HF_REFUSED, "%s is not a certificate in PEM format", certificate);
    if (pair->key == NULL || X509_check_private_key(pair->certificate, pair->key) != 1)
        return hf_error_new(
            HF_REFUSED, "%s is not the key of %s\nhint: the key must be in PEM format and have no passphrase",
            key, certificate);
    return NULL;
}

/* --- self-signed certificates --- */

static bool certificate_has(X509 *certificate, const char *names)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(names);
    char *rest = copy, *name;

    while ((name = strsep(&rest, " ")) != NULL)
        if (X509_check_host(certificate, name, 0, 0, NULL) != 1 &&
            X509_check_ip_asc(certificate, name, 0) != 1)
            return false;
    return X509_cmp_current_time(X509_get0_notAfter(certificate)) > 0;
}

/* "DNS:a,IP:192.0.2.1,...": the names, and the addresses that the machine has now. */
static char *certificate_subjects(const char *names)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(names);
    char *rest = copy, *name, address[NI_MAXHOST];
    struct ifaddrs *interfaces = NULL;
    struct hf_buf list = {0};
    struct in6_addr bytes;

    while ((name = strsep(&rest, " ")) != NULL)
        hf_buf_printf(&list, "%s%s:%s", list.length > 0 ? "," : "",
                      web_address_parse(name, &bytes) ? "IP" : "DNS", name);
    getifaddrs(&interfaces);
    for (const struct ifaddrs *each = interfaces; each != NULL; each = each->ifa_next)
        if (getnameinfo(each->ifa_addr, sizeof(struct sockaddr_in6), address, sizeof(address), NULL, 0,
                        NI_NUMERICHOST) == 0 &&
            web_address_parse(address, &bytes))
            hf_buf_printf(&list, ",IP:%s", address);
    freeifaddrs(interfaces);
    return hf_buf_take(&list);
}

static bool certificate_extend(X509 *certificate, int kind, const char *value)
{
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, kind, value);
    bool added = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;

    X509_EXTENSION_free(extension);
    return added;
}

/* Frees bytes. */
static struct hf_error *certificate_write(const char *path, BIO *bytes, mode_t mode)
{
    char *text = NULL;
    long length = BIO_get_mem_data(bytes, &text);
    int number = hf_replace_file(path, text, (size_t)length, mode, (gid_t)-1);

    BIO_free(bytes);
    return number == 0 ? NULL : hf_error_errno(number, "cannot write %s", path);
}

static struct hf_error *pair_make(const char *names, struct pair *pair)
{
    HF_CLEANUP(hf_freep) char *subjects = certificate_subjects(names);
    X509 *made = pair->certificate = X509_new();
    struct hf_error *error;
    uint64_t serial;
    BIO *bytes;

    hf_random(&serial, sizeof(serial));
    pair->key = EVP_EC_gen("P-256");
    X509_set_version(made, X509_VERSION_3);
    ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), serial >> 1);
    X509_gmtime_adj(X509_getm_notBefore(made), -DAY_S);
    X509_gmtime_adj(X509_getm_notAfter(made), (long)VALID_DAYS * DAY_S);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_UTF8,
                               (const unsigned char *)strrchr(names, ' ') + 1, -1, -1, 0);
    X509_set_issuer_name(made, X509_get_subject_name(made));
    if (X509_set_pubkey(made, pair->key) != 1 || !certificate_extend(made, NID_subject_alt_name, subjects) ||
        !certificate_extend(made, NID_ext_key_usage, "serverAuth") ||
        X509_sign(made, pair->key, EVP_sha256()) == 0)
        return hf_error_new(HF_FAILED, "cannot create a certificate for %s", subjects);

    bytes = BIO_new(BIO_s_mem());
    PEM_write_bio_PrivateKey(bytes, pair->key, NULL, NULL, 0, NULL, NULL);
    error = certificate_write(WEB_KEY, bytes, 0600);
    if (error != NULL)
        return error;
    bytes = BIO_new(BIO_s_mem());
    PEM_write_bio_X509(bytes, made);
    return certificate_write(WEB_CERTIFICATE, bytes, 0644);
}

struct hf_error *certificate_provide(const struct web_config *config, char **fingerprint)
{
    HF_CLEANUP(pair_clear) struct pair pair = {0};
    HF_CLEANUP(hf_freep) char *names = certificate_names(config);
    bool given = config->certificate != NULL;
    struct hf_error *error =
        pair_read(given ? config->certificate : WEB_CERTIFICATE, given ? config->key : WEB_KEY, &pair);
    unsigned char digest[EVP_MAX_MD_SIZE];
    struct hf_buf text = {0};
    unsigned length = 0;

    if (!given && (error != NULL || !certificate_has(pair.certificate, names))) {
        hf_error_free(error);
        pair_clear(&pair);
        error = pair_make(names, &pair);
    }
    if (error != NULL)
        return error;
    X509_digest(pair.certificate, EVP_sha256(), digest, &length);
    for (unsigned i = 0; i < length; i++)
        hf_buf_printf(&text, "%s%02X", i > 0 ? ":" : "", digest[i]);
    *fingerprint = hf_buf_take(&text);
    return NULL;
}
