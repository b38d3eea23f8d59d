/* words.c - see words.h. */
#include "cli/import/words.h"

#include <string.h>

#include "cli/crm/parse.h"

#define IN(block_) (UINT32_C(1) << (block_))
#define TOP IN(BLOCK_TOP)
#define GLOBAL IN(BLOCK_GLOBAL)
#define INSTANCE IN(BLOCK_INSTANCE)
#define SYNC IN(BLOCK_SYNC)
#define SERVICE IN(BLOCK_SERVICE)
#define SERVER IN(BLOCK_SERVER)
#define HTTP IN(BLOCK_HTTP)
#define URL IN(BLOCK_URL)
/* checks that make a connection */
#define CONNECTING                                                                                           \
    (HTTP | IN(BLOCK_TCP) | IN(BLOCK_SMTP) | IN(BLOCK_HOST) | IN(BLOCK_DNS) | IN(BLOCK_UDP) | IN(BLOCK_PING))
#define CHECKS (CONNECTING | IN(BLOCK_MISC))

/* --- why something is not needed --- */

#define PROCESSES "Holdfast manages the priority, memory and names of its own processes"
#define REPORTS "'holdfast status --json' shows the statistics"
#define CONFIGURATION "the configuration is stored in the cluster, so there is no file to reload"
#define ADVERTS "all nodes run Holdfast, so VRRP compatibility settings do not apply"
#define GROUPS "adverts go to the standard multicast group of VRRP; your firewall must allow it"
#define TIMING "the lease determines how long an unreachable owner keeps the address"
#define FIREWALL "the gate in the kernel blocks the address on nodes that do not own it"
#define PASSWORD "a lock determines who owns the address; a cleartext password gave no protection"
#define EVENTS "use 'holdfast configure alert' to run a program on events (doc/alerts.md)"
#define NO_BFD "BFD is not supported; a failed owner is detected when its lease expires"
#define OWN_NETWORK "it never moves: it belongs to this machine's own network configuration"
#define AGAIN "the garp_master_* settings apply to all announcements"
#define STRICT "the owner accepts packets for the address; in strict mode keepalived dropped them"
#define VMAC_NAME                                                                                            \
    "Holdfast names the macvlan interfaces itself; hint: check firewall rules that use the names"
#define NO_SNMP "there is no SNMP agent; " REPORTS

/* clang-format off */
#define LEFT(name_, in_, note_) {name_, in_, BLOCK_NONE, IMPORT_NEEDLESS, note_}
#define HAS_NONE(name_, in_, note_) {name_, in_, BLOCK_NONE, IMPORT_MISSING, note_}
#define USED(name_, in_) {name_, in_, BLOCK_NONE, IMPORT_OPEN, ""}
#define OPENS(name_, in_, opens_) {name_, in_, opens_, IMPORT_OPEN, ""}
/* clang-format on */

