#!/bin/sh
# device.sh - a fence device as a resource (fence/fence-device), with agents that answer, refuse and are missing.
set -u
top=${srcdir:-$(cd "$(dirname "$0")/../.." && pwd)}
work=$(mktemp -d)
name=fence_test_$$
trap 'rm -rf "$work"' EXIT
export HOLDFAST_RUNDIR="$work/run"
failed=0

cat >"$work/$name" <<'AGENT'
#!/bin/sh
cat >"$ASKED"
env >"$ASKED.environment"
! grep -q '^ip=bad$' "$ASKED" || { echo "cannot connect" >&2; exit 1; }
AGENT
chmod +x "$work/$name"
export ASKED="$work/asked" PATH="$work:$PATH" OCF_RESOURCE_INSTANCE="test-$$"
export OCF_RESKEY_pcmk_monitor_retries=1 OCF_RESKEY_ip=good OCF_RESKEY_pcmk_host_list=n1 OCF_RESKEY_CRM_meta_timeout=20000

expect() { # STATUS WHAT COMMAND...
    wanted=$1 what=$2
    shift 2
    "$@" >"$work/out" 2>&1
    got=$?
    [ $got = "$wanted" ] || { echo "FAIL $what: status $got, expected $wanted: $(cat "$work/out")"; failed=1; }
}

device="$top/fence/fence-device"
expect 7 "a device that was not started" "$device" monitor "$name"
expect 0 "start" "$device" start "$name"
[ "$(sort "$ASKED")" = "action=monitor
ip=good" ] || { echo "FAIL the agent was asked: $(cat "$ASKED")"; failed=1; }
expect 0 "the agent's own timeouts are off" grep -x PCMK_service=pacemaker-fenced "$ASKED.environment"
expect 1 "parameters stay out of its environment" grep ^OCF_ "$ASKED.environment"
expect 0 "a probe of a started device" "$device" monitor "$name"
OCF_RESKEY_CRM_meta_interval=60000 OCF_RESKEY_ip=bad expect 1 "a device that is out of reach" "$device" monitor "$name"
grep -q "ocf-exit-reason:$name: cannot connect" "$work/out" || { echo "FAIL the reason: $(cat "$work/out")"; failed=1; }
OCF_RESKEY_delay='1
OCF_RESKEY_ip=bad' expect 0 "a line break in a value adds no parameter" "$device" monitor "$name"
expect 0 "stop" "$device" stop "$name"
expect 7 "a stopped device" "$device" monitor "$name"
expect 5 "an agent that is not there" "$device" start fence_not_there
expect 3 "an operation that there is none of" "$device" dance "$name"

# Secrets by reference, with an agent that repeats what it is told.
cat >"$work/${name}_loud" <<'AGENT'
#!/bin/sh
cat >"$ASKED"
grep -qx 'login=sesäme 1' "$ASKED" || { printf '%s\n' "2026-01-31 04:00:00,123 ERROR: refused $(grep ^login "$ASKED")" "Please use '-h' for usage" >&2; exit 1; }
AGENT
chmod +x "$work/${name}_loud"
login() { # VALUE
    PATH="${HOLDFAST_BUILD:-$PWD}:$PATH" CREDENTIALS_DIRECTORY=$work OCF_RESKEY_login=$1 "$device" start "${name}_loud"
}
refused() { # VALUE WORDS
    expect 1 "$2" login "$1"
    grep -qF "$2" "$work/out" || { echo "FAIL expected '$2': $(cat "$work/out")"; failed=1; }
}
for saved in 'sesäme 1' 'sesäme 1\n\n' '\0357\0273\0277sesäme 1\r\n'; do
    printf %b "$saved" >"$work/ipmi"
    expect 0 "a secret saved as $saved" login @credential:ipmi
done
printf 'sesäme 1\r\n' | iconv -f UTF-8 -t UTF-16 >"$work/ipmi"
expect 0 "a secret in UTF-16" login @credential:ipmi
refused "@$work/ipmi" "refused login=@$work/ipmi"
refused @literal "_loud: refused login=@literal"
refused "@/etc/holdfast/secrets/../../..$work/ipmi" "without '/'"
refused "@credential:../${work##*/}/ipmi" "without '/'"
refused "@/etc/holdfast/secrets/$name" "/etc/holdfast/secrets/$name: "
echo outdated >"$work/ipmi"
refused @credential:ipmi 'refused login=********'
echo apc >"$work/ipmi"
refused @credential:ipmi 'refused login=***'
printf 'one\naction=off\n' >"$work/ipmi"
refused @credential:ipmi "expected one line"
echo >"$work/ipmi"
refused @credential:ipmi "is empty"
mkfifo "$work/fifo"
refused @credential:fifo "expected a regular file"

# Plugins of cluster-glue, by its program: here one that does as it is told.
cat >"$work/stonith" <<'GLUE'
#!/bin/sh
echo "$* for $hostlist at $nodename" >>"$ASKED"
case $* in
*-l) echo "$hostlist" ;;
*'-T reset n1') ;;
*-T*) echo "external/lamp[7]:	ERROR: +Dec 18 16:59:13 the lamp is locked" >&2; exit 5 ;;
esac
GLUE
chmod +x "$work/stonith"
glue() { # LINE...
    : >"$ASKED"
    printf '%s\n' 'hostlist=n1 n2' 'nodename=bmc 7' PATH=/nowhere "$@" | "$top/fence/fence-glue" external/lamp
}
expect 0 "a plugin is started" "$device" start external/lamp
expect 0 "and stopped" "$device" stop external/lamp
expect 0 "it lists its nodes" glue action=list
[ "$(cat "$work/out")" = "n1 n2" ] || { echo "FAIL its nodes: $(cat "$work/out")"; failed=1; }
expect 0 "it resets one" glue action=reboot target-host=n1
grep -q -- '^-t external/lamp -E -T reset n1 for n1 n2 at bmc 7$' "$ASKED" || { echo "FAIL it was asked: $(cat "$ASKED")"; failed=1; }
expect 1 "it cannot" glue action=off target-host=n1
[ "$(cat "$work/out")" = "the lamp is locked" ] || { echo "FAIL the reason: $(cat "$work/out")"; failed=1; }
expect 1 "a node is not named" glue action=reboot
exit $failed
