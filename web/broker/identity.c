/* identity.c - see identity.h. */
#include "web/broker/identity.h"

#include <errno.h>
#include <glob.h>
#include <grp.h>
#include <pwd.h>
#include <security/pam_appl.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/cib/acl.h"
#include "daemon/cib/query.h"
#include "lib/durable.h"
#include "lib/ini.h"
#include "lib/log.h"
#include "lib/random.h"
#include "lib/xml.h"
#include "lib/hex.h"
#include "proto/conf/web_conf.h"
#include "proto/conf/web_settings.h"

#define CLUSTER_ACCOUNT "hacluster"
#define SESSIONS WEB_RUNDIR "/session-"

enum { SESSION_S = 8 * 60 * 60, SECRET_BYTES = 32, GROUPS_MOST = 4096, USER_MOST = 256 };

static bool identity_is_member(const char *user)
{
    const struct group *group = getgrnam("haclient");
    gid_t wanted = group != NULL ? group->gr_gid : (gid_t)-1, groups[GROUPS_MOST];
    const struct passwd *account = getpwnam(user);
    int count = GROUPS_MOST;

    if (account == NULL || getgrouplist(user, account->pw_gid, groups, &count) < 0)
        return false;
    for (int i = 0; i < count; i++)
        if (groups[i] == wanted)
            return true;
    return false;
}

/* --- PAM --- */

static int identity_converse(int count, const struct pam_message **messages, struct pam_response **responses,
                             void *password)
{
    *responses = hf_calloc((size_t)count, sizeof(**responses));
    for (int i = 0; i < count; i++)
        if (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF)
            (*responses)[i].resp = hf_strdup(password);
    return PAM_SUCCESS;
}

static bool identity_authenticate(const char *user, const char *password, const char *from)
{
    const struct pam_conv conversation = {identity_converse, (void *)password};
    pam_handle_t *pam = NULL;
    int result = pam_start("holdfast", user, &conversation, &pam);

    if (result == PAM_SUCCESS)
        result = pam_set_item(pam, PAM_RHOST, from);
    if (result == PAM_SUCCESS)
        result = pam_authenticate(pam, PAM_DISALLOW_NULL_AUTHTOK);
    if (result == PAM_SUCCESS)
        result = pam_acct_mgmt(pam, PAM_DISALLOW_NULL_AUTHTOK);
    pam_end(pam, result);
    return result == PAM_SUCCESS;
}

/* --- sessions --- */

static char *session_path(const char *secret)
{
    char digest[WEB_DIGEST_TEXT];

    web_digest(secret, digest);
    return hf_asprintf(SESSIONS "%s", digest);
}

static bool session_is_over(const char *path)
{
    struct stat status;

    return stat(path, &status) != 0 || time(NULL) - status.st_mtime >= SESSION_S;
}

static void session_sweep(void)
{
    glob_t found;

    if (glob(SESSIONS "*", GLOB_NOSORT, NULL, &found) != 0)
        return;
    for (size_t i = 0; i < found.gl_pathc; i++)
        if (session_is_over(found.gl_pathv[i]))
            unlink(found.gl_pathv[i]);
    globfree(&found);
}

struct hf_error *identity_log_in(const char *user, const char *password, const char *from, char **secret)
{
    HF_CLEANUP(hf_freep) char *path = NULL;
    uint8_t bytes[SECRET_BYTES];
    bool member = identity_is_member(user);
    int number;

    /* Non-members also go through PAM, so that the delay does not reveal membership. Their password is not
     * passed on, so this login cannot be used to guess root's password. */
    if (!identity_authenticate(member ? user : "nobody", member ? password : "-", from) || !member) {
        hf_warn("login from %s refused: %s", from, member ? user : "not a member of haclient");
        return hf_error_new(HF_REFUSED,
                            "Login refused: wrong user or password, or not in the group haclient.");
    }
    session_sweep();
    hf_random(bytes, sizeof(bytes));
    *secret = hex_write(bytes, sizeof(bytes));
    path = session_path(*secret);
    number = hf_replace_file(path, user, strlen(user), 0600, (gid_t)-1);
    if (number != 0)
        return hf_error_errno(number, "cannot store the session in " WEB_RUNDIR);
    hf_notice("%s logged in from %s", user, from);
    return NULL;
}

