# Sourced by long.sh: the long checks, and the builds that they need.
#
# A slice of check NAME is `check_NAME FIRST LAST`, with its seeds. `minutes` is a guess for a slice on two cores, until one has run on this
# machine. A full run has `slices` of them. A check without seeds has 0. The short tier must fit into 15 minutes on two slow cores.
#
# name        tier     build     minutes  seeds   slices  user
checks='
quorum        short    tests     2        100     1       any
membership    short    tests     2        40      1       any
operations    short    tests     1        60      1       any
sentinels     short    tests     1        60      1       any
replication   short    tests     1        30      1       any
mirror        short    tests     1        200     1       any
backup        short    tests     1        20      1       any
services      short    tests     1        10      1       any
collections   short    tests     2        4       1       any
places        short    tests     1        2       1       any
rounds        short    tests     2        1       1       any
program       short    tests     3        1       1       any
seeds         short    tests     3        0       1       any
compile62     short    none      5        0       1       root
plants        release  tests     15       1       1       any
differential  release  tests     4        1       1       any
fuzz          release  tests     3        500000  1       any
lua           release  tests     3        34      1       any
crash         release  tests     7        1       1       root
restore       release  tests     4        1       1       any
versions      release  tests     24       1       1       any
balancer      release  tests     3        1       1       any
libraries     release  tests     4        0       1       any
cluster       release  tests     5        0       1       any
deploy        release  tests     6        0       1       root
memory        release  tests     2        0       1       root
churn         release  tests     11       0       1       any
soak          release  tests     8        1       2       root
address       release  address   8        0       1       any
thread        release  thread    15       0       1       any
debug         release  debug     60       0       1       any
library       release  library   8        0       1       any
readme        release  none      5        0       1       any
swiftbuild    release  none      8        0       1       any
tutorial      release  none      20       0       1       any
debian        release  none      25       0       1       root
image         release  none      25       0       1       root
theater_image release  none      25       0       1       root
builds        release  tests     6        0       1       any
macos         release  tests     3        0       1       any
swift62       release  unstable  40       0       1       root
arm64_cluster release  arm64     3        0       1       root
arm64_api     release  arm64     40       0       1       root
'

# `long.sh due` runs these when they have not passed within that many commits.
periodic='address thread'
period_commits=100

# Together, the seeds of these must reach every `CoveredCase`. They append their counts to the file `$reached`.
covering='quorum membership operations sentinels replication'

# `build NAME` takes about `minutes`, unless its product is newer than the sources.
#
# name     minutes  product
builds='
tests      14       .build/release/ternPackageTests.xctest
debug      10       .build/debug/ternPackageTests.xctest
address    18       .build/sanitize-address/debug/ternPackageTests.xctest
thread     10       .build/sanitize-thread/debug/ternPackageTests.xctest
unstable   50       .build/unstable/var/cache/tern/release/ternPackageTests.xctest
arm64      50       .build/unstable/var/cache/tern/arm64/bin/ternPackageTests.xctest
library    25       .build/plain-tests/.build/release/ternPackageTests.xctest
none       0        Package.swift
'

# Under qemu, only the generated code, the C, the switch of stacks and Lua's numbers differ from x86-64. These tests reach all of them.
arm64_tests='TernTests TernServicesTests TernTestingTests RedisClusterTests LuaTests'

need_tools() { need_swift && need_build_packages; }

build() {
  case $1 in
    tests) test_build --build-tests ;;
    debug) swift build --build-tests ;;
    address | thread) Tests/Scripts/sanitizers.sh "$1" --build ;;
    unstable) unstable bash -c '. Tests/Scripts/build.sh && test_build --build-tests' ;;
    arm64) TERN_TARGETS="$arm64_tests ${cluster_sample[*]}" unstable Tests/Scripts/Platforms/arm64.sh build ;;
    library) Tests/Scripts/Platforms/plain.sh build ;;
  esac
}

