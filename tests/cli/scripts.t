import: scripts of pcs and crm commands as a configuration.
$ unset H T MASK
$ cat >pcs.sh <<'X'
> #!/bin/bash
> set -u  # it's a script
> VIP=192.0.2.10 ; NODES=(n1 n2)
> : ${MASK:=24}
> P="pcs -f cib.xml"
> vip() {
>     local name=$1; shift
>     $P resource create "vip-$name" IPaddr2 ip=$1 cidr_netmask=$MASK \
>         op monitor interval=30s --group web
> }
> vip a $VIP >/dev/null 2>&1 && echo "done"
> for i in {1..3}; do $P resource create d$i ocf:heartbeat:Dummy; done
> $P resource create site systemd:nginx --group web --before vip-a --force
> $P resource create gw ping host_list="192.0.2.1 192.0.2.2" clone interleave=true
> $P resource create db ocf:test:Good promotable promoted-max=1 notify=true --disabled
> $P resource enable db-clone
> $P resource update vip-a nic=eth0 cidr_netmask= op monitor interval=5s OCF_CHECK_LEVEL=10 meta priority=3
> $P resource meta web resource-stickiness=5
> $P resource op remove d1 monitor
> $P resource op add d1 monitor interval=7s
> for n in "${NODES[@]}"
> do
>     $P stonith create f-$n fence_ipmilan ip=${n}-ipmi password='a$b' --force
>     $P constraint location f-$n avoids $n --force
>     $P stonith level add 1 $n f-$n --force
> done
> $P constraint location web rule score=-INFINITY pingd lt integer 1 or not_defined pingd
> $P constraint location d1 rule score=5 \#uname eq n1 or a eq b and \( date gt 2030-01-01 or date-spec hours=9-16 \)
> $P constraint colocation add web with master db-clone
> $P constraint colocation add d1 with d2 -INFINITY
> $P constraint order promote db-clone then web kind=optional symmetrical=false
> $P constraint order set d1 d2 sequential=false set web setoptions kind=Serialize
> $P constraint colocation set d1 d2 d3 setoptions score=50
> $P constraint remove colocation-d1-d2--INFINITY
> $P resource delete d3
> $P property set stonith-enabled=false maintenance-mode=true
> $P property unset maintenance-mode
> $P resource defaults resource-stickiness=100
> $P resource op defaults update timeout=240s
> $P alert create path=/bin/true id=al options a=b meta timeout=5s
> $P alert recipient add al value=x@example.org
> $P resource ban d2 n1
> $P node attribute n1 rack=1
> $P tag create t d1 d2
> X
$ holdfast import pcs.sh
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 8: the agent IPaddr2 is not installed here, so the default operations that pcs would add are missing
#   line 14: the agent ping is not installed here, so the default operations that pcs would add are missing
#
# Without effect:
#   lines 2, 4, 7, 11 set, :, shift, echo: it is not a crm or pcs command
#
node n1 \
	attributes rack=1
primitive site systemd:nginx \
	op monitor interval=60s timeout=100s \
	op start interval=0s timeout=100s \
	op stop interval=0s timeout=100s
primitive vip-a ocf:heartbeat:IPaddr2 \
	params ip=192.0.2.10 nic=eth0 \
	meta priority=3 \
	op monitor interval=5s op_params OCF_CHECK_LEVEL=10
group web site vip-a \
	meta resource-stickiness=5
primitive d1 ocf:heartbeat:Dummy \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=7s
primitive d2 ocf:heartbeat:Dummy \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=60s
primitive gw ocf:heartbeat:ping \
	params host_list="192.0.2.1 192.0.2.2" \
	op monitor interval=60s
clone gw-clone gw \
	meta interleave=true
primitive db ocf:test:Good \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=10s timeout=20s
clone db-clone db \
	meta promoted-max=1 notify=true promotable=true
primitive f-n1 stonith:fence_ipmilan \
	params ip=n1-ipmi password=a$b \
	op monitor interval=60s
primitive f-n2 stonith:fence_ipmilan \
	params ip=n2-ipmi password=a$b \
	op monitor interval=60s
location location-f-n1-n1--INFINITY f-n1 -inf: n1
location location-f-n2-n2--INFINITY f-n2 -inf: n2
location location-web web \
	rule -inf: pingd integer:lt 1 or not_defined pingd
xml <rsc_location rsc="d1" id="location-d1"> \
  <rule score="5" boolean-op="and" id="location-d1-rule"> \
    <rule score="0" boolean-op="or" id="location-d1-rule-rule"> \
      <expression attribute="#uname" operation="eq" value="n1" id="location-d1-rule-rule-expression"/> \
      <expression attribute="a" operation="eq" value="b" id="location-d1-rule-rule-expression-0"/> \
    </rule> \
    <rule score="0" boolean-op="or" id="location-d1-rule-rule-0"> \
      <date_expression operation="gt" start="2030-01-01" id="location-d1-rule-rule-0-expression"/> \
      <date_expression operation="date_spec" id="location-d1-rule-rule-0-expression-0"> \
        <date_spec hours="9-16" id="location-d1-rule-rule-0-expression-0-date_spec"/> \
      </date_expression> \
    </rule> \
  </rule> \
</rsc_location>
colocation colocation-web-db-clone-INFINITY inf: web db-clone:Promoted
order order-db-clone-web-Optional Optional: db-clone:promote web:start symmetrical=false
order order-set-d1 Serialize: ( d1 d2 ) web
colocation colocation-set-d1 50: ( d1 d2 sequential=true )
location cli-ban-d2-on-n1 d2 role=Started -inf: n1
fencing_topology \
	n1: f-n1 \
	n2: f-n2
