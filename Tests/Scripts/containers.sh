# Sourced by tests: processes that live like containers, without an engine. Each has a root file system, network, process table and host name
# of its own, is process 1 there, and finds the others by names that disappear and change address like those of a container engine.
#
# Needs root on Linux, iproute2 and util-linux. Call `contained "$@"` first: it restarts the script in a network of its own.

contained() {
  [ -z "${TERN_CONTAINED:-}" ] || return 0
  TERN_CONTAINED=1 exec unshare --net --mount "$0" "$@"
}

# begin_network DIRECTORY: for everything that the containers need here.
begin_network() {
  network=$1
  mkdir -p "$network"/{logs,views}
  : >"$network/hosts"
  mount --make-rprivate /
  ip link set lo up
  ip link add bridge type bridge
  ip address add 10.88.0.1/24 dev bridge
  ip link set bridge up
  declare -gA pids=() outer=() addresses=()
  count=1
}

# Ends the containers, and whatever else the script has started.
end_network() {
  # Both, since a process that has become another user does not end with `unshare`.
  # shellcheck disable=SC2046
  kill -KILL ${pids[@]+"${pids[@]}"} $(jobs -p) 2>/dev/null || true
  wait 2>/dev/null || true
}

# The engine's name server knows only containers that run.
publish_names() {
  local name
  { echo "127.0.0.1 localhost"; for name in "${!pids[@]}"; do echo "${addresses[$name]} $name"; done; } >"$network/hosts.new"
  # Written, not replaced: the containers have mounted this file.
  cat "$network/hosts.new" >"$network/hosts"
}

# start NAME ROOT [-u USER] [-v SOURCE:TARGET[:ro]]… COMMAND…: as `docker run --read-only`, each time with a new address. The log is in
# $network/logs/NAME.
start() {
  local name=$1 root=$2 user="" volumes=() words script parent
  shift 2
  while :; do
    case $1 in
      -u) user=$2; shift 2 ;;
      -v) volumes+=("$2"); shift 2 ;;
      *) break ;;
    esac
  done
  count=$((count + 1))
  addresses[$name]=10.88.0.$count
  mkdir -p "$network/views/$name"
  words=("$name" "$root" "$network/views/$name" "$network/hosts" "${addresses[$name]}" "$user" "${volumes[*]:-}")
  script="$(declare -f inside); inside \"\$@\""
  unshare --mount --net --pid --uts --ipc --fork --kill-child bash -c "$script" - "${words[@]}" "$@" \
    >>"$network/logs/$name" 2>&1 </dev/null &
  parent=$!
  outer[$name]=$parent
  until pids[$name]=$(cat "/proc/$parent/task/$parent/children" 2>/dev/null) && [ -n "${pids[$name]}" ]; do
    kill -0 "$parent" || return 1
    sleep 0.02
  done
  pids[$name]=${pids[$name]// /}
  # Before the interface arrives, the container waits.
  publish_names
  ip link add "to$count" type veth peer name eth0 netns "${pids[$name]}"
  ip link set "to$count" master bridge up
}

# What process 1 does before it becomes the command.
inside() {
  local name=$1 root=$2 view=$3 hosts=$4 address=$5 user=$6 volume source target options device
  local volumes=($7)
  shift 7
  set -e
  mount --make-rprivate /
  mount --bind "$root" "$view"
  for volume in "${volumes[@]}"; do
    IFS=: read -r source target options <<<"$volume"
    if [ -d "$source" ]; then mkdir -p "$view$target"; elif [ ! -e "$view$target" ]; then install -D /dev/null "$view$target"; fi
  done
  [ -e "$view/etc/hosts" ] || touch "$view/etc/hosts"
  mount -o remount,bind,ro "$view"
  mount -t proc proc "$view/proc"
  mount -t tmpfs -o mode=755 tmpfs "$view/dev"
  for device in "null 3" "zero 5" "full 7" "random 8" "urandom 9"; do
    mknod -m 666 "$view/dev/${device% *}" c 1 "${device#* }"
  done
  if [ -n "${TERN_INVARIANT_LOG:-}" ]; then
    touch "$TERN_INVARIANT_LOG" "$view/dev/invariants"
    chmod 666 "$TERN_INVARIANT_LOG"
    mount --bind "$TERN_INVARIANT_LOG" "$view/dev/invariants"
  fi
  mount -t tmpfs -o mode=1777 tmpfs "$view/tmp"
  mount --bind "$hosts" "$view/etc/hosts"
  for volume in "${volumes[@]}"; do
    IFS=: read -r source target options <<<"$volume"
    mount --bind "$source" "$view$target"
    if [ "$options" = ro ]; then mount -o remount,bind,ro "$view$target"; fi
  done
  hostname "$name"
  until ip link show eth0 >/dev/null 2>&1; do sleep 0.02; done
  ip link set lo up
  ip address add "$address/24" dev eth0
  ip link set eth0 up
  exec env -i PATH=/usr/local/bin:/usr/bin ${TERN_INVARIANT_LOG:+TERN_INVARIANT_LOG=/dev/invariants} \
    "$(command -v chroot)" ${user:+--userspec="$user" --groups=} "$view" \
    /bin/sh -c 'cd /data 2>/dev/null || cd /; exec "$@"' - "$@"
}

# inside_of NAME COMMAND…: as `docker exec -i`.
inside_of() {
  local name=$1
  shift
  if ! kill -0 "${pids[$name]}" 2>/dev/null; then
    echo "$name has ended; its log:"
    log_of "$name" | tail -n 5
    return 75
  fi
  nsenter --target "${pids[$name]}" --mount --net --pid --uts --ipc --root --wd=/ env -i PATH=/usr/local/bin:/usr/bin "$@"
}

# end NAME [SIGNAL]: `docker kill`, or `docker stop` with TERM. Sets `status`, and `milliseconds` for the time that it took.
end() {
  local name=$1 began
  began=$(date +%s%N)
  kill "-${2:-KILL}" "${pids[$name]}"
  status=0
  wait "${outer[$name]}" 2>/dev/null || status=$?
  milliseconds=$((($(date +%s%N) - began) / 1000000))
  unset "pids[$name]" "outer[$name]"
  publish_names
}

# cut NAME, join NAME: its cable.
cut_off() { ip link set "to${addresses[$1]##*.}" down; }
join_again() { ip link set "to${addresses[$1]##*.}" up; }

log_of() { cat "$network/logs/$1"; }

# eventually SECONDS COMMAND…: until it succeeds; prints its last output if it does not.
eventually() {
  local deadline=$((SECONDS + $1)) output code
  shift
  while :; do
    code=0
    output=$("$@" 2>&1) || code=$?
    [ "$code" != 0 ] || return 0
    if [ "$SECONDS" -ge "$deadline" ] || [ "$code" = 75 ]; then
      printf 'error: this did not succeed in time: %s\n%s\n' "$*" "$output" >&2
      return 1
    fi
    sleep 0.1
  done
}
