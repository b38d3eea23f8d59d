#!/bin/bash
# released.sh - the programs of this tree open everything that the released versions stored, and offer everything that those
# offered.  tests/released/README.md describes the data.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
fixtures=$top/tests/released
managed=/etc/shop/shop.conf
delays=/var/lib/holdfast/delays
yesterday=$(($(date +%s) / 86400 - 1))
declare -A last_revision=([0.2.0]=13 [0.3.0]=17) ban_revision=([0.2.0]=10 [0.3.0]=14)
declare -A first_event_ms=([0.2.0]=1798265779857 [0.3.0]=1798571741360)

# --- machines ---

copy() { # MACHINE TAR-ARGUMENT...: from the disk that the machine had under $version
    tar -C "$fixtures/$version/$1" --owner=0 --group=0 --mode=u+w,go= -cf - "${@:2}" | on "$1" tar -C / --no-overwrite-dir -xf -
}
service_files() { # NODE
    put "$1" /etc/haproxy/haproxy.cfg <"$top/tests/lab/service/haproxy.cfg" &&
        put "$1" /etc/nginx/web1.conf <"$top/tests/lab/service/web1.conf"
}
# Delays expire after 30 days, so the old ones are dated yesterday.
old_delays() { sed "s/^[0-9]\+/$yesterday/" "$fixtures/$version/$1$delays"; } # NODE
boot() { # MACHINE...: with their old disks
    local machine
    for machine; do
        copy "$machine" etc/holdfast var/lib && { [ "$machine" = arb ] || service_files "$machine"; } || return 1
        [ ! -e "$fixtures/$version/$machine$delays" ] || old_delays "$machine" | put "$machine" $delays || return 1
    done
    for machine; do lab start "$machine" || return 1; done
}
wipe() { # MACHINE...
    local machine
    for machine; do lab off "$machine" || return 1; done
    for machine; do lab on "$machine" --wipe || return 1; done
}

# --- checks ---

