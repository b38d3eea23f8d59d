#!/bin/bash
# sweep.sh - starts resources of Debian's agents, changes every identifying parameter, and deletes them.  After each
# step, the machine must match the configuration, with no leftovers.
. "$(dirname "$0")/../stories.sh"
need nginx apache2 haproxy redis-server mariadbd exportfs psql

# Installs what the resources need, in two variants: 1 for before the change, and 2 for after it.
prepare() {
    on n1 bash -s "$(postgres_programs)" <<'PREPARE'
set -e
: >/etc/resolv.conf # redis asks for a master that is not there
for i in 1 2; do ip address add 10.77.0.13$i/24 dev eth0; done
ip route add default via 10.77.0.250 src 10.77.0.1 # as IPsrcaddr leaves it
mkdir -p /var/srv /etc/web /var/srv/share1 /var/srv/share2 /var/srv/tmp1 /var/srv/tmp2 /run/mysqld /run/redis1 /run/redis2
chown mysql /run/mysqld
chown redis /run/redis1 /run/redis2
install -d -o postgres /run/postgresql
for i in 1 2; do
    cat >/etc/web/nginx$i.conf <<E
user root;
pid /run/nginx$i.pid;
events {}
http { access_log off; server { listen 810$i; } }
E
    cat >/etc/web/apache$i.conf <<E
ServerRoot /usr/lib/apache2
ServerName n1
PidFile /run/apache$i.pid
Listen 820$i
ErrorLog /dev/null
User www-data
Group www-data
LoadModule mpm_event_module modules/mod_mpm_event.so
LoadModule authz_core_module modules/mod_authz_core.so
LoadModule status_module modules/mod_status.so
<Location /server-status>
SetHandler server-status
</Location>
E
    cat >/etc/web/haproxy$i.cfg <<E
defaults
    mode http
    timeout connect 1s
    timeout client 1s
    timeout server 1s
frontend front
    bind :830$i
    http-request return status 200
E
    cat >/etc/web/redis$i.conf <<E
port 840$i
dir /run/redis$i
daemonize yes
save ""
pidfile /run/redis$i/redis-server.pid
unixsocket /run/redis$i/redis.sock
E
    printf '[mysqld]\nskip-networking=0\nport=850%s\nskip-log-bin\ninnodb_buffer_pool_size=8M\n' $i >/etc/web/my$i.cnf
    install -d -o postgres /var/srv/pg$i
    install -d -o mysql /var/srv/my$i
done
setpriv --reuid postgres --regid postgres --clear-groups "$1/initdb" -N -A trust -D /var/srv/pg1 >/dev/null
rmdir /var/srv/pg2; cp -a /var/srv/pg1 /var/srv/pg2
mysql_install_db --user=mysql --datadir=/var/srv/my1 --skip-test-db >/dev/null 2>&1
rmdir /var/srv/my2; cp -a /var/srv/my1 /var/srv/my2
PREPARE
}

# The first three form a group.  If they ran in parallel, their agents would change routes that the others read.
configuration() { # 1 or 2
    cat <<CRM
property stonith-enabled=false
op_defaults timeout=100s
primitive address IPaddr2 params ip=10.77.0.12$1 cidr_netmask=24 op monitor interval=10s
primitive source IPsrcaddr params ipaddress=10.77.0.13$1 cidr_netmask=24
primitive route Route params destination=10.88.$1.0/24 gateway=10.77.0.25$((1 - $1 % 2)) device=eth0
group net address source route
primitive mount Filesystem params device=tmpfs fstype=tmpfs directory=/var/srv/tmp$1
primitive share exportfs params clientspec=10.77.0.$1 directory=/var/srv/share$1 fsid=$1 options=ro
primitive nginx nginx params configfile=/etc/web/nginx$1.conf httpd=/usr/sbin/nginx
primitive apache apache params configfile=/etc/web/apache$1.conf httpd=/usr/sbin/apache2 statusurl=http://127.0.0.1:820$1/server-status
primitive balancer ocf:holdfast:haproxy params config=/etc/web/haproxy$1.cfg
primitive redis redis params config=/etc/web/redis$1.conf rundir=/run/redis$1 port=840$1
clone redis-clone redis meta promotable=true
primitive pgsql pgsql params pgctl=$(postgres_programs)/pg_ctl pgdata=/var/srv/pg$1 config=/var/srv/pg$1/postgresql.conf logfile=/var/srv/pg$1/log pgport=543$1 tmpdir=/var/srv/pg$1/tmp
primitive mysql mysql params config=/etc/web/my$1.cnf datadir=/var/srv/my$1 pid=/run/mysqld/$1.pid socket=/run/mysqld/$1.sock log=/var/srv/my$1/log
primitive dummy Dummy params state=/run/dummy$1
primitive state ocf:pacemaker:Stateful params state=/run/stateful$1
clone state-clone state meta promotable=true
CRM
}

# Lists everything on the machine that a resource may have created.
traces() {
    on n1 sh -c '
        ip -o -4 address show dev eth0 | awk "{ print \"address\", \$4 }"
        ip -4 route | sed "s/^/route /; s/ proto [a-z0-9]*//; s/ *$//; /default/s/ src 10.77.0.1$//" # not every version of IPsrcaddr puts it back
        findmnt -rno TARGET | sed -n "s,^/var/srv,mount &,p"
        exportfs | xargs -r -n 2 echo export
        ss -ltnpH | sed -E "s/^.*:([0-9]+) .*users:\(\(\"([^\"]*)\".*/port \1 \2/"
        ls -d /run/dummy* /run/stateful* 2>/dev/null
        ps -eo comm= | grep -E "^(nginx|apache2|haproxy|redis-server|postgres|mariadbd|mysqld)" | sed "s/^/process /"' | LC_ALL=C sort -u
}

expected() { # 1 or 2
    cat <<TRACES
/run/dummy$1
/run/stateful$1
address 10.77.0.1/24
address 10.77.0.12$1/24
address 10.77.0.131/24
address 10.77.0.132/24
export /var/srv/share$1 10.77.0.$1
mount /var/srv/tmp$1
port 543$1 postgres
port 810$1 nginx
port 820$1 apache2
port 830$1 haproxy
port 840$1 redis-server
port 850$1 mariadbd
process apache2
process haproxy
process mariadbd
process mysqld_safe
process nginx
process postgres
process redis-server
route 10.77.0.0/24 dev eth0 scope link src 10.77.0.13$1
route 10.88.$1.0/24 via 10.77.0.25$((1 - $1 % 2)) dev eth0
route default via 10.77.0.250 dev eth0 src 10.77.0.13$1
TRACES
}

same() { # EXPECTED GOT: files
    diff "$scratch/$1" "$scratch/$2"
}

load() { # 1 or 2
    configuration "$1" | put n1 /root/cluster.crm
    expected "$1" | LC_ALL=C sort >"$scratch/expected"
    check "the configuration is loaded" hf n1 --wait=170 configure load update /root/cluster.crm
    traces >"$scratch/now"
}

check "a machine" lab up --nodes 1 --token 1000
check "what the services read" prepare
traces >"$scratch/before"

story "started"
load 1
check "the machine has all of it" same expected now

story "every parameter changed"
load 2
check "the machine has what it is now, and nothing of what it was" same expected now

story "deleted"
check "the configuration is erased, and stonith-enabled=false with it" hf n1 --wait=170 configure erase --force
traces >"$scratch/now"
check "the machine is as it was before" same before now
equal "and the disk keeps nothing of it" "" "$(on n1 grep -ao 10.77.0.122 /var/lib/holdfast/started 2>/dev/null)"
finish
