Shadow CIBs: made, changed, compared, and brought back as one change; what others changed meanwhile stays, or is a conflict.
$ export CIB_shadow_dir=$PWD/shadow CIB_file=$PWD/cib.xml; printf 'node n1\nproperty stonith-enabled=false\nprimitive a Dummy\nprimitive b Dummy\n' | holdfast configure
Created node n1, resource a and resource b.
Disabled fencing (stonith-enabled=false).
$ holdfast cib list; holdfast cib new try; holdfast cib list
Created shadow CIB try.
try
$ holdfast --cib try configure primitive c Dummy
Created resource c.
$ CIB_shadow=try holdfast resource meta a set priority 5
Set meta attribute priority=5 on resource a.
$ holdfast configure show c
holdfast: 'c' does not exist
[3]
$ holdfast --cib try configure show type:primitive
primitive a ocf:heartbeat:Dummy \
	meta priority=5
primitive b ocf:heartbeat:Dummy
primitive c ocf:heartbeat:Dummy
$ holdfast cib diff try
-primitive a ocf:heartbeat:Dummy
+primitive a ocf:heartbeat:Dummy \
+	meta priority=5
+primitive c ocf:heartbeat:Dummy
$ holdfast resource meta b set priority 7
Set meta attribute priority=7 on resource b.
$ holdfast cib commit try
Created resource c.
Set meta attribute priority=5 on resource a.
$ holdfast configure show type:primitive
primitive a ocf:heartbeat:Dummy \
	meta priority=5
primitive b ocf:heartbeat:Dummy \
	meta priority=7
primitive c ocf:heartbeat:Dummy
$ holdfast cib commit try
Shadow CIB 'try' has no changes to commit.
$ # The same place changed on both sides.
$ holdfast --cib=try resource meta a set priority 6; holdfast resource meta a set priority 8
Set meta attribute priority=6 on resource a.
Set meta attribute priority=8 on resource a.
$ holdfast cib commit try
holdfast: somebody else changed primitive a in the meantime; your change was not applied
hint: review the current configuration, then try again
[6]
$ holdfast resource meta a show priority; holdfast cib reset try; holdfast cib diff try
8
Reset shadow CIB try to the live configuration.
$ holdfast cib new try
holdfast: shadow CIB 'try' already exists
hint: --force replaces it and discards its changes
[3]
$ holdfast cib new try force; holdfast --force cib new try; holdfast cib new bare empty; holdfast --cib bare configure show
Created shadow CIB try.
Created shadow CIB try.
Created shadow CIB bare.
$ holdfast cib new ../evil; holdfast cib new live; holdfast --cib nobody status
holdfast: invalid shadow CIB name '../evil'
hint: use letters, digits, '.', '-' and '_'
holdfast: invalid shadow CIB name 'live'
hint: use letters, digits, '.', '-' and '_'
holdfast: shadow CIB 'nobody' does not exist
hint: create it with 'cib new nobody', or see 'cib list'
[3]
$ holdfast cib diff; holdfast --cib try cib diff
holdfast: no shadow CIB is in use
hint: run 'cib diff NAME' or 'holdfast --cib NAME cib diff'
$ # In one session, as the crm shell has it.
$ printf 'cib new session\nconfigure\nprimitive d Dummy\ncommit\ncib diff\ncib commit\ncib use live\nshow d\ncib delete session\ncib list\n' | holdfast
Created shadow CIB session.
Created resource d.
+primitive d ocf:heartbeat:Dummy
Created resource d.
Using the live configuration.
primitive d ocf:heartbeat:Dummy
Deleted shadow CIB session.
bare
try
$ printf 'cib list --json\ncib diff --cib try\ncib list --json\n' | holdfast | grep in-use
  "in-use": "live",
  "in-use": "live",
$ printf 'configure\nprimitive e Dummy\ncib use try\n' | holdfast
holdfast: there are uncommitted changes
hint: run 'commit' to apply them, or 'refresh' to discard them
holdfast: stopped at line 3; the pending changes were discarded
[3]
$ holdfast configure save xml out.xml; holdfast cib import out.xml other; holdfast --cib other status | head -1; holdfast cib list --json
Saved the configuration to out.xml.
Created shadow CIB other from out.xml.
Cluster Summary:
{
  "in-use": "live",
  "shadows": [
    "bare",
    "other",
    "try"
  ]
}
$ holdfast cib delete try; holdfast cib delete try
Deleted shadow CIB try.
holdfast: shadow CIB 'try' does not exist
hint: create it with 'cib new try', or see 'cib list'
[3]
