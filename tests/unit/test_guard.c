/* test_guard.c - the guard's updates, and their sequence, in response to orders, locks, packets and interface
 * changes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/guard/bgp.h"
#include "tests/guard/rig.h"

static struct rig *rig;

/* The guard's latest reports. */
#define VIP (rig->told[GUARD_VIP_STATE].vip_state)
#define POOR (rig->told[GUARD_FITNESS].fitness.poor)
#define LOCK (rig->told[GUARD_LOCK].lock)
#define ANSWER (rig->told[GUARD_ANSWER].answer)
#define WATCHDOG (rig->told[GUARD_WATCHDOG].watchdog)

#define ADVERT "advert 100 to 224.0.0.18; "
#define RESIGN "advert 0 to 224.0.0.18; "
#define SERVE "open web/1; " ADVERT "announce web/1 5; "
#define CLAIMED "10.0.0.100 is in use by another machine, with the MAC address 02:00:00:00:00:fa"

/* --- helpers --- */

static int begin(void **state)
{
    rig = rig_new();
    rig_start(rig);
    return 0;
}

static int end(void **state)
{
    rig_free(rig);
    return 0;
}

static void forget(void)
{
    hf_buf_reset(&rig->done);
}

/* Asserts what the guard has done since the last call. */
#define did(expected) (assert_string_equal(hf_buf_text(&rig->done), expected), forget())
#define says(text, part) assert_string_equal(strstr(text, part) != NULL ? (part) : (text), part)

static struct gate_address address(const char *text)
{
    struct gate_address result;

    assert_null(guard_address_parse(text, &result));
    return result;
}

static struct vip_config vip(const char *id, const char *lock)
{
    struct vip_config config = {.interface = "eth0",
                                .version = 3,
                                .vrid = 51,
                                .priority = 100,
                                .flags = VIP_PREEMPT,
                                .min_ttl = 255,
                                .interval_us = 100000,
                                .announce_count = 5,
                                .announce_again_ms = 5000,
                                .refresh_ms = 60000,
                                .refresh_count = 1,
                                .address_count = 1,
                                .addresses = {{address("10.0.0.100"), 24}}};

    guard_copy(config.id, sizeof(config.id), id);
    guard_copy(config.lock, sizeof(config.lock), lock);
    return config;
}

static struct vip_config second_vip(const char *id, const char *lock)
{
    struct vip_config config = vip(id, lock);

    config.vrid = 52;
    config.addresses[0].address = address("10.0.0.66");
    return config;
}

static void order(struct guard_frame frame)
{
    rig_step(rig, (struct guard_event){.type = GUARD_ON_ORDER, .client = 1, .frame = &frame});
}

static void start(struct vip_config config)
{
    assert_null(vip_config_fault(&config));
    order((struct guard_frame){.type = GUARD_VIP_START, .vip = config});
}

static void tell(enum guard_frame_type type, const char *id, const char *successor)
{
    struct guard_frame frame = {.type = type, .vip_order.wait_ms = 5000};

    guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), id);
    guard_copy(frame.vip_order.node, sizeof(frame.vip_order.node), successor);
    order(frame);
}

static void promote(const char *id)
{
    tell(GUARD_VIP_PROMOTE, id, "");
}

static void prioritise(struct vip_priority priority)
{
    order((struct guard_frame){.type = GUARD_VIP_PRIORITY, .vip_priority = priority});
}

static void quorum(bool quorate)
{
    order((struct guard_frame){.type = GUARD_QUORUM, .quorum = {quorate, 500}});
}

static void heartbeat(struct guard_alive alive)
{
    order((struct guard_frame){.type = GUARD_ALIVE, .alive = alive});
}

static void happen(enum guard_input type)
{
    rig_step(rig, (struct guard_event){.type = type});
}

static void network_changed(void)
{
    happen(GUARD_ON_NETWORK);
    rig_elapse(rig, 50 * MS);
}

static void hear_on(const char *interface, uint8_t vrid, uint8_t priority, struct gate_address what,
                    uint8_t version)
{
    const struct vrrp_advert advert = {.version = version,
                                       .family = VRRP_IPV4,
                                       .vrid = vrid,
                                       .priority = priority,
                                       .interval_us = version == 3 ? 100000 : 1000000,
                                       .count = 1,
                                       .addresses = {guard_address_to_vrrp(&what)}};
    uint8_t bytes[VRRP_PACKET_MAX];
    struct vrrp_received packet = {.source = {VRRP_IPV4, {10, 0, 0, 2}},
                                   .destination = vrrp_group_address(VRRP_IPV4),
                                   .ttl = 255,
                                   .bytes = bytes};

    packet.length = vrrp_encode(&advert, &packet.source, &packet.destination, bytes);
    rig_step(rig, (struct guard_event){.type = GUARD_ON_PACKET, .interface = interface, .packet = &packet});
}

static void hear(uint8_t priority)
{
    hear_on("eth0", 51, priority, address("10.0.0.100"), 3);
}

static void claim(struct gate_address claimed)
{
    static const uint8_t mac[6] = {2, 0, 0, 0, 0, 0xfa};

    rig_step(rig, (struct guard_event){
                      .type = GUARD_ON_CLAIM, .interface = "eth0", .claimed = &claimed, .mac = mac});
}

static void await(enum vrrp_state state)
{
    for (int ms = 0; ms < 5000 && VIP.state != state; ms++)
        rig_elapse(rig, MS);
    assert_int_equal(VIP.state, state);
}

static void make_master(const char *lock)
{
    start(vip("web", lock));
    promote("web");
    await(VRRP_MASTER);
    forget();
}

static void make_backup_of_node2(void)
{
    rig_rival(rig, "vip/web", true);
    start(vip("web", "vip/web"));
    hear(200);
    forget();
}

static void do_without_lock_servers(void)
{
    rig->settings.lease.servers = 0;
    rig_start(rig);
}

/* --- with a lock --- */

static void the_first_master_is_the_one_that_is_promoted(void **state)
{
    start(vip("web", "vip/web"));
    did("protect web/1 10.0.0.100 by vip/web; done; ");
    assert_int_equal(VIP.state, VRRP_BACKUP);
    assert_true(VIP.stands_back);
    assert_int_equal(VIP.priority, 0);
    rig_elapse(rig, 10 * SECOND);
    did(""); /* silence alone does not make it master */
    promote("web");
    did("acquire vip/web; " SERVE "done; ");
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(VIP.token, 7);
    rig_elapse(rig, 100 * MS);
    did(ADVERT);
    promote("web");
    did("announce web/1 5; done; "); /* already master, so it only announces again */
}

static void a_promotion_that_cannot_be_says_why(void **state)
{
    rig_rival(rig, "vip/web", true);
    rig->cut = true;
    start(vip("web", "vip/web"));
    promote("web");
    rig_elapse(rig, 6 * SECOND);
    assert_false(ANSWER.done);
    assert_string_equal(ANSWER.text, "VIP web is not MASTER yet: it has not acquired the lock vip/web");
    rig->cut = false;
    promote("web");
    rig_elapse(rig, 6 * SECOND);
    says(ANSWER.text, "which is held by node2");
    promote("other");
    says(ANSWER.text, "no VIP other");
}

static void a_faulty_node_gives_up_a_lost_promotion(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_SCRIPT, "check", 0};
    rig_rival(rig, "vip/web", true);
    start(config);
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "check"}});
    promote("web");
    hear(200);
    assert_string_equal(ANSWER.text, "");
    rig_elapse(rig, SECOND);
    hear(200);
    says(ANSWER.text, "which is tracked, is down");
}

static void an_owner_reports_its_fault_before_its_release(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_SCRIPT, "check", 0};
    start(config);
    promote("web");
    assert_int_equal(VIP.state, VRRP_MASTER);
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "check"}});
    assert_int_equal(VIP.state, VRRP_BACKUP);
    assert_true(rig->poor_before_state);
}

static void an_owner_that_stays_names_its_fault_first(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_SCRIPT, "check", 0};
    start(config);
    promote("web");
    rig_step(rig, (struct guard_event){.type = GUARD_ON_OWNER, .present = true});
    prioritise((struct vip_priority){.id = "web", .priority = 250, .flags = VIP_UNRIVALLED});
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "check"}});
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_false(rig->poor_before_state);
    assert_true(POOR);
}

static void an_unrivalled_owner_stays_when_its_vip_is_edited(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_SCRIPT, "check", 0};
    start(config);
    promote("web");
    rig_step(rig, (struct guard_event){.type = GUARD_ON_OWNER, .present = true});
    prioritise((struct vip_priority){.id = "web", .priority = 250, .flags = VIP_UNRIVALLED});
    rig_elapse(rig, 2 * SECOND);
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "check"}});
    config.preempt_delay_ms = 30000;
    start(config);
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "check"}});
    rig_elapse(rig, SECOND);
    assert_null(strstr(hf_buf_text(&rig->done), "release"));
    assert_int_equal(VIP.state, VRRP_MASTER);
}

