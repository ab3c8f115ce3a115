# shellcheck shell=bash
# Sourced by the scripts that build images with buildah, which needs root but no engine.
#
# Nothing is pulled. Stand-ins for the `swift` images are made from Debian and this machine's Swift, which must be the versions that the
# Dockerfile names.
# shellcheck source=Samples/setup.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../../Samples/setup.sh"
cd "$tern_root" || exit
images=$tern_root/.build/image
buildah() { command buildah --root "$images/storage" --runroot "$images/run" --storage-driver vfs "$@"; }

need_swift
need_packages buildah debootstrap
toolchain=$(dirname "$(dirname "$(realpath "$(command -v swift)")")")

# need_base NAME: such as swift:6.3.1-bookworm. With -slim, it has only Swift's libraries, and no compiler.
need_base() {
  local version=${1#swift:} packages=libcurl4,libxml2,tzdata container system key value
  version=${version%-slim}
  [ "$swift_version" = "${version%-*}" ] || fail "error: the Dockerfile names $1, but this is Swift $swift_version"
  ! buildah inspect --type image "$1" >/dev/null 2>&1 || return 0
  note "the base image $1"
  container=$(buildah from scratch)
  system=$(buildah mount "$container")
  [[ $1 == *-slim ]] || packages+=,binutils,gcc,git,libc6-dev,libedit2,libncurses6,libsqlite3-0,libstdc++-12-dev,libz3-4
  debootstrap --variant=minbase --include="$packages" "${version##*-}" "$system" >/dev/null
  if [[ $1 == *-slim ]]; then
    install -D -t "$system/opt/toolchain/lib/swift/linux" "$toolchain"/lib/swift/linux/*.so
  else
    { git config --list | grep '^url\./' || true; } |
      while IFS='=' read -r key value; do git config --file "$system/etc/gitconfig" --add "$key" "$value"; done
    apt-config dump | grep -E '^Acquire::(Check-|https?::Proxy)' >"$system/etc/apt/apt.conf.d/50outside" || true
  fi
  buildah config --env PATH=/opt/toolchain/bin:/usr/local/bin:/usr/sbin:/usr/bin "$container"
  buildah commit --quiet --rm "$container" "$1"
}

# build_image NAME DOCKERFILE ARGUMENT…: builds the image tern-NAME, and copies its files to $images/roots/NAME.
build_image() {
  local base mirror volumes=()
  note "the image '$1'"
  while read -r base; do need_base "$base" </dev/null; done < <(sed -n 's/^FROM \(swift:[^ ]*\).*/\1/p' "$2")
  # vfs copies every layer whole, so the toolchain is mounted. So is a local mirror of Swift packages, if git has one.
  while read -r mirror; do
    volumes+=(--volume "$mirror:$mirror:ro")
  done < <(git config --list | sed -n 's|^url\.\(/.*\)\.insteadof=.*|\1|p' | sort -u)
  buildah build --isolation chroot --pull-never --format docker --layers --volume "$toolchain:/opt/toolchain:ro" "${volumes[@]}" \
    --tag "tern-$1" --file "$2" "${@:3}"
  mkdir -p "$images/roots"
  cp -a "$(buildah mount "$(buildah from --pull-never "tern-$1")")" "$images/roots/$1"
}

# remove_images NAME…: keeps the base images.
remove_images() {
  buildah rm --all >/dev/null
  buildah rmi "${@/#/tern-}" >/dev/null 2>&1 || true
  buildah rmi --prune >/dev/null
  rm -rf "$images/roots"
}
