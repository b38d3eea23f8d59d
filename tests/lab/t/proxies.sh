#!/bin/bash
# proxies.sh - HAProxy with static and web backends, and a pair of nginx, behind VIPs: a proxy that listens on the VIP alone
# serves after a failover, servers stay drained, and files are reloaded on request.
. "$(dirname "$0")/../stories.sh"
second=10.77.0.101

page() { on client curl -fsS -m 3 "http://$1"; }                        # ADDRESS[:PORT]/PATH
pages() { for _ in 1 2 3 4 5 6; do page "$vip/"; done | sort -u | xargs; } # the servers that answer
serves() { [ "$(page "$1")" = "$2" ]; }
has() { on "$1" ip -br address show dev eth0 | grep -qF " $2/"; }

story "haproxy with static and web backends"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
on client sh -c 'ip address add 10.77.0.31/24 dev eth0; ip address add 10.77.0.32/24 dev eth0
    for n in 1 2; do setsid lab-web 10.77.0.3$n:80 web$n </dev/null >/dev/null 2>&1 & done'
# As in Debian's own file, HAProxy is a daemon in a chroot, with its own account, PID file and statistics socket.
cat >"$scratch/haproxy.cfg" <<CFG
global
    daemon
    user haproxy
    group haproxy
    chroot /var/lib/haproxy
    pidfile /run/haproxy.pid
    stats socket /var/lib/haproxy/admin.sock
defaults
    mode http
    timeout connect 1s
    timeout client 5s
    timeout server 5s
frontend front
    bind $vip:80
    use_backend static if { path_beg /static }
    default_backend web
backend static
    server static 127.0.0.1:4331 check
backend web
    cookie route insert
    server web1 10.77.0.31:80 cookie one check  # A comment may follow a line, also in UTF-8: «web1».
    server web2 10.77.0.32:80 cookie two check
CFG
for n in n1 n2; do
    put $n /etc/haproxy/haproxy.cfg <"$scratch/haproxy.cfg"
    on $n sh -c 'mkdir -p /var/lib/haproxy; setsid lab-web 127.0.0.1:4331 static </dev/null >/dev/null 2>&1 &'
    within 30 "the static server listens on $n" listens $n :4331
done
for n in 1 2; do within 30 "web$n listens" listens client 10.77.0.3$n:80; done
check "a VIP, and HAProxy on both nodes" hf n1 --wait=60 configure load update - <<CRM
property stonith-enabled=false
primitive vip ocf:holdfast:VIP params ip=$vip/24 op monitor interval=10s role=Unpromoted op monitor interval=9s role=Promoted
clone vip-clone vip meta promotable=true interleave=true
primitive proxy ocf:holdfast:haproxy op monitor interval=60s
clone proxies proxy meta interleave=true
colocation vip-with-proxy 1000: vip-clone:Promoted proxies
location vip-prefers-n1 vip-clone role=Promoted 50: n1
CRM
within 30 "it runs on both, and the VIP is on one" eval 'runs n1 haproxy.cfg && runs n2 haproxy.cfg && has_vip n1 && ! has_vip n2'
within 10 "clients get static pages" serves "$vip/static/x" static
equal "and those of the web servers" "web1 web2" "$(pages)"

story "a server is drained, and the owner loses its power"
check "drain" hf n1 --wait=30 haproxy drain web/web1
equal "the other answers alone" web2 "$(pages)"
check "status has it" grep -q 'web/web1 .*DRAIN' <<<"$(hf n1 haproxy status)"
within 30 "the arbiter has a copy" arbiter_has_copy
lab off n1 >/dev/null
within 20 "the VIP is on n2" has_vip n2
within 5 "which serves at once" serves "$vip/static/x" static
equal "the server is drained there, too" web2 "$(pages)"
check "ready" hf n2 --wait=30 haproxy ready web/web1
equal "both answer" "web1 web2" "$(pages)"

