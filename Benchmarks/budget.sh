#!/usr/bin/env bash
# Counts the instructions of some micro-benchmarks (see Operations) with valgrind's callgrind, and compares them with the recorded budget.
# Other load on the machine does not matter.
#
#   Benchmarks/budget.sh [--test-build] [--record] [--program PATH]
#
# Benchmarks/budget.txt has the instructions per operation and the benchmark's name. An operation that needs more than `tolerance` percent
# above that is an error; one that needs less is reported, so that the new count can be recorded. --record writes the file for this system
# and compiler, with the benchmarks that it already names. --program is an existing build of tern-budget.
#
# --test-build uses the build of the tests, and budget-test-build.txt. Its counts differ from those of the release build, because
# -enable-testing lets the compiler inline more across modules.
#
# An operation that should not allocate must not call malloc, whatever the file says.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. Tests/Scripts/build.sh
answer_help "${1:-}" "$tern_root/Benchmarks/budget.sh"

file=Benchmarks/budget.txt
record=no program= build=release
while [ $# -gt 0 ]; do
  case "$1" in
    --record) record=yes && shift ;;
    --test-build) build='test' file=Benchmarks/budget-test-build.txt && shift ;;
    --program) program=$2 && shift 2 ;;
    *) fail "unknown option: $1" ;;
  esac
done

need_swift
here="$(uname -s) $(uname -m), Swift $(swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9][0-9.]*\).*/\1/p' | head -n 1)"
recorded=$(sed -n '1s/^# //p' "$file")
# Another processor's instructions are others: there is nothing to compare them with.
if [ "$record" = no ] && [ "${recorded%%,*}" != "${here%%,*}" ]; then
  note "instruction budget: SKIPPED: it was recorded on ${recorded%%,*}, and this is ${here%%,*}"
  exit 0
fi
command -v valgrind >/dev/null 2>&1 || need_packages valgrind
command -v valgrind >/dev/null 2>&1 || fail "valgrind is missing: instructions cannot be counted"

if [ -z "$program" ] && [ "$build" = test ]; then
  program=$(test_program tern-budget)