static void who_hears_a_master_is_there_to_fall_back_on(void **state)
{
    make_backup_of_node2();
    assert_int_equal(LOCK.state, LEASE_WAITING);
    assert_false(VIP.stands_back);
    assert_int_equal(rig->saved.vips[0].flags & VIP_STANDS_BACK, 0);
    rig_rival(rig, "vip/web", false);
    did("acquire vip/web; " SERVE);
}

static void a_planned_move_shuts_releases_and_resigns(void **state)
{
    make_master("vip/web");
    rig_rival(rig, "vip/web", true);
    tell(GUARD_VIP_DEMOTE, "web", "node2");
    did("shut web/1; release vip/web to 'node2'; " RESIGN "done; ");
    assert_int_equal(VIP.state, VRRP_BACKUP);
    assert_true(VIP.stands_back);
    rig_elapse(rig, 10 * SECOND);
    assert_int_equal(LOCK.state, LEASE_IDLE); /* it does not bid on its own */
    hear(100);
    assert_int_equal(LOCK.state, LEASE_WAITING);
}

static void a_lock_is_kept_while_its_gate_does_not_shut(void **state)
{
    make_master("vip/web");
    rig_rival(rig, "vip/web", true);
    rig->failing = 1 << GUARD_DO_SHUT;
    tell(GUARD_VIP_DEMOTE, "web", "node2");
    rig_elapse(rig, 450 * MS);
    did(ADVERT ADVERT ADVERT ADVERT);
    assert_int_equal(LOCK.state, LEASE_CLOSING);
    rig->failing = 0;
    rig_elapse(rig, 5 * MS);
    did("shut web/1; release vip/web to 'node2'; " RESIGN "done; ");
}

static void lose_the_lock(void)
{
    rig->cut = true;
    await(VRRP_BACKUP);
}

/* Another node may already own a lost lock, so the guard sends no resignation and queues for it again. */
static void a_lost_lock_is_no_resignation(void **state)
{
    make_master("vip/web");
    lose_the_lock();
    did(ADVERT ADVERT "shut web/1; ");
    assert_int_equal(LOCK.state, LEASE_WAITING);
    hear(200);
    assert_false(VIP.promoted);
}

/* The guard has hung, and reads a queued advert before its timer fires. */
static void a_master_whose_lease_has_ended_answers_no_advert(void **state)
{
    make_master("vip/web");
    rig->cut = true;
    rig->now += 2 * SECOND;
    hear(50);
    did("");
    await(VRRP_BACKUP);
}

static void a_resignation_ends_a_hold_down(void **state)
{
    make_master("vip/web");
    lose_the_lock();
    forget();
    hear(0);
    did("acquire vip/web; ");
}

static void a_hint_ends_a_hold_down(void **state)
{
    make_master("vip/web");
    lose_the_lock();
    forget();
    order((struct guard_frame){.type = GUARD_HINT, .hint = {"node2", true}});
    did("acquire vip/web; ");
}

static void stopping_gives_the_lock_up_first(void **state)
{
    make_master("vip/web");
    tell(GUARD_VIP_STOP, "web", "node2");
    did("shut web/1; release vip/web to 'node2'; " RESIGN "unprotect web/1; done; ");
    assert_true(VIP.gone);
    assert_int_equal(LOCK.state, LEASE_IDLE);
    assert_int_equal(rig->saved.vip_count, 0);
    tell(GUARD_VIP_STOP, "web", "");
    did("done; "); /* stopping twice is harmless */
}

static void the_owner_says_priorities(void **state)
{
    make_backup_of_node2();
    prioritise((struct vip_priority){"web", 0, 0, 0}); /* a node in standby */
    assert_int_equal(LOCK.state, LEASE_IDLE);
    assert_int_equal(rig->saved.vips[0].priority, 0);
    rig_start(rig);
    forget();
    start(vip("web", "vip/web")); /* the configuration counts as unchanged */
    did("done; ");
    assert_int_equal(VIP.priority, 0);
    prioritise((struct vip_priority){"web", 150, 3, 0});
    prioritise((struct vip_priority){"none", 160, 4, 0}); /* of a VIP that is not there */
    assert_int_equal(LOCK.state, LEASE_WAITING);
    assert_int_equal(LOCK.want.rank, 3);
    assert_int_equal(VIP.priority, 150);
    did("");
}

static void a_failed_interface_is_handled_right_after_a_check(void **state)
{
    make_master("vip/web");
    network_changed();
    happen(GUARD_ON_NETWORK);
    forget();
    rig->eth[0].carrier = false;
    rig_step(rig, (struct guard_event){.type = GUARD_ON_NETWORK, .present = true});
    did("shut web/1; release vip/web to ''; " RESIGN);
}

/* The new owner loses its carrier, so neither its silence nor its resignation says when to bid. */
static void a_new_owner_ends_the_hold_down(void **state)
{
    make_master("vip/web");
    lose_the_lock();
    hear(200);
    rig_rival(rig, "vip/web", true);
    rig->cut = false;
    for (int i = 0; i < 100 && LOCK.holder[0] == '\0'; i++) {
        hear(200);
        rig_elapse(rig, 10 * MS);
    }
    hear(200);
    rig_rival(rig, "vip/web", false);
    rig_elapse(rig, 10 * MS);
    assert_int_equal(VIP.state, VRRP_MASTER);
}

static void adverts_wait_only_while_every_lock_has_a_holder(void **state)
{
    make_master("vip/web");
    assert_false(guard_adverts_can_wait(rig->guard));
    rig_elapse(rig, 3 * SECOND);
    assert_true(guard_adverts_can_wait(rig->guard));
    start(second_vip("plain", ""));
    assert_false(guard_adverts_can_wait(rig->guard));
    rig_elapse(rig, 3 * SECOND);
    assert_false(guard_adverts_can_wait(rig->guard));
    tell(GUARD_VIP_STOP, "plain", "");
    rig_elapse(rig, 3 * SECOND);
    assert_true(guard_adverts_can_wait(rig->guard));
    lose_the_lock();
    rig_elapse(rig, 3 * SECOND);
    assert_false(guard_adverts_can_wait(rig->guard));
}

static void without_a_carrier_the_lock_is_offered(void **state)
{
    const struct guard_interface eth0 = rig->eth[0];

    make_master("vip/web");
    rig->eth[0].carrier = false;
    network_changed();
    did("shut web/1; release vip/web to ''; " RESIGN);
    assert_int_equal(LOCK.want.rank, 32);
    assert_string_equal(VIP.fault, "eth0 has no carrier");
    assert_true(POOR);
    await(VRRP_MASTER); /* nobody wanted it */
    did("acquire vip/web; " SERVE);
    rig->eth[0] = (struct guard_interface){0};
    network_changed();
    did("shut web/1; release vip/web to ''; " RESIGN);
    assert_int_equal(VIP.state, VRRP_FAULT);
    assert_int_equal(LOCK.state, LEASE_IDLE);
    rig->eth[0] = eth0;
    network_changed();
    assert_int_equal(VIP.state, VRRP_BACKUP);
    assert_int_equal(LOCK.state, LEASE_WAITING);
    assert_int_equal(LOCK.want.rank, 0);
}

static void what_is_tracked_has_weight(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_INTERFACE, "eth1", -30};
    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_SCRIPT, "check", -5};
    start(config);
    promote("web");
    rig->eth[1].carrier = false;
    network_changed();
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "check"}});
    assert_int_equal(VIP.priority, 65);
    config.tracks[1].weight = -6;
    start(config); /* the script is still down */
    assert_int_equal(VIP.track_weight, -36);
    order((struct guard_frame){.type = GUARD_VIP_TRACK, .vip_order = {.id = "web", .track = "other"}});
    says(ANSWER.text, "does not track script other");
}

static void a_restarted_guard_goes_on(void **state)
{
    make_master("vip/web");
    rig_start(rig);
    did("protect web/1 10.0.0.100 by vip/web; acquire vip/web; " ADVERT "announce web/1 5; ");
    assert_true(VIP.promoted);
    assert_int_equal(VIP.token, 8);
    rig->settings.lease.lease_ms = 100; /* with a shorter lease, it shuts earlier */
    rig->cut = true;
    rig_start(rig);
    assert_int_equal(rig->gates[0].until, rig->now + 90 * MS);
}

/* The same list on all nodes: adverts go to the others in it. */
static void peers_may_name_this_node(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.peers[config.peer_count++] = address("10.0.0.1");
    config.peers[config.peer_count++] = address("10.0.0.2");
    config.peers[config.peer_count++] = address("10.0.0.3");
    config.has_source4 = true; /* and another node's address is not taken for ours */
    config.source4 = address("10.0.0.2");
    start(config);
    forget();
    promote("web");
    did("acquire vip/web; open web/1; advert 100 to 10.0.0.2; advert 100 to 10.0.0.3; announce web/1 5; "
        "done; ");
}

