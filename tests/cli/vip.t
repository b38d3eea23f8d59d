configure vip: one line makes a VIP; moving, banning and status of it.
$ printf 'node 1: n1\nnode 2: n2\n' | holdfast configure
Created node n1 and node n2.
$ holdfast configure vip 10.0.0.10/24
holdfast: refused (--force overrides): line 1: primitive vip: agent ocf:holdfast:VIP is not installed on this machine (looked for TESTS/ocf/resource.d/holdfast/VIP)
[3]
$ holdfast --force configure vip 10.0.0.10/24 nic=eth0
holdfast: warning: no resource can start, because there is no fence device
hint: if the cluster runs only VIPs, run 'holdfast configure property stonith-enabled=false'
Created clone vip-clone and resource vip (10.0.0.10).
$ holdfast --force configure vip 10.0.0.11/24 2001:db8::1/64 id=web advert_int=0.1
holdfast: warning: no resource can start, because there is no fence device
hint: if the cluster runs only VIPs, run 'holdfast configure property stonith-enabled=false'
Created clone web-clone and resource web.
$ holdfast --force configure vip 10.0.0.12
holdfast: warning: no resource can start, because there is no fence device
hint: if the cluster runs only VIPs, run 'holdfast configure property stonith-enabled=false'
Created clone vip2-clone and resource vip2 (10.0.0.12).
$ holdfast --force configure vip 2001:DB8:0::1
holdfast: address 2001:DB8:0::1 already belongs to resource web
[3]
$ holdfast configure vip 10.0.0.10/24 nic=eth0
Nothing changed.
$ holdfast --json configure vip 10.0.0.11/24 2001:db8::1/64 advert_int=0.1 id=web
{
  "id": "web",
  "clone": "web-clone"
}
$ for words in '' nic=eth1 'nic=eth0 vrid=7' 'nic=eth0 id=other' '10.0.0.99/24 nic=eth0'; do holdfast configure vip 10.0.0.10/24 $words; echo $?; done
holdfast: address 10.0.0.10 already belongs to resource vip
3
holdfast: address 10.0.0.10 already belongs to resource vip
3
holdfast: address 10.0.0.10 already belongs to resource vip
3
holdfast: address 10.0.0.10 already belongs to resource vip
3
holdfast: address 10.0.0.10 already belongs to resource vip
3
$ holdfast configure show vip vip-clone web vip2
clone vip-clone vip \
	meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
primitive vip ocf:holdfast:VIP \
	params ip=10.0.0.10 cidr_netmask=24 nic=eth0 \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op promote interval=0s timeout=30s \
	op demote interval=0s timeout=20s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted
primitive web ocf:holdfast:VIP \
	params ip="10.0.0.11/24 2001:db8::1/64" advert_int=0.1 \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op promote interval=0s timeout=30s \
	op demote interval=0s timeout=20s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted
primitive vip2 ocf:holdfast:VIP \
	params ip=10.0.0.12 \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op promote interval=0s timeout=30s \
	op demote interval=0s timeout=20s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted
