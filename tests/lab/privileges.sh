# shellcheck shell=bash
# privileges.sh - checks the users and capabilities of running processes; sourced after stories.sh.

runs_with() { # NODE PROCESS USER CAPABILITIES: the mask is hexadecimal, without leading zeros
    on "$1" sh -s "${@:2}" <<'SH'
pid=$(pgrep -n -x "$1") && uid=$(id -u "$2") && gid=$(id -g "$2") || exit
grep -E '^(Uid|Gid|Groups|Cap...|NoNewPrivs):' "/proc/$pid/status"
for line in "Uid:(\s$uid){4}" "Gid:(\s$gid){4}" "CapPrm:\s0*$3" "CapEff:\s0*$3" "NoNewPrivs:\s1"; do
    grep -Eqx "$line" "/proc/$pid/status" || exit
done
[ "$2" = root ] || grep -Eqx "Groups:\s*($gid )?" "/proc/$pid/status"
SH
}

user_or_nobody() { on "$1" id -un "$2" 2>/dev/null || echo nobody; } # NODE USER