static void vips_of_a_group_move_together(void **state)
{
    struct vip_config second = second_vip("b", "vip/gate");

    second.routes[second.route_count++].destination = second.addresses[0];
    start(vip("a", "vip/gate"));
    start(second);
    did("protect a/1 10.0.0.100 by vip/gate; done; protect b/1 10.0.0.66 by vip/gate; done; ");
    promote("a");
    did("acquire vip/gate; open b/1; open a/1; add route; " ADVERT "announce b/1 5; " ADVERT
        "announce a/1 5; done; ");
    tell(GUARD_VIP_STOP, "a", "");
    did("shut a/1; " RESIGN "unprotect a/1; done; "); /* the rest stays */
    tell(GUARD_VIP_DEMOTE, "b", "");
    did("shut b/1; release vip/gate to ''; remove route; " RESIGN "done; ");
}

static void an_advert_of_one_member_speaks_for_the_group(void **state)
{
    struct vip_config second = second_vip("b", "vip/gate");

    guard_copy(second.interface, sizeof(second.interface), "eth1");
    rig_rival(rig, "vip/gate", true);
    start(vip("a", "vip/gate"));
    start(second);
    hear(200);
    rig_rival(rig, "vip/gate", false);
    await(VRRP_MASTER);
    says(hf_buf_text(&rig->done), "open b/1; open a/1; ");
}

static void faults_are_counted(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_INTERFACE, "eth0", 0};
    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_INTERFACE, "eth1", 0};
    config.tracks[config.track_count++] = (struct vip_track){VIP_TRACK_INTERFACE, "eth2", -10};
    start(config);
    for (unsigned down = 1; down <= 2; down++) {
        rig->eth[down - 1].carrier = false;
        network_changed();
        assert_int_equal(rig->told[GUARD_FAULTS].faults.count, down);
    }
    rig->eth[0].carrier = rig->eth[1].carrier = true;
    network_changed();
    assert_int_equal(rig->told[GUARD_FAULTS].faults.count, 0);
    assert_string_equal(rig->told[GUARD_LOWERED].lowered.track, "eth2");
}

static void a_silent_server_is_not_blamed_for_an_earlier_trouble(void **state)
{
    rig_step(rig, (struct guard_event){.type = GUARD_ON_LINK_DOWN, .text = "the key is wrong"});
    happen(GUARD_ON_LINK_UP);
    assert_true(rig->told[GUARD_SERVER].server.up);
    rig->cut = true;
    rig_elapse(rig, SECOND);
    says(rig->told[GUARD_SERVER].server.reason, "does not answer");
}

static void a_failover_is_timed_from_the_last_advert(void **state)
{
    make_backup_of_node2();
    rig_elapse(rig, 262 * MS - 1);
    rig_rival(rig, "vip/web", false);
    assert_int_equal(rig->told[GUARD_FAILOVER].failover.ms, 262);
    lose_the_lock();
    rig->cut = false;
    await(VRRP_MASTER); /* with no other master in between */
    assert_int_equal(rig->told[GUARD_FAILOVER].failover.ms, 0);
}

/* --- without a lock --- */

/* The gate stays open only until another node could take over, which is after three missed adverts. */
static void without_a_lock_each_advert_opens_the_gate(void **state)
{
    start(vip("web", ""));
    promote("web");
    did("protect web/1 10.0.0.100 by none/web; done; ");
    rig_elapse(rig, 361 * MS);
    did(SERVE "done; ");
    rig_elapse(rig, 100 * MS);
    did(ADVERT);
    assert_in_range(rig->gates[0].until - rig->now, 200 * MS, 270 * MS);
    rig_start(rig); /* a new guard adopts the open gate */
    did("protect web/1 10.0.0.100 by none/web; " ADVERT "announce web/1 5; ");
    rig->now += 2 * SECOND; /* after a longer pause, it listens before advertising */
    hear(90);
    did("shut web/1; ");
    assert_int_equal(VIP.state, VRRP_BACKUP);
    assert_string_equal(VIP.reason, "its own adverts were overdue: this machine was paused");
}

static void a_parting_advert_opens_no_gate(void **state)
{
    make_master("");
    hear(200);
    did("shut web/1; " ADVERT);
}

static void a_resignation_waits_for_a_gate_that_does_not_shut(void **state)
{
    make_master("");
    rig->failing = 1 << GUARD_DO_SHUT;
    tell(GUARD_VIP_DEMOTE, "web", "");
    rig_elapse(rig, 50 * MS);
    did("");
    rig->failing = 0;
    rig_elapse(rig, 5 * MS);
    did("shut web/1; " RESIGN "done; ");
}

static void an_orderly_end_resigns(void **state)
{
    make_master("");
    start(second_vip("b", "vip/b"));
    promote("b");
    forget();
    assert_false(guard_retired(rig->guard));
    happen(GUARD_ON_RETIRE);
    did("shut b/1; shut web/1; release vip/b to ''; " RESIGN RESIGN);
    assert_true(guard_retired(rig->guard));
    assert_int_equal(rig->saved.vip_count, 2);
}

static void without_lock_servers_quorum_is_the_right(void **state)
{
    do_without_lock_servers();
    start(vip("web", "vip/web"));
    promote("web");
    forget();
    rig_elapse(rig, 3 * SECOND);
    assert_false(VIP.has_right);
    quorum(true);
    rig_elapse(rig, 600 * MS);
    did(""); /* the previous owner may not have noticed its loss yet */
    rig_elapse(rig, 100 * MS);
    did(SERVE "done; ");
    quorum(false);
    did("shut web/1; ");
}

static void inherited_quorum_ends_with_the_inherited_gate(void **state)
{
    int64_t until;

    do_without_lock_servers();
    quorum(true);
    make_master("vip/web");
    until = rig->gates[0].until;
    rig_start(rig);
    rig_elapse(rig, until - rig->now - 1);
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(rig->gates[0].until, until);
    rig_elapse(rig, 1);
    assert_int_equal(VIP.state, VRRP_BACKUP);
}

/* Two nodes bid after a third has resigned, and the other one wins.  The agent must be told long before its
 * timeout. */
static void a_promotion_that_another_overtook_is_refused_soon(void **state)
{
    int64_t began;

    do_without_lock_servers();
    quorum(true);
    start(vip("web", "vip/web"));
    hear(110);
    forget();
    promote("web");
    for (began = rig->now; rig->done.length == 0 && rig->now < began + 4 * SECOND; hear(110))
        rig_elapse(rig, 90 * MS);
    did("refused; ");
    assert_in_range(rig->now - began, SECOND, SECOND + 200 * MS);
}

/* --- configurations --- */

/* Every release must choose the same VRIDs, so that nodes of different versions find each other. */
static void a_taken_vrid_is_left(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.vrid = 0;
    start(config);
    assert_int_equal(VIP.vrid, 137);
    assert_true(VIP.vrid_chosen);
    hear_on("eth0", VIP.vrid, 100, address("10.0.0.55"), 2); /* a foreign router of any version */
    assert_int_equal(VIP.vrid, 238);
    assert_true(VIP.stands_back);                        /* it was no master of ours */
    hear_on("eth0", 200, 100, address("10.0.0.100"), 3); /* one of ours has moved further */
    assert_int_equal(VIP.vrid, 200);
}

static void a_configured_vrid_stays(void **state)
{
    start(vip("web", "vip/web"));
    hear_on("eth0", 51, 100, address("10.0.0.55"), 3);
    assert_int_equal(VIP.vrid, 51);
    says(VIP.fault, "10.0.0.2 uses VRID 51 on eth0 for other addresses");
}

static void what_does_not_fit_is_refused(void **state)
{
    struct vip_config config = vip("web", "vip/web"), other = vip("other", "vip/other");

    start(config);
    start(other);
    assert_false(ANSWER.done);
    says(ANSWER.text, "VRID 51 on eth0 is already used by VIP web");
    other.vrid = 52;
    start(other);
    says(ANSWER.text, "address 10.0.0.100 already belongs to VIP web/1");
    other = second_vip("other", "");
    guard_copy(other.group, sizeof(other.group), "vip/web");
    start(other);
    says(ANSWER.text, "with and without a lock");
    forget();
    start(config); /* the same again */
    config.interval_us = 200000;
    start(config); /* a changed configuration while not serving */
    did("done; done; ");
    start(vip("web", "vip/new"));
    did("unprotect web/1; protect web/1 10.0.0.100 by vip/new; done; ");
    promote("web");
    start(config);
    says(ANSWER.text, "is MASTER");
}

