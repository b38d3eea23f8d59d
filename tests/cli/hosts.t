names of hosts where addresses are wanted: looked up when they are configured.
$ printf 'node 1: n1\nnode 2: n2\n' | holdfast configure
Created node n1 and node n2.
$ holdfast --force configure vip localhost/24 id=web unicast_peer=localhost
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
holdfast: warning: no resource can start, because there is no fence device
hint: if the cluster runs only VIPs, run 'holdfast configure property stonith-enabled=false'
Created clone web-clone and resource web (127.0.0.1).
$ holdfast configure show web | grep params
	params ip=127.0.0.1 cidr_netmask=24 unicast_peer=127.0.0.1 \
$ holdfast --force configure primitive other ocf:heartbeat:IPaddr2 params ip=localhost nic=eth0
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
Created resource other (127.0.0.1).
$ holdfast --force resource param other set ip localhost
holdfast: resolved localhost to 127.0.0.1; the name will not be looked up again
Nothing changed.
$ holdfast configure show other
primitive other ocf:heartbeat:IPaddr2 \
	params ip=127.0.0.1 nic=eth0
$ holdfast configure vip no-such-host.invalid/24
holdfast: 'no-such-host.invalid/24' is neither an address nor a host name that resolves
hint: use an address such as 192.0.2.10/24 or 2001:db8::10/64, id=NAME or PARAMETER=VALUE
[2]
$ holdfast configure primitive third ocf:holdfast:VIP params ip=no-such-host.invalid 2>&1 | sed 's/ (.*//'
holdfast: primitive third: ip: 'no-such-host.invalid' is neither an address nor a host name that resolves
