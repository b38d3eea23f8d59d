#!/bin/bash
# compat.sh - the commands that agents expect, against a daemon that keeps a CIB in memory.
. "$(dirname "$0")/../lib.sh"

build=${HOLDFAST_BUILD:-$PWD}
dir=$(mktemp -d)
daemon=
trap '[ -z "$daemon" ] || kill "$daemon" 2>/dev/null; rm -rf "$dir"' EXIT
export HOLDFAST_CONTROL=holdfast-compat-test-$$
mkdir "$dir/bin"
for name in crm_node crm_attribute crm_master crm_standby attrd_updater crm_resource cibadmin crm_mon stonith_admin pacemakerd crm_failcount; do
    printf '#!/bin/bash\nexec -a %s %q "$@"\n' "$name" "$build/holdfast-compat" >"$dir/bin/$name"
    chmod +x "$dir/bin/$name"
done
for name in crm_diff crm_shadow crm_verify; do
    printf '#!/bin/bash\nexec -a %s %q "$@"\n' "$name" "$build/holdfast-tools" >"$dir/bin/$name"
    chmod +x "$dir/bin/$name"
done
PATH=$dir/bin:$PATH

cat >"$dir/cib.xml" <<'EOS'
<cib><configuration>
<crm_config><cluster_property_set id="opts"><nvpair id="opts-stonith" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"><instance_attributes id="n1-attrs"><nvpair id="n1-site" name="site" value="here"/></instance_attributes></node>
<node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
<resources><group id="grp"><primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="ip-attrs"><nvpair id="ip-ip" name="ip" value="10.0.0.1"/></instance_attributes></primitive></group>
<clone id="db-clone"><primitive id="db" class="ocf" provider="heartbeat" type="mysql"/></clone>
<primitive id="power" class="stonith" type="fence_dummy"><instance_attributes id="power-attrs"><nvpair id="power-hosts" name="pcmk_host_list" value="n3"/><nvpair id="power-delay" name="pcmk_delay_max" value="5s"/></instance_attributes></primitive></resources>
</configuration><status>
<node_state id="1" uname="n1"><lrm id="1"><lrm_resources>
<lrm_resource id="ip"><lrm_rsc_op operation="monitor" call-id="2" rc-code="7" op-status="0"/><lrm_rsc_op operation="start" call-id="5" rc-code="0" op-status="0"/></lrm_resource>
<lrm_resource id="db"><lrm_rsc_op operation="start" call-id="6" rc-code="0" op-status="0"/><lrm_rsc_op operation="promote" call-id="9" rc-code="0" op-status="0"/><lrm_rsc_op operation="monitor" call-id="10" interval="10000" rc-code="8" op-status="0"/></lrm_resource>
</lrm_resources></lrm></node_state>
<node_state id="2" uname="n2"><lrm id="2"><lrm_resources>
<lrm_resource id="ip"><lrm_rsc_op operation="start" call-id="3" rc-code="0" op-status="0"/><lrm_rsc_op operation="stop" call-id="4" rc-code="0" op-status="0"/></lrm_resource>
<lrm_resource id="db"><lrm_rsc_op operation="start" call-id="7" rc-code="0" op-status="0"/></lrm_resource>
</lrm_resources></lrm></node_state>
<fence-history><fence-event id="f1" action="reboot" target="n2" state="success" time="1797595200" origin="n1" node="n1"/><fence-event id="f2" action="off" target="n3" state="pending" time="1797595201" origin="n1"/></fence-history>
</status></cib>
EOS

code() { "$@" >/dev/null 2>&1; echo $?; }

story "without a daemon"
equal "a query says that nobody is there" 102 "$(code crm_node -n)"

"$build/tests/runner/fake_daemon" "$HOLDFAST_CONTROL" "$dir/cib.xml" >"$dir/log" &
daemon=$!
within 5 "the daemon listens" grep -q ready "$dir/log"

story "crm_node"
equal "-n" n1 "$(crm_node -n)"
equal "-i" 1 "$(crm_node -i)"
equal "-q" 1 "$(crm_node -q)"
equal "-p" "n1 n2 " "$(crm_node -p)"
equal "-l" "1 n1 member|2 n2 member|3 n3 lost|" "$(crm_node -l | tr '\n' '|')"
equal "--name-for-id" n2 "$(crm_node --name-for-id 2)"
equal "an id that nobody has" 68 "$(code crm_node -N 9)"
equal "nothing asked" 64 "$(code crm_node)"
if [ -e /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs ]; then
    equal "agents call the node as corosync does, and not by its host name" n1 \
        "$(PATH=$dir/bin:/usr/bin:/bin OCF_ROOT=/usr/lib/ocf bash -c '. /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs; ocf_local_nodename' 2>/dev/null)"
