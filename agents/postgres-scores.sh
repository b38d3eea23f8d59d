# postgres-scores.sh - which nodes ocf:holdfast:postgres allows to be promoted (POSIX sh; sourced).
# shellcheck shell=sh disable=SC2154,SC2034
#
# A node may have a positive promotion score only while it has every acknowledged commit.  There are two such scores:
#
# The *grant* is the permanent attribute master-ID of the synchronous standby.  On all other nodes, that attribute is
# -INFINITY, which no constraint can outweigh.  Only the primary grants, and only to one node.  A permanent attribute
# needs quorum and survives a restart of the whole cluster, so a withdrawn grant cannot come back.
#
# The *claim* is the transient attribute master-ID, which overrides the permanent one.  A primary sets it for itself.  A
# former primary cannot tell from the cluster whether its standby has been promoted since, because a promotion writes
# nothing there.  It claims again only if it had no standby, or if that standby says that it was not promoted.
#
# Both scores are equal, so a claim that is out of date cannot displace a running primary.
#
# A function that refuses something explains why in the variable `why'.

ELIGIBLE=1000
INELIGIBLE=-INFINITY
FORCED=INFINITY # set by an operator who accepts the loss of commits

# A standby that is further behind would stall commits for too long if it became synchronous.
MAX_LAG_BYTES=16777216

# --- attributes ---

attribute() { # SECONDS NODE LIFETIME OPTION...
    limit=$1 owner=$2 lifetime=$3
    shift 3
    timeout --foreground "$limit" crm_attribute -q -N "$owner" -l "$lifetime" -n "master-$id" "$@"
}

grant_of() { attribute 1 "$1" forever -G -d none 2>/dev/null; } # NODE
grant() { attribute 5 "$1" forever -v $ELIGIBLE; }              # NODE

# Success means that the change is committed.  crm_attribute exits with 105 for a node that is not in the cluster.
withdraw() { attribute 5 "$1" forever -v $INELIGIBLE || [ $? = 105 ]; } # NODE

own_claim() { attribute 1 "$this_node" reboot -G -d none 2>/dev/null; }
claim() { [ "$(own_claim)" = $ELIGIBLE ] || attribute 2 "$this_node" reboot -v $ELIGIBLE; }
drop_claim() { [ "$(own_claim)" = none ] || attribute 2 "$this_node" reboot -D; }

is_forced() { [ "$(grant_of "$this_node")" = $FORCED ]; }

# --- the lease ---

owned_token() {
    timeout 2 holdfast-guard --status --json 2>/dev/null | awk -F '[ ":,]+' -v lock="rsc/$id" '
        $2 == "lock" { found = $3 == lock }
        found && $2 == "owned" { owned = $3 == "true" }
        found && owned && $2 == "token" { print $3; exit }'
}

# Succeeds if no other node can have been promoted since this one was.  Without a lease, fencing guarantees that.
holds_lease() {
    [ "${OCF_RESKEY_CRM_meta_requires:-}" = lease ] || return 0
    token=$(owned_token)
    [ -n "$token" ] && [ "$token" = "${HOLDFAST_GATE_TOKEN:-$(cat "$state/promoted" 2>/dev/null)}" ]
}

# --- may this node be promoted? ---

# The first primary gives every node a permanent score, so a second initdb on another node is never promoted.
is_first_primary() { [ "$(data_kind)" = unknown ] && [ "$(grant_of "$this_node")" = none ]; }

is_sole_copy() { [ "$(data_kind)" = primary ] && [ -z "$(recorded_standby)" ]; }

# A grant refers to the data that was streaming when it was given, so it ends if that data has been replaced.
settle_own_grant() {
    score=$(grant_of "$this_node") || return
    case $(data_kind):$score in
    *:"$INELIGIBLE" | standby:"$ELIGIBLE" | standby:"$FORCED" | primary:* | unknown:none | unknown:"$FORCED") ;;
    *) withdraw "$this_node" ;;
    esac
}

# Prints the role, the system identifier and the newest timeline of another node's server.
describe() { # NODE
    sql_on "$1" "SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END, system_identifier,
        (SELECT coalesce(max(('x' || left(name, 8))::bit(32)::int), 1) FROM pg_ls_waldir() WHERE name LIKE '%.history')
        FROM pg_control_system()"
}

was_not_promoted() { # NODE
    # shellcheck disable=SC2046
    set -- $(describe "$1" 2>/dev/null)
    [ "${1:-}" = standby ] && [ "$2" = "$(system_id)" ] && [ "$3" -le "$(newest_timeline)" ]
}

