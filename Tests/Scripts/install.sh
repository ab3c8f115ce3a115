#!/usr/bin/env bash
# Unpacks the container image and the Debian package, and runs what the documentation says with them: three servers, three sentinels and a
# client that counts, through the loss of the master, a partition, and names that change address. No container engine is needed; containers.sh
# explains what takes its place.
#
#   Tests/Scripts/install.sh [BIN]           BIN: the directory with tern-server and Counter; built unless given
#
# Needs root on Linux. KEEP=1 keeps the directory with all logs. Platforms/image.sh passes real images in TERN_IMAGE_ROOTS.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/Samples/setup.sh"
. "$root/Tests/Scripts/containers.sh"
if [ "$(uname)" != Linux ] || [ "$(id -u)" != 0 ] || ! unshare --net --mount --pid --fork true 2>/dev/null; then
  note "the image and the package are not tested: that needs root, and the right to create namespaces"
  exit 0
fi
if [ -z "${TERN_CONTAINED:-}" ]; then
  need_packages busybox-static binutils ca-certificates iproute2 libstemmer0d rclone redis-tools dpkg-dev python3
  binaries=${1:-}
  if [ -z "$binaries" ]; then
    need_swift
    need_build_packages
    build_programs release tern-server Counter
  fi
  contained "$binaries"
fi
binaries=$(cd "$1" && pwd)

work=$(mktemp -d "${TMPDIR:-/tmp}/tern-install.XXXXXX")
finish() {
  local status=$?
  end_network
  if [ "$status" != 0 ] || [ "${KEEP:-0}" = 1 ]; then note "logs: $work/network/logs"; else rm -rf "$work"; fi
}
trap finish EXIT
begin_network "$work/network"
broken() { fail "error: the image or the package: $1" "${@:2}"; }

note "the image's root file system"
if [ -n "${TERN_IMAGE_ROOTS:-}" ]; then
  cp -a "$TERN_IMAGE_ROOTS"/{server,counter} "$work"
else
  "$root/Samples/Docker/image-root.sh" "$work/server" "$binaries/tern-server"
  "$root/Samples/Docker/image-root.sh" "$work/counter" "$binaries/Counter"
fi

