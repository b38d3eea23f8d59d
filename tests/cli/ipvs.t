ipvs: servers of the load balancer, in and out of use.
$ printf 'primitive web ocf:holdfast:IPVS params service=10.0.0.10:80 real_servers="10.0.0.21 weight 2, 10.0.0.22"\nprimitive dns ocf:holdfast:IPVS params service=10.0.0.10:53/udp real_servers="10.0.0.21, 10.0.0.23"\nclone webs web\n' | holdfast --force configure
Created resource dns, clone webs and resource web.
$ holdfast ipvs drain web 10.0.0.22; holdfast resource param web show drained
Server 10.0.0.22 will receive no new clients.
10.0.0.22
$ holdfast ipvs drain all 10.0.0.21; holdfast resource param web show drained; holdfast resource param dns show drained
Server 10.0.0.21 will receive no new clients.
10.0.0.22 10.0.0.21
10.0.0.21
$ holdfast ipvs maintenance 10.0.0.10:80 10.0.0.21:80; holdfast resource param web show drained; holdfast resource param web show maintenance
Server 10.0.0.21:80 will receive no new clients.
10.0.0.22
10.0.0.21:80
$ holdfast ipvs ready web 10.0.0.22; holdfast resource param web show drained
Server 10.0.0.22 may receive new clients again.
holdfast: 'web' has no setting 'drained'
[3]
$ holdfast ipvs drain web 10.0.0.99
holdfast: web has no server 10.0.0.99
hint: 'holdfast configure show type:primitive' lists the servers
[3]
$ holdfast ipvs drain nobody 10.0.0.22
holdfast: nobody has no server 10.0.0.22
hint: 'holdfast configure show type:primitive' lists the servers
[3]
$ holdfast ipvs drain all 10.0.0.99
holdfast: no service has the server 10.0.0.99
hint: 'holdfast configure show type:primitive' lists the servers
[3]
$ holdfast ipvs drain web 10.0.0
holdfast: '10.0.0' is not an address such as 10.0.0.21:80 or [2001:db8::21]:80
[2]
$ holdfast ipvs status
holdfast: holdfast-checkd is not running on this node, or access was denied
hint: run this as root on a node where an ocf:holdfast:IPVS resource is started
[1]
$ holdfast ipvs drain webs 10.0.0.21 --for 2h; holdfast resource param web show drained | sed 's/@.*//'
Server 10.0.0.21 will receive no new clients.
10.0.0.21
$ holdfast ipvs drain web 10.0.0.21 --for tomorrow
holdfast: invalid time 'tomorrow' for --for
hint: use a time such as 30min or 2h
[2]
$ holdfast ipvs ready web 10.0.0.21 --for 2h
holdfast: wrong usage of 'ipvs ready': unknown option '--for'
hint: usage: ipvs ready SERVICE|all SERVER
[2]
$ holdfast --force resource param web set drained "10.0.0.22@2020-01-01T00:00:00Z 10.0.0.21"; holdfast ipvs ready web 10.0.0.21; holdfast resource param web show drained
Set parameter 'drained' on resource web.
Server 10.0.0.21 may receive new clients again.
holdfast: 'web' has no setting 'drained'
[3]
$ holdfast configure ipvs 10.0.0.20:80 wlc dr quorum 1 to 10.0.0.21:80 weight 2 to 10.0.0.22:80 check http /health; holdfast configure show ipvs ipvs-clone
Created clone ipvs-clone and resource ipvs.
No resource provides the service's address. To add one, run 'holdfast configure vip 10.0.0.20 track_attribute=ipvs-quorum'.
clone ipvs-clone ipvs \
	meta interleave=true
primitive ipvs ocf:holdfast:IPVS \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=10s timeout=20s \
	params service=10.0.0.20:80 scheduler=wlc method=dr real_servers="10.0.0.21:80 weight 2, 10.0.0.22:80" check="http /health" options="quorum 1 attribute ipvs-quorum"
$ holdfast configure ipvs 10.0.0.20:80 sh sh-port quorum-up "logger up, a" to 10.0.0.21 own-check script "/bin/a b,c" to 10.0.0.22; holdfast configure show ipvs
holdfast: warning: ipvs: 'check script' treats most exit statuses from 2 on as "up" with a weight, so a failing command such as curl leaves the server in use
hint: use 'check command', or add 'dynamic' after the script if the weights are intended
Set parameter scheduler=sh on resource ipvs.
Set parameter 'real_servers' on resource ipvs.
Set parameter 'options' on resource ipvs.
Removed parameter 'method' from resource ipvs.
Removed parameter 'check' from resource ipvs.
No resource provides the service's address. To add one, run 'holdfast configure vip 10.0.0.20 track_attribute=ipvs-quorum'.
primitive ipvs ocf:holdfast:IPVS \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op monitor interval=10s timeout=20s \
	params service=10.0.0.20:80 scheduler=sh real_servers="10.0.0.21 own-check script \"/bin/a b,c\", 10.0.0.22" options="sh-port quorum-up \"logger up, a\" attribute ipvs-quorum"
