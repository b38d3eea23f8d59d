import: rules of ipvsadm and ldirectord.cf; and ipvs save.
$ cp cib.xml fresh.xml; unset RS
$ short() { holdfast import "$@" | grep -v '^#$\|^# --apply\|op start\|^clone\|^property\|does not create\|unless a resource has\|no health checks'; }
$ printf -- '-A -t 192.0.2.10:80 -s wlc\r\n-a -t 192.0.2.10:80 -r 192.0.2.21:80 -g -w 1\r\n' | holdfast import -
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 1: ipvsadm has no health checks, so a dead server keeps its clients: consider check=tcp
#   line 1: the import does not create the address
#     hint: run 'holdfast configure vip 192.0.2.10 track_attribute=ipvs-192.0.2.10-80-quorum' unless a resource has it
#
primitive ipvs-192.0.2.10-80 ocf:holdfast:IPVS \
    params service=192.0.2.10:80 scheduler=wlc method=dr options="attribute ipvs-192.0.2.10-80-quorum" \
    real_servers=192.0.2.21:80 \
    check=none \
    op start interval=0s timeout=20s op stop interval=0s timeout=20s op monitor interval=10s timeout=20s
clone ipvs-192.0.2.10-80-clone ipvs-192.0.2.10-80 meta interleave=true
property stonith-enabled=false
$ cat >table.rules <<'X'
> -A -t 192.0.2.10:80 -s wrr -p 600 -M 255.255.255.0
> -a -t 192.0.2.10:80 -r 10.0.0.21:8080 -m -w 5 -x 100 -y 80
> -a -t 192.0.2.10:80 -r 10.0.0.22:80 -g -w 0
> -A -u 192.0.2.10:5060 -s sh -p 60 --pe sip -o -b sh-fallback,sh-port
> -a -u 192.0.2.10:5060 -r 10.0.0.21:5060 -i -w 1 --tun-type gue --tun-port 6080 --tun-csum
> -A --sctp-service [2001:db8::10]:99 -s rr -p 300 -M 64
> -a --sctp-service [2001:db8::10]:99 -r [2001:db8::21]:99 -i -w 1
> -A -f 7 -6 -s lc
> -a -f 7 -6 -r [2001:db8::21]:0 -g -w 2
> -A -t 192.0.2.11:0 -s rr -p 300
> -a -t 192.0.2.11:0 -r 10.0.0.21:0 -g -w 1
> X
$ short table.rules
# Needs a look:
#   line 3: the server has weight 0 and gets no clients; it may only have been down when the table was saved
#   line 8: the firewall of every node must set mark 7
primitive ipvs-192.0.2.10-80 ocf:holdfast:IPVS \
    params service=192.0.2.10:80 scheduler=wrr method=nat options="persist 600s netmask 24 attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="10.0.0.21:8080 weight 5 most 100 least 80, 10.0.0.22:80 weight 0 dr" \
    check=none \
primitive ipvs-192.0.2.10-5060udp ocf:holdfast:IPVS \
    params service=192.0.2.10:5060/udp scheduler=sh method="gue 6080 checksum" options="persist 60s engine sip one-packet sh-fallback sh-port attribute ipvs-192.0.2.10-5060udp-quorum" \
    real_servers=10.0.0.21:5060 \
    check=none \
primitive ipvs-2001-db8-10-99sctp ocf:holdfast:IPVS \
    params service=[2001:db8::10]:99/sctp scheduler=rr method=tun options="persist 300s netmask 64 attribute ipvs-2001-db8-10-99sctp-quorum" \
    real_servers=[2001:db8::21]:99 \
    check=none \
primitive ipvs-mark-7 ocf:holdfast:IPVS \
    params service="mark 7 ipv6" scheduler=lc method=dr options="attribute ipvs-mark-7-quorum" \
    real_servers="2001:db8::21 weight 2" \
    check=none \
primitive ipvs-192.0.2.11-0 ocf:holdfast:IPVS \
    params service=192.0.2.11 scheduler=rr method=dr options="persist 300s attribute ipvs-192.0.2.11-0-quorum" \
    real_servers=10.0.0.21 \
    check=none \
$ holdfast --force import table.rules --apply >/dev/null && holdfast ipvs save | diff - table.rules
Created clone ipvs-192.0.2.10-80-clone, resource ipvs-192.0.2.10-80, clone ipvs-192.0.2.10-5060udp-clone, resource ipvs-192.0.2.10-5060udp, clone ipvs-2001-db8-10-99sctp-clone, resource ipvs-2001-db8-10-99sctp, clone ipvs-mark-7-clone, resource ipvs-mark-7 and 2 more.
Disabled fencing (stonith-enabled=false).
$ holdfast ipvs drain all 10.0.0.21:8080 && holdfast ipvs save | grep 8080
Server 10.0.0.21:8080 will receive no new clients.
-a -t 192.0.2.10:80 -r 10.0.0.21:8080 -m -w 0 -x 100 -y 80
$ cp fresh.xml cib.xml; holdfast ipvs save
$ holdfast --force configure ipvs 192.0.2.10:80,443 fullnat to 10.0.0.21 notify-up 'echo "a, b"' to 10.0.0.22 check http /a,b >/dev/null; holdfast ipvs save
holdfast: warning: 192.0.2.10:80 also 192.0.2.10:443 is saved as firewall mark 2104570705; the rules that set the mark are not saved
holdfast: warning: 192.0.2.10:80 also 192.0.2.10:443 uses fullnat; the rules that change the source address are not saved
-A -f 2104570705 -s wlc
-a -f 2104570705 -r 10.0.0.21:0 -m -w 1
-a -f 2104570705 -r 10.0.0.22:0 -m -w 1
$ holdfast resource stop ipvs-clone >/dev/null; holdfast --json ipvs save
{
  "rules": ""
}
$ cat >director.sh <<'X'
> #!/bin/sh
> VIP=192.0.2.10 IPVS=/sbin/ipvsadm
> echo 1 >/proc/sys/net/ipv4/ip_forward
> $IPVS -At $VIP:81; $IPVS -C
> $IPVS --set 900 0 60
> $IPVS --start-daemon master --mcast-interface eth1
> $IPVS --add-service --tcp-service $VIP:http -p
> for i in 1 2 3; do $IPVS -at $VIP:80 -r 10.0.0.$i; done
> $IPVS -e -t $VIP:80 -r 10.0.0.2 -m -w3
> $IPVS -d -t $VIP:80 -r 10.0.0.3:80
> $IPVS -a -t $VIP:80 -r 10.0.0.1
> $IPVS -a -t $VIP:80 -r $RS
> $IPVS -a -t $VIP:99 -r 10.0.0.1
> $IPVS -a -t $VIP:80 -r 10.0.0.5 --colour
> $IPVS -A -u $VIP:53
> printf x | $IPVS -R
> echo "-A -t web.example.org:https -s nosuch
> -a -t web.example.org:https -r 10.0.0.1" | $IPVS -R
> $IPVS -Ln --stats
> case $1 in stop) $IPVS -C ;; esac
> X
$ short director.sh
# Needs a look:
#   line 11: left out: an earlier line already adds this server
#   line 12: left out: the value of $RS is unknown
#     hint: write it out, or set it in the environment
#   line 13: left out: no earlier line adds this service
#   line 14: left out: '--colour' is not an option of ipvsadm, or lacks its value
#   line 15: left out: the service has no real servers
#   line 16: left out: the rules that it loads cannot be read: import them separately
#   line 17: host names are resolved once, by --apply; the configuration keeps their addresses
#   line 20: left out: the script deletes this only under a condition
# Without effect:
#   lines 3, 16, 17, 20 echo, printf, $1: only ipvsadm commands are imported
# Not needed:
#   line 19 ipvsadm: it does not change the table
primitive ipvs-192.0.2.10-80 ocf:holdfast:IPVS \
    params service=192.0.2.10:80 scheduler=wlc method=dr options="persist 300s tcp-timeout 900s udp-timeout 60s sync eth1 attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="10.0.0.1:80, 10.0.0.2:80 weight 3 nat" \
    check=none \
primitive ipvs-web.example.org-443 ocf:holdfast:IPVS \
    params service=web.example.org:443 scheduler=nosuch method=dr options="tcp-timeout 900s udp-timeout 60s sync eth1 attribute ipvs-web.example.org-443-quorum" \
    real_servers=10.0.0.1:443 \
    check=none \
$ printf 'IP Virtual Server version 1.2.1\nProt LocalAddress:Port Scheduler Flags\nTCP  192.0.2.10:80 wlc\n' | holdfast import -
holdfast: standard input has an unknown format
hint: this is a listing of 'ipvsadm -L'; import the output of 'ipvsadm -Sn'
[3]
$ cat >web.cf <<'X'
> checktimeout=4
> checkinterval=2
> quiescent=yes
> autoreload=yes
> maintenancedir=/etc/ha.d/out
> emailalert="ops@example.org, night@example.org"
> virtual=192.0.2.10:80
> 	real=192.0.2.21:80 gate 2
> 	real=192.0.2.22->192.0.2.23:8080 gate # checked at 8080
> 	real=192.0.2.24:81 masq 1 "other.html", "^ok$" l:5 u:10
> 	real=192.0.2.25 nowhere
> 	fallback=127.0.0.1:80 gate
> 	request="alive.html"
> 	receive="fine, thanks"
> 	virtualhost=www.example.org
> 	checkinterval=30
> 	persistent=600
> 	netmask=255.255.255.0
> 	colour=red
> X
$ short web.cf
# Needs a look:
#   line 5: left out: maintenance files are not supported
#     hint: run 'holdfast ipvs maintenance'
#   line 6: the recipients now get mail about all services and the whole cluster
#   line 11: left out: expected ADDRESS[:PORT] gate|masq|ipip [WEIGHT] ["REQUEST", "RECEIVE"]
#   line 14: the check does not follow redirects: the request must name the final page
#   line 19: left out: 'colour' is not a keyword of ldirectord
# Without effect:
#   line 16 checkinterval: ldirectord uses the global interval unless fork=yes
# Not needed:
#   line 4 autoreload: a configuration change takes effect on all nodes immediately
primitive ipvs-192.0.2.10-80 ocf:holdfast:IPVS \
    params service=192.0.2.10:80 scheduler=wrr method=dr options="persist 600s netmask 24 attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="192.0.2.21:80 weight 2 own-check http /alive.html host www.example.org status 200-299 match \"fine, thanks\" every 2s timeout 4s retries 0, 192.0.2.22:80 own-check http /alive.html host www.example.org status 200-299 match \"fine, thanks\" port 8080 every 2s timeout 4s retries 0, 192.0.2.23:80 own-check http /alive.html host www.example.org status 200-299 match \"fine, thanks\" port 8080 every 2s timeout 4s retries 0, 192.0.2.24:81 most 10 least 5 nat own-check http /other.html host www.example.org status 200-299 match ^ok$ port 81 every 2s timeout 4s retries 0" sorry_server=127.0.0.1:80 \
