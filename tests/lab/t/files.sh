#!/bin/bash
# files.sh - `holdfast file' keeps files identical on all nodes.
#
#     files.sh [PART...]      basics, access, proxy and catch_up by default; with HOLDFAST_FULL, all parts
# shellcheck disable=SC2016,SC2154,SC2317
. "$(dirname "$0")/../stories.sh"
need cc haproxy nginx curl openssl python3

conf=/etc/app/private/app.conf cfg=/etc/haproxy/haproxy.cfg store=/var/lib/holdfast/files

prints() { # PATTERN COMMAND...
    local out
    out=$("${@:2}" 2>&1)
    grep -qE -- "$1" <<<"$out" || { echo "it printed: $out"; return 1; }
}
both() { echo "$(on n1 "$@" 2>&1) $(on n2 "$@" 2>&1)"; }
both_have() { prints "^$2 $2\$" both cat "$1"; }                               # FILE TEXT
both_serve() { prints "^$1 $1\$" both curl -fsS -m 10 "localhost:${2:-80}"; } # TEXT [PORT]
add_text() { put "$1" /root/next <<<"$3" && hf "$1" file add "$2" --from /root/next "${@:4}"; } # NODE FILE TEXT [OPTION...]
stamp() { hf "$1" configure show | grep -oE '[0-9]+:[0-9]+:[0-9a-f]{64}'; }
is_ready() {
    hf n1 status >"$scratch/status"
    grep '3 of 3 answer' "$scratch/status" && ! grep -e 'not grant' -e 'current managed files' "$scratch/status" &&
        online n1 n1 n2 && online n2 n1 n2
}
accepts_changes() { hf "$1" configure property "last-lrm-refresh=$SECONDS"; }
proxy_config() { # ANSWER [LINE]
    printf '%s\n' defaults ' mode http' ' timeout client 30s' ' timeout server 30s' ' timeout connect 5s' 'frontend front' \
        ' bind *:80' " http-request return status 200 content-type text/plain string $1" " ${2:-}"
}

basics() {
    story "adding, pushing and restoring"
    put n1 $conf <<<one
    on n1 sh -c "chown daemon:adm $conf; chmod 640 $conf; chmod 750 ${conf%/*}"
    check "a dry run reports a change" prints '"would-change": true' hf n1 --json --dry-run file add $conf
    refute "and writes nothing" on n2 test -e /etc/app
    check "push refuses an unmanaged file" says 'file add' hf n1 file push $conf
    check "add takes a directory" prints "$conf: changed" hf n1 file add /etc/app
    equal "the owner and the modes are copied" "640 daemon:adm 750 root:root" "$(on n2 stat -c '%a %U:%G' $conf ${conf%/*} | xargs)"
    check "a second add changes nothing" prints '"changed": false' hf n2 --json file add $conf
    check "diff exits with 0" hf n1 file diff
    put n2 $conf <<<two
    check "diff shows an edit" says '^\+two' hf n2 file diff $conf
    check "and names the node elsewhere" says 'modified on n2' hf n1 file diff
    within 30 "status reports the edit" prints "$conf is modified on n2" hf n1 status
    on n1 ln $conf /etc/old-inode
    check "its remedy pushes the edit" hf n1 file push $conf --node n2
    check "both nodes have it" both_have $conf two
    equal "the old file was replaced, not overwritten" one "$(on n1 cat /etc/old-inode)"
    check "a backup is made" hf n1 backup /root/backup --passphrase - <<<words
    put n1 $conf <<<unpushed
    check "an earlier version is restored" hf n2 file restore $conf --to previous
    check "on both nodes" both_have $conf one
    equal "an overwritten edit is kept" unpushed "$(on n1 cat $store/replaced$conf)"
    equal "the history has three versions" 3 "$(hf n1 file history | grep -c $conf)"
    check "the file is removed" hf n1 file remove $conf
    check "from the list" prints 'no managed files' hf n2 file list
    check "but not from the nodes" both_have $conf one
    check "the backup is restored" hf n1 restore /root/backup --passphrase - <<<words
    check "with the file" both_have $conf two
    on n1 ln -s $conf /etc/app/enabled
    check "a link to it is added" hf n1 file add /etc/app/enabled
    put n1 $conf <<<linked
    check "a push of the file includes the link" prints '/etc/app/enabled: changed' hf n1 file push $conf
    check "which is a separate file on n2" both_have /etc/app/enabled linked
    on n1 truncate -s 1048577 /etc/large
    check "a large file is refused" says 'limit of 1 MiB' hf n1 file add /etc/large
    check "so are the cluster's own files" says 'cannot manage' hf n1 file add /etc/holdfast/guard.conf
    on n1 cp "$store/$(stamp n1 | cut -d: -f3)" /etc/manifest
    check "and a copy of the manifest" says 'contains a list of managed files' hf n1 file add /etc/manifest
}

