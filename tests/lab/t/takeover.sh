#!/bin/bash
# takeover.sh - without a fence device, a lost node's resources restart elsewhere only when they can no longer be
# running there.  status shows the remaining time.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/marker.sh"

says_when() { says_any "$1" "m is waiting: .*may run on $2( for (at least )?another [0-9]+ s|, which .* still holds its node lease)"; } # ASKED NODE
started_on() { grep -c " start $1" "$share/marker.log"; }

marker_up --lease 1000 --token 1000
check "its stop is given 10 s" hf n1 --wait=60 configure load update - <<<'primitive m ocf:lab:marker op monitor interval=1s timeout=10s op stop timeout=10s'
within 20 "it runs" eval 'marked n1 || marked n2'
within 30 "the arbiter has a copy" arbiter_has_copy

story "its node is cut off, and takes 8 s to stop it"
a=$(marked n1 && echo n1 || echo n2) b=$(other "$a")
on "$a" touch /run/marker-slow
lab cut "$a" all
within 15 "status says what it waits for" says_when "$b" "$a"
within 60 "it runs on the other node" marked "$b"
check "and has stopped on the first" unmarked "$a"
check "never both" never_two
lab heal
within 60 "healed, they are one cluster" whole
on "$a" rm /run/marker-slow

story "its machine loses power, and somebody says so"
before=$(started_on "$a")
refute "not while it is reachable" hf "$a" fence confirm "$b"
power_off "$b"
within 15 "it is waited for" says_when "$a" "$b"
equal "nobody starts it meanwhile" "$before" "$(started_on "$a")"
check "somebody has seen that it is off" hf "$a" fence confirm "$b"
within 5 "it runs on the other node" marked "$a"
check "never both" never_two
check "the machine is back" lab on "$b"
agent "$b"
within 60 "they are one cluster" whole

story "it may run twice for a moment: nobody waits"
check "requires=quorum" hf "$a" --wait=60 resource meta m set requires quorum
before=$SECONDS
power_off "$a"
within 20 "it runs on the other node" marked "$b"
echo "        after $((SECONDS - before)) s"
refute "status speaks of no wait" says_when "$b" "$a"
finish
