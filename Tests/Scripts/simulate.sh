#!/usr/bin/env bash
# Runs clusters with random faults in virtual time, one for each seed, until one breaks a promise or the time is over.
#
#   Tests/Scripts/simulate.sh [seeds] [minutes] [first seed] [processes] [--membership | --operations | --sentinels | --replication | --mirror] [OPTION…]
#
# A failing seed prints its transcript and the command to repeat it.
set -eu
cd "$(dirname "$0")/../.."
. Tests/Scripts/simulator.sh
in_processes "${4:-1}" "${1:-100000}" "${3:-1}" --minutes "${2:-0}" "${@:5}"
