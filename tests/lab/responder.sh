# responder.sh - helpers for tests with the agent service/Responder; sourced after stories.sh.
# shellcheck shell=bash

install_responder() { # NODE...
    local node agent=/usr/lib/ocf/resource.d/lab/Responder
    for node; do
        put "$node" $agent <"$(dirname "${BASH_SOURCE[0]}")/service/Responder" && on "$node" chmod 755 $agent || return 1
    done
}

# The client uses the node's own address, which the VIP's gate does not cover.
answers() { [ "$(on client curl -fsS -m 1 "http://$(lab ip "$1"):${2:-8080}/")" = "$1" ]; } # NODE [PORT]
is_silent() { exits 28 on client curl -fsS -m 1 "http://$(lab ip "$1"):${2:-8080}/"; }      # NODE [PORT]
answers_locally() { on "$1" curl -fsS -m 3 "http://127.0.0.1:${2:-8080}/"; }                # NODE [PORT]

stands_by() { # NODE RESOURCE
    on "$1" /usr/libexec/holdfast/compat/cibadmin -Q --xpath "//node_state[@uname='$1']//nvpair[contains(@name,'#standby-for')]" |
        grep -w "$2"
}

# The unit web.service, which answers as the agent's server does.
install_web_unit() { # NODE
    put "$1" /etc/nginx/web.conf <<CONF
pid /run/web.pid;
events {}
http {
    access_log off;
    server { listen 8080; return 200 "$1\\n"; }
}
CONF
    put "$1" /etc/systemd/system/web.service <<'UNIT'
[Service]
Type=forking
PIDFile=/run/web.pid
ExecStart=/usr/sbin/nginx -e stderr -c /etc/nginx/web.conf
UNIT
}