static const struct import_word words[] = {
    /* --- top level --- */
    OPENS("global_defs", TOP, BLOCK_GLOBAL),
    OPENS("vrrp_instance", TOP, BLOCK_INSTANCE),
    OPENS("vrrp_sync_group", TOP, BLOCK_SYNC),
    OPENS("vrrp_script", TOP, BLOCK_SCRIPT),
    OPENS("vrrp_track_process", TOP, BLOCK_PROCESS),
    OPENS("virtual_server", TOP, BLOCK_SERVICE),
    OPENS("virtual_server_group", TOP, BLOCK_VALUES),
    OPENS("static_routes", TOP, BLOCK_VALUES),
    OPENS("SSL", TOP, BLOCK_SSL),
    OPENS("vrrp_track_file", TOP, BLOCK_FILE),
    {"static_ipaddress", TOP, BLOCK_REST, IMPORT_MISSING, OWN_NETWORK},
    {"static_rules", TOP, BLOCK_REST, IMPORT_MISSING, OWN_NETWORK},
    {"track_group", TOP, BLOCK_REST, IMPORT_MISSING, "the loss of a static address or route is not a fault"},
    {"bfd_instance", TOP, BLOCK_REST, IMPORT_MISSING, NO_BFD},
    {"garp_group", TOP, BLOCK_REST, IMPORT_MISSING, "garp_interval applies to each VIP separately"},
    {"linkbeat_interfaces", TOP, BLOCK_REST, IMPORT_NEEDLESS, "the kernel reports link failures"},
    {"interface_up_down_delays", TOP, BLOCK_REST, IMPORT_MISSING, "a link failure takes effect immediately"},
    LEFT("linkbeat_use_polling", TOP | INSTANCE, "the kernel reports link failures"),
    LEFT("use_pid_dir", TOP, PROCESSES),
    LEFT("child_wait_time", TOP, PROCESSES),
    HAS_NONE("net_namespace", TOP, "Holdfast runs in the namespace in which it is started"),
    HAS_NONE("net_namespace_ipvs", TOP, "Holdfast runs in the namespace in which it is started"),
    LEFT("namespace_with_ipsets", TOP, FIREWALL),
    HAS_NONE("instance", TOP, "one Holdfast instance manages all addresses of a machine"),

    /* --- global_defs --- */
    OPENS("notification_email", GLOBAL, BLOCK_VALUES),
    USED("notification_email_from", GLOBAL),
    USED("smtp_server", GLOBAL),
    HAS_NONE("smtp_helo_name", GLOBAL, "the SMTP greeting uses the machine's host name"),
    LEFT("smtp_connect_timeout", GLOBAL, "mail delivery is retried in the background for an hour"),
    LEFT("smtp_alert", GLOBAL | INSTANCE | SYNC | SERVICE | SERVER,
         "the alert reports problems and failovers"),
    LEFT("smtp_alert_vrrp", GLOBAL, "the alert reports problems and failovers"),
    LEFT("smtp_alert_checker", GLOBAL, "the alert reports problems and failovers"),
    HAS_NONE("no_email_faults", GLOBAL, "the alert sends a mail for every problem and failover"),
    HAS_NONE("no_checker_emails", GLOBAL, "the alert sends a mail for every problem and failover"),
    LEFT("router_id", GLOBAL, "node names come from corosync.conf"),
    LEFT("lvs_id", GLOBAL, "node names come from corosync.conf"),
    LEFT("checker_log_all_failures", GLOBAL, "'holdfast ipvs status' shows the last check of each server"),
    HAS_NONE("startup_script", GLOBAL, "use a systemd unit that runs before holdfastd starts"),
    HAS_NONE("startup_script_timeout", GLOBAL, "use a systemd unit that runs before holdfastd starts"),
    HAS_NONE("shutdown_script", GLOBAL, "use a systemd unit that runs after holdfastd stops"),
    HAS_NONE("shutdown_script_timeout", GLOBAL, "use a systemd unit that runs after holdfastd stops"),
    USED("default_interface", GLOBAL),
    USED("lvs_sync_daemon", GLOBAL),
    USED("lvs_timeouts", GLOBAL),
    HAS_NONE("lvs_flush", GLOBAL, "entries that Holdfast did not create stay in the kernel's IPVS table"),
    LEFT("lvs_flush_on_stop", GLOBAL, "a stopped service is removed from the kernel"),
    LEFT("lvs_flush_onstop", GLOBAL, "a stopped service is removed from the kernel"),
    HAS_NONE("vrrp_mcast_group4", GLOBAL, GROUPS),
    HAS_NONE("vrrp_mcast_group6", GLOBAL, GROUPS),
    USED("vrrp_garp_master_delay", GLOBAL),
    USED("vrrp_garp_master_repeat", GLOBAL),
    USED("vrrp_garp_master_refresh", GLOBAL),
    USED("vrrp_garp_master_refresh_repeat", GLOBAL),
    USED("vrrp_garp_interval", GLOBAL),
    LEFT("vrrp_gna_interval", GLOBAL, "garp_interval applies to both families"),
    USED("vrrp_min_garp", GLOBAL),
    HAS_NONE("vrrp_garp_extra_if", GLOBAL, "only garp_master_refresh repeats the announcements"),
    HAS_NONE("vrrp_vmac_garp_intvl", GLOBAL, "only garp_master_refresh repeats the announcements"),
    HAS_NONE("vrrp_garp_lower_prio_delay", GLOBAL, AGAIN),
    HAS_NONE("vrrp_garp_lower_prio_repeat", GLOBAL, AGAIN),
    HAS_NONE("vrrp_down_timer_adverts", GLOBAL, TIMING),
    LEFT("vrrp_lower_prio_no_advert", GLOBAL, ADVERTS),
    LEFT("vrrp_higher_prio_send_advert", GLOBAL, ADVERTS),
    LEFT("vrrp_version", GLOBAL, "the nodes always use VRRP version 3"),
    HAS_NONE("vrrp_iptables", GLOBAL, "Holdfast adds no firewall rules and fills no sets"),
    HAS_NONE("vrrp_ipsets", GLOBAL, "Holdfast adds no firewall rules and fills no sets"),
    LEFT("nftables", GLOBAL, FIREWALL),
    LEFT("nftables_priority", GLOBAL, FIREWALL),
    LEFT("nftables_ifindex", GLOBAL, FIREWALL),
    LEFT("nftables_counters", GLOBAL, FIREWALL),
    LEFT("nftables_ipvs", GLOBAL, "an address group becomes one service with its own firewall marks"),
    LEFT("nftables_ipvs_priority", GLOBAL,
         "an address group becomes one service with its own firewall marks"),
    LEFT("nftables_ipvs_start_fwmark", GLOBAL,
         "an address group becomes one service with its own firewall marks"),
    LEFT("disable_local_igmp", GLOBAL, ADVERTS),
    LEFT("v3_checksum_as_v2", GLOBAL | INSTANCE, ADVERTS),
    LEFT("vrrp_check_unicast_src", GLOBAL, "only adverts from peers are accepted"),
    LEFT("vrrp_skip_check_adv_addr", GLOBAL, ADVERTS),
    HAS_NONE("vrrp_strict", GLOBAL, STRICT),
    LEFT("vrrp_owner_ignore_adverts", GLOBAL, ADVERTS),
    HAS_NONE("vrrp_notify_priority_changes", GLOBAL, "no command runs when only the priority changes"),
    LEFT("fifo_write_vrrp_states_on_reload", GLOBAL, EVENTS),
    HAS_NONE("notify_fifo", GLOBAL, EVENTS),
    HAS_NONE("notify_fifo_script", GLOBAL, EVENTS),
    HAS_NONE("vrrp_notify_fifo", GLOBAL, EVENTS),
    HAS_NONE("vrrp_notify_fifo_script", GLOBAL, EVENTS),
    HAS_NONE("lvs_notify_fifo", GLOBAL, EVENTS),
    HAS_NONE("lvs_notify_fifo_script", GLOBAL, EVENTS),
    HAS_NONE("vrrp_startup_delay", GLOBAL,
             "a node takes part as soon as it starts; preempt_delay postpones the failback"),
    HAS_NONE("vrrp_delay_after_boot", GLOBAL,
             "a node takes part as soon as it starts; preempt_delay postpones the failback"),
    LEFT("log_unknown_vrids", GLOBAL, "'holdfast status' shows other routers that use a VRID"),
    HAS_NONE("vmac_prefix", GLOBAL, VMAC_NAME),
    HAS_NONE("vmac_addr_prefix", GLOBAL, VMAC_NAME),
    LEFT("rs_init_notifies", GLOBAL, "quorum-up is run when the service starts"),
    LEFT("script_user", GLOBAL, "no imported command runs as this user"),
    LEFT("enable_script_security", GLOBAL, "no imported command runs a script"),
    LEFT("dynamic_interfaces", GLOBAL, "Holdfast waits for an interface that does not exist yet"),
    HAS_NONE("snmp_socket", GLOBAL, NO_SNMP),
    HAS_NONE("enable_traps", GLOBAL,
             "keepalived's traps are not sent; an alert can report events (doc/alerts.md)"),
    HAS_NONE("enable_snmp_vrrp", GLOBAL, NO_SNMP),
    HAS_NONE("enable_snmp_keepalived", GLOBAL, NO_SNMP),
    HAS_NONE("enable_snmp_rfc", GLOBAL, NO_SNMP),
    HAS_NONE("enable_snmp_rfcv2", GLOBAL, NO_SNMP),
    HAS_NONE("enable_snmp_rfcv3", GLOBAL, NO_SNMP),
    HAS_NONE("enable_snmp_checker", GLOBAL, NO_SNMP),
    LEFT("snmp_vs_stats_update_interval", GLOBAL, REPORTS),
    LEFT("snmp_rs_stats_update_interval", GLOBAL, REPORTS),
    HAS_NONE("enable_dbus", GLOBAL, "there is no D-Bus interface; " REPORTS),
    LEFT("dbus_service_name", GLOBAL, REPORTS),
    LEFT("dbus_no_interface_name", GLOBAL, REPORTS),
    LEFT("state_dump_file", GLOBAL, REPORTS),
    LEFT("stats_dump_file", GLOBAL, REPORTS),
    LEFT("json_dump_file", GLOBAL, REPORTS),
    LEFT("json_version", GLOBAL, REPORTS),
    LEFT("use_symlink_paths", GLOBAL, PROCESSES),
    HAS_NONE("set_supplementary_groups", GLOBAL, "commands run without supplementary groups"),
    LEFT("process_names", GLOBAL, PROCESSES),
    LEFT("process_name", GLOBAL, PROCESSES),
    LEFT("vrrp_process_name", GLOBAL, PROCESSES),
    LEFT("checker_process_name", GLOBAL, PROCESSES),
    LEFT("lvs_process_name", GLOBAL, PROCESSES),
    LEFT("bfd_process_name", GLOBAL, PROCESSES),
    LEFT("max_auto_priority", GLOBAL, PROCESSES),
    LEFT("min_auto_priority_delay", GLOBAL, PROCESSES),
    LEFT("vrrp_priority", GLOBAL, PROCESSES),
    LEFT("vrrp_no_swap", GLOBAL, PROCESSES),
    LEFT("vrrp_rt_priority", GLOBAL, PROCESSES),
    LEFT("vrrp_cpu_affinity", GLOBAL, PROCESSES),
    LEFT("vrrp_rlimit_rttime", GLOBAL, PROCESSES),
    LEFT("vrrp_rlimit_rtime", GLOBAL, PROCESSES),
    LEFT("checker_priority", GLOBAL, PROCESSES),
    LEFT("checker_no_swap", GLOBAL, PROCESSES),
    LEFT("checker_rt_priority", GLOBAL, PROCESSES),
    LEFT("checker_cpu_affinity", GLOBAL, PROCESSES),
    LEFT("checker_rlimit_rttime", GLOBAL, PROCESSES),
    LEFT("checker_rlimit_rtime", GLOBAL, PROCESSES),
    LEFT("bfd_priority", GLOBAL, PROCESSES),
    LEFT("bfd_no_swap", GLOBAL, PROCESSES),
    LEFT("bfd_rt_priority", GLOBAL, PROCESSES),
    LEFT("bfd_cpu_affinity", GLOBAL, PROCESSES),
    LEFT("bfd_rlimit_rttime", GLOBAL, PROCESSES),
    LEFT("bfd_rlimit_rtime", GLOBAL, PROCESSES),
    LEFT("vrrp_netlink_cmd_rcv_bufs", GLOBAL, PROCESSES),
    LEFT("vrrp_netlink_cmd_rcv_bufs_force", GLOBAL, PROCESSES),
    LEFT("vrrp_netlink_monitor_rcv_bufs", GLOBAL, PROCESSES),
    LEFT("vrrp_netlink_monitor_rcv_bufs_force", GLOBAL, PROCESSES),
    LEFT("lvs_netlink_cmd_rcv_bufs", GLOBAL, PROCESSES),
    LEFT("lvs_netlink_cmd_rcv_bufs_force", GLOBAL, PROCESSES),
    LEFT("lvs_netlink_monitor_rcv_bufs", GLOBAL, PROCESSES),
    LEFT("lvs_netlink_monitor_rcv_bufs_force", GLOBAL, PROCESSES),
    LEFT("process_monitor_rcv_bufs", GLOBAL, PROCESSES),
    LEFT("process_monitor_rcv_bufs_force", GLOBAL, PROCESSES),
    LEFT("vrrp_rx_bufs_policy", GLOBAL, PROCESSES),
    LEFT("vrrp_rx_bufs_multiplier", GLOBAL, PROCESSES),
    HAS_NONE("umask", GLOBAL, "commands run with the umask of Holdfast's services"),
    LEFT("random_seed", GLOBAL, PROCESSES),
    LEFT("iproute_usr_dir", GLOBAL, PROCESSES),
    LEFT("iproute_etc_dir", GLOBAL, PROCESSES),
    LEFT("data_use_instance", GLOBAL, PROCESSES),
    LEFT("reload_check_config", GLOBAL, CONFIGURATION),
    HAS_NONE("reload_time_file", GLOBAL, "the configuration is not reloaded at a given time"),
    LEFT("reload_repeat", GLOBAL, CONFIGURATION),
    LEFT("reload_file", GLOBAL, CONFIGURATION),
    LEFT("include_check", GLOBAL, CONFIGURATION),
    LEFT("config_save_dir", GLOBAL, CONFIGURATION),
    LEFT("tmp_config_directory", GLOBAL, CONFIGURATION),

    /* --- vrrp_instance --- */
    USED("state", INSTANCE),
    USED("interface", INSTANCE),
    USED("virtual_router_id", INSTANCE),
    USED("priority", INSTANCE),
    USED("advert_int", INSTANCE),
    USED("nopreempt", INSTANCE),
    LEFT("preempt", INSTANCE, "it is the default"),
    USED("preempt_delay", INSTANCE),
    OPENS("virtual_ipaddress", INSTANCE, BLOCK_VALUES),
    OPENS("virtual_ipaddress_excluded", INSTANCE, BLOCK_VALUES),
    OPENS("virtual_routes", INSTANCE, BLOCK_VALUES),
    OPENS("virtual_rules", INSTANCE, BLOCK_VALUES),
    OPENS("unicast_peer", INSTANCE, BLOCK_VALUES),
    USED("unicast_src_ip", INSTANCE),
    HAS_NONE("mcast_src_ip", INSTANCE, "adverts are sent from the interface's own address"),
    HAS_NONE("mcast_dst_ip", INSTANCE, GROUPS),
    HAS_NONE("track_src_ip", INSTANCE,
             "the loss of this address is a fault only if the interface has no other"),
    HAS_NONE("unicast_ttl", INSTANCE, "adverts have the TTL 255; peers behind a router need min_ttl"),
    HAS_NONE("unicast_fault_no_peer", INSTANCE, "without peers, adverts are multicast"),
    LEFT("check_unicast_src", INSTANCE, "only adverts from peers are accepted"),
    LEFT("old_unicast_checksum", INSTANCE, ADVERTS),
    USED("use_vmac", INSTANCE),
    HAS_NONE("use_vmac_addr", INSTANCE, "only use_vmac gives addresses the virtual MAC address"),
    LEFT("vmac_xmit_base", INSTANCE, "adverts are sent from the underlying interface"),
    HAS_NONE("use_ipvlan", INSTANCE, "ipvlan is not supported; use_vmac=true creates a macvlan interface"),
    HAS_NONE("vrf", INSTANCE, "the interface determines the VRF"),
    LEFT("native_ipv6", INSTANCE, "the address determines the family"),
    HAS_NONE("dont_track_primary", INSTANCE,
             "a node whose interface is down offers the address to the others"),
    OPENS("track_interface", INSTANCE | SYNC, BLOCK_VALUES),
    OPENS("track_script", INSTANCE | SYNC, BLOCK_VALUES),
    OPENS("track_process", INSTANCE | SYNC, BLOCK_VALUES),
    OPENS("track_file", INSTANCE | SYNC, BLOCK_VALUES),
    {"track_bfd", INSTANCE | SYNC, BLOCK_REST, IMPORT_MISSING, NO_BFD},
    LEFT("version", INSTANCE, "the nodes always use VRRP version 3"),
    LEFT("accept", INSTANCE, "the owner always accepts packets for the address"),
    HAS_NONE("no_accept", INSTANCE,
             "the owner always accepts packets for the address; hint: use a firewall rule to block them"),
    LEFT("no_virtual_ipaddress", INSTANCE, "an instance without an address has nothing to move"),
    LEFT("promote_secondaries", INSTANCE, "the guard restores secondary addresses that the kernel removes"),
    LEFT("skip_check_adv_addr", INSTANCE, ADVERTS),
    HAS_NONE("strict_mode", INSTANCE, STRICT),
    LEFT("debug", INSTANCE, "it has no effect in keepalived either"),
    USED("lvs_sync_daemon_interface", INSTANCE),
    USED("garp_master_delay", INSTANCE),
    USED("garp_master_repeat", INSTANCE),
    USED("garp_master_refresh", INSTANCE),
    USED("garp_master_refresh_repeat", INSTANCE),
    HAS_NONE("garp_lower_prio_delay", INSTANCE, AGAIN),
    HAS_NONE("garp_lower_prio_repeat", INSTANCE, AGAIN),
    HAS_NONE("garp_extra_if", INSTANCE, "only garp_master_refresh repeats the announcements"),
    HAS_NONE("vmac_garp_intvl", INSTANCE, "only garp_master_refresh repeats the announcements"),
    HAS_NONE("down_timer_adverts", INSTANCE, TIMING),
    LEFT("timer_expired_backup", INSTANCE, TIMING),
    LEFT("thread_timer_expired", INSTANCE, TIMING),
    LEFT("lower_prio_no_advert", INSTANCE, ADVERTS),
    LEFT("higher_prio_send_advert", INSTANCE, ADVERTS),
    LEFT("owner_ignore_adverts", INSTANCE, ADVERTS),
    LEFT("kernel_rx_buf_size", INSTANCE, PROCESSES),
    HAS_NONE("notify_priority_changes", INSTANCE | SYNC, "no command runs when only the priority changes"),
    USED("notify_master", INSTANCE | SYNC),
    USED("notify_backup", INSTANCE | SYNC),
    USED("notify_fault", INSTANCE | SYNC),
    USED("notify_stop", INSTANCE | SYNC),
    USED("notify", INSTANCE | SYNC),
    HAS_NONE("notify_deleted", INSTANCE, "a VIP that is deleted runs notify_stop"),
    HAS_NONE("notify_master_rx_lower_pri", INSTANCE,
             "'holdfast status' shows CONTESTED, and alerts report it"),
    {"authentication", INSTANCE, BLOCK_AUTH, IMPORT_NEEDLESS, PASSWORD},
    {"auth_hmac", INSTANCE, BLOCK_REST, IMPORT_NEEDLESS, PASSWORD},
    LEFT("auth_type", IN(BLOCK_AUTH) | INSTANCE, PASSWORD),
    LEFT("auth_pass", IN(BLOCK_AUTH) | INSTANCE, PASSWORD),

    /* --- vrrp_sync_group --- */
    OPENS("group", SYNC, BLOCK_VALUES),
    LEFT("global_tracking", SYNC, "the weights of the members count for the group"),
    LEFT("sync_group_tracking_weight", SYNC, "the weights of the members count for the group"),

    /* --- vrrp_script, vrrp_track_process, track_file --- */
    USED("script", IN(BLOCK_SCRIPT)),
    USED("interval", IN(BLOCK_SCRIPT)),
    USED("timeout", IN(BLOCK_SCRIPT)),
    USED("rise", IN(BLOCK_SCRIPT)),
    USED("fall", IN(BLOCK_SCRIPT)),
    USED("weight", IN(BLOCK_SCRIPT) | IN(BLOCK_PROCESS)),
    USED("user", IN(BLOCK_SCRIPT)),
    USED("init_fail", IN(BLOCK_SCRIPT)),
    USED("process", IN(BLOCK_PROCESS)),
    USED("full_command", IN(BLOCK_PROCESS)),
    USED("param_match", IN(BLOCK_PROCESS)),
    USED("quorum", IN(BLOCK_PROCESS)),
    USED("quorum_max", IN(BLOCK_PROCESS)),
    USED("delay", IN(BLOCK_PROCESS)),
    USED("terminate_delay", IN(BLOCK_PROCESS)),
    USED("fork_delay", IN(BLOCK_PROCESS)),
    USED("file", IN(BLOCK_FILE)),
    USED("weight", IN(BLOCK_FILE)),
    USED("init_file", IN(BLOCK_FILE)),

    /* --- virtual_server --- */
    USED("ip_family", SERVICE),
    USED("delay_loop", SERVICE | SERVER | CHECKS),
    USED("retry", SERVICE | SERVER | CHECKS),
    USED("delay_before_retry", SERVICE | SERVER | CHECKS),
    USED("connect_timeout", SERVICE | SERVER | CONNECTING),
    LEFT("warmup", SERVICE | SERVER | CHECKS, "the first checks start immediately"),
    USED("inhibit_on_failure", SERVICE | SERVER),
    USED("lb_algo", SERVICE),
    USED("lvs_sched", SERVICE),
    USED("lb_kind", SERVICE | SERVER),
    USED("lvs_method", SERVICE | SERVER),
    USED("persistence_timeout", SERVICE),
    USED("persistence_granularity", SERVICE),
    USED("persistence_engine", SERVICE),
    USED("protocol", SERVICE),
    LEFT("nat_mask", SERVICE, "it is obsolete in keepalived too"),
    USED("ops", SERVICE),
    USED("hashed", SERVICE),
    USED("flag-1", SERVICE),
    USED("flag-2", SERVICE),
    USED("flag-3", SERVICE),
    USED("sh-port", SERVICE),
    USED("sh-fallback", SERVICE),
    USED("mh-port", SERVICE),
    USED("mh-fallback", SERVICE),
    LEFT("ha_suspend", SERVICE, "all nodes check the servers, so their state is known after a failover"),
    USED("virtualhost", SERVICE | SERVER | HTTP | URL),
    LEFT("snmp_name", SERVICE | SERVER, REPORTS),
    USED("alpha", SERVICE | SERVER | CHECKS),
    LEFT("omega", SERVICE, "the service has no command to run when it is stopped"),
    USED("quorum", SERVICE),
    USED("hysteresis", SERVICE),
    USED("quorum_up", SERVICE),
    USED("quorum_down", SERVICE),
    USED("weight", SERVICE | SERVER),
    USED("sorry_server", SERVICE),
    LEFT("sorry_server_inhibit", SERVICE, "existing connections stay open until they end"),
    USED("sorry_server_lvs_method", SERVICE),
    OPENS("real_server", SERVICE, BLOCK_SERVER),
    USED("uthreshold", SERVER),
    USED("lthreshold", SERVER),
    USED("notify_up", SERVER),
    USED("notify_down", SERVER),

    /* --- checks --- */
    OPENS("HTTP_GET", SERVER, BLOCK_HTTP),
    OPENS("SSL_GET", SERVER, BLOCK_HTTP),
    OPENS("TCP_CHECK", SERVER, BLOCK_TCP),
    OPENS("SMTP_CHECK", SERVER, BLOCK_SMTP),
    OPENS("MISC_CHECK", SERVER, BLOCK_MISC),
    OPENS("DNS_CHECK", SERVER, BLOCK_DNS),
    OPENS("UDP_CHECK", SERVER, BLOCK_UDP),
    OPENS("PING_CHECK", SERVER, BLOCK_PING),
    OPENS("FILE_CHECK", SERVER, BLOCK_FILE_CHECK),
    {"BFD_CHECK", SERVER, BLOCK_REST, IMPORT_MISSING,
     "BFD is not supported; hint: use a check that connects to the server"},
    USED("nb_get_retry", HTTP),
    USED("connect_ip", CONNECTING),
    USED("connect_port", CONNECTING),
    USED("bindto", CONNECTING),
    USED("bind_if", CONNECTING),
    HAS_NONE("bind_port", CONNECTING, "the kernel chooses the source port of a check"),
    USED("fwmark", CONNECTING),
    LEFT("log_all_failures", CHECKS, "'holdfast ipvs status' shows the last check of each server"),
    OPENS("url", HTTP, BLOCK_URL),
    LEFT("http_protocol", HTTP, "the check uses HTTP/1.1 and closes the connection"),
    LEFT("enable_sni", HTTP, "the host name is always sent to the server"),
    USED("sni_name", HTTP),
    LEFT("fast_recovery", HTTP, "a check sends only one request"),
    LEFT("tls_compliant", HTTP | URL, "a server may close the connection without a TLS shutdown"),
    USED("path", URL),
    USED("digest", URL),
    USED("status_code", URL),
    USED("regex", URL),
    USED("regex_no_match", URL),
    HAS_NONE("regex_options", URL,
             "put the options at the start of the expression: (?i) for caseless, (?s) for dotall"),
    HAS_NONE("regex_min_offset", URL, "the whole response is searched, up to 256 KB"),
    HAS_NONE("regex_max_offset", URL, "the whole response is searched, up to 256 KB"),
    LEFT("regex_stack", URL, PROCESSES),
    USED("helo_name", IN(BLOCK_SMTP)),
    OPENS("host", IN(BLOCK_SMTP), BLOCK_HOST),
    USED("misc_path", IN(BLOCK_MISC)),
    USED("misc_timeout", IN(BLOCK_MISC)),
    USED("misc_dynamic", IN(BLOCK_MISC)),
    USED("user", IN(BLOCK_MISC)),
    USED("type", IN(BLOCK_DNS)),
    USED("name", IN(BLOCK_DNS)),
    USED("payload", IN(BLOCK_UDP)),
    USED("require_reply", IN(BLOCK_UDP)),
    HAS_NONE("min_reply_length", IN(BLOCK_UDP), "use 'check udp match EXPRESSION'; see ocf_holdfast_IPVS(7)"),
    HAS_NONE("max_reply_length", IN(BLOCK_UDP), "use 'check udp match EXPRESSION'; see ocf_holdfast_IPVS(7)"),
    USED("track_file", IN(BLOCK_FILE_CHECK)),
    USED("weight", IN(BLOCK_FILE_CHECK)),
    HAS_NONE("dynamic", IN(BLOCK_FILE_CHECK),
             "the value in the file changes the weight unless the check has 'weight 0'"),
    USED("ca", IN(BLOCK_SSL)),
    USED("certificate", IN(BLOCK_SSL)),
    USED("key", IN(BLOCK_SSL)),
    HAS_NONE("password", IN(BLOCK_SSL), "the key must not be protected by a password"),
};

const struct import_word *import_word_in(enum import_block block, const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if ((words[i].in & IN(block)) != 0 && strcmp(words[i].name, name) == 0)
            return &words[i];
    /* This is the block's name since keepalived 2.1. */
    return block == BLOCK_TOP && strcmp(name, "track_file") == 0 ? import_word_in(block, "vrrp_track_file")
                                                                 : NULL;
}

const struct import_word *import_word_anywhere(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (strcmp(words[i].name, name) == 0)
            return &words[i];
    return NULL;
}

const char *import_word_near(enum import_block block, const char *name)
{
    const char *candidate[HF_ARRAY_LENGTH(words)];
    size_t count = 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if ((words[i].in & IN(block)) != 0)
            candidate[count++] = words[i].name;
    return crm_near_miss(name, candidate, count);
}

const char *import_block_name(enum import_block block)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (words[i].opens == block)
            return words[i].name;
    return "the top level of the file";
}

bool import_word_is_outer(const char *name)
{
    const struct import_word *word = import_word_in(BLOCK_TOP, name);

    return word != NULL && word->opens != BLOCK_NONE && (word->in & ~TOP) == 0 &&
           import_word_anywhere(name) == word;
}
