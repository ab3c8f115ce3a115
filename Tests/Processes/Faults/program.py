#!/usr/bin/env python3
"""Checks that a cluster keeps its promises while its program computes, blocks, traps and is replaced.

  Tests/Processes/Faults/program.py --worker TERN_WORKER [--seed 1] [--faults compute,block,trap,replace,linger,scale,visit]

Three instances of Tests/Processes/Worker share a lock, a queue and one record. They have no volumes, and a supervisor restarts those that
crash. The seed orders the faults, and chooses their instances. Exits with 1 if a promise is broken, and keeps the logs then.
"""
import argparse
import itertools
import json
import os
import random
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any, NamedTuple

import lab  # Also puts Benchmarks on the import path.
from servers import free_port, spawn, wait_until

LEASE_SECONDS = 5
# Longer than a lease, so that a job which traps could reach the next instance first.
RESTART_SECONDS = 8
# What orchestrators allow between SIGTERM and SIGKILL.
STOP_SECONDS = 30


def require(condition: Any, problem: str) -> None:
    if not condition:
        sys.exit(problem)


class Run(NamedTuple):
    """One start of an instance."""
    host: str
    path: str
    process: subprocess.Popen[str]

    def events(self, prefix: str) -> list[str]:
        with open(self.path + ".events") as file:
            return [line[len(prefix):].strip() for line in file if line.startswith(prefix) and line.endswith("\n")]

    def log(self) -> str:
        with open(self.path + ".log", errors="replace") as file:
            return file.read()

    def order(self, word: str) -> None:
        print(word, file=self.process.stdin, flush=True)


class Service(lab.Cluster):
    def __init__(self, program: str) -> None:
        super().__init__(program, password=os.urandom(8).hex())
        self.runs: list[Run] = []
        self.current: dict[str, Run] = {}
        self.crashes: dict[Run, float] = {}

    def start_one(self, kind: str, host: str, *options: str) -> None:
        path = os.path.join(self.directory, f"{len(self.runs)}-{host}")
        environment = {name: value for name, value in os.environ.items() if not name.startswith("TERN_")}
        environment.update(
            TERN_CLUSTER_JOIN=",".join("%s:%d" % address for address in self.node_addresses()), TERN_PORT=str(self.node(host)[1]),
            TERN_DIRECTORY=path, TERN_PASSWORD=self.password, SWIFT_BACKTRACE="enable=no")
        # The directories end with their instances, so a stopped voter never returns to its seat.
        environment["TERN_TEXT"] = "tern-keep-seat no"
        if host not in self.nodes:
            environment["TERN_CLUSTER_VOTES"] = "no"
        with open(path + ".events", "w") as events:
            process = spawn([self.program], path + ".log", env=environment, stdin=subprocess.PIPE, stdout=events, text=True)
        self.processes[kind, host] = process
        self.current[host] = Run(host, path, process)
        self.runs.append(self.current[host])
        self.note("start " + path)

    def terminate(self, *hosts: str) -> None:
        self.note(f"SIGTERM to {hosts}")
        runs = [self.current.pop(host) for host in hosts]
        for run in runs:
            run.process.terminate()
        self.wait_for(lambda: all(run.process.poll() is not None for run in runs), f"{hosts} do not stop in time", STOP_SECONDS)
        require(all(run.process.returncode == 0 for run in runs), f"{hosts} have not stopped in good order")

    def supervise(self) -> None:
        for host, run in self.current.items():
            if run.process.poll() is not None and time.monotonic() > self.crashes.setdefault(run, time.monotonic()) + RESTART_SECONDS:
                require("traps on purpose" in run.log(), f"{run.path} has ended by itself")
                self.start_one("node", host)

    def wait_for(self, condition: Callable[[], Any], problem: str, seconds: float = 90) -> Any:
        return wait_until(lambda: self.supervise() or condition(), seconds, interval=0.2, error=SystemExit(problem))

    def events(self, prefix: str) -> list[str]:
        return [event for run in self.runs for event in run.events(prefix)]

    def await_updates(self, without: str = "", seconds: float = 90) -> None:
        goals = {run: len(run.events("ended update ok")) + 20 for run in self.current.values() if run.host != without}
        self.wait_for(lambda: all(len(run.events("ended update ok")) >= goal for run, goal in goals.items()), "no more updates", seconds)


def compute(service: Service, rng: random.Random) -> None:
    service.current[rng.choice(service.nodes)].order("compute")
    busy = service.wait_for(lambda: next((run for run in service.runs if run.events("computing")), None), "the job does not start")
    end = time.monotonic() + 2.5 * LEASE_SECONDS
    while time.monotonic() < end:
        require(len(service.events("attempt")) == 1, "a job that computes was started again")
        service.await_updates(without=busy.host, seconds=20)
    busy.order("release")
    service.wait_for(lambda: busy.events("computed"), "a job that computes has lost its lock", 20)


