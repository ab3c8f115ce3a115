#!/usr/bin/env bash
# Installs missing packages, builds everything, and runs all tests, the README's program, the sample service, the container image and the Debian
# package. With arguments, runs only the tests that they select: they go to the test runner (--filter NAME, …).
#
# TERN_TEST_TARGETS="A B" builds only those test targets and what they need.
# TERN_BESIDE names a script that runs next to the tests of whole processes, which mostly wait; .ci/run uses that.
# The tests compare Tern with the installed redis-server. TERN_REDIS_SERVER=/absolute/path selects another Redis or Valkey; see Tests/README.md.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$root/Samples/setup.sh"

need_swift
need_build_packages
need_packages redis-server redis-sentinel redis-tools lua5.1 curl openssl
for program in redis-server redis-sentinel redis-cli; do
  command -v "$program" >/dev/null 2>&1 || fail "$program is missing; see https://redis.io/docs/latest/operate/oss_and_stack/install/"
done
redis_version=$("${TERN_REDIS_SERVER:-redis-server}" --version | sed -n 's/.*v=\([0-9][0-9.]*\).*/\1/p')
if [ "$(printf '%s\n7.0\n' "$redis_version" | sort -V | head -n 1)" != 7.0 ]; then
  fail "The tests need Redis 7.0 or later, and ${TERN_REDIS_SERVER:-redis-server} is ${redis_version:-of an unknown version}." \
    "See https://redis.io/docs/latest/operate/oss_and_stack/install/"
fi

need_python_client "$root/.build/python"

# For the tests of the console's page, which are skipped without a browser. Ubuntu has Chromium as a snap only, but its runners have Chrome.
if [ "$(. /etc/os-release 2>/dev/null && echo "$ID")" = debian ] && ! command -v google-chrome >/dev/null 2>&1; then
  need_packages chromium-headless-shell
fi