tag t: d1 d2
alert al /bin/true \
	attributes a=b \
	meta timeout=5s \
	to { $id=recipient x@example.org }
property cib-bootstrap-options: \
	stonith-enabled=false
rsc_defaults rsc-options: \
	resource-stickiness=100
op_defaults op-options: \
	timeout=240s
$ holdfast --force import pcs.sh --apply >/dev/null 2>&1 && holdfast configure show web
group web site vip-a \
	meta resource-stickiness=5
$ cat >crm.sh <<'X'
> IP=192.0.2.5; H=$(hostname)
> T=$(mktemp)
> cat > $T <<EOF
> group g ip \\
>    web
> primitive ip IPaddr2 params ip=$IP
> primitive web Dummy
> location l g rule \$role=Started 10: #uname eq n1
> location m g 10: $H
> EOF
> crm -F configure load update $T
> [root@n1 ~]# crm configure primitive p Dummy \
>    op monitor interval=10s   # why
> crm <<-'E'
> 	cib new x
> 	configure
> 	ms m-p p meta master-max=1
> 	primitive bad
> 	commit
> 	up
> 	resource stop web
> 	E
> ssh -o X=y root@n1 "crm configure property stonith-enabled=false"
> echo "primitive q Dummy" | crm configure
> crm configure "primitive r Dummy"
> crm configure location z r -inf: n1
> if ! crm resource status s; then crm configure primitive s Dummy; fi
> crm resource param ip set nic eth0
> crm node attribute n1 set a b
> crm configure delete q
> crm configure
> crm(live)configure# order o Mandatory: r s
> crm(live)configure# commit
> pcs resource create old Dummy --clone clone-max=2
> pcs resource create old2 Dummy
> pcs resource master M old2 master-max=1 notify=true
> pcs constraint location old2 prefers $H
> pcs resource bundle create x
> pcs status
> X
$ holdfast import crm.sh
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   lines 9, 37: left out: the value of $H is unknown
#     hint: write it out, or set the variable in the environment
#   line 18: left out: found the end of the statement, expected one of @TEMPLATE, an agent ([class:[provider:]]type)
#   line 27: the script does this under a condition, which is assumed to be true
#   line 38: left out: 'bundle create' cannot be imported
#     hint: see 'holdfast help' for an equivalent command
#
# Without effect:
#   lines 3, 24 cat, echo: it is not a crm or pcs command
#
# Not needed:
#   lines 15, 19, 33 cib, commit: the whole script is applied as one change
#   lines 16, 20, 31 configure, up, crm: it changes the level of the crm shell
#   lines 27, 39 crm, pcs: it is a read-only command
#
node n1 \
	attributes a=b
primitive ip ocf:heartbeat:IPaddr2 \
	params ip=192.0.2.5 nic=eth0
primitive web ocf:heartbeat:Dummy \
	meta target-role=Stopped
primitive p ocf:heartbeat:Dummy \
	op monitor interval=10s
clone m-p p \
	meta promoted-max=1 promotable=true
primitive r ocf:heartbeat:Dummy
primitive s ocf:heartbeat:Dummy
primitive old ocf:heartbeat:Dummy \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=60s
clone old-clone old \
	meta clone-max=2
primitive old2 ocf:heartbeat:Dummy \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=60s
clone M old2 \
	meta promoted-max=1 notify=true promotable=true
location l g \
	rule $role=Started 10: #uname eq n1
location z r -inf: n1
order o Mandatory: r s
property cib-bootstrap-options: \
	stonith-enabled=false
group g ip web
$ sed 's/^crm /crm\xc2\xa0/; s/$/  /; 1~2s/$/\r/' crm.sh | holdfast import - | diff - <(holdfast import crm.sh)
$ H=n2 holdfast import crm.sh | grep n2
location m g 10: n2
location location-old2-n2-INFINITY old2 inf: n2
$ printf 'node 1: n1\nprimitive a Dummy\ncommit\n' >dump; echo 'crm -f dump' | holdfast import - --explain
   1  crm -f dump                                   -> its input is imported
dump:
   1  node 1: n1                                    -> 1
   2  primitive a Dummy                             -> a
   3  commit                                           not needed: the whole script is applied as one change
$ holdfast import dump | tail -1
primitive a ocf:heartbeat:Dummy
$ echo 'pcs constraint location a rule score=5 #uname eq n1' | holdfast import -
# There is nothing to configure.
#
# Needs a look:
#   line 1: left out: found '', expected an expression (write \#uname, because the shell treats #uname as a comment)
#
$ printf 'pcs status\npcs property set a="b\n' | holdfast import -
holdfast: standard input: line 2: the quote is not closed
[3]
$ echo 'pcs status; . ./self' >self; holdfast import self
holdfast: ./self: line 1: more than 32 nested blocks, calls and files
[3]
$ echo 'pcs status; for a in {1..999}; do for b in {1..999}; do :; done; done' | holdfast import -
holdfast: standard input: line 1: more than 4 MiB after expanding loops and variables
[3]
$ printf 'primitive a Dummy\n# gr\xfcn\nprimitive b Dummy params state=gr\xfcn\n' | holdfast import -
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 3: left out: invalid byte 0xfc: the text must be UTF-8 without control characters
#
primitive a ocf:heartbeat:Dummy
