/* shared_storage.c - finds the shared storage that a resource runs with; see shared_storage.h.
 *
 * Each top-level resource starts as a set of its own, and each colocation merges the sets that it names. */
#include "daemon/cib/shared_storage.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "lib/alloc.h"

/* --- agents --- */

/* clang-format off */
static const char *const storage_agents[] = {
    /* Volumes and arrays */
    "LVM", "LVM-activate", "clvm", "lvmlockd", "EvmsSCC", "Raid1", "mdraid", "ManageRAID", "ServeRAID", "ICP", "ZFS",
    "crypt", "vdo-vol",
    /* Replicated and remote disks */
    "drbd", "drbddisk", "iscsi", "LinuxSCSI", "rbd", "gcp-pd-move", "openstack-cinder-volume",
    /* Reservations */
    "sfex", "sg_persist", "mpathpersist", "scsi2reservation",
    /* Storage that the kernel serves to other machines */
    "exportfs", "nfsserver", "iSCSILogicalUnit", "nvmet-namespace", "AoEtarget", NULL};
/* clang-format on */

static const char *const local_filesystems[] = {"tmpfs", "ramfs", "overlay", "bind", NULL};

static bool is_one_of(const char *word, const char *const *list)
{
    for (; word != NULL && *list != NULL; list++)
        if (strcmp(word, *list) == 0)
            return true;
    return false;
}

static bool has_mount_option(const char *options, const char *wanted)
{
    while (options != NULL && *options != '\0') {
        size_t length = strcspn(options, ", ");

        if (length == strlen(wanted) && strncmp(options, wanted, length) == 0)
            return true;
        options += length + (options[length] != '\0');
    }
    return false;
}

static bool is_local_mount(const xmlNode *primitive)
{
    const char *options = cib_parameter(primitive, "options");

    return is_one_of(cib_parameter(primitive, "fstype"), local_filesystems) ||
           has_mount_option(options, "bind") || has_mount_option(options, "rbind");
}

static bool is_storage_unit(const char *unit)
{
    static const char *const suffixes[] = {".mount", ".automount", NULL};
    static const char *const services[] = {
        "drbd",   "drbd-promote", "drbd-services",     "iscsi",      "open-iscsi",
        "rbdmap", "target",       "nfs-kernel-server", "nfs-server", NULL};
    HF_CLEANUP(hf_freep) char *name = hf_strndup(unit, strcspn(unit, "@."));

    return is_one_of(strrchr(unit, '.'), suffixes) || is_one_of(name, services);
}

static bool is_storage(const xmlNode *primitive)
{
    const xmlNode *template = cib_template(primitive);
    const xmlNode *agent = template != NULL ? template : primitive;
    const char *class = hf_xml_get_or(agent, "class", ""), *type = hf_xml_get_or(agent, "type", "");

    if (strcmp(class, "systemd") == 0 || strcmp(class, "service") == 0 || strcmp(class, "lsb") == 0)
        return is_storage_unit(type);
    if (strcmp(type, "Filesystem") == 0)
        return !is_local_mount(primitive);
    return is_one_of(type, storage_agents);
}

static bool is_resource(const xmlNode *element)
{
    static const char *const kinds[] = {"primitive", "group", "clone", "master", "bundle", NULL};

    return is_one_of((const char *)element->name, kinds);
}

/* Returns the first storage primitive in a resource or in <resources>. */
static const xmlNode *storage_in(const xmlNode *element)
{
    if (hf_xml_is(element, "primitive"))
        return is_storage(element) ? element : NULL;
    HF_XML_EACH_ANY (child, element) {
        const xmlNode *found = is_resource(child) ? storage_in(child) : NULL;

        if (found != NULL)
            return found;
    }
    return NULL;
}

/* --- resources that run together --- */

#define NO_SET SIZE_MAX

/* A name by which a constraint can refer to a top-level resource.  A template's id has one entry for each
 * primitive that uses the template. */
struct name {
    const char *id;
    size_t top;
};

struct sets {
    const xmlNode *tags;
    struct name *names; /* sorted by id */
    size_t n_names, capacity;
    size_t *parent; /* a union-find forest, indexed by the position of a top-level resource */
};

static void sets_free(struct sets *sets)
{
    free(sets->names);
    free(sets->parent);
}

static void add_name(struct sets *sets, const char *id, size_t top)
{
    if (id == NULL)
        return;
    hf_grow(&sets->names, &sets->capacity, sets->n_names + 1, sizeof(*sets->names));
    sets->names[sets->n_names++] = (struct name){id, top};
}

