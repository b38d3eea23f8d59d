/* page.c - see page.h. */
#include "web/core/page.h"

#include <string.h>
#include <time.h>

#include "web/core/services.h"
#include "web/core/verdict.h"

enum { OUTLOOK_LINES = 6, STORY_LINES = 100, SERVERS_MOST = 500 };

/* --- nodes as columns, services as rows --- */

/* The version that a node runs, or "" while all nodes run the same one. */
static const char *page_version(const json_t *status, const char *name)
{
    const json_t *versions = json_object_get(status, "node-versions");
    const char *own = js_text(js_find(versions, "node", name), "version");

    JS_EACH (each, versions)
        if (!js_is(each, "version", own))
            return own;
    return "";
}

static void page_node(struct hf_buf *out, const json_t *status, const json_t *node)
{
    const char *name = js_text(node, "name"), *version = page_version(status, name);
    bool there = js_flag(node, "online") && !js_flag(node, "unclean");

    html(out, "<th scope=col><strong>%s</strong> <span class='state %s'>%s</span>", name,
         !there                           ? "bad"
         : js_is(node, "state", "online") ? "ok"
                                          : "warn",
         js_text(node, "state"));
    if (*version != '\0')
        html(out, "<small>version %s</small>", version);
    JS_EACH (note, json_object_get(status, "aside"))
        if (js_is(note, "node", name))
            html(out, "<small>%s</small>", js_text(note, "says"));
    html(out, "<div class=actions>");
    if (js_flag(node, "standby"))
        html(out, "<a href='/do/node/online?node=%s'>end standby</a> ", name);
    else
        html(out, "<a href='/do/node/standby?node=%s'>standby</a> ", name);
    if (js_flag(node, "maintenance"))
        html(out, "<a href='/do/node/ready?node=%s'>end maintenance</a>", name);
    else
        html(out, "<a href='/do/node/maintenance?node=%s&amp;for=2h'>maintenance 2 h</a>", name);
    html(out, "</div></th>");
}

/* Notes the instances of each primitive in a resource, by id. */
static void page_instances(json_t *resource, json_t *rows)
{
    const char *id = js_text(resource, "id");

    JS_EACH (member, json_object_get(resource, "members"))
        page_instances(member, rows);
    if (!js_is(resource, "kind", "primitive"))
        return;
    if (json_object_get(rows, id) == NULL)
        json_object_set_new(rows, id, json_array());
    json_array_append(json_object_get(rows, id), resource);
}

static void page_instance(struct hf_buf *out, const json_t *instance, bool anycast)
{
    bool vip = js_is(instance, "agent", "ocf:holdfast:VIP");
    const char *level = "ok", *words = "running";

    if (js_flag(instance, "failed") || js_flag(instance, "blocked")) {
        level = "bad";
        words = js_flag(instance, "failed") ? "failed" : "blocked";
    } else if (*js_text(instance, "pending") != '\0') {
        level = "warn";
        words = js_text(instance, "pending");
    } else if (js_is(instance, "role", "Unpromoted")) {
        level = "idle";
        words = anycast ? "withdrawn" : vip ? "backup" : "unpromoted";
    } else if (js_is(instance, "role", "Promoted")) {
        words = vip ? "has the address" : "promoted";
    }
    html(out, "<span class='state %s'>%s</span>", level, words);
    if (!js_flag(instance, "managed"))
        html(out, " <span class='state warn'>unmanaged</span>");
}

static void page_cell(struct hf_buf *out, const json_t *top, const json_t *instances, const json_t *node,
                      bool anycast)
{
    const char *name = js_text(node, "name");
    const json_t *here = NULL;
    bool movable;

    JS_EACH (instance, instances)
        if (js_has(json_object_get(instance, "nodes"), name))
            here = instance;
    movable = js_is(top, "kind", "clone") ? js_is(here, "role", "Unpromoted") : here == NULL;
    html(out, "<td>");
    if (here != NULL && (!js_flag(node, "online") || js_flag(node, "unclean")))
        html(out, "<span class='state bad'>unknown</span>");
    else if (here != NULL)
        page_instance(out, here, anycast);
    if (movable && !anycast && js_is(node, "state", "online"))
        html(out,
             " <span class=actions><a href='/do/resource/move?resource=%s&amp;node=%s' aria-label='move "
             "here: %s to %s'>move here</a></span>",
             js_text(top, "id"), name, js_text(top, "id"), name);
    html(out, "</td>");
}

