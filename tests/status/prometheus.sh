#!/bin/bash
# prometheus.sh - the shipped alert rules are valid, fire when they should, and use only exported metrics.
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$(dirname "$0")" || exit 1
rules=../../status/holdfast.rules.yml
metrics=$(CIB_file=cluster.xml "$HOLDFAST_BUILD/holdfast" metrics)

own_metrics_are_valid() { grep holdfast_ <<<"$metrics" | promtool check metrics; }
exported() { grep -E "$1" <<<"$metrics"; }

check "the rules are valid" promtool check rules $rules
check "they fire as expected" promtool test rules rules-test.yml
check "the metrics are valid" own_metrics_are_valid
while read -r name; do
    check "$name is exported" exported "^${name}[{ ]"
done < <(grep -oE '\b(holdfast|ha_cluster)_[a-z_]+' $rules | sort -u)
while read -r label; do
    check "the label $label is exported" exported "^holdfast_.*[{,]$label"
done < <({ grep -oE '[a-z]+!?="[a-z]+"' $rules | tr -d '!'; grep -oP 'labels\.\K(?!instance)[a-z]+' $rules; } | sort -u)
while read -r alert; do
    check "$alert has a test in which it fires" grep -x " *- alertname: $alert" rules-test.yml
done < <(sed -n 's/.*- alert: //p' $rules)
finish
