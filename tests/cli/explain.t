Why a resource is where it is: its state, what would happen, and causes with their weight, strongest first.
$ holdfast configure primitive a ocf:test:Good ip=1
Created resource a (1).
$ holdfast explain a
a:
  now: stopped
  next: no change
          0  fencing is enabled (stonith-enabled) but there is no fence device
             hint: holdfast configure property stonith-enabled=false  # or configure a fence device
  -INFINITY  this partition has no quorum (no-quorum-policy=stop)
             hint: if the missing machines are destroyed, run 'holdfast cluster serve-alone' (split-brain if they still run)
$ holdfast explain a@nowhere
holdfast: node 'nowhere' does not exist
[3]
$ holdfast explain nothing
holdfast: resource 'nothing' does not exist
[3]
$ cat >cib.xml <<'END'
> <cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
>  <configuration>
>   <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/><nvpair id="o2" name="placement-strategy" value="utilization"/></cluster_property_set></crm_config>
>   <nodes>
>    <node id="1" uname="n1"><utilization id="u1"><nvpair id="u11" name="cpu" value="4"/></utilization></node>
>    <node id="2" uname="n2"><instance_attributes id="i2"><nvpair id="i21" name="standby" value="on"/></instance_attributes></node>
>    <node id="3" uname="n3"><utilization id="u3"><nvpair id="u31" name="cpu" value="1"/></utilization></node>
>   </nodes>
>   <resources>
>    <primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="dm"><nvpair id="dm1" name="resource-stickiness" value="100"/><nvpair id="dm2" name="migration-threshold" value="3"/></meta_attributes><operations><op id="db-m" name="monitor" interval="10s"/></operations><utilization id="ud"><nvpair id="ud1" name="cpu" value="3"/></utilization></primitive>
>    <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
>    <primitive id="big" class="ocf" provider="pacemaker" type="Dummy"><utilization id="ub"><nvpair id="ub1" name="cpu" value="2"/></utilization></primitive>
>    <group id="g"><primitive id="g1" class="ocf" provider="pacemaker" type="Dummy"/><primitive id="g2" class="ocf" provider="pacemaker" type="Dummy"/></group>
>   </resources>
>   <constraints><rsc_colocation id="web-with-db" rsc="web" with-rsc="db" score="INFINITY"/><rsc_location id="cli-ban-db-on-n3" rsc="db" node="n3" score="-INFINITY"/><rsc_location id="loc" rsc="db" node="n1" score="50"/></constraints>
>  </configuration>
>  <status>
>   <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
>    <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" call-id="5" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/><lrm_rsc_op id="db_last_failure_0" operation_key="db_monitor_10000" operation="monitor" call-id="6" rc-code="7" op-status="0" interval="10000" last-rc-change="1700000000" exit-reason="it went away" transition-key="1:1:0:x" transition-magic="0:7;1:1:0:x" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/></lrm_resource></lrm_resources></lrm>
>    <transient_attributes id="1"><instance_attributes id="s1"><nvpair id="s11" name="fail-count-db#monitor_10000" value="2"/><nvpair id="s12" name="last-failure-db#monitor_10000" value="1700000000"/></instance_attributes></transient_attributes></node_state>
>   <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
>   <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
>  </status>
> </cib>
> END
$ with() { sed "$1" cib.xml >t.xml; shift; CIB_file=t.xml holdfast "$@"; }; meta() { with "s|id=\"$1\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">|&<meta_attributes id=\"x\"><nvpair id=\"x1\" name=\"$2\" value=\"$3\"/></meta_attributes>|" explain "$1"; }; option() { with "s|<nvpair id=\"o1\"|<nvpair id=\"o9\" name=\"$1\" value=\"$2\"/>&|" explain "$3"; }
$ holdfast explain db
db:
  now: failed on n1
  next: Recover n1
  -INFINITY  n3: an administrator banned the resource from this node (constraint cli-ban-db-on-n3)
             hint: holdfast resource clear db
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
  -INFINITY  n2: web must run with db, and avoids this node
             hint: holdfast explain web
        100  n1: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move db
         50  n1: location constraint loc prefers this node
             hint: holdfast configure delete loc
          0  n1: monitor failed: it went away (Not running); 2 failures, last at 2023-11-14 22:13:20Z; migration-threshold is 3
             hint: holdfast resource cleanup db
$ holdfast explain db@n3
db on n3:
  now: failed on n1
  next: Recover n1
  -INFINITY  n3: an administrator banned the resource from this node (constraint cli-ban-db-on-n3)
             hint: holdfast resource clear db
        100  n1: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move db n3
         50  n1: location constraint loc prefers this node
             hint: holdfast configure delete loc
$ with 's/#monitor_10000" value="2"/#monitor_10000" value="3"/' explain db@n1
db on n1:
  now: failed on n1
  next: Stop n1
  -INFINITY  n1: monitor failed: it went away (Not running); 3 failures, last at 2023-11-14 22:13:20Z; migration-threshold is 3
             hint: holdfast resource cleanup db
        100  n1: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move db
         50  n1: location constraint loc prefers this node
             hint: holdfast configure delete loc
