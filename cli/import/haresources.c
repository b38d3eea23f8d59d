/* haresources.c - imports heartbeat's haresources and ha.cf.
 *
 * Each line names a preferred node, followed by resources in start order:
 *
 *   a IPaddr::192.0.2.10/24/eth0 drbddisk::r0 Filesystem::/dev/drbd0::/srv::ext4 haproxy
 *
 * The addresses become a VIP. haproxy and nginx run on all nodes. The other resources form a group on the
 * VIP's node. */
#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "cli/import/nodes.h"
#include "cli/import/work.h"
#include "lib/xml.h"

#define SCRIPTS "/etc/ha.d/resource.d/"

enum { PARTS = 8 };

/* The resources created from one line. */
struct line {
    struct import *import;
    struct import_item *item;
    const char *vip, *group; /* ids of the VIP and its colocated group, or "" */
    struct hf_buf members;
    size_t n_members;
};

/* --- ha.cf --- */

#define LINKS "corosync.conf defines the cluster networks"
#define TIMES "the token in corosync.conf and the lease in guard.conf set the failure timeouts"
#define LOGS "the daemons log to the journal"

static const struct {
    const char *name, *note;
    enum import_fate fate;
} settings[] = {
    {"keepalive", TIMES, IMPORT_NEEDLESS},
    {"deadtime", TIMES, IMPORT_NEEDLESS},
    {"warntime", TIMES, IMPORT_NEEDLESS},
    {"initdead", TIMES, IMPORT_NEEDLESS},
    {"deadping", TIMES, IMPORT_NEEDLESS},
    {"udpport", LINKS, IMPORT_NEEDLESS},
    {"bcast", LINKS, IMPORT_NEEDLESS},
    {"mcast", LINKS, IMPORT_NEEDLESS},
    {"mcast6", LINKS, IMPORT_NEEDLESS},
    {"ucast", LINKS, IMPORT_NEEDLESS},
    {"ucast6", LINKS, IMPORT_NEEDLESS},
    {"serial", LINKS, IMPORT_MISSING},
    {"baud", LINKS, IMPORT_MISSING},
    {"hopfudge", LINKS, IMPORT_NEEDLESS},
    {"autojoin", LINKS, IMPORT_NEEDLESS},
    {"uuidfrom", LINKS, IMPORT_NEEDLESS},
    {"compression", LINKS, IMPORT_NEEDLESS},
    {"compression_threshold", LINKS, IMPORT_NEEDLESS},
    {"traditional_compression", LINKS, IMPORT_NEEDLESS},
    {"msgfmt", LINKS, IMPORT_NEEDLESS},
    {"node", "node names come from corosync.conf", IMPORT_NEEDLESS},
    {"logfacility", LOGS, IMPORT_NEEDLESS},
    {"logfile", LOGS, IMPORT_NEEDLESS},
    {"debugfile", LOGS, IMPORT_NEEDLESS},
    {"debug", LOGS, IMPORT_NEEDLESS},
    {"use_logd", LOGS, IMPORT_NEEDLESS},
    {"conn_logd_time", LOGS, IMPORT_NEEDLESS},
    {"coredumps", LOGS, IMPORT_NEEDLESS},
    {"syslogmsgfmt", LOGS, IMPORT_NEEDLESS},
    {"realtime", "Holdfast sets the priority of its own processes", IMPORT_NEEDLESS},
    {"rtprio", "Holdfast sets the priority of its own processes", IMPORT_NEEDLESS},
    {"nice_failback", "it was replaced by auto_failback", IMPORT_NEEDLESS},
    {"watchdog", "the guard manages the watchdog; hint: see holdfast-guard(8)", IMPORT_NEEDLESS},
    {"apiauth", "see doc/access.md for access control", IMPORT_NEEDLESS},
    {"crm", "haresources defines the resources", IMPORT_NEEDLESS},
    {"pacemaker", "haresources defines the resources", IMPORT_NEEDLESS},
    {"udp", LINKS, IMPORT_NEEDLESS},
    {"respawn", "use a systemd unit or a resource to keep a program running", IMPORT_MISSING},
    {"stonith", "use 'holdfast configure primitive ... stonith:fence_...'; see doc/fencing.md",
     IMPORT_MISSING},
    {"stonith_host", "use 'holdfast configure primitive ... stonith:fence_...'; see doc/fencing.md",
     IMPORT_MISSING},
    {"auto_failback", "", IMPORT_OPEN},
    {"ping", "", IMPORT_OPEN},
    {"ping_group", "", IMPORT_OPEN},
};

