Every command that reads or changes a configuration warns about the features that a cluster does not carry out.
A fence device with an invalid value, which would never be used, is reported in the same way.
$ cat >all.crm <<'X'
> node 1: n1
> node lone: lone:remote
> rsc_template connection ocf:pacemaker:remote
> primitive far @connection
> primitive vm ocf:heartbeat:Dummy meta remote-node=guest
> primitive inside ocf:heartbeat:Dummy
> bundle box podman image=i network control-port=3121 primitive inside
> bundle rocket rkt image=i
> bundle plain podman image=i
> primitive probe nagios:check_tcp
> primitive dlm ocf:pacemaker:controld
> primitive dog stonith:fence_watchdog
> primitive db ocf:heartbeat:Dummy params state="lrm://"
> primitive web ocf:heartbeat:Dummy meta restart-type=restart
> location tide web rule 5: date spec moon=4
> property shutdown-lock=yes no-quorum-policy=suicide stonith-watchdog-timeout=-1 node-pending-timeout=2h dc-deadtime=20s
> X
$ holdfast --force apply --check all.crm 2>&1 | grep -c '^holdfast: warning: .*not supported'
16
$ holdfast --force configure load update all.crm 2>&1 | grep -A1 '^holdfast: warning: .*not supported'
holdfast: warning: shutdown-lock: shutdown locks are not supported, so resources move when their node shuts down
hint: stop the resources that must not move before you shut down their node
holdfast: warning: no-quorum-policy: fencing a partition that has no quorum is not supported, so it stops its resources instead
hint: set no-quorum-policy=stop, and run 'holdfast watchdog on'
holdfast: warning: stonith-watchdog-timeout: a negative timeout is not supported, so watchdog fencing is off
hint: set it to twice the watchdog's timeout
holdfast: warning: node-pending-timeout: fencing a node that is slow to join is not supported
hint: delete the option
holdfast: warning: dc-deadtime: this cluster option is not supported and has no effect
hint: delete the option
holdfast: warning: lone: nodes of type remote are not supported, so this node stays offline
hint: delete the node, and add the machine as a full node with 'holdfast join'
holdfast: warning: far: remote nodes are not supported, so nothing runs on this node
hint: delete the resource, and add the machine as a full node with 'holdfast join'
holdfast: warning: vm: guest nodes (remote-node) are not supported, so nothing runs inside this resource
hint: delete the meta attribute, and add the machine as a full node with 'holdfast join'
holdfast: warning: box: a bundle that contains a primitive is not supported, so the cluster does not start, monitor or stop it
hint: remove the primitive, and let the container start the service
holdfast: warning: rocket: a bundle that uses rkt is not supported, so the cluster does not start, monitor or stop it
hint: use podman or docker
holdfast: warning: probe: a resource of class nagios, upstart or heartbeat is not supported, so the cluster does not start, monitor or stop it
hint: use an agent of class ocf, systemd or lsb
holdfast: warning: dlm: fencing through dlm_stonith is not supported, so DLM blocks after a node fails
hint: configure a fence device in dlm.conf
holdfast: warning: dog: fence_watchdog is not supported, so it does not limit which nodes fence themselves
hint: delete the device, and run 'holdfast watchdog on' for those nodes
holdfast: warning: db: values stored by cibsecret are not supported, so the agent receives the text lrm://
hint: put the value into the configuration
holdfast: warning: web: restart-type is not supported and has no effect
hint: use a mandatory order constraint
holdfast: warning: tide: the moon phase in a rule is not supported and has no effect
hint: remove 'moon' from the rule
$ holdfast verify | grep -c 'not supported'
16
$ holdfast import cib.xml | grep -c '^# .*not supported'
16
$ holdfast --json check | grep -c '"code": "unsupported-feature"'
16
$ holdfast configure property shutdown-lock=false no-quorum-policy=stop stonith-watchdog-timeout=0 node-pending-timeout=0s >/dev/null
$ holdfast verify | grep -c 'not supported'
12
$ holdfast --force configure primitive pdu stonith:fence_pdu params pcmk_host_map='n1:1;n2' 2>&1 | grep -A1 'cannot fence'
holdfast: warning: fence device 'pdu': value 'n1:1;n2' of pcmk_host_map: expected node:port pairs separated by semicolons; the device cannot fence any node
hint: correct the device with 'holdfast configure edit', then run 'holdfast fence test'
$ holdfast configure property batch-limit=9 2>&1 | grep -c 'cannot fence' || true
0
$ holdfast verify | grep -c 'cannot fence'
1
$ holdfast import cib.xml | grep -c '^# .*cannot fence'
1
$ echo 'pcs stonith create bmc fence_pdu pcmk_action_limit=0' >bmc.sh && holdfast import bmc.sh | grep -c '^# .*cannot fence'
1
$ holdfast --json check | grep -c '"code": "unsupported-feature"'
13
$ holdfast --force resource param pdu set pcmk_host_map 'n1:1;n2:2' >/dev/null && holdfast verify | grep -c 'cannot fence' || true
0
