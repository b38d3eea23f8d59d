import: a keepalived.conf as a configuration.
$ cat >pair.conf <<'X'
> global_defs { notification_email { admin@example.org } smtp_server 10.0.0.5 25
>   router_id A }
> vrrp_script chk {
>   script "/no/such/check"
>   interval 3
>   weight 5
>   fall 2 rise 2 }
> vrrp_instance VI_1 {
>     state MASTER   # at first
>     interface eth0
>     virtual_router_id 51
>     @a priority 101
>     @b priority 90
>     virtual_ipaddress { 192.0.2.10/24 }
>     track_script { chk }
>     intreface eth1
> }
> X
$ holdfast import pair.conf --id a --peer pair.conf --peer-id b --node a
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 1: without smtp_alert keepalived sent no mail when an address moved; here every failover is mailed
#   line 4: there is no /no/such/check on this machine: it must exist and be executable on every node
#   line 7: 'rise' is on the same line as 'fall', so keepalived ignores it
#   line 9: both files have state MASTER: under keepalived both machines started with the address
#   line 15: the weight 5 of chk does not exceed the priority difference, 11, so its failure alone does not move the address
#   line 16: keepalived ignores 'intreface'; did you mean 'interface'?
#
# Programs that this machine lacks, and every node needs:
#   line 4: /no/such/check
#
# Not needed:
#   line 2 router_id: node names come from corosync.conf
#   line 9 state: the cluster decides which node has the address first
#   line 13: not for this machine, whose id is 'a'
#     hint: set it with --id
#
primitive VI_1 ocf:holdfast:VIP \
    params ip=192.0.2.10/24 nic=eth0 vrid=51 track_script="weight=5 fall=2 interval=3 timeout=3 /no/such/check" garp_master_refresh=0 \
    op start interval=0s timeout=20s op stop interval=0s timeout=20s \
    op promote interval=0s timeout=30s op demote interval=0s timeout=20s \
    op monitor interval=10s timeout=20s role=Promoted \
    op monitor interval=11s timeout=20s role=Unpromoted