static void name_setting(struct import *import, struct import_item *item)
{
    if (strcmp(import_item_word(item, 0), "respawn") == 0 && strstr(item->text, "/ipfail") != NULL) {
        import_is(import, item, IMPORT_NEEDLESS, "the VIP tracks the 'ping' hosts itself");
        return;
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        if (strcmp(settings[i].name, import_item_word(item, 0)) == 0) {
            item->fate = settings[i].fate;
            item->note = settings[i].note;
            return;
        }
    import_is(import, item, IMPORT_IGNORED, "'%s' is not a heartbeat keyword", import_item_word(item, 0));
    import_look(import, item, "%s", item->note);
}

static struct import_item *setting(const struct import *import, const char *name)
{
    struct import_item *found = NULL;

    for (struct import_item *item = import->peer == NULL ? NULL : import->peer->first; item != NULL;
         item = item->next)
        if (strcmp(import_item_word(item, 0), name) == 0)
            found = item;
    return found;
}

/* Whether resources fail back when their preferred node returns. */
static bool goes_back(struct import *import)
{
    struct import_item *newer = setting(import, "auto_failback"),
                       *item = newer != NULL ? newer : setting(import, "nice_failback");
    bool on, stays = item != NULL && hf_parse_bool(import_item_word(item, 1), &on) && on != (item == newer);

    import_is(import, item, IMPORT_DONE, "%s",
              stays ? "resource-stickiness: resources do not fail back"
                    : "resources fail back to their preferred node");
    return !stays;
}

/* Translates ping and ping_group, which list the hosts that every node pings. */
static bool write_ping(struct import *import)
{
    struct hf_buf hosts = {0};
    bool any;

    for (struct import_item *item = import->peer == NULL ? NULL : import->peer->first; item != NULL;
         item = item->next) {
        bool group = strcmp(import_item_word(item, 0), "ping_group") == 0;

        if (!group && strcmp(import_item_word(item, 0), "ping") != 0)
            continue;
        for (size_t i = group ? 2 : 1; i < item->count; i++)
            hf_buf_printf(&hosts, "%s%s", hosts.length > 0 ? " " : "", item->words[i]);
        import_is(import, item, IMPORT_DONE,
                  "host_list of ping: a node that reaches none of them loses the address");
    }
    any = hosts.length > 0;
    if (any) {
        hf_buf_puts(&import->resources, "primitive ping ocf:pacemaker:ping \\\n    params name=pingd");
        import_pair(&import->resources, "host_list", hf_buf_text(&hosts));
        hf_buf_puts(&import->resources,
                    " op monitor interval=10s timeout=60s\nclone ping-clone ping meta interleave=true\n");
        import_id(import, "ping");
    }
    hf_buf_free(&hosts);
    return any;
}

/* --- the text --- */

static void read_lines(struct import *import, const char *file, const char *text, struct import_item *root)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    HF_CLEANUP(hf_freep) char *plain = hf_strdup(text);

    import_undo_typography(plain);
    text = plain;
    for (int number = 1, first = 1; *text != '\0'; number++) {
        size_t length = strcspn(text, "\n"), used = strcspn(text, "#\n");
        const char *slash = memrchr(text, '\\', used);
        bool goes_on = slash != NULL && slash + 1 + strspn(slash + 1, " \t\r") == text + used;
        bool is_comment = number > first && text[strspn(text, " \t")] == '#'; /* in a continued line */
        const char *words[256];
        size_t count = 0;
        char *rest, *word;

        hf_buf_add(&line, text, goes_on ? (size_t)(slash - text) : used);
        text += length + (text[length] == '\n');
        if ((goes_on || is_comment) && line.length > 0 && *text != '\0') {
            hf_buf_putc(&line, ' ');
            continue;
        }
        rest = (char *)import_one_line(import->arena, hf_buf_text(&line));
        while ((word = strsep(&rest, " \t\r\v\f")) != NULL && count < HF_ARRAY_LENGTH(words))
            if (*word != '\0')
                words[count++] = word;
        if (count > 0) {
            const char **kept = hf_arena_alloc(import->arena, (count + 1) * sizeof(*kept));
            struct import_item item = {.file = file, .line = first, .words = kept, .count = count};

            memcpy(kept, words, count * sizeof(*kept));
            kept[count] = "";
            item.text = import_item_rest(import->arena, &item, 0);
            import_item_add(import->arena, root, &item);
        }
        hf_buf_reset(&line);
        first = number + 1;
    }
}

