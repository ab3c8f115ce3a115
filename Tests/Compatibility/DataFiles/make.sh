#!/usr/bin/env bash
# Writes the files of small servers into a folder, from where OlderFilesTests start servers again.
#
#   Tests/Compatibility/DataFiles/make.sh TERN_SERVER FOLDER [SERVICES [RECORDS [ORDERS [ACCOUNTS [PROJECTS [VALUES]]]]]]
#
# Each folder was written by the programs of its commit. SERVICES is services.swift, built there as the main file of Samples/Trio. Without it,
# only the files that b95f921 had are written. RECORDS is records.swift, built as the main file of Samples/Embedding. Without it, only the
# files that 0161af38 had are written. ORDERS is orders.swift, built like SERVICES, for the files that 929bcfcd has added.
# ACCOUNTS is accounts.swift, built like SERVICES, for those that c48d2730 has added.
# PROJECTS is projects.swift, built like SERVICES, for those that ede58a99 has added.
# VALUES is values.swift, built like SERVICES, for those that c7d93488 has added.
# After c7d93488, Trio and Embedding are only in Tests/Processes.
#
#   git worktree add ../old 2de9dd34
#   cp Tests/Compatibility/DataFiles/services.swift ../old/Samples/Trio/main.swift && cp Tests/Compatibility/DataFiles/records.swift ../old/Samples/Embedding/main.swift
#   for product in tern-server Trio Embedding; do swift build --package-path ../old --product $product; done
#   Tests/Compatibility/DataFiles/make.sh ../old/.build/debug/tern-server Tests/Compatibility/DataFiles/2de9dd34 ../old/.build/debug/{Trio,Embedding}
set -euo pipefail
services=${3:+$(realpath "$3")}
records=${4:+$(realpath "$4")}
orders=${5:+$(realpath "$5")}
accounts=${6:+$(realpath "$6")}
projects=${7:+$(realpath "$7")}
values=${8:+$(realpath "$8")}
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

fill_modules() {
  must json.set bike:1 '$' '{"name":"Trail bike","price":900,"kind":"mountain","shape":[1,0],"parts":{"bell":null,"new":true,"kg":12.5}}'
  must json.set bike:2 '$' '{"name":"City bike","price":400,"kind":"road","shape":[0,1]}'
  must hset shop:1 city Palermo place 13.361389,38.115556
  must ft.create bikes on json prefix 1 bike: schema '$.name' as name text '$.price' as price numeric sortable '$.kind' as kind tag \
    '$.shape' as shape vector hnsw 6 type float32 dim 2 distance_metric l2
  must ft.create shops on hash prefix 1 shop: schema city text place geo
  must ft.aliasadd cycles bikes
  must bf.reserve seen 0.01 4
  must bf.madd seen a b c d e f
}

# What follows `fill_modules` in a log.
change_modules() {
  must json.numincrby bike:1 '$.price' -50
  must ft.alter shops schema add owner tag
  must hset shop:1 owner ada
  must bf.add seen later
}

