#!/bin/bash
# vip_steps.sh - prepare and announce steps: their order, their failures, and what ends them.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"

# The step appends a line to /tmp/steps.  It waits while /tmp/wait-STEP exists, and fails while /tmp/fail-STEP does.
install_step() { # NODE
    on "$1" sh -c 'cat >/usr/local/bin/step && chmod 755 /usr/local/bin/step && install -m 666 /dev/null /tmp/steps' <<'SCRIPT'
#!/bin/sh
[ "$1" != meta-data ] || exec echo '<resource-agent name="step"><parameters><parameter name="password"/></parameters>
    <actions><action name="start"/><action name="stop"/><action name="monitor"/></actions></resource-agent>'
echo "$HOLDFAST_STEP $HOLDFAST_ACTION $HOLDFAST_VIP_ID $HOLDFAST_ADDRESSES $(id -un) $(ip -o address | grep -c '10.77.0.10[01]/')" >>/tmp/steps
while [ -e "/tmp/wait-$HOLDFAST_STEP" ]; do sleep 0.05; done
[ ! -e "/tmp/fail-$HOLDFAST_STEP" ] || { echo "ocf-exit-reason:no luck with ${OCF_RESKEY_password:-it}" >&2; exit 1; }
SCRIPT
    on "$1" sh -c 'mkdir -p /usr/lib/ocf/resource.d/lab && cp /usr/local/bin/step /usr/lib/ocf/resource.d/lab/step'
}
ran() { on "$1" grep -x "$2" /tmp/steps; } # NODE LINE
forget() { for n; do on "$n" sh -c ': >/tmp/steps'; done; }
step_runs() { on "$1" pgrep -x step; }
serves() { on "$1" ip -o address | grep -F " $vip/"; }
finding() { hf "$1" --json status | jq -er --arg code "$2" '.findings[] | select(.code == $code) | .message' | grep -E "$3"; }
healthy() { hf "$1" --json status | jq -e '[.findings[] | select(.code | test("step|vip"))] == []'; }
move_to() { hf n1 configure delete only >/dev/null 2>&1; hf n1 configure location only lan-clone role=Promoted -inf: "$(other "$1")"; }
vip() { # ID PARAMETERS
    echo "primitive $1 ocf:holdfast:VIP params $2 op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted"
    echo "clone $1-clone $1 meta promotable=true"
}

story "a sync group with a command and an agent as steps"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do install_step $n; done
{
    echo "property stonith-enabled=false"
    echo "rsc_defaults resource-stickiness=100"
    vip lan "ip=10.77.0.100/24 sync_group=pair announce_step='interval=0.5 user=nobody step' notify_master='touch /tmp/master'"
    vip wan "ip=10.77.0.101/24 sync_group=pair prepare_step='timeout=60 on-failure=release ocf:lab:step password=hunter22'"
    echo "colocation together inf: wan-clone:Promoted lan-clone:Promoted"
    echo "location only lan-clone role=Promoted -inf: n2"
} | put n1 /root/steps.crm
check "it is configured" hf n1 --wait=60 configure load update /root/steps.crm
[ "$failed" = 0 ] || finish
within 20 "n1 serves" serves n1
within 5 "and verifies its announcement" ran n1 "announce monitor lan 10.77.0.100 nobody 2"
check "a wrong option is refused" says "expected on-failure=continue" hf n1 resource param wan set prepare_step "on-failure=stop true"
check "an agent's parameters are checked" says "prepare_step: .*colour" hf n1 configure vip 10.77.0.102/24 "prepare_step=ocf:lab:step colour=red"
on n2 chmod -x /usr/lib/ocf/resource.d/lab/step
within 20 "status reports an agent that the backup lacks" finding n1 hook-cannot-run "n2.*ocf:lab:step is not installed"
check "and so does verify there" sh -c "lab exec n2 holdfast configure verify 2>&1 | grep 'wan: prepare_step: .*ocf:lab:step'"
on n2 chmod +x /usr/lib/ocf/resource.d/lab/step

story "a planned move waits for the prepare step"
on n2 touch /tmp/wait-prepare
check "the group is moved" move_to n2
within 20 "the step runs on n2 without any address" ran n2 "prepare start wan 10.77.0.101 root 0"
within 5 "status tells why the VIP is not served" finding n1 step-running "n2"
check "the other member waits too" exits 1 serves n2
check "and so does notify_master" exits 1 on n2 test -e /tmp/master
on n2 rm /tmp/wait-prepare
within 10 "n2 announces once both addresses are there" ran n2 "announce start lan 10.77.0.100 nobody 2"
check "the agent was verified before that" ran n2 "prepare monitor wan 10.77.0.101 root 0"
within 5 "notify_master has run" on n2 test -e /tmp/master
check "both nodes may own the group" hf n1 --wait=30 configure delete only

story "the announce step fails"
on n2 touch /tmp/fail-announce
within 10 "status warns" finding n1 announce-failed "n2.*no luck with it"
check "the VIP stays" serves n2
on n2 rm /tmp/fail-announce
within 10 "the warning ends" healthy n1

story "holdfast-hookd is killed during a step"
on n2 touch /tmp/wait-announce
within 5 "the step hangs" step_runs n2
kill_hard n2 holdfast-hookd
within 15 "the next daemon kills it" sh -c "lab exec n2 sh -c '[ \$(pgrep -cx step) = 1 ] && pgrep -x holdfast-hookd && [ \$(pgrep -nx step) -gt \$(pgrep -x holdfast-hookd) ]'"

story "the owner's guard hangs, and the other node cannot prepare"
forget n1 n2
on n1 touch /tmp/fail-prepare
on n2 pkill -STOP -x holdfast-guard
within 10 "the announce step is killed when the lease ends" exits 1 step_runs n2
within 15 "n1 tries again after a failure" sh -c '[ "$(lab exec n1 grep -c "prepare start" /tmp/steps)" -ge 2 ]'
check "it never had an address" exits 1 on n1 grep -v ' 0$' /tmp/steps
on n2 rm /tmp/wait-announce
on n2 pkill -CONT -x holdfast-guard
within 30 "n2 serves again" ran n2 "announce monitor lan 10.77.0.100 nobody 2"
check "after it has prepared again" ran n2 "prepare start wan 10.77.0.101 root 0"
within 10 "status has the reason, without the password" finding n1 prepare-failed 'n1.*no luck with \*+'
check "the step is edited" hf n1 --wait=30 resource param wan set prepare_step "timeout=0.3 step slowly"
within 15 "which ends the fault" healthy n1

story "a prepare step times out"
on n1 touch /tmp/wait-prepare
check "the group is moved" move_to n1
within 20 "n1 serves all the same" serves n1
check "the step was killed" exits 1 on n1 pgrep -f 'step slowly'
within 10 "status warns" finding n1 prepare-failed "timed out after 0.3 s"

story "the VIPs are deleted during a step"
on n1 touch /tmp/wait-announce
within 5 "the step hangs" step_runs n1
check "they are stopped" hf n1 --wait=30 resource stop lan-clone wan-clone
within 5 "no step is left" exits 1 step_runs n1
check "and no file" exits 1 on n1 sh -c 'ls /run/holdfast-hooks | grep -E "^step|hooks$"'

finish