/* Splits a word such as "IPaddr::192.0.2.10/24/eth0" at "::". */
static size_t cut(struct import *import, const char *word, const char *parts[PARTS])
{
    char *rest = hf_arena_strdup(import->arena, word);
    size_t count = 0;

    for (size_t i = 0; i < PARTS; i++)
        parts[i] = "";
    while (rest != NULL && count < PARTS) {
        char *end = strstr(rest, "::");

        if (end != NULL)
            *end = '\0';
        parts[count++] = rest;
        rest = end == NULL ? NULL : end + 2;
    }
    return count;
}

/* --- addresses --- */

static bool is_address(const char *text)
{
    unsigned char bytes[16];
    char plain[INET6_ADDRSTRLEN];
    size_t length = strcspn(text, "/");

    if (length >= sizeof(plain))
        return false;
    memcpy(plain, text, length);
    plain[length] = '\0';
    return inet_pton(AF_INET, plain, bytes) == 1 || inet_pton(AF_INET6, plain, bytes) == 1;
}

/* Returns ADDRESS[/BITS[/NIC[:LABEL][/BROADCAST]]] from a bare address, IPaddr, IPaddr2 or IPv6addr. Returns
 * "" for other words. */
static const char *address_of(const char *word)
{
    static const char *const before[] = {"", "IPaddr::", "IPaddr2::", "IPv6addr::"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(before); i++)
        if (strncasecmp(word, before[i], strlen(before[i])) == 0 && is_address(word + strlen(before[i])))
            return word + strlen(before[i]);
    return "";
}

struct address {
    const char *text, *nic; /* text: with its prefix */
};

/* The prefix may be a netmask, or missing before the interface. */
static struct address read_address(struct import *import, const struct import_item *item)
{
    char *rest = hf_arena_strdup(import->arena, address_of(import_item_word(item, 0)));
    struct address address = {.text = strsep(&rest, "/"), .nic = ""};
    struct in_addr mask;

    if (rest != NULL && isdigit((unsigned char)*rest)) {
        const char *bits = strsep(&rest, "/");

        if (inet_pton(AF_INET, bits, &mask) == 1)
            bits = hf_arena_printf(import->arena, "%d", __builtin_popcount(mask.s_addr));
        address.text = hf_arena_printf(import->arena, "%s/%s", address.text, bits);
    }
    if (rest != NULL && !isdigit((unsigned char)*rest))
        address.nic = strsep(&rest, "/:");
    return address;
}

/* Collects this address and the later ones on the same interface. */
static void take_addresses(struct import *import, struct import_item *item, const char *id,
                           struct hf_buf *parameters)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    const char *nic = read_address(import, item).nic;

    for (; item != NULL; item = item->next) {
        struct address address = read_address(import, item);

        if (*address.text == '\0' || strcmp(address.nic, nic) != 0)
            continue;
        hf_buf_printf(&list, "%s%s", list.length > 0 ? " " : "", address.text);
        import_is(import, item, IMPORT_DONE, "an address of %s", id);
    }
    import_pair(parameters, "ip", hf_buf_text(&list));
    import_pair(parameters, "nic", nic);
}

