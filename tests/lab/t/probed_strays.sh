#!/bin/bash
# probed_strays.sh - the owner's instance keeps running when a probe finds a second one.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

instances() { echo "$(invocation "$owner" shop) $(invocation "$owner" worker)"; }

begin() { # STORY
    story "$1, with $owner as the owner"
    before=$(instances)
}

conclude() {
    within 30 "the backup stops the gated unit" is_down "$backup" shop
    within 30 "and the ungated one" is_down "$backup" worker
    within 30 "the cluster is healthy" hf n1 --wait=60 cluster health
    equal "the owner's instances have not restarted" "$before" "$(instances)"
}

units_cluster
printf '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080\nExecStop=/bin/sleep 3\n' | put_unit shop.service
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 2\n' | put_unit worker.service
check "a gated unit" hf n1 --wait=60 configure service shop with vip gated=true
check "an ungated unit" hf n1 --wait=60 configure service worker with vip gated=false

for pair in n1:n2 n2:n1; do
    owner=${pair%:*} backup=${pair#*:}
    check "the VIP is on $owner" hf n1 --wait=60 resource move vip "$owner"

    begin "a refresh"
    check "it follows a start by hand" on "$backup" sh -c 'systemctl start shop worker && holdfast resource refresh'
    conclude

    for command in "holdfast resource refresh" /usr/libexec/holdfast/restart; do
        begin "$command in maintenance"
        check "maintenance begins" hf n1 --wait=60 maintenance on
        check "the command follows a start by hand" on "$backup" sh -c "systemctl start shop worker && $command"
        within 30 "status shows the stop of the gated unit" status_has "shop is active on both.*being stopped"
        check "maintenance ends" hf n1 --wait=60 maintenance off
        conclude
    done
done
finish