else
    skip "agents call the node as corosync does" "resource-agents is not installed"
fi

story "crm_master and crm_attribute --promotion"
export OCF_RESOURCE_INSTANCE=db
check "a score" crm_master -l reboot -v 100
equal "is the attribute master-RESOURCE of this node" 100 \
    "$(crm_attribute -l reboot -N n1 -n master-db -G -q)"
equal "quietly asked for" 100 "$(crm_master -Q -G)"
equal "asked for" "scope=status  name=master-db value=100" "$(crm_master -l reboot -G)"
check "another node's" crm_attribute --promotion -N n2 -v 5
equal "is there" "5" "$(crm_attribute --promotion=db --node n2 --query --quiet)"
check "deleted" crm_master -D -l reboot
equal "is gone" 105 "$(code crm_master -G -Q)"
OCF_RESKEY_CRM_meta_on_node=n2 crm_master -v 7
equal "where the agent's environment says" 7 "$(crm_attribute -N n2 -l reboot -n master-db -G -q)"
unset OCF_RESOURCE_INSTANCE
equal "without a resource" 64 "$(code crm_master -v 1)"

story "crm_attribute"
equal "a node's lasting attribute" here "$(crm_attribute -N n1 -n site -G -q)"
equal "-t nodes" "scope=nodes  name=site value=here" "$(crm_attribute -t nodes --node n1 --name site --query)"
equal "a default" none "$(crm_attribute -t nodes -N n2 -n site -G -q --default=none)"
equal "a cluster property" false "$(crm_attribute -t crm_config -n stonith-enabled -G -q)"
equal "which is also what is meant without a node" false "$(crm_attribute --type=crm_config --name=stonith-enabled --query --quiet --default=true)"
check "setting a property" crm_attribute -t crm_config -n stonith-enabled -v true
equal "changes its nvpair" '<change origin="crm_attribute"><set id="opts-stonith"><attr name="value" value="true"/></set></change>' "$(tail -1 "$dir/log")"
check "a new property" crm_attribute --name no-quorum-policy --update freeze
equal "goes into the set that pcs reads" '<change origin="crm_attribute"><create into="crm_config"><cluster_property_set id="cib-bootstrap-options"><nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/></cluster_property_set></create></change>' "$(tail -1 "$dir/log")"
check "a lasting attribute" crm_attribute -l forever -N n2 -n 'site' -v 'a<b"'
equal "is the daemon's to place" '<attribute node="n2" name="site" value="a&lt;b&quot;" lifetime="forever"/>' "$(tail -1 "$dir/log")"
check "utilization" crm_attribute -z -t nodes -N n2 -n cpu -v 4
equal "makes its set" '<change origin="crm_attribute"><create into="2"><utilization id="nodes-2-utilization"><nvpair id="nodes-2-utilization-cpu" name="cpu" value="4"/></utilization></create></change>' "$(tail -1 "$dir/log")"
check "a property in a set of its own" crm_attribute --type crm_config --name db_REPL_INFO -s redis_replication -v n1 -q
equal "makes it" '<change origin="crm_attribute"><create into="crm_config"><cluster_property_set id="redis_replication"><nvpair id="redis_replication-db_REPL_INFO" name="db_REPL_INFO" value="n1"/></cluster_property_set></create></change>' "$(tail -1 "$dir/log")"
equal "one of another set is not asked for" 105 "$(code crm_attribute -n stonith-enabled -s redis_replication -G -q)"
check "value++" crm_attribute -N n1 -l reboot -n count -v value++
check "again" crm_attribute -N n1 -l reboot -n count -v value++
equal "counts" 2 "$(crm_attribute -N n1 -l reboot -n count -G -q)"
equal "an unknown place" 64 "$(code crm_attribute -l sometimes -n x -G)"
equal "an unknown option" 64 "$(code crm_attribute --frobnicate)"
check "crm_standby" crm_standby -N n2 -v on
equal "is the attribute standby" '<attribute node="n2" name="standby" value="on" lifetime="forever"/>' "$(tail -1 "$dir/log")"
equal "and off if it is not there" off "$(crm_standby -N n2 -G -q)"

