#!/usr/bin/env bash
# Runs the modules of TernServices on simulated clusters with random faults, with many more seeds than the tests, and checks that the
# planted mistakes are found.
#
#   Tests/Scripts/services.sh [seeds] [first seed] [processes] [--no-plants]        by default 1000, 1 and 2
#
# A failing seed is printed with the broken promise. TERN_SERVICE_TRIALS names an existing build of tern-service-trials.
set -eu
cd "$(dirname "$0")/../.."
seeds=${1:-1000}
first=${2:-1}
processes=${3:-2}
. Samples/setup.sh
trials=${TERN_SERVICE_TRIALS:-$(build_simulator tern-service-trials)}
share=$(((seeds + processes - 1) / processes))
pids=
i=0
while [ "$i" -lt "$processes" ]; do
  "$trials" $((first + i * share)) $((first + (i + 1) * share - 1)) &
  pids="$pids $!"
  i=$((i + 1))
done
status=0
for pid in $pids; do wait "$pid" || status=1; done
[ "${4:-}" = --no-plants ] || "$trials" --plants || status=1
exit $status
