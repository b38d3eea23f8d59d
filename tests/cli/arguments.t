Unknown and surplus words are usage errors, and --dry-run changes nothing. tests/cli/arguments tries every command.
$ for id in a b c; do echo "primitive $id Dummy" >$id.crm; done; holdfast configure load a.crm
Created resource a.
$ cp cib.xml before.xml
$ holdfast configure load update b.crm c.crm
holdfast: wrong usage of 'configure load': unexpected argument 'c.crm'
hint: usage: configure load [xml] [replace|update|push] FILE
[2]
$ holdfast configure load --check replace c.crm
holdfast: wrong usage of 'configure load': unknown option '--check'
hint: usage: configure load [xml] [replace|update|push] FILE
[2]
$ holdfast resource failcount a delete n1 n2
holdfast: wrong usage of 'resource failcount': unexpected argument 'n2'
hint: usage: resource failcount RESOURCE [show|delete [NODE] | set NODE COUNT]
[2]
$ holdfast resource cleanup a n1 n2
holdfast: wrong usage of 'resource cleanup': unexpected argument 'n2'
hint: usage: resource cleanup [RESOURCE [NODE]]
[2]
$ holdfast history events 2h
holdfast: wrong usage of 'history events': unexpected argument '2h'
hint: usage: history events [since=TIME] [until=TIME]
[2]
$ holdfast node standby --for --reason x
holdfast: wrong usage of 'node standby': option '--for' needs a value
hint: usage: node standby [NODE] [reboot|forever|--for TIME] [--reason TEXT]
[2]
$ holdfast node standby n1 --for 1h --for=2h
holdfast: wrong usage of 'node standby': option '--for' is given twice
hint: usage: node standby [NODE] [reboot|forever|--for TIME] [--reason TEXT]
[2]
$ holdfast configure haproxy 10.0.0.10 to 10.0.1.1 certificate=/etc/a.pem certificate=/etc/b.pem
holdfast: 'certificate' is given twice; only one value is allowed
[2]
$ holdfast configure vip 10.0.0.10 id=a id=b
holdfast: 'id' is given twice; only one value is allowed
[2]
$ holdfast configure service app with vip stop-timeout=1s stop-timeout=2s
holdfast: 'stop-timeout' is given twice; only one value is allowed
[2]
$ holdfast web on --name a.example --name b.example 2>&1 | grep -c 'wrong usage'
0
[1]
$ holdfast import a.crm --apply=no
holdfast: wrong usage of 'import': option '--apply' takes no value
hint: usage: import FILE [--peer FILE] [--explain] [--apply]
[2]
$ holdfast configure save -n
holdfast: wrong usage of 'configure save': unknown option '-n'
hint: usage: configure save [xml] [ID|type:TYPE...] FILE
[2]
$ holdfast configure 'primitive d Dummy params --dry-run'
holdfast: unexpected option '--dry-run' inside the statement
[2]
$ holdfast configure statement $'primitive d Dummy\nprimitive e Dummy'
holdfast: the argument contains more than one statement
hint: use 'holdfast configure load update FILE'
[2]
$ holdfast configure load --dry-run replace c.crm
-primitive a ocf:heartbeat:Dummy
+primitive c ocf:heartbeat:Dummy
Dry run: these changes were not made.
$ holdfast configure load a.crm --dry-run
Dry run: nothing would change.
$ holdfast --json --dry-run resource stop a
{
  "differences": [
    {
      "before": "primitive a ocf:heartbeat:Dummy\n",
      "after": "primitive a ocf:heartbeat:Dummy \\\n\tmeta target-role=Stopped\n"
    }
  ],
  "dry-run": true,
  "would-change": true
}
$ holdfast --dry-run configure group g a missing
holdfast: group g: resource 'missing' does not exist
[3]
$ holdfast --dry-run configure erase
-primitive a ocf:heartbeat:Dummy
Dry run: these changes were not made.
$ holdfast --dry-run lock-key new shop shop.key
holdfast: 'lock-key new' does not support --dry-run, and was not run
[2]
$ cmp cib.xml before.xml && ls
a.crm
b.crm
before.xml
c.crm
cib.xml
$ printf 'primitive b Dummy\ngroup g a b --dry-run\ncommit\nshow\n' | holdfast configure
-primitive a ocf:heartbeat:Dummy
-primitive b ocf:heartbeat:Dummy
+primitive a ocf:heartbeat:Dummy
+primitive b ocf:heartbeat:Dummy
+group g a b
Dry run: these changes were not made.
Created resource b.
primitive a ocf:heartbeat:Dummy
primitive b ocf:heartbeat:Dummy
$ holdfast resource param a set state --verbose
Set parameter state=--verbose on resource a.
$ holdfast configure save -- -n && ls ./-n
Saved the configuration to -n.
./-n
