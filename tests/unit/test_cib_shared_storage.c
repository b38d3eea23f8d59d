/* test_cib_shared_storage.c - which agents are shared storage, and which resources run with them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/cib/shared_storage.h"
#include "lib/xml.h"

#define OCF(id, type) "<primitive id='" id "' class='ocf' provider='heartbeat' type='" type "'/>"
#define UNIT(id, type) "<primitive id='" id "' class='systemd' type='" type "'/>"
#define MOUNT(name, value)                                                                                   \
    "<primitive id='fs' class='ocf' provider='heartbeat' type='Filesystem'><instance_attributes>"            \
    "<nvpair name='" name "' value='" value "'/></instance_attributes></primitive>"
#define WITH(rsc, other, score) "<rsc_colocation rsc='" rsc "' with-rsc='" other "' score='" score "'/>"
#define SETS(score, sets) "<rsc_colocation score='" score "'>" sets "</rsc_colocation>"
#define SET(attributes, members) "<resource_set " attributes ">" members "</resource_set>"
#define REF(id) "<resource_ref id='" id "'/>"
#define PLAIN OCF("web", "nginx") OCF("ip", "IPaddr2") OCF("disk", "LVM-activate") OCF("other", "Dummy")

/* Returns the id of the resource's storage, or "none".  The tag "all" lists ip and disk. */
static const char *storage(const char *id, const char *resources, const char *constraints)
{
    static char result[64];
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf(
        "<configuration><resources>%s</resources><constraints>%s</constraints><tags><tag id='all'>"
        "<obj_ref id='ip'/><obj_ref id='disk'/></tag></tags></configuration>",
        resources, constraints);
    const xmlNode *found;

    assert_null(hf_xml_parse(text, strlen(text), "sample", &document));
    found = shared_storage_of(xmlDocGetRootElement(document), id);
    snprintf(result, sizeof(result), "%s", found != NULL ? hf_xml_get(found, "id") : "none");
    return result;
}

static void agents(void **state)
{
    const char *const shared[] = {OCF("fs", "LVM"),
                                  OCF("fs", "drbd"),
                                  OCF("fs", "iscsi"),
                                  OCF("fs", "Raid1"),
                                  OCF("fs", "ZFS"),
                                  OCF("fs", "sfex"),
                                  OCF("fs", "Filesystem"),
                                  MOUNT("fstype", "ext4"),
                                  MOUNT("fstype", "nfs"),
                                  MOUNT("options", "ro,nobind,binding"),
                                  UNIT("fs", "srv-www.mount"),
                                  UNIT("fs", "drbd-promote@r0.service")};
    const char *const local[] = {MOUNT("fstype", "tmpfs"),     MOUNT("options", "bind"),
                                 MOUNT("options", "ro,rbind"), OCF("fs", "nginx"),
                                 UNIT("fs", "mountd"),         UNIT("fs", "web.target")};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(shared); i++)
        assert_string_equal(storage("fs", shared[i], ""), "fs");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(local); i++)
        assert_string_equal(storage("fs", local[i], ""), "none");
}

static void groups_and_clones(void **state)
{
    const char *resources = "<clone id='c'><group id='g'>" OCF("web", "nginx")
        OCF("disk", "ZFS") "</group></clone>" OCF("other", "Dummy");

    assert_string_equal(storage("web", resources, ""), "disk");
    assert_string_equal(storage("web:1", resources, ""), "disk");
    assert_string_equal(storage("c", resources, ""), "disk");
    assert_string_equal(storage("other", resources, ""), "none");
    assert_string_equal(storage("other", resources, WITH("other", "c", "INFINITY")), "disk");
    assert_string_equal(storage("other", resources, WITH("other", "web", "INFINITY")), "disk");
    assert_string_equal(storage("missing", resources, ""), "none");
    assert_string_equal(storage("missing", "", ""), "none");
}

static void colocations(void **state)
{
    assert_string_equal(storage("web", PLAIN, WITH("web", "disk", "INFINITY")), "disk");
    assert_string_equal(storage("web", PLAIN, WITH("disk", "web", "+10")), "disk");
    assert_string_equal(
        storage("web", PLAIN, WITH("web", "ip", "1") WITH("disk", "other", "1") WITH("other", "ip", "1")),
        "disk");
    assert_string_equal(storage("web", PLAIN, WITH("web", "ip", "1") WITH("ip", "web", "1")), "none");
    assert_string_equal(storage("web", PLAIN, WITH("web", "disk", "-INFINITY")), "none");
    assert_string_equal(storage("web", PLAIN, WITH("web", "disk", "0")), "none");
    assert_string_equal(storage("web", PLAIN, WITH("web", "missing", "1")), "none");
    assert_string_equal(storage("web", PLAIN, "<rsc_order first='disk' then='web'/>"), "none");
}

static void resource_sets(void **state)
{
    assert_string_equal(storage("web", PLAIN, SETS("1", SET("", REF("web") REF("ip") REF("disk")))), "disk");
    assert_string_equal(storage("web", PLAIN, SETS("-1", SET("", REF("web") REF("disk")))), "none");
    assert_string_equal(storage("web", PLAIN, SETS("1", SET("sequential='false'", REF("web") REF("disk")))),
                        "none");
    assert_string_equal(
        storage("web", PLAIN,
                SETS("1", SET("sequential='false'", REF("web") REF("ip")) SET("", REF("disk")))),
        "disk");
    assert_string_equal(storage("web", PLAIN, SETS("-1", SET("score='1'", REF("web") REF("disk")))), "disk");
    assert_string_equal(
        storage("web", PLAIN, SETS("-1", SET("score='1'", REF("web")) SET("score='1'", REF("disk")))),
        "none");
}

static void tags_and_templates(void **state)
{
    const char *resources = "<template id='volume' class='ocf' provider='heartbeat' type='LVM'/>"
                            "<template id='server' class='ocf' provider='heartbeat' type='nginx'/>"
                            "<primitive id='data' template='volume'/><primitive id='a' template='server'/>"
                            "<primitive id='b' template='server'/>";

    assert_string_equal(storage("ip", PLAIN, ""), "none");
    assert_string_equal(storage("web", PLAIN, WITH("web", "all", "1")), "disk");
    assert_string_equal(storage("web", PLAIN, SETS("1", SET("", REF("all") REF("web")))), "disk");
    assert_string_equal(storage("a", resources, WITH("a", "data", "1")), "data");
    assert_string_equal(storage("b", resources, WITH("a", "data", "1")), "none");
    assert_string_equal(storage("b", resources, WITH("server", "volume", "1")), "data");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(agents),        cmocka_unit_test(groups_and_clones),  cmocka_unit_test(colocations),
        cmocka_unit_test(resource_sets), cmocka_unit_test(tags_and_templates),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
