import: commands of pcs with side effects, and scripts that were copied from guides.
$ unset SHARE_IP
$ short() { holdfast import "$@" | grep -v '^#$\|^# --apply\|op st\|not installed'; }
$ cat >clones.sh <<'X'
> for r in web db log; do pcs resource create $r ocf:heartbeat:Dummy; done
> pcs constraint location web prefers n2=50
> pcs constraint location web prefers n2=60
> pcs constraint order db then web
> pcs constraint colocation add log with web
> pcs constraint order set db log
> pcs resource clone web
> pcs resource promotable db
> pcs constraint location db avoids n1 --autocorrect
> X
$ short clones.sh | grep '^loc\|^ord\|^col'
location location-web-n2-60 web-clone 60: n2
order order-db-web-mandatory db-clone:start web-clone:start
colocation colocation-log-web-INFINITY inf: log web-clone
order order-set-db ( db-clone log sequential=true )
location location-db-n1--INFINITY db-clone -inf: n1
$ holdfast import clones.sh --apply 2>/dev/null
$ cat >changes.sh <<'X'
> for r in a b c d; do pcs resource create $r systemd:$r; done
> pcs resource group add g a b
> pcs resource unmanage g --monitor
> pcs resource manage b --monitor
> pcs tag create t c d
> pcs resource disable t
> pcs resource enable d
> pcs resource disable d --simulate
> pcs resource op add d monitor interval=5s timeout=9s
> pcs resource op remove d monitor timeout=9s
> pcs resource ban c n1
> pcs resource clear c --expired
> pcs constraint order c then d; pcs constraint order set a c d; pcs constraint order remove c
> pcs constraint colocation add c with d; pcs constraint colocation remove d c
> pcs node attribute n1 rack=1 row=2; pcs node attribute n1 rack=
> pcs resource meta d priority=1 --new-option
> pcs cluster node add-remote far1 192.0.2.50
> pcs cluster node add-guest guest1 c
> pcs resource create far2 ocf:pacemaker:remote
> pcs cluster cib-push saved.xml
> pcs config restore backup.tar.bz2
> X
$ short changes.sh
# Needs a look:
#   line 16: the unknown option --new-option is left out
#   lines 17, 18: left out: Holdfast does not support Pacemaker Remote, so it has no remote or guest nodes
#   line 19: far2: remote nodes are not supported, so nothing runs on this node
#   line 20: left out: it loads a CIB that the script did not create: import that file separately
#   line 21: left out: it restores a saved configuration: import that CIB separately
# Not needed:
#   lines 8, 12 pcs: it does not change the configuration
node n1 \
	attributes row=2
primitive c systemd:c \
	meta target-role=Stopped \
	op monitor interval=60s timeout=100s \
primitive d systemd:d \
	meta priority=1 \
	op monitor interval=60s timeout=100s \
primitive a systemd:a \
	meta is-managed=false \
	op monitor interval=60s timeout=100s enabled=false \
primitive b systemd:b \
	op monitor interval=60s timeout=100s \
group g a b
primitive far2 ocf:pacemaker:remote \
	op monitor interval=60s
location cli-ban-c-on-n1 c role=Started -inf: n1
order order-set-a ( a d sequential=true )
tag t: c d
$ cat >copied.sh <<'X'
> [root@east ~]#pcs property set a=1
> root@east:~#pcs property set b=1
> east:~ # pcs property set c=1
> [admin@east ~]$sudo pcs property set d=1
> ssh admin@east -- sudo pcs property set e=1
> ssh -tp 22 -- east pcs property set f=1
> ssh east -E log timeout 60 pcs property set g=1
> su - root -c 'pcs property set h=1'
> sudo LC_ALL=C /usr/bin/env pcs property set i=1
> echo pcs property set j=1 | ssh east bash -s
> pcs property set k=“1 2” –force
> pcs property set l=1 <input >output
> export SHARE_IP=<address of the share>
> pcs resource create one ocf:heartbeat:IPaddr2 ip=${SHARE_IP}
> pcs resource create two ocf:heartbeat:IPaddr2 ip=<your ip> nic=eth0
> pcs resource create <name> ocf:heartbeat:IPaddr2
> pcs resource create four ocf:heartbeat:IPaddr2 ip="<ip>"
> primitive five IPaddr2 params ip=<ip>
> X
$ short copied.sh
# Needs a look:
#   line 13: the placeholder <address of the share> is not filled in
#   line 14: left out: the value of ${SHARE_IP} is unknown
#     hint: write it out, or set the variable in the environment
#   line 15: left out: the placeholder <your ip> is not filled in
#   line 16: left out: the placeholder <name> is not filled in
#   lines 17, 18: left out: the placeholder <ip> is not filled in
# Without effect:
#   line 10 echo: it is not a crm or pcs command
property cib-bootstrap-options: \
	a=1 \
	b=1 \
	c=1 \
	d=1 \
	e=1 \
	f=1 \
	g=1 \
	h=1 \
	i=1 \
	j=1 \
	k="1 2" \
	l=1
$ SHARE_IP=192.0.2.7 short copied.sh | grep 192
	params ip=192.0.2.7 \
$ printf '[root@east ~]#pcs property set a=1\n' | short -
property cib-bootstrap-options: \
	a=1
$ printf 'east IPaddr::192.0.2.10/24/eth0 \\\n\xc2\xa0 Filesystem::/dev/sdb1::/data::ext4\n' | short - --map-node east=n1 | grep 'Filesystem \|^location'
primitive Filesystem ocf:heartbeat:Filesystem params device=/dev/sdb1 directory=/data fstype=ext4 op monitor interval=20s timeout=40s
location vip-prefers vip-clone role=Promoted 100: n1
$ short clones.sh --map-node n1=x,n2=y | grep ^loc
location location-web-n2-60 web-clone 60: y
location location-db-n1--INFINITY db-clone -inf: x
