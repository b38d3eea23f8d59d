Commands read and change the value that the scheduler uses: set scores, set order, id-refs and templates count.
$ holdfast configure <<'END'
> node n1
> primitive scored Dummy params 1: state=/low params 2: state=/high
> primitive ordered Dummy params state=/early params state=/late
> primitive source Dummy params $id=shared state=/shared
> primitive user Dummy params $id-ref=shared
> clone first source meta $id=roles promotable=true
> clone second user meta $id-ref=roles
> property low: 1: cluster-delay=10s
> property high: 2: cluster-delay=20s
> END
Created node n1, resource scored, resource ordered, clone first, resource source, clone second and resource user.
Set cluster option 'cluster-delay'.
$ for id in scored ordered user; do holdfast resource param $id show state; done
/high
/late
/shared
$ holdfast resource param user
state=/shared
$ holdfast configure get-property cluster-delay
20s
$ holdfast resource param scored set state /new; holdfast configure set ordered.state /new
Set parameter 'state' on resource scored.
Set parameter 'state' on resource ordered.
$ holdfast configure show scored ordered
primitive scored ocf:heartbeat:Dummy \
	params 1: state=/low \
	params 2: state=/new
primitive ordered ocf:heartbeat:Dummy \
	params state=/early \
	params state=/new
$ holdfast resource promote second; holdfast resource meta second show target-role
Allowed the promotion of clone second (target-role=Promoted).
Promoted
$ holdfast --force configure rsc_template far ocf:pacemaker:remote params server=192.0.2.7 2>/dev/null
Created template far.
$ holdfast --force configure primitive r1 @far 2>/dev/null; holdfast configure node r1:remote
Created resource r1.
holdfast: warning: r1: nodes of type remote are not supported, so this node stays offline
hint: delete the node, and add the machine as a full node with 'holdfast join'
Created node r1.
$ holdfast node server r1
192.0.2.7
