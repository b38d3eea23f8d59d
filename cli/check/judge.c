/* judge.c - see judge.h. */
#include "cli/check/judge.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/check/commands.h"
#include "cli/crm/edit.h"
#include "cli/crm/print.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "status/render/status.h"
#include "lib/distribution.h"
#include "lib/buf.h"
#include "lib/xml.h"

enum { FIELDS = 4, CLOCK_APART_MS = 1000 };

/* --- facts --- */

struct fact {
    char *line; /* storage for the fields */
    const char *field[FIELDS];
};

static void fact_clear(struct fact *fact)
{
    free(fact->line);
}

/* Reads the next line with this keyword and advances *at, which starts at the beginning of the facts. */
static bool next_fact(const char **at, const char *word, struct fact *fact)
{
    size_t length = strlen(word);

    free(fact->line);
    *fact = (struct fact){0};
    while (*at != NULL && **at != '\0') {
        const char *line = *at;
        size_t all = strcspn(line, "\n");

        *at = line + all + (line[all] == '\n');
        if (strncmp(line, word, length) != 0 || line[length] != '\t')
            continue;
        fact->line = hf_strndup(line + length + 1, all - length - 1);
        char *rest = fact->line;
        for (size_t i = 0; i < FIELDS; i++)
            fact->field[i] = rest == NULL ? "" : strsep(&rest, "\t");
        return true;
    }
    return false;
}

/* Returns the first field of a fact that occurs once, or NULL if it is missing. The caller frees the
 * result. */
static char *fact_of(const struct check_machine *machine, const char *word)
{
    HF_CLEANUP(fact_clear) struct fact fact = {0};
    const char *at = machine->facts;

    return next_fact(&at, word, &fact) ? hf_strdup(fact.field[0]) : NULL;
}

static bool says(const struct check_machine *machine, const char *word, const char *value)
{
    HF_CLEANUP(hf_freep) char *said = fact_of(machine, word);

    return said != NULL && strcmp(said, value) == 0;
}

/* --- the configuration --- */

