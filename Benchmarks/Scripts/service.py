#!/usr/bin/env python3
"""A service with three instances and 100 000 records: with Tern embedded, and on three Valkey servers. All share this machine and its disk.

  Benchmarks/Scripts/service.py --service TERN_SERVICE [--baseline OTHER_TERN_SERVICE] [--valkey VALKEY_SERVER] [--rows ROW…]
                                [--postgres POSTGRES_SERVICE] [--tenfold] [--rich] [--uniform]

The instances are Benchmarks/Programs/Service, with the same code and the same JSON on all sides. Writes count when two of three nodes have
synced them. On Valkey, reads go to the primary, the index is a sorted set for each owner, and an update or a transfer is one script, sent
together with its WAITAOF. Benchmarks/PostgresService runs the same mixes on a PostgreSQL primary with two standbys.
The rows, of which Valkey and PostgreSQL run the first four:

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
import time
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab
import postgres
from resp import fields
from servers import TICK, exit_on_sigterm, kill, machine, raise_file_limit, spawn, spread_text, version_of

Process = subprocess.Popen[str]
MIXES = {"A": "half gets, half updates", "B": "gets, 5 % updates", "E": "pages of 1 to 20, 5 % inserts", "T": "transfers between wallets"}
VALKEY, LINEARIZABLE, LOCAL, BASELINE = "Valkey", "Tern, linearizable reads", "Tern, local reads", "baseline"
ALL, LEADER, FOLLOWER = slice(0, 3), slice(0, 1), slice(1, 2)
POSTGRES, TENFOLD, TENFOLD_LOCAL = "PostgreSQL", "Tern, ten times the records", "Tern, ten times the records, local reads"
READING_MIXES: tuple[str, ...] = ("A", "B", "E")
# The other sides run all rows.
ROWS_OF_SIDE: dict[str, Iterable[str]] = {VALKEY: MIXES, POSTGRES: MIXES, **dict.fromkeys((LOCAL, TENFOLD, TENFOLD_LOCAL), READING_MIXES)}


class Workload(NamedTuple):
    records: int = 100_000
    is_rich: bool = False
    is_uniform: bool = False

    def prefix(self) -> list[str]:
        """The words before an instance's command."""
        return ["env", "TERN_WORKLOAD=" + json.dumps(dict(recordCount=self.records, isRich=self.is_rich, isUniform=self.is_uniform))]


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
# Bytes per record, by side and round.
Sizes = dict[str, list[float]]


def percentile_ms(histograms: Iterable[dict[str, int]], share: float) -> float:
    counts = sorted((int(bucket), count) for histogram in histograms for bucket, count in histogram.items())
    sums = list(itertools.accumulate(count for _, count in counts))
    return next((bucket / 1000 for (bucket, _), done in zip(counts, sums, strict=True) if done >= sums[-1] * share), math.nan)


class Side(NamedTuple):
    name: str
    instances: list[Process]  # The leader is the first.
    servers: list[Process]
    bytes_per_record: float | None = None

    def load(self, workload: Workload, stack: contextlib.ExitStack) -> None:
        # In memory, so that it does not compete with the logs for the disk.
        tally: str = stack.enter_context(tempfile.NamedTemporaryFile(prefix="tern-tally-", dir="/dev/shm")).name
        for instance in self.instances:
            print(tally, file=instance.stdin)
        if workload != Workload():
            # An older program fails here, instead of measuring the default workload.
            self.order(ALL, "workload")
        self.order(LEADER, "load")

    def order(self, instances: slice, *words: object) -> list[dict[str, Any]]:
        for instance in self.instances[instances]:
            print(*words, file=instance.stdin)
        return self.answers(instances, words[0])

    def answers(self, instances: slice, order: object) -> list[dict[str, Any]]:
        answers = []
        for instance in self.instances[instances]:
            assert instance.stdout
            answers.append(json.loads(instance.stdout.readline() or sys.exit(f"{self.name}: an instance has ended")))
            if "error" in answers[-1]:
                sys.exit(f"{self.name}, {order}: {answers[-1]['error']}")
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
        overall, hottest = (percentile_ms((answer[kind] for answer in answers), 0.99) for kind in ("all", "hottest"))
        return Sample(sum(rates), rates, overall, hottest, processor_us)


