#!/usr/bin/env bash
# Breaks one rule of the quorum protocol at a time, and counts the seeds that the simulator needs to find it. Fails if a broken rule is not
# found, or if its seed also fails with the rule intact. See Tests/Simulation.md.
#
#   Tests/Scripts/planted-bugs.sh                             all with a recorded number of seeds
#   Tests/Scripts/planted-bugs.sh SEEDS [plant ...]           all, or these, with SEEDS each
#
# TERN_SEED is the first seed, by default 1. The record is `Plant.seedsToFind` in Tests/Simulate/Trials/Plant.swift.
set -eu
cd "$(dirname "$0")/../.."
. Tests/Scripts/simulator.sh
if [ $# -gt 0 ]; then
  seeds=$1
  shift
  plants=$(for plant in ${*:-$("$simulate" --plants)}; do echo "$plant:$seeds"; done)
else
  plants=$("$simulate" --recorded)
fi
missed=0
for entry in $plants; do
  plant=${entry%%:*}
  reach=${entry##*:}
  if output=$("$simulate" --seeds "$reach" --from "${TERN_SEED:-1}" --plant "$plant"); then
    echo "$plant: NOT FOUND within $reach seeds"
    missed=$((missed + 1))
    continue
  fi
  seed=$(echo "$output" | sed -n 's/^seed \([0-9]*\) breaks a promise.*/\1/p')
  what=$(echo "$output" | sed -n 's/^ *VIOLATION \([a-z ]*\):.*/\1/p' | sort -u | tr '\n' ',' | sed 's/,$//; s/,/, /g')
  echo "$plant: found by seed $seed, one of $reach ($what)"
  if ! output=$("$simulate" --seed "$seed" --plant "$plant" --kept); then
    echo "$plant: WRONGLY FOUND, seed $seed fails with the rule kept as well: $(echo "$output" | grep VIOLATION | cut -c 1-1000)"
    missed=$((missed + 1))
  fi
done
[ "$missed" -eq 0 ] || { echo "$missed planted bugs were not found" >&2; exit 1; }
