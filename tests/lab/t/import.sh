#!/bin/bash
# import.sh - imports keepalived configurations.  The address must be on exactly one node, and must fail over when
# that node loses power.
#
#     import.sh              short files of our own
#     import.sh examples     those that people wrote, in $HOLDFAST_SHARED/examples
#     import.sh all          all of these, and $HOLDFAST_SHARED/keepalived-cases
#     import.sh FILE...      these
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/balancer.sh"
. "$top/tests/shared.sh"

address_of() { hf n1 configure show type:primitive | sed -n 's/.*params ip="\?\([^ /"]*\).*/\1/p' | head -1; }
has() { on "$1" ip -o address show | grep -qF " $2/"; } # NODE ADDRESS
owner() { # ADDRESS: the one node that has it
    local n owners=""
    for n in n1 n2; do has $n "$1" 2>/dev/null && owners="$owners$n"; done
    case $owners in n1 | n2) echo "$owners" ;; *) return 1 ;; esac
}

# Gives a node what the imported file expects: its interfaces, addresses in its networks, and its commands.
furnish() { # NODE NUMBER STATEMENTS
    local nic ip command user group
    while IFS=: read -r user group; do
        on "$1" sh -c "{ id $user || useradd -r -N $user; } && groupadd -f ${group:-users}" >/dev/null 2>&1 || return 1
    done < <(grep -oE '\buser=[A-Za-z0-9_:-]+' <<<"$3" | sed 's/^user=//' | sort -u)
    while read -r nic ip; do
        on "$1" sh -c "ip link show dev $nic >/dev/null 2>&1 || ip link add link eth0 name $nic type macvlan mode bridge
            ip link set $nic up; ip address replace ${ip%.*}.$((200 + $2))/24 dev $nic" || return 1
    done < <(sed -n 's/^ *params ip="\?\([0-9.]*\).* nic=\([^ ]*\).*/\2 \1/p' <<<"$3")
    while read -r nic; do
        on "$1" sh -c "ip link show dev $nic >/dev/null 2>&1 || ip link add link eth0 name $nic type macvlan mode bridge
            ip link set $nic up" || return 1
    done < <(grep -oE 'track_interface=("[^"]*"|[^ ]*)' <<<"$3" | sed 's/.*=//' | tr -d '"' | tr ' ' '\n' | sed 's/:.*//')
    while read -r command; do
        on "$1" sh -c "[ -e $command ] || { mkdir -p ${command%/*}; printf '#!/bin/sh\necho \"\$*\" >>/var/log/${command##*/}\n' >$command
            chmod 755 $command; }" || return 1
    done < <(grep -oE '(track_script|notify[a-z_]*)=.*' <<<"$3" | grep -oE '/[A-Za-z0-9/_.-]+' | sort -u)
}

fails_over() { # FILE [OPTION...]: imported on n1; then its owner loses power
    local name=${1##*/} statements address from to n
    put n1 /root/keepalived.conf <"$1"
    shift
    statements=$(hf n1 import /root/keepalived.conf "$@" 2>&1) || { fail "$name is read" "$statements"; return; }
    for n in 1 2; do furnish n$n $n "$statements" || { fail "$name has its interfaces on n$n"; return; }; done
    check "$name is imported" hf n1 import /root/keepalived.conf "$@" --apply
    address=$(address_of)
    within 60 "$name: $address is on one machine" owner "$address"
    from=$(owner "$address") || from=n1
    [ "$from" = n1 ] && to=n2 || to=n1
    lab off "$from"
    within 60 "$name: $address is on $to once $from has no power" has $to "$address"
    hf $to --force --wait=60 configure erase >/dev/null
    hf $to configure property stonith-enabled=false
    lab on "$from"
    stand_in_for_ipvs "$from"
    within 60 "$name: both machines are back, and $address is gone" eval \
        "online $to n1 n2 && ! has n1 $address && ! has n2 $address"
}

cat >"$scratch/pair.conf" <<'X'
vrrp_script chk {
    script "/usr/local/bin/alive here"
    interval 2
    fall 2
    weight -30
}
vrrp_sync_group both {
    group {
        inside
        outside
    }
    sync_group_tracking_weight
}
vrrp_instance outside {
    state MASTER
    interface eth0
    virtual_router_id 51
    @n1 priority 101
    @n2 priority 100
    virtual_ipaddress {
        10.77.0.100/24
    }
    track_script {
        chk
    }
    notify_master "/usr/local/bin/told master"
    notify_backup "/usr/local/bin/told backup"
}
vrrp_instance inside {
    interface inner
    virtual_router_id 52
    priority 100
    virtual_ipaddress {
        10.88.0.100/24
    }
    track_script {
        chk
    }
}
X

story "two machines and an arbiter"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do stand_in_for_ipvs $n; done

if [ $# = 0 ] || [ "$1" = all ]; then
    story "a pair's one file, with a group, a script and commands"
    put n1 /root/keepalived.conf <"$scratch/pair.conf"
    statements=$(hf n1 import /root/keepalived.conf --id n1 --peer /root/keepalived.conf --peer-id n2)
    for n in 1 2; do check "interfaces and commands of n$n" furnish n$n $n "$statements"; done
    check "it is imported" hf n1 --wait=60 import /root/keepalived.conf --id n1 --peer /root/keepalived.conf --peer-id n2 --apply
    pair_on() { has "$1" 10.77.0.100 && has "$1" 10.88.0.100 && ! has "$2" 10.77.0.100 && ! has "$2" 10.88.0.100; }
    within 60 "both addresses are on n1, which is preferred" pair_on n1 n2
    within 30 "its command was told" on n1 grep -qx master /var/log/told
    on n1 sh -c 'printf "#!/bin/sh\nexit 1\n" >/usr/local/bin/alive'
    within 60 "the check fails: both are on n2" pair_on n2 n1
    within 30 "n1 was told" on n1 grep -qx backup /var/log/told
    within 30 "so was n2" on n2 grep -qx master /var/log/told
    on n1 sh -c 'printf "#!/bin/sh\n" >/usr/local/bin/alive'
    within 60 "the check is good again: both go back" pair_on n1 n2
    check "the move has ended" settled n1
    within 30 "the arbiter has a copy" arbiter_has_copy
    lab off n1
    within 30 "n1 has no power: both are on n2" eval 'has n2 10.77.0.100 && has n2 10.88.0.100'
    [ $# != 0 ] || finish
    lab on n1
    within 60 "n1 is back" online n1 n1 n2
    check "all of it goes" hf n1 --force --wait=60 configure erase
    check "no fencing" hf n1 configure property stonith-enabled=false
fi
files=("$@")
case ${1:-} in
examples | all)
    files=()
    [ "$1" = examples ] || files=("$top"/tests/lab/legacy/*.keepalived.conf)
    ! outside_data examples "published keepalived files fail over" || files+=("$HOLDFAST_SHARED"/examples/*.keepalived.conf)
    [ "$1" = examples ] || ! outside_data keepalived-cases "keepalived files from public repositories fail over" ||
        files+=("$HOLDFAST_SHARED"/keepalived-cases/*.conf) ;;
esac
for file in "${files[@]}"; do
    [ -e "$file" ] || { fail "$file exists"; continue; }
    if grep -q '^ *vrrp_instance' "$file" && ! grep -q '@[A-Z0-9]*@' "$file"; then fails_over "$file"; fi
done
finish
