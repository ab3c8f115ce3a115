#!/usr/bin/env python3
"""How long Tern, etcd and Valkey take no writes after a fault of their leader, each with its default timeouts.

  Benchmarks/Scripts/silent_leader.py --tern TERN_SERVER [--etcd ETCD] [--valkey VALKEY_SERVER] [--rounds 3]

Each of three nodes has a network namespace, which needs root. Valkey has a sentinel beside each node. The faults:

  kill      kill -9 of the leader
  freeze    SIGSTOP of the leader
  cut       the leader and the other nodes lose all packets between them
  deaf      the leader receives nothing from the other nodes
  mute      the other nodes receive nothing from the leader

Each round has a new cluster. The figure is the time from the fault until one of the other two nodes has acknowledged a
write that was sent after it. Each has a client that gives up a write after 100 ms. Prints a table (Markdown).
"""

import argparse
import contextlib
import http.client
import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab  # noqa: E402
from resp import ask  # noqa: E402
from servers import exit_on_sigterm, kill, machine, spawn, wait_until  # noqa: E402

HOSTS: list[str] = ["n1", "n2", "n3"]
FAULTS: list[str] = ["kill", "freeze", "cut", "deaf", "mute"]
WRITE_SECONDS_MAX: float = 0.1
PAUSE_SECONDS_MAX: float = 60


class Running(NamedTuple):
    """A cluster that works."""

    leader: str
    process: subprocess.Popen[bytes]
    # Whether the node on that host has acknowledged a write. It may raise OSError.
    write: Callable[[str], bool]


@contextlib.contextmanager
def resp_cluster(program: str, network: lab.Network, is_tern: bool) -> Iterator[Running]:
    mode: str = "quorum" if is_tern else "redis"
    lines: list[str] = ["tern-election-timeout 0"] if is_tern else []
    # These are the defaults of a sentinel.
    cluster = lab.Cluster(
        program, mode, network=network, nodes=HOSTS, lines=lines, down_after=30_000, failover_timeout=180_000)

    def write(host: str) -> bool:
        return bool(ask(cluster.node(host), "SET", "k", "v", timeout=WRITE_SECONDS_MAX) == "OK")

    with cluster:
        leader: str = cluster.leader()
        yield Running(leader, cluster.processes["node", leader], write)


@contextlib.contextmanager
def etcd_cluster(program: str, network: lab.Network) -> Iterator[Running]:
    def url(host: str, port: int) -> str:
        return f"http://{network.hosts[host].address}:{port}"

    def post(host: str, path: str, body: dict[str, str], timeout: float) -> Any:
        with contextlib.closing(http.client.HTTPConnection(network.hosts[host].address, 2379, timeout)) as connection:
            connection.request("POST", "/v3/" + path, json.dumps(body))
            return json.load(connection.getresponse())

    def leads(host: str) -> bool:
        status = post(host, "maintenance/status", {}, timeout=2)
        return bool("header" in status and status.get("leader") == status["header"]["member_id"])

    def write(host: str) -> bool:
        return "header" in post(host, "kv/put", {"key": "aw==", "value": "dg=="}, timeout=WRITE_SECONDS_MAX)

    def command(host: str) -> list[str]:
        members: str = ",".join(f"{name}={url(name, 2380)}" for name in HOSTS)
        words: list[str] = [program, "--name", host, "--initial-cluster", members]
        words += ["--listen-client-urls", url(host, 2379), "--advertise-client-urls", url(host, 2379)]
        words += ["--listen-peer-urls", url(host, 2380), "--initial-advertise-peer-urls", url(host, 2380)]
        return list(network.command(host, words))

    with tempfile.TemporaryDirectory(prefix="tern-benchmark-") as folder:
        processes = {host: spawn(command(host), cwd=folder) for host in HOSTS}
        try:
            failure = SystemExit("etcd elects no leader")
            wait_until(lambda: all(map(write, HOSTS)), 30, error=failure, ignoring=OSError)
            leader: str = wait_until(lambda: next(filter(leads, HOSTS), None), 30, error=failure, ignoring=OSError)
            yield Running(leader, processes[leader], write)
        finally:
            kill(*processes.values())


def inject(fault: str, cluster: Running, others: list[str], network: lab.Network) -> None:
    if fault in ("kill", "freeze"):
        cluster.process.send_signal(signal.SIGKILL if fault == "kill" else signal.SIGSTOP)
    elif fault == "deaf":
        network.cut(others, [cluster.leader], both=False)
    else:
        network.cut([cluster.leader], others, both=fault == "cut")


def pause_after(fault: str, cluster: Running, network: lab.Network) -> float:
    """In seconds; about PAUSE_SECONDS_MAX if no write has succeeded."""
    others: list[str] = [host for host in HOSTS if host != cluster.leader]
    is_over = threading.Event()

    def keep_writing(host: str) -> None:
        while not is_over.is_set():
            with contextlib.suppress(OSError):
                if cluster.write(host):
                    is_over.set()
            time.sleep(0.005)

    # A node that has just started still honours the leases that it may have granted before.
    time.sleep(1.5)
    inject(fault, cluster, others, network)
    began: float = time.monotonic()
    writers = [threading.Thread(target=keep_writing, args=(host,)) for host in others]
    for writer in writers:
        writer.start()
    is_over.wait(PAUSE_SECONDS_MAX)
    pause: float = time.monotonic() - began
    is_over.set()
    for writer in writers:
        writer.join()
    network.heal()
    return pause


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("tern", "etcd", "valkey"):
        parser.add_argument("--" + name, type=os.path.abspath, required=name == "tern")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--valkey-rounds", type=int, default=1, help="each takes more than half a minute")
    options = parser.parse_args()
    exit_on_sigterm()
    network = lab.Network(HOSTS)
    if network.setup_error:
        sys.exit(f"network namespaces cannot be made: {network.setup_error}")
    stores: dict[str, tuple[int, Callable[[], contextlib.AbstractContextManager[Running]]]] = {
        "Tern": (options.rounds, lambda: resp_cluster(options.tern, network, is_tern=True))}
    if options.etcd:
        stores["etcd"] = (options.rounds, lambda: etcd_cluster(options.etcd, network))
    if options.valkey:
        stores["Valkey"] = (options.valkey_rounds, lambda: resp_cluster(options.valkey, network, is_tern=False))
    print(f"Seconds without a write: the median, and in brackets the longest of several rounds. {machine()}.\n")
    print("| fault | " + " | ".join(stores) + " |\n|---|" + "---|" * len(stores))
    try:
        network.enter("control")
        for fault in FAULTS:
            cells: list[str] = []
            for rounds, start in stores.values():
                pauses: list[float] = []
                for _ in range(rounds):
                    with start() as cluster:
                        pauses.append(pause_after(fault, cluster, network))
                longest: str = f" ({max(pauses):.2f})" if rounds > 1 else ""
                cells.append(f"{statistics.median(pauses):.2f}{longest}")
            print(f"| {fault} | " + " | ".join(cells) + " |", flush=True)
    finally:
        network.close()


if __name__ == "__main__":
    main()