access() {
    local old new user=(runuser -u nobody -g haclient --)
    story "only root has access"
    check "a file is added" add_text n1 /etc/secret first --mode 600
    old=$(stamp n1)
    check "and changed" add_text n1 /etc/secret ZqXsecret
    new=$(stamp n1)
    check "another user cannot push" says 'as root' on n1 "${user[@]}" holdfast file push
    check "or compare" says 'as root' on n1 "${user[@]}" holdfast file diff
    cc -shared -fPIC -x c -o "$scratch/client.so" - <<<'unsigned geteuid(void) { return 0; }'
    put n1 /var/lib/client.so <"$scratch/client.so" && on n1 chmod 755 /var/lib/client.so
    check "holdfastd does not rely on the client's check" says 'only root may' \
        on n1 "${user[@]}" env LD_PRELOAD=/var/lib/client.so holdfast file list
    equal "the store is private" "700 700" "$(both stat -c %a $store)"
    refute "the contents are not in the log" prints ZqXsecret lab log n2
    refute "or in the CIB" prints ZqXsecret on n1 /usr/libexec/holdfast/compat/cibadmin -Q
    for value in "$old" "99$old"; do
        check "that user edits the property" on n1 "${user[@]}" /usr/libexec/holdfast/compat/crm_attribute -n holdfast-files -v "$value"
        within 30 "the nodes set it back" prints "^$new" stamp n1
    done
    check "and keep the file" both_have /etc/secret ZqXsecret
    check "configure leaves the property alone" prints 'Nothing changed' hf n1 configure property holdfast-files=x
    on n2 sh -c 'ln -s /etc/secret /etc/link && chown -h nobody /etc/link'
    check "another user's link is not followed" says 'n2: .*does not belong to root' add_text n1 /etc/link text
    refute "and the first node rolls back" on n1 test -e /etc/link
}

proxy() {
    story "HAProxy"
    check "its file is added" add_text n1 $cfg "$(proxy_config one)"
    check "it is configured" hf n1 --wait=120 configure load update - <<<$'primitive proxy ocf:holdfast:haproxy op monitor interval=1h timeout=60s\nclone proxies proxy'
    within 30 "and serves" both_serve one
    check "an invalid file is refused" says 'n1: haproxy rejects.*nonsense' add_text n1 $cfg "$(proxy_config two nonsense)"
    equal "no node keeps it" "0 0" "$(both grep -c nonsense $cfg)"
    check "a valid file is pushed" add_text n1 $cfg "$(proxy_config two)"
    within 10 "both nodes have reloaded" both_serve two
    proxy_config three | put n1 $cfg
    check "a reload fails on the VIP's owner" says 'n1: the reload command' hf n1 file push $cfg \
        --reload "! grep -q three $cfg || { touch /root/reloaded; [ \$(uname -n) = n2 ]; }"
    check "after the other node has reloaded" on n2 test -e /root/reloaded
    within 10 "both nodes serve the old version again" both_serve two
    check "and have its file" hf n1 file diff $cfg
    [ -n "${HOLDFAST_FULL:-}" ] || return 0
    on n2 sh -c 'python3 -m http.server 8099 --directory /var/empty >/dev/null 2>&1 &'
    await 30 on n2 curl -s localhost:8099
    check "a port that is taken on one node stops the push" says 'n2: cannot reload proxy' \
        add_text n1 $cfg "$(proxy_config four 'bind *:8099')"
    within 10 "both nodes still serve" both_serve two
    check "and accept the next push" add_text n1 $cfg "$(proxy_config five)"
    within 10 "which takes effect" both_serve five
}

