#!/bin/bash
# busy_admin.sh [ROUNDS [SEED]] - mixes an administrator's actions with faults, and compares status with what really runs.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

rounds=${1:-10} RANDOM=${2:-1}
steps=(
    "holdfast maintenance on" "holdfast maintenance on" "holdfast maintenance off"
    "holdfast node maintenance" "holdfast node standby" "holdfast node maintenance --for 6s" "holdfast node standby --for 6s"
    "holdfast resource unmanage worker" "holdfast resource manage worker" "holdfast resource maintenance web on"
    "holdfast resource stop worker" "holdfast resource refresh" "holdfast --force restore /root/backup --passphrase /root/phrase"
    "holdfast --force cluster stop" "systemctl restart holdfastd" /usr/libexec/holdfast/restart /usr/libexec/holdfast/restart
    "systemctl kill -s KILL corosync" "systemctl stop worker web" "systemctl restart --no-block worker web"
    isolate isolate split reboot
)

perform() { # NODE STEP: a refusal is a valid answer
    case $2 in
    isolate) lab cut "$1" all && sleep 8 ;;
    split) lab cut n1 n2 && sleep 8 ;;
    reboot) lab off "$1" && lab on "$1" && sleep 8 ;;
    *) on "$1" timeout 20 sh -c "$2" ;;
    esac >/dev/null 2>&1
}

serves() { on client curl -fs -m 1 -o /dev/null "http://$vip:8080/"; }

mentions() { # UNIT NODE
    jq -e --arg unit "$1" --arg node "$2" '
        any(.resources[]; .id == $unit and any(.nodes[]; . == $node)) or
        any(.findings[]; .node == $node and (.message | contains($unit)))' "$scratch/status" >/dev/null
}

# A node cannot know of a unit that was started by hand on an unreachable one.
is_truthful() { # NODE
    local unit node
    hf "$1" --json status >"$scratch/status" 2>/dev/null
    jq -e '."have-quorum"' "$scratch/status" >/dev/null && [ -s "$scratch/status" ] || return 0
    hf "$1" status --brief
    for node in n1 n2; do
        ! $by_hand || [ $node = "$1" ] || online "$1" n1 n2 || continue
        for unit in worker web; do
            ! unit_is $node $unit active || mentions $unit $node || { echo "$unit runs on $node"; return 1; }
        done
    done
    [ "$(jq -r .verdict "$scratch/status")" != healthy ] || serves
}

runs_once() { ! unit_is n1 worker active || ! unit_is n2 worker active; }

repair() {
    local node command
    lab heal
    for node in n1 n2; do hf $node cluster start || return; done
    online n1 n1 n2 || return
    for command in "maintenance off" "node "{ready,online}" "{n1,n2} "resource "{manage,start}" worker" "resource maintenance web off"; do
        on n1 sh -c "holdfast $command" || return
    done
    hf n1 --wait=60 resource cleanup
}

is_well() { hf n1 status --brief; status_has '^Health: healthy' && serves && runs_once; }

story "a gated and an ungated unit"
units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStartPost=/bin/sleep 4\nExecStop=/bin/sleep 2\n' | put_unit worker.service
printf '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080\n' | put_unit web.service
check "the ungated unit starts" hf n1 --wait=60 configure service worker with vip gated=false stop-timeout=5s
check "the gated unit starts" hf n1 --wait=60 configure service web with vip stop-timeout=5s
for node in n1 n2; do
    put $node /root/phrase <<<'a passphrase for tests'
    check "$node has a backup" hf $node backup /root/backup --passphrase /root/phrase
done

for ((round = 1; round <= rounds; round++)); do
    story "round $round"
    by_hand=false
    for _ in 1 2 3 4 5; do
        node=n$((RANDOM % 2 + 1)) step=${steps[RANDOM % ${#steps[@]}]}
        echo "        $node: $step"
        [ "$step" != "systemctl restart --no-block worker web" ] || by_hand=true
        perform $node "$step"
        sleep $((RANDOM % 3))
        $by_hand || check "the ungated unit has at most one instance" runs_once
        for node in n1 n2; do within 8 "status on $node is true" is_truthful $node; done
    done
    within 60 "everything is repaired" repair
    within 30 "clients are served, and the cluster is healthy" is_well
done
finish
