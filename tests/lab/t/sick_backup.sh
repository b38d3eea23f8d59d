#!/bin/bash
# sick_backup.sh - a backup whose holdfastd or runner does not work attracts no VIP, and delays no restart for long.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need socat curl haproxy nft

answer_of() { on client socat -T1 -u "TCP:$1,connect-timeout=1" -; } # ADDRESS:PORT
is_served_by() { [ "$(answer_of "$vip:80")" = "$1" ]; }              # NODE
is_well() { hf n1 status --nagios; }
signal() { on "$1" systemctl kill --kill-whom=main --signal="$2" "$3"; } # NODE SIGNAL UNIT
hang_shop() { on "$1" systemctl kill --signal=STOP shop; }               # NODE
locks_taken() { on "$1" journalctl -q -u holdfast-guard --since "@$since" | grep -c "acquired lock vip/$2,"; } # NODE VIP
start_over() { # [VIP]
    within 60 "n2 is a member" online n2 n1 n2
    hf n1 --wait=60 resource cleanup >/dev/null
    check "the VIP is moved to n1" hf n1 --wait=60 resource move "${1:-vip}" n1
    within 90 "the cluster is well" is_well
    sleep 11 # the start is no longer recent
    since=$(date +%s)
}
break_runner() { on n2 sh -c 'systemctl mask --runtime holdfast-runner && pkill -KILL -x holdfast-runner'; }
serve() { # PORT: a server on the client's machine
    on client sh -c "setsid timeout 600 socat TCP-LISTEN:$1,fork,reuseaddr EXEC:hostname >/dev/null 2>&1 </dev/null & echo \$! >/run/$1.pid"
}
end_for_good() { # DAEMON: unlike a mask, this leaves the unit's other processes running
    printf '[Service]\nRestart=no\n' | on n2 install -D -m 644 /dev/stdin "/run/systemd/system/$1.service.d/once.conf"
    on n2 sh -c "systemctl daemon-reload && pkill -KILL -x $1"
}
start_again() { on n2 sh -c "rm /run/systemd/system/$1.service.d/once.conf && systemctl daemon-reload && systemctl start $1"; }
break_proxy() { on n1 sh -c 'echo misspelt >>/etc/haproxy/haproxy.cfg; pkill -KILL -x haproxy'; }
repair_proxy() { on n1 sed -i /misspelt/d /etc/haproxy/haproxy.cfg; }
repair_runner() { on n2 sh -c 'systemctl unmask --runtime holdfast-runner && systemctl start holdfast-runner holdfastd'; }

story "a service with a check"
units_cluster
put_unit shop.service <<'UNIT'
[Service]
Type=exec
ExecStart=socat TCP-LISTEN:80,fork,reuseaddr EXEC:hostname
ExecStartPost=sh -c 'socat TCP-LISTEN:81,fork,reuseaddr EXEC:/usr/local/bin/health &'
ExecStop=sh -c 'test ! -e /run/slow || sleep 1'
UNIT
for node in n1 n2; do
    on $node install -D /dev/stdin /usr/local/bin/health <<'SCRIPT'