static struct import_item *next_address(struct import_item *item)
{
    while (item != NULL && (item->fate != IMPORT_OPEN || *address_of(import_item_word(item, 0)) == '\0'))
        item = item->next;
    return item;
}

/* A VIP for each interface; they move together. */
static void write_vips(struct line *line, bool back, bool pinged)
{
    struct import *import = line->import;
    bool first = true;

    for (struct import_item *item = line->item->first; (item = next_address(item)) != NULL; first = false) {
        HF_CLEANUP(hf_buf_free) struct hf_buf parameters = {0};
        const char *id = first ? line->vip : import_id(import, "vip");

        take_addresses(import, item, id, &parameters);
        import_pair(&parameters, "sync_group", !first || next_address(item) != NULL ? line->vip : "");
        import_pair(&parameters, "track_attribute", first && pinged ? "pingd" : "");
        import_write_vip(import, id, hf_buf_text(&parameters), 10,
                         back ? " resource-stickiness=0" : " resource-stickiness=200");
        if (!first)
            hf_buf_printf(&import->constraints,
                          "colocation %s-with-%s inf: %s-clone:Promoted %s-clone:Promoted\n", id, line->vip,
                          id, line->vip);
    }
}

/* --- other resources --- */

/* Agents whose parameters are positional in haresources. */
static const struct {
    const char *name, *parameters[PARTS - 1];
} agents[] = {
    {"Filesystem", {"device", "directory", "fstype", "options"}},
    {"apache", {"configfile"}},
    {"ldirectord", {"configfile"}},
    {"IPsrcaddr", {"ipaddress"}},
    {"Raid1", {"raidconf", "raiddev"}},
    {"LVM", {"volgrpname"}},
    {"portblock", {"protocol", "portno", "action"}},
    {"Xinetd", {"service"}},
    {"Delay", {"startdelay", "stopdelay", "mondelay"}},
};

static void add_member(struct line *line, struct import_item *item, const char *id)
{
    hf_buf_printf(&line->members, " %s", id);
    line->n_members++;
    import_is(line->import, item, IMPORT_DONE, "%s", id);
}

static bool write_agent(struct line *line, struct import_item *item, const char *parts[PARTS])
{
    struct import *import = line->import;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(agents); i++) {
        const char *id;

        if (strcmp(agents[i].name, parts[0]) != 0)
            continue;
        if (strcmp(parts[0], "ldirectord") == 0 && *parts[1] != '\0' && *parts[1] != '/')
            parts[1] = hf_arena_printf(import->arena, "/etc/ha.d/%s", parts[1]);
        id = import_id(import, parts[0]);
        hf_buf_printf(&import->resources, "primitive %s ocf:heartbeat:%s", id, parts[0]);
        hf_buf_puts(&import->resources, *parts[1] == '\0' ? "" : " params");
        for (size_t n = 0; n < PARTS - 1 && agents[i].parameters[n] != NULL; n++)
            import_pair(&import->resources, agents[i].parameters[n], parts[n + 1]);
        hf_buf_puts(&import->resources, " op monitor interval=20s timeout=40s\n");
        add_member(line, item, id);
        return true;
    }
    return false;
}

/* A proxy runs on all nodes, so that only the address has to move. */
static bool write_proxy(struct line *line, struct import_item *item, const char *name)
{
    struct import *import = line->import;
    const char *id;

    if (strcmp(name, "haproxy") != 0 && strcmp(name, "nginx") != 0)
        return false;
    id = import_id(import, name);
    hf_buf_printf(&import->resources,
                  "primitive %s ocf:holdfast:%s op monitor interval=5s timeout=20s\nclone %s-clone %s meta "
                  "interleave=true\n",
                  id, name, id, id);
    if (*line->vip != '\0')
        hf_buf_printf(&import->constraints, "colocation %s-with-%s 1000: %s-clone:Promoted %s-clone\n",
                      line->vip, id, line->vip, id);
    import_is(import, item, IMPORT_DONE, "%s on all nodes; the address prefers a node where it is running",
              id);
    return true;
}