catch_up() {
    story "a node that was away"
    within 60 "the cluster is ready" is_ready
    on n1 groupadd only-here
    lab off n2
    within 60 "n1 continues alone" eval 'online n1 n1 && accepts_changes n1'
    check "a push names the missing node" prints 'n2 must catch up' add_text n1 /etc/away new --owner root:only-here --force
    check "the VIP now prefers n2" hf n1 configure location prefer-n2 vip-clone role=Promoted inf: n2
    check "a simulation assumes that it catches up" prints '(Start|Promote) +vip.*n2' on n1 /usr/libexec/holdfast/compat/crm_simulate -LR --node-up n2
    lab on n2 >/dev/null
    within 60 "status says why n2 cannot catch up" prints 'n2 cannot take over.*only-here does not exist' hf n1 status
    check "the cluster settles" settled n1 120
    refute "n2 has not taken the VIP" has_vip n2
    on n2 groupadd -g 4242 only-here
    within 60 "it does once the cause is fixed" has_vip n2
    equal "with the file, and its own number for the group" "new 4242" "$(on n2 cat /etc/away) $(on n2 stat -c %g /etc/away)"
    check "the cluster settles" settled n1 120
    on n1 /usr/libexec/holdfast/compat/cibadmin -Q | sed '/id="prefer-n2"/s/node="n2"/node="n1"/' | put n1 /root/cib.xml
    check "a backup node can be promoted" prints 'Promote +vip.*n1' hf n1 simulate -S -x /root/cib.xml
    on n1 sed -i '/name="#holdfast-files"/d' /root/cib.xml
    refute "unless it is outdated, which stops nothing" prints '(Promote|Demote|Stop) +(vip|proxy)' hf n1 simulate -S -x /root/cib.xml
}

# Starts a push on n1 that waits in its reload on n2 until /root/go exists there.
start_slow_push() { # TEXT
    on n2 rm -f /root/go /root/waiting
    put n1 /root/next <<<"$1"
    on n1 sh -c 'echo $$ >/root/pusher; exec "$@"' sh holdfast file push /etc/slow --from /root/next >/dev/null 2>&1 &
    pusher=$!
    within 30 "a push is under way" on n2 test -e /root/waiting
}

interruptions() {
    local second
    story "interrupted and concurrent pushes"
    both touch /root/go >/dev/null
    check "a file is added" add_text n1 /etc/slow one --reload 'touch /root/waiting; until [ -e /root/go ]; do sleep 0.2; done'
    start_slow_push killed
    on n1 sh -c 'kill -9 $(cat /root/pusher)'
    wait "$pusher"
    on n2 touch /root/go
    within 30 "the nodes roll back after the command is killed" both_have /etc/slow one
    await 30 exits 1 on n2 test -e $store/journal
    start_slow_push two
    add_text n2 /etc/second text >"$scratch/second" 2>&1 &
    second=$!
    sleep 2
    refute "a second push waits" on n2 test -e /etc/second
    on n2 touch /root/go
    wait "$pusher" "$second"
    check "the first takes effect" both_have /etc/slow two
    check "and so does the second" both_have /etc/second text
    within 60 "the cluster is ready" is_ready
    start_slow_push lost
    lab off n1
    wait "$pusher"
    on n2 touch /root/go
    within 60 "n2 rolls back after the pushing node loses power" prints '^two' on n2 cat /etc/slow
    lab on n1 >/dev/null
    within 60 "and n1 when it returns" both_have /etc/slow two
    within 60 "the cluster is ready" is_ready
    check "the file is removed" hf n1 file remove /etc/slow
}

partition() {
    story "the only current copy is unreachable"
    check "a file is added" add_text n1 /etc/only old
    within 60 "the cluster is ready" is_ready
    lab cut n2 all
    within 60 "n1 continues alone" eval 'online n1 n1 && online n2 n2 && accepts_changes n1'
    check "n2 cannot push without quorum" exits 4 add_text n2 /etc/only minority
    check "n1 can" add_text n1 /etc/only new
    within 60 "n2 stops its resources" prints 'Stopped: \[.*n2' eval 'hf n2 status | grep -A3 "Clone Set: vip"'
    lab off n1
    lab heal
    within 90 "n2 waits for the files" prints 'no online node has the required version' hf n2 status
    check "the cluster settles" settled n2 120
    refute "n2 does not take the VIP" has_vip n2
    check "a push is refused" says 'add --force' hf n2 file push
    check "unless it is forced" hf n2 --force file push
    within 60 "then n2 takes the VIP" has_vip n2
    lab on n1 >/dev/null
    within 60 "n1 adopts the forced version" both_have /etc/only old
    within 60 "the cluster is ready" is_ready
}

