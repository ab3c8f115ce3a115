#!/usr/bin/env bash
# Ten minutes of mixed load on two event loops for each mode, with kills, partitions, saves and rewrites. Prints lost writes and latencies.
#
#   Tests/soak.sh [options of Tests/Processes/Faults/rounds.py]…
#
# The modes are tern-join with clients on all members, Redis's layout with a quorum, Tern without a quorum, and redis-server.
# TERN_SEED sets the seed. With TERN_MINUTES only the first two modes run, since only they can fail, and they share that many minutes.
# --locks also measures the nodes' locks, which slows Tern down. Needs root for the network namespaces.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. Tests/Scripts/build.sh
need_packages redis-server redis-sentinel iproute2 gcc
need_python_client .build/python
case " $* " in
  *" --tern "*) ;;
  *) test_program tern-server >/dev/null ;;
esac
modes=quorum,layout,async,redis minutes=10
if [ -n "${TERN_MINUTES:-}" ]; then
  modes=quorum,layout minutes=$(LC_ALL=C awk -v total="$TERN_MINUTES" 'BEGIN { if (total + 0 <= 0) exit 1; print total / 2 }') ||
    fail "TERN_MINUTES must be a number above 0."
fi
exec .build/python/bin/python Tests/Processes/Faults/rounds.py --modes "$modes" --minutes "$minutes" --seed "${TERN_SEED:-1}" --load 2000 --loops 2 \
  --appendfsync everysec --line 'save 5 1' --line 'auto-aof-rewrite-min-size 256kb' --line 'auto-aof-rewrite-percentage 20' "$@"
