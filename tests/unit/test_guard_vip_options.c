/* test_guard_vip_options.c - the parameters of ocf:holdfast:VIP: what they mean, and what is refused with
 * which words. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/guard/vip_options.h"
#include "proto/guard/vip_parameters.h"

enum { WORDS = 8 };

static struct hf_error *parse(const char *const *words, struct vip_options *options)
{
    char *copies[WORDS];
    int count = 0;
    struct hf_error *error;

    while (count < WORDS && words[count] != NULL) {
        copies[count] = hf_strdup(words[count]);
        count++;
    }
    error = vip_options_parse("web", copies, count, options);
    while (count > 0)
        free(copies[--count]);
    return error;
}

static struct vip_options parsed(const char *const *words)
{
    struct vip_options options;
    struct hf_error *error = parse(words, &options);

    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
    return options;
}

#define PARSED(...) parsed((const char *const[]){__VA_ARGS__, NULL})

static void is_address(const struct gate_address *address, const char *expected)
{
    char text[46];

    guard_address_text(address, text);
    assert_string_equal(text, expected);
}

static void one_address_is_enough(void **state)
{
    struct vip_options options = PARSED("ip=192.0.2.7/24");
    const struct vip_config *vip = &options.vip;

    assert_string_equal(vip->id, "web");
    assert_string_equal(vip->lock, "vip/web");
    assert_string_equal(vip->interface, "");
    assert_int_equal(vip->version, 3);
    assert_int_equal(vip->vrid, 0);
    assert_int_equal(vip->interval_us, 100000);
    assert_int_equal(vip->min_ttl, 255);
    assert_int_equal(vip->announce_count, 5);
    assert_int_equal(vip->flags, VIP_PREEMPT | VIP_CLIENTS | VIP_PSEUDO_HEADER);
    assert_int_equal(vip->address_count, 1);
    assert_int_equal(vip->addresses[0].prefix, 24);
    assert_true(options.prefix_given[0]);
}

static void netmasks(void **state)
{
    struct vip_options options =
        PARSED("ip=192.0.2.7, 192.0.2.8/32 2001:db8::7/64", "cidr_netmask=255.255.255.0");

    assert_int_equal(options.vip.address_count, 3);
    assert_int_equal(options.vip.addresses[0].prefix, 24);
    assert_int_equal(options.vip.addresses[1].prefix, 32);
    assert_int_equal(options.vip.addresses[2].prefix, 64);
    options = PARSED("ip=192.0.2.7 2001:db8::7");
    assert_int_equal(options.vip.addresses[0].prefix, 32);
    assert_int_equal(options.vip.addresses[1].prefix, 128);
    assert_false(options.prefix_given[0] || options.prefix_given[1]);
}

static void every_parameter_arrives(void **state)
{
    struct vip_options options = PARSED("ip=192.0.2.7", "nic=eth1", "vrid=51", "version=2", "advert_int=2",
                                        "auth_pass=secret", "lock=none", "preempt=no");
    struct vip_config *vip = &options.vip;

    assert_string_equal(vip->interface, "eth1");
    assert_int_equal(vip->vrid, 51);
    assert_int_equal(vip->version, 2);
    assert_int_equal(vip->interval_us, 2000000);
    assert_string_equal(vip->password, "secret");
    assert_string_equal(vip->lock, "");
    assert_int_equal(vip->flags & VIP_PREEMPT, 0);
    options = PARSED("ip=192.0.2.7", "sync_group=gate", "preempt_delay=1.5", "priority=0", "use_vmac=true",
                     "local_clients=1", "checksum=plain", "min_ttl=254");
    assert_string_equal(vip->lock, "vip/gate");
    assert_string_equal(vip->group, "gate");
    assert_int_equal(vip->preempt_delay_ms, 1500);
    assert_int_equal(vip->priority, 0);
    assert_int_equal(vip->flags, VIP_PREEMPT | VIP_VMAC | VIP_CLIENTS);
    assert_int_equal(vip->min_ttl, 254);
    options = PARSED("ip=192.0.2.7", "garp_master_repeat=3", "garp_interval=0.05", "garp_master_delay=2",
                     "garp_master_refresh=0", "garp_master_refresh_repeat=2", "advert_int=50ms");
    assert_int_equal(vip->announce_count, 3);
    assert_int_equal(vip->announce_spacing_ms, 50);
    assert_int_equal(vip->announce_again_ms, 2000);
    assert_int_equal(vip->refresh_ms, 0);
    assert_int_equal(vip->refresh_count, 2);
    assert_int_equal(vip->interval_us, 50000);
    options = PARSED("ip=192.0.2.7", "unicast_peer=192.0.2.2 192.0.2.3", "unicast_src_ip=192.0.2.1",
                     "track_interface=eth1 eth2:-20", "track_script=/bin/true a b; weight=30 /bin/false",
                     "track_attribute=disk-ok uplink:-40");
    assert_int_equal(vip->peer_count, 2);
    is_address(&vip->peers[1], "192.0.2.3");
    assert_true(vip->has_source4);
    is_address(&vip->source4, "192.0.2.1");
    assert_int_equal(vip->track_count, 6);
    assert_string_equal(vip->tracks[0].name, "eth1");
    assert_int_equal(vip->tracks[1].weight, -20);
    assert_string_equal(vip->tracks[2].name, "script-1");
    assert_int_equal(vip->tracks[2].weight, 0);
    assert_string_equal(vip->tracks[3].name, "script-2");
    assert_int_equal(vip->tracks[3].weight, 30);
    assert_string_equal(vip->tracks[4].name, "attribute-disk-ok");
    assert_int_equal(vip->tracks[4].kind, VIP_TRACK_SCRIPT);
    assert_int_equal(vip->tracks[4].weight, 0);
    assert_string_equal(vip->tracks[5].name, "attribute-uplink");
    assert_int_equal(vip->tracks[5].weight, -40);
}

static void routes_and_rules(void **state)
{
    struct vip_options options = PARSED(
        "ip=192.0.2.7", "virtual_routes=default via 192.0.2.254 table 7; 198.51.100.0/24 dev eth1 metric 5",
        "virtual_rules=from 192.0.2.7/32 to 10.0.0.0/8 table 7 priority 70");
    const struct vip_config *vip = &options.vip;

    assert_int_equal(vip->route_count, 2);
    is_address(&vip->routes[0].destination.address, "0.0.0.0");
    assert_int_equal(vip->routes[0].destination.prefix, 0);
    is_address(&vip->routes[0].gateway, "192.0.2.254");
    assert_int_equal(vip->routes[0].table, 7);
    assert_string_equal(vip->routes[1].interface, "eth1");
    assert_int_equal(vip->routes[1].metric, 5);
    assert_int_equal(vip->rule_count, 1);
    assert_int_equal(vip->rules[0].to.prefix, 8);
    assert_int_equal(vip->rules[0].priority, 70);
}

static void assert_frame_ends(const struct vip_config *vip, const char *tail, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct guard_frame frame = {.type = GUARD_VIP_START, .vip = *vip}, decoded;

    assert_null(guard_encode(&frame, &bytes));
    assert_memory_equal(bytes.data + bytes.length - length, tail, length);
    assert_null(guard_decode(bytes.data, bytes.length, &decoded));
    assert_true(vip_config_same(vip, &decoded.vip));
}

/* The bytes are those of doc/internals/protocol.md. */
static void only_new_options_extend_the_frame(void **state)
{
    static const char old[] = "\0\0\0\7"
                              "\0\0\0\106",
                      new[] = "\1\1\1\0"
                              "\0\0\5\170"
                              "\0\0\0\0"
                              "\2\0\3\1\0"
                              "\0\0\0\0"
                              "\0\0\0\20"
                              "\0\0\0\360"
                              "\0\0\0\1a"
                              "\0\0\0\0"
                              "\3\0\0\0\4eth0";
    struct vip_options options = PARSED("ip=192.0.2.7", "nic=lo", "virtual_routes=default dev ppp0",
                                        "virtual_rules=from all table 7 priority 70");

    assert_frame_ends(&options.vip, old, sizeof(old) - 1);
    options = PARSED("ip=192.0.2.7", "nic=lo", "advert_nic=eth0",
                     "virtual_routes=10.0.0.0/8 table main\r\n blackhole default6 mtu 1400",
                     "virtual_rules=not inet6 fwmark 0x10/240 iif a prohibit");
    assert_frame_ends(&options.vip, new, sizeof(new) - 1);
    is_address(&options.vip.routes[1].destination.address, "::");
    assert_false(vip_rule_is_ipv4(&options.vip.rules[0]));
}

