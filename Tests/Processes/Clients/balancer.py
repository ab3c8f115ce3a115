"""redis-py's pipelines, BullMQ and SCAN through haproxy in front of three members, while the leader is killed and restarted.

  balancer.py --tern PATH [--seed 1] [--kills 12] [--clients pipelines,jobs,scans]

haproxy works in plain TCP mode, round robin. Every third kill -9 takes a follower too, until the last member has refused a write.
Exits with 1 if an acknowledged write or job is lost, a refused one is applied, a read is wrong, or a SCAN ends without all stable keys.
Needs haproxy, and the libraries that `Tests/run.sh --all` installs in .build/python.
"""

import argparse
import asyncio
import collections
import itertools
import os
import random
import shutil
import signal
import sys
import threading
import time
import traceback
from typing import Any

import bullmq
import redis
import redis.asyncio
import redis.asyncio.retry
from redis.backoff import NoBackoff
from redis.retry import Retry

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "Faults"))
import lab  # Also puts Benchmarks on the import path.
from resp import ask
from servers import exit_on_sigterm, free_port, kill, spawn, wait_until

ACKNOWLEDGED, REFUSED, UNKNOWN = "acknowledged", "refused", "unknown"
STABLE = {f"stable:{n}": f"{n}," * (5000 if n < 5 else 1) for n in range(3000)}
HAPROXY = """\
defaults
  mode tcp
  maxconn 200
  timeout connect 2s
  timeout client 5m
  timeout server 5m
  retries 3
  option redispatch 1
listen tern
  bind 127.0.0.1:{port}
  balance roundrobin
"""


def outcome_of(reply: Any) -> str:
    """Raises an error that a failover does not explain."""
    if not isinstance(reply, Exception):
        return ACKNOWLEDGED
    if isinstance(reply, (redis.ConnectionError, redis.TimeoutError, OSError)) or "UNCERTAIN" in str(reply):
        return UNKNOWN
    if "NOLEADER" in str(reply) or "NOREPLICAS" in str(reply):
        return REFUSED
    if isinstance(reply, (redis.exceptions.NoScriptError, redis.exceptions.ExecAbortError)):
        return REFUSED
    raise reply


class Client(threading.Thread):
    """Works until `stopping` is set. `outcomes` has the outcome of each operation by its number."""

    def __init__(self, name: str, port: int, seed: int, stopping: threading.Event) -> None:
        super().__init__(name=name, daemon=True)
        self.port, self.stopping = port, stopping
        self.rng = random.Random(f"{seed}:{name}")
        self.outcomes: dict[int, str] = {}
        self.problem = ""

    def connect(self) -> redis.Redis:
        # A retry by the library could apply a write twice.
        return redis.Redis("127.0.0.1", self.port, socket_timeout=30, retry=Retry(NoBackoff(), 0), encoding_errors="replace", decode_responses=True)

    def numbers(self, outcome: str) -> set[int]:
        return {number for number, found in self.outcomes.copy().items() if found == outcome}

    def run(self) -> None:
        try:
            self.work()
        except Exception:
            self.problem = f"{self.name}: {traceback.format_exc()[-3000:]}"

    def work(self) -> None:
        raise NotImplementedError

    def verify(self, leader: redis.Redis) -> None:
        """Called after `work`, when the cluster has recovered."""

    def expect_applied(self, applied: set[int]) -> None:
        assert not (lost := self.numbers(ACKNOWLEDGED) - applied), f"{self.name}: acknowledged, but lost: {sorted(lost)[:20]}"
        assert not (extra := self.numbers(REFUSED) & applied), f"{self.name}: refused, but applied: {sorted(extra)[:20]}"