story "attrd_updater"
check "update" attrd_updater -n pingd -U 3 -d 5s
equal "query" 'name="pingd" host="n1" value="3"' "$(attrd_updater -n pingd -Q)"
check "for another node" attrd_updater -p -N n2 --name pingd -v 4
equal "everywhere" 'name="pingd" host="n1" value="3"|name="pingd" host="n2" value="4"|' \
    "$(attrd_updater -A --query -n pingd | tr '\n' '|')"
equal "all nodes are the default" "$(attrd_updater -A -Q -n pingd)" "$(attrd_updater -Q -n pingd)"
equal "an agent gets only its own node" 'name="pingd" host="n2" value="4"' "$(OCF_RESKEY_CRM_meta_on_node=n2 attrd_updater -Q -n pingd)"
check "value++" attrd_updater -n pingd -U value++
check "value+=5" attrd_updater -n pingd -U value+=5
equal "count on" 'name="pingd" host="n1" value="9"' "$(attrd_updater -n pingd -Q -N n1)"
check "delete" attrd_updater -D -n pingd
equal "it is gone there" 'name="pingd" host="n1" value=""' "$(OCF_RESKEY_CRM_meta_on_node=n1 attrd_updater -n pingd -Q)"
check "delete the other" attrd_updater -D -n pingd -N n2
equal "it is gone" 105 "$(code attrd_updater -n pingd -Q)"
check "a delay" attrd_updater -n pingd -B 100 -d 5s
equal "is the daemon's to keep" '<attribute node="n1" name="pingd" value="100" lifetime="reboot" dampening="5000"/>' "$(tail -1 "$dir/log")"
check "a private one" attrd_updater -p -n db-gtid -U 0-1-7
equal "is not for the scheduler" '<attribute node="n1" name="db-gtid" value="0-1-7" lifetime="reboot" private="true"/>' "$(tail -1 "$dir/log")"
check "refresh" attrd_updater -R
equal "no name" 64 "$(code attrd_updater -U 5)"

story "crm_resource"
equal "-W of a primitive in a group" "resource ip is running on: n1" "$(crm_resource -W -r ip)"
equal "quietly" n1 "$(crm_resource --resource ip --locate --quiet)"
equal "-W of a clone" "resource db-clone is running on: n1 Promoted|resource db-clone is running on: n2|" \
    "$(crm_resource -r db-clone -W | tr '\n' '|')"
equal "-g" 10.0.0.1 "$(crm_resource -r ip -g ip)"
equal "a parameter that is not set" 105 "$(code crm_resource -r ip -g nic)"
equal "a resource that is not there" 105 "$(code crm_resource -r nope -W)"
equal "-l" "ip|db|power|" "$(crm_resource -l | tr '\n' '|')"
check "-p" crm_resource -r ip -p ip -v 10.0.0.2
equal "changes the nvpair" '<change origin="crm_resource"><set id="ip-ip"><attr name="value" value="10.0.0.2"/></set></change>' "$(tail -1 "$dir/log")"
check "--meta -p" crm_resource -r db --meta -p target-role -v Stopped
equal "makes the set" '<change origin="crm_resource"><create into="db"><meta_attributes id="db-meta_attributes"><nvpair id="db-meta_attributes-target-role" name="target-role" value="Stopped"/></meta_attributes></create></change>' "$(tail -1 "$dir/log")"
check "-B" crm_resource -B -r db -N n1 -Q
equal "keeps it off the node" '<change origin="crm_resource"><create into="constraints"><rsc_location id="cli-ban-db-on-n1" rsc="db" role="Started" node="n1" score="-INFINITY"/></create></change>' "$(tail -1 "$dir/log")"
check "utilization" crm_resource -r db -z -p cpu -v 2
equal "makes its set" '<change origin="crm_resource"><create into="db"><utilization id="db-utilization"><nvpair id="db-utilization-cpu" name="cpu" value="2"/></utilization></create></change>' "$(tail -1 "$dir/log")"
check "deleting what is not there" crm_resource --resource=db --utilization --delete-parameter=mem
check "cleanup" crm_resource -C -r ip -N n1
equal "is the daemon's" '<cleanup resource="ip" node="n1"/>' "$(tail -1 "$dir/log")"
equal "what is not done here" 64 "$(code crm_resource --fail -r ip -N n1)"

