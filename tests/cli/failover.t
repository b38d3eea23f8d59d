The protection and the expected failover time of gated and other resources, and the finding not-gated.
$ op() { echo "<lrm_rsc_op id='$1_$2_$4' operation='$2' call-id='$3' interval='$4' rc-code='$5' op-status='0' transition-key='1:1:${7:-$5}:x' ${6:-}/>"; }
$ ran() { echo "<lrm_resource id='$1' class='ocf' provider='heartbeat' type='Dummy'>$(op $1 start 5 0 0)${2:-}</lrm_resource>"; }
$ verified() { ran $1 "$(op $1 monitor 6 5000 0 "service-gate='verified'")"; }
$ attribute() { sed -i "s|<instance_attributes id=.status-$1.>|&<nvpair id='$1-$4' name='$2' value='$3'/>|" cib.xml; }
$ facts() { attribute $1 'holdfast-private-#facts-guard' "service-gate\\&#9;$2\\&#10;timing\\&#9;2200\\&#9;300\\&#9;${3:-}" facts; }
$ holdfast --force configure load update - >/dev/null 2>&1 <<END
> node 1: n1
> node 2: n2
> property stonith-enabled=false
> rsc_template gate Dummy meta requires=lease gated=true op monitor interval=5s
> primitive web @gate
> primitive api @gate
> primitive new @gate
> primitive late @gate
> primitive db Dummy op stop timeout=30s
> primitive ip Dummy op stop timeout=2s
> primitive mail Dummy op stop timeout=3s
> primitive cache Dummy meta requires=quorum
> primitive kept Dummy meta is-managed=false
> group site ip mail
> order db-first Mandatory: db late
> END
$ cat >status.xml <<END
> <status>
>  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
>   <lrm id="1"><lrm_resources>
>    $(verified web) $(verified api) $(ran new) $(verified late) $(ran db) $(ran ip) $(ran mail) $(ran cache) $(ran kept)
>   </lrm_resources></lrm>
>   <transient_attributes id="1"><instance_attributes id="status-1"></instance_attributes></transient_attributes>
>  </node_state>
>  <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
>   <transient_attributes id="2"><instance_attributes id="status-2"></instance_attributes></transient_attributes>
>  </node_state>
> </status>
> END
$ sed -i -e '/<status\/>/{r status.xml' -e 'd}' -e 's/<cib /&have-quorum="1" dc-uuid="1" /' cib.xml; cp cib.xml bare.xml
$ facts 1 yes; facts 2 yes; attribute 2 'holdfast-private-#standby-for' 'other web' standby; cp cib.xml usual.xml
$ times() { holdfast status protection | sed -n '/^Expected Failover/,/^$/{/./p}'; }
$ holdfast status protection | sed -n '/^Protection/,/^$/{/./p}'; times
Protection:
  * none: [ db cache ip mail ]
  * lease: [ new ]
  * lease, service gate: [ web api late ]
  * parked (a failover waits for an operator): [ kept ]
Expected Failover Time (until the start on another node):
  * 0.3 s (lease; n2 is ready to take over): [ web ]
  * 2.2 s (detection by corosync): [ api cache ]
  * 56 s (stop timeouts): [ new late db ip mail ]
  * no automatic failover: [ kept ]
