#!/bin/bash
# alerts.sh - tests mail, webhooks and Debian's copies of Pacemaker's alert agents while a VIP's owner is fenced,
# and while the cluster loses quorum.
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
prints() { "${@:2}" >"$scratch/output"; grep -E -- "$1" "$scratch/output" || ! cat "$scratch/output"; } # PATTERN COMMAND...
received() { on client cat "/root/inbox/$1"; } # NAME
mailed() { prints "$2" received "$1"; } # NAME PATTERN
answer() { on client sh -c "echo $2 >/root/inbox/$1.status"; } # NAME STATUS; 0 accepts again
posted() { received hook | jq -se "$1" || { received hook | jq -r .text; false; }; } # FILTER
undelivered() { hf n1 --json status | jq -e "[.findings[] | select(.code == \"alert-undelivered\").subject] | unique == $1"; }
hides_url() { ! "$@" 2>&1 | grep -a ZqX; }
coordinator() { hf "$1" cluster status | awk '/^Coordinator:/ { print $2 }'; }

story "two nodes with a power switch and a VIP"
check "the lab is up" lab up --nodes 2 --arbiter --fence --lease 1000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    check "the agents are on $n" agents $n
done
put client /root/receivers.py <"$top/tests/lab/receivers.py"
on client sh -c 'setsid python3 /root/receivers.py 10.77.0.250 /root/inbox </dev/null >/dev/null 2>&1 &'
within 20 "the receivers listen" on client test -d /root/inbox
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
alert mail smtp attributes server=10.77.0.250 from=ha@example.org to "night@example.org, day@example.org"
alert events smtp attributes server=10.77.0.250 select nodes fencing to events@example.org
alert chat webhook attributes template=slack authorization="Bearer ZqXbearer" to http://10.77.0.250:8080/chat/ZqXchat
CRM
check "a webhook" hf n1 configure alert hook webhook to 'http://ZqXuser:ZqXword@10.77.0.250:8080/hook/ZqXpath?a=ZqXquery'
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

story "alert test"
results=$(hf n2 --json alert test 2>/dev/null)
equal "it fails if one alert does" 1 $?
equal "and names that alert" slow "$(jq -r '.deliveries[] | select(.result == "failed").alert' <<<"$results")"
check "the mail arrived" mailed day '^Subject: \[lab\] TEST'
check "from the configured sender" mailed night '^From: ha@example.org'
check "the request arrived" posted 'any(.kind == "test" and .cluster == "lab" and .node == "n2")'
check "Slack's form arrived" mailed chat '^\{"text":"\[lab\] TEST'
check "with its credentials" mailed chat.headers '^Authorization: Bearer ZqXbearer'
check "the agent ran" told n2 rack '^hacluster node'
check "the results hide the URLs" hides_url echo "$results"
check "one alert can be tested" hf n1 alert test mail
refute "an unknown one cannot" hf n1 alert test nothing
check "the slow agent is deleted" hf n1 configure delete slow

story "the owner of the VIP freezes while two recipients are refused temporarily"
answer night 450
answer hook 429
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

moved="$vip moved from $owner to $other \(.*outage at most [0-9.]+ s\)"
within 60 "a mail reports the failover" mailed day "$moved"
within 60 "and the fencing" mailed day "$owner was fenced"
within 30 "a selection still gets its events" mailed events "Node $owner is now lost"
within 60 "the failing deliveries are findings" undelivered '["hook", "mail"]'
answer night 0
answer hook 0
check "a test on the sender succeeds" hf "$other" alert test
within 30 "the refused mail is delivered" mailed night "$moved"
within 30 "so is the refused request" mailed hook "$moved"
equal "the other recipient got no duplicate" "" "$(received day | grep -E "^[-0-9]+ [0-9:]+  $moved" | sort | uniq -d)"
within 60 "the findings are gone" undelivered '[]'
within 60 "the recovery is reported" posted 'map(select(.kind == "health")) | last.verdict == "healthy"'
refute "routine successes are not mailed" mailed day ': OK'
within 30 "the timeline has the failover" prints "$moved" hf "$other" history story

story "the URLs stay secret"
check "in the log" hides_url lab log "$other"
check "in the timeline" hides_url hf "$other" history story
check "a report is written" hf "$other" report /root/report.tar.gz
check "in the report" hides_url on "$other" tar xzOf /root/report.tar.gz

story "the sender and the arbiter fail"
lab off arb >/dev/null
within 60 "the arbiter's loss is mailed" mailed day '^Subject: \[lab\] DEGRADED: .*arbiter'
within 30 "and is in the timeline" prints 'cluster lab is DEGRADED: .*arbiter' hf "$owner" history story
lab off "$other" >/dev/null
within 60 "the last node mails the outage" mailed day "^Subject: \[lab\] DOWN: there is no quorum, and $vip is not served"
within 30 "and posts it" posted 'last | .verdict == "down" and any(.findings[]; .code == "no-quorum" and .remedy != null)'
within 30 "the timeline has the verdict" prints 'cluster lab is DOWN: .*no quorum' hf "$owner" history story
finish
