#!/usr/bin/env bash
# Compiles Tern for arm64 Linux, and runs it under qemu. That shows faults of the generated code, of the C and of the switch of stacks, but not
# those of weak memory order (memory-order.py). It needs Debian's Swift for arm64:
#
#   Tests/Scripts/Platforms/unstable.sh Tests/Scripts/Platforms/arm64.sh build             TERN_TARGETS="A B" leaves out the other targets
#   Tests/Scripts/Platforms/unstable.sh Tests/Scripts/Platforms/arm64.sh test ARGUMENT…    the arguments go to the test runner
#   Tests/Scripts/Platforms/unstable.sh Tests/Scripts/Platforms/arm64.sh failover          the README's cluster, whose master is killed
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../build.sh"
cd "$tern_root"
work=$tern_root/.build/arm64
system=$work/system
resources=$system/usr/libexec/swift/lib/swift
products=$work/build/release

unpack() {
  need_packages qemu-user
  [ ! -e "$system/complete" ] || return 0
  note "unpacking the libraries for arm64"
  dpkg --add-architecture arm64
  apt-get update -qq
  mkdir -p "$work/packages" "$system"
  local gcc package
  gcc=$(g++ -dumpversion)
  (cd "$work/packages" && apt-get download -qq linux-libc-dev swiftlang-dev \
    {swiftlang,libswiftlang,libc6,libc6-dev,libstdc++6,"libstdc++-$gcc-dev",libgcc-s1,"libgcc-$gcc-dev",liblz4-1,liblz4-dev}:arm64 \
    {libssl3t64,libstemmer0d,libzstd1,zlib1g,libxxhash0,libxxhash-dev,lua5.1,libreadline8t64,libtinfo6}:arm64)
  for package in "$work"/packages/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x -C "$system" --exclude '*/swift/bin/*' --exclude '*/host/*' --exclude '*/embedded/*' \
      --exclude '*/pm/*' --exclude '*lldb*' --exclude '*sourcekit*'
  done
  rm -r "$work/packages"
  ln -sfn usr/lib "$system/lib"
  # One folder must serve the static runtime of tern-server too.
  cp -n "${resources}_static"/linux/*.{a,lnk} "$resources/linux"
  ln -sfn swift "$system/usr/lib/swift_static"
  cp /usr/libexec/swift/lib/swift/linux/lib_Testing_Foundation.a "$resources/linux"
  touch "$system/complete"
}

# Programs start the ones beside them, so each name is a script that runs its program under qemu. The processor is that of
# common cloud machines; qemu's default one has pointer authentication, which is slow to emulate.
wrap() {
  local path program
  mkdir -p "$work/bin"
  # The oracle for Lua is arm64 code too, since the processor chooses the sign of a NaN.
  for path in $(find "$products/" -maxdepth 1 -type f -executable) "$system/usr/bin/lua5.1"; do
    program=$(basename "$path")
    ln -f "$path" "$work/bin/$program.arm64"
    # shellcheck disable=SC2016
    printf '#!/bin/sh\nexec qemu-aarch64 -cpu neoverse-n1 -L "%s" -E LD_LIBRARY_PATH="%s" "$0.arm64" "$@"\n' "$system" "$resources/linux" >"$work/bin/$program"
    chmod +x "$work/bin/$program"
  done
}

case ${1:-} in
  build)
    unpack
    export PKG_CONFIG_PATH=$system/usr/lib/aarch64-linux-gnu/pkgconfig
    TERN_LINKER=/usr/libexec/swift/bin/ld.lld test_build --scratch-path "$work/build" --triple aarch64-unknown-linux-gnu --sdk "$system" \
      -Xswiftc -sdk -Xswiftc "$system" -Xswiftc -resource-dir -Xswiftc "$resources" --build-tests
    wrap ;;
  test) TERN_LONG_TESTS=1 PATH=$work/bin:$PATH "$work/bin/ternPackageTests.xctest" --testing-library swift-testing --no-parallel "${@:2}" ;;
  failover) "$work/bin/ThreeNodeCluster" --kill-master "${@:2}" ;;
  *) fail "Say build, test or failover." ;;
esac
