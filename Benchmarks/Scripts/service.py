#!/usr/bin/env python3
"""A service with three instances and 100 000 records: with Tern embedded, and on three Valkey servers. All share this machine and its disk.

  Benchmarks/Scripts/service.py --service TERN_SERVICE [--baseline OTHER_TERN_SERVICE] [--valkey VALKEY_SERVER] [--rows ROW…]
                                [--postgres POSTGRES_SERVICE] [--tenfold] [--rich] [--uniform]
                                [--shares equal|free] [--round-trip MS] [--counts]

The instances are Benchmarks/Programs/Service, with the same code and the same JSON on all sides. Writes count when two of three nodes have
synced them. On Valkey, reads go to the primary, the index is a sorted set for each owner, and a write is one script, sent
together with its WAIT. Benchmarks/PostgresService runs the same mixes on a PostgreSQL primary with two standbys.
Each instance makes a third of the calls. Benchmarks/README.md explains the method. like_for_like.py compares latencies.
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
import math
import os
import statistics
import sys
import time
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import postgres
from servers import exit_on_sigterm, machine, raise_file_limit, spread_text, version_of
from sides import ALL, FOLLOWER, LEADER, Side, Workload, percentile_ms, processor_seconds, running, running_on_postgres

MIXES = {"A": "half gets, half updates", "B": "gets, 5 % updates", "E": "pages of 1 to 20, 5 % inserts", "T": "transfers between wallets"}
VALKEY, LINEARIZABLE, LOCAL, BASELINE = "Valkey", "Tern, linearizable reads", "Tern, local reads", "baseline"
POSTGRES, TENFOLD, TENFOLD_LOCAL = "PostgreSQL", "Tern, ten times the records", "Tern, ten times the records, local reads"
# The sides of --counts.
COMPARED: tuple[str, ...] = (LINEARIZABLE, BASELINE, VALKEY, POSTGRES)
READING_MIXES: tuple[str, ...] = ("A", "B", "E")
# The other sides run all rows.
ROWS_OF_SIDE: dict[str, Iterable[str]] = {VALKEY: MIXES, POSTGRES: MIXES, **dict.fromkeys((LOCAL, TENFOLD, TENFOLD_LOCAL), READING_MIXES)}
# A round trip this long dwarfs everything else that a call does.
COUNTING_MS: int = 40
# By title: the call whose round trips are counted, and the third instance's call.
COMMON_CALLS: dict[str, tuple[str, str]] = {**{call: (call, "T") for call in ("get", "page", "update", "insert")}, "transfer": ("T", "T")}
EMBEDDED_CALLS: dict[str, tuple[str, str]] = {
    "read closure": ("closure", "T"), "use of a session": ("session", "T"), "cache miss": ("miss", "T"), "rate limiter": ("limiter", "T"),
    "get beside a rate limiter": ("get", "limiter"),
}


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
    relay_cores: float


Samples = dict[tuple[str, str], list[Sample]]
# Bytes per record, by side and round.
Sizes = dict[str, list[float]]


def measure(side: Side, row: Row, arguments: argparse.Namespace, is_linearizable: bool) -> Sample:
    count: int = len(side.instances[row.instances])
    is_equal: bool = arguments.shares == "equal" and row.instances == ALL
    run: int = next(side.runs)
    relays = [side.zones.relay] if side.zones.relay else []
    began, before, relay_before = time.monotonic(), processor_seconds(side.instances + side.servers), processor_seconds(relays)
    for number, instance in enumerate(side.instances[row.instances]):
        pace: Sequence[object] = ("equal", run, number) if is_equal else ()
        print(row.mix, (row.tasks or 3 * arguments.tasks) // count, arguments.seconds, int(is_linearizable), *pace, file=instance.stdin)
    answers = side.answers(row.instances, row.mix)
    rates = [sum(answer["all"].values()) / arguments.seconds for answer in answers]
    if not all(rates):
        sys.exit(f"{side.name}, {row.mix}: an instance has begun no call in {arguments.seconds:g} s; raise --seconds")
    return Sample(
        rate=count * min(rates) if is_equal else sum(rates), instance_rates=rates,
        p99_ms=percentile_ms((answer["all"] for answer in answers), 0.99),
        hottest_p99_ms=percentile_ms((answer["hottest"] for answer in answers), 0.99),
        processor_us=(processor_seconds(side.instances + side.servers) - before) * 1e6 / sum(answer["operations"] for answer in answers),
        relay_cores=(processor_seconds(relays) - relay_before) / (time.monotonic() - began))


def count_round_trips(side: Side, call: str, beside: str, seconds: float) -> str:
    """In the leader's zone and in a second one, while the third instance makes 100 calls of `beside` a second."""
    for instance in side.instances[:2]:
        print(call, 1, seconds, 1, "paused", COUNTING_MS, file=instance.stdin)
    side.order(slice(2, 3), beside, 16, seconds, 1, "offered", 100)
    return " / ".join(f"{percentile_ms([answer['all']], 0.5) / COUNTING_MS:.1f}" for answer in side.answers(slice(0, 2), call))


