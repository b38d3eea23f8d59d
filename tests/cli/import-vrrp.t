import: the VRRP settings of a keepalived.conf keep their meaning, or need a look.
show DEFINITIONS LINES [OPTION...] imports one instance with these lines; ", " stands for a line end.
$ show() {
>     printf '%s\nvrrp_instance V {\n interface eth0\n virtual_router_id 1\n virtual_ipaddress { 192.0.2.1/24 }\n %s\n}\n' "$1" "$2" |
>         sed 's/, /\n/g' >k.conf
>     holdfast import k.conf --id a --node a "${@:3}" | sed -n '/^# Needs a look/,/^#$/s/^#   //p
>         s/.*vrid=1 \(.*\) \\$/\1/p; s/^ *meta .* \(resource-stickiness\)/\1/p; /^location/p'
> }
$ pair() { show "$1" "@a priority 110, @b priority 100, $2" --peer k.conf --peer-id b; }
$ # Each command keeps its interval, which is also its default timeout.
$ show 'vrrp_script s { script "sleep 6", interval 10 }, vrrp_script t { script true, interval 60, timeout 40, fall 3, rise 2, init_fail }' 'track_script { s, t }'
track_script="interval=10 timeout=10 sleep 6; fall=3 rise=2 init=failed interval=60 timeout=40 true" garp_master_refresh=0
$ # There is no shell, so its characters stay text.
$ show 'vrrp_script s { script "curl http://h/?a=1&b=2;c \"x y\" $HOME" }' 'track_script { s }'
track_script="interval=1 timeout=1 curl 'http://h/?a=1&b=2;c' 'x y' '$HOME'" garp_master_refresh=0
$ show 'vrrp_script s { script "ps ax | grep x" }, vrrp_script t { script killall -0 x }, vrrp_script u { script "</dev/tcp/127.0.0.1/22" }' 'track_script { s, t, u }'
line 1: keepalived uses no shell, so '|' is an argument of the program, and it stays one
  hint: write sh -c '...' if a shell was intended
line 2: keepalived ignores the words after 'killall', and so does the import
  hint: put the whole command in quotes to pass them
track_script="interval=1 timeout=1 ps ax '|' grep x; interval=1 timeout=1 killall; interval=1 timeout=1 bash -c '</dev/tcp/127.0.0.1/22'" garp_master_refresh=0
$ # Users.
$ show 'global_defs { script_user mon staff, enable_script_security }, vrrp_script s { script a, user postgres }, vrrp_script t { script b }, vrrp_script u { script c, user root }' 'track_script { s, t, u }'
line 2: enable_script_security: Holdfast does not check who can write a script
  hint: make sure that only its user can
track_script="user=postgres interval=1 timeout=1 a; user=mon:staff interval=1 timeout=1 b; interval=1 timeout=1 c" garp_master_refresh=0
$ # Weights, and reverse.
$ pair 'vrrp_script s { script a, weight 20 reverse, fall 2 }, vrrp_script t { script b, weight 5 }' 'track_script { s, t weight -254 }, track_interface { eth1 weight -30 reverse, eth2 weight 10 }'
line 15: the weight 10 of eth2 does not exceed the priority difference, 10, so its failure alone does not move the address
track_interface=eth2:10 track_script="weight=30 interval=1 ! grep -qx 1 /sys/class/net/eth1/carrier; weight=-20 fall=2 interval=1 timeout=1 ! a; weight=-253 interval=1 timeout=1 b" garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ show 'vrrp_script s { script a, weight -20 }' 'track_script { s }, priority 255'
line 7: s is not tracked: keepalived ignores it with priority 255, because it has a weight
line 8: priority: no node is preferred, so there is no failback
  hint: add --peer FILE, the other machine's file, to keep the preference