static void add_names(struct sets *sets, const xmlNode *element, size_t top)
{
    if (!is_resource(element))
        return;
    add_name(sets, hf_xml_get(element, "id"), top);
    add_name(sets, hf_xml_get(element, "template"), top);
    HF_XML_EACH_ANY (child, element)
        add_names(sets, child, top);
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct name *)a)->id, ((const struct name *)b)->id);
}

static void sets_init(struct sets *sets, const xmlNode *resources)
{
    size_t count = 0;

    sets->tags = cib_section(resources, "tags");
    HF_XML_EACH_ANY (resource, resources)
        add_names(sets, resource, count++);
    if (sets->names != NULL)
        qsort(sets->names, sets->n_names, sizeof(*sets->names), compare_names);
    sets->parent = hf_calloc(count + 1, sizeof(*sets->parent));
    for (size_t i = 0; i < count; i++)
        sets->parent[i] = i;
}

static size_t root_of(struct sets *sets, size_t top)
{
    while (sets->parent[top] != top)
        top = sets->parent[top] = sets->parent[sets->parent[top]];
    return top;
}

/* The position of the first name that is not less than id. */
static size_t lower_bound(const struct sets *sets, const char *id)
{
    size_t low = 0, high = sets->n_names;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (strcmp(sets->names[middle].id, id) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Merges the resources that have this name into a set, which may be NO_SET.  Returns the resulting set. */
static size_t merge_named(struct sets *sets, size_t set, const char *id)
{
    for (size_t i = lower_bound(sets, id); i < sets->n_names && strcmp(sets->names[i].id, id) == 0; i++) {
        size_t root = root_of(sets, sets->names[i].top);

        if (set == NO_SET)
            set = root;
        sets->parent[root] = set;
    }
    return set;
}

/* Like merge_named(), for an id that may be NULL or belong to a tag. */
static size_t merge_reference(struct sets *sets, size_t set, const char *id)
{
    if (id == NULL)
        return set;
    HF_XML_EACH (member, hf_xml_child_by_id(sets->tags, "tag", id), "obj_ref")
        set = merge_named(sets, set, hf_xml_get_or(member, "id", ""));
    return merge_named(sets, set, id);
}

/* A missing score counts as positive, because it may come from a node attribute. */
static bool is_positive(const char *score)
{
    int64_t number = 0;

    return score == NULL || (hf_parse_int64(score, &number) ? number > 0 : *score != '-');
}

/* The members of a resource set are colocated with each other or with the members of another set. */
static bool colocates_members(const xmlNode *colocation, const xmlNode *set)
{
    const char *score = hf_xml_get(colocation, "score");
    bool sequential = true;

    hf_parse_bool(hf_xml_get(set, "sequential"), &sequential);
    if (sequential && is_positive(hf_xml_get_or(set, "score", score)))
        return true;
    return is_positive(score) &&
           hf_xml_next(hf_xml_child(colocation, "resource_set"), "resource_set") != NULL;
}

static void merge_colocation(struct sets *sets, const xmlNode *colocation)
{
    bool positive = is_positive(hf_xml_get(colocation, "score"));
    size_t set = NO_SET;

    if (positive) {
        set = merge_reference(sets, set, hf_xml_get(colocation, "rsc"));
        set = merge_reference(sets, set, hf_xml_get(colocation, "with-rsc"));
    }
    HF_XML_EACH (resource_set, colocation, "resource_set") {
        if (!colocates_members(colocation, resource_set))
            continue;
        if (!positive)
            set = NO_SET;
        HF_XML_EACH (member, resource_set, "resource_ref")
            set = merge_reference(sets, set, hf_xml_get(member, "id"));
    }
}

const xmlNode *shared_storage_of(const xmlNode *configuration, const char *resource_id)
{
    const xmlNode *resources = cib_section(configuration, "resources");
    HF_CLEANUP(sets_free) struct sets sets = {0};
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource_id, strcspn(resource_id, ":"));
    size_t own, top = 0;

    if (storage_in(resources) == NULL)
        return NULL;
    sets_init(&sets, resources);
    HF_XML_EACH (colocation, cib_section(configuration, "constraints"), "rsc_colocation")
        merge_colocation(&sets, colocation);
    own = merge_named(&sets, NO_SET, id);
    HF_XML_EACH_ANY (resource, resources) {
        const xmlNode *storage = root_of(&sets, top++) == own ? storage_in(resource) : NULL;

        if (storage != NULL)
            return storage;
    }
    return NULL;
}
