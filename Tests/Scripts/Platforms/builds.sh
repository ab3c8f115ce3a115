#!/usr/bin/env bash
# A build may change the speed of a query, but never its result. This runs the tests of collections in the builds in
# which Tern knows least about a key path:
#
#   stripped       without symbols
#   darwin         without Tern's search for symbols, and with conformances that look like classes; `dladdr` knows all
#   other-layout   as if a release of Swift had changed the layout of key paths
#
#   Tests/Scripts/Platforms/builds.sh [FILTER]     needs the test build; the default is all tests of collections
set -euo pipefail
# shellcheck source=Tests/Scripts/phases.sh
. "$(dirname "${BASH_SOURCE[0]}")/../phases.sh"
cd "$tern_root"
need_packages binutils

filter=${1:-'^CollectionTests\.|^TernSearchTests\.RecordSearchTests'}
tests=.build/release/ternPackageTests.xctest
# Beside the original, since the tests look for the other programs there.
stripped=.build/release/stripped.xctest
strip -o "$stripped" "$tests"
nm --defined-only --numeric-sort "$tests" >"$scratch/symbols"
clang -O1 -Wall -Werror -shared -fPIC -o "$scratch/dladdr.so" Tests/Scripts/Platforms/darwin-dladdr.c

# run NAME [VARIABLE=VALUE…] PROGRAM
run() {
  local name=$1
  shift
  if env "$@" --testing-library swift-testing --filter "$filter" >"$scratch/log" 2>&1; then
    echo "$name: $(tail -n 1 "$scratch/log")"
  else
    grep -E '✘|Fatal error|Program crashed' "$scratch/log" | cut -c 1-500 || true
    echo "error: the tests fail in the build '$name'"
    return 1
  fi
}

result=0
run stripped GETTERS_HAVE_NO_NAMES=1 "$stripped" || result=1
run darwin IMITATED_RUNTIME=darwin LD_PRELOAD="$scratch/dladdr.so" SYMBOL_LIST="$scratch/symbols" "$stripped" || result=1
run other-layout IMITATED_RUNTIME=other-layout GETTERS_HAVE_NO_NAMES=1 "$tests" || result=1
rm "$stripped"
exit "$result"
