# archive.sh - the parts of t/postgres_admin.sh about the WAL archive; sourced.
# shellcheck shell=bash disable=SC2154

# The numbers of the archived segments are consecutive, whatever their timelines.
archive_is_complete() { # NODE LAST-SEGMENT
    on "$1" ls /mnt/wal | grep -E '^[0-9A-F]{24}$' | cut -c 17- | sort -u | sed -n "/${first:16}/,\$p" >"$scratch/archived"
    xargs <"$scratch/archived"
    [[ ! $(tail -n 1 "$scratch/archived") < ${2:16} ]] &&
        (($(wc -l <"$scratch/archived") == 16#$(tail -n 1 "$scratch/archived") - 16#$(head -n 1 "$scratch/archived") + 1))
}

break_archive() { # PRIMARY SEGMENTS
    local i
    on "$1" touch /tmp/no-archive
    for ((i = 0; i < $2; i += 4)); do write_wal "$1" 4 && writes; done
    sql "$1" checkpoint && writes && sql "$(other "$1")" checkpoint
    within 30 "the failing archive is reported" finds "$1" database-archive-failing
    last=$(sql "$1" 'select pg_walfile_name(pg_switch_wal())')
    writes && await 30 protected "$1" && settled "$1" >/dev/null
}

archive() {
    local before
    story "the new primary closes a hole in the archive"
    on n1 install -d -o postgres /mnt/wal
    check "set" hf n1 postgres set archive_mode=on restore_command='cp /mnt/wal/%f %p' \
        archive_command='test ! -e /tmp/no-archive -a ! -e /mnt/wal/%f && cp %p /mnt/wal/%f'
    check "restart" hf n1 postgres restart
    first=$(sql n1 'select pg_walfile_name(pg_current_wal_lsn())')
    write_wal n1 2
    within 30 "archiving works" prints '^0' on n1 ls /mnt/wal
    break_archive n1 4
    lab off n1 >/dev/null
    serves n2
    within 60 "the archive is complete" archive_is_complete n2 "$last"
    lab on n1
    serves n2 n1

    story "the former primary adds a backlog beyond wal_keep_size"
    break_archive n2 48
    lab off n2 >/dev/null
    serves n1
    lab on n2
    serves n1 n2
    within 60 "the archive is complete" archive_is_complete n1 "$last"

    story "a standby catches up from the archive"
    before=$(inode n2)
    check "the standby stops" hf n1 --wait=60 node standby n2
    writes && write_wal n1 48 && await 60 archive_is_complete n1 "$(sql n1 'select pg_walfile_name(pg_switch_wal())')"
    sql n1 checkpoint && sql n1 checkpoint
    check "the standby starts" hf n1 node online n2
    serves n1 n2
    equal "the data was not copied again" "$before" "$(inode n2)"

    story "a trial restore has archived the current segment and a timeline"
    within 30 "status says healthy" is_healthy n1
    last=$(sql n1 'select pg_walfile_name(pg_current_wal_lsn())') && before=$((16#${last:0:8}))
    as_postgres n1 "cp $data/pg_wal/$last /mnt/wal && echo '$before 0/100 trial' >/mnt/wal/$(printf %08X $((before + 1))).history"
    as_postgres n1 "touch /mnt/wal/$last.partial"
    writes && lab off n1 >/dev/null
    serves n2
    check "the new timeline has an unused number" prints "^$(printf %08X $((before + 2)))" sql n2 'select pg_walfile_name(pg_current_wal_lsn())'
    lab on n1
    within 90 "status says healthy" is_healthy n2
    back_to_n1

    story "a stray timeline in the archive does not mislead the standby"
    check "the standby is promoted by hand" pg_ctl_on n2 promote
    within 30 "it has archived its timeline" exits 1 is_primary n2
    serves n1 n2
    check "the archive cannot be read any more" hf n1 postgres set restore_command=DEFAULT
    write_wal n1 2
    within 30 "switchover" hf n1 postgres switchover
    within 30 "the new timeline has an unused number" archive_is_complete n2 "$(sql n2 'select pg_walfile_name(pg_switch_wal())')"

    story "a switchover lets a slow archive command finish"
    check "set" hf n1 postgres set archive_command='test ! -e /mnt/wal/%f && { sleep 4; cat %p; } >/mnt/wal/%f'
    last=$(sql n2 'select pg_walfile_name(pg_current_wal_lsn())')
    back_to_n1
    check "the last segment is complete" on n1 test -s "/mnt/wal/$last"
    check "the archive is turned off" hf n1 postgres set archive_command=true
}

tails() {
    local last
    story "the archive has another node's last segment of an earlier timeline"
    last=$(sql n1 'select pg_switch_wal(); create table tail (); select pg_walfile_name(pg_current_wal_lsn())' | tail -n 1)
    check "switchover" hf n1 postgres switchover
    on n1 install -d -o postgres /mnt/tails && on n1 touch "/mnt/tails/$last"
    check "set" hf n1 postgres set archive_mode=on archive_command='test ! -e /mnt/tails/%f && cp %p /mnt/tails/%f'
    check "restart" hf n1 postgres restart
    back_to_n1
    write_wal n1 40 && sql n1 checkpoint && write_wal n1 2
    within 30 "archiving continues" on n1 test -e "/mnt/tails/$(sql n1 'select pg_walfile_name(pg_switch_wal())')"
    within 90 "the standby has caught up" none_lost n2
    serves n1 n2
}

forced() {
    story "a forced standby gets the commits that it lacks from the archive"
    on n1 install -d -o postgres /mnt/forced
    check "set" hf n1 postgres set archive_mode=on restore_command='cp /mnt/forced/%f %p' archive_command='cp %p /mnt/forced/%f'
    check "restart" hf n1 postgres restart
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "clients write" writes
    check "the primary stops" hf n1 --wait=60 node standby n1
    check "the standby starts" hf n1 node online n2
    within 30 "it is not promoted" finds n2 database-not-promotable
    check "status shows where each copy ends" prints 'Last WAL record: .* on n1, .* on n2' hf n1 postgres status
    check "the older copy is not chosen by mistake" says 'n1 has WAL that n2 lacks' hf n1 postgres promote n2
    check "the administrator forces it" hf n1 --force postgres promote n2
    check "the former primary starts" hf n1 node online n1
    back_to_n1
}
