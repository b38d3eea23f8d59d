Constraints with which a VIP would stay on a sick node draw a warning, once.
$ holdfast --force configure haproxy 192.0.2.12/24 to 192.0.2.21:80 >/dev/null
$ holdfast configure order late Mandatory: vip-clone:promote haproxy-clone:start
holdfast: warning: order late starts haproxy-clone after vip-clone, which goes only where haproxy-clone is already running
hint: delete the order; it is either ignored, or keeps the VIP on a sick node
Created constraint late.
$ holdfast configure order early Optional: haproxy-clone:start vip-clone:promote
Created constraint early.
$ holdfast --force configure primitive single ocf:holdfast:haproxy
Created resource single.
$ holdfast configure colocation single-with-vip inf: single vip-clone:Promoted
holdfast: warning: vip-clone will stay on a node where single has lost its servers
hint: let the VIP follow a clone of the proxy, or set the proxy's meta attribute 'check' to a request that reaches a server
Created constraint single-with-vip.
$ holdfast configure delete single-with-vip; holdfast resource meta single set check 'http /'
Deleted constraint single-with-vip.
Set meta attribute 'check' on resource single.
$ holdfast configure colocation single-with-vip inf: single vip-clone:Promoted
Created constraint single-with-vip.
$ holdfast resource meta haproxy-clone set globally-unique true
holdfast: warning: vip-clone will stay on a node where haproxy-clone has lost its servers, and leave late if it hangs
hint: delete the meta attribute globally-unique
Set meta attribute globally-unique=true on clone haproxy-clone.
$ holdfast --force configure set haproxy.bind '192.0.2.12:80 192.0.2.13:80' >/dev/null
$ holdfast --force configure vip 192.0.2.13/24 id=second
holdfast: warning: second-clone will stay on a node where haproxy-clone is down, although that proxy serves its address
hint: holdfast configure colocation second-with-proxy 1000: second-clone:Promoted haproxy-clone
Created clone second-clone and resource second (192.0.2.13).
$ holdfast --force configure vip 192.0.2.14/24 id=unrelated
Created clone unrelated-clone and resource unrelated (192.0.2.14).
$ holdfast configure colocation second-with-proxy 1000: second-clone:Promoted haproxy-clone
holdfast: warning: second-clone will stay on a node where haproxy-clone has lost its servers, and leave late if it hangs
hint: delete the meta attribute globally-unique
Created constraint second-with-proxy.
$ holdfast configure colocation reversed 1000: haproxy-clone unrelated-clone:Promoted
holdfast: warning: unrelated-clone will stay on a node where haproxy-clone has lost its servers, because constraint reversed names them in the wrong order
hint: replace it with 'colocation reversed 1000: unrelated-clone:Promoted haproxy-clone'
Created constraint reversed.
$ holdfast configure verify | grep -c 'wrong order'
1
