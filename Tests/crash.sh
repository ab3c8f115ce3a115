#!/usr/bin/env bash
# Kills tern-server under load (kill -9) a hundred times, or as often as the argument says, with each appendfsync.
# All acknowledged writes must be there after the restart. TERN_SERVER selects another program than the release build;
# TERN_CRASH_SEED repeats a run.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
rounds=${1:-100}
case $rounds in '' | *[!0-9]* | 0)
  echo "usage: Tests/crash.sh [rounds]" >&2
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
exec python3 "$root/Tests/Clients/crash.py" "$TERN_SERVER" "$rounds" ${TERN_CRASH_SEED:+"$TERN_CRASH_SEED"}