def start_clients(words: Sequence[object], stack: contextlib.ExitStack, environment: dict[str, str] | None = None) -> list[Process]:
    options: dict[str, Any] = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None, text=True, bufsize=1, env=environment)
    instances: list[Process] = [spawn(words, **options) for _ in range(3)]
    stack.callback(kill, *instances)
    return instances


def data_bytes(cluster: lab.Cluster, host: str) -> int:
    return int(fields(cluster.ask(host, "INFO", "memory"))["used_memory_dataset"])


@contextlib.contextmanager
def running_on_postgres(service: str, workload: Workload, tasks: int) -> Iterator[Side]:
    with postgres.running(3 * tasks) as cluster, contextlib.ExitStack() as stack:
        side = Side(POSTGRES, start_clients([*workload.prefix(), service, cluster.address], stack, cluster.environment), [])
        side.load(workload, stack)
        # Opens the connections, which can take longer than the warm-up of a row.
        side.order(ALL, "B", tasks, 0.1, 1)
        cluster.await_standbys()
        yield side
        side.order(LEADER, "audit")


@contextlib.contextmanager
def running(name: str, service: str, workload: Workload, valkey: str | None = None, port: int | None = None) -> Iterator[Side]:
    """Starts a side and loads its records. Audits them after the block."""
    with contextlib.ExitStack() as stack:
        # A rewrite would fall into one of the short runs, and not into the others.
        cluster = lab.Cluster(
            valkey or service, "redis" if valkey else "swift", member=None if valkey else service,
            down_after=5000, failover_timeout=10000, base=port, lines=["auto-aof-rewrite-percentage 0"])
        cluster.prefix = workload.prefix
        stack.enter_context(cluster)
        primary = cluster.leader()
        nodes = [cluster.processes["node", host] for host in sorted(cluster.nodes, key=lambda host: host != primary)]
        if valkey:
            side = Side(name, start_clients([*workload.prefix(), service, "--valkey", cluster.node(primary)[1]], stack), nodes)
        else:
            side = Side(name, nodes, [])
        empty: int = data_bytes(cluster, primary)
        side.load(workload, stack)
        # Until then, the snapshots of a member keep the old copies of what the load has changed.
        time.sleep(0 if valkey else 1)
        yield side if valkey else side._replace(bytes_per_record=(data_bytes(cluster, primary) - empty) / workload.records)
        side.order(LEADER if valkey else ALL, "audit")
        if cluster.primary() != primary:
            sys.exit(f"{name}: there was a failover during the measurement")


def run_round(number: int, arguments: argparse.Namespace, seen: Samples, sizes: Sizes) -> None:
    workload = Workload(is_rich=arguments.rich, is_uniform=arguments.uniform)
    with contextlib.ExitStack() as stack:
        sides = {LINEARIZABLE: stack.enter_context(running("Tern", arguments.service, workload))}
        if not arguments.no_local:
            sides[LOCAL] = sides[LINEARIZABLE]
        if arguments.tenfold:
            sides[TENFOLD] = stack.enter_context(running(TENFOLD, arguments.service, workload._replace(records=10 * workload.records)))
            if not arguments.no_local:
                sides[TENFOLD_LOCAL] = sides[TENFOLD]
        if arguments.baseline:
            sides[BASELINE] = stack.enter_context(running(BASELINE, arguments.baseline, workload))
        if arguments.valkey and MIXES.keys() & arguments.rows:
            sides[VALKEY] = stack.enter_context(running(VALKEY, arguments.service, workload, arguments.valkey))
        if arguments.postgres and MIXES.keys() & arguments.rows:
            sides[POSTGRES] = stack.enter_context(running_on_postgres(arguments.postgres, workload, arguments.tasks))
        for name, side in sides.items():
            if side.bytes_per_record is not None and name not in (LOCAL, TENFOLD_LOCAL):
                sizes[side.name].append(side.bytes_per_record)
        for row, name in itertools.product(ROWS, reversed(sides) if number % 2 else sides):
            if row not in arguments.rows or row not in ROWS_OF_SIDE.get(name, ROWS):
                continue
            sample = sides[name].measure(ROWS[row], arguments.tasks, arguments.seconds, name not in (LOCAL, TENFOLD_LOCAL))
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
    for (mix, text), name in itertools.product(MIXES.items(), (LINEARIZABLE, LOCAL, BASELINE, VALKEY, POSTGRES)):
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


