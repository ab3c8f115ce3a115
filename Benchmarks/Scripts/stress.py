#!/usr/bin/env python3
"""How long other clients wait while a server does something big: compares tern-server with redis-server, in pairs (A B A B …).

  Benchmarks/Scripts/stress.py [--rounds 3] [--keys 2000000] [--elements 1000000] [--expiring 1000000] [--connections 10000] [--only NAME …]
                       [--locks] [--quick] [--out DIRECTORY]

A probe sends GET and SET in turn, of keys of the dataset, at a steady rate on a connection of its own, and measures each from the moment
at which it was due: a server that stalls for 100 ms delays all that were due meanwhile, and they all count. Cases, in this order:

  idle         nothing else, for comparison: what the machine and the probe add
  growth       SETs of other clients until there are --keys keys (16 + 32 bytes)
  keys         KEYS of a pattern that matches nothing, three times
  bgsave       BGSAVE, to its end
  aof rewrite  BGREWRITEAOF, to its end, with an append only file that is synced every second
  full sync    a replica of the same kind asks for all, until its link is up
  expiry       --expiring further keys expire within one second, until they are gone
  del, unlink  of a hash of --elements fields (--type: list set zset)
  flushall     of what is there
  idle clients --connections connections are opened, say PING, and then do nothing

For each: p50, p99, p99.9 and the greatest, in ms; the ratios A / B of the last two are the medians of the rounds, with least and greatest.
If --b names several servers, with commas, B is the one with the better median.
For idle clients also the bytes that each takes, and the server's CPU while all are idle. --locks adds a run of the first server alone, under
a meter (locks.py): how long its lock was held meanwhile. As root, the
probe has real-time priority; otherwise it waits for a core as well, which on a small machine is longer than for the server.
--quick is one round of a hundredth of the sizes.
"""

import argparse
import gc
import json
import os
import socket
import subprocess
import sys
import threading
import time

import chart
import locks
from resp import Client, encode
from servers import (Servers, add_server_options, exit_on_sigterm, kill, machine, need, output_of, quantile, raise_file_limit, servers_of, spawn,
                     spread, spread_text, title_of, wait_until, write_report)

CASES = ["idle", "growth", "keys", "bgsave", "aof rewrite", "full sync", "expiry", "del", "unlink", "flushall", "idle clients"]
VALUE = b"x" * 32
# A case is watched for no longer than this.
SECONDS_MAX = 600


def name(i):
    return b"key:%012d" % i


def load(port, first, count):
    client = Client(port)
    client.pipeline(b"*3\r\n$3\r\nSET\r\n$16\r\n" + name(i) + b"\r\n$32\r\n" + VALUE + b"\r\n" for i in range(first, first + count))
    client.close()


# MARK: the probe, a process of its own


