configure service, colocations with a VIP, and starting a clone whose member is stopped.
$ printf 'node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\nvip 10.0.0.10\nvip 10.0.0.11\n' | holdfast --force configure
Created node n1, node n2, clone vip-clone, resource vip (10.0.0.10), clone vip2-clone and resource vip2 (10.0.0.11).
Disabled fencing (stonith-enabled=false).
$ holdfast configure service no-such-unit with vip
holdfast: refused (--force overrides): agent systemd:no-such-unit is not installed on this machine (looked for the systemd unit no-such-unit.service)
[3]
$ holdfast --force configure service myapp with vip; holdfast configure show related:myapp
Created resource myapp, constraint myapp-with-vip and constraint vip-before-myapp.
myapp does not use the service gate, because node n1 is offline and cannot confirm that it supports the gate.
If its node fails, a failover of myapp takes about 37 s, plus the time to start the unit.
To shorten the failover:
  * add stop-timeout=5s, if the unit always stops that quickly (now 20 s)
  * configure a fence device, or run 'holdfast watchdog on'
  * add requires=quorum, but only if the unit may safely run on two nodes for a moment
  * lower the token timeout in corosync.conf
primitive myapp systemd:myapp \
	op monitor interval=5s
colocation myapp-with-vip inf: myapp vip-clone:Promoted
order vip-before-myapp Mandatory: vip-clone:promote myapp:start
$ holdfast resource stop myapp; holdfast --force configure service myapp.service with vip-clone | sed -n 1p
Requested the stop of resource myapp (target-role=Stopped).
Nothing changed.
$ holdfast --force configure service myapp with 10.0.0.11 stop-timeout=5s; holdfast configure show related:myapp
Created constraint myapp-with-vip2 and constraint vip2-before-myapp.
Deleted constraint myapp-with-vip and constraint vip-before-myapp.
Changed resource myapp.
myapp does not use the service gate, because node n1 is offline and cannot confirm that it supports the gate.
If its node fails, a failover of myapp takes about 22 s, plus the time to start the unit.
To shorten the failover:
  * configure a fence device, or run 'holdfast watchdog on'
  * add requires=quorum, but only if the unit may safely run on two nodes for a moment
  * lower the token timeout in corosync.conf
primitive myapp systemd:myapp \
	op monitor interval=5s \
	op stop interval=0 timeout=5s \
	meta target-role=Stopped
colocation myapp-with-vip2 inf: myapp vip2-clone:Promoted
order vip2-before-myapp Mandatory: vip2-clone:promote myapp:start
$ holdfast --force --json configure service report@daily.timer with vip requires=quorum
{
  "id": "report-daily.timer",
  "gated": false,
  "gate_reason": "it has requires=quorum",
  "failover_ms": 6600,
  "waits_for_fencing": false
}
$ holdfast --force configure service other with myapp
holdfast: resource 'myapp' is not a VIP
[3]
$ holdfast --force configure service vip with vip
holdfast: 'vip' already exists and is not systemd:vip
hint: choose another name with id=NAME
[3]
$ holdfast --force configure service /etc/systemd/system/a.service with vip
holdfast: '/etc/systemd/system/a.service' is not the name of a systemd unit
hint: use a name such as myapp, myapp@blue or report.timer
[2]
$ holdfast --force configure service myapp with vip stop-timeout=soon
holdfast: found 'stop-timeout=soon', expected a time such as 10s
[2]
$ holdfast --force configure service myapp with vip colour=red
holdfast: found 'colour=red', expected id=, check=, start-timeout=, stop-timeout=, gated= or requires=quorum
[2]
$ holdfast configure primitive web Dummy; holdfast configure colocation wrong inf: web vip-clone
Created resource web.
holdfast: warning: colocation wrong: vip-clone runs on every node
hint: use vip-clone:Promoted for the node that has the VIP
Created constraint wrong.
$ holdfast configure colocation right inf: web vip-clone:Promoted
Created constraint right.
$ holdfast configure colocation in-set inf: web myapp vip2-clone
holdfast: warning: colocation in-set: vip2-clone runs on every node
hint: use vip2-clone:Promoted for the node that has the VIP
Created constraint in-set.
$ holdfast configure verify
warning: colocation wrong: vip-clone runs on every node
hint: use vip-clone:Promoted for the node that has the VIP
warning: colocation in-set: vip2-clone runs on every node
hint: use vip2-clone:Promoted for the node that has the VIP
The configuration is valid.
$ printf 'primitive a Dummy meta target-role=Stopped\ngroup g a meta is-managed=false\nclone c g\n' | holdfast configure
Created clone c, group g and resource a.
$ holdfast resource start c; holdfast resource manage c
Requested the start of clone c (target-role=Started).
Removed meta attribute 'target-role' from resource a.
Resumed managing clone c (is-managed=true).
$ holdfast resource start a; holdfast resource stop c; holdfast configure show a g c
Requested the start of resource a (target-role=Started).
Requested the stop of clone c (target-role=Stopped).
Removed meta attribute 'target-role' from resource a.
clone c g \
	meta target-role=Stopped is-managed=true
group g a \
	meta is-managed=false
primitive a ocf:heartbeat:Dummy
$ holdfast --force configure primitive again systemd:myapp.service
holdfast: warning: myapp and again both control the unit myapp.service, so it can run on two nodes at once
hint: keep only one resource for each unit
Created resource again.
$ holdfast resource stop again; holdfast configure verify | grep both
Requested the stop of resource again (target-role=Stopped).
warning: myapp and again both control the unit myapp.service, so it can run on two nodes at once
$ for id in one two; do holdfast --force configure primitive $id ocf:heartbeat:Filesystem params device=/dev/sdb directory=/$id fstype=xfs; done 2>&1 | grep both
holdfast: warning: one and two both mount /dev/sdb, so two nodes can write to it at once unless they are colocated
hint: never enable both resources; the stop of one may also unmount the other
$ holdfast resource param myapp set check "http /" 2>&1 | grep -A1 warning
holdfast: warning: the parameter 'check' of myapp has no effect
hint: a check is a meta attribute; use 'holdfast resource meta myapp set check ...'
