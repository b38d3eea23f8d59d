Commands take groups, clones, promotable clones, bundles and what is in them, and do to each what they say.
$ cat >start.crm <<'END'
> node 1: n1
> node 2: n2
> property stonith-enabled=false
> primitive a Dummy
> primitive b Dummy
> group g a b
> primitive c Dummy
> clone cs c meta interleave=true
> primitive m ocf:pacemaker:Stateful
> clone ms m meta promotable=true
> primitive inside Dummy
> bundle box docker image=web replicas=2 network control-port=3121 primitive inside
> location l g 10: n1
> location p ms role=Promoted 10: n1
> order o cs g
> colocation k inf: box cs
> END
$ holdfast --force configure <start.crm; sed -i 's/<cib /&have-quorum="1" /' cib.xml
holdfast: warning: box: a bundle that contains a primitive is not supported, so the cluster does not start, monitor or stop it
hint: remove the primitive, and let the container start the service
Created node n1, node n2, group g, resource a, resource b, clone cs, resource c, clone ms and 7 more.
Disabled fencing (stonith-enabled=false).
$ run() { holdfast simulate -x cib.xml "$@" -S -O new.xml >simulated || cat simulated; mv new.xml cib.xml; }; run --node-up n1 --node-up n2; run; run
$ for r in a g c cs m ms inside box; do echo "$r: $(holdfast resource locate $r | xargs)"; done
a: n1
g: n1
c: n1 n2
cs: n1 n2
m: n1 n2
ms: n1 n2
inside: box-0 box-1
box: n2 n1
$ for r in a g c cs m ms inside box; do echo "-- $r"; holdfast resource constraints $r; done
-- a
location l g 10: n1
order o cs g
-- g
location l g 10: n1
order o cs g
-- c
order o cs g
colocation k inf: box cs
-- cs
order o cs g
colocation k inf: box cs
-- m
location p ms role=Promoted 10: n1
-- ms
location p ms role=Promoted 10: n1
-- inside
colocation k inf: box cs
-- box
colocation k inf: box cs
$ for r in a g c cs m ms inside box; do echo "$r: $(holdfast resource operations $r | cut -d' ' -f1 | sort -u | xargs)"; done
a: a
g: a b
c: c
cs: c
m: m
ms: m
inside: inside
box: box-0 box-1 box-docker-0 box-docker-1 inside
$ for r in a g c cs m ms inside box; do echo "$r: $(holdfast resource scores $r | cut -d' ' -f1 | sort -u | xargs)"; done
a: a
g: a b g
c: c:0 c:1
cs: c:0 c:1 cs
m: m:0 m:1
ms: m:0 m:1 ms
inside: inside:0 inside:1
box: box box-0 box-1 box-docker-0 box-docker-1 inside:0 inside:1
$ holdfast resource scores ms | tail -2
m:0 on n1: 9 (promotion score)
m:1 on n2: -1 (promotion score)
$ for r in a g c cs m ms inside box; do holdfast resource move $r n2; holdfast configure show type:location | grep cli-; holdfast resource clear $r; done
Created constraint cli-prefer-a.
'a' must be on n2 until cleared (constraint cli-prefer-a).
hint: to remove the constraint, run 'holdfast resource clear a'
location cli-prefer-a a inf: n2
Deleted constraint cli-prefer-a.
Created constraint cli-prefer-g.
'g' must be on n2 until cleared (constraint cli-prefer-g).
hint: to remove the constraint, run 'holdfast resource clear g'
location cli-prefer-g g inf: n2
Deleted constraint cli-prefer-g.
Created constraint cli-prefer-c.
'c' must be on n2 until cleared (constraint cli-prefer-c).
hint: to remove the constraint, run 'holdfast resource clear c'
location cli-prefer-c c inf: n2
Deleted constraint cli-prefer-c.
Created constraint cli-prefer-cs.
'cs' must be on n2 until cleared (constraint cli-prefer-cs).
hint: to remove the constraint, run 'holdfast resource clear cs'
location cli-prefer-cs cs inf: n2
Deleted constraint cli-prefer-cs.
Created constraint cli-prefer-m.
'm' must be promoted on n2 until cleared (constraint cli-prefer-m).
hint: to remove the constraint, run 'holdfast resource clear m'
location cli-prefer-m ms role=Promoted inf: n2
Deleted constraint cli-prefer-m.
Created constraint cli-prefer-ms.
'ms' must be promoted on n2 until cleared (constraint cli-prefer-ms).
hint: to remove the constraint, run 'holdfast resource clear ms'
location cli-prefer-ms ms role=Promoted inf: n2
Deleted constraint cli-prefer-ms.
Created constraint cli-prefer-box.
'box' must be on n2 until cleared (constraint cli-prefer-box).
hint: to remove the constraint, run 'holdfast resource clear box'
location cli-prefer-box box inf: n2
Deleted constraint cli-prefer-box.
Created constraint cli-prefer-box.
'box' must be on n2 until cleared (constraint cli-prefer-box).
hint: to remove the constraint, run 'holdfast resource clear box'
location cli-prefer-box box inf: n2
Deleted constraint cli-prefer-box.
$ holdfast configure show type:location
location l g 10: n1
location p ms role=Promoted 10: n1
$ for r in a g c cs m ms inside box; do holdfast resource ban $r; holdfast resource clear $r >/dev/null; done
Created constraint cli-ban-a-on-n1.
'a' must not be on n1 until cleared (constraint cli-ban-a-on-n1).
hint: to remove the constraint, run 'holdfast resource clear a'
Created constraint cli-ban-g-on-n1.
'g' must not be on n1 until cleared (constraint cli-ban-g-on-n1).
hint: to remove the constraint, run 'holdfast resource clear g'
holdfast: 'c' runs on 2 nodes
hint: specify a node
holdfast: 'cs' runs on 2 nodes
hint: specify a node
Created constraint cli-ban-m-on-n1.
'm' must not be promoted on n1 until cleared (constraint cli-ban-m-on-n1).
hint: to remove the constraint, run 'holdfast resource clear m'
Created constraint cli-ban-ms-on-n1.
'ms' must not be promoted on n1 until cleared (constraint cli-ban-ms-on-n1).
hint: to remove the constraint, run 'holdfast resource clear ms'
holdfast: 'box' runs on 2 nodes
hint: specify a node
holdfast: 'box' runs on 2 nodes
hint: specify a node
$ for r in g ms; do holdfast resource move $r n2; run; run; run; echo "$r: $(holdfast resource locate $r | xargs)"; holdfast status | grep Promoted:; done
Created constraint cli-prefer-g.
'g' must be on n2 until cleared (constraint cli-prefer-g).
hint: to remove the constraint, run 'holdfast resource clear g'
g: n2
    * Promoted: [ n1 ]