$ holdfast --force configure vip 10.0.0.20/24; holdfast configure ipvs 10.0.0.20:80 to 10.0.0.21; holdfast configure show vip | grep -o 'track_attribute=[^ ]*'
holdfast: warning: no resource can start, because there is no fence device
hint: if the cluster runs only VIPs, run 'holdfast configure property stonith-enabled=false'
Created clone vip-clone and resource vip (10.0.0.20).
Set parameter real_servers=10.0.0.21 on resource ipvs.
Set parameter 'options' on resource ipvs.
Set parameter track_attribute=ipvs-quorum on resource vip.
Removed parameter 'scheduler' from resource ipvs.
vip provides the service's address, and moves off a node that reaches too few servers.
track_attribute=ipvs-quorum
$ holdfast configure ipvs mark 7 rr to 10.0.0.21 check tcp port 80 id=marked; holdfast configure ipvs id=marked mark 7 lc to 10.0.0.21 check tcp port 80; holdfast configure show marked | grep -oE '(service|scheduler)=[^ ]*'
Created clone marked-clone and resource marked.
Set parameter scheduler=lc on resource marked.
service="mark
scheduler=lc
$ holdfast configure ipvs 10.0.0.20:80 fast to 10.0.0.21
holdfast: unknown keyword 'fast', expected a scheduler (rr wrr lc wlc sh mh ...), nat, dr, tun, persist, quorum, sorry, check or 'to ADDRESS'
[2]
$ holdfast configure ipvs 10.0.0.20:80 dr to 10.0.0.21:8080
holdfast: server 10.0.0.21:8080: dr and tun cannot change the port
hint: use port 80, or 'nat'
[2]
$ holdfast configure ipvs id=vip 10.0.0.30:80 to 10.0.0.21
holdfast: 'vip' already exists and is not an ocf:holdfast:IPVS service
[3]
$ holdfast configure ipvs id=other 10.0.0.20:80 to 10.0.0.21
holdfast: service 10.0.0.20:80 already belongs to resource ipvs
[3]
$ tracked() { holdfast resource param vip show track_attribute; }
$ holdfast configure ipvs id=mail 10.0.0.20:25 quorum-up 'logger attribute up' to 10.0.0.21 >/dev/null; tracked
ipvs-quorum mail-quorum
$ holdfast configure ipvs id=mail 10.0.0.20:25 attribute relays to 10.0.0.21 >/dev/null; tracked
ipvs-quorum relays
$ holdfast resource param vip set track_attribute 'uplink:-20 ipvs-quorum:-50 relays'; holdfast configure delete ipvs ipvs-clone; tracked
Set parameter 'track_attribute' on resource vip.
Deleted clone ipvs-clone and resource ipvs.
Set parameter 'track_attribute' on resource vip.
uplink:-20 relays
$ holdfast configure ipvs id=mail 10.0.0.20:25 attribute=mx 'quorum-up=logger up' to=10.0.0.21 check=smtp >/dev/null; tracked; holdfast configure show mail | grep params
uplink:-20 mx
	params service=10.0.0.20:25 real_servers=10.0.0.21 options="attribute=mx quorum-up=\"logger up\"" check=smtp
$ printf 'virtual_server 192.0.2.1 80 {\n real_server 10.0.0.1 80 { }\n real_server 10.0.0.1 { } }\n' | holdfast import - | grep 'not start'
#   line 1: the service will not start as configured: server 10.0.0.1:80 is listed twice
$ holdfast configure ipvs id=db 10.0.0.40:3306 quorum-up /bin/true user root to 10.0.0.41 notify-down /bin/true user bob:staff check mysql user shop password "a word" primary proxy v2 >/dev/null; holdfast configure show db | tail -1
	params service=10.0.0.40:3306 real_servers="10.0.0.41 notify-down /bin/true user bob:staff" check="mysql user shop password \"a word\" primary proxy v2" options="quorum-up /bin/true user root attribute db-quorum"
