#!/bin/bash
# pure.sh - the pure core stays pure: its objects need nothing from outside but each other, the parts of lib/
# that touch nothing, and functions on the list below. A clock, a socket, a file or the environment that
# slips in shows up here by name.
. "$(dirname "$0")/../lib.sh"

build=${HOLDFAST_BUILD:-$PWD}

# The archives of the core; an archive that mixes is given with the members that count.
core=(libvrrp.a liblease.a liblock.a liblocktable.a libguardproto.a libsched.a libtransition.a libfence.a libnode.a libguard.a
    'libcib.a !store.o' libeventproto.a libtickle.a 'libstatus.a finding.o' 'libpostgresagent.a rules.o history.o'
    'libcheckdproto.a watch.o' 'librunner.a queue.o capture.o' 'librunnerproto.a agent.o gate.o protocol.o')
[ "${HOLDFAST_WITH_WEB:-1}" = 0 ] || core+=(libweb.a 'libconf.a web_conf.o web_settings.o')
# What lib/ has that touches the outside.
impure_lib='(child|clock|file|log|control_client|control_name|control_server|print|random)\.o'

# Functions of the C library that compute and nothing else.
allowed='^(str[a-z_]+|mem[a-z]+|__(str|mem|v?sn?printf|v?asprintf)[a-z]*_chk|v?snprintf|v?asprintf|sscanf|__isoc(99|23)_(sscanf|strto[a-z]+)|free|qsort|bsearch'
allowed+='|abort|__assert_fail|__stack_chk_fail|__errno_location|__ctype_[a-z]+_loc|_GLOBAL_OFFSET_TABLE_|__popcountdi2'
allowed+='|atoi|tolower|(ntoh|hton)[ls]|inet_(pton|ntop)|reg(comp|exec|free|error)|gmtime_r|timegm|compress2|compressBound|uncompress'
# Jansson's values and ldns' packets, not their files or resolvers.
allowed+='|json_(array|object|string|integer|true|false|pack|copy|equal|delete)[a-z_]*|ldns_(pkt|rr|rdf2|wire2|hexdigit)[a-z0-9_]*'
# Sanitizers' own.
allowed+='|__(asan|ubsan|lsan|sanitizer)_[a-z0-9_]+'
# libxml2's trees, not its files.
allowed+='|xml(New|Add|Set|Get|Has|Copy|Free|Doc|Node|Str|Unlink|Unset|Buffer|Is|Last|Next|First|Previous|Parent|Child|Remove|Replace|Encode|XPath|Dict|Hash|Split|Build|CheckUTF8|ValidateN)[A-Za-z0-9]*)$'

symbols() { # FLAG ARCHIVE [!MEMBER | MEMBER...]: "member symbol" lines
    local flag=$1 archive=$2
    shift 2
    nm -g "$flag" "$build/$archive" 2>/dev/null | awk -v wanted="$*" '
        /^[^ ]+\.o:$/ { member = substr($1, 1, length($1) - 1); next }
        NF >= 2 && member != "" {
            n = split(wanted, names, " ")
            take = n == 0
            for (i = 1; i <= n; i++) {
                if (substr(names[i], 1, 1) == "!") take = (member != substr(names[i], 2)) ? 1 : 0
                else if (names[i] == member) take = 1
            }
            if (take) print member, $NF
        }'
}

defined=$({
    for part in "${core[@]}"; do symbols --defined-only $part; done
    symbols --defined-only libholdfast.a | grep -vE "^($impure_lib) "
    symbols --defined-only libschema.a
} | awk '{print $2}' | sort -u)

# PART: what it needs that it may not.
needs_of() {
    symbols -u $1 | awk '{print $2 " (" $1 ")"}' | sort -u | awk -v allowed="$allowed" '$1 !~ allowed' |
        awk 'NR == FNR { have[$1] = 1; next } !($1 in have)' <(printf '%s\n' "$defined") -
}

story "what the pure core needs from outside"
for part in "${core[@]}"; do
    archive=${part%% *}
    if [ ! -f "$build/$archive" ]; then
        fail "$archive" "it was not built"
        continue
    fi
    equal "$part" "" "$(needs_of "$part")"
done

# ARCHIVE: its members, each before those that it calls; fails if they call each other in a circle.
layers() {
    awk 'NR == FNR { home[$2] = $1; next } $2 in home { print $1, home[$2] }' \
        <(symbols --defined-only "$1") <(symbols -u "$1") | tsort
}

story "the guard's files"
check "they call each other in no circle" layers libguard.a
check "and the check sees their calls" grep -qx gates.o <(layers libguard.a)

# LAYER...: the calls and includes in daemon/node that lead to a later layer, or into another one's private.h.
node_violations() (
    cd "$(dirname "$0")/../../daemon/node" || exit
    {
        find . -name '*.c' -printf 'file %P %f\n'
        symbols --defined-only libnode.a | sed 's/^/defines /'
        symbols -u libnode.a | sed 's/^/calls /'
        grep -r '^#include "daemon/node/' --include='*.[ch]' | sed -E 's|(.*):#include "daemon/node/(.*)".*|includes \1 \2|'
    } | awk -v order="$*" '
        function layer(path) { return rank[sub(/\/.*/, "", path) ? path : "."] }
        BEGIN { for (i = split(order, names, " "); i > 0; i--) rank[names[i]] = i }
        $1 == "file" { sub(/c$/, "o", $3); source[$3] = $2; if (!layer($2)) print $2 " is in no layer" }
        $1 == "defines" { home[$3] = source[$2] }
        $1 == "calls" && $3 in home && layer(home[$3]) > layer(source[$2]) { print source[$2], $1, $3 }
        $1 == "includes" && $3 != "node.h" && layer($3) != layer($2) && (layer($3) > layer($2) || $3 ~ /private/) {
            print $2, $1, $3
        }'
)

story "the node's directories"
equal "each uses only those below it" "" "$(node_violations base quorum local coordinator alert .)"
for found in 'local/watchdog.c calls quorum_now' 'local/private.h includes quorum/quorum.h'; do
    check "in another order, the check sees that $found" grep -qxF "$found" <(node_violations base local quorum coordinator alert .)
done

story "the check sees what is not pure"
for symbol in 'send (outbound.o)' 'qb_loop_timer_add (client.o)'; do
    check "$symbol" grep -qxF "$symbol" <(needs_of librunnerproto.a)
done
finish
