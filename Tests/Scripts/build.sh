# shellcheck shell=bash
# Sourced by the scripts that run tests: the test build, which they all share. Sources/README.md compares it with the plain builds.
# shellcheck source=Samples/setup.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../Samples/setup.sh"

# test_build ARGUMENT…: `swift build` into .build/release. It does nothing if TERN_SKIP_BUILD says that the caller has built everything.
#
# Package.swift names the modules that are optimized despite -Onone. link.sh depends on the layout of the native build system. Without a seed
# for hashing, SwiftPM passes the traits in another order each time. It also plans the build again whenever the environment changes, so the
# scripts' own variables are left out.
test_build() {
  local flags=()
  [ -z "${TERN_SKIP_BUILD:-}" ] || return 0
  [ "$(uname -s)" != Linux ] || flags=(-Xswiftc "-ld-path=$tern_root/Tests/Scripts/link.sh")
  # Unlike the compilers of swift.org, Debian's verifies its own intermediate code, which takes long.
  [ ! "$(command -v swift)" -ef /usr/libexec/swift/bin/swift ] || flags+=(-Xswiftc -Xfrontend -Xswiftc -sil-verify-none)
  env -u TERN_BEGAN -u TERN_PHASES -u TERN_INVARIANT_LOG TERN_TEST_BUILD=1 SWIFT_DETERMINISTIC_HASHING=1 \
    swift build --package-path "$tern_root" --build-system native -c release --enable-all-traits \
    -debug-info-format none -Xswiftc -Onone -Xswiftc -assert-config -Xswiftc Release -Xswiftc -enable-testing \
    -Xswiftc -no-emit-module-separately-wmo ${flags[@]+"${flags[@]}"} "$@"
}

# test_program NAME: builds one program of the test build, and prints its path.
test_program() {
  { need_swift && need_build_packages && test_build --product "$1"; } >&2 && echo "$tern_root/.build/release/$1"
}
