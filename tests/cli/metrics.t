metrics, from a CIB with a status section.
$ cat >cib.xml <<'END'
> <cib admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" dc-uuid="1" cib-last-written="Fri Nov 20 10:00:00 2026">
>  <configuration>
>   <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
>   <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
>   <resources>
>    <primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>
>    <clone id="cs"><primitive id="c" class="ocf" provider="heartbeat" type="Dummy"/></clone>
>   </resources>
>   <constraints><rsc_location id="l" rsc="a" node="n1" score="-INFINITY" role="Started"/><rsc_location id="m" rsc="a" node="n2" score="-5"/></constraints>
>  </configuration>
>  <status>
>   <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
>    <lrm id="1"><lrm_resources>
>     <lrm_resource id="a" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" call-id="5" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource>
>    </lrm_resources></lrm>
>    <transient_attributes id="1"><instance_attributes id="s1"><nvpair id="s1-4" name="fail-count-a#start_0" value="INFINITY"/></instance_attributes></transient_attributes></node_state>
>  </status>
> </cib>
> END
$ holdfast metrics
# HELP ha_cluster_pacemaker_nodes The nodes in the cluster; one line per name, per status
# TYPE ha_cluster_pacemaker_nodes gauge
ha_cluster_pacemaker_nodes{node="n1",type="member",status="online"} 1
ha_cluster_pacemaker_nodes{node="n1",type="member",status="standby"} 0
ha_cluster_pacemaker_nodes{node="n1",type="member",status="standby_onfail"} 0
ha_cluster_pacemaker_nodes{node="n1",type="member",status="maintenance"} 0
ha_cluster_pacemaker_nodes{node="n1",type="member",status="pending"} 0
ha_cluster_pacemaker_nodes{node="n1",type="member",status="unclean"} 0
ha_cluster_pacemaker_nodes{node="n1",type="member",status="shutdown"} 0
ha_cluster_pacemaker_nodes{node="n1",type="member",status="expected_up"} 1
ha_cluster_pacemaker_nodes{node="n1",type="member",status="dc"} 1
ha_cluster_pacemaker_nodes{node="n2",type="member",status="online"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="standby"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="standby_onfail"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="maintenance"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="pending"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="unclean"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="shutdown"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="expected_up"} 0
ha_cluster_pacemaker_nodes{node="n2",type="member",status="dc"} 0
# HELP ha_cluster_pacemaker_resources The resources in the cluster; one line per id, per status
# TYPE ha_cluster_pacemaker_resources gauge
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="n1",resource="a",role="started",status="active"} 1
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="n1",resource="a",role="started",status="orphaned"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="n1",resource="a",role="started",status="blocked"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="n1",resource="a",role="started",status="failed"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="n1",resource="a",role="started",status="failure_ignored"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="",resource="c",role="stopped",status="active"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="",resource="c",role="stopped",status="orphaned"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="",resource="c",role="stopped",status="blocked"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="",resource="c",role="stopped",status="failed"} 0
ha_cluster_pacemaker_resources{agent="ocf:heartbeat:Dummy",managed="true",node="",resource="c",role="stopped",status="failure_ignored"} 0
# HELP ha_cluster_pacemaker_fail_count The Fail count number per node and resource id
# TYPE ha_cluster_pacemaker_fail_count gauge
ha_cluster_pacemaker_fail_count{node="n1",resource="a"} +Inf
# HELP ha_cluster_pacemaker_migration_threshold The migration_threshold number per node and resource id
# TYPE ha_cluster_pacemaker_migration_threshold gauge
ha_cluster_pacemaker_migration_threshold{node="n1",resource="a"} +Inf
# HELP ha_cluster_pacemaker_stonith_enabled Whether or not stonith is enabled
# TYPE ha_cluster_pacemaker_stonith_enabled gauge
ha_cluster_pacemaker_stonith_enabled 0
# HELP ha_cluster_corosync_quorate Whether or not the cluster is quorate
# TYPE ha_cluster_corosync_quorate gauge
ha_cluster_corosync_quorate 1
# HELP ha_cluster_pacemaker_location_constraints Resource location constraints. The value indicates the score.
# TYPE ha_cluster_pacemaker_location_constraints gauge
ha_cluster_pacemaker_location_constraints{constraint="l",node="n1",resource="a",role="started"} -Inf
ha_cluster_pacemaker_location_constraints{constraint="m",node="n2",resource="a",role=""} -5
# HELP ha_cluster_pacemaker_config_last_change The timestamp of the last change of the cluster configuration
# TYPE ha_cluster_pacemaker_config_last_change counter
ha_cluster_pacemaker_config_last_change 1795168800
# HELP holdfast_health The health verdict: 1 for the current one, 0 for the others
# TYPE holdfast_health gauge
holdfast_health{cluster="",verdict="healthy"} 0
holdfast_health{cluster="",verdict="degraded"} 1
holdfast_health{cluster="",verdict="down"} 0
# HELP holdfast_finding A current health finding; the series ends when it is resolved
# TYPE holdfast_finding gauge
holdfast_finding{cluster="",code="node-offline",node="n2",severity="degraded",subject="n2"} 1
holdfast_finding{cluster="",code="resource-starting",node="",severity="info",subject="cs"} 1
# HELP holdfast_up Whether holdfastd answers on this node
# TYPE holdfast_up gauge
holdfast_up 1
$ holdfast metrics --file out.prom; holdfast metrics | diff out.prom -; stat -c %a out.prom; ls out.prom*
644
out.prom
$ holdfast --json metrics | grep -c ha_cluster_corosync_quorate
1
$ holdfast metrics --listen nowhere; holdfast metrics --listen 70000; holdfast metrics --fail; holdfast metrics --file; holdfast metrics --file a b
holdfast: found --listen 'nowhere', expected a port, or IPv4-ADDRESS:PORT
holdfast: found --listen '70000', expected a port, or IPv4-ADDRESS:PORT
holdfast: found '--fail', expected --file FILE or --listen [[ADDRESS:]PORT]
holdfast: the file name is empty
hint: give a path, or - for standard output
holdfast: found 'b', expected --file FILE or --listen [[ADDRESS:]PORT]
[2]
$ holdfast metrics --help
  metrics [--file FILE|--listen [[ADDRESS:]PORT]]
      Print the cluster's metrics for Prometheus, write them to a file, or serve them on a port
      Example: holdfast metrics --file holdfast.prom
