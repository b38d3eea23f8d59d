/* proxy_views.c - finds what an HAProxy that runs lacks, for each VIP that follows it.
 *
 * A VIP's view has the frontends that may accept its clients or those of its riders, and the backends that
 * those use.  The first view has all frontends.  It applies to a VIP that follows the proxy in any other way.
 *
 * When all nodes lose the same servers, each notices at a different time.  A node therefore reports its doubt
 * at the first failed check, but calls a backend empty only when the others must have noticed too. */
#include "daemon/cib/query.h"
#include "daemon/cib/riders.h"
#include "daemon/cib/unbound.h"
#include "daemon/node/local/watched.h"

enum {
    DOUBT_MS = 1500, /* the other nodes share a doubt within this time, if they have the same cause */
    FAILED_MS = 500, /* one more look, for checks with a longer interval */
    RIVAL_POINTS = CONDITION_BACKEND - 1, /* the other process may well serve */
};

struct proxy_view {
    struct proxy_view *next;
    char *vip; /* NULL in the first view */
    struct haproxy_tally tally;
    bool has_been_sound; /* so a doubt is not the wait for the first checks */
    bool is_unbound;     /* no frontend listens for the VIP */
    struct condition condition;
    int pause_points, rival_points; /* those parts of condition.empty */
    int64_t empty_at, paused_at;    /* ms: when the tally becomes conclusive */
    int64_t rival_at;    /* ms: another process listens for the VIP too, which counts from then; or 0 */
    int64_t doubt_until; /* ms: the doubt about backends that were empty lasts until then */
    int64_t bare_until;  /* ms: likewise for those that were bare */
};

void proxy_views_free(struct proxy_view *views)
{
    for (struct proxy_view *next; views != NULL; views = next) {
        next = views->next;
        free(views->vip);
        free(views);
    }
}

/* --- looks --- */

/* A backend has failed until a server passes its checks.  A reload only makes HAProxy forget the failures. */
static void view_take(const struct node *node, struct proxy_view *view, struct haproxy_tally tally,
                      bool has_been_ill)
{
    const struct haproxy_tally was = view->tally;
    int still_failed = was.failed < tally.lost ? was.failed : tally.lost;

    if (tally.paused > was.paused)
        view->paused_at = node->now + PROXY_PAUSE_MS;
    if (tally.doubtful > was.doubtful || tally.stripped > was.stripped)
        view->empty_at = node->now + DOUBT_MS;
    if (tally.failed > was.failed && view->empty_at < node->now + FAILED_MS)
        view->empty_at = node->now + FAILED_MS;
    if ((tally.doubtful < was.doubtful && (has_been_ill || view->has_been_sound || was.failed > 0)) ||
        tally.paused < was.paused)
        view->doubt_until = node->now + DOUBT_MS;
    if (tally.bare < was.bare)
        view->bare_until = node->now + DOUBT_MS;
    view->has_been_sound |= tally.has_server && tally.doubtful == 0;
    view->tally = tally;
    if (tally.failed < still_failed)
        view->tally.failed = still_failed;
}

struct viewing {
    const struct node *node;
    struct watched *watched;
    const xmlNode *proxy;
    const struct node_proxy *look;
    const struct riders *riders;
    const xmlNode *vip; /* whose view is being taken */
    struct proxy_view *old;
};

static bool views_chooses(const char *listeners, const void *context)
{
    const struct viewing *viewing = context;

    return cib_listeners_may_serve(listeners, viewing->vip) ||
           riders_may_arrive(viewing->riders, viewing->vip, listeners);
}

static struct haproxy_tally views_tally(const struct viewing *viewing, bool is_whole)
{
    const struct node_proxy *look = viewing->look;

    if (look->state != PROXY_ANSWERS)
        return (struct haproxy_tally){0};
    return haproxy_tally(look->health, look->clients, is_whole ? NULL : views_chooses, viewing);
}

/* Moves the VIP's view from the old list to the new one, or creates it. */
static struct proxy_view *views_claim(struct viewing *viewing, const char *vip)
{
    struct proxy_view **link = &viewing->old, *view;

