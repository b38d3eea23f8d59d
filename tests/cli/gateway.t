configure gateway: creating, changing, exporting and deleting a gateway, and the arguments that are refused.
$ printf 'node 1: n1\nnode 2: n2\n' | holdfast configure
Created node n1 and node n2.
$ holdfast configure gateway inside=10.0.0.10/24 outside=10.1.0.10/24
holdfast: refused (--force overrides): primitive gateway-inside: agent ocf:holdfast:VIP is not installed on this machine (looked for TESTS/ocf/resource.d/holdfast/VIP)
[3]
$ holdfast --force --dry-run configure gateway inside=10.0.0.10/24 outside=10.1.0.10/24 >/dev/null 2>&1; holdfast configure show
node 1: n1
node 2: n2
$ holdfast --force configure gateway inside=10.0.0.10/24 outside=10.1.0.10/24; holdfast configure property stonith-enabled=false
holdfast: warning: no resource can start, because there is no fence device
hint: a gateway needs none; run 'holdfast configure property stonith-enabled=false'
Created clone gateway-inside-clone, resource gateway-inside (10.0.0.10), clone gateway-outside-clone, resource gateway-outside (10.1.0.10), clone gateway-conntrackd-clone, resource gateway-conntrackd, constraint gateway-nodes and constraint gateway-conntrackd-first.
hint: load the same firewall rules on both nodes; for NAT, use 'snat to' the outside VIP, not 'masquerade'
Disabled fencing (stonith-enabled=false).
$ holdfast configure show gateway-inside gateway-conntrackd gateway-nodes gateway-conntrackd-first
primitive gateway-inside ocf:holdfast:VIP \
	params ip=10.0.0.10 cidr_netmask=24 sync_group=gateway reset_clients=false forward=true prepare_step="timeout=5 on-failure=continue ocf:holdfast:conntrackd sync_group=gateway" \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op promote interval=0s timeout=30s \
	op demote interval=0s timeout=20s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted
primitive gateway-conntrackd ocf:holdfast:conntrackd \
	params sync_group=gateway vip=gateway-inside nodes="n1 n2" ignore="10.0.0.10 10.1.0.10" \
	meta failure-timeout=60s \
	op start interval=0s timeout=30s \
	op stop interval=0s timeout=20s \
	op monitor interval=2s timeout=30s
location gateway-nodes { gateway-inside-clone gateway-outside-clone gateway-conntrackd-clone } \
	rule -inf: #uname ne n1 and #uname ne n2
order gateway-conntrackd-first Optional: gateway-conntrackd-clone:start ( gateway-inside-clone:promote gateway-outside-clone:promote )
$ holdfast --force configure gateway inside=10.0.0.10/24 outside=10.1.0.10/24
Nothing changed.
$ holdfast --force resource param gateway-outside set track_interface eth2
Set parameter track_interface=eth2 on resource gateway-outside.
$ holdfast --force configure gateway inside=10.0.0.10/24,2001:db8::10/64 outside-nic=eth1 sync=10.9.0.1,10.9.0.2 port=3790 commit-timeout=500ms
Set parameter 'ip' on resource gateway-inside.
Set parameter 'prepare_step' on resource gateway-inside.
Set parameter nic=eth1 on resource gateway-outside.
Set parameter 'ignore' on resource gateway-conntrackd.
Set parameter 'addresses' on resource gateway-conntrackd.
Set parameter port=3790 on resource gateway-conntrackd.
Removed parameter 'cidr_netmask' from resource gateway-inside.
$ holdfast resource param gateway-conntrackd; holdfast configure show --short | tee site
sync_group=gateway
vip=gateway-inside
nodes=n1 n2
ignore=10.0.0.10 2001:db8::10 10.1.0.10
addresses=10.9.0.1 10.9.0.2
port=3790
gateway inside=10.0.0.10/24,2001:db8::10/64 outside=10.1.0.10/24 outside-track_interface=eth2 outside-nic=eth1 nodes=n1,n2 sync=10.9.0.1,10.9.0.2 port=3790 commit-timeout=500ms
property cib-bootstrap-options: \
	stonith-enabled=false
$ holdfast --force apply site
Configuration unchanged.
$ holdfast --force configure gateway nodes=n2,n1
holdfast: the addresses in sync= belong to the previous nodes
hint: give sync= again, in the order of nodes=
[3]
$ holdfast --force configure gateway sync= port= commit-timeout= outside-nic= inside=10.0.0.11/24 >/dev/null; holdfast configure show --short
gateway inside=10.0.0.11/24 outside=10.1.0.10/24 outside-track_interface=eth2 nodes=n1,n2
property cib-bootstrap-options: \
	stonith-enabled=false
