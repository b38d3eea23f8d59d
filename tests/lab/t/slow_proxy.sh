#!/bin/bash
# slow_proxy.sh - a proxy that starts while its node examines its files leaves no false finding.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need haproxy openssl socat

story "HAProxy has a certificate, and needs four seconds to test its configuration on n2"
units_cluster
on n2 sh -c 'mv /usr/sbin/haproxy /usr/local/lib/haproxy && install /dev/stdin /usr/sbin/haproxy' <<'SCRIPT'
#!/bin/sh
case " $* " in *" -c "*) sleep 4 ;; esac
exec /usr/local/lib/haproxy "$@"
SCRIPT
on client sh -c 'setsid socat TCP-LISTEN:8001,fork,reuseaddr EXEC:hostname >/dev/null 2>&1 &'
on n1 sh -c 'cd /root && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=www -keyout key -out chain -days 90 2>/dev/null'
check "the certificate is managed" hf n1 file add /etc/haproxy/www.pem --from /root/chain,/root/key --mode 600
check "the proxy is configured" hf n1 --wait=60 apply - <<<"haproxy $vip/24 to 10.77.0.250:8001 certificate=/etc/haproxy/www.pem"
within 40 "the cluster is healthy" hf n1 cluster health

story "n2 reboots"
on n2 sync && lab off n2
check "it boots" lab on n2
within 60 "its proxy listens" listens n2 "$vip:443"
within 30 "the cluster is healthy" hf n1 cluster health
check "check agrees" hf n1 check
sleep 10
check "and nothing has come up since" hf n1 cluster health
finish
