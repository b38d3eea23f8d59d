#!/bin/bash
# released.sh - the programs of this tree open everything that the released versions stored, and offer everything that those
# offered.  tests/released/README.md describes the data.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
fixtures=$top/tests/released

# --- machines ---

copy() { # MACHINE TAR-ARGUMENT...: from the disk that the machine had under $version
    tar -C "$fixtures/$version/$1" --owner=0 --group=0 --mode=u+w,go= -cf - "${@:2}" | on "$1" tar -C / --no-overwrite-dir -xf -
}
service_files() { # NODE
    put "$1" /etc/haproxy/haproxy.cfg <"$top/tests/lab/service/haproxy.cfg" &&
        put "$1" /etc/nginx/web1.conf <"$top/tests/lab/service/web1.conf"
}
boot() { # MACHINE...: with their old disks
    local machine
    for machine; do
        copy "$machine" etc/holdfast var/lib && { [ "$machine" = arb ] || service_files "$machine"; } || return 1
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
# Revisions 0 to 13 are spread over several snapshots and logs.
has_history() {
    hf n1 --json configure history | jq -e '[range(14)] - [.revisions[].number | tonumber] == []' &&
        hf n1 configure diff 9 10 | grep cli-ban-db-on-n1
}
has_old_events() { hf n1 --json history story since=@1 | jq -e '.story[0]."time-ms" == 1798265779857'; }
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

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000 --no-start
[ "$failed" = 0 ] || finish

story "the disks of version 0.2.0"
version=0.2.0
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
check "every line of each version's offer.txt is still offered" offers_all

story "the arbiter's copy of version 0.2.0, for a node that has lost its configuration"
check "the machines get empty disks" wipe n1 n2 arb
check "n1 has only its keys" copy n1 etc/holdfast var/lib/holdfast/copy.keys var/lib/holdfast-arbiter
check "the arbiter boots with its disk" boot arb
check "n1 starts alone" lab start n1
within 20 "n1 takes the configuration from the copy" has_configuration n1

story "the backup of version 0.2.0"
check "the machines get empty disks" wipe n1 n2 arb
for n in n1 n2; do
    put $n /root/backup <"$fixtures/$version/backup"
    check "$n gets its files back" restore $n
    check "with the old lock key" on $n cmp /etc/holdfast/lock-keys/lab.key - <"$fixtures/$version/$n/etc/holdfast/lock-keys/lab.key"
done
check "the arbiter has its key" copy arb etc/holdfast
for n in arb n1 n2; do check "$n starts" lab start $n; done
within 60 "the nodes form a cluster" online n1 n1 n2
within 60 "it has quorum" is_quorate
check "the configuration is restored" restore n1
check "it is the same, word for word" has_configuration n2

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