static const xmlNode *section_of(const xmlDoc *cib, const char *name)
{
    return hf_xml_child(hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration"), name);
}

static const char *option(const xmlDoc *cib, const char *name, const char *other_name)
{
    const xmlNode *properties = cib_section(xmlDocGetRootElement(cib), "crm_config");
    const char *value = cib_any_value(properties, CIB_PROPERTIES, other_name);

    return value != NULL ? value : cib_any_value(properties, CIB_PROPERTIES, name);
}

/* Whether location constraints permanently exclude the resource from the node. Its files and units on that
 * node are then irrelevant. */
static bool is_barred(const xmlDoc *cib, const char *id, const char *node)
{
    const xmlNode *resource = cib == NULL || *id == '\0' ? NULL : resource_in(cib, id);
    bool everywhere = true, barred = false, named = false;

    if (resource == NULL)
        return false;
    hf_parse_bool(option(cib, "symmetric-cluster", "symmetric-cluster"), &everywhere);
    HF_XML_EACH (location, section_of(cib, "constraints"), "rsc_location") {
        if (strcmp(hf_xml_get_or(location, "node", ""), node) != 0 || hf_xml_get(location, "rsc") == NULL ||
            !resource_related(resource, hf_xml_get(location, "rsc")))
            continue;
        named = true;
        barred = barred || strcmp(hf_xml_get_or(location, "score", ""), "-INFINITY") == 0;
    }
    return barred || (!everywhere && !named);
}

/* --- findings --- */

/* Adds a finding, merging equal findings of several nodes. Takes ownership of text and remedy. */
static void find(struct check_findings *findings, const char *id, bool serious, const char *node, char *text,
                 char *remedy)
{
    struct check_finding *same = NULL;

    for (size_t i = 0; i < findings->count && same == NULL; i++)
        if (strcmp(findings->list[i].text, text) == 0 &&
            strcmp(remedy == NULL ? "" : remedy,
                   findings->list[i].remedy == NULL ? "" : findings->list[i].remedy) == 0)
            same = &findings->list[i];
    if (same != NULL) {
        char *nodes = hf_asprintf("%s%s%s", same->nodes, *same->nodes != '\0' ? ", " : "", node);

        free(same->nodes);
        same->nodes = nodes;
        free(text);
        free(remedy);
        return;
    }
    hf_grow(&findings->list, &findings->capacity, findings->count + 1, sizeof(*findings->list));
    findings->list[findings->count++] = (struct check_finding){
        .id = id, .serious = serious, .nodes = hf_strdup(node), .text = text, .remedy = remedy};
}

void check_findings_clear(struct check_findings *findings)
{
    for (size_t i = 0; i < findings->count; i++) {
        free(findings->list[i].nodes);
        free(findings->list[i].text);
        free(findings->list[i].remedy);
    }
    free(findings->list);
    *findings = (struct check_findings){0};
}

bool check_is_ready(const struct check_findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (findings->list[i].serious)
            return false;
    return true;
}

/* --- split-brain --- */

/* Lists the resources that must not run on two nodes and have no protection of their own. This excludes VIPs
 * and plain clones. */
static void list_exclusive(const xmlNode *element, struct hf_buf *ids, bool *has_device)
{
    HF_XML_EACH_ANY (child, element) {
        const char *class_ = hf_xml_get_or(resource_agent(child), "class", ""), *needs = NULL;

        if (!crm_is_resource(child))
            continue;
        if (strcmp(class_, "stonith") == 0) {
            *has_device = true;
            continue;
        }
        if (resource_is_vip(child) || (hf_xml_is(child, "clone") && !cib_is_promotable(child)))
            continue;
        if (!hf_xml_is(child, "primitive")) {
            list_exclusive(child, ids, has_device);
            continue;
        }
        needs = cib_meta(child, "requires");
        if (needs == NULL || (strcmp(needs, "quorum") != 0 && strcmp(needs, "nothing") != 0))
            hf_buf_printf(ids, "%s%s", ids->length > 0 ? ", " : "", hf_xml_get_or(child, "id", "?"));
    }
}

static char *watchdog_remedy(const struct check_machine *machine)
{
    return hf_asprintf("%secho 'watchdog = /dev/watchdog' >>" HF_SYSCONFDIR "/holdfast/guard.conf && "
                       "systemctl restart holdfast-guard holdfastd",
                       says(machine, "watchdog-device", "no")
                           ? "modprobe softdog && echo softdog >/etc/modules-load.d/softdog.conf && "
                           : "");
}

static bool watchdog_fences(const xmlDoc *cib)
{
    const char *timeout = option(cib, "stonith-watchdog-timeout", "fencing-watchdog-timeout");

    return timeout != NULL && strcmp(timeout, "0") != 0;
}

static void judge_fencing(const struct check_input *input, struct check_findings *findings)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ids = {0};
    bool enabled = true, has_device = false;

    if (input->cib != NULL) {
        hf_parse_bool(option(input->cib, "stonith-enabled", "fencing-enabled"), &enabled);
        list_exclusive(section_of(input->cib, "resources"),
                       &ids, &has_device);
        if (hf_xml_child(section_of(input->cib, "resources"), NULL) != NULL && enabled && !has_device &&
            !watchdog_fences(input->cib)) {
            find(findings, "fencing", true, "",
                 hf_strdup("fencing is enabled (stonith-enabled) and there is no fence device: nothing is "
                           "started. Configure "
                           "one, or go without"),
                 hf_strdup("holdfast configure property stonith-enabled=false"));
            return;
        }
        if (!enabled && has_device) {
            find(findings, "fencing", true, "",
                 hf_strdup("there is a fence device, and fencing is switched off: it fences nobody"),
                 hf_strdup("holdfast configure property stonith-enabled=true"));
            return;
        }
        if (enabled || ids.length == 0)
            return;
    }
    for (size_t i = 0; i < input->count; i++) {
        const struct check_machine *machine = &input->machines[i];

        if (!says(machine, "watchdog", "no"))
            continue;
        if (input->cib == NULL)
            find(findings, "fencing", false, machine->name,
                 hf_strdup("there is no watchdog: addresses and clones need none, but for a database or a "
                           "file system have "
                           "one, or a fence device"),
                 says(machine, "guard", "absent") ? NULL : watchdog_remedy(machine));
        else
            find(findings, "fencing", true, machine->name,
                 hf_asprintf("no fence device and no watchdog: a node that hangs, or is cut off, may go on "
                             "with %s while "
                             "another node starts it",
                             hf_buf_text(&ids)),
                 watchdog_remedy(machine));
    }
}

/* Adds a node problem that the daemons report. */
static void add_trouble(void *findings, const char *node, const char *text)
{
    find(findings, "trouble", true, node, hf_strdup(text), NULL);
}

static void judge_guard(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(hf_freep) char *guard = fact_of(&input->machines[i], "guard");

        if (guard != NULL && strcmp(guard, "absent") != 0 && strcmp(guard, "quorum") != 0 &&
            strncmp(guard, "servers ", 8) != 0)
            find(findings, "guard", true, input->machines[i].name, hf_strdup(guard), NULL);
        if (guard != NULL && strcmp(guard, "absent") == 0 && input->cib == NULL)
            find(findings, "guard", false, input->machines[i].name,
                 hf_strdup("there is no " HF_SYSCONFDIR
                           "/holdfast/guard.conf: without it a node has no address of "
                           "ocf:holdfast:VIP, and of two nodes that are cut off from each other both start "
                           "everything"),
                 NULL);
    }
}