static void what_is_refused_says_what_was_expected(void **state)
{
    static const struct {
        const char *words[3];
        const char *expected;
    } wrong[] = {
        {{"vrid=5"}, "ip: expected at least one address"},
        {{"vrid=5", "notify=true"}, "both nic and vrid"},
        {{"ip=192.0.2.300"}, "ip: expected addresses"},
        {{"ip=192.0.2.7/33"}, "0 to 32 bits"},
        {{"ip=2001:db8::7/129"}, "0 to 128 bits"},
        {{"ip=192.0.2.7 192.0.2.7"}, "twice"},
        {{"ip=192.0.2.7", "cidr_netmask=255.0.255.0"}, "cidr_netmask: expected"},
        {{"ip=192.0.2.7", "nic=a/b"}, "nic: expected"},
        {{"ip=192.0.2.7", "vrid=0"}, "vrid: expected a number from 1 to 255"},
        {{"ip=192.0.2.7", "vrid=x"}, "found 'x'"},
        {{"ip=192.0.2.7", "version=4"}, "version: expected"},
        {{"ip=192.0.2.7", "advert_int=0.005"}, "steps of 0.01"},
        {{"ip=192.0.2.7", "version=2", "advert_int=0.5"}, "whole seconds"},
        {{"ip=2001:db8::7", "version=2"}, "does not support IPv6"},
        {{"ip=192.0.2.7", "auth_pass=123456789"}, "at most 8"},
        {{"ip=192.0.2.7", "auth_pass=secret"}, "requires VRRP version 2"},
        {{"ip=192.0.2.7", "lock=maybe"}, "auto or none"},
        {{"ip=192.0.2.7", "preempt=maybe"}, "true or false"},
        {{"ip=192.0.2.7", "checksum=good"}, "pseudo"},
        {{"ip=192.0.2.7", "garp_master_delay=soon"}, "a time such as"},
        {{"ip=192.0.2.7", "unicast_peer=2001:db8::2"}, "family must match"},
        {{"ip=192.0.2.7", "track_interface=eth1:999"}, "-253 to 253"},
        {{"ip=192.0.2.7", "track_script=weight=2"}, "a command"},
        {{"ip=192.0.2.7", "virtual_routes=default"}, "default via"},
        {{"ip=192.0.2.7", "virtual_routes=10.0.0.0/8 over there"}, "via, dev"},
        {{"ip=192.0.2.7", "virtual_routes=10.0.0.0/8 onlink"}, "needs a gateway"},
        {{"ip=192.0.2.7", "virtual_routes=blackhole 10.0.0.0/8 via 192.0.2.1"}, "cannot have a gateway"},
        {{"ip=192.0.2.7", "virtual_routes=blackhole"}, "addresses such as"},
        {{"ip=192.0.2.7", "virtual_rules=fwmark 1/x table 7"}, "a number"},
        {{"ip=192.0.2.7", "virtual_rules=inet6 from 10.0.0.1 table 7"}, "after inet6"},
        {{"ip=192.0.2.7", "virtual_rules=table 7"}, "'from' or 'to'"},
        {{"ip=192.0.2.7", "virtual_rules=from 10.0.0.1"}, "routing table"},
        {{"ip=192.0.2.7", "ipp=3"}, "unknown VIP parameter"},
        {{"ip=192.0.2.7", "what"}, "NAME=VALUE"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(wrong); i++) {
        struct vip_options options;
        struct hf_error *error = parse(wrong[i].words, &options);

        if (error == NULL)
            fail_msg("'%s' is accepted", wrong[i].words[1]);
        if (strstr(hf_error_text(error), wrong[i].expected) == NULL)
            fail_msg("'%s' does not say '%s'", hf_error_text(error), wrong[i].expected);
        hf_error_free(error);
    }
}

/* --- each row of the table --- */

/* The least VIP with one value more, as the guard gets it: through the control socket's encoding. */
static struct hf_error *order_with(const struct vip_parameter *parameter, const char *value,
                                   struct hf_buf *bytes)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf("%s=%s", parameter->name, value);
    const char *words[] = {"ip=192.0.2.7", "nic=eth0", word, parameter->needs, NULL};
    struct vip_options options;
    struct hf_error *error = parse(words, &options);

    if (error == NULL)
        vip_config_put(bytes, &options.vip);
    return error;
}

