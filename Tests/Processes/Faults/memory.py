#!/usr/bin/env python3
"""Fills three members with a backup to nearly three quarters of their memory. Then come overwrites, large values, and leaders that
are cut off during a save. Fails if a member exceeds its limit, or if the cluster is not SAFE afterwards.

    Tests/Processes/Faults/memory.py TERN_SERVER

The members read their limit from files that imitate a control group, so the kernel kills none of them. Needs root and iproute2.
"""
import argparse
import contextlib
import os
import pathlib
import random
import sys
import tempfile
import time

from lab import Cluster, Network, end_on_signals  # Also puts Benchmarks on the import path.
from resp import Client, encode
from servers import wait_until

MB = 1 << 20
LIMIT = 400 * MB
NODES = ("n1", "n2", "n3")


def writes(megabytes: int) -> list[bytes]:
    return [encode("SET", "key:%d" % n, os.urandom(4000)) for n in range(megabytes * 250)]


def check(cluster: Cluster, step: str) -> None:
    cluster.leader()
    peaks = []
    for process in cluster.processes.values():
        status = dict(line.split(":", 1) for line in pathlib.Path("/proc/%d/status" % process.pid).read_text().splitlines())
        # The kernel can drop the pages of the program's file.
        peaks.append((int(status["VmHWM"].split()[0]) - int(status["RssFile"].split()[0])) // 1024)
        pathlib.Path("/proc/%d/clear_refs" % process.pid).write_text("5")
    print("%s: peaks of %s MB" % (step, peaks), flush=True)
    if max(peaks) * MB > LIMIT:
        sys.exit("a member has exceeded %d MB" % (LIMIT // MB))


def fill(cluster: Cluster) -> None:
    with Client(cluster.node(cluster.leader()), 60) as client:
        client.pipeline(writes(265))
        wait_until(lambda: client.info("all")["tern_backup_status"] == "ok", 60, error=TimeoutError("the backup"))
    check(cluster, "filled")


def write_large_values(cluster: Cluster, host: str) -> None:
    """Shrinks a value until it is taken."""
    size = LIMIT
    with Client(cluster.node(host), 60, decodes=True, raises=False) as client:
        while (reply := str(client("SET", "large", os.urandom(size)))) != "OK":
            if not reply.startswith("OOM a request"):
                sys.exit("unexpected reply: " + reply)
            size = min(size * 9 // 10, 20 * MB)
        time.sleep(2)
        client("DEL", "large")
    check(cluster, "a value of %d MB on %s" % (size // MB, host))


def overwrite_during_rewrites(cluster: Cluster) -> None:
    """At about 50 MB a second."""
    requests = writes(150)
    with Client(cluster.node(cluster.leader()), 60) as client:
        for host in NODES:
            cluster.ask(host, "BGREWRITEAOF")
        for start in range(0, len(requests), 250):
            client.batch(requests[start:start + 250])
            time.sleep(0.02)
    check(cluster, "overwrites during rewrites")


def catch_up(cluster: Cluster) -> None:
    """A follower misses scattered overwrites, which also meet the backup's snapshot."""
    leader = cluster.leader()
    follower = next(host for host in NODES if host != leader)
    requests = random.Random(1).sample(writes(265), 25_000)
    cluster.network.cut([follower], [host for host in NODES if host != follower])
    with Client(cluster.node(leader), 60) as client:
        client.pipeline(requests)
    cluster.network.heal()
    check(cluster, "a follower that catches up")


def send_after_blocked_command(cluster: Cluster) -> None:
    with Client(cluster.node(cluster.leader()), 60, raises=False) as client:
        client.batch([encode("BLPOP", "none", 2), encode("SET", "large", bytes(LIMIT // 2))])
    check(cluster, "a value after a blocked command")


def depose(cluster: Cluster, order: str) -> None:
    """The leader's uncommitted writes are too many to undo in memory."""
    old = cluster.leader()
    others = [host for host in NODES if host != old]
    tail = b"".join(writes(20))
    with Client(cluster.node(old), 60) as client, Client(cluster.node(old), 60) as operator:
        operator.socket.sendall(encode(order))
        cluster.network.cut([old], others)
        client.socket.sendall(tail)
        wait_until(lambda: any(cluster.replication(host).get("tern_state") == "leader" for host in others), 30,
                   error=TimeoutError("an election"))
    cluster.network.heal()
    check(cluster, "a leader cut off after " + order)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server")
    server = os.path.abspath(parser.parse_args().server)
    end_on_signals()
    with contextlib.closing(Network(NODES)) as network, tempfile.TemporaryDirectory() as group, tempfile.TemporaryDirectory() as backup:
        if network.setup_error:
            sys.exit("no network namespaces: " + network.setup_error)
        network.enter("control")
        pathlib.Path(group, "memory.max").write_text(str(LIMIT))
        pathlib.Path(group, "memory.current").write_text(str(LIMIT * 3 // 4))
        # The data exceed the limit that the members would derive.
        lines = ["tern-backup-dir " + backup, "save-rate-limit 40mb", "maxmemory 0"]
        cluster = Cluster(server, network=network, nodes=NODES, lines=lines)
        # `ip netns exec` gives the process mounts of its own.
        cluster.prefix = lambda: ["sh", "-c", 'mount --bind "$0" /sys/fs/cgroup && exec "$@"', group]
        with cluster:
            fill(cluster)
            catch_up(cluster)
            overwrite_during_rewrites(cluster)
            send_after_blocked_command(cluster)
            for host in NODES:
                write_large_values(cluster, host)
            for order in ("PING", "BGSAVE", "SAVE", "BGREWRITEAOF"):
                depose(cluster, order)
            if len(cluster.digests()) != 1:
                sys.exit("the members' data differ")


if __name__ == "__main__":
    main()
