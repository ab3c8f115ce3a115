#!/usr/bin/env bash
# Kills tern-server under load (kill -9), with each appendfsync. All acknowledged writes must be there after the restart.
#
#   Tests/Scripts/crash.sh [rounds] [seed]        by default 100, and a fresh one
#
# TERN_SERVER selects another program than the release build.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
rounds=${1:-100}
seed=${2:-${TERN_CRASH_SEED:-}}
case $rounds in '' | *[!0-9]* | 0)
  echo "usage: Tests/Scripts/crash.sh [rounds] [seed]" >&2
  exit 2 ;;
esac
. "$root/Samples/setup.sh"
if [ -z "${TERN_SERVER:-}" ]; then
  need_swift
  need_build_packages
  build_programs tern-server
  TERN_SERVER=$binaries/tern-server
fi
note "every disk operation fails once, in part, or permanently (in memory)"
TERN_CRASH_STRIDE=1 "$root/Tests/run.sh" --no-parallel --filter CrashTests
exec python3 "$root/Tests/Processes/Clients/crash.py" "$TERN_SERVER" "$rounds" ${seed:+"$seed"}