static void a_master_is_changed_where_it_is(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    start(second_vip("other", "vip/other"));
    make_master("vip/web");
    config.interval_us = 200000;
    start(config);
    did(ADVERT "announce web/1 5; done; ");
    config.addresses[0].address = address("10.0.0.101");
    start(config);
    did("unprotect web/1; protect web/1 10.0.0.101 by vip/web; " SERVE "done; ");
    config.addresses[0].address = address("10.0.0.66");
    start(config);
    did("refused; "); /* the old configuration stays in effect */
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(VIP.addresses[0].address.bytes[15], 101);
}

static void a_different_configuration_is_said(void **state)
{
    make_master("vip/web");
    hear_on("eth0", 51, 200, address("10.0.0.100"), 2);
    happen(GUARD_ON_CLIENT);
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(VIP.refused, 1);
    assert_string_equal(VIP.refusal, "from 10.0.0.2: VRRP version mismatch");
}

static void the_virtual_mac_has_an_interface_of_its_own(void **state)
{
    struct vip_config config = vip("web", "vip/web");

    config.flags |= VIP_VMAC;
    rig_rival(rig, "vip/web", true);
    start(config);
    did("macvlan hf2.51.4 there 33; protect web/1 10.0.0.100 by vip/web; done; ");
    hear(200);
    hear_on("hf2.51.4", 51, 150, address("10.0.0.100"), 3); /* where frames from this MAC address come in */
    assert_int_equal(VIP.master_priority, 150);
    rig->failing = 1 << GUARD_DO_MACVLAN;
    config.vrid = 52;
    start(config);
    did("refused; ");
    rig->failing = 0;
    tell(GUARD_VIP_STOP, "web", "");
    did("shut web/1; unprotect web/1; macvlan hf2.51.4 gone 33; done; ");
}

/* --- other machines --- */

static void what_another_machine_has_is_not_taken(void **state)
{
    start(vip("web", "vip/web"));
    assert_int_equal(rig->counts[GUARD_DO_PROBE], 1);
    claim(address("10.0.0.100"));
    assert_string_equal(VIP.fault, ""); /* it may be one of our nodes, whose advert is still to come */
    forget();
    promote("web");
    says(ANSWER.text, CLAIMED);
    rig_elapse(rig, SECOND);
    assert_int_equal(rig->counts[GUARD_DO_PROBE], 2);
    assert_int_equal(VIP.state, VRRP_FAULT); /* an answer may be lost */
    did("refused; ");
    rig_elapse(rig, 3 * SECOND);
    did("acquire vip/web; " SERVE); /* the earlier promotion still applies */
    assert_string_equal(VIP.fault, "");
}

static void a_new_priority_does_not_override_an_answer(void **state)
{
    start(vip("web", "vip/web"));
    claim(address("10.0.0.100"));
    prioritise((struct vip_priority){"web", 0, 0, 0});
    prioritise((struct vip_priority){"web", 250, 0, 0});
    promote("web");
    says(ANSWER.text, CLAIMED);
    assert_int_equal(VIP.state, VRRP_FAULT);
}

static void who_takes_over_does_not_ask(void **state)
{
    rig_rival(rig, "vip/web", true);
    start(vip("web", "vip/web"));
    claim(address("10.0.0.100"));
    hear(200); /* it was one of ours */
    rig_elapse(rig, SECOND);
    assert_int_equal(VIP.state, VRRP_BACKUP);
    claim(address("10.0.0.100"));
    rig_rival(rig, "vip/web", false);
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(rig->counts[GUARD_DO_PROBE], 1);
    rig_elapse(rig, SECOND);
    assert_int_equal(rig->counts[GUARD_DO_PROBE], 2);
    claim(address("10.0.0.100"));
    assert_int_equal(VIP.state, VRRP_MASTER); /* it stays master and reports the conflict */
    assert_string_equal(VIP.fault, CLAIMED);
    assert_false(POOR);
}

static void the_owner_is_lost_before_its_first_advert(void **state)
{
    rig_rival(rig, "vip/web", true);
    start(vip("web", "vip/web"));
    claim(address("10.0.0.100"));
    rig_elapse(rig, SECOND);
    rig_rival(rig, "vip/web", false);
    rig_elapse(rig, SECOND / 10);
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_string_equal(VIP.fault, "");
}

static void a_vip_joins_a_group_whose_lease_has_just_expired(void **state)
{
    start(vip("web", "vip/web"));
    start(second_vip("db", "vip/db"));
    promote("web");
    rig_elapse(rig, SECOND);
    rig->now += SECOND;
    start(second_vip("db", "vip/web"));
    assert_true(ANSWER.done);
    assert_int_equal(rig->gates[0].until + rig->gates[1].until, 0);
}

/* --- steps --- */

#define STEPS (rig->told[GUARD_STEPS].steps)
#define OPENED "open web/1; add route; announce web/1 5; "

static void make_bgp_master(void)
{
    struct vip_config config = vip("web", "vip/web");

    config.vrid = 0;
    config.announce = VIP_ANNOUNCE_BGP;
    start(config);
    promote("web");
    await(VRRP_MASTER);
    forget();
}

static void report_bgp(int32_t condition)
{
    order((struct guard_frame){.type = GUARD_VIP_TRACK,
                               .vip_order = {.id = "web", .track = BGP_TRACK, .amount = condition}});
}

static void the_metric_follows_the_token(void **state)
{
    make_bgp_master();
    assert_int_equal(rig->metric, BGP_METRIC_TERMS - 7);
    rig_start(rig);
    assert_int_equal(rig->metric, BGP_METRIC_TERMS - 8);
    rig->settings.lease.lease_ms = 100;
    rig->cut = true;
    rig_start(rig); /* This guard shortens the gate before it has a token. */
    assert_int_equal(rig->metric, BGP_METRIC_INHERITED);
}

static void a_settled_owner_prepares_for_the_metric_to_wrap(void **state)
{
    rig->settings.lease.floor = BGP_METRIC_TERMS - 2;
    rig_start(rig);
    make_bgp_master();
    rig_elapse(rig, (BGP_SETTLE_S - 1) * SECOND);
    assert_int_equal(rig->metric, 1);
    rig_elapse(rig, 2 * SECOND);
    assert_int_equal(rig->metric, BGP_METRIC_WORST);
    rig_start(rig);
    assert_int_equal(rig->metric, BGP_METRIC_TERMS);
}

static void an_owner_without_a_bgp_session_offers_the_vip(void **state)
{
    make_bgp_master();
    report_bgp(BGP_NO_SESSION4);
    rig_elapse(rig, 2 * SECOND);
    did("shut web/1; release vip/web to ''; done; acquire vip/web; open web/1; "); /* no other node took it */
    says(VIP.fault, "no BGP session is established for IPv4");
    report_bgp(BGP_CONDITIONS);
    says(ANSWER.text, "unknown BGP condition");
    report_bgp(BGP_READY);
    promote("web");
    await(VRRP_MASTER);
}

static void a_new_owner_ends_the_hold_down_of_a_vip_without_adverts(void **state)
{
    make_bgp_master();
    for (int loss = 0; loss < 5; loss++) {
        lose_the_lock();
        rig_rival(rig, "vip/web", true);
        rig_elapse(rig, SECOND);
        rig->cut = false;
        rig_elapse(rig, SECOND);
        assert_int_equal(VIP.state, VRRP_BACKUP);
        rig_rival(rig, "vip/web", false);
        rig_elapse(rig, RIG_LEASE_MS * MS / 2);
        assert_int_equal(VIP.state, VRRP_MASTER);
    }
}

static void a_wrong_export_is_only_a_warning(void **state)
{
    make_bgp_master();
    report_bgp(BGP_NOT_EXPORTED);
    rig_elapse(rig, 20 * SECOND);
    did("done; ");
    says(VIP.fault, "does not export");
    assert_false(POOR);
    report_bgp(BGP_READY);
    assert_string_equal(VIP.fault, "");
}

static struct vip_config with_steps(struct vip_config config, bool releases)
{
    config.steps = (struct vip_steps){.prepare_ms = 2000, .announce_ms = 1000, .releases = releases};
    config.route_count = 1;
    config.routes[0].destination = (struct vip_address){address("10.9.0.0"), 16};
    return config;
}

static void end_step(const char *id, uint64_t ticket, bool succeeded)
{
    struct guard_frame frame = {
        .type = GUARD_STEP_RESULT,
        .step_result = {.ticket = ticket, .succeeded = succeeded, .reason = "broken"}};

    guard_copy(frame.step_result.id, sizeof(frame.step_result.id), id);
    forget();
    order(frame);
}

/* Returns the ticket of the prepare step. */
static uint64_t begin_preparing(const char *lock, bool releases)
{
    start(with_steps(vip("web", lock), releases));
    promote("web");
    rig_elapse(rig, 500 * MS);
    assert_int_equal(STEPS.phase, STEP_PHASE_PREPARING);
    assert_int_equal(VIP.state, VRRP_BACKUP);
    assert_int_equal(
        rig->counts[GUARD_DO_OPEN] + rig->counts[GUARD_DO_ROUTE] + rig->counts[GUARD_DO_ANNOUNCE], 0);
    return STEPS.ticket;
}

