acl: rules follow a renamed object, and a rule that is left behind is reported.
$ holdfast --force configure load update - 2>/dev/null <<'X'
> primitive db ocf:heartbeat:Dummy params fake=1
> primitive shop-web ocf:heartbeat:Dummy
> location cli-prefer-db db inf: a
> role viewer deny params:db:db write location:db read ref:db deny xpath:"//primitive[starts-with(@id, 'shop-')]"
> acl_target ann viewer
> X
Created resource db, resource shop-web, constraint cli-prefer-db, role viewer and ACL user ann.
$ holdfast configure rename db store; holdfast configure rename viewer reader; holdfast configure show
Renamed db to store, and updated all references.
Renamed viewer to reader, and updated all references.
primitive store ocf:heartbeat:Dummy \
	params $id=db-instance_attributes fake=1
primitive shop-web ocf:heartbeat:Dummy
location cli-prefer-store store inf: a
role reader \
	deny $id=viewer-deny "xpath://primitive[@id='store']/instance_attributes/nvpair[@name='db']" \
	write $id=viewer-write "xpath://rsc_location[@id='cli-prefer-store' and @rsc='store']" \
	read $id=viewer-read ref:store \
	deny $id=viewer-deny-0 "xpath://primitive[starts-with(@id, 'shop-')]"
acl_target ann reader
$ holdfast configure rename shop-web shop-front; holdfast configure rename shop-front front
Renamed shop-web to shop-front, and updated all references.
holdfast: a rule of role reader would no longer match: //primitive[starts-with(@id, 'shop-')]
hint: change the rule first, or use --force
[3]
$ holdfast --force configure rename shop-front front
Renamed shop-front to front, and updated all references.
$ holdfast --force configure delete store
holdfast: warning: role reader has a rule for 'store', which no longer exists
Deleted resource store and constraint cli-prefer-store.
Changed role reader.