static void write_drbd(struct line *line, struct import_item *item, const char *name)
{
    struct import *import = line->import;
    const char *id = import_id(import, hf_arena_printf(import->arena, "drbd-%s", name));

    hf_buf_printf(&import->resources, "primitive %s ocf:linbit:drbd params", id);
    import_pair(&import->resources, "drbd_resource", name);
    hf_buf_printf(&import->resources,
                  " \\\n    op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted\n"
                  "clone %s-clone %s meta promotable=true notify=true interleave=true\n",
                  id, id);
    if (*line->vip != '\0')
        hf_buf_printf(&import->constraints,
                      "colocation %s-with-%s inf: %s-clone:Promoted %s-clone:Promoted\n", id, line->vip, id,
                      line->vip);
    if (*line->group != '\0')
        hf_buf_printf(&import->constraints,
                      "colocation %s-with-%s inf: %s %s-clone:Promoted\norder %s-after-%s Mandatory: "
                      "%s-clone:promote %s:start\n",
                      line->group, id, line->group, id, line->group, id, id, line->group);
    import_is(import, item, IMPORT_DONE, "%s, a promotable clone", id);
}

static bool exists(struct import *import, const char *format, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s%s", format, name);
    char **found = import->input->host->match(import->input->host->context, path);
    bool any = *found != NULL;

    for (char **each = found; *each != NULL; each++)
        free(*each);
    free(found);
    return any;
}

/* A heartbeat resource script takes its arguments before the action. */
static void write_script(struct line *line, struct import_item *item, const char *parts[PARTS], size_t count)
{
    struct import *import = line->import;
    HF_CLEANUP(hf_buf_free) struct hf_buf command = {0};
    const char *id = import_id(import, parts[0]);
    const char *folder = !exists(import, SCRIPTS, parts[0]) && exists(import, "/etc/init.d/", parts[0])
                             ? "/etc/init.d/"
                             : SCRIPTS;

    for (size_t i = 0; i < count; i++)
        hf_buf_printf(&command, "%s%s", i == 0 ? folder : " ", parts[i]);
    hf_buf_printf(&import->resources, "primitive %s ocf:holdfast:command params", id);
    import_pair(&import->resources, "start",
                hf_arena_printf(import->arena, "%s start", hf_buf_text(&command)));
    import_pair(&import->resources, "stop", hf_arena_printf(import->arena, "%s stop", hf_buf_text(&command)));
    hf_buf_puts(&import->resources, " strict=true");
    import_pair(&import->resources, "status",
                hf_arena_printf(import->arena, "%s status", hf_buf_text(&command)));
    hf_buf_puts(&import->resources,
                " \\\n    op start interval=0s timeout=60s op stop interval=0s timeout=60s\n");
    add_member(line, item, id);
    import_look(import, item,
                "%s%s must be on every node.  As under heartbeat, a failed start or stop counts, but there "
                "is no monitor",
                folder, parts[0]);
}

/* A bare name means a script in /etc/init.d, which today is usually a systemd unit. */
static void write_service(struct line *line, struct import_item *item, const char *parts[PARTS], size_t count)
{
    struct import *import = line->import;
    const char *name = parts[0], *id;
    HF_CLEANUP(hf_freep) char *unit = hf_asprintf("%s.service", name);
    bool has_unit =
             exists(import, "/lib/systemd/system/", unit) || exists(import, "/etc/systemd/system/", unit),
         has_script = exists(import, "/etc/init.d/", name);

    if (strcmp(import_name(import, name), name) != 0) {
        import_is(import, item, IMPORT_IGNORED, "'%s' is not a valid service name", name);
        import_look(import, item, "%s", item->note);
        return;
    }
    if (count > 1 || (!has_unit && !has_script && exists(import, SCRIPTS, name))) {
        write_script(line, item, parts, count);
        return;
    }
    id = import_id(import, name);
    hf_buf_printf(&import->resources, "primitive %s %s:%s op monitor interval=20s timeout=40s\n", id,
                  !has_unit && has_script ? "lsb" : "systemd", name);
    add_member(line, item, id);
    if (!has_unit && !has_script)
        import_look(import, item,
                    "there is no service %s on this machine; "
                    "hint: install it on every node",
                    name);
}

