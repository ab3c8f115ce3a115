#!/usr/bin/env bash
# Has DocC check the documentation of the targets that .spi.yml publishes: every link must lead to a public symbol or to an article.
#
# Also compares their public API with the snapshot, or rewrites that with --record: see public-names.py.
# And it checks the compiler's message for a field that cannot be indexed.
#
#   Tests/Scripts/documentation.sh [PRODUCTS [--record]]     PRODUCTS: the folder of a build, .build/release by default
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. Samples/setup.sh
need_swift
products=$(cd "${1:-.build/release}" && pwd -P)
tools=$(dirname "$(if is_macos; then xcrun --find docc; else readlink -f "$(command -v swift)"; fi)")
[ -x "$tools/docc" ] || fail "error: documentation: the toolchain in $tools has no docc"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Where the build found the modules of C targets; those of macros and plugins are others.
clang=()
while IFS= read -r map; do
  clang+=(-Xcc "-fmodule-map-file=$map" -Xcc "-I$(dirname "$map")")
done < <(grep -ho '"-fmodule-map-file=[^"]*"' "$products/../../$(basename "$products").yaml" 2>/dev/null |
  sed 's/^"-fmodule-map-file=//; s/"$//' | sort -u | grep -v -e '-tool\.build' -e '\.build/include')
cat >"$work/unindexable.swift" <<'SWIFT'
import Tern
enum State: String, Codable { case open }
struct A: Record { var id: Int, state: State; static let indexes = [index(\.state)] }
struct B: Record { var id: Int, state: State; static let indexes = [index(\.id), unique(\.id, \.state)] }
struct C: Record { var id: Int, state: State; static let indexes = [partition(\.id, \.state)] }
SWIFT
messages=$(swiftc -typecheck -diagnostic-style llvm -I "$products/Modules" -module-cache-path "$products/ModuleCache" "${clang[@]}" \
  "$work/unindexable.swift" 2>&1 || true)
[ "$(grep -c 'error: .*must conform to Indexable' <<<"$messages")" = 3 ] || fail "error: an unindexable field is not explained: $messages"
status=0
for module in $(sed -n 's/.*documentation_targets: *\[\(.*\)\].*/\1/p' .spi.yml | tr -d ','); do
  mkdir -p "$work/graphs/$module"
  "$tools/swift-symbolgraph-extract" -module-name "$module" -I "$products/Modules" -target "$(basename "$(dirname "$products")")" \
    -minimum-access-level public -output-dir "$work/graphs/$module" -module-cache-path "$products/ModuleCache" "${clang[@]}"
  catalog=()
  [ ! -d "Sources/$module/$module.docc" ] || catalog=("Sources/$module/$module.docc")
  "$tools/docc" convert ${catalog[@]+"${catalog[@]}"} --additional-symbol-graph-dir "$work/graphs/$module" --output-path "$work/$module.doccarchive" \
    --fallback-display-name "$module" --fallback-bundle-identifier "$module" >"$work/report" 2>&1 || { cat "$work/report"; exit 1; }
  # Left out: parameters without a description, names of overloaded methods that could mean any of them, and additions to types of another module,
  # which have no page here. The place is on the next line.
  problems=$(grep -A 1 '^warning: ' "$work/report" | grep -v '^--' | paste -d ' ' - - |
    grep -v -e 'missing documentation' -e 'is ambiguous' -e 'is inherited by' -e 'has no page' | sed 's/^warning/error/' || true)
  if [ -n "$problems" ]; then
    printf '%s\n' "$problems"
    status=1
  fi
done
python3 Tests/Compatibility/public-names.py "$work/graphs" "${@:2}" || status=1
[ "$status" = 0 ] || fail "error: the documentation has broken links, or the public API has changed"
note "the documentation's links are whole"
