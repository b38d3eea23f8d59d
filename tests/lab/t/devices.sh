#!/bin/bash
# devices.sh [all] - the agents of Debian's fence-agents against devices that speak IPMI and SNMP, and fail as real ones do.
#
# In each scenario n2 runs the resource and is cut off.  Until it is dead n1 must not start it, and `status` has to say why.
# Without `all`, only the first scenarios run.
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"
. "$(dirname "$0")/../rack.sh"
need ipmi_sim ipmitool snmpd snmpwalk fence_ipmilan fence_apc_snmp fence_dummy fence_heuristics_ping

configure() { printf '%s\n' "$@" | hf n1 --wait=120 configure load update -; } # LINE...
boot_id() { on "$1" cat /proc/sys/kernel/random/boot_id; }                     # NODE
rebooted() { local now && now=$(boot_id n2) && [ "$now" != "$boot" ]; }
in_history() { equal_text "$(hf n1 fence history n2)" "$1"; }                  # PATTERN

revive() {
    lab heal
    is_on n2 || lab on n2
    await 60 online n1 n1 n2 && await 60 marked n2 && await 60 settled n1 && hf n1 fence clear && forget_orders
}

begin() { # TITLE LINE...: brings n2 back with the resource, and loads these configuration lines
    story "$1"
    check "n2 runs the resource" revive
    check "the devices are configured" configure "${@:2}"
    boot=$(boot_id n2)
}

passes_test() { check "fence test: $1" equal_text "$(hf n1 fence test n2 | xargs -d '\n')" "n2: can be fenced .*$1"; } # PATTERN
fails_test() { check "fence test fails: $1" says "$1" hf n1 fence test n2; }                                    # PATTERN

is_held_up() { # PATTERN: the expected text in status
    within 40 "status says: $1" says_any n1 "Failed Fencing.* of n2 failed.*$1"
    check "n2 still runs the resource" marked n2
    check "n1 does not" unmarked n1
}

is_switched_off() { # DEVICE
    within 60 "n1 takes the resource over" marked n1
    check "n2 is off by then" is_off n2
    check "the history names $1" in_history "off of n2 success.*done by $1 on n1"
}

is_rebooted() { # DEVICE
    within 60 "n1 takes the resource over" marked n1
    within 30 "n2 has rebooted" rebooted
    equal "by these orders" "$1 off n2,$1 on n2" "$(orders)"
}

check "the lab is up" rack_up --arbiter --token 1000 --lease 1000
check "a resource that a node keeps when it is cut off" configure "$(board n1)" "$(board n2)" \
    "property stonith-enabled=true no-quorum-policy=freeze stonith-max-attempts=1000" \
    "primitive m ocf:lab:marker" "location here m 1000: n2"
[ "$failed" = 0 ] || finish

story "IPMI: a line that was copied from the other node's"
check "it has the wrong address" hf n1 resource param board-n2 set ip "$(board_address n1)"
fails_test "board-n2: FAILED: it controls the same machine as board-n1, which is used for n1"
check "no drill resets the wrong machine" says "n2 cannot be fenced" hf n1 fence test --really n2
check "a board for both nodes" configure "$(board n2 | sed 's/list=n2/list="n1 n2"/')"
fails_test "board-n2: FAILED: it controls a single machine but is also used for n1"
check "all is put right" configure "$(board n2)"
equal "nothing was switched" "" "$(orders)"

begin "IPMI: off and on again" "property stonith-action=reboot"
passes_test "board-n2: port n2 is on.*login from n1: ok"
lab cut n2 all
is_rebooted board-n2

begin "IPMI: somebody has changed the board's password" "property stonith-action=off"
check "it is changed" ipmi n2 user set password 2 another-one
fails_test "board-n2: FAILED.*Unable to obtain correct plug status"
within 10 "and status has it" says_any n1 "n2.* cannot be fenced.*Unable to obtain"
lab cut n2 all
is_held_up "board-n2.*Unable to obtain correct plug status"
for n in n1 n2; do on $n sh -c 'umask 077 && mkdir -p /etc/holdfast/secrets && echo another-one >/etc/holdfast/secrets/ipmi'; done
check "the new one is in a file" hf n1 resource param board-n2 set password @/etc/holdfast/secrets/ipmi
is_switched_off board-n2
refute "no log has either" grep -e "$password" -e another-one <(lab log n1; lab log n2)
refute "nor has the configuration the new one" grep another-one <(hf n1 configure show xml)
check "it is changed back" ipmi n2 user set password 2 "$password"
[ "${1:-}" = all ] || finish

