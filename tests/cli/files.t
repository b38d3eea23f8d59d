Files that people have: configurations of old releases, dumps of old shells, files of other systems.

$ cat >old.xml <<'XML'
> <cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-1.2" crm_feature_set="3.0.9">
>   <configuration>
>     <crm_config><cluster_property_set id="cib-bootstrap-options">
>       <nvpair id="o1" name="stonith-enabled" value="false"/>
>       <nvpair id="o2" name="expected-quorum-votes" value="2"/>
>       <nvpair id="o3" name="default-resource-stickiness" value="100"/>
>     </cluster_property_set></crm_config>
>     <nodes><node id="alice" uname="alice" type="normal"/><node id="bob" uname="bob" type="normal"/></nodes>
>     <resources>
>       <master id="db-master">
>         <primitive id="db" class="ocf" provider="heartbeat" type="Dummy">
>           <operations><op id="db-start" name="start" interval="0" requires="nothing"/></operations>
>         </primitive>
>       </master>
>       <primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
>         <meta_attributes id="web-meta"><nvpair id="m1" name="resource-failure-stickiness" value="-INFINITY"/></meta_attributes>
>       </primitive>
>     </resources>
>     <constraints><rsc_location id="web-not-on-carol" rsc="web" node="carol" score="-INFINITY"/></constraints>
>     <acls>
>       <acl_role id="reader"><read id="reader-all" xpath="/cib"/></acl_role>
>       <acl_user id="ann"><role_ref id="reader"/></acl_user>
>       <acl_user id="ben"><write id="ben-web" ref="web" attribute="target-role"/></acl_user>
>     </acls>
>   </configuration>
>   <status/>
> </cib>
> XML
$ holdfast verify old.xml
upgraded: cluster option 'expected-quorum-votes' is obsolete and is left out
upgraded: cluster option 'default-resource-stickiness' is now 'resource-stickiness' in rsc_defaults
upgraded: node alice: type 'normal' is now 'member'
upgraded: node bob: type 'normal' is now 'member'
upgraded: primitive db: 'requires' of operation start is now a meta attribute of the resource
upgraded: meta attribute 'resource-failure-stickiness' is now 'migration-threshold' with the value 1
upgraded: acl_user ann is now an acl_target
upgraded: acl_user ben is now an acl_target
warning: location web-not-on-carol has no effect, because there is no node 'carol'
old.xml is valid.
$ holdfast configure load xml replace old.xml
holdfast: warning: cluster option 'expected-quorum-votes' is obsolete and is left out
holdfast: warning: cluster option 'default-resource-stickiness' is now 'resource-stickiness' in rsc_defaults
holdfast: warning: node alice: type 'normal' is now 'member'
holdfast: warning: node bob: type 'normal' is now 'member'
holdfast: warning: primitive db: 'requires' of operation start is now a meta attribute of the resource
holdfast: warning: meta attribute 'resource-failure-stickiness' is now 'migration-threshold' with the value 1
holdfast: warning: acl_user ann is now an acl_target
holdfast: warning: acl_user ben is now an acl_target
holdfast: warning: location web-not-on-carol has no effect, because there is no node 'carol'
Created node alice, node bob, clone db-master, resource db, resource web, constraint web-not-on-carol, role reader, ACL user ann and 2 more.
Disabled fencing (stonith-enabled=false).
Set resource default resource-stickiness=100.
$ holdfast configure show
node alice:member
node bob:member
xml <master id="db-master"> \
  <primitive id="db" class="ocf" provider="heartbeat" type="Dummy"> \
    <operations> \
      <op id="db-start" name="start" interval="0"/> \
    </operations> \
    <meta_attributes id="_2TO3_db-meta"> \
      <nvpair id="_2TO3_db-meta-requires" name="requires" value="nothing"/> \
    </meta_attributes> \
  </primitive> \
</master>
primitive web ocf:heartbeat:Dummy \
	meta $id=web-meta migration-threshold=1
location web-not-on-carol web -inf: carol
role reader \
	read $id=reader-all xpath:/cib
acl_target ann reader
acl_target ben auto-ben
role auto-ben \
	write $id=ben-web "xpath://*[@id='web'][@target-role]"
property cib-bootstrap-options: \
	stonith-enabled=false
rsc_defaults _2TO3_rsc_defaults-meta: \
	resource-stickiness=100
