#!/usr/bin/env bash
# Runs a command in a root file system of Debian unstable, which has Swift 6.2 for x86-64 and arm64, and qemu. Installs nothing on this
# machine but debootstrap and Redis.
#
#   Tests/Scripts/Platforms/unstable.sh [COMMAND…]     without a command, only creates the root file system (5 GB)
#
# The command runs in this checkout, with a .build of its own. Needs root. TERN_UNSTABLE names another folder than .build/unstable.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../../Samples/setup.sh"
[ "$(id -u)" = 0 ] || fail "This needs root."
system=${TERN_UNSTABLE:-$tern_root/.build/unstable}

# inside COMMAND…: the mounts end with the command. It reaches packages as this machine does: with its mirrors, proxies and certificates.
inside() {
  mkdir -p "$system$tern_root" "$system/var/cache/tern" "$tern_root/.build"
  # shellcheck disable=SC2016
  unshare --mount bash -euc '
    system=$1 checkout=$2
    share() { mkdir -p "$system$(dirname "$1")"; if [ -d "$1" ]; then mkdir -p "$system$1"; else touch "$system$1"; fi; mount --rbind "$1" "$system$1"; }
    mount --bind "$system" "$system"
    for path in /dev /proc /sys /etc/hosts /etc/resolv.conf; do share $path; done
    mount --bind "$checkout" "$system$checkout"
    mount --bind "$system/var/cache/tern" "$system$checkout/.build"
    while read -r mirror; do [ ! -e "$mirror" ] || share "$mirror"; done < <(git config --list | sed -n "s|^url\.\(file://\)\?\(/.*\)\.insteadof=.*|\2|p")
    { git config --system --list; git config --global --list; } 2>/dev/null | grep "^url\." >"$system/root/urls" || true
    : >"$system/etc/gitconfig"
    while IFS== read -r key value; do git config --file "$system/etc/gitconfig" --add "$key" "$value"; done <"$system/root/urls"
    apt-config dump | grep -E "^Acquire::(Check-|https?::Proxy)" >"$system/etc/apt/apt.conf.d/50outside" || true
    mkdir -p "$system/etc/ssl/certs" && cp /etc/ssl/certs/ca-certificates.crt "$system/etc/ssl/certs"
    exec chroot "$system" env -u TERN_PHASES -u TERN_INVARIANT_LOG --chdir="$checkout" PATH=/usr/sbin:/usr/bin:/usr/libexec/swift/bin "${@:3}"
  ' unstable "$system" "$tern_root" "$@"
}

if [ ! -e "$system/complete" ]; then
  need_packages debootstrap debian-archive-keyring redis-server redis-sentinel redis-tools
  note "creating Debian unstable in $system"
  [ -e "$system/etc/debian_version" ] || debootstrap --variant=minbase sid "$system" >/dev/null
  inside bash -euc 'echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe; . Samples/setup.sh; need_build_packages
    need_packages swiftlang swiftlang-dev g++ procps python3 redis-server redis-sentinel redis-tools'
  # The tests' oracle stays this machine's Redis. That of unstable is newer, and answers some commands differently.
  cp -a --remove-destination /usr/bin/redis-* "$system/usr/bin"
  cp /etc/redis/*.conf "$system/etc/redis"
  # Debian's package names this library of Swift Testing, but lacks it. The tests use nothing from it.
  printf '!<arch>\n' >"$system/usr/libexec/swift/lib/swift/linux/lib_Testing_Foundation.a"
  touch "$system/complete"
fi
[ $# = 0 ] || inside "$@"
