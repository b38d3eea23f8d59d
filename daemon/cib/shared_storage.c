/* shared_storage.c - finds the shared storage that a resource runs with; see shared_storage.h. */
#include "daemon/cib/shared_storage.h"

#include <string.h>

#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "lib/alloc.h"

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

/* Returns the first storage primitive in a resource or in <resources>. */
static const xmlNode *storage_in(const xmlNode *element)
{
    if (hf_xml_is(element, "primitive"))
        return is_storage(element) ? element : NULL;
    HF_XML_EACH_ANY (child, element) {
        const xmlNode *found = cib_is_resource(child) ? storage_in(child) : NULL;

        if (found != NULL)
            return found;
    }
    return NULL;
}

const xmlNode *shared_storage_of(const xmlNode *configuration, const char *resource_id)
{
    const xmlNode *resources = cib_section(configuration, "resources");
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    if (storage_in(resources) == NULL)
        return NULL;
    sets = colocated_new(configuration);
    HF_XML_EACH_ANY (resource, resources) {
        const xmlNode *storage = storage_in(resource);

        if (storage != NULL && colocated_with(sets, resource_id, hf_xml_get_or(resource, "id", "")))
            return storage;
    }
    return NULL;
}