#!/bin/sh
while read -r line && [ ${#line} -gt 1 ]; do :; done
[ ! -e /run/sick ] || exec printf 'HTTP/1.0 500 Sick\r\n\r\n'
printf 'HTTP/1.0 200 OK\r\n\r\n'
SCRIPT
done
check "it is configured" hf n1 --wait=60 configure service shop with vip check="http / port 81"
within 30 "n1 serves" is_served_by n1
[ "$failed" = 0 ] || finish

story "the backup has no runner, and the service hangs"
start_over
break_runner
within 10 "status says that the service has no other node" status_has 'shop has no node to fail over to.*holdfast-runner'
hang_shop n1
within 7 "n1 serves again" is_served_by n1
equal "the VIP has stayed" 0 "$(locks_taken n2 vip)"
repair_runner

story "a service that fails its check is stopped"
start_over
on n1 touch /run/sick
within 10 "n2 serves" is_served_by n2
on n1 journalctl -q -u holdfastd --since "@$since" >"$scratch/log"
check "the log has the failure" grep 'check of shop fails' "$scratch/log"
check "and does not call it resolved" exits 1 grep 'resolved:.*check of shop' "$scratch/log"
on n1 rm /run/sick

story "the backup loses its runner just as the service fails"
start_over
hang_shop n1
sleep 1.5
break_runner
within 15 "n1 serves again" is_served_by n1
check "the service is not blocked" status_lacks 'shop.*blocked'
repair_runner

story "the backup's holdfastd hangs, and the service hangs too"
start_over
signal n2 STOP holdfastd
hang_shop n1
within 9 "n1 serves again" is_served_by n1
equal "the VIP has stayed" 0 "$(locks_taken n2 vip)"
signal n2 KILL holdfastd

story "the backup's holdfastd hangs as the check fails, and returns after a restart in place"
start_over
end_for_good holdfastd
start_again holdfastd
within 60 "n1 is the coordinator" status_has 'Current DC: n1'
start_over
printf '[Service]\nRestart=no\n' | on n2 install -D -m 644 /dev/stdin /run/systemd/system/holdfastd.service.d/once.conf
on n2 systemctl daemon-reload
on n1 touch /run/sick
signal n2 STOP holdfastd
within 5 "the service is stopped" is_down n1 shop
within 20 "and restarted in place" unit_is n1 shop active
sleep 1
on n2 pkill -KILL -x holdfastd # unless systemd has ended it
start_again holdfastd
within 9 "n2 serves before the start timeout" is_served_by n2
on n1 rm /run/sick

for delay in 0.2 0.5 0.8; do
    story "the backup's holdfastd hangs $delay s after the service falls sick, and may still get the VIP"
    start_over
    on n1 touch /run/sick
    sleep $delay
    signal n2 STOP holdfastd
    within 30 "n2 serves" is_served_by n2
    within 30 "the daemon is back" status_lacks 'holdfastd is not'
    check "status remembers that n1 is sick" status_has 'shop cannot run on n1'
    on n1 rm /run/sick
done

story "the backup's holdfastd hangs, and the service is killed"
start_over
signal n2 STOP holdfastd
on n1 systemctl kill --signal=KILL shop
within 6 "n1 serves again" is_served_by n1
signal n2 KILL holdfastd

story "a cleanup cancels the move of a sick service"
start_over
on n1 sh -c 'touch /run/slow /run/sick
    timeout 10 sh -c "until systemctl is-active shop | grep -q deactivating; do sleep 0.05; done"
    holdfast resource cleanup shop'
within 10 "n2 serves" is_served_by n2
on n1 rm /run/slow /run/sick

story "a tracked item fails while the service is not managed"
check "the VIP tracks a command" hf n1 --wait=60 resource param vip set track_script "interval=1 test ! -e /run/down"
while IFS='|' read -r -u 3 begin end; do
    start_over
    # shellcheck disable=SC2086 # the commands are split into words
    check "$begin" hf n1 --wait=60 $begin
    on n1 touch /run/down
    within 15 "status reports the item" status_has 'test ! -e /run/down'
    sleep 5
    check "n1 still serves" is_served_by n1
    equal "the VIP has stayed" 0 "$(locks_taken n2 vip)"
    # shellcheck disable=SC2086
    check "$end" hf n1 $end
    within 15 "n2 serves" is_served_by n2
    on n1 rm /run/down
    within 15 "the item is up again" status_lacks 'test ! -e /run/down'
done 3<<'COMMANDS'
resource unmanage shop|resource manage shop
node maintenance n1|node ready n1
maintenance on|maintenance off
maintenance on shop|maintenance off shop
COMMANDS

story "the owner's tracked item is repaired just before a cleanup"
start_over
on n2 touch /run/sick
on n1 touch /run/down
within 30 "the service has been tried on n2" status_has 'shop cannot run on n2'
within 20 "n1 serves again" is_served_by n1
sleep 3
since=$(date +%s)
check "the repair and the cleanup" on n1 sh -c 'rm /run/down && holdfast resource cleanup'
sleep 3
equal "the VIP has stayed" 0 "$(locks_taken n2 vip)"
on n2 rm /run/sick

story "a new release fails its check on the owner"
start_over
on n1 touch /run/sick
check "the restart fails" says 'shop has failed on n1' hf n1 resource restart shop
within 10 "n2 serves" is_served_by n2
on n1 rm /run/sick

story "HAProxy with two backends"
serve 8080
serve 8081
for node in n1 n2; do
    put $node /etc/haproxy/haproxy.cfg <<'CONFIG'
global
    stats socket /run/haproxy.sock level admin
defaults
    timeout connect 1s
    timeout client 5s
    timeout server 5s
listen main
    bind :90
    server a 10.77.0.250:8080 check inter 500
listen minor
    bind :91
    server a 10.77.0.250:8081 check inter 500
CONFIG
done
check "it is configured" hf n1 --wait=60 configure haproxy 10.77.0.101/24

story "another proxy is given the lock server's port"
check "it does not start, and the advice spares the lock server" says 'needs holdfast-arbiterd, so choose another port' \
    hf n1 --wait=60 configure haproxy 10.77.0.102/24 to 10.77.0.250:8080 port=7433 id=clash
check "it is deleted" hf n1 --wait=60 --force configure delete clash haproxy2

story "the backup's holdfastd hangs, and all nodes lose a backend"
start_over vip2
signal n2 STOP holdfastd
on client pkill -F /run/8081.pid
within 10 "status reports the backend" status_has 'haproxy/minor'
within 30 "the daemon is restarted" status_has 'haproxy/minor are down \(a\)$'
equal "the VIP has stayed" 0 "$(locks_taken n2 vip2)"
serve 8081

story "the backup has no runner, and the owner's proxy dies"
start_over vip2
end_for_good holdfast-runner
sleep 5
break_proxy
within 4 "the backup serves" answer_of 10.77.0.101:90
sleep 8
check "and still does" answer_of 10.77.0.101:90
equal "the VIP has not returned" 0 "$(locks_taken n1 vip2)"
repair_proxy
start_again holdfast-runner

for delay in 1 13; do
    story "the backup's holdfastd stays away, and the owner's proxy dies $delay s later"
    start_over vip2
    end_for_good holdfastd
    sleep $delay
    break_proxy
    within 15 "the backup serves" answer_of 10.77.0.101:90
    sleep 20
    check "and still does" answer_of 10.77.0.101:90
    equal "the VIP has not returned" 0 "$(locks_taken n1 vip2)"
    check "explain names the owner" eval "hf n1 explain vip2 | grep 'now: promoted on n2'"
    check "status does not blame n2 for the proxy of n1" status_lacks 'haproxy-clone.*(not on n1|fail over to).*holdfastd'
    repair_proxy
    start_again holdfastd
done

story "the proxy's check fails on all nodes, and the owner's proxy dies"
serve 8082
start_over vip2
check "the proxy gets a check" hf n1 --wait=60 resource meta haproxy set check 'tcp port 8082 at 10.77.0.250'
start_over vip2
on client pkill -F /run/8082.pid
within 10 "status reports the check" status_has 'n2: the check of haproxy fails'
sleep 3
equal "the VIP has stayed" 0 "$(locks_taken n2 vip2)"
break_proxy
within 4 "the backup serves" answer_of 10.77.0.101:90
sleep 15
check "and still does" answer_of 10.77.0.101:90
repair_proxy
within 70 "the proxy runs on n1 again" on n1 pgrep -x haproxy
sleep 5
equal "the VIP has not returned" 0 "$(locks_taken n1 vip2)"
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check

story "the backup's guard hangs just before the owner's proxy crashes"
start_over vip2
signal n2 STOP holdfast-guard
on n1 pkill -KILL -x haproxy
within 5 "the VIP is served again" answer_of 10.77.0.101:90
check "status names the guard" status_has 'holdfast-guard.*n2'
signal n2 CONT holdfast-guard
within 10 "the cluster is well" status_lacks 'holdfast-guard'
check "the VIP has no failure" status_lacks 'vip2.*fail'
equal "the VIP has stayed" 0 "$(locks_taken n2 vip2)"

story "the backup's holdfastd hangs, and the owner's proxy dies"
start_over vip2
signal n2 STOP holdfastd
break_proxy
within 4 "the backup serves" answer_of 10.77.0.101:90
equal "the VIP is located there" n2 "$(hf n1 resource locate vip2)"
finish