$ holdfast --force --json configure vip 10.0.0.13/32
holdfast: warning: no resource can start, because there is no fence device
hint: if the cluster runs only VIPs, run 'holdfast configure property stonith-enabled=false'
{
  "id": "vip3",
  "clone": "vip3-clone"
}
$ holdfast configure delete vip2-clone vip2 vip3-clone vip3 web-clone web
Deleted clone web-clone, resource web, clone vip2-clone, resource vip2 (10.0.0.12), clone vip3-clone and resource vip3 (10.0.0.13).
$ holdfast --force configure vip 10.0.0.300
holdfast: '10.0.0.300' is neither an address nor a host name that resolves
hint: use an address such as 192.0.2.10/24 or 2001:db8::10/64, id=NAME or PARAMETER=VALUE
[2]
$ holdfast --force configure vip 10.0.0.3/33
holdfast: found '10.0.0.3/33', expected a prefix length from 1 to 32 after the address
[2]
$ holdfast --force configure vip 2001:db8::1/0
holdfast: found '2001:db8::1/0', expected a prefix length from 1 to 128 after the address
[2]
$ holdfast --force configure vip 10.0.0.3 web
holdfast: 'web' is neither an address nor a host name that resolves
hint: use an address such as 192.0.2.10/24 or 2001:db8::10/64, id=NAME or PARAMETER=VALUE
[2]
$ holdfast --force configure vip 10.0.0.3 nic=eth0 10.0.0.4
holdfast: found '10.0.0.4', expected id=NAME or PARAMETER=VALUE after the addresses
[2]
$ holdfast --force configure vip nic=eth0
holdfast: found 'nic=eth0', expected an address such as 192.0.2.10/24
[2]
$ holdfast --force configure vip 10.0.0.3 ip=10.0.0.4
holdfast: unexpected parameter 'ip=10.0.0.4'
hint: give the address by itself, as in 'configure vip 192.0.2.10/24'
[2]
$ holdfast --force configure vip 10.0.0.3 id=vip
holdfast: line 1: primitive vip already exists
hint: to change it, use 'holdfast configure set', 'edit' or 'load update'
[3]
$ holdfast configure vip
holdfast: wrong usage of 'configure vip': an argument is missing
hint: usage: configure vip ADDRESS[/PREFIX]... [id=NAME] [PARAMETER=VALUE...]
[2]
$ holdfast resource move vip n2; holdfast configure show type:location; holdfast resource clear vip
Created constraint cli-prefer-vip.
'vip' must be promoted on n2 until cleared (constraint cli-prefer-vip).
hint: to remove the constraint, run 'holdfast resource clear vip'
location cli-prefer-vip vip-clone role=Promoted inf: n2
Deleted constraint cli-prefer-vip.
$ holdfast resource ban vip-clone n1 PT1H | sed 's|until .*Z|until WHEN|'; holdfast configure show type:location | sed 's/lt ".*"/lt WHEN/'; holdfast resource clear vip-clone; holdfast configure show type:location
Created constraint cli-ban-vip-clone-on-n1.
'vip-clone' must not be promoted on n1 until WHEN (constraint cli-ban-vip-clone-on-n1).
hint: to remove the constraint, run 'holdfast resource clear vip-clone'
location cli-ban-vip-clone-on-n1 vip-clone \
	rule $role=Promoted -inf: #uname eq n1 and date lt WHEN
Deleted constraint cli-ban-vip-clone-on-n1.
$ printf 'primitive haproxy Dummy\ncolocation haproxy-with-vip inf: haproxy vip-clone:Promoted\norder vip-first Mandatory: vip-clone:promote haproxy:start\n' | holdfast configure; holdfast configure show haproxy-with-vip vip-first
Created resource haproxy, constraint haproxy-with-vip and constraint vip-first.
colocation haproxy-with-vip inf: haproxy vip-clone:Promoted
order vip-first Mandatory: vip-clone:promote haproxy:start
$ state() { printf '<node_state id="N" uname="nN" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="N"><instance_attributes id="sN"><nvpair id="vN" name="holdfast-vip-vip" value="@"/></instance_attributes></transient_attributes></node_state>' | sed "s/N/$1/g; s/@/contested=$2 state=$3 right=$4 vrid=51 priority=$5 term=$6 interface=eth0 fault=$7/"; }
$ sed "s|<status/>|<status>$(state 1 no MASTER lock 250 7 '')$(state 2 no BACKUP lock-missing 240 0 '')</status>|" cib.xml >lock.xml
$ sed "s|<status/>|<status>$(state 1 yes MASTER none 250 0 '')$(state 2 no FAULT none 0 0 'eth0 has no carrier')</status>|" cib.xml >none.xml
$ holdfast --file lock.xml status | sed -n '/^VIPs/,$p'
VIPs:
  * vip (10.0.0.10/24): n1
    * VRID 51, ownership by lock
    * n1: MASTER on eth0, priority 250
    * n2: BACKUP on eth0, priority 240

Stopped or Displaced Resources:
  * why vip-clone is stopped: fencing is enabled (stonith-enabled) but there is no fence device
    hint: holdfast configure property stonith-enabled=false  # or configure a fence device
  * why haproxy is stopped: fencing is enabled (stonith-enabled) but there is no fence device
    hint: holdfast configure property stonith-enabled=false  # or configure a fence device
$ sed 's/term=7/& lease=300 failover=262/' lock.xml >took.xml; holdfast --file took.xml status | grep -A1 MASTER
    * n1: MASTER on eth0, priority 250
      * took over 262 ms after the former master's last advert (lease 300 ms)
$ holdfast --file took.xml --json status | grep -oE '"(failover|lease)-ms": [0-9]+'
"failover-ms": 262
"lease-ms": 300
"failover-ms": 0
"lease-ms": 0
$ holdfast --file none.xml status | sed -n '/^VIPs/,$p'
VIPs:
  * vip (10.0.0.10/24): n1
    * VRID 51, lock=none: a router outside the cluster may also own it
    * n1: MASTER on eth0, priority 250, CONTESTED: another router also advertises this address
    * n2: FAULT on eth0, priority 0 (no automatic takeover), FAULT: eth0 has no carrier

