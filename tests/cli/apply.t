apply: descriptions, previews, operational state, and incomplete files. --force stands in for missing agents.
$ epoch() { grep -o ' epoch="[0-9]*"' cib.xml; }; printf 'node 1: n1\nnode 2: n2\n' | holdfast configure; cp cib.xml bare.xml; epoch
Created node n1 and node n2.
 epoch="2"
$ echo 'haproxy 10.0.0.10/24 to 10.0.1.1 10.0.1.2' >site.crm; holdfast --force apply site.crm; epoch
Created clone vip-clone, resource vip (10.0.0.10), clone haproxy-clone, resource haproxy and constraint vip-with-haproxy-clone.
Disabled fencing (stonith-enabled=false).
Configuration changed.
 epoch="3"
$ holdfast --force apply site.crm; holdfast --force apply --check site.crm; holdfast --force --json apply site.crm; epoch
Configuration unchanged.
The configuration matches the description, and would be unchanged.
{
  "changed": false,
  "result": "unchanged",
  "differences": [],
  "actions": []
}
 epoch="3"
$ holdfast configure show --short
haproxy 10.0.0.10/24 to 10.0.1.1:80 10.0.1.2:80
$ printf '\357\273\277# caf\303\251\r\nhaproxy 10.0.0.10/24 \\\r\n to 10.0.1.1 10.0.1.2\r\n' | holdfast --force apply -
Configuration unchanged.
$ { printf '\377\376'; sed 's/./&\x00/g' site.crm; printf '\0'; } | holdfast --force apply -
Configuration unchanged.
$ printf '# caf\351\n' | holdfast apply site.crm -
holdfast: standard input: line 1, column 6: invalid byte 0xe9: the text must be UTF-8 without control characters
[2]
$ holdfast configure show | holdfast --force apply -
Configuration unchanged.
$ printf 'service app with 10.0.0.11\nhaproxy 10.0.0.11 to 10.0.1.3\nnode n1 attributes rack=1\n' >more.crm; holdfast --force apply more.crm site.crm
holdfast: warning: more.crm: line 1: app will not use the service gate, unlike with 'configure service'
hint: add gated=true or gated=false to each service
Created clone vip2-clone, resource vip2 (10.0.0.11), clone haproxy2-clone, resource haproxy2, resource app, constraint vip2-with-haproxy2-clone, constraint app-with-vip2 and constraint vip2-before-app.
Changed node n1.
Set attribute rack=1 on node n1.
Configuration changed.
$ for command in 'node standby n1 --for 1h --reason disk' 'node maintenance n2' 'maintenance on' 'resource stop app' 'resource ban app n1' \
>   'resource maintenance vip2-clone' 'haproxy drain servers/10.0.1.3:80 haproxy2' 'configure property holdfast-web-tokens: web.ci=x'; do
>   holdfast --force $command >/dev/null 2>&1 || echo "$command failed"; done
$ cp cib.xml busy.xml; holdfast --force apply site.crm more.crm; cmp cib.xml busy.xml; holdfast configure show --short
Configuration unchanged.
haproxy 10.0.0.10/24 to 10.0.1.1:80 10.0.1.2:80
haproxy 10.0.0.11 to 10.0.1.3:80 id=vip2
service app with vip2
node 1: n1 \
	attributes rack=1