def print_ratios(seen: Samples, title: str, pairs: dict[str, tuple[str, str]]) -> None:
    """`pairs` has the two sides for each kind of reads."""
    rows: list[list[str]] = []
    for mix, (reads, names) in itertools.product(MIXES, pairs.items()):
        rates: list[list[float]] = [[sample.rate for sample in seen[mix, name]] for name in names]
        if all(rates):
            rows.append([mix, reads, " and ".join(f"{statistics.median(side):.0f}" for side in rates), spread_text(ratios(*rates))])
    print_table(["mix", "Tern's reads", "operations a second", title], rows)


def print_sizes(sizes: Sizes) -> None:
    print_table(["store", "growth of the leader's used_memory_dataset during loading, bytes per record"],
                [[name, spread_text(values, 1)] for name, values in sizes.items()])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True)
    parser.add_argument("--baseline", type=os.path.abspath, help="the same program, built in the same way with another version of Tern")
    parser.add_argument("--valkey", type=os.path.abspath, help="without it, Valkey is not measured")
    parser.add_argument("--postgres", type=os.path.abspath, help="the program PostgresService; pg_config locates the servers")
    parser.add_argument("--tenfold", action="store_true", help="adds Tern with ten times the records, for A, B and E")
    parser.add_argument("--rich", action="store_true", help="records with dates, an enum, an array and non-ASCII text")
    parser.add_argument("--uniform", action="store_true", help="uniform keys instead of Zipf's distribution")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), metavar="ROW", help="all by default")
    parser.add_argument("--no-local", action="store_true", help="omits the runs with local reads")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--tasks", type=int, default=16, help="of each instance")
    arguments = parser.parse_args()
    if min(arguments.rounds, arguments.seconds, arguments.tasks) <= 0:
        parser.error("--rounds, --seconds and --tasks must be positive")
    for path in filter(None, (arguments.service, arguments.baseline, arguments.valkey, arguments.postgres)):
        if not os.access(path, os.X_OK):
            parser.error(f"{path} is not a program")
    exit_on_sigterm()
    raise_file_limit()
    seen: Samples = collections.defaultdict(list)
    sizes: Sizes = collections.defaultdict(list)
    for number in range(arguments.rounds):
        run_round(number, arguments, seen, sizes)
    peer = f"Valkey {version_of(arguments.valkey)}; " if arguments.valkey else ""
    peer += f"PostgreSQL {postgres.version()}; " if arguments.postgres else ""
    variant: str = ("rich records; " if arguments.rich else "") + ("uniform keys; " if arguments.uniform else "")
    print(f"{peer}{variant}{arguments.tasks} tasks on each instance. {arguments.rounds} rounds of {arguments.seconds:g} s;",
          f"medians (least-greatest). {machine()}.")
    print_mixes(seen)
    print_figures(seen, bool(arguments.baseline))
    print_ratios(seen, "Tern / PostgreSQL", {"linearizable": (LINEARIZABLE, POSTGRES), "local": (LOCAL, POSTGRES)})
    print_ratios(seen, "1 000 000 / 100 000 records", {"linearizable": (TENFOLD, LINEARIZABLE), "local": (TENFOLD_LOCAL, LOCAL)})
    print_sizes(sizes)


if __name__ == "__main__":
    main()
