#!/bin/bash
# databases.sh - promotes and moves Redis and MariaDB under the agents of resource-agents.  The new primary must have
# the earlier writes, and must replicate new writes to the old primary.
. "$(dirname "$0")/../stories.sh"
need redis-server redis-cli mariadbd mariadb-install-db bc

redis() { on "$1" redis-cli "${@:2}"; }                        # NODE COMMAND...
redis_role() { redis "$1" info replication | grep -q "^role:$2"; } # NODE master|slave
has_key() { [ "$(redis "$1" get "$2")" = "$3" ]; }             # NODE KEY VALUE
sql() { on "$1" mariadb -S /run/mysqld/ha.sock -N -e "$2"; }   # NODE STATEMENT
writable() { [ "$(sql "$1" 'select @@read_only')" = 0 ]; }
has_row() { [ "$(sql "$1" "select count(*) from test.rows where id = $2")" = 1 ]; } # NODE ID
other() { [ "$1" = n1 ] && echo n2 || echo n1; }
redis_leads() { redis_role "$1" master && redis_role "$(other "$1")" slave && redis "$(other "$1")" info replication | grep -q '^master_link_status:up'; }
follows() { on "$1" mariadb -S /run/mysqld/ha.sock -e 'show slave status\G' | grep -q 'Slave_IO_Running: Yes'; }
maria_leads() { writable "$1" && ! writable "$(other "$1")" && follows "$(other "$1")"; }
leader() { local n; for n in n1 n2; do ! "$1" $n 2>/dev/null || { echo $n; return; }; done; return 1; } # TEST

configure_databases() { # NODE NUMBER
    put "$1" /etc/redis/ha.conf <<'CONF'
port 6379
protected-mode no
dir /var/lib/redis
CONF
    put "$1" /etc/mysql/ha.cnf <<CONF
[mysqld]
server_id = $2
log_bin = binlog
bind_address = 0.0.0.0
innodb_buffer_pool_size = 16M
innodb_log_file_size = 8M
performance_schema = off
CONF
    on "$1" sh -c 'mkdir -p /var/lib/redis /run/redis /run/mysqld /var/lib/mysql-ha /var/log/redis &&
        chown redis: /var/lib/redis /run/redis && chown mysql: /run/mysqld /var/lib/mysql-ha'
}
first_maria() { # on n1: a user for replication, a table, and so a position in the binary log; n2 gets a copy
    on n1 sh -c 'mariadb-install-db --defaults-file=/etc/mysql/ha.cnf --user=mysql --datadir=/var/lib/mysql-ha --skip-test-db &&
        printf "%s\n" "create database test;" "create table test.rows (id int primary key);" \
            "create user repl identified by \"sync\";" "grant all on *.* to repl;" "create user repl@localhost identified by \"sync\";" "grant all on *.* to repl@localhost;" \
            "set global gtid_slave_pos = @@global.gtid_binlog_pos;" >/root/first.sql &&
        { mariadbd --defaults-file=/etc/mysql/ha.cnf --user=mysql --datadir=/var/lib/mysql-ha --socket=/run/mysqld/ha.sock --pid-file=/run/mysqld/first.pid >/root/first.log 2>&1 & } &&
        for i in $(seq 600); do ! mariadb -S /run/mysqld/ha.sock </root/first.sql 2>/dev/null || break; sleep 0.2; done &&
        mariadb-admin -S /run/mysqld/ha.sock shutdown && wait' &&
        on n1 tar -C /var/lib/mysql-ha -c . | on n2 tar -C /var/lib/mysql-ha -x
}

check "the lab is up" lab up --nodes 2 --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
configure_databases n1 1
configure_databases n2 2
check "a first database, and its copy" first_maria
put n1 /root/databases.crm <"$top/tests/lab/service/databases.crm"
check "the recipe" hf n1 configure load update /root/databases.crm

story "promoted"
within 150 "a Redis that the other follows" leader redis_leads
within 150 "a MariaDB that the other follows" leader maria_leads
[ "$failed" = 0 ] || { hf n1 status; finish; }
check "the promotions have ended" settled n1 150
r=$(leader redis_leads) m=$(leader maria_leads)
check "a key" redis "$r" set before 1
check "a row" sql "$m" 'insert into test.rows values (1)'
within 60 "the other Redis has the key" has_key "$(other "$r")" before 1
within 60 "the other MariaDB has the row" has_row "$(other "$m")" 1

story "moved"
check "Redis" hf n1 resource move redis-clone "$(other "$r")"
check "MariaDB" hf n1 resource move maria-clone "$(other "$m")"
within 150 "Redis leads on $(other "$r")" redis_leads "$(other "$r")"
within 150 "MariaDB leads on $(other "$m")" maria_leads "$(other "$m")"
check "the key is there" has_key "$(other "$r")" before 1
check "the row is there" has_row "$(other "$m")" 1
check "a new key" redis "$(other "$r")" set after 2
check "a new row" sql "$(other "$m")" 'insert into test.rows values (2)'
within 60 "the first Redis has it" has_key "$r" after 2
within 60 "the first MariaDB has it" has_row "$m" 2
refute "nothing failed" grep -q 'Failed Resource Actions' <(hf n1 status)
[ "$failed" = 0 ] || hf n1 status
finish
