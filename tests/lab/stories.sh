# stories.sh - the vocabulary of the lab tests in t/; sourced.
#
# A story says what happens to a cluster of simulated machines and what must be true then.  What is true is
# asked of the machines themselves (addresses, processes, what a client gets) wherever that can be, and of
# `holdfast` where it is about what `holdfast` says.
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ -n "${HOLDFAST_BUILD:-}${HOLDFAST_ROOT:-}" ] || { echo "set HOLDFAST_BUILD to a built tree" >&2; exit 2; }
LAB=$(basename "$0" .sh)-$$
export LAB
scratch=$(mktemp -d)
vip=10.77.0.100

logs_of() { # NODE: its log files, and its journal if it runs systemd
    lab log "$1"
    lab exec "$1" sh -c '[ ! -d /run/systemd/system ] || timeout 10 journalctl --no-pager -o short-precise'
}

ended() {
    # what a failure looked like from the inside
    if [ "$failed" != 0 ] && [ -n "${LAB_KEEP_LOGS:-}" ]; then
        for n in n1 n2 n3; do logs_of "$n" >"$LAB_KEEP_LOGS/$LAB-$n.log" 2>/dev/null; done
    fi
    lab down
    rm -rf "$scratch"
}
trap ended EXIT

# --- talking to the cluster ---

on() { lab exec "$@"; }                                    # NODE CMD...
hf() { lab exec "$1" holdfast "${@:2}"; }                  # NODE ARG...: the command line, on that machine
put() { on "$1" sh -c "mkdir -p \"\$(dirname '$2')\" && cat >'$2'"; } # NODE FILE: from standard input
settled() { hf "$1" cluster settle --wait="${2:-60}"; }    # NODE [SECONDS]
exits() { # STATUS CMD...: does CMD end with STATUS?
    local want=$1 out status
    shift
    out=$("$@" 2>&1)
    status=$?
    [ $status = "$want" ] || { echo "exit status $status, expected $want: $out"; return 1; }
    printf '%s\n' "$out"
}
says() { # PATTERN CMD...: does CMD fail and print PATTERN?
    local pattern=$1 out
    shift
    if out=$("$@" 2>&1); then echo "it did not fail; it printed: $out"; return 1; fi
    grep -qiE -- "$pattern" <<<"$out" || { echo "it printed: $out"; return 1; }
}

install_on() { # NODE FOLDER PACKAGE...: Debian's packages, by apt
    local node=$1 folder=$2 package
    shift 2
    on "$node" rm -rf /root/packages
    for package; do put "$node" "/root/packages/$package.deb" <"$(echo "$folder/${package}"_*.deb)" || return 1; done
    on "$node" sh -c 'DEBIAN_FRONTEND=noninteractive apt-get install -y /root/packages/*.deb && rm -r /root/packages'
}

lengthen_lease() { on "$1" sh -c "$(cat "$top/tests/lab/lengthen-lease")" sh "$2"; } # NODE TIME

postgres_programs() { printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1; } # the directory of the newest version

# --- what is true ---

has_vip() { on "$1" ip -br address show dev eth0 | grep -qF " $vip/"; }
# The process group that tests a proxy's configuration for the health report does not count.
runs() { # NODE PATTERN-OF-COMMAND-LINE
    on "$1" ps -ewwo pgid=,args= | PATTERN=$2 awk '
        { group = $1; sub(/^ *[0-9]+ /, "") }
        / sh inspect$/ { tests[group] }
        $0 ~ ENVIRON["PATTERN"] { found[group] }
        END { for (group in found) if (!(group in tests)) exit 0; exit 1 }'
}
listens() { on "$1" ss -Hltn src "$2" | grep .; }          # NODE ADDRESS:PORT
# `lab start` skips a daemon that is still shutting down.
await_exit() { await 30 exits 1 on "$1" pgrep -x "$2"; }   # NODE PATTERN-OF-NAME
served() { on client curl -fsS -m 3 "http://$vip/"; }
served_all() { served && served && served && served; }
located() { hf "$1" resource locate "$2" | grep -qw "$3"; } # ASKED RESOURCE NODE
alone_on() { # NODE OTHER: the address and its balancer are on NODE and not on OTHER
    has_vip "$1" && ! has_vip "$2" && runs "$1" haproxy.cfg && ! runs "$2" haproxy.cfg
}
online() { # ASKED NODE...: does ASKED, itself in sync, see these, and only these, as members?
    local names
    names=$(hf "$1" cluster status | awk '/^Member:/ { print $2 } /^Joined:/ { print "synced:" $2 }' | sort | xargs)
    [ "$names" = "${*:2} synced:yes" ] || { echo "members and in sync: $names"; return 1; }
}
claims_lease() { # NODE [HOLD-MS]
    on "$1" /usr/libexec/holdfast/compat/cibadmin -Q | grep "<node_state .*uname=\"$1\".* node-lease-ms=\"${2:-[0-9]*}\""
}
arbiter_has_copy() { on arb find /var/lib/holdfast-arbiter/copies/lab.copy -size +100c | grep .; } # more than a head
same_configuration() { # NODE...: all members have the same configuration, byte by byte
    local n
    for n in "$@"; do hf "$n" configure show xml >"$scratch/$n.xml" || return 1; done
    for n in "$@"; do cmp "$scratch/$1.xml" "$scratch/$n.xml" || return 1; done
}

