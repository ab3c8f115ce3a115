"""Runs the Python clients against a leader, a forwarding follower, and connections that are spread over three members.

  places.py --tern PATH [--seed 1] [--places leader,follower,spread] [--checks pipelines,redis_py,script_libraries] [--parts all]
            [--pipelines 150] [--base-port PORT]

A proxy cuts all requests at random bytes. The replies must be those of a single node, except for the commands in the manual's table
(differences.py). --parts selects parts of redis_py.py. The places run side by side, each with its own servers on four
consecutive ports. Exits with 1 if a check fails.
"""

import argparse
import contextlib
import os
import signal
import subprocess
import sys

import redis

import pipelines
from proxy import PLACES, Proxy, targets  # Also puts Tests/Processes/Faults and Benchmarks on the import path.
import lab
from servers import Server, die_with_parent, exit_on_sigterm, free_port, spawn

CHECKS = ("pipelines", "redis_py", "script_libraries")
PASSWORD = "secret"
# A busy machine must not cause a failover or a refusal.
TIMEOUT_MILLISECONDS = 30_000
# Three members and a single node.
PORTS_PER_PLACE = 4


def run_script(name: str, cluster: lab.Cluster, *arguments: object) -> None:
    words = [sys.executable, "-u", os.path.join(os.path.dirname(os.path.abspath(__file__)), name), *map(str, arguments)]
    members = ",".join(str(port) for _, port in cluster.node_addresses())
    process = subprocess.Popen(words, env={**os.environ, "TERN_MEMBER_PORTS": members}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                               text=True, start_new_session=True, preexec_fn=die_with_parent)
    try:
        output = process.communicate(timeout=120)[0]
    finally:
        # The group includes Celery's worker.
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
    assert process.returncode == 0, output


def run_check(check: str, place: str, cluster: lab.Cluster, single: Server, options: argparse.Namespace) -> None:
    seed = options.seed * len(PLACES) + PLACES.index(place)
    with Proxy(targets(cluster, place), seed) as proxy:
        if check == "pipelines":
            pipelines.compare(proxy.port, single.port, PASSWORD, seed, options.pipelines)
        elif check == "redis_py":
            for protocol in 2, 3:
                run_script("redis_py.py", cluster, proxy.port, PASSWORD, protocol, options.parts)
        else:
            assert cluster.ask(cluster.leader(), "FLUSHALL", timeout=30) == "OK"
            run_script("script_libraries.py", cluster, proxy.port, PASSWORD)


def run_place(place: str, base: int, options: argparse.Namespace) -> bool:
    """Returns whether all checks have passed."""
    due, has_passed = list(options.checks), True
    lines = ["appendfsync no", f"tern-quorum-timeout {TIMEOUT_MILLISECONDS}"]
    with Server(options.tern, port=base + 3) as single:
        single.client("CONFIG", "SET", "requirepass", PASSWORD)
        # A failure may leave a member hung, so the remaining checks get a new cluster.
        while due:
            with lab.Cluster(options.tern, down_after=TIMEOUT_MILLISECONDS, base=base, lines=lines, password=PASSWORD) as cluster:
                while due:
                    check = due.pop(0)
                    try:
                        run_check(check, place, cluster, single, options)
                        print(f"passed: {check}, {place}", flush=True)
                    except (AssertionError, OSError, redis.RedisError, subprocess.TimeoutExpired) as error:
                        print(f"FAILED: {check}, {place}, seed {options.seed}: {type(error).__name__}: {error}", flush=True)
                        has_passed, cluster.keep = False, True
                        break
    return has_passed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--places", type=lambda text: text.split(","), default=PLACES)
    parser.add_argument("--checks", type=lambda text: text.split(","), default=CHECKS)
    parser.add_argument("--parts", default="all")
    parser.add_argument("--pipelines", type=int, default=150)
    parser.add_argument("--base-port", type=int, dest="base")
    options = parser.parse_args()
    if not set(options.places) <= set(PLACES) or not set(options.checks) <= set(CHECKS):
        parser.error(f"places are {','.join(PLACES)}, checks {','.join(CHECKS)}")
    exit_on_sigterm()
    base = options.base or free_port(range(25000, 26000, 20), offsets=range(PORTS_PER_PLACE * len(options.places)))
    if len(options.places) == 1:
        sys.exit(0 if run_place(options.places[0], base, options) else 1)
    children = [spawn([sys.executable, *sys.argv, "--places", place, "--base-port", base + PORTS_PER_PLACE * n], stdout=None, stderr=None)
                for n, place in enumerate(options.places)]
    try:
        sys.exit(1 if any([child.wait() for child in children]) else 0)
    finally:
        for child in children:
            child.terminate()
            child.wait()


if __name__ == "__main__":
    main()