cd "$root"
# All package traits, since each has tests. Compiling a module as a whole takes half as long as file by file.
flags=(--enable-all-traits -j 2 -Xswiftc -whole-module-optimization -Xswiftc -num-threads -Xswiftc 2)
# The README's program and the sample service are packages of their own. With a workspace they share one build with the tests. SwiftPM does not
# promise to keep that option; without it each is built separately.
together=no
if [ $# -eq 0 ] && [[ $(swift build --help-hidden) == *--multiroot-data-file* ]]; then
  together=yes
  rm -rf .build/readme-package
  bash Tests/readme.sh write .build/readme-package
  workspace=$root/.build/all.xcworkspace
  mkdir -p "$workspace/xcshareddata/swiftpm"
  {
    echo '<?xml version="1.0" encoding="UTF-8"?><Workspace version="1.0">'
    for package in "$root" "$root/Samples/CounterService" "$root/.build/readme-package"; do
      printf '<FileRef location="absolute:%s"/>\n' "$(sed 's/&/\&amp;/g; s/</\&lt;/g; s/"/\&quot;/g' <<<"$package")"
    done
    echo '</Workspace>'
  } >"$workspace/contents.xcworkspacedata"
  flags+=(--multiroot-data-file "$workspace" --scratch-path "$root/.build")
fi
goal=(--build-tests)
if [ -n "${TERN_TEST_TARGETS:-}" ]; then
  [ $# -gt 0 ] || fail "TERN_TEST_TARGETS leaves out tests, so select some with --filter."
  goal=(--product ternPackageTests)
fi
note "building the tests (debug)"
# Some tests plant bugs; see Package.swift. Without a seed for hashing, SwiftPM passes the traits in another order each time, and then everything
# is compiled again.
TERN_PLANTED_BUGS=1 SWIFT_DETERMINISTIC_HASHING=1 swift build "${goal[@]}" "${flags[@]}"
products=$(swift build --show-bin-path)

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
  local run=("$products/ternPackageTests.xctest" --testing-library swift-testing) limit=${TERN_TEST_SECONDS_MAX:-1800} status=0
  [ -f "${run[0]}" ] || run=(env TERN_PLANTED_BUGS=1 swift test --skip-build --disable-xctest "${flags[@]}")
  timeout --foreground --kill-after=10 "$limit" "${run[@]}" ${skipped[@]+"${skipped[@]}"} "$@" || status=$?
  case $status in
    0 | 1) ;; # The summary says what failed.
    124 | 137) echo "error: the tests did not end within $limit s, or were killed" ;;
    *) echo "error: the tests ended with status $status" ;;
  esac
  return "$status"
}
if [ $# -gt 0 ]; then
  note "testing"
  tests "$@"
  exit
fi

# begin COMMAND…: starts it in the background. `finish` waits for it, prints its output, and returns its status.
beside=
beside_log=$(mktemp)
begin() {
  # With job control it is a process group, which can be ended as a whole.
  set -m
  "$@" >"$beside_log" 2>&1 </dev/null &
  set +m
  beside=$!
}
finish() {
  local status=0
  [ -n "$beside" ] || return 0
  wait "$beside" || status=$?
  beside=
  cat "$beside_log"
  return "$status"
}
clean_up() {
  if [ -n "$beside" ]; then
    # An interrupt, since SwiftPM then ends its compilers.
    kill -INT -- "-$beside" 2>/dev/null || true
    cat "$beside_log"
  fi
  rm -f "$beside_log"
}
trap clean_up EXIT

# Tests that compute: two processes, one for each core, in which one test follows the other. The first half takes as long as the rest.
computing() {
  local status=0 half='^(DifferentialTests|SimulationTests|TernTests|LuaTests|EngineTests|SentinelTests|ReplicationTests)\.'
  note "testing the modules"
  begin tests --no-parallel --filter "$half"
  tests --no-parallel --skip "$half" --skip '^InteropTests\.' || status=$?
  finish || status=$?
  return "$status"
}

# Tests of whole processes, which mostly wait, so several run at a time, next to $TERN_BESIDE. Servers, sentinels and clients go by the machine's
# clock: if it stands still for a second, one may rightly take another for dead, which is not what the test is about. So a suite that fails next
# to others runs once more, alone, and the second result counts; both are printed. There is no second run if the first one did not finish, or if
# data was lost or differs: that is wrong however busy the machine is.
interoperation() {
  local log status=0 beside_status=0 suites issues
  log=$(mktemp)
  [ -z "${TERN_BESIDE:-}" ] || begin bash "$TERN_BESIDE"
  note "testing whole processes"
  tests --experimental-maximum-parallelization-width 5 --filter '^InteropTests\.' 2>&1 | tee "$log" || status=$?
  [ -z "$beside" ] || note "waiting for $TERN_BESIDE"
  finish || beside_status=$?
  suites=$(sed -n 's/^.*Suite \([A-Za-z0-9_]*\) failed after .*/\1/p' "$log" | sort -u)
  # An issue and the lines that explain it, without the names of tests, which may speak of lost data too.
  issues=$(sed -nE '/recorded an issue/{s/Test ".*" recorded//;p;}; /↳/p' "$log")
  if [ "$status" != 1 ] || [ -z "$suites" ] || ! grep -q 'Test run with .* failed' "$log"; then
    : # All passed, or the run did not finish.
  elif grep -qiE '\blost\b|digest' <<<"$issues"; then
    note "data was lost or differs:" $suites
  else
    note "failed next to others, and run once more alone:" $suites
    status=0
    tests --no-parallel --filter "^InteropTests\.($(echo $suites | tr ' ' '|'))/" 2>&1 | tee "$log" || status=$?
    grep -q 'Test run with [1-9]' "$log" || status=1
  fi
  rm -f "$log"
  [ "$beside_status" = 0 ] || status=$beside_status
  return "$status"
}

# A failure does not keep the other tests from running.
status=0
computing || status=$?
check Tests/documentation.sh "$products"
if [ "$together" = yes ]; then
  check Tests/readme.sh run "$root/.build/readme-package" "$products/Example"
  check Tests/readme.sh resolve
  PROGRAM=$products/CounterService check Tests/counter-service.sh
else
  check Tests/readme.sh
  check Tests/counter-service.sh
fi
check Tests/install.sh "$products"
interoperation || status=$?
exit "$status"
