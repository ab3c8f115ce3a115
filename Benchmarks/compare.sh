#!/usr/bin/env bash
# Compares tern-server with redis-server: see compare.py, or --help.
exec python3 "$(dirname "${BASH_SOURCE[0]}")/Scripts/compare.py" "$@"