    while (*link != NULL && strcmp((*link)->vip, vip) != 0)
        link = &(*link)->next;
    view = *link != NULL ? *link : hf_memdup(&(struct proxy_view){.vip = hf_strdup(vip)}, sizeof(*view));
    *link = view->next;
    view->next = viewing->watched->views->next;
    viewing->watched->views->next = view;
    return view;
}

static void view_take_rivals(const struct node *node, struct proxy_view *view, bool has_rival)
{
    if (has_rival == (view->rival_at != 0))
        return;
    view->rival_at = has_rival ? node->now + PROXY_PAUSE_MS : 0;
    if (!has_rival)
        view->doubt_until = node->now + DOUBT_MS;
}

/* All nodes usually get the same file, but each loads it at a different moment.  A VIP without a frontend may
 * have another purpose, as on a gateway, so it sees the whole proxy. */
static void views_take_vip(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    struct viewing *viewing = context;
    const struct node_proxy *look = viewing->look;
    struct proxy_view *view;
    bool is_unbound;

    if (proxy != viewing->proxy)
        return;
    viewing->vip = vip;
    view = views_claim(viewing, hf_xml_get_or(vip, "id", ""));
    is_unbound = cib_binding_of(vip, look->clients) != BINDING_SERVED;
    view_take(viewing->node, view, views_tally(viewing, is_unbound), viewing->watched->ill_at != 0);
    view_take_rivals(viewing->node, view,
                     look->rivals != NULL && *look->rivals != '\0' && views_chooses(look->rivals, viewing));
    is_unbound = is_unbound && cib_parameter(proxy, "servers") == NULL;
    if (look->is_pushing || is_unbound == view->is_unbound)
        return;
    *(is_unbound ? &view->empty_at : &view->doubt_until) = viewing->node->now + DOUBT_MS;
    view->is_unbound = is_unbound;
}

void proxy_views_take(const struct node *node, struct watched *watched, const struct node_proxy *look)
{
    HF_CLEANUP(riders_freep) struct riders *riders = riders_new(node_cib(node));
    struct viewing viewing = {.node = node,
                              .watched = watched,
                              .proxy = cib_document_find(cib_replica_document(node->replica), look->resource),
                              .look = look,
                              .riders = riders};

    if (watched->views == NULL)
        watched->views = hf_calloc(1, sizeof(*watched->views));
    view_take(node, watched->views, views_tally(&viewing, true), watched->ill_at != 0);
    viewing.old = HF_STEAL(watched->views->next);
    cib_each_followed_proxy(node_cib(node), views_take_vip, &viewing);
    proxy_views_free(viewing.old);
}

void proxy_views_forget_pauses(struct watched *watched)
{
    for (struct proxy_view *view = watched->views; view != NULL; view = view->next)
        view->tally.paused = view->tally.cut_off = 0;
}

/* --- conditions --- */

/* A paused frontend weighs less than a backend, unless it is the only way to one.  If all are paused, that is
 * worse than any lack of servers. */
static int view_weigh_pauses(const struct haproxy_tally *tally)
{
    if (tally->paused > 0 && tally->is_shut)
        return CONDITION_ALL;
    return CONDITION_BACKEND * tally->cut_off +
           (tally->paused < CONDITION_BACKEND ? tally->paused : CONDITION_BACKEND - 1);
}

static int view_larger(int one, int other)
{
    return one > other ? one : other;
}

static int view_smaller(int one, int other)
{
    return one < other ? one : other;
}

