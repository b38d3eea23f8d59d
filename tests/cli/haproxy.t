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
