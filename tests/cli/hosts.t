names of hosts where addresses are wanted: looked up when they are configured.
$ printf 'node 1: n1\nnode 2: n2\n' | holdfast configure
$ holdfast --force configure vip localhost/24 id=web unicast_peer=localhost
holdfast: localhost is 127.0.0.1: that address is used from now on
holdfast: localhost is 127.0.0.1: that address is used from now on
holdfast: nothing is started yet, because there is no fence device. An address needs none: 'holdfast configure property stonith-enabled=false'
web, in the promotable clone web-clone.
$ holdfast configure show web | grep params
	params ip=127.0.0.1 cidr_netmask=24 unicast_peer=127.0.0.1 \
$ holdfast --force configure primitive other ocf:heartbeat:IPaddr2 params ip=localhost nic=eth0
holdfast: localhost is 127.0.0.1: that address is used from now on
$ holdfast --force resource param other set ip localhost
holdfast: localhost is 127.0.0.1: that address is used from now on
$ holdfast configure show other
primitive other ocf:heartbeat:IPaddr2 \
	params ip=127.0.0.1 nic=eth0
$ holdfast configure vip no-such-host.invalid/24
holdfast: found 'no-such-host.invalid/24', expected an address such as 192.0.2.10/24 or 2001:db8::10/64, the name of a host that this machine finds, id=NAME or PARAMETER=VALUE
[2]
$ holdfast configure primitive third ocf:holdfast:VIP params ip=no-such-host.invalid 2>&1 | sed 's/ (.*//'
holdfast: primitive third: ip: 'no-such-host.invalid' is no address, and this machine finds none for a host of that name
