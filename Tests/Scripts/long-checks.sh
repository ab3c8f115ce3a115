# Sourced by long.sh: the long checks, and the builds that they need.
#
# A slice of check NAME is `check_NAME FIRST LAST`, with its seeds. `minutes` is a guess for a slice on two cores, until one has run on this
# machine. A full run has `slices` of them. `group` is another name, for several checks. A check without seeds has 0.
#
# name        group       build      minutes  seeds   slices  user
checks='
quorum        seeds       simulator  3        400     5       any
membership    seeds       simulator  3        120     8       any
operations    seeds       simulator  3        400     4       any
replication   seeds       simulator  3        200     10      any
mirror        seeds       simulator  3        1000    2       any
plants        -           simulator  6        1       1       any
places        -           tests      4        20      3       any
balancer      -           tests      3        1       2       any
rounds        -           tests      8        1       2       any
differential  -           tests      4        1       3       any
collections   -           tests      4        40      5       any
trials        services    trials     4        50      20      any
mistakes      services    trials     4        0       1       any
backup        backups     backup     3        150     5       any
backup_plants backups     backup     3        1       1       any
fuzz          -           tests      3        500000  1       any
lua           -           tests      3        34      2       any
crash         -           tests      5        1       3       any
restore       -           tests      4        1       1       any
shards        -           tests      4        20      3       any
cluster       -           tests      5        0       1       any
libraries     -           tests      4        0       1       any
deploy        -           tests      6        0       1       root
soak          -           tests      8        1       5       root
release       -           plain      2        0       1       any
address       sanitizers  address    8        0       1       any
thread        sanitizers  thread     8        0       1       any
debug_engine  debug       checked    8        0       1       any
debug_api     debug       checked    8        0       1       any
debug_rest    debug       checked    8        0       1       any
debian        -           tests      8        0       1       root
macos         platforms   tests      3        0       1       any
swift62       platforms   unstable   20       0       1       root
swift62_macos platforms   unstable   10       0       1       root
arm64_cluster arm64       arm64      3        0       1       root
arm64_engine  arm64       arm64      25       0       1       root
arm64_faults  arm64       arm64      55       0       1       root
arm64_api     arm64       arm64      40       0       1       root
arm64_rest    arm64       arm64      40       0       1       root
image         platforms   none       25       0       1       root
library       platforms   library    6        0       1       any
'

# `build NAME` takes about `minutes`, unless its product is newer than the sources.
#
# name     minutes  product
builds='
tests      14       .build/release/ternPackageTests.xctest
simulator  7        .build/simulator/release/tern-simulate
trials     10       .build/simulator/release/tern-service-trials
backup     2        .build/simulator/release/tern-backup-trials
plain      8        .build/plain/release/tern-budget
checked    10       .build/checked/debug/ternPackageTests.xctest
address    18       .build/sanitize-address/debug/ternPackageTests.xctest
thread     10       .build/sanitize-thread/debug/ternPackageTests.xctest
unstable   50       .build/unstable/var/cache/tern/release/ternPackageTests.xctest
arm64      50       .build/unstable/var/cache/tern/arm64/bin/ternPackageTests.xctest
library    25       .build/plain-tests/.build/release/ternPackageTests.xctest
none       0        Package.swift
'

need_tools() { need_swift && need_build_packages; }

build() {
  case $1 in
    tests) swift_build --build-tests ;;
    # Only this build of the simulator has the planted bugs and the state invariants.
    simulator) build_simulator tern-simulate >/dev/null ;;
    trials) build_simulator tern-service-trials >/dev/null ;;
    backup) build_simulator tern-backup-trials >/dev/null ;;
    plain) swift build -c release --scratch-path .build/plain --product tern-budget ;;
    checked) swift_build_checked --build-tests ;;
    address | thread) Tests/Scripts/sanitizers.sh "$1" --build ;;
    unstable) unstable bash -c '. Samples/setup.sh && swift_build --build-tests' ;;
    arm64) unstable Tests/Scripts/Platforms/arm64.sh build ;;
    library) Tests/Scripts/Platforms/plain.sh build ;;
  esac
}

server=.build/release/tern-server
python=.build/python/bin/python

check_quorum() { Tests/Scripts/simulate.sh $(($2 - $1 + 1)) 0 "$1" 2; }
check_membership() { Tests/Scripts/simulate.sh $(($2 - $1 + 1)) 0 "$1" 2 --membership; }
check_operations() { Tests/Scripts/simulate.sh $(($2 - $1 + 1)) 0 "$1" 2 --operations; }
check_replication() { Tests/Scripts/simulate-replication.sh $(($2 - $1 + 1)) "$1" 2; }
check_mirror() { Tests/Scripts/simulate.sh $(($2 - $1 + 1)) 0 "$1" 2 --mirror; }
check_plants() { TERN_SEED=$1 Tests/Scripts/planted-bugs.sh; }
check_trials() { Tests/Scripts/services.sh $(($2 - $1 + 1)) "$1" 2 --no-plants; }
check_mistakes() { .build/simulator/release/tern-service-trials --plants; }
check_backup() { .build/simulator/release/tern-backup-trials "$1" "$2"; }
check_backup_plants() { .build/simulator/release/tern-backup-trials --plants "$1"; }

