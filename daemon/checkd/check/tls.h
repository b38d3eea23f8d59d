/* tls.h - TLS for health checks: server verification and client certificates. */
#ifndef HF_CHECKD_CHECK_TLS_H
#define HF_CHECKD_CHECK_TLS_H

#include <openssl/ssl.h>

#include "daemon/checkd/check/definition.h"
#include "lib/descriptor.h"

/* A cache of loaded CAs and certificates.  A file is loaded again when it changes. */
struct check_tls;

struct check_tls *check_tls_new(void);
/* Accepts NULL. */
void check_tls_free(struct check_tls *secure);

/* Verifies that the check's CA, certificate and key files can be loaded. */
struct hf_error *check_tls_check_files(const struct check *check) HF_MUST_CHECK;

/* Opens the files for check_tls_connect(), which may run in a process that cannot open them. */
struct hf_error *check_tls_open_files(const struct check *check, struct hf_descriptors *files) HF_MUST_CHECK;

/* Sets up TLS on a connected socket, which SSL_free() does not close.  An error is a local problem, such as
 * an unusable file. */
struct hf_error *check_tls_connect(struct check_tls *secure, const struct check *check,
                                   const struct hf_descriptors *files, const struct endpoint *at, int fd,
                                   SSL **ssl) HF_MUST_CHECK;
/* Explains why the handshake or a read failed.  The caller frees. */
char *check_tls_explain(SSL *ssl, int result);

#endif
