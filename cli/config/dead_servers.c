/* dead_servers.c - see dead_servers.h. */
#include "cli/config/dead_servers.h"

#include <string.h>

#include "cli/config/changed.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/quote.h"
#include "proto/checkd/endpoint.h"
#include "proto/checkd/verify.h"
#include "proto/checkd/watch.h"

enum { PROXIES_MAX = 4 }; /* limits the time that a large change takes */

struct search {
    int tried;
    struct hf_buf found;
};

static bool add_server(struct hf_buf *list, const char *server, const char *path)
{
    struct endpoint at;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = endpoint_parse(server, &at);
    HF_CLEANUP(hf_buf_free) struct hf_buf check = {0};

    if (error != NULL || at.port == 0)
        return false;
    hf_buf_puts(&check, path != NULL ? "http " : "tcp");
    if (path != NULL)
        hf_buf_quoted(&check, path);
    hf_buf_printf(&check, " at %s timeout 2s retries 0", server);
    check_watch_add(list, server, hf_buf_text(&check));
    return true;
}

/* A server that cannot be tried from here, such as a Unix socket, gives CHECK_UNUSABLE. */
static enum check_verdict try_servers(const xmlNode *proxy, char **reason)
{
    HF_CLEANUP(hf_freep) char *servers = hf_strdup(cib_parameter(proxy, "servers"));
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    for (char *rest = servers, *word; (word = strsep(&rest, " \t\n")) != NULL;)
        if (*word != '\0' && !add_server(&list, word, changed_parameter(NULL, proxy, "check")))
            return CHECK_UNUSABLE;
    return list.length > 0 ? check_try_any(list.data, reason) : CHECK_UNUSABLE;
}

static struct hf_error *look_at(void *context, const xmlNode *old, const xmlNode *proxy)
{
    struct search *search = context;
    HF_CLEANUP(hf_freep) char *reason = NULL, *old_reason = NULL;

    if (old == NULL || !resource_is_own(proxy, "haproxy") ||
        (changed_parameter(old, proxy, "servers") == NULL &&
         changed_parameter(old, proxy, "check") == NULL) ||
        search->tried++ >= PROXIES_MAX)
        return NULL;
    if (try_servers(proxy, &reason) == CHECK_FAILS && try_servers(old, &old_reason) == CHECK_PASSES)
        hf_buf_printf(&search->found, "%s%s will have no working server, so its clients will get errors (%s)",
                      search->found.length > 0 ? "; " : "", hf_xml_get_or(proxy, "id", ""), reason);
    return NULL;
}

char *dead_servers_find(const xmlNode *before, const xmlNode *after)
{
    struct search search = {0};

    hf_error_free(changed_each_primitive(before, after, look_at, &search));
    return search.found.data;
}
