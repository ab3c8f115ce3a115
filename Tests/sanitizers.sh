#!/usr/bin/env bash
# Runs the tests of the script interpreter and of the engine's side of it under AddressSanitizer and then under ThreadSanitizer, and with them
# those of event loops, long scripts, compaction and readers on several threads.
#
#   Tests/sanitizers.sh [address | thread]
#
# Each has its own build, which takes several minutes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. Samples/setup.sh
need_swift
need_build_packages
need_packages redis-server lua5.1

export TERN_TEST_TARGETS="LuaTests EngineTests DriversTests"
# Swift's own metadata is never freed, which the leak checker would report.
export ASAN_OPTIONS="detect_leaks=0${ASAN_OPTIONS:+:$ASAN_OPTIONS}"
status=0
for sanitizer in ${1:-address thread}; do
  flags=(--sanitize "$sanitizer" --scratch-path ".build/sanitize-$sanitizer" -j 2 -Xswiftc -whole-module-optimization -Xswiftc -num-threads -Xswiftc 2)
  note "building for the $sanitizer sanitizer"
  swift build --product ternPackageTests "${flags[@]}"
  note "testing"
  swift test --skip-build --disable-xctest --no-parallel "${flags[@]}" \
    --filter '^LuaTests\.' --filter '^EngineTests\.[A-Za-z]*(Script|Function|LongRead|Compaction)[A-Za-z]*Tests' \
    --filter '^DriversTests\.(ClientLoop|BusyService|SharedReads)Tests' || status=$?
done
exit "$status"