trees() {
    local name='/etc/tree/ü <&> %s'
    story "--root, unusual names and deleted files"
    on n1 sh -c 'mkdir -p /root/site/etc/tree && echo text >"/root/site$0"' "$name"
    check "a mistyped --root is named" says 'cannot find the directory /root/sight' hf n1 file add --root /root/sight /
    check "a tree is added" hf n1 file add --root /root/site /
    check "a new file has no previous version" says 'no previous version' hf n1 file restore "$name" --to previous
    on n1 rm -r /etc/tree
    check "a push names the remedy for a deleted file" says 'file restore' hf n1 file push /etc/tree
    check "the directory is restored" hf n1 file restore /etc/tree
    check "both nodes have the file" both_have "$name" text
}

missed_answers() {
    local program=/usr/libexec/holdfast/holdfast-filesync
    story "the pushing node misses status requests"
    on n1 cp $program /var/lib/filesync
    put n1 /var/lib/filter <<'SH'
#!/bin/sh
[ "$1" = answer ] || exec /var/lib/filesync "$@"
request=$(cat)
[ "$request" = "* status" ] && [ -e /root/missed ] && echo >>/root/missed && exit 1
printf %s "$request" | /var/lib/filesync answer
SH
    check "n1 gets a filter for them" on n1 sh -c "chmod 755 /var/lib/filter && mount --bind /var/lib/filter $program"
    check "a push survives three missed answers" add_text n1 /etc/missed text --reload \
        '[ $(uname -n) = n2 ] || { : >/root/missed; until [ $(wc -l </root/missed) -ge 3 ]; do sleep 0.2; done; rm /root/missed; }'
    check "both nodes have the file" both_have /etc/missed text
    on n1 umount -l $program
    check "the file is removed" hf n1 file remove /etc/missed
}

lost_nodes() {
    story "a push waits for a node that could still take the VIP"
    within 60 "the cluster is ready" is_ready
    check "and settles" settled n1 120
    lab cut n2 all
    within 60 "n1 continues alone" eval 'online n1 n1 && accepts_changes n1'
    check "the push says what it waits for" prints 'unreachable node n2 to stop its VIPs' add_text n1 /etc/lost one
    check "n2 has stopped the VIP by then" prints 'Stopped: \[.*n2' eval 'hf n2 status | grep -A3 "Clone Set: vip"'
    refute "the next push does not wait" prints Waiting add_text n1 /etc/lost two
    lab heal
    within 60 "n2 catches up" both_have /etc/lost two
    within 60 "the cluster is ready" is_ready
    check "and settles" settled n1 120
    on n2 sh -c 'kill -9 $(pidof holdfastd)'
    within 60 "n1 accepts changes after holdfastd crashes on n2" accepts_changes n1
    check "a push is refused" says 'n2 could take over a VIP' add_text n1 /etc/lost three
    check "and changes nothing" both_have /etc/lost two
    add_text n1 /etc/lost four >"$scratch/push" 2>&1 &
    pusher=$!
    within 20 "another push waits for the daemon" grep 'holdfastd on n2 to return' "$scratch/push"
    lab start n2 >/dev/null
    wait "$pusher"
    check "and includes n2 when it returns" prints 'Updated n1, n2' cat "$scratch/push"
}

serve_alone() {
    local text
    story "a survivor that has missed pushes serves alone"
    within 60 "the cluster is ready" is_ready
    lab off n1
    within 60 "n2 continues" eval 'online n2 n2 && accepts_changes n2'
    put n2 /etc/alone <<<one
    check "a forced push does not wait for n1" exits 1 prints Waiting hf n2 --force file add /etc/alone
    for text in two three; do
        check "n2 pushes again" add_text n2 /etc/alone $text
    done
    lab off n2
    lab off arb
    lab on n1 >/dev/null
    within 90 "n1 serves alone" hf n1 --force cluster serve-alone
    within 60 "and accepts changes" accepts_changes n1
    check "it pushes once" add_text n1 /etc/alone survivor
    lab on n2 >/dev/null
    lab on arb >/dev/null
    within 60 "n2 adopts the survivor's file" both_have /etc/alone survivor
    equal "and keeps a copy of its own" three "$(on n2 cat $store/replaced/etc/alone)"
    within 90 "the cluster is ready" is_ready
}