has_configuration() { # NODE
    hf "$1" configure show | diff "$fixtures/$version/configuration.crm" - &&
        hf "$1" configure show xml | diff "$fixtures/$version/configuration.xml" -
}
# A restore pushes the managed files again, which gives the property holdfast-files a new serial number and digest.
without_files_stamp() { sed -E '/holdfast-files/ s/[0-9]+:[0-9]+:[0-9a-f]{64}/STAMP/' "$@"; }
has_restored_configuration() { # NODE
    diff <(without_files_stamp "$fixtures/$version"/configuration.{crm,xml}) \
        <({ hf "$1" configure show && hf "$1" configure show xml; } | without_files_stamp)
}
# The revisions are spread over several snapshots and logs.
has_history() {
    local ban=${ban_revision[$version]}
    hf n1 --json configure history | jq -e "[range(${last_revision[$version]} + 1)] - [.revisions[].number | tonumber] == []" &&
        hf n1 configure diff $((ban - 1)) "$ban" | grep cli-ban-db-on-n1
}
has_old_events() { hf n1 --json history story since=@1 | jq -e ".story[0].\"time-ms\" == ${first_event_ms[$version]}"; }
# Only n2 logged these moves, and the timeline can merge them only if it reads their typed records.
has_old_failover() {
    hf n1 history story since=@1 | grep -F '10.77.0.101 and 10.77.0.102 moved from n1 to n2 (n1 stopped responding; outage at most 1.1 s)'
}
managed_versions() { hf "$1" --json file history $managed | jq '.versions[].version' | xargs; } # NODE
managed_file_reads() { # TEXT
    local n
    for n in n1 n2; do
        on $n cmp $managed - <<<"$1" && on $n stat -c '%a %U:%G' $managed | grep -x '640 root:root' || return 1
    done
}
has_extended_delays() { # NODE
    on "$1" cat $delays >"$scratch/delays" && old_delays "$1" >"$scratch/old-delays" || return 1
    ! grep -vxFf "$scratch/delays" "$scratch/old-delays" && grep -vxFf "$scratch/old-delays" "$scratch/delays"
}
counts_round_trips() { # NODE
    local recorded
    recorded=$(on "$1" cat $delays | awk '$2 == "round-trip" { sum += $4 } END { print sum }')
    hf "$1" --json lease | jq -e ".\"round-trips\".count == $recorded"
}
has_probed() { # NODE RESOURCE...
    local resource
    lab log "$1" >"$scratch/log"
    for resource in "${@:2}"; do
        grep -aq ": $resource: monitor every 0 ms: done" "$scratch/log" || { grep -a 'holdfast-runner\|warning' "$scratch/log"; return 1; }
    done
}
# A record that the daemon cannot parse stays in the file. Every resource's record has the parameter crm_feature_set.
has_no_start_records() { exits 1 on "$1" grep -c crm_feature_set /var/lib/holdfast/started; } # NODE
# A lock that the servers had forgotten would have term 1 again.
terms_continue() {
    { hf n1 --json status; hf n2 --json status; } | jq -se '[.[].guard.locks[] | select(.owned).term] | length > 0 and min > 1'
}
# One instance of a clone is enough: on a busy machine, another may exceed the old configuration's start timeout.
all_run() {
    hf n1 --json status | jq -e '.resources | all([., .members[]] | any(.active and .failed == false or .disabled))'
}
proxy_answers() { hf n1 --json haproxy status | jq -e '[.proxies[].servers[]?] != []'; }
offers_all() {
    "$fixtures/offer" >"$scratch/offer" || return 1
    ! cat "$fixtures"/*/offer.txt | grep -vxFf "$scratch/offer"
}
api_status() { on n1 curl -s -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $1" http://127.0.0.1:7480/api/v1/status; } # TOKEN
is_quorate() { hf n1 --json cluster status | jq -e .quorate; }
web_answers() { on n1 curl -fsS -o /dev/null http://127.0.0.1:7480/api/v1/openapi.json; }
restore() { on "$1" sh -c 'echo "released passphrase" | holdfast restore /root/backup --passphrase -'; } # NODE

cluster_opens() {
    for n in n1 n2; do within 60 "$n is in the cluster" online $n n1 n2; done
    for n in n1 n2; do check "$n has the configuration, word for word" has_configuration $n; done
    within 60 "a client is served" served
}

disks_open() {
    story "the disks of version $version"
    check "the machines boot with them" boot arb n1 n2
    cluster_opens
    within 60 "every enabled resource runs" all_run
    within 60 "HAProxy on n1 lists its servers" proxy_answers
    check "the configuration history is complete" has_history
    check "the event log still begins with the old cluster's start" has_old_events
    within 30 "the lock terms continue after the stored ones" terms_continue
    check "the web server is switched on" hf n1 web on
    within 30 "it answers" web_answers
    equal "the API accepts the old token" 200 "$(api_status "$(cat "$fixtures/$version/token")")"
    equal "and refuses another one" 401 "$(api_status "$(tr 0-9 1-90 <"$fixtures/$version/token")")"
}

arbiter_copy_opens() {
    story "the arbiter's copy of version $version, for a node that has lost its configuration"
    check "the machines get empty disks" wipe n1 n2 arb
    check "n1 has only its keys" copy n1 etc/holdfast var/lib/holdfast/copy.keys var/lib/holdfast-arbiter
    check "the arbiter boots with its disk" boot arb
    check "n1 starts alone" lab start n1
    within 20 "n1 takes the configuration from the copy" has_configuration n1
}

# The cluster has no resources until the second restore, so only the file `started' can make a node probe them.
backup_opens() {
    local n
    story "the backup of version $version, and its records of started resources"
    check "the machines get empty disks" wipe n1 n2 arb
    for n in n1 n2; do
        put $n /root/backup <"$fixtures/$version/backup"
        check "$n gets its files back" restore $n
        check "with the old lock key" on $n cmp /etc/holdfast/lock-keys/lab.key - <"$fixtures/$version/$n/etc/holdfast/lock-keys/lab.key"
        check "$n has the old records" copy $n var/lib/holdfast/started
    done
    check "the arbiter has its key" copy arb etc/holdfast
    for n in arb n1 n2; do check "$n starts" lab start $n; done
    within 60 "the nodes form a cluster" online n1 n1 n2
    within 60 "it has quorum" is_quorate
    for n in n1 n2; do
        within 30 "$n probes the recorded resources" has_probed $n vip proxy web1 shop haproxy
        within 30 "and drops every record, because nothing runs" has_no_start_records $n
    done
    check "the configuration is restored" restore n1
    check "it is the same, word for word" has_restored_configuration n2
}

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000 --no-start
[ "$failed" = 0 ] || finish

version=0.3.0
disks_open
check "the event log has the old failover, with its cause and outage" has_old_failover
put n1 /root/description <"$fixtures/$version/configuration.short"
check "'apply --check' finds the old description unchanged" hf n1 apply --check /root/description
# This configuration has every kind of object that the earlier ones have, so the JSON keys of all versions appear.
check "every line of each version's offer.txt is still offered" offers_all
for n in n1 n2; do equal "$n lists both versions of the managed file" "2 1" "$(managed_versions $n)"; done
check "n1 installs the current version" hf n1 file restore $managed
check "it reads 'second' on both nodes" managed_file_reads second
check "n2 installs the first version" hf n2 file restore $managed --to 1
check "it reads 'first' on both nodes" managed_file_reads first
for n in n1 n2; do
    within 30 "$n adds new delays to the old ones" has_extended_delays $n
    within 10 "and 'lease' counts them all" counts_round_trips $n
done
arbiter_copy_opens
backup_opens
check "the managed file is restored too" managed_file_reads second

version=0.2.0
check "the machines get empty disks" wipe n1 n2 arb
disks_open
arbiter_copy_opens
backup_opens

story "the disks of version 0.1.0"
version=0.1.0
check "the machines get empty disks" wipe n1 n2 arb
check "the machines boot with the old ones" boot arb n1 n2
cluster_opens
within 60 "the address is where it had been moved to" has_vip n2
check "the configuration takes a change" hf n1 --wait=60 resource start db
lab off n2 >/dev/null
within 30 "the lock servers give the address to the survivor" has_vip n1
finish
