#!/usr/bin/env python3
"""How throughput and latency change as things grow: compares tern-server with redis-server, in pairs (A B A B …), one axis after the other.

  Benchmarks/Scripts/scale.py [--minutes 12] [--rounds 3] [--seconds 0.8] [--only NAME …] [--quick] [--out DIRECTORY]

  keys         10 thousand to 10 million keys of 16 + 32 bytes: SET and GET at -P 1 and 16, 50 connections
  connections  1 to 10 000: SET and GET at -P 1
  sizes        values of 16 B to 16 MB: SET and GET at -P 1, 10 connections
  replicas     0 to 4, of the server's own kind: SET at -P 1 and 16, 50 connections; also how many a second are on all replicas
  semantics    with all keys about to expire, under a maxmemory that is not reached, with a replica, and with an append only file that is
               synced every second: SET and GET at -P 1, 16 and 64, other commands at -P 16
  locks        the first server alone, with a meter of its locks (locks.py) and without: for how long a command needs the lock that all
               threads share, beside the CPU that it takes in all. The quotient is how many processors could serve connections before
               they wait for that lock

Medians of the rounds, with least and greatest; ratios are A / B within a round. Latencies are redis-benchmark's own. Beside them, what was
busy: the CPU of the server, of redis-benchmark and of the replicas, in processors, and how many had nothing to do. From that comes what
limited a run: no processor had time left; a thread was busy all the time (redis-benchmark has one, redis-server one for commands,
tern-server one for all connections); or neither: then it is the way of a request there and back.

Each axis has its part of --minutes; when it is used up, what is left has fewer rounds, but at least one. --quick takes half a minute, and is
to see that everything works.

Prints tables (Markdown); --out writes scale.md, scale.csv, and scale-keys.svg and so on.
"""

import argparse
import os
import statistics
import subprocess
import sys
import time

import chart
import locks
from compare import Bench, Cell, size_text
from resp import Client, encode
from servers import (TICK, Servers, add_server_options, children_cpu, exit_on_sigterm, machine, need, raise_file_limit, servers_of, spread,
                     spread_text, version_of, wait_until, write_report)

# Parts of the whole time.
AXES = {"keys": 170, "connections": 110, "sizes": 110, "replicas": 110, "semantics": 190, "locks": 30}
TITLES = {"keys": "More keys", "connections": "More connections", "sizes": "Larger values", "replicas": "More replicas",
          "semantics": "With the semantics on", "locks": "Under the lock"}
KEYS = 100_000
# What a point's run moves at the least and at the most, while it is found out how many requests take --seconds.
TRIAL_BYTES, RUN_BYTES_MAX = 1 << 26, 1 << 32
# What may be held of one size's values.
HELD_BYTES_MAX = 1 << 29
# A thread that is busy for so much of the time does nothing else. No processor has time left if no more than this is, of each.
BUSY, IDLE = 0.9, 0.06
# The load of unrelated programs, in processors, above which the figures are worthless.
OTHERS_MAX = 0.2
WAIT_SECONDS_MAX = 60
# Both servers allow a replica the same lag.
REPLICATED = ["--client-output-buffer-limit", "replica 0 0 0", "--repl-backlog-size", "64mb"]
MODES = {
    "expiry": [],
    "maxmemory": ["--maxmemory", "8gb", "--maxmemory-policy", "allkeys-lru"],
    "replica": REPLICATED,
    "AOF everysec": ["--appendonly", "yes", "--appendfsync", "everysec", "--auto-aof-rewrite-percentage", "0"],
}
# At -P 16, besides SET and GET at 1, 16 and 64.
OTHERS = ["incr", "lpush", "rpop", "sadd", "hset", "spop", "zadd", "zpopmin", "xadd", "lrange_100", "mset"]


