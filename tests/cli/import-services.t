import: a virtual_server keeps the meaning that it has for keepalived.
"service WORDS SERVER-WORDS [TOP]" imports one service with one server, and prints its parameters and remarks.
$ service() {
>     printf "global_defs {\n script_user daemon\n}\n${3:-}\nvirtual_server 192.0.2.10 80 {\n protocol TCP\n $1\n real_server 10.0.0.1 80 {\n $2\n }\n}\n" |
>         holdfast import - | sed -n '/^# Needs a look/,/^#$/p; / params \|^    [cr]/p' | grep -v '^#$\|^# Needs\|no vrrp_instance'
> }
$ # An absent word has keepalived's default, not Holdfast's.
$ for kind in 'TCP_CHECK { }' 'HTTP_GET { url { path / } }' 'DNS_CHECK { }' 'MISC_CHECK { misc_path /bin/true }'; do service '' "$kind" | grep check=; done
    check="tcp every 60s timeout 5s retries 1 retry-after 1s" \
    check="http / status 200-299 every 60s timeout 5s retries 1 retry-after 3s" \
    check="dns . type SOA every 60s timeout 5s retries 3 retry-after 60s" \
    check="command /bin/true user daemon every 60s timeout 60s retries 0" \
$ service 'delay_loop 10' 'MISC_CHECK {\n misc_path /bin/true\n delay_loop 3\n }' | grep check=
    check="command /bin/true user daemon every 3s timeout 10s retries 0" \
$ service 'delay_loop 10\n connect_timeout 2\n retry 4' 'delay_before_retry 0.5\n TCP_CHECK { }' | grep check=
    check="tcp every 10s timeout 2s retries 4 retry-after 500ms" \
$ service 'alpha\n inhibit_on_failure' 'TCP_CHECK { }' | grep options=
    params service=192.0.2.10:80 scheduler=wlc method=nat options="attribute ipvs-192.0.2.10-80-quorum" \
$ service 'quorum 5\n hysteresis 5' 'weight 3\n TCP_CHECK { }' | grep -v check=
#   line 7: the quorum is reduced to the total weight of the servers, 3, as in keepalived
#   line 8: the hysteresis must be below the quorum, so it is 2, as with keepalived
#   line 8: under keepalived a lost quorum was never regained, because the total weight is too low for this hysteresis; it is reduced to 0
    params service=192.0.2.10:80 scheduler=wlc method=nat options="quorum 3 hysteresis 0 initial up on-down cut attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="10.0.0.1:80 weight 3" \
$ # Commands keep their user and their words, and only misc_dynamic makes the exit status a weight.
$ service 'quorum_up "/bin/echo a&b"\n omega' 'notify_down "/bin/echo $HOME" nobody nogroup\n MISC_CHECK {\n misc_path "/bin/echo x;y"\n misc_dynamic\n user root\n }'
#   line 5: the only server has a notify_down, as in a pair whose other machine lists another server; all nodes would use this one, even when it is down
#     hint: add --peer FILE, the other machine's file
#   line 7: the command runs as daemon, as under keepalived, but also once when the service starts
#   line 8: omega: quorum-down and notify-down do not run when the service is stopped
    params service=192.0.2.10:80 scheduler=wlc method=nat options="quorum-up \"/bin/echo 'a&b'\" user daemon initial up on-down cut attribute ipvs-192.0.2.10-80-quorum" \
    real_servers="10.0.0.1:80 notify-down \"/bin/echo '$HOME'\" user nobody:nogroup" \
    check="script \"/bin/echo 'x;y'\" dynamic user root every 60s timeout 60s retries 0" \
$ # keepalived loads the authority, but verifies nothing.
$ service '' 'SSL_GET { url { path / } }' 'SSL {\n ca /etc/ssl/ca.pem\n}' | grep -v 'service=\|servers='
#   line 5: keepalived never verifies a server's certificate, so the imported checks do not either
#     hint: add 'ca FILE' to a check to verify it
    check="https / status 200-299 every 60s timeout 5s retries 1 retry-after 3s" \
