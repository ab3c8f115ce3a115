#!/usr/bin/env python3
"""Runs Samples/Tickets of two releases in one cluster, and checks that every acknowledged write is applied exactly once.

  Tests/Processes/Faults/versions.py --old TICKETS --new TICKETS [--rounds 3] [--seed 1] [--from-list]

The old release must be 0.7.0 or later.
Each instance inserts tickets through its collection. The sample does nothing else, so a client on each instance's port updates and deletes
them. In a round, the leadership passes from each release to the other, by a handover and by kill -9. Instances are upgraded and downgraded
on their files in between. The members also compare their data, while the releases are mixed and after all are upgraded.
With --from-list, the cluster begins with the fixed list of members that 0.7.0 had, and first moves to tern-join in a rolling upgrade.
Exits with 1 if anything differs, or if an instance stops writing.
"""
import argparse
import contextlib
import json
import os
import random
import re
import signal
import sys
import threading
from collections.abc import Callable
from typing import Any, NamedTuple, Optional

import lab  # Also puts Benchmarks on the import path.
from resp import ReplyError, pairs
from servers import spawn, wait_until

# Not idempotent, so that a repeated update shows.
UPDATE = """local ticket = cjson.decode(redis.call('GET', KEYS[1]))
ticket.title = ticket.title .. ARGV[1]
redis.call('SET', KEYS[1], cjson.encode(ticket))
return 1"""


def wait_for(condition: Callable[[], Any], problem: str) -> Any:
    return wait_until(condition, 60, error=SystemExit(problem))


class Run(NamedTuple):
    """One start of an instance. Its tickets have an owner of their own."""
    owner: str
    release: str
    log: str

    def matches(self, pattern: str) -> list[Any]:
        with open(self.log, errors="replace") as file:
            return re.findall(pattern, file.read())

    def inserts(self) -> list[tuple[int, str]]:
        return [(int(number), title) for number, title in self.matches(r"stored ticket (\d+) in \d+ ms: \w+, (.* jams)\n")]

    def failure_count(self) -> int:
        return len(self.matches(r" warning .*\[Tickets\]"))


class TicketCluster(lab.Cluster):
    def __init__(self, programs: dict[str, str], first_release: str) -> None:
        super().__init__(programs["new"], password=os.urandom(8).hex())
        self.programs = programs
        self.releases: dict[str, str] = dict.fromkeys(self.nodes, first_release)
        self.runs: list[Run] = []
        self.current: dict[str, Run] = {}

    def start_one(self, kind: str, host: str, *options: str) -> None:
        owner = f"{host}_{len(self.runs)}_{self.releases[host]}"
        run = Run(owner, self.releases[host], os.path.join(self.directory, owner + ".log"))
        environment = {name: value for name, value in os.environ.items() if not name.startswith("TERN_")}
        variable = "TERN_CLUSTER_MEMBERS" if run.release == "listed" else "TERN_CLUSTER_JOIN"
        environment[variable] = ",".join("%s:%d" % address for address in self.node_addresses())
        environment.update(
            TERN_PORT=str(self.node(host)[1]), TERN_DIRECTORY=os.path.join(self.directory, "node-" + host), TERN_PASSWORD=self.password,
            TERN_CLUSTER_FORWARD="yes", OWNER=owner, INTERVAL_MS="1")
        self.processes[kind, host] = spawn([self.programs[run.release]], run.log, env=environment)
        self.runs.append(run)
        self.current[host] = run
        self.note("start " + owner)

    def deploy(self, host: str, release: str) -> None:
        if self.releases[host] != release:
            self.signal("node", host, signal.SIGTERM)
            self.releases[host] = release
            self.start_one("node", host)
            self.leader()

    def make_leader(self, host: str) -> None:
        if (leader := self.leader()) != host:
            self.note("handover to " + host)
            reply = self.ask(leader, "TERN", "HANDOVER", "%s:%d" % self.node(host), timeout=30)
            wait_for(lambda: self.primary() == host, f"{host} does not lead after the handover: {reply}")

    def compare(self) -> str:
        """Has the members compare their data, and returns the result."""
        reply = pairs(self.ask(self.leader(), "TERN", "CHECK", timeout=120))
        if reply["status"] != "ok":
            sys.exit(f"TERN CHECK has found a problem: {reply}")
        return str(reply["members"])


class Editor(threading.Thread):
    """Updates and deletes the tickets of `source` through the port of `host`."""

    def __init__(self, cluster: TicketCluster, host: str, source: str) -> None:
        super().__init__(daemon=True)
        self.cluster, self.host, self.source = cluster, host, source
        # The titles that each ticket may have; None if it is deleted. There are two after a write with an unknown outcome.
        self.allowed: dict[int, set[Optional[str]]] = {}
        self.acknowledged: int = 0
        self.problems: list[str] = []
        self.is_over = threading.Event()

    def run(self) -> None:
        while not self.is_over.wait(0.01):
            for number, title in self.cluster.current[self.source].inserts()[-20:]:
                if number not in self.allowed:
                    self.edit(number, title)

    def edit(self, number: int, title: str) -> None:
        self.allowed[number] = {title}
        key = f"ticket:{number}"
        steps = [(title + "!", ("EVAL", UPDATE, 1, key, "!")), (title + "!?", ("EVAL", UPDATE, 1, key, "?")), (None, ("DEL", key))]
        for after, words in steps[:len(self.allowed) % 4]:
            reply = None
            with contextlib.suppress(OSError):
                reply = self.cluster.ask(self.host, *words)
            if reply is None or isinstance(reply, ReplyError):
                self.cluster.note(f"{words[0]} of {key} through {self.host}: {reply}")
                self.allowed[number].add(after)
                return
            if reply != 1:
                self.problems.append(f"{words[0]} of {key} through {self.host} has returned {reply}")
            self.allowed[number] = {after}
            self.acknowledged += 1


