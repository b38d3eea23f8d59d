#!/bin/bash
# check.sh - `holdfast check' reports each misconfiguration with a command, and running that command fixes it.
. "$(dirname "$0")/../stories.sh"

check "the lab is up" lab up --nodes 2 --arbiter --fence --lease 1000 --token 1000
[ "$failed" = 0 ] || finish

found() { # CHECK NODES [ON]: succeeds if the finding is reported for these nodes
    hf "${3:-n1}" check --json >"$scratch/check" 2>&1
    python3 - "$1" "$2" "$scratch/check" <<'PY' || { cat "$scratch/check"; return 1; }
import json, sys
findings = json.load(open(sys.argv[3]))["findings"]
sys.exit(not any(f["check"] == sys.argv[1] and f["nodes"] == sys.argv[2] and f["serious"] for f in findings))
PY
}
gone() { # CHECK [ON]
    hf "${2:-n1}" check --json >"$scratch/check" 2>&1
    python3 - "$1" "$scratch/check" <<'PY' || { cat "$scratch/check"; return 1; }
import json, sys
sys.exit(any(f["check"] == sys.argv[1] and f["serious"] for f in json.load(open(sys.argv[2]))["findings"]))
PY
}
# Runs the suggested command on the nodes that the finding names.  scp works between the lab's machines, which have no
# systemd.
apply_remedy() { # CHECK, which was found
    python3 -c '
import json, sys
for f in json.load(sys.stdin)["findings"]:
    if f["check"] == sys.argv[1] and f["serious"] and f["remedy"]:
        for node in (f["nodes"] or "n1").split(", "): print(node, f["remedy"])' "$1" <"$scratch/check" >"$scratch/remedies"
    [ -s "$scratch/remedies" ] || { echo "there is no remedy"; return 1; }
    while read -r node remedy; do
        echo "$node: $remedy"
        on "$node" env PATH="/root/typed:/usr/sbin:/usr/bin:/sbin:/bin" bash -c "$remedy" || return 1
    done <"$scratch/remedies"
}
for n in n1 n2; do
    put $n /root/typed/systemctl <<'SH'
#!/bin/sh
[ "$1" = disable ] || exit 1
exec /usr/bin/systemctl disable "$3" 2>/dev/null
SH
    put $n /root/typed/scp <<'SH'
#!/bin/sh
# scp -p root@HOST:FILE FILE, from the machine that serves its files
host=${2%%:*}
exec curl -fsS -o "$3" "http://${host#root@}:8099${2#*:}"
SH
    on $n chmod +x /root/typed/systemctl /root/typed/scp
    on $n sh -c 'python3 -m http.server 8099 --directory / >/dev/null 2>&1 &'
    on $n sh -c 'rm -f /etc/systemd/system/*.wants/*.service' # ignore the host's enabled services
    for f in web1.conf web2.conf; do put $n /etc/nginx/$f <"$top/tests/lab/service/$f"; done
    # No web servers run here, so health checks would make the verdict "down".
    sed /default-server/d "$top/tests/lab/service/haproxy.cfg" | put $n /etc/haproxy/haproxy.cfg
done

story "before anything is configured"
within 60 "a new cluster is ready" exits 0 hf n1 check
on arb pkill -x holdfast-arbite
within 30 "a lock server that does not answer" found lock-server "n1, n2"
lab start arb >/dev/null
within 60 "it does again" gone lock-server
story "fencing"
hf n1 --wait=60 configure load update - >/dev/null 2>&1 <<'CRM'
primitive proxy ocf:holdfast:haproxy op monitor interval=2s
clone proxies proxy
primitive db ocf:heartbeat:Dummy
CRM
within 30 "no device: nothing starts" found fencing ""
check "exit status for scripts" exits 1 hf n1 check
check "the remedy fixes it" apply_remedy fencing
within 60 "HAProxy runs" runs n1 haproxy.cfg
check "neither device nor watchdog, and a resource that must run once" found fencing "n1, n2"
check "a fence device" hf n1 --wait=60 configure load update - <<'CRM'
property stonith-enabled=true
primitive power stonith:fence_lab params pcmk_host_list="n1 n2"
CRM
within 30 "is enough" gone fencing
within 30 "the cluster is ready" exits 0 hf n1 check