server=.build/release/tern-server
python=.build/python/bin/python

# in_halves COMMAND FIRST LAST: gives half of the seeds to each of two processes.
in_halves() {
  local middle=$((($2 + $3) / 2)) other result=0
  "$1" "$2" "$middle" &
  other=$!
  [ "$middle" = "$3" ] || "$1" $((middle + 1)) "$3" || result=1
  wait "$other" && return "$result"
}

simulate() { Tests/Scripts/simulate.sh $(($2 - $1 + 1)) 0 "$1" 2 "${@:3}" --reached "$reached"; }
check_quorum() { simulate "$@"; }
check_membership() { simulate "$@" --membership; }
check_operations() { simulate "$@" --operations; }
check_sentinels() { simulate "$@" --sentinels; }
check_replication() { simulate "$@" --replication; }
check_mirror() { simulate "$@" --mirror; }
check_backup() { in_halves .build/release/tern-backup-trials "$@"; }
check_services() { in_halves .build/release/tern-service-trials "$@"; }
check_plants() {
  TERN_SEED=$1 Tests/Scripts/planted-bugs.sh && .build/release/tern-service-trials --plants && .build/release/tern-backup-trials --plants "$1"
}

collection_tests() {
  TERN_SEEDS=$1-$2 Tests/run.sh --no-parallel --skip 'the test finds' --filter 'ModelRecordTests|ClosureCopyTests|RedisClusterTests.(Partition|Refusal|Duplicate)Tests' \
    --filter '^(Collection|Search|Document)Tests\.((Site)?QueryModel|MissingReceipt|ProlongedLifetime|Serializability|SnapshotLinearizability|EveryRead|NewID|Shortcut|PublishedSnapshot|IndexBuild|Deploy|ByteTree|ScanModel|EditModel|Parser)Tests'
}
check_collections() { in_halves collection_tests "$@"; }
# The fixed seeds that `Tests/run.sh --all` leaves out, in two halves.
other_seeds() {
  if [ "$1" = 0 ]; then
    TERN_SEEDS=1-1 Tests/run.sh --no-parallel --filter 'a trial finds the mistakes|SerializabilityTests.*the test finds'
  else
    TERN_SEEDS=2-9 Tests/run.sh --no-parallel --filter 'whatever crashes and is cut off' &&
      TERN_SEEDS=16-60 Tests/run.sh --filter 'random scripts get the replies'
  fi
}
check_seeds() { in_halves other_seeds 0 1; }
check_places() { TERN_SEEDS=$1-$2 Tests/run.sh --filter 'EveryPlaceTests|ReplayedDigestTests'; }
check_differential() { Tests/Scripts/differential.sh 3 "$1"; }
check_fuzz() { Tests/Scripts/fuzz.sh $(($2 - $1 + 1)) "$1"; }
check_lua() { Tests/Scripts/lua.sh $(($2 - $1 + 1)) "$1"; }

