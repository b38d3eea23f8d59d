#!/bin/bash
# secrets.sh - secrets and foreign text.  Every secret contains a marker, which must appear in no output, log, process
# argument or world-readable file.  Control characters, Latin-1 and a socket name that another user holds do no harm.
# shellcheck disable=SC2016,SC2154,SC2317
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/balancer.sh"
need socat curl

marker=ZqX
prints() { "${@:2}" 2>&1 | grep -aE -- "$1"; } # PATTERN COMMAND...
program() { put "$1" "$2" && on "$1" chmod 755 "$2"; }
is_clean() { # FILE: it is UTF-8 without a marker, a control character or a forged line
    [ -s "$1" ] && iconv -f UTF-8 -t UTF-8 "$1" >/dev/null &&
        ! LC_ALL=C grep -a -e "$marker" -e $'\302\233' -e $'\033' -e $'\r' -e '^forged' "$1"
}
clean() { # COMMAND...: it may report a problem, but the command line must be valid
    "$@" >"$scratch/out" 2>&1 </dev/null
    [ $? -le 1 ] || { cat "$scratch/out"; return 1; }
    is_clean "$scratch/out"
}
refused_cleanly() { ! "$@" >"$scratch/out" 2>&1 && is_clean "$scratch/out"; }

prepare() { # NODE
    stand_in_for_ipvs "$1" || return 1
    # Short-lived processes are caught by the programs that they start.
    program "$1" /usr/local/bin/spy <<'SH'
#!/bin/sh
{ ps -ww -o args= -p "$PPID,$(($(ps -o ppid= -p $PPID)))"; echo "spy $1"; } >>/var/lib/arguments
SH
    program "$1" /usr/local/sbin/holdfast-vip <<'SH'
#!/bin/sh
echo "holdfast-vip $*" >>/var/lib/arguments
exec /usr/sbin/holdfast-vip "$@"
SH
    program "$1" /usr/local/bin/alert <<'SH'
#!/bin/sh
echo "no login with $api_token at $CRM_alert_recipient"
exit 1
SH
    on "$1" install -m 666 /dev/null /var/lib/arguments
}

hold_name() { # NAME: an ordinary user listens on it on n1 and never answers, until /tmp/NAME is removed
    on n1 runuser -u nobody -- setsid python3 - "$1" >/dev/null 2>&1 <<'PY'
import collections, os, select, socket, sys, time
listener = socket.socket(socket.AF_UNIX)
listener.bind(("\0" + sys.argv[1]).ljust(108, "\0"))
listener.listen()
path = "/tmp/" + sys.argv[1]
open(path, "w").close()
if os.fork() == 0:
    # Accepting keeps the backlog free, so that clients can see who listens.
    held, end = collections.deque(maxlen=100), time.monotonic() + 1800
    while os.path.exists(path) and time.monotonic() < end:
        if select.select([listener], [], [], 0.3)[0]:
            held.append(listener.accept())
PY
}

check "the lab is up" lab up --nodes 2 --fence --quorum --lease 3000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do check "$n is prepared" prepare $n; done
check "a user takes the name of holdfast-checkd's socket" hold_name holdfast-checkd
on client sh -s <<'SH'
cd /root
printf '220 a\r\n250 b\r\n221 c\r\n' >25
printf '421 \374berlastet \033[2J\r\n' >26
printf '%s\r\n' '-ERR ZqXredis is wrong' >6379
for port in 25 26 6379; do
    setsid socat TCP-LISTEN:$port,fork,reuseaddr SYSTEM:"cat $port; cat >/dev/null" </dev/null >/dev/null 2>&1 &
done
SH

story "a marker in every secret position"
configure() { check "$1" hf n1 --force configure "${@:2}"; }
configure "a fence device" primitive power stonith:fence_lab params socket=/mnt/power.sock password=ZqXfence
configure "a VIP" vip "$vip/24" version=2 auth_pass=ZqXvrrp \
    'notify_backup=URL=http://a:ZqXhook@b /usr/local/bin/spy hook; true' \
    'track_script=MYSQL_PWD=ZqXtrack /usr/local/bin/spy track && true'
configure "checks" ipvs "$vip:25" id=mx check smtp every 5s timeout 20s to 10.77.0.250:25 to 10.77.0.250:26 \
    to 10.77.0.250:80 own-check http '/?token=ZqXquery' header 'Authorization: Bearer ZqXbearer' \
    header 'x-api-key: a ZqXkey' header 'Cookie: a=b; c=ZqXcookie' every 5s \
    to 10.77.0.250:6379 own-check redis password ZqXredis every 5s timeout 20s \
    to 10.77.0.250:81 own-check command 'DBPASS=ZqXcheck ; /usr/local/bin/spy check; echo denied $DBPASS; false' \
    every 10s timeout 20s
configure "an alert" alert web /usr/local/bin/alert attributes api_token=ZqXalert to https://a:ZqXrecipient@b/
configure "a command that fails" primitive job ocf:holdfast:command $'description=a\302\233b\nforged' params strict=true \
    'start=u=ftp://a:ZqXurl@b; /usr/local/bin/spy job; printf "denied ${u#*a:} \374\302\233"; false'