samples=$root/Samples/Docker
# field FILE SERVICE KEY: a value from a compose file of ours, where each is on one line.
field() {
  awk -v service="  $2:" -v key="    $3: " '
    /^  [a-z]/ { inside = $0 == service }
    inside && index($0, key) == 1 { print substr($0, length(key) + 1) }' "$samples/$1"
}
# up FILE SERVICE…: `docker compose up`.
up() {
  local file=$1 service volume volumes command folder
  shift
  for service in "$@"; do
    command=$(field "$file" "$service" command)
    [ -n "$command" ] || broken "$file has no service $service"
    if [ "$service" = counter ]; then
      # shellcheck disable=SC2086 # The words of the file.
      start counter "$work/counter" -u 65534:65534 Counter $command
      continue
    fi
    volumes=()
    for volume in $(field "$file" "$service" volumes | tr -d '[]",'); do
      case $volume in
        ./*) volumes+=(-v "$samples/${volume#./}") ;;
        *)
          folder=$work/data/$file/${volume%%:*}
          mkdir -p "$folder"
          volumes+=(-v "$folder:${volume#*:}")
          ;;
      esac
    done
    # shellcheck disable=SC2086
    start "$service" "$work/server" "${volumes[@]}" docker-entrypoint.sh $command
  done
}
# ask NAME LINES: sends lines to redis-cli, as if typed.
ask() { printf '%s\n' "${@:2}" | inside_of "$1" redis-cli; }
has_counter() { ask "$1" 'auth password' 'keys *' | grep -qx counter; }
master() { inside_of "$1" redis-cli -p 5000 sentinel get-master-addr-by-name mymaster | head -n 1; }
is_master() { [ "$(master "$1")" = "$2" ]; }
is_not_master() { local now; now=$(master "$1") && [ -n "$now" ] && [ "$now" != "$2" ]; }
follows() { ask "$1" 'auth password' 'info replication' | tr -d '\r' | grep -qx 'master_link_status:up'; }
# Whether the sentinel knows both others and both replicas. It asks the master for replicas every ten seconds.
knows_others() {
  [ "$(inside_of "$1" redis-cli -p 5000 sentinel master mymaster | grep -A 1 -x -e num-slaves -e num-other-sentinels | grep -cx 2)" = 2 ]
}
value() { ask "$1" 'auth password' 'get counter' | tail -n 1; }
grows() { local before; before=$(value "$1") && sleep 0.5 && [ "$(value "$1")" -gt "$before" ]; }

note "three servers, three sentinels, and a client that counts"
# The last ones first: names must not have to exist yet.
up compose.yaml sentinel-2 sentinel-1 sentinel-0 redis-2 redis-1 redis-0
for i in 0 1 2; do eventually 30 inside_of redis-$i tern-health; done
[ "$(inside_of redis-0 stat -c %U /proc/1)" = redis ] || broken "the server runs as root"
for i in 1 2; do eventually 30 follows redis-$i; done
up compose.yaml counter
eventually 30 has_counter redis-2
echo "on redis-2:"
ask redis-2 'auth password' 'keys *' | sed 's/^/  /'
for i in 0 1 2; do
  eventually 30 knows_others sentinel-$i
  # Saves time. The file is read-only, so this is kept in /data.
  inside_of sentinel-$i redis-cli -p 5000 sentinel set mymaster down-after-milliseconds 1500 >/dev/null
done

note "the master is killed"
end redis-0 KILL
eventually 60 is_not_master sentinel-0 redis-0
primary=$(master sentinel-0)
eventually 30 has_counter "$primary"
eventually 30 grows "$primary"
echo "on $primary, the new master:"
ask "$primary" 'auth password' 'keys *' | sed 's/^/  /'

note "it returns with another address, as a replica"
up compose.yaml redis-0
eventually 60 follows redis-0
eventually 30 has_counter redis-0

note "the new master is cut off from the network, and returns"
cut_off "$primary"
eventually 60 is_not_master sentinel-0 "$primary"
second=$(master sentinel-0)
eventually 30 grows "$second"
join_again "$primary"
eventually 60 follows "$primary"
echo "master was redis-0, then $primary, then $second"

note "the image has what a backup to an object store needs"
inside_of "$second" sh -c 'cd /data || exit; tern-server --port 0 --unixsocket /data/b.sock --save "" --tern-backup-dir rclone::local:/data/b >/dev/null &
  for try in $(seq 100); do redis-cli -s /data/b.sock set a 1 >/dev/null 2>&1 && break; sleep 0.1; done
  for try in $(seq 300); do redis-cli -s /data/b.sock info persistence | grep -q tern_backup_status:ok && break; sleep 0.1; done
  kill $! && wait && TMPDIR=/data tern-server --restore-check rclone::local:/data/b' || broken "a backup through rclone cannot be restored"

note "process 1 removes orphans"
inside_of "$second" sh -c 'sleep 0.2 & sleep 0.2 & exit'
no_zombies() { ! inside_of "$1" ps | grep -q '\[sleep\]'; }
sleep 0.4
eventually 10 no_zombies "$second"

note "SIGTERM ends everything in time"
end counter TERM
log_of counter | tail -n 4 | sed 's/^/  /'
[ "$status" = 0 ] || broken "the client's status is $status" "$(log_of counter | tail -n 20)"
for name in redis-0 redis-1 redis-2 sentinel-0 sentinel-1 sentinel-2; do
  end $name TERM
  echo "  $name: status $status after $milliseconds ms"
  [ "$status" = 0 ] || broken "$name has status $status" "$(log_of $name | tail -n 20)"
done

note "three servers that elect their leader themselves"
up compose.quorum.yaml redis-2 redis-1 redis-0 counter
has_master() { [ -n "$(master "$1")" ]; }
master() { inside_of "$1" redis-cli -p 26379 -a password --no-auth-warning sentinel get-master-addr-by-name mymaster | head -n 1; }
eventually 30 has_master redis-1
primary=$(master redis-1)
eventually 30 has_counter "$primary"
eventually 30 grows "$primary"
end "$primary" KILL
survivor=redis-0
[ "$primary" != redis-0 ] || survivor=redis-1
eventually 60 is_not_master $survivor "$primary"
eventually 30 grows "$(master $survivor)"
echo "$primary led, now $(master $survivor) does"
for name in "${!pids[@]}"; do end "$name" TERM; done

. "$root/Tests/Scripts/install-mistakes.sh"
. "$root/Tests/Scripts/install-package.sh"
note "the image and the package work"