static void the_gate_waits_for_the_prepare_step(void **state)
{
    uint64_t ticket = begin_preparing("vip/web", false);

    assert_true(VIP.has_right);
    end_step("web", ticket, true);
    did(OPENED "done; ");
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(STEPS.phase, STEP_PHASE_SERVING);
    assert_int_equal(STEPS.token, VIP.token);
    assert_int_not_equal(STEPS.ticket, ticket);
}

static void a_vip_without_a_lock_advertises_while_it_prepares(void **state)
{
    uint64_t ticket = begin_preparing("", false);

    forget();
    rig_elapse(rig, 200 * MS);
    did(ADVERT ADVERT);
    end_step("web", ticket, true);
    did(OPENED "done; ");
}

static void a_result_from_an_earlier_term_opens_nothing(void **state)
{
    uint64_t ticket = begin_preparing("vip/web", false);

    rig->cut = true;
    rig_elapse(rig, RIG_LEASE_MS * MS);
    assert_int_equal(STEPS.ticket, 0);
    end_step("web", ticket, true);
    rig->cut = false;
    for (int i = 0; i < 100 && STEPS.ticket == 0; i++)
        rig_elapse(rig, 100 * MS);
    assert_int_equal(STEPS.phase, STEP_PHASE_PREPARING);
    end_step("web", ticket, true);
    assert_int_equal(rig->counts[GUARD_DO_OPEN], 0);
    end_step("web", STEPS.ticket, true);
    assert_int_equal(VIP.state, VRRP_MASTER);
}

static void the_guard_applies_the_timeout_itself(void **state)
{
    begin_preparing("vip/web", false);
    rig_elapse(rig, STEPS.deadline - rig->now);
    assert_int_equal(rig->counts[GUARD_DO_OPEN], 0);
    rig_elapse(rig, 250 * MS);
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_int_equal(STEPS.outcomes[STEP_PREPARE], STEP_FAILED);
    assert_false(POOR);
    rig_elapse(rig, 5 * SECOND);
    assert_int_equal(STEPS.outcomes[STEP_ANNOUNCE], STEP_FAILED);
    rig_elapse(rig, 600 * SECOND);
    assert_int_equal(STEPS.outcomes[STEP_PREPARE], STEP_NO_RESULT);
}

static void a_failed_prepare_step_can_release_the_lock(void **state)
{
    end_step("web", begin_preparing("vip/web", true), false);
    says(hf_buf_text(&rig->done), "release vip/web");
    assert_int_equal(VIP.state, VRRP_FAULT);
    assert_string_equal(VIP.fault, "the prepare step failed: broken");
    /* No other node takes the lock, so this one tries again, as a last choice. */
    rig_elapse(rig, 4 * SECOND);
    assert_int_equal(STEPS.phase, STEP_PHASE_PREPARING);
    assert_true(POOR);
    assert_int_equal(rig->counts[GUARD_DO_OPEN], 0);
    end_step("web", STEPS.ticket, true);
    assert_int_equal(VIP.state, VRRP_MASTER);
    assert_false(POOR);
}

static void editing_a_failed_prepare_step_ends_the_fault(void **state)
{
    struct vip_config config = with_steps(vip("web", "vip/web"), true);

    end_step("web", begin_preparing("vip/web", true), false);
    rig_rival(rig, "vip/web", true);
    rig_elapse(rig, 5 * SECOND);
    assert_true(POOR);
    config.steps.prepare_hash++;
    start(config);
    assert_false(POOR);
}

static void a_group_waits_for_all_prepare_steps(void **state)
{
    uint64_t tickets[2];

    start(with_steps(vip("web", "vip/web"), false));
    start(with_steps(second_vip("db", "vip/web"), false));
    promote("web");
    rig_elapse(rig, 500 * MS);
    /* The rig keeps only the last report.  The tickets of a group are consecutive. */
    assert_string_equal(STEPS.id, "web");
    tickets[0] = STEPS.ticket;
    tickets[1] = STEPS.ticket - 1;
    end_step("web", tickets[0], true);
    assert_int_equal(STEPS.phase, STEP_PHASE_WAITING);
    assert_int_equal(rig->counts[GUARD_DO_OPEN], 0);
    end_step("db", tickets[1], true);
    says(hf_buf_text(&rig->done), "open db/1; open web/1; ");
}

static void a_new_member_prepares_while_its_group_serves(void **state)
{
    start(vip("web", "vip/web"));
    promote("web");
    rig_elapse(rig, SECOND);
    start(with_steps(second_vip("db", "vip/web"), false));
    rig_elapse(rig, SECOND);
    assert_true(rig->gates[0].until > rig->now);
    assert_int_equal(rig->gates[1].until, 0);
    end_step("db", STEPS.ticket, true);
    did("open db/1; add route; announce db/1 5; ");
}

static void a_restarted_guard_prepares_only_if_its_gate_has_shut(void **state)
{
    end_step("web", begin_preparing("vip/web", false), true);
    rig_start(rig);
    rig_elapse(rig, SECOND);
    assert_int_equal(STEPS.phase, STEP_PHASE_SERVING);
    rig->now += SECOND;
    rig_start(rig);
    rig_elapse(rig, SECOND);
    assert_int_equal(STEPS.phase, STEP_PHASE_PREPARING);
    assert_true(rig->gates[0].until < rig->now);
}

static void orders_end_a_prepare_step(void **state)
{
    uint64_t ticket = begin_preparing("vip/web", false);

    tell(GUARD_VIP_DEMOTE, "web", "node2");
    assert_int_equal(STEPS.ticket, 0);
    end_step("web", ticket, true);
    did("");
    promote("web");
    rig_elapse(rig, SECOND);
    assert_int_equal(STEPS.phase, STEP_PHASE_PREPARING);
    start(vip("web", "vip/web")); /* without the step */
    assert_int_equal(STEPS.ticket, 0);
    assert_int_equal(VIP.state, VRRP_MASTER);
}

static void a_failed_announce_step_moves_nothing(void **state)
{
    uint64_t token;

    end_step("web", begin_preparing("vip/web", true), true);
    token = VIP.token;
    rig_rival(rig, "vip/web", true);
    end_step("web", STEPS.ticket, false);
    assert_int_equal(STEPS.outcomes[STEP_ANNOUNCE], STEP_FAILED);
    end_step("web", STEPS.ticket, true);
    end_step("web", STEPS.ticket, false);
    rig_elapse(rig, 600 * SECOND);
    assert_int_equal(STEPS.outcomes[STEP_ANNOUNCE], STEP_LAPSED);
    assert_int_equal(VIP.token, token);
    assert_false(POOR);
    tell(GUARD_VIP_DEMOTE, "web", "");
    assert_int_equal(STEPS.ticket, 0);
    assert_int_equal(STEPS.outcomes[STEP_ANNOUNCE], STEP_NO_RESULT);
}

/* --- holdfastd, the watchdog, the clock --- */

static void the_right_to_decide_is_left_while_holdfastd_is_away(void **state)
{
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "cluster"}});
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "rsc/db", .drain_ms = 1000}});
    rig_step(rig, (struct guard_event){.type = GUARD_ON_OWNER, .present = false});
    rig_elapse(rig, 9900 * MS);
    did("acquire cluster; acquire rsc/db; ");
    rig_elapse(rig, SECOND);
    did("release cluster to ''; ");
    rig_step(rig, (struct guard_event){.type = GUARD_ON_OWNER, .present = true});
    did("acquire cluster; ");
    happen(GUARD_ON_RETIRE); /* resources under these locks keep running */
    assert_true(guard_retired(rig->guard));
    did("");
}

static void a_service_gate_follows_its_lease(void **state)
{
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "cluster"}});
    rig_elapse(rig, SECOND);
    assert_int_equal(rig->counts[GUARD_DO_SERVICE_GATE], 0);
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "rsc/db"}});
    rig_elapse(rig, SECOND);
    assert_in_range(rig->service_until, rig->now + 1, rig->now + RIG_LEASE_MS * MS);
    order((struct guard_frame){.type = GUARD_UNWANT, .want = {.lock = "rsc/db"}});
    assert_int_equal(rig->service_until, 0);
}

static void only_a_running_resource_keeps_its_lock_while_holdfastd_is_away(void **state)
{
    order((struct guard_frame){.type = GUARD_WANT,
                               .want = {.lock = "rsc/db", .drain_ms = GUARD_DRAIN_DEFAULT}});
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "rsc/standby"}});
    rig_step(rig, (struct guard_event){.type = GUARD_ON_OWNER, .present = false});
    rig_elapse(rig, 12 * SECOND);
    did("acquire rsc/db; acquire rsc/standby; release rsc/standby to ''; ");

    /* After an interruption, the resource is silent for good, and another node must be able to start it. */
    rig->cut = true;
    rig_elapse(rig, 2 * SECOND);
    rig->cut = false;
    rig_elapse(rig, 5 * SECOND);
    assert_int_equal(rig->service_until, 0);
}

