# shellcheck shell=bash disable=SC2154
# results.sh - remembers which tests of `tests/check --full` have passed; sourced by tests/check after build.sh.
#
# A result is the file RESULTS/KEY/TEST. KEY is a hash of the sources, the system and the settings, and TEST is a hash of the
# command. The first line is "PASSED SKIPPED SECONDS DATE", and the other lines say what the test skipped.

results=       # RESULTS/KEY; nothing is remembered while it is empty
source_times=  # what the sources looked like when KEY was computed
declare -i remembered_tests=0 remembered_checks=0

source_files() ( # separated by NUL: those of git, and new ones that git does not ignore
    cd "$top" || exit
    set -o pipefail
    if [ -e .git ]; then git ls-files -z --cached --others --exclude-standard; else tr '\n' '\0' <files; fi | LC_ALL=C sort -zu |
        while IFS= read -rd '' file; do [ ! -f "$file" ] || printf '%s\0' "$file"; done
)

of_sources() (set -o pipefail && cd "$top" && source_files | xargs -0r "$@" --) # COMMAND...

times_of_sources() { of_sources stat -Lc '%.9Y %A %n'; }

# tests/check sets some of these variables itself, and others only name a place for downloads or results.
settings() {
    cat /etc/os-release
    uname -m
    env | grep -E '^(HOLDFAST_[A-Z_]*|CC|CFLAGS|CPPFLAGS|LDFLAGS)=' | LC_ALL=C sort |
        sed -E '/^HOLDFAST_(BUILD|ROOT|LAB_DIR|FULL|CHECK_PID|RESULTS|RELEASED|PORTABILITY_DIR|DEBIAN_MIRROR)=/d'
}

stop_remembering() { # REASON
    echo "warning: $1. From now on, this run remembers no result." >&2
    results=
}

open_results() {
    local contents executables
    if ! source_times=$(times_of_sources) || ! contents=$(of_sources sha256sum); then
        stop_remembering "The sources cannot be read"
        return
    fi
    executables=$(sed -n 's/^[^ ]* ...x[^ ]* //p' <<<"$source_times")
    results=${HOLDFAST_RESULTS:-$top/.check-results}/$({ echo "$contents" "$executables" && settings; } | sha256sum | cut -c1-32)
    mkdir -p "$results" || stop_remembering "$results cannot be created"
}

verify_build() { # DIR: --build may name a directory that was configured from another tree
    [ -z "$results" ] || [ "$(sed -n 's/^abs_top_srcdir = //p' "$1/Makefile")" -ef "$top" ] ||
        stop_remembering "$1 was built from another source tree"
}

result_of() { echo "$results/$(sha256sum <<<"$1" | cut -c1-32)"; } # COMMAND

forget() { # COMMAND
    [ -z "$results" ] || rm -f "$(result_of "$1")"
}

# A test may have seen an edit that was made during the run, even one that has been undone, so the files' times are compared.
remember() { # COMMAND PASSED SKIPPED SECONDS LOG
    local file changed
    [ -n "$results" ] || return 0
    changed=$(diff <(echo "$source_times") <(times_of_sources) | sed -n 's/^[<>] [^ ]* [^ ]* //p' | head -1)
    [ -z "$changed" ] || { stop_remembering "$changed has changed during the run"; return; }
    file=$(result_of "$1")
    { echo "$2 $3 $4 $(date -u '+%F %R UTC')" && sed -n '/^skipped /p' "$5"; } >"$file.$$" && mv "$file.$$" "$file"
}

recall() { # COMMAND: counts and prints its remembered result, or fails if it has none
    local file p s seconds date
    [ -n "$results" ] || return 1
    file=$(result_of "$1")
    read -r p s seconds date 2>/dev/null <"$file" && [[ "$p $s" =~ ^[1-9][0-9]*\ [0-9]+$ ]] || return 1
    [ $((remembered_tests++)) != 0 ] || step "remembered from earlier runs on these sources, and not run again"
    remembered_checks+=p
    tail -n +2 "$file" >>"$log_dir/skipped"
    count "$1 ($seconds s, remembered from $date)" "$p" 0 "$s"
}

# Leaves in $selected the lines that still have to run.
resume() { # FRESH: 1 forgets the results of the selected tests
    local line command rest=
    open_results
    while read -r line; do
        read -r _ _ _ command <<<"$line"
        [ "$1" = 0 ] || forget "$command"
        recall "$command" || rest+=$line$'\n'
    done <<<"$selected"
    selected=${rest%$'\n'}
}

report_remembered() {
    [ "$remembered_tests" != 0 ] || return 0
    echo "Tests run now: $(grep -c . <<<"$selected"). Tests remembered: $remembered_tests, with $remembered_checks of the $passed passed checks."
    echo "hint: add --fresh to run the remembered tests again"
}