$ holdfast configure ipvs id=db 10.0.0.40:3306 to 10.0.0.41 check command "curl -f x" >/dev/null
$ holdfast configure ipvs id=db 10.0.0.40:3306 to 10.0.0.41 own-check script load dynamic to 10.0.0.42 check script load dynamic >/dev/null
$ holdfast resource param db set check 'script "curl -f x"'
holdfast: warning: db: 'check script' treats most exit statuses from 2 on as "up" with a weight, so a failing command such as curl leaves the server in use
hint: use 'check command', or add 'dynamic' after the script if the weights are intended
Set parameter 'check' on resource db.
$ holdfast resource param db set scheduler rr
Set parameter scheduler=rr on resource db.
$ servers() { for i in $(seq 0 $(($1 - 1))); do printf "$2" 10.1.$((i / 250)).$((i % 250 + 1)):80; done; }
$ holdfast configure ipvs id=large 10.0.0.50:80 $(servers 7500 'to %s ') | sed -n 1p
Created clone large-clone and resource large.
$ holdfast configure ipvs id=large 10.0.0.50:80 $(servers 10000 'to %s ')
holdfast: the service has too many servers: its parameters take 153190 bytes, and the limit is 122880
[2]
$ holdfast configure ipvs id=large 10.0.0.50:80 $(servers 10001 'to %s ')
holdfast: the service has too many servers; the limit is 10000
[2]
$ echo "primitive huge ocf:holdfast:IPVS params service=10.0.0.51:80 real_servers=\"$(servers 10000 '%s, ')\"" | holdfast --force configure load update -
holdfast: standard input: huge: the service has too many servers: its parameters take 153192 bytes, and the limit is 122880
[3]
$ echo "primitive huge ocf:holdfast:Dummy params state=\"$(servers 10000 '%s, ')\"" | holdfast --force configure load update -
holdfast: warning: huge will not start: its parameters take 153180 bytes, and the limit is 130048
Created resource huge.
$ echo 'primitive pair ocf:holdfast:IPVS params service=10.0.0.60:3306 params rule #uname eq a real_servers=10.0.0.61 params rule #uname ne a real_servers=10.0.0.62' | holdfast --force configure load update -
Created resource pair.
$ holdfast ipvs drain pair 10.0.0.62 && holdfast resource param pair show drained
Server 10.0.0.62 will receive no new clients.
10.0.0.62
$ holdfast --force configure vip localhost/24 id=near >/dev/null 2>&1
$ holdfast --force configure ipvs localhost:80 sorry localhost:81 to localhost weight 2 id=named
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
Created clone named-clone and resource named.
Set parameter track_attribute=named-quorum on resource near.
near provides the service's address, and moves off a node that reaches too few servers.
$ statement() { env OCF_RESKEY_service=10.0.0.10:80 OCF_RESKEY_real_servers=10.0.0.21 "${@/#/OCF_RESKEY_}" "$HOLDFAST_CHECKD" statement; }
$ statement scheduler='sh sh-port' options='persist 5' real_servers='10.0.0.21 own-check command "a,b", 10.0.0.22,' drained=$'10.0.0.21\t10.0.0.22\r\n'
10.0.0.10:80
sh sh-port
persist 5
to 10.0.0.21 own-check command "a,b"
to 10.0.0.22
drained 10.0.0.21
drained 10.0.0.22
$ for value in {drained,maintenance,sorry_server}=10.0.0.21 service=10.0.0.10:80 scheduler=rr method=dr options=cut check=tcp; do statement "$value"$'\tto\n10.0.0.66'; done
holdfast-checkd: 'to' is not an address such as 10.0.0.21:80 or [2001:db8::21]:80
holdfast-checkd: 'to' is not an address such as 10.0.0.21:80 or [2001:db8::21]:80
holdfast-checkd: parameter sorry_server: 'to' belongs in the parameter real_servers
holdfast-checkd: parameter service: 'to' belongs in the parameter real_servers
holdfast-checkd: parameter scheduler: 'to' belongs in the parameter real_servers
holdfast-checkd: parameter method: 'to' belongs in the parameter real_servers
holdfast-checkd: parameter options: 'to' belongs in the parameter real_servers
holdfast-checkd: parameter check: 'to' belongs in the parameter real_servers
[2]
$ statement scheduler='rr quorum-up reboot'; statement options='quorum-up "echo' sorry_server='x"'; statement check='tcp drained 10.0.0.21'
holdfast-checkd: parameter scheduler: 'quorum-up' belongs in the parameter options
holdfast-checkd: parameter options: 'quorum-up' lacks a value or a closing quote
holdfast-checkd: parameter check: 'drained' belongs in the parameter drained
[2]
$ holdfast --force configure vip 10.9.0.1/24 id=moved >/dev/null 2>&1; holdfast --force configure ipvs 10.9.0.1:80 to 10.9.0.2 id=left >/dev/null 2>&1; holdfast --force resource param moved set ip 10.9.0.3
holdfast: warning: no client will reach left, because no VIP will have its address 10.9.0.1
hint: change the parameter service with 'holdfast configure edit left'
Set parameter ip=10.9.0.3 on resource moved.
