#!/usr/bin/env python3
"""A service with three instances and 100 000 records: with Tern embedded, and on three Valkey servers. All share this machine and its disk.

  Benchmarks/Scripts/service.py --service TERN_SERVICE [--baseline OTHER_TERN_SERVICE] [--valkey VALKEY_SERVER] [--rows ROW…]

The instances are Benchmarks/Programs/Service, with the same code and the same JSON on all sides. Writes count when two of three nodes have
synced them. On Valkey, reads go to the primary, the index is a sorted set for each owner, and an update or a transfer is one script, sent
together with its WAITAOF. The rows, of which Valkey runs the first four:

  A, B, E              as in YCSB, with Zipf's distribution; `--tasks` tasks on each instance
  T                    a transaction moves money between two of 10 000 wallets, inserts a ledger row with a new id, and enqueues a job
  T-leader             the same, with all tasks on the leader
  insert-leader-50, insert-leader-500, insert-follower-50, insert-follower-500      so many tasks on one instance
  update-follower      50 tasks on one follower update records that are chosen uniformly

Each round has new clusters, and the sides take turns at each row. A stale read, or a write that is lost or applied twice, fails the run.
Prints medians as tables (Markdown); ratios are taken within a round.
"""

import argparse
import collections
import contextlib
import itertools
import json
import math
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab
from servers import TICK, exit_on_sigterm, kill, machine, raise_file_limit, spawn, spread_text, version_of

Process = subprocess.Popen[str]
MIXES = {"A": "half gets, half updates", "B": "gets, 5 % updates", "E": "pages of 1 to 20, 5 % inserts", "T": "transfers between wallets"}
VALKEY, LINEARIZABLE, LOCAL, BASELINE = "Valkey", "Tern, linearizable reads", "Tern, local reads", "baseline"
ALL, LEADER, FOLLOWER = slice(0, 3), slice(0, 1), slice(1, 2)


class Row(NamedTuple):
    mix: str
    instances: slice
    tasks: int = 0  # In total; 0 stands for three times --tasks.


ROWS = {
    **{mix: Row(mix, ALL) for mix in MIXES},
    "T-leader": Row("T", LEADER),
    "update-follower": Row("update", FOLLOWER, 50),
    # These come last, since they leave more records on the faster side.
    **{f"insert-leader-{tasks}": Row("insert", LEADER, tasks) for tasks in (50, 500)},
    **{f"insert-follower-{tasks}": Row("insert", FOLLOWER, tasks) for tasks in (50, 500)},
}


class Sample(NamedTuple):
    rate: float
    instance_rates: list[float]
    p99_ms: float
    hottest_p99_ms: float
    processor_us: float


Samples = dict[tuple[str, str], list[Sample]]


def p99_ms(histograms: Iterable[dict[str, int]]) -> float:
    counts = sorted((int(time), count) for histogram in histograms for time, count in histogram.items())
    sums = list(itertools.accumulate(count for _, count in counts))
    return next((time / 1000 for (time, _), done in zip(counts, sums, strict=True) if done >= sums[-1] * 0.99), math.nan)


class Side(NamedTuple):
    name: str
    instances: list[Process]  # The leader is the first.
    servers: list[Process]

    def order(self, instances: slice, *words: object) -> list[dict[str, Any]]:
        for instance in self.instances[instances]:
            print(*words, file=instance.stdin)
        answers = []
        for instance in self.instances[instances]:
            assert instance.stdout
            answers.append(json.loads(instance.stdout.readline() or sys.exit(f"{self.name}: an instance has ended")))
            if "error" in answers[-1]:
                sys.exit(f"{self.name}, {words[0]}: {answers[-1]['error']}")
        return answers

    def processor_seconds(self) -> float:
        ticks = 0
        for process in self.instances + self.servers:
            with open(f"/proc/{process.pid}/stat") as stat:
                ticks += sum(map(int, stat.read().rsplit(")", 1)[1].split()[11:13]))
        return ticks / TICK

    def measure(self, row: Row, tasks: int, seconds: float, is_linearizable: bool) -> Sample:
        each = (row.tasks or 3 * tasks) // len(self.instances[row.instances])
        before = self.processor_seconds()
        answers = self.order(row.instances, row.mix, each, seconds, int(is_linearizable))
        processor_us = (self.processor_seconds() - before) * 1e6 / sum(answer["operations"] for answer in answers)
        rates = [sum(answer["all"].values()) / seconds for answer in answers]
        overall, hottest = (p99_ms(answer[kind] for answer in answers) for kind in ("all", "hottest"))
        return Sample(sum(rates), rates, overall, hottest, processor_us)


@contextlib.contextmanager
def running(name: str, service: str, valkey: str | None = None) -> Iterator[Side]:
    """Starts a side and loads its records. Audits them after the block."""
    with contextlib.ExitStack() as stack:
        # A rewrite would fall into one of the short runs, and not into the others.
        cluster = stack.enter_context(lab.Cluster(
            valkey or service, "redis" if valkey else "swift", member=None if valkey else service,
            down_after=5000, failover_timeout=10000, lines=["auto-aof-rewrite-percentage 0"]))
        primary = cluster.leader()
        nodes = [cluster.processes["node", host] for host in sorted(cluster.nodes, key=lambda host: host != primary)]
        if valkey:
            pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None, text=True, bufsize=1)
            side = Side(name, [spawn([service, "--valkey", cluster.node(primary)[1]], **pipes) for _ in nodes], nodes)
            stack.callback(kill, *side.instances)
        else:
            side = Side(name, nodes, [])
        # In memory, so that it does not compete with the logs for the disk.
        tally = stack.enter_context(tempfile.NamedTemporaryFile(prefix="tern-tally-", dir="/dev/shm"))
        for instance in side.instances:
            print(tally.name, file=instance.stdin)
        side.order(LEADER, "load")
        yield side
        side.order(LEADER if valkey else ALL, "audit")
        if cluster.primary() != primary:
            sys.exit(f"{name}: there was a failover during the measurement")


