#!/usr/bin/env bash
# Builds Samples/Docker/Dockerfile with buildah, which needs no engine, and runs Tests/Scripts/install.sh with the resulting images.
#
# Nothing is pulled. The base image is made here, from Debian and this machine's Swift, which must be the versions that the file names.
# Needs root.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../../Samples/setup.sh"
cd "$tern_root"
work=$tern_root/.build/image
buildah() { command buildah --root "$work/storage" --runroot "$work/run" --storage-driver vfs "$@"; }

need_swift
need_packages buildah debootstrap
base=$(sed -n 's/^FROM \(swift:[^ ]*\) .*/\1/p' Samples/Docker/Dockerfile)
version=${base#swift:}
swift --version 2>/dev/null | grep -qF "Swift version ${version%-*} " || fail "error: the Dockerfile names $base, but this is $(swift --version 2>&1)"

# vfs copies every layer whole, so the toolchain is mounted. So is a local mirror of Swift packages, if git has one.
toolchain=$(dirname "$(dirname "$(realpath "$(command -v swift)")")")
volumes=(--volume "$toolchain:/opt/toolchain:ro")
for mirror in $(git config --list | sed -n 's|^url\.\(/.*\)\.insteadof=.*|\1|p' | sort -u); do volumes+=(--volume "$mirror:$mirror:ro"); done

if ! buildah inspect --type image "$base" >/dev/null 2>&1; then
  note "the base image"
  container=$(buildah from scratch)
  system=$(buildah mount "$container")
  debootstrap --variant=minbase \
    --include=binutils,gcc,git,libc6-dev,libcurl4,libedit2,libncurses6,libsqlite3-0,libstdc++-12-dev,libxml2,libz3-4,tzdata \
    "${version##*-}" "$system" >/dev/null
  { git config --list | grep '^url\./' || true; } |
    while IFS='=' read -r key value; do git config --file "$system/etc/gitconfig" --add "$key" "$value"; done
  apt-config dump | grep -E '^Acquire::(Check-|https?::Proxy)' >"$system/etc/apt/apt.conf.d/50outside" || true
  buildah config --env PATH=/opt/toolchain/bin:/usr/sbin:/usr/bin "$container"
  buildah commit --quiet --rm "$container" "$base"
fi

finish() {
  buildah rm --all >/dev/null
  buildah rmi tern-server tern-counter >/dev/null 2>&1 || true
  buildah rmi --prune >/dev/null
  rm -rf "$work/roots"
}
trap finish EXIT
mkdir -p "$work/roots"
for target in server counter; do
  note "the image '$target'"
  buildah build --isolation chroot --pull-never --format docker --layers "${volumes[@]}" --target $target --tag tern-$target \
    --file Samples/Docker/Dockerfile .
  cp -a "$(buildah mount "$(buildah from --pull-never tern-$target)")" "$work/roots/$target"
done
TERN_IMAGE_ROOTS=$work/roots bash Tests/Scripts/install.sh "$work/roots/server/usr/local/bin"
