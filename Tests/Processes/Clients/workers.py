"""Workers of Celery, RQ, Sidekiq, node-redis and phpredis on the followers of a cluster whose leader is killed.

  workers.py --tern PATH [--clients celery,rq,sidekiq,node-redis,phpredis] [--kills 2] [--busy] [--port FIRST]

Each library gets a new cluster, and a worker on each follower, with its default settings. The leader is killed while the workers are idle,
or with --busy while they have jobs. Exits with 1 if a worker ends, an idle one sees an error, or a job does not run exactly once. phpredis
also sends an EXEC that no majority can commit, and must not wait for its timeout. This script is not part of CI. It needs:

  pip install celery packaging rq redis
  apt-get install ruby-sidekiq node-redis php-cli php-redis
"""

import argparse
import collections
import os
import pathlib
import signal
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Faults"))
import lab  # Also puts Benchmarks on the import path.
from servers import exit_on_sigterm, kill, spawn, wait_until

HERE = pathlib.Path(__file__).resolve().parent
# The command of a worker, and the one that adds the jobs whose numbers follow it. Each job appends its number to the file $DONE.
PYTHON = [sys.executable, "-B"]
CLIENTS = {
    "celery": ([*PYTHON, "-m", "celery", "-A", "celery_jobs", "worker", "--pool", "solo"], [*PYTHON, "celery_jobs.py"]),
    "rq": ([*PYTHON, "rq_jobs.py"],) * 2,
    "sidekiq": (["sidekiq", "-r", "./sidekiq_jobs.rb", "-c", "2"], ["ruby", "sidekiq_jobs.rb"]),
    "node-redis": (["node", "node_redis_jobs.js"],) * 2,
    "phpredis": (["php", "phpredis_jobs.php"],) * 2,
}


class Failure(Exception):
    pass


class Trial:
    def __init__(self, client: str, cluster: lab.Cluster) -> None:
        self.client, self.cluster = client, cluster
        self.leader = cluster.leader()
        self.followers = [host for host in cluster.nodes if host != self.leader]
        self.done, self.log = pathlib.Path(cluster.directory, "done"), pathlib.Path(cluster.directory, "workers.log")
        self.done.touch()
        self.added = 0
        self.workers = [spawn(CLIENTS[client][0], self.log, **self.surroundings(host)) for host in self.followers]

    def surroundings(self, host: str) -> dict:
        variables = {"REDIS_URL": "redis://%s:%d" % self.cluster.node(host), "DONE": str(self.done)}
        return {"cwd": HERE / "Workers", "env": {"NODE_PATH": "/usr/share/nodejs", **os.environ, **variables}}

    def add(self, count: int) -> None:
        numbers = map(str, range(self.added, self.added + count))
        subprocess.run([*CLIENTS[self.client][1], *numbers], check=True, timeout=120, **self.surroundings(self.followers[0]))
        self.added += count

    def await_jobs(self) -> None:
        def counts() -> collections.Counter:
            if any(worker.poll() is not None for worker in self.workers):
                raise Failure("a worker has ended")
            return collections.Counter(map(int, self.done.read_text().split()))

        wait_until(lambda: len(counts()) == self.added, 45, 0.2)
        time.sleep(2)
        found = counts()
        if wrong := {number: found[number] for number in range(self.added) if found[number] != 1}:
            raise Failure(f"jobs and how often they ran: {wrong}")

    def kill_leader(self, is_busy: bool) -> None:
        if is_busy:
            self.add(100)
        self.cluster.signal("node", self.leader, signal.SIGKILL)
        wait_until(self.cluster.primary, 30, error=Failure("there is no new leader"))
        self.add(5)
        self.await_jobs()
        if not is_busy and any(word in self.log.read_text(errors="replace") for word in ("UNCERTAIN", "NOLEADER")):
            raise Failure("an idle worker has got an error")
        # The next kill must spare the workers' members, too.
        self.cluster.start_one("node", self.leader)
        wait_until(self.hand_back, 30, 1, error=Failure("the handover has failed"))

    def hand_back(self) -> bool:
        self.cluster.ask(self.cluster.leader(), "TERN", "HANDOVER", "%s:%d" % self.cluster.node(self.leader), timeout=30)
        return self.cluster.leader() == self.leader

    def fail_transaction(self) -> None:
        for host in (self.leader, self.followers[1]):
            self.cluster.signal("node", host, signal.SIGSTOP)
        try:
            subprocess.run([*CLIENTS[self.client][1], "0"], timeout=25, capture_output=True, **self.surroundings(self.followers[0]))
        except subprocess.TimeoutExpired:
            raise Failure("EXEC hangs without a majority") from None


def passes(client: str, options: argparse.Namespace) -> bool:
    with lab.Cluster(options.tern, base=options.port) as cluster:
        trial = Trial(client, cluster)
        try:
            trial.add(5)
            trial.await_jobs()
            for _ in range(options.kills):
                trial.kill_leader(options.busy)
            if client == "phpredis":
                trial.fail_transaction()
            print(f"passed: {client} ({trial.added} jobs)", flush=True)
            return True
        except Failure as failure:
            print(f"FAILED: {client}: {failure}\n{trial.log.read_text(errors='replace')[-2500:]}", flush=True)
            return False
        finally:
            kill(*trial.workers)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, required=True)
    parser.add_argument("--clients", type=lambda text: text.split(","), default=list(CLIENTS))
    parser.add_argument("--kills", type=int, default=2)
    parser.add_argument("--busy", action="store_true")
    parser.add_argument("--port", type=int)
    options = parser.parse_args()
    if not set(options.clients) <= set(CLIENTS):
        parser.error(f"clients are {','.join(CLIENTS)}")
    exit_on_sigterm()
    sys.exit(0 if all([passes(client, options) for client in options.clients]) else 1)


if __name__ == "__main__":
    main()