/* A lock needs a majority of the servers. With one server missing, the next failure may cause an outage. */
static void judge_lock_servers(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "lock-server", &fact);)
            find(findings, "lock-server", true, input->machines[i].name,
                 hf_asprintf("lock server %s: %s", fact.field[0], fact.field[1]), NULL);
        for (const char *at = input->machines[i].facts; next_fact(&at, "lock-path", &fact);)
            find(findings, "lock-path", false, input->machines[i].name,
                 hf_asprintf("path %s to lock server %s is down: %s", fact.field[1], fact.field[0],
                             fact.field[2]),
                 NULL);
    }
}

/* kind is how the cluster starts the service: "systemd", "holdfast" (our agent, which replaces a running
 * instance) or "ocf" (another agent). */
static char *unit_harm(const char *unit, const char *resource, const char *kind)
{
    if (*resource == '\0')
        return hf_asprintf("systemd starts %s at boot: if the cluster is to run it, it must be the only one",
                           unit);
    return hf_asprintf("systemd starts %s at boot, and so does the cluster (%s): %s", unit, resource,
                       strcmp(kind, "holdfast") == 0
                           ? "it runs unwatched until the cluster replaces it, also in standby"
                           : "it may run twice, or where the cluster has stopped it");
}

static void judge_units(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "unit", &fact);) {
            const char *unit = fact.field[0], *resource = fact.field[1];
            bool managed = *resource != '\0';

            if (is_barred(input->cib, resource, input->machines[i].name))
                continue;

            find(findings, "service", managed, input->machines[i].name,
                 unit_harm(unit, resource, fact.field[2]),
                 hf_asprintf("systemctl disable %s%s", strcmp(fact.field[2], "systemd") == 0 ? "" : "--now ",
                             unit));
        }
    }
}

static void judge_rivals(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "rival", &fact);)
            find(findings, "service", true, input->machines[i].name,
                 hf_asprintf("systemd starts %s at boot, which manages the same as this cluster",
                             fact.field[0]),
                 hf_asprintf("systemctl disable --now %s", fact.field[0]));
    }
}

/* --- unreachable nodes --- */

static void judge_absence(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++)
        if (input->machines[i].away)
            find(findings, "node", true, input->machines[i].name,
                 hf_strdup("this node is not in the cluster now: it is off, its corosync or holdfastd does "
                           "not run, or a "
                           "firewall is between. 'holdfast check' there says more"),
                 NULL);
}

static void judge_hosts(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        const struct check_machine *machine = &input->machines[i];
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = machine->facts; next_fact(&at, "corosync.conf", &fact);)
            find(findings, "corosync", true, machine->name, hf_strdup(fact.field[0]),
                 *fact.field[1] != '\0' ? hf_strdup(fact.field[1]) : NULL);
        for (const char *at = machine->facts; next_fact(&at, "unknown-host", &fact);)
            find(
                findings, "name", true, machine->name,
                hf_asprintf(
                    "%s names %s, and this machine finds no address for it: write it into /etc/hosts, or the "
                    "address in its place",
                    fact.field[0], fact.field[1]),
                NULL);
    }
}

static void judge_firewall(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "firewall", &fact);)
            if (!input->all_heard || strncmp(fact.field[0], "UDP", 3) != 0)
                find(findings, "firewall", true, input->machines[i].name,
                     hf_asprintf(
                         "the firewall drops %s; let it in, and write the same into the firewall's own "
                         "configuration for the next boot",
                         fact.field[0]),
                     hf_strdup(fact.field[1]));
    }
}

static void judge_multicast(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "link", &fact);)
            if (strcmp(fact.field[3], "no") == 0)
                find(findings, "multicast", true, input->machines[i].name,
                     hf_asprintf(
                         "%s does no multicast, by which nodes tell each other who has an address (VRRP)",
                         fact.field[1]),
                     hf_asprintf("ip link set dev %s multicast on", fact.field[1]));
    }
}

/* --- services that cannot start, or differ between nodes --- */

static void judge_haproxy(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "haproxy", &fact);)
            find(findings, "haproxy", input->cib != NULL, input->machines[i].name,
                 hf_asprintf("%s: %s", fact.field[0], fact.field[1]), NULL);
    }
}

