#!/bin/bash
# migration.sh - a live migration resumes where it was if its transition is aborted halfway.
. "$(dirname "$0")/../stories.sh"

# Like a virtual machine, the resource is on the target once migrate_to has ended.  The test puts it there.
agent() { # NODE
    put "$1" /usr/lib/ocf/resource.d/lab/guest <<'AGENT'
#!/bin/sh
case $1 in
meta-data)
    echo '<resource-agent name="guest"><version>1.1</version><parameters/><actions>'
    printf '<action name="%s" timeout="20s"/>' start stop monitor migrate_to migrate_from
    echo '</actions></resource-agent>'
    exit 0 ;;
monitor) [ -e /run/guest ] || exit 7; exit 0 ;;
esac
echo "$1" >>/run/calls
while [ -e "/run/slow-$1" ]; do sleep 0.1; done
case $1 in
start) touch /run/guest ;;
stop | migrate_to) rm -f /run/guest ;;
migrate_from) [ -e /run/guest ] ;;
esac
AGENT
    on "$1" chmod 755 /usr/lib/ocf/resource.d/lab/guest
}
calls() { on "$1" cat /run/calls | xargs; } # NODE

disturb() { # NODE TASK: forces a new transition while NODE runs TASK
    within 30 "$1 is at $2" on "$1" grep -qx "$2" /run/calls
    check "something else changes" hf n1 node attribute n1 set disturbed "$1-$2"
    sleep 2
}

migrate() { # FROM TO TASK: TASK is the step to disturb
    story "from $1 to $2, with a new transition during $3"
    on "$1" sh -c ': >/run/calls; touch /run/slow-migrate_to'
    on "$2" sh -c ': >/run/calls; touch /run/slow-migrate_from'
    check "$2 may have it" hf n1 --wait=60 node online "$2"
    check "$1 is to be emptied" hf n1 node standby "$1"
    within 30 "$1 begins to send it" on "$1" grep -qx migrate_to /run/calls
    on "$2" touch /run/guest
    [ "$3" != migrate_to ] || disturb "$1" migrate_to
    on "$1" rm /run/slow-migrate_to
    [ "$3" != migrate_from ] || disturb "$2" migrate_from
    on "$2" rm /run/slow-migrate_from
    check "the cluster settles" settled n1
    equal "$1 sent it once, and cleaned up" "migrate_to stop" "$(calls "$1")"
    equal "$2 took it, without a restart" "migrate_from" "$(calls "$2")"
    check "the cluster knows where it is" located n1 vm "$2"
}

story "a resource that can migrate"
check "the lab is up" lab up --nodes 2 --token 3000
agent n1
agent n2
check "there is no fencing" hf n1 configure property stonith-enabled=false
check "it is configured" hf n1 --wait=60 configure primitive vm ocf:lab:guest meta allow-migrate=true resource-stickiness=1 \
    op migrate_to timeout=120s op migrate_from timeout=120s
check "it runs on n1" on n1 test -e /run/guest
migrate n1 n2 migrate_to
migrate n2 n1 migrate_from

story "the migration is called off after the resource has reached the target"
on n1 sh -c ': >/run/calls; touch /run/slow-migrate_to'
on n2 sh -c ': >/run/calls'
check "n2 may have it" hf n1 --wait=60 node online n2
check "n1 is to be emptied" hf n1 node standby n1
within 30 "n1 begins to send it" on n1 grep -qx migrate_to /run/calls
on n2 touch /run/guest
check "n2 may no longer have it" hf n1 node standby n2
check "n1 may keep it" hf n1 node online n1
on n1 rm /run/slow-migrate_to
check "the cluster settles" settled n1
equal "n2 stopped it" "stop" "$(calls n2)"
equal "n1 restarted it" "migrate_to stop start" "$(calls n1)"
check "the cluster knows where it is" located n1 vm n1
finish