/* holdfastd released the lock and requested it again while disconnected.  It recognizes the answer by the
 * serial number. */
static void a_new_serial_is_news(void **state)
{
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "cluster", .serial = 1}});
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "cluster", .serial = 2}});
    assert_int_equal(LOCK.want.serial, 2);
}

static void have_watchdog(bool can_stop)
{
    rig->settings.watchdog =
        (struct guard_device){.configured = true, .can_stop = can_stop, .timeout_ms = 1000};
    rig_start(rig);
}

#define watchdog_is(expected, why)                                                                           \
    (assert_int_equal(WATCHDOG.mode, GUARD_WATCHDOG_##expected), says(WATCHDOG.reason, why))

static void the_watchdog_is_fed_while_the_heartbeat_is_fresh(void **state)
{
    have_watchdog(true);
    watchdog_is(IDLE, ""); /* never heard of holdfastd: nothing runs */
    heartbeat((struct guard_alive){.limit_ms = 10});
    rig_elapse(rig, SECOND);
    watchdog_is(IDLE, ""); /* silent, but nothing ran when it last spoke */
    heartbeat((struct guard_alive){.needed = true, .limit_ms = 900});
    rig_elapse(rig, 900 * MS - 1);
    watchdog_is(FED, "");
    rig_elapse(rig, 1);
    watchdog_is(STARVED, "not responded for more than 900 ms");
    rig_elapse(rig, SECOND);
    assert_int_equal(rig->counts[GUARD_DO_FEED], 4);
    heartbeat((struct guard_alive){.limit_ms = 10});
    watchdog_is(IDLE, "");
    assert_int_equal(rig->counts[GUARD_DO_DISARM], 1);
}

static void the_watchdog_starves_while_something_has_not_stopped(void **state)
{
    have_watchdog(true);
    order((struct guard_frame){.type = GUARD_WANT, .want = {.lock = "rsc/db", .drain_ms = 1000}});
    heartbeat((struct guard_alive){.needed = true, .limit_ms = 5000});
    rig->cut = true;
    rig_elapse(rig, SECOND);
    watchdog_is(STARVED, "a lock was lost");
    heartbeat((struct guard_alive){.needed = true, .limit_ms = 5000, .late = true, .obeyed = 1});
    watchdog_is(STARVED, "are still running");
    heartbeat((struct guard_alive){.needed = true, .limit_ms = 5000, .obeyed = 1});
    watchdog_is(FED, "");
    rig->failing = 1 << GUARD_DO_CHECK;
    rig_elapse(rig, SECOND);
    watchdog_is(STARVED, "cannot update a gate: the kernel refuses");
    rig->failing = 0;
    rig_elapse(rig, SECOND);
    watchdog_is(FED, "");
    happen(GUARD_ON_END);
    assert_true(rig->settings.watchdog.running);
}

static void a_watchdog_that_cannot_be_stopped_is_fed_on(void **state)
{
    have_watchdog(false);
    rig->failing = 1 << GUARD_DO_FEED;
    heartbeat((struct guard_alive){.needed = true, .limit_ms = 5000});
    watchdog_is(MISSING, "the kernel refuses");
    rig->failing = 0;
    rig_elapse(rig, SECOND);
    heartbeat((struct guard_alive){.limit_ms = 10});
    rig_elapse(rig, SECOND);
    watchdog_is(FED, "may not allow stopping it");
}

/* Returns the clock step that the guard reports. */
static int64_t clock_after(int64_t ns, int64_t wall)
{
    rig->told[GUARD_CLOCK].clock.step = 0;
    rig->now += ns;
    rig_step(rig, (struct guard_event){.type = GUARD_ON_CLOCK, .wall = wall});
    return rig->told[GUARD_CLOCK].clock.step;
}

static void a_clock_that_is_set_is_noticed(void **state)
{
    const int64_t day = 86400 * SECOND;

    assert_int_equal(clock_after(0, day), 0); /* nothing to compare with */
    assert_int_equal(clock_after(SECOND, day + SECOND), 0);
    assert_int_equal(clock_after(SECOND, day + 2499 * MS), 0); /* a delayed reading is not a step */
    assert_int_equal(clock_after(SECOND, 3499 * MS), -day);
    assert_int_equal(clock_after(SECOND, 4499 * MS), 0);
    assert_int_equal(clock_after(SECOND, 5999 * MS), 500 * MS);
    assert_int_equal(clock_after(day, day + 5999 * MS), 0); /* the machine slept */
}

/* --- what the rig checks by itself, under load --- */

/* Builds VIP `number' with `size' addresses, and half as many of everything else. */
static struct vip_config numbered_vip(unsigned number, unsigned size)
{
    struct vip_config config = vip("", "");

    snprintf(config.id, sizeof(config.id), "%0*u", VIP_ID_MAX, number);
    snprintf(config.lock, sizeof(config.lock), "vip/%0*u", VIP_ID_MAX, number);
    config.vrid = 0;
    config.address_count = (uint8_t)size;
    config.peer_count = config.route_count = config.rule_count = (uint8_t)(size / 4 * 2);
    for (unsigned i = 0; i < size; i++) {
        struct vip_address *one = &config.addresses[i];

        one->address = config.peers[i] = address(i % 2 == 0 ? "10.0.0.2" : "fe80::2");
        one->address.bytes[13] = (uint8_t)(1 + i);
        one->address.bytes[14] = (uint8_t)number;
        one->address.bytes[15] = (uint8_t)(2 + number / 256);
        config.routes[i / 2].destination = *one;
        config.rules[i / 2] = (struct vip_rule){.has_to = true, .to = *one, .table = 1};
    }
    return config;
}

static unsigned open_gates(void)
{
    unsigned count = 0;

    for (size_t i = 0; i < rig->gate_count; i++)
        count += rig->now < rig->gates[i].until;
    return count;
}

/* Events that concern all VIPs at once. */
static void shake(unsigned vips, unsigned size)
{
    for (unsigned i = 0; i < vips; i++) {
        start(numbered_vip(i, size));
        promote(numbered_vip(i, size).id);
    }
    assert_int_equal(open_gates(), vips * size);
    assert_true(rig->reservations >= vips); /* so the rig does see the heap */
    hear_on("eth0", VIP.vrid, 100, address("10.0.0.55"), 3);
    happen(GUARD_ON_CLIENT);
    rig_start(rig);
    rig_step(rig, (struct guard_event){
                      .type = GUARD_ON_LINK_FRAME, .bytes = (const uint8_t *)"junk", .length = 4});
    rig->eth[0].carrier = false;
    network_changed();
    assert_int_equal(open_gates(), 0);
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), vips * size);
    rig->cut = true;
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), 0);
}

static void a_step_allocates_nothing_with_the_most_vips(void **state)
{
    shake(GATE_VIPS_MAX, 1);
}

static void a_step_allocates_nothing_with_the_largest_vips(void **state)
{
    shake(GATE_VIPS_MAX / VIP_ADDRESSES_MAX, VIP_ADDRESSES_MAX);
}

static void assert_quiet(unsigned adverts_a_second)
{
    rig_elapse(rig, 6 * SECOND);
    memset(rig->counts, 0, sizeof(rig->counts));
    rig_elapse(rig, 60 * SECOND);
    assert_int_equal(rig->counts[GUARD_DO_ADVERT], 60 * adverts_a_second);
    assert_in_range(rig->counts[GUARD_DO_SEND], 1, 60 * 4 * 1000 / RIG_LEASE_MS);
    assert_in_range(rig->counts[GUARD_DO_PROBE], 1, 12 * GUARD_ADDRESSES_FEW);
    assert_in_range(rig->counts[GUARD_DO_ANNOUNCE], 1, GUARD_ADDRESSES_FEW);
}

static void many_vips_send_what_a_few_do(void **state)
{
    for (unsigned i = 0; i < 200; i++) {
        struct vip_config config = numbered_vip(i, 1);

        if (i >= 100)
            guard_copy(config.lock, sizeof(config.lock), "vip/together");
        start(config);
        promote(config.id);
    }
    assert_quiet(10);
    assert_int_equal(open_gates(), 200);
}

static void leases_of_many_vips_are_no_news_but_known_to_who_asks(void **state)
{
    for (unsigned i = 0; i < 20; i++) {
        start(numbered_vip(i, 1));
        promote(numbered_vip(i, 1).id);
    }
    rig_elapse(rig, SECOND);
    memset(rig->counts, 0, sizeof(rig->counts));
    rig_elapse(rig, 5 * SECOND);
    assert_int_equal(rig->counts[GUARD_DO_TELL], 0);
    happen(GUARD_ON_CLIENT);
    assert_int_equal(LOCK.state, LEASE_OWNING);
    assert_in_range(LOCK.until, rig->now + 1, rig->now + RIG_LEASE_MS * MS);
}

