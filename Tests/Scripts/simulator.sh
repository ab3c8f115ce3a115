# Sourced by simulate.sh, simulate-replication.sh and planted-bugs.sh: sets `simulate` to the program, which is built with its planted bugs.
# TERN_SIMULATE names an existing build.
. Samples/setup.sh
simulate=${TERN_SIMULATE:-$(build_simulator tern-simulate)}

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
