#!/usr/bin/env bash
# Follows Tutorial.md in an empty folder, up to the deploy: writes its files, runs its test and its commands, and compares the replies.
#
#   Tests/Scripts/tutorial.sh [PROGRAM]      PROGRAM is a build of Samples/Theater; the build and the test are then skipped
set -euo pipefail
# shellcheck source=Samples/setup.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../Samples/setup.sh"
answer_help "${1:-}" "${BASH_SOURCE[0]}"
program=${1:+$(cd "$(dirname "$1")" && pwd)/$(basename "$1")}
[ -z "$program" ] || [ -x "$program" ] || fail "error: $program is not a program"
need_packages curl jq redis-tools
if [ -z "$program" ]; then
  need_swift
  need_build_packages
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/tutorial.XXXXXX")
# The watcher of the live page, and the instances 1 to 3.
pids=("" "" "" "")
crash() {
  [ -z "${pids[$1]}" ] || { kill -9 "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null || true
  pids[$1]=
}
trap 'for n in 0 1 2 3; do crash $n; done; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP
touch "$work"/log-{1,2,3} "$work/events"
broken() { fail "$(tail -n 20 "$work"/log-?)" "error: the tutorial: $1" "${@:2}"; }

# A reader has none of these settings.
for name in "${!TERN_@}"; do
  case $name in TERN_BEGAN | TERN_INVARIANT_LOG) ;; *) unset "$name" ;; esac
done
unset HTTP_HOST REDISCLI_AUTH
export no_proxy=127.0.0.1

page=$tern_root/Sources/Tern/Tern.docc/Guide/Tutorial.md

# The paragraph before a file's block ends with its path, in backticks, and a colon.
write_files() {
  awk '
    /^```/ {
      if (open) path = ""
      else if ($0 ~ /^```(swift|dockerfile)$/) {
        path = words[count - 1]
        system("mkdir -p \"$(dirname " path ")\"")
      }
      open = !open
      next
    }
    path != "" { print >path }
    !open && NF { count = split($0, words, "`") }' "$page"
}

# The tutorial's ports are these prefixes and the instance's number. A node also opens its port plus 20000.
node=700 http=800
are_ports_taken() {
  local port
  for port in "$node"{1,2,3} "$http"{1,2,3} "2$node"{1,2,3}; do
    if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then return 0; fi
  done
  return 1
}

