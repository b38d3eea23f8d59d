#!/bin/bash
# upgrade.sh - a rolling upgrade from a released version.  No resource stops, and while the versions are mixed, each
# daemon accepts the other version's commands.
#
#     upgrade.sh [0.1.0|0.2.0|0.3.0 [first|last]]      the old version (0.3.0), and when the arbiter is upgraded (last)
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/released.sh"
commands=/root/commands arbiter=${2:-last}

choose_released "${1:-0.3.0}" || { skip "an upgrade" "the tree has no history with version $released"; finish; }

old() { on "$1" $commands/released/holdfast "${@:2}"; }
new() { on "$1" $commands/today/holdfast "${@:2}"; }
program() { on "$1" sh -c 'sha256sum <"$(command -v holdfastd)"'; }
# Lists the running resources from the state files of Dummy.
here() { local n; for n in n1 n2; do on $n sh -c 'cd /var/lib/dummies && ls' | sed "s/^/$n:/"; done | xargs; }
is_here() { [ "$(here)" = "$*" ] || { echo "there is: $(here)"; return 1; }; }
alone_here() { [ "$(on n2 ls /var/lib/dummies | sed 's/^/n2:/' | xargs)" = "$*" ]; }
names_dc() { # NODE VERSION: what n2 says of the coordinator
    hf n2 status | grep -F "Current DC: $1 (version $2)" && on n2 /usr/libexec/holdfast/compat/crm_mon -1 | grep -F "Current DC: $1 (version $2)"
}
vip_on() { has_vip "$1" && ! has_vip "$2"; }

story "two machines and an arbiter with version $released"
check "it is built" build_released
check "this one is installed" install_today
[ "$failed" = 0 ] || finish
check "they are one cluster" lab up --nodes 2 --arbiter --root "$scratch/released" --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    on $n mkdir -p /var/lib/dummies $commands
    for tree in released today; do
        program=$(find "$scratch/$tree" -name holdfast -type f -path '*bin/*')
        put $n $commands/$tree/holdfast <"$program"
        on $n chmod +x $commands/$tree/holdfast
    done
done
put n1 /root/cluster.crm <<'CRM'
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive a Dummy params state=/var/lib/dummies/a op monitor interval=2s
primitive b Dummy params state=/var/lib/dummies/b op monitor interval=2s
location a-on-n1 a 200: n1
location b-on-n2 b 200: n2
CRM
check "resources" hf n1 --wait=60 configure load update /root/cluster.crm
check "and a VIP" hf n1 --wait=60 configure vip $vip/24
check "run" is_here n1:a n2:b

upgrade_arbiter() {
    put_tree arb "$scratch/today"
    on arb pkill -TERM -x holdfast-arbite
    within 20 "the arbiter ends" has_ended arb holdfast-arbiterd
    check "and is the new one" lab start arb
}

# Runs everyday commands with the old or the new CLI against a node's daemon.
talk() { # COMMAND-LINE(old, new) NODE
    local other=n1
    [ "$2" = n2 ] || other=n2
    [ "$released" = 0.1.0 ] || check "$1 on $2: a backup" "$1" "$2" backup /root/backup --passphrase - <<<words
    check "$1 on $2: a resource" "$1" "$2" --wait=60 configure primitive c Dummy params state=/var/lib/dummies/c
    check "is moved" "$1" "$2" --wait=60 resource move c $other
    check "and there" is_here "$(printf '%s\n' n1:a n2:b $other:c | sort | xargs)"
    check "back" "$1" "$2" --wait=60 resource clear c
    check "$2 is emptied" "$1" "$2" --wait=60 node standby "$2"
    check "all is on $other" is_here $other:a $other:b $other:c
    within 10 "the address, too" vip_on $other "$2"
    check "$2 is used again" "$1" "$2" --wait=60 node online "$2"
    check "the VIP is moved" "$1" "$2" --wait=60 resource move vip "$2"
    within 10 "and there" vip_on "$2" $other
    check "and cleared" "$1" "$2" --wait=60 resource clear vip
    check "status" "$1" "$2" --json status
    check "the resource stops" "$1" "$2" --wait=60 resource stop c
    check "and goes" "$1" "$2" --wait=60 configure delete c
    check "and is gone" is_here n1:a n2:b
    check "both have one configuration" same_configuration n1 n2
}

pushes() { # COMMAND-LINE(old, new) NODE OTHER
    put "$2" /etc/shop.conf <<<"$1 on $2"
    check "$1 on $2: a managed file is pushed" "$1" "$2" file add /etc/shop.conf
    equal "and $3 has it" "$1 on $2" "$(on "$3" cat /etc/shop.conf)"
}

[ "$arbiter" = last ] || upgrade_arbiter
story "one machine is upgraded"
check "n2 is, in order" replaced n2
check "and starts" lab start n2
within 60 "it is a member again" online n1 n1 n2
if [ "$released" = 0.1.0 ]; then
    check "'check' names whom it cannot ask" eval 'new n2 check | grep "n1: the node did not answer"'
else
    within 60 "'check' names both versions" eval 'new n2 check | grep -F "$released on n1, $(today) on n2"'
fi
refute "who does not know the question does not complain" eval 'lab log n1 | grep "unknown kind"'
within 60 "and in sync" online n2 n1 n2
check "status shows both versions" shows_versions n2 n1="$released" n2="$(today)"
check "and that of the coordinator" names_dc n1 "$released"
if [[ $released = 0.[12].0 ]]; then
    check "managed files need all nodes upgraded" says 'upgrade all nodes' new n2 file add /etc/issue
else
    for say in old new; do pushes $say n1 n2; pushes $say n2 n1; done
fi
refute "with another program" [ "$(program n1)" = "$(program n2)" ]
within 60 "what ran there does again" is_here n1:a n2:b
for n in n1 n2; do for say in old new; do talk $say $n; done; done

story "the new one coordinates"
lab off n1 >/dev/null
within 60 "alone it has all" alone_here n2:a n2:b
check "the old one boots" lab on n1
within 60 "and is a member" online n2 n1 n2
within 60 "in sync" online n1 n1 n2
within 60 "with its resource" is_here n1:a n2:b
check "status shows both versions" shows_versions n2 n1="$released" n2="$(today)"
check "and that of the coordinator" names_dc n2 "$(today)"
talk old n1
talk new n2

story "the other is upgraded, while its resource runs"
check "left alone" hf n1 --wait=60 node maintenance n1
started=$(on n1 stat -c %Z /var/lib/dummies/a) other_started=$(on n2 stat -c %Z /var/lib/dummies/b)
refute "n2 claims no node lease yet" claims_lease n2
check "n1 is upgraded" replaced n1
sleep 4
check "what runs there runs once meanwhile" is_here n1:a n2:b
check "n1 starts" lab start n1
within 60 "and a member again" online n1 n1 n2
check "and used again" hf n1 --wait=60 node ready n1
check "all is where it was" is_here n1:a n2:b
for n in n1 n2; do within 20 "$n switches to the node lease" claims_lease $n; done
equal "and ran on" "$started" "$(on n1 stat -c %Z /var/lib/dummies/a)"
equal "so did the resource on n2" "$other_started" "$(on n2 stat -c %Z /var/lib/dummies/b)"
[ "$arbiter" = first ] || upgrade_arbiter
equal "both have the new programs" "$(program n1)" "$(program n2)"
refute "status no longer lists versions" eval 'hf n1 status | grep "Node Versions"'
talk new n1
finish