def start_sides(arguments: argparse.Namespace, stack: contextlib.ExitStack) -> dict[str, Side]:
    workload = Workload(arguments.records, arguments.rich, arguments.uniform)
    delay: float = COUNTING_MS if arguments.counts else arguments.round_trip

    def start(name: str, service: str, valkey: str | None = None, scale: int = 1) -> Side:
        return stack.enter_context(running(name, service, workload._replace(records=scale * workload.records), valkey, round_trip_ms=delay))

    sides = {LINEARIZABLE: start("Tern", arguments.service)}
    if not arguments.no_local:
        sides[LOCAL] = sides[LINEARIZABLE]
    if arguments.tenfold:
        sides[TENFOLD] = start(TENFOLD, arguments.service, scale=10)
        if not arguments.no_local:
            sides[TENFOLD_LOCAL] = sides[TENFOLD]
    if arguments.baseline:
        sides[BASELINE] = start(BASELINE, arguments.baseline)
    if arguments.valkey and MIXES.keys() & arguments.rows:
        sides[VALKEY] = start(VALKEY, arguments.service, arguments.valkey)
    if arguments.postgres and MIXES.keys() & arguments.rows:
        sides[POSTGRES] = stack.enter_context(running_on_postgres(POSTGRES, arguments.postgres, workload, arguments.tasks, delay))
    return sides


def run_round(number: int, arguments: argparse.Namespace, seen: Samples, sizes: Sizes) -> None:
    with contextlib.ExitStack() as stack:
        sides = start_sides(arguments, stack)
        for name, side in sides.items():
            if side.bytes_per_record is not None and name not in (LOCAL, TENFOLD_LOCAL):
                sizes[side.name].append(side.bytes_per_record)
        for row, name in itertools.product(ROWS, reversed(sides) if number % 2 else sides):
            if row not in arguments.rows or row not in ROWS_OF_SIDE.get(name, ROWS):
                continue
            sample = measure(sides[name], ROWS[row], arguments, name not in (LOCAL, TENFOLD_LOCAL))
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


def median_of(samples: list[Sample], figure: str, digits: int) -> str:
    return f"{statistics.median(getattr(sample, figure) for sample in samples):.{digits}f}"


def ratio_of(samples: list[Sample], valkey: list[Sample], figure: str) -> str:
    values = ratios(*([getattr(sample, figure) for sample in side] for side in (samples, valkey)))
    return "1" if samples is valkey else spread_text(values) if values else ""


def print_mixes(seen: Samples, has_relay: bool) -> None:
    rows = []
    for (mix, text), name in itertools.product(MIXES.items(), (LINEARIZABLE, LOCAL, BASELINE, VALKEY, POSTGRES)):
        # T reads only in transactions, so one measurement stands for both kinds of reads.
        if samples := seen[mix, LINEARIZABLE if (mix, name) == ("T", LOCAL) and seen["A", LOCAL] else name]:
            rows.append([f"{mix}: {text}", name, median_of(samples, "rate", 0), instance_rates(samples), median_of(samples, "p99_ms", 1),
                         *(ratio_of(samples, seen[mix, VALKEY], figure) for figure in ("rate", "p99_ms")),
                         *([median_of(samples, "relay_cores", 2)] if has_relay else [])])
    columns = ["mix", "store", "operations a second", "by instance, leader first", "p99 ms", "ratio", "p99 ratio"]
    print_table([*columns, "relay, cores"] if has_relay else columns, rows)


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


