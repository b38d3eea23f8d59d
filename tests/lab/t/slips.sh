#!/bin/bash
# slips.sh - everyday mistakes are refused or announced, and the reports about a fault are short and true.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need haproxy openssl script socat strace

prints() { "${@:2}" 2>&1 | tee /dev/stderr | grep -E -- "$1"; } # PATTERN CMD...
on_terminal() { on "$1" script -qec "$2" /dev/null | tr -d '\r'; } # NODE COMMAND
answering() { echo "$1" | on_terminal n1 "$2"; } # ANSWER COMMAND
applies() { hf n1 --wait=60 apply - <<<"$1"; } # DESCRIPTION
is_well() { hf n1 status --nagios; }
is_active() { on "$1" systemctl is-active "$2"; } # NODE UNIT
has_address() { on "$1" ip -br address show dev "$2" | grep -F " $3/"; } # NODE INTERFACE ADDRESS
contents() { on "$1" cat "$2"; } # NODE FILE

story "the arbiter's token on the wrong machine"
check "the lab is up" lab up --nodes 2 --arbiter --systemd --token 3000
check "setup" hf n1 setup web --arbiter arb --lease 3s
token=$(join_token arbiter)
check "it is refused" says 'for the arbiter arb' hf n2 join "$token"
node_token=$(join_token node)
check "so is the node's token on the arbiter" says 'this machine is the arbiter' hf arb join "$node_token"
check "the arbiter joins" hf arb join "$token"
check "the node joins" hf n2 join "$node_token"
within 60 "both nodes are members" online n1 n1 n2

story "a VIP with a service"
check "fencing is off" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
for node in n1 n2; do on $node systemctl start systemd-journald; done
for unit in shop cron2; do
    printf '[Service]\nExecStart=sh -c "test ! -e /run/broken || { echo the till is empty; exit 3; }; exec sleep 1000"\n' | put_unit $unit.service
done
printf '[Service]\nExecStart=sleep 1000\n' | put_unit sshd.service
check "it is configured" hf n1 --wait=60 configure service shop with vip gated=false
check "on n1" hf n1 --wait=60 resource move vip n1
[ "$failed" = 0 ] || finish

story "the file of another cluster"
check "it is refused" says 'keeps none of the running resources' applies 'vip 10.77.0.120/24 id=test'
check "so is loading it" says 'This would stop .*shop.* on n1' hf n1 configure load replace - <<<'primitive test Dummy'
check "a terminal is asked" prints 'Continue\?' answering n "echo 'vip 10.77.0.120/24 id=test' >/root/other.crm; holdfast apply /root/other.crm"
check "the VIP is still there" has_vip n1

story "a change takes down more than it names"
check "a terminal is asked" prints 'This would stop .*shop.* on n1' answering n "holdfast resource stop vip"
check "the answer no changes nothing" is_active n1 shop
check "a script is told" prints 'This stops .*shop.* on n1' hf n1 --wait=60 resource stop vip
check "it is started again" hf n1 --wait=60 resource start vip

story "a resource is renamed"
check "that is announced as a restart" prints 'This restarts shop on n1' hf n1 --wait=60 configure rename shop store
check "it runs again" is_active n1 shop
check "it gets its name back" hf n1 --wait=60 configure rename store shop
check "a renamed VIP may move" prints 'can be promoted on another node' hf n1 --dry-run configure rename vip front

story "a change restarts the VIP"
check "its node is left open" prints 'may come up on another node' hf n1 --dry-run resource param vip set sync_group g

story "a unit runs on the other node"
on n2 systemctl start sshd cron2
check "sshd is refused" says 'every node needs sshd' hf n1 configure service sshd with vip gated=false
check "also in a dry run" says 'every node needs sshd' hf n1 --dry-run configure service sshd with vip gated=false
check "it still runs" is_active n2 sshd
check "another unit is announced" prints 'This stops cron2 on n2' hf n1 --wait=60 configure service cron2 with vip gated=false
check "the service is deleted" hf n1 --wait=60 configure delete cron2
refute "with its constraints" prints cron2 hf n1 configure show

