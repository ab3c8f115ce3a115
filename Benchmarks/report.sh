#!/usr/bin/env bash
# Measures tern-server next to Valkey 9.1 and Redis 8.8, in one run on one machine, and writes a report with charts.
#
#   Benchmarks/report.sh [--quick | --short | --full] [--documentation] [--out DIRECTORY] [--a TERN_SERVER] [--b PEER[,PEER]]
#
# Runs the main scripts of this folder, and writes report.md, charts and CSV files to DIRECTORY (default: benchmark-report). If one script fails,
# the others still run. Throughput, memory, waits, durable writes and failovers are compared with all peers, and the rest with the first.
# The writes that are lost under faults and the service's zones need root, for network namespaces. Otherwise the service runs on loopback.
#
# Without --b, micromamba installs the peers and etcd from conda-forge into .build/peers. The rows of Swift need tern-writer, tern-service,
# tern-budget and tern-jobs next to TERN_SERVER, and the service needs Valkey as the first peer. Without --b and --postgres, it also installs PostgreSQL
# and builds PostgresService.
#
#   (no option)      more than two hours
#   --short          fewer rounds and smaller sizes: about 85 minutes after the build
#   --full           also the parts that Measurements.md leaves out, and 10 million keys and elements in stress.py: an hour more
#   --quick          only checks that everything works
#   --again PATTERN  runs only the parts whose headings match, and keeps the others of an existing report
#   --postgres PATH  a built PostgresService
#   --baseline PATH  tern-service with another version of Tern, for the part "A service on loopback"
#   --remark TEXT    follows the date and commit of each part, such as "test build"
#   --documentation  also updates these parts in Benchmarks/Measurements.md, and the figures of README.md
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. Samples/setup.sh
answer_help "${1:-}" "$tern_root/Benchmarks/report.sh"

quick=no short=no full=no documentation=no out=benchmark-report a="" b="" again="" postgres="" baseline="" remark=""
while [ $# -gt 0 ]; do
  case "$1" in
    --quick) quick=yes && shift ;;
    --short) short=yes && shift ;;
    --full) full=yes && shift ;;
    --documentation) documentation=yes && shift ;;
    --again) again=$2 && shift 2 ;;
    --postgres) postgres=$2 && shift 2 ;;
    --baseline) baseline=$2 && shift 2 ;;
    --remark) remark=$2 && shift 2 ;;
    --out) out=$2 && shift 2 ;;
    --a) a=$2 && shift 2 ;;
    --b) b=$2 && shift 2 ;;
    *) fail "unknown option: $1" ;;
  esac
done
need_packages redis-server redis-tools python3
if [ -z "$a" ]; then
  need_swift
  need_build_packages
  build_programs release tern-server tern-writer tern-service tern-budget tern-jobs
  a=$binaries/tern-server
fi
# conda_package NAME SPECIFICATION: each has its own folder, so that their dependencies cannot conflict.
conda_package() {
  [ ! -x ".build/peers/$1/bin/$1" ] || return 0
  command -v micromamba >/dev/null 2>&1 || fail "micromamba is missing. Install it, or name the servers to compare with by --b."
  micromamba create -q -y -p "$PWD/.build/peers/$1" --override-channels -c conda-forge "$2"
}
if [ -z "$b" ] && [ -z "$postgres" ] && [ -x "$(dirname "$a")/tern-service" ]; then
  need_swift
  need_packages postgresql libpq-dev pkg-config
  swift build --package-path Benchmarks -c release --product PostgresService
  postgres=Benchmarks/.build/release/PostgresService
fi
durable=() etcd=()
if [ -z "$b" ]; then
  conda_package valkey-server valkey-server=9.1
  conda_package redis-server redis-server=8.8
  conda_package etcd etcd
  b=$PWD/.build/peers/valkey-server/bin/valkey-server,$PWD/.build/peers/redis-server/bin/redis-server
  etcd=(--etcd .build/peers/etcd/bin/etcd)
  durable+=("${etcd[@]}")
fi
first=${b%%,*} programs=$(dirname "$a")
[ ! -x "$programs/tern-writer" ] || durable+=(--writer "$programs/tern-writer")
mkdir -p "$out"