garp_master_refresh=0
$ # Files.
$ pair 'track_file f { file /run/f }, track_file g { file "/run/g g", weight 3 reverse, init_file 2 overwrite }' 'track_file { f, g }'
track_script="file=/run/f times=1; file='/run/g g' reset=2 times=-3" garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ show 'track_file f { file /run/f, init_file }, track_file g { file /run/g }, track_file h { file /run/h }' 'track_file { f weight 0, g weight 0 reverse, h weight -254 }'
track_script="! file=/run/f create=0; file=/run/g; ! file=/run/h times=254" garp_master_refresh=0
resource-stickiness=0
$ # Processes.
$ show 'vrrp_track_process p { process queue-worker }, vrrp_track_process q { process nginx, quorum 2, quorum_max 9, delay 3, fork_delay 0.5 }, vrrp_track_process r { process backup, quorum_max 0 }' 'track_process { p, q, r }'
track_script="process=queue-worker; process=nginx min=2 max=9 down_delay=3 up_delay=0.5; process=backup min=0 max=0" garp_master_refresh=0
$ show 'vrrp_track_process p { process /bin/py "a b" c }, vrrp_track_process q { process /bin/x, full_command }, vrrp_track_process r { process x -v, param_match initial }, vrrp_track_process s { process a-very-long-process-name }' 'track_process { p, q, r, s }'
line 6: the kernel keeps 15 characters of a process name, so keepalived never found 'a-very-long-process-name'; here the first 15 are compared
track_script="process=/bin/py args=exact 'a b' c; process=/bin/x args=first; process=x args=prefix -v; process=a-very-long-process-name" garp_master_refresh=0
$ # A weight for the instance's own interface is ignored.
$ pair '' 'track_interface { eth0 weight 25 }'
garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ # In a sync group the members' weights count only on request; the group's own always do.
$ pair 'vrrp_script s { script a, weight -20 }, vrrp_script t { script b, weight -30 }, vrrp_sync_group G { group { V }, track_script { t } }' 'track_script { s }, track_interface { eth1 weight -20 }'
line 13: s is not tracked: keepalived ignores it in a sync group without sync_group_tracking_weight, because it has a weight
track_interface=eth1:-20 track_script="weight=-30 interval=1 timeout=1 b" garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ pair 'vrrp_script s { script a, weight -20 }, vrrp_sync_group G { group { V }, sync_group_tracking_weight }' 'track_script { s }'
track_script="weight=-20 interval=1 timeout=1 a" garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ # Under keepalived a weight that only one member tracks does not move the group.
$ two='vrrp_script s { script a, weight -20 }, vrrp_sync_group G { group { V, W }, sync_group_tracking_weight }, vrrp_instance W { interface eth1, virtual_router_id 2, virtual_ipaddress { 198.51.100.1/24 }'
$ pair "$two }" 'track_script { s }' | grep -o 's is not tracked.*'
s is not tracked: a weight moves a sync group only if all its members track it
$ pair "$two, track_script { s } }" 'track_script { s }' | grep -o 's is not tracked.*' || echo none
none
$ # preempt_delay and nopreempt, which keepalived ignores with state MASTER.
$ pair '' 'preempt_delay 300'
preempt_delay=300 garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ pair '' '@a state MASTER, preempt_delay 300, nopreempt'
line 9: keepalived ignores preempt_delay with 'state MASTER', and so does the import
line 10: keepalived ignores nopreempt with 'state MASTER', and so does the import
line 9: keepalived ignores preempt_delay with nopreempt, and so does the import
garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ pair '' 'nopreempt'
garp_master_refresh=0
resource-stickiness=600
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ pair '' '@b nopreempt'
garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ pair 'vrrp_script s { script a, weight -20 }' '@a nopreempt, track_script { s }'
line 10: only one machine has nopreempt, so under keepalived the weight of s moved the address in one direction only; here it can move it in both
track_script="weight=-20 interval=1 timeout=1 a" garp_master_refresh=0
resource-stickiness=9
location V-prefers V-clone rule $role=Promoted 1: #uname eq a
$ # Settings that differ between the machines.
$ pair 'vrrp_script s { interval 1, @a script "ping b", @b script "ping a", }' 'track_script { s }, @b track_interface { eth1 }, @a garp_master_delay 1'
line 1: only the other machine (k.conf, line 3) has 'script ping a': it is not imported
line 2: the other machine (k.conf) does not have 'script ping b': here it applies to all nodes
line 5: only the other machine (k.conf, line 12) has 'track_interface { eth1 }': it is not imported
line 13: the other machine (k.conf) does not have 'garp_master_delay 1': here it applies to all nodes
track_script="interval=1 timeout=1 ping b" garp_master_delay=1 garp_master_refresh=0
resource-stickiness=0
location V-prefers V-clone rule $role=Promoted 10: #uname eq a
$ # Announcements have keepalived's defaults.
$ show 'global_defs { vrrp_min_garp }, global_defs { vrrp_garp_master_refresh 30 }' ''
garp_master_delay=0 garp_master_repeat=1 garp_master_refresh=30
$ # What cannot be kept needs a look.
$ show 'global_defs { vrrp_strict, vrrp_startup_delay 5, enable_snmp_vrrp, router_id A }' 'dont_track_primary, no_accept, strict_mode off, advert_int 3, priority 90, use_vmac vm0'
line 1: vrrp_strict: the owner accepts packets for the address; in strict mode keepalived dropped them
line 2: vrrp_startup_delay: a node takes part as soon as it starts; preempt_delay postpones the failback
line 3: enable_snmp_vrrp: there is no SNMP agent; 'holdfast status --json' shows the statistics
line 9: dont_track_primary: a node whose interface is down offers the address to the others
line 10: no_accept: the owner always accepts packets for the address
  hint: use a firewall rule to block them
line 12: advert_int: keepalived tolerated 9 s of silence before a failover; here the lease decides, and a shorter outage can move the address
line 13: priority: no node is preferred, so there is no failback
  hint: add --peer FILE, the other machine's file, to keep the preference
line 14: 'vm0' is not kept: Holdfast names the interface itself and uses the standard MAC address
  hint: check firewall rules that use them
use_vmac=true garp_master_refresh=0
$ show 'global_defs { vrrp_gna_interval 0.5 }, vrrp_script s { script "pidof keepalived" }' 'track_script { s }'
line 1: vrrp_gna_interval: IPv6 has no interval of its own: garp_interval applies
line 2: this refers to keepalived itself, which will no longer run
track_script="interval=1 timeout=1 pidof keepalived" garp_master_refresh=0
$ # An address without a prefix is a host address, and a service without servers is no fault of the VIP.
$ printf 'vrrp_instance V {\n virtual_ipaddress { 192.0.2.1 }\n}\nvirtual_server 192.0.2.1 80 {\n real_server 10.0.0.1 80 {\n}\n}\n' | holdfast import - | grep 'params ip'
    params ip=192.0.2.1/32 garp_master_refresh=0 \
