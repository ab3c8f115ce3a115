#!/usr/bin/env python3
"""A service with three instances and 100 000 records: with Tern embedded, and on three Valkey servers. All share this machine and its disk.

  Benchmarks/Scripts/service.py --service TERN_SERVICE --valkey VALKEY_SERVER [--rounds 3] [--seconds 3] [--tasks 16]

The instances are Benchmarks/Programs/Service, with the same code and the same JSON on both sides. Each runs `--tasks` tasks, which choose records by
Zipf's distribution, as YCSB does. Writes count when two of three nodes have synced them. On Valkey, reads go to the primary, the index is a sorted
set for each owner, and an update is GET, SET IFEQ and WAITAOF. Prints medians as a table (Markdown); ratios are taken within a round.
"""

import argparse
import collections
import itertools
import os
import statistics
import subprocess
import sys

from durable import trio
from servers import exit_on_sigterm, kill, machine, spawn, spread_text, version_of

MIXES = {"A": "half gets, half updates", "B": "gets, 5 % updates", "E": "pages of 1 to 20, 5 % inserts"}
VALKEY, LINEARIZABLE, LOCAL = "Valkey", "Tern, linearizable reads", "Tern, local reads"


def order(instances, *words):
    """The operations of all instances, by their microseconds."""
    for instance in instances:
        print(*words, file=instance.stdin)
    counts = collections.Counter()
    for instance in instances:
        line = instance.stdout.readline() or sys.exit("an instance has failed")
        counts.update({int(time): int(count) for time, count in (pair.split(":") for pair in line.split())})
    return counts


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True)
    parser.add_argument("--valkey", type=os.path.abspath, required=True)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--tasks", type=int, default=16, help="of each instance")
    arguments = parser.parse_args()
    exit_on_sigterm()
    seen = collections.defaultdict(list)

    def measure(name, instances):
        for mix in MIXES:
            counts = order(instances, mix, arguments.tasks, arguments.seconds, int(name != LOCAL))
            times, total = sorted(counts), counts.total()
            p99 = next(time for time, done in zip(times, itertools.accumulate(map(counts.get, times))) if done >= total * 0.99)
            seen[mix, name].append((total / arguments.seconds, p99 / 1000))
            print("%s, %s: %.0f a second, p99 %.2f ms" % (mix, name, *seen[mix, name][-1]), file=sys.stderr, flush=True)

    for _ in range(arguments.rounds):
        with trio("swift", arguments.service, arguments.service) as (cluster, primary):
            order([cluster.processes["node", primary]], "load")
            for name in (LINEARIZABLE, LOCAL):
                measure(name, [cluster.processes["node", host] for host in "abc"])
        with trio("redis", arguments.valkey) as (cluster, primary):
            pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None, text=True, bufsize=1)
            instances = [spawn([arguments.service, "--valkey", cluster.node(primary)[1]], **pipes) for _ in range(3)]
            try:
                order(instances[:1], "load")
                measure(VALKEY, instances)
            finally:
                kill(*instances)
    print("Valkey %s; %d tasks on each instance. %d rounds of %g s; medians (least-greatest). %s.\n"
          % (version_of(arguments.valkey), arguments.tasks, arguments.rounds, arguments.seconds, machine()))
    print("| mix | store | operations a second | p99 ms | ratio |\n|---|---|---|---|---|")
    for (mix, text), name in itertools.product(MIXES.items(), (LINEARIZABLE, LOCAL, VALKEY)):
        rate, p99 = map(statistics.median, zip(*seen[mix, name]))
        ratio = "1" if name == VALKEY else spread_text([own[0] / other[0] for own, other in zip(seen[mix, name], seen[mix, VALKEY])])
        print("| %s: %s | %s | %.0f | %.1f | %s |" % (mix, text, name, rate, p99, ratio))


if __name__ == "__main__":
    main()
