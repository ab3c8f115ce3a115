#!/usr/bin/env bash
# Tests replication without a quorum in virtual time: first chains of replicas (cuts, stalls, rewritten files, role changes), then nodes with
# clients and sentinels (crashes, partitions, failovers). Nodes with the same id and offset must have the same data, and all must converge.
#
#   Tests/Scripts/simulate-replication.sh [seeds] [first seed] [processes]
#
# A failing seed prints the reason; pass it as the first seed to repeat it.
set -eu
cd "$(dirname "$0")/../.."
. Tests/Scripts/simulator.sh
in_processes "${3:-1}" "${1:-2000}" "${2:-0}" --replication
