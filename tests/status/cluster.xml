<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="name" name="cluster-name" value="web"/>
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <clone id="vip-clone">
        <meta_attributes id="vip-meta"><nvpair id="vip-promotable" name="promotable" value="true"/></meta_attributes>
        <primitive id="vip" class="ocf" provider="holdfast" type="VIP">
          <instance_attributes id="vip-params"><nvpair id="vip-ip" name="ip" value="192.0.2.10/24"/></instance_attributes>
        </primitive>
      </clone>
      <clone id="proxies"><primitive id="proxy" class="ocf" provider="heartbeat" type="Dummy"/></clone>
      <group id="shop">
        <primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>
        <primitive id="app" class="ocf" provider="heartbeat" type="Dummy">
          <operations><op id="app-monitor" name="monitor" interval="10s"/></operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="vip-with-proxy" rsc="vip-clone" rsc-role="Promoted" with-rsc="proxies" score="1000"/>
      <rsc_location id="vip-on-n1" rsc="vip-clone" role="Promoted" node="n1" score="10"/>
      <rsc_location id="shop-on-n2" rsc="shop" node="n2" score="10"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="n1-score" name="master-vip" value="100"/>
          <nvpair id="n1-guard" name="holdfast-vip-vip" value="state=MASTER right=lock vrid=1 priority=250 term=1 interface=eth0 fault="/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="n2-score" name="master-vip" value="100"/>
          <nvpair id="n2-guard" name="holdfast-vip-vip" value="state=BACKUP right=lock-missing vrid=1 priority=240 term=1 interface=eth0 fault="/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
