#!/bin/bash
# paused_owner.sh - an owner that resumes after a pause does not take its successor for a foreign router.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

units_cluster
for owner in n1 n2 n1; do
    story "$owner pauses"
    check "it owns the VIP" hf $owner --wait=60 resource move vip $owner
    lab stop $owner && sleep 12 && lab cont $owner
    for _ in {1..10}; do hf $owner status && sleep 0.3; done >"$scratch/reports"
    check "status answers" grep Health "$scratch/reports"
    refute "it reports no other router" grep CONTESTED "$scratch/reports"
    within 60 "the cluster is healthy" hf $owner cluster health
done

# Corosync tolerates this pause, so the successor's report reaches status at once.
for owner in n1 n2 n1; do
    story "$owner pauses for little more than the lease"
    check "it owns the VIP" hf $owner --wait=60 resource move vip $owner
    lab stop $owner && sleep 5 && lab cont $owner
    for _ in {1..10}; do hf $owner status && sleep 0.3; done >"$scratch/reports"
    refute "its successor reports no other router" grep CONTESTED "$scratch/reports"
    within 60 "the cluster is healthy" hf $owner cluster health
done
finish
