#!/usr/bin/env bash
# Checks the rules of Samples/Prometheus, and that each alert fires after its fault and not before.
#
#   Tests/Scripts/prometheus.sh      needs promtool (Debian: prometheus)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. Samples/setup.sh
answer_help "${1:-}" Tests/Scripts/prometheus.sh

command -v promtool >/dev/null || fail "promtool is missing. It comes with Prometheus."
promtool check rules Samples/Prometheus/alerts.yaml
promtool test rules Tests/Scripts/prometheus.yaml
