#!/bin/bash
# changing.sh - the paths that doc/internals/changing.md names exist, and each function, table, struct or constant is in a path
# of its line.
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$(dirname "$0")/../.." || exit 1

quoted() { grep -oE "\`($1)\`" | tr -d '`'; } # PATTERN

missing() { # PAGE: prints what is not there
    local line paths path name
    while IFS= read -r line; do
        mapfile -t paths < <(quoted '[a-z-]+/[A-Za-z0-9_./-]*' <<<"$line")
        for path in "${paths[@]}"; do
            [ -e "$path" ] || echo "$path"
        done
        quoted '[a-z_]+(\(\)|\[\])|struct [a-z_]+|[A-Z]+_[A-Z_]+' <<<"$line" | while read -r name; do
            grep -rqsF -- "${name%[])]}" /dev/null "${paths[@]}" || echo "$name"
        done
    done < <(grep -F '`' "$1")
}

check "the page names paths" grep -q '`daemon/' doc/internals/changing.md
equal "all that it names is there" "" "$(missing doc/internals/changing.md)"
equal "a path and a function that are gone are noticed" "lib/gone.c gone()" \
    "$(missing <(echo "\`gone()\` and \`hf_buf_puts()\` in \`lib/buf.h\` or \`lib/gone.c\`") | xargs)"
finish
