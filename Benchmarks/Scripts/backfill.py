#!/usr/bin/env python3
"""What a backfill from a follower costs the other calls of a service with three instances (Benchmarks/Programs/Service).

  Benchmarks/Scripts/backfill.py --service TERN_SERVICE [--records N]

All instances get and update records, with linearizable reads and Zipf's distribution: first alone, and then while a follower runs a
migration that changes an indexed field of every record. A stale read, or a change that is lost or applied twice, fails the run.
Prints tables (Markdown). Times are rounded up by less than 7 %.
"""

import argparse
import os
import time
from typing import Any

from servers import exit_on_sigterm, machine
from service import print_table
from sides import ALL, FOLLOWER, Side, Workload, percentile_ms, running

KINDS: dict[str, tuple[str, ...]] = {"all": ("gets", "updates"), "gets": ("gets",), "updates": ("updates",)}


def megabytes(side: Side, field: str) -> list[str]:
    """A field of /proc/PID/status for each instance."""
    values: list[str] = []
    for instance in side.instances:
        with open(f"/proc/{instance.pid}/status") as status:
            values.append(next((f"{int(line.split()[1]) / 1024:.0f}" for line in status if line.startswith(field)), "unknown"))
    return values


def print_calls(phases: dict[str, tuple[list[dict[str, Any]], float]]) -> None:
    """`phases` has the answers and the seconds of each phase. Ratios refer to the first."""
    rows: list[list[str]] = []
    for kind, names in KINDS.items():
        p99s: list[float] = []
        for phase, (answers, seconds) in phases.items():
            histograms: list[dict[str, int]] = [answer[name] for answer in answers for name in names]
            times: list[float] = [percentile_ms(histograms, share) for share in (0.5, 0.99, 1)]
            p99s.append(times[1])
            rate: float = sum(sum(histogram.values()) for histogram in histograms) / seconds
            rows.append([kind, phase, f"{rate:.0f}", *(f"{value:.2f}" for value in times), f"{p99s[-1] / p99s[0]:.2f}"])
    print_table(["other calls", "backfill", "a second", "p50 ms", "p99 ms", "max ms", "p99 ratio"], rows)


def measure(side: Side, arguments: argparse.Namespace) -> None:
    load: tuple[int, int] = (arguments.tasks, arguments.pause)
    side.order(ALL, "calls", *load, 1)  # Warms up.
    alone = side.order(ALL, "calls", *load, arguments.seconds)
    memory = [["before the backfill", *megabytes(side, "VmRSS")], ["peak before the backfill", *megabytes(side, "VmHWM")]]
    began = time.monotonic()
    for instance in side.instances:
        print(*(("backfill", *load) if instance in side.instances[FOLLOWER] else ("calls", *load, 0)), file=instance.stdin)
    # The follower comes first: if it has ended, the others never answer.
    beside = side.answers(FOLLOWER, "backfill") + side.answers(slice(0, 3, 2), "calls")
    ended = time.monotonic()
    memory.append(["peak with the backfill", *megabytes(side, "VmHWM")])
    side.order(FOLLOWER, "export")
    memory.append(["peak with an export afterwards", *megabytes(side, "VmHWM")])
    print(f"{arguments.records} records; {arguments.tasks} tasks on each instance, with pauses of {arguments.pause} ms. {machine()}.")
    print(f"The backfill took {ended - began:.1f} s in {beside[0]['batches']} batches, and the export {time.monotonic() - ended:.1f} s.")
    print_calls({"without": (alone, arguments.seconds), "during": (beside, ended - began)})
    print_table(["resident MB", "leader", "follower with the backfill", "other follower"], memory)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True, help="the program tern-service")
    parser.add_argument("--records", type=int, default=1_000_000, help="a multiple of 500")
    parser.add_argument("--tasks", type=int, default=4, help="of each instance")
    parser.add_argument("--pause", type=int, default=1, help="milliseconds after each call; 0 saturates the machine")
    parser.add_argument("--seconds", type=int, default=10, help="of the phase without the backfill")
    parser.add_argument("--rich", action="store_true", help="records with dates, an enum, an array and non-ASCII text")
    parser.add_argument("--port", type=int, help="the first of three; free ones by default")
    arguments = parser.parse_args()
    if min(arguments.records, arguments.tasks, arguments.seconds) <= 0 or arguments.pause < 0 or arguments.records % 500:
        parser.error("--records must be a positive multiple of 500, --tasks and --seconds positive, and --pause not negative")
    if not os.access(arguments.service, os.X_OK):
        parser.error(f"{arguments.service} is not a program")
    exit_on_sigterm()
    with running("Tern", arguments.service, Workload(arguments.records, arguments.rich), port=arguments.port) as side:
        measure(side, arguments)


if __name__ == "__main__":
    main()