def block(service: Service, rng: random.Random) -> None:
    leader = service.current[service.leader()]
    leader.order("block")
    service.wait_for(lambda: leader.events("blocking"), "the closure does not start")
    # Less than the time for which a leader that computes is left in office.
    service.await_updates(without=leader.host, seconds=20)
    leader.order("release")
    service.wait_for(lambda: leader.events("ended block"), "the blocked call does not return")


def trap(service: Service, rng: random.Random) -> None:
    def is_dead() -> bool:
        require(len(service.crashes) <= 2, "a job has crashed more than two instances")
        alive = [run for run in service.current.values() if run.process.poll() is None]
        require(len(alive) >= 2, "a job has crashed a majority")
        if len(service.crashes) == 2 and len(alive) == 3:
            alive[0].order("dead")
        return bool(service.events("letter"))

    service.current[rng.choice(service.nodes)].order("trap")
    service.wait_for(is_dead, "the job that traps does not become a dead letter", 150)
    require(set(service.events("letter")) == {"trap"}, "an innocent job is a dead letter")
    require(any("dead letter" in line and "Chore" in line for run in service.runs for line in run.log().splitlines()), "no log names it")


def replace(service: Service, rng: random.Random) -> None:
    def failures() -> list[str]:
        return [outcome for call in ("update", "enqueue") for outcome in service.events("ended " + call) if outcome == "outcomeUnknown"]

    before = failures()
    for host in rng.sample(service.nodes, 3):
        service.terminate(host)
        service.start_one("node", host)
        service.leader()
        service.await_updates()
    require(failures() == before, "a write has no answer after a stop in good order")


def linger(service: Service, rng: random.Random) -> None:
    leader = service.current.pop(service.leader())
    leader.order("linger")
    service.wait_for(lambda: leader.events("lingering"), "the instance takes no orders")
    leader.process.terminate()
    service.wait_for(lambda: service.primary() in service.current, "a leader with a slow service does not hand over", STOP_SECONDS)
    require(leader.process.poll() is None, "the node has ended before the other services")
    service.signal("node", leader.host, signal.SIGKILL)
    service.await_updates()
    service.start_one("node", leader.host)


def scale(service: Service, rng: random.Random) -> None:
    hosts = rng.sample(service.nodes, 2)
    for group in rng.choice([[hosts], [hosts[:1], hosts[1:]]]):
        service.terminate(*group)
    for host in hosts:
        service.start_one("node", host)


def visit(service: Service, rng: random.Random) -> None:
    """An instance that never votes outlives the leader, and is killed when the cluster could not lose a voter."""
    leader = service.leader()
    service.addresses["node", "visitor"] = ("127.0.0.1", free_port(range(25000, 25100), offsets=(0, 20000)))
    service.start_one("node", "visitor")
    service.await_updates()
    service.terminate(leader)
    service.await_updates()
    require(service.primary(), "no voter leads")
    del service.current["visitor"]
    service.signal("node", "visitor", signal.SIGKILL)
    service.await_updates()
    service.start_one("node", leader)


def audit(service: Service) -> str:
    jobs = set(service.events("enqueued"))
    service.wait_for(lambda: jobs <= set(service.events("ran")), "a job has never run")
    holds = sorted(tuple(map(int, event.split())) for event in service.events("held"))
    require(holds and all(first[1] <= second[0] for first, second in itertools.pairwise(holds)), "the lock has had two holders, or none")
    # The updates go on, so the lower bound is taken before the read, and the upper one after it.
    outcomes = service.events("ended update")
    count = json.loads(service.ask(service.leader(), "GET", "total:1"))["count"]
    most = len(service.events("began update")) - sum(outcome not in ("ok", "outcomeUnknown") for outcome in outcomes)
    require(outcomes.count("ok") <= count <= most, f"the record counts {count} updates, instead of {outcomes.count('ok')} to {most}")
    return f"{count} updates, {len(jobs)} jobs and {len(holds)} holders of the lock are accounted for, after {len(service.crashes)} crashes"


def main() -> None:
    faults = {fault.__name__: fault for fault in (compute, block, trap, replace, linger, scale, visit)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--worker", type=os.path.abspath, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--faults", type=lambda text: sorted(set(text.split(","))), default=list(faults))
    options = parser.parse_args()
    if not faults.keys() >= set(options.faults):
        parser.error("these faults exist: " + ",".join(faults))
    lab.end_on_signals()
    rng = random.Random(options.seed)
    with Service(options.worker) as service:
        for name in rng.sample(options.faults, len(options.faults)):
            service.leader()
            service.await_updates()
            print(name, flush=True)
            service.note(name)
            faults[name](service, rng)
        service.leader()
        service.await_updates()
        print(audit(service))


if __name__ == "__main__":
    main()