compare=() light=(--pipelines "1 16 64") commands=() memory=() persistence=() replication=(--only fullsync) stress=(--locks --awake --rounds 5) scale=() scripts=()
large=(--tests "set get" --pipelines "1 16" --sizes "65536 1048576" --keys 200 --rounds 5) loops=() service=() pairs=() sizing=() variants=() faults=(--minutes 4) sweep=() failover=(--durability quorum)
silent=() lists=(--tenfold) shards=()
if [ "$full" = yes ]; then stress+=(--keys 10000000 --elements 10000000); fi
if [ "$short" = yes ]; then
  compare=(--tests "set get incr lpush rpop sadd hset spop zadd zpopmin xadd lrange_100 mset" --pipelines "1 16 64" --rounds 5 --seconds 0.3)
  large+=(--seconds 0.3) failover+=(--rounds 3) commands=(--rounds 3) durable+=(--seconds 1.5)
  pairs=(--seconds 2 --rounds 3)
  service=(--seconds 1.5 --rounds 3) variants=(--seconds 1) faults=(--minutes 2) sweep=(--counts 1 4 16 128 129 513 10000 --sizes 1 16 65 1000 4096)
  memory=(--elements 1000000) persistence=(--keys 1000000 --rounds 3) shards=(--records 100000)
  stress+=(--keys 300000 --elements 300000 --expiring 100000 --idle 1)
fi
if [ "$quick" = yes ]; then
  compare=(--quick) light=(--quick --tests "set get" --pipelines 16) stress+=(--quick --rounds 1) scale=(--quick) memory=(--only "string, 16 + 32 B" "small hash") persistence=(--keys 50000 --rounds 1)
  pairs=(--rounds 1 --seconds 0.3 --latency-seconds 0.5 --records 2000)
  service=(--rounds 1 --seconds 0.5 --rows A B E T --records 2000) sizing=(--records 10000) faults=(--minutes 0.2) sweep=(--counts 1 --sizes 65)
  replication+=(--size 32mb --rounds 1) commands=(--only "^[GS]ET " --rounds 1)
  large+=(--rounds 1 --seconds 0.1) loops=(--rounds 1) failover+=(--rounds 1) durable+=(--rounds 1 --seconds 1.5) scripts=(--rounds 1)
  silent=(--rounds 1) lists=(--articles 10000 --rounds 1) shards=(--records 10000)
fi

status=0
part() { # heading charts command…
  local heading=$1 charts=$2 chart started=$SECONDS
  shift 2
  [[ $heading =~ ${again:-.} ]] || return 0
  awk -v heading="## $heading" '/^## / { skips = $0 == heading } !skips' "$out/report.md" >"$out/part"
  mv "$out/part" "$out/report.md"
  note "$heading: $*"
  for chart in $charts; do rm -f "$out/$chart"; done
  if ! "$@" >"$out/part"; then
    status=1
    printf '\n(This part failed.)\n' >>"$out/part"
  fi
  {
    printf '\n## %s\n\n*%s*\n\n' "$heading" "$taken"
    for chart in $charts; do [ ! -e "$out/$chart" ] || printf '![%s](%s)\n\n' "$heading" "$chart"; done
  } >>"$out/report.md"
  # Tables are Markdown; other output is shown unchanged.
  if grep -q '^|---' "$out/part"; then cat "$out/part"; else printf '```\n%s\n```\n' "$(cat "$out/part")"; fi >>"$out/report.md"
  rm -f "$out/part"
  note "$heading: $((SECONDS - started)) s"
}

