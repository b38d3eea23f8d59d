#!/bin/bash
# demo.sh - does the demonstration show what README.md promises?
. "$(dirname "$0")/../../lib.sh"
[ -n "${HOLDFAST_BUILD:-}" ] || { echo "set HOLDFAST_BUILD to a built tree" >&2; exit 2; }

story "tests/demo"
out=$("$top/tests/demo" --build "$HOLDFAST_BUILD" --lease 3s 2>&1)
status=$?
equal "it ends well" 0 $status
check "with a verdict" grep -q PASSED <<<"$(tail -1 <<<"$out")"
equal "having measured a move and a power cut" 2 "$(grep -c '^--> [1-9][0-9]* requests were answered.* [0-9]* ms' <<<"$out")"
commands() { sed -En 's/^ *[a-z0-9]+# (holdfast (setup|join|configure) [^#@]*).*/\1/p' | sed 's/ --lease.*//; s/ *$//'; }
equal "with the commands of README.md" "$(commands <"$top/README.md" | sed 's/192\.0\.2\./10.77.0./g; s/c\.example/arb/')" "$(commands <<<"$out")"
"$top/tests/record-demo" <<<"$out" | xmllint --xpath 'string(/*)' - | grep -q 'loses power'
equal "and it can be recorded" 0 "${PIPESTATUS[2]}"
[ "$failed" = 0 ] || tail -40 <<<"$out"
finish
