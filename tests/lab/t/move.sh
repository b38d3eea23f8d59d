#!/bin/bash
# move.sh - moving a VIP leaves no constraint, and a VIP does not move to a node without its proxy.  If the target node
# dies and returns, there is no failback.
. "$(dirname "$0")/../stories.sh"

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish

says_left() { "$@" | grep '^hint: .*resource clear d'; }
named_in_status() { hf n1 status | grep 'd must be on n2 until cleared (cli-prefer-d); to undo: holdfast resource clear d'; }
web_answers() { on "$1" curl -fsS -m 10 -o /dev/null "http://127.0.0.1:$2/"; }
story "a VIP is moved without a constraint, and not away from its proxy"
put n1 /etc/nginx/proxy.conf <<<'pid /run/nginx-proxy.pid; events {} http { access_log off; server { listen 8084; location / { return 204; } } }'
put n2 /etc/nginx/proxy.conf <<<'events {} nonsense on;'
hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
hf n1 configure primitive proxy ocf:heartbeat:nginx params configfile=/etc/nginx/proxy.conf
hf n1 --wait=60 configure clone proxies proxy meta interleave=true >"$scratch/out" 2>&1 # refused on n2
hf n1 configure colocation with-proxy 1000: vip-clone:Promoted proxies
within 60 "it is where the proxy is" has_vip n1
within 30 "which serves there alone" eval 'web_answers n1 8084 && ! web_answers n2 8084'
check "all starts have ended" settled n1
check "a move to where the proxy is not is refused, and says why" says "proxies.*would not be on n2" hf n1 --wait=60 resource move vip n2
check "and the address stays" has_vip n1
equal "locate names the node that has the address" n1 "$(hf n2 resource locate vip)"
put n2 /etc/nginx/proxy.conf <<<'pid /run/nginx-proxy.pid; events {} http { access_log off; server { listen 8084; location / { return 204; } } }'
check "with the proxy there" hf n1 --wait=60 resource cleanup proxies
within 30 "it serves there" web_answers n2 8084
within 30 "and its failure is forgotten" eval '! hf n1 status | grep nonsense'
check "and its start has ended" settled n1
check "it is moved" hf n1 --wait=60 resource move vip n2
check "and is there" has_vip n2
refute "and only there" has_vip n1
equal "without a constraint" 0 "$(hf n1 configure show | grep -c cli-)"
check "explain names the node that has the address" grep -q 'promoted on n2, which has the address' <<<"$(hf n1 explain vip)"

story "a VIP is not moved off a node in maintenance"
check "the owner enters maintenance" hf n1 --wait=60 node maintenance n2
check "the move is refused at once" says "cannot leave n2" hf n1 resource move vip n1
check "the maintenance ends" hf n1 --wait=60 node ready n2
check "and the address has stayed" has_vip n2

story "a VIP that was moved leaves a service that cannot start, and such a move is undone"
put n1 /root/follower.crm <<'CRM'
primitive follower ocf:holdfast:command params start='test ! -e /etc/broken && touch /run/follower' stop='rm -f /run/follower' strict=true
colocation follower-with-vip inf: follower vip-clone:Promoted
CRM
check "a service follows the VIP" hf n1 --wait=60 configure load update /root/follower.crm
check "it is unmanaged" hf n1 --wait=60 resource unmanage follower
check "a move warns that it stays behind" eval 'hf n1 resource move vip n1 2>&1 | grep "where follower is not running"'
check "the VIP returns" hf n1 --wait=60 resource move vip n2
check "the service is managed again" hf n1 --wait=60 resource manage follower
check "and is stopped" hf n1 --wait=60 resource stop follower
on n2 touch /etc/broken
check "its start is requested" hf n1 resource start follower
within 60 "it fails over despite the move" on n1 test -e /run/follower
check "its failures are cleared" hf n1 --wait=60 resource cleanup follower
check "the move fails with the cause" says "follower.*start failed on n2" hf n1 resource move vip n2
check "the address is back" has_vip n1
check "and so is the service" on n1 test -e /run/follower
refute "the return leaves no placement" eval 'hf n1 explain vip | grep "administrator moved"'
check "the service is deleted" hf n1 --wait=60 --force configure delete follower
check "the VIP can be moved again" hf n1 --wait=60 resource move vip n2

story "a cleanup during a start that began before the cause of its failure was fixed"
for n in n1 n2; do put $n /etc/late <<<'test -e /etc/fixed || { touch /run/doomed; sleep 3; exit 1; }; touch /run/late'; done
put n1 /root/late.crm <<'CRM'
primitive late ocf:holdfast:command params start='sh /etc/late' stop='rm -f /run/late' strict=true
location late-on-n1 late -inf: n2
CRM
check "a resource" hf n1 configure load update /root/late.crm
within 30 "is about to fail" on n1 test -e /run/doomed
on n1 touch /etc/fixed
check "the cleanup covers that failure" hf n1 --wait=60 resource cleanup late
check "and the resource runs" on n1 test -e /run/late

story "the machine to which things were moved dies, and returns"
dummy_on() { on "$1" test -e /run/resource-agents/Dummy-d.state; }
check "a resource" hf n1 --wait=60 configure primitive d ocf:heartbeat:Dummy meta resource-stickiness=1000
check "is moved, too" says_left hf n1 --wait=60 resource move d n2
check "and is there" dummy_on n2
check "the constraint is cleared, as the command said" hf n1 --wait=60 resource clear d
check "it stays" dummy_on n2
within 30 "the arbiter has a copy" arbiter_has_copy
lab off n2 >/dev/null
within 30 "the address moves" has_vip n1
within 60 "so does the resource" dummy_on n1
check "the machine boots" lab on n2
within 30 "it is a member" online n1 n1 n2
check "all is done that is to do" settled n1
check "the address stays" has_vip n1
check "and the resource" dummy_on n1

story "what happened, told on the machine that was away; and what Prometheus gets"
told() { hf n2 history story >"$scratch/story"; grep -qE "$1" "$scratch/story" || { cat "$scratch/story"; return 1; }; }
counts() { hf n1 metrics | awk -v name="$1_count" '$1 == name && $2 > 0 { found = 1 } END { exit !found }'; }
check "who was lost" told ' n1:? +n2 stopped responding'
check "what was done about it" told "$vip moved from n2 to n1 "
within 30 "how long the takeover took" told 'd moved from n2 to n1 \(n2 stopped responding; started [0-9.]+ s after'
check "and who changed what" told 'root changed the configuration: resource clear d'
check "changes that were made" counts holdfast_change_seconds
check "the loss that was made good" counts holdfast_recovery_seconds
check "leases that were extended" counts holdfast_lease_margin_seconds

story "a move that nobody cleared"
check "holds" hf n1 --wait=60 resource move d n2
lab off n2 >/dev/null
within 60 "the resource goes on elsewhere" dummy_on n1
check "the machine boots" lab on n2
within 60 "it is called back" dummy_on n2
check "status names what calls it, and what ends that" named_in_status

story "the resource is active on both nodes"
check "that is to block it" hf n1 --wait=60 resource meta d set multiple-active block
on n1 touch /run/resource-agents/Dummy-d.state
hf n1 --wait=60 resource refresh d >/dev/null 2>&1
check "a move does not report success" says 'may be running on both' hf n1 --wait=60 resource move d n1
finish
