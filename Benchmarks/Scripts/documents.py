#!/usr/bin/env python3
"""Processor time and memory of JSON documents and their indexes in tern-server.

  Benchmarks/Scripts/documents.py [--a PATH_TO_TERN_SERVER] [--b redis-server] [--documents 100000] [--rounds 5]

The unit of time is a pipelined SET of the same text on redis-server, measured in the same round with the same client. A document has 280
bytes, with one of 100 tags, a number, and twelve of 5000 words, the frequent ones more often. Each row starts a new server. Memory is the growth
of the resident set. Prints medians as a table (Markdown).
"""

import argparse
import itertools
import json
import random
import statistics

from resp import encode
from servers import Server, add_server_options, exit_on_sigterm, machine, servers_of

FILTERS = "$.kind AS kind TAG $.price AS price NUMERIC".split()
TEXT = "$.about AS about TEXT".split()


def documents(count, seed):
    words = random.Random(0)
    words = ["".join(words.choices("bcdfghklmnprstvaeiou", k=words.randint(4, 9))) for _ in range(5000)]
    chance, weights = random.Random(seed), list(itertools.accumulate(1 / rank for rank in range(1, 5001)))
    for i in range(count):
        value = {"id": i, "kind": "kind%d" % chance.randrange(100), "price": chance.randrange(100000) / 100, "sold": i % 3 == 0,
                 "about": " ".join(chance.choices(words, cum_weights=weights, k=12)), "sizes": [chance.randrange(50) for _ in range(4)],
                 "seller": {"name": "seller %d" % chance.randrange(999), "town": "Kiel", "stars": 4.5}, "note": ""}
        value["note"] = "n" * (280 - len(json.dumps(value, separators=(",", ":"))))
        yield json.dumps(value, separators=(",", ":"))


def timed(server, commands):
    """Nanoseconds of the server's processor time for each command."""
    before = server.cpu_nanoseconds()
    server.client.pipeline(commands, depth=100)
    return (server.cpu_nanoseconds() - before) / len(commands)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--documents", type=int, default=100000)
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    exit_on_sigterm()
    (tern, redis), _ = servers_of(arguments)
    count = arguments.documents
    keys = ["doc:%d" % i for i in range(count)]
    texts, others = list(documents(count, 1)), list(documents(count, 2))
    strings = [encode("SET", key, text) for key, text in zip(keys, texts)]
    writes, changes = ([encode("JSON.SET", key, "$", text) for key, text in zip(keys, each)] for each in (texts, others))
    reads = [encode("JSON.GET", key) for key in keys]
    chance = random.Random(3)
    # A tag has a hundredth of the documents, and a range a tenth.
    starts = [chance.randrange(900) for _ in range(5000)]
    queries = [encode("FT.SEARCH", "i", "@kind:{kind%d} @price:[%d %d]" % (chance.randrange(100), low, low + 100)) for low in starts]
    units, times, sizes = [], {}, {}
    for _ in range(arguments.rounds):
        with Server(redis) as server:
            units.append(timed(server, strings))
        for name, schema in (("without an index", None), ("with a tag and a number", FILTERS), ("with text too", FILTERS + TEXT)):
            with Server(tern) as server:
                if schema:
                    server.client("FT.CREATE", "i", "ON", "JSON", "PREFIX", 1, "doc:", "SCHEMA", *schema)
                before = server.resident()
                rows = {"JSON.SET " + name: timed(server, writes)}
                sizes.setdefault(name, []).append((server.resident() - before) / count)
                if not schema:
                    rows["JSON.GET"] = timed(server, reads)
                if schema == FILTERS:
                    rows["tag and range, ten of %d hits" % (count // 1000)] = timed(server, queries)
                rows["JSON.SET %s, all values replaced" % name] = timed(server, changes)
                for row, time in rows.items():
                    times.setdefault(row, []).append(time / units[-1])
    print("%s. The unit is %.0f ns.\n\n| | units |\n|---|---|" % (machine(), statistics.median(units)))
    for row, values in times.items():
        print("| %s | %.2f |" % (row, statistics.median(values)))
    print("\n| | bytes for a document |\n|---|---|")
    for row, values in sizes.items():
        print("| %s | %.0f |" % (row, statistics.median(values)))


if __name__ == "__main__":
    main()