Stopped or Displaced Resources:
  * why vip-clone is stopped: fencing is enabled (stonith-enabled) but there is no fence device
    hint: holdfast configure property stonith-enabled=false  # or configure a fence device
  * why haproxy is stopped: fencing is enabled (stonith-enabled) but there is no fence device
    hint: holdfast configure property stonith-enabled=false  # or configure a fence device
$ holdfast --file none.xml --json status | sed -n '/"vips"/,$p'
  "vips": [
    {
      "id": "vip",
      "ip": "10.0.0.10",
      "cidr_netmask": "24",
      "owner": "n1",
      "right": "none",
      "vrid": "51",
      "overlap-ms": 0,
      "announce": "arp",
      "single-owner": false,
      "nodes": [
        {
          "node": "n1",
          "state": "MASTER",
          "priority": 250,
          "right": "none",
          "has-right": true,
          "term": 0,
          "interface": "eth0",
          "contested": true,
          "fault": "",
          "failover-ms": 0,
          "lease-ms": 0
        },
        {
          "node": "n2",
          "state": "FAULT",
          "priority": 0,
          "right": "none",
          "has-right": true,
          "term": 0,
          "interface": "eth0",
          "contested": false,
          "fault": "eth0 has no carrier",
          "failover-ms": 0,
          "lease-ms": 0
        }
      ]
    }
  ],
  "verdict": "down",
  "findings": [
    {
      "code": "no-quorum",
      "severity": "down",
      "subject": "",
      "node": null,
      "message": "no quorum",
      "remedy": "start the missing nodes or lock servers, or repair the network to them; if the missing machines are destroyed, run 'holdfast cluster serve-alone' (split-brain if they still run)",
      "caused-by": null
    },
    {
      "code": "resource-stopped",
      "severity": "down",
      "subject": "haproxy",
      "node": null,
      "message": "haproxy is not running in this partition: fencing is enabled (stonith-enabled) but there is no fence device",
      "remedy": "holdfast configure property stonith-enabled=false  # or configure a fence device",
      "caused-by": "no-fence-device",
      "effect": "haproxy is not running in this partition"
    },
    {
      "code": "no-fence-device",
      "severity": "degraded",
      "subject": "",
      "node": null,
      "message": "fencing is enabled without a fence device, so no resource is started or recovered",
      "remedy": "holdfast configure property stonith-enabled=false  # or configure a fence device",
      "caused-by": null
    },
    {
      "code": "vip-contested",
      "severity": "degraded",
      "subject": "vip",
      "node": "n1",
      "message": "10.0.0.10 is also advertised by a router outside the cluster",
      "remedy": "stop the other router, or give one of the two another VRID",
      "caused-by": null
    }
  ],
  "why": [
    {
      "resource": "vip-clone",
      "is": "stopped",
      "node": null,
      "cause": "fencing is enabled (stonith-enabled) but there is no fence device",
      "remedy": "holdfast configure property stonith-enabled=false  # or configure a fence device"
    },
    {
      "resource": "haproxy",
      "is": "stopped",
      "node": null,
      "cause": "fencing is enabled (stonith-enabled) but there is no fence device",
      "remedy": "holdfast configure property stonith-enabled=false  # or configure a fence device"
    }
  ],
  "moves": [],
  "aside": []
}
$ cp "$tests/vip-held.xml" held.xml
$ holdfast --file held.xml resource move vip n2
Created constraint cli-prefer-vip.
'vip' must be promoted on n2 until cleared (constraint cli-prefer-vip).
hint: to remove the constraint, run 'holdfast resource clear vip'
'vip' cannot be promoted on n2 now:
   INFINITY  vip:0 on n1: vip must be promoted with proxies, which runs on this node
             hint: holdfast explain proxies
  A move overrides only finite scores. For details, run 'holdfast explain vip@n2'.
$ holdfast --file held.xml explain vip
vip:
  now: promoted on n1, which has the address; unpromoted on n2
  next: no change
   INFINITY  vip:0 on n1: vip must be promoted with proxies, which runs on this node
             hint: holdfast explain proxies
   INFINITY  vip:1 on n2: an administrator moved the resource to this node (constraint cli-prefer-vip)
             hint: holdfast resource clear vip-clone
   INFINITY  vip:1 on n2: vip must be promoted with proxies, which runs on this node
             hint: holdfast explain proxies
          5  vip:0 on n1: the agent set this promotion score
          5  vip:1 on n2: the agent set this promotion score
          1  vip:0 on n1: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move vip-clone
          1  vip:1 on n2: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move vip-clone
