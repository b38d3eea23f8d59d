# shellcheck shell=bash disable=SC2154
# suite.sh - selects lines of tests/suite and runs them side by side; sourced by tests/check after build.sh. It passes
# each result to results.sh.
#
# A line is "TIER KIND SECONDS COMMAND"; tests/suite describes the columns.

# How many tests of a kind run at a time.
declare -A lanes=([waits]=$((3 * $(nproc))) [computes]=$(nproc) [alone]=1)
declare -A running # process id -> its line
declare -A busy=([waits]=0 [computes]=0 [alone]=0)

# --- selection ---

suite_lines() { # TIER...: longest first, so that no long test is left for the end
    awk -v tiers=" $* " '
        /^(#|$)/ { next }
        $1 !~ /^(check|full)$/ || $2 !~ /^(waits|computes|alone)$/ || $3 !~ /^[0-9]+$/ || NF < 4 {
            print FILENAME ":" FNR ": expected TIER KIND SECONDS COMMAND" >"/dev/stderr"
            exit 1
        }
        index(tiers, " " $1 " ") { $1 = $1; print }' "$top/tests/suite" | sort -s -k3,3nr
    return "${PIPESTATUS[0]}"
}

named() { # NAME...: passes the lines whose command contains one of the names
    local tier kind seconds command name
    while read -r tier kind seconds command; do
        for name; do
            [[ $command != *"$name"* ]] || { echo "$tier $kind $seconds $command"; break; }
        done
    done
}

# Each line goes to the part that has the least to do so far. The weights are those of two cores on every machine, so that
# parts that run on different machines add up to the whole.
part() { # K N: passes the lines of part K of N
    awk -v wanted="$1" -v parts="$2" '
        BEGIN { share["waits"] = 1 / 4; share["computes"] = 1 / 2; share["alone"] = 1 }
        {
            least = 1
            for (i = 2; i <= parts; i++) if (load[i] < load[least]) least = i
            load[least] += $3 * share[$2]
            if (least == wanted) print
        }'
}

# --- running ---

log_of() { echo "$log_dir/${1//[^A-Za-z0-9]/-}.log"; } # COMMAND

# A test has a session of its own, and with it its own share of the processors, however many processes the others start.
start_test() { # LINE
    local kind seconds command words session=setsid
    read -r _ kind seconds command <<<"$1"
    read -ra words <<<"$command"
    [ "$kind" != computes ] || session=$top/tests/gently
    (cd "$top" && exec "$session" timeout -k 10 "$(time_limit "$kind" "$seconds")" "${words[@]}") \
        >"$(log_of "$command")" 2>&1 </dev/null &
    running[$!]="$kind $seconds $SECONDS $command"
    busy[$kind]=$((busy[$kind] + 1))
}

# The limit only ends a test that hangs. A test that computes may have to wait for all the others. With --full, the tests
# of the tier "check" run many more rounds than their SECONDS stand for.
time_limit() { # KIND SECONDS
    local base=400
    [ -z "${HOLDFAST_FULL:-}" ] || base=1800
    if [ "$1" = computes ]; then echo $((3600 + 4 * $2)); else echo $((base + 3 * $2)); fi
}

report_test() { # PID STATUS
    local status=$2 kind seconds began command log totals p f s
    read -r kind seconds began command <<<"${running[$1]}"
    unset "running[$1]"
    busy[$kind]=$((busy[$kind] - 1))
    log=$(log_of "$command")
    totals=$(totals_in "$log")
    read -r p f s <<<"${totals:-0 0 0}"
    grep -E '^skipped ' "$log" >>"$log_dir/skipped"
    if [ "$f" != 0 ]; then
        { echo "$command:"; grep -av '^finding: ' "$log" | grep -a -A10 '^FAIL' | head -50; grep -a '^finding: ' "$log"; } | note_failure
    elif [ -z "$totals" ] || [[ $status != 0 && $status != 77 ]]; then
        f=1
        case $status in
        0) echo "$command did not print its totals:" ;;
        124) echo "$command took more than $(time_limit "$kind" "$seconds") s:" ;;
        *) echo "$command ended with status $status:" ;;
        esac | cat - <(tail -10 "$log") | note_failure
    fi
    count "$command ($((SECONDS - began)) s)" "$p" "$f" "$s"
    if [[ $f = 0 && $p != 0 ]]; then remember "$command" "$p" "$s" $((SECONDS - began)) "$log"; else forget "$command"; fi
}

note_failure() { tee -a "$log_dir/failures" | sed 's/^/    /'; }

await_test() {
    local pid
    wait -n -p pid "${!running[@]}"
    report_test "$pid" $?
}

run_tests() { # LINE...: starts each as soon as a lane of its kind is free
    local waiting=("$@") i kind
    while [ $((${#waiting[@]} + ${#running[@]})) -gt 0 ]; do
        for i in "${!waiting[@]}"; do
            read -r _ kind _ <<<"${waiting[i]}"
            [ "${busy[$kind]}" -lt "${lanes[$kind]}" ] || continue
            start_test "${waiting[i]}"
            unset "waiting[i]"
        done
        await_test
    done
}

run_suite() { # LINES
    local lines
    mapfile -t lines < <(awk '$2 != "alone"' <<<"$1")
    HOLDFAST_PATIENCE=3 run_tests "${lines[@]}"
    mapfile -t lines < <(awk '$2 == "alone"' <<<"$1")
    run_tests "${lines[@]}"
}

stop_tests() {
    [ ${#running[@]} = 0 ] || kill "${!running[@]}" 2>/dev/null
    wait
}
