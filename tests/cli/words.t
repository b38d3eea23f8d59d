Abbreviations, and words of other shells: whatever has no meaning here says what to use instead.
$ printf 'node n1\nprimitive a Dummy\n' | holdfast configure
Created node n1 and resource a.
$ holdfast conf sh a; holdfast res loc a; holdfast st | head -1
primitive a ocf:heartbeat:Dummy
'a' runs nowhere.
Cluster Summary:
$ holdfast configure prim b Dummy; printf 'conf\nprim c Dummy\ncommit\nsh type:primitive\n' | holdfast
Created resource b.
Created resource c.
primitive a ocf:heartbeat:Dummy
primitive b ocf:heartbeat:Dummy
primitive c ocf:heartbeat:Dummy
$ holdfast re st a; holdfast resource sto a; holdfast resource st a; holdfast configure lo x
holdfast: 're' is ambiguous: report, realserver, replace, rekey, resource
Requested the stop of resource a (target-role=Stopped).
holdfast: 'st' is ambiguous: start, stop, status
holdfast: 'lo' is ambiguous: location, load
[2]
$ printf 'configure\nprim d Dummy\nlo x\n' | holdfast
holdfast: 'lo' is ambiguous: location, load
holdfast: stopped at line 3; the pending changes were discarded
[2]
$ holdfast configure ra providers Dummy; CIB_shadow_dir=$PWD/none holdfast configure cib list
heartbeat
$ for w in 'cluster init' 'cluster join' 'cluster run ls' 'cluster geo_init' 'corosync push' 'cib cibstatus' cibstatus options script template assist sbd 'configure template x' 'configure rsctest a' 'configure graph' 'configure assist x' 'configure commit' 'configure default-timeouts a' 'resource secret a set b c' 'history peinputs' 'history limit 10:00' 'history show 3' 'maintenance action a start'; do holdfast $w 2>&1 | cut -c1-60; done
holdfast: 'cluster init' is not available
hint: use 'holdfast setup' and 'holdfast join' to set up nod
holdfast: 'cluster join' is not available
hint: use 'holdfast setup' and 'holdfast join' to set up nod
holdfast: 'cluster run' is not available
hint: Holdfast does not run commands on other nodes; use ssh
holdfast: 'cluster geo_init' is not available
hint: grant tickets with 'site ticket', either manually or f
holdfast: 'corosync push' is not available
hint: Holdfast does not run commands on other nodes; use ssh
holdfast: 'cib cibstatus' is not available
hint: the status cannot be edited; to try out events, use 's
holdfast: 'cibstatus' is not available
hint: the status cannot be edited; to try out events, use 's
holdfast: 'options' is not available
hint: give --force, --wait or --json with each command, and 
holdfast: 'script' is not available
hint: write the statements to a file and run 'configure load
holdfast: 'template' is not available
hint: write the statements to a file and run 'configure load
holdfast: 'assist' is not available
hint: write the constraints: 'configure colocation ...', 'co
holdfast: 'sbd' is not available
hint: run 'holdfast watchdog on'; for fencing by a shared di
holdfast: 'configure template' is not available
hint: write the statements to a file and run 'configure load
holdfast: 'configure rsctest' is not available
hint: check parameters with 'ra validate AGENT NAME=VALUE...
holdfast: 'configure graph' is not available
hint: 'simulate -D FILE' writes the transition for Graphviz
holdfast: 'configure assist' is not available
hint: write the constraints: 'configure colocation ...', 'co
holdfast: 'configure commit' is not available
hint: outside the shell, each command is committed at once; 
holdfast: 'configure default-timeouts' is not available
hint: set each operation's timeout; 'ra info AGENT' prints t
holdfast: 'resource secret' is not available
hint: keep the secret in a file, and use an agent parameter 
holdfast: 'history peinputs' is not available
hint: the scheduler's inputs are not kept; use 'history tran
holdfast: 'history limit' is not available
hint: add since=TIME and until=TIME to a history command
holdfast: 'history show' is not available
hint: the scheduler's inputs are not kept; use 'history tran
holdfast: 'maintenance action' is not available
hint: run the agent by hand: OCF_ROOT=/usr/lib/ocf OCF_RESKE
$ holdfast cluster init; echo $?
holdfast: 'cluster init' is not available
hint: use 'holdfast setup' and 'holdfast join' to set up nodes
2
$ holdfast configure erase nodes; holdfast configure upgrade force; holdfast configure schema; holdfast configure schema pacemaker-1.0
holdfast: unexpected argument 'nodes': nodes cannot be erased
hint: to remove a node that has left permanently, run 'holdfast node delete NODE'
Nothing to do: an older CIB is converted when it is loaded.
pacemaker-3.9
holdfast: the CIB is always validated against pacemaker-3.9; older versions are converted when loaded
[3]
$ holdfast status full --json | grep -c '"operations"'; holdfast status html
1
holdfast: unknown argument 'html'
hint: use --brief, --watch, --nagios, all, inactive, full, detail, ops, timing, failcounts, tickets or protection
[2]
$ holdfast help | grep -A1 'Exit codes'
Exit codes: 0 success, 1 failed, 2 usage error, 3 refused, 4 no quorum,
5 timed out or outcome unknown, 6 conflict (someone else changed the same item first).
$ holdfast configure primitive --help; holdfast configure location x y --help | head -1; holdfast version -h
  configure primitive ID [CLASS:[PROVIDER:]]TYPE|@TEMPLATE [params ...] [meta ...] [utilization ...] [op NAME ...]
      Define a resource
      Example: holdfast configure primitive app systemd:myapp op monitor interval=10s
  configure location ID RESOURCE SCORE: NODE | rule SCORE: EXPRESSION...
  version 
      Print the version of this program
      Example: holdfast version
$ holdfast configure --help | head -2; holdfast --help | head -1; holdfast resource move --help --json | grep name; holdfast frob --help
The configuration, in the crm shell's language:
  configure primitive ID [CLASS:[PROVIDER:]]TYPE|@TEMPLATE [params ...] [meta ...] [utilization ...] [op NAME ...]
Usage: holdfast [--json] [--force] [--dry-run] [--wait[=SECONDS]] [--file CIB] COMMAND
      "name": "move",
holdfast: 'frob' is not a command
hint: 'holdfast help' lists the commands
[2]
$ printf 'node\nstandby --help\nconfigure\nprimitive q Dummy --help\n' | holdfast; holdfast configure show q
  node standby [NODE] [reboot|forever|--for TIME] [--reason TEXT]
      Move all resources off a node
      Example: holdfast node standby node1 --for 2h --reason 'kernel update'
  configure primitive ID [CLASS:[PROVIDER:]]TYPE|@TEMPLATE [params ...] [meta ...] [utilization ...] [op NAME ...]
      Define a resource
      Example: holdfast configure primitive app systemd:myapp op monitor interval=10s
holdfast: 'q' does not exist
[3]
$ holdfast --complete 'configure property stonith-e'; holdfast --complete 'configure rsc_defaults migr'; holdfast --complete 'configure op_defaults on'
stonith-enabled=
migration-threshold=
on-fail=
$ holdfast --complete 'cib l'; holdfast --complete 'configure ra val'; holdfast --complete 'history re'; holdfast --complete 'hist'; holdfast --complete 'nothing x'
list
validate
revisions
resource
history
$ holdfast --complete 'site '; holdfast --complete 'resource restart '; holdfast --complete 'configure nothing x'
ticket
list
a
b
c
