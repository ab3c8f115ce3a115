#!/usr/bin/env python3
"""Compares tern-server with redis-server over redis-benchmark's whole list, in pairs in one run (A B A B …): throughput, server CPU per operation,
and latency, with medians and spread.

  Benchmarks/compare.sh [--rounds 3] [--short | --quick] [--out DIRECTORY]
  Benchmarks/compare.sh --tests "set get incr" [--pipelines "1 16"] [--clients "50"] [--sizes "32"] [--requests N | --seconds S] [--keys N]

Without more, all tests at -P 1, 16 and 64 with 50 connections and 32 bytes; those at -P 1 with 1 and 1000 connections; and those that
carry a value at -P 1 and 16 with values of 1 KB and 64 KB. With any of --tests, --pipelines, --clients and --sizes, each combination of
what they name. --short has only SET and GET with other connections and sizes. --quick is one short round of a part of that, to see that
everything works: its figures say nothing.

Tests are redis-benchmark's names (ping_inline ping_mbulk set get incr lpush rpush lpop rpop sadd hset spop zadd zpopmin mset lrange_N) and
xadd. Both servers hold the same keys, and what a test takes from is filled before its clock starts. Figures are the medians of the rounds,
ratios are A / B within a round, with the least and the greatest. If --b names several servers, with commas, B is the one with the
better median of each figure. Latencies are the client's own: of a whole pipeline, if there is one.
The client shares the machine with the servers, and often limits both; the last column says whether it or the server did. --light takes
pipeline.c instead, which sends the same requests for a fraction of the client's time. --options "--appendonly yes" and --replica show what
persistence and replication cost. With --tls the connections that are measured are encrypted.

Prints a table (Markdown); --out writes compare.md, compare.csv, compare.svg, and compare-settings.svg for other connections and sizes; with
--light they are called compare-light.
"""

import argparse
import os
import re
import statistics
import subprocess
import sys
import tempfile

import chart
from servers import (Certificate, Servers, add_server_options, children_cpu, compiled, die_with_parent, exit_on_sigterm, machine, need,
                     raise_file_limit, servers_of, spread, spread_text, title_of, write_report)

TESTS = ["ping_inline", "ping_mbulk", "set", "get", "incr", "lpush", "rpush", "lpop", "rpop", "sadd", "hset", "spop", "zadd", "zpopmin",
         "lrange_100", "lrange_300", "lrange_500", "lrange_600", "mset", "xadd"]
# Those whose cost depends on the size of a value.
SIZED = ["set", "get", "lpush", "rpush", "lpop", "rpop", "hset", "lrange_100", "mset", "xadd"]
# What grows with a test, and holds nothing else.
GROWING = ["lpush", "rpush", "lpop", "rpop", "xadd"]
# As redis-benchmark sends them; the last word of some is the value.
LIGHT = {
    "ping_mbulk": "PING", "set": "SET key:__rand_int__ VALUE", "get": "GET key:__rand_int__", "incr": "INCR counter:__rand_int__",
    "lpush": "LPUSH mylist VALUE", "rpush": "RPUSH mylist VALUE", "lpop": "LPOP mylist", "rpop": "RPOP mylist",
    "sadd": "SADD myset element:__rand_int__", "hset": "HSET myhash element:__rand_int__ VALUE", "spop": "SPOP myset",
    "zadd": "ZADD myzset __rand_int__ element:__rand_int__", "zpopmin": "ZPOPMIN myzset", "xadd": "XADD mystream * field VALUE",
}
# What a server may hold of one test's values, and what may be under way at once.
BYTES_MAX = 1 << 29
BYTES_UNDER_WAY_MAX = 1 << 28
# A run that is not over by then will never be.
RUN_SECONDS_MAX = 300
# A process that computes for this part of the time limits the throughput.
BUSY_SHARE_MIN = 0.85


class Cell:
    """One test in one setting."""

    def __init__(self, test, pipeline, clients, size):
        self.test, self.pipeline, self.clients, self.size = test, pipeline, clients, size
        self.figures = []

    def __str__(self):
        connections = "%d connection%s" % (self.clients, "" if self.clients == 1 else "s")
        return "%s -P %d, %s, %s" % (self.test.upper(), self.pipeline, connections, size_text(self.size))

    def ratios(self, what):
        """Of the first server to the peer with the better median."""
        better = (max if what == "rate" else min)(range(1, len(self.figures)), key=lambda server: self.median(server, what))
        return [a[what] / b[what] for a, b in zip(self.figures[0], self.figures[better]) if b[what] > 0]

    def median(self, server, what):
        return statistics.median(figure[what] for figure in self.figures[server])

    def limit(self, server):
        """Which process was busy nearly all the time. If neither was, they waited for each other, or for a processor."""
        shares = {who: statistics.median(figure[what] * figure["rate"] / 1e6 for figure in self.figures[server])
                  for who, what in (("server", "cpu"), ("client", "client cpu"))}
        busiest = max(shares, key=shares.get)
        return busiest if shares[busiest] >= BUSY_SHARE_MIN else "waiting"