# The answer is final only while this node holds the lock, so `promote' asks again.
may_be_promoted() {
    case $(data_kind) in
    standby)
        # The scheduler has chosen this node by its grant.  A daemon that is slow to answer must not delay a failover.
        why="$this_node is not the synchronous standby, and may lack acknowledged commits"
        case $(grant_of "$this_node") in "$INELIGIBLE" | none) return 1 ;; esac
        ;;
    primary)
        successor=$(recorded_standby)
        why="$this_node was the primary, and waits for $successor, which may have newer commits; hint: start $successor"
        [ -z "$successor" ] || is_forced || was_not_promoted "$successor"
        ;;
    unknown)
        why="$pgdata on $this_node was not made by the cluster's primary; hint: $NEW_COPY"
        is_first_primary || is_forced
        ;;
    *)
        why="$this_node has no complete copy of the database, and finds no primary"
        return 1
        ;;
    esac
}

# --- the primary's choice of a synchronous standby ---

# Prints the setting for the synchronous standby or "-", and the standbys that qualify.
replication_state() {
    sql "SELECT coalesce(nullif(replace(current_setting('synchronous_standby_names'), ' ', '_'), ''), '-'),
        (SELECT string_agg(application_name, ' ') FROM pg_stat_replication WHERE state = 'streaming'
            AND (sync_state = 'sync' OR pg_current_wal_flush_lsn() - flush_lsn < $MAX_LAG_BYTES))"
}

# Commits begin to wait only when the checkpointer has read the new setting, which it does before it sleeps.
commits_wait_for() { # STANDBY
    [ "$(sql "SELECT EXISTS (SELECT FROM pg_stat_replication WHERE application_name = '$1' AND sync_state = 'sync')
        AND current_setting('synchronous_standby_names') = '\"$1\"'
        AND EXISTS (SELECT FROM pg_stat_activity WHERE wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay'))")" = t ]
}

has_flushed() { # STANDBY LSN
    [ "$(sql "SELECT bool_or(flush_lsn >= '$2') FROM pg_stat_replication WHERE application_name = '$1'")" = t ]
}

# The standby needs the commits that did not wait for it, too.
has_every_commit() { # STANDBY
    poll 1 commits_wait_for "$1" && lsn=$(sql 'SELECT pg_current_wal_flush_lsn()') && poll 1 has_flushed "$1" "$lsn"
}

# The former standby's grant is withdrawn even if it seems absent, because a grant that timed out may still be committed.
# If this node lost its lease before the withdrawal, that standby may be the primary by now.
replace_standby() { # FORMER NEW
    why="commits wait for $1, because the cluster cannot record that it is no longer the synchronous standby"
    [ -z "$1" ] || { holds_lease && withdraw "$1"; } || return
    [ -z "$2" ] || withdraw "$2" || return
    if ! holds_lease; then
        why="$this_node has lost its lease"
        return 1
    fi
    why="cannot change the synchronous standby in $pgdata/postgresql.auto.conf"
    record_primary "$2" && configure_primary "$2" && log_info "the synchronous standby is now ${2:-none}"
}

# Without a standby, the primary continues alone.  The cluster then reports that no node can take over.
keep_sync_standby() { # REPLICATION-STATE
    read -r setting streaming <<STATE
$1
STATE
    former=$(recorded_standby) wanted=
    for node in $(node_names); do
        [ "$node" = "$this_node" ] || ! is_listed "$node" "$streaming" || : "${wanted:=$node}"
    done

    # A lock that was lost and acquired again may have had another owner in between.  The service gate checks that itself.
    holds_lease || [ -z "$token" ] || [ -n "${HOLDFAST_GATE_TOKEN:-}" ] ||
        give_up "$OCF_FAILED_PROMOTED" "the lease of $this_node was interrupted"

    why="the cluster cannot record the promotion scores"
    for node in $(node_names); do
        [ "$node" = "$former" ] || [ "$(grant_of "$node")" = $INELIGIBLE ] || withdraw "$node" || return
    done
    expected=${wanted:+\"$wanted\"}
    if [ "$wanted" != "$former" ] || [ "$setting" != "${expected:--}" ]; then
        replace_standby "$former" "$wanted" || return
    fi

    [ -n "$wanted" ] || return 0
    why="commits wait for $wanted, which cannot take over yet"
    [ "$(grant_of "$wanted")" = $ELIGIBLE ] || { has_every_commit "$wanted" && grant "$wanted"; }
}