taken="$(date -u +%F), commit $(git rev-parse --short HEAD 2>/dev/null || echo unknown)${remark:+, $remark}."
if [ -z "$again" ] || [ ! -e "$out/report.md" ]; then printf '# tern-server beside its peers\n' >"$out/report.md"; fi
if [ -x "$programs/tern-service" ]; then
  service=(python3 Benchmarks/Scripts/service.py --service "$programs/tern-service" "${service[@]}")
  zones=() peers=(--valkey "$first" ${postgres:+--postgres "$postgres"})
  if [ "$(id -u)" = 0 ]; then need_packages iproute2 && zones=(--round-trip 1); fi
  variants=("${service[@]}" --no-local "${variants[@]}")
  pairs=(python3 Benchmarks/Scripts/like_for_like.py --service "$programs/tern-service" "${pairs[@]}")
  part "A service" "" "${pairs[@]}" "${zones[@]}" "${peers[@]}"
  part "A service on a slower disk" "" "${pairs[@]}" "${zones[@]}" "${peers[@]}" --sync 2 --mixes A T
  [ "$(id -u)" != 0 ] || part "A service's round trips" "" "${service[@]}" "${peers[@]}" --counts --records 10000
  part "A service on loopback" "" "${variants[@]}" --valkey "$first" ${baseline:+--baseline "$baseline"}
  variants+=("${zones[@]}" --rows A B E)
  part "A service with rich records" "" "${variants[@]}" --valkey "$first" --rich
  part "A service with uniform keys" "" "${variants[@]}" --valkey "$first" --uniform
  part "A service with ten times the records" "" "${variants[@]}" --tenfold
  part "Sizing" "" python3 Benchmarks/Scripts/sizing.py --service "$programs/tern-service" "${sizing[@]}"
fi
part "Throughput, CPU and latency" "compare.svg compare-settings.svg" python3 Benchmarks/Scripts/compare.py --a "$a" --b "$b" --out "$out" "${compare[@]}"
part "Large values" "" python3 Benchmarks/Scripts/compare.py --a "$a" --b "$b" "${large[@]}"
part "Every command" "" python3 Benchmarks/Scripts/commands.py --a "$a" --b "$first" --out "$out" "${commands[@]}"
part "Memory" memory.svg python3 Benchmarks/Scripts/memory.py --a "$a" --b "$b" --out "$out" "${memory[@]}"
part "Memory of collections" "" python3 Benchmarks/Scripts/sweep.py --a "$a" --b "$b" --out "$out" "${sweep[@]}"
part "Saving and loading (redis stands for $(basename "$first"))" "" python3 Benchmarks/Scripts/persistence.py --tern "$a" --redis "$first" "${persistence[@]}"
part "Durable writes" "" python3 Benchmarks/Scripts/durable.py --a "$a" --b "$b" "${durable[@]}"
part "Scripts" "" python3 Benchmarks/Scripts/scripts.py --calls --a "$a" --b "$first" "${scripts[@]}"
[ ! -x "$programs/tern-budget" ] || part "Threads" "" "$programs/tern-budget" --threads
part "Failover" "" python3 Benchmarks/Scripts/failover.py --tern "$a" --peers "$b" "${failover[@]}"
part "What other clients wait" stress.svg python3 Benchmarks/Scripts/stress.py --a "$a" --b "$b" --out "$out" "${stress[@]}"
[ "$(id -u)" != 0 ] || part "Faults" "" Tests/soak.sh --tern "$a" --modes quorum,redis "${faults[@]}"
[ "$(id -u)" != 0 ] ||
  part "A silent leader" "" python3 Benchmarks/Scripts/silent_leader.py --tern "$a" --valkey "$first" "${etcd[@]}" "${silent[@]}"
[ -z "$postgres" ] || part "Lists" "" python3 Benchmarks/Scripts/lists.py --program "$programs/tern-budget" "${lists[@]}"
[ ! -x "$programs/tern-jobs" ] ||
  part "Shards" "" python3 Benchmarks/Scripts/shards.py --client "$programs/tern-jobs" --server "$first" "${shards[@]}"
if [ "$full" = yes ] || [ "$quick" = yes ]; then
  part "Throughput with a client that costs little" compare-light.svg \
    python3 Benchmarks/Scripts/compare.py --light --a "$a" --b "$b" --out "$out" "${light[@]}"
  part "Several event loops" "" python3 Benchmarks/Scripts/loops.py --a "$a" --b "$first" "${loops[@]}"
  part "Full sync (redis stands for $(basename "$first"))" "" python3 Benchmarks/Scripts/replication.py --tern "$a" --redis "$first" "${replication[@]}"
  # This script adds its charts itself.
  part "Scale" "" python3 Benchmarks/Scripts/scale.py --a "$a" --b "$first" --out "$out" "${scale[@]}"
fi
if [ "$documentation" = yes ]; then
  python3 Benchmarks/Scripts/summary.py "$out"
fi
note "the report is $out/report.md"
exit "$status"
