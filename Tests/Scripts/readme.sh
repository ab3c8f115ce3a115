#!/usr/bin/env bash
# Follows the README's section on three instances: creates its package, starts the cluster by its commands, and checks
# the shared counter, also after kill -9 of an instance. The package depends on a repository with this checkout's files.
#
#   Tests/Scripts/readme.sh [OPTION…]           by a git URL and a branch; the options go to `swift build`
#   Tests/Scripts/readme.sh --path [OPTION…]    by a path
#   Tests/Scripts/readme.sh --built PRODUCTS    by a git URL and a version, but SwiftPM only plans the build
#
# PRODUCTS is the folder of a build of Tern's own package, which has both programs of the README. Then it also runs the
# first one.
set -euo pipefail
# shellcheck source=Samples/setup.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../Samples/setup.sh"
answer_help "${1:-}" "${BASH_SOURCE[0]}"

folder=$tern_root/.build/readme-release
origin=$tern_root/.build/readme-origin/tern
version=$(sed -n 's/.*static let current = "\(.*\)"/\1/p' "$tern_root/Sources/Runtime/Node/TernVersion.swift")
dependency=".package(url: \"file://$origin\", branch: \"main\")"
products=
case ${1:-} in
  --path)
    dependency=".package(name: \"tern\", path: \"$origin\")"
    shift ;;
  --built)
    dependency=".package(url: \"file://$origin\", from: \"$version\")"
    products=$(cd "$2" && pwd)
    shift 2 ;;
esac

broken() { fail "error: the README's program: $1" "$(cat "$folder/output" 2>/dev/null)"; }

# block KIND NUMBER: that code block of the section.
block() {
  awk -v fence="\`\`\`$1" -v wanted="$2" '
    /^## / { inside = $0 ~ /^## Records, on three instances/ }
    inside && /^```/ { if (open) open = 0; else { open = 1; mine = $0 == fence && ++count == wanted; next } }
    inside && open && mine' "$tern_root/README.md"
}

write_package() {
  local manifest local_copy='.package(name: "tern", path: "../tern")'
  rm -rf "$folder"
  mkdir -p "$folder/Sources/Example" "$folder/.build/debug"
  manifest=$(block swift 1)
  [[ $manifest == *"$local_copy"* ]] || broken "its Package.swift does not depend on Tern by a path"
  printf '%s\n' "${manifest%%"$local_copy"*}$dependency${manifest#*"$local_copy"}" >"$folder/Package.swift"
  block swift 2 >"$folder/Sources/Example/main.swift"
}

# Creates the repository, whose tag is the version, and makes the build forget the last one.
release() {
  rm -rf "$origin" "$tern_root/.build/readme"/{workspace-state.json,{checkouts,repositories}/tern*}
  mkdir -p "$origin"
  (cd "$tern_root" && git ls-files -z --cached --others --exclude-standard |
    tar c --null --no-recursion --ignore-failed-read -T - 2>/dev/null) | tar x -C "$origin"
  git -C "$origin" init -q -b main
  git -C "$origin" add -A
  git -C "$origin" -c user.name=Tern -c user.email=tern@localhost -c commit.gpgsign=false commit -q -m "Version $version"
  git -C "$origin" tag "$version"
}

is_taken() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# expect REPLY PORT WORD…: waits for that reply to a command. The deadline only ends a hang.
expect() {
  local reply deadline=$((SECONDS + 120))
  until reply=$(time_limited 30 redis-cli -p "$2" "${@:3}" 2>&1) && [ "$reply" = "$1" ]; do
    [ "$SECONDS" -lt "$deadline" ] || broken "port $2 answers '${*:3}' with '$reply' instead of '$1'"
    sleep 0.1
  done
}

run_first_program() {
  if is_taken 6380; then
    note "port 6380 is taken, so the README's first program does not run"
    return
  fi
  "$products/Embedding" >>output 2>&1 &
  expect Hello 6380 get greeting
  kill "$!"
  wait "$!" || true
  rm -r data
}

run_cluster() {
  # The README's ports are this number, followed by 1 to 3.
  local prefix=700 commands instance
  while is_taken "${prefix}1" || is_taken "${prefix}2" || is_taken "${prefix}3"; do prefix=$((prefix + 1)); done
  commands=$(block sh 1 | grep -v '^swift build$')
  eval "${commands//700/$prefix}" >>output 2>&1
  for instance in 1 2 3; do
    expect 3 "$prefix$instance" get starts
    expect 3 "$prefix$instance" exists ticket:1 ticket:2 ticket:3
  done
  # The instance that was started last.
  kill -KILL "$!"
  wait "$!" 2>/dev/null || true
  expect OK "${prefix}1" set starts 4
  expect 4 "${prefix}2" get starts
}

need_swift
need_build_packages
need_packages redis-tools
write_package
release
# The tag is another commit each time.
build=(swift build --package-path "$folder" --scratch-path "$tern_root/.build/readme" --disable-dependency-cache)
build+=(--resolver-fingerprint-checking warn "$@")
note "the README's program: building"
if [ -n "$products" ]; then
  "${build[@]}" --quiet --print-manifest-job-graph >/dev/null
else
  "${build[@]}"
fi
ln -s "${products:-$("${build[@]}" --show-bin-path)}/Example" "$folder/.build/debug/Example"

cd "$folder"
trap 'jobs -p | xargs kill -KILL 2>/dev/null || true' EXIT
[ -z "$products" ] || run_first_program
run_cluster
note "three instances of the README's program share their counter"
