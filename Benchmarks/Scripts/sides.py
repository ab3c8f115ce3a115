"""Starts, loads and audits one side of the service's benchmarks: three instances of Programs/Service, and their store."""

import contextlib
import itertools
import json
import math
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab
import postgres
from resp import fields
from servers import TICK, kill, spawn, wait_until
from zones import NAMES, Zones, program

Process = subprocess.Popen[str]
ALL, LEADER, FOLLOWER = slice(0, 3), slice(0, 1), slice(1, 2)


class Workload(NamedTuple):
    records: int = 100_000
    is_rich: bool = False
    is_uniform: bool = False

    def prefix(self) -> list[str]:
        """The words before an instance's command."""
        return ["env", "TERN_WORKLOAD=" + json.dumps(dict(recordCount=self.records, isRich=self.is_rich, isUniform=self.is_uniform))]


def percentile_ms(histograms: Iterable[dict[str, int]], share: float) -> float:
    counts = sorted((int(bucket), count) for histogram in histograms for bucket, count in histogram.items())
    sums = list(itertools.accumulate(count for _, count in counts))
    return next((bucket / 1000 for (bucket, _), done in zip(counts, sums, strict=True) if done >= sums[-1] * share), math.nan)


def processor_seconds(processes: Iterable[subprocess.Popen[Any]]) -> float:
    """Includes their running children, which do PostgreSQL's work."""
    pids: set[int] = {process.pid for process in processes}
    ticks: int = 0
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(f"/proc/{pid}/stat") as stat:
            columns: list[str] = stat.read().rsplit(")", 1)[1].split()
            parent, user_ticks, system_ticks = (int(columns[index]) for index in (1, 11, 12))
            if int(pid) in pids or parent in pids:
                ticks += user_ticks + system_ticks
    return ticks / TICK


def preloading(sync_ms: float, turns_nagle_off: bool = False) -> dict[str, str]:
    """The environment of a server whose syncs take at least `sync_ms`."""
    sources: list[str] = (["nodelay.c"] if turns_nagle_off else []) + (["slowsync.c"] if sync_ms else [])
    libraries: str = " ".join(program(source, "-shared", "-fPIC") for source in sources)
    return {"LD_PRELOAD": libraries, "TERN_SYNC_MICROSECONDS": str(round(sync_ms * 1000))} if sources else {}


class Side(NamedTuple):
    name: str
    instances: list[Process]  # The leader is the first.
    servers: list[subprocess.Popen[Any]]
    zones: Zones
    runs: Iterator[int]  # Numbers the measurements.
    bytes_per_record: float | None = None
    addresses: tuple[str, ...] = ()  # Of the nodes, in the order of the instances.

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
                error: str = answers[-1]["error"]
                advice: str = "; an older program needs --shares free, and has no --counts"
                sys.exit(f"{self.name}, {order}: {error}{advice if error == 'the order is not valid' else ''}")
        return answers


def start_clients(words: list[object], zones: Zones, stack: contextlib.ExitStack,
                  environment: dict[str, str] | None = None) -> list[Process]:
    options: dict[str, Any] = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None, text=True, bufsize=1, env=environment)
    instances: list[Process] = [spawn(zones.command(zone, words), **options) for zone in NAMES]
    stack.callback(kill, *instances)
    return instances


def data_bytes(cluster: lab.Cluster, host: str) -> int:
    return int(fields(cluster.ask(host, "INFO", "memory"))["used_memory_dataset"])


def start_cluster(cluster: lab.Cluster) -> None:
    for host in cluster.nodes:
        cluster.start_one("node", host)
    for host in cluster.sentinels:
        # A sentinel that starts before the replicas needs ten seconds to find them.
        wait_until(lambda: cluster.replication(NAMES[0]).get("connected_slaves") == "2", 10)
        cluster.start_one("sentinel", host)


@contextlib.contextmanager
def running_on_postgres(name: str, service: str, workload: Workload, tasks: int, round_trip_ms: float,
                        sync_ms: float = 0) -> Iterator[Side]:
    with contextlib.ExitStack() as stack:
        zones = Zones(stack, round_trip_ms > 0)
        cluster = stack.enter_context(postgres.running(3 * max(tasks, 16), zones, preloading(sync_ms)))
        instances = start_clients([*workload.prefix(), service, cluster.address], zones, stack, cluster.environment)
        side = Side(name, instances, cluster.servers, zones, itertools.count())
        side.load(workload, stack)
        # Opens the connections, which can take longer than the warm-up of a row.
        side.order(ALL, "B", tasks, 0.1, 1)
        cluster.await_standbys()
        zones.set_round_trip(round_trip_ms)
        yield side
        zones.set_round_trip(0)
        side.order(LEADER, "audit")


@contextlib.contextmanager
def running(name: str, service: str, workload: Workload, valkey: str | None = None, port: int | None = None,
            round_trip_ms: float = 0, audits: bool = True, sync_ms: float = 0) -> Iterator[Side]:
    """Starts a side and loads its records. Audits them after the block. Each zone has one node and one instance."""
    with contextlib.ExitStack() as stack:
        zones = Zones(stack, round_trip_ms > 0)
        # A rewrite would fall into one of the short runs, and not into the others.
        cluster = lab.Cluster(
            valkey or service, "redis" if valkey else "swift", member=None if valkey else service, network=zones, nodes=NAMES,
            sentinels=NAMES[:1], down_after=5000, failover_timeout=10000, base=port, lines=["auto-aof-rewrite-percentage 0"])
        variables: list[str] = ["=".join(pair) for pair in preloading(sync_ms, turns_nagle_off=bool(valkey)).items()]
        cluster.prefix = lambda: ["env", *variables, *([] if valkey else workload.prefix())]
        stack.push(cluster)
        with zones.inside():
            start_cluster(cluster)
            primary = cluster.leader()
            hosts = sorted(cluster.nodes, key=lambda host: host != primary)
            nodes = [cluster.processes["node", host] for host in hosts]
            addresses = tuple("{}:{}".format(*cluster.node(host)) for host in hosts)
            instances = start_clients([*workload.prefix(), service, "--valkey", *cluster.node(primary)], zones, stack) if valkey else nodes
            side = Side(name, instances, nodes if valkey else [], zones, itertools.count(), addresses=addresses)
            empty: int = data_bytes(cluster, primary)
            side.load(workload, stack)
            if not valkey:
                # Until then, the snapshots of a member keep the old copies of what the load has changed.
                time.sleep(1)
                side = side._replace(bytes_per_record=(data_bytes(cluster, primary) - empty) / workload.records)
        zones.set_round_trip(round_trip_ms)
        yield side
        zones.set_round_trip(0)
        if audits:
            side.order(LEADER if valkey else ALL, "audit")
        with zones.inside():
            if cluster.primary() != primary:
                sys.exit(f"{name}: there was a failover during the measurement")