check_balancer() {
  need_packages haproxy && need_python_client .build/python && "$python" Tests/Processes/Clients/balancer.py --tern "$server" --seed "$1"
}
check_rounds() {
  need_packages redis-server redis-sentinel iproute2 && need_python_client .build/python &&
    "$python" Tests/Processes/Faults/rounds.py --tern "$server" --seed "$1" --modes quorum,swift,embedded --rounds 5
}
check_program() { Tests/Processes/Faults/program.py --worker .build/release/tern-worker --seed "$1"; }
check_crash() { Tests/Scripts/crash.sh 34 "$1"; }
check_restore() { Tests/Processes/Faults/restore.py --tern "$server" --seed "$1"; }
# Release 0.7.0 is built once, by its own scripts. TERN_OLDER_TICKETS names an existing build instead.
check_versions() {
  local release=c7d93488
  local folder=.build/older/$release
  local older=${TERN_OLDER_TICKETS:-$folder/.build/plain/debug/Tickets}
  if [ -z "${TERN_OLDER_TICKETS:-}" ] && [ ! -x "$older" ]; then
    mkdir -p "$folder" && git archive "$release" | tar -x -C "$folder" &&
      (cd "$folder" && bash -c 'set -eo pipefail; . Samples/setup.sh; build_programs debug Tickets') || return
  fi
  Tests/Processes/Faults/versions.py --old "$older" --new .build/release/Tickets --seed "$1" &&
    Tests/Processes/Faults/versions.py --old "$older" --new .build/release/Tickets --seed "$1" --from-list --rounds 0
}
check_cluster() { Tests/Scripts/cluster.sh; }
check_deploy() { need_packages python3-yaml iproute2 && Tests/Processes/Faults/deploy.py --tern "$server"; }
check_memory() { need_packages iproute2 && Tests/Processes/Faults/memory.py "$server"; }
check_churn() { Benchmarks/Scripts/churn.py --service .build/release/tern-service; }
check_soak() { TERN_SEED=$1 TERN_MINUTES=2 Tests/soak.sh; }
# The libraries have an environment of their own, so that the other tests do not wait for their many dependencies.
check_libraries() {
  need_packages python3 python3-venv && python3 -m venv "$scratch/python" &&
    "$scratch/python/bin/pip" install -q --disable-pip-version-check 'langgraph>=1.3,<2' 'langgraph-checkpoint-redis>=0.5,<0.6' \
      'redisvl>=0.30,<0.31' 'langchain-redis>=0.2,<0.3' 'redis-om>=1.2,<2' &&
    "$scratch/python/bin/python" Tests/Processes/Clients/search_libraries.py "$server"
}
check_debian() { Samples/Debian/build.sh "$scratch" && Tests/Scripts/debian.sh "$scratch"/tern-server_*.deb; }

check_address() { Tests/Scripts/sanitizers.sh address; }
check_thread() { Tests/Scripts/sanitizers.sh thread; }

# The tests of the modules in the plain debug build, where the standard library checks unsafe buffers.
check_debug() { TERN_TEST_DEBUG=1 TERN_TEST_SECONDS_MAX=14400 Tests/run.sh --no-parallel --skip '^InteropTests\.'; }
check_readme() { Tests/Scripts/readme.sh; }
check_swiftbuild() { Tests/Scripts/readme.sh --path --build-system swiftbuild; }
check_tutorial() { Tests/Scripts/tutorial.sh; }

unstable() { Tests/Scripts/Platforms/unstable.sh "$@"; }
check_builds() { Tests/Scripts/Platforms/builds.sh; }
check_macos() { Tests/Scripts/Platforms/macos.py; }
check_compile62() { unstable Tests/Scripts/Platforms/shipped.py --oldest; }
check_swift62() { unstable Tests/run.sh --all && unstable Tests/Scripts/Platforms/macos.py; }
check_arm64_cluster() { unstable Tests/Scripts/Platforms/arm64.sh failover --down-after 5000; }
# qemu is ten times slower, so random tests take one seed. One test starts its own program again, which qemu cannot follow, and one
# needs IP_MINTTL, which it lacks. Two search many seeds for planted bugs: they judge the tests, not the platform, and take too long.
arm64_half() {
  local choices=(--filter --skip)
  TERN_SEEDS=1-1 unstable Tests/Scripts/Platforms/arm64.sh test "${choices[$1]}" '^Tern(Testing)?Tests\.' \
    --skip 'a process that ends without stop|a packet that must be sent again|a trial finds the mistakes|planted in the relay'
}
check_arm64_api() { in_halves arm64_half 0 1; }
check_image() { Tests/Scripts/Platforms/image.sh; }
check_theater_image() { Tests/Scripts/Platforms/tutorial-image.sh; }
check_library() { Tests/Scripts/Platforms/plain.sh test && Benchmarks/budget.sh --program .build/plain-tests/.build/release/tern-budget; }
