# shellcheck shell=bash
# Sourced by the scripts that run tests: the test build, which they all share.
# Tests/README.md compares it with the plain builds.
# shellcheck source=Samples/setup.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../Samples/setup.sh"

# The targets that the test build optimizes: those that a request, a save or a sync runs for each command or byte, the
# simulators, and the benchmarks.
hot_targets="Tern TernServices TernJSON TernSearch TernEngine TernLua TernDataTypes TernIndex TernDocuments TernVectors"
hot_targets+=" TernQueryLanguage TernQueryEngine TernFiles TernFormats TernBackup TernQuorum TernReplication"
hot_targets+=" TernSharding TernMirror TernNode TernSimulation TernDrivers TernTLS TernWire TernSystem"
hot_targets+=" MirrorTrials OptimizedTests TernMicro tern-budget tern-writer tern-service"

# test_build ARGUMENT…: `swift build` into .build/release. It does nothing if TERN_SKIP_BUILD says that the caller has built everything.
#
# link.sh depends on the layout of the native build system. Without a seed
# for hashing, SwiftPM passes the traits in another order each time. It also plans the build again whenever the environment changes, so the
# scripts' own variables are left out.
test_build() {
  local flags=()
  [ -z "${TERN_SKIP_BUILD:-}" ] || return 0
  [ "$(uname -s)" != Linux ] || flags=(-Xswiftc "-ld-path=$tern_root/Tests/Scripts/link.sh")
  # Unlike the compilers of swift.org, Debian's verifies its own intermediate code, which takes long.
  [ ! "$(command -v swift)" -ef /usr/libexec/swift/bin/swift ] || flags+=(-Xswiftc -Xfrontend -Xswiftc -sil-verify-none)
  env -u TERN_BEGAN -u TERN_PHASES -u TERN_INVARIANT_LOG \
    TERN_OPTIMIZED_TARGETS="$hot_targets" SWIFT_DETERMINISTIC_HASHING=1 \
    swift build --package-path "$tern_root" --build-system native -c release --enable-all-traits \
    -debug-info-format none -Xswiftc -Onone -Xswiftc -assert-config -Xswiftc Release -Xswiftc -enable-testing \
    -Xswiftc -DTERN_PLANTED_BUGS -Xswiftc -no-emit-module-separately-wmo -Xswiftc -index-ignore-system-modules \
    ${flags[@]+"${flags[@]}"} "$@"
}

# test_program NAME: builds one program of the test build, and prints its path.
test_program() {
  { need_swift && need_build_packages && test_build --product "$1"; } >&2 && echo "$tern_root/.build/release/$1"
}
