#!/bin/bash
# vip_hooks.sh - transition hooks: which ones run on which node, in which order, with which arguments and as which user.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"

# Each hook appends a line to a file in /tmp, which any user may write.
install_hook() { # NODE
    on "$1" sh -c 'cat >/usr/local/bin/record && chmod 755 /usr/local/bin/record && touch /etc/up' <<'SCRIPT'
#!/bin/sh
file=/tmp/ran-$1
shift
echo "$*" >>"$file"
SCRIPT
}
ran() { # NODE FILE LINES: separated by commas
    local got
    got=$(on "$1" cat "/tmp/ran-$2" 2>/dev/null | paste -sd,)
    [ "$got" = "$3" ] || { echo "$1 $2: $got"; return 1; }
}
last() { on "$1" tail -1 "/tmp/ran-$2" | grep -x "$3"; } # NODE FILE LINE
forget() { for n; do on "$n" sh -c 'rm -f /tmp/ran-*'; done; }
is_master() { on "$1" holdfast-guard --status | grep -q "^router $2: MASTER"; }
is_candidate() { on "$1" holdfast-guard --status | grep -E "^router $2: BACKUP.*priority [1-9]"; }
vip() { # ID PARAMETERS
    echo "primitive $1 ocf:holdfast:VIP params $2 op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted"
    echo "clone $1-clone $1 meta promotable=true"
}

story "two nodes with a sync group, and a VIP without an address"
check "the lab is up" lab up --nodes 2 --arbiter --lease 3000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do install_hook $n; done
{
    echo "property stonith-enabled=false"
    vip lan "ip=10.77.0.100/24 sync_group=gateway priority=150 notify='record all' group_notify='name=GW record group' \
        notify_master='user=nobody record master \$(id -un) \$(ip -o address | grep -c 10.77.0.100/)' \
        notify_backup='record backup \$(id -un) \$(umask)' notify_fault='record fault' notify_stop='sleep 0.5; record stop done'"
    vip wan "ip=10.77.0.101/24 sync_group=gateway track_script='test -e /etc/up' group_notify='name=GW record group'"
    vip float "nic=eth0 vrid=7 notify='record float' notify_backup='timeout=2 record slow began; sleep 600' \
        notify_master='record slow next \$(pgrep -cfx \"sleep 600\")'"
    echo "colocation together inf: wan-clone:Promoted lan-clone:Promoted"
    for id in lan wan float; do echo "location first-$id $id-clone role=Promoted -inf: n2"; done
} | put n1 /root/hooks.crm
check "it is configured" hf n1 --wait=60 configure load update /root/hooks.crm
within 20 "the owner began as BACKUP" ran n1 all "INSTANCE lan BACKUP 150,INSTANCE lan MASTER 150"
within 5 "notify_master ran as its user, with the address in place" ran n1 master "nobody 1"
within 5 "notify_backup ran on the other node, as root" ran n2 backup "root 0022"
within 5 "the group's hook ran once for each transition" ran n1 group "GROUP GW BACKUP 0,GROUP GW MASTER 0"
within 10 "the VIP without an address has an owner" ran n1 float "INSTANCE float BACKUP 100,INSTANCE float MASTER 100"
within 30 "and only one" ran n2 float "INSTANCE float BACKUP 100"
within 10 "the backup's notify hook has run" last n2 all "INSTANCE lan BACKUP 150"
within 10 "and so has its group's hook" last n2 group "GROUP GW BACKUP 0"
within 10 "a hook that hangs was killed before the next transition's hook ran" ran n1 slow "began,next 0"

story "a hook is changed while the VIP runs"
forget n1 n2
check "it is accepted" hf n1 --wait=30 resource param lan set notify "name=renamed record all"
check "a wrong option is refused" says "notify: expected timeout=SECONDS" hf n1 resource param lan set notify "timeout=soon true"

story "a tracked script of one member fails on the backup"
on n2 rm /etc/up
within 15 "the other member runs the changed hook, and for the fault alone" ran n2 all "INSTANCE renamed FAULT 150"

story "the daemons are restarted"
for n in n1 n2; do on $n sh -c 'pkill -KILL -x "holdfast-hookd|holdfastd"'; done
for n in n1 n2; do await_exit $n holdfastd; lab start $n; done
within 20 "both nodes are members again" online n1 n1 n2
for n in n1 n2; do within 20 "a monitor starts holdfast-hookd again on $n" on $n pgrep -x holdfast-hookd; done
# A monitor that comes while the new guard bids for its lock would have the VIP restarted.
check "monitors are paused" hf n1 --wait=30 configure property maintenance-mode=true
for n in n1 n2; do
    on $n sh -c 'p=$(pgrep -x holdfast-guard); kill -KILL $p; while [ -e /proc/$p ]; do sleep 0.01; done
        setsid nice -n -20 holdfast-guard --foreground >>/var/log/holdfast/holdfast-guard.log 2>&1 &'
done
within 20 "n1 is the owner" is_master n1 lan
check "monitors are resumed" hf n1 --wait=30 configure property maintenance-mode=false
on n2 touch /etc/up
within 15 "the faulty node went from FAULT to BACKUP once" ran n2 group "GROUP GW FAULT 0,GROUP GW BACKUP 0"
within 10 "its notify hook has run, too" last n2 all "INSTANCE renamed BACKUP 150"
check "the owner ran no hook" ran n1 all ""

story "a planned move"
forget n1 n2
check "n2 is allowed" hf n1 --wait=30 configure delete first-lan first-wan first-float
check "the group is moved" hf n1 --wait=30 configure location second lan-clone role=Promoted -inf: n1
within 10 "the old owner became BACKUP" ran n1 group "GROUP GW BACKUP 0"
within 10 "the new one MASTER" ran n2 group "GROUP GW MASTER 0"
within 5 "the changed hook ran for the move alone" ran n2 all "INSTANCE renamed MASTER 150"

story "the group is stopped"
check "the command returns" hf n1 --wait=60 resource stop lan-clone wan-clone
within 5 "notify_stop ran to its end" ran n2 stop "done"
for n in n1 n2; do within 5 "the group's last hook on $n" last $n group "GROUP GW STOP 0"; done

story "the owner loses power"
within 20 "n2 can take over" eval 'is_master n1 float && is_candidate n2 float'
forget n2
lab off n1 >/dev/null
within 10 "the hook runs on n2, long before the scheduler gives n1 up" ran n2 float "INSTANCE float MASTER 100"

story "the owner's guard dies"
kill_hard n2 holdfast-guard
within 10 "the hook runs when the lease ends" last n2 float "INSTANCE float BACKUP 100"
finish
