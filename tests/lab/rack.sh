# rack.sh - the fence devices of a rack, for a lab of two nodes made with --fence; sourced after stories.sh and marker.sh.
#
# Each node has a management board (OpenIPMI's ipmi_sim; 10.77.0.21N for nN), and an outlet of a power strip (net-snmp's
# snmpd; 10.77.0.210).  They run in the machine `client`, and switch by tools/lab-relay.
# shellcheck shell=bash disable=SC2154
relays=$share/relays
password=open-sesame
strip_address=10.77.0.210

board_address() { echo "10.77.0.21${1#n}"; }                            # NODE
plug_in() { on client ip address add "$1/24" dev eth0; }                # ADDRESS: connects that device
unplug() { on client ip address del "$1/24" dev eth0; }                 # ADDRESS
relay_takes() { mkdir -p "$relays" && echo "$2" >"$relays/$1.takes"; }  # DEVICE SECONDS|never
orders() { paste -sd, "$relays/orders"; }                               # the commands that the devices have accepted
forget_orders() { : >"$relays/orders"; }
is_on() { lab pid "$1" >/dev/null 2>&1; }                               # NODE
is_off() { ! is_on "$1"; }                                              # NODE

ipmi() { # NODE ARG...: ipmitool, to its board
    on client ipmitool -I lanplus -C 3 -H "$(board_address "$1")" -U admin -P admin "${@:2}"
}

board_up() { # NODE
    put client "/etc/ipmi/$1.conf" <<CONF
name "$1"
set_working_mc 0x20
startlan 1
    addr $(board_address "$1") 623
    priv_limit admin
    allowed_auths_admin md5
    guid 0000000000000000000000000000000${1#n}
endlan
chassis_control "/usr/bin/lab-relay board-$1 $1"
user 2 true "ops" "$password" admin 10 md5
user 3 true "admin" "admin" admin 10 md5
CONF
    put client /etc/ipmi/board.emu <<'CONF'
mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 1 1 0 0x80 0 0
mc_enable 0x20
CONF
    relay_takes "board-$1" 0
    plug_in "$(board_address "$1")"
    on client sh -c "ipmi_sim -n -c /etc/ipmi/$1.conf -f /etc/ipmi/board.emu -s /run </dev/null >/var/log/board-$1.log 2>&1 &"
    await 10 ipmi "$1" chassis power status
}

board() { # NODE [PARAMETER...]: its line of the configuration
    echo "primitive board-$1 stonith:fence_ipmilan params ip=$(board_address "$1") lanplus=1 cipher=3" \
        "username=ops password=$password power_wait=0 pcmk_host_list=$1 ${*:2}"
}

strip_up() {
    put client /etc/snmp/strip.conf <<CONF
agentaddress udp:$strip_address:161
rwcommunity $password 10.77.0.0/24
pass .1.3.6.1.4.1.318 /usr/bin/lab-outlets
CONF
    relay_takes strip 0
    plug_in $strip_address
    on client env MIBS= snmpd -C -c /etc/snmp/strip.conf -I system_mib,vacm_conf,pass -Lf /var/log/strip.log &&
        await 10 on client snmpwalk -v 1 -c $password $strip_address .1.3.6.1.4.1.318
}

rack_up() { # LAB-OPTION...: two nodes with the agent of marker.sh, and their boards
    lab up --nodes 2 --fence "$@" && agent n1 && agent n2 && board_up n1 && board_up n2 && forget_orders
}
