#!/usr/bin/env bash
# Tests how long.sh chooses, limits and records its checks: in a copy, with checks that only move a virtual clock.
set -euo pipefail
shopt -s extglob
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. Samples/setup.sh

# Every real check has a function and a build.
(
  . Tests/Scripts/long-checks.sh
  while read -r name _ build _; do
    [ -z "$name" ] || { declare -F "check_$name" >/dev/null && grep -q "^$build " <<<"$builds"; } || fail "error: the check $name is incomplete"
  done <<<"$checks"
)

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
mkdir -p "$copy"/{Tests/Scripts,Samples,Sources}
cp Tests/long.sh "$copy/Tests"
cp Tests/Scripts/{phases,build}.sh "$copy/Tests/Scripts"
cp Samples/setup.sh "$copy/Samples"
sed '/^|---/q' Tests/LongChecks.md >"$copy/empty"
cd "$copy"
cat >Tests/Scripts/long-checks.sh <<'CHECKS'
checks='
a      pair  quick  2   10  2  any
b      pair  quick  2   1   1  any
large  -     quick  30  0   1  any
cold   -     slow   1   0   1  any
hang   -     quick  1   1   1  any
left   sides quick  1   0   1  any
right  sides quick  1   0   1  any
breach -     quick  1   0   1  any
'
builds='
quick  0   product
slow   20  product
'
periodic='large cold'
period_commits=2
covering='left right'
now() { cat clock; }
need_tools() { :; }
build() { [ ! -e unbuildable ]; }
take() { echo "$2" >>ran && echo $(($(now) + $1 * 60)) >clock.new && mv clock.new clock; }
check_a() { take 2 "a:$1-$2" && [ ! -e bug ]; }
check_b() { take 2 "b:$1"; }
check_large() { take 30 large; }
check_cold() { take 1 cold; }
check_left() { printf 'Side.left: 2\nSide.right: 0\n' >>"$reached"; }
check_right() { [ -e bug ] || printf 'Side.left: 0\nSide.right: 1\n' >>"$reached"; }
check_breach() { bash -c 'echo violated >>"$TERN_INVARIANT_LOG"'; }
check_hang() { bash -c 'echo $$ >sleeper; exec sleep 600' & until [ -s sleeper ]; do sleep 0.1; done; take 5 hang; wait; }
CHECKS

# run ARGUMENT…: sets `ran` to the slices, and `result` to the exit status.
run() {
  echo 0 >clock
  : >ran
  result=0
  env -u TERN_PHASES "$BASH" Tests/long.sh "$@" >output 2>&1 || result=$?
  ran=$(xargs <ran)
}
reset() { rm -rf .build bug unbuildable && cp empty Tests/LongChecks.md; }
# The record without commits and dates.
rows() { sed '1,/^|---/d' Tests/LongChecks.md | awk -F ' *[|] *' '{ print $2, $5, $6 }' | xargs; }
# expect WHAT FOUND PATTERN
expect() { [[ $2 == $3 ]] || fail "error: long.sh: $1: '$2' is not '$3'" "$(cat output)"; }

reset
run --seed 5 pair
expect "a group runs all of its slices" "$result $ran / $(rows)" "0 a:5-14 a:15-24 b:5 / a 15-24 passed b 5 passed"

reset
printf '| %s | 0 | %s 00:00:00 | 1 | passed |\n' a 2021-01-01 b 2020-01-01 >>Tests/LongChecks.md
run --seed 1 --minutes 26 a b cold
expect "a check that never passed is first, then the oldest" "$(cut -d ' ' -f 1-3 <<<"$ran")" "cold b:1 a:1-10"

reset
run --minutes 7 large cold b
expect "slices and builds that do not fit are skipped" "$result $ran / $(rows)" "0 b:+([0-9]) b:+([0-9]) b:+([0-9]) / b +([0-9]) passed"
expect "each slice has fresh seeds" "$(sort -u ran | wc -l | xargs)" "[23]"
run --minutes 1 large
expect "a run without any check fails" "$result $ran" "1 "

reset
touch bug
run --seed 7 --minutes 5 a b
expect "a failure is recorded, and the others go on" "$result $ran / $(rows)" "1 a:7-16 b:7 / a 7-16 FAILED b 7 passed"
rm bug
run --seed 100 a
expect "other seeds do not hide a failure" "$result $(rows)" "0 a 7-16 FAILED b 7 passed"
run --minutes 3 b a
expect "a failure is replayed first" "$result $ran / $(rows)" "0 a:7-16 / a 7-16 passed b 7 passed"

reset
run --minutes 5 hang
expect "a slice that is cut off is not recorded" "$result $ran / $(rows)" "0 hang / "
expect "its processes have ended" "$(ps -o stat= -p "$(cat sleeper)" | grep -v Z || true)" ""
run --seed 1 --minutes 4 hang b
expect "it does not use up the next run" "$ran" "b:1"

reset
touch unbuildable
run pair
expect "a broken build is not the failure of a check" "$result $ran / $(rows)" "1  / "

reset
run breach cold
expect "a violated invariant fails its check alone" "$result $(rows)" "1 breach none FAILED cold none passed"

reset
run left
expect "one check need not reach every case" "$result $(rows)" "0 left none passed"
touch bug
run sides
expect "a case that no check reaches fails" "$result $(grep 'no seed' output) / $(rows)" "1 *reached Side.right / coverage none FAILED *"
rm bug
run sides
expect "the checks reach the cases together" "$result $(rows)" "0 coverage none passed *"

reset
git init -q
commit() { git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -q --allow-empty -m step; }
commit
run due
expect "a periodic check without a row is due" "$result $ran" "0 large cold"
commit && commit
run due
expect "nothing is due within the period" "$result $ran" "0 "
run cold
commit
run due
expect "only the older row is due" "$result $ran" "0 large"
reset
printf '| %s | %s | 2020-01-01 00:00:00 | none | %s |\n' large 12345678 passed cold "$(git rev-parse HEAD)" FAILED >>Tests/LongChecks.md
run due
expect "a failure and an unknown commit are due" "$result $ran" "0 large cold"
note "long.sh keeps its schedule"
