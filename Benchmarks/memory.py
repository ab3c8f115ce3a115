#!/usr/bin/env python3
"""Bytes of memory a key or an element, of tern-server and of the real redis-server, and their ratio.

  Benchmarks/memory.py --a PATH_TO_TERN_SERVER [--b redis-server] [--only NAME …] [--elements N] [--out DIRECTORY]

Each dataset is loaded into a server of its own, first into one, then into the other. What is counted is the growth of the resident
set (VmRSS) from the empty server to the loaded one, over the number of elements (of keys, for strings). The small collections have 10
elements each, the large one has all of them under one key. Both servers run without persistence, on loopback.

Prints a table (Markdown); --out writes memory.md, memory.csv and memory.svg.
"""

import argparse
import os
import sys
import time

import chart
from resp import encode
from servers import Server, machine, names_of, write_report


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


def measure(path, count, generate):
    with Server(path) as server:
        server.client.batch([encode("SET", "warm", "up"), encode("DEL", "warm")])
        time.sleep(0.3)
        before = server.resident()
        server.client.pipeline(generate(count), depth=500)
        time.sleep(0.5)
        return (server.resident() - before) / count


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--a", required=True, help="tern-server")
    parser.add_argument("--b", default="redis-server")
    parser.add_argument("--only", nargs="*", help="names of datasets")
    parser.add_argument("--elements", type=int, default=1_000_000, help="of each dataset; of the stream, half as many")
    parser.add_argument("--out", default=None, help="a directory for the table, the figures and the chart")
    arguments = parser.parse_args()
    names = names_of(arguments.a, arguments.b)
    header = "Bytes an element (of strings: a key), by what the process has in memory. %s." % machine()
    lines, rows = [header, "", "| dataset | elements | %s | %s | %s / %s |" % (*names, *names), "|---|---|---|---|---|"], []
    for name, count, generate in datasets(arguments.elements):
        if arguments.only and name not in arguments.only:
            continue
        try:
            a, b = measure(arguments.a, count, generate), measure(arguments.b, count, generate)
        except RuntimeError as error:
            lines.append("| %s | %d | %s | | |" % (name, count, error))
            continue
        print("%s: %.1f, %.1f" % (name, a, b), file=sys.stderr, flush=True)
        lines.append("| %s | %d | %.1f | %.1f | %.2f |" % (name, count, a, b, a / b))
        rows.append([name, count, a, b])
    if write_report(arguments.out, "memory", "\n".join(lines), ["dataset", "elements", names[0], names[1]], rows):
        panels = [("bytes, %s / %s" % tuple(names), 1, [(name, [("ratio", a / b, a / b, a / b)]) for name, _, a, b in rows]),
                  ("bytes an element", None, [(name, [(names[0], a, a, a), (names[1], b, b, b)]) for name, _, a, b in rows])]
        chart.bars(os.path.join(arguments.out, "memory.svg"), "Memory, %s beside %s" % tuple(names), header, panels)


main()