static void judge_hooks(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "hook", &fact);)
            if (!is_barred(input->cib, fact.field[0], input->machines[i].name))
                find(findings, "hooks", true, input->machines[i].name,
                     hf_asprintf("a hook of the VIP %s cannot run: %s", fact.field[0], fact.field[1]), NULL);
    }
}

struct version {
    const char *node;
    char digest[68];
    int64_t changed;
};

static bool file_of(const struct check_input *input, size_t number, const char *path, struct version *version)
{
    const struct check_machine *machine = &input->machines[number];
    HF_CLEANUP(fact_clear) struct fact fact = {0};

    for (const char *at = machine->facts; next_fact(&at, "file", &fact);) {
        if (strcmp(fact.field[0], path) != 0 || is_barred(input->cib, fact.field[3], machine->name))
            continue;
        *version = (struct version){.node = machine->name};
        strncpy(version->digest, fact.field[1], sizeof(version->digest) - 1);
        hf_parse_int64(fact.field[2], &version->changed);
        return true;
    }
    return false;
}

/* The version of a file that most nodes have is assumed to be correct. In a tie, the newer one wins. */
static size_t votes_for(const struct check_input *input, const char *path, const struct version *wanted)
{
    struct version version;
    size_t votes = 0;

    for (size_t i = 0; i < input->count; i++)
        votes += file_of(input, i, path, &version) && strcmp(version.digest, wanted->digest) == 0;
    return votes;
}

static struct version best_version(const struct check_input *input, const char *path)
{
    struct version best = {0}, version;
    size_t most = 0;

    for (size_t i = 0; i < input->count; i++) {
        if (!file_of(input, i, path, &version) || strcmp(version.digest, "-") == 0)
            continue;
        size_t votes = votes_for(input, path, &version);
        if (votes > most || (votes == most && version.changed > best.changed)) {
            most = votes;
            best = version;
        }
    }
    return best;
}

/* Returns the command that copies the file and puts it into effect. */
static char *file_remedy(const char *from, const char *to, const char *path)
{
    static const struct {
        const char *path, *then;
    } files[] = {
        {"/etc/corosync/corosync.conf", " && holdfast corosync reload"},
        {"/etc/corosync/authkey", " && systemctl restart corosync holdfastd"},
        {"/etc/holdfast/lock-keys/", " && systemctl try-reload-or-restart holdfast-guard holdfast-arbiterd"}};
    const char *then = "";

    if (strcmp(path, HF_SYSCONFDIR "/holdfast/guard.conf") == 0)
        return hf_asprintf("scp -p root@%s:%s %s && sed -i 's/^ *node *=.*/node = %s/' %s && systemctl "
                           "restart holdfast-guard "
                           "holdfastd",
                           from, path, path, to, path);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++)
        if (strncmp(path, files[i].path, strlen(files[i].path)) == 0)
            then = files[i].then;
    return hf_asprintf("scp -p root@%s:%s %s%s", from, path, path, then);
}

static void judge_file(const struct check_input *input, const char *path, struct check_findings *findings)
{
    struct version best = best_version(input, path), version;

    for (size_t i = 0; best.node != NULL && i < input->count; i++)
        if (file_of(input, i, path, &version) && strcmp(version.digest, best.digest) != 0)
            find(findings, "file", true, version.node,
                 strcmp(version.digest, "-") == 0
                     ? hf_asprintf("%s is missing, and %s has it", path, best.node)
                     : hf_asprintf("%s is not the same as on %s (if that is the right one)", path, best.node),
                 file_remedy(best.node, version.node, path));
}

static void judge_files(const struct check_input *input, struct check_findings *findings)
{
    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(fact_clear) struct fact fact = {0};

        for (const char *at = input->machines[i].facts; next_fact(&at, "file", &fact);) {
            struct version version;
            bool seen = false;

            for (size_t before = 0; before < i; before++)
                seen = seen || file_of(input, before, fact.field[0], &version);
            if (!seen)
                judge_file(input, fact.field[0], findings);
        }
    }
}

/* --- clocks, MTU, versions --- */