# Creates a certificate on n1 in certbot's layout.
issue() { # NUMBER
    on n1 sh -ec 'mkdir -p /etc/letsencrypt/archive/www /etc/letsencrypt/live/www; cd /etc/letsencrypt/archive/www
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=issue$0 \
            -keyout privkey$0.pem -out fullchain$0.pem 2>/dev/null
        for name in privkey fullchain; do ln -sf ../../archive/www/$name$0.pem ../../live/www/$name.pem; done' "$1"
}

certificates() {
    local live=/etc/letsencrypt/live/www
    story "nginx with a certificate from certbot"
    issue 1
    put n1 /etc/nginx/tls.conf <<<"pid /run/tls.pid; events {} http { access_log off; server { listen 8443 ssl; return 200;
        ssl_certificate $live/fullchain.pem; ssl_certificate_key $live/privkey.pem; } }"
    check "the files are added" hf n1 file add $live /etc/nginx/tls.conf
    check "and a combined file" hf n1 file add /etc/www.pem --from $live/fullchain.pem,$live/privkey.pem
    equal "which is as private as the key" "600 600" "$(both stat -c %a /etc/www.pem)"
    check "nginx starts" hf n1 --wait=120 configure load update - <<<$'primitive tls ocf:holdfast:nginx params config=/etc/nginx/tls.conf op monitor interval=1h\nclone tls-clone tls'
    issue 2
    check "diff hides the key" says 'the contents differ' hf n1 file diff $live/privkey.pem
    check "a certificate without its key is refused" says 'n2: nginx rejects' hf n1 file push $live/fullchain.pem
    check "the hook ignores other certificates" prints 'Nothing changed' on n1 env RENEWED_LINEAGE=${live}2 holdfast file push
    check "the hook pushes the renewal" on n1 env RENEWED_LINEAGE=$live holdfast file push
    within 10 "n2 serves it" prints 'CN ?= ?issue2' on n2 curl -vk -m 10 https://localhost:8443/
    check "the combined file was rebuilt" prints issue2 on n2 openssl x509 -noout -subject -in /etc/www.pem
    check "certbot's links are intact" on n1 test -L $live/privkey.pem -a -L $live/fullchain.pem
}

transfer() {
    local capture
    story "transfers on a corosync without encryption"
    on n2 python3 - >"$scratch/packets" <<'PY' &
import os, socket, sys, time
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
open("/root/capturing", "w").close()
end = time.monotonic() + 300
while os.path.exists("/root/capturing") and time.monotonic() < end:
    sys.stdout.buffer.write(link.recv(65536))
PY
    capture=$!
    await 30 on n2 test -e /root/capturing
    on n1 sh -c 'mkdir /etc/sizes; cd /etc/sizes; yes ZqXplain | head -c 1048576 >largest; head -c 98304 /dev/urandom >"one chunk"; : >empty'
    check "files of all sizes are added" hf n1 file add /etc/sizes
    on n2 rm /root/capturing
    wait "$capture"
    equal "they arrive intact" "$(on n1 sh -c 'sha256sum /etc/sizes/*')" "$(on n2 sh -c 'sha256sum /etc/sizes/*')"
    check "the capture has the requests" grep -qa 'write-files n1 get' "$scratch/packets"
    refute "but not the contents" grep -qa -e ZqXplain -e 5a7158706c61696e "$scratch/packets"
    lab off n2
    lab on n2 --wipe >/dev/null
    within 90 "a node with an empty disk gets the files" on n2 test -s "/etc/sizes/one chunk"
}

check "the lab is up" lab up --nodes 2 --arbiter --lease 3000 --token 3000
[ "$failed" = 0 ] || finish
within 60 "it accepts changes" hf n1 configure property stonith-enabled=false
within 60 "it is ready" is_ready
check "a VIP is configured" hf n1 --wait=120 configure vip "$vip/24"
check "it prefers n1" hf n1 --wait=120 configure location prefer-n1 vip-clone role=Promoted 5000: n1
within 30 "and is there" has_vip n1
[ $# != 0 ] || set -- basics access proxy ${HOLDFAST_FULL:+trees certificates interruptions missed_answers lost_nodes partition serve_alone transfer} catch_up
for part; do
    [ "$failed" != 0 ] || "$part"
done
finish
