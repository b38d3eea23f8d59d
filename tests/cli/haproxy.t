haproxy: servers behind HAProxy, in and out of use; real servers without a cluster.
$ printf 'primitive proxy ocf:holdfast:haproxy\nprimitive web ocf:heartbeat:Dummy\nclone proxies proxy\n' | holdfast --force configure
Created resource web, clone proxies and resource proxy.
$ holdfast haproxy drain web/a; holdfast haproxy drain web/b; holdfast haproxy drain web/a; holdfast resource param proxy show drained
Server web/a is set to drain.
Server web/b is set to drain.
Nothing changed.
web/a web/b
$ holdfast haproxy ready web/a; holdfast resource param proxy show drained
Server web/a is no longer drained.
web/b
$ holdfast haproxy weight web/a 50%; holdfast haproxy weight web/ab 7 proxies; holdfast resource param proxy show weights
Set the weight of server web/a to 50%.
Set the weight of server web/ab to 7.
web/a=50% web/ab=7
$ holdfast haproxy weight web/a 0; holdfast haproxy weight web/ab 100%; holdfast resource param proxy show
Set the weight of server web/a to 0.
Set the weight of server web/ab to 100%.
drained=web/b
weights=web/a=0
$ holdfast haproxy ready web/b; holdfast haproxy weight web/a 100%; holdfast resource param proxy show
Server web/b is no longer drained.
Set the weight of server web/a to 100%.
$ holdfast haproxy weight web/a 300
holdfast: found '300', expected a weight from 0 to 256, or a percentage of the configured one
[2]
$ holdfast haproxy drain web
holdfast: invalid server name 'web'
hint: use BACKEND/SERVER, with the names from HAProxy's configuration
[2]
$ holdfast haproxy drain "web/a;show info"
holdfast: invalid server name 'web/a;show info'
hint: use BACKEND/SERVER, with the names from HAProxy's configuration
[2]
$ holdfast haproxy drain web/a web
holdfast: 'web' neither is nor contains an ocf:holdfast:haproxy resource
[3]
$ holdfast haproxy status
proxy: HAProxy is not running on this node, or this user may not query it
$ holdfast --json haproxy status
{
  "proxies": [
    {
      "resource": "proxy",
      "answers": false,
      "servers": []
    }
  ]
}
$ holdfast resource reload proxies
holdfast: 'resource reload' needs a running cluster, but --file (or CIB_file) names cib.xml
[2]
$ holdfast realserver 10.0.0.1 weight=2
holdfast: found 'weight=2', expected an address, method=dr|tun|gre|gue, port=N or --stop
[2]
$ holdfast haproxy add 192.0.2.21
holdfast: proxy takes its servers from a configuration file
hint: edit that file, and distribute it with 'holdfast file add'
[3]
$ for i in 1 2; do holdfast --force configure haproxy 192.0.2.10/24 to 192.0.2.21 certificate=/etc/www.pem check=/up timeout=5min; done
Created clone vip-clone, resource vip (192.0.2.10), clone haproxy-clone, resource haproxy and constraint vip-with-haproxy-clone.
Disabled fencing (stonith-enabled=false).
vip will be placed on a node where haproxy-clone is running.
Nothing changed.
$ holdfast haproxy add 192.0.2.10:443
holdfast: refused (--force overrides): haproxy: server 192.0.2.10:443 is the proxy's own address, so requests would loop
[3]
$ holdfast haproxy add 192.0.2.22 192.0.2.22:81 2001:db8::23; holdfast haproxy add servers/2001:db8::23:80
Added 192.0.2.22:80, 192.0.2.22:81, [2001:db8::23]:80 to haproxy.
Nothing changed.
$ holdfast haproxy drain 192.0.2.21; holdfast haproxy weight '[2001:DB8:0::23]:80' 5; holdfast resource param haproxy show
Server 192.0.2.21 is set to drain.
Set the weight of server [2001:DB8:0::23]:80 to 5.
servers=192.0.2.21:80 192.0.2.22:80 192.0.2.22:81 [2001:db8::23]:80
bind=192.0.2.10:443
certificate=/etc/www.pem
check=/up
timeout=5min
drained=servers/192.0.2.21:80
weights=servers/2001:db8::23:80=5
$ holdfast haproxy remove 192.0.2.22
holdfast: '192.0.2.22' matches both servers/192.0.2.22:80 and servers/192.0.2.22:81
hint: use one of these names
[3]
$ holdfast haproxy remove 192.0.2.21 192.0.2.2
holdfast: there is no server 192.0.2.2
hint: 'holdfast haproxy status' lists the servers
[3]
$ holdfast haproxy remove servers/192.0.2.21:80 2001:db8::23 192.0.2.22:81 haproxy-clone; holdfast resource param haproxy show | grep servers
Removed 192.0.2.21:80, [2001:db8::23]:80, 192.0.2.22:81 from haproxy.
servers=192.0.2.22:80
$ holdfast haproxy remove 192.0.2.22
holdfast: 192.0.2.22:80 is the last server of haproxy
hint: add another server first, or drain this one
[3]
$ holdfast --force resource param haproxy set drained servers/192.0.2.9:80 >/dev/null; holdfast haproxy ready 192.0.2.9
Server 192.0.2.9 is no longer drained.
$ for i in 1 2; do holdfast --force configure haproxy 192.0.2.11 id=own; done; holdfast configure haproxy 192.0.2.11 id=other
Created clone own-clone, resource own (192.0.2.11) and constraint own-with-proxies.
own will be placed on a node where proxies is running.
Nothing changed.
holdfast: address 192.0.2.11 already belongs to resource own
[3]
$ holdfast --force configure haproxy 192.0.2.12 to 192.0.2.21 port=25 mode=tcp >/dev/null; holdfast haproxy add 192.0.2.24; holdfast haproxy add 192.0.2.24 haproxy2
holdfast: several HAProxy resources have a list of servers
hint: add the name of the resource, such as haproxy
Added 192.0.2.24:25 to haproxy2.
$ for word in certificate=www.pem 'check=/a b' timeout=25d timeout_connect=0; do holdfast configure haproxy 192.0.2.13 to 192.0.2.21 "$word"; done
holdfast: invalid path in 'certificate=www.pem'
hint: begin it with /, and use no spaces, quotes, backslashes, # or $
holdfast: invalid path in 'check=/a b'
hint: begin it with /, and use no spaces, quotes, backslashes, # or $
holdfast: found 'timeout=25d', expected a duration from 1ms to 24d
holdfast: found 'timeout_connect=0', expected a duration from 1ms to 24d
[2]
$ holdfast configure haproxy 192.0.2.13 check=/up
holdfast: check= requires 'to SERVER...'
hint: without servers, set it in HAProxy's configuration file
[2]
$ holdfast resource meta haproxy2 set check 'http / at 192.0.2.12:80'
holdfast: haproxy2: the check of a clone cannot ask a VIP, because all nodes would test its owner
hint: let the program also listen on 127.0.0.1, and leave out 'at 192.0.2.12:80'
[3]
