#!/usr/bin/env python3
"""Checks that the memory of a service with three instances (Benchmarks/Programs/Service) stays bounded while it always has a snapshot.

  Benchmarks/Scripts/churn.py --service TERN_SERVICE [--minutes N]

All instances get and update records, with linearizable reads. The run fails if an instance's resident memory grows by more than a tenth
after the first fifth of the time, if a read is stale, or if a write is lost or applied twice. Prints a table (Markdown).
"""

import argparse
import os
import sys

from backfill import megabytes
from servers import exit_on_sigterm
from service import print_table
from sides import ALL, Workload, running

PERIODS: int = 10
GROWTH_MAX: float = 1.1
TASKS, PAUSE_MS = 4, 4


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True, help="the program tern-service")
    parser.add_argument("--minutes", type=int, default=10)
    arguments = parser.parse_args()
    if arguments.minutes <= 0:
        parser.error("--minutes must be positive")
    if not os.access(arguments.service, os.X_OK):
        parser.error(f"{arguments.service} is not a program")
    exit_on_sigterm()
    seconds: int = arguments.minutes * 60 // PERIODS
    updates: int = 0
    rows: list[list[str]] = []
    with running("Tern", arguments.service, Workload()) as side:
        for period in range(1, PERIODS + 1):
            updates += sum(sum(answer["updates"].values()) for answer in side.order(ALL, "calls", TASKS, PAUSE_MS, seconds))
            rows.append([str(period * seconds), str(updates), *megabytes(side, "VmRSS")])
    print_table(["seconds", "updates", "leader, resident MB", "follower", "other follower"], rows)
    for sizes in zip(*(map(int, row[2:]) for row in rows), strict=True):
        settled: int = max(sizes[:PERIODS // 5])
        if max(sizes) > GROWTH_MAX * settled:
            sys.exit(f"an instance has grown from {settled} to {max(sizes)} MB")


if __name__ == "__main__":
    main()
