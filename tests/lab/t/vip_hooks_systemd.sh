#!/bin/bash
# vip_hooks_systemd.sh - hooks on machines that systemd runs: they have root's rights although the guard has a sandbox, they
# come from an import or from converting an older one, and the hooks of the stop run at shutdown.
. "$(dirname "$0")/../stories.sh"

token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE
told() { on "$1" cat /etc/told | paste -sd, | grep -Ex "$2"; }       # NODE PATTERN
conversion() { hf n1 check | sed -n 's/^ *hint: \(.* old-notify .*\)/\1/p' | grep .; }

story "a cluster"
check "the lab is up" lab up --nodes 2 --arbiter --systemd
check "setup" hf n1 setup web --arbiter arb
check "the arbiter joins" hf arb join "$(token arbiter)"
check "the node joins" hf n2 join "$(token node)"
within 60 "both nodes are members" online n1 n1 n2
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    on $n sh -c 'cat >/usr/local/bin/tell && chmod 755 /usr/local/bin/tell' <<'SCRIPT'
#!/bin/sh
echo "$*" >>/etc/told
[ "$3" != MASTER ] || systemd-run --unit=from-hook sleep 600
SCRIPT
done
refute "no hook daemon runs without hooks" on n1 pgrep -x holdfast-hookd

story "an import of two files whose hooks differ"
for each in n1:150 n2:120; do
    put n1 "/root/${each%:*}.conf" <<CONF
vrrp_instance SITE {
    interface eth0
    virtual_router_id 61
    priority ${each#*:}
    virtual_ipaddress {
        $vip/24
    }
    notify /usr/local/bin/tell
}
CONF
done
check "it is applied" hf n1 --wait=60 import /root/n1.conf --peer /root/n2.conf --apply
within 30 "n1's hook wrote to /etc, with n1's priority" told n1 "INSTANCE SITE BACKUP 150,INSTANCE SITE MASTER 150"
within 30 "n2's hook got n2's priority" told n2 ".*INSTANCE SITE BACKUP 120"
within 10 "the hook started a unit" on n1 systemctl is-active from-hook
check "the daemon is a unit of its own" on n1 systemctl is-active holdfast-hookd

story "the daemon is restarted"
on n1 rm /etc/told
check "by systemctl" on n1 systemctl restart holdfast-hookd

story "a command resource, as version 0.2.0 imported it"
put n1 /root/old.crm <<'CRM'
primitive old ocf:holdfast:VIP params ip=10.77.0.101/24 op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone old-clone old meta promotable=true
location old-prefers old-clone role=Promoted -inf: n1
primitive old-notify ocf:holdfast:command params start="echo 'up' >>/etc/old" stop="echo down >>/etc/old"
colocation old-notify-with-old inf: old-notify old-clone:Promoted
order old-notify-after-old Mandatory: old-clone:promote old-notify:start
CRM
check "it is configured" hf n1 --wait=60 configure load update /root/old.crm
within 30 "it works" on n2 grep -x up /etc/old
check "check says how to convert it" conversion
check "those commands succeed" on n1 sh -c "$(conversion)"
check "the cluster settles" settled n1
refute "check is content" conversion
equal "the conversion ran no command" up "$(on n2 cat /etc/old)"
check "the VIP is stopped" hf n1 --wait=60 resource stop old-clone
within 10 "its hook ran" on n2 grep -x down /etc/old

story "mistakes"
check "a hook with an unknown user" hf n1 --wait=60 resource param old set notify_fault "user=ghost true"
check "check names it" says "hook or step of the VIP old cannot run on n[12]: notify_fault: there is no user 'ghost'" hf n1 check
check "a VIP with neither ip nor vrid" says "needs the parameter 'ip'" hf n1 configure primitive empty ocf:holdfast:VIP

story "the owner shuts its services down"
check "holdfastd stops" on n1 systemctl stop holdfastd holdfast-hookd holdfast-guard
check "the restart repeated nothing, and the last hooks ran" told n1 "INSTANCE SITE BACKUP 150,INSTANCE SITE STOP 150"
within 10 "the other node's hook ran" told n2 ".*INSTANCE SITE MASTER 120"
finish