$ # A file's number is added to the weight, unless the check's weight is 0.
$ for weight in '' 'weight 0' 'weight 0 reverse' 'weight 5 reverse'; do service '' "FILE_CHECK {\n track_file f\n $weight\n }" 'track_file f {\n file /run/f\n}' | grep check=; done
    check="file /run/f add-weight 1 every 500ms retries 0" \
    check="file /run/f every 500ms retries 0" \
    check="file /run/f nonzero every 500ms retries 0" \
    check="file /run/f add-weight -5 every 500ms retries 0" \
$ service '' 'UDP_CHECK {\n payload 6869 0a\n require_reply 6fXX\n }' | grep check=
    check="udp send %68%69%0a match \"(?s)^\\\\x6f.\" every 60s timeout 5s retries 1 retry-after 1s" \
$ # A check of the port is only redundant beside another check that connects to it.
$ service '' 'TCP_CHECK { }\n MISC_CHECK { misc_path /bin/true }' | grep '^#'
#   line 9: a server can have only one check (MISC_CHECK), so this one is left out
$ service '' 'TCP_CHECK { }\n HTTP_GET { url { path / } }' | grep -c '^#'
0
[1]
$ # In an active/passive database pair, each director has only its own server.  A service of one file alone is kept, too.
$ cat >pair.conf <<'X'
> vrrp_instance DB { virtual_ipaddress { 192.0.2.10/24 } }
> virtual_server 192.0.2.10 3306 {
>     quorum_down "/usr/bin/pkill keepalived"
>     protocol TCP
>     lb_kind DR
> @a  real_server 192.0.2.1 3306 { TCP_CHECK { } }
> @b  real_server 192.0.2.2 3306 { TCP_CHECK { } }
> }
> @b virtual_server 192.0.2.10 25 { real_server 192.0.2.2 25 { SMTP_CHECK { } } }
> X
$ holdfast import pair.conf --id a --peer pair.conf --peer-id b --node a | grep -o '.*\(real_servers\|two files\|own servers\).*\|track_attribute=[^ ]*'
#   line 2: the address leaves a node whose own servers are down; a script that stopped keepalived for that purpose is no longer needed
#   line 2: the two files differ in this service: a keeps this file's servers and settings, and every other node gets those of the other file
#   line 9: only one of the two files has this service; here every node gets it
    params rule #uname eq a real_servers=192.0.2.1:3306 \
    params rule #uname ne a real_servers=192.0.2.2:3306 \
    real_servers=192.0.2.2:25 \
track_attribute=ipvs-192.0.2.10-3306-quorum
$ # With persistence, a group cannot change the port, so its members become services; a mark always does.
$ cat >group.conf <<'X'
> virtual_server_group g {
>     192.0.2.10-11 443
>     192.0.2.20 8443
>     192.0.2.21 8443
>     fwmark 7
> }
> virtual_server group g {
>     protocol TCP
>     persistence_timeout 600
>     quorum_down /bin/true root
>     real_server 10.9.0.21 8443 { TCP_CHECK { } }
> }
> X
$ holdfast import group.conf | grep -o 'service=.* scheduler\|quorum-down'
service=192.0.2.10:443 scheduler
quorum-down
service=192.0.2.11:443 scheduler
service="mark 7" scheduler
service="192.0.2.20:8443 also 192.0.2.21:8443" scheduler
$ # The time is linear in the number of servers: 40,000 of them took more than a minute.
$ printf 'virtual_server 192.0.2.10 80 {\n protocol TCP\n' >many.conf
$ { printf 'real_server %s 80 { TCP_CHECK { } }\n' 10.1.{1..160}.{1..250}; echo '}'; } >>many.conf
$ (ulimit -t 15; holdfast import many.conf) | grep -o ' 10\.1\.[0-9.]*:80\|"10\.1\.1\.1:80' | wc -l
40000
$ HOLDFAST_CHECKD=/nonexistent holdfast import many.conf | grep 'not start'
#   line 1: the service will not start as configured: the service has too many servers: its parameters take 635844 bytes, and the limit is 122880
