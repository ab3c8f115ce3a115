#!/usr/bin/env bash
# Ten minutes of mixed load on two event loops for each mode, with kills, partitions, saves and rewrites. Prints lost writes and latencies.
#
#   Tests/soak.sh [options of Tests/Faults/rounds.py]…
#
# --locks also measures the nodes' locks, which slows Tern down. Needs root for the network namespaces.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. Samples/setup.sh
need_packages redis-server redis-sentinel iproute2 gcc
need_python_client .build/python
case " $* " in
  *" --tern "*) ;;
  *) need_swift && need_build_packages && build_programs tern-server ;;
esac
exec .build/python/bin/python Tests/Faults/rounds.py --modes quorum,async,redis --minutes 10 --load 2000 --loops 2 --appendfsync everysec \
  --line 'save 5 1' --line 'auto-aof-rewrite-min-size 256kb' --line 'auto-aof-rewrite-percentage 20' "$@"