story "crm_resource reads the value that the scheduler uses"
cat >"$dir/sets.xml" <<'EOS'
<cib validate-with="none"><configuration><crm_config/><nodes/><resources>
<primitive id="a" class="ocf" provider="heartbeat" type="Dummy">
<instance_attributes id="low" score="1"><nvpair id="l" name="state" value="low"/></instance_attributes>
<instance_attributes id="high" score="2"><nvpair id="h" name="state" value="high"/></instance_attributes></primitive>
<primitive id="b" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes id-ref="low"/></primitive>
</resources><constraints/></configuration><status/></cib>
EOS
equal "the highest score" high "$(CIB_file=$dir/sets.xml crm_resource -r a -g state)"
equal "an id-ref" low "$(CIB_file=$dir/sets.xml crm_resource -r b -g state)"

story "stonith_admin"
check "--reboot" stonith_admin --reboot=n2 --tag controld
equal "is the cluster's to do" '<fence node="n2" action="reboot" timeout="120000"/>' "$(tail -1 "$dir/log")"
equal "-H" "reboot of n2 successful: delegate=n1, client=holdfastd, origin=n1, last-successful='2026-12-18 12:00:00Z'|1 event found|" "$(stonith_admin -H n2 | tr '\n' '|')"
check "one that is under way, as controld looks for it" grep -q 'extended-status="pending"' <(stonith_admin -H '*' --output-as xml)
equal "nothing asked" 64 "$(code stonith_admin)"

