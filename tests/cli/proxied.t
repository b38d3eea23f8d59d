configure haproxy: an address with HAProxy behind it, by one line.
$ printf 'node 1: n1\nnode 2: n2\n' | holdfast configure
Created node n1 and node n2.
$ holdfast --force configure haproxy 192.0.2.10/24 to 192.0.2.21 192.0.2.22:8080; holdfast configure show
Created clone vip-clone, resource vip (192.0.2.10), clone haproxy-clone, resource haproxy and constraint vip-with-haproxy-clone.
Disabled fencing (stonith-enabled=false).
vip will be placed on a node where haproxy-clone is running.
node 1: n1
node 2: n2
primitive vip ocf:holdfast:VIP \
	params ip=192.0.2.10 cidr_netmask=24 \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=20s \
	op promote interval=0s timeout=30s \
	op demote interval=0s timeout=20s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted
clone vip-clone vip \
	meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
primitive haproxy ocf:holdfast:haproxy \
	params servers="192.0.2.21:80 192.0.2.22:8080" bind=192.0.2.10:80 \
	op start interval=0s timeout=20s \
	op stop interval=0s timeout=30s \
	op monitor interval=5s timeout=20s
clone haproxy-clone haproxy \
	meta interleave=true
colocation vip-with-haproxy-clone 1000: vip-clone:Promoted haproxy-clone
property cib-bootstrap-options: \
	stonith-enabled=false
$ holdfast --force configure haproxy 2001:db8::10/64 192.0.2.11 to [2001:db8::21]:25 2001:db8::22 port=25 mode=tcp id=mail nic=eth0; holdfast configure show mail haproxy2 | grep params
Created clone mail-clone, resource mail, clone haproxy2-clone, resource haproxy2 and constraint mail-with-haproxy2-clone.
mail will be placed on a node where haproxy2-clone is running.
	params ip="2001:db8::10/64 192.0.2.11" nic=eth0 \
	params servers="[2001:db8::21]:25 [2001:db8::22]:25" bind="[2001:db8::10]:25 192.0.2.11:25" mode=tcp \
$ holdfast --force configure haproxy 192.0.2.12 id=own; holdfast --force configure haproxy 192.0.2.13 id=more; holdfast configure show own-with-haproxy3-clone more-with-haproxy3-clone
Created clone own-clone, resource own (192.0.2.12), clone haproxy3-clone, resource haproxy3 and constraint own-with-haproxy3-clone.
own will be placed on a node where haproxy3-clone is running.
Created clone more-clone, resource more (192.0.2.13) and constraint more-with-haproxy3-clone.
more will be placed on a node where haproxy3-clone is running.
colocation own-with-haproxy3-clone 1000: own-clone:Promoted haproxy3-clone
colocation more-with-haproxy3-clone 1000: more-clone:Promoted haproxy3-clone
$ holdfast configure haproxy 192.0.2.10/24 to 192.0.2.21
holdfast: address 192.0.2.10 already belongs to resource vip
hint: to change its proxy instead, run:
  holdfast resource param haproxy set servers "192.0.2.21:80"
[3]
$ holdfast configure haproxy 192.0.2.14 to
holdfast: 'to' needs a server, such as 192.0.2.21:80
[2]
$ holdfast configure haproxy 192.0.2.14 192.0.2.15:443 to 192.0.2.21
holdfast: the address '192.0.2.15:443' must not include a port
hint: use port=443
[2]
$ holdfast configure haproxy 192.0.2.14 to 192.0.2.21:http
holdfast: '192.0.2.21:http': invalid port 'http', expected 1 to 65535
[2]
$ holdfast configure haproxy 192.0.2.14 to 192.0.2.21 port=0
holdfast: found 'port=0', expected a port from 1 to 65535
[2]
$ holdfast configure haproxy 192.0.2.14 mode=tcp
holdfast: port= and mode= require 'to SERVER...'
hint: without servers, set the port and mode in HAProxy's configuration file
[2]
$ holdfast configure haproxy 192.0.2.14 nic=eth0 192.0.2.15 to 192.0.2.21
holdfast: found '192.0.2.15', expected 'to SERVER...' or NAME=VALUE
[2]
$ holdfast configure haproxy 192.0.2.14 192.0.2.21
holdfast: found '192.0.2.21' after the address, expected 'to SERVER...' or NAME=VALUE
[2]
$ holdfast configure haproxy to 192.0.2.21
holdfast: found '', expected an address such as 192.0.2.10/24
[2]
$ holdfast configure property stonith-enabled=true; holdfast --force configure haproxy 192.0.2.15 id=fenced; holdfast configure show type:property
Enabled fencing (stonith-enabled=true).
Created clone fenced-clone, resource fenced (192.0.2.15) and constraint fenced-with-haproxy3-clone.
fenced will be placed on a node where haproxy3-clone is running.
property cib-bootstrap-options: \
	stonith-enabled=true
$ holdfast --json --force configure haproxy 192.0.2.16 to 192.0.2.21
{
  "vip": "vip2",
  "clone": "haproxy4-clone"
}
$ holdfast --force configure haproxy 192.0.2.40 to 192.0.2.21 check=/up id=again >/dev/null; holdfast configure haproxy 192.0.2.40 to 192.0.2.21 certificate=/etc/www.pem
holdfast: warning: haproxy5 no longer listens on port 80, so its clients must use HTTPS
Set parameter bind=192.0.2.40:443 on resource haproxy5.
Set parameter certificate=/etc/www.pem on resource haproxy5.
$ holdfast configure haproxy 192.0.2.40 to 192.0.2.21 check=/other
holdfast: address 192.0.2.40 already belongs to resource again
hint: to change its proxy instead, run:
  holdfast resource param haproxy5 set check "/other"
[3]