def size_text(size):
    return "%d KB" % (size >> 10) if size >= 1024 and size % 1024 == 0 else "%d B" % size


def is_bounded(cell):
    """Whether the replies to all connections' pipelines together fit into the buffers of a client and a server."""
    elements = 10 if cell.test == "mset" else int(cell.test[7:]) if cell.test.startswith("lrange_") else 1
    return elements * cell.size * cell.pipeline * cell.clients <= BYTES_UNDER_WAY_MAX


def plan(arguments):
    """The cells; those left out that would need gigabytes under way."""
    return [cell for cell in combinations(arguments) if is_bounded(cell)]


def combinations(arguments):
    given = [arguments.tests, arguments.pipelines, arguments.clients, arguments.sizes]
    if any(value is not None for value in given):
        tests = list(LIGHT if arguments.light else TESTS) if arguments.tests in (None, "all") else arguments.tests.lower().split()
        pipelines = numbers(arguments.pipelines or "1 16")
        clients = numbers(arguments.clients or "50")
        sizes = numbers(arguments.sizes or "32")
        return [Cell(test, p, c, s) for s in sizes for c in clients for p in pipelines for test in tests]
    if arguments.quick or arguments.short:
        pipelines = (1, 16) if arguments.quick else (1, 16, 64)
        return ([Cell(test, p, 50, 32) for p in pipelines for test in TESTS] + [Cell(test, 1, c, 32) for c in (1, 1000) for test in ("set", "get")]
                + [Cell(test, 1, 50, s) for s in (1 << 10, 64 << 10) for test in ("set", "get")])
    return ([Cell(test, p, 50, 32) for p in (1, 16, 64) for test in TESTS] + [Cell(test, 1, c, 32) for c in (1, 1000) for test in TESTS]
            + [Cell(test, p, 50, s) for s in (1 << 10, 64 << 10) for p in (1, 16) for test in SIZED])


def numbers(text):
    return [int(word) for word in text.replace(",", " ").split()]


