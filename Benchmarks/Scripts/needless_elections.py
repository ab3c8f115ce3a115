#!/usr/bin/env python3
"""Counts the elections of three members that never fail, on an overloaded machine with slow disks and lost packets.

  Benchmarks/Scripts/needless_elections.py --tern TERN_SERVER [--minutes 20] [--sync 200] [--loss 5] [--spinners N]

The members derive their election timeouts, and each has a client that writes. Prints the count and the timeouts each
minute. Fails (exit status 1) after more than one election.
"""

import argparse
import contextlib
import os
import re
import sys
import threading
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab  # noqa: E402
from resp import Client  # noqa: E402
from servers import exit_on_sigterm, kill, spawn  # noqa: E402
from sides import preloading  # noqa: E402
from zones import program  # noqa: E402


def keep_writing(address: tuple[str, int], acknowledged: list[int]) -> None:
    while True:
        with contextlib.suppress(OSError), Client(address, 15, raises=False) as client:
            while True:
                if isinstance(count := client("INCR", "n"), int):
                    acknowledged.append(count)
                time.sleep(0.02)
        time.sleep(0.1)


def count_elections(cluster: lab.Cluster) -> int:
    count: int = 0
    for host in cluster.nodes:
        with open(os.path.join(cluster.directory, f"node-{host}.log")) as log:
            count += log.read().count(" is elected for epoch ")
    return count


def timeout_in_force(cluster: lab.Cluster, host: str) -> str:
    with contextlib.suppress(OSError):
        if found := re.search(r"Election timeout: (\d+)", str(cluster.ask(host, "TERN", "DOCTOR", timeout=15))):
            return found[1]
    return "?"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, required=True)
    parser.add_argument("--minutes", type=int, default=20)
    parser.add_argument("--sync", type=float, default=200, help="the milliseconds of each sync")
    parser.add_argument("--loss", type=int, default=5, help="percent of the packets")
    parser.add_argument("--spinners", type=int, default=3 * (os.cpu_count() or 1), help="processes that only compute")
    options = parser.parse_args()
    exit_on_sigterm()
    variables: dict[str, str] = preloading(options.sync)
    variables["LD_PRELOAD"] = variables.get("LD_PRELOAD", "") + " " + program("lossy.c", "-shared", "-fPIC")
    variables["TERN_LOSS_PERCENT"] = str(options.loss)
    cluster = lab.Cluster(options.tern, lines=["tern-election-timeout 0"])
    cluster.prefix = lambda: ["env", *(f"{name}={value}" for name, value in variables.items())]
    acknowledged: list[int] = []
    elections: int = 0
    with cluster, contextlib.ExitStack() as cleanup:
        # The founding is no needless election, but any that follows it is.
        cluster.leader()
        for _ in range(options.spinners):
            cleanup.callback(kill, spawn([sys.executable, "-c", "while True: pass"]))
        for address in cluster.node_addresses():
            threading.Thread(target=keep_writing, args=(address, acknowledged), daemon=True).start()
        for minute in range(1, options.minutes + 1):
            time.sleep(60)
            elections = count_elections(cluster) - 1
            timeouts: str = ", ".join(timeout_in_force(cluster, host) for host in cluster.nodes)
            print(f"{minute} min: {elections} elections, {len(acknowledged)} writes; {timeouts} ms", flush=True)
    sys.exit(1 if elections > 1 or not acknowledged else 0)


if __name__ == "__main__":
    main()