story "values that cannot work"
check "a node's address" says 'address of node n2' hf n1 resource param vip set ip 10.77.0.2
check "the arbiter's" says 'address of the arbiter' hf n1 configure vip 10.77.0.200/24
check "a broadcast address" says broadcast hf n1 configure vip 10.77.0.255/24
check "a prefix without its last digit" says 'prefix /2' hf n1 configure vip 10.77.0.14/2
check "a timeout of 10 ms draws a warning" prints 'likely to fail' hf n1 configure primitive hasty Dummy op promote timeout=10ms
check "that resource is deleted" hf n1 --wait=60 configure delete hasty
many=$(for i in $(seq 0 1024); do printf '10.78.%d.%d/32 ' $((i / 250)) $((1 + i % 250)); done)
check "too many addresses" says 1024 hf n1 resource param vip set ip "$many"
check "a timeout of HAProxy" says 'expected a duration' hf n1 configure primitive proxy ocf:holdfast:haproxy params timeout=soon
check "a rule for a clone's meta attributes" says 'has no effect' hf n1 configure role helper write cib deny meta:vip-clone
check "--force overrides" hf n1 --force resource param vip set ip "$many"
within 40 "the VIP is then not healthy" exits 1 hf n1 cluster health
check "it keeps its address" has_vip n1
check "the value is corrected" hf n1 --wait=60 resource param vip set ip "$vip"
within 40 "the finding clears by itself" is_well

story "a parameter of a resource that has no constraints"
for id in one two; do check "$id is configured" hf n1 --wait=60 configure primitive $id ocf:heartbeat:Dummy; done
check "the restart is predicted" prints 'restarts one on n' hf n1 --wait=60 resource param one set state /run/one.state
equal "the value is set" /run/one.state "$(hf n1 resource param one show state)"
equal "the command does not read the other resource" 0 "$(on n1 sh -c \
    'strace -f -s 1000000 -e trace=read,recvfrom,recvmsg holdfast resource param one set state /run/1.state 2>&1' | grep -c 'id=."two')"
within 30 "both are running" eval 'hf n1 resource locate one | grep ^n && hf n1 resource locate two | grep ^n'
check "they are deleted" hf n1 --wait=60 configure delete one two

story "a VIP gets the address of another machine"
check "that is reported" says 'in use by another machine' hf n1 --wait=60 configure vip 10.77.0.250/24 id=typo
check "the correction succeeds" hf n1 --wait=60 resource param typo set ip 10.77.0.112
check "the VIP is deleted" hf n1 --wait=60 configure delete typo

story "a proxy and its VIP get different addresses"
on client sh -c 'setsid socat TCP-LISTEN:8001,fork,reuseaddr EXEC:hostname >/dev/null 2>&1 &'
check "they are configured" hf n1 --wait=60 configure haproxy 10.77.0.110/24 to 10.77.0.250:8001 mode=tcp id=front
check "a wrong bind draws a warning" prints 'clients of front are refused' hf n1 resource param haproxy set bind 10.77.0.19:80
check "the verdict is down" exits 2 hf n1 status --nagios
check "it is corrected" hf n1 --wait=60 resource param haproxy set bind 10.77.0.110:80
check "the VIP gets another address" hf n1 --wait=60 resource param front set ip 10.77.0.111
within 20 "the proxy follows" eval "on client socat -T1 -u TCP:10.77.0.111:80,connect-timeout=1 - | grep client"
check "a server that refuses draws a warning" prints 'will have no working server.*8009' hf n1 --dry-run resource param haproxy set servers 10.77.0.250:8009
check "so does a check that fails" prints 'will have no working server' hf n1 --dry-run resource param haproxy set check /nope
equal "one working server is enough" 0 "$(hf n1 --dry-run resource param haproxy set servers '10.77.0.250:8009 10.77.0.250:8001' 2>&1 | grep -c warning)"
check "an address in another network draws a warning" prints 'no interface in the network' hf n1 --dry-run resource param front set ip 10.77.1.111/24
check "another machine's address is refused" says 'another machine .* has the address' hf n1 resource param front set ip 10.77.0.250
check "deleting only the clone draws a warning" prints 'front will remain' hf n1 --dry-run --force configure delete front-clone
check "a move of the proxy draws a warning" prints 'none of its instances moves' hf n1 --dry-run resource move haproxy n2
check "a wildcard is accepted" hf n1 --dry-run resource param haproxy set bind '*:80'
check "TLS on port 80 draws a warning" prints 'expects TLS on port 80' hf n1 --dry-run resource param haproxy set certificate /etc/www.pem
hf n1 --wait=60 resource param haproxy set certificate /etc/none.pem >/dev/null 2>&1
within 20 "a certificate that is missing only degrades the cluster" prints 'WARNING.*none.pem' hf n1 status --nagios
check "it is withdrawn" hf n1 --wait=60 resource param haproxy delete certificate
on n1 sh -c 'cd /root && openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=www -days 90 \
    -keyout /etc/www.pem -out www.crt && cat www.crt >>/etc/www.pem' 2>/dev/null
