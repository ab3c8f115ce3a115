#!/usr/bin/env bash
# Creates the package of the README's section "In your own process", runs its program twice, and compares the output with the README.
# It depends on a repository with the files of this checkout, in one of the README's two ways.
#
#   Tests/Scripts/readme.sh [OPTION…]           by a git URL and a version; options go to `swift build`, such as --build-system swiftbuild
#   Tests/Scripts/readme.sh --path [OPTION…]    by the path of a copy without tags
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/Samples/setup.sh"
broken() { fail "error: the README's program: $1" "${@:2}"; }
origin=$root/.build/readme-origin/tern
version=$(sed -n 's/.*static let current = "\(.*\)"/\1/p' "$root/Sources/Runtime/Node/TernVersion.swift")
dependency=".package(url: \"file://$origin\", from: \"$version\")"
if [ "${1:-}" = --path ]; then
  dependency=".package(name: \"tern\", path: \"$origin\")"
  shift
fi

# block KIND NUMBER: that code block of the section.
block() {
  awk -v fence="\`\`\`$1" -v wanted="$2" '
    /^## / { inside = $0 == "## In your own process" }
    inside && /^```/ { if (open) open = 0; else { open = 1; mine = $0 == fence && ++count == wanted; next } }
    inside && open && mine' "$root/README.md"
}

# write FOLDER
write() {
  local folder=$1 manifest port free
  mkdir -p "$folder/Sources/Example"
  manifest=$(block swift 1)
  block swift 2 >"$folder/Sources/Example/main.swift"
  block text 1 >"$folder/expected"
  [ "$(head -n 1 <<<"$manifest")" = '// swift-tools-version: 6.2' ] || broken "the section's first block is not a Package.swift"
  grep -q '^import Tern$' "$folder/Sources/Example/main.swift" || broken "the section's second block is not a program"
  [ -s "$folder/expected" ] || broken "the section does not say what it prints"
  grep -qxF '    .package(name: "tern", path: "../tern"),' <<<"$manifest" || broken "its Package.swift does not depend on Tern by a path"
  grep -qE "\.package\(url: \"https://[^\"]*/tern(\.git)?\", from: \"$version\"\)" "$root/README.md" ||
    broken "the section does not say how to depend on version $version of Tern by URL"
  # The path of this checkout may contain anything but a quote or a line break.
  DEPENDENCY=$dependency awk '/path: "\.\.\/tern"/ { $0 = "    " ENVIRON["DEPENDENCY"] "," } 1' <<<"$manifest" >"$folder/Package.swift"

  # Its port, unless it is taken.
  port=$(sed -n 's/.*port: \([0-9][0-9]*\),.*/\1/p' "$folder/Sources/Example/main.swift" | head -n 1)
  [ -n "$port" ] || broken "it opens no port"
  free=$port
  while (exec 3<>"/dev/tcp/127.0.0.1/$free") 2>/dev/null; do free=$((free + 1)); done
  if [ "$free" != "$port" ]; then
    note "port $port is taken; the README's program gets port $free"
    sed -i "s/$port/$free/g" "$folder/Sources/Example/main.swift" "$folder/expected"
  fi
  echo "$free" >"$folder/port"
}

# release FOLDER: creates the repository, whose tag is the version, and makes FOLDER forget the last one.
release() {
  local folder=$1
  rm -rf "$origin" "$folder/Package.resolved" "$root/.build/readme"/{workspace-state.json,{checkouts,repositories}/tern*}
  mkdir -p "$origin"
  (cd "$root" && git ls-files -z --cached --others --exclude-standard | tar c --null --ignore-failed-read -T - 2>/dev/null) | tar x -C "$origin"
  git -C "$origin" init -q
  git -C "$origin" add -A
  git -C "$origin" -c user.name=Tern -c user.email=tern@localhost -c commit.gpgsign=false commit -q -m "Version $version"
  [[ $dependency == *path:* ]] || git -C "$origin" tag "$version"
}
# The tag is another commit each time.
options=(--scratch-path "$root/.build/readme" --disable-dependency-cache --resolver-fingerprint-checking warn "$@")

pid=
end() { [ -z "$pid" ] || kill -KILL "$pid" 2>/dev/null || true; }

# Whether the program has come to its last line. Before, SIGINT would kill it.
handles_interrupt() {
  [ -r "/proc/$pid/status" ] || { sleep 1 && return; }
  grep -qE '^SigCgt:.*[2367abef]$' "/proc/$pid/status"
}

# run_once TICKET: starts the program in its folder, reads its data with redis-cli, and stops it as Ctrl-C does.
run_once() {
  local deadline ticket
  # With job control, since a background process of a script ignores SIGINT otherwise.
  set -m
  (cd "$folder" && exec "$program" >"$folder/printed" 2>"$folder/errors") &
  pid=$!
  set +m
  deadline=$((SECONDS + 60))
  until ticket=$(redis-cli -p "$port" get "ticket:$1" 2>/dev/null) && [[ $ticket == *'"owner":"ada"'* ]] && handles_interrupt; do
    kill -0 "$pid" 2>/dev/null || broken "it has ended" "$(cat "$folder/errors" "$folder/printed")"
    [ "$SECONDS" -lt "$deadline" ] || broken "redis-cli sees '$ticket' at ticket:$1" "$(cat "$folder/errors")"
    sleep 0.1
  done
  kill -INT "$pid"
  deadline=$((SECONDS + 60))
  while kill -0 "$pid" 2>/dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || broken "it does not end at Ctrl-C" "$(cat "$folder/errors")"
    sleep 0.1
  done
  wait "$pid" || broken "its exit status is $?" "$(cat "$folder/errors")"
  pid=
}

# run FOLDER PROGRAM
run() {
  folder=$1 program=$2 port=$(cat "$1/port")
  trap end EXIT
  rm -rf "$folder/data"
  note "the README's program"
  run_once 1
  diff -u "$folder/expected" "$folder/printed" >&2 || broken "it does not print what the README says"
  cat "$folder/printed"
  # The second start finds the data of the first.
  run_once 2
  sed 's/\[1\]/[2, 1]/' "$folder/expected" | diff -u - "$folder/printed" >&2 || broken "it has lost its ticket after a restart"
  cat "$folder/printed"
}

need_swift
need_build_packages
need_packages redis-tools
folder=$root/.build/readme-release
write "$folder"
release "$folder"
note "the README's program: building"
swift build --package-path "$folder" "${options[@]}"
run "$folder" "$(swift build --package-path "$folder" "${options[@]}" --show-bin-path)/Example"
