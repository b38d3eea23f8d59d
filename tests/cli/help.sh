#!/bin/bash
# help.sh - every command and program answers --help and -h with an example. tests/doc/commands runs the commands' examples.
failed=0

# A command that ignored the option must not reach a running cluster.
export CIB_file=/nonexistent

has_example() { # NAME COMMAND...: the help of COMMAND has an example that begins with NAME
    local name=$1 option text
    shift
    for option in --help -h; do
        text=$("$@" "$option" </dev/null) && [[ $text$'\n' == *"Example: $name"[$' \n']* ]] && continue
        echo "'$* $option' fails or prints no example"
        failed=1
    done
}

mapfile -t areas < <(./holdfast help | sed -n '/holdfast help AREA/,$s/^  \([a-z-]*\) .*/\1/p')
[ ${#areas[@]} -gt 0 ] || { echo "'holdfast help' lists no areas"; exit 1; }
for area in "" "${areas[@]}"; do
    names=$(./holdfast help ${area:+"$area"} --json | sed -n 's/^ *"name": "\(.*\)",$/\1/p')
    [ -n "$names" ] || { echo "no commands in '$area'"; failed=1; }
    for name in $names; do
        # `holdfast endpoints` runs an installed program. The one in the build tree is tested below.
        [ "$name" = endpoints ] || has_example "holdfast ${area:+$area }$name" ./holdfast ${area:+"$area"} "$name"
    done
done

for program in holdfastd holdfast-{arbiterd,guard,hookd,join,runner,vip}; do
    has_example "$program" "./$program"
done
[ "${HOLDFAST_WITH_IPVS:-1}" = 0 ] || has_example holdfast-checkd ./holdfast-checkd
if [ "${HOLDFAST_WITH_WEB:-1}" = 1 ]; then
    has_example holdfast-webd ./holdfast-webd
    has_example "holdfast endpoints" ./holdfast-endpoints
fi
exit $failed
