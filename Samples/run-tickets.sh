#!/usr/bin/env bash
# Runs three instances of Samples/Tickets as a cluster on this machine, kills the leader, and checks that no acknowledged ticket is lost.
#
#   Samples/run-tickets.sh
#
# The exit status is 1 if a ticket is lost. PROGRAM names an existing build, and BASE_PORT the first port to try.
set -euo pipefail
if [ $# -gt 0 ]; then
  sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
  case $1 in -h | --help) exit 0 ;; *) exit 2 ;; esac
fi
. "$(dirname "${BASH_SOURCE[0]}")/setup.sh"
require_port BASE_PORT

command -v redis-cli >/dev/null 2>&1 || need_packages redis-tools
command -v redis-cli >/dev/null 2>&1 || fail "redis-cli is missing; this script reads the tickets with it."
program=${PROGRAM:-}
if [ -z "$program" ]; then
  need_swift
  need_build_packages
  build_programs debug Tickets
  program=$binaries/Tickets
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/tickets.XXXXXX")
owners=("" ada bob eve)
pids=("" "" "" "")
# The password keeps two simultaneous runs from joining each other.
export REDISCLI_AUTH=$RANDOM$RANDOM$RANDOM

# Each instance also opens its port plus 20000. The default avoids the ports of other tests and of outgoing connections.
base=$((${BASE_PORT:-12661 + RANDOM % 30 * 3} - 1))
is_taken() {
  local port
  for port in $((base + 1)) $((base + 2)) $((base + 3)) $((base + 20001)) $((base + 20002)) $((base + 20003)); do
    if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then return 0; fi
  done
  return 1
}
while is_taken; do base=$((base + 3)); done

start() {
  (
    unset "${!TERN_@}"
    TERN_CLUSTER_JOIN=127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2)),127.0.0.1:$((base + 3)) TERN_PORT=$((base + $1)) \
      TERN_DIRECTORY=$work/data-$1 TERN_PASSWORD=$REDISCLI_AUTH OWNER=${owners[$1]} INTERVAL_MS=10 exec "$program"
  ) >>"$work/log-$1" 2>&1 &
  pids[$1]=$!
}
crash() {
  [ -z "${pids[$1]}" ] || { kill -9 "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null || true
  pids[$1]=
}
trap 'for i in 1 2 3; do crash $i; done; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP

broken() { fail "$(tail -n 20 "$work"/log-?)" "error: $1" "${@:2}"; }
ask() { time_limited 30 redis-cli -p $((base + $1)) "${@:2}" 2>/dev/null; }
# wait_until COMMAND…: the deadline only ends a hang.
wait_until() {
  local i deadline=$((SECONDS + 300))
  until "$@"; do
    for i in 1 2 3; do [ -z "${pids[$i]}" ] || kill -0 "${pids[$i]}" 2>/dev/null || broken "instance $i has ended"; done
    [ "$SECONDS" -lt "$deadline" ] || broken "gave up waiting for '$*'"
    sleep 0.1
  done
}

# The tickets that instance $1 has logged as stored, one on each line: id, milliseconds, and the JSON that Tern must have.
# A line that is still being written does not match.
acknowledged() {
  sed -n 's/.*stored ticket \([0-9]*\) in \([0-9]*\) ms: \([a-z]*\), \(.* jams\)$/\1 \2 {"id":\1,"owner":"\3","title":"\4"}/p' "$work/log-$1"
}
count() { echo $(($(acknowledged "$1" | wc -l))); }
has_stored() { [[ $(count "$1") -ge $2 ]]; }
# Waits until each running instance has stored another 100 tickets.
store_more() {
  local i goals=()
  for i in 1 2 3; do goals[i]=$(($(count $i) + 100)); done
  for i in 1 2 3; do [ -z "${pids[$i]}" ] || wait_until has_stored $i "${goals[i]}"; done
}
find_leader() {
  for leader in 1 2 3; do
    if [ -n "${pids[$leader]}" ] && [[ $(ask $leader info replication) == *tern_state:leader* ]]; then return 0; fi
  done
  return 1
}
# Each instance answers from its own copy. During an election the reply is an error, which has fewer lines.
read_tickets() {
  ask "$1" mget $(sed 's/^/ticket:/; s/ .*//' "$work/acknowledged") >"$work/found" && [ $(($(wc -l <"$work/found"))) = "$total" ]
}

echo "Three instances start on the ports $((base + 1)) to $((base + 3)), and each inserts tickets."
touch "$work"/log-{1,2,3}
for i in 1 2 3; do start $i; done
store_more
wait_until find_leader
killed=$leader
echo "Instance $killed leads. Killing it with kill -9."
before=(0 "$(count 1)" "$(count 2)" "$(count 3)")
crash "$killed"
store_more
wait_until find_leader
pause=$(for i in 1 2 3; do acknowledged $i | tail -n +$((before[i] + 1)); done | cut -d ' ' -f 2 | sort -n | tail -n 1)
echo "Instance $leader leads now. The longest wait for an insert was $pause ms."
start "$killed"
store_more
echo "Instance $killed has restarted, and inserts tickets again."

for i in 1 2 3; do acknowledged $i; done | sort -n >"$work/acknowledged"
total=$(($(wc -l <"$work/acknowledged")))
twice=$(cut -d ' ' -f 1 "$work/acknowledged" | uniq -d)
[ -z "$twice" ] || broken "these ids were given twice:" "$twice"
for i in 1 2 3; do
  wait_until read_tickets $i
  lost=$(cut -d ' ' -f 3- "$work/acknowledged" | diff - "$work/found") || broken "instance $i has lost or changed tickets:" "$lost"
done
echo "All $total acknowledged tickets are intact on all three instances, and no id was given twice."