$ sed 's/rack=1/rack=2 standby=off/; s/10.0.1.3/& 10.0.1.4/; s/^service.*/& stop-timeout=5s/' more.crm | holdfast --force apply -
holdfast: warning: ignoring standby=off for n1, which is operational state
Deleted clone vip-clone, resource vip (10.0.0.10), clone haproxy-clone, resource haproxy and constraint vip-with-haproxy-clone.
Changed node n1 and resource app.
Set attribute rack=2 on node n1.
Set parameter 'servers' on resource haproxy2.
Configuration changed.
$ holdfast configure show | grep -oE 'cli-ban[^ ]*|(standby|maintenance[-a-z]*|target-role|drained|web.ci)=[^ ]*|: disk'
: disk
standby=on
maintenance=on
maintenance=true
drained=servers/10.0.1.3:80
target-role=Stopped
cli-ban-app-on-n1
maintenance-mode=true
web.ci=x
$ holdfast --force apply site.crm >/dev/null; holdfast configure show | grep -c cli-ban
0
[1]
$ cp bare.xml cib.xml; holdfast configure property stonith-enabled=false; printf 'group g a b\nprimitive a Dummy\nprimitive b Dummy\n' >g.crm; holdfast apply g.crm
Disabled fencing (stonith-enabled=false).
Created group g, resource a and resource b.
Configuration changed.
$ sed 's/g a b/g b a/' g.crm | holdfast apply -; holdfast configure show g
Changed group g.
Configuration changed.
group g b a
$ holdfast configure location drbd-fence-by-handler-r0-g g rule -inf: '#uname' ne n1 >/dev/null; sed 's/g a b/g b a/' g.crm | holdfast apply -
Configuration unchanged.
$ holdfast configure delete drbd-fence-by-handler-r0-g
Deleted constraint drbd-fence-by-handler-r0-g.
$ holdfast configure show --short >plain.crm; printf 'property %s\n' 'mysql_replication: db_REPL_INFO=n1' 'redis_replication: kv_REPL_INFO=n2' | holdfast configure load - >/dev/null 2>&1
$ holdfast configure node n1 attributes master-db=1001 db-data-status=LATEST rmq-node-attr-last-known-mq=rabbit@n1 >/dev/null; holdfast configure show --short | cmp - plain.crm
$ echo 'node n1 attributes rack=1' | holdfast apply plain.crm -; holdfast configure show | grep -E 'attributes|REPL'
Changed node n1.
Set attribute rack=1 on node n1.
Configuration changed.
	attributes master-db=1001 db-data-status=LATEST rmq-node-attr-last-known-mq=rabbit@n1 rack=1
	db_REPL_INFO=n1
	kv_REPL_INFO=n2
$ holdfast resource start a; sed '1s/$/ meta target-role=Stopped/' g.crm | holdfast apply -
Requested the start of resource a (target-role=Started).
Changed group g.
Requested the stop of group g (target-role=Stopped).
Removed meta attribute 'target-role' from resource a.
Configuration changed.
$ cp cib.xml grouped.xml; holdfast resource maintenance g >/dev/null; sed 's/g a b/g a/' g.crm | holdfast apply - >/dev/null; holdfast configure show b
primitive b ocf:heartbeat:Dummy \
	meta maintenance=true target-role=Stopped
$ sed 's/g a b/h a b/; s/a Dummy/& meta target-role=Started/' g.crm | holdfast apply - >/dev/null; holdfast configure show a; cp grouped.xml cib.xml
primitive a ocf:heartbeat:Dummy \
	meta target-role=Started maintenance=true