/* The first one advertises for all. */
static void start_large_group(unsigned vips)
{
    for (unsigned i = 0; i < vips; i++) {
        struct vip_config config = numbered_vip(i, 1);

        guard_copy(config.lock, sizeof(config.lock), "vip/together");
        start(config);
    }
}

static void adverts_of_a_large_group_are_counted_and_its_other_times_kept(void **state)
{
    const struct vip_config first = numbered_vip(0, 1);
    const struct guard_event asks = {.type = GUARD_ON_CLIENT, .client = 2, .only = vip_id_hash(first.id)};
    uint64_t sent;

    start_large_group(20);
    promote(first.id);
    rig_elapse(rig, 1100 * MS);
    rig_step(rig, asks);
    sent = VIP.sent;
    memset(rig->counts, 0, sizeof(rig->counts));
    rig_elapse(rig, 4500 * MS);
    assert_int_equal(rig->counts[GUARD_DO_ADVERT], 45);
    assert_int_equal(rig->counts[GUARD_DO_ANNOUNCE], 20); /* the second burst */
    rig_step(rig, asks);
    assert_int_equal(VIP.sent, sent + 45);
}

static void priorities_of_a_large_group_are_taken_together(void **state)
{
    struct vip_priority priority = {.priority = 150};

    rig_rival(rig, "vip/together", true);
    rig_elapse(rig, SECOND);
    start_large_group(20);
    rig_elapse(rig, SECOND);
    memset(rig->counts, 0, sizeof(rig->counts));
    for (unsigned i = 0; i < 20; i++) {
        guard_copy(priority.id, sizeof(priority.id), numbered_vip(i, 1).id);
        priority.rank = (uint8_t)(1 + i);
        prioritise(priority);
    }
    assert_int_equal(rig->counts[GUARD_DO_TELL], 0);
    rig_elapse(rig, 5 * MS);
    assert_int_equal(rig->counts[GUARD_DO_TELL], 20 + 1); /* the VIPs, and their lock once */
    assert_int_equal(VIP.priority, 150);
    assert_int_equal(LOCK.want.rank, 20);
}

static void demotions_in_a_row_are_saved_together_before_they_are_answered(void **state)
{
    for (unsigned i = 0; i < 100; i++) {
        start(numbered_vip(i, 1));
        promote(numbered_vip(i, 1).id);
    }
    rig_step(rig, (struct guard_event){.type = GUARD_ON_BACKLOG, .present = true});
    memset(rig->counts, 0, sizeof(rig->counts));
    /* Name no successor, because a VIP whose lock is reserved for another node bids again at once. */
    for (unsigned i = 0; i < 100; i++)
        tell(GUARD_VIP_DEMOTE, numbered_vip(i, 1).id, "");
    assert_int_equal(open_gates(), 0);
    assert_int_equal(rig->counts[GUARD_DO_REPLY], 0);
    rig_step(rig, (struct guard_event){.type = GUARD_ON_BACKLOG, .present = false});
    assert_int_equal(rig->counts[GUARD_DO_REPLY], 100);
    assert_int_equal(rig->counts[GUARD_DO_SAVE], 1);
    for (unsigned i = 0; i < 100; i++)
        assert_true(rig->saved.vips[i].flags & VIP_STANDS_BACK);
}

static void a_silent_vip_stands_back_until_its_lock_has_a_holder(void **state)
{
    for (unsigned i = 0; i < 20; i++)
        start(numbered_vip(i, 1));
    rig_elapse(rig, SECOND);
    rig_rival(rig, numbered_vip(7, 1).lock, true);
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), 0);
    rig_rival(rig, numbered_vip(7, 1).lock, false);
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), 1);
}

static struct vip_config routed_vip(enum vip_announce announce)
{
    struct vip_config config = vip("web", announce == VIP_ANNOUNCE_ANYCAST ? "" : "vip/web");

    config.vrid = 0;
    config.announce = announce;
    config.withdraw_ms = announce == VIP_ANNOUNCE_ANYCAST ? 2000 : 0;
    return config;
}

static void without_layer_2_a_backup_takes_over_and_sends_nothing(void **state)
{
    start(routed_vip(VIP_ANNOUNCE_NONE));
    claim(address("10.0.0.100"));
    rig_rival(rig, "vip/web", true);
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), 0);
    rig_rival(rig, "vip/web", false);
    rig_elapse(rig, RIG_LEASE_MS * MS);
    assert_int_equal(open_gates(), 1);
    rig_elapse(rig, 70 * SECOND);
    tell(GUARD_VIP_STOP, "web", "");
    assert_int_equal(
        rig->counts[GUARD_DO_ADVERT] + rig->counts[GUARD_DO_ANNOUNCE] + rig->counts[GUARD_DO_PROBE], 0);
}

static void without_layer_2_quorum_is_not_enough(void **state)
{
    rig->settings.lease.servers = 0;
    rig_start(rig);
    quorum(true);
    start(routed_vip(VIP_ANNOUNCE_NONE));
    promote("web");
    rig_elapse(rig, 5 * SECOND);
    assert_int_equal(open_gates(), 0);
    says(VIP.fault, "announce=none needs lock servers");
}

static void an_anycast_vip_serves_on_for_a_while_after_its_demotion(void **state)
{
    start(routed_vip(VIP_ANNOUNCE_ANYCAST));
    rig_elapse(rig, 10 * SECOND);
    assert_int_equal(open_gates(), 0);
    promote("web");
    rig_elapse(rig, 10 * SECOND);
    rig_start(rig);
    assert_int_equal(open_gates(), 1);
    tell(GUARD_VIP_DEMOTE, "web", "");
    rig_elapse(rig, SECOND);
    promote("web");
    rig_elapse(rig, 10 * SECOND);
    tell(GUARD_VIP_DEMOTE, "web", "");
    rig_elapse(rig, 1900 * MS);
    assert_int_equal(open_gates(), 1);
    rig_elapse(rig, 200 * MS);
    assert_int_equal(open_gates(), 0);
    assert_int_equal(VIP.state, VRRP_BACKUP);
}

static void an_anycast_vip_waits_for_a_promotion_after_a_fault(void **state)
{
    start(routed_vip(VIP_ANNOUNCE_ANYCAST));
    promote("web");
    rig->eth[0].carrier = false;
    network_changed();
    assert_int_equal(open_gates(), 0);
    rig->eth[0].carrier = true;
    rig_elapse(rig, 10 * SECOND);
    assert_int_equal(open_gates(), 0);
    promote("web");
    assert_int_equal(open_gates(), 1);
}

static void a_new_master_may_answer_before_its_advert_is_read(void **state)
{
    start(vip("web", "vip/web"));
    rig_elapse(rig, 5 * SECOND);
    claim(address("10.0.0.100"));
    assert_int_equal(VIP.state, VRRP_BACKUP);
}

static void a_lone_vip_backs_a_silent_master_up(void **state)
{
    const struct vip_config config = numbered_vip(0, 1);

    start(config);
    rig_rival(rig, config.lock, true);
    rig_elapse(rig, 3 * SECOND);
    rig_rival(rig, config.lock, false);
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), 1);
}

static void vips_without_a_lock_end_with_the_vrids(void **state)
{
    for (unsigned i = 0; i <= 255; i++) {
        struct vip_config config = numbered_vip(i, 1);

        config.lock[0] = '\0';
        start(config);
        assert_int_equal(ANSWER.done, i < 255);
    }
    says(ANSWER.text, "all 255 VRIDs on eth0 are in use");
}

static void one_vip_has_all_addresses(void **state)
{
    struct vip_config config = vip("web", "vip/web");
    struct vip_address all[GATE_VIPS_MAX];

    for (unsigned i = 0; i < GATE_VIPS_MAX; i++)
        all[i] = numbered_vip(i, 1).addresses[0];
    for (unsigned first = 2; first-- > 0;) { /* one is added in front of the others */
        memcpy(config.addresses, all + first, sizeof(config.addresses));
        config.more = all + first + VIP_ADDRESSES_MAX;
        config.address_count = (uint16_t)(GATE_VIPS_MAX - first);
        start(config);
        promote("web");
        assert_int_equal(open_gates(), config.address_count);
    }
    assert_int_equal(rig->counts[GUARD_DO_UNPROTECT], 0);
    start(second_vip("db", "vip/db"));
    says(ANSWER.text, "at most 1024 addresses");
    rig_start(rig);
    rig_elapse(rig, SECOND);
    assert_int_equal(open_gates(), GATE_VIPS_MAX);
}

static unsigned draw(unsigned below)
{
    static uint64_t state;

    state = state * UINT64_C(6364136223846793005) + 1;
    return (unsigned)(state >> 33) % below;
}