$ with 's/#monitor_10000" value="2"/#monitor_10000" value="INFINITY"/; s/name="migration-threshold" value="3"/name="failure-timeout" value="1h"/' explain db@n1
db on n1:
  now: runs on n1
  next: no change
        100  n1: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move db
         50  n1: location constraint loc prefers this node
             hint: holdfast configure delete loc
$ with 's/#monitor_10000" value="2"/#monitor_10000" value="3"/' explain web
web:
  now: stopped
  next: no change
  -INFINITY  db on n1: monitor failed: it went away (Not running); 3 failures, last at 2023-11-14 22:13:20Z; migration-threshold is 3; web depends on db
             hint: holdfast resource cleanup db
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
$ holdfast explain web@n1
web on n1:
  now: stopped
  next: Start n1
$ with 's/with-rsc="db" score="INFINITY"/with-rsc="db" score="200"/; s|<rsc_location id="loc"|<rsc_location id="far" rsc="web" node="n1" score="-100000"/>&|' explain db@n1
db on n1:
  now: failed on n1
  next: Recover n1
        100  n1: the resource prefers its current node (resource-stickiness)
             hint: holdfast resource move db
         50  n1: location constraint loc prefers this node
             hint: holdfast configure delete loc
        -20  n1: web should run with db, and avoids this node
             hint: holdfast explain web
          0  n1: monitor failed: it went away (Not running); 2 failures, last at 2023-11-14 22:13:20Z; migration-threshold is 3
             hint: holdfast resource cleanup db
$ holdfast explain big
big:
  now: stopped
  next: no change
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
  -INFINITY  n1: the node has no room: cpu=2 is needed (including colocated resources), and 1 is free
             hint: holdfast node utilization n1 set cpu 5
  -INFINITY  n3: the node has no room: cpu=2 is needed (including colocated resources), and 1 is free
             hint: holdfast node utilization n3 set cpu 2
$ meta big is-managed false
big:
  now: stopped
  next: no change
          0  resource big is not managed (is-managed=false), so it is only monitored
             hint: holdfast resource manage big
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
$ meta big maintenance true
big:
  now: stopped
  next: no change
          0  resource big is in maintenance, so it is not started, stopped or monitored
             hint: holdfast resource maintenance big off
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
$ meta big target-role Stopped
big:
  now: stopped
  next: no change
  -INFINITY  resource big is set to be stopped (target-role=Stopped)
             hint: holdfast resource start big
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
$ option maintenance-mode true big
big:
  now: stopped
  next: no change
          0  the cluster is in maintenance (maintenance-mode)
             hint: holdfast configure property maintenance-mode=false
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
$ option stop-all-resources true big
big:
  now: stopped
  next: no change
  -INFINITY  all resources are set to be stopped (stop-all-resources)
             hint: holdfast configure property stop-all-resources=false
  -INFINITY  n2: the node is in standby
             hint: holdfast node online n2
$ with 's/value="false"/value="true"/' explain big@n1
big on n1:
  now: stopped
  next: no change
          0  fencing is enabled (stonith-enabled) but there is no fence device
             hint: holdfast configure property stonith-enabled=false  # or configure a fence device
$ with 's/have-quorum="1"/have-quorum="0"/' explain big@n1
big on n1:
  now: stopped in this partition
  next: no change
  -INFINITY  this partition has no quorum (no-quorum-policy=stop)
             hint: if the missing machines are destroyed, run 'holdfast cluster serve-alone' (split-brain if they still run)
  -INFINITY  n1: the node has no room: cpu=2 is needed (including colocated resources), and 1 is free
             hint: holdfast node utilization n1 set cpu 5
$ with 's/have-quorum="1"/have-quorum="0"/; s|<nvpair id="o1"|<nvpair id="o9" name="no-quorum-policy" value="freeze"/>&|' explain big@n1
big on n1:
  now: stopped in this partition
  next: no change
          0  this partition has no quorum (no-quorum-policy=freeze), so no resource is started or moved
             hint: if the missing machines are destroyed, run 'holdfast cluster serve-alone' (split-brain if they still run)
  -INFINITY  n1: the node has no room: cpu=2 is needed (including colocated resources), and 1 is free
             hint: holdfast node utilization n1 set cpu 5
$ with 's/name="standby" value="on"/name="maintenance" value="true"/' explain big@n2
big on n2:
  now: stopped
  next: no change
  -INFINITY  n2: the node is in maintenance
             hint: holdfast node ready n2
$ with 's/name="standby" value="on"/name="#health-disk" value="red"/; s|<nvpair id="o1"|<nvpair id="o9" name="node-health-strategy" value="migrate-on-red"/>&|' explain big@n2
big on n2:
  now: stopped
  next: no change
  -INFINITY  n2: the node's health is red (#health-disk, node-health-strategy=migrate-on-red)
             hint: holdfast node attribute n2 delete '#health-disk'
