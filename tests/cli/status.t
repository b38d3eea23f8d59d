status, locate, explain, verify and simulate, from a CIB with a status section.
$ cat >cib.xml <<'END'
> <cib admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" dc-uuid="1" cib-last-written="Fri Nov 20 10:00:00 2026" update-origin="n1">
>  <configuration>
>   <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
>   <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
>   <resources>
>    <primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>
>    <primitive id="b" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="m-1" name="target-role" value="Stopped"/></meta_attributes></primitive>
>    <primitive id="c" class="ocf" provider="heartbeat" type="Dummy"><operations><op id="c-m" name="monitor" interval="10s"/></operations></primitive>
>   </resources>
>   <constraints><rsc_location id="l" rsc="a" node="n1" score="100"/></constraints>
>  </configuration>
>  <status>
>   <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
>    <lrm id="1"><lrm_resources>
>     <lrm_resource id="a" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" call-id="5" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource>
>     <lrm_resource id="c" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" call-id="9" rc-code="0" op-status="0" interval="0" transition-key="3:1:0:x" transition-magic="0:0;3:1:0:x"/><lrm_rsc_op id="c_last_failure_0" operation_key="c_monitor_10000" operation="monitor" call-id="10" rc-code="7" op-status="0" interval="10000" last-rc-change="1700000000" exec-time="250" exit-reason="it went away" transition-key="4:1:0:x" transition-magic="0:7;4:1:0:x"/></lrm_resource>
>     <lrm_resource id="b" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" call-id="6" rc-code="7" op-status="0" interval="0" transition-key="2:1:7:x" transition-magic="0:7;2:1:7:x"/></lrm_resource>
>    </lrm_resources></lrm>
>    <transient_attributes id="1"><instance_attributes id="s1"><nvpair id="s1-1" name="fail-count-c#monitor_10000" value="2"/><nvpair id="s1-2" name="fail-count-c#start_0" value="3"/><nvpair id="s1-3" name="fail-count-cc#start_0" value="50"/><nvpair id="s1-4" name="fail-count-a#start_0" value="INFINITY"/></instance_attributes></transient_attributes></node_state>
>   <node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="down" expected="down"/>
>  </status>
> </cib>
> END
$ holdfast status | sed 's/updated:.*/updated: now/'
Cluster Summary:
  * Stack: corosync
  * Current DC: n1 (version VERSION) - partition with quorum
  * Last updated: now
  * Last change:  Fri Nov 20 10:00:00 2026 on n1
  * 2 nodes configured
  * 3 resource instances configured (1 DISABLED)

Health: down
  ! c is not running: on n1, monitor failed: it went away (Not running)
    hint: after fixing the cause, run 'holdfast resource cleanup c'
  ! node n2 is offline
    hint: turn n2 on; if it is on, run 'holdfast cluster start' there
  ! a cannot run on n1: an operation failed
    hint: after fixing the cause, run 'holdfast resource cleanup a'

Node List:
  * Online: [ n1 ]
  * OFFLINE: [ n2 ]

Full List of Resources:
  * a	(ocf:heartbeat:Dummy):	 Started n1
  * b	(ocf:heartbeat:Dummy):	 Stopped (disabled)
  * c	(ocf:heartbeat:Dummy):	 FAILED n1

Failed Resource Actions:
  * c 10s-interval monitor on n1 returned 'Not running' (it went away) at 2023-11-14 22:13:20Z after 0.25s

Stopped or Displaced Resources:
  * why b is stopped: resource b is set to be stopped (target-role=Stopped)
    hint: holdfast resource start b