Created constraint cli-prefer-ms.
'ms' must be promoted on n2 until cleared (constraint cli-prefer-ms).
hint: to remove the constraint, run 'holdfast resource clear ms'
ms: n1 n2
    * Promoted: [ n2 ]
$ for r in g cs ms box; do holdfast resource stop $r; run; run; holdfast resource locate $r; holdfast resource start $r; run; run; run; holdfast resource locate $r | xargs; done
Requested the stop of group g (target-role=Stopped).
'g' runs nowhere.
Requested the start of group g (target-role=Started).
n2
Requested the stop of clone cs (target-role=Stopped).
'cs' runs nowhere.
Requested the start of clone cs (target-role=Started).
n1 n2
Requested the stop of clone ms (target-role=Stopped).
'ms' runs nowhere.
Requested the start of clone ms (target-role=Started).
n1 n2
Requested the stop of bundle box (target-role=Stopped).
'box' runs nowhere.
Requested the start of bundle box (target-role=Started).
n1 n2
$ for r in restart refresh cleanup; do holdfast resource $r g; done
holdfast: 'resource restart' needs a running cluster, but --file (or CIB_file) names cib.xml
holdfast: 'resource refresh' needs a running cluster, but --file (or CIB_file) names cib.xml
holdfast: 'resource cleanup' needs a running cluster, but --file (or CIB_file) names cib.xml
[2]
