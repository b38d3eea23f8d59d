/* views.c - see views.h. */
#include "web/server/views.h"

#include <qb/qblist.h>
#include <string.h>

#include "lib/clock.h"
#include "web/core/page.h"
#include "web/server/job.h"

enum {
    VIEWS_MOST = 32,
    VIEWERS_MOST = 256,
    PATIENCE_MS = 2000, /* how long to wait for the other parts after the status */
    STALE_MS = 6000,    /* an older status is not shown as the current one */
    BRISK_MS = 800,     /* short enough to refresh at every tick */
};

enum part_name { STATUS, SERVERS, STORY, OUTLOOKS, PARTS };

static const struct {
    const char *job, *path;
    int64_t every_ms; /* and whenever the status changes */
} recipes[PARTS] = {
    [STATUS] = {"run", "status", BRISK_MS},
    [SERVERS] = {"servers", "", 1800},
    [STORY] = {"run", "history/story", 30000},
    [OUTLOOKS] = {"outlooks", "", 30000},
};

struct part {
    struct view *view;
    struct job *job;
    json_t *line; /* the broker's latest answer */
    int64_t asked, answered;
    uint64_t requests, line_number; /* the jobs requested so far, and which of them yielded line */
    bool outdated;
};

struct viewer {
    struct qb_list_head link;
    struct views *views;
    struct request *request;
    bool live;
    uint64_t joined;  /* the status jobs that had been requested before this viewer came */
    unsigned edition; /* the last edition sent */
};

struct view {
    struct qb_list_head link, viewers;
    struct views *views;
    char *session;
    struct part parts[PARTS];
    int64_t begun; /* when the first status came */
    char *outline; /* the page rendered from the status alone, to detect changes */
    char *content;
    const char *verdict;
    unsigned edition;
};

struct views {
    qb_loop_t *loop;
    views_presenter *present;
    void *context;
    struct qb_list_head list;
    size_t viewers;
};

static const json_t *view_answer(const struct view *view, enum part_name name)
{
    return json_object_get(view->parts[name].line, "answer");
}

static void viewer_free(void *context)
{
    struct viewer *viewer = context;

    viewer->views->viewers--;
    qb_list_del(&viewer->link);
    free(viewer);
}

/* --- showing --- */

/* Renders the page into *text, and returns whether it changed. */
static bool view_write(struct view *view, const struct page *page, char **text)
{
    HF_CLEANUP(hf_freep) char *before = *text;
    struct hf_buf out = {0};

    view->verdict = page_write(&out, page);
    *text = hf_buf_take(&out);
    return before == NULL || strcmp(before, *text) != 0;
}

static bool view_is_ready(const struct view *view, int64_t now)
{
    const json_t *status = view->parts[STATUS].line;
    bool whole = true;

    for (enum part_name name = 0; name < PARTS; name++)
        whole = whole && view->parts[name].line != NULL;
    return status != NULL &&
           (whole || js_number(status, "code") != HF_OK || now - view->begun >= PATIENCE_MS);
}

static void view_show(struct view *view, int64_t now)
{
    const struct part *status = &view->parts[STATUS];
    struct viewer *viewer, *next;

    if (!view_is_ready(view, now) || now - status->answered >= STALE_MS)
        return;
    qb_list_for_each_entry_safe (viewer, next, &view->viewers, link) {
        /* The status job verifies the session, which may have ended since an earlier job was requested. */
        if (status->line_number <= viewer->joined)
            continue;
        if (!viewer->live) {
            view->views->present(view->views->context, viewer->request, status->line, view->verdict,
                                 view->content);
            viewer_free(viewer);
        } else if (js_flag(status->line, "login")) {
            request_event(viewer->request, "login", "");
            request_end_stream(viewer->request); /* unauthenticated clients must not occupy a view */
        } else if (viewer->edition != view->edition) {
            if (request_event(viewer->request, "page", view->content))
                viewer->edition = view->edition;
        } else {
            request_event(viewer->request, "alive", "");
        }
    }
}

/* --- fetching --- */

