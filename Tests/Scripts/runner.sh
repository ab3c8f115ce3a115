# shellcheck shell=bash
# Sourced by Tests/run.sh, core-tests.sh and .ci/run: what the Swift tests need, and how they are run.
# The functions expect the repository as the working directory.
# shellcheck source=Tests/Scripts/phases.sh
. "$(dirname "${BASH_SOURCE[0]}")/phases.sh"

# macOS begins with 256 open files.
[ "$(ulimit -n)" = unlimited ] || [ "$(ulimit -n)" -ge 1024 ] || ulimit -n 10240

# A test that lacks a program fails, where `swift test` would skip it.
export TERN_REQUIRE_PROGRAMS=1

# Options of the runner that leave out tests.
skipped=()

# Installs the Redis that the tests compare Tern with. For another server, it skips the tests that Tests/README.md
# lists.
need_redis() {
  local program version release suite server=${TERN_REDIS_SERVER:-redis-server}
  local page=https://redis.io/docs/latest/operate/oss_and_stack/install/
  need_packages redis-server redis-sentinel redis-tools
  for program in redis-server redis-sentinel redis-cli; do
    command -v "$program" >/dev/null 2>&1 || fail "$program is missing; see $page"
  done
  version=$("$server" --version | sed -n 's/.*v=\([0-9][0-9.]*\).*/\1/p')
  is_at_least "$version" 7.0 ||
    fail "The tests need Redis 7.0 or later, and $server is ${version:-of an unknown version}." "See $page"

  [ -n "${TERN_REDIS_SERVER:-}" ] || return 0
  release=$("$server" --version | sed -n 's/^\([A-Za-z]*\) server v=\([0-9]*\.[0-9]*\).*/\1 \2/p')
  while IFS= read -r suite; do
    skipped+=(--skip "$suite")
  done < <(sed -n "s/^| [^|]*${release}[,; ][^|]*| \`\([^\`]*\)\` |.*/\1/p" Tests/README.md)
  note "against $release, without $((${#skipped[@]} / 2)) tests that Tests/README.md lists"
}

# run_tests PRODUCTS ARGUMENT…: runs the tests of the build in the folder PRODUCTS. The time limit ends a hang.
run_tests() {
  local products=$1 limit=${TERN_TEST_SECONDS_MAX:-1800} result=0
  # On Linux the bundle is a program, and several can run at a time; `swift test` would wait for another.
  local run=("$products/ternPackageTests.xctest" --testing-library swift-testing)
  [ -f "${run[0]}" ] ||
    run=(swift test --skip-build --disable-xctest --scratch-path "$(dirname "$products")" -c "$(basename "$products")")
  time_limited "$limit" "${run[@]}" ${skipped[@]+"${skipped[@]}"} "${@:2}" || result=$?
  case $result in
    0 | 1) ;; # The summary says what failed.
    124 | 137 | 142) echo "error: the tests did not end within $limit s, or were killed" ;;
    *) echo "error: the tests ended with status $result" ;;
  esac
  return "$result"
}

# no_warnings LOG: fails if the output of a build has warnings about this package. They are errors here, and not in the
# manifest, where a newer compiler's would stop every user.
no_warnings() {
  local warnings line
  warnings=$(sed $'s/\x1b\\[[0-9;]*m//g' "$1" | grep -F "$(pwd -P)/" | grep -E '^/.*:[0-9]+:[0-9]+: warning: ' |
    grep -v '/\.build/' | sort -u || true)
  [ -n "$warnings" ] || return 0
  while IFS= read -r line; do
    echo "${line/: warning: /: error: }"
    # So that the next build reports it again.
    touch -c "${line%%:[0-9]*}"
  done <<<"$warnings"
  return 1
}