check_places() { TERN_SEEDS=$1-$2 Tests/run.sh --filter EveryPlaceTests; }
check_differential() { Tests/Scripts/differential.sh 3 "$1"; }
check_collections() {
  TERN_SEEDS=$1-$2 Tests/run.sh --no-parallel --filter '^(Collection|Search|Document)Tests\.(QueryModel|ByteTree|ScanModel|EditModel|Parser)Tests'
}
check_fuzz() { Tests/Scripts/fuzz.sh $(($2 - $1 + 1)) "$1"; }
check_lua() { Tests/Scripts/lua.sh $(($2 - $1 + 1)) "$1"; }

check_balancer() {
  need_packages haproxy && need_python_client .build/python && "$python" Tests/Processes/Clients/balancer.py --tern "$server" --seed "$1"
}
check_rounds() {
  need_packages redis-server redis-sentinel iproute2 && need_python_client .build/python &&
    "$python" Tests/Processes/Faults/rounds.py --tern "$server" --seed "$1" --rounds 8
}
check_crash() { Tests/Scripts/crash.sh 34 "$1"; }
check_restore() { Tests/Processes/Faults/restore.py --tern "$server" --seed "$1"; }
check_shards() { TERN_SEEDS=$1-$2 Tests/run.sh --filter ModelRecordTests; }
check_cluster() { Tests/Scripts/cluster.sh; }
check_deploy() { need_packages python3-yaml iproute2 && Tests/Processes/Faults/deploy.py --tern "$server"; }
check_soak() { TERN_SEED=$1 TERN_MINUTES=2 Tests/soak.sh; }
# The libraries have an environment of their own, so that the other tests do not wait for their many dependencies.
check_libraries() {
  need_packages python3 python3-venv && python3 -m venv "$scratch/python" &&
    "$scratch/python/bin/pip" install -q --disable-pip-version-check 'langgraph>=1.3,<2' 'langgraph-checkpoint-redis>=0.5,<0.6' \
      'redisvl>=0.30,<0.31' 'langchain-redis>=0.2,<0.3' 'redis-om>=1.2,<2' &&
    "$scratch/python/bin/python" Tests/Processes/Clients/search_libraries.py "$server"
}
check_debian() { Samples/Debian/build.sh "$scratch" && Tests/Scripts/debian.sh "$scratch"/tern-server_*.deb; }

# The budget in a plain `swift build -c release`, which is how other packages compile Tern.
check_release() { Benchmarks/budget.sh --program .build/plain/release/tern-budget; }
check_address() { Tests/Scripts/sanitizers.sh address; }
check_thread() { Tests/Scripts/sanitizers.sh thread; }

# The tests of the modules without optimization: unsafe buffers are checked, and planted bugs are compiled in.
debug_tests() { TERN_TEST_DEBUG=1 TERN_TEST_SECONDS_MAX=3600 Tests/run.sh --no-parallel "$@"; }
engine_tests='DifferentialTests|SimulationTests|LuaTests|EngineTests|SentinelTests|ReplicationTests'
api_tests='TernTests|TernServicesTests|TernTestingTests|RedisClusterTests'
check_debug_engine() { debug_tests --filter "^($engine_tests)\\."; }
check_debug_api() { debug_tests --filter "^($api_tests)\\."; }
check_debug_rest() { debug_tests --skip "^($engine_tests|$api_tests|InteropTests)\\."; }

unstable() { Tests/Scripts/Platforms/unstable.sh "$@"; }
check_macos() { Tests/Scripts/Platforms/macos.py; }
check_swift62() { unstable Tests/run.sh; }
check_swift62_macos() { unstable Tests/Scripts/Platforms/macos.py; }
check_arm64_cluster() { unstable Tests/Scripts/Platforms/arm64.sh failover --down-after 5000; }
# qemu is ten times slower, so random tests take one seed. One test starts its own program again, which qemu cannot follow. ArchitectureTests
# only read the sources, and the search for planted mistakes tests the trials.
arm64_tests() {
  TERN_SEEDS=1-1 unstable Tests/Scripts/Platforms/arm64.sh test \
    --skip '^(Interop|Architecture)Tests\.|a process that ends without stop|a trial finds the mistakes' "$@"
}
data_tests='DifferentialTests|EngineTests|LuaTests|StructuresTests'
fault_tests='SimulationTests|SentinelTests|ReplicationTests|BackupTests'
check_arm64_engine() { arm64_tests --filter "^($data_tests)\\."; }
check_arm64_faults() { arm64_tests --filter "^($fault_tests)\\."; }
check_arm64_api() { arm64_tests --filter "^($api_tests)\\."; }
check_arm64_rest() { arm64_tests --skip "^($data_tests|$fault_tests|$api_tests)\\."; }
check_image() { Tests/Scripts/Platforms/image.sh; }
check_library() { Tests/Scripts/Platforms/plain.sh test; }
