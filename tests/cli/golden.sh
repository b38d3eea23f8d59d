#!/bin/sh
# golden.sh - `make check`: the transcripts of tests/cli against the program that was built.
top=${srcdir:-.}
set --
for transcript in "$top"/tests/cli/*.t; do
    # ipvs.t is about commands that a build with --disable-ipvs does not have.
    [ "${HOLDFAST_WITH_IPVS:-1} ${transcript##*/}" = "0 ipvs.t" ] || set -- "$@" "$transcript"
done
exec "$top/tests/cli/run" ./holdfast "$@"