# The timeline forgets its oldest events, so they are counted from a mark.
mark() { sleep 1; marked=$EPOCHSECONDS; }
since_mark() { hf n1 history story since="@$marked" >"$scratch/story" && grep -ci "$1" "$scratch/story"; } # PATTERN

# --- a service: address, haproxy, two web servers (service/) ---

service_up() {
    local n f
    for n in "$@"; do
        for f in haproxy.cfg; do put "$n" /etc/haproxy/$f <"$top/tests/lab/service/$f"; done
        for f in web1.conf web2.conf; do put "$n" /etc/nginx/$f <"$top/tests/lab/service/$f"; done
    done
    put "$1" /root/cluster.crm <"$top/tests/lab/service/cluster.crm"
    hf "$1" --wait=60 configure load update /root/cluster.crm
}

# Fetches in the background until fetching_ended; then $fetched, $missed and $gap (ms) are set.
fetching() {
    lab exec client lab-fetch "$vip" 80 --patience $((1000 * ${HOLDFAST_PATIENCE:-1})) >"$scratch/fetch" &
    fetcher=$!
    sleep 0.5
}
fetching_ended() {
    on client pkill -TERM -f lab-fetch
    wait "$fetcher"
    fetched= missed= gap=
    read -r _ fetched _ missed _ gap < <(tail -1 "$scratch/fetch")
}

# The command lines of masters and workers. Monitors and the health report run the same programs at any time, as in
# `nginx -V` and `haproxy -c`, and the agents' scripts have the same names.
serving_haproxy='^[^ ]*haproxy (.* )?-W -[dD]' serving_nginx='^nginx: '

identity() { # NODE: the name, process ID and start time of each process that serves clients
    on "$1" sh -c 'for pid in $(pgrep -f "$0"); do cut -d" " -f1,2,22 /proc/$pid/stat; done' "$serving_haproxy|$serving_nginx"
}

# --- writers: what was acknowledged must be there at the end ---

# Writes one constraint after the other through NODE until told to stop; acknowledged ones go into a file,
# and so do the ones whose outcome is unknown.
writer() { # NODE
    local i=0 status
    while [ ! -e "$scratch/stop" ]; do
        i=$((i + 1))
        hf "$1" configure location "w-$1-$i" d1 "$i:" n1 >"$scratch/out-$1" 2>&1
        status=$?
        echo "$i $status $(head -1 "$scratch/out-$1")" >>"$scratch/writes-$1"
        [ $status = 0 ] || sleep 0.1
    done
}
start_writers() {
    rm -f "$scratch/stop"
    writers=
    for n in "$@"; do : >"$scratch/writes-$n"; writer "$n" & writers="$writers $!"; done
}
stop_writers() { touch "$scratch/stop"; wait $writers; }
acknowledged() { awk '$2 == 0 { print "w-'"$1"'-" $1 }' "$scratch/writes-$1"; }
lost() { # NODE WRITER...: acknowledged writes of WRITERs that NODE's configuration does not have
    hf "$1" configure show xml | grep -o 'id="w-n[0-9]-[0-9]*"' | cut -d'"' -f2 | sort >"$scratch/have"
    for w in "${@:2}"; do acknowledged "$w"; done | sort | comm -23 - "$scratch/have"
}
