#!/usr/bin/env python3
"""Compares tern-server --import with 500 inserting tasks, on three instances of Benchmarks/Programs/Service.

  Benchmarks/Scripts/transfer.py --service TERN_SERVICE --server TERN_SERVER [--rows N] [--follower]

Each measurement gets a new cluster. An export checks that all rows have arrived. Prints a table (Markdown).
"""

import argparse
import csv
import json
import os
import subprocess
import sys
import tempfile
import time

from servers import exit_on_sigterm, machine
from service import print_table
from sides import FOLLOWER, LEADER, Workload, running

WORKLOAD = Workload(10_000)
TEXT = "It takes the first sheet, makes a noise, and stops. Turning it off and on helps for about ten minutes."


def ticket(number: int) -> dict[str, object]:
    return dict(id=number, owner=f"owner{number % 1000}", opened=1_800_000_000 + number, title=f"The printer jams again, no. {number}",
                text=TEXT, edits=0)


def write_file(path: str, count: int) -> None:
    rows = map(ticket, range(2 * WORKLOAD.records, 2 * WORKLOAD.records + count))
    with open(path, "w", newline="") as file:
        if path.endswith(".csv"):
            writer = csv.DictWriter(file, list(ticket(0)))
            writer.writeheader()
            writer.writerows(rows)
        else:
            file.writelines(json.dumps(row) + "\n" for row in rows)


def seconds_of(*words: str) -> float:
    began = time.monotonic()
    subprocess.run(words, check=True)
    return time.monotonic() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True, help="the program tern-service")
    parser.add_argument("--server", type=os.path.abspath, required=True, help="the program tern-server")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--seconds", type=int, default=10, help="of the inserting tasks")
    parser.add_argument("--formats", nargs="+", choices=["csv", "jsonl"], default=["csv", "jsonl"])
    parser.add_argument("--follower", action="store_true", help="both use a follower instead of the leader")
    arguments = parser.parse_args()
    exit_on_sigterm()
    place: slice = FOLLOWER if arguments.follower else LEADER
    with running("Tern", arguments.service, WORKLOAD) as side:
        inserts: float = sum(side.order(place, "insert", 500, arguments.seconds, 1)[0]["all"].values()) / arguments.seconds
    rates: dict[str, float] = {"500 inserting tasks": inserts}
    total: int = arguments.rows + WORKLOAD.records
    for form in arguments.formats:
        with tempfile.TemporaryDirectory() as folder, running("Tern", arguments.service, WORKLOAD, audits=False) as side:
            path, address = f"{folder}/tickets.{form}", side.addresses[place][0]
            write_file(path, arguments.rows)
            rates[f"import, {form}"] = arguments.rows / seconds_of(arguments.server, "--import", "ticket", path, "--to", address)
            rates[f"export, {form}"] = total / seconds_of(arguments.server, "--export", "ticket", path, "--from", address)
            with open(path, "rb") as file:
                if sum(1 for _ in file) != total + (form == "csv"):
                    sys.exit(f"The export does not have {total} records")
    print(f"{arguments.rows} rows. {machine()}.")
    print_table(["", "records a second", "ratio"], [[name, f"{rate:.0f}", f"{rate / inserts:.2f}"] for name, rate in rates.items()])


if __name__ == "__main__":
    main()