check "the certificate is managed" hf n1 file add /etc/www.pem
check "it is set all the same" hf n1 --wait=60 resource param haproxy set certificate /etc/www.pem
within 20 "the verdict is down" prints 'DOWN .*expects TLS on port 80' hf n1 cluster health
check "it is removed" hf n1 --wait=60 resource param haproxy delete certificate
within 10 "draining the last server draws a warning" prints 'is the last working server' hf n1 --dry-run haproxy drain 10.77.0.250:8001
check "leaving only drained servers draws a warning" prints 'remaining servers are drained' hf n1 --dry-run configure load update - \
    <<<'primitive haproxy ocf:holdfast:haproxy params bind=10.77.0.111:80 servers=10.77.0.250:8002 drained=servers/10.77.0.250:8002'
check "half of the weight 1 is refused" says 'would get no clients' hf n1 haproxy weight 10.77.0.250:8001 50%
check "it gets a file" prints 'holdfast file add' hf n1 --wait=60 haproxy eject haproxy --to /etc/haproxy/shop.cfg
check "which is managed" hf n1 file add /etc/haproxy/shop.cfg
on n1 sh -c 'printf w >/run/holdfast/files/changing && echo "  misspelt keyword" >>/etc/haproxy/shop.cfg'
equal "a file that a push is trying is not reported" 0 "$(hf n1 check | grep -c 'refuses its configuration')"
on n1 rm -f /run/holdfast/files/changing
within 20 "one that stays is" prints 'refuses its configuration' hf n1 cluster health
check "it is restored" hf n1 file restore /etc/haproxy/shop.cfg
for node in n1 n2; do on $node touch /etc/banned.lst; done
on n1 sh -c 'cd /root && cp /etc/haproxy/shop.cfg plain.cfg && sed "/ bind /a acl banned src -f /etc/banned.lst" plain.cfg >list.cfg'
check "it gets a list" hf n1 file push /etc/haproxy/shop.cfg --from /root/list.cfg
check "a backup is made" hf n1 backup /root/with-list --passphrase - <<<words
check "it loses the list" hf n1 file push /etc/haproxy/shop.cfg --from /root/plain.cfg
for node in n1 n2; do on $node rm /etc/banned.lst; done
check "a restore without that list fails, but is no refusal" exits 1 hf n1 restore /root/with-list --passphrase - <<<words
on n1 sh -c 'sed s/:8001/:8009/g /etc/haproxy/shop.cfg >/root/typo.cfg'
check "a file with mistyped servers draws a warning" prints 'backend servers will have no working server' \
    hf n1 --dry-run file push /etc/haproxy/shop.cfg --from /root/typo.cfg