story "a changed file is loaded by order"
on n2 sed -i '/server web2 /d' /etc/haproxy/haproxy.cfg
check "resource reload" hf n2 resource reload proxies
within 10 "and used, long before the next monitor" eval '[ "$(pages)" = web1 ]'
on n2 sh -c 'echo bogus >>/etc/haproxy/haproxy.cfg'
check "resource reload" hf n2 resource reload proxy
within 10 "a file that HAProxy refuses is named" eval "hf n2 status | grep \"not loaded: haproxy refuses.*'bogus'\""
equal "what runs goes on" web1 "$(pages)"

story "a generated configuration is changed and ejected"
site=10.77.0.102 file=/etc/haproxy/shop.cfg state=/run/resource-agents/holdfast-haproxy-haproxy
masters() { for n in n1 n2; do on $n cat $state/pid; done; }
worker() { echo "show info" | on "$1" socat -t 5 - UNIX-CONNECT:$state/stats.sock | grep '^Pid'; } # NODE
has_new_worker() { worker "$1" | grep -vxF "$2"; }                                                  # NODE OLD
check "a second proxy" hf n2 --wait=60 configure haproxy $site/24 to 10.77.0.31 check=/ timeout=2min
check "eject needs all nodes" says "on n1: the node is offline" hf n2 haproxy eject --to $file
check "n1 boots" lab on n1
within 30 "n1 is online" online n2 n1 n2
within 60 "and runs the proxy" worker n1
check "a server is added" hf n2 --wait=60 haproxy add 10.77.0.32
check "the first one is drained" hf n2 --wait=60 haproxy drain 10.77.0.31
within 30 "the new one answers" serves $site/ web2
before=$(masters)
check "another resource's file is refused" says "belongs to resource proxy" hf n2 haproxy eject
echo mine | put n1 $file
check "so is a file that exists on one node" says "on n1: the file already exists" hf n2 haproxy eject --to $file
on n1 rm $file
check "a dry run" hf n2 haproxy eject --to $file --dry-run
refute "nothing was written so far" on n2 test -e $file
on client sh -c "for _ in \$(seq 3000); do curl -sS -m 30 http://$site/; [ ! -e /root/enough ] || break; sleep 0.05; done" >"$scratch/answers" 2>&1 &
client=$!
check "eject" hf n2 --wait=60 haproxy eject --to $file
on client touch /root/enough
wait $client
equal "every request was answered, and the drain held" web2 "$(sort -u "$scratch/answers")"
equal "HAProxy was not restarted" "$before" "$(masters)"
old=$(worker n1)
check "a reload without a change" hf n2 resource reload haproxy
within 30 "reaches the other node" has_new_worker n1 "$old"
for n in n1 n2; do check "$n has the file" on $n sed -i 's/ 10.77.0.32:80 check/ 10.77.0.31:80 check/' $file; done
within 30 "a change to it is loaded" serves $site/ web1
check "servers keep their short names" hf n2 haproxy ready 10.77.0.31

story "the owner's proxy hangs"
if has n1 $site; then owner=n1 backup=n2; else owner=n2 backup=n1; fi
check "its processes are paused" on $owner sh -c "kill -STOP \$(cat $state/pid) \$(pgrep -P \$(cat $state/pid))"
within 60 "the VIP moves" has $backup $site
within 10 "and clients are served" serves $site/ web1
within 60 "the proxy is restarted" worker $owner
check "the cluster settles" hf n2 --wait=60 resource cleanup haproxy-clone
check "the VIP has stayed" has $backup $site
check "the proxy is stopped" hf n2 --wait=60 resource stop haproxy-clone

story "a pair of nginx"
for n in n1 n2; do
    put $n /etc/nginx/nginx.conf <<CONF
pid /run/nginx.pid;
daemon off;
events {}
http { access_log off; server { listen $second:8080; location / { return 200 "$n\n"; } } }
CONF
done
check "with a VIP that tracks it" hf n2 --wait=60 configure load update - <<CRM
primitive web ocf:holdfast:nginx op monitor interval=2s
clone webs web meta interleave=true
primitive front ocf:holdfast:VIP params ip=$second/24 track_script="weight=2 killall -0 nginx" \
    op monitor interval=3s role=Unpromoted op monitor interval=2s role=Promoted
