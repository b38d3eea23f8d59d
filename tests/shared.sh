# shellcheck shell=bash
# shared.sh - for tests that read other people's data in $HOLDFAST_SHARED; sourced after lib.sh.

outside_data() { # DIRECTORY CLAIM: succeeds if $HOLDFAST_SHARED has the directory, and otherwise skips the claim
    [ -z "${HOLDFAST_SHARED:-}" ] || [ ! -d "$HOLDFAST_SHARED/$1" ] || return 0
    skip "$2" "needs keepalived configurations from public sources: put them in \$HOLDFAST_SHARED/$1; see doc/internals/hacking.md"
    return 1
}