$ with 's|<rsc_location id="loc"|<rsc_ticket id="t" rsc="big" ticket="site"/>&|' explain big@n1
big on n1:
  now: stopped
  next: no change
  -INFINITY  ticket site is not granted at this site (constraint t)
             hint: holdfast site ticket grant site
$ with 's|<rsc_location id="loc"|<rsc_location id="cli-prefer-big" rsc="big" node="n1" score="INFINITY"/>&|' explain big@n1
big on n1:
  now: stopped
  next: no change
  -INFINITY  n1: the node has no room: cpu=2 is needed (including colocated resources), and 1 is free
             hint: holdfast node utilization n1 set cpu 5
   INFINITY  n1: an administrator moved the resource to this node (constraint cli-prefer-big)
             hint: holdfast resource clear big
$ with 's|<rsc_location id="loc"|<rsc_order id="ord" first="big" then="g"/>&|; s|id="big" class="ocf" provider="pacemaker" type="Dummy">|&<meta_attributes id="x"><nvpair id="x1" name="target-role" value="Stopped"/></meta_attributes>|' explain g@n1
g on n1:
  now: stopped
  next: Start g1 n3 (blocked)
  next: Start g2 n3 (blocked)
  -INFINITY  resource big is set to be stopped (target-role=Stopped); g depends on big
             hint: holdfast resource start big
  -INFINITY  g2 on n1: g2 must run with g1, which is placed on n3
$ with 's/in_ccm="true" crmd="online" join="member" expected="member"\/>/in_ccm="false" crmd="offline" join="down" expected="down"\/>/' explain big
big:
  now: stopped
  next: no change
  -INFINITY  n1: the node has no room: cpu=2 is needed (including colocated resources), and 1 is free
             hint: holdfast node utilization n1 set cpu 5
  -INFINITY  n2: the node is offline
  -INFINITY  n3: the node is offline
$ holdfast --json explain db@n3
{
  "nodes": [
    "n1"
  ],
  "changes": [
    {
      "change": "Recover",
      "from": "n1",
      "to": null,
      "blocked": false
    }
  ],
  "reasons": [
    {
      "resource": "db",
      "node": "n3",
      "score": "-INFINITY",
      "cause": "an administrator banned the resource from this node (constraint cli-ban-db-on-n3)",
      "id": "cli-ban-db-on-n3",
      "remedy": "holdfast resource clear db"
    },
    {
      "resource": "db",
      "node": "n1",
      "score": "100",
      "cause": "the resource prefers its current node (resource-stickiness)",
      "id": null,
      "remedy": "holdfast resource move db n3"
    },
    {
      "resource": "db",
      "node": "n1",
      "score": "50",
      "cause": "location constraint loc prefers this node",
      "id": "loc",
      "remedy": "holdfast configure delete loc"
    }
  ]
}
$ with 's|<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>|<node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="down" expected="member"/>|; s/"stonith-enabled" value="false"/"stonith-enabled" value="true"/; s|<resources>|&<primitive id="f" class="stonith" type="fence_x"/>|' explain big@n2
big on n2:
  now: stopped
  next: no change
  -INFINITY  n2: the node must be fenced first, because its state is unknown
             hint: holdfast fence confirm n2 # Warning: never confirm a node that may still be running. Two nodes could then write to the same data.
$ with 's|<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member"|<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="pending"|; s/"stonith-enabled" value="false"/"stonith-enabled" value="true"/; s|<resources>|&<primitive id="f" class="stonith" type="fence_x"/>|' explain big@n2
big on n2:
  now: stopped
  next: no change
  -INFINITY  n2: the node is joining
$ with 's|<node_state id="3" uname="n3"[^/]*/>|<node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="3"><instance_attributes id="s3"><nvpair id="s31" name="shutdown" value="1700000000"/></instance_attributes></transient_attributes></node_state>|' explain web@n3
web on n3:
  now: stopped
  next: Start n1
  -INFINITY  n3: web must run with db, which is placed on n1
             hint: holdfast configure delete web-with-db
  -INFINITY  n3: the node is shutting down
$ with 's|name="monitor" interval="10s"/>|name="monitor" interval="10s" on-fail="standby"/>|' explain big@n1
big on n1:
  now: stopped
  next: no change
  -INFINITY  n1: the node is in standby because an operation of db failed (on-fail=standby): monitor failed: it went away (Not running)
             hint: holdfast resource cleanup db
$ with 's|name="monitor" interval="10s"/>|name="monitor" interval="10s" on-fail="block"/>|' explain db@n1
db on n1:
  now: failed on n1
  next: no change
          0  n1: monitor failed: it went away (Not running); the resource is blocked; on-fail=block prevents a recovery
             hint: holdfast resource cleanup db
         50  n1: location constraint loc prefers this node
             hint: holdfast configure delete loc
          0  n1: monitor failed: it went away (Not running); on-fail=block prevents a recovery; 2 failures, last at 2023-11-14 22:13:20Z; migration-threshold is 3
             hint: holdfast resource cleanup db
