#!/usr/bin/env bash
# Builds the tutorial's Dockerfile, and runs three containers of it as the Kubernetes sample does, through a kill and a stop. Needs root.
set -euo pipefail
# shellcheck source=Tests/Scripts/Platforms/buildah.sh
. "$(dirname "${BASH_SOURCE[0]}")/buildah.sh"
# shellcheck source=Tests/Scripts/containers.sh
. Tests/Scripts/containers.sh
work=$images/tutorial

if [ -z "${TERN_CONTAINED:-}" ]; then
  need_packages curl iproute2 jq
  trap 'remove_images theater; rm -rf "$work"' EXIT
  mkdir -p "$work/tern"
  git ls-files -z | tar c --null -T - | tar x -C "$work/tern"
  build_image theater Samples/Theater/Dockerfile --build-context "tern-source=$work/tern" Samples/Theater
  buildah inspect --type image tern-theater | jq .Docker.config >"$work/config"
  TERN_CONTAINED=1 unshare --net --mount Tests/Scripts/Platforms/tutorial-image.sh
  exit
fi

user=$(jq -r .User "$work/config")
mapfile -t command < <(jq -r '.Env[], .Cmd[]' "$work/config")
finish() {
  [ $? = 0 ] || tail -n 20 "$work"/network/logs/*
  end_network
}
begin_network "$work/network"
trap finish EXIT

# A new volume gets the owner of the image's folder.
up() {
  [ -d "$work/$1" ] || cp -a "$images/roots/theater/data" "$work/$1"
  start "$1" "$images/roots/theater" -u "$user" -v "$work/$1:/data" \
    env TERN_PORT=6379 TERN_CLUSTER_JOIN=one,two,three TERN_PASSWORD=secret "${command[@]}"
}
# request NAME PATH [OPTION…]
request() { curl --noproxy '*' -sS --fail-with-body -m 30 "${addresses[$1]}:8080$2" "${@:3}"; }
has_guests() { request "$1" /shows/1 | jq -e --argjson guests "$2" '.latestGuests == $guests'; }

note "three containers"
for name in one two three; do up $name; done
for name in one two three; do eventually 60 request $name /ready; done
request one /shows -d '{"title":"Hamlet","seats":3}'
request two /shows/1/bookings -d '{"guest":"Ada"}'
has_guests three '["Ada"]'

note "each is replaced, by a kill and by a stop"
for signal in KILL TERM; do
  for name in one two three; do
    end $name $signal
    [ $signal = KILL ] || [ "$status" = 0 ] || fail "error: $name has ended with status $status"
    up $name
    eventually 60 request $name /ready
    eventually 60 has_guests $name '["Ada"]'
  done
done
request three /shows/1/bookings -d '{"guest":"Grace"}'
has_guests one '["Grace", "Ada"]'
note "The tutorial's image works"
