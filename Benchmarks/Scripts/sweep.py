#!/usr/bin/env python3
"""Memory of each type of collection, from 1 to 10 000 elements of 1 to 4096 bytes, as a ratio to the best of other servers.

  Benchmarks/Scripts/sweep.py --a PATH_TO_TERN_SERVER [--b PEER[,PEER]] [--only TYPE …] [--counts N …] [--sizes N …] [--out DIRECTORY]

Each point has new servers, which get many equal collections by commands of up to 50 elements. What is counted is the growth of the resident
set (VmRSS) after the first quarter, which has filled the buffers. The counts and sizes lie on both sides of the limits at which Redis changes
its encodings. Members that must differ take at least the three bytes that this needs; so do the names of a hash's fields.

Prints a table (Markdown) for each type; --out writes sweep.md and sweep.csv.
"""

import argparse
import statistics
import sys

from resp import encode
from servers import Servers, add_server_options, exit_on_sigterm, machine, servers_of, title_of, write_report

COUNTS = (1, 4, 16, 64, 128, 129, 300, 513, 2000, 10000)
SIZES = (1, 16, 64, 65, 256, 1000, 4096)
BYTES_A_POINT = 8 << 20
KEY = b"key:########"


def name(i, size=0):
    return bytes(97 + i // 26**place % 26 for place in range(3)).ljust(size, b"x")


TYPES = {
    "list": ("RPUSH", 50, lambda i, size: [b"x" * size]),
    "set": ("SADD", 50, lambda i, size: [name(i, size)]),
    "hash": ("HSET", 50, lambda i, size: [name(i), b"x" * size]),
    "sorted set": ("ZADD", 50, lambda i, size: [i * 7919 % 1000003, name(i, size)]),
    "stream": ("XADD", 1, lambda i, size: ["%d-0" % (i + 1), "field", b"x" * size]),
}


def load(server, commands, keys):
    depth = max(1, min(500, 16384 // len(commands[0])))
    server.client.pipeline((command.replace(KEY, b"key:%08d" % key, 1) for key in keys for command in commands), depth)


def measure(paths, kind, count, size):
    """Bytes a collection, for each server."""
    command, step, words = TYPES[kind]
    commands = [encode(command, KEY, *(word for i in range(first, min(first + step, count)) for word in words(i, size)))
                for first in range(0, count, step)]
    quarter = max(1, BYTES_A_POINT // 4 // (200 + count * (size + (60 if step == 1 else 10))))
    total = quarter * (2 if count * size > BYTES_A_POINT else 4)
    sizes = []
    with Servers() as servers:
        for path in paths:
            server = servers.start(path, [], interval=0.003)
            load(server, commands, range(quarter))
            before = server.resident()
            load(server, commands, range(quarter, total))
            sizes.append((server.resident() - before) / (total - quarter))
            server.process.kill()
    return sizes


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--only", nargs="*", choices=TYPES, default=TYPES)
    parser.add_argument("--counts", nargs="*", type=int, default=COUNTS)
    parser.add_argument("--sizes", nargs="*", type=int, default=SIZES)
    parser.add_argument("--out", default=None, help="a directory for the tables and the figures")
    arguments = parser.parse_args()
    exit_on_sigterm()
    paths, names = servers_of(arguments, several=True)
    lines, rows = ["Resident bytes; the ratio is %s. %s." % (title_of(paths), machine())], []
    for kind in arguments.only:
        lines += ["", "| %s: elements | %s |" % (kind, " | ".join("%d B" % size for size in arguments.sizes)),
                  "|---" * (1 + len(arguments.sizes)) + "|"]
        for count in arguments.counts:
            for size in arguments.sizes:
                own, *others = measure(paths, kind, count, size)
                rows.append([kind, count, size, own, *others, own / min(others)])
            lines.append("| %d | %s |" % (count, " | ".join("%.2f" % row[-1] for row in rows[-len(arguments.sizes):])))
            print(kind, lines[-1], file=sys.stderr, flush=True)
    worst = max(rows, key=lambda row: row[-1])
    lines += ["", "Geometric mean of %d points: %.2f. %d are above 1.1; the worst is %.2f (%s, %d elements of %d bytes)."
              % (len(rows), statistics.geometric_mean(row[-1] for row in rows), sum(row[-1] > 1.1 for row in rows), worst[-1], *worst[:3])]
    write_report(arguments.out, "sweep", "\n".join(lines), ["type", "elements", "bytes", *names, "ratio"], rows)


if __name__ == "__main__":
    main()