class Point:
    """One place on an axis, one test: its figures by server and round."""

    def __init__(self, axis, label, test, pipeline, clients, size):
        self.axis, self.label, self.test = axis, label, test
        self.pipeline, self.clients, self.size = pipeline, clients, size
        self.figures = [[], []]

    def values(self, server, what):
        return [figure[what] for figure in self.figures[server] if what in figure]

    def ratios(self, what):
        return [a[what] / b[what] for a, b in zip(*self.figures) if what in a and b.get(what, 0) > 0]

    def median(self, server, what):
        return statistics.median(self.values(server, what))


class Pace:
    """Spreads the rounds of an axis over its time."""

    def __init__(self, seconds, count):
        self.began, self.seconds, self.count, self.done = time.monotonic(), seconds, count, 0

    def is_late(self):
        return time.monotonic() - self.began > self.seconds * (self.done + 1) / self.count


class Scale:
    def __init__(self, paths, names, arguments):
        self.paths, self.names, self.arguments = paths, names, arguments
        self.points, self.lock_rows, self.servers = [], [], Servers()
        self.failed = False

    # MARK: servers

    def start(self, path, options=(), meter=None):
        return self.servers.start(path, self.arguments.options.split() + list(options), meter=meter)

    def pair(self, options=()):
        return [self.start(path, options) for path in self.paths]

    # MARK: measuring

    def measure(self, bench, server, point, n, words, replicas=()):
        """One run of redis-benchmark, and which processes were busy during it."""
        spent, before, machine_before, began = children_cpu(), [replica.cpu() for replica in replicas], machine_cpu(), time.monotonic()
        figure = bench.timed(server, n, "-P", point.pipeline, "-c", point.clients, "-d", point.size, *words)
        seconds = n / figure["rate"]
        figure["server"] = figure["cpu"] * n / 1e6 / seconds
        figure["client"] = (children_cpu() - spent) / seconds
        figure["replicas"] = sum(replica.cpu() - cpu for replica, cpu in zip(replicas, before)) / seconds
        # Of the whole time, redis-benchmark's start included: ticks are coarse.
        elapsed = time.monotonic() - began
        used, idle = ((now - cpu) / elapsed for now, cpu in zip(machine_cpu(), machine_before))
        own = (figure["server"] + figure["client"] + figure["replicas"]) * seconds / elapsed
        figure["idle"], figure["others"] = idle, max(0, used - own)
        return figure

    def run(self, bench, point, words, pace, replicas=((), ())):
        """All rounds of one point."""
        n = max(point.clients * 2, min(2000, TRIAL_BYTES // point.size))
        rate = self.measure(bench, bench.servers[1], point, n, words)["rate"]
        # Each connection asks often enough that its making does not count.
        n = max(n, point.clients * 20 if point.clients > 1000 else 0, min(int(rate * self.arguments.seconds), RUN_BYTES_MAX // point.size))
        for number in range(self.arguments.rounds):
            if number and pace.is_late():
                break
            for i, server in enumerate(bench.servers):
                began = time.monotonic()
                figure = self.measure(bench, server, point, n, words, replicas[i])
                if replicas[i]:
                    self.wait_for(server, replicas[i])
                    # The start of redis-benchmark counts, too: a few hundredths of a second.
                    figure["everywhere"] = n / (time.monotonic() - began)
                point.figures[i].append(figure)
        self.note(point, pace)

    def note(self, point, pace):
        pace.done += 1
        self.points.append(point)
        print("%s %s, %s -P %d: %s" % (point.axis, point.label, point.test.upper(), point.pipeline, spread_text(point.ratios("rate"))),
              file=sys.stderr, flush=True)

    @staticmethod
    def wait_for(server, replicas):
        offset = int(server.client.info("replication")["master_repl_offset"])
        wait_until(lambda: all(int(replica.client.info("replication")["slave_repl_offset"]) >= offset for replica in replicas),
                   WAIT_SECONDS_MAX, 0.01, RuntimeError("a replica is behind after %d s" % WAIT_SECONDS_MAX))

    # MARK: axes

    def keys(self, pace):
        counts = [10_000, 100_000] if self.arguments.quick else [10_000, 100_000, 1_000_000, 10_000_000]
        bench = Bench(self.pair(), self.arguments)
        pace.count = len(counts) * 4
        before = 0
        for count in counts:
            for server in bench.servers:
                fill(server, before, count)
            before = count
            for test in ("set", "get"):
                for pipeline in (1, 16):
                    self.run(bench, Point("keys", thousands(count), test, pipeline, 50, 32), ["-r", count, "-t", test], pace)

    def connections(self, pace):
        limit = raise_file_limit() - 200
        counts = [count for count in ([1, 100] if self.arguments.quick else [1, 10, 100, 1000, 10_000]) if count <= limit]
        bench = Bench(self.pair(), self.arguments)
        pace.count = len(counts) * 2
        for server in bench.servers:
            fill(server, 0, KEYS)
        for count in counts:
            for test in ("set", "get"):
                self.run(bench, Point("connections", thousands(count), test, 1, count, 32), ["-r", KEYS, "-t", test], pace)

    def sizes(self, pace):
        counts = [16, 1 << 16] if self.arguments.quick else [16 << 4 * i for i in range(6)]
        bench = Bench(self.pair(), self.arguments)
        pace.count = len(counts) * 2
        for size in counts:
            held = max(20, min(KEYS, HELD_BYTES_MAX // (size + 64)))
            for server in bench.servers:
                server.client("FLUSHALL")
                fill(server, 0, held, size)
            for test in ("set", "get"):
                self.run(bench, Point("sizes", text_of(size), test, 1, 10, size), ["-r", held, "-t", test], pace)

    def replicas(self, pace):
        counts = [0, 1] if self.arguments.quick else [0, 1, 2, 4]
        bench = Bench(self.pair(REPLICATED), self.arguments)
        pace.count = len(counts) * 2
        for server in bench.servers:
            fill(server, 0, KEYS)
        replicas = [[], []]
        for count in counts:
            for i, server in enumerate(bench.servers):
                while len(replicas[i]) < count:
                    replicas[i].append(self.start(self.paths[i], REPLICATED))
                    replicas[i][-1].follow(server)
            for pipeline in (1, 16):
                self.run(bench, Point("replicas", str(count), "set", pipeline, 50, 32), ["-r", KEYS, "-t", "set"], pace, replicas)

    def semantics(self, pace):
        cells = [(test, pipeline) for test in ("set", "get") for pipeline in ((16,) if self.arguments.quick else (1, 16, 64))]
        cells += [(test, 16) for test in ([] if self.arguments.quick else OTHERS)]
        pace.count = len(cells) * len(MODES)
        for mode, options in MODES.items():
            bench = Bench(self.pair(options), self.arguments)
            keys = KEYS if self.arguments.quick else 10 * KEYS
            for i, server in enumerate(bench.servers):
                fill(server, 0, keys, expires=mode == "expiry")
                bench.run(server, "-n", keys // 10, "-r", keys, "-P", 64, "-t", "incr")
                if mode == "replica":
                    self.start(self.paths[i], options).follow(server)
            for test, pipeline in cells:
                cell, point = Cell(test, pipeline, 50, 32), Point("semantics", mode, test, pipeline, 50, 32)
                words = ["-r", keys] + bench.words(cell)
                if mode == "expiry" and test == "set":
                    words = ["-r", keys, "SET", "key:__rand_int__", "x" * 32, "EX", 600]
                self.run_filled(bench, point, cell, words, pace)
            self.servers.stop()

    def run_filled(self, bench, point, cell, words, pace):
        """Like `run`, but fills the keys that a test removes elements from. Fewer rounds, because filling takes longer than the test."""
        n = 2000 * min(16, cell.pipeline)
        seconds = self.arguments.seconds * 0.75
        bench.prepare(bench.servers[1], cell, n)
        n = max(n, int(self.measure(bench, bench.servers[1], point, n, words)["rate"] * seconds))
        for number in range(min(2, self.arguments.rounds)):
            if number and pace.is_late():
                break
            for i, server in enumerate(bench.servers):
                bench.prepare(server, cell, n)
                point.figures[i].append(self.measure(bench, server, point, n, words))
        self.note(point, pace)

    def locks(self, pace):
        meter = locks.meter()
        if not meter:
            return
        servers = [self.start(self.paths[0]), self.start(self.paths[0], meter=meter)]
        bench = Bench(servers, self.arguments)
        for server in servers:
            fill(server, 0, KEYS)
        for test in ("set", "get", "zadd"):
            for pipeline in ((16,) if self.arguments.quick else (1, 16, 64)):
                point = Point("locks", "", test, pipeline, 50, 32)
                words = ["-r", KEYS, "-t", test]
                n = int(self.measure(bench, servers[0], point, 20_000, words)["rate"] * self.arguments.seconds)
                figure = self.measure(bench, servers[0], point, n, words)
                meter.begin()
                self.measure(bench, servers[1], point, n, words)
                holds = meter.end()
                if holds:
                    self.lock_rows.append((test, pipeline, n, figure, holds))


def machine_cpu():
    """Seconds of all processors so far: in which something ran, and in which nothing did."""
    with open("/proc/stat") as file:
        user, nice, system, idle, waiting, *interrupts = (int(word) / TICK for word in file.readline().split()[1:9])
    return user + nice + system + sum(interrupts), idle + waiting


def fill(server, first, end, size=32, expires=False):
    """Keys by their numbers, named as redis-benchmark names them. With `expires` a thousandth of them does so each second."""
    client = Client(server.port)
    value = b"$%d\r\n%s\r\n" % (size, b"x" * size)
    if expires:
        client.pipeline((encode("SET", b"key:%012d" % i, b"x" * size, "EX", 1 + i % 1000) for i in range(first, end)), depth=500)
    else:
        step = max(1, min(100, (1 << 20) // size))
        client.pipeline((b"*%d\r\n$4\r\nMSET\r\n" % (1 + 2 * (min(i + step, end) - i))
                         + b"".join([b"$16\r\nkey:%012d\r\n%s" % (key, value) for key in range(i, min(i + step, end))])
                         for i in range(first, end, step)), depth=max(1, min(20, (1 << 20) // (step * size))))
    client.close()


def thousands(count):
    return "%d M" % (count // 1_000_000) if count >= 1_000_000 else "%d k" % (count // 1000) if count >= 10_000 else str(count)


def text_of(size):
    return "%d MB" % (size >> 20) if size >= 1 << 20 else size_text(size)


# MARK: report


def limit(point, server):
    """What limited a run, judging by the busy processes."""
    if point.median(server, "idle") <= IDLE * os.cpu_count():
        return "all processors"
    threads = [name for name, who in (("the server", "server"), ("redis-benchmark", "client")) if point.median(server, who) >= BUSY]
    return " and ".join(threads) or "there and back"


def table(points, names):
    a, b = names
    has_replicas = points[0].axis == "replicas"
    head = ["test", "-P", points[0].axis, "throughput %s / %s" % (a, b), "requests/s %s, %s" % (a, b)]
    head += ["on all replicas/s %s, %s; ratio" % (a, b)] if has_replicas else []
    head += ["MB/s %s, %s" % (a, b)] if points[0].axis == "sizes" else []
    head += ["CPU per operation µs %s, %s; ratio" % (a, b), "p50 ms", "p99 ms", "p99.9 ms",
             "busy: server, client%s, nobody %s; %s" % (", replicas" if has_replicas else "", a, b), "limited by %s; %s" % (a, b)]
    lines = ["| %s |" % " | ".join(head), "|---" * len(head) + "|"]
    for point in sorted(points, key=lambda point: (point.test, point.pipeline)):
        def both(what, digits=3, factor=1):
            return "%.*f, %.*f" % (digits, point.median(0, what) * factor, digits, point.median(1, what) * factor)

        def ratio(what):
            return spread_text(point.ratios(what)) if point.ratios(what) else "-"

        row = [point.test.upper(), str(point.pipeline), point.label, ratio("rate"), both("rate", 0)]
        if has_replicas:
            row.append("%s; %s" % (both("everywhere", 0), ratio("everywhere")) if point.values(0, "everywhere") else "-")
        if point.axis == "sizes":
            row.append(both("rate", 1, point.size / 1e6))
        row.append("%s; %s" % (both("cpu", 1), ratio("cpu")))
        row += ["%s; %s" % (both(what), ratio(what)) for what in ("p50", "p99", "p99.9")]
        who = ("server", "client", "replicas") if has_replicas else ("server", "client")
        row.append("; ".join(", ".join("%.2f" % point.median(server, one) for one in who + ("idle",)) for server in (0, 1)))
        row.append("; ".join(limit(point, server) for server in (0, 1)))
        lines.append("| %s |" % " | ".join(row))
    return lines


def semantics_table(points, names):
    modes = list(dict.fromkeys(point.label for point in points))
    by_cell = {}
    for point in points:
        by_cell.setdefault((point.test, point.pipeline), {})[point.label] = point
    lines = ["Throughput %s / %s; CPU per operation; p99." % tuple(names), "",
             "| test | -P | %s |" % " | ".join(modes), "|---" * (2 + len(modes)) + "|"]
    for (test, pipeline), there in by_cell.items():
        row = []
        for mode in modes:
            point = there.get(mode)
            row.append("; ".join(spread_text(point.ratios(what)) if point.ratios(what) else "-" for what in ("rate", "cpu", "p99")) if point else "-")
        lines.append("| %s | %d | %s |" % (test.upper(), pipeline, " | ".join(row)))
    return lines


def locks_table(rows, name):
    lines = ["%s alone, 50 connections. The lock is held once for what has arrived on all connections of one pass of the event loop. Longest: by the "
             "clock, which also runs while the thread waits for a processor, and by CPU." % name, "",
             "| test | -P | requests/s | commands each time | µs of CPU a command | µs a command under the lock | processors until the lock is "
             "full | p50 µs | p99.9 µs | the longest, ms | of CPU |", "|---" * 11 + "|"]
    for test, pipeline, n, figure, holds in rows:
        under = holds.wall / n / 1e3
        lines.append("| %s | %d | %.0f | %.1f | %.2f | %.3f | %.1f | %.1f | %.1f | %.3f | %.3f |" % (
            test.upper(), pipeline, figure["rate"], n / holds.count, figure["cpu"], under, figure["cpu"] / under, holds.quantile(0.5) / 1e3,
            holds.quantile(0.999) / 1e3, holds.wall_max / 1e6, holds.cpu_max / 1e6))
    return lines


def curves(points, names, header, path):
    """Throughput, p50 and p99, by pipeline; a colour for each server, dashes for GET."""
    axis = points[0].axis
    labels = list(dict.fromkeys(point.label for point in points))
    figures = [("rate", "requests a second"), ("p50", "p50, ms"), ("p99", "p99, ms")]
    if axis == "replicas":
        figures.insert(1, ("everywhere", "on all replicas a second"))
    panels = []
    for what, heading in figures:
        for pipeline in sorted({point.pipeline for point in points}):
            series = []
            for dash, test in enumerate(list(dict.fromkeys(point.test for point in points))):
                for server, name in enumerate(names):
                    there = {point.label: point for point in points if (point.test, point.pipeline) == (test, pipeline)}
                    line = [spread(there[label].values(server, what)) if label in there and there[label].values(server, what) else None
                            for label in labels]
                    series.append(("%s %s" % (name, test.upper()), server, dash, line))
            panels.append(("%s, -P %d" % (heading, pipeline), axis, labels, series))
    chart.curves(path, "%s beside %s: %s" % (names[0], names[1], axis), header, panels)


def bars(points, names, header, path):
    panels = []
    for what, heading in (("rate", "throughput"), ("cpu", "server CPU per operation")):
        rows = {}
        for point in points:
            if point.ratios(what):
                rows.setdefault("%s -P %d" % (point.test.upper(), point.pipeline), []).append((point.label,) + spread(point.ratios(what)))
        panels.append(("%s, %s / %s" % (heading, *names), 1, list(rows.items())))
    chart.bars(path, "%s beside %s, with the semantics on" % tuple(names), header, panels)


def report(scale, header, out):
    names, lines = scale.names, [header]
    others = [figure["others"] for point in scale.points for figures in point.figures for figure in figures]
    if others and statistics.median(others) > OTHERS_MAX:
        lines += ["", "**Something else ran on the machine, on %.1f processors: these figures say little.**" % statistics.median(others)]
    for axis in AXES:
        points = [point for point in scale.points if point.axis == axis and all(point.figures)]
        if not points and not (axis == "locks" and scale.lock_rows):
            continue
        lines += ["", "### " + TITLES[axis], ""]
        if axis == "locks":
            lines += locks_table(scale.lock_rows, names[0])
            continue
        if out:
            (bars if axis == "semantics" else curves)(points, names, header, os.path.join(out, "scale-%s.svg" % axis))
            lines += ["![%s](scale-%s.svg)" % (axis, axis), ""]
        lines += semantics_table(points, names) if axis == "semantics" else table(points, names)
    columns = ["axis", "at", "test", "pipeline", "connections", "bytes", "server", "round", "requests_per_second", "cpu_us_per_operation", "p50_ms",
               "p99_ms", "p99.9_ms", "server_busy", "client_busy", "replicas_busy", "others_busy", "idle", "on_all_replicas_per_second"]
    rows = [[point.axis, point.label, point.test, point.pipeline, point.clients, point.size, names[server], number + 1]
            + [figure.get(what, "") for what in ("rate", "cpu", "p50", "p99", "p99.9", "server", "client", "replicas", "others", "idle",
                                             "everywhere")]
            for point in scale.points for server, figures in enumerate(point.figures) for number, figure in enumerate(figures)]
    write_report(out, "scale", "\n".join(lines), columns, rows)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--minutes", type=float, default=12, help="for all axes")
    parser.add_argument("--rounds", type=int, default=None, help="at the most; 3 unless given, 1 with --quick")
    parser.add_argument("--seconds", type=float, default=None, help="of each run; 0.8 unless given, 0.1 with --quick")
    parser.add_argument("--only", nargs="+", choices=list(AXES), default=list(AXES), metavar="NAME")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--out", default=None, help="a directory for the tables, the figures and the charts")
    arguments = parser.parse_args()
    arguments.rounds = arguments.rounds or (1 if arguments.quick else 3)
    arguments.seconds = arguments.seconds or (0.1 if arguments.quick else 0.8)
    need("redis-benchmark")
    exit_on_sigterm()
    paths, names = servers_of(arguments)
    raise_file_limit()
    if arguments.out:
        os.makedirs(arguments.out, exist_ok=True)
    header = "%s / %s %s, up to %d round%s; medians (least-greatest). %s." % (
        names[0], names[1], version_of(paths[1]), arguments.rounds, "" if arguments.rounds == 1 else "s", machine())
    scale = Scale(paths, names, arguments)
    try:
        for axis, share in AXES.items():
            if axis not in arguments.only:
                continue
            pace, began = Pace(60 * arguments.minutes * share / sum(AXES[one] for one in arguments.only), 1), time.monotonic()
            try:
                getattr(scale, axis)(pace)
            except (RuntimeError, OSError, subprocess.SubprocessError) as error:
                scale.failed = True
                print("%s: %s" % (axis, error), file=sys.stderr)
            finally:
                scale.servers.stop()
            print("%s: %.0f s" % (axis, time.monotonic() - began), file=sys.stderr, flush=True)
    except KeyboardInterrupt:
        print("stopped; what was measured until then:", file=sys.stderr)
    finally:
        scale.servers.stop()
    report(scale, header, arguments.out)
    sys.exit(scale.failed)


if __name__ == "__main__":
    main()
