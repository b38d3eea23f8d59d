# patroni.sh - how the database campaign operates Patroni; sourced.  holdfast.sh describes the functions.
#
# Patroni runs in synchronous mode, with etcd on all three machines, and with the shortest ttl that its current versions accept.
# The timeouts for a silent standby are those of Holdfast's agent.
# shellcheck shell=bash disable=SC2154
need patroni patronictl etcd

patronictl_on() { on "$1" patronictl -c /etc/patroni.yml "${@:2}"; } # NODE ARGUMENT...
members() { on "$1" curl -fsm 5 http://127.0.0.1:8008/cluster | jq -r '[.members[] | "\(.role)=\(.name)"] | sort | join(" ")'; } # NODE

start_etcd() { # MACHINE
    on "$1" sh -c "setsid etcd --name $1 --data-dir /var/lib/etcd/lab --listen-peer-urls http://0.0.0.0:2380 \
        --listen-client-urls http://0.0.0.0:2379 --initial-advertise-peer-urls http://$1:2380 --advertise-client-urls http://$1:2379 \
        --initial-cluster n1=http://n1:2380,n2=http://n2:2380,arb=http://arb:2380 >>/var/log/etcd.log 2>&1 </dev/null &"
}

start_node() {
    on "$1" install -d -o postgres /run/postgresql &&
        as_postgres "$1" 'HOME=/var/lib/postgresql setsid patroni /etc/patroni.yml >>/var/lib/postgresql/patroni.log 2>&1 </dev/null &'
}
stop_node() { on "$1" pkill -x patroni && await_exit "$1" patroni; }
boot() { lab on "$1" && start_etcd "$1" && start_node "$1"; }

configure_patroni() { # NODE
    put "$1" /etc/patroni.yml <<YAML
scope: db
name: $1
etcd3: {host: "$1:2379"}
restapi: {listen: "0.0.0.0:8008", connect_address: "$1:8008"}
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
      parameters: {wal_keep_size: 32MB, wal_sender_timeout: 5s, wal_receiver_timeout: 5s}
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $1:5432
  bin_dir: $bin
  data_dir: $data
  authentication: {superuser: {username: postgres}, replication: {username: postgres}}
YAML
}

cluster_up() {
    local n
    lab up --nodes 2 --arbiter --disk 1200 --peer none && first_database n1 || return
    for n in n1 n2 arb; do start_etcd $n || return; done
    configure_patroni n1 && configure_patroni n2 && start_node n1 && await 90 is_primary n1 && start_node n2
}

start_address_client() { :; }
regain_control() { :; }
tidy_up() { :; }
can_fail_over() { [ "$(sync_standby "$1")" = "$2" ] && [ "$(members "$1")" = "leader=$1 sync_standby=$2" ]; }
describe_cluster() { local n; patronictl_on n1 list; for n in n1 n2; do on $n tail -n 8 /var/lib/postgresql/patroni.log; done; }
status_is_true() { is_whole; }
denies_failover() { [[ $(members "$1") != *sync_standby* ]]; }

switchover() { patronictl_on "$1" switchover --candidate "$2" --force && is_written_by "$2"; }
reinitialize() { patronictl_on "$1" reinit db "$2" --force; }
restart_primary() { patronictl_on "$1" restart db "$1" --force; }
let_take_over() { sleep 35; }
set_maintenance() { if [ "$2" = on ]; then patronictl_on "$1" pause --wait; else patronictl_on "$1" resume --wait; fi; }

# Both nodes stop at once, so the standby is still the synchronous one, as it is under Holdfast.
stop_database() { stop_node "$(other "$1")" & stop_node "$1" && wait $!; }
start_database() { start_node "$1" && sleep 10 && start_node "$(other "$1")"; }

change_setting() {
    local n
    patronictl_on "$1" edit-config --force --pg "$2=$3" && sleep 5 || return
    for n in "$(other "$1")" "$1" "$(other "$1")"; do patronictl_on "$1" restart db "$n" --force && await 60 is_whole || return; done
}
