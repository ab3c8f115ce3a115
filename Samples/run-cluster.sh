#!/usr/bin/env bash
# Runs three Swift programs that embed a node (Samples/SampleNode), three that embed a sentinel
# (Samples/SampleSentinel), and a client that counts. It fails if an acknowledged increment is lost.
#
#   Samples/run-cluster.sh                  the live view, until Ctrl-C; kill any of the six processes meanwhile
#   Samples/run-cluster.sh --kill-master    kills the master while the counter counts
#   Samples/run-cluster.sh --cut-off-master --server redis-server    the fault by which Redis loses most
#   Samples/run-cluster.sh --kill-master --rounds 10 --base-port 7000 --sentinel-base-port 7010 --directory /tmp/cluster
#   Samples/run-cluster.sh --help           all options
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# --help must not install packages and build first.
for argument in "$@"; do
  case $argument in -h | --help)
    for program in "$root"/.build/{plain/debug,debug,release}/ThreeNodeCluster; do
      if [ -x "$program" ]; then exec "$program" --help; fi
    done
    sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
    echo "After the first build, --help lists the other options too."
    exit 0 ;;
  esac
done

. "$root/Samples/setup.sh"

need_swift
need_build_packages

build_programs debug "${cluster_sample[@]}"
# With exec, Ctrl-C and SIGTERM reach the program itself. A relative --directory refers to the caller's directory.
exec "$binaries/ThreeNodeCluster" "$@"
