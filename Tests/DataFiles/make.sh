#!/usr/bin/env bash
# Writes the files of small servers into a folder, from where OlderFilesTests start servers again.
#
#   Tests/DataFiles/make.sh TERN_SERVER FOLDER [SERVICES]
#
# Each folder was written by the programs of its commit. SERVICES is services.swift, built there as the main file of Samples/Trio. Without it,
# only the files that b95f921 had are written.
#
#   git worktree add ../old 0161af38 && cp Tests/DataFiles/services.swift ../old/Samples/Trio/main.swift
#   swift build --package-path ../old --product tern-server && swift build --package-path ../old --product Trio
#   Tests/DataFiles/make.sh ../old/.build/debug/tern-server Tests/DataFiles/0161af38 ../old/.build/debug/Trio
set -euo pipefail
services=${3:+$(realpath "$3")}
server=$(realpath "$1")
mkdir -p "$2"
folder=$(cd "$2" && pwd)
port=7301
pids=()
trap 'for pid in "${pids[@]}"; do kill -KILL "$pid" 2>/dev/null || true; done' EXIT

ask() { redis-cli -p "$port" "$@"; }
must() { local reply; reply=$(ask "$@"); case $reply in *ERR* | *UNCERTAIN* | *NOLEADER*) echo "$*: $reply" >&2; exit 1 ;; esac; }

# start NAME CONFIGURATION [ARGUMENT …]: in that folder, with its configuration file, on the next port.
start() {
  port=$((port + 1))
  rm -rf "${folder:?}/$1"
  mkdir -p "$folder/$1"
  cd "$folder/$1"
  printf '%s\n' "$2" >server.conf
  "$server" server.conf --port "$port" "${@:3}" >"$folder/$1.log" 2>&1 &
  pids+=($!)
  until ask ping 2>/dev/null | grep -q -e PONG -e NOLEADER; do sleep 0.1; done
}

# Ends the last server as SIGTERM does, and keeps the digest of its data.
stop() {
  ask debug digest >digest
  kill -TERM "${pids[-1]}"
  wait "${pids[-1]}" || true
  rm -f "$folder/$(basename "$PWD").log"
}

fill() {
  must set string "of some length, so that compression pays: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
  must set integer 1234567890
  must set expires later pxat 4102444800123
  must setrange bits 3 x
  must rpush list a 1 "$(printf 'long%.0s' {1..30})" -5
  must sadd integers 1 2 70000 5000000000
  must sadd set a b 3
  must hset hash field value number 17
  must hset fields stays 1 goes 2
  must hpexpireat fields 4102444800123 fields 1 goes
  must zadd zset 1 one 2.5 two -inf least
  must geoadd places 13.361389 38.115556 Palermo 15.087269 37.502669 Catania
  must pfadd visitors a b c
  must xadd stream 1-1 field value
  must xadd stream 2-1 field other
  must xgroup create stream group 0
  must xreadgroup group group consumer count 1 streams stream '>'
  must xdel stream 2-1
  ask -n 3 set elsewhere 1 >/dev/null
}

start rdb $'save ""\nenable-debug-command local'
fill
must save
stop

start aof $'save ""\nappendonly yes\nappendfsync always\nenable-debug-command local'
fill
must bgrewriteaof
until ask info persistence | grep -q 'aof_rewrite_in_progress:0'; do sleep 0.1; done
must incr after
stop

# A quorum of one, which is elected by hand.
start quorum $'appendonly yes\nappendfsync always\nenable-debug-command local\ntern-durability quorum\ntern-members 127.0.0.1:7000\ntern-member 127.0.0.1:7000'
mapfile -t answer < <(ask tern fence 5)
must tern promote 5 "${answer[0]}" "${answer[1]}" "${answer[3]}"
fill
stop

# A sentinel that knows a primary and its replica. It saves its state in its configuration file.
start primary $'save ""'
primary=$port
start replica $'save ""'"
replicaof 127.0.0.1 $primary"
start sentinel "sentinel monitor mymaster 127.0.0.1 $primary 1
sentinel down-after-milliseconds mymaster 2500
sentinel config-epoch mymaster 3" --sentinel
until ask sentinel replicas mymaster | grep -q "127.0.0.1:$((primary + 1))"; do sleep 0.1; done
sleep 1
kill -TERM "${pids[-1]}"
wait "${pids[-1]}" || true

if [ -n "$services" ]; then
  users=$(mktemp)
  start users $'save ""\nenable-debug-command local' --aclfile "$users"
  must acl setuser shop on '>secret' '~shop:*' '&shop:*' +@all -@dangerous '(%R~report:* +@read)'
  must acl setuser gone off '>secret' +@all
  must acl save
  mv "$users" users.acl
  echo 'aclfile users.acl' >>server.conf
  mkdir -p "$folder/names"
  ask command list | sort >"$folder/names/commands"
  ask config get '*' | sed -n 'p;n' | sort >"$folder/names/directives"
  stop
  rm digest

  for name in mirror switched; do
    start $name-target 'save ""'
    target=$port
    start $name $'save ""\nappendonly yes\nappendfsync always' --mirror-to "127.0.0.1:$target"
    until ask info replication | grep -q 'tern_mirror_state:following'; do sleep 0.1; done
    must set mirrored 1
    [ $name = mirror ] || must tern mirror switch
    # The mirror stores its place now and then.
    sleep 2
    redis-cli -p "$target" shutdown save
    [ $name = switched ] || must set later 2
    stop
    rm digest
  done

  rm -rf "$folder"/{services,switched-target}
  mkdir "$folder/services"
  (cd "$folder/services" && "$services")
fi
cd "$folder"
rm -rf primary replica ./*.log ./*/.*.lock
du -sb "$folder"
