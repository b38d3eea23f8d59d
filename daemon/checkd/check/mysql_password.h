/* mysql_password.h - how the authentication plugins of MySQL and MariaDB want a password to be sent. */
#ifndef HF_CHECKD_CHECK_MYSQL_PASSWORD_H
#define HF_CHECKD_CHECK_MYSQL_PASSWORD_H

#include "lib/buf.h"

enum { MYSQL_SALT = 20 };

/* Each function appends to out.  The first two append nothing for an empty password. */
void mysql_password_native(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT]);
void mysql_password_sha2(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT]);
/* Encrypts it with the server's public RSA key, given as PEM.  False if that is not possible. */
bool mysql_password_encrypted(struct hf_buf *out, const char *password, const uint8_t salt[MYSQL_SALT],
                              const void *pem, size_t length);

#endif
