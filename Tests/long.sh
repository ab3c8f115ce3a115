#!/usr/bin/env bash
# The checks that take too long for every change: several hours in all. A scheduled workflow runs them, and so should you before a release.
#
#   Tests/long.sh             all of them
#   Tests/long.sh NAME…       only these
#   Tests/long.sh --list      their names
#
# `soak` and `debian` need root.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/phases.sh"
cd "$tern_root"

names=(debug plants seeds services collections release fuzz lua differential crash cluster restore deploy libraries sanitizers soak debian)

# The tests of the modules without optimization: unsafe buffers are checked, and planted bugs are compiled in.
check_debug() { TERN_TEST_DEBUG=1 TERN_TEST_SECONDS_MAX=3600 Tests/run.sh --no-parallel --skip '^InteropTests\.'; }
check_plants() { Tests/planted-bugs.sh; }
check_seeds() { Tests/simulate.sh 2000 0 1 2 && Tests/simulate-replication.sh 2000 0 2 && check_membership; }
check_membership() { swift_build --product tern-simulate && .build/release/tern-simulate --membership --seeds 1000 &&
  .build/release/tern-simulate --mirror --seeds 2000; }
check_services() { Tests/services.sh; }
check_collections() { TERN_SEEDS=1-200 Tests/run.sh --no-parallel --filter '^(Collection|Search|Document)Tests\.(QueryModel|ByteTree|ScanModel|EditModel|Parser)Tests'; }
# The budget in a plain `swift build -c release`, which is how other packages compile Tern.
check_release() {
  swift build -c release --scratch-path .build/plain --product tern-budget && Benchmarks/budget.sh --program .build/plain/release/tern-budget
}
check_fuzz() { Tests/fuzz.sh; }
check_lua() { Tests/lua.sh; }
check_differential() { Tests/differential.sh 10; }
check_crash() { Tests/crash.sh; }
check_cluster() { Tests/cluster.sh; }
check_restore() { swift_build --product tern-server && Tests/Faults/restore.py --tern .build/release/tern-server; }
check_deploy() { need_packages python3-yaml iproute2 && swift_build --product tern-server && Tests/Faults/deploy.py --tern .build/release/tern-server; }
# The libraries have an environment of their own, so that the other tests do not wait for their many dependencies.
check_libraries() {
  need_packages python3 python3-venv && python3 -m venv "$scratch/python" &&
    "$scratch/python/bin/pip" install -q --disable-pip-version-check 'langgraph>=1.3,<2' 'langgraph-checkpoint-redis>=0.5,<0.6' \
      'redisvl>=0.30,<0.31' 'langchain-redis>=0.2,<0.3' 'redis-om>=1.2,<2' &&
    swift_build --product tern-server && "$scratch/python/bin/python" Tests/Clients/search_libraries.py .build/release/tern-server
}
check_sanitizers() { Tests/sanitizers.sh; }
check_soak() { Tests/soak.sh; }
check_debian() { Samples/Debian/build.sh "$scratch" && Tests/debian.sh "$scratch"/tern-server_*.deb; }

if [ "${1:-}" = --list ]; then
  printf '%s\n' "${names[@]}"
  exit 0
fi
[ $# -gt 0 ] || set -- "${names[@]}"
for name in "$@"; do
  [[ " ${names[*]} " == *" $name "* ]] || fail "There is no check '$name'. These exist: ${names[*]}"
done
need_swift
need_build_packages
for name in "$@"; do phase "$name" "check_$name"; done
print_phases
exit "$status"