static job_listener part_hear;

/* The other jobs start only after the status has succeeded, so an invalid session costs just one job. */
static void view_fetch(struct view *view, int64_t now)
{
    const json_t *status = view->parts[STATUS].line;

    for (enum part_name name = 0; name < (status != NULL && js_number(status, "code") == HF_OK ? PARTS : 1);
         name++) {
        struct part *part = &view->parts[name];

        if (part->job != NULL || (!part->outdated && now - part->asked < recipes[name].every_ms))
            continue;
        part->asked = now;
        part->requests++;
        part->outdated = false;
        part->job = job_start(view->views->loop,
                              json_pack("{ss ss so}", "job", recipes[name].job, "path", recipes[name].path,
                                        "session", js_string(view->session)),
                              part_hear, part);
    }
}

static void part_hear(void *context, json_t *line, bool last)
{
    struct part *part = context;
    struct view *view = part->view;
    int64_t now = hf_monotonic_ms();
    struct page page;
    bool changed;

    if (view->content == NULL)
        view->begun = now;
    part->job = NULL;
    part->answered = now;
    part->line_number = part->requests;
    json_decref(part->line);
    part->line = json_incref(line);
    page = (struct page){.status = view_answer(view, STATUS)};
    changed = view_write(view, &page, &view->outline);
    page.services = view_answer(view, SERVERS);
    page.story = json_object_get(view_answer(view, STORY), "story");
    page.outlooks = view_answer(view, OUTLOOKS);
    view->edition += view_write(view, &page, &view->content);
    view_show(view, now);
    for (enum part_name name = SERVERS; changed && name < PARTS; name++)
        view->parts[name].outdated = true;
    if (changed || view->parts[STATUS].outdated)
        view_fetch(view, now);
}

/* --- creating and removing views --- */

static struct view *view_get(struct views *views, const char *session)
{
    struct view *view;

    qb_list_for_each_entry (view, &views->list, link)
        if (strcmp(view->session, session) == 0)
            return view;
    if (qb_list_length(&views->list) >= VIEWS_MOST)
        return NULL;
    view = hf_calloc(1, sizeof(*view));
    *view = (struct view){.views = views, .session = hf_strdup(session)};
    qb_list_init(&view->viewers);
    qb_list_add(&view->link, &views->list);
    for (enum part_name name = 0; name < PARTS; name++)
        view->parts[name] = (struct part){.view = view, .outdated = true};
    return view;
}

static void view_free(struct view *view)
{
    for (enum part_name name = 0; name < PARTS; name++) {
        job_cancel(view->parts[name].job);
        json_decref(view->parts[name].line);
    }
    qb_list_del(&view->link);
    free(view->session);
    free(view->outline);
    free(view->content);
    free(view);
}

bool views_join(struct views *views, struct request *request, const char *session, bool live)
{
    struct view *view = views->viewers < VIEWERS_MOST ? view_get(views, session) : NULL;
    struct viewer *viewer;

    if (view == NULL)
        return false;
    viewer = hf_calloc(1, sizeof(*viewer));
    *viewer = (struct viewer){
        .views = views, .request = request, .live = live, .joined = view->parts[STATUS].requests};
    qb_list_add_tail(&viewer->link, &view->viewers);
    views->viewers++;
    if (live)
        request_stream(request, viewer_free, viewer);
    view->parts[STATUS].outdated = true;
    view_fetch(view, hf_monotonic_ms());
    return true;
}

void views_tick(struct views *views, int64_t now)
{
    struct view *view, *next;

    qb_list_for_each_entry_safe (view, next, &views->list, link) {
        if (qb_list_empty(&view->viewers)) {
            view_free(view);
            continue;
        }
        view_show(view, now);
        view_fetch(view, now);
    }
}

struct views *views_new(qb_loop_t *loop, views_presenter *present, void *context)
{
    struct views *views = hf_calloc(1, sizeof(*views));

    *views = (struct views){.loop = loop, .present = present, .context = context};
    qb_list_init(&views->list);
    return views;
}