class Pipelines(Client):
    """Appends numbers to a list, between reads of stable keys. A quarter of the pipelines are transactions."""

    def work(self) -> None:
        client, numbers, keys = self.connect(), itertools.count(), list(STABLE)[:50]
        while not self.stopping.wait(0.03):
            if self.rng.random() < 0.05:
                # The next connection goes to another member.
                client.connection_pool.disconnect()
            steps = [next(numbers) if self.rng.random() < 0.5 else self.rng.choice(keys) for _ in range(self.rng.choice([1, 2, 5, 20, 100]))]
            pipe = client.pipeline(transaction=self.rng.random() < 0.25)
            for step in steps:
                if isinstance(step, int):
                    pipe.rpush(self.name, str(step).ljust(20_000 if self.rng.random() < 0.01 else 0))
                else:
                    pipe.get(step)
            try:
                replies = pipe.execute(raise_on_error=False)
            except (redis.RedisError, OSError) as error:
                replies = [error] * len(steps)
            for step, reply in zip(steps, replies):
                outcome = outcome_of(reply)
                if isinstance(step, int):
                    self.outcomes[step] = outcome
                elif outcome == ACKNOWLEDGED:
                    assert reply == STABLE[step], f"GET {step} returned {reply!r:.100}"

    def verify(self, leader: redis.Redis) -> None:
        held = [int(item) for item in leader.lrange(self.name, 0, -1)]
        self.expect_applied(set(held))
        assert len(held) == len(set(held)), f"{self.name}: a write was applied twice"
        acknowledged = [number for number in held if self.outcomes[number] == ACKNOWLEDGED]
        assert acknowledged == sorted(acknowledged), f"{self.name}: acknowledged writes are out of order"


class Jobs(Client):
    """Adds jobs and works on them. A job may run twice, as BullMQ allows."""

    def work(self) -> None:
        self.processed: set[int] = set()
        asyncio.run(self.produce())

    async def process(self, job: bullmq.Job, token: str) -> None:
        await asyncio.sleep(0.02)
        self.processed.add(job.data["n"])

    async def produce(self) -> None:
        address = {"host": "127.0.0.1", "port": self.port, "decode_responses": True}
        connection = redis.asyncio.Redis(**address, socket_timeout=30, retry=redis.asyncio.retry.Retry(NoBackoff(), 0))
        queue = bullmq.Queue(self.name, {"connection": connection})
        # The workers keep BullMQ's own retries. The short times bring back a job whose reply was lost with the leader.
        options = {"connection": f"redis://127.0.0.1:{self.port}", "concurrency": 4, "lockDuration": 4000, "stalledInterval": 1000,
                   "maxStalledCount": 1000, "runRetryDelay": 100}
        workers = [bullmq.Worker(self.name, self.process, options) for _ in range(2)]
        for number in itertools.count():
            if self.stopping.is_set():
                break
            try:
                reply = await queue.add("job", {"n": number}, {"jobId": f"job-{number}", "attempts": 1000, "delay": self.rng.choice([0, 0, 100])})
            except (redis.RedisError, OSError) as error:
                reply = error
            self.outcomes[number] = outcome_of(reply)
            await asyncio.sleep(0.05)
        await connection.connection_pool.disconnect()
        deadline = time.monotonic() + 120
        while any((left := await queue.getJobCounts("wait", "active", "delayed")).values()):
            assert time.monotonic() < deadline, f"the workers leave jobs unfinished: {left}"
            await asyncio.sleep(0.2)
        for closable in (*workers, queue):
            await closable.close()

    def verify(self, leader: redis.Redis) -> None:
        self.expect_applied(self.processed)
        self.expect_applied({int(name.removeprefix("job-")) for name in leader.zrange(f"bull:{self.name}:completed", 0, -1)})


class Scans(Client):
    """Asks for each page on one of several connections, and repeats a call that has failed with the same cursor."""

    def work(self) -> None:
        clients = [self.connect() for _ in range(4)]
        cursor, seen = 0, set()
        while not self.stopping.wait(0.01):
            client = self.rng.choice(clients)
            if self.rng.random() < 0.05:
                client.connection_pool.disconnect()
            try:
                cursor, keys = client.scan(cursor, match="stable:*", count=self.rng.choice([10, 100]))
            except (redis.RedisError, OSError) as error:
                outcome_of(error)
                continue
            seen.update(keys)
            if cursor == 0:
                assert seen == STABLE.keys(), f"a SCAN ended with {len(seen)} of {len(STABLE)} keys"
                self.outcomes[len(self.outcomes)] = ACKNOWLEDGED
                seen = set()


