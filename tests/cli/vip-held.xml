<!-- A VIP that is promoted on n1, and that must be where its proxy is; for vip.t. -->
<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o1" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <clone id="vip-clone">
        <meta_attributes id="vm">
          <nvpair id="vm1" name="promotable" value="true"/>
          <nvpair id="vm2" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="vip" class="ocf" provider="holdfast" type="VIP"/>
      </clone>
      <clone id="proxies">
        <meta_attributes id="pm">
          <nvpair id="pm1" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="proxy" class="ocf" provider="heartbeat" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="with-proxy" rsc="vip-clone" rsc-role="Promoted" with-rsc="proxies" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="a1">
          <nvpair id="m1" name="master-vip" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="vip" class="ocf" provider="holdfast" type="VIP">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_promote_0" operation="promote" transition-key="3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" crm_feature_set="3.16.2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" call-id="5" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
          <lrm_resource id="proxy" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="proxy_last_0" operation_key="proxy_start_0" operation="start" transition-key="3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" crm_feature_set="3.16.2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" call-id="5" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="a2">
          <nvpair id="m2" name="master-vip" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="vip" class="ocf" provider="holdfast" type="VIP">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" transition-key="3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" crm_feature_set="3.16.2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" call-id="5" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
          <lrm_resource id="proxy" class="ocf" provider="heartbeat" type="Dummy">
            <lrm_rsc_op id="proxy_last_0" operation_key="proxy_start_0" operation="start" transition-key="3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;3:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" crm_feature_set="3.16.2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" call-id="5" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