alert mail smtp to "ops@example.org" to "night@example.org"
$ holdfast --force import web.cf --apply >/dev/null && holdfast ipvs save
Created clone ipvs-192.0.2.10-80-clone, resource ipvs-192.0.2.10-80 and alert mail.
Disabled fencing (stonith-enabled=false).
-A -t 192.0.2.10:80 -s wrr -p 600 -M 255.255.255.0
-a -t 192.0.2.10:80 -r 192.0.2.21:80 -g -w 2
-a -t 192.0.2.10:80 -r 192.0.2.22:80 -g -w 1
-a -t 192.0.2.10:80 -r 192.0.2.23:80 -g -w 1
-a -t 192.0.2.10:80 -r 192.0.2.24:81 -m -w 1 -x 10 -y 5
$ one() { printf '%s\n' "$@" | short - | grep -v '^primitive\|^# Needs'; }
$ one 'virtual = 192.0.2.10:https' ' real = 10.0.0.1 masq'
    params service=192.0.2.10:443 scheduler=wrr method=nat options="on-down cut attribute ipvs-192.0.2.10-443-quorum" \
    real_servers=10.0.0.1:443 \
    check="https / every 10s timeout 30s retries 0" \
$ one virtual=192.0.2.10:53 ' real=10.0.0.1 gate' ' request="192.0.2.7"' ' receive="^web"' ' ops=yes' ' failurecount=3'
    params service=192.0.2.10:53/udp scheduler=wrr method=dr options="one-packet on-down cut attribute ipvs-192.0.2.10-53udp-quorum" \
    real_servers=10.0.0.1:53 \
    check="dns 7.2.0.192.in-addr.arpa type PTR match (?m)^web every 10s timeout 30s retries 0 fall 3" \