static void take_resource(struct line *line, struct import_item *item)
{
    struct import *import = line->import;
    const char *parts[PARTS];
    size_t count = cut(import, import_item_word(item, 0), parts);

    if (strcmp(parts[0], "MailTo") == 0 && strchr(parts[1], '@') != NULL &&
        strpbrk(parts[1], "\"\\") == NULL) {
        hf_buf_printf(&import->others, "alert %s smtp to \"%s\"\n", import_id(import, "mail"), parts[1]);
        import_is(import, item, IMPORT_DONE, "an email alert");
    } else if (strcmp(parts[0], "drbddisk") == 0) {
        if (*parts[1] == '\0')
            import_look(import, item,
                        "drbddisk without an argument means all DRBD resources: only r0 is imported; "
                        "hint: add any others");
        write_drbd(line, item, *parts[1] == '\0' ? "r0" : parts[1]);
    } else if (strcmp(parts[0], "SendArp") == 0) {
        import_is(import, item, IMPORT_NEEDLESS, "the address is announced automatically");
    } else if (!write_proxy(line, item, parts[0]) && !write_agent(line, item, parts)) {
        write_service(line, item, parts, count);
    }
}

/* --- a line --- */

/* Whether something has to run where the address is, rather than everywhere. */
static bool needs_group(struct import *import, const struct import_item *item)
{
    static const char *const others[] = {"haproxy", "nginx", "drbddisk", "MailTo", "SendArp"};

    for (const struct import_item *each = item->first; each != NULL; each = each->next) {
        const char *parts[PARTS];
        bool other = *address_of(import_item_word(each, 0)) != '\0';

        cut(import, import_item_word(each, 0), parts);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
            other = other || strcmp(parts[0], others[i]) == 0;
        if (!other && strcmp(import_name(import, parts[0]), parts[0]) == 0)
            return true;
    }
    return false;
}

static void write_group(struct line *line, const char *node, bool back)
{
    struct import *import = line->import;

    hf_buf_printf(&import->resources, "group %s%s%s\n", line->group, hf_buf_text(&line->members),
                  back || *line->vip != '\0' ? "" : " meta resource-stickiness=200");
    if (*line->vip != '\0')
        hf_buf_printf(&import->constraints,
                      "colocation %s-with-%s inf: %s %s-clone:Promoted\norder %s-after-%s Mandatory: "
                      "%s-clone:promote %s:start\n",
                      line->group, line->vip, line->group, line->vip, line->group, line->vip, line->vip,
                      line->group);
    else
        hf_buf_printf(&import->constraints, "location %s-prefers %s 100: %s\n", line->group, line->group,
                      node);
}

/* Heartbeat rejects a line whose node is not in ha.cf. */
static void look_at_node(struct import *import, const struct import_item *line)
{
    if (setting(import, "node") == NULL)
        return;
    for (const struct import_item *item = import->peer->first; item != NULL; item = item->next)
        for (size_t i = 1; i < item->count && strcmp(item->words[0], "node") == 0; i++)
            if (strcasecmp(item->words[i], line->words[0]) == 0)
                return;
    import_look(import, line, "ha.cf has no node %s", line->words[0]);
}

