Commands report what they changed, including side effects, but never secrets.
$ holdfast configure node n1; holdfast --force configure primitive a ocf:test:none; holdfast configure location l a 1: n1
Created node n1.
Created resource a.
Created constraint l.
$ holdfast configure property stonith-enabled=false
Disabled fencing (stonith-enabled=false).
$ holdfast resource stop a; holdfast resource stop a
Requested the stop of resource a (target-role=Stopped).
Nothing changed.
$ holdfast --force resource param a set password 'top secret'; holdfast --force resource param a set password hunter22
Set parameter 'password' on resource a.
Set parameter 'password' on resource a.
$ holdfast resource ban a n1; holdfast resource clear a
Created constraint cli-ban-a-on-n1.
'a' must not be on n1 until cleared (constraint cli-ban-a-on-n1).
hint: to remove the constraint, run 'holdfast resource clear a'
Deleted constraint cli-ban-a-on-n1.
$ holdfast node maintenance n1; holdfast node ready n1; holdfast node ready n1
Node n1 is now in maintenance mode.
Node n1 is no longer in maintenance mode.
Nothing changed.
$ holdfast --json resource start a
$ printf 'resource stop a\nresource meta a show target-role\n' | holdfast 2>errors
Stopped
$ cat errors
Requested the stop of resource a (target-role=Stopped).
$ holdfast --force configure delete a
Deleted resource a and constraint l.
$ seq -f 'node m%g' 12 | holdfast configure
Created node m1, node m2, node m3, node m4, node m5, node m6, node m7, node m8 and 4 more.
