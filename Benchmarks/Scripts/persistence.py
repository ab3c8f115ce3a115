#!/usr/bin/env python3
"""Saving and loading: compares tern-server with redis-server on one dataset.

    Benchmarks/Scripts/persistence.py [--keys N] [--rounds R] [--tern PATH] [--redis PATH] [--dir DIR] [--options "..."]

The dataset (strings, integers, hashes, lists, sets, sorted sets, streams; small ones, and a few large ones) is generated from a seed, sent
to redis-server once, and saved; both servers start from that file. Then, in pairs, round by round:

  load      the time from the start of the process until it answers PING with PONG, less that of an empty start
  save      SAVE on an idle server
  size      of the file
  memory    peak RSS while BGSAVE runs and clients overwrite keys as fast as they can, above that before
  latency   of SET, one at a time, while BGSAVE runs: p99, p99.9, the greatest

Prints a table of the ratios tern / redis, medians over the rounds with least and greatest, with both medians in absolute figures.
Memory of redis-server counts its child: the pages that are the parent's own, by Pss.
"""

import argparse
import os
import random
import shutil
import statistics
import sys
import tempfile
import threading
import time

from resp import Client, encode
from servers import Servers, quantile, spread_text

SEED = 20261


def dataset(keys):
    """Yields encoded commands."""
    rng = random.Random(SEED)
    words = [rng.randbytes(rng.randint(4, 14)).hex().encode() for _ in range(4096)]
    text = [b" ".join(rng.choice(words) for _ in range(rng.randint(3, 40))) for _ in range(2048)]

    def value(low, high):
        return rng.choice(text)[: rng.randint(low, high)] if rng.random() < 0.5 else rng.randbytes(rng.randint(low, high) // 2 + 1)

    strings = 0
    for i in range(keys):
        kind = rng.random()
        if kind < 0.50:
            words_ = ["SET", "string:%d" % strings, value(8, 120)]
            strings += 1
            if rng.random() < 0.2:
                words_ += ["PXAT", 4102444800000 + i]
            yield encode(*words_)
        elif kind < 0.60:
            yield encode("SET", "counter:%d" % i, rng.randrange(10 ** rng.randint(1, 15)))
        elif kind < 0.75:
            fields = []
            for f in range(rng.randint(3, 12)):
                fields += ["field%d" % f, rng.choice(words)]
            yield encode("HSET", "user:%d" % i, *fields)
        elif kind < 0.83:
            yield encode("RPUSH", "queue:%d" % i, *(value(4, 40) for _ in range(rng.randint(2, 12))))
        elif kind < 0.90:
            yield encode("SADD", "tags:%d" % i, *(rng.choice(words) for _ in range(rng.randint(2, 10))))
        elif kind < 0.94:
            yield encode("SADD", "ids:%d" % i, *(rng.randrange(1 << 24) for _ in range(rng.randint(2, 30))))
        elif kind < 0.99:
            members = []
            for m in range(rng.randint(2, 16)):
                members += [rng.randrange(100000) if m & 1 else round(rng.random() * 1000, 3), "member:%d" % rng.randrange(10000)]
            yield encode("ZADD", "board:%d" % i, *members)
        else:
            for e in range(rng.randint(1, 8)):
                yield encode("XADD", "events:%d" % i, "%d-1" % (e + 1), "kind", rng.choice(words), "n", e)
    # A few large ones: together about a twentieth of the elements.
    for big in range(max(1, keys // 500_000)):
        count = min(20_000, max(1000, keys // 50))
        for start in range(0, count, 500):
            part = range(start, start + 500)
            yield encode("HSET", "big:hash:%d" % big, *(w for e in part for w in ("field:%d" % e, rng.choice(words))))
            yield encode("RPUSH", "big:list:%d" % big, *(rng.choice(words) for e in part))
            yield encode("SADD", "big:set:%d" % big, *("member:%d" % e for e in part))
            yield encode("ZADD", "big:zset:%d" % big, *(w for e in part for w in (rng.random() * 1e6, "member:%d" % e)))


def overwrite(port, strings, stop, count):
    """Overwrites strings as fast as it goes, 64 at a time."""
    client = Client(port)
    rng = random.Random(threading.get_ident())
    payload = os.urandom(64).hex().encode()
    while not stop.is_set():
        client.batch([encode("SET", "string:%d" % rng.randrange(strings), payload[: rng.randint(30, 120)]) for _ in range(64)])
        count[0] += 64


def measure_memory(server, strings):
    client = server.client
    stop, counts = threading.Event(), [[0], [0]]
    writers = [threading.Thread(target=overwrite, args=(server.port, strings, stop, count), daemon=True) for count in counts]
    for writer in writers:
        writer.start()
    # Until the sizes of the overwritten keys no longer change.
    time.sleep(min(20, max(2, strings / 125_000)))
    before = server.memory()
    peak = before
    client("BGSAVE")
    started = time.monotonic()
    while int(client.info("persistence")["rdb_bgsave_in_progress"]):
        peak = max(peak, server.memory())
        time.sleep(0.01)
    seconds = time.monotonic() - started
    peak = max(peak, server.memory())
    stop.set()
    for writer in writers:
        writer.join()
    return max(0, peak - before), seconds


def measure_latency(server, strings):
    client = server.client
    rng = random.Random(7)
    latencies = []

    def one():
        piece = encode("SET", "string:%d" % rng.randrange(strings), b"x" * 64)
        started = time.perf_counter_ns()
        client.socket.sendall(piece)
        client.reply()
        return time.perf_counter_ns() - started

    for _ in range(2000):
        one()
    other = Client(server.port)
    # The command that forks is answered when it has: from another connection, as a client would see it.
    trigger = threading.Thread(target=lambda: other("BGSAVE"), daemon=True)
    trigger.start()
    checked = time.monotonic()
    while True:
        latencies.append(one())
        now = time.monotonic()
        if now - checked > 0.05 and not trigger.is_alive():
            checked = now
            if not int(other.info("persistence")["rdb_bgsave_in_progress"]):
                break
    latencies.sort()
    return [quantile(latencies, q) / 1e6 for q in (0.99, 0.999, 1)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=5_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--tern", default=".build/plain/release/tern-server")
    parser.add_argument("--redis", default=shutil.which("redis-server") or "redis-server")
    parser.add_argument("--dir", default=None, help="where the files go; a temporary folder by default")
    parser.add_argument("--options", default="", help="for both servers")
    parser.add_argument("--only", default="load,save,memory,latency")
    parser.add_argument("--file", default=None, help="an RDB file to use instead of a generated dataset")
    arguments = parser.parse_args()
    options = arguments.options.split()
    only = arguments.only.split(",")
    work = tempfile.mkdtemp(prefix="persistence-", dir=arguments.dir)
    binaries = {"tern": os.path.abspath(arguments.tern), "redis": arguments.redis}
    running = Servers()

    def start(name, directory):
        return running.start(binaries[name], options, directory=directory, interval=0.002)

    try:
        source = os.path.join(work, "dump.rdb")
        if arguments.file:
            shutil.copy(arguments.file, source)
        else:
            server = start("redis", work)
            begun = time.monotonic()
            server.client.pipeline(dataset(arguments.keys), depth=2000)
            server.client("SAVE")
            print("%d keys generated and saved in %.1f s, %.1f MB" % (arguments.keys, time.monotonic() - begun, os.path.getsize(source) / 1e6), file=sys.stderr)
            running.stop()
        # About half of the keys, which are chosen at random: overwritten keys exist.
        strings = max(1, arguments.keys * 49 // 100)
        directories = {}
        empty = {}
        for name in binaries:
            directories[name] = os.path.join(work, name)
            os.mkdir(directories[name])
            starts = []
            for _ in range(3):
                server = start(name, directories[name])
                starts.append(server.start_seconds)
                running.stop()
            empty[name] = statistics.median(starts)
        results = {}

        def note(what, unit, name, figure):
            results.setdefault((what, unit), {}).setdefault(name, []).append(figure)

        for round_ in range(arguments.rounds):
            # Whoever goes first has the colder file cache: in turns.
            for name in (("tern", "redis") if round_ % 2 == 0 else ("redis", "tern")):
                path = os.path.join(directories[name], "dump.rdb")
                shutil.copy(source, path)
                server = start(name, directories[name])
                note("load time", "s", name, max(0.001, server.start_seconds - empty[name]))
                note("memory after loading", "MB", name, server.memory() / 1e6)
                if "save" in only:
                    begun = time.monotonic()
                    server.client("SAVE")
                    note("save time (SAVE)", "s", name, time.monotonic() - begun)
                    note("file size", "MB", name, os.path.getsize(path) / 1e6)
                if "latency" in only:
                    p99, p999, worst = measure_latency(server, strings)
                    note("SET p99 while saving", "ms", name, p99)
                    note("SET p99.9 while saving", "ms", name, p999)
                    note("SET max while saving", "ms", name, worst)
                if "memory" in only:
                    extra, seconds = measure_memory(server, strings)
                    note("extra memory, overwriting", "MB", name, max(0.1, extra / 1e6))
                    note("BGSAVE time, overwriting", "s", name, seconds)
                running.stop()
            print("round %d of %d done" % (round_ + 1, arguments.rounds), file=sys.stderr)
        print("%d keys, %d rounds; medians (least-greatest)" % (arguments.keys, arguments.rounds))
        print()
        print("| | tern / redis | tern | redis |")
        print("|---|---|---|---|")
        for (what, unit), figures in results.items():
            ratios = [a / b for a, b in zip(figures["tern"], figures["redis"])]
            print("| %s | %s | %.3f %s | %.3f %s |" % (
                what, spread_text(ratios), statistics.median(figures["tern"]), unit, statistics.median(figures["redis"]), unit))
    finally:
        running.stop()
        shutil.rmtree(work, ignore_errors=True)


if __name__ == "__main__":
    main()
