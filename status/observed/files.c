/* files.c - findings about files that differ between nodes, and about certificates. */
#include "proto/conf/guard_conf.h"
#include "status/observed/private.h"

/* The fields of FACT_FILE. */
enum { PATH, DIGEST, MODIFIED, RESOURCE, METHOD, SHARED_DIGEST };

/* One machine's copy of a file. fact is NULL if the machine does not list the file. */
struct copy {
    const struct machine *machine;
    const struct fact *fact;
};

static bool copy_exists(const struct copy *copy)
{
    return copy->fact != NULL && !fact_is(copy->fact, DIGEST, "-");
}

static bool copy_is_refused(const struct copy *copy)
{
    return facts_find(&copy->machine->facts, FACT_PROXY_REFUSED, copy->fact->field[PATH], NULL) != NULL;
}

/* A released version does not report a separate digest for the part that all nodes share. */
static bool copy_equals(const struct copy *copy, const struct copy *other)
{
    size_t field = fact_is(copy->fact, SHARED_DIGEST, "") || fact_is(other->fact, SHARED_DIGEST, "")
                       ? DIGEST
                       : SHARED_DIGEST;

    return fact_is(copy->fact, field, other->fact->field[field]);
}

/* The version that most nodes have is assumed to be correct. In a tie, the newer one is.  A copy that its
 * proxy refuses has no votes. */
static const struct copy *best_copy(const struct copy *copies, size_t count)
{
    const struct copy *best = NULL;
    size_t most = 0;

    for (const struct copy *copy = copies; copy < copies + count; copy++) {
        size_t votes = 0;

        if (!copy_exists(copy))
            continue;
        for (size_t i = 0; i < count && !copy_is_refused(copy); i++)
            votes += copy_exists(&copies[i]) && copy_equals(&copies[i], copy);
        if (best == NULL || votes > most ||
            (votes == most && fact_number(copy->fact, MODIFIED) > fact_number(best->fact, MODIFIED))) {
            most = votes;
            best = copy;
        }
    }
    return best;
}

bool observed_is_plain_path(const char *path)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+@";

    return *path == '/' && path[strspn(path, plain)] == '\0';
}

/* The remedy is run as root, so a name with special characters gets an instruction instead of a command. */
static void set_copy_remedy(struct finding *finding, const char *from, const char *path, bool of_resource)
{
    static const char *const activations[][2] = {
        {"/etc/corosync/corosync.conf", " && holdfast corosync reload"},
        {"/etc/corosync/authkey", " && systemctl restart corosync holdfastd"},
        {"/etc/holdfast/lock-keys/", " && systemctl try-reload-or-restart holdfast-guard holdfast-arbiterd"}};
    const char *then = "";

    for (size_t i = 0; i < HF_ARRAY_LENGTH(activations); i++)
        if (strncmp(path, activations[i][0], strlen(activations[i][0])) == 0)
            then = activations[i][1];
    if (!observed_is_plain_path(path))
        finding_set_remedy(finding, "copy the file from %s", from);
    else if (strcmp(path, GUARD_CONFIG) == 0)
        finding_set_remedy(finding,
                           "scp -p root@%s:%s %s && sed -i 's/^ *node *=.*/node = %s/' %s && systemctl "
                           "restart holdfast-guard holdfastd  # on %s, if the copy on %s is the right one",
                           from, path, path, finding->node, path, finding->node, from);
    else if (path[strlen(path) - 1] == '/')
        finding_set_remedy(finding, "list the differences with 'rsync -rLcni --delete root@%s:%s %s'", from,
                           path, path);
    else if (of_resource)
        finding_set_remedy(finding, "holdfast file add %s --node %s", path, from);
    else
        finding_set_remedy(finding, "scp -p root@%s:%s %s%s", from, path, path, then);
}

