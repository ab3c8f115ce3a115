#!/usr/bin/env bash
# The checks that take too long for every commit, in two tiers. They run in slices with fresh seeds, and LongChecks.md has the last result of each.
#
#   Tests/long.sh short                  for every issue: at most 15 minutes, on the build of .ci/run
#   Tests/long.sh due                    each sanitizer that has not passed within the last 100 commits
#   Tests/long.sh release                before a release: platforms, sanitizers, planted bugs and soaks, for many hours
#   Tests/long.sh [NAME…]                these checks, or both tiers
#   Tests/long.sh --minutes N [NAME…]    those that passed longest ago, for at most N minutes
#   Tests/long.sh --seed N …             each check begins with this seed
#   Tests/long.sh --list                 the names, with their tiers
#
# A check that has failed runs with the same seeds until it passes. The checks are in long-checks.sh.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/Scripts/phases.sh"
cd "$tern_root"

now() { echo "$SECONDS"; }
. Tests/Scripts/long-checks.sh
for argument in "$@"; do answer_help "$argument" "$tern_root/Tests/long.sh"; done

record=Tests/LongChecks.md
# The seconds that each check's slice takes on this machine.
durations=.build/long
reached=$scratch/reached
# A slice that is cut off gets this long for each of two signals, to stop its servers.
grace_seconds=5

# MARK: the record

# recorded NAME COLUMN: 2 is the commit, 3 the date, 4 the seeds, and 5 the result.
recorded() { awk -F ' *[|] *' -v name="$1" -v column="$2" '$2 == name { print $(column + 1) }' "$record"; }

# The first seed of the check's failure, or nothing.
failed_seed() { [ "$(recorded "$1" 5)" != FAILED ] || recorded "$1" 4 | sed 's/-.*//'; }

# write_row NAME SEEDS RESULT: other seeds do not replace a failure, which would then be forgotten.
write_row() {
  local failed
  failed=$(failed_seed "$1")
  [ -z "$failed" ] || [ "$failed" = "${2%%-*}" ] || return 0
  {
    sed '/^|---/q' "$record"
    {
      sed '1,/^|---/d' "$record" | grep -v "^| $1 |" || true
      echo "| $1 | $commit | $(date -u '+%Y-%m-%d %H:%M:%S') | $2 | $3 |"
    } | LC_ALL=C sort
  } >"$scratch/record"
  cp "$scratch/record" "$record"
}

# by_age NAME…: first those that have not passed, in the given order, and then the oldest.
by_age() {
  local name passed
  for name in "$@"; do
    passed=0
    [ "$(recorded "$name" 5)" != passed ] || passed=$(recorded "$name" 3 | tr -d ' :-')
    echo "$passed $name"
  done | sort -s -n -k 1,1 | cut -d ' ' -f 2
}

# A commit that this checkout lacks, as after a rebase, proves nothing.
is_due() {
  local age
  [ "$(recorded "$1" 5)" = passed ] || return 0
  age=$(git rev-list --count "$(recorded "$1" 2 | tr -d +)..HEAD" 2>/dev/null) || return 0
  [ "$age" -gt "$period_commits" ]
}

# MARK: the budget

# field TABLE NAME COLUMN
field() { awk -v name="$2" -v column="$3" '$1 == name { print $column }' <<<"$1"; }
has() { [[ " $1 " == *" $2 "* ]]; }

# The seconds that a slice needs, with its build.
estimate() {
  local build product seconds=$(($(field "$checks" "$1" 4) * 60))
  [ ! -s "$durations/$1" ] || seconds=$(($(cat "$durations/$1") * 11 / 10))
  build=$(field "$checks" "$1" 3)
  product=$(field "$builds" "$build" 3)
  if ! has "$built" "$build" && { [ ! -e "$product" ] || [ -n "$(find Sources -type f -name '*.swift' -newer "$product")" ]; }; then
    seconds=$((seconds + $(field "$builds" "$build" 2) * 60))
  fi
  echo "$seconds"
}

# SwiftPM ends its compilers only on SIGINT, which the background processes of a script ignore.
stop_job() {
  local signal tick
  [ -n "$job" ] || return 0
  for signal in INT TERM; do
    kill "-$signal" -- "-$job" 2>/dev/null || break
    for ((tick = 0; tick < grace_seconds * 10; tick++)); do
      kill -0 -- "-$job" 2>/dev/null || break
      sleep 0.1
    done
  done
  kill -KILL -- "-$job" 2>/dev/null || true
  wait "$job" 2>/dev/null || true
  job=
}

# limited COMMAND…: sets `is_cut` and succeeds if the time is over first.
limited() {
  local result=0
  is_cut=
  if [ -z "$deadline" ]; then
    ("$@")
    return
  fi
  # With job control it is a process group, which can be ended as a whole. It cannot ask for a password.
  set -m
  (sudo_command=(sudo -n) && "$@") </dev/null &
  job=$!
  set +m
  while kill -0 "$job" 2>/dev/null; do
    if [ "$(now)" -ge "$deadline" ]; then
      is_cut=1
      stop_job
      echo "cut off by --minutes" | tee -a "$TERN_PHASES"
      return 0
    fi
    sleep 0.1
  done
  wait "$job" || result=$?
  job=
  return "$result"
}

# MARK: slices

# step TITLE COMMAND…: a phase that sets `outcome` to passed, FAILED or cut.
step() {
  local before=$status
  status=0
  phase "$1" limited "${@:2}"
  outcome=passed
  [ "$status" = 0 ] || outcome=FAILED
  [ -z "$is_cut" ] || [ "$outcome" = FAILED ] || outcome='cut'
  [ "$status" != 0 ] || status=$before
}