# The last member has some of these changes in its snapshot. The others have all in their logs.
share_users() {
  must acl setuser shop on '>secret' '~shop:*' +@all
  must acl setuser gone on '>secret' +@all
  must bgrewriteaof
  until ask info persistence | grep -q 'aof_rewrite_in_progress:0'; do sleep 0.1; done
  must acl deluser gone
  must acl setuser late on '>secret' +@all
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

if [ -n "$records" ]; then
  # A snapshot at the start of the log, and commands after it.
  start modules $'save ""\nappendonly yes\nappendfsync always\nenable-debug-command local'
  fill_modules
  must bgrewriteaof
  until ask info persistence | grep -q 'aof_rewrite_in_progress:0'; do sleep 0.1; done
  change_modules
  stop

  # The backup has a snapshot, and a log that ends with a mistake. The moment before that is in the file `moment`.
  rm -rf "$folder/backup"
  start backed-up $'save ""\nenable-debug-command local'
  fill
  fill_modules
  must shutdown save
  wait "${pids[-1]}" || true
  mkdir -p "$folder/backup/place"
  "$server" server.conf --port "$port" --tern-backup-dir "$folder/backup/place" >"$folder/backed-up.log" 2>&1 &
  pids+=($!)
  until grep -qs . "$folder"/backup/place/*; do sleep 0.1; done
  sleep 2
  change_modules
  ask debug digest >"$folder/backup/digest-at-moment"
  sleep 1
  date -u +%Y-%m-%dT%H:%M:%SZ >"$folder/backup/moment"
  sleep 1
  must del string
  stop
  mv digest "$folder/backup"

  # Three members that have found each other, and were stopped one after the other.
  members=("127.0.0.1:$((port + 1))" "127.0.0.1:$((port + 2))" "127.0.0.1:$((port + 3))")
  for number in 0 1 2; do
    start "discovered-$number" $'save ""\nappendonly yes\nappendfsync always\ntern-forward yes\nenable-debug-command local' --tern-join "${members[@]}"
  done
  until [ "$(ask set founded 1)" = OK ]; do sleep 0.1; done
  [ -z "$accounts" ] || share_users
  fill
  sleep 2
  ask debug digest >"$folder/discovered-0/digest"
  for pid in "${pids[@]: -3}"; do
    kill -TERM "$pid"
    wait "$pid" || true
  done

  # One of them after it has lost its log. Only then does the file with its promise have version 3.
  rm -rf "$folder/owing"
  cp -R "$folder/discovered-2" "$folder/owing"
  cd "$folder/owing"
  rm tern-quorum.origin appendonlydir/*.incr.aof
  "$server" server.conf --port "$port" --tern-join "${members[@]}" >"$folder/owing.log" 2>&1 &
  pids+=($!)
  until grep -q '^owed' tern-quorum.state && ask ping >/dev/null 2>&1; do sleep 0.1; done
  kill -TERM "${pids[-1]}"
  wait "${pids[-1]}" || true
  rm -rf tern-aside

  rm -rf "$folder/records"
  mkdir "$folder/records"
  (cd "$folder/records" && "$records")
fi

if [ -n "$orders" ]; then
  # Three members with filler, boot records and receipts.
  rm -rf "$folder"/crashed-?
  (cd "$folder" && "$orders")

  # One shard has all slots, so that one file has all keys.
  server=redis-server start redis-cluster $'save ""\ncluster-enabled yes\ncluster-announce-ip 127.0.0.1'
  must cluster addslotsrange 0 16383
  until ask cluster info | grep -q cluster_state:ok; do sleep 0.1; done
  "$orders" "127.0.0.1:$port"
  [ -z "$accounts" ] || "$accounts" "127.0.0.1:$port"
  [ -z "$projects" ] || "$projects" "127.0.0.1:$port"
  must shutdown save
  wait "${pids[-1]}" || true
  rm nodes.conf server.conf
fi

if [ -n "$accounts" ]; then
  rm -rf "$folder/accounts"
  mkdir "$folder/accounts"
  (cd "$folder/accounts" && "$accounts")
fi

if [ -n "$projects" ]; then
  rm -rf "$folder/projects"
  mkdir "$folder/projects"
  (cd "$folder/projects" && "$projects")

  # Three voters and a non-voter stop one after the other. The first voter loses its seat, and the last returns it.
  members=("127.0.0.1:$((port + 1))" "127.0.0.1:$((port + 2))" "127.0.0.1:$((port + 3))")
  for number in 0 1 2; do
    start "seats-$number" $'save ""\nappendonly yes\ntern-forward yes' --tern-join "${members[@]}"
  done
  until [ "$(ask set founded 1)" = OK ]; do sleep 0.1; done
  start non-voter $'save ""\nappendonly yes\ntern-forward yes\ntern-votes no' --tern-join "${members[@]}"
  until [ "$(ask set joined 1)" = OK ]; do sleep 0.1; done
  sleep 2
  for pid in "${pids[-1]}" "${pids[@]: -4:3}"; do
    kill -TERM "$pid"
    wait "$pid" || true
  done
  grep -q 'gets the seat of' "$folder/seats-2.log"
fi

if [ -n "$values" ]; then
  rm -rf "$folder/values"
  mkdir "$folder/values"
  (cd "$folder/values" && "$values")

  # A log, and the snapshot of a clean stop beside it.
  start both $'appendonly yes\nenable-debug-command local'
  fill
  stop

  # A replica that was promoted, and could not rewrite its configuration.
  start promoted $'appendonly yes\nenable-debug-command local' --replicaof 127.0.0.1 7000
  kill -TERM "${pids[-1]}"
  wait "${pids[-1]}" || true
  "$server" --port "$port" --appendonly yes --enable-debug-command local --replicaof 127.0.0.1 7000 >"$folder/promoted.log" 2>&1 &
  pids+=($!)
  until [ "$(ask replicaof no one 2>/dev/null)" = OK ]; do sleep 0.1; done
  ask config rewrite >/dev/null
  fill
  stop
  test -s dump.rdb.role
fi
cd "$folder"
# With its origin, a member would notice that the tests have copied its directory. They start it as an upgrade in place does.
rm -rf primary replica backed-up ./*.log ./*/.*.lock ./*/tern-quorum.origin
du -sb "$folder"