void identity_log_out(const char *secret)
{
    HF_CLEANUP(hf_freep) char *path = session_path(secret);

    unlink(path);
}

static struct hf_error *identity_by_session(const char *secret, const xmlNode *cib, struct identity *identity)
{
    HF_CLEANUP(hf_freep) char *path = session_path(secret), *user = NULL;

    hf_error_free(hf_ini_read(path, USER_MOST, &user));
    if (user == NULL || session_is_over(path) || !identity_is_member(user))
        return hf_error_new(HF_REFUSED, "Your session has ended.");
    *identity = (struct identity){hf_strdup(user), hf_strdup(user), .operates = true,
                                  .limited = cib == NULL || cib_acl_concerns(cib, user)};
    return NULL;
}

/* --- tokens and anonymous access --- */

static struct hf_error *identity_by_token(const char *secret, const xmlNode *cib, struct identity *identity)
{
    char digest[WEB_DIGEST_TEXT];

    web_digest(secret, digest);
    CIB_EACH_IN_SET (pair, web_settings(hf_xml_child(cib, "configuration"), WEB_TOKENS)) {
        struct web_token token;

        if (!web_token_parse(pair.value, &token) || strcmp(token.digest, digest) != 0)
            continue;
        if (token.end <= time(NULL))
            return hf_error_new(HF_REFUSED,
                                "token %s has expired\nhint: create a new one with 'holdfast web token'",
                                web_setting_name(pair.element));
        *identity = (struct identity){hf_asprintf("token %s", web_setting_name(pair.element)),
                                      hf_strdup(CLUSTER_ACCOUNT), .operates = token.operates};
        return NULL;
    }
    return hf_error_new(
        HF_REFUSED, "the token is not valid for this cluster\nhint: create one with 'holdfast web token'");
}

struct hf_error *identity_find(const json_t *request, const xmlNode *cib, bool public,
                               struct identity *identity)
{
    bool token = *js_text(request, "token") != '\0';

    if (!token && *js_text(request, "session") != '\0')
        return identity_by_session(js_text(request, "session"), cib, identity);
    if (!token && (!public || (cib != NULL && cib_acl_concerns(cib, WEB_USER))))
        return hf_error_new(HF_REFUSED, "Viewing this cluster requires a login or a token.");
    if (cib == NULL) /* without the CIB, it is unknown whether ACLs apply */
        return hf_error_new(HF_TIMED_OUT, "holdfastd is not responding on this node\nhint: use another node, "
                                          "or run 'holdfast cluster start'");
    if (token)
        return identity_by_token(js_text(request, "token"), cib, identity);
    *identity = (struct identity){.name = hf_strdup(""), .account = hf_strdup(CLUSTER_ACCOUNT)};
    return NULL;
}

void identity_clear(struct identity *identity)
{
    free(identity->name);
    free(identity->account);
}

struct hf_error *identity_become(const char *account)
{
    const struct passwd *entry = getpwnam(account);
    uid_t uid;
    gid_t gid;

    if (entry == NULL)
        return hf_error_new(HF_FAILED,
                            "user %s does not exist\nhint: run 'systemd-sysusers' to create Holdfast's users",
                            account);
    uid = entry->pw_uid;
    gid = entry->pw_gid;
    if (initgroups(account, gid) != 0 || setresgid(gid, gid, gid) != 0 || setresuid(uid, uid, uid) != 0)
        return hf_error_errno(errno, "cannot switch to user %s", account);
    return NULL;
}
