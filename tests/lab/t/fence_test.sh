#!/bin/bash
# fence_test.sh - `holdfast fence test' finds fencing problems in advance, including with secrets given by reference.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

secret=/etc/holdfast/secrets/pdu
prints() { # PATTERN CMD...
    local out
    out=$("${@:2}" 2>&1)
    grep -qE -- "$1" <<<"$out" || { echo "$out"; return 1; }
}
set_param() { hf n1 --force --wait=60 resource param pdu set "$1" "$2"; }
mark() { for n; do on "$n" touch /run/not-reset; done; }
not_reset() { for n; do on "$n" test -e /run/not-reset || return; done; }
json_has() { hf n1 --json "${@:2}" | python3 -c "import json, sys; j = json.load(sys.stdin); assert $1, j"; }
all_that_is_kept() {
    for n in n1 n2 n3; do lab log $n; done
    hf n1 --json status
    on n1 sh -c 'cd /root && holdfast report report.tar.gz && tar -xOf report.tar.gz && grep -rah "" /var/lib/holdfast /var/log/holdfast'
}

# Wraps the lab's power switch in a login that echoes a wrong password.  If /etc/lies exists, the agent reports success
# without doing anything.
equip() { # NODE
    put "$1" /usr/sbin/fence_pdu <<'AGENT'
#!/bin/sh
input=$(cat)
case $input in
*action=metadata* | *password=open-sesame*) ;;
*) echo "login refused: $(echo "$input" | sed -n 's/^password=//p')" >&2 && exit 1 ;;
esac
case $input in *action=reboot*) [ ! -e /etc/lies ] || exit 0 ;; esac
echo "$input" | /usr/sbin/fence_lab
AGENT
    on "$1" chmod +x /usr/sbin/fence_pdu
    printf 'open-sesame\r\n' | put "$1" $secret
}

story "a power switch whose password is in a file"
check "the lab is up" lab up --nodes 3 --fence --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2 n3; do equip $n; done
mark n1 n2 n3
check "the device starts" hf n1 --force --wait=60 configure load update - <<CRM
property stonith-enabled=true
primitive pdu stonith:fence_pdu params password=@$secret pcmk_host_map="n1:n1;n2:n2"
primitive d1 ocf:pacemaker:Dummy
location d1-here d1 10: n3
CRM
within 30 "status names the node that was forgotten, unasked" prints 'n3: cannot be fenced: no fence device' hf n2 status
check "and what runs there unprotected" prints 'none: \[ d1 \]' hf n2 status
check "the test fails" exits 1 hf n2 fence test
check "but not that of another node" hf n2 fence test n1
check "nor that of the device" hf n2 fence test pdu
check "a name that is neither" exits 3 hf n2 fence test n9
check "--really stops at the test" says 'n3 cannot be fenced' hf n1 fence test --really n3
set_param pcmk_host_map 'n1:n1;n2:n2;n3:n7'
check "a wrong port" says 'FAILED: port n7: fence_lab: ' hf n2 fence test n3
set_param pcmk_host_map 'n1:n1;n2:n2;n3:n3'
check "all is well" hf n2 fence test
refute "and status has no complaint" prints 'be fenced' hf n2 status
check "d1 is protected" json_has '[(p["resource"], p["node"], p["by"], p["failover"]["waits-for"]) for p in j["protection"]] == [("d1", "n3", ["fence device"], "fencing")]' status
check "JSON says who reaches it" json_has \
    'sorted(l["node"] for l in j["nodes"][0]["devices"][0]["logins"]) == ["n1", "n2"]' fence test n3

story "one node's file is missing, or outdated"
on n2 rm $secret
check "node and file are named" says "from n2: cannot read the password: $secret: No such" hf n1 fence test
echo old-sesame | put n2 $secret
check "the test fails" exits 1 hf n1 fence test
within 30 "status has the device's words" prints 'n3: can be fenced, but .*pdu: from n2: login refused: \*+$' hf n1 status
if all_that_is_kept >"$scratch/kept"; then pass "logs, CIB and a report are read"; else fail "a report is made"; fi
refute "none has a password" grep -a sesame "$scratch/kept"
equip n2

story "who may not fence may not test"
on n1 useradd --no-create-home --groups haclient ann
check "ann may read" hf n1 configure load update - <<'CRM'
role reader read xpath:/cib
acl_target ann reader
property enable-acl=true
CRM
check "and is refused" says 'test the fencing of' on n1 runuser -u ann -- holdfast fence test

story "--really"
check "not on the node itself" exits 3 hf n3 fence test --really n3
hf n1 --wait=60 resource unmanage d1
check "not with a resource that stays" says 'still running on n3' hf n1 fence test --really n3
hf n1 --wait=60 resource manage d1
hf n1 --wait=60 configure location only d1 rule -inf: '#uname' ne n3
check "nor with one that runs nowhere else" says "took over 'd1'" hf n1 fence test --really n3
within 30 "which is started again" located n1 d1 n3
hf n1 --wait=60 configure delete only
for n in n1 n2; do on $n touch /etc/lies; done
check "a device that only says yes is found out" says 'n3 is still running' hf n1 --wait=15 fence test --really n3
for n in n1 n2; do on $n rm /etc/lies; done
check "no machine was reset so far" not_reset n1 n2 n3
for role in member coordinator; do
    dc=$(hf n1 cluster status | awk '/^Coordinator:/ { print $2 }')
    other=$([ "$dc" = n3 ] && echo n2 || echo n3)
    if [ $role = member ]; then target=$other asker=$dc; else target=$dc asker=$other; fi
    check "a $role is drained and fenced" hf "$asker" fence test --really "$target"
    within 60 "it comes back" online "$asker" n1 n2 n3
    within 60 "out of standby" prints "$target: online" hf "$asker" node show "$target"
    check "its machine was reset" on "$target" test ! -e /run/not-reset
    within 60 "at rest" settled "$asker"
done

story "--really with a first device that may look, but not switch"
for n in n1 n2 n3; do
    put $n /usr/sbin/fence_viewer <<'AGENT'
#!/bin/sh
input=$(cat)
case $input in *action=reboot* | *action=off*) echo "insufficient privilege" >&2 && exit 1 ;; esac
echo "$input" | /usr/sbin/fence_lab
AGENT
    on $n chmod +x /usr/sbin/fence_viewer
done
dc=$(hf n1 cluster status | awk '/^Coordinator:/ { print $2 }')
target=$([ "$dc" = n3 ] && echo n2 || echo n3)
check "it is configured" hf n1 --wait=60 configure load update - <<CRM
primitive viewer stonith:fence_viewer params pcmk_host_list=$target
fencing_topology $target: viewer pdu
CRM
check "the test cannot know" hf "$dc" fence test "$target"
hf "$dc" fence test --really "$target" >"$scratch/drill" 2>&1
equal "--really fails" 1 $?
check "and names it" prints 'FAILED: viewer: .*insufficient privilege' cat "$scratch/drill"
check "and the one that stood in" prints "done by pdu on " cat "$scratch/drill"
finish
