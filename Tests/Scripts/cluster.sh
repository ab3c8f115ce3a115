#!/usr/bin/env bash
# Moves a million keys, or as many as the argument says, to a cluster of redis-servers while clients write: slots move, a
# primary dies, and tern-server is killed and started again. Then clients are sent to the cluster, and back. Every
# acknowledged write is compared. TERN_SERVER selects another program than the release build.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
keys=${1:-1000000}
case $keys in '' | *[!0-9]* | 0)
  echo "usage: Tests/Scripts/cluster.sh [keys]" >&2
  exit 2 ;;
esac
. "$root/Tests/Scripts/build.sh"
TERN_SERVER=${TERN_SERVER:-$(test_program tern-server)}
exec python3 "$root/Tests/Processes/Faults/mirror.py" "$TERN_SERVER" --keys "$keys"
