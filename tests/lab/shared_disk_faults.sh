# shared_disk_faults.sh - the faults of t/shared_disk.sh, which sources this file.
#
# A fault hits $victim, which is $owner or $standby.  A fault's function returns when the cluster has
# had to react, and fails if the service is not back.  repair() then undoes all faults.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

all_faults=(
    power power:standby reset cut cut:standby cut_nodes cut_corosync cut_one_way lose_arbiter lose_lock_server lose_majority
    hang_corosync hang_corosync:standby hang_holdfastd hang_holdfastd:standby hang_guard hang_guard:standby hang_runner
    hang_lock_server hang_all hang_runner_and_cut
    kill_corosync kill_holdfastd kill_guard kill_runner kill_lock_server restart_all cut_and_kill_holdfastd cut_and_kill_guard
    stop_hangs stop_fails stop_hangs_and_cut stop_fails_and_cut
)
units=(corosync holdfast-arbiterd holdfast-guard holdfast-runner holdfastd)
takeover_s=90  # the limit for the service to come back
tempt_s=15     # longer than a takeover with a watchdog, so that a wrong one would have begun

# --- what must happen ---

comes_back() { await $takeover_s is_remounted "$@"; } # [NODE]
goes_on() { sleep "$1" && await $takeover_s is_served; } # SECONDS

# The owner's service must restart somewhere.  A node that was reset may be back in time to get it.
recovers() { if [ "$victim" = "$owner" ]; then comes_back "$@"; else goes_on $tempt_s; fi; } # [NODE]

# After a split, the idle node leaves the lock `cluster' to the owner.
owner_serves() { await $takeover_s online "$standby" "$standby" && goes_on $tempt_s; }
has_failures() { hf "$standby" --json status | jq -e '.failures != []'; }

# --- means ---

signal() { on "$victim" systemctl kill --kill-who=main --signal="$1" "${@:2}"; } # SIGNAL UNIT...
order_move() { hf "$standby" configure location away service -inf: "$owner" && touch "$scratch/moved"; }
end_move() { [ ! -e "$scratch/moved" ] || { rm "$scratch/moved" && await $takeover_s hf "$standby" configure delete away; }; }

drop_corosync() {
    lab exec "$victim" nft -f - <<'RULES'
table bridge fault {
    chain pass { type filter hook forward priority 0; udp dport 5405 drop; }
}
RULES
}

# A node that is rebooting does not answer, and needs no repair.
repair() {
    lab heal
    is_on arb || { lab on arb && lab start arb; }
    is_on "$victim" || power_on "$victim"
    lab exec "$victim" nft delete table bridge fault 2>/dev/null
    on "$victim" sh -c 'rm -f /run/stop-hangs /run/stop-fails
        pkill -CONT "^(corosync|holdfast)"
        systemctl --no-block start "$@"' sh "${units[@]}" &>/dev/null
    end_move
}

# --- power and network ---

fault_power() { lab off "$victim" && recovers "$standby"; }
fault_reset() { lab off "$victim" && power_on "$victim" && recovers; }
fault_cut() { lab cut "$victim" all && recovers "$standby"; }
fault_cut_nodes() { lab cut n1 n2 && owner_serves; }
fault_cut_corosync() { drop_corosync && owner_serves; }
fault_cut_one_way() { lab cut "$victim" all --one-way && recovers "$standby"; }
fault_lose_arbiter() { lab off arb && goes_on 5; }
fault_lose_lock_server() { on "$victim" systemctl stop holdfast-arbiterd && goes_on 5; }

# No node can hold a lock, so the service comes back only after the repair.
fault_lose_majority() { lab cut arb all && lab cut n1 n2 && sleep $tempt_s; }

# --- daemons that hang ---

fault_hang_corosync() { signal STOP corosync && recovers; }
# systemd may restart the daemon just in time to prevent the reset.
fault_hang_holdfastd() { signal STOP holdfastd && goes_on $((2 * tempt_s)); }
fault_hang_guard() { signal STOP holdfast-guard && recovers; }
fault_hang_runner() { signal STOP holdfast-runner && goes_on $tempt_s; }
fault_hang_lock_server() { signal STOP holdfast-arbiterd && goes_on 5; }
fault_hang_all() { signal STOP "${units[@]}" && recovers; }
fault_hang_runner_and_cut() { signal STOP holdfast-runner && fault_cut; }

# --- daemons that die; systemd restarts all but corosync ---

fault_kill_corosync() { signal KILL corosync && sleep 5; }
fault_kill_holdfastd() { signal KILL holdfastd && goes_on 8; }
fault_kill_guard() { signal KILL holdfast-guard && goes_on 8; }
fault_kill_runner() { signal KILL holdfast-runner && goes_on 5; }
fault_kill_lock_server() { signal KILL holdfast-arbiterd && goes_on 5; }
fault_restart_all() { on "$victim" /usr/libexec/holdfast/restart && goes_on 5; }
fault_cut_and_kill_holdfastd() { lab cut "$victim" all && signal KILL holdfastd && recovers "$standby"; }
fault_cut_and_kill_guard() { lab cut "$victim" all && signal KILL holdfast-guard && recovers "$standby"; }

# --- stops that leave the writer running; its stop timeout is 10 s ---

after_failure() { await $takeover_s has_failures && goes_on $tempt_s; }

fault_stop_hangs() { on "$victim" touch /run/stop-hangs && order_move && after_failure; }
fault_stop_fails() { on "$victim" touch /run/stop-fails && order_move && after_failure; }
fault_stop_hangs_and_cut() { on "$victim" touch /run/stop-hangs && fault_cut; }
fault_stop_fails_and_cut() { on "$victim" touch /run/stop-fails && fault_cut; }