def proceed(clients: list[Client]) -> None:
    """Waits until each client has completed another operation."""
    before = [len(client.numbers(ACKNOWLEDGED)) for client in clients]

    def idle() -> list[str]:
        if problems := [client.problem for client in clients if client.problem]:
            sys.exit("\n".join(problems))
        return [client.name for client, count in zip(clients, before) if len(client.numbers(ACKNOWLEDGED)) == count]

    if not wait_until(lambda: not idle(), 120, 0.1):
        sys.exit(f"no progress: {', '.join(idle())}")


def kill_leaders(cluster: lab.Cluster, clients: list[Client], rng: random.Random, count: int) -> None:
    for number in range(count):
        proceed(clients)
        time.sleep(rng.uniform(0, 1))
        leader = cluster.leader()
        follower, survivor = rng.sample([host for host in cluster.nodes if host != leader], 2)
        victims = [leader, follower] if number % 3 == 2 else [leader]
        for host in victims:
            cluster.signal("node", host, signal.SIGKILL)
        if follower in victims:
            wait_until(lambda: "NOLEADER" in str(cluster.ask(survivor, "SET", "probe", 1, timeout=30)), 60,
                       error=SystemExit("a member without a majority does not refuse writes"))
            # Longer than tern-quorum-timeout, so that the clients get refusals too.
            time.sleep(2.5)
        time.sleep(rng.uniform(0, 2))
        for host in victims:
            cluster.start_one("node", host)
        cluster.leader()
    proceed(clients)


def main() -> None:
    kinds = {"pipelines": [Pipelines] * 3, "jobs": [Jobs], "scans": [Scans] * 2}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--kills", type=int, default=12)
    parser.add_argument("--clients", type=lambda text: text.split(","), default=list(kinds))
    options = parser.parse_args()
    if not set(options.clients) <= set(kinds):
        parser.error(f"clients are {','.join(kinds)}")
    haproxy = shutil.which("haproxy", path=os.environ.get("PATH", "") + ":/usr/sbin") or sys.exit("haproxy is missing: apt-get install haproxy")
    exit_on_sigterm()
    port, stopping = free_port(), threading.Event()
    clients = [kind(f"{name}-{n}", port, options.seed, stopping) for name in options.clients for n, kind in enumerate(kinds[name])]
    with lab.Cluster(options.tern, lines=lab.fault_lines("quorum")) as cluster:
        assert cluster.ask(cluster.leader(), "MSET", *itertools.chain(*STABLE.items()), timeout=30) == "OK"
        configuration = os.path.join(cluster.directory, "haproxy.cfg")
        with open(configuration, "w") as file:
            file.write(HAPROXY.format(port=port))
            file.writelines("  server %s %s:%d check inter 500ms\n" % (host, *cluster.node(host)) for host in cluster.nodes)
        balancer = spawn([haproxy, "-db", "-f", configuration], os.path.join(cluster.directory, "haproxy.log"))
        try:
            wait_until(lambda: ask(port, "PING") == "PONG", 30, error=SystemExit("haproxy does not start"), ignoring=OSError)
            for client in clients:
                client.start()
            kill_leaders(cluster, clients, random.Random(options.seed), options.kills)
            stopping.set()
            for client in clients:
                client.join(180)
                if client.problem or client.is_alive():
                    sys.exit(client.problem or f"{client.name} hangs")
        finally:
            stopping.set()
            kill(balancer)
        leader = redis.Redis(*cluster.node(cluster.leader()), socket_timeout=60, decode_responses=True)
        for client in clients:
            client.verify(leader)
            counts = collections.Counter(client.outcomes.values())
            print(f"passed: {client.name} ({', '.join(f'{count} {outcome}' for outcome, count in sorted(counts.items()))})", flush=True)
        assert len(cluster.digests()) == 1, "the members have different data"


if __name__ == "__main__":
    main()
