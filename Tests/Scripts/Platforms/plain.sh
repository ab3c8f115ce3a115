#!/usr/bin/env bash
# Runs the tests of the library in a plain `swift build -c release`, as users get it. That build has no -enable-testing, so it is made from a
# copy without the few files of tests that look at internals.
#
#   Tests/Scripts/Platforms/plain.sh build
#   Tests/Scripts/Platforms/plain.sh test [ARGUMENT…]      the arguments go to the test runner
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../../Samples/setup.sh"
cd "$tern_root"
copy=$tern_root/.build/plain-tests
targets=(TernTests TernServicesTests TernTestingTests APITests)

case ${1:-} in
  build)
    need_packages rsync
    mkdir -p "$copy"
    # The files of other targets stay, since DocumentationTests reads them.
    grep -rl '@testable import' Tests | grep -E "/($(IFS='|' && echo "${targets[*]}"))/" | sed 's|^|/|' |
      rsync -a --delete --exclude '.build*' --exclude .git --exclude Package.resolved --exclude-from - ./ "$copy"
    for product in ternPackageTests tern-budget; do
      TERN_TARGETS="${targets[*]} tern-budget" swift build --package-path "$copy" -c release --product "$product"
    done ;;
  test) TERN_LONG_TESTS=1 "$copy/.build/release/ternPackageTests.xctest" --testing-library swift-testing --no-parallel "${@:2}" ;;
  *) fail "Say build or test." ;;
esac