static void view_judge(struct node *node, const char *proxy, struct proxy_view *view)
{
    const struct haproxy_tally *tally = &view->tally;
    const struct condition before = view->condition;
    int unbound = view->is_unbound ? CONDITION_UNBOUND : 0, pauses = view_weigh_pauses(tally);
    int rival = view->rival_at != 0 ? RIVAL_POINTS : 0;
    struct condition now = {.state = CONDITION_UP,
                            .empty = CONDITION_BACKEND * tally->failed + unbound,
                            .doubtful = CONDITION_BACKEND * tally->doubtful + unbound + pauses + rival,
                            .bare = tally->bare,
                            .stripped = tally->stripped,
                            .backends = view->is_unbound ? 0 : tally->backends,
                            .is_unbound = view->is_unbound,
                            .paused = tally->paused};

    if (node->now < view->empty_at) {
        now.empty = view_smaller(now.empty, before.empty - view->pause_points - view->rival_points);
        now.stripped = view_smaller(now.stripped, before.stripped);
        now.doubtful += CONDITION_BACKEND * (tally->stripped - now.stripped);
    }
    if (node->now < view->paused_at) {
        pauses = view_smaller(pauses, view->pause_points);
        now.paused = view_smaller(now.paused, before.paused);
    }
    if (node->now < view->doubt_until)
        now.doubtful = view_larger(now.doubtful, before.doubtful);
    if (node->now < view->bare_until)
        now.bare = view_larger(now.bare, before.bare);
    now.lacks_all_servers =
        !tally->has_server && (now.empty > unbound || (now.stripped > 0 && tally->doubtful == 0));
    if (view->vip == NULL && now.empty > before.empty - view->pause_points)
        node_log(node, LOG_WARNING, "%s: a backend has too few working servers", proxy);
    view->pause_points = pauses;
    view->rival_points = node->now >= view->rival_at ? rival : 0;
    now.empty += view->pause_points + view->rival_points;
    view->condition = now;
    conditions_look_by(node, view->empty_at);
    conditions_look_by(node, view->paused_at);
    conditions_look_by(node, view->rival_at);
    conditions_look_by(node, view->doubt_until);
    conditions_look_by(node, view->bare_until);
}

struct condition proxy_views_judge(struct node *node, struct watched *watched)
{
    for (struct proxy_view *view = watched->views; view != NULL; view = view->next)
        view_judge(node, watched->resource, view);
    return watched->views != NULL ? watched->views->condition : (struct condition){.state = CONDITION_UP};
}

struct condition proxy_views_keep(struct watched *watched)
{
    for (struct proxy_view *view = watched->views; view != NULL; view = view->next)
        view->condition.doubtful = view->condition.empty;
    return watched->views != NULL ? watched->views->condition : (struct condition){0};
}

void proxy_views_suspend(struct watched *watched)
{
    for (struct proxy_view *view = watched->views; view != NULL; view = view->next) {
        view->condition = (struct condition){0};
        view->pause_points = view->rival_points = 0;
    }
}

/* --- questions --- */

void proxy_views_print(const struct watched *watched, struct hf_buf *text)
{
    for (const struct proxy_view *view = watched->views; view != NULL; view = view->next)
        if (view->vip != NULL && view->condition.state == CONDITION_UP)
            condition_print_view(text, watched->condition, view->vip, view->condition);
}

static const struct proxy_view *views_find(const struct watched *watched, const char *vip)
{
    for (const struct proxy_view *view = watched->views; view != NULL; view = view->next)
        if (view->vip != NULL && strcmp(view->vip, vip) == 0)
            return view;
    return watched->views;
}

bool proxy_views_serve_nobody(const struct watched *watched, const char *vip)
{
    const struct proxy_view *view = views_find(watched, vip);

    return view != NULL && (view->condition.lacks_all_servers || view->condition.empty >= CONDITION_ALL);
}

bool proxy_views_are_shut(const struct node *node, const struct watched *watched)
{
    for (const struct proxy_view *view = watched->views; view != NULL; view = view->next)
        if (view->condition.paused > 0 && view->tally.is_shut &&
            (view->vip == NULL || vip_is_promoted(node, view->vip)))
            return true;
    return false;
}

bool proxy_views_have_rival(const struct watched *watched)
{
    for (const struct proxy_view *view = watched->views; view != NULL; view = view->next)
        if (view->rival_points > 0)
            return true;
    return false;
}
