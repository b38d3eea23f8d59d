/* facts_certificates.c - see facts.h: certificates that have expired or expire soon. */
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>

#include "cli/check/facts.h"
#include "daemon/cib/query.h"
#include "lib/ini.h"
#include "proto/conf/guard_conf.h"
#include "proto/conf/web_conf.h"

enum { WARNING_DAYS = 21, DAY_S = 24 * 3600, FILE_LIMIT = 1024 * 1024 };

/* Reads the expiry time of a file's first certificate. A bundle of authorities is ignored, because such
 * bundles commonly contain expired certificates that nothing depends on. */
static bool certificate_expiry(const char *path, struct tm *expiry)
{
    struct stat status;
    FILE *file = stat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size <= FILE_LIMIT
                     ? fopen(path, "re")
                     : NULL;
    char no_password[] = "";
    X509 *first, *second;
    bool found;

    if (file == NULL)
        return false;
    first = PEM_read_X509(file, NULL, NULL, no_password);
    second = first != NULL && X509_check_ca(first) != 0 ? PEM_read_X509(file, NULL, NULL, no_password) : NULL;
    found = first != NULL && second == NULL && ASN1_TIME_to_tm(X509_get0_notAfter(first), expiry) == 1;
    X509_free(first);
    X509_free(second);
    fclose(file);
    return found;
}

void survey_certificate(struct survey *survey, const char *path, const xmlNode *primitive)
{
    int64_t days = WARNING_DAYS, left;
    struct tm expiry;
    char date[32];

    if (!certificate_expiry(path, &expiry))
        return;
    hf_parse_int64(cib_meta(primitive, "certificate-warning-days"), &days);
    left = (int64_t)timegm(&expiry) - time(NULL);
    strftime(date, sizeof(date), "%Y-%m-%d %H:%M UTC", &expiry);
    if (left < 0 || left / DAY_S < days)
        SURVEY_FACT(survey, FACT_CERTIFICATE, path, left < 0 ? "expired" : "expiring", date,
                    hf_xml_get_or(primitive, "id", ""));
}

static void look_at_own(struct survey *survey, const char *path)
{
    if (path == NULL)
        return;
    survey_watch(survey, path);
    survey_certificate(survey, path, NULL);
}

void survey_own_certificates(struct survey *survey)
{
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    HF_CLEANUP(web_config_free) struct web_config web = {0};
    HF_CLEANUP(hf_freep) char *text = NULL;

    guard_config_init(&guard);
    hf_error_free(guard_config_read(GUARD_CONFIG, &guard));
    look_at_own(survey, guard.certificate);
    look_at_own(survey, guard.ca);
    survey_watch(survey, WEB_CONFIG);
    hf_error_free(hf_ini_read(WEB_CONFIG, WEB_FILE_MOST, &text));
    if (text != NULL)
        hf_error_free(web_config_parse(text, WEB_CONFIG, &web));
    if (web.tls)
        look_at_own(survey, web.certificate);
}