$ one negotiatetimeout=9 fork=yes virtual=192.0.2.10:22 ' real=10.0.0.1 ipip' ' checktype=connect' ' checkinterval=20'
    params service=192.0.2.10:22 scheduler=wrr method=tun options="on-down cut attribute ipvs-192.0.2.10-22-quorum" \
    real_servers=10.0.0.1:22 \
    check="tcp every 20s timeout 9s retries 0" \
$ one virtual=192.0.2.10:123 ' real=10.0.0.1 gate' ' protocol=udp' ' checktype=connect' ' checkcount=3'
    params service=192.0.2.10:123/udp scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-123udp-quorum" \
    real_servers=10.0.0.1:123 \
    check="ping every 10s timeout 5s retries 2" \
$ one virtual=192.0.2.10:6379 ' real=10.0.0.1 gate' ' service=simpletcp' ' request="PING 5%\n"' ' receive="^.PONG"'
    params service=192.0.2.10:6379 scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-6379-quorum" \
    real_servers=10.0.0.1:6379 \
    check="tcp send \"PING 5%25%0a\" match (?m)^.PONG every 10s timeout 30s retries 0" \
$ one virtual=192.0.2.10:3306 ' real=10.0.0.1 gate' ' login="probe"' ' passwd="a b"' ' database="shop"' ' request="SELECT 1"'
#   line 6: the check logs in, but does not run the query
#     hint: use 'check command' if the query matters
    params service=192.0.2.10:3306 scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-3306-quorum" \
    real_servers=10.0.0.1:3306 \
    check="mysql user probe password \"a b\" database shop every 10s timeout 30s retries 0" \
