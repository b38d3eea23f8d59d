# kernels.sh - two nodes with kernels of their own (tools/lab-kernel), and an arbiter; sourced after stories.sh, marker.sh and
# rack.sh.  The lab still controls cables and power.  `on` and `hf` run their commands inside those kernels.
# shellcheck shell=bash disable=SC2154
need linux.uml ipmi_sim ipmitool fence_ipmilan

on() { # NODE CMD...
    if [ -e "$scratch/$1.kernel" ]; then lab exec "$1" lab-kernel exec "${@:2}"; else lab exec "$@"; fi
}
hf() { on "$1" holdfast "${@:2}"; }                                                  # NODE ARG...
resets() { cut -d' ' -f3 "$share/resets" | xargs; }                                  # the nodes that were reset, in order
were_reset() { equal_text "$(resets)" "^$*\$"; }                                     # NODE...
forget_resets() { : >"$share/resets"; }
both_there() { sleep 2 && online n2 n1 n2 && online n1 n1 n2 && settled n1; }
freeze() { on "$1" sh -c 'echo 1 >/sys/fs/cgroup/system.slice/cgroup.freeze'; }      # NODE: freezes all its daemons

# Reads the agents' log, because a command inside such a kernel takes most of a second.
runs_on() { equal_text "$(grep ' start ' "$share/marker.log" | tail -1)" " start $1"; } # NODE

power_on() { # NODE
    { is_on "$1" || lab on "$1"; } && touch "$scratch/$1.kernel" && lab exec "$1" lab-kernel run
}

# Uses --force because, on a busy host, an agent's meta-data action can time out in these kernels.
configure() { # NODE: from standard input
    cat >"$share/update.crm" && hf "$1" --force --wait=300 configure load update /mnt/update.crm
}

# Removes the host's services and settings.  On hostfs root owns all files, so the lock server must run as root.
install_system() { # NODE
    on "$1" sh -e <<'SCRIPT'
rm -rf /etc/systemd/system/*
lab-kernel prepare
mkdir /etc/systemd/system/holdfast-arbiterd.service.d
printf '[Service]\nDynamicUser=no\nUser=root\nGroup=root\n' >/etc/systemd/system/holdfast-arbiterd.service.d/lab.conf
sed -i '/^priority/d' /etc/holdfast/guard.conf
systemctl -q mask dbus.service dbus.socket
systemctl -q enable holdfast-guard holdfastd
SCRIPT
}

kernels_lab() { # the machines, not yet booted
    rack_up --arbiter --no-start --token 5000 --lease 3000 && lab start arb && truncate -s 4M "$share/disk" &&
        forget_resets && install_system n1 && install_system n2
}

# Only Holdfast will load softdog.  The blacklist is Ubuntu's, which keeps modules-load.d from loading it.
leave_softdog_unloaded() { # NODE: before its kernel boots
    printf 'options softdog soft_panic=1\nblacklist softdog\n' | put "$1" /etc/modprobe.d/lab-softdog.conf
}

# The machines of a cluster without fence devices, not yet booted.  max-hold allows the node lease with a watchdog.
unfenced_kernels_lab() { # LAB-OPTION...
    local n
    lab up --nodes 2 --arbiter --no-start --max-hold 20000 "$@" || return 1
    truncate -s 32M "$share/disk" && forget_resets || return 1
    for n in n1 n2; do agent $n && install_system $n && leave_softdog_unloaded $n || return 1; done
}