# slice NAME NUMBER: builds what it needs, runs it, and records it. Adds the check to `finished` if more slices would be pointless.
slice() {
  local name=$1 build count first=0 last=0 seeds=none began
  build=$(field "$checks" "$name" 3)
  if ! has "$built" "$build"; then
    outcome=FAILED
    has "$broken" "$build" || step "building: $build" build "$build"
    if [ "$outcome" != passed ]; then
      broken="$broken $build" finished="$finished $name"
      return
    fi
    built="$built $build"
  fi

  count=$(field "$checks" "$name" 5)
  if [ "$count" != 0 ]; then
    first=$(failed_seed "$name")
    [ -z "$seed" ] || first=$((seed + $2 * count))
    [ -n "$first" ] || first=$(($(od -An -N4 -tu4 /dev/urandom) % 2000000000 + 1))
    last=$((first + count - 1)) seeds=$first
    [ "$count" = 1 ] || seeds=$first-$last
  fi

  began=$(now)
  TERN_SKIP_BUILD=$([ "$build" != tests ] || echo 1) step "$name, seeds: $seeds" "check_$name" "$first" "$last"
  mkdir -p "$durations"
  case $outcome in
    passed) echo $(($(now) - began)) >"$durations/$name" ;;
    # Otherwise the same check would use up the next run as well.
    cut) echo $((($(now) - began) * 3 / 2)) >"$durations/$name" ;;
    FAILED) echo "To repeat it: Tests/long.sh $([ "$count" = 0 ] || echo "--seed $first ")$name" ;;
  esac
  [ "$outcome" != passed ] || succeeded="$succeeded $name"
  [ "$outcome" = cut ] || write_row "$name" "$seeds" "$outcome"
  [ "$outcome" = passed ] && [ "$count" != 0 ] || finished="$finished $name"
}

run_in_full() {
  local name number
  for name in $selected; do
    for ((number = 0; number < $(field "$checks" "$name" 6); number++)); do
      has "$finished" "$name" || slice "$name" "$number"
    done
  done
}

# Each pass gives one slice to every check that fits.
run_until_deadline() {
  local name needed number=0 has_run=1
  while [ -n "$has_run" ]; do
    has_run=
    for name in $(by_age $selected); do
      ! has "$finished" "$name" || continue
      needed=$(estimate "$name")
      if [ "$(field "$checks" "$name" 7)" = root ] && [ "$(id -u)" != 0 ]; then
        [ "$number" != 0 ] || note "skipping $name, which needs root"
      elif [ $(($(now) + needed)) -ge "$deadline" ]; then
        [ "$number" != 0 ] || note "skipping $name, which needs about $((needed / 60 + 1)) minutes"
      else
        slice "$name" "$number"
        has_run=1
      fi
    done
    number=$((number + 1))
  done
}

# MARK: coverage

# Prints how many seeds have reached each case. Fails if one has none, or if there are no counts.
add_up_cases() {
  awk '{ count = $NF; sub(/: [0-9]+$/, ""); seeds[$0] += count }
    END {
      for (name in seeds) if (seeds[name]) print "  " name ": " seeds[name]; else { print "error: no seed has reached " name; failed = 1 }
      if (!NR) print "error: the simulator has reported no cases"
      exit failed || !NR
    }' "$reached" | LC_ALL=C sort
}

# Only all covering checks together reach every case. This takes no time, so --minutes does not apply.
check_coverage() {
  local name
  for name in $covering; do has "$succeeded" "$name" || return 0; done
  deadline='' step coverage add_up_cases
  write_row coverage none "$outcome"
}

# MARK: arguments

names=$(awk 'NF { printf "%s ", $1 }' <<<"$checks")
selected='' deadline='' seed='' built='' broken='' finished='' succeeded='' job='' is_cut='' outcome='' wants_due=''
while [ $# -gt 0 ]; do
  case $1 in
    --list)
      awk 'NF { printf "%-14s %s\n", $1, $2 }' <<<"$checks"
      exit 0 ;;
    --minutes | --seed)
      case ${2:-} in '' | *[!0-9]* | 0*) fail "$1 needs a positive whole number." ;; esac
      if [ "$1" = --seed ]; then seed=$2; else deadline=$(($2 * 60 - 3 * grace_seconds)); fi
      shift ;;
    due)
      wants_due=1
      for name in $periodic; do has "$selected" "$name" || ! is_due "$name" || selected="$selected $name"; done ;;
    *)
      found=$(awk -v name="$1" 'NF && ($1 == name || $2 == name) { print $1 }' <<<"$checks")
      [ -n "$found" ] || fail "There is no check '$1'. These exist: $names"
      for name in $found; do has "$selected" "$name" || selected="$selected $name"; done ;;
  esac
  shift
done
if [ -n "$wants_due" ] && [ -z "$selected" ]; then
  note "no check is due"
  exit 0
fi
selected=${selected:-$names}

commit=$(git rev-parse --short=8 HEAD 2>/dev/null || echo unknown)
[ -z "$(git status --porcelain -- . ":!$record" 2>/dev/null)" ] || commit=$commit+

# An interrupted slice has neither passed nor failed.
trap 'exit 130' INT TERM HUP
trap 'stop_job; end_phases' EXIT
need_tools
if [ -n "$deadline" ]; then run_until_deadline; else run_in_full; fi
[ -n "$built$broken" ] || fail "No check fits into that time."
check_coverage
print_phases
exit "$status"
