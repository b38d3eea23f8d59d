/* user.c - see user.h. */
#include "lib/user.h"

#include <grp.h>
#include <pwd.h>
#include <stdint.h>
#include <string.h>

/* The largest id is left out, because setuid() and setgid() take it for "unchanged". */
static bool read_id(const char *text, uint32_t *id)
{
    size_t digits = strspn(text, "0123456789");
    unsigned long long number = strtoull(text, NULL, 10);

    *id = (uint32_t)number;
    return digits > 0 && text[digits] == '\0' && number < UINT32_MAX;
}

static struct hf_error *find_group(const char *name, gid_t *gid)
{
    const struct group *entry = getgrnam(name);
    uint32_t id = entry != NULL ? entry->gr_gid : 0;

    if (entry == NULL && !read_id(name, &id))
        return hf_error_new(HF_REFUSED, "there is no group '%s' on this machine", name);
    *gid = id;
    return NULL;
}

struct hf_error *hf_user_find(const char *account, struct hf_child_user *user)
{
    const char *colon = strchr(account, ':');
    HF_CLEANUP(hf_freep) char *name = hf_strndup(account, strcspn(account, ":"));
    const struct passwd *entry = getpwnam(name);
    uint32_t id = 0;
    bool numeric = entry == NULL && read_id(name, &id);

    if (numeric)
        entry = getpwuid(id);
    if (entry == NULL && !(numeric && colon != NULL))
        return hf_error_new(HF_REFUSED, "there is no user '%s' on this machine", name);
    *user = (struct hf_child_user){.uid = entry != NULL ? entry->pw_uid : id,
                                   .gid = entry != NULL ? entry->pw_gid : 0};
    return colon == NULL ? NULL : find_group(colon + 1, &user->gid);
}