static bool changes_the_order(const struct vip_parameter *parameter, const char *value)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf without = {0}, with = {0};
    struct hf_error *error = order_with(parameter, value, &with);

    if (error != NULL)
        fail_msg("%s", hf_error_text(error));
    assert_null(order_with(parameter, "", &without));
    return with.length != without.length || memcmp(with.data, without.data, with.length) != 0;
}

static void without_layer_2_the_addresses_are_host_addresses_on_lo(void **state)
{
    struct vip_options options = PARSED("ip=192.0.2.7/24 2001:db8::7/64", "announce=none");

    assert_string_equal(options.vip.interface, "lo");
    assert_int_equal(options.vip.addresses[0].prefix, 32);
    assert_int_equal(options.vip.addresses[1].prefix, 128);
    options = PARSED("ip=192.0.2.7/24", "announce=none", "nic=eth1");
    assert_string_equal(options.vip.interface, "eth1");
    assert_int_equal(options.vip.addresses[0].prefix, 24);
}

static void without_layer_2_there_is_no_vrrp(void **state)
{
    static const char *const words[] = {"lock=none", "vrid=7", "unicast_peer=192.0.2.1", "advert_nic=eth0"};
    struct vip_options options;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++) {
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error =
            parse((const char *const[]){"ip=192.0.2.7", "announce=none", words[i], NULL}, &options);

        assert_non_null(error);
        assert_non_null(strstr(hf_error_text(error), "announce=arp"));
    }
}

