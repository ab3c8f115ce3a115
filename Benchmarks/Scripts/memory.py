#!/usr/bin/env python3
"""Bytes of memory a key or an element, of tern-server and of other servers, and the ratio to the best of those.

  Benchmarks/Scripts/memory.py --a PATH_TO_TERN_SERVER [--b PEER[,PEER]] [--only NAME …] [--elements N] [--out DIRECTORY]

Each dataset is loaded into a server of its own. What is counted is the growth of the resident
set (VmRSS) from the empty server to the loaded one, over the number of elements (of keys, for strings). The small collections have 10
elements each, the large one has all of them under one key. The servers run without persistence, on loopback.

Two more tables have strings: at other numbers of keys, since hash tables grow in steps, and some seconds after half of the keys were deleted or
have changed their size. For that, the peers get `activedefrag yes` with low thresholds.

Prints tables (Markdown); --out writes memory.md, memory.csv and memory.svg.
"""

import argparse
import os
import statistics
import sys
import time

import chart
from resp import ReplyError, encode
from servers import Servers, add_server_options, exit_on_sigterm, machine, servers_of, title_of, write_report

# jemalloc gives pages back within ten seconds.
CHURN_SECONDS = 15


def strings(n):
    for i in range(n):
        yield encode("SET", "key:%012d" % i, "x" * 32)


def grouped(command, per_key, value):
    """`value(i)`: the words that one element adds. Commands of up to 50 elements."""

    def generate(n):
        step = min(per_key, 50)
        for first in range(0, n, step):
            words = [command, "key:%012d" % (first // per_key)]
            for i in range(first, min(first + step, n)):
                words += value(i)
            yield encode(*words)

    return generate


def datasets(elements):
    text = "%016d"
    kinds = {
        "list": ("RPUSH", lambda i: ["element:" + text % i]),
        "set": ("SADD", lambda i: ["member:" + text % i]),
        "set of integers": ("SADD", lambda i: [i * 7]),
        "hash": ("HSET", lambda i: ["field:%010d" % i, "value:" + text % i]),
        "sorted set": ("ZADD", lambda i: [(i * 7919) % 1000003, "member:" + text % i]),
    }
    yield "string, 16 + 32 B", elements, strings
    for name, (command, value) in kinds.items():
        yield "small " + name, elements, grouped(command, 10, value)
        yield "large " + name, elements, grouped(command, 1 << 40, value)

    def stream(n):
        for i in range(n):
            yield encode("XADD", "stream", "%d-0" % (i + 1), "sensor", "s%06d" % (i % 1000), "value", str(i * 31 % 10007))

    yield "stream", elements // 2, stream


def churn(elements):
    def change(command, *value, step=2):
        return lambda: (encode(command, "key:%012d" % i, *value) for i in range(0, elements, step))

    yield "half of the keys deleted", elements, strings, change("DEL")
    yield "half of the values grown to 100 B", elements, strings, change("SET", "y" * 100)
    yield "half of the values shrunk to 4 B", elements, strings, change("SET", "four")
    yield "all keys deleted", elements, strings, change("DEL", step=1)


def measure(paths, options, count, generate, change=None):
    """Bytes an element, for each server."""
    with Servers() as servers:
        for path in paths:
            servers.start(path, options).client.batch([encode("SET", "warm", "up"), encode("DEL", "warm")])
        time.sleep(0.3)
        before = [server.resident() for server in servers]
        commands = [*generate(count), *(change() if change else [])]
        for server in servers:
            server.client.pipeline(commands, depth=500)
            if change:
                try:
                    server.client("CONFIG", "SET", "activedefrag", "yes", "active-defrag-ignore-bytes", "1mb", "active-defrag-cycle-min", 25)
                except ReplyError as error:
                    print("%s: %s" % (server.path, error), file=sys.stderr)
        time.sleep(CHURN_SECONDS if change else 0.5)
        return [(server.resident() - empty) / count for server, empty in zip(servers, before)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--only", nargs="*", help="names of datasets")
    parser.add_argument("--elements", type=int, default=1_000_000, help="of each dataset; of the stream, half as many")
    parser.add_argument("--out", default=None, help="a directory for the table, the figures and the chart")
    arguments = parser.parse_args()
    exit_on_sigterm()
    paths, names = servers_of(arguments, several=True)
    header = "Resident bytes an element (of strings: a key); the ratio is %s. %s." % (title_of(paths), machine())
    others = [("string, %d %%" % share, arguments.elements * share // 100, strings) for share in (60, 80, 120, 150)]
    lines, rows = [header], []
    for heading, cases in (("dataset", datasets(arguments.elements)), ("other numbers of keys", others),
                           ("%d s after churn" % CHURN_SECONDS, churn(arguments.elements))):
        lines += ["", "| %s | elements | %s | ratio |" % (heading, " | ".join(names)), "|---" * (3 + len(names)) + "|"]
        for name, count, *steps in cases:
            if arguments.only and name not in arguments.only:
                continue
            sizes = measure(paths, arguments.options.split(), count, *steps)
            rows.append([name, count, *sizes, sizes[0] / min(sizes[1:])])
            lines.append("| %s | %d | %s | %.2f |" % (name, count, " | ".join("%.1f" % size for size in sizes), rows[-1][-1]))
            print(lines[-1], file=sys.stderr, flush=True)
        if heading == "dataset" and rows:
            lines.append("| geometric mean |%s %.2f |" % (" |" * (1 + len(names)), statistics.geometric_mean(row[-1] for row in rows)))
    if write_report(arguments.out, "memory", "\n".join(lines), ["dataset", "elements", *names, "ratio"], rows):
        panels = [("ratio", 1, [(row[0], [("ratio", *[row[-1]] * 3)]) for row in rows]),
                  ("bytes an element", None, [(row[0], [(name, size, size, size) for name, size in zip(names, row[2:])]) for row in rows])]
        chart.bars(os.path.join(arguments.out, "memory.svg"), "Memory", header, panels)


main()
