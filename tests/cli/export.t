export: the configuration as Pacemaker reads it.
$ sed -i 's|<nodes/>|<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>|' cib.xml
$ cat >web.crm <<'X'
> primitive vip ocf:holdfast:VIP params ip="192.0.2.10/24 2001:db8::1" cidr_netmask=64 vrid=7
> clone vip-clone vip meta promotable=true resource-stickiness=100
> primitive proxy ocf:holdfast:haproxy params config=/etc/haproxy/web.cfg op monitor interval=5s
> clone proxies proxy meta interleave=true requires=lease
> primitive balancer ocf:holdfast:IPVS params service=192.0.2.10:80
> colocation vip-with-proxy 1000: vip-clone:Promoted proxies
> order vip-first Mandatory: vip-clone:promote balancer:start
> location vip-on-a vip-clone rule $role=Promoted 5: #uname eq a
> colocation apart -inf: balancer vip-clone:Unpromoted
> alert mail smtp to admin@example.org
> property fencing-enabled=false no-quorum-policy=fence
> X
$ holdfast --force configure load replace web.crm
holdfast: warning: no-quorum-policy: fencing a partition that has no quorum is not supported, so it stops its resources instead
hint: set no-quorum-policy=stop, and run 'holdfast watchdog on'
Created clone vip-clone, resource vip, clone proxies, resource proxy, resource balancer, constraint vip-with-proxy, constraint vip-first, constraint vip-on-a and 2 more.
Disabled fencing (fencing-enabled=false).
Set cluster option no-quorum-policy=fence.
$ holdfast export same.xml
proxies: requires=lease is omitted: Pacemaker has no leases, and needs fencing instead
vip: Pacemaker cannot run ocf:holdfast:VIP
hint: use --plain to convert it
proxy: Pacemaker cannot run ocf:holdfast:haproxy without Holdfast's package
hint: use --plain to convert it
balancer: Pacemaker cannot run ocf:holdfast:IPVS without Holdfast's package
mail: Pacemaker has no built-in mail or webhook alerts
Saved a CIB for Pacemaker to same.xml.
$ holdfast export --plain
proxies: requires=lease is omitted: Pacemaker has no leases, and needs fencing instead
vip: exported as IPaddr2, without vrid: only fencing keeps it on one node
apart: omitted, because it refers to the VIP's standby instances
proxy: exported as a systemd unit, without parameters
balancer: Pacemaker cannot run ocf:holdfast:IPVS without Holdfast's package
mail: omitted, because Pacemaker has no built-in mail or webhook alerts
<cib admin_epoch="0" epoch="2" num_updates="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="stonith-enabled" value="false" id="cib-bootstrap-options-fencing-enabled"/>
        <nvpair name="no-quorum-policy" value="suicide" id="cib-bootstrap-options-no-quorum-policy"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="a"/>
      <node id="2" uname="b"/>
    </nodes>
    <resources>
      <group id="vip-clone">
        <meta_attributes id="vip-clone-meta_attributes">
          <nvpair name="resource-stickiness" value="100" id="vip-clone-meta_attributes-resource-stickiness"/>
        </meta_attributes>
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-instance_attributes">
            <nvpair id="vip-instance_attributes-ip" name="ip" value="192.0.2.10"/>
            <nvpair id="vip-instance_attributes-cidr_netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations>
            <op id="vip-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="vip-2" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-2-instance_attributes">
            <nvpair id="vip-2-instance_attributes-ip" name="ip" value="2001:db8::1"/>
            <nvpair id="vip-2-instance_attributes-cidr_netmask" name="cidr_netmask" value="64"/>
          </instance_attributes>
          <operations>
            <op id="vip-2-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>
      <clone id="proxies">
        <meta_attributes id="proxies-meta_attributes">
          <nvpair name="interleave" value="true" id="proxies-meta_attributes-interleave"/>
        </meta_attributes>
        <primitive id="proxy" class="systemd" type="haproxy">
          <operations>
            <op name="monitor" interval="5s" id="proxy-monitor-5s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="balancer" class="ocf" provider="holdfast" type="IPVS">
        <instance_attributes id="balancer-instance_attributes">
          <nvpair name="service" value="192.0.2.10:80" id="balancer-instance_attributes-service"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="vip-with-proxy" score="1000" rsc="vip-clone" with-rsc="proxies"/>
      <rsc_order id="vip-first" kind="Mandatory" first="vip-clone" first-action="start" then="balancer" then-action="start"/>
      <rsc_location id="vip-on-a" rsc="vip-clone">
        <rule score="5" id="vip-on-a-rule">
          <expression attribute="#uname" operation="eq" value="a" id="vip-on-a-rule-expression"/>
        </rule>
      </rsc_location>
    </constraints>
    <alerts/>
  </configuration>
  <status/>
</cib>
$ holdfast export one two
holdfast: wrong usage of 'export': unexpected argument 'two'
hint: usage: export [FILE] [--plain]
[2]
$ holdfast export --nothing
holdfast: wrong usage of 'export': unknown option '--nothing'
hint: usage: export [FILE] [--plain]
[2]
$ cp cib.xml before.xml
$ echo '<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>' >cib.xml
$ holdfast --force import same.xml --apply
# Needs a look:
#   line 6: no-quorum-policy: fencing a partition that has no quorum is not supported, so it stops its resources instead
#
holdfast: warning: no-quorum-policy: fencing a partition that has no quorum is not supported, so it stops its resources instead
hint: set no-quorum-policy=stop, and run 'holdfast watchdog on'
Created node a, node b, clone vip-clone, resource vip, clone proxies, resource proxy, resource balancer, constraint vip-with-proxy and 4 more.
Disabled fencing (stonith-enabled=false).
Set cluster option no-quorum-policy=suicide.
$ holdfast configure show >again
$ CIB_file=before.xml holdfast configure show | diff -U0 - again | grep "^[+-].[a-z]"
-	meta interleave=true requires=lease
+	meta interleave=true
-	fencing-enabled=false \
-	no-quorum-policy=fence
+	stonith-enabled=false \
+	no-quorum-policy=suicide