$ holdfast status -1 --json | sed 's/"updated": .*,/"updated": 0,/' | head -40
{
  "cluster": null,
  "dc": "n1",
  "have-quorum": true,
  "maintenance-mode": false,
  "fencing-enabled": false,
  "no-quorum-policy": "stop",
  "updated": 0,
  "last-change": "Fri Nov 20 10:00:00 2026",
  "resource-instances": 3,
  "disabled": 1,
  "blocked": 0,
  "nodes": [
    {
      "name": "n1",
      "id": "1",
      "type": "member",
      "state": "online",
      "online": true,
      "unclean": false,
      "pending": false,
      "standby": false,
      "standby-onfail": false,
      "maintenance": false,
      "shutdown": false,
      "dc": true,
      "health": 1,
      "resources": 2
    },
    {
      "name": "n2",
      "id": "2",
      "type": "member",
      "state": "OFFLINE",
      "online": false,
      "unclean": false,
      "pending": false,
      "standby": false,
      "standby-onfail": false,
      "maintenance": false,
$ holdfast status -2
holdfast: unknown argument '-2'
hint: use --brief, --watch, --nagios, all, inactive, full, detail, ops, timing, failcounts, tickets or protection
[2]
$ holdfast resource locate a; holdfast resource locate b; holdfast resource locate d
n1
'b' runs nowhere.
holdfast: resource 'd' does not exist
[3]
$ holdfast resource locate a --json
{
  "resource": "a",
  "nodes": [
    "n1"
  ]
}
$ holdfast resource status
a (ocf:heartbeat:Dummy): Started n1
b (ocf:heartbeat:Dummy): Stopped (disabled)
c (ocf:heartbeat:Dummy): Started n1 FAILED
$ holdfast resource status b
b (ocf:heartbeat:Dummy): Stopped (disabled)
$ holdfast node show; holdfast node show n2; holdfast node show n3
n1: online
n2: OFFLINE
n2: OFFLINE
holdfast: node 'n3' does not exist
[3]
$ holdfast resource failcount c; holdfast resource failcount a show n1; holdfast resource failcount c show n1 --json; holdfast resource failcount c show n3
n1: 5
n2: 0
n1: INFINITY
{
  "failcounts": [
    {
      "node": "n1",
      "failcount": 5
    }
  ]
}
holdfast: node 'n3' has no status
[3]
$ holdfast resource move a; holdfast configure show type:location
Created constraint cli-ban-a-on-n1.
'a' must not be on n1 until cleared (constraint cli-ban-a-on-n1).
hint: to remove the constraint, run 'holdfast resource clear a'
location l a 100: n1
location cli-ban-a-on-n1 a -inf: n1
$ holdfast resource move b
holdfast: 'b' runs on 0 nodes
hint: specify a node
[3]
$ holdfast resource clear a
Deleted constraint cli-ban-a-on-n1.
$ holdfast verify
cib.xml is valid.
$ sed 's/rsc="a"/rsc="z"/' cib.xml >bad.xml; holdfast verify bad.xml
holdfast: bad.xml: line 26: rsc_location (in "l"): rsc="z" does not exist, expected the id of a resource, template or tag
[3]
$ sed 's/score="100"/score="lots"/' cib.xml >bad.xml; holdfast verify bad.xml
holdfast: bad.xml:26: value 'lots' of score in <rsc_location id='l'>: expected a whole number, INFINITY, +INFINITY or -INFINITY
[3]
$ sed 's/<nodes>/<nodez>/' cib.xml >bad.xml; holdfast verify bad.xml
holdfast: bad.xml:11: not well-formed XML: Opening and ending tag mismatch: nodez line 8 and nodes
[3]
$ sed 's/<primitive id="a"/<primitive id="b"/' cib.xml >bad.xml; holdfast verify bad.xml
holdfast: bad.xml: line 14: primitive has id="b", which is already used by a primitive
[3]
$ : >bad.xml; holdfast verify bad.xml; holdfast --file bad.xml resource stop a
holdfast: bad.xml: empty XML document
holdfast: bad.xml: empty XML document
[3]
$ holdfast simulate -x cib.xml -S | head -8
1 of 3 resource instances DISABLED and 0 BLOCKED from further action due to failure

Current cluster status:
  * Node List:
    * Online: [ n1 ]
    * OFFLINE: [ n2 ]

  * Full List of Resources:
$ printf 'property stonith-enabled=true\n' | holdfast configure load update -; holdfast verify
Enabled fencing (stonith-enabled=true).
warning: fencing is enabled but no fence device is configured, so no resource is started or stopped
cib.xml is valid.
$ holdfast status --brief
TROUBLE: quorum, coordinator n1, 1 of 2 nodes online (down)
! c is not running: on n1, monitor failed: it went away (Not running)
    hint: after fixing the cause, run 'holdfast resource cleanup c'
! fencing is enabled without a fence device, so no resource is started or recovered
    hint: holdfast configure property stonith-enabled=false  # or configure a fence device
! n2 OFFLINE
! a cannot run on n1: an operation failed
    hint: after fixing the cause, run 'holdfast resource cleanup a'
- b is stopped: resource b is set to be stopped (target-role=Stopped)
    hint: holdfast resource start b
- c: monitor failed on n1: it went away
    hint: after fixing the cause, run 'holdfast resource cleanup c'
  a  n1
! c  n1, FAILED
$ holdfast status --brief --json
{
  "well": false,
  "summary": "TROUBLE: quorum, coordinator n1, 1 of 2 nodes online (down)",
  "items": [
    {
      "kind": "trouble",
      "level": "bad",
      "name": "c",
      "says": "c is not running: on n1, monitor failed: it went away (Not running)"
    },
    {
      "kind": "trouble",
      "level": "bad",
      "name": "",
      "says": "fencing is enabled without a fence device, so no resource is started or recovered"
    },
    {
      "kind": "node",
      "level": "bad",
      "name": "n2",
      "says": "OFFLINE"
    },
    {
      "kind": "trouble",
      "level": "bad",
      "name": "a",
      "says": "a cannot run on n1: an operation failed"
    },
    {
      "kind": "trouble",
      "level": "note",
      "name": "b",
      "says": "b is stopped: resource b is set to be stopped (target-role=Stopped)"
    },
    {
      "kind": "trouble",
      "level": "note",
      "name": "c",
      "says": "c: monitor failed on n1: it went away"
    },
    {
      "kind": "resource",
      "level": "good",
      "name": "a",
      "says": "n1"
    },
    {
      "kind": "resource",
      "level": "note",
      "name": "b",
      "says": "stopped"
    },
    {
      "kind": "resource",
      "level": "bad",
      "name": "c",
      "says": "n1, FAILED"
    }
  ],
  "verdict": "down",
  "findings": [
    {
      "code": "resource-stopped",
      "severity": "down",
      "subject": "c",
      "node": null,
      "message": "c is not running: on n1, monitor failed: it went away (Not running)",
      "remedy": "after fixing the cause, run 'holdfast resource cleanup c'",
      "caused-by": null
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
      "code": "node-offline",
      "severity": "degraded",
      "subject": "n2",
      "node": "n2",
      "message": "node n2 is offline",
      "remedy": "turn n2 on; if it is on, run 'holdfast cluster start' there",
      "caused-by": null
    },
    {
      "code": "resource-barred",
      "severity": "degraded",
      "subject": "a",
      "node": "n1",
      "message": "a cannot run on n1: an operation failed",
      "remedy": "after fixing the cause, run 'holdfast resource cleanup a'",
      "caused-by": null
    },
    {
      "code": "resource-disabled",
      "severity": "info",
      "subject": "b",
      "node": null,
      "message": "b is stopped: resource b is set to be stopped (target-role=Stopped)",
      "remedy": "holdfast resource start b",
      "caused-by": null
    },
    {
      "code": "operation-failed",
      "severity": "info",
      "subject": "c",
      "node": "n1",
      "message": "c: monitor failed on n1: it went away",
      "remedy": "after fixing the cause, run 'holdfast resource cleanup c'",
      "caused-by": null
    }
  ]
}
$ holdfast status --watch=never
holdfast: invalid interval 'never'
hint: --watch accepts 100ms to 1h
[2]
$ holdfast status --brief full
holdfast: 'full' cannot be combined with --brief
[2]
$ "$program" status --watch=100ms | { head -n 3; exec <&-; holdfast resource start b; } | sed 's/^--- .*/--- TIME/'
--- TIME
TROUBLE: quorum, coordinator n1, 1 of 2 nodes online (down)
! c is not running: on n1, monitor failed: it went away (Not running)
Requested the start of resource b (target-role=Started).
$ holdfast --complete 'status --'
--brief
--watch
--nagios
$ holdfast --complete 'cluster stop --a'
--all
$ holdfast node standby n1 --for 2h --reason 'a new disk' | sed 's/until .*Z/until WHEN/'; holdfast status | sed -n '/^Nodes in/,$p' | sed 's/until [-0-9: ]*Z/until WHEN/; s/, by [^:]*:/, by WHO:/'
Node n1 is now in standby mode until WHEN.
Nodes in Standby or Maintenance:
  * n1 is in standby until WHEN, by WHO: a new disk
    hint: holdfast node online n1
$ holdfast status --brief | grep standby | sed 's/until [-0-9: ]*Z/until WHEN/; s/, by [^:]*:/, by WHO:/'
- n1 standby (with active resources) until WHEN, by WHO: a new disk
$ sed 's/end="[^"]*"/end="2020-01-01 00:00:00Z"/' cib.xml >over.xml; holdfast --file over.xml status | grep -c '^Nodes in'; holdfast --file over.xml node show n1
0
n1: online
$ holdfast node online n1; holdfast configure show type:node
Node n1 is no longer in standby mode.
node 1: n1
node 2: n2
$ holdfast resource ban a n1 --for 90min --reason 'it swaps' | sed 's/until .*Z/until WHEN/'; holdfast status | sed -n '/Moves/,$p' | sed 's/until [-0-9: ]*Z/until WHEN/; s/, by [^:]*:/, by WHO:/'
Created constraint cli-ban-a-on-n1.
'a' must not be on n1 until WHEN (constraint cli-ban-a-on-n1).
hint: to remove the constraint, run 'holdfast resource clear a'
Left by Moves and Bans:
  * a must not be on n1 until WHEN (cli-ban-a-on-n1), by WHO: it swaps; to undo: holdfast resource clear a
$ sed 's/date lt "[^"]*"/X/; s/end="[^"]*"/end="2020-01-01 00:00:00Z"/' cib.xml >over.xml; holdfast --file over.xml status | grep -c Moves
0
[1]
$ holdfast resource clear a; holdfast configure show type:node
Deleted constraint cli-ban-a-on-n1.
node 1: n1
node 2: n2
$ holdfast node standby n1 --for 2x; holdfast node standby n1 reboot --for 2h; holdfast node standby n1 forever --reason; holdfast resource ban a --for
holdfast: invalid time '2x' for --for
hint: use a time such as 30min, 2h or 1d
holdfast: 'reboot' cannot be combined with --for or --reason
holdfast: wrong usage of 'node standby': option '--reason' needs a value
hint: usage: node standby [NODE] [reboot|forever|--for TIME] [--reason TEXT]
holdfast: wrong usage of 'resource ban': option '--for' needs a value
hint: usage: resource ban RESOURCE [NODE] [LIFETIME|--for TIME] [--reason TEXT]
[2]
