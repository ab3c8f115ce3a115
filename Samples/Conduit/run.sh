#!/usr/bin/env bash
# Runs three instances of Conduit on this machine, with sample data, until you press Ctrl-C. Then it removes their data.
#
#   Samples/Conduit/run.sh
#
# HTTP_PORT (8001) and BASE_PORT (7401) are the first ports for HTTP and for Tern. CONFIGURATION=release builds an optimized program, and
# PROGRAM names an existing build.
set -euo pipefail
# shellcheck source=Samples/setup.sh
. "$(dirname "${BASH_SOURCE[0]}")/../setup.sh"
answer_help "${1:-}" "${BASH_SOURCE[0]}"
[ $# = 0 ] || fail "This script has no arguments; see --help."

require_port HTTP_PORT
require_port BASE_PORT
http=${HTTP_PORT:-8001} base=${BASE_PORT:-7401}
for i in 0 1 2; do
  for port in $((http + i)) $((base + i)) $((base + 20000 + i)); do
    if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then fail "Port $port is taken: set HTTP_PORT or BASE_PORT."; fi
  done
done

command -v curl >/dev/null 2>&1 || need_packages curl
program=${PROGRAM:-}
if [ -z "$program" ]; then
  need_swift
  need_build_packages
  # The password hash is in C++, and too slow without optimization.
  build_package "$tern_root/Samples/Conduit" "$tern_root/.build/conduit" "${CONFIGURATION:-debug}" Conduit --product Conduit -Xcxx -O1
  program=$binaries/Conduit
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/conduit.XXXXXX")
trap '{ jobs -p | xargs kill -9 || true; wait; } 2>/dev/null; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP
secret() { od -An -N12 -tx1 /dev/urandom | tr -d ' \n'; }
cluster_password=$(secret) password=$(secret) pids=() tokens=()

for i in 0 1 2; do
  (
    unset "${!TERN_@}"
    TERN_CLUSTER_JOIN=127.0.0.1:$base,127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2)) TERN_PORT=$((base + i)) \
      TERN_DIRECTORY=$work/data-$i TERN_PASSWORD=$cluster_password HTTP_HOST=127.0.0.1 HTTP_PORT=$((http + i)) exec "$program"
  ) >"$work/log-$i" 2>&1 &
  pids[i]=$!
done

url() { echo "http://127.0.0.1:$((http + $1))"; }
request() { curl --silent --fail --noproxy '*' --max-time 60 "$@"; }
deadline=$((SECONDS + 120))
for i in 0 1 2; do
  until request "$(url $i)/ready"; do
    if ! kill -0 "${pids[i]}" 2>/dev/null || [ $SECONDS -ge $deadline ]; then fail "$(tail "$work"/log-?)" "An instance does not start."; fi
    sleep 0.2
  done
done

# post USER PATH [JSON]: each user calls another instance.
post() {
  request --show-error -H "Authorization: Token ${tokens[$1]:-}" -H 'Content-Type: application/json' -d "${3:-}" "$(url "$1")/api/$2"
}
field() { sed 's/.*"'"$1"'":"\([^"]*\)".*/\1/'; }
names=(ada bob eve) topics=(swift databases birds sailing)
for i in 0 1 2; do
  user='"username":"'${names[i]}'","email":"'${names[i]}'@example.com","password":"'$password'"'
  tokens[i]=$(post $i users '{"user":{'"$user"'}}' | field token)
done
for n in $(seq 30); do
  topic=${topics[n % 4]} author=$((n % 3)) reader=$(((n + 2) % 3))
  article='"title":"Notes on '$topic'","description":"Part '$n'","body":"There is more to say.","tagList":["'$topic'","notes"]'
  slug=$(post $author articles '{"article":{'"$article"'}}' | field slug)
  [ "$n" -gt 3 ] || post $reader "profiles/${names[author]}/follow"
  [ $((n % 2)) = 1 ] || post $reader "articles/$slug/favorite"
  [ $((n % 5)) != 0 ] || post $reader "articles/$slug/comments" '{"comment":{"body":"Please go on."}}'
done >/dev/null

for i in 0 1 2; do echo "$(url $i)/api    process ${pids[i]}, log $work/log-$i"; done
cat <<TEXT

Log in as ada@example.com, bob@example.com or eve@example.com, with the password $password

List articles:
  curl '$(url 0)/api/articles?tag=birds&limit=2'
Watch Ada's feed:
  curl -N -H 'Authorization: Token ${tokens[0]}' '$(url 1)/api/articles/feed/live?limit=1'
Meanwhile, publish as Bob on another instance:
  curl -H 'Authorization: Token ${tokens[1]}' $(url 2)/api/articles \\
    -d '{"article":{"title":"Hello","description":"News","body":"Live."}}'

Kill any one process, and the others go on. Ctrl-C ends all.
TEXT
wait