def run_round(number: int, arguments: argparse.Namespace, seen: Samples) -> None:
    with contextlib.ExitStack() as stack:
        sides = {LINEARIZABLE: stack.enter_context(running("Tern", arguments.service))}
        if not arguments.no_local:
            sides[LOCAL] = sides[LINEARIZABLE]
        if arguments.baseline:
            sides[BASELINE] = stack.enter_context(running(BASELINE, arguments.baseline))
        if arguments.valkey and MIXES.keys() & arguments.rows:
            sides[VALKEY] = stack.enter_context(running(VALKEY, arguments.service, arguments.valkey))
        for row, name in itertools.product(ROWS, reversed(sides) if number % 2 else sides):
            if row not in arguments.rows or (name == VALKEY and row not in MIXES) or (name == LOCAL and row not in ("A", "B", "E")):
                continue
            sample = sides[name].measure(ROWS[row], arguments.tasks, arguments.seconds, name != LOCAL)
            seen[row, name].append(sample)
            print(f"{row}, {name}: {sample.rate:.0f} a second ({instance_rates([sample])}), p99 {sample.p99_ms:.1f} ms", file=sys.stderr)


def instance_rates(samples: list[Sample]) -> str:
    return ", ".join(f"{statistics.median(rates):.0f}" for rates in zip(*(sample.instance_rates for sample in samples), strict=True))


def ratios(own: list[float], other: list[float]) -> list[float]:
    """Empty if a side was not measured."""
    return [a / b if b else math.inf for a, b in zip(own, other, strict=False)]


def print_table(columns: Sequence[str], rows: Sequence[Sequence[str]]) -> None:
    if rows:
        head, *body = ("| " + " | ".join(cells) + " |" for cells in (columns, *rows))
        print("", head, "|" + "---|" * len(columns), *body, sep="\n")


def print_mixes(seen: Samples) -> None:
    rows = []
    for (mix, text), name in itertools.product(MIXES.items(), (LINEARIZABLE, LOCAL, BASELINE, VALKEY)):
        # T reads only in transactions, so one measurement stands for both kinds of reads.
        samples = seen[mix, LINEARIZABLE if (mix, name) == ("T", LOCAL) and seen["A", LOCAL] else name]
        if samples:
            rates, p99 = [sample.rate for sample in samples], statistics.median(sample.p99_ms for sample in samples)
            to_valkey = ratios(rates, [sample.rate for sample in seen[mix, VALKEY]])
            ratio = "1" if name == VALKEY else spread_text(to_valkey) if to_valkey else ""
            rows.append([f"{mix}: {text}", name, f"{statistics.median(rates):.0f}", instance_rates(samples), f"{p99:.1f}", ratio])
    print_table(["mix", "store", "operations a second", "by instance, leader first", "p99 ms", "ratio"], rows)


def figures(seen: Samples, name: str) -> Iterator[tuple[str, int, list[float]]]:
    """Each has a title, its decimal places, and a value for each round."""
    rates = {row: [sample.rate for sample in seen[row, name]] for row in ROWS}
    for row in ROWS:
        yield f"{row}, operations a second", 0, rates[row]
    yield "T / T-leader", 2, ratios(rates["T"], rates["T-leader"])
    yield "A, p99 of the hottest record's updates, ms", 1, [sample.hottest_p99_ms for sample in seen["A", name]]
    yield "update-follower, processor µs per update in the cluster", 0, [sample.processor_us for sample in seen["update-follower", name]]


def print_figures(seen: Samples, has_baseline: bool) -> None:
    rows = []
    for (title, digits, own), (_, _, old) in zip(figures(seen, LINEARIZABLE), figures(seen, BASELINE), strict=True):
        if own:
            rows.append([title, spread_text(own, digits), *([spread_text(old, digits), spread_text(ratios(own, old))] if old else [])])
    print_table(["figure", "Tern", *([BASELINE, "ratio"] if has_baseline else [])], rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True)
    parser.add_argument("--baseline", type=os.path.abspath, help="the same program, built in the same way with another version of Tern")
    parser.add_argument("--valkey", type=os.path.abspath, help="without it, Valkey is not measured")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), metavar="ROW", help="all by default")
    parser.add_argument("--no-local", action="store_true", help="omits the runs with local reads")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--tasks", type=int, default=16, help="of each instance")
    arguments = parser.parse_args()
    if min(arguments.rounds, arguments.seconds, arguments.tasks) <= 0:
        parser.error("--rounds, --seconds and --tasks must be positive")
    for path in filter(None, (arguments.service, arguments.baseline, arguments.valkey)):
        if not os.access(path, os.X_OK):
            parser.error(f"{path} is not a program")
    exit_on_sigterm()
    raise_file_limit()
    seen: Samples = collections.defaultdict(list)
    for number in range(arguments.rounds):
        run_round(number, arguments, seen)
    peer = f"Valkey {version_of(arguments.valkey)}; " if arguments.valkey else ""
    print(f"{peer}{arguments.tasks} tasks on each instance. {arguments.rounds} rounds of {arguments.seconds:g} s;",
          f"medians (least-greatest). {machine()}.")
    print_mixes(seen)
    print_figures(seen, bool(arguments.baseline))


if __name__ == "__main__":
    main()
