VIPs without layer 2: what the command line refuses, and how the scheduler treats an anycast VIP.
$ holdfast configure node 1: n1; holdfast configure node 2: n2
Created node n1.
Created node n2.
$ holdfast --force configure haproxy 192.0.2.10/32 to 192.0.2.21 announce=anycast
Created clone vip-clone, resource vip (192.0.2.10), clone haproxy-clone, resource haproxy and constraint vip-with-haproxy-clone.
Disabled fencing (stonith-enabled=false).
vip will be placed on every node where haproxy-clone is running.
$ holdfast configure show vip-clone vip-with-haproxy-clone
clone vip-clone vip \
	meta promotable=true promoted-node-max=1 clone-node-max=1 interleave=true
colocation vip-with-haproxy-clone 1000: vip-clone:Promoted haproxy-clone
$ holdfast --force configure vip 192.0.2.11 announce=anycast sync_group=all
holdfast: vip2: an anycast VIP has no owner, so it cannot have a lock or a sync group
[3]
$ holdfast --force configure vip 192.0.2.11 announce=none lock=none
holdfast: vip2: lock=none requires announce=arp, because only VRRP could choose the owner
[3]
$ holdfast --force configure vip 192.0.2.11 announce=none probe_port=22
holdfast: vip2: probe_port: expected an unused port, because it is closed on all nodes but the owner, found '22'
[3]
$ holdfast --force resource param vip set withdraw_delay 20
holdfast: vip: withdraw_delay must be at most 15 seconds
[3]
$ holdfast resource move vip n1
holdfast: vip is an anycast VIP, so it has no owner that could change
hint: to withdraw it from a node, run 'holdfast resource ban vip NODE'
[3]
$ for n in n1 n2; do holdfast node attribute $n set master-vip 1000 >/dev/null; done
$ step() { holdfast simulate -x "$CIB_file" -S -O next.xml --quorum true "$@" && mv next.xml "$CIB_file"; }
$ step --node-up n1 --node-up n2 | grep -E 'Resource action: .* (start|promote|demote|stop) on'
  * Resource action: vip:0           start on n1
  * Resource action: vip:1           start on n2
  * Resource action: haproxy:0       start on n1
  * Resource action: haproxy:1       start on n2
  * Resource action: vip:0           promote on n1
  * Resource action: vip:1           promote on n2
$ holdfast --force resource ban haproxy-clone n2 >/dev/null
$ step | grep -E 'Resource action: .* (start|promote|demote|stop) on'
  * Resource action: vip             demote on n2
  * Resource action: vip             stop on n2
  * Resource action: haproxy         stop on n2