class Bench:
    """redis-benchmark's runs against one server after the other; or those of `light`, the program of pipeline.c."""

    def __init__(self, servers, arguments, light=None, certificate=None):
        self.servers, self.arguments, self.light, self.certificate = servers, arguments, light, certificate
        self.program = need("redis-benchmark")
        self.size = None

    def run(self, server, *words, is_timed=False):
        place = ["-p", server.port]
        if is_timed and self.certificate:
            place = ["-p", server.tls_port, "--tls", "--cacert", self.certificate.file]
        return self.output([self.program] + place + list(words)).replace("\r", "\n")

    def output(self, words):
        result = subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=RUN_SECONDS_MAX,
                                preexec_fn=die_with_parent)
        if result.returncode or "Error" in result.stderr:
            raise RuntimeError("%s: %s" % (" ".join(str(word) for word in words)[:300], result.stderr.strip()[-300:]))
        return result.stdout

    def keys(self, size):
        return max(100, min(self.arguments.keys, BYTES_MAX // (size + 64)))

    def fill(self, size):
        """Keys for SET, GET and INCR. INCR has its own keys; otherwise its first rounds would measure growth."""
        if size == self.size:
            return
        self.size = size
        keys = self.keys(size)
        for server in self.servers:
            server.empty()
            self.run(server, "-n", 2 * keys, "-r", keys, "-P", 64, "-d", size, "-t", "set,incr")

    def prepare(self, server, cell, n):
        """Fills the keys that a test removes elements from, and empties those that it adds to."""
        for key in ("mylist", "myset", "myhash", "myzset", "mystream"):
            server.client("DEL", key)
        source, count = {"lpop": ("lpush", n), "rpop": ("lpush", n), "spop": ("sadd", n), "zpopmin": ("zadd", n)}.get(cell.test, (None, 0))
        if cell.test.startswith("lrange_"):
            source, count = "lpush", max(1000, min(100_000, BYTES_MAX // (cell.size + 64)))
        if source:
            self.run(server, "-n", count, "-P", 64, "-d", cell.size, "-r", 10 * count, "-t", source)

    def words(self, cell):
        if cell.test.startswith("lrange_"):
            return ["LRANGE", "mylist", 0, int(cell.test[7:]) - 1]
        if cell.test == "xadd":
            return ["XADD", "mystream", "*", "field", "x" * cell.size]
        return ["-t", cell.test]

    def measure(self, server, cell, n):
        self.prepare(server, cell, n)
        if self.light:
            # Whole pipelines.
            n = -(-n // cell.pipeline) * cell.pipeline
            words = [self.light, server.port, cell.clients, cell.pipeline, n, self.keys(cell.size)]
            return self.timed_light(server, n, words + LIGHT[cell.test].replace("VALUE", "x" * cell.size).split())
        return self.timed(server, n, "-r", self.keys(cell.size), "-P", cell.pipeline, "-c", cell.clients, "-d", cell.size, *self.words(cell))

    def timed(self, server, n, *words):
        """The figures of one run."""
        before, clients_before = server.cpu_nanoseconds(), children_cpu()
        out = self.run(server, "-n", n, *words, is_timed=True)
        spent = (server.cpu_nanoseconds() - before) / 1e9
        rate = float(re.findall(r"throughput summary: ([0-9.]+)", out)[-1])
        latency = re.findall(r"avg +min +p50 +p95 +p99 +max\n +([0-9. ]+)", out)[-1].split()
        # Among the steps of the distribution that it prints is 99.902 %.
        tail = [float(value) for percent, value in re.findall(r"([0-9.]+)% <= ([0-9.]+) milliseconds", out.rsplit("Cumulative", 1)[0])
                if float(percent) >= 99.9]
        return {"rate": rate, "cpu": spent * 1e6 / n, "p50": float(latency[2]), "p99": float(latency[4]),
                "p99.9": min(tail) if tail else float(latency[5]), "client cpu": (children_cpu() - clients_before) * 1e6 / n}

    def timed_light(self, server, n, words):
        before, clients_before = server.cpu_nanoseconds(), children_cpu()
        rate, *latencies = [float(word) for word in self.output(words).split()]
        return {"rate": rate, "cpu": (server.cpu_nanoseconds() - before) / 1e3 / n, **dict(zip(("p50", "p99", "p99.9"), latencies)),
                "client cpu": (children_cpu() - clients_before) * 1e6 / n}

    def requests(self, cell):
        """As many as take about --seconds, by two short runs against the second server."""
        arguments = self.arguments
        limit = max(2000, BYTES_MAX // (cell.size + 64)) if cell.test in GROWING else 1 << 40
        if arguments.requests:
            heavier = {"lrange_100": 11, "lrange_300": 31, "lrange_500": 51, "lrange_600": 61, "mset": 5}.get(cell.test, 1)
            return min(limit, max(cell.clients, arguments.requests // heavier))
        n = max(2000, 2 * cell.clients * cell.pipeline)
        n = min(n, limit)
        # The first run mostly measures connecting.
        rate = self.measure(self.servers[1], cell, n)["rate"]
        rate = self.measure(self.servers[1], cell, int(min(limit, max(n, rate * arguments.seconds / 2))))["rate"]
        return int(min(limit, max(n, rate * arguments.seconds)))


def report(cells, arguments, header, names, out):
    servers = range(len(names))
    lines = [header, "Lists are in the order %s." % ", ".join(names), "",
             "| test | -P | connections | value | throughput | CPU per operation | requests/s | p50 ms | p99 ms | p99.9 ms | limit |", "|---" * 11 + "|"]
    for cell in cells:
        if not cell.figures:
            continue
        pair = [", ".join("%.0f" % cell.median(server, "rate") for server in servers)]
        for what in ("p50", "p99", "p99.9"):
            ratios = cell.ratios(what)
            pair.append("%s; %s" % (", ".join("%.3f" % cell.median(server, what) for server in servers), spread_text(ratios) if ratios else "-"))
        pair.append(", ".join(map(cell.limit, servers)))
        cpu = cell.ratios("cpu")
        lines.append("| %s | %d | %d | %s | %s | %s | %s |" % (
            cell.test.upper(), cell.pipeline, cell.clients, size_text(cell.size), spread_text(cell.ratios("rate")),
            spread_text(cpu) if cpu else "-", " | ".join(pair)))
    columns = ["test", "pipeline", "connections", "bytes", "server", "round", "requests_per_second", "cpu_us_per_operation", "p50_ms", "p99_ms",
               "p99.9_ms", "client_cpu_us_per_operation"]
    rows = [[cell.test, cell.pipeline, cell.clients, cell.size, names[server], number + 1] + list(figure.values())
            for cell in cells for server, figures in enumerate(cell.figures) for number, figure in enumerate(figures)]
    name = "compare-light" if arguments.light else "compare"
    if write_report(out, name, "\n".join(lines), columns, rows):
        write_chart(cells, header, names if len(names) == 2 else [names[0], "the better peer"], os.path.join(out, name + ".svg"))


def write_chart(cells, header, names, path):
    """The tests at 50 connections and 32 bytes, by pipeline, and beside it, as compare-settings.svg, the others, by setting; of another
    selection, all of it."""
    measured = [cell for cell in cells if cell.figures]
    chosen = [cell for cell in measured if cell.clients == 50 and cell.size == 32]
    others = [cell for cell in measured if cell not in chosen]
    bars(path, chosen or others, header, names, lambda cell: "-P %d" % cell.pipeline if chosen else setting(cell))
    if chosen and others:
        bars(path.replace(".svg", "-settings.svg"), others, header, names, setting)


def setting(cell):
    return "-P %d, %d conn., %s" % (cell.pipeline, cell.clients, size_text(cell.size))


def bars(path, cells, header, names, series):
    panels = []
    for what, heading in (("rate", "throughput"), ("cpu", "server CPU per operation"), ("p50", "p50"), ("p99", "p99"), ("p99.9", "p99.9")):
        rows = {}
        for cell in cells:
            ratios = cell.ratios(what)
            if ratios:
                rows.setdefault(cell.test.upper(), []).append((series(cell),) + spread(ratios))
        panels.append(("%s, %s / %s" % (heading, *names), 1, list(rows.items())))
    chart.bars(path, "%s beside %s" % tuple(names), header, panels, columns=2)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--rounds", type=int, default=None, help="3 unless given; 1 with --quick")
    parser.add_argument("--tests", default=None, help="names, or all")
    parser.add_argument("--pipelines", default=None)
    parser.add_argument("--clients", default=None, help="numbers of connections")
    parser.add_argument("--sizes", "--size", default=None, help="bytes of a value")
    parser.add_argument("--requests", type=int, default=None, help="of each run; fewer of what takes longer")
    parser.add_argument("--seconds", type=float, default=None, help="of each run, if --requests is not given; 2 unless given, 0.2 with --quick")
    parser.add_argument("--keys", type=int, default=None, help="of the keyspace; 1 000 000 unless given, or what fits 512 MB")
    parser.add_argument("--replica", action="store_true", help="each server has a replica of its own kind, which takes its part of the CPU")
    parser.add_argument("--light", action="store_true", help="with a client that costs little; for the tests %s" % " ".join(LIGHT))
    parser.add_argument("--tls", action="store_true", help="with TLS 1.3 and an RSA certificate")
    parser.add_argument("--short", action="store_true")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--out", default=None, help="a directory for the table, the figures and the chart")
    arguments = parser.parse_args()
    if arguments.light and arguments.tls:
        parser.error("the light client has no TLS")
    if arguments.light and not arguments.tests:
        arguments.tests = "all"
    arguments.rounds = arguments.rounds or (1 if arguments.quick else 3)
    arguments.seconds = arguments.seconds or (0.2 if arguments.quick else 2)
    arguments.keys = arguments.keys or (50_000 if arguments.quick else 1_000_000)
    cells = plan(arguments)
    unknown = [cell.test for cell in cells if cell.test not in TESTS and not re.fullmatch(r"lrange_\d+", cell.test)]
    if arguments.light:
        unknown += [cell.test for cell in cells if cell.test not in LIGHT]
    if arguments.light and any(cell.size > 100_000 for cell in cells):
        parser.error("the light client gets its value as an argument, so it may have 100 000 bytes at most")
    if unknown:
        parser.error("there is no test %s" % ", ".join(sorted(set(unknown))))
    need("redis-benchmark")
    exit_on_sigterm()
    paths, names = servers_of(arguments, several=True)
    raise_file_limit()
    if arguments.out:
        os.makedirs(arguments.out, exist_ok=True)
    header = "%s, %d round%s, up to %d keys; medians (least-greatest). %s." % (
        title_of(paths), arguments.rounds, "" if arguments.rounds == 1 else "s", arguments.keys, machine())
    servers, replicas = Servers(), Servers()
    folder = tempfile.TemporaryDirectory(prefix="tern-benchmark-")
    certificate = Certificate(folder.name) if arguments.tls else None
    try:
        for path in paths:
            servers.start(path, arguments.options.split(), certificate=certificate)
            if arguments.replica:
                replicas.start(path, arguments.options.split()).follow(servers[-1])
        bench = Bench(servers, arguments, compiled("pipeline.c", folder.name) if arguments.light else None, certificate)
        for number, cell in enumerate(cells):
            bench.fill(cell.size)
            n = bench.requests(cell)
            cell.figures = list(zip(*([bench.measure(server, cell, n) for server in servers] for _ in range(arguments.rounds))))
            print("%d/%d %s: %s" % (number + 1, len(cells), cell, spread_text(cell.ratios("rate"))), file=sys.stderr, flush=True)
    except KeyboardInterrupt:
        print("stopped; what was measured until then:", file=sys.stderr)
    finally:
        servers.stop()
        replicas.stop()
    report(cells, arguments, header, names, arguments.out)


if __name__ == "__main__":
    main()
