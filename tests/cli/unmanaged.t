Commands say when the cluster will not act on a resource, and when a change ends the protection of one.
$ ran() { echo "<lrm_resource id='$1' class='ocf' provider='heartbeat' type='Dummy'><lrm_rsc_op id='$1_last_0' operation='$2' operation_key='$1_$2_0' transition-key='1:1:0:x' call-id='5' rc-code='0' op-status='0' interval='0'/></lrm_resource>"; }
$ state() { echo "<node_state id='$1' uname='n$1' in_ccm='true' crmd='online' join='member' expected='member'><lrm id='$1'><lrm_resources>$(ran web $2)$(ran idle stop)</lrm_resources></lrm></node_state>"; }
$ cat >usual.xml <<END
> <cib admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" dc-uuid="1">
>  <configuration>
>   <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
>   <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
>   <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="idle" class="ocf" provider="heartbeat" type="Dummy"/></resources>
>   <constraints/>
>  </configuration>
>  <status>$(state 1 start)$(state 2 stop)</status>
> </cib>
> END
$ after() { cp usual.xml cib.xml && holdfast "$@" >/dev/null; }
$ after resource unmanage web; holdfast resource stop web; holdfast resource stop web
holdfast: warning: web keeps running on n1: resource web is not managed (is-managed=false), so it is only monitored
hint: to let the cluster act on it, run 'holdfast resource manage web'
Requested the stop of resource web (target-role=Stopped).
holdfast: warning: web keeps running on n1: resource web is not managed (is-managed=false), so it is only monitored
hint: to let the cluster act on it, run 'holdfast resource manage web'
Nothing changed.
$ holdfast resource start web
Requested the start of resource web (target-role=Started).
$ holdfast resource move web n2
holdfast: warning: web keeps running on n1: resource web is not managed (is-managed=false), so it is only monitored
hint: to let the cluster act on it, run 'holdfast resource manage web'
Created constraint cli-prefer-web.
'web' must be on n2 until cleared (constraint cli-prefer-web).
hint: to remove the constraint, run 'holdfast resource clear web'
'web' cannot move to n2 now:
  A move overrides only finite scores. For details, run 'holdfast explain web@n2'.
$ after resource unmanage web; holdfast resource ban web n2
Created constraint cli-ban-web-on-n2.
'web' must not be on n2 until cleared (constraint cli-ban-web-on-n2).
hint: to remove the constraint, run 'holdfast resource clear web'
$ after node maintenance n1; holdfast resource stop web idle
holdfast: warning: web keeps running on n1: node n1 is in maintenance
hint: to let the cluster act on it, run 'holdfast node ready n1'
Requested the stop of resource web (target-role=Stopped).
Requested the stop of resource idle (target-role=Stopped).
$ after configure property maintenance-mode=true; holdfast resource start idle
holdfast: warning: idle stays stopped: the cluster is in maintenance (maintenance-mode)
hint: to let the cluster act on it, run 'holdfast configure property maintenance-mode=false'
Requested the start of resource idle (target-role=Started).
$ holdfast node standby n1
holdfast: warning: resources that are blocked, unmanaged or in maintenance stay on n1: web
hint: a managed VIP, file system or other resource that they need may leave the node without them, and the resources that follow them stop
Node n1 is now in standby mode.
$ after resource maintenance idle on; holdfast configure tag all web idle; holdfast resource start all
Created tag all.
holdfast: warning: idle stays stopped: resource idle is in maintenance, so it is not started, stopped or monitored
hint: to let the cluster act on it, run 'holdfast resource maintenance idle off'
Requested the start of resource web (target-role=Started).
Requested the start of resource idle (target-role=Started).
$ cp usual.xml cib.xml; holdfast configure show xml >plain.xml
$ { holdfast maintenance on; holdfast node standby n2 --for 1h; holdfast node maintenance n1; holdfast resource unmanage web; } >/dev/null 2>&1
$ holdfast configure show xml >modes.xml; holdfast --force configure load xml replace plain.xml >/dev/null
holdfast: warning: the cluster is no longer in maintenance mode
hint: to undo that, run 'holdfast maintenance on'
holdfast: warning: node n1 is no longer in maintenance
hint: to undo that, run 'holdfast node maintenance n1'
holdfast: warning: node n2 is no longer in standby
hint: to undo that, run 'holdfast node standby n2'
holdfast: warning: web is no longer unmanaged or in maintenance
hint: to keep the cluster from acting on it, run 'holdfast resource maintenance web on'
$ holdfast --dry-run --force configure load xml replace modes.xml 2>&1 | grep warning
holdfast: warning: the cluster would be in maintenance mode
holdfast: warning: node n1 would be in maintenance
holdfast: warning: node n2 would be in standby
holdfast: warning: web would be unmanaged or in maintenance, so it would not be recovered
$ holdfast --force configure load xml replace modes.xml >/dev/null
holdfast: warning: the cluster is now in maintenance mode
hint: to undo that, run 'holdfast maintenance off'
holdfast: warning: node n1 is now in maintenance
hint: to undo that, run 'holdfast node ready n1'
holdfast: warning: node n2 is now in standby
hint: to undo that, run 'holdfast node online n2'
holdfast: warning: web is now unmanaged or in maintenance, so it is not recovered
$ holdfast --force configure delete web
Deleted resource web.
$ after resource unmanage web; holdfast --force configure delete web
holdfast: warning: web was unmanaged or in maintenance, but that ends with its deletion: the cluster stops it on every node that is not in maintenance
Deleted resource web.
$ after resource unmanage web; holdfast configure delete web
holdfast: warning: web was unmanaged or in maintenance, but that ends with its deletion: the cluster stops it on every node that is not in maintenance
Deleted resource web.
$ after configure group pair idle meta target-role=Stopped; holdfast configure delete pair
holdfast: warning: idle was stopped as a member of pair, and now starts on its own
hint: to stop it again, run 'holdfast resource stop idle'
Deleted group pair.
$ after configure clone all idle; holdfast configure delete all
Deleted clone all.
$ after configure clone all idle; sed -i '/uname="n2"/s/crmd="online"/crmd="offline"/' cib.xml; holdfast configure delete all
holdfast: warning: idle may now run on only one node, but n2 is offline and does not know that
hint: if that node may still be running it, run 'holdfast resource stop idle'
Deleted clone all.
