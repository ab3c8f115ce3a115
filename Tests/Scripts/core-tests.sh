#!/usr/bin/env bash
# What Tests/run.sh does without arguments: the tests of Tern's core, and one failover of real processes.
# It adds to the debug build of Samples/run-cluster.sh, and needs no other program than Redis.
# shellcheck disable=SC2317  # `phase` and `beside` call the functions.
set -euo pipefail
# shellcheck source=Tests/Scripts/runner.sh
. "$(dirname "${BASH_SOURCE[0]}")/runner.sh"
cd "$tern_root"

# Each group runs in a process of its own. They take about equally long.
groups=(
  "EngineTests RESPTests"
  "PersistenceTests NodeTests"
  "SentinelTests QuorumTests ReplicationTests APITests"
)

need_swift
need_build_packages
need_redis

# Also for `swift test` on macOS, which reads the manifest again.
export TERN_TARGETS="${cluster_sample[*]} ${groups[*]}"
export TERN_LONG_TESTS=0
products=$tern_root/.build/plain/debug

# test_group TARGETS: keeps the output for the summary.
test_group() {
  run_tests "$products" --no-parallel --filter "^(${1// /|})\\." 2>&1 | tee "$scratch/tests of $1"
}

# Prints the first of six free ports in a row, below those of the Swift tests.
free_ports() {
  local first=$((18000 + RANDOM % 200 * 6)) port
  for ((port = first; port < first + 6; port++)); do
    if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then first=$((port + 1)); fi
  done
  echo "$first"
}

failover() {
  local port
  port=$(free_ports)
  time_limited 600 "$products/ThreeNodeCluster" --kill-master --plain --directory "$scratch/cluster" \
    --base-port "$port" --sentinel-base-port $((port + 3)) --console-base-port 0
}

# In a subshell, since a failed build ends the shell before `phase` could record it.
build() { (build_package "$tern_root" "$tern_root/.build/plain" debug "the sample and the tests" --build-tests); }

phase "building the core's tests" build
[ "$status" = 0 ] || exit "$status"
for group in "${groups[@]:1}"; do beside "$group" test_group "$group"; done
phase "${groups[0]}" test_group "${groups[0]}"
join
phase "a failover of the sample cluster" failover
print_phases

verdict="They passed."
[ "$status" = 0 ] || verdict="SOME FAILED: see above."
echo
grep -h -E 'Test run with [0-9]+ tests?' "$scratch/tests of "* || true
echo "These were the tests of the engine, the protocol, persistence, replication, sentinels, the quorum and the public"
echo "API, and one failover of real processes. $verdict"
echo "Tests/run.sh --all runs everything, including the long tests that were skipped here."
exit "$status"