on n1 sh -c 'sed "s/^ *server .*/  server-template w 2 10.77.0.250:8001 check\n  server sorry 127.0.0.1:9 backup/" /etc/haproxy/shop.cfg >/root/template.cfg'
equal "one with a working template does not" 0 "$(hf n1 --dry-run file push /etc/haproxy/shop.cfg --from /root/template.cfg 2>&1 | grep -c 'no working server')"
check "a new address would miss its bind line" prints 'listens on 10.77.0.111, which no VIP will have' hf n1 --dry-run resource param front set ip 10.77.0.112
check "it gets that address" hf n1 --wait=60 resource param front set ip 10.77.0.112
within 15 "the verdict is down without a check" exits 2 hf n1 status --nagios
check "and its old one again" hf n1 --wait=60 resource param front set ip 10.77.0.111
on n1 sed -i '/bind 10.77.0.111:80/a bind 10.77.0.12:8443' /etc/haproxy/shop.cfg
check "a second port gets a mistyped address" hf n1 file push
within 20 "it is reported" prints 'it binds 10.77.0.12:8443' hf n1 cluster health
on n1 sed -i s/10.77.0.12:8443/:8443/ /etc/haproxy/shop.cfg
check "a wildcard replaces it" eval "hf n1 file push >$scratch/push 2>&1"
refute "without a warning" grep 'no longer has' "$scratch/push"
on n1 sed -i 's/bind 10.77.0.111:80/&,127.0.0.1:8444/' /etc/haproxy/shop.cfg
check "an address is added to a bind line" eval "hf n1 file push >$scratch/push 2>&1"
refute "also without a warning" grep 'no longer has' "$scratch/push"
on n1 sed -i 's/127.0.0.1:8444/&-8445/' /etc/haproxy/shop.cfg
check "a port becomes a range" eval "hf n1 file push >$scratch/push 2>&1"
refute "that draws no warning either" grep 'no longer has' "$scratch/push"
on n1 sed -i "s/10.77.0.111:80[^ ]*/'&'/" /etc/haproxy/shop.cfg
check "the addresses are quoted" eval "hf n1 file push >$scratch/push 2>&1"
refute "nor does that" grep 'no longer has' "$scratch/push"
on n1 sed -i -e s/:8443/10.77.0.12:8443/ -e s/10.77.0.111/10.77.0.11/ /etc/haproxy/shop.cfg
check "a mistyped bind line draws a warning" prints "no longer has 'bind 10.77.0.111:80'" hf n1 file push
within 20 "the verdict is down" prints 'DOWN .*no frontend with a backend has the address' hf n1 cluster health
on n1 sh -c 'cd /root && openssl req -config /dev/null -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=www -keyout key -out csr &&
    openssl x509 -req -in csr -key key -days -1 -out /etc/old.pem' 2>/dev/null
check "so does an expired certificate" prints 'has expired' hf n1 file add /etc/old.pem
check "they are deleted" hf n1 --wait=60 configure delete haproxy front

story "a restart after a mistake in the unit"
printf '[Service]\nExecStart=/bin/sleep 1000\n' | put_unit typo.service
check "it is configured" hf n1 --wait=60 configure primitive typo systemd:typo
printf '[Service]\nExecStart=/bin/slep 1000\n' | put_unit typo.service
for node in n1 n2; do on $node systemctl daemon-reload; done
check "the restart is refused" says 'might not start again.*slep' hf n1 resource restart typo
check "it still runs" hf n1 resource locate typo
check "it is deleted" hf n1 --wait=60 configure delete typo

story "the wrong file, or the wrong machine"
on n1 sh -c 'echo secret >/root/phrase'
check "a backup does not replace another file" says 'is not a backup' hf n1 backup /root/phrase --passphrase /root/phrase
check "nor does a report" says 'is not a compressed archive' hf n1 report /root/phrase
equal "the file is intact" secret "$(on n1 cat /root/phrase)"
for round in first second; do check "the $round backup is written" hf n1 backup /root/backup --passphrase /root/phrase; done
check "the arbiter refers to the nodes" says 'run the command on one of the nodes' hf arb node standby n1

