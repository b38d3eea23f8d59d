resource and node: day-to-day work.
$ printf 'node n1\nnode n2\nprimitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\ngroup g b c\nprimitive d Dummy\nclone p d meta promotable=true\n' | holdfast configure
Created node n1, node n2, resource a, group g, resource b, resource c, clone p and resource d.
$ holdfast resource stop a g
Requested the stop of resource a (target-role=Stopped).
Requested the stop of group g (target-role=Stopped).
$ holdfast configure show a g
primitive a ocf:heartbeat:Dummy \
	meta target-role=Stopped
group g b c \
	meta target-role=Stopped
$ holdfast resource start a g; holdfast resource meta a show target-role
Requested the start of resource a (target-role=Started).
Requested the start of group g (target-role=Started).
Started
$ holdfast resource stop nobody
holdfast: resource 'nobody' does not exist
hint: 'holdfast resource list' lists the resources
[3]
$ holdfast resource stop aa
holdfast: resource 'aa' does not exist
hint: 'holdfast resource list' lists the resources
[3]
$ holdfast resource stop
holdfast: wrong usage of 'resource stop': an argument is missing
hint: usage: resource stop RESOURCE...
[2]
$ holdfast resource promote p; holdfast resource meta p
Allowed the promotion of clone p (target-role=Promoted).
promotable=true
target-role=Promoted
$ holdfast resource demote d; holdfast resource meta p show target-role
Requested the demotion of clone p (target-role=Unpromoted).
Unpromoted
$ holdfast resource promote a
holdfast: 'a' is not a promotable clone (meta promotable=true)
[3]
$ holdfast resource unmanage a; holdfast resource maintenance a on; holdfast configure show a
Stopped managing resource a (is-managed=false).
Turned on maintenance mode for resource a (maintenance=true).
primitive a ocf:heartbeat:Dummy \
	meta target-role=Started is-managed=false maintenance=true
$ holdfast resource manage a; holdfast resource maintenance a off; holdfast resource maintenance a perhaps
Resumed managing resource a (is-managed=true).
Turned off maintenance mode for resource a (maintenance=false).
holdfast: found 'perhaps', expected on or off
[2]
$ holdfast resource move a n2; holdfast configure show cli-prefer-a
Created constraint cli-prefer-a.
'a' must be on n2 until cleared (constraint cli-prefer-a).
hint: to remove the constraint, run 'holdfast resource clear a'
location cli-prefer-a a inf: n2
$ holdfast resource ban a n2; holdfast resource ban a n1; holdfast configure show type:location
Created constraint cli-ban-a-on-n2.
Deleted constraint cli-prefer-a.
'a' must not be on n2 until cleared (constraint cli-ban-a-on-n2).
hint: to remove the constraint, run 'holdfast resource clear a'
Created constraint cli-ban-a-on-n1.
'a' must not be on n1 until cleared (constraint cli-ban-a-on-n1).
hint: to remove the constraint, run 'holdfast resource clear a'
location cli-ban-a-on-n2 a -inf: n2
location cli-ban-a-on-n1 a -inf: n1
$ holdfast resource clear a; holdfast configure show type:location; holdfast resource clear a
Deleted constraint cli-ban-a-on-n2 and constraint cli-ban-a-on-n1.
'a' was neither moved nor banned.
$ holdfast resource move a nowhere
holdfast: node 'nowhere' does not exist
[3]
$ holdfast resource move a n1 soon
holdfast: found 'soon', expected a duration such as PT30M or P1DT12H
[2]
$ holdfast resource param a set state /tmp/x; holdfast resource param a; holdfast resource param a delete state; holdfast resource param a show state
Set parameter state=/tmp/x on resource a.
state=/tmp/x
Removed parameter 'state' from resource a.
holdfast: 'a' has no setting 'state'
[3]
$ holdfast resource utilization a set cpu 2; holdfast resource utilization a show cpu
Set utilization cpu=2 on resource a.
2
$ holdfast resource list
a (ocf:heartbeat:Dummy)
g (group)
  b (ocf:heartbeat:Dummy)
  c (ocf:heartbeat:Dummy)
p (clone)
  d (ocf:heartbeat:Dummy)
$ holdfast resource cleanup a
holdfast: 'resource cleanup' needs a running cluster, but --file (or CIB_file) names cib.xml
[2]
$ holdfast resource failcount a
$ holdfast node standby n1; holdfast node attribute n1; holdfast node online n1; holdfast node attribute n1
Node n1 is now in standby mode.
standby=on
Node n1 is no longer in standby mode.
$ holdfast node maintenance n2; holdfast node attribute n2 show maintenance; holdfast node ready n2
Node n2 is now in maintenance mode.
maintenance=on
Node n2 is no longer in maintenance mode.
$ holdfast node standby n9
holdfast: node 'n9' does not exist
[3]
$ holdfast node attribute n1 set rack 7; holdfast node attribute n1 show rack --json
Set attribute rack=7 on node n1.
{
  "rack": "7"
}
$ holdfast node utilization n1 set cpu 8; holdfast configure show n1
Set utilization cpu=8 on node n1.
node n1 \
	attributes rack=7 \
	utilization cpu=8
$ holdfast node list
n1
n2
$ holdfast node delete n2; holdfast node list
Deleted node n2.
n1
$ holdfast frobnicate
holdfast: 'frobnicate' is not a command
hint: 'holdfast help' lists the commands
[2]
$ holdfast resurce stop a
holdfast: 'resurce' is not a command; did you mean 'resource'?
[2]
$ holdfast resource sotp a
holdfast: 'sotp' is not a command of resource; did you mean 'stop'?
[2]
$ holdfast resource --wait=soon stop a
holdfast: found '--wait=soon', expected --wait=SECONDS
[2]
$ holdfast --file
holdfast: --file needs a file name
[2]
$ holdfast version
holdfast VERSION
$ holdfast help node standby
  node standby [NODE] [reboot|forever|--for TIME] [--reason TEXT]
      Move all resources off a node
      Example: holdfast node standby node1 --for 2h --reason 'kernel update'
$ holdfast resource migrate a n1; holdfast configure show cli-prefer-a; holdfast resource unmove a
Created constraint cli-prefer-a.
'a' must be on n1 until cleared (constraint cli-prefer-a).
hint: to remove the constraint, run 'holdfast resource clear a'
location cli-prefer-a a inf: n1
Deleted constraint cli-prefer-a.
$ holdfast configure 'primitive "meta" Dummy params a="x y"'; holdfast configure show meta
Created resource meta.
primitive "meta" ocf:heartbeat:Dummy \
	params a="x y"
$ holdfast configure 'primitive z Dummy params a="x y'
holdfast: line 1, column 28: the " quote is not closed
[2]
