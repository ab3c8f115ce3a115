#!/usr/bin/env bash
# Installs missing packages, builds everything once, and runs all tests, the sample service, the container image and the Debian package.
# With arguments, runs only the tests that they select: they go to the test runner (--filter NAME, …). Tests/long.sh has the long checks.
#
# TERN_TEST_TARGETS="A B" builds only those test targets and what they need. TERN_TEST_DEBUG=1 selects the plain debug build.
# The tests compare Tern with the installed redis-server. TERN_REDIS_SERVER=/absolute/path selects another Redis or Valkey; see Tests/README.md.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/Scripts/phases.sh"
cd "$tern_root"

# macOS begins with 256 open files.
[ "$(ulimit -n)" = unlimited ] || [ "$(ulimit -n)" -ge 1024 ] || ulimit -n 10240

need_swift
need_build_packages
need_packages redis-server redis-sentinel redis-tools lua5.1 curl openssl libssl-dev libstemmer0d iproute2 rclone
for program in redis-server redis-sentinel redis-cli; do
  command -v "$program" >/dev/null 2>&1 || fail "$program is missing; see https://redis.io/docs/latest/operate/oss_and_stack/install/"
done
redis_version=$("${TERN_REDIS_SERVER:-redis-server}" --version | sed -n 's/.*v=\([0-9][0-9.]*\).*/\1/p')
if ! is_at_least "$redis_version" 7.0; then
  fail "The tests need Redis 7.0 or later, and ${TERN_REDIS_SERVER:-redis-server} is ${redis_version:-of an unknown version}." \
    "See https://redis.io/docs/latest/operate/oss_and_stack/install/"
fi

need_python_client "$tern_root/.build/python"

# For the tests of the console's page, which are skipped without a browser. Ubuntu has Chromium as a snap only, but its runners have Chrome.
if [ "$(. /etc/os-release 2>/dev/null && echo "$ID")" = debian ] && ! command -v google-chrome >/dev/null 2>&1; then
  need_packages chromium-headless-shell
fi

goal=(--build-tests)
if [ -n "${TERN_TEST_TARGETS:-}" ]; then
  [ $# -gt 0 ] || fail "TERN_TEST_TARGETS leaves out tests, so select some with --filter."
  goal=(--product ternPackageTests)
fi
products=$tern_root/.build/release
build() { test_build "${goal[@]}" 2>&1 | tee "$scratch/build"; }
if [ -n "${TERN_TEST_DEBUG:-}" ]; then
  products=$tern_root/.build/debug
  build() { swift build "${goal[@]}" 2>&1 | tee "$scratch/build"; }
fi

# Warnings are errors here, and not in the manifest, where a newer compiler's would stop every user. APITests uses deprecated names on purpose.
no_warnings() {
  local warnings
  warnings=$(sed $'s/\x1b\\[[0-9;]*m//g' "$scratch/build" | grep -F "$(pwd -P)/" | grep -E '^/.*:[0-9]+:[0-9]+: warning: ' |
    grep -v -e '/\.build/' -e '/Tests/Compatibility/APITests/.*deprecated' | sort -u || true)
  [ -n "$warnings" ] || return 0
  sed 's/: warning: /: error: /' <<<"$warnings"
  # So that the next build reports them again.
  sed 's/:[0-9]*:[0-9]*: warning: .*//' <<<"$warnings" | while IFS= read -r file; do touch -c "$file"; done
  return 1
}

phase "building" build
[ "$status" = 0 ] || exit "$status"
no_warnings || status=1

# A test that lacks a program fails, where `swift test` would skip it.
export TERN_REQUIRE_PROGRAMS=1

skipped=()
if [ -n "${TERN_REDIS_SERVER:-}" ]; then
  release=$("$TERN_REDIS_SERVER" --version | sed -n 's/^\([A-Za-z]*\) server v=\([0-9]*\.[0-9]*\).*/\1 \2/p')
  while IFS= read -r suite; do
    skipped+=(--skip "$suite")
  done < <(sed -n "s/^| [^|]*$release[,; ][^|]*| \`\([^\`]*\)\` |.*/\1/p" Tests/README.md)
  note "against $release, without $((${#skipped[@]} / 2)) tests that Tests/README.md lists"
fi
# tests ARGUMENT…: the limit ends a hang. On Linux the bundle is a program, and several can run at a time; `swift test` would wait for another.
tests() {
  local run=("$products/ternPackageTests.xctest" --testing-library swift-testing) limit=${TERN_TEST_SECONDS_MAX:-1800} result=0
  [ -f "${run[0]}" ] || run=(swift test --skip-build --disable-xctest --scratch-path "$(dirname "$products")" -c "$(basename "$products")")
  time_limited "$limit" "${run[@]}" ${skipped[@]+"${skipped[@]}"} "$@" || result=$?
  case $result in
    0 | 1) ;; # The summary says what failed.
    124 | 137 | 142) echo "error: the tests did not end within $limit s, or were killed" ;;
    *) echo "error: the tests ended with status $result" ;;
  esac
  return "$result"
}
if [ $# -gt 0 ]; then
  phase "testing" tests "$@"
  exit "$status"
fi

# The modules: three processes, in which one test follows the other. They take about as long, and wait for a third of the time.
first='DifferentialTests|SimulationTests|LuaTests|EngineTests|SentinelTests|ReplicationTests'
second='TernTests|TernServicesTests|TernTestingTests|RedisClusterTests|ArchitectureTests'
beside "modules, part 1" tests --no-parallel --filter "^($first)\\."
beside "modules, part 2" tests --no-parallel --filter "^($second)\\."
phase "modules, part 3" tests --no-parallel --skip "^($first|$second|InteropTests)\\."
phase "generated files" "$products/tern-generate" --check
phase "documentation and public API" bash Tests/Scripts/documentation.sh "$products"
join

# Whole processes mostly wait, so several run at a time. Nothing compiles meanwhile.
beside "container image and Debian package" bash Tests/Scripts/install.sh "$products"
beside "rolling restart of CounterService" env PROGRAM="$products/CounterService" bash Tests/Scripts/counter-service.sh
beside "failover of Tickets" env PROGRAM="$products/Tickets" bash Samples/run-tickets.sh
# These record issues on purpose, which the closing line would list as known ones.
phase "planted violations" tests --filter '^InteropTests\.InvariantTests'
skipped+=(--skip '^InteropTests\.InvariantTests')
if is_at_least "$swift_version" 6.3; then
  phase "whole processes" tests --experimental-maximum-parallelization-width 7 --filter '^InteropTests\.'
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