story "files that were edited on the other node"
on n1 sh -c 'echo old >/etc/key.pem; echo old >/etc/app.conf'
on n2 sh -c 'echo old >/etc/key.pem; echo other >/etc/app.conf'
equal "adding them names the one that differs" "/etc/app.conf on n2" \
    "$(hf n1 file add /etc/key.pem /etc/app.conf 2>&1 | sed -n 's/.*replaces a different \([^,]*\),.*/\1/p')"
on n1 sh -c 'echo renewed >/etc/key.pem' && on n2 sh -c 'echo edited >/etc/app.conf'
check "a push names what it leaves alone" prints 'key.pem was edited only on n1' hf n2 file push
equal "each edit is kept" "renewed edited" "$(contents n1 /etc/key.pem) $(contents n1 /etc/app.conf)"
on n2 sh -c 'echo rival >/etc/key.pem'
check "two edits of one file are refused" says 'also edited on n1' hf n2 file push
check "unless the file is named" prints '/var/lib/holdfast/files/replaced' hf n2 file push /etc/key.pem

story "the same link-local address on two networks"
for node in n1 n2; do
    on $node ip netns add far
    for i in 1 2; do
        on $node sh -c "ip link add lan$i up type veth peer name far$i netns far && ip -n far link set far$i up &&
            ip address add fd7$i::${node#n}/64 dev lan$i nodad"
    done
done
check "the first" hf n1 --wait=60 configure vip fe80::1/64 nic=lan1 id=first
check "the second" hf n1 --wait=60 configure vip fe80::1/64 nic=lan2 id=second
check "a third is refused" says 'already belongs to resource second' hf n1 configure vip fe80::1/64 nic=lan2 id=third
check "they go to different nodes" eval 'hf n1 --wait=60 resource move first n1 && hf n1 --wait=60 resource move second n2'
within 10 "n1 answers on the first network" on n1 ip netns exec far ping -c 1 -W 1 fe80::1%far1
check "n2 has the address on the second" has_address n2 lan2 fe80::1
on n1 ip address add fe80::1/64 dev lan2 nodad
refute "the gate of n1 is closed there" on n1 ip netns exec far ping -c 2 -W 1 fe80::1%far2
check "they are deleted" hf n1 --wait=60 configure delete first second

story "a move to a node that lacks the program"
put_unit till.service <<<$'[Service]\nExecStart=/usr/local/bin/till infinity'
on n1 cp /bin/sleep /usr/local/bin/till
check "the service is configured" hf n1 configure primitive till systemd:till meta target-role=Stopped
within 30 "the move draws a warning" prints 'warning: till cannot start on n2' hf n1 --dry-run resource move till n2
check "it is deleted" hf n1 --wait=60 --force configure delete till

story "a file turns access control off by omission"
check "it is on" hf n1 configure property enable-acl=true
check "that draws a warning" prints 'no longer restrict' eval "hf n1 configure show | sed s/enable-acl=true// | hf n1 configure load replace -"

story "a unit fails"
# The failover waits only a moment for the journal, so a busy machine may need another attempt.
for _ in 1 2 3 4 5; do
    on n1 sh -c 'touch /run/broken; systemctl kill shop'
    within 30 "status has its exit status" prints 'exited with status 3' hf n1 status
    report=$(hf n1 status)
    on n1 rm /run/broken
    check "the failure is cleared" hf n1 --wait=60 resource cleanup
    [[ $report != *"its last messages"* ]] || break
    check "the VIP is moved back" hf n1 --wait=60 resource move vip n1
    within 60 "the unit runs on n1 again" is_active n1 shop
done
check "status had its last line" grep 'exited with status 3.*the till is empty' <<<"$report"

story "a tracked command fails"
check "it is tracked" hf n1 --wait=60 resource param vip set track_script '/usr/bin/test ! -e /run/ill'
on n1 touch /run/ill
within 30 "status shows the command" prints "the command '/usr/bin/test ! -e /run/ill'" hf n1 cluster health
on n1 rm /run/ill
within 60 "the cluster is well again" is_well

story "an import while keepalived runs, and a script with a weight"
put n1 /etc/keepalived/keepalived.conf <<'END'
vrrp_script web {
    script "/usr/bin/test ! -e /run/sick"
    weight -60
}
vrrp_instance old {
    interface eth0
    virtual_router_id 77
    @n1 priority 150
    @n2 priority 100
    virtual_ipaddress {
        10.77.0.117/24
    }
    track_script {
        web
    }
}
END
has_old() { has_address "$1" eth0 10.77.0.117; }
put n1 /etc/systemd/system/keepalived.service <<<$'[Service]\nExecStart=/bin/sleep infinity'
on n1 sh -c 'systemctl daemon-reload && systemctl start keepalived'
check "the import warns" prints 'keepalived is still running' \
    hf n1 import /etc/keepalived/keepalived.conf --id n1 --peer /etc/keepalived/keepalived.conf --peer-id n2 --apply
within 30 "so does status" prints 'keepalived is running on n1' hf n1 cluster health
on n1 systemctl stop keepalived
within 30 "the cluster is well without it" is_well
check "the VIP is moved" hf n1 resource move old n2
on n2 touch /run/sick
within 10 "it leaves that node when the script fails" has_old n1
on n2 rm /run/sick
on n1 touch /run/sick
within 10 "it also leaves the preferred node" has_old n2
within 10 "status names the script" prints "node n1 has a lower score: the command '/usr/bin/test" hf n1 cluster health
refute "and does not advise a move there" prints 'resource move old' hf n1 cluster health
check "such a move draws a warning" prints "warning: on n1, the command .* is down" hf n1 resource move old n1
within 10 "and the cluster is degraded" says 'its owner n1 has a lower score' is_well
on n1 rm /run/sick
check "the VIP is deleted" hf n1 --wait=60 --force configure delete old

story "a webhook names its certificate authority"
on n1 sh -c 'cd /etc/ssl && for name in public private; do
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout $name.key -out $name.pem 2>/dev/null
    done && cp public.pem "certs/$(openssl x509 -hash -noout -in public.pem).0"'
on n1 sh -c 'setsid timeout 60 socat OPENSSL-LISTEN:8443,fork,reuseaddr,verify=0,cert=/etc/ssl/public.pem,key=/etc/ssl/public.key \
    "SYSTEM:sleep 0.2; echo HTTP/1.0 200 OK; echo" >/dev/null 2>&1 &'
check "an alert that trusts the system's authorities" hf n1 configure alert hook webhook to https://localhost:8443/
within 10 "it is delivered" hf n1 alert test
check "one that trusts another authority" hf n1 configure load update - <<<'alert hook webhook attributes ca_file=/etc/ssl/private.pem to https://localhost:8443/'
check "it is not delivered" says certificate hf n1 alert test
check "the alert is deleted" hf n1 configure delete hook

story "a drill"
check "it runs" hf n1 drill vip
within 10 "the timeline calls it a drill" prints 'moved from .*\(a drill' hf n1 history story

story "status on a terminal"
check "it begins with the verdict" eval "on_terminal n1 'holdfast status' | head -1 | grep 'is healthy'"
check "it fits on a screen" test "$(on_terminal n1 'holdfast status' | wc -l)" -le 23
check "the details come on request" prints '^Locks' on_terminal n1 'holdfast status all'
check "a pipe gets them too" prints '^Locks' hf n1 status

story "a node is off"
check "the service may run only there" hf n1 configure location never shop -inf: n1
lab off n2
within 30 "the lock server's loss is noticed" prints lock-server-unreachable hf n1 cluster health
refute "no hint is to be followed on that node" prints "hint: .*run '.* on (n2|it)" hf n1 cluster health
refute "none deletes the constraint" prints 'configure delete' hf n1 status
refute "the lock server has no hint of its own" eval "hf n1 cluster health | grep -A 1 lock-server-unreachable | grep hint:"
finish
