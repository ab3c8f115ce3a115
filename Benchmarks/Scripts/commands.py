#!/usr/bin/env python3
"""Measures every command on tern-server and redis-server, and lists those on which Tern spends more processor time.

  Benchmarks/Scripts/commands.py [--rounds 7] [--only PATTERN] [--out DIRECTORY]

The cases are in commands.txt. One connection sends each case in deep pipelines, so the figures are those of the command itself. What a read
and a write of the socket add is the same for all commands; compare.sh measures it. The servers take turns in short rounds, and each case
starts with the same data.

Prints a summary and the cases above 1.0; --out writes commands.md, and all figures as commands.csv.
"""

import argparse
import os
import random
import re
import statistics
import sys
import time

from resp import encode
from servers import Servers, add_server_options, exit_on_sigterm, machine, servers_of, spread_text, version_of, write_report

SCRIPT = "return redis.call('get', KEYS[1])"
LIBRARY = """#!lua name=library
redis.register_function{function_name='get', callback=function(keys) return redis.call('get', keys[1]) end, flags={'no-writes'}}"""
# Commands of redis-server without a case: other scripts measure them, or they cannot be repeated.
LEFT_OUT = """asking bgrewriteaof bgsave cluster debug failover flushall lolwut module monitor pfdebug pfselftest psync quit readonly readwrite
replconf replicaof restore-asking save shutdown slaveof sync""".split()
SMALL, MEDIUM, LARGE = 20, 120, 10_000
DEPTH_MAX = 128
# Ends each pipeline, so that the client need not parse the replies.
END = b"end-of-the-pipeline"


