# Sourced by Tests/run.sh, Tests/long.sh and .ci/run: runs checks as named phases, and prints how long each took.
# shellcheck source=Tests/Scripts/build.sh
. "$(dirname "${BASH_SOURCE[0]}")/build.sh"

# redis-cli and the probes would send this password to the servers of the tests.
unset REDISCLI_AUTH

status=0
background=()
scratch=$(mktemp -d)
# A script that another one has started adds its phases to the caller's table.
export TERN_PHASES=${TERN_PHASES:-$scratch/phases}

# phase NAME COMMAND…: a failure is kept in `status`, and does not end the caller. A violated invariant in any of its processes is one.
phase() {
  local name=$1 began=$SECONDS result=0 violations
  shift
  note "$name"
  violations=$(mktemp "$scratch/invariants.XXXXXX")
  TERN_INVARIANT_LOG=$violations "$@" || result=$?
  if [ -s "$violations" ]; then
    cat "$violations"
    result=1
  fi
  if [ "$result" != 0 ]; then
    status=$result
    echo "error: '$name' ended with status $result"
    name="$name: FAILED"
  fi
  printf '%s  %s\n' "$(minutes $((SECONDS - began)))" "$name" >>"$TERN_PHASES"
}

# beside NAME COMMAND…: a phase in the background. `join` waits for all of them, and prints their output.
beside() {
  # With job control it is a process group, which can be ended as a whole.
  set -m
  { phase "$1 (in the background)" "${@:2}" && exit "$status"; } >"$scratch/beside-${#background[@]}" 2>&1 </dev/null &
  set +m
  background+=($!)
}
join() {
  local i
  for i in "${!background[@]}"; do
    wait "${background[i]}" || status=$?
    cat "$scratch/beside-$i"
  done
  background=()
}

print_phases() {
  [ "$TERN_PHASES" = "$scratch/phases" ] && [ -f "$TERN_PHASES" ] || return 0
  printf '\n'
  cat "$TERN_PHASES"
  printf '%s  in all\n' "$(elapsed)"
}

end_phases() {
  local pid
  for pid in ${background[@]+"${background[@]}"}; do kill -INT -- "-$pid" 2>/dev/null || true; done
  rm -rf "$scratch"
}
trap end_phases EXIT
