#!/usr/bin/env bash
# Builds CounterService and restarts its three instances one by one while clients count.
# No acknowledged increment may be lost.
#
#   Tests/Scripts/counter-service.sh [rounds]
#
# PROGRAM names an existing build.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/Samples/setup.sh"
need_swift
need_build_packages
need_packages curl
command -v curl >/dev/null 2>&1 || fail "error: CounterService: curl is missing; the clients use it"

program=${PROGRAM:-}
if [ -z "$program" ]; then
  build_programs debug CounterService
  program=$binaries/CounterService
fi

note "CounterService: rolling restart"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# The sentinels' ports lie 20000 above the nodes': these are all below those that the system gives to clients. A hang ends after the limit.
if ! PROGRAM=$program TMPDIR=$work BASE_PORT=${BASE_PORT:-11000} time_limited 600 \
  "$root/Tests/Processes/CounterService/rolling-restart.sh" "${1:-1}"; then
  for log in "$work"/*/log-*; do
    [ -e "$log" ] || continue
    printf '%s\n' "-- $(basename "$log")"
    tail -n 60 "$log"
  done
  fail "error: CounterService: the rolling restart failed"
fi