check "a node attribute" hf n1 node status-attr n1 set db_pass ZqXnode
check "a value with control characters" hf n1 node attribute n1 set room $'a\302\2332J\rb\nforged'
check "the web server" hf n1 web on
check "a wrong header is refused without its value" refused_cleanly \
    hf n1 configure ipvs "$vip:80" to 10.77.0.250 check http / header 'Authorization Bearer ZqXwrong'

within 60 "a server that greets in Latin-1 is down" prints ':26 +down.*421 \?berlastet' hf n1 ipvs status
within 60 "the other server is up" prints ':25 +up' hf n1 ipvs status
within 60 "a server has repeated its password" prints ':6379 .*\* is wrong' hf n1 ipvs status
within 60 "a check has printed its password" prints ':81 .*denied \*' hf n1 ipvs status
within 60 "an agent has printed its password" prints 'denied \*' hf n1 resource operations
within 60 "an alert has printed its token" prints 'no login with \*' lab log n1
arguments() { on n1 cat /var/lib/arguments && on n2 cat /var/lib/arguments; }
for seen in 'spy hook' 'spy track' 'spy check' 'spy job' 'holdfast-vip .*start'; do
    within 60 "the arguments of '$seen' are recorded" prints "^$seen" arguments
done

story "the marker appears only where the configuration is requested"
for command in status 'status full' 'status --brief' 'history revisions' 'history events' 'history story' \
    'history log' 'configure diff 2' 'resource operations' 'resource status' 'node show' 'explain job' \
    'cluster health' 'ipvs status' 'simulate -L' metrics verify; do
    read -ra words <<<"$command"
    check "$command" clean hf n1 "${words[@]}"
    check "$command --json" clean hf n1 --json "${words[@]}"
done
check "check" clean hf n1 check
check "crm_mon" clean on n1 /usr/libexec/holdfast/compat/crm_mon -1 -A
for path in '' api/v1/{status,metrics,history/story,ipvs/status,simulate,'explain?resource=job'}; do
    check "/$path without a login" clean on n1 runuser -u nobody -- curl -fsS -m 120 "http://localhost:7480/$path"
done
check "a report" clean on n1 sh -c 'holdfast report /root/r.tgz && tar xzOf /root/r.tgz || exit 2'
check "files are saved" on n1 sh -c 'umask 022; cd /tmp; holdfast export e.xml && holdfast simulate -L -S -O o.xml'
check "process arguments" clean arguments
for n in n1 n2; do
    check "the processes of $n" clean on $n ps -eww -o args
    check "the logs of $n" clean lab log $n
    refute "world-readable files of $n" prints '^/' on $n find /etc/holdfast /var/lib/holdfast /var/log /run /tmp /dev/shm \
        -type f -perm /004 -exec grep -l "$marker" {} +
done
check "configure show has the secrets" prints auth_pass=ZqXvrrp hf n1 configure show
check "and so has its JSON" prints 'Bearer ZqXbearer' hf n1 --json configure show
check "it escapes control characters" prints 'a&#(155|x9B);2J&#13;b&#10;forged' hf n1 configure show
check "a requested parameter is exact" prints a:ZqXurl@b hf n1 resource param job show start
check "crm_attribute refuses Latin-1" says 'not valid UTF-8' \
    on n1 /usr/libexec/holdfast/compat/crm_attribute -N n1 -n room -v $'K\374che'

story "a backup preserves another node's files"
on n2 sh -c 'printf "# K\374che 100%%41 \033\r\n" >>/etc/holdfast/guard.conf'
check "a backup is made and unpacked" on n1 sh -c 'cd /root && echo words >p && holdfast backup b --passphrase p &&
    /usr/libexec/holdfast/holdfast-seal open b b.tgz <p && tar xzf b.tgz'
check "guard.conf is the same" cmp <(on n2 cat /etc/holdfast/guard.conf) \
    <(on n1 cat /root/backup/nodes/n2/etc/holdfast/guard.conf)

story "a user holds the name of holdfastd's socket"
configure "no fencing" property stonith-enabled=false
check "the cluster is in maintenance" hf n1 --force maintenance on
daemon=$(on n1 sh -c 'readlink "/proc/$(pgrep -ox holdfastd)/exe"')
on n1 pkill -KILL -x holdfastd
within 20 "the user takes the name" hold_name holdfast
check "a command names the process" says 'served by process [0-9]+ of user' hf n1 cluster status
on n1 sh -c "setsid $daemon -f -d /var/lib/holdfast >>/var/log/holdfast/holdfastd.log 2>&1 </dev/null &"
within 60 "holdfastd starts and answers" online n1 n1 n2
check "its log names the process" prints 'process [0-9]+ of user [0-9]+ holds the socket @holdfast;' lab log n1
check "a second daemon does not start" says 'already running' on n1 "$daemon" -f -d /var/lib/holdfast
on n1 rm /tmp/holdfast /run/holdfast/holdfast.socket-name
within 30 "the usual name works again when it is free" online n1 n1 n2
finish
