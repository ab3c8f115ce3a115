# Sourced by simulate.sh and planted-bugs.sh: sets `simulate` to the program of the test build. TERN_SIMULATE names another.
. Tests/Scripts/build.sh
simulate=${TERN_SIMULATE:-$(test_program tern-simulate)}

# in_processes COUNT SEEDS FIRST ARGUMENT…: divides the seeds among so many processes.
in_processes() {
  share=$((($2 + $1 - 1) / $1))
  first=$3
  left=$1
  shift 3
  pids=
  while [ "$left" -gt 0 ]; do
    "$simulate" --seeds "$share" --from "$first" "$@" &
    pids="$pids $!"
    first=$((first + share))
    left=$((left - 1))
  done
  status=0
  for pid in $pids; do wait "$pid" || status=1; done
  return $status
}