$ holdfast verify
warning: location web-not-on-carol has no effect, because there is no node 'carol'
cib.xml is valid.
$ cp old.xml copy.xml; CIB_file=copy.xml holdfast configure upgrade; CIB_file=copy.xml holdfast configure upgrade
upgraded: cluster option 'expected-quorum-votes' is obsolete and is left out
upgraded: cluster option 'default-resource-stickiness' is now 'resource-stickiness' in rsc_defaults
upgraded: node alice: type 'normal' is now 'member'
upgraded: node bob: type 'normal' is now 'member'
upgraded: primitive db: 'requires' of operation start is now a meta attribute of the resource
upgraded: meta attribute 'resource-failure-stickiness' is now 'migration-threshold' with the value 1
upgraded: acl_user ann is now an acl_target
upgraded: acl_user ben is now an acl_target
Nothing to do: an older CIB is converted when it is loaded.
$ CIB_file=old.xml holdfast configure primitive more ocf:heartbeat:Dummy
Created resource more.
$ grep -cE 'normal|expected-quorum|acl_user|requires="' old.xml
0
[1]
$ cat >dump.crm <<'CRM'
> node $id="1084752129" alice \
> 	attributes standby="off"
> primitive ip ocf:heartbeat:Dummy \
> 	operations $id="ip-operations" \
> 	op monitor interval="10s" timeout="20s" \
> 	op start interval="0" timeout="60s" requires="nothing"
> primitive db ocf:heartbeat:Dummy \
> 	op monitor interval="29s" role="Master" \
> 	op monitor interval="31s" role="Slave" \
> 	meta resource-failure-stickiness="-INFINITY"
> ms ms-db db \
> 	meta master-max="1" master-node-max="1" notify="true" target-role="Master"
> location ip-connected ip \
> 	rule $id="ip-connected-rule" -inf: not_defined pingd or pingd lte 0
> location db-on-bob ms-db rule $role="Master" 100: #uname eq bob
> location ip-on-bob ip 50: bob
> colocation ip-with-db inf: ip ms-db:Master
> order db-then-ip inf: ms-db:promote ip:start
> fencing_topology alice: later
> property $id="cib-bootstrap-options" \
> 	dc-version="1.1.7" \
> 	cluster-infrastructure="openais" \
> 	expected-quorum-votes="2" \
> 	stonith-enabled="false" \
> 	default-resource-stickiness="100"
> rsc_defaults $id="rsc-options" \
> 	migration-threshold="3"
> op_defaults $id="op-options" \
> 	timeout="60s"
> CRM
$ holdfast configure load replace dump.crm
holdfast: warning: primitive ip: 'requires' of operation start is now a meta attribute of the resource
holdfast: warning: meta attribute 'resource-failure-stickiness' is now 'migration-threshold' with the value 1
holdfast: warning: location ip-on-bob has no effect, because there is no node 'bob'
holdfast: warning: fencing_topology: there is no fence device 'later', so this level of alice cannot work
holdfast: warning: cluster option 'expected-quorum-votes' is obsolete and is left out
holdfast: warning: cluster option 'default-resource-stickiness' is now 'resource-stickiness' in rsc_defaults
Created resource ip, clone ms-db, constraint ip-connected, constraint db-on-bob, constraint ip-on-bob, constraint ip-with-db, constraint db-then-ip and fencing level fl-alice-1.
Deleted node bob, clone db-master, resource web, constraint web-not-on-carol, role reader, ACL user ann, ACL user ben and role auto-ben.
Changed node alice and resource db.
Set cluster option dc-version=1.1.7.
Set cluster option cluster-infrastructure=openais.
Set attribute standby=off on node alice.
Set meta attribute migration-threshold=1 on resource db.
Set resource default migration-threshold=3.
Set operation default timeout=60s.
Removed meta attribute 'requires' from resource db.
$ holdfast configure show
node 1084752129: alice \
	attributes standby=off
primitive ip ocf:heartbeat:Dummy \
	operations $id=ip-operations \
	op monitor interval=10s timeout=20s \
	op start interval=0 timeout=60s \
	meta requires=nothing
primitive db ocf:heartbeat:Dummy \
	op monitor interval=29s role=Master \
	op monitor interval=31s role=Slave \
	meta $id=_2TO3_db-meta migration-threshold=1
clone ms-db db \
	meta promoted-max=1 promoted-node-max=1 notify=true target-role=Master promotable=true
location ip-connected ip \
	rule -inf: not_defined pingd or pingd lte 0
location db-on-bob ms-db \
	rule $role=Master 100: #uname eq bob
location ip-on-bob ip 50: bob
colocation ip-with-db inf: ip ms-db:Master
order db-then-ip Mandatory: ms-db:promote ip:start
fencing_topology \
	alice: later
property cib-bootstrap-options: \
	dc-version=1.1.7 \
	cluster-infrastructure=openais \
	stonith-enabled=false
rsc_defaults rsc-options: \
	migration-threshold=3 \
	resource-stickiness=100
op_defaults op-options: \
	timeout=60s
$ sed 's/$/\r/' dump.crm | iconv -t UTF-16 >windows.crm
$ holdfast configure show >before
$ holdfast configure load replace windows.crm 2>/dev/null
Nothing changed.
$ holdfast configure load replace - <windows.crm 2>/dev/null
Nothing changed.
$ holdfast configure show | diff before - && echo the same
the same
$ (printf '\357\273\277'; cat old.xml) | holdfast simulate -p -S >/dev/null
$ sed 's/rsc_location/rsc_loction/g' old.xml >wrong.xml
$ holdfast verify wrong.xml
holdfast: wrong.xml:31: element <rsc_loction id='web-not-on-carol'> not allowed in <constraints>: expected rsc_location, rsc_colocation, rsc_order or rsc_ticket
[3]
$ holdfast simulate -x wrong.xml -S
simulate: wrong.xml:31: element <rsc_loction id='web-not-on-carol'> not allowed in <constraints>: expected rsc_location, rsc_colocation, rsc_order or rsc_ticket
holdfast: simulate failed
[3]
$ holdfast configure ms again ip master-max=1
holdfast: line 1, column 13: found 'master-max=1', expected one of description=, meta, params; did you mean 'meta master-max=1'?
[2]
$ holdfast configure role operator write location read
holdfast: line 1, column 21: found 'location', expected one of xpath:, ref:, tag:, type:, attribute:, attr:, meta:RESOURCE, params:RESOURCE, utilization:RESOURCE, location:RESOURCE, property, node, nodeattr, nodeutil, status, cib; did you mean 'location:RESOURCE'?
[2]
