#!/usr/bin/env python3
"""Linearizable reads on a follower and forwarded writes, beside the same commands on the leader of the same cluster.

  followers.py [--tern PATH] [--rounds 7] [--requests 200000] [--connections 50]

Three servers with tern-join and tern-forward run on this machine, with an append-only file. The client is redis-benchmark. Prints the
medians of requests a second, and the median, lowest and highest ratio of the pairs."""
import argparse, os, shutil, statistics, sys, tempfile
from resp import Client
from servers import exit_on_sigterm, kill, need, output_of, release_server, spawn, wait_until

PORTS = [24101, 24102, 24103]
# The title, the command, the depth of the pipeline, and the seconds between the writes of another client of the leader.
ROWS = [("GET", "get", 1, None), ("GET beside a writer that pauses for 1 ms", "get", 1, 0.001), ("GET beside a writer without pauses", "get", 1, 0),
        ("SET", "set", 1, None), ("GET -P 16", "get", 16, None), ("SET -P 16", "set", 16, None)]


def benchmark(port, *words):
    return [need("redis-benchmark"), "-p", port, "-r", 100_000, "-d", 64, "--csv", *words]


def rate(port, command, depth, options):
    words = benchmark(port, "-t", command, "-P", depth, "-c", options.connections, "-n", options.requests * min(depth, 4))
    return float(output_of(words, timeout=300).splitlines()[-1].split('","')[1])


def roles():
    """The leader's port and a follower's, when all three work."""
    wait_until(lambda: Client(PORTS[0])("TERN", "DOCTOR")[0].startswith(b"SAFE"), 20, 0.2, SystemExit("the cluster does not start"), OSError)
    return sorted(PORTS, key=lambda port: Client(port)("ROLE")[0] != b"master")[:2]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--requests", type=int, default=200_000)
    parser.add_argument("--connections", type=int, default=50)
    options = parser.parse_args()
    exit_on_sigterm()
    folder, servers = tempfile.mkdtemp(prefix="tern-followers-"), []
    try:
        for port in PORTS:
            words = [options.tern or release_server(), "--port", str(port), "--bind", "127.0.0.1", "--dir", tempfile.mkdtemp(dir=folder),
                     "--appendonly", "yes", "--save", "", "--tern-forward", "yes", "--tern-join", *("127.0.0.1:%d" % p for p in PORTS)]
            servers.append(spawn(words, stderr=None))
        leader, follower = roles()
        rate(leader, "set", 16, options)
        print("| | leader | follower | ratio |\n|---|---|---|---|")
        for title, command, depth, pause in ROWS:
            if pause is not None:
                writer = [need("redis-cli"), "-p", str(leader), "-r", "-1", "-i", str(pause), "SET", "written", "x" * 64]
                servers.append(spawn(writer, stderr=None))
            pairs = []
            for number in range(options.rounds):
                rates = {port: rate(port, command, depth, options) for port in (leader, follower)[::1 if number % 2 else -1]}
                pairs.append((rates[leader], rates[follower]))
            if pause is not None:
                servers[-1].kill()
            ratios = sorted(b / a for a, b in pairs)
            print("| %s | %.0f | %.0f | %.2f (%.2f to %.2f) |" % (
                title, *map(statistics.median, zip(*pairs)), statistics.median(ratios), ratios[0], ratios[-1]), flush=True)
        if roles()[0] != leader:
            sys.exit("the leader has changed under the load")
    finally:
        kill(*servers)
        shutil.rmtree(folder)


if __name__ == "__main__":
    main()
