#!/usr/bin/env python3
"""Durable, replicated writes: each is acknowledged when two of three nodes have synced it. All nodes share this machine and its disk.

  Benchmarks/Scripts/durable.py --a TERN_SERVER --b PEER[,PEER] [--writer TERN_WRITER] [--etcd ETCD] [--rounds 3] [--seconds 2]

  tern                SET with a quorum and `appendfsync always`
  a peer              SET and WAITAOF 1 1 0 in one write, with `appendfsync always`; needs Redis 7.2 or Valkey
  … with WAIT         SET and WAIT 1 0 on the first peer. This is weaker: the replica need not have synced the write
  etcd                Put by gRPC, on its leader
  Swift on the leader, Swift on a follower      tasks instead of connections, which call `store.set`
  insert on the leader, insert on a follower    tasks that call `insert { id in … }` of a collection with one index

Values have 64 bytes. The client is load.c, except for Swift. Prints medians as a table (Markdown); ratios are taken within a round.
"""

import argparse
import contextlib
import json
import os
import statistics
import sys
import tempfile
import urllib.request

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab
from servers import (add_server_options, compiled, exit_on_sigterm, kill, machine, output_of, raise_file_limit, servers_of, spawn, spread_text,
                     title_of, wait_until)

VALUE_BYTES, BASE_PORT = 64, 24000
# The ways of load.c.
SET, WAIT, WAITAOF, ETCD = range(4)


@contextlib.contextmanager
def trio(mode, program, member=None):
    """Yields the cluster and the host of its primary."""
    # A rewrite would fall into one of the short runs, and not into the others.
    lines = ["auto-aof-rewrite-percentage 0"]
    with lab.Cluster(program, mode, nodes="abc", down_after=5000, failover_timeout=10000, base=BASE_PORT, lines=lines, member=member) as cluster:
        primary = cluster.leader()
        yield cluster, primary
        if cluster.primary() != primary:
            sys.exit("%s: there was a failover during the measurement" % program)


@contextlib.contextmanager
def etcd_trio(program):
    """Yields the port of the leader."""
    def url(port):
        return "http://127.0.0.1:%d" % port

    def leads(port):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url(port) + "/v3/maintenance/status", b"{}", 2) as reply:
            status = json.load(reply)
        return status.get("leader") == status["header"]["member_id"]

    ports = range(BASE_PORT, BASE_PORT + 3)
    members = ",".join("%d=%s" % (port, url(port + 10)) for port in ports)
    with tempfile.TemporaryDirectory(prefix="tern-benchmark-") as folder:
        processes = [spawn([program, "--name", port, "--listen-client-urls", url(port), "--advertise-client-urls", url(port), "--listen-peer-urls",
                            url(port + 10), "--initial-advertise-peer-urls", url(port + 10), "--initial-cluster", members], cwd=folder)
                     for port in ports]
        try:
            yield wait_until(lambda: next(filter(leads, ports), None), 30, error=SystemExit("etcd elects no leader"), ignoring=OSError)
        finally:
            kill(*processes)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--writer", type=os.path.abspath, help="tern-writer, for the rows of Swift")
    parser.add_argument("--etcd", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=2)
    parser.add_argument("--connections", type=int, nargs="+", default=[1, 50, 500])
    arguments = parser.parse_args()
    exit_on_sigterm()
    raise_file_limit()
    paths, names = servers_of(arguments, several=True)
    folder = tempfile.TemporaryDirectory(prefix="tern-benchmark-")
    load = compiled("load.c", folder.name)
    seen = {count: {} for count in arguments.connections}

    def measure(name, run):
        for count in arguments.connections:
            *figures, errors = map(float, run(count).split())
            if errors:
                sys.exit("%s: %d writes have failed" % (name, errors))
            seen[count].setdefault(name, []).append(figures)
            print("%s, %d: %.0f a second" % (name, count, figures[0]), file=sys.stderr, flush=True)

    def connections(port, way):
        return lambda count: output_of([load, port, count, arguments.seconds, way, VALUE_BYTES])

    def tasks(process, inserts):
        return lambda count: print(count, arguments.seconds, VALUE_BYTES, inserts, file=process.stdin) or process.stdout.readline()

    for _ in range(arguments.rounds):
        for path, name in zip(paths, names):
            is_tern = os.path.basename(path).startswith("tern")
            with trio("quorum" if is_tern else "redis", path) as (cluster, primary):
                measure(name, connections(cluster.node(primary)[1], SET if is_tern else WAITAOF))
                if name == names[1]:
                    measure(name + " with WAIT", connections(cluster.node(primary)[1], WAIT))
        if arguments.etcd:
            with etcd_trio(arguments.etcd) as port:
                measure("etcd", connections(port, ETCD))
        if arguments.writer:
            with trio("swift", paths[0], arguments.writer) as (cluster, primary):
                for inserts, call in enumerate(["Swift", "insert"]):
                    measure(call + " on the leader", tasks(cluster.processes["node", primary], inserts))
                    measure(call + " on a follower", tasks(cluster.processes["node", "abc".replace(primary, "")[0]], inserts))
    etcd = "; etcd " + output_of([arguments.etcd, "--version"]).split()[2] if arguments.etcd else ""
    print("%s%s. %d rounds of %g s; medians (least-greatest). %s.\n" % (title_of(paths), etcd, arguments.rounds, arguments.seconds, machine()))
    print("| connections or tasks | writer | writes a second | p50 ms | p99 ms | ratio |\n|---|---|---|---|---|---|")
    for count, writers in seen.items():
        # Without other writes, WAITAOF waits for the replica's report of each second. A ratio to that would say nothing.
        peers = names[1:] if count > 1 else [names[1] + " with WAIT"]
        better = max((writers[name] for name in peers), key=lambda rounds: statistics.median(figures[0] for figures in rounds))
        for name, rounds in writers.items():
            rate, p50, p99 = map(statistics.median, zip(*rounds))
            ratio = "1" if rounds is better else spread_text([own[0] / other[0] for own, other in zip(rounds, better)])
            print("| %d | %s | %.0f | %.2f | %.2f | %s |" % (count, name, rate, p50 / 1000, p99 / 1000, ratio))


if __name__ == "__main__":
    main()