static void announce_and_probe_port_keep_their_encoding(void **state)
{
    static const uint8_t fixture[] = {4, 3, 0, 0, 0x07, 0xd0, 5, 0xf2, 0x30};
    struct vip_options options = PARSED("ip=192.0.2.7", "announce=anycast", "probe_port=62000");
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    vip_config_put(&bytes, &options.vip);
    assert_memory_equal(bytes.data + bytes.length - sizeof(fixture), fixture, sizeof(fixture));
    assert_string_equal(options.vip.lock, "");
}

static void each_example_reaches_the_guard(void **state)
{
    for (size_t i = 0; i < vip_parameter_count; i++)
        if (!changes_the_order(&vip_parameters[i], vip_parameters[i].example) &&
            vip_parameters[i].syntax != VIP_SYNTAX_HOOK && vip_parameters[i].syntax != VIP_SYNTAX_AGENT_FLAG)
            fail_msg("%s=%s changes nothing", vip_parameters[i].name, vip_parameters[i].example);
}

static void each_default_is_what_holds_without_it(void **state)
{
    for (size_t i = 0; i < vip_parameter_count; i++) {
        const struct vip_parameter *parameter = &vip_parameters[i];

        if (parameter->by_default != NULL && changes_the_order(parameter, parameter->by_default))
            fail_msg("%s=%s is not the default", parameter->name, parameter->by_default);
    }
    assert_int_equal(PARSED("ip=192.0.2.7", "version=2").vip.interval_us, 1000000);
}

static void each_wrong_value_is_refused_by_name(void **state)
{
    for (size_t i = 0; i < vip_parameter_count; i++) {
        const struct vip_parameter *parameter = &vip_parameters[i];
        HF_CLEANUP(hf_freep) char *begin = hf_asprintf("%s: expected ", parameter->name);
        HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
        HF_CLEANUP(hf_error_freep) struct hf_error *error = order_with(parameter, parameter->wrong, &bytes);

        if (error == NULL || strncmp(hf_error_text(error), begin, strlen(begin)) != 0)
            fail_msg("%s=%s is not refused with '%s...'", parameter->name, parameter->wrong, begin);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_address_is_enough),
        cmocka_unit_test(netmasks),
        cmocka_unit_test(announce_and_probe_port_keep_their_encoding),
        cmocka_unit_test(without_layer_2_the_addresses_are_host_addresses_on_lo),
        cmocka_unit_test(without_layer_2_there_is_no_vrrp),
        cmocka_unit_test(every_parameter_arrives),
        cmocka_unit_test(routes_and_rules),
        cmocka_unit_test(only_new_options_extend_the_frame),
        cmocka_unit_test(what_is_refused_says_what_was_expected),
        cmocka_unit_test(each_example_reaches_the_guard),
        cmocka_unit_test(each_default_is_what_holds_without_it),
        cmocka_unit_test(each_wrong_value_is_refused_by_name),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
