#!/bin/bash
# Gives mutated RESTORE payloads, RDB files, append-only files and manifests to their parsers.
#
#   Tests/Scripts/fuzz.sh [INPUTS [SEED [RDB FILE …]]]
set -eu
cd "$(dirname "$0")/../.."
. Tests/Scripts/build.sh
fuzz=$(test_program tern-fuzz)
"$fuzz" "${1:-100000}" "${2:-1}" "${@:3}"