def setting(arguments: argparse.Namespace) -> str:
    peers = f"Valkey {version_of(arguments.valkey)}; " if arguments.valkey else ""
    peers += f"PostgreSQL {postgres.version()}; " if arguments.postgres else ""
    return f"{peers}{arguments.records} {'rich ' if arguments.rich else ''}records{'; uniform keys' if arguments.uniform else ''}"


def report_counts(arguments: argparse.Namespace) -> None:
    rows: list[list[str]] = []
    with contextlib.ExitStack() as stack:
        sides = [side for name, side in start_sides(arguments, stack).items() if name in COMPARED]
        for title, (call, beside) in (COMMON_CALLS | EMBEDDED_CALLS).items():
            absent = (VALKEY, POSTGRES) if title in EMBEDDED_CALLS else ()
            rows.append([title, *("" if side.name in absent else count_round_trips(side, call, beside, arguments.seconds)
                                  for side in sides)])
    print(f"{setting(arguments)}; round trips of {COUNTING_MS} ms. Medians of {arguments.seconds:g} s. {machine()}.")
    print_table(["round trips in the leader's zone / in another", *(side.name for side in sides)], rows)


def report_rows(arguments: argparse.Namespace) -> None:
    seen: Samples = collections.defaultdict(list)
    sizes: Sizes = collections.defaultdict(list)
    for number in range(arguments.rounds):
        run_round(number, arguments, seen, sizes)
    network: str = f"three zones, round trips of {arguments.round_trip:g} ms" if arguments.round_trip else "loopback"
    print(f"{setting(arguments)}; {arguments.shares} shares; {network}; {arguments.tasks} tasks on each instance.",
          f"{arguments.rounds} rounds of {arguments.seconds:g} s; medians (least-greatest). {machine()}.")
    print_mixes(seen, arguments.round_trip > 0)
    print_figures(seen, bool(arguments.baseline))
    print_ratios(seen, "Tern / PostgreSQL", {"linearizable": (LINEARIZABLE, POSTGRES), "local": (LOCAL, POSTGRES)})
    tenfold: str = f"{10 * arguments.records:,} / {arguments.records:,} records".replace(",", " ")
    print_ratios(seen, tenfold, {"linearizable": (TENFOLD, LINEARIZABLE), "local": (TENFOLD_LOCAL, LOCAL)})
    print_sizes(sizes)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True)
    parser.add_argument("--baseline", type=os.path.abspath, help="the same program of another commit, built in the same way")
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
    parser.add_argument("--records", type=int, default=Workload().records, help="a multiple of 500")
    parser.add_argument("--shares", choices=("equal", "free"), default="equal", help="with free, a faster instance makes more of the calls")
    parser.add_argument("--round-trip", type=float, default=0, metavar="MS", help="between three zones; needs root. By default, loopback")
    parser.add_argument("--counts", action="store_true", help="counts each call's round trips, instead of running the rows; needs root")
    arguments = parser.parse_args()
    if not 0 <= arguments.round_trip < math.inf:
        parser.error("--round-trip must be finite and not negative")
    if arguments.records <= 0 or arguments.records % 500:
        parser.error("--records must be a positive multiple of 500")
    if min(arguments.rounds, arguments.seconds, arguments.tasks) <= 0:
        parser.error("--rounds, --seconds and --tasks must be positive")
    for path in filter(None, (arguments.service, arguments.baseline, arguments.valkey, arguments.postgres)):
        if not os.access(path, os.X_OK):
            parser.error(f"{path} is not a program")
    exit_on_sigterm()
    raise_file_limit()
    (report_counts if arguments.counts else report_rows)(arguments)


if __name__ == "__main__":
    main()
