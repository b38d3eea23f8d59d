/* client_access.c - see client_access.h. */
#include "daemon/holdfastd/client_access.h"

#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <string.h>

#include "daemon/cib/past.h"
#include "lib/buf.h"
#include "lib/secret.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"

struct inquiries {
    uint64_t client;
    char *user;
};

struct client_access {
    struct inquiries *asked;
    size_t count, capacity;
};

static void reader_find(struct reader *reader, const xmlNode *cib, const char *user)
{
    const struct passwd *entry = cib_acl_concerns(cib, user) ? getpwnam(user) : NULL;
    HF_CLEANUP(hf_freep) gid_t *groups = NULL;
    int count = NGROUPS_MAX; /* a group that is left out would lose its deny rules */

    *reader = (struct reader){.user = hf_strdup(user)};
    if (entry == NULL)
        return;
    groups = hf_calloc(NGROUPS_MAX, sizeof(*groups));
    if (getgrouplist(user, entry->pw_gid, groups, &count) < 0)
        count = NGROUPS_MAX;
    reader->groups = hf_calloc((size_t)count, sizeof(*reader->groups));
    for (int i = 0; i < count; i++) {
        const struct group *group = getgrgid(groups[i]);

        if (group != NULL)
            reader->groups[reader->n_groups++] = hf_strdup(group->gr_name);
    }
}

struct hf_error *reader_of_request(struct reader *reader, const xmlNode *cib, const char *user,
                                   const char *text, size_t length)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *request = NULL;
    const char *other = NULL;

    if (length < CIB_ACL_QUERY_MAX)
        hf_error_free(hf_xml_parse(text, length, "request", &request));
    if (hf_xml_is(xmlDocGetRootElement(request), "query"))
        other = hf_xml_get(xmlDocGetRootElement(request), "user");
    if (other != NULL && cib_acl_concerns(cib, user))
        return hf_error_new(HF_REFUSED, "user %s may not query on behalf of other users", user);
    reader_find(reader, cib, other != NULL ? other : user);
    return NULL;
}

void reader_clear(struct reader *reader)
{
    for (size_t i = 0; i < reader->n_groups; i++)
        free(reader->groups[i]);
    free(reader->groups);
    free(reader->user);
    *reader = (struct reader){.user = NULL};
}

void client_access_ask(struct client_access *readers, uint64_t client, const char *user)
{
    hf_grow(&readers->asked, &readers->capacity, readers->count + 1, sizeof(*readers->asked));
    readers->asked[readers->count++] = (struct inquiries){client, hf_strdup(user)};
}

static char *take_user(struct client_access *readers, uint64_t client)
{
    for (size_t i = 0; i < readers->count; i++) {
        char *user = readers->asked[i].user;

        if (readers->asked[i].client != client)
            continue;
        readers->asked[i] = readers->asked[--readers->count];
        return user;
    }
    return NULL;
}

/* Filters an old <configuration> as if it were part of the current CIB. */
static char *visible_configuration(const struct cib_acl_user *user, const xmlNode *cib,
                                   xmlNode *configuration)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *old = hf_xml_copy_element(cib, NULL);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *visible = NULL;

    xmlAddChild(old, hf_xml_copy(configuration, NULL));
    visible = cib_acl_visible_revision(user, cib, old);
    return hf_xml_text(hf_xml_child(xmlDocGetRootElement(visible), "configuration"), false);
}

/* Hides the commands from a client with restricted read access, because they may reveal hidden values. */
static char *visible_list(const struct cib_acl *acl, const xmlNode *cib, xmlNode *list)
{
    struct hf_buf text = {0};
    bool whole = true;

    if (acl != NULL)
        xmlFreeDoc(cib_acl_visible(acl, cib, &whole));
    HF_XML_EACH (revision, list, "revision") {
        HF_CLEANUP(hf_freep) char *origin = hf_secret_masked(hf_xml_get_or(revision, "origin", ""));
        HF_CLEANUP(hf_freep) char *one = NULL;

        hf_xml_set(revision, "origin", whole || strcmp(origin, CIB_ORIGIN_MEMBERS) == 0 ? origin : "");
        one = hf_xml_text(revision, false);
        hf_buf_puts(&text, one);
    }
    return hf_buf_take(&text);
}

char *client_access_answer(struct client_access *readers, uint64_t client, const xmlNode *cib,
                           const char *text)
{
    HF_CLEANUP(hf_freep) char *user = take_user(readers, client);
    HF_CLEANUP(hf_freep) char *whole = hf_asprintf("<answer>%s</answer>", text);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *answer = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hf_xml_parse(whole, strlen(whole), "answer", &answer);
    struct reader reader;
    struct cib_acl_user asker;
    struct cib_acl *acl;
    xmlNode *configuration;
    char *visible = NULL;

    if (error != NULL)
        return hf_strdup("");
    reader_find(&reader, cib, user);
    asker = (struct cib_acl_user){reader.user, (const char *const *)reader.groups, reader.n_groups};
    acl = cib_acl_new(cib, &asker);
    configuration = hf_xml_child(xmlDocGetRootElement(answer), "configuration");
    if (configuration == NULL)
        visible = visible_list(acl, cib, xmlDocGetRootElement(answer));
    else if (acl != NULL)
        visible = visible_configuration(&asker, cib, configuration);
    cib_acl_free(acl);
    reader_clear(&reader);
    return visible;
}

struct client_access *client_access_new(void)
{
    return hf_calloc(1, sizeof(struct client_access));
}

void client_access_free(struct client_access *readers)
{
    if (readers == NULL)
        return;
    for (size_t i = 0; i < readers->count; i++)
        free(readers->asked[i].user);
    free(readers->asked);
    free(readers);
}
