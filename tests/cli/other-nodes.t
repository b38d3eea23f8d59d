import: a CIB of a cluster whose nodes have other names, and files that cannot be imported.
$ sed -i 's|<nodes/>|<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>|' cib.xml; cp cib.xml fresh.xml
$ wrap() { echo "<cib validate-with=\"pacemaker-3.9\" admin_epoch=\"0\" epoch=\"9\" num_updates=\"0\"><configuration><crm_config/>$(cat)</configuration><status/></cib>"; }
$ wrap >plain.xml <<'X'
> <nodes><node id="1" uname="old-a"/><node id="2" uname="old-b"/></nodes>
> <resources><primitive id="app" class="ocf" provider="heartbeat" type="Dummy"/></resources><constraints/>
> X
$ holdfast import plain.xml --apply && holdfast configure show
# Needs a look:
#   line 1: node old-a is not in this cluster and is left out
#   line 1: node old-b is not in this cluster and is left out
#
Created resource app.
node 1: n1
node 2: n2
primitive app ocf:heartbeat:Dummy
$ cp fresh.xml cib.xml
$ wrap >tied.xml <<'X'
> <nodes><node id="1" uname="old-a"><instance_attributes id="a"><nvpair id="a-r" name="rack" value="7"/></instance_attributes></node>
> <node id="2" uname="old-b"/></nodes>
> <resources><primitive id="app" class="ocf" provider="heartbeat" type="Dummy">
> <meta_attributes id="m"><nvpair id="m-p" name="peers" value="gcomm://old-a.example.org"/></meta_attributes></primitive>
> <primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="p">
> <nvpair id="p-l" name="pcmk_host_list" value="old-a,OLD-B old-ab"/>
> <nvpair id="p-m" name="pcmk_host_map" value="old-a:old-a,old-b;old-b:3"/></instance_attributes></primitive></resources>
> <constraints><rsc_location id="cli-ban-app-on-old-a" rsc="app" node="old-a" score="-INFINITY"/>
> <rsc_location id="r" rsc="pdu"><rule id="r-r" score="5"><expression id="r-e" attribute="#uname" operation="eq" value="old-b"/></rule></rsc_location></constraints>
> <fencing-topology><fencing-level id="l1" index="1" target="old-b" devices="pdu"/>
> <fencing-level id="l2" index="2" target-pattern="old.*" devices="pdu"/></fencing-topology>
> X
$ holdfast import tied.xml --apply
holdfast: tied.xml has settings for nodes that are not in this cluster (n1, n2)
hint: map the nodes with --map-node old-a=NODE,old-b=NODE, or use --force to leave them out
[3]
$ holdfast import tied.xml --map-node old-a=n2 --apply
holdfast: tied.xml has settings for nodes that are not in this cluster (n1, n2)
hint: map the nodes with --map-node old-b=NODE, or use --force to leave them out
[3]
$ holdfast import tied.xml --map-node old-a=n3
holdfast: --map-node: this cluster has no node n3
[3]
$ holdfast import tied.xml --map-node old-c=n1
holdfast: --map-node: tied.xml has no node old-c
[3]
$ holdfast import tied.xml --map-node old-a=n1,old-b=n1
holdfast: --map-node: old-a=n1 conflicts with old-b=n1
[2]
$ holdfast import tied.xml --map-node old-a
holdfast: --map-node: found 'old-a=', expected OLD=NEW
[2]
$ cmp cib.xml fresh.xml
$ holdfast --force import tied.xml --map-node old-a=n2 --map-node=old-b=n1 --apply && holdfast configure show
# Needs a look:
#   line 4: the value of peers still contains the old node name old-a.example.org
#   line 5: fence device pdu keeps its address and ports
#     hint: check that it fences the right machine under the new node name
#   line 11: check that the pattern 'old.*' matches the new node names
#
Created resource app, resource pdu, constraint cli-ban-app-on-n2, constraint r, fencing level l1 and fencing level l2.
Set attribute rack=7 on node n2.
node 1: n1
node 2: n2 \
	attributes $id=a rack=7
primitive app ocf:heartbeat:Dummy \
	meta $id=m peers=gcomm://old-a.example.org
primitive pdu stonith:fence_apc \
	params $id=p pcmk_host_list="n2,n1 old-ab" pcmk_host_map=n2:old-a,old-b;n1:3
location cli-ban-app-on-n2 app -inf: n2
location r pdu \
	rule $id=r-r 5: #uname eq n1
xml <fencing-topology> \
  <fencing-level id="l1" index="1" target="n1" devices="pdu"/> \
  <fencing-level id="l2" index="2" target-pattern="old.*" devices="pdu"/> \
</fencing-topology>
$ cp cib.xml moved.xml; cp fresh.xml cib.xml; holdfast import moved.xml --map-node n1=n2,n2=n1 | grep -A1 '^node\|pcmk\|^location cli'
node 2: n2
node 1: n1 \
	attributes $id=a rack=7
--
	params $id=p pcmk_host_list="n1,n2 old-ab" pcmk_host_map=n1:old-a,old-b;n2:3
location cli-ban-app-on-n1 app -inf: n1
location r pdu \
$ holdfast --json import plain.xml | grep -c 'is not in this cluster'
2
$ printf 'node 1: old-a attributes rack=7\nnode 2: old-b attributes rack=8\nproperty a=b\n' >shown.crm
$ holdfast import shown.crm --map-node old-a=n2 --apply 2>/dev/null && holdfast configure show type:node
# Needs a look:
#   line 2: node old-b is not in this cluster and is left out
#     hint: to keep its settings, add --map-node old-b=NODE
#
node 1: n1
node 2: n2 \
	attributes $id=old-a-instance_attributes rack=7
$ wrap >remote.xml <<'X'
> <nodes/><resources><primitive id="far1" class="ocf" provider="pacemaker" type="remote"/>
> <primitive id="vm" class="systemd" type="vm"><meta_attributes id="m"><nvpair id="m-r" name="remote-node" value="guest1"/></meta_attributes></primitive>
> </resources><constraints/>
> X
$ holdfast import remote.xml | grep '^#'
# Needs a look:
#   line 1: far1: remote nodes are not supported, so nothing runs on this node
#   line 2: vm: guest nodes (remote-node) are not supported, so nothing runs inside this resource
#
$ holdfast verify remote.xml | grep 'not supported'
warning: far1: remote nodes are not supported, so nothing runs on this node
warning: vm: guest nodes (remote-node) are not supported, so nothing runs inside this resource
$ : >empty; holdfast import empty
holdfast: empty is empty
[3]
$ printf '\xef\xbb\xbf\r\n# nothing\r\n' | holdfast import - --apply
holdfast: standard input is empty except for comments
[3]
$ printf 'global\n  daemon\nfrontend web\n  bind 192.0.2.10:80\n' | holdfast import - 2>&1 | head -1
holdfast: standard input has an unknown format
$ printf 'include /etc/nginx/mime.types;\nhttp {\n}\n' | holdfast import - 2>&1 | head -1
holdfast: standard input has an unknown format
$ printf '127.0.0.1 localhost\n::1 localhost\n' | holdfast import - 2>&1 | head -1
holdfast: standard input has an unknown format
$ printf 'search example.org\nnameserver 192.0.2.53\n' | holdfast import - 2>&1 | head -1
holdfast: standard input has an unknown format
$ printf 'totem {\n  version: 2\n}\n' | holdfast import - 2>&1 | head -1
holdfast: standard input has an unknown format
$ printf 'east 192.0.2.10 nginx\nwest nfs\n' | holdfast import - | grep -c ^primitive
3