story "what systemd starts, too"
on n2 systemctl enable haproxy >/dev/null 2>&1
check "it is named" found service n2
check "the remedy fixes it" apply_remedy service
check "it is gone" gone service

story "HAProxy's configuration"
on n1 cp -p /etc/haproxy/haproxy.cfg /root/good.cfg
on n1 sh -c 'sed -i "/^frontend/,\$d; /^listen/,\$d" /etc/haproxy/haproxy.cfg; touch -d "1 hour ago" /etc/haproxy/haproxy.cfg'
check "no frontend" found haproxy n1
check "not the same on both nodes" found file n1
check "the remedy fixes it" apply_remedy file
check "neither is left: the difference" gone file
check "and the frontend" gone haproxy
check "the files are the same" test "$(on n1 sha256sum /etc/haproxy/haproxy.cfg)" = "$(on n2 sha256sum /etc/haproxy/haproxy.cfg)"

story "the network"
on n2 ip link set dev eth0 mtu 1400
check "another MTU" found mtu n1
check "the remedy fixes it" apply_remedy mtu
check "it is gone" gone mtu
on n1 ip link set dev eth0 multicast off
check "no multicast" found multicast n1
check "the remedy fixes it" apply_remedy multicast
check "it is gone" gone multicast
on n2 nft -f - <<'NFT'
table inet filter {
    chain input {
        type filter hook input priority 0; policy drop;
        iif lo accept
        ct state established,related accept
        udp dport 5404-5406 accept
        tcp dport { 22, 8099 } accept
        meta l4proto icmp accept
    }
}
NFT
check "VRRP and the lock server are shut out" found firewall n2
equal "both are named" 2 "$(hf n1 check | grep -c 'the firewall drops')"
check "the remedy fixes it" apply_remedy firewall
check "it is gone" gone firewall

story "a guard without its configuration"
on n2 mv /etc/holdfast/guard.conf /root/guard.conf
check "it is reported while the guard still runs" found guard n2
for daemon in holdfast-guard holdfastd; do on n2 pkill -x "$(printf %.15s $daemon)"; done
within 30 "they have ended" eval '! on n2 pgrep -x holdfastd'
lab start n2 holdfastd >/dev/null
has_alarm() { hf "$1" status | grep -E 'n2: there is no /etc/holdfast/guard.conf'; }
within 60 "status has an alarm on that node" has_alarm n2
within 60 "and on the other" has_alarm n1
check "so does check" found trouble n2
on n2 mv /root/guard.conf /etc/holdfast/guard.conf
on n2 pkill -x holdfastd
within 30 "it has ended" eval '! on n2 pgrep -x holdfastd'
check "a machine without a cluster looks at itself" eval 'hf n2 check | grep "holdfastd does not answer here"'
on n2 sh -c 'cp -p /etc/holdfast/guard.conf /root && echo "server = no-such-host.invalid" >>/etc/holdfast/guard.conf'
check "a lock server whose name is not found" found guard n2 n2
on n2 sh -c 'sed "s/^cluster *=.*/cluster = other/" /root/guard.conf >/etc/holdfast/guard.conf'
check "a key of another cluster" eval 'hf n2 check | grep "is for cluster .*, not for other"'
on n2 mv /root/guard.conf /etc/holdfast/guard.conf
lab start n2 >/dev/null
within 60 "the alarm ends with the cause" eval '! has_alarm n1 && online n1 n1 n2'

story "a firewall between the nodes"
check "nobody is fenced for it" hf n1 --wait=60 configure property stonith-enabled=false
on n2 nft -f - <<'NFT'
table inet filter {
    chain input { type filter hook input priority 0; policy accept; }
}
insert rule inet filter input iif != lo udp dport 5405 drop
NFT
within 60 "the other node is missed" found node n2
within 60 "the firewall is named where it is" found firewall n2 n2
check "the remedy fixes it" apply_remedy firewall
within 60 "the nodes hear each other" online n1 n1 n2
within 60 "it is gone" gone firewall n2

finish