elif [ -z "$program" ]; then
  need_build_packages
  build_programs release tern-budget
  program=$binaries/tern-budget
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mapfile -t names < <(sed -n 's/^ *[0-9][0-9.]*  //p' "$file")
[ ${#names[@]} -gt 0 ] || fail "$file names no benchmark"

command -v strip >/dev/null 2>&1 || need_packages binutils
# valgrind 3.19 gives up at the debug information of Swift 6.
strip --strip-debug "$program" -o "$work/tern-budget"
program=$work/tern-budget

mapfile -t region < <(nm "$program" | sed -n 's/.* [tT] \(.*measuredRegion.*\)$/\1/p')
[ ${#region[@]} = 1 ] || fail "$program has ${#region[@]} functions measuredRegion, and should have one"

# count NAME…: one line for each benchmark, with its instructions per operation. Counts only within the function, writes the result when it
# returns, and starts again from zero. The environment is always the same, and hashing has no seed, so a program gives the same counts each time,
# except that a node's own threads can send all of a benchmark's operations another way on a busy machine (20 instructions more were seen).
count() {
  rm -f "$work"/out*
  env -i PATH="$PATH" SWIFT_DETERMINISTIC_HASHING=1 valgrind -q --tool=callgrind --demangle=no --callgrind-out-file="$work/out" \
    --compress-strings=no --collect-atstart=no --toggle-collect="${region[0]}" --dump-after="${region[0]}" "$program" "$@" \
    >"$work/operations" 2>"$work/errors" || fail "the benchmarks failed under valgrind:" "$(cat "$work/errors" "$work/operations")"
  # A total is of all of a benchmark's operations, which tern-budget says.
  local i=0 total name
  for name in "$@"; do
    i=$((i + 1))
    total=$(sed -n 's/^totals: //p' "$work/out.$i" 2>/dev/null)
    [ -n "$total" ] || fail "valgrind counted nothing for '$name'" "$(cat "$work/errors")"
    printf '%s %s\n' "$total" "$(sed -n "${i}p" "$work/operations" | cut -f 1)"
  done | awk '{ printf "%10.1f\n", $1 / $2 }'
}

status=0
note "instruction budget: counting ${#names[@]} benchmarks"
count "${names[@]}" >"$work/counts"

# How often malloc and its kin were called.
allocations() {
  awk '/^cfn=/ { counts = /^cfn=(malloc|calloc|realloc|memalign|aligned_alloc|posix_memalign)(.[0-9]+)?$/ }
    /^calls=/ { if (counts) { sub(/^calls=/, "", $1); total += $1 } }
    END { print total + 0 }' "$1"
}
free=0 allocated=0
for i in "${!names[@]}"; do
  calls=$(allocations "$work/out.$((i + 1))")
  if [ "$(sed -n "$((i + 1))p" "$work/operations" | cut -f 3)" = 'allocates nothing' ]; then
    free=$((free + 1))
    if [ "$calls" != 0 ]; then
      echo "error: '${names[i]}' should allocate nothing, and called malloc $calls times" >&2
      status=1
    fi
  else
    allocated=$((allocated + calls))
  fi
done
# If malloc had another name, its calls would go unnoticed.
[ "$allocated" != 0 ] || fail "error: no benchmark at all was seen to call malloc: is it not counted?"
[ "$free" != 0 ] || fail "error: $file names no benchmark that allocates nothing"
note "allocations: $free benchmarks must have none"
[ "$status" = 0 ] || exit 1

if [ "$record" = yes ]; then
  # The lowest of four counts, since a high one would hide a later increase.
  for _ in 1 2 3; do
    count "${names[@]}" | paste - "$work/counts" | awk '{ printf "%10.1f\n", ($1 < $2 ? $1 : $2) }' >"$work/lowest"
    mv "$work/lowest" "$work/counts"
  done
  echo "# $here" >"$work/new"
  paste -d '\t' "$work/counts" <(printf '%s\n' "${names[@]}") | sed 's/\t/  /' >>"$work/new"
  mv "$work/new" "$file"
  cat "$file"
  exit 0
fi
mapfile -t budgets < <(sed -n 's/^ *\([0-9][0-9.]*\)  .*/\1/p' "$file")
mapfile -t counts < <(tr -d ' ' <"$work/counts")
exceeds() { awk -v count="$1" -v budget="$2" -v tolerance="$tolerance" 'BEGIN { exit !(count > budget * (1 + tolerance / 100)) }'; }
for i in "${!names[@]}"; do
  # Codable looks up types in hash tables of the runtime, whose collisions depend on the program's addresses.
  case ${names[i]} in records:*) tolerance=10 ;; *) tolerance=3 ;; esac
  # The lowest of eight counts. Other threads can only add to one, and a benchmark of a single key varies in steps of 16 instructions.
  for _ in 1 2 3 4 5 6 7; do
    exceeds "${counts[i]}" "${budgets[i]}" || break
    counts[i]=$({ echo "${counts[i]}" && count "${names[i]}"; } | sort -g | head -n 1 | tr -d ' ')
  done
  mark=
  if exceeds "${counts[i]}" "${budgets[i]}"; then
    mark="  TOO MANY" status=1
  elif exceeds "${budgets[i]}" "${counts[i]}"; then
    mark="  fewer: record it"
  fi
  awk -v count="${counts[i]}" -v budget="${budgets[i]}" -v name="${names[i]}$mark" \
    'BEGIN { printf "%10.1f  budget %8.1f  %+6.1f %%  %s\n", count, budget, 100 * (count / budget - 1), name }'
done
if [ "$status" != 0 ]; then
  fail "More instructions than $file allows. If that is meant, or comes of another compiler (recorded: $recorded; this is" \
    "$here), say why in the commit, and record it: Benchmarks/budget.sh $([ "$build" = release ] || echo '--test-build ')--record"
fi
