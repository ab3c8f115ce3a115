#!/usr/bin/env bash
# Installs missing packages, builds the tests, and runs them.
#
#   Tests/run.sh                  the core and one failover, in the debug build of the sample: about ten minutes
#   Tests/run.sh --all            every test, the samples, the container image and the Debian package
#   Tests/run.sh --filter NAME    the tests that these arguments of the test runner select
#
# With arguments, it uses the test build; TERN_TEST_DEBUG=1 selects the plain debug build. TERN_TEST_TARGETS="A B"
# builds only those test targets. TERN_REDIS_SERVER=/absolute/path compares Tern with another Redis or Valkey than the
# installed one. Tests/README.md has more, also about the long checks.
set -euo pipefail
if [ $# = 0 ] && [ -z "${TERN_TEST_TARGETS:-}${TERN_TEST_DEBUG:-}" ]; then
  exec bash "$(dirname "${BASH_SOURCE[0]}")/Scripts/core-tests.sh"
fi
. "$(dirname "${BASH_SOURCE[0]}")/Scripts/runner.sh"
answer_help "${1:-}" "${BASH_SOURCE[0]}"
[ "${1:-}" != --all ] || shift
cd "$tern_root"

need_swift
need_build_packages
need_redis
need_packages lua5.1 curl openssl libssl-dev libstemmer0d iproute2 rclone
need_python_client "$tern_root/.build/python"

# For the tests of the console's page, which are skipped without a browser. Ubuntu has Chromium as a snap only, but its runners have Chrome.
if [ "$(. /etc/os-release 2>/dev/null && echo "$ID")" = debian ] && ! command -v google-chrome >/dev/null 2>&1; then
  need_packages chromium-headless-shell
fi

goal=(--build-tests)
if [ -n "${TERN_TEST_TARGETS:-}" ]; then
  [ $# -gt 0 ] || fail "TERN_TEST_TARGETS leaves out tests, so select some with --filter."
  goal=(--product ternPackageTests)
  # TernConsole and Counter keep all other packages in the graph. SwiftPM would delete them, and later rebuild them.
  export TERN_TARGETS="$TERN_TEST_TARGETS TernConsole Counter"
fi
products=$tern_root/.build/release
build() { test_build "${goal[@]}" 2>&1 | tee "$scratch/build"; }
if [ -n "${TERN_TEST_DEBUG:-}" ]; then
  products=$tern_root/.build/debug
  build() { swift build "${goal[@]}" 2>&1 | tee "$scratch/build"; }
fi

phase "building" build
[ "$status" = 0 ] || exit "$status"
no_warnings "$scratch/build" || status=1

export TERN_LONG_TESTS=1
# Without --no-parallel, this many tests run at a time; see Tests/Support/Invariants/Start.
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=7
tests() { run_tests "$products" "$@"; }
if [ $# -gt 0 ]; then
  phase "testing" tests "$@"
  exit "$status"
fi

# The modules: three processes, in which one test follows the other. They take about as long, and wait for a third of the time.
first='DifferentialTests|SimulationTests|TernServicesTests|EngineTests|SentinelTests|ReplicationTests'
second='TernTests|LuaTests|TernTestingTests|RedisClusterTests|ArchitectureTests'
beside "modules, part 1" tests --no-parallel --filter "^($first)\\."
beside "modules, part 2" tests --no-parallel --filter "^($second)\\."
phase "modules, part 3" tests --no-parallel --skip "^($first|$second|InteropTests)\\."
phase "generated files" "$products/tern-generate" --check
phase "documentation and public API" bash Tests/Scripts/documentation.sh "$products"
join

# Whole processes mostly wait, so several run at a time. Nothing compiles meanwhile, except at idle priority.
beside "container image and Debian package" bash Tests/Scripts/install.sh "$products"
beside "rolling restart of CounterService" env PROGRAM="$products/CounterService" bash Tests/Scripts/counter-service.sh
beside "failover of Tickets" env PROGRAM="$products/Tickets" bash Samples/run-tickets.sh
# These record issues on purpose, which the closing line would list as known ones.
phase "planted violations" tests --filter '^InteropTests\.InvariantTests'
skipped+=(--skip '^InteropTests\.InvariantTests')
if is_at_least "$swift_version" 6.3; then
  phase "whole processes" tests --filter '^InteropTests\.'
else
  # This runner has no such limit, and would start a hundred servers at once.
  for suites in '[A-C]' '[D-G]' '[H-P]' 'Q|Replication[A-F]' R .; do
    phase "whole processes: $suites" tests --filter "^InteropTests\\.($suites)"
    skipped+=(--skip "^InteropTests\\.($suites)")
  done
fi
join
print_phases
exit "$status"