static void take_line(struct import *import, struct import_item *item, bool back, bool pinged)
{
    struct line line = {.import = import, .item = item, .vip = "", .group = ""};
    const char *mapped = node_map_find(import->arena, import->input->node_map, import_item_word(item, 0));
    const char *node = mapped != NULL ? mapped : import_name(import, import_item_word(item, 0));
    bool addressed = false;

    for (size_t i = 1; i < item->count; i++) {
        import_part(import, item, i, 1);
        addressed = addressed || *address_of(item->words[i]) != '\0';
    }
    if (addressed)
        line.vip = import_id(import, "vip");
    if (needs_group(import, item))
        line.group = import_id(import, "services");
    if (addressed) {
        write_vips(&line, back, pinged);
        hf_buf_printf(&import->constraints, "location %s-prefers %s-clone role=Promoted 100: %s\n", line.vip,
                      line.vip, node);
    }
    for (struct import_item *each = item->first; each != NULL; each = each->next)
        if (each->fate == IMPORT_OPEN)
            take_resource(&line, each);
    if (line.n_members > 0)
        write_group(&line, node, back);
    import_is(import, item, IMPORT_DONE, "resources that prefer node %s", node);
    look_at_node(import, item);
    if (item->count == 1) {
        import_is(import, item, IMPORT_IGNORED, "no resources follow the node name");
        import_look(import, item, "%s", item->note);
    }
    hf_buf_free(&line.members);
}

/* Other files have lines of a keyword and an address, too. */
static bool can_be_node(const char *word)
{
    static const char *const keywords[] = {"address", "bind",   "iface", "listen", "nameserver",
                                           "ping",    "server", "ucast", "ip",     "ifconfig"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(keywords); i++)
        if (strcmp(word, keywords[i]) == 0)
            return false;
    return !is_address(word) && strpbrk(word, "{}=:/;") == NULL && *word != '-';
}

/* AGENT::ARGUMENT is enough.  Without it, at least half of the lines must have an address after the node. */
bool import_is_haresources(const char *text)
{
    struct import *work = import_begin(NULL);
    size_t lines = 0, addressed = 0;
    bool agent = false, nodes = true;

    read_lines(work, "", text, work->root);
    for (const struct import_item *item = work->root->first; item != NULL; item = item->next, lines++) {
        bool address = false;

        nodes = nodes && can_be_node(item->words[0]);
        for (size_t i = 1; i < item->count; i++) {
            const char *word = item->words[i];

            nodes = nodes && (isalnum((unsigned char)*word) || *word == '/' || *word == '_');
            address = address || is_address(word);
            agent =
                agent || (isalpha((unsigned char)*word) && !is_address(word) && strstr(word, "::") != NULL);
        }
        addressed += address;
    }
    import_free(work);
    if (agent)
        return nodes || strchr(text, '{') == NULL;
    return nodes && addressed > 0 && 2 * addressed >= lines;
}

struct hf_error *import_haresources(const struct import_input *input, struct import **import)
{
    struct import *work = import_begin(input);
    const char *ha_cf = input->peer.text;
    bool back, pinged;

    *import = NULL;
    if (strlen(input->own.text) + (ha_cf == NULL ? 0 : strlen(ha_cf)) > IMPORT_TEXT_LIMIT) {
        import_free(work);
        return hf_error_new(HF_REFUSED, "%s: larger than the limit of %d bytes", input->own.file,
                            IMPORT_TEXT_LIMIT);
    }
    read_lines(work, hf_arena_strdup(work->arena, input->own.file), input->own.text, work->root);
    if (ha_cf != NULL) {
        work->peer = import_item_root(work->arena);
        read_lines(work, hf_arena_strdup(work->arena, input->peer.file), ha_cf, work->peer);
        for (struct import_item *item = work->peer->first; item != NULL; item = item->next)
            name_setting(work, item);
    }
    back = goes_back(work);
    pinged = write_ping(work);
    for (struct import_item *item = work->root->first; item != NULL; item = item->next)
        take_line(work, item, back, pinged);
    if (work->peer != NULL) { /* report on both files together */
        for (struct import_item *item = work->peer->first; item != NULL; item = item->next)
            item->parent = work->root;
        if (work->root->last != NULL)
            work->root->last->next = work->peer->first;
        else
            work->root->first = work->peer->first;
        work->peer = NULL;
    }
    *import = import_end(work);
    return NULL;
}