static void page_rows(struct hf_buf *out, const json_t *status, json_t *top)
{
    json_auto_t *rows = json_object();
    json_t *instances;
    const char *id;

    page_instances(top, rows);
    json_object_foreach (rows, id, instances) {
        const json_t *move = js_find(json_object_get(status, "moves"), "resource", js_text(top, "id"));
        bool anycast = js_is(js_find(json_object_get(status, "vips"), "id", id), "announce", "anycast");
        const char *caveat = js_text(json_array_get(instances, 0), "caveat");
        size_t places = 0;

        JS_EACH (instance, instances)
            places += json_array_size(json_object_get(instance, "nodes"));
        html(out, "<tr><th scope=row><a href='/explain?resource=%s' title='Explain its placement'>%s</a>", id,
             id);
        if (*caveat != '\0')
            html(out, " <span class='state warn'>%s</span>", caveat);
        else if (places == 0)
            html(out, " <span class='state %s'>stopped</span>",
                 js_flag(json_array_get(instances, 0), "disabled") ? "idle" : "bad");
        if (js_find(json_object_get(status, "failures"), "resource", id) != NULL)
            html(out, " <span class=actions><a href='/do/resource/cleanup?resource=%s'>clean up</a></span>",
                 js_text(top, "id"));
        if (move != NULL)
            html(out, " <span class=actions><a href='/do/resource/clear?resource=%s'>clear move</a></span>",
                 js_text(top, "id"));
        html(out, "<small>%s", js_text(json_array_get(instances, 0), "agent"));
        if (!js_is(top, "id", id))
            html(out, " in %s", js_text(top, "id"));
        html(out, "</small></th>");
        JS_EACH (node, json_object_get(status, "nodes"))
            page_cell(out, top, instances, node, anycast);
        html(out, "</tr>");
    }
}

void page_write_outlook(struct hf_buf *out, const json_t *lines, size_t most)
{
    static const char *const levels[] = {"bad", "ok"};
    size_t count = 0;

    html(out, "<ul class=outlook>");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(levels); i++)
        JS_EACH (line, lines)
            if (js_is(line, "level", levels[i]) && count++ < most)
                html(out, "<li class=%s>%s</li>", levels[i], js_text(line, "text"));
    if (count > most)
        html(out, "<li>and %lld more</li>", (long long)(count - most));
    html(out, "</ul>");
}

static void page_matrix(struct hf_buf *out, const struct page *page)
{
    const json_t *nodes = json_object_get(page->status, "nodes");

    html(out, "<section id=services><h2>Services</h2><div class=scroll><table><thead><tr><td></td>");
    JS_EACH (node, nodes)
        page_node(out, page->status, node);
    html(out, "</tr></thead><tbody>");
    JS_EACH (resource, json_object_get(page->status, "resources"))
        page_rows(out, page->status, resource);
    html(out, "</tbody><tfoot><tr><th scope=row>If this node fails</th>");
    JS_EACH (node, nodes) {
        const char *name = js_text(node, "name");

        html(out, "<td>");
        if (js_flag(node, "online")) {
            page_write_outlook(out, json_object_get(page->outlooks, name), OUTLOOK_LINES);
            html(out, "<span class=actions><a href='/what-if?node=%s'>what if %s fails</a></span>", name,
                 name);
        }
        html(out, "</td>");
    }
    html(out, "</tr></tfoot></table></div></section>");
}

/* --- addresses and servers --- */

static void page_vip(struct hf_buf *out, const json_t *vip)
{
    const char *owner = js_text(vip, "owner");
    const json_t *master = js_find(json_object_get(vip, "nodes"), "node", owner);
    bool anycast = js_is(vip, "announce", "anycast");

    html(out, "<tr><th scope=row>%s<small>%s</small></th>", js_text(vip, "ip"), js_text(vip, "id"));
    html(out, "<td><span class='state %s'>%s</span></td>",
         master != NULL || (anycast && *owner != '\0') ? "ok" : "bad", *owner != '\0' ? owner : "nowhere");
    if (anycast)
        html(out, "<td>none (anycast: no single owner)</td>");
    else if (js_is(master, "right", "lock"))
        html(out, "<td>term %lld</td>", js_number(master, "term"));
    else
        html(out, "<td>%s</td>", js_is(master, "right", "quorum") ? "none (follows quorum)" : "none");
    for (const char *const *key = (const char *const[]){"lease-ms", "failover-ms", NULL}; *key != NULL;
         key++) {
        if (js_number(master, *key) > 0)
            html(out, "<td>%lld ms</td>", js_number(master, *key));
        else
            html(out, "<td>–</td>");
    }
    html(out, "</tr>");
}

static void page_vips(struct hf_buf *out, const json_t *vips)
{
    html(out, "<section id=addresses%s><h2>Addresses</h2><div class=scroll><table>",
         json_array_size(vips) > 0 ? "" : " hidden");
    html(out, "<thead><tr><th>Address<th>Owner<th>Lock<th>Lease<th>Last failover</thead><tbody>");
    JS_EACH (vip, vips)
        page_vip(out, vip);
    html(out, "</tbody></table></div></section>");
}