$ holdfast --json status | sed -n '/"protection"/,/^    }/p'
  "protection": [
    {
      "resource": "web",
      "node": "n1",
      "by": [
        "lease",
        "service gate"
      ],
      "failover": {
        "waits-for": "lease",
        "ms": 300,
        "standby": "n2"
      }
    },
$ sed -i "/<template id=.gate/s/class=.ocf.*type=.Dummy./class='systemd' type='web'/" cib.xml; times | grep -c 'n2 is ready'
1
$ attribute 2 'holdfast-private-#facts-machine' 'boot\&#9;web\&#9;masked\&#9;web' masked; times | grep -c 'n2 is ready'; cp usual.xml cib.xml
0
$ attribute 2 'holdfast-private-#facts-machine' 'program-missing\&#9;web\&#9;/bin/web' gone; times | grep -c 'n2 is ready'; cp usual.xml cib.xml
0
$ sed -i "/id='1-facts'/s/service-gate&/short-max-hold\\&#9;60000\\&#10;&/" cib.xml; times | grep mail; cp usual.xml cib.xml
  * 60 s (stop timeouts): [ new late db ip mail ]
$ sed -i '/uname="n1" in_ccm/s/"true" crmd="online" join="member"/"false" crmd="offline" join="down"/' cib.xml
$ attribute 1 'holdfast-private-#lease-awaited' true awaited; holdfast resource status web; holdfast resource locate web; cp usual.xml cib.xml
web (ocf:heartbeat:Dummy): Stopped (may still run on n1)
'web' runs on no online node.
$ attribute 2 'holdfast-private-#facts-machine' 'lock-server\&#9;arb\&#9;no response' arb; times | tail -n 1; cp usual.xml cib.xml
  * A lock server is unavailable. Nothing fails over unless a majority remains.
$ sed -i 's/uname="n1" in_ccm/watchdog-ms="10000" &/' cib.xml; times
Expected Failover Time (until the start on another node):
  * 0.3 s (lease; n2 is ready to take over): [ web ]
  * 2.2 s (detection by corosync): [ api cache ]
  * 56 s (stop timeouts): [ new late db ip mail ]
  * no automatic failover: [ kept ]
$ holdfast configure property stonith-enabled=true stonith-watchdog-timeout=15s have-watchdog=true >/dev/null 2>&1; times
Expected Failover Time (until the start on another node):
  * 2.2 s (detection by corosync): [ cache ]
  * 18 s (watchdog): [ web api new late db ip mail ]
  * no automatic failover: [ kept ]
$ holdfast configure property stonith-watchdog-timeout=12s >/dev/null 2>&1; times
Expected Failover Time (until the start on another node):
  * 2.2 s (detection by corosync): [ cache ]
  * 16 s (watchdog): [ web api new late db ip mail ]
  * no automatic failover: [ kept ]
$ holdfast --force configure primitive pdu stonith:fence_apc pcmk_host_list=n1 >/dev/null 2>&1; times
Expected Failover Time (until the start on another node):
  * 2.2 s (detection by corosync): [ cache ]
  * 2.2 s plus fencing: [ web api new late db ip mail ]
  * no automatic failover: [ kept ]
$ cp bare.xml cib.xml; facts 1 yes 8000; times
Expected Failover Time (until the start on another node):
  * 11 s (drain): [ web api cache ]
  * 56 s (stop timeouts): [ new late db ip mail ]
  * no automatic failover: [ kept ]
$ cp bare.xml cib.xml; facts 1 yes 60000; times
Expected Failover Time (until the start on another node):
  * 63 s (drain): [ web api new late db cache ip mail ]
  * no automatic failover: [ kept ]
$ ungated() { holdfast --json status | grep -A5 '"not-gated"' | grep -E 'severity|message|remedy'; }
$ cp usual.xml cib.xml; ! ungated
$ sed -i "s|<lrm_rsc_op id='new_start_0'|$(op new monitor 6 5000 0)&|" cib.xml; ungated
      "severity": "degraded",
      "message": "new on n1 has gated=true, but it was started or last probed without the gate",
      "remedy": "holdfast resource restart new",
$ sed -i 's/service-gate&#9;yes//' cib.xml; ungated
      "severity": "degraded",
      "message": "new on n1 has gated=true, but that node runs an older version",
      "remedy": "upgrade n1, then run 'holdfast resource restart new'",
$ cp usual.xml cib.xml; sed -i "s|<lrm_rsc_op id='new_start_0'|$(op new monitor 6 5000 190 "exit-reason='it left the cgroup; hint: do not use su'" 0)&|" cib.xml; ungated
      "severity": "degraded",
      "message": "new on n1 has gated=true, but its monitor objects: it left the cgroup",
      "remedy": "do not use su",
$ cp usual.xml cib.xml; holdfast resource meta db set gated true >/dev/null 2>&1; ungated
      "severity": "degraded",
      "message": "db on n1 has gated=true, but it does not have requires=lease",
      "remedy": "holdfast resource meta db set requires lease && holdfast resource restart db",
$ holdfast resource meta db set requires lease >/dev/null; ungated
      "severity": "degraded",
      "message": "db on n1 has gated=true, but it has no recurring monitor to verify the gate",
      "remedy": "holdfast configure monitor db 5s",
$ cp usual.xml cib.xml; sed -i 's/uname="n." in_ccm/watchdog-ms="10000" &/' cib.xml
$ printf 'primitive disk LVM\ncolocation with-disk inf: api disk\n' | holdfast --force configure >/dev/null; ungated
Created resource disk and constraint with-disk.
      "severity": "info",
      "message": "api on n1 has gated=true, but the gate does not protect its shared storage disk",
      "remedy": "give every node a fence device, or run 'holdfast watchdog on'",
$ sed -i 's/watchdog-ms="10000"//' cib.xml; ungated
      "severity": "degraded",
      "message": "api on n1 has gated=true, but the gate does not protect its shared storage disk",
      "remedy": "give every node a fence device, or run 'holdfast watchdog on'",
$ service() { holdfast --force configure service "$@"; }
$ cp usual.xml cib.xml; holdfast --force configure vip 10.0.0.10 >/dev/null; cp cib.xml usual.xml
$ service shop with vip; holdfast configure show shop
Created resource shop, constraint shop-with-vip and constraint vip-before-shop.
shop uses the service gate, because every node supports it.
hint: the gate blocks only network traffic; add gated=false if the unit uses shared storage or has no network sockets
If its node fails, a failover of shop takes about 0.3 s, plus the time to start the unit.
That holds only once a monitor has verified the gate, and it takes about 26 s otherwise.
hint: check 'holdfast status' after the next start of shop
primitive shop systemd:shop \
	op monitor interval=5s \
	meta requires=lease gated=true
$ service shop with vip stop-timeout=5s
Changed resource shop.
shop uses the service gate, because it has gated=true.
If its node fails, a failover of shop takes about 0.3 s, plus the time to start the unit.
That holds only once a monitor has verified the gate, and it takes about 11 s otherwise.
hint: check 'holdfast status' after the next start of shop
$ holdfast configure show --short | grep ^service
service shop with vip stop-timeout=5s gated=true
$ service shop with vip gated=false; holdfast configure show shop
Set meta attribute gated=false on resource shop.
Removed meta attribute 'requires' from resource shop.
shop does not use the service gate, because it has gated=false.
hint: the change takes effect at the next start; run 'holdfast resource restart shop'
If its node fails, a failover of shop takes about 11 s, plus the time to start the unit.
To shorten the failover:
  * configure a fence device, or run 'holdfast watchdog on'
  * add requires=quorum, but only if the unit may safely run on two nodes for a moment
  * lower the token timeout in corosync.conf
primitive shop systemd:shop \
	op monitor interval=5s \
	op stop interval=0 timeout=5s \
	meta gated=false
$ holdfast --json --force configure service shop with vip gated=true
{
  "id": "shop",
  "gated": true,
  "gate_reason": "it has gated=true",
  "gate_verified": false,
  "failover_ms": 300,
  "waits_for_fencing": false
}
$ service shop with vip requires=quorum | grep gate; holdfast configure show shop
Set meta attribute gated=false on resource shop.
shop does not use the service gate, because it has gated=false.
primitive shop systemd:shop \
	op monitor interval=5s \
	op stop interval=0 timeout=5s \
	meta gated=false requires=quorum
$ service shop with vip requires=quorum gated=true
holdfast: gated=true cannot be combined with requires=quorum
[2]
$ service shop with vip gated=perhaps
holdfast: found 'gated=perhaps', expected gated=true or gated=false
[2]
$ service report.timer with vip | grep gate; service report.timer with vip gated=true
report.timer does not use the service gate, because the gate applies only to service units.
holdfast: gated=true applies only to service units, and report.timer is not one
[2]
$ holdfast --force configure primitive addr IPaddr2 ip=10.0.0.11 >/dev/null; service slow with addr
Created resource slow, constraint slow-with-addr and constraint addr-before-slow.
slow uses the service gate, because every node supports it.
hint: the gate blocks only network traffic; add gated=false if the unit uses shared storage or has no network sockets
If its node fails, a failover of slow takes about 46 s, plus the time to start the unit.
To shorten the failover:
  * replace addr with a VIP from 'holdfast configure vip'
  * add stop-timeout=5s, if the unit always stops that quickly (now 20 s)
  * configure a fence device, or run 'holdfast watchdog on'
  * add requires=quorum, but only if the unit may safely run on two nodes for a moment
  * lower the token timeout in corosync.conf
$ cp usual.xml cib.xml; printf 'primitive disk LVM\ncolocation with-disk inf: disk vip-clone:Promoted\n' | holdfast --force configure >/dev/null
Created resource disk and constraint with-disk.
$ service shop with vip | grep gate; service shop with vip gated=true
shop does not use the service gate, because it runs with the shared storage disk.
holdfast: shop has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on shop
[3]
$ for lack in no-lock-servers no-guard no-kernel-gate no-cgroup2; do sed "/2-facts/s/yes/$lack/" usual.xml >cib.xml; service shop with vip | grep gate; done
shop does not use the service gate, because node n2 has no lock servers.
shop does not use the service gate, because holdfast-guard is not running on node n2.
shop does not use the service gate, because holdfast-guard cannot use the kernel's gate on node n2.
shop does not use the service gate, because node n2 does not have cgroup v2.
$ sed '/2-facts/d' usual.xml >cib.xml; service shop with vip | grep gate
shop does not use the service gate, because node n2 runs an older version or has only just started.
$ facts 2 yes; service shop with vip | grep gate
shop does not use the service gate, because it was created without the gate.
hint: add gated=true to use the gate, which every node supports
$ sed '/node_state id="2"/s/crmd="online"/crmd="offline"/' usual.xml >cib.xml; service shop with vip | grep gate
shop does not use the service gate, because node n2 is offline and cannot confirm that it supports the gate.
$ cp usual.xml cib.xml; attribute 1 holdfast-parked db parked; times | grep -w kept | grep -cw db
1
$ sed '/node_state id="2"/s/in_ccm.*"member">/in_ccm="false" crmd="offline" join="down" expected="down">/' usual.xml >cib.xml; times | grep -cw 'db\|web'
0
[1]
$ cp usual.xml cib.xml; times | grep -c ready; attribute 2 'holdfast-private-#facts-daemons' 'daemon\&#9;holdfast-guard\&#9;hung' hung; times | grep -c ready
1
0
[1]
$ cp usual.xml cib.xml; holdfast maintenance on >/dev/null; service shop with vip | grep However
However, shop cannot fail over until the cluster manages it again.
$ cp usual.xml cib.xml; holdfast node standby n2 >/dev/null 2>&1; service shop with vip | grep However
However, shop cannot fail over until a second node can run resources.