clone front-clone front meta promotable=true interleave=true
colocation front-with-web 1000: front-clone:Promoted webs
location front-prefers-n1 front-clone role=Promoted 50: n1
CRM
within 10 "clients get pages of n1" serves "$second:8080/" n1
nginx_workers() { on n1 pgrep -f '^nginx: worker process$'; }
has_new_nginx_worker() { nginx_workers | grep -vxF "$old"; }
old=$(nginx_workers)
check "resource reload, without a change" hf n2 resource reload webs
within 30 "replaces the workers on the other node" has_new_nginx_worker
if [ -n "${HOLDFAST_FULL:-}" ]; then
    on client sh -c 'setsid python3 -m http.server 8099 >/dev/null 2>&1 </dev/null &'
    check "a check that depends on a server" hf n2 --wait=30 resource meta web set check "http / at 10.77.0.250 port 8099"
    within 10 "passes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'proven-web'"
    old=$(on n1 cat /run/nginx.pid)
    on client pkill -STOP -f 'http.server 8099'
    sleep 6
    equal "nginx is not restarted when that server hangs" "$old" "$(on n1 cat /run/nginx.pid)"
    on n1 pkill -STOP -f '^nginx: worker'
    within 10 "but it is when its worker hangs" eval "on n1 grep -vx $old /run/nginx.pid"
    on client pkill -CONT -f 'http.server 8099'
    within 20 "the new instance passes" eval "! hf n1 status | grep 'the check of web'"
    old=$(on n1 cat /run/nginx.pid)
    on client pkill -STOP -f 'http.server 8099'
    on n1 sh -c "kill -s STOP $old && pkill -KILL -P $old"
    within 20 "and when its master hangs, and its worker is dead" eval "on n1 grep -vx $old /run/nginx.pid"
    check "the check is removed" hf n2 --wait=30 resource meta web delete check
    check "and so is the failure" hf n2 --wait=30 resource cleanup
    check "the VIP returns" hf n2 --wait=30 resource move front n1
fi
old=$(on n1 cat /run/nginx.pid)
on n1 kill -s USR2 "$old"
within 10 "a binary upgrade starts a second master" eval "on n1 grep -vx $old /run/nginx.pid"
on n1 kill -s QUIT "$old"
old=$(on n1 cat /run/nginx.pid)
sleep 6
equal "which is left running when the first one has ended" "$old" "$(on n1 cat /run/nginx.pid)"
if [ -n "${HOLDFAST_FULL:-}" ]; then
    on client pkill -CONT -f 'http.server 8099'
    check "the check is added again" hf n2 --wait=30 resource meta web set check "http / at 10.77.0.250 port 8099"
    within 10 "it passes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep -c 'condition-web\" value=\"up' | grep -x 2"
    on client pkill -STOP -f 'http.server 8099'
    sleep 6
    equal "the new master is not restarted when the server hangs" "$old" "$(on n1 cat /run/nginx.pid)"
    on n1 pkill -STOP -f '^nginx: worker'
    within 10 "but it is when its worker hangs" eval "on n1 grep -vx $old /run/nginx.pid"
    check "the check is removed again" hf n2 --wait=30 resource meta web delete check
    check "the failure is cleared" hf n2 --wait=30 resource cleanup
    check "the VIP is back on n1" hf n2 --wait=30 resource move front n1
fi
check "a command that is not there is refused" says "no program 'kilall'" hf n2 --wait=30 resource param front set track_script "weight=2 kilall -0 nginx"
check "the address stays" has n1 $second
on n1 sh -c 'echo "nonsense on;" >>/etc/nginx/nginx.conf; pkill -x nginx'
within 30 "nginx cannot start again on n1: the other serves" serves "$second:8080/" n2
within 30 "and status says why" eval "hf n2 status | grep 'unknown directive \"nonsense\"'"
finish
