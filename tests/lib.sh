# lib.sh - what every test script shares: counting, waiting, a lab that dies with the script.
#
#   . "$(dirname "$0")/../lib.sh"
#   story "what is being told"          a heading
#   check "a claim" CMD...              passes if CMD does; else shows what CMD printed
#   refute "a claim" CMD...             passes if CMD fails
#   pass / fail "a claim" [why]
#   skip "a claim" "what is missing"    counted as skipped, never as passed; for what a machine cannot do
#   need TOOL...                        ends as failed if one is missing: tests/packages is to name what brings it
#   within SECONDS "a claim" CMD...     passes if CMD succeeds before that
#   finish                              prints `N passed, N failed[, N skipped]`; ends with 1 if any failed, 77 if all skipped
#
# The source tree is $top, the built tree $HOLDFAST_BUILD.
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
export LAB_OWNER=${LAB_OWNER:-$$}
PATH=$top/tests/lab:$PATH:/usr/sbin:/sbin

passed=0 failed=0 skipped=0

story() { printf -- '--- %s\n' "$*"; }
pass() { passed=$((passed + 1)); printf 'ok      %s\n' "$1"; }
skip() { skipped=$((skipped + 1)); printf 'skipped %s (%s)\n' "$1" "$2"; }

fail() {
    failed=$((failed + 1))
    printf 'FAILED  %s\n' "$1"
    [ -z "${2:-}" ] || printf '%s\n' "$2" | head -20 | sed 's/^/        | /'
}

check() {
    local claim=$1 out
    shift
    if out=$("$@" 2>&1); then pass "$claim"; else fail "$claim" "$out"; fi
}

refute() {
    local claim=$1 out
    shift
    if out=$("$@" 2>&1); then fail "$claim" "$out"; else pass "$claim"; fi
}

need() {
    local tool
    for tool; do command -v "$tool" >/dev/null || { fail "$tool is installed (tests/packages)"; finish; }; done
}

# The differing lines come first, because the summary of tests/check shows only the beginning of each failure.
equal() { # CLAIM EXPECTED GOT
    if [ "$2" = "$3" ]; then
        pass "$1"
    elif [[ $2$3 != *$'\n'* ]]; then
        fail "$1" "expected '$2', got '$3'"
    else
        fail "$1" "$(diff -a --old-line-format='missing:    %L' --new-line-format='unexpected: %L' --unchanged-line-format= \
            <(printf '%s\n' "$2") <(printf '%s\n' "$3"))"$'\n'"expected '$2', got '$3'"
    fi
}

# Where other tests run beside, a state may come later: HOLDFAST_PATIENCE says how many times.
await() { # SECONDS CMD...: polls CMD
    local end=$((SECONDS + $1 * ${HOLDFAST_PATIENCE:-1})) out polls=0
    shift
    until out=$("$@" 2>&1); do
        [ "$SECONDS" -lt "$end" ] || { printf '%s\n' "$out"; return 1; }
        sleep "0.$((++polls < 15 ? 1 + polls / 5 : 4))" # what takes long is asked for less often
    done
}

within() {
    local limit=$1 claim=$2
    shift 2
    check "$claim" await "$limit" "$@"
}

# `make deb` empties its directory first, so tests that share a build take turns and keep a copy.
debian_packages() { # DIR: gets the packages of the build, or those in $HOLDFAST_PACKAGES
    mkdir -p "$1"
    if [ -n "${HOLDFAST_PACKAGES:-}" ]; then
        cp "$HOLDFAST_PACKAGES"/*.deb "$1"
    else
        (flock 9 && make -C "$HOLDFAST_BUILD" deb && cp "$HOLDFAST_BUILD"/deb/*.deb "$1") 9<"$HOLDFAST_BUILD"
    fi
}

# Each start of HAProxy parses all trusted certificates, which takes most of its time.  Needs a private mount namespace.
trust_one_authority() {
    local authority bundle=/etc/ssl/certs/ca-certificates.crt
    [ -f $bundle ] || return 0
    authority=$(sed '/END CERTIFICATE/q' $bundle)
    mount -t tmpfs -o mode=755 certs /etc/ssl/certs && echo "$authority" >$bundle
}

finish() {
    if [ "$skipped" = 0 ]; then
        echo "$passed passed, $failed failed"
    else
        echo "$passed passed, $failed failed, $skipped skipped"
    fi
    [ "$passed$failed" != 00 ] || [ "$skipped" = 0 ] || exit 77 # as `make check` has it for a test that was skipped
    [ "$failed" = 0 ]
    exit
}
