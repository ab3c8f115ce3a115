#!/usr/bin/env python3
"""The memory, disk and start time that a million records with an index cost a member of a cluster (Benchmarks/Programs/Service).

  Benchmarks/Scripts/sizing.py --service TERN_SERVICE [--records N] [--limit SECONDS]

Three instances on loopback load the records, first plain ones and then rich ones. The leader rewrites its log while it updates random
records. A follower is killed and started three times: from the log, from a snapshot, and with an empty directory. A start lasts from
the launch of the process until it is ready, with its index. Its files are in the system's cache. Prints a table (Markdown).
"""

import argparse
import contextlib
import itertools
import os
import signal
import statistics
import sys
import time
from typing import Any

from resp import fields
from servers import exit_on_sigterm, machine, wait_until
from service import print_table
from sides import LEADER, Side, Workload, data_bytes, start_cluster
from zones import NAMES, Zones

# Importing `sides` has put the tests' launcher on the path.
import lab

TASKS: int = 16
UPDATE_SECONDS: int = 3
# A member defragments only after three seconds.
SETTLING_SECONDS: int = 4


def megabytes(count: int) -> str:
    return f"{count / 1e6:.0f}"


def status_bytes(cluster: lab.Cluster, host: str, field: str) -> int:
    """A field of /proc/PID/status."""
    with open(f"/proc/{cluster.processes['node', host].pid}/status") as status:
        return next(int(line.split()[1]) * 1024 for line in status if line.startswith(field))


def log_bytes(cluster: lab.Cluster, host: str) -> int:
    with os.scandir(os.path.join(cluster.directory, "node-" + host, "appendonlydir")) as entries:
        return sum(entry.stat().st_size for entry in entries)


def json_bytes(cluster: lab.Cluster, host: str) -> float:
    """The mean of a sample of the records."""
    keys: list[str] = cluster.ask(host, "SCAN", 0, "MATCH", "*icket:[0-9]*", "COUNT", 200)[1]
    return statistics.fmean(int(cluster.ask(host, "STRLEN", key)) for key in keys)


def begin_rewrite(cluster: lab.Cluster, host: str) -> None:
    reply: Any = cluster.ask(host, "BGREWRITEAOF")
    if not isinstance(reply, str):
        sys.exit(f"BGREWRITEAOF: {reply}")


def await_rewrite(cluster: lab.Cluster, host: str) -> None:
    def persistence() -> dict[str, str]:
        return dict(fields(cluster.ask(host, "INFO", "persistence")))

    def has_ended() -> bool:
        state: dict[str, str] = persistence()
        return state["aof_rewrite_in_progress"] == state["aof_rewrite_scheduled"] == "0"

    wait_until(has_ended)
    if persistence()["aof_last_bgrewrite_status"] != "ok":
        sys.exit("the rewrite of the log has failed")


def restart(cluster: lab.Cluster, host: str, records: int, is_emptied: bool = False) -> str:
    """Kills a member, and starts it again. Returns the seconds until it is ready."""
    def is_ready() -> bool:
        if cluster.processes["node", host].poll() is not None:
            sys.exit("a member has ended while it was starting")
        keys: Any = cluster.ask(host, "DBSIZE") if cluster.ask(host, "TERN", "READY") == "OK" else None
        return isinstance(keys, int) and keys >= records

    cluster.signal("node", host, signal.SIGKILL)
    if is_emptied:
        cluster.empty(host)
    began: float = time.monotonic()
    cluster.start_one("node", host)
    wait_until(is_ready, ignoring=(OSError,))
    return f"{time.monotonic() - began:.1f}"


def measure(service: str, workload: Workload) -> dict[str, str]:
    """The figures by their names in the table."""
    figures: dict[str, str] = {}
    with contextlib.ExitStack() as stack:
        zones = Zones(stack, False)
        # An automatic rewrite would shorten the log that is measured.
        cluster = lab.Cluster(
            service, "swift", member=service, network=zones, nodes=NAMES, down_after=5000, lines=["auto-aof-rewrite-percentage 0"])
        cluster.prefix = workload.prefix
        stack.callback(cluster.stop, False)
        start_cluster(cluster)
        leader: str = cluster.leader()
        hosts: list[str] = sorted(NAMES, key=lambda host: host != leader)
        follower: str = hosts[1]
        side = Side("Tern", [cluster.processes["node", host] for host in hosts], [], zones, itertools.count())

        empty_data: int = data_bytes(cluster, leader)
        empty_resident: int = status_bytes(cluster, leader, "VmRSS")
        side.load(workload, stack)
        time.sleep(SETTLING_SECONDS)
        figures["JSON of a record, bytes"] = f"{json_bytes(cluster, leader):.0f}"
        figures["data and index (`used_memory_dataset`), MB"] = megabytes(data_bytes(cluster, leader) - empty_data)
        figures["resident memory without records, MB"] = megabytes(empty_resident)
        figures["resident memory of the leader, MB"] = megabytes(status_bytes(cluster, leader, "VmRSS"))

        figures["log of the inserts, MB"] = megabytes(log_bytes(cluster, follower))
        figures["start from that log, s"] = restart(cluster, follower, workload.records)
        begin_rewrite(cluster, follower)
        await_rewrite(cluster, follower)
        figures["snapshot after a rewrite, MB"] = megabytes(int(fields(cluster.ask(follower, "INFO", "persistence"))["aof_base_size"]))
        figures["start from that snapshot, s"] = restart(cluster, follower, workload.records)
        figures["peak resident memory of that start, MB"] = megabytes(status_bytes(cluster, follower, "VmHWM"))
        figures["start with an empty directory, s"] = restart(cluster, follower, workload.records, is_emptied=True)

        begin_rewrite(cluster, leader)
        side.order(LEADER, "A", TASKS, UPDATE_SECONDS, 1)
        await_rewrite(cluster, leader)
        figures["the leader's peak, including a rewrite under updates, MB"] = megabytes(status_bytes(cluster, leader, "VmHWM"))
        if cluster.primary() != leader:
            sys.exit("there was a failover during the measurement")
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--service", type=os.path.abspath, required=True, help="the program tern-service")
    parser.add_argument("--records", type=int, default=1_000_000, help="a multiple of 500, at least 2000")
    parser.add_argument("--limit", type=int, default=180, help="seconds after which the script fails")
    arguments = parser.parse_args()
    if arguments.records < 2000 or arguments.records % 500 or arguments.limit <= 0:
        parser.error("--records must be a multiple of 500 and at least 2000, and --limit positive")
    if not os.access(arguments.service, os.X_OK):
        parser.error(f"{arguments.service} is not a program")
    exit_on_sigterm()
    signal.signal(signal.SIGALRM, lambda *_: sys.exit(f"not finished after {arguments.limit} s: lower --records, or raise --limit"))
    signal.alarm(arguments.limit)
    plain, rich = (measure(arguments.service, Workload(arguments.records, is_rich, is_uniform=True)) for is_rich in (False, True))
    signal.alarm(0)
    print(f"{arguments.records} records with one index of two fields; three members on one machine; one run. {machine()}.")
    print_table(["one member", "plain records", "rich records"], [[name, plain[name], rich[name]] for name in plain])


if __name__ == "__main__":
    main()
