#!/usr/bin/env bash
# Kills tern-server under load (kill -9), with each appendfsync. All acknowledged writes must be there after the restart.
# Then it cuts the power of nodes with default settings, which needs root.
#
#   Tests/Scripts/crash.sh [rounds] [seed]        by default 100, and a fresh one
#
# TERN_SERVER selects another program than the test build's.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
rounds=${1:-100}
seed=${2:-${TERN_CRASH_SEED:-}}
case $rounds in '' | *[!0-9]* | 0)
  echo "usage: Tests/Scripts/crash.sh [rounds] [seed]" >&2
  exit 2 ;;
esac
. "$root/Tests/Scripts/build.sh"
TERN_SERVER=${TERN_SERVER:-$(test_program tern-server)}
note "every disk operation fails once, in part, or permanently (in memory)"
TERN_CRASH_STRIDE=1 "$root/Tests/run.sh" --no-parallel --filter CrashTests
python3 "$root/Tests/Processes/Clients/crash.py" "$TERN_SERVER" "$rounds" ${seed:+"$seed"}
need_packages e2fsprogs
exec "$root/Tests/Processes/Faults/power.py" --tern "$TERN_SERVER" --tickets "$(test_program Tickets)" ${seed:+--seed "$seed"}