story "cibadmin"
equal "-Q --xpath" '<nvpair id="ip-ip" name="ip" value="10.0.0.1"/>' "$(cibadmin -Q --xpath "//nvpair[@id='ip-ip']")"
check "-Q -o resources" grep -q 'primitive id="db"' <(cibadmin -Q -o resources)
equal "nothing there" 105 "$(code cibadmin -Q --xpath '//nothing')"
equal "crm_mon over it, as agents call it" "n1 n2 n3" \
    "$(CIB_file=<(cibadmin -Q | sed 's/<cib/& validate-with="none"/') crm_mon -1 --output-as=xml | grep -o '<node name="[^"]*" id' | cut -d'"' -f2 | xargs)"
equal "a change without XML" 64 "$(code cibadmin -R)"

kill -STOP "$daemon"
for command in --query --bump; do
    equal "$command --timeout" "holdfastd did not answer within the timeout 124" \
        "$( (cibadmin $command --timeout 1 2>&1; echo $?) | grep -v ^hint: | xargs)"
done
kill -CONT "$daemon"

story "commands of version 0.2.0 that Pacemaker refuses or reads differently"
check "attrd_updater --update-delay" attrd_updater -n pingd --update-delay -d 5
check "crm_mon with --version after an option" grep -q ^Pacemaker <(crm_mon -1 --version)
check "an empty list of agents" crm_resource --list-agents ocf:nope
check "an empty list of providers" crm_resource --list-ocf-alternatives nope
check "a very long fencing timeout" stonith_admin --reboot n2 --timeout 100000
for key in monitor_1000 monitor_2000 start_0; do
    crm_attribute -N n1 -l reboot -n "fail-count-ip#$key" -v 2
done
equal "crm_failcount counts all intervals" 4 "$(crm_failcount -G -q -r ip -n monitor)"
equal "unless one is specified" 2 "$(crm_failcount -G -q -r ip -n monitor -I 1s)"
check "it clears all intervals" crm_failcount -D -r ip -n monitor
equal "and leaves other operations" 2 "$(crm_failcount -G -q -r ip)"
export CIB_file=$dir/released.xml CIB_shadow_dir=$dir
cp "$top/tests/runner/compat.xml" "$CIB_file"
check "cibadmin --upgrade without --force" cibadmin --upgrade
check "crm_diff --cib --no-version" crm_diff -c -u -o "$CIB_file" -n "$CIB_file"
check "a parameter with the name of a meta attribute" crm_resource -r off -p target-role -v x
equal "is set" x "$(crm_resource -r off -g target-role)"
unset CIB_file
check "a script on a terminal gets no shell from crm_shadow" grep -q 'export CIB_shadow=kept' \
    <(SHELL=/bin/bash timeout 60 script -qec 'crm_shadow --create-empty kept; true' /dev/null </dev/null)
CIB_shadow=kept crm_attribute -n batch-limit -v 7
cibadmin --empty >"$dir/target.xml"
CIB_file=$dir/target.xml check "crm_shadow --commit without --force" crm_shadow --commit kept
check "stores the change" grep -q batch-limit "$dir/target.xml"
check "crm_shadow --delete without --force" crm_shadow --delete kept
refute "removes the file" test -e "$dir/shadow.kept"
equal "stonith_admin --delay -1 fences in spite of a device's delay" \
    "stonith_admin: warning: the delay of device 'power' cannot be skipped" "$(stonith_admin --fence n3 --delay -1 2>&1)"
equal "and sends the request" '<fence node="n3" action="off" timeout="120000"/>' "$(tail -1 "$dir/log")"

story "crm_mon masks secrets, but not the names of resources"
cat >"$dir/secrets.xml" <<'EOS'
<cib validate-with="none" update-client="configure password=hunter2"><configuration><crm_config/>
<nodes><node id="1" uname="n1"><instance_attributes id="a">
<nvpair id="a1" name="tokens-password" value="hunter2"/><nvpair id="a2" name="peer" value="http://me:hunter2@db/"/>
<nvpair id="a3" name="master-tokens" value="1001"/><nvpair id="a4" name="tokens-data-status" value="LATEST"/>
</instance_attributes></node></nodes>
<resources><clone id="tokens-clone"><primitive id="tokens" class="ocf" provider="heartbeat" type="pgsql"/></clone></resources>
<constraints/></configuration><status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="tokens" class="ocf" provider="heartbeat" type="pgsql">
<lrm_rsc_op id="tokens_last_failure_0" operation_key="tokens_start_0" operation="start" interval="0" call-id="1" rc-code="1" op-status="0"
 transition-key="1:1:0:x" exit-reason="cannot open http://me:hunter2@db/"/>
</lrm_resource></lrm_resources></lrm></node_state></status></cib>
EOS
for format in text xml html; do
    shown=$(CIB_file=$dir/secrets.xml timeout 60 crm_mon -1rA --output-as=$format)
    equal "$format: no secret" "" "$(grep hunter2 <<<"$shown")"
    check "$format: the exit reason" grep -q 'cannot open http://me:' <<<"$shown"
    check "$format: the promotion score" grep -q 'master-tokens.*1001' <<<"$shown"
    check "$format: the agent's attribute" grep -q 'tokens-data-status.*LATEST' <<<"$shown"
done

story "crm_mon's HTML, and the names of operation statuses"
CIB_file=$dir/secrets.xml check "-1 exits" timeout 60 crm_mon -1 --output-as=html --include=none,nodes --output-to="$dir/page.html"
equal "it has the chosen section" '<body> <h2>Node List:</h2> <ul> <li>Online: [ n1 ]</li> </ul> </body>' \
    "$(sed -n '/<body>/,/<.body>/p' "$dir/page.html" | xargs)"
for status in '5 Hard error' '7 Not installed'; do
    sed "s/op-status=\"0\"/op-status=\"${status%% *}\"/" "$dir/secrets.xml" >"$dir/status.xml"
    equal "status $status" "${status#* }" "$(CIB_file=$dir/status.xml crm_resource -o | sed 's/.*: //')"
done

# Both read the same file.  Versions, the time of day, and words that Pacemaker 3 has changed are made equal.
same() { # COMMAND ARG...
    local ours peer
    ours=$("$@" 2>/dev/null; echo "exit status $?")
    peer=$("/usr/sbin/$1" "${@:2}" 2>/dev/null; echo "exit status $?")
    diff <(plain <<<"$peer") <(plain <<<"$ours")
}
plain() {
    sed -E 's/(Last updated:|Last change:|last_update time=|last_change time=).*//; s/ (version|api-version|request|removed|maintenance|mixed_version|stonith-timeout-ms|priority-fencing-delay-ms)="[^"]*"//g; s/\(version [^)]*\)//; s/rc_text="[^"]*"//' |
        sed -E 's/: Done$/: complete/; s/: Pending$/: pending/; s/^(scope=[a-z_]+) +/\1 /' # as Pacemaker 3 prints them
}
if [ -x /usr/sbin/crm_resource ]; then
    story "the same answers as Pacemaker's own"
    export CIB_file=$dir/file.xml
    while read -r line; do
        cp "$top/tests/runner/compat.xml" "$CIB_file"
        read -ra words <<<"$line"
        check "$line" same "${words[@]}"
    done <<'COMMANDS'
crm_mon -1
crm_mon -1r
crm_mon -1n
crm_mon -1rfA
crm_mon -1 --output-as=xml
crm_mon -1 --as-xml
crm_resource --list-operations
crm_resource --list-operations -N n2
crm_resource -O -r ip
crm_resource -o
crm_resource -W -r ip
crm_resource -W -r off -Q
crm_resource -W -r nope
crm_resource -Q -r ip -z -g cpu
crm_resource -r off -m -g target-role
crm_resource -r db -m -g promotable
crm_attribute -t nodes -N n1 -n site -G
crm_attribute --quiet -t nodes --node n1 -z -n cpu
crm_attribute -N n1 -l reboot -n master-db -G -q
crm_attribute -N n1 -l reboot -n nope -G -d 5
crm_attribute -N n1 -l forever -n nope -G -q
crm_attribute --type=crm_config --name=stonith-enabled --query --quiet --default=true
crm_attribute -n stonith-enabled
crm_attribute --name hostName_x --query --quiet --default none --type crm_config
crm_attribute --lifetime=reboot --name=master-db --node=n1 --query
crm_attribute -N n1 -l reboot --name rabbit-start-time --query
crm_attribute -t crm_config -n no-quorum-policy -G
crm_attribute -N nope -n site -G
crm_resource -Q -r nope -z -g cpu
crm_resource --resource=ip --utilization --get-parameter=cpu
crm_failcount -G -r ip -N n1
crm_failcount --query --quiet --resource db --node n1
cibadmin -Q -o nodes
cibadmin -Q --xpath //nvpair[@name='pingd']
cibadmin -Q --xpath //nothing
COMMANDS

    story "the same file after a change"
    # What it prints, and what the configuration is then.
    after() { # COMMAND ARG...
        cp "$top/tests/runner/compat.xml" "$CIB_file"
        "$@" 2>/dev/null
        xmllint --xpath /cib/configuration "$CIB_file" | xmllint --c14n - | xmllint --noblanks - | sed 1d
    }
    same_file() {
        local ours
        ours=$(after "$@")
        diff <(after "/usr/sbin/$1" "${@:2}") - <<<"$ours"
    }
    cp "$top/tests/runner/compat.xml" "$dir/old.xml"
    while read -r line; do
        eval "words=($line)"
        check "$line" same_file "${words[@]}"
    done <<'COMMANDS'
cibadmin -C -o resources -X '<primitive id="new" class="ocf" provider="heartbeat" type="Dummy"/>'
cibadmin -M -X '<nvpair id="ip-ip" value="10.0.0.7"/>'
cibadmin --modify --xml-text '<primitive id="missing" description="x"/>'
cibadmin -D -X '<primitive id="off"/>'
cibadmin -D --xpath "//nvpair[@name='target-role']"
cibadmin --delete-all --xpath "//nvpair[@name='cpu']"
cibadmin --delete-all --force --xpath "//nvpair[@name='cpu']"
cibadmin -R -o constraints -X '<constraints><rsc_location id="l" rsc="ip" node="n1" score="5"/></constraints>'
crm_resource --meta -r ip -p target-role -v Stopped
crm_resource -r off --meta -d target-role
crm_attribute -n stonith-enabled -v true
crm_attribute -t nodes -N n1 -n site -v there
crm_attribute -D -t nodes -N n1 -n site
crm_attribute --delete --quiet --name stonith-enabled
crm_attribute -D -n stonith-enabled
COMMANDS
    after crm_resource --meta -r ip -p target-role -v Stopped >/dev/null
    cp "$CIB_file" "$dir/new.xml"
    crm_diff -o "$dir/old.xml" -n "$dir/new.xml" >"$dir/ours"
    /usr/sbin/crm_diff -o "$dir/old.xml" -n "$dir/new.xml" | sed "s/&apos;/'/g; /^\$/d" >"$dir/theirs"
    check "crm_diff" diff "$dir/theirs" "$dir/ours"
    refute "cibadmin --create of what is there" cibadmin -C -o resources -X '<primitive id="off" class="ocf" provider="heartbeat" type="Dummy"/>'
    check "cibadmin --patch" same_file cibadmin --patch -x "$dir/ours"
    equal "what no schema knows is refused" 78 "$(code crm_verify -X '<cib admin_epoch="0" epoch="0" num_updates="0"><rabbit/></cib>')"
    unset CIB_file

    story "a shadow CIB"
    export CIB_shadow_dir=$dir
    check "an empty one" crm_shadow -b -e mine
    CIB_shadow=mine check "is changed" cibadmin -C -o nodes -X '<node id="1" uname="n1"/>'
    equal "and the cluster is not" '<node id="1" uname="n1"/>' "$(CIB_shadow=mine cibadmin -Q --xpath //node)"
    check "it is deleted" crm_shadow -b -D mine --force
    equal "and gone" 105 "$(code crm_shadow -b -s mine)"
else
    skip "the same answers as Pacemaker's own" "it is not installed"
fi
finish
