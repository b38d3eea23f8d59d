/* privilege.c - see privilege.h. */
#include "lib/privilege.h"

#include <errno.h>
#include <linux/capability.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/child.h"

enum { NOBODY = 65534, CAPABILITIES = 64, WORD_BITS = 32 };

/* This needs CAP_SETPCAP.  A failure is harmless, because no_new_privs also prevents regaining them. */
static void privilege_bound(uint64_t keep)
{
    for (unsigned long capability = 0; capability < CAPABILITIES; capability++)
        if ((keep >> capability & 1) == 0)
            prctl(PR_CAPBSET_DROP, capability, 0UL, 0UL, 0UL);
}

static struct hf_error *privilege_keep(uint64_t keep)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{0}};

    if (syscall(SYS_capget, &header, sets) != 0)
        return hf_error_errno(errno, "cannot read this process's capabilities");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(sets); i++) {
        sets[i].permitted &= (uint32_t)(keep >> (WORD_BITS * i));
        sets[i].effective = sets[i].permitted;
        sets[i].inheritable = 0;
    }
    if (syscall(SYS_capset, &header, sets) != 0 || prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL) != 0 ||
        prctl(PR_SET_DUMPABLE, 0UL, 0UL, 0UL, 0UL) != 0)
        return hf_error_errno(errno, "cannot drop capabilities");
    return NULL;
}

struct hf_error *hf_privilege_limit(uint64_t keep)
{
    privilege_bound(keep);
    return privilege_keep(keep);
}

static struct hf_error *privilege_leave_root(const char *account)
{
    const struct passwd *entry = getpwnam(account);
    const struct hf_child_user user = {.uid = entry != NULL ? entry->pw_uid : NOBODY,
                                       .gid = entry != NULL ? entry->pw_gid : NOBODY};
    bool is_unmapped = setgid(user.gid) != 0 && errno == EINVAL;

    if (is_unmapped || hf_child_become(&user))
        return NULL;
    return hf_error_errno(errno, "cannot switch to user %s", account);
}

struct hf_error *hf_privilege_drop(const char *account)
{
    struct hf_error *error;

    privilege_bound(0);
    error = geteuid() == 0 ? privilege_leave_root(account) : NULL;
    return error != NULL ? error : privilege_keep(0);
}