def probe(port, rate, keys):
    """Until its standard input ends; then prints the microseconds of each request."""
    gc.disable()
    try:
        # As root, it wakes up immediately, so that it measures the server and not the scheduler of a busy core.
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
    except OSError:
        pass
    done = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), done.set()), daemon=True).start()
    # The replies are not parsed, to keep the probe's own time out of the latencies.
    client = Client(port, 60).socket
    get = [b"*2\r\n$3\r\nGET\r\n$16\r\n" + name(i * 7919 % keys) + b"\r\n" for i in range(1000)]
    put = [b"*3\r\n$3\r\nSET\r\n$16\r\n" + name((i * 104729 + 1) % keys) + b"\r\n$32\r\n" + VALUE + b"\r\n" for i in range(1000)]
    requests = [request for pair in zip(get, put) for request in pair]
    latencies = []
    interval = int(1e9 / rate)
    due = time.perf_counter_ns() + interval
    print("ready", flush=True)
    number = 0
    while not done.is_set():
        now = time.perf_counter_ns()
        if now < due:
            time.sleep((due - now) / 1e9)
            # The sleep took too long; the server is not to blame for this delay.
            begin = time.perf_counter_ns()
        else:
            begin = due
        client.sendall(requests[number % len(requests)])
        if not client.recv(4096):
            sys.exit("the server closed the connection")
        latencies.append((time.perf_counter_ns() - begin) // 1000)
        number += 1
        due += interval
    json.dump(latencies, sys.stdout)


class Probe:
    def __init__(self, port, rate, keys):
        words = [sys.executable, os.path.abspath(__file__), "--probe", port, rate, max(1, keys)]
        self.process = spawn(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None, text=True)
        if self.process.stdout.readline().strip() != "ready":
            raise RuntimeError("the probe does not start")

    def finish(self):
        """Milliseconds of each request, in ascending order."""
        text, _ = self.process.communicate("", timeout=120)
        if self.process.returncode:
            raise RuntimeError("the probe failed")
        return sorted(value / 1000 for value in json.loads(text))


def keep_cores_awake():
    """A virtual machine may need many milliseconds to wake an idle core, which hides all other waits. So each core gets a busy loop that any
    other thread preempts. They end with this process."""
    for core in os.sched_getaffinity(0):
        pid = spawn(["sh", "-c", "while :; do :; done"]).pid
        os.sched_setaffinity(pid, {core})
        os.sched_setscheduler(pid, os.SCHED_IDLE, os.sched_param(0))


# MARK: the cases


class Run:
    """All cases of one round with one server, which has a meter of its locks if `metered`."""

    def __init__(self, path, arguments, metered=False):
        self.path, self.arguments, self.metered = path, arguments, metered
        self.results, self.notes, self.holds = {}, {}, {}
        self.servers = Servers()
        self.loaded = 0

    def all(self):
        only = self.arguments.only
        with self.servers:
            self.server = self.start()
            for case in CASES:
                if case in only:
                    getattr(self, case.replace(" ", "_"))()
                    print("  %s: %s" % (case, self.line(case)), file=sys.stderr, flush=True)
        return self

    def line(self, case):
        figures = self.results[case]
        return "p99 %.2f, p99.9 %.2f, max %.2f ms in %.1f s" % (figures["p99"], figures["p99.9"], figures["max"], figures["seconds"])

    def start(self, *options, appends=False):
        return self.servers.start(self.path, self.arguments.options.split() + list(options), appends, locks.meter() if self.metered else None)

    def stop(self, server):
        self.servers.remove(server)
        server.stop()

    def need_keys(self):
        if self.loaded < self.arguments.keys:
            load(self.server.port, self.loaded, self.arguments.keys - self.loaded)
            self.loaded = self.arguments.keys

    def watch(self, case, body, server=None, keys=None):
        """Runs `body` while the probe probes: half a second before, and after, and at least two in all."""
        server = server or self.server
        if server.meter:
            server.meter.begin()
        probe = Probe(server.port, self.arguments.rate, keys or max(1, min(self.loaded or 1000, self.arguments.keys)))
        try:
            time.sleep(0.5)
            began = time.monotonic()
            body()
            seconds = time.monotonic() - began
            time.sleep(max(0.5, 1.5 - seconds))
            latencies = probe.finish()
        finally:
            kill(probe.process)
        if server.meter:
            self.holds[case] = server.meter.end()
        self.results[case] = {"p50": quantile(latencies, 0.5), "p99": quantile(latencies, 0.99), "p99.9": quantile(latencies, 0.999),
                              "max": latencies[-1], "seconds": seconds, "samples": len(latencies)}

    def wait(self, is_over):
        wait_until(is_over, SECONDS_MAX, error=RuntimeError("it is not over after %d s" % SECONDS_MAX))

    def idle(self):
        self.watch("idle", lambda: time.sleep(self.arguments.idle))

    def growth(self):
        """By redis-benchmark, whose keys are random ones: so many requests that about 95 of 100 keys come to be; then the others."""
        def grow():
            keys = self.arguments.keys
            output_of([need("redis-benchmark"), "-p", self.server.port, "-t", "set", "-d", 32, "-r", keys, "-n", 3 * keys, "-P", 16, "-c", 4, "-q"])

        self.watch("growth", grow)
        self.need_keys()

    def keys(self):
        self.need_keys()
        client = Client(self.server.port)

        def ask():
            for _ in range(3):
                client("KEYS", "nothing:*:like:this")
                time.sleep(0.5)

        self.watch("keys", ask)
        client.close()

    def bgsave(self):
        self.need_keys()
        self.watch("bgsave", lambda: self.in_background(self.server, "BGSAVE", "rdb_bgsave_in_progress", "rdb_last_bgsave_status"))

    def in_background(self, server, command, progress, status):
        client = Client(server.port)
        client(command)
        self.wait(lambda: client.info("persistence")[progress] == "0")
        if client.info("persistence")[status] != "ok":
            raise RuntimeError("%s failed" % command)
        client.close()

    def aof_rewrite(self):
        server = self.start("--appendfsync", "everysec", "--auto-aof-rewrite-percentage", "0", appends=True)
        load(server.port, 0, self.arguments.keys)
        client = Client(server.port)
        self.wait(lambda: client.info("persistence")["aof_rewrite_in_progress"] == "0")
        client.close()
        self.watch("aof rewrite", lambda: self.in_background(server, "BGREWRITEAOF", "aof_rewrite_in_progress", "aof_last_bgrewrite_status"),
                   server, self.arguments.keys)
        self.stop(server)

    def full_sync(self):
        self.need_keys()
        replica = self.start()
        self.watch("full sync", lambda: replica.follow(self.server))
        self.stop(replica)

    def expiry(self):
        count = self.arguments.expiring
        client = Client(self.server.port)
        kept = client("DBSIZE")
        # Late enough that all are there, and then spread over one second.
        start = int(time.time() * 1000) + 4000 + count // 50
        client.pipeline(encode("SET", b"expiring:%d" % i, VALUE, "PXAT", start + i * 1000 // count) for i in range(count))
        time.sleep(max(0, start / 1000 - 2 - time.time()))
        if client("DBSIZE") < kept + count:
            raise RuntimeError("keys expired before their time, or the machine is too slow to set them in time")
        began = start / 1000

        def expire():
            self.wait(lambda: client("DBSIZE") <= kept)
            self.notes["expiry: all gone after s"] = time.time() - began

        self.watch("expiry", expire)
        client.close()

    def value(self):
        """A value of many elements."""
        client = Client(self.server.port)
        elements, per_command = self.arguments.elements, 100
        words = {"hash": ("HSET", lambda i: (b"field:%010d" % i, VALUE)), "list": ("RPUSH", lambda i: (VALUE,)),
                 "set": ("SADD", lambda i: (b"member:%010d" % i,)), "zset": ("ZADD", lambda i: (i * 7919 % 1000003, b"member:%010d" % i))}
        command, element = words[self.arguments.type]
        client.pipeline((encode(command, "big", *(word for i in range(first, min(first + per_command, elements)) for word in element(i)))
                         for first in range(0, elements, per_command)), depth=20)
        return client

    def remove(self, command):
        client = self.value()
        self.watch(command.lower(), lambda: client(command, "big"))
        client.close()

    def del_(self):
        self.remove("DEL")

    def unlink(self):
        self.remove("UNLINK")

    def flushall(self):
        self.need_keys()
        self.watch("flushall", lambda: self.server.client("FLUSHALL"), keys=self.loaded)
        self.loaded = 0

    def idle_clients(self):
        count = self.arguments.connections
        before = self.server.resident()
        connections = []

        def connect():
            for _ in range(count):
                connection = socket.create_connection(("127.0.0.1", self.server.port), 30)
                # A client that never says a word has no buffers yet; there are none such.
                connection.sendall(b"PING\r\n")
                connection.recv(64)
                connections.append(connection)
            self.wait(lambda: int(self.server.client.info("clients")["connected_clients"]) > count)

        self.watch("idle clients", connect)
        # redis-server gives up idle clients' buffers after some seconds.
        time.sleep(8)
        self.notes["idle clients: bytes each"] = (self.server.resident() - before) / count
        spent, began = self.server.cpu(), time.monotonic()
        time.sleep(self.arguments.idle)
        self.notes["idle clients: CPU %"] = 100 * (self.server.cpu() - spent) / (time.monotonic() - began)
        for connection in connections:
            connection.close()


# `del` is a word of Python's.
setattr(Run, "del", Run.del_)


# MARK: report


def locks_table(run, name):
    """How long the lock was held in each case."""
    lines = ["", "How long %s holds its lock, measured inside of it, in a run of its own. By the clock, which also runs while the thread waits for a "
             "processor, and by the CPU that it took." % name, "",
             "| case | times held | p50 µs | p99.9 µs | the longest, ms | the longest, ms of CPU |", "|---|---|---|---|---|---|"]
    for case, holds in run.holds.items():
        if holds:
            lines.append("| %s | %d | %.1f | %.1f | %.3f | %.3f |" % (
                case, holds.count, holds.quantile(0.5) / 1e3, holds.quantile(0.999) / 1e3, holds.wall_max / 1e6, holds.cpu_max / 1e6))
    return lines if any(run.holds.values()) else []


def report(runs, metered, names, header, out):
    lines = [header, "", "| case | p99.9, ratio | greatest, ratio | %s | lasted s |" % " | ".join(name + ": p50, p99, p99.9, greatest (ms)" for name in names),
             "|---" * (4 + len(names)) + "|"]
    rows, sides = [], range(len(names))
    for case in CASES:
        pairs = [[run.results[case] for run in each] for each in zip(*runs) if all(case in run.results for run in each)]
        if not pairs:
            continue

        def median(side, what):
            return spread([pair[side][what] for pair in pairs])[0]

        def ratio(what):
            better = min(sides[1:], key=lambda side: median(side, what))
            return spread_text([pair[0][what] / pair[better][what] for pair in pairs])

        figures = " | ".join(", ".join("%.2f" % median(side, what) for what in ("p50", "p99", "p99.9", "max")) for side in sides)
        lasted = ", ".join("%.1f" % median(side, "seconds") for side in sides)
        lines.append("| %s | %s | %s | %s | %s |" % (case, ratio("p99.9"), ratio("max"), figures, lasted))
        rows.append((case, pairs))
    for note in sorted({note for side in runs for run in side for note in run.notes}):
        values = [", ".join("%.1f" % run.notes[note] for run in side if note in run.notes) for side in runs]
        lines.append("\n%s: %s" % (note, "; ".join("%s %s" % each for each in zip(names, values))))
    if metered:
        lines += locks_table(metered, names[0])
    columns = ["case", "server", "round", "p50_ms", "p99_ms", "p99.9_ms", "max_ms", "seconds", "samples"]
    table = [[case, server, number + 1] + [figures[what] for what in ("p50", "p99", "p99.9", "max", "seconds", "samples")]
             for side, server in zip(runs, names) for number, run in enumerate(side) for case, figures in run.results.items()]
    if not write_report(out, "stress", "\n".join(lines), columns, table):
        return
    panels = []
    for what, heading in (("p99.9", "p99.9, ms"), ("max", "the greatest, ms")):
        panels.append((heading, None, [(case, [(names[side],) + spread([pair[side][what] for pair in pairs]) for side in sides])
                                       for case, pairs in rows]))
    chart.bars(os.path.join(out, "stress.svg"), "How long other clients wait", header, panels, is_logarithmic=True)


def main():
    if sys.argv[1:2] == ["--probe"]:
        return probe(int(sys.argv[2]), float(sys.argv[3]), int(sys.argv[4]))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--rounds", type=int, default=None, help="3 unless given; 1 with --quick")
    parser.add_argument("--keys", type=int, default=None)
    parser.add_argument("--elements", type=int, default=None)
    parser.add_argument("--expiring", type=int, default=None)
    parser.add_argument("--connections", type=int, default=None)
    parser.add_argument("--type", choices=["hash", "list", "set", "zset"], default="hash", help="of the value of DEL and UNLINK")
    parser.add_argument("--rate", type=float, default=1000, help="of the probe, requests a second")
    parser.add_argument("--idle", type=float, default=None, help="seconds of doing nothing")
    parser.add_argument("--only", nargs="+", choices=CASES, default=CASES, metavar="NAME")
    parser.add_argument("--locks", action="store_true", help="a further run of the first server, in which it is measured how long its lock is held")
    parser.add_argument("--awake", action="store_true", help="keeps the cores from going idle; for virtual machines")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--out", default=None, help="a directory for the table, the figures and the chart")
    arguments = parser.parse_args()
    defaults = {"rounds": (3, 1), "keys": (2_000_000, 20_000), "elements": (1_000_000, 10_000), "expiring": (1_000_000, 10_000),
                "connections": (10_000, 100), "idle": (10.0, 2.0)}
    for option, values in defaults.items():
        if getattr(arguments, option) is None:
            setattr(arguments, option, values[arguments.quick])
    limit = raise_file_limit()
    if "idle clients" in arguments.only and arguments.connections > limit - 200:
        print("this process may open %d files: fewer idle clients" % limit, file=sys.stderr)
        arguments.connections = limit - 200
    exit_on_sigterm()
    paths, names = servers_of(arguments, several=True)
    if arguments.out:
        os.makedirs(arguments.out, exist_ok=True)
    header = "%s, %d round%s, %d keys, a %s of %d elements, %d keys expire, %d idle clients, the probe at %.0f a second. %s." % (
        title_of(paths), arguments.rounds, "" if arguments.rounds == 1 else "s", arguments.keys, arguments.type,
        arguments.elements, arguments.expiring, arguments.connections, arguments.rate, machine())
    if arguments.awake:
        keep_cores_awake()
    runs, metered = [[] for _ in paths], None
    try:
        for number in range(arguments.rounds):
            for i in range(len(paths)):
                print("round %d, %s" % (number + 1, names[i]), file=sys.stderr, flush=True)
                runs[i].append(Run(paths[i], arguments).all())
        if arguments.locks:
            print("%s under the meter" % names[0], file=sys.stderr, flush=True)
            metered = Run(paths[0], arguments, metered=True)
            try:
                metered.all()
            except (RuntimeError, OSError) as error:
                print("the meter's run ended early: %s" % error, file=sys.stderr)
    except KeyboardInterrupt:
        print("stopped; what was measured until then:", file=sys.stderr)
    report(runs, metered, names, header, arguments.out)


if __name__ == "__main__":
    main()
