#!/usr/bin/env bash
# Runs shellcheck on shell scripts, ruff on Python, and mypy on the Python outside Tests. unlinted.txt lists the scripts that are older than
# this check; add none to it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. Samples/setup.sh
answer_help "${1:-}" Tests/Scripts/lint-scripts.sh

exempt=Tests/Scripts/unlinted.txt
while IFS= read -r file; do
  [ -f "$file" ] || fail "error: $exempt names $file, which does not exist"
done <"$exempt"

shell=() python=()
while IFS= read -r -d '' file; do
  [ -f "$file" ] || continue
  IFS= read -r -n 80 first <"$file" || true
  [[ $first == '#!'* ]] || first=
  case $file:$first in
    *.py:* | *:'#!'*python*) grep -qxF "$file" "$exempt" || python+=("$file") ;;
    *.sh:* | *.bash:* | *:'#!'*sh*) grep -qxF "$file" "$exempt" || shell+=("$file") ;;
  esac
done < <(git ls-files -z --cached --others --exclude-standard)
[ ${#shell[@]} -gt 0 ] || fail "error: git lists no scripts, not even this one"

status=0
need_packages shellcheck
shellcheck --external-sources --format gcc "${shell[@]}" || status=1
if [ ${#python[@]} -gt 0 ]; then
  tools=.build/linters
  if [ ! -x "$tools/bin/mypy" ] || [ ! -x "$tools/bin/ruff" ]; then
    need_packages python3 python3-venv
    python3 -m venv "$tools"
    "$tools/bin/pip" install -q --disable-pip-version-check 'ruff>=0.14,<0.15' 'mypy>=1.18,<1.19'
  fi
  "$tools/bin/ruff" check --no-cache --line-length 140 --select E,F,W,B --output-format concise "${python[@]}" || status=1
  # One at a time, since scripts in different folders may share a name. They may call older modules, which have no annotations.
  for file in "${python[@]}"; do
    [[ $file == Tests/* ]] || "$tools/bin/mypy" --cache-dir "$tools/cache" --strict --allow-untyped-calls --follow-imports silent \
      --ignore-missing-imports "$file" || status=1
  done
fi
note "linted ${#shell[@]} shell scripts and ${#python[@]} Python scripts"
exit "$status"