clone VI_1-clone VI_1 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true resource-stickiness=0
location VI_1-prefers VI_1-clone rule $role=Promoted 11: #uname eq a
alert mail smtp attributes server=10.0.0.5:25 to "admin@example.org"
property stonith-enabled=false
$ holdfast import pair.conf --id b --explain
   1  global_defs {                                 
   1    notification_email {                        -> recipients of the alert
                                                       look: without smtp_alert keepalived sent no mail when an address moved; here every failover is mailed
   1      admin@example.org                         -> a recipient of the alert
   1    smtp_server 10.0.0.5 25                     -> server of the alert
   2    router_id A                                    not needed: node names come from corosync.conf
   3  vrrp_script chk {                             -> track_script of the address
   4    script "/no/such/check"                     -> track_script of the address
                                                       look: there is no /no/such/check on this machine: it must exist and be executable on every node
   5    interval 3                                  -> interval=3 in track_script
   6    weight 5                                    -> the weight in track_script
   7    fall 2 rise 2                               -> fall=2 in track_script
                                                       look: 'rise' is on the same line as 'fall', so keepalived ignores it
   8  vrrp_instance VI_1 {                          -> VI_1 and its clone VI_1-clone
   9    state MASTER                                   not needed: the cluster decides which node has the address first
  10    interface eth0                              -> nic=eth0
  11    virtual_router_id 51                        -> vrid=51
  12    @a priority 101                                not needed: not for this machine, whose id is 'b'; hint: set it with --id
  13    priority 90                                    not here: no node is preferred, so there is no failback; hint: add --peer FILE, the other machine's file, to keep the preference
  14    virtual_ipaddress {                         -> ip of VI_1
  14      192.0.2.10/24                             -> an address of VI_1
  15    track_script {                              
  15      chk                                       -> track_script
                                                       look: the weight 5 of chk moves the address here; under keepalived it did so only if the priorities differed by less than 5; hint: add --peer FILE to keep that
  16    intreface eth1                                 without effect: keepalived ignores 'intreface'; did you mean 'interface'?
$ holdfast --force import pair.conf --id a --apply >/dev/null; holdfast configure show VI_1 mail
Created clone VI_1-clone, resource VI_1 (192.0.2.10/24) and alert mail.
Disabled fencing (stonith-enabled=false).
primitive VI_1 ocf:holdfast:VIP \
	params ip=192.0.2.10/24 nic=eth0 vrid=51 track_script="weight=5 fall=2 interval=3 timeout=3 /no/such/check" garp_master_refresh=0 \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op promote interval=0s timeout=30s \
	op demote interval=0s timeout=20s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted
alert mail smtp \
	attributes server=10.0.0.5:25 \
	to { admin@example.org }
$ holdfast import pair.conf --id a --apply
# Needs a look:
#   line 1: without smtp_alert keepalived sent no mail when an address moved; here every failover is mailed
#   line 4: there is no /no/such/check on this machine: it must exist and be executable on every node
#   line 7: 'rise' is on the same line as 'fall', so keepalived ignores it
#   line 12: priority: no node is preferred, so there is no failback
#     hint: add --peer FILE, the other machine's file, to keep the preference
#   line 15: the weight 5 of chk moves the address here; under keepalived it did so only if the priorities differed by less than 5
#     hint: add --peer FILE to keep that
#   line 16: keepalived ignores 'intreface'; did you mean 'interface'?
#
# Programs that this machine lacks, and every node needs:
#   line 4: /no/such/check
#
# Not needed:
#   line 2 router_id: node names come from corosync.conf
#   line 9 state: the cluster decides which node has the address first
#   line 13: not for this machine, whose id is 'a'
#     hint: set it with --id
#
holdfast: line 1: primitive VI_1 already exists
hint: to change it, use 'holdfast configure set', 'edit' or 'load update'
[3]
$ printf 'virtual_server 192.0.2.10 80 {\n lb_kind DR\n real_server 10.0.0.1 8080 {\n TCP_CHECK { nb_get_retry 3\n connect_timeout 3 } }\n real_server 10.0.0.2 80 { HTTP_GET { url { path / } } } }\n' | holdfast import -
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 1: no protocol is set, so keepalived balances UDP; the import uses TCP because the checks do
#   line 1: no vrrp_instance in this file has the address: also import the file that has it, or run 'holdfast configure vip 192.0.2.10'
#   line 3: forwarding method dr cannot change the port: the server receives packets on port 80, not 8080
#   line 4: keepalived ignores nb_get_retry here (the keyword is 'retry'): a check is retried once, not 3 times
#
primitive ipvs-192.0.2.10-80 ocf:holdfast:IPVS \
    params service=192.0.2.10:80 scheduler=wlc method=dr options="initial up on-down cut attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="10.0.0.1:80 own-check tcp every 60s timeout 3s retries 1 retry-after 1s, 10.0.0.2:80 own-check http / status 200-299 every 60s timeout 5s retries 1 retry-after 3s" \
    op start interval=0s timeout=20s op stop interval=0s timeout=20s op monitor interval=10s timeout=20s
clone ipvs-192.0.2.10-80-clone ipvs-192.0.2.10-80 meta interleave=true
$ printf '\xef\xbb\xbfvrrp_instance V {\r\n virtual_ipaddress {\r\n 192.0.2.1\r\n }\r\n}\r\n' | holdfast import - | grep params
    params ip=192.0.2.1/32 garp_master_refresh=0 \
$ holdfast import
holdfast: wrong usage of 'import': an argument is missing
hint: usage: import FILE [--peer FILE] [--explain] [--apply]
[2]
$ holdfast import nothing.conf
holdfast: cannot open nothing.conf: No such file or directory
[1]
$ holdfast import pair.conf --pear x
holdfast: wrong usage of 'import': unknown option '--pear'
hint: usage: import FILE [--peer FILE] [--explain] [--apply]
[2]
$ printf 'vrrp_instance crm {\n virtual_ipaddress { 192.0.2.1 label eth0:1 scope global } }\n' | holdfast import - | grep 'line 2'
#   line 2: label: labels are not supported: 'ip address' shows the address, but ifconfig does not
$ cat >resources <<'X'
> # {of the shop}
> a 192.0.2.10/eth0 IPv6addr::2001:db8::10/64/eth0 \
> #   old \
>     IPaddr2::10.0.0.10/255.255.255.0/eth1:0/10.0.0.255 LVM::vg0 ldirectord::shop.cf own-script::x
> X
$ printf 'node b c\nauto_failback No\nrespawn hacluster /usr/lib/heartbeat/ipfail\n' >ha.cf
$ holdfast import resources | grep -v '^ *op '
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 2: ha.cf has no node a
#   line 2: /etc/ha.d/resource.d/own-script must be on every node.  As under heartbeat, a failed start or stop counts, but there is no monitor
#
# Not needed:
#   ha.cf line 1 node: node names come from corosync.conf
#   ha.cf line 3 respawn: the VIP tracks the 'ping' hosts itself
#
primitive vip ocf:holdfast:VIP \
    params ip="192.0.2.10 2001:db8::10/64" nic=eth0 sync_group=vip \
clone vip-clone vip \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true resource-stickiness=200
primitive vip-2 ocf:holdfast:VIP \
    params ip=10.0.0.10/24 nic=eth1 sync_group=vip \
clone vip-2-clone vip-2 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true resource-stickiness=200
primitive LVM ocf:heartbeat:LVM params volgrpname=vg0 op monitor interval=20s timeout=40s
primitive ldirectord ocf:heartbeat:ldirectord params configfile=/etc/ha.d/shop.cf op monitor interval=20s timeout=40s
primitive own-script ocf:holdfast:command params start="/etc/ha.d/resource.d/own-script x start" stop="/etc/ha.d/resource.d/own-script x stop" strict=true status="/etc/ha.d/resource.d/own-script x status" \
group services LVM ldirectord own-script
colocation vip-2-with-vip inf: vip-2-clone:Promoted vip-clone:Promoted
location vip-prefers vip-clone role=Promoted 100: a
colocation services-with-vip inf: services vip-clone:Promoted
order services-after-vip Mandatory: vip-clone:promote services:start
$ holdfast import ha.cf
holdfast: ha.cf cannot be imported by itself
hint: import the haresources file in the same directory, which also reads ha.cf
[2]