enum { RANDOM_VIPS = 5 };

static void give_any_order(struct vip_config config)
{
    static const char *const locks[] = {"", "vip/a", "vip/b"};
    static const enum guard_frame_type types[] = {GUARD_VIP_PROMOTE, GUARD_VIP_PROMOTE, GUARD_VIP_DEMOTE,
                                                  GUARD_VIP_STOP};

    guard_copy(config.lock, sizeof(config.lock), locks[draw(3)]);
    guard_copy(config.group, sizeof(config.group), draw(2) ? "g" : "");
    guard_copy(config.interface, sizeof(config.interface), rig->eth[draw(2)].name);
    config.flags |= draw(4) == 0 ? VIP_VMAC : 0;
    if (draw(3) == 0)
        start(config);
    else
        tell(types[draw(4)], config.id, "");
}

static void do_anything(void)
{
    static const unsigned fallible = 1 << GUARD_DO_SHUT | 1 << GUARD_DO_OPEN | 1 << GUARD_DO_MACVLAN |
                                     1 << GUARD_DO_ADVERT | 1 << GUARD_DO_ROUTE;
    unsigned number = draw(RANDOM_VIPS);
    struct vip_config config = numbered_vip(number, 1 + draw(4));

    config.vrid = (uint8_t)(1 + number);
    if (draw(3) == 0)
        config.steps =
            (struct vip_steps){.prepare_ms = draw(3) * 200, .announce_ms = 100, .releases = draw(4) == 0};
    if (STEPS.ticket != 0 && draw(2) == 0)
        end_step(STEPS.id, STEPS.ticket, draw(4) > 0);
    switch (draw(16)) {
    case 0:
        rig->failing = draw(2) ? draw(UINT16_MAX) & fallible : 0;
        break;
    case 1:
        rig->cut = draw(4) == 0;
        quorum(!rig->cut);
        break;
    case 2:
        rig->eth[number % 2].up = draw(6) > 0;
        rig->eth[number % 2].carrier = draw(6) > 0;
        happen(GUARD_ON_NETWORK);
        break;
    case 3:
        hear_on("eth0", config.vrid, (uint8_t)(draw(3) * 90), config.addresses[0].address, 3);
        break;
    case 4:
        rig_rival(rig, "vip/a", draw(3) == 0);
        break;
    case 5:
        if (draw(4) == 0)
            rig_start(rig);
        else if (draw(2) == 0)
            claim(config.addresses[0].address);
        else
            rig->now += draw(400) * MS; /* asleep */
        break;
    case 6:
    case 7:
    case 8:
        rig_elapse(rig, draw(400) * MS);
        break;
    default:
        give_any_order(config);
        break;
    }
}

static void any_story_keeps_the_invariants(void **state)
{
    for (int round = 0; round < 40; round++) {
        end(state);
        begin(state);
        if (round % 4 == 0)
            do_without_lock_servers();
        for (int i = 0; i < 2000; i++, forget())
            do_anything();
        assert_true(rig->counts[GUARD_DO_OPEN] > 0 && rig->counts[GUARD_DO_SHUT] > 0);
        rig->failing = 0;
        rig_elapse(rig, 10 * MS);
        for (unsigned i = 0; i < RANDOM_VIPS; i++)
            tell(GUARD_VIP_STOP, numbered_vip(i, 1).id, "");
        assert_null(guard_vip_at(rig->guard, 0));
    }
}

#define STORY(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        STORY(the_first_master_is_the_one_that_is_promoted),
        STORY(a_promotion_that_cannot_be_says_why),
        STORY(who_hears_a_master_is_there_to_fall_back_on),
        STORY(a_planned_move_shuts_releases_and_resigns),
        STORY(a_lock_is_kept_while_its_gate_does_not_shut),
        STORY(a_lost_lock_is_no_resignation),
        STORY(a_master_whose_lease_has_ended_answers_no_advert),
        STORY(a_resignation_ends_a_hold_down),
        STORY(many_vips_send_what_a_few_do),
        STORY(leases_of_many_vips_are_no_news_but_known_to_who_asks),
        STORY(adverts_of_a_large_group_are_counted_and_its_other_times_kept),
        STORY(priorities_of_a_large_group_are_taken_together),
        STORY(demotions_in_a_row_are_saved_together_before_they_are_answered),
        STORY(a_silent_vip_stands_back_until_its_lock_has_a_holder),
        STORY(vips_without_a_lock_end_with_the_vrids),
        STORY(one_vip_has_all_addresses),
        STORY(a_new_master_may_answer_before_its_advert_is_read),
        STORY(a_lone_vip_backs_a_silent_master_up),
        STORY(a_hint_ends_a_hold_down),
        STORY(stopping_gives_the_lock_up_first),
        STORY(the_owner_says_priorities),
        STORY(a_failed_interface_is_handled_right_after_a_check),
        STORY(a_new_owner_ends_the_hold_down),
        STORY(adverts_wait_only_while_every_lock_has_a_holder),
        STORY(without_a_carrier_the_lock_is_offered),
        STORY(what_is_tracked_has_weight),
        STORY(a_faulty_node_gives_up_a_lost_promotion),
        STORY(an_owner_reports_its_fault_before_its_release),
        STORY(an_owner_that_stays_names_its_fault_first),
        STORY(an_unrivalled_owner_stays_when_its_vip_is_edited),
        STORY(a_restarted_guard_goes_on),
        STORY(peers_may_name_this_node),
        STORY(vips_of_a_group_move_together),
        STORY(an_advert_of_one_member_speaks_for_the_group),
        STORY(faults_are_counted),
        STORY(without_a_lock_each_advert_opens_the_gate),
        STORY(a_parting_advert_opens_no_gate),
        STORY(a_resignation_waits_for_a_gate_that_does_not_shut),
        STORY(an_orderly_end_resigns),
        STORY(without_lock_servers_quorum_is_the_right),
        STORY(inherited_quorum_ends_with_the_inherited_gate),
        STORY(a_promotion_that_another_overtook_is_refused_soon),
        STORY(a_taken_vrid_is_left),
        STORY(a_configured_vrid_stays),
        STORY(what_does_not_fit_is_refused),
        STORY(a_master_is_changed_where_it_is),
        STORY(a_different_configuration_is_said),
        STORY(the_virtual_mac_has_an_interface_of_its_own),
        STORY(what_another_machine_has_is_not_taken),
        STORY(a_new_priority_does_not_override_an_answer),
        STORY(who_takes_over_does_not_ask),
        STORY(the_owner_is_lost_before_its_first_advert),
        STORY(a_vip_joins_a_group_whose_lease_has_just_expired),
        STORY(the_metric_follows_the_token),
        STORY(a_settled_owner_prepares_for_the_metric_to_wrap),
        STORY(an_owner_without_a_bgp_session_offers_the_vip),
        STORY(a_new_owner_ends_the_hold_down_of_a_vip_without_adverts),
        STORY(a_wrong_export_is_only_a_warning),
        STORY(the_gate_waits_for_the_prepare_step),
        STORY(a_vip_without_a_lock_advertises_while_it_prepares),
        STORY(a_result_from_an_earlier_term_opens_nothing),
        STORY(the_guard_applies_the_timeout_itself),
        STORY(a_failed_prepare_step_can_release_the_lock),
        STORY(editing_a_failed_prepare_step_ends_the_fault),
        STORY(a_group_waits_for_all_prepare_steps),
        STORY(a_new_member_prepares_while_its_group_serves),
        STORY(a_restarted_guard_prepares_only_if_its_gate_has_shut),
        STORY(orders_end_a_prepare_step),
        STORY(a_failed_announce_step_moves_nothing),
        STORY(the_right_to_decide_is_left_while_holdfastd_is_away),
        STORY(without_layer_2_a_backup_takes_over_and_sends_nothing),
        STORY(without_layer_2_quorum_is_not_enough),
        STORY(an_anycast_vip_serves_on_for_a_while_after_its_demotion),
        STORY(an_anycast_vip_waits_for_a_promotion_after_a_fault),
        STORY(a_service_gate_follows_its_lease),
        STORY(only_a_running_resource_keeps_its_lock_while_holdfastd_is_away),
        STORY(a_new_serial_is_news),
        STORY(a_failover_is_timed_from_the_last_advert),
        STORY(a_silent_server_is_not_blamed_for_an_earlier_trouble),
        STORY(the_watchdog_is_fed_while_the_heartbeat_is_fresh),
        STORY(the_watchdog_starves_while_something_has_not_stopped),
        STORY(a_watchdog_that_cannot_be_stopped_is_fed_on),
        STORY(a_clock_that_is_set_is_noticed),
        STORY(a_step_allocates_nothing_with_the_most_vips),
        STORY(a_step_allocates_nothing_with_the_largest_vips),
        STORY(any_story_keeps_the_invariants),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
