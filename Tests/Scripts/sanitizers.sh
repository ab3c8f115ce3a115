#!/usr/bin/env bash
# Runs tests under AddressSanitizer and then under ThreadSanitizer: those of the script interpreter and the engine's side of it, event loops,
# compaction, readers on several threads, the data structures, JSON, indexes, search, vectors and the public API.
#
#   Tests/Scripts/sanitizers.sh [address | thread] [--build]        --build: no tests
#
# Each has its own build, which takes several minutes. Under AddressSanitizer, Tern's own heap poisons what it frees, and the hot modules
# are optimized, since it sees a load from a raw pointer only in optimized code.
#
# Each sanitizer must also report a planted fault. Tests/Support/CRaces teaches ThreadSanitizer about Swift's `Mutex` and continuations.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. Tests/Scripts/build.sh
need_swift
need_build_packages
need_packages redis-server lua5.1

sanitizers='' builds_only=''
for argument in "$@"; do
  case $argument in
    address | thread) sanitizers="$sanitizers $argument" ;;
    --build) builds_only=1 ;;
    *) fail "usage: Tests/Scripts/sanitizers.sh [address | thread] [--build]" ;;
  esac
done

whole="LuaTests StructuresTests DocumentTests CollectionTests QueryLanguageTests SearchTests VectorTests TernSearchTests TernTests"
export TERN_TARGETS="$whole EngineTests DriversTests"
# Otherwise SwiftPM passes the traits in another order each time, and builds everything again.
export SWIFT_DETERMINISTIC_HASHING=1
export TERN_LONG_TESTS=1
# Swift's own metadata is never freed, which the leak checker would report.
export ASAN_OPTIONS="detect_leaks=0${ASAN_OPTIONS:+:$ASAN_OPTIONS}"
log=$(mktemp)
trap 'rm -f "$log"' EXIT
status=0
for sanitizer in ${sanitizers:-address thread}; do
  flags=(--sanitize "$sanitizer" --scratch-path ".build/sanitize-$sanitizer" -j 2 -Xswiftc -whole-module-optimization -Xswiftc -num-threads -Xswiftc 2
    -Xswiftc -no-emit-module-separately-wmo -Xswiftc -gline-tables-only)
  export TERN_OPTIMIZED_TARGETS=
  if [ "$sanitizer" = address ]; then
    flags+=(-Xswiftc -DTERN_POISON_HEAP)
    TERN_OPTIMIZED_TARGETS="$hot_targets StructuresTests"
  fi
  note "building for the $sanitizer sanitizer"
  swift build --product ternPackageTests "${flags[@]}"
  [ -z "$builds_only" ] || continue
  note "testing"
  skipped='the test finds'
  if [ "$sanitizer" = thread ]; then
    # These slow suites and further seeds run on one thread, and cannot race. QueryLanguageTests also needs a stack of 512 KB, of which
    # the sanitizer leaves too little.
    skipped+='|^LuaTests\.(Limit|Corpus|RandomProgram)|^EngineTests\.(Script|Compaction)|^QueryLanguageTests\.'
    skipped+='|^(Structures|Document|Search|Vector)Tests\.|^TernTests\.(Rollback|RecordJSON|EpochRenewal)Tests'
    # So do simulated clusters.
    skipped+='|^CollectionTests\.(CommitQueue|ConcurrentInsert|Deploy|EveryRead|FinalVersion|MissingReceipt|ProlongedLifetime|Rollback|Serializability|Shortcut|SnapshotLinearizability)Tests'
    skipped+='|^TernTests\.(SessionCache|RateLimiter|Leaderboard)Tests'
    # Unoptimized and instrumented, a change feed needs six seconds for a megabyte, and these would exceed their time limits.
    skipped+='|changes that have left the memory|a command of many parts'
    # The sanitizer instruments the thunks of key paths, so the names of computed fields cannot be found.
    export GETTERS_HAVE_NO_NAMES=1
    export TERN_SEEDS=${TERN_SEEDS:-1-1}
  fi
  # On Linux the bundle is a program, and `swift test` would plan the build again.
  run=(".build/sanitize-$sanitizer/debug/ternPackageTests.xctest" --testing-library swift-testing)
  [ -f "${run[0]}" ] || run=(swift test --skip-build --disable-xctest "${flags[@]}")
  "${run[@]}" --no-parallel --skip "$skipped" \
    --filter "^(${whole// /|})\\." --filter '^EngineTests\.[A-Za-z]*(Script|Function|LongRead|Compaction)[A-Za-z]*Tests' \
    --filter '^DriversTests\.(ClientLoop|BusyService|SharedReads|PlantedRace)Tests' 2>&1 | tee "$log" || status=$?
  # Without the sanitizer's options this suite does not run, and all others would pass as well.
  proof=$([ "$sanitizer" = address ] && echo HeapPoisonTests || echo PlantedRaceTests)
  if ! grep -q "Suite $proof passed" "$log"; then
    echo "error: $proof has not shown that the sanitizer reports a planted fault"
    status=1
  fi
done
exit "$status"
