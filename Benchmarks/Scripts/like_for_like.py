#!/usr/bin/env python3
"""The service of service.py on Tern, Valkey and PostgreSQL, with each way to write beside its equal.

  Benchmarks/Scripts/like_for_like.py --service TERN_SERVICE --valkey VALKEY_SERVER [--postgres POSTGRES_SERVICE]
                                      [--round-trip MS] [--sync MS] [--mixes MIX…]

Either the program decides what to write, after it has read: a closure, WATCH, or statements in a transaction. Or the
store decides: a procedure, a script, or a function. For each mix and way, it measures:

  the greatest rate    with 16 or 64 tasks on each instance, whichever is higher, and the processor time of a call there
  the bounded rate     the greatest offered rate at which 99 % of the calls take less than 20 ms
  latencies            of reads and of writes, at 1000 offered calls a second

Each round has new clusters, and the sides take turns. A stale read, or a write that is lost or applied twice, fails the
run. Prints tables (Markdown); ratios are taken within a round. Benchmarks/README.md explains the method.
"""

import argparse
import collections
import contextlib
import math
import os
import statistics
import sys
from collections.abc import Callable
from typing import Any, NamedTuple

import postgres
from servers import exit_on_sigterm, machine, raise_file_limit, spread_text, version_of
from service import MIXES, print_table, ratios
from sides import ALL, Side, Workload, percentile_ms, processor_seconds, running, running_on_postgres

TASK_COUNTS: tuple[int, ...] = (16, 64)
BOUND_MS: float = 20
FIXED_RATE: int = 1000
# The search for the bounded rate ends when a rate that fails is at most this factor above one that passes.
RESOLUTION: float = 1.1
LOWEST_RATE: int = 200


class Way(NamedTuple):
    store: str
    name: str
    decider: str  # "program" or "store"

    @property
    def title(self) -> str:
        return f"{self.store}, {self.name}"


CLOSURE, PROCEDURE = Way("Tern", "closure", "program"), Way("Tern", "procedure", "store")
WATCH, SCRIPT = Way("Valkey", "WATCH", "program"), Way("Valkey", "script", "store")
STATEMENTS, FUNCTION = Way("PostgreSQL", "statements", "program"), Way("PostgreSQL", "function", "store")
WRITING_WAYS: tuple[Way, ...] = (CLOSURE, WATCH, STATEMENTS, PROCEDURE, SCRIPT, FUNCTION)
# These mixes hardly write, so each store has one row: Tern its usual way, and the others their fastest.
READING_WAYS: tuple[Way, ...] = (CLOSURE, SCRIPT, FUNCTION)
WAYS: dict[str, tuple[Way, ...]] = {"A": WRITING_WAYS, "B": READING_WAYS, "E": READING_WAYS, "T": WRITING_WAYS}

# The answer of each instance to an order: see Programs/Service/Shared/Orders.swift.
Answers = list[dict[str, Any]]


class Sample(NamedTuple):
    greatest_rate: float
    processor_us: float
    bounded_rate: float
    at_fixed_rate: Answers


# One sample for each round.
Samples = dict[tuple[str, Way], list[Sample]]


def saturate(side: Side, order: str, tasks: int, seconds: float) -> tuple[float, float]:
    """Returns the rate with equal shares, and the processor time of a call in microseconds."""
    run: int = next(side.runs)
    before: float = processor_seconds(side.instances + side.servers)
    for number, instance in enumerate(side.instances):
        print(order, tasks, seconds, 1, "equal", run, number, file=instance.stdin)
    answers: Answers = side.answers(ALL, order)
    used: float = processor_seconds(side.instances + side.servers) - before
    slowest_count: int = min(sum(answer["all"].values()) for answer in answers)
    return len(answers) * slowest_count / seconds, used * 1e6 / sum(answer["operations"] for answer in answers)


def offer(side: Side, order: str, rate: float, seconds: float) -> Answers:
    return side.order(ALL, order, max(TASK_COUNTS), seconds, 1, "offered", rate / len(side.instances))


def find_bounded_rate(passes: Callable[[float], bool], greatest_rate: float) -> float:
    """Returns 0 if even the lowest rate fails."""
    failed: float = greatest_rate * RESOLUTION
    passed: float = greatest_rate * 0.6
    while not passes(passed):
        if passed < LOWEST_RATE:
            return 0
        failed = passed
        passed /= 2
    while failed > passed * RESOLUTION:
        middle: float = math.sqrt(passed * failed)
        if passes(middle):
            passed = middle
        else:
            failed = middle
    return passed


def measure(side: Side, order: str, arguments: argparse.Namespace) -> Sample:
    def passes(rate: float) -> bool:
        answers: Answers = offer(side, order, rate, arguments.seconds)
        return percentile_ms((answer["all"] for answer in answers), 0.99) < BOUND_MS

    greatest_rate, processor_us = max(saturate(side, order, tasks, arguments.seconds) for tasks in TASK_COUNTS)
    at_fixed_rate: Answers = offer(side, order, FIXED_RATE, arguments.latency_seconds / arguments.rounds)
    return Sample(greatest_rate, processor_us, find_bounded_rate(passes, greatest_rate), at_fixed_rate)


