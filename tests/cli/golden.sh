#!/bin/sh
# golden.sh - `make check`: the transcripts of tests/cli against the program that was built.
top=${srcdir:-.}
set --
for transcript in "$top"/tests/cli/*.t; do
    # ipvs*.t are about commands that a build with --disable-ipvs does not have.
    case "${HOLDFAST_WITH_IPVS:-1} ${transcript##*/}" in
    "0 ipvs"*.t) ;;
    *) set -- "$@" "$transcript" ;;
    esac
done
exec "$top/tests/cli/run" ./holdfast "$@"