$ for word in inside= inside=10.1.0.10 inside=10.0.0.300 inside=10.0.0.1/33 inside=id=x nodes=n1 nodes=n1,n1 sync=10.9.0.1 sync=10.9.0.1,::1 \
>     port=0 commit-timeout=1min id=a:b inside-forward=false inside-prepare_step=true inside-nic eth0 id=other; do
>     holdfast --force configure gateway "$word" 2>&1 | head -1
> done
holdfast: the gateway needs an inside address, as in inside=192.0.2.10/24
holdfast: address 10.1.0.10 already belongs to resource gateway-outside
holdfast: '10.0.0.300' is neither an address nor a host name that resolves
holdfast: found '10.0.0.1/33', expected a prefix length from 1 to 32 after the address
holdfast: the gateway needs an inside address, as in inside=192.0.2.10/24
holdfast: found 'nodes=n1', expected two different nodes, as in nodes=a,b
holdfast: found 'nodes=n1,n1', expected two different nodes, as in nodes=a,b
holdfast: found 'sync=10.9.0.1', expected one address for each of the two nodes, both IPv4 or both IPv6
holdfast: found 'sync=10.9.0.1,::1', expected one address for each of the two nodes, both IPv4 or both IPv6
holdfast: found 'port=0', expected a number from 1 to 65535
holdfast: found 'commit-timeout=1min', expected a time from 100ms to 25s
holdfast: found 'id=a:b', expected at most 40 letters, digits and . _ -
holdfast: the gateway sets the parameter forward of its inside VIP itself
holdfast: the gateway sets the parameter prepare_step of its inside VIP itself
holdfast: found 'inside-nic', expected inside=, outside=, inside-PARAMETER=, outside-PARAMETER=, nodes=, sync=, port=, commit-timeout= or id=
holdfast: found 'eth0', expected inside=, outside=, inside-PARAMETER=, outside-PARAMETER=, nodes=, sync=, port=, commit-timeout= or id=
holdfast: the gateway needs an inside address, as in inside=192.0.2.10/24
$ holdfast configure gateway nodes=n1,n9
holdfast: refused (--force overrides): node 'n9' does not exist
[3]
$ holdfast --force configure gateway id=second inside=10.2.0.10/24 outside=10.3.0.10/24
holdfast: node n1 already replicates its connections with gateway-conntrackd
hint: a node can belong to one gateway only; add VIPs to its sync group
[3]
$ holdfast configure location near gateway-inside-clone role=Promoted 10: n1; holdfast configure delete gateway
Created constraint near.
holdfast: clone gateway-inside-clone is referred to by rsc_location near
hint: delete them together, or use --force, which also deletes the references
[3]
$ holdfast configure delete gateway near; holdfast configure show
Deleted clone gateway-inside-clone, resource gateway-inside (10.0.0.11), clone gateway-outside-clone, resource gateway-outside (10.1.0.10), clone gateway-conntrackd-clone, resource gateway-conntrackd, constraint gateway-nodes, constraint gateway-conntrackd-first and 1 more.
node 1: n1
node 2: n2
property cib-bootstrap-options: \
	stonith-enabled=false
$ holdfast configure delete gateway
holdfast: 'gateway' does not exist
[3]
$ holdfast configure node 3: n3; holdfast --force configure gateway inside=10.0.0.10/24 outside=10.1.0.10/24
Created node n3.
holdfast: a gateway runs on two nodes, and this cluster has 3
hint: name the two nodes, as in nodes=a,b
[3]
$ holdfast --force --json configure gateway inside=10.0.0.10/24 outside=10.1.0.10/24 nodes=n3,n1 id=edge | grep -v '^    '
{
  "id": "edge",
  "inside": "edge-inside",
  "outside": "edge-outside",
  "conntrackd": "edge-conntrackd"
}
$ holdfast --force configure primitive other-inside Dummy; holdfast --force configure gateway id=other inside=10.2.0.10/24 outside=10.3.0.10/24
Created resource other-inside.
holdfast: 'other-inside' already exists and is not part of this gateway
hint: choose another name with id=NAME
[3]
$ holdfast --force configure gateway id=$'s\325cond' inside=10.2.0.10/24 outside=10.3.0.10/24 2>/dev/null
[2]
$ holdfast configure delete other-inside; holdfast simulate -x cib.xml --node-up n1 --node-up n2 --node-up n3 --quorum true -S -O up.xml >/dev/null; holdfast --file up.xml status --brief | grep conntrackd
Deleted resource other-inside.
  edge-conntrackd-clone n1 n3