def dataset():
    """The requests that create each key, or each family of keys."""
    rng = random.Random(1)
    words = [bytes(rng.choices(b"abcdefghijklmnopqrstuvwxyz", k=7)) + b" " for _ in range(5000)]

    def text(size):
        return b"".join(rng.choices(words, k=size // 8))

    def members(count, first=0):
        return ["member:%d" % i for i in range(first, first + count)]

    def pairs(firsts, seconds):
        return [word for pair in zip(firsts, seconds) for word in pair]

    keys = {name: [("SET", name, value)] for name, value in {
        "text": text(1024), "text2": text(1024), "kilobytes4": text(4096), "kilobytes64": text(1 << 16), "megabyte": text(1 << 20),
        "bits": rng.randbytes(1 << 17), "bits2": rng.randbytes(1 << 17), "zeros": bytes(1 << 17)}.items()}
    keys["expiring"] = [("SET", "expiring", "value", "EX", 100_000)]
    keys["string:"] = [("MSET", *pairs(("string:%d" % i for i in range(LARGE)), (text(32) for _ in range(LARGE))))]
    keys["number:"] = [("MSET", *pairs(("number:%d" % i for i in range(LARGE)), range(LARGE)))]
    for size, count, first in (("small", SMALL, 0), ("medium", MEDIUM, 0), ("large", LARGE, 0), ("large2", LARGE, LARGE // 2)):
        names = members(count, first)
        places = [word for name in names for word in (13 + rng.random(), 52 + rng.random(), name)]
        for kind, command, rest in (
                ("list", "RPUSH", names), ("set", "SADD", names), ("ints", "SADD", range(count)), ("geo", "GEOADD", places),
                ("hash", "HSET", pairs(names, (text(16) for _ in names))), ("zset", "ZADD", pairs(range(count), names)),
                ("log", "PFADD", members(10 * count, first))):
            keys[kind + ":" + size] = [(command, kind + ":" + size, *rest)]
        stream = "stream:" + size
        keys[stream] = [("XADD", stream, "%d-1" % (i + 1), "field", text(16), "other", i) for i in range(count)]
        keys[stream] += [("XGROUP", "CREATE", stream, "group", 0), ("XREADGROUP", "GROUP", "group", "one", "COUNT", 1000, "STREAMS", stream, ">")]
    keys["zset:lex"] = [("ZADD", "zset:lex", *pairs([0] * LARGE, members(LARGE)))]
    return {name: [encode(*request) for request in requests] for name, requests in keys.items()}


class Subject:
    """A server, and a connection that sends it pipelines."""

    def __init__(self, server, target):
        self.server, self.target = server, target
        self.client = server.client
        self.buffer = bytearray(1 << 20)
        self.script = self.client("SCRIPT", "LOAD", SCRIPT)
        self.client("FUNCTION", "LOAD", LIBRARY)
        self.client("ACL", "SETUSER", "ada", "on", ">password", "~*", "&*", "+@all")

    def load(self, case, data):
        """Creates the keys that a case names, and the strings."""
        self.client("FLUSHALL")
        for name, requests in data.items():
            if name.endswith(":") or name in case:
                self.client.pipeline(requests)

    def requests(self, case, rng):
        """A case with its placeholders filled in."""
        numbers = {}
        case = re.sub(r"\{(\d+)\}", lambda match: str(numbers.setdefault(match[1], rng.randrange(int(match[1])))), case)
        return [encode(*map(self.word, re.findall(r"\{.*?\}|\S+", request))) for request in case.split(" ; ")]

    def word(self, text):
        kind, _, argument = text.strip("{}").partition(" ")
        fillers = {"dump": lambda: self.client("DUMP", argument), "bytes": lambda: b"x" * int(argument), "script": lambda: self.script,
                   "target": lambda: self.target.port}
        return fillers[kind]() if text.startswith("{") else text

    def send(self, pipeline):
        """Sends a pipeline that ends with END, and discards the replies."""
        self.client.socket.sendall(pipeline)
        tail = b""
        while not tail.endswith(END + b"\r\n"):
            count = self.client.socket.recv_into(self.buffer)
            if count == 0:
                raise ConnectionError("the server closed the connection")
            tail = tail[-32:] + self.buffer[max(0, count - 32):count]

    def measure(self, pipelines, depth, seconds):
        """Processor time and elapsed time of one case, in nanoseconds."""
        before, start, count = self.server.cpu_nanoseconds(), time.monotonic_ns(), 0
        while time.monotonic_ns() - start < seconds * 1e9:
            self.send(pipelines[count % len(pipelines)])
            count += 1
        elapsed = time.monotonic_ns() - start
        # The system accounts for a thread's time when it goes to sleep.
        time.sleep(0.002)
        return (self.server.cpu_nanoseconds() - before) / (count * depth), elapsed / (count * depth)


def measure(case, subjects, data, arguments):
    """The figures of each round, for each server. Raises if a server answers with an error."""
    for subject in subjects:
        subject.load(case, data)
        subject.client.pipeline(subject.requests(case, random.Random(0)))
    # Pipelines of a millisecond or two.
    once = b"".join(subjects[1].requests(case, random.Random(0)))
    cost, _ = subjects[1].measure([once + encode("ECHO", END)], 1, 0.005)
    depth = max(1, min(DEPTH_MAX, int(4e6 / cost), (4 << 20) // len(once)))
    pipelines = []
    for subject in subjects:
        rng = random.Random(1)
        varies = re.search(r"\{\d+\}", case)
        fixed = None if varies else b"".join(subject.requests(case, rng))
        pipelines.append([b"".join(fixed or b"".join(subject.requests(case, rng)) for _ in range(depth)) + encode("ECHO", END)
                          for _ in range(16 if varies else 1)])
    figures = [[], []]
    for _ in range(arguments.rounds):
        for i, subject in enumerate(subjects):
            figures[i].append(subject.measure(pipelines[i], depth, arguments.seconds))
    return figures


def report(results, header, names, out):
    ratios = {case: [a[0] / b[0] for a, b in zip(*figures)] for case, figures in results.items()}
    medians = {case: statistics.median(values) for case, values in ratios.items()}
    slower = sorted((case for case in results if medians[case] > 1), key=medians.get, reverse=True)
    lines = [header, "", "Of %d cases, the median takes %.2f of %s's processor time, and %d take more:" % (
        len(results), statistics.median(medians.values()), names[1], len(slower)), ""]
    lines += ["| case | %s, µs | %s, µs | CPU, %s / %s | requests a second, %s / %s |" % (*names, *names, *names), "|---|---|---|---|---|"]
    for case in slower:
        costs = [statistics.median(cpu for cpu, _ in figures) / 1000 for figures in results[case]]
        rates = [b[1] / a[1] for a, b in zip(*results[case])]
        lines.append("| `%s` | %.2f | %.2f | %s | %s |" % (case, *costs, spread_text(ratios[case]), spread_text(rates)))
    rows = [[case, names[server], number + 1, round(cpu), round(elapsed)] for case, both in results.items()
            for server, figures in enumerate(both) for number, (cpu, elapsed) in enumerate(figures)]
    write_report(out, "commands", "\n".join(lines), ["case", "server", "round", "cpu_ns", "elapsed_ns"], rows)


def read_cases():
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "commands.txt")) as file:
        return [line.strip() for line in file if line.strip() and not line.startswith("#")]


def missing_commands(cases, client):
    known = {request.split()[0].lower() for case in cases for request in case.split(" ; ")} | set(LEFT_OUT)
    return sorted({name.decode().split("|")[0] for name in client("COMMAND", "LIST")} - known)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--seconds", type=float, default=0.02, help="of each round")
    parser.add_argument("--only", default="", help="a regular expression that selects cases")
    parser.add_argument("--out", default=None, help="a directory for the table and the figures")
    arguments = parser.parse_args()
    exit_on_sigterm()
    paths, names = servers_of(arguments)
    header = "%s / %s %s, %d rounds; medians (least-greatest). %s." % (*names, version_of(paths[1]), arguments.rounds, machine())
    cases, data, results = read_cases(), dataset(), {}
    with Servers() as servers:
        # The third is the target of MIGRATE, which must read the payloads of both.
        for path in (*paths, paths[1]):
            servers.start(path, arguments.options.split())
        subjects = [Subject(server, target=servers[2]) for server in servers[:2]]
        missing = missing_commands(cases, subjects[1].client)
        if missing:
            print("commands.txt has no case for: " + " ".join(missing), file=sys.stderr)
        for case in cases:
            if re.search(arguments.only, case):
                try:
                    results[case] = measure(case, subjects, data, arguments)
                except RuntimeError as error:
                    sys.exit("%s: %s" % (case, error))
                print("%s  %s" % (spread_text([a[0] / b[0] for a, b in zip(*results[case])]), case), file=sys.stderr, flush=True)
    if not results:
        sys.exit("no case matches " + arguments.only)
    report(results, header, names, arguments.out)


if __name__ == "__main__":
    main()
