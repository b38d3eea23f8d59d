#!/bin/bash
# alerts.sh - tests mail alerts and Debian's copies of Pacemaker's alert agents while a VIP's owner freezes and is
# fenced.
. "$(dirname "$0")/../stories.sh"
samples=/usr/share/pacemaker/alerts
[ -e $samples/alert_file.sh.sample ] || { fail "$samples is there (tests/packages)"; finish; }

agents() { # NODE: installs the sample agents, with stand-ins for the mail and SNMP commands
    on "$1" sh -s <<'SH'
mkdir -p /var/lib/alerts /var/log/alerts
chown hacluster /var/log/alerts
for a in file smtp snmp; do
    install -m 755 /usr/share/pacemaker/alerts/alert_$a.sh.sample /var/lib/alerts/$a || exit 1
done
program() { cat >"$1" && chmod 755 "$1"; }
program /usr/local/bin/sendmail <<'X'
#!/bin/sh
cat >>/var/log/alerts/sendmail
X
program /var/lib/alerts/trap <<'X'
#!/bin/sh
echo "$*" >>/var/log/alerts/traps
X
program /var/lib/alerts/env <<'X'
#!/bin/sh
echo "$(id -un) $CRM_alert_kind $CRM_alert_attribute_name=$CRM_alert_attribute_value $colour" >>"$CRM_alert_recipient"
X
program /var/lib/alerts/slow <<'X'
#!/bin/sh
sleep 1000 &
wait
X
SH
}
told() { on "$1" grep -qE -- "$3" "/var/log/alerts/$2"; } # NODE FILE PATTERN
mailed() { on "$1" sh -c "cat /var/mails/*" | grep -qE -- "$2"; } # NODE PATTERN
mail_server() { # NODE [REFUSALS]
    on "$1" sh -c "setsid python3 /root/smtpd.py 2525 /var/mails ${2:-0} </dev/null >/dev/null 2>&1 &"
}
coordinator() { hf "$1" cluster status | awk '/^Coordinator:/ { print $2 }'; }

story "two nodes with a power switch and a VIP"
check "the lab is up" lab up --nodes 2 --arbiter --fence --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    check "the agents are on $n" agents $n
    put $n /root/smtpd.py <"$top/tests/lab/smtpd.py"
done
check "a configuration with alerts" hf n1 --force --wait=60 configure load update - <<'CRM'
primitive power stonith:fence_lab params socket=/mnt/power.sock password=open-sesame
primitive d1 ocf:pacemaker:Dummy op monitor interval=10s
location d1-here d1 10: n1
alert file /var/lib/alerts/file to /var/log/alerts/log
alert post /var/lib/alerts/smtp to night@example.org
alert trap /var/lib/alerts/snmp attributes trap_binary=/var/lib/alerts/trap to 10.77.0.250
alert rack /var/lib/alerts/env select attributes { rack } attributes colour=red to { /var/log/alerts/rack } \
    to { /var/log/alerts/blue attributes colour=blue } to { /var/log/alerts/off meta enabled=false }
alert slow /var/lib/alerts/slow select resources meta timeout=1s
alert mail smtp attributes server=127.0.0.1:2525 from=ha@example.org to night@example.org
CRM
check "a VIP" hf n1 --wait=60 configure vip $vip/24
[ "$failed" = 0 ] || finish

story "Pacemaker's agents say what they say under Pacemaker"
within 20 "a file has the start" told n1 log "Resource operation 'start' for 'd1' on 'n1': OK"
within 20 "a mail has the cluster's name" told n1 sendmail "^Subject: .* lab: Resource operation 'start' for 'd1' on 'n1': OK"
within 20 "an SNMP station has it" told n1 traps "NotificationResource s d1 .*Operation s start "
refute "n2 does not tell of what ran on n1" told n2 log "'d1'"
within 20 "an agent that does not end is ended" sh -c 'lab log n1 holdfastd | grep -q "alert slow: .* took longer than 1000 ms"'
within 20 "with what it started" sh -c '! lab exec n1 pgrep -u hacluster -f "^sleep 1000"'

story "attributes are told of by one node, to the recipients that want it"
check "the rack of n2" hf n1 node attribute n2 set rack "7 left"
check "something else" hf n1 node attribute n2 set room 3
dc=$(coordinator n1)
within 20 "the agent is not root, and has its own settings" told "$dc" rack '^hacluster attribute rack=7 left red$'
within 20 "the second recipient has others" told "$dc" blue '^hacluster attribute rack=7 left blue$'
equal "once, and nothing else" 1 "$(for n in n1 n2; do on $n cat /var/log/alerts/rack 2>/dev/null; done | wc -l)"
refute "nothing goes to the third" on "$dc" test -e /var/log/alerts/off

story "there is no mail server; the owner of the VIP freezes"
within 30 "the arbiter has a copy" arbiter_has_copy
owner=$(if has_vip n1; then echo n1; else echo n2; fi)
other=$([ "$owner" = n1 ] && echo n2 || echo n1)
lab stop "$owner" >/dev/null
within 30 "the address moved" has_vip "$other"
within 30 "that it moved by itself is told" told "$other" log "'promote' for 'vip' on '$other': OK"
within 30 "that the node is lost" told "$other" log "Node '$owner' is now 'lost'"
within 60 "that it was fenced" told "$other" log "Fencing Operation .* of $owner by power for .*: OK"
within 60 "the node is back" online "$other" n1 n2
within 30 "and that is told" told "$other" log "Node '$owner' is now 'member'"

story "the mail server comes, refuses, and takes"
mail_server "$other" 1
within 90 "a mail tells of the loss" mailed "$other" "Node $owner is now lost"
within 60 "the fencing is told, too, in it or in the next" mailed "$other" "Fencing: Operation .* of $owner"
check "it comes from whom it should" mailed "$other" '^MAIL FROM:<ha@example.org>'
check "the log says which alert had to wait" sh -c "lab log $other holdfastd | grep -q 'alert mail: the mail is not sent yet'"

story "a mail server that says nothing holds nothing up"
on "$other" pkill -f smtpd.py
on "$other" sh -c 'setsid python3 -c "
import socket, time
s = socket.socket(); s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.bind((\"127.0.0.1\", 2525)); s.listen(9); time.sleep(600)" </dev/null >/dev/null 2>&1 &'
check "a resource is stopped" hf "$other" --wait=60 resource stop d1
sending() { on n1 pgrep -x holdfast-mail || on n2 pgrep -x holdfast-mail; }
within 30 "a mail is on its way" sending
check "the cluster works meanwhile" hf "$other" --wait=60 resource start d1
check "the mail still is" sending
finish
