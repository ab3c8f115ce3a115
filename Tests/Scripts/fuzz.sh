#!/bin/bash
# Gives mutated RESTORE payloads, RDB files, append-only files and manifests to their parsers.
#
#   Tests/Scripts/fuzz.sh [INPUTS [SEED [RDB FILE …]]]
set -eu
cd "$(dirname "$0")/../.."
. Samples/setup.sh
build_programs tern-fuzz
"$binaries/tern-fuzz" "${1:-100000}" "${2:-1}" "${@:3}"