$ cp cib.xml kept.xml; : >empty.crm; holdfast apply empty.crm
holdfast: the description has no statements
hint: check that the description is complete; --force applies it and deletes what it omits
[3]
$ echo 'primitive a Dummy' | holdfast apply - empty.crm
holdfast: empty.crm has no statements, and g would be deleted
hint: check that the description is complete; --force applies it and deletes what it omits
[3]
$ printf 'primitive a Dummy' | holdfast apply -
holdfast: standard input ends in the middle of a line, and g would be deleted
hint: check that the description is complete; --force applies it and deletes what it omits
[3]
$ printf 'primitive a Dummy \\\n' | holdfast apply -
holdfast: standard input ends in the middle of a line, and g would be deleted
hint: check that the description is complete; --force applies it and deletes what it omits
[3]
$ echo 'property stonith-enabled=false' | holdfast apply -
holdfast: all resources would be deleted
hint: check that the description is complete; --force applies it and deletes what it omits
[3]
$ printf '\nprimitive a Dummy\n' | holdfast apply g.crm -
holdfast: standard input: line 2: 'a' is already defined in g.crm, line 2
[3]
$ printf '\nservice app with vip\n' | holdfast apply g.crm -
holdfast: standard input: line 2: there is no VIP 'vip'
hint: give the id or the address of a configured VIP
[3]
$ printf 'vip 10.0.0.1\nvip 10.0.0.1\n' | holdfast apply g.crm -
holdfast: standard input: line 2: address 10.0.0.1 already belongs to resource vip
[3]
$ for form in 'vip 10.0.0.1 id=x id=y' 'haproxy 10.0.0.1 to 10.0.1.1 port=81 port=82'; do echo "$form" | holdfast apply g.crm -; done
holdfast: standard input: line 1: 'id' is given twice; only one value is allowed
holdfast: standard input: line 1: 'port' is given twice; only one value is allowed
[2]
$ echo 'vip' | holdfast apply g.crm -
holdfast: standard input: line 1: 'vip' needs an address
[2]
$ echo 'primitive c Dummy params nonsense=1' | holdfast apply g.crm -
holdfast: standard input: refused (--force overrides): primitive c: agent ocf:heartbeat:Dummy has no parameter 'nonsense'
hint: 'holdfast ra info ocf:heartbeat:Dummy' lists its parameters
[3]
$ echo 'primitive c Dummy op' | holdfast apply g.crm -
holdfast: standard input: line 1, column 21: found the end of the statement, expected an operation (monitor, start, stop, ...)
[2]
$ echo 'order o Mandatory: g nobody' | holdfast apply g.crm -
holdfast: rsc_order o: then 'nobody' does not exist
[3]
$ holdfast apply --check g.crm missing.crm
holdfast: cannot open missing.crm: No such file or directory
[3]
$ holdfast apply --rollback-after soon g.crm
holdfast: invalid time 'soon' for --rollback-after
hint: use a time from 1s to 1h
[2]
$ holdfast apply --rollback-after=60s g.crm
holdfast: --rollback-after works only for an immediate change to a running cluster
[2]
$ holdfast configure show --short g
holdfast: --short prints the whole configuration, and takes no other arguments
[2]
$ echo 'primitive c Dummy' | holdfast apply --dry-run g.crm -
The configuration differs from the description:
+primitive c ocf:heartbeat:Dummy
No resource is expected to start, stop, restart or move.
Dry run: these changes were not made.
$ cmp cib.xml kept.xml
$ cp "$tests/vip-held.xml" cib.xml; holdfast configure show --short >held.crm; holdfast --force apply --check held.crm
The configuration matches the description, and would be unchanged.
$ printf 'vip 10.0.0.9 id=new\nservice app with new\n' | holdfast --force apply --check held.crm - | grep -v '^+'
holdfast: warning: standard input: line 2: app will not use the service gate, unlike with 'configure service'
hint: add gated=true or gated=false to each service
The configuration differs from the description:
Expected actions:
  * Promote new on n1
  * Start new on n2
  * Start app on n1
A new VIP and its services may start on another node, if that one is ready first.
$ echo 'location away proxies -inf: n1' | holdfast --force apply --check held.crm -
The configuration differs from the description:
+location away proxies -inf: n1
Expected actions:
  * Stop vip on n1
  * Promote vip on n2
  * Stop proxy on n1
[1]
$ sed '/^primitive proxy/s/$/ params password=hunter2/' held.crm | holdfast --force apply --check -
The configuration differs from the description:
-primitive proxy ocf:heartbeat:Dummy
-clone proxies proxy \
-	meta $id=pm interleave=true
+primitive proxy ocf:heartbeat:Dummy \
+	params password=******
+clone proxies proxy \
+	meta $id=pm interleave=true
Expected actions:
  * Restart proxy on n1
  * Restart proxy on n2
[1]
$ cmp cib.xml "$tests/vip-held.xml"
