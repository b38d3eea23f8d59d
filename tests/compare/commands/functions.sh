# shellcheck shell=bash
# functions.sh - functions for the steps in the lists, and for preparing the cluster before each case.

primitive() { # ID [CONTENT]: prints the XML of a Dummy resource
    echo "<primitive id=\"$1\" class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\">${2:-}</primitive>"
}
dummy() { cibadmin --create --scope resources --xml-text "$(primitive "$@")"; } # ID [CONTENT]
xpath() { xmllint --xpath "$1" -; }                                             # EXPRESSION: filters standard input
values() { xpath "$1" 2>/dev/null | cut -d'"' -f2; }                            # EXPRESSION: one attribute value on each line
has() { cibadmin --query --xpath "$1" >/dev/null 2>&1; }                        # EXPRESSION
runs() { crm_resource --locate --resource "$1" 2>&1 | grep "running on: ${2:-}"; } # ID [NODE]

# --- preparing the cluster

remove_pacemaker() {
    dpkg -L pacemaker pacemaker-cli-utils | grep -E '^/usr/(sbin|lib/pacemaker|libexec/pacemaker)/' | xargs rm -f
}

both_joined() { has '/cib[@dc-uuid and @have-quorum=1 and count(//nodes/node) >= 2]/status[count(node_state[@join="member"]) = 2]'; }

pacemaker_idle() {
    until crmadmin --status "$(crmadmin --dc_lookup --quiet 2>&1)" 2>&1 | grep S_IDLE; do sleep 0.3; done
}

clear_configuration() {
    local own='@name="stonith-enabled" or @name="dc-version" or @name="have-watchdog" or @name="cluster-name"'
    local rest="/cib/configuration/*[not(self::crm_config or self::nodes)]/* | //nodes/node/* | //nodes/node[@id!=1 and @id!=2]"
    rest+=" | //crm_config/*[@id!='cib-bootstrap-options'] | //crm_config/*/*[not($own or @name='cluster-infrastructure')]"
    crm_attribute --name stonith-enabled --set-name cib-bootstrap-options --update false &&
        if has "$rest"; then cibadmin --delete-all --force --xpath "$rest"; fi
}

attributes='//transient_attributes//nvpair[@value!="" and not(starts-with(@name, "#") or starts-with(@name, "holdfast-"))]'

clear_status() {
    local name
    ! has //lrm_resource || crm_resource --refresh || return
    for name in $(cibadmin --query | values "$attributes/@name" | sort -u); do
        attrd_updater --node n1 --name "$name" --delete && attrd_updater --node n2 --name "$name" --delete || return
    done
    for name in $(cibadmin --query | values //ticket_state/@id); do
        crm_ticket --ticket "$name" --cleanup --force || return
    done
}

status_is_clear() { ! cibadmin --query --xpath "$attributes | //lrm_resource | //ticket_state"; }
