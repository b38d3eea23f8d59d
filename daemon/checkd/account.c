/* account.c - see account.h. */
#include "daemon/checkd/account.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "lib/clock.h"
#include "lib/user.h"

enum { NOBODY = 65534, REMEMBERED = 16, KEPT_SECONDS = 60, NAME_TEXT = 128 };

static struct account {
    char name[NAME_TEXT];
    struct hf_child_user user;
    time_t expires;
} accounts[REMEMBERED];

struct hf_error *account_find(const char *name, struct hf_child_user *user)
{
    struct account *oldest = &accounts[0];
    struct hf_error *unknown, *error;
    time_t now = hf_monotonic_ms() / 1000;

    *user = (struct hf_child_user){NOBODY, NOBODY, NULL, 0};
    if (name == NULL)
        return NULL;
    for (size_t i = 0; i < REMEMBERED; i++) {
        if (accounts[i].expires > now && strcmp(accounts[i].name, name) == 0) {
            *user = accounts[i].user;
            return NULL;
        }
        if (accounts[i].expires < oldest->expires)
            oldest = &accounts[i];
    }
    unknown = hf_user_find(name, user);
    if (unknown == NULL && strlen(name) < NAME_TEXT) {
        *oldest = (struct account){.user = *user, .expires = now + KEPT_SECONDS};
        snprintf(oldest->name, NAME_TEXT, "%s", name);
    }
    /* Other nodes may have the user, so the statement itself is not at fault. */
    error = unknown == NULL ? NULL : hf_error_new(HF_FAILED, "%s", hf_error_text(unknown));
    hf_error_free(unknown);
    return error;
}
