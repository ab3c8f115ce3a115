#!/usr/bin/env python3
"""What `io-threads` gains: compares several event loops with one, for tern-server and for redis-server.

  Benchmarks/Scripts/loops.py [--a SERVER] [--b SERVER] [--loops 2] [--rounds 5]

The light client (pipeline.c) sends GETs over 50 connections to four servers in turn. Ratios are taken within a round. The client needs a
core too, so a machine with no more cores than loops shows what the loops cost rather than what they gain.

The second table is an estimate for larger machines. One loop is measured under a meter (locks.py). N loops cannot answer more than N times
what one does, and not more than fits into the lock. Moving the lock and the data between cores takes time too, so this is an upper bound.
"""

import argparse
import statistics
import tempfile

import locks
from servers import Servers, add_server_options, compiled, exit_on_sigterm, machine, output_of, servers_of, spread_text, version_of

CONNECTIONS, KEYS = 50, 10_000
# Requests of one run, by the depth of the pipeline.
REQUESTS = {1: 100_000, 16: 1_000_000}


def run(client, server, depth):
    """Requests a second, and the server's nanoseconds of processor time for one."""
    before = server.cpu()
    output = output_of([client, server.port, CONNECTIONS, depth, REQUESTS[depth], KEYS, "GET", "key:__rand_int__"])
    return float(output.split()[0]), (server.cpu() - before) * 1e9 / REQUESTS[depth]


def compare(client, pairs, arguments):
    """Returns the processor time of a request on the first server with one loop, by depth."""
    print("\n| %d loops / 1 loop | `-P` | requests a second | CPU |\n|---|---|---|---|" % arguments.loops)
    cpu = {}
    for depth in REQUESTS:
        rounds = [[[run(client, server, depth) for server in pair] for pair in pairs.values()] for _ in range(arguments.rounds)]
        for i, label in enumerate(pairs):
            ratios = [spread_text([figures[i][1][what] / figures[i][0][what] for figures in rounds]) for what in (0, 1)]
            print("| %s | %d | %s | %s |" % (label, depth, *ratios), flush=True)
        cpu[depth] = statistics.median(figures[0][0][1] for figures in rounds)
    return cpu


def estimate(client, server, cpu, arguments):
    print("\n| `-P` | CPU of a request, ns | under the lock, ns | estimate: at most, 8 loops / 1 | 16 loops / 1 |\n|---|---|---|---|---|")
    for depth, count in REQUESTS.items():
        held = []
        for _ in range(arguments.rounds):
            server.meter.begin()
            run(client, server, depth)
            held.append(server.meter.end().cpu / count)
        locked = statistics.median(held)
        print("| %d | %.0f | %.0f | %.1f | %.1f |" % (depth, cpu[depth], locked, *(min(loops, cpu[depth] / locked) for loops in (8, 16))))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--loops", type=int, default=2)
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    exit_on_sigterm()
    paths, labels = servers_of(arguments)
    print("%s beside %s %s; %s" % (labels[0], labels[1], version_of(paths[1]), machine()))

    def start(path, loops, meter=None):
        options = ["--io-threads", str(loops), "--io-threads-do-reads", "yes"] + arguments.options.split()
        server = servers.start(path, options, meter=meter)
        server.fill(KEYS)
        return server

    with Servers() as servers, tempfile.TemporaryDirectory() as folder:
        client = compiled("pipeline.c", folder)
        cpu = compare(client, {label: (start(path, 1), start(path, arguments.loops)) for label, path in zip(labels, paths)}, arguments)
        if meter := locks.meter():
            estimate(client, start(paths[0], 1, meter), cpu, arguments)


if __name__ == "__main__":
    main()
