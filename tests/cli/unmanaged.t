Commands say when the cluster will not act on a resource, and when a change ends the protection of one.
$ ran() { echo "<lrm_resource id='$1' class='ocf' provider='heartbeat' type='Dummy'><lrm_rsc_op id='$1_last_0' operation='$2' call-id='5' rc-code='0' op-status='0' interval='0'/></lrm_resource>"; }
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
Created constraint cli-prefer-web.
'web' must be on n2 until cleared (constraint cli-prefer-web).
hint: to remove the constraint, run 'holdfast resource clear web'
$ after resource unmanage web; holdfast resource ban web n2
Created constraint cli-ban-web-on-n2.
'web' must not be on n2 until cleared (constraint cli-ban-web-on-n2).
hint: to remove the constraint, run 'holdfast resource clear web'
$ after node maintenance n1; holdfast resource stop web idle
Requested the stop of resource web (target-role=Stopped).
Requested the stop of resource idle (target-role=Stopped).
$ after configure property maintenance-mode=true; holdfast resource start idle
Requested the start of resource idle (target-role=Started).
$ holdfast node standby n1
holdfast: warning: resources that are unmanaged or in maintenance stay on n1: web, idle
hint: a managed VIP, file system or other resource that they need may leave the node without them, and the resources that follow them stop
Node n1 is now in standby mode.
$ after resource maintenance idle on; holdfast configure tag all web idle; holdfast resource start all
Created tag all.
Requested the start of resource web (target-role=Started).
Requested the start of resource idle (target-role=Started).