def run_round(number: int, arguments: argparse.Namespace, samples: Samples) -> None:
    workload = Workload(arguments.records)
    network: dict[str, Any] = dict(round_trip_ms=arguments.round_trip, sync_ms=arguments.sync)
    with contextlib.ExitStack() as stack:
        sides: dict[str, Side] = {
            "Tern": stack.enter_context(running("Tern", arguments.service, workload, **network)),
            "Valkey": stack.enter_context(running("Valkey", arguments.service, workload, arguments.valkey, **network)),
        }
        if arguments.postgres:
            sides["PostgreSQL"] = stack.enter_context(
                running_on_postgres("PostgreSQL", arguments.postgres, workload, max(TASK_COUNTS), **network))
        for mix in arguments.mixes:
            for way in reversed(WAYS[mix]) if number % 2 else WAYS[mix]:
                if way.store in sides:
                    sample: Sample = measure(sides[way.store], f"{mix}/{way.decider}", arguments)
                    samples[mix, way].append(sample)
                    print(f"{mix}, {way.title}: {sample.greatest_rate:.0f} a second,",
                          f"{sample.bounded_rate:.0f} bounded, {sample.processor_us:.0f} µs", file=sys.stderr)


def equal_on_valkey(mix: str, way: Way) -> Way:
    return WATCH if way.decider == "program" and WATCH in WAYS[mix] else SCRIPT


def print_rates(samples: Samples) -> None:
    rows: list[list[str]] = []
    for (mix, way), own in samples.items():
        row: list[str] = [f"{mix}: {MIXES[mix]}", way.title]
        for figure in ("greatest_rate", "bounded_rate", "processor_us"):
            values: list[float] = [getattr(sample, figure) for sample in own]
            valkeys: list[float] = [getattr(sample, figure) for sample in samples[mix, equal_on_valkey(mix, way)]]
            row.append(f"{statistics.median(values):.0f}")
            row.append("1" if way.store == "Valkey" else spread_text(ratios(values, valkeys)))
        rows.append(row)
    print_table(["mix", "way", "greatest rate", "greatest / Valkey", f"rate with p99 below {BOUND_MS:g} ms",
                 "bounded / Valkey", "processor µs a call", "processor / Valkey"], rows)


def print_latencies(samples: Samples) -> None:
    rows: list[list[str]] = []
    for (mix, way), own in samples.items():
        row: list[str] = [mix, way.title]
        for kind in ("reads", "writes"):
            histograms: list[dict[str, int]] = [answer[kind] for sample in own for answer in sample.at_fixed_rate]
            row += [f"{percentile_ms(histograms, share):.2f}" if any(histograms) else "" for share in (0.5, 0.99)]
        rows.append(row)
    print_table([f"mix, at {FIXED_RATE} calls a second", "way", "read p50 ms", "read p99 ms", "write p50 ms",
                 "write p99 ms"], rows)


def setting(arguments: argparse.Namespace) -> str:
    parts: list[str] = [f"Valkey {version_of(arguments.valkey)}"]
    parts += [f"PostgreSQL {postgres.version()}"] if arguments.postgres else []
    parts.append(f"{arguments.records} records")
    parts.append(f"three zones, round trips of {arguments.round_trip:g} ms" if arguments.round_trip else "loopback")
    parts.append(f"syncs of {arguments.sync:g} ms" if arguments.sync else "the machine's own disk")
    return (f"{'; '.join(parts)}. Rates: medians (least-greatest) of {arguments.rounds} rounds, in trials of "
            f"{arguments.seconds:g} s. Latencies: {arguments.latency_seconds:g} s in all. {machine()}.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True)
    parser.add_argument("--valkey", type=os.path.abspath, required=True)
    parser.add_argument("--postgres", type=os.path.abspath, help="the program PostgresService")
    parser.add_argument("--mixes", nargs="+", choices=WAYS, default=list(WAYS), metavar="MIX", help="all by default")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3, help="of each trial of a rate")
    parser.add_argument("--latency-seconds", type=float, default=12, help="at the fixed rate, of all rounds together")
    parser.add_argument("--records", type=int, default=Workload().records, help="a multiple of 500")
    parser.add_argument("--round-trip", type=float, default=0, metavar="MS", help="between three zones; needs root")
    parser.add_argument("--sync", type=float, default=0, metavar="MS", help="the least time of each sync")
    arguments = parser.parse_args()
    if not (0 <= arguments.round_trip < math.inf and 0 <= arguments.sync < math.inf):
        parser.error("--round-trip and --sync must be finite and not negative")
    if arguments.records <= 0 or arguments.records % 500:
        parser.error("--records must be a positive multiple of 500")
    if min(arguments.rounds, arguments.seconds, arguments.latency_seconds) <= 0:
        parser.error("--rounds, --seconds and --latency-seconds must be positive")
    for path in filter(None, (arguments.service, arguments.valkey, arguments.postgres)):
        if not os.access(path, os.X_OK):
            parser.error(f"{path} is not a program")
    exit_on_sigterm()
    raise_file_limit()
    samples: Samples = collections.defaultdict(list)
    for number in range(arguments.rounds):
        run_round(number, arguments, samples)
    print(setting(arguments))
    print_rates(samples)
    print_latencies(samples)


if __name__ == "__main__":
    main()