$ one virtual=192.0.2.10:993 ' real=10.0.0.1 gate' ' fallbackcommand="/usr/local/bin/page"'
#   line 3: the command now runs on every node, not only on the active director
# Programs that this machine lacks, and every node needs:
#   line 3: /usr/local/bin/page
    params service=192.0.2.10:993 scheduler=wrr method=dr options="on-down cut quorum-down \"/usr/local/bin/page start 192.0.2.10:993 tcp\" user root quorum-up \"/usr/local/bin/page stop 192.0.2.10:993 tcp\" user root attribute ipvs-192.0.2.10-993-quorum" \
    real_servers=10.0.0.1:993 \
    check="tcp tls expect \"* OK\" every 10s timeout 30s retries 0" \
$ one virtual=192.0.2.10:389 ' real=10.0.0.1 gate'
#   line 1: Holdfast has no ldap check and only tests the port
#     hint: use 'check command' for more
    params service=192.0.2.10:389 scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-389-quorum" \
    real_servers=10.0.0.1:389 \
    check="tcp every 10s timeout 30s retries 0" \
$ one virtual=192.0.2.10:9000 ' real=10.0.0.1 gate'
#   line 1: the servers are not checked, so a dead one keeps its clients: consider check=tcp
    params service=192.0.2.10:9000 scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-9000-quorum" \
    real_servers=10.0.0.1:9000 \
    check=none \
$ one virtual=192.0.2.10:80 ' real=10.0.0.1 gate' ' checktype=off'
#   line 3: checktype=off keeps the servers out of use, so they get weight 0
    params service=192.0.2.10:80 scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="10.0.0.1:80 weight 0" \
    check=none \
$ one virtual=192.0.2.10:80 ' real=10.0.0.1:80 gate 1 "http://10.0.0.9:81/up", "yes"' ' checktype=5'
#   line 1: the check does not follow redirects: the request must name the final page
#   line 3: every check now sends the full request; ldirectord only tested the connection between full checks
    params service=192.0.2.10:80 scheduler=wrr method=dr options="on-down cut attribute ipvs-192.0.2.10-80-quorum" \
    real_servers=10.0.0.1:80 \
    check="http /up at 10.0.0.9:81 status 200-299 match yes every 10s timeout 30s retries 0" \
$ one 'virtual6=[2001:db8::10]:25' ' real6=[2001:db8::21]:25 gate' ' scheduler=sh' ' schedflags=sh-port'
    params service=[2001:db8::10]:25 scheduler=sh method=dr options="sh-port on-down cut attribute ipvs-2001-db8-10-25-quorum" \
    real_servers=[2001:db8::21]:25 \
    check="smtp every 10s timeout 30s retries 0" \
$ one virtual=7 ' real=10.0.0.1:80 gate' ' protocol=fwm' ' checktype=external' ' checkcommand="/usr/local/bin/probe"'
#   line 1: the firewall of every node must set mark 7
# Programs that this machine lacks, and every node needs:
#   line 1: /usr/local/bin/probe
    params service="mark 7" scheduler=wrr method=dr options="on-down cut attribute ipvs-mark-7-quorum" \
    real_servers=10.0.0.1:80 \
    check="command \"/usr/local/bin/probe 7 0 $1 80\" user root every 10s timeout 5s retries 0" \
$ one virtual=192.0.2.10:80 ' real=10.0.0.0->10.255.0.0 gate'
# There is nothing to configure.
#   line 1: left out: the service has no real servers
#   line 2: left out: the ranges of a file may have at most 100000 servers
$ { echo -A -t 192.0.2.10:80; for i in {0..199}; do printf -- "-a -t 192.0.2.10:80 -r 10.1.$i.%d\n" {1..200}; done; } >large.rules
$ (ulimit -t 20; short large.rules | grep -c 'will not start')
1