static void compare_copy(const struct observed *observed, const struct copy *copy, const struct copy *best)
{
    const char *path = best->fact->field[PATH], *node = copy->machine->name, *source = best->machine->name;
    struct finding *finding = NULL;

    if (!copy_exists(copy))
        finding = findings_add(observed->findings, FINDING_FILE_MISSING, SEVERITY_DEGRADED, path, node,
                               "%s is missing%s on %s, but %s has it", path,
                               copy->fact == NULL ? " or unused" : "", node, source);
    else if (fact_is(copy->fact, METHOD, best->fact->field[METHOD]) && !copy_equals(copy, best))
        finding = findings_add(observed->findings, FINDING_FILE_DIFFERS, SEVERITY_DEGRADED, path, node,
                               "%s on %s differs from the copy on %s", path, node, source);
    if (finding != NULL && copy_exists(copy) && copy_is_refused(copy))
        finding->cause = FINDING_PROXY_CONFIG_REFUSED;
    if (finding != NULL)
        set_copy_remedy(finding, source, path, !fact_is(best->fact, RESOURCE, ""));
}

/* After a change of the parameter `config', one node may still report the files of the former one.  Released
 * versions do not send that parameter. */
static bool lists_same_files(const struct machine *machine, const struct machine *other, const char *resource)
{
    const struct fact *own = facts_find(&machine->facts, FACT_FILES_LISTED, resource, NULL);
    const struct fact *theirs = facts_find(&other->facts, FACT_FILES_LISTED, resource, NULL);

    return own != NULL && (theirs == NULL || fact_is(own, 1, "") || fact_is(theirs, 1, "") ||
                           fact_is(own, 1, theirs->field[1]));
}

/* Only the first machine that lists a file starts its comparison. */
static void compare_file(const struct observed *observed, const struct machine *first,
                         const struct fact *file)
{
    HF_CLEANUP(hf_freep) struct copy *copies = hf_calloc(observed->count, sizeof(*copies));
    const char *path = file->field[PATH], *resource = file->field[RESOURCE];
    const struct copy *best;
    size_t count = 0;

    EACH_MACHINE (machine, observed) {
        const struct fact *fact = facts_find(&machine->facts, FACT_FILE, path, NULL);

        if ((fact != NULL && machine < first) ||
            facts_find(&machine->facts, FACT_CHANGING, path, NULL) != NULL)
            return;
        if ((fact != NULL || lists_same_files(machine, first, resource)) &&
            observed_matters(observed, machine, resource))
            copies[count++] = (struct copy){machine, fact};
    }
    if (*resource != '\0' && observed_explains_difference(observed, path))
        return;
    best = best_copy(copies, count);
    for (size_t i = 0; best != NULL && i < count; i++)
        compare_copy(observed, &copies[i], best);
}

/* Nodes normally have the same certificate, so one finding names them all. */
static void add_certificate(const struct observed *observed, const struct fact *fact)
{
    const char *path = fact->field[0];
    bool expired = fact_is(fact, 1, "expired");
    enum finding_code code = expired ? FINDING_CERTIFICATE_EXPIRED : FINDING_CERTIFICATE_EXPIRING;
    HF_CLEANUP(hf_buf_free) struct hf_buf nodes = {0};
    struct finding *finding;

    EACH_MACHINE (machine, observed)
        if (facts_find(&machine->facts, FACT_CERTIFICATE, path, fact->field[1]) != NULL &&
            observed_matters(observed, machine, fact->field[3]))
            observed_list(&nodes, machine->name);
    if (nodes.length == 0 || findings_find(observed->findings, code, path, NULL) != NULL)
        return;
    finding = findings_add(observed->findings, code, SEVERITY_DEGRADED, path, NULL,
                           "the certificate %s on %s %s at %s", path, nodes.data,
                           expired ? "expired" : "expires", fact->field[2]);
    finding->nodes = hf_buf_take(&nodes);
    finding_set_remedy(finding,
                       "renew the certificate, and install it on every node with 'holdfast file add'");
}

void observed_find_files(const struct observed *observed)
{
    EACH_MACHINE (machine, observed) {
        FACTS_EACH (file, &machine->facts, FACT_FILE)
            compare_file(observed, machine, file);
        FACTS_EACH (certificate, &machine->facts, FACT_CERTIFICATE)
            add_certificate(observed, certificate);
    }
}