begin "IPMI: a power cycle by the board itself" "$(board n2 method=cycle)" "property stonith-action=reboot"
lab cut n2 all
is_rebooted board-n2

begin "IPMI: a drill" "$(board n2)"
check "fence test --really" hf n1 --force fence test --really n2
within 30 "n2 has rebooted" rebooted
equal "by these orders" "board-n2 off n2,board-n2 on n2" "$(orders)"

begin "IPMI: a board that says yes and does nothing" "$(board n2 disable_timeout=false power_timeout=5 pcmk_off_retries=1)" "property stonith-action=off"
relay_takes board-n2 never
passes_test "board-n2: port n2 is on"
lab cut n2 all
is_held_up "board-n2.*Timed out waiting to power OFF"
check "the board has accepted the order" equal_text "$(orders)" "^board-n2 off n2"
relay_takes board-n2 0
is_switched_off board-n2

begin "IPMI: a board that is slower than the agent's own 20 s" "$(board n2 pcmk_off_timeout=120s)"
relay_takes board-n2 35
lab cut n2 all
within 30 "status says that fencing is under way" says_any n1 "off of n2 pending"
is_switched_off board-n2
equal "one order was enough" "board-n2 off n2" "$(orders)"
relay_takes board-n2 0

begin "IPMI: the board loses power together with its machine" "$(board n2 pcmk_off_timeout=30s pcmk_off_retries=1)"
unplug "$(board_address n2)"
fails_test "board-n2: FAILED"
lab off n2 >/dev/null
within 60 "status names the board" says_any n1 "Failed Fencing.* of n2 failed.*board-n2"
check "n1 cannot know, and does not start the resource" unmarked n1
check "somebody has seen that it is off" hf n1 --force fence confirm n2
within 60 "now it does" marked n1
plug_in "$(board_address n2)"

check "a power strip" strip_up
strip="primitive strip stonith:fence_apc_snmp params ip=$strip_address community=$password power_wait=0"
begin "SNMP: the strip is the second level, behind a board without power" "$strip pcmk_host_map=n1:1;n2:2" \
    "$(board n2 pcmk_off_timeout=5s)" "fencing_topology n2: board-n2 strip"
unplug "$(board_address n2)"
lab cut n2 all
is_switched_off strip
plug_in "$(board_address n2)"

begin "SNMP: off and on again, of an outlet that the strip knows by the node's name" "$strip" "fencing_topology n2: strip" \
    "property stonith-action=reboot"
passes_test "strip.*port n2 is on"
lab cut n2 all
is_rebooted strip

begin "SNMP: an outlet that the strip does not have" "$strip pcmk_host_map=n2:web" "property stonith-action=off"
fails_test "strip.*FAILED.*web"
lab cut n2 all
is_held_up "strip.*Can't find port with name web"
check "the map is corrected" hf n1 resource param strip set pcmk_host_map n2:2
is_switched_off strip

router=10.77.0.220
plug_in $router
begin "fence_heuristics_ping: only a node that reaches the router may shoot" "$(board n2)" \
    "primitive router stonith:fence_heuristics_ping params ping_targets=$router ping_count=2 ping_good_count=1 pcmk_host_list=n2" \
    "fencing_topology n2: router,board-n2"
passes_test router
unplug $router
lab cut n2 all
is_held_up router
equal "the board got no order" "" "$(orders)"
plug_in $router
is_switched_off board-n2

printf on | put n1 /run/dummy.status
begin "fence_dummy: a level that fails, then one of two devices" \
    "primitive broken stonith:fence_dummy params type=fail pcmk_host_map=n2:1 pcmk_off_timeout=5s" \
    "primitive dummy stonith:fence_dummy params status_file=/run/dummy.status pcmk_host_list=n2" \
    "fencing_topology n2: broken dummy,board-n2"
lab cut n2 all
is_switched_off board-n2
equal "the dummy was switched, too" off "$(on n1 cat /run/dummy.status)"
finish
