# shellcheck shell=bash disable=SC2154
# balancer.sh - helpers for load balancer tests on a kernel that may have no IPVS; sourced after stories.sh.

stand_in_for_ipvs() { # NODE
    put "$1" /var/lib/kernel.so <"$HOLDFAST_BUILD/tests/ipvs/standin.so" || return 1
    on "$1" sh -s <<'SH'
program() { cat >"$1" && chmod 755 "$1"; }
program /usr/local/sbin/holdfast-checkd <<'X'
#!/bin/sh
LD_PRELOAD=/var/lib/kernel.so exec /usr/sbin/holdfast-checkd "$@"
X
program /usr/local/sbin/modprobe <<'X'
#!/bin/sh
X
SH
}

one=10.77.0.221 two=10.77.0.222
real_servers() { # starts both on the client's machine; one refuses connections while /root/dead/ADDRESS exists
    put client /root/traffic.py <"$top/tests/ipvs/traffic.py"
    on client sh -c "ip address add $one/24 dev eth0; ip address add $two/24 dev eth0; mkdir -p /root/dead; cd /root
        setsid python3 traffic.py serve $one $two </dev/null >/dev/null 2>&1 &"
    await 30 listens client "$one:80" && await 30 listens client "$two:80"
}