$ holdfast --file held.xml resource clear vip; holdfast --file held.xml configure delete with-proxy; holdfast --file held.xml configure colocation with-proxy 1000: vip-clone:Promoted proxies
Deleted constraint cli-prefer-vip.
Deleted constraint with-proxy.
Created constraint with-proxy.
$ holdfast --file held.xml resource move vip-clone n2; holdfast --file held.xml explain vip | sed -n 2,5p
Created constraint cli-prefer-vip-clone.
'vip-clone' must be promoted on n2 until cleared (constraint cli-prefer-vip-clone).
hint: to remove the constraint, run 'holdfast resource clear vip-clone'
  now: promoted on n1, which has the address; unpromoted on n2
  next: Demote n1 -> n1
  next: Promote n2 -> n2
   INFINITY  vip:1 on n2: an administrator moved the resource to this node (constraint cli-prefer-vip-clone)
$ holdfast --file held.xml resource move proxies n2
holdfast: warning: 'proxies' already runs on 2 nodes, including n2, so none of its instances moves
hint: to send its clients to that node, move their VIP
Created constraint cli-prefer-proxies.
'proxies' must be on n2 until cleared (constraint cli-prefer-proxies).
hint: to remove the constraint, run 'holdfast resource clear proxies'
$ holdfast --file held.xml node standby n2; holdfast --file held.xml resource move vip n2
Node n2 is now in standby mode.
Created constraint cli-prefer-vip.
'vip' must be promoted on n2 until cleared (constraint cli-prefer-vip).
hint: to remove the constraint, run 'holdfast resource clear vip'
'vip' cannot be promoted on n2 now:
  -INFINITY  vip-clone on n2: the node is in standby
             hint: holdfast node online n2
  A move overrides only finite scores. For details, run 'holdfast explain vip@n2'.
$ holdfast --force configure vip 10.0.9.1/24 id=both >/dev/null 2>&1; holdfast --force resource param both set ip '10.0.9.1/24 fd00::1/64'; holdfast status 2>&1 | grep -F '* both ('
Set parameter 'ip' on resource both.
  * both (10.0.9.1/24 fd00::1/64): nowhere
$ holdfast --force configure vip 10.0.9.2/24 id=mac use_vmac=true
holdfast: mac: use_vmac requires vrid, from which the MAC address is derived
hint: set vrid to a number from 1 to 255 that no other router on the network uses
[3]
$ holdfast --force configure vip 10.0.9.2/24 id=mac use_vmac=true vrid=7 >/dev/null 2>&1; holdfast --force resource param mac delete vrid
holdfast: mac: use_vmac requires vrid, from which the MAC address is derived
hint: set vrid to a number from 1 to 255 that no other router on the network uses
[3]
$ unfit() { sed "/id=\"m2\"/a <nvpair id='v' name='holdfast-vip-vip' value='state=BACKUP right=lock'/><nvpair id='u' name='holdfast-unfit-vip' value='$1'/>" "$tests/vip-held.xml" >unfit.xml; }
$ unfit 'no eth0 has no carrier'; holdfast --file unfit.xml status --brief | grep 'promoted on'
  vip-clone promoted on n1, not ready on n2
$ unfit 'poor the gateway does not answer'; holdfast --file unfit.xml status --brief | grep 'promoted on'
  vip-clone promoted on n1, not ready on n2
$ holdfast --force configure erase >/dev/null 2>&1; holdfast --force configure primitive lone ocf:holdfast:VIP params ip=192.0.2.77 >/dev/null 2>&1
$ holdfast configure group services lone
holdfast: warning: no node will serve lone, because a VIP must be in a promotable clone
hint: create it with 'holdfast configure vip', and colocate its services with it
Created group services.
$ holdfast configure clone everywhere services meta promotable=true >/dev/null; holdfast configure verify | grep -c 'will serve'
0
[1]
$ cp "$tests/vip-held.xml" banned.xml; holdfast --file banned.xml resource ban proxies n2 >/dev/null 2>&1
$ holdfast --file banned.xml status all | grep 'vip has no node'
  ! vip has no node to fail over to: on n2, vip must be promoted with proxies, which does not run on this node
$ holdfast configure primitive balancer systemd:haproxy 2>&1 | grep -A1 'does not notice'
holdfast: warning: balancer: Holdfast does not notice when HAProxy's unit hangs or loses its servers
hint: use ocf:holdfast:haproxy, or set the meta attribute 'check' to a request that reaches a server
