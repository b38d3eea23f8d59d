What keeps each resource from running twice.  n1 has a watchdog, n2 has none.  A clone with clone-max=1 is exclusive, too.
$ ran() { echo "<lrm_resource id='$1' class='ocf' provider='${3:-heartbeat}' type='${4:-Dummy}'><lrm_rsc_op id='$1_last_0' operation='${2:-start}' call-id='5' rc-code='0' op-status='0' interval='0'/></lrm_resource>"; }
$ dummy() { echo "<primitive id='$1' class='ocf' provider='heartbeat' type='Dummy'>${2:+<meta_attributes id=\"$1-m\"><nvpair id=\"$1-r\" name=\"requires\" value=\"$2\"/></meta_attributes>}</primitive>"; }
$ cat >cib.xml <<END
> <cib admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" dc-uuid="1">
>  <configuration>
>   <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
>   <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
>   <resources>
>    $(dummy db) $(dummy mail) $(dummy queue lease) $(dummy cache quorum) $(dummy idle) <clone id="webs">$(dummy web)</clone>
>    <clone id="vips"><meta_attributes id="v"><nvpair id="v-1" name="promotable" value="true"/></meta_attributes><primitive id="vip" class="ocf" provider="holdfast" type="VIP"/></clone>
>    <primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="p"><nvpair id="p-1" name="pcmk_host_list" value="n2"/></instance_attributes></primitive>
>   </resources>
>   <constraints/>
>  </configuration>
>  <status>
>   <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" watchdog-ms="10000">
>    <lrm id="1"><lrm_resources>$(ran db) $(ran queue) $(ran cache) $(ran web) $(ran vip promote holdfast VIP)</lrm_resources></lrm>
>    <transient_attributes id="1"><instance_attributes id="s"><nvpair id="s-1" name="holdfast-vip-vip" value="state=MASTER right=lock"/><nvpair id="s-2" name="unused" value="cannot be fenced: pdu: no route"/></instance_attributes></transient_attributes>
>   </node_state>
>   <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
>    <lrm id="2"><lrm_resources>$(ran mail) $(ran web) $(ran vip start holdfast VIP)</lrm_resources></lrm>
>   </node_state>
>  </status>
> </cib>
> END
$ protection() { holdfast status protection | sed -n '/^Protection/,/^$/{/./p}'; }
$ protection
Protection:
  * none: [ mail cache ]
  * lease and gate: [ vip ]
  * watchdog: [ db ]
  * lease, watchdog: [ queue ]
$ cp cib.xml usual.xml; park() { sed "s|<node id=\"1\" uname=\"n1\"/>|<node id='1' uname='n1'><instance_attributes id='k'><nvpair id='k-1' name='holdfast-parked' value='$1'/></instance_attributes></node>|" usual.xml >cib.xml; }
$ park 'db queue2'; protection | grep -E 'parked|watchdog'
  * lease, watchdog: [ queue ]
  * parked (a failover waits for an operator): [ db ]
$ holdfast --json status | grep -c '^ *"parked"$'
1
$ park '*'; protection | grep -E 'parked|watchdog'
  * parked (a failover waits for an operator): [ db queue ]
$ park db; sed -i '/node_state id="1"/s/in_ccm="true" crmd="online" join="member"/in_ccm="false" crmd="offline" join="down"/' cib.xml; protection | grep -w db
  * parked (a failover waits for an operator): [ db ]
$ cp usual.xml cib.xml; holdfast configure property maintenance-mode=true >/dev/null 2>&1; protection | grep -E 'parked|watchdog'
  * parked (a failover waits for an operator): [ db mail queue ]
$ cp usual.xml cib.xml; holdfast configure op_defaults on-fail=ignore >/dev/null 2>&1; protection
Protection:
  * none: [ db mail queue cache ]
  * lease and gate: [ vip ]
$ cp usual.xml cib.xml
$ sed -i '/stonith-enabled/s/false/true/' cib.xml; protection
Protection:
  * none: [ db cache ]
  * lease and gate: [ vip ]
  * lease: [ queue ]
  * fence device: [ mail ]
  * Cannot be fenced: [ n1 ]
$ sed -i 's/unused/holdfast-trouble-fencing-n2/; s/right=lock/right=quorum/' cib.xml; protection
Protection:
  * none: [ db mail cache vip ]
  * lease: [ queue ]
  * Cannot be fenced: [ n1 n2 ]
$ holdfast status | grep -A1 '^Node Problems'
Node Problems:
  * n2: cannot be fenced: pdu: no route
$ sed -i 's/holdfast-trouble-fencing-n2/holdfast-trouble-disk/; s/cannot be fenced: pdu: no route/the disk is full; hint: free some space/' cib.xml
$ holdfast status | grep -A1 'disk is full'
  ! n1: the disk is full
    hint: free some space
--
  * n1: the disk is full
    hint: free some space
$ holdfast --json status | grep -A1 '"message".*disk is full'
      "message": "n1: the disk is full",
      "remedy": "free some space",
$ sed -i 's/<clone id="webs">/&<meta_attributes id="w"><nvpair id="w-1" name="clone-max" value="1"\/><\/meta_attributes>/' cib.xml
$ sed -i "/<lrm id=\"2\">/s|$(ran web)||; /stonith-enabled/s/true/false/" cib.xml
$ protection | grep -cw web
1
$ holdfast status protection | sed -n '/^Expected/,/^$/p' | grep -cw web
1
$ holdfast status | grep -c clone-max
0
[1]
$ holdfast explain webs | grep clone-max
          0  the maximum number of instances is already running (clone-max=1)
