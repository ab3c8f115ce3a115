#!/usr/bin/env bash
# Sends random commands to Tern and to a real redis-server.
#
#   Tests/Scripts/differential.sh [minutes] [first seed]        by default 60, and a fresh one
#
# Differences are collected in a file that is named at the end, each with the shortest script that shows it.
# To repeat a script: TERN_SCRIPT=file Tests/run.sh --filter RandomScriptTests
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
minutes=${1:-60}
case $minutes in '' | *[!0-9]*)
  echo "usage: Tests/Scripts/differential.sh [minutes] [first seed]" >&2
  exit 2 ;;
esac
findings=${TERN_FINDINGS:-$(mktemp "${TMPDIR:-/tmp}/tern-findings.XXXXXX")}
[ -z "${2:-}" ] || export TERN_SEEDS=$2
status=0
TERN_DIFFERENTIAL_MINUTES=$minutes TERN_FINDINGS=$findings TERN_TEST_SECONDS_MAX=$((minutes * 60 + 900)) \
  "$root/Tests/run.sh" --filter RandomScriptTests || status=$?
[ "$status" -le 1 ] || echo "The tests ended with $status while this ran: $findings.running"
if [ -s "$findings" ]; then
  echo "Differences, with their scripts: $findings"
else
  echo "No difference in $minutes minutes."
fi
exit "$status"