def await_writes(cluster: TicketCluster, editors: list[Editor], count: int) -> None:
    def counts() -> list[int]:
        return [len(run.inserts()) for run in cluster.current.values()] + [editor.acknowledged for editor in editors]

    before = counts()
    wait_for(lambda: all(now >= then + count for now, then in zip(counts(), before, strict=True)), "an instance acknowledges no writes")


def leave_list(cluster: TicketCluster, editors: list[Editor], rng: random.Random) -> None:
    """Upgrades the instances in a random order, since a platform does not know which of them leads."""
    await_writes(cluster, editors, 30)
    for host in rng.sample(cluster.nodes, 3):
        cluster.deploy(host, "new")
        await_writes(cluster, editors, 30)
    print("the fixed list has moved to tern-join", flush=True)


def change_leaders(cluster: TicketCluster, editors: list[Editor], rng: random.Random, source: str, target: str) -> None:
    def write() -> None:
        await_writes(cluster, editors, rng.randrange(30, 100))

    first, *others = rng.sample(cluster.nodes, 3)
    # With both followers on the other release, an election must cross the releases.
    for host in (first, *others):
        cluster.deploy(host, source if host == first else target)
    for host in (first, others[0], first):
        cluster.make_leader(host)
        write()
        cluster.compare()
    cluster.make_leader(first)
    cluster.signal("node", first, signal.SIGKILL)
    wait_for(cluster.primary, "no leader is elected")
    cluster.start_one("node", first)
    cluster.leader()
    write()
    print(f"{source} to {target}: a handover, one back, and kill -9", flush=True)


def differences(cluster: TicketCluster, host: str, edited: dict[int, set[Optional[str]]]) -> list[str]:
    # The instances are still inserting, so the logs are read first.
    inserts = {run: run.inserts() for run in cluster.runs}
    keys = cluster.ask(host, "KEYS", "ticket:[0-9]*", timeout=60)
    stored = {ticket["id"]: ticket for ticket in map(json.loads, cluster.ask(host, "MGET", *keys, timeout=60))}
    problems: list[str] = []
    given: set[int] = set()
    for run, acknowledged in inserts.items():
        last = 0
        for number, title in acknowledged:
            if number in given or number <= last:
                problems.append(f"id {number} of {run.owner} was given twice, or out of order")
            given.add(number)
            last = number
            ticket, titles = stored.get(number, {"owner": run.owner, "title": None}), edited.get(number, {title})
            if ticket["owner"] != run.owner or ticket["title"] not in titles:
                problems.append(f"ticket {number} of {run.owner} is {stored.get(number)}; expected a title in {titles}")
        extra = [number for number, ticket in stored.items() if ticket["owner"] == run.owner and number not in given]
        # An insert that has thrown may have been applied, and so may the last one of an instance that has ended.
        earlier = [number for number in extra if number < last]
        if len(earlier) > run.failure_count() or (run not in cluster.current.values() and len(extra) > run.failure_count() + 1):
            problems.append(f"{run.owner} has tickets that no insert accounts for: {sorted(extra)}")
    return [f"{host}: {problem}" for problem in problems]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--old", type=os.path.abspath, required=True)
    parser.add_argument("--new", type=os.path.abspath, required=True)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--from-list", action="store_true")
    options = parser.parse_args()
    for path in (options.old, options.new):
        if not os.access(path, os.X_OK):
            parser.error(f"{path} is not a program")
    lab.end_on_signals()
    rng = random.Random(options.seed)
    programs = {"listed": options.old, "old": options.old, "new": options.new}
    with TicketCluster(programs, "listed" if options.from_list else "old") as cluster:
        cluster.leader()
        editors = [Editor(cluster, host, cluster.nodes[index - 1]) for index, host in enumerate(cluster.nodes)]
        for editor in editors:
            editor.start()
        if options.from_list:
            leave_list(cluster, editors, rng)
        for source, target in [("old", "new"), ("new", "old")] * options.rounds:
            change_leaders(cluster, editors, rng, source, target)
        for host in cluster.nodes:
            cluster.deploy(host, "new")
        if (result := cluster.compare()) != "ok":
            sys.exit(f"after the upgrade, the members were not all compared: {result}")
        for editor in editors:
            editor.is_over.set()
            editor.join()
        edited = {number: titles for editor in editors for number, titles in editor.allowed.items()}
        problems = [problem for editor in editors for problem in editor.problems]
        problems += [problem for host in cluster.nodes for problem in differences(cluster, host, edited)]
        if problems:
            sys.exit("\n".join([*problems[:30], f"{len(problems)} problems"]))
        inserts, failures = sum(len(run.inserts()) for run in cluster.runs), sum(run.failure_count() for run in cluster.runs)
        edits = sum(editor.acknowledged for editor in editors)
        print(f"{inserts} inserts and {edits} updates and deletes are on all instances once. {failures} inserts have thrown.")


if __name__ == "__main__":
    main()