# block SECTION KIND [NUMBER]: that code block, with the ports of this run.
block() {
  awk -v section="## $1" -v fence="\`\`\`$2" -v wanted="${3:-1}" '
    /^## / { inside = $0 == section }
    inside && /^```/ { open = !open; mine = open && $0 == fence && ++count == wanted; next }
    mine' "$page" | sed -E "s/([ :=])700([1-3\$])/\\1$node\\2/g; s/([ :=])800([1-3\$])/\\1$http\\2/g" | grep . ||
    broken "'$1' lacks a block of $2"
}

# start SLOT SECTION: runs the section's commands in the background. The last one replaces the shell, so that signals reach it.
start() {
  local commands
  commands=$(block "$2" sh | sed '$s/^/exec env /')
  [ -z "$program" ] || commands=${commands/swift run/.build/debug/Theater}
  # With job control, since a background process of a script ignores SIGINT otherwise.
  set -m
  if [ "$1" = 0 ]; then
    bash -c "$commands" </dev/null >"$work/events" 2>/dev/null &
  else
    N=$1 bash -c "$commands" </dev/null >>"$work/log-$1" 2>&1 &
  fi
  pids[$1]=$!
  set +m
}

has_ended() { ! kill -0 "${pids[$1]}" 2>/dev/null; }

# wait_until COMMAND…: the deadline only ends a hang.
wait_until() {
  local n deadline=$((SECONDS + 300))
  until "$@"; do
    for n in 1 2 3; do
      if [ -n "${pids[n]}" ] && [ "$*" != "has_ended $n" ] && has_ended $n; then broken "instance $n has ended"; fi
    done
    [ "$SECONDS" -lt "$deadline" ] || broken "gave up waiting for '$*'"
    sleep 0.1
  done
}

expect_clean_end() {
  wait_until has_ended "$1"
  wait "${pids[$1]}" || broken "process $1 has ended with status $?"
  pids[$1]=
}

# answers INSTANCE PATH STATUS
answers() { [ "$(curl -s -m 60 -o /dev/null -w '%{http_code}' "127.0.0.1:$http$1$2")" = "$3" ]; }
is_safe() { [[ $(time_limited 30 redis-cli -p "${node}1" tern doctor 2>/dev/null) == SAFE* ]]; }
has_events() { [ "$(grep -c '^data: .*}$' "$work/events")" -ge "$1" ]; }

# compare WHAT EXPECTED ACTUAL: the tutorial sorts the fields of JSON, and writes … for a number that varies.
compare() {
  local actual pattern
  actual=$(tr -d '\r' <<<"$3" | jq -Rr 'select(. != "") | . as $line
    | try (capture("^(?<head>data: |)(?<json>[{].*)") | .head + (.json | fromjson | to_entries | sort_by(.key) | from_entries | tojson))
      // $line')
  pattern=$(sed 's/[][\.*^$+?(){}|]/\\&/g; s/…/[0-9]+/g' <<<"$2")
  [[ $actual =~ ^$pattern$ ]] || broken "$1" "expected:" "$2" "got:" "$actual"
}

# follow SECTION: runs each command of the section's transcript, and compares its output with the lines below it.
follow() {
  local transcript line command='' expected='' output=''
  note "$1"
  transcript=$(block "$1" text)
  while IFS= read -r line; do
    if [[ $line != '$ '* ]]; then
      expected+=${expected:+$'\n'}$line
      continue
    fi
    if [ "$command" = 'kill -9 PID' ]; then
      [[ $output == *"process_id:${pids[1]}"$'\r'* ]] || broken "the process id is not that of instance 1" "$output"
      crash 1
    elif [ -n "$command" ]; then
      output=$(time_limited 60 bash -c "$command" </dev/null 2>"$work/errors") || broken "$command" "$(cat "$work/errors")"
      compare "$command" "$expected" "$output"
    fi
    command=${line#'$ '} expected=
  done <<<"$transcript"$'\n$ '
}

ln -s "$tern_root" "$work/tern"
mkdir "$work/theater"
cd "$work/theater"
write_files
if [ -n "$program" ]; then
  mkdir -p .build/debug
  ln -s "$program" .build/debug/Theater
else
  note "Test a crash"
  commands=$(block "Test a crash" sh)
  time_limited 5400 bash -c "exec $commands" </dev/null 2>&1 | tee "$work/test" || broken "its test fails"
  grep -q 'Test run with 1 test.* passed' "$work/test" || broken "its test has not run"
  if grep -E '/theater/(Sources|Tests)/.*warning: ' "$work/test"; then broken "its files compile with warnings"; fi
  # `swift run` would otherwise spend its deadline on building.
  time_limited 5400 swift build </dev/null
fi

while are_ports_taken; do
  node=$((node + 1)) http=$((http + 1))
  [ "$node" -lt 800 ] || broken "there are no free ports"
done

start 1 "Run one instance"
wait_until answers 1 /ready 200
follow "Run one instance"
kill -INT "${pids[1]}"
expect_clean_end 1

for n in 1 2 3; do start $n "Run three"; done
wait_until is_safe
for n in 1 2 3; do wait_until answers $n /ready 200; done
follow "Run three"

start 0 "Kill the leader"
wait_until has_events 1
follow "Kill the leader"
wait_until has_events 2
events=$(block "Kill the leader" text 2)
compare "the live page" "$events" "$(cat "$work/events")"

note "The killed instance catches up"
start 1 "Run three"
wait_until is_safe
wait_until answers 1 /ready 200
compare "the page of instance 1" "${events##*data: }" "$(curl -s -m 60 "127.0.0.1:${http}1/shows/1")"

note "A member's directory is refused without its cluster"
crash 3
result=0
HTTP_PORT=${http}3 TERN_PORT=${node}3 TERN_DIRECTORY=data/3 time_limited 60 .build/debug/Theater >"$work/refusal" 2>&1 || result=$?
{ [ "$result" = 1 ] && grep -q TERN_CLUSTER_JOIN "$work/refusal"; } || broken "it has ended with status $result" "$(cat "$work/refusal")"
start 3 "Run three"
wait_until answers 3 /ready 200
wait_until is_safe

note "A live page does not hold up a stop"
kill -TERM "${pids[2]}"
expect_clean_end 2
expect_clean_end 0
start 2 "Run three"
wait_until answers 2 /ready 200
wait_until is_safe

note "One instance of three answers 503"
crash 2
crash 3
wait_until answers 1 /ready 503
answers 1 /alive 200 || broken "an instance without a leader is not alive"
answers 1 /shows/1 503 || broken "an instance without a leader does not answer 503"
start 2 "Run three"
wait_until answers 1 /shows/1 200
note "The tutorial works"