static void page_server(struct hf_buf *out, const json_t *service, const json_t *server)
{
    const char *name = js_text(server, "name"), *slash = strchr(name, '/');
    const char *verb =
        js_is(server, "state", "draining") || js_is(server, "state", "maintenance") ? "ready" : "drain";
    const char *level = js_is(server, "state", "up") ? "ok" : js_is(server, "state", "down") ? "bad" : "warn";

    html(out, "<tr><th scope=row>%s<small>%s</small></th>", slash != NULL ? slash + 1 : name,
         js_text(server, "reason"));
    html(out, "<td><span class='state %s'>%s</span>", level, js_text(server, "state"));
    html(out,
         " <span class=actions><a href='/do/%s/%s?resource=%s&amp;server=%s' aria-label='%s "
         "%s'>%s</a></span></td>",
         js_text(service, "kind"), verb, js_text(service, "resource"), name, verb, name, verb);
    html(out, "<td>%lld<td>%lld<td>%lld</tr>", js_number(server, "weight"), js_number(server, "connections"),
         js_number(server, "rate"));
}

/* Above SERVERS_MOST servers, only those that are not up are shown. */
static void page_servers(struct hf_buf *out, const json_t *services)
{
    size_t all = 0;

    JS_EACH (service, services)
        all += json_array_size(json_object_get(service, "servers"));
    html(out, "<section id=servers%s><h2>Servers</h2><div class=scroll><table>", all > 0 ? "" : " hidden");
    html(out, "<thead><tr><th>Server<th>State<th>Weight<th>Connections<th>New/s</thead>");
    JS_EACH (service, services) {
        const json_t *servers = json_object_get(service, "servers");

        html(out,
             "<tbody><tr><th scope=rowgroup colspan=5>%s <span>%s · %lld of %lld in use</span></th></tr>",
             js_text(service, "name"), js_is(service, "kind", "ipvs") ? "IPVS" : "HAProxy",
             (long long)service_count_healthy(service), (long long)json_array_size(servers));
        JS_EACH (server, servers)
            if (all <= SERVERS_MOST || !js_is(server, "state", "up"))
                page_server(out, service, server);
        html(out, "</tbody>");
    }
    html(out, "</table></div></section>");
}

/* --- databases --- */

static void page_database_node(struct hf_buf *out, const json_t *node)
{
    const char *replication = js_text(node, "replication");

    html(out, "<tr><th scope=row>%s<td>%s<td>", js_text(node, "node"), js_text(node, "role"));
    if (js_number(node, "timeline") > 0)
        html(out, "%lld", js_number(node, "timeline"));
    html(out, "<td>%s<td>", js_flag(node, "synchronous") ? "synchronous" : replication);
    if (*replication != '\0')
        html(out, "%lld MB", js_number(node, "replay-lag-bytes") >> 20);
    html(out, "<td>");
    JS_EACH (name, json_object_get(node, "pending-restart"))
        html(out, "%s ", json_is_string(name) ? json_string_value(name) : "");
    html(out, "</tr>");
}

static void page_databases(struct hf_buf *out, const json_t *databases)
{
    html(out, "<section id=databases%s><h2>Databases</h2><div class=scroll><table>",
         json_array_size(databases) > 0 ? "" : " hidden");
    html(out, "<thead><tr><th>Node<th>Role<th>Timeline<th>Replication<th>Lag<th>Pending restart</thead>");
    JS_EACH (database, databases) {
        bool is_possible = js_flag(database, "failover-possible");

        html(out, "<tbody><tr><th scope=rowgroup colspan=6>%s <span>%s %s</span></th></tr>",
             js_text(database, "id"), is_possible ? "can fail over to" : "cannot fail over, because",
             js_text(database, is_possible ? "failover-to" : "failover-obstacle"));
        JS_EACH (node, json_object_get(database, "nodes"))
            page_database_node(out, node);
        html(out, "</tbody>");
    }
    html(out, "</table></div></section>");
}

/* --- the timeline --- */

/* Lists the events, newest first. */
static void page_story(struct hf_buf *out, const json_t *story)
{
    size_t count = 0;

    html(out, "<section id=story><h2>Events</h2><ol tabindex=0 aria-label='Events, newest first'>");
    for (size_t i = json_array_size(story); i > 0 && count < STORY_LINES; i--) {
        const json_t *line = json_array_get(story, i - 1);
        time_t seconds = (time_t)(js_number(line, "time-ms") / 1000);
        char when[32] = "";
        struct tm parts;

        if (gmtime_r(&seconds, &parts) != NULL)
            strftime(when, sizeof(when), "%F %TZ", &parts);
        html(out, "<li><small><time>%s</time> %s</small>%s</li>", when, js_text(line, "node"),
             js_text(line, "text"));
        count++;
    }
    html(out, "</ol></section>");
}

const char *page_write(struct hf_buf *out, const struct page *page)
{
    const char *verdict = verdict_write(out, page->status);

    if (json_object_get(page->status, "nodes") == NULL)
        return verdict;
    verdict_write_findings(out, page->status);
    page_vips(out, json_object_get(page->status, "vips"));
    page_matrix(out, page);
    page_databases(out, json_object_get(page->status, "databases"));
    page_servers(out, page->services);
    page_story(out, page->story);
    return verdict;
}