static void judge_clocks(const struct check_input *input, struct check_findings *findings)
{
    int64_t least = INT64_MAX, most = INT64_MIN;
    const char *behind = "", *ahead = "";

    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(hf_freep) char *said = fact_of(&input->machines[i], "clock");
        HF_CLEANUP(hf_freep) char *manager = fact_of(&input->machines[i], "package-manager");
        int64_t clock;

        if (says(&input->machines[i], "timekeeper", "no"))
            find(findings, "clock", false, input->machines[i].name,
                 hf_strdup("nothing keeps the clock right: leases do not depend on it, but logs, "
                           "certificates and rules with "
                           "dates do"),
                 hf_install_command(manager != NULL ? manager : "apt", "chrony"));
        if (said == NULL || !hf_parse_int64(said, &clock))
            continue;
        if (clock < least) {
            least = clock;
            behind = input->machines[i].name;
        }
        if (clock > most) {
            most = clock;
            ahead = input->machines[i].name;
        }
    }
    if (most > least && most - least > CLOCK_APART_MS)
        find(findings, "clock", true, behind,
             hf_asprintf("the clock is %" PRId64 ".%" PRId64
                         " s behind that of %s: set it right on both, by the same time "
                         "servers (chronyc tracking, timedatectl)",
                         (most - least) / 1000, (most - least) % 1000 / 100, ahead),
             NULL);
}

static int64_t mtu_of(const struct check_machine *machine, const char *link, char interface[64])
{
    HF_CLEANUP(fact_clear) struct fact fact = {0};
    int64_t mtu = 0;

    for (const char *at = machine->facts; next_fact(&at, "link", &fact);)
        if (strcmp(fact.field[0], link) == 0 && hf_parse_int64(fact.field[2], &mtu)) {
            snprintf(interface, 64, "%s", fact.field[1]);
            return mtu;
        }
    return 0;
}

/* Each link is a separate network, so MTUs are compared only within a link. */
static void judge_link(const struct check_input *input, const char *link, struct check_findings *findings)
{
    int64_t least = 0, mtu;
    const char *smallest = "";
    char interface[64];

    for (size_t i = 0; i < input->count; i++) {
        mtu = mtu_of(&input->machines[i], link, interface);
        if (mtu == 0 || (least != 0 && mtu >= least))
            continue;
        least = mtu;
        smallest = input->machines[i].name;
    }
    for (size_t i = 0; i < input->count; i++)
        if ((mtu = mtu_of(&input->machines[i], link, interface)) > least)
            find(findings, "mtu", true, input->machines[i].name,
                 hf_asprintf("%s has an MTU of %" PRId64 ", and %s one of %" PRId64
                             ": what is larger is lost between them",
                             interface, mtu, smallest, least),
                 hf_asprintf("ip link set dev %s mtu %" PRId64, interface, least));
}

static void judge_mtu(const struct check_input *input, struct check_findings *findings)
{
    static const char *const links[] = {"0", "1", "2", "3", "4", "5", "6", "7"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(links); i++)
        judge_link(input, links[i], findings);
}

static void judge_versions(const struct check_input *input, const char *word, const char *what,
                           struct check_findings *findings)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf all = {0};
    HF_CLEANUP(hf_freep) char *first = NULL;
    bool differ = false;

    for (size_t i = 0; i < input->count; i++) {
        HF_CLEANUP(hf_freep) char *version = fact_of(&input->machines[i], word);

        if (version == NULL)
            continue;
        /* Version 0.2.0 calls itself 0.1.0, and version 0.1.0 does not answer at all. */
        if (strcmp(word, "version") == 0 && strcmp(version, "0.1.0") == 0) {
            free(version);
            version = hf_strdup("0.2.0");
        }
        hf_buf_printf(&all, "%s%s on %s", all.length > 0 ? ", " : "", version, input->machines[i].name);
        differ = differ || (first != NULL && strcmp(first, version) != 0);
        if (first == NULL)
            first = HF_STEAL(version);
    }
    if (differ)
        find(
            findings, "version", false, "",
            hf_asprintf("versions of %s differ: %s; they work together, and the older one should follow soon",
                        what, hf_buf_text(&all)),
            NULL);
}

static void add_commands(void *findings, char *text, char *remedy)
{
    find(findings, "hooks", false, "", text, remedy);
}

/* --- all checks --- */

struct check_findings check_judge(const struct check_input *input)
{
    struct check_findings findings = {0};

    if (input->cib != NULL)
        status_each_trouble(input->cib, add_trouble, &findings);
    judge_guard(input, &findings);
    judge_fencing(input, &findings);
    judge_rivals(input, &findings);
    judge_units(input, &findings);
    judge_absence(input, &findings);
    judge_hosts(input, &findings);
    judge_lock_servers(input, &findings);
    judge_firewall(input, &findings);
    judge_multicast(input, &findings);
    judge_haproxy(input, &findings);
    judge_hooks(input, &findings);
    judge_files(input, &findings);
    judge_clocks(input, &findings);
    judge_mtu(input, &findings);
    if (input->cib != NULL)
        check_commands_beside_vips(input->cib, add_commands, &findings);
    judge_versions(input, "version", "Holdfast", &findings);
    judge_versions(input, "corosync", "corosync", &findings);
    return findings;
}
