#!/bin/bash
# released.sh - the disks of a cluster of the first release under today's programs: all of it opens, and every command,
# option and parameter of then is still offered.
. "$(dirname "$0")/../stories.sh"
released=$HOLDFAST_SHARED/released/b45d7c9
if [ ! -d "$released" ]; then
    skip "what the first release stored opens" "no $released"
    finish
fi

disk() { # MACHINE; the copies have lost their modes
    tar -C "$released/$1" --mode=u+w,go= -cf - etc/holdfast var/lib | on "$1" tar -C / --no-overwrite-dir -xf -
}
shows() { hf "$1" configure show | diff "$released/configuration.crm" -; }
lacks() { comm -23 <(sort -u "$1") <(sort -u "$2") | xargs; } # THEN NOW
commands() { sed -nE 's/^  ([a-z_-]+( [a-z_-]+( |$))?).*/\1/p' | sed 's/ $//'; }
options() { grep -oE -- '--[a-z-]+'; }
parameters() { grep -oE '<(parameter|action) name="[^"]*"'; }

story "two nodes and an arbiter boot with those disks"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000 --no-start
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    put $n /etc/haproxy/haproxy.cfg <"$top/tests/lab/service/haproxy.cfg"
    put $n /etc/nginx/web1.conf <"$top/tests/lab/service/web1.conf"
done
for n in arb n1 n2; do
    check "$n has its disk" disk $n
    lab start $n >/dev/null
done
within 60 "they are a cluster" online n1 n1 n2
for n in n1 n2; do check "$n has the configuration, word for word" shows $n; done
within 60 "the address is where it had been moved to" has_vip n2
within 30 "a client is served" served
check "the configuration takes a change" hf n1 --wait=60 resource start db
lab off n2 >/dev/null
within 30 "the lock servers give the address to the survivor" has_vip n1

story "what was offered"
areas=$(sed -n "/^More, listed by/,/^[A-Z].*:$/s/^  \([a-z-]*\) .*/\1/p" "$released/commands.txt")
{
    hf n1 help
    for area in $areas; do hf n1 help "$area"; done
} >"$scratch/help"
equal "no command is missing" "" "$(lacks <(commands <"$released/commands.txt") <(commands <"$scratch/help"))"
while read -r _ program <&3; do
    sed -n "/^== $program\$/,/^==/p" "$released/daemons.txt" | options >"$scratch/then"
    on n1 env PATH=/usr/sbin:/usr/libexec/holdfast "$program" --help 2>&1 | options >"$scratch/now"
    equal "no option of $program" "" "$(lacks "$scratch/then" "$scratch/now")"
done 3< <(grep '^== ' "$released/daemons.txt")
for agent in VIP haproxy; do
    on n1 /usr/lib/ocf/resource.d/holdfast/$agent meta-data | parameters >"$scratch/now"
    equal "no parameter or action of $agent" "" "$(lacks <(parameters <"$released/$agent.meta.xml") "$scratch/now")"
done
finish
