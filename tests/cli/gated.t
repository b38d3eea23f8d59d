The meta attribute gated: warnings, the refusal of shared storage, and the export.
$ printf 'node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\n' | holdfast configure
Created node n1 and node n2.
Disabled fencing (stonith-enabled=false).
$ holdfast configure primitive web Dummy meta gated=perhaps
holdfast: refused (--force overrides): primitive web: meta attribute gated: found 'perhaps', expected true or false
[3]
$ holdfast configure primitive web Dummy meta gated=true
holdfast: warning: web: gated=true has no effect without requires=lease
hint: run 'holdfast resource meta web set requires lease'
holdfast: warning: web: gated=true does not shorten a failover without a recurring monitor, which verifies the gate
hint: run 'holdfast configure monitor web 5s'
Created resource web.
$ holdfast configure verify
warning: web: gated=true has no effect without requires=lease
hint: run 'holdfast resource meta web set requires lease'
warning: web: gated=true does not shorten a failover without a recurring monitor, which verifies the gate
hint: run 'holdfast configure monitor web 5s'
The configuration is valid.
$ holdfast resource meta web set requires lease; holdfast configure monitor web 5s; holdfast configure verify
Set meta attribute requires=lease on resource web.
Changed resource web.
The configuration is valid.
$ printf 'primitive db Stateful op monitor interval=5s\nclone dbs db meta promotable=true requires=lease gated=true\n' | holdfast --force configure
holdfast: warning: db: gated=true does not shorten a failover without a recurring monitor of the promoted role, which verifies the gate
hint: run 'holdfast configure monitor db:Promoted 4s'
Created clone dbs and resource db.
$ holdfast configure monitor db:Promoted 4s; holdfast configure verify
Changed resource db.
The configuration is valid.
$ holdfast --force configure primitive disk Filesystem device=/dev/sdb1 directory=/srv fstype=ext4
Created resource disk.
$ holdfast --force configure group site disk web
holdfast: web has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on web
[3]
$ holdfast configure colocation with-disk inf: dbs:Promoted disk
holdfast: db has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on db
[3]
$ holdfast configure colocation apart -inf: dbs:Promoted disk
Created constraint apart.
$ printf 'primitive pdu stonith:fence_apc\nproperty stonith-enabled=true\ngroup site disk web\n' | holdfast --force configure 2>/dev/null; holdfast configure verify | tail -1
The configuration is valid.
$ holdfast configure property stonith-enabled=false
holdfast: web has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on web
[3]
$ sed -i '/stonith-enabled/s/"true"/"false"/' cib.xml; holdfast verify; holdfast configure verify
holdfast: cib.xml: web has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on web
holdfast: web has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on web
[3]
$ holdfast resource stop web
Requested the stop of resource web (target-role=Stopped).
$ watchdog() { echo "<node_state id='$1' uname='n$1' in_ccm='true' crmd='online' join='member' expected='member' $2/>"; }
$ sed -i "s|<status/>|<status>$(watchdog 1 "watchdog-ms='10000'")$(watchdog 2 "watchdog-ms='20000'")</status>|" cib.xml; holdfast verify | tail -1
cib.xml is valid.
$ holdfast configure colocation with-disk inf: dbs:Promoted disk
Created constraint with-disk.
$ sed -i 's/watchdog-ms=.20000.//' cib.xml; holdfast verify
holdfast: cib.xml: db has gated=true and uses the shared storage disk, but the gate blocks only network traffic
hint: configure fencing, run 'holdfast watchdog on', or set gated=false on db
[3]
$ holdfast resource meta web set gated false; holdfast resource meta dbs set gated false; holdfast verify | tail -1
Set meta attribute gated=false on resource web.
Set meta attribute gated=false on clone dbs.
cib.xml is valid.
$ holdfast export pacemaker.xml && ! grep gated pacemaker.xml
dbs: requires=lease is omitted: Pacemaker has no leases, and needs fencing instead
dbs: gated is omitted: Pacemaker has no service gate
web: gated is omitted: Pacemaker has no service gate
web: requires=lease is omitted: Pacemaker has no leases, and needs fencing instead
Saved a CIB for Pacemaker to pacemaker.xml.
