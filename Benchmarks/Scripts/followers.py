#!/usr/bin/env python3
"""Linearizable reads on a follower and forwarded writes, beside the same commands on the leader of the same cluster.

  followers.py [--tern PATH] [--rounds 7] [--requests 200000] [--connections 50]

Three servers with tern-join and tern-forward run on this machine, with an append-only file. The client is redis-benchmark. Prints the
medians of requests a second, and the median, lowest and highest ratio of the pairs."""
import argparse, os, statistics, sys
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab
from servers import exit_on_sigterm, kill, need, output_of, release_server, spawn

# The title, the command, the depth of the pipeline, and the seconds between the writes of another client of the leader.
ROWS = [("GET", "get", 1, None), ("GET beside a writer that pauses for 1 ms", "get", 1, 0.001), ("GET beside a writer without pauses", "get", 1, 0),
        ("SET", "set", 1, None), ("GET -P 16", "get", 16, None), ("SET -P 16", "set", 16, None)]


def benchmark(port, *words):
    return [need("redis-benchmark"), "-p", port, "-r", 100_000, "-d", 64, "--csv", *words]


def rate(port, command, depth, options):
    words = benchmark(port, "-t", command, "-P", depth, "-c", options.connections, "-n", options.requests * min(depth, 4))
    return float(output_of(words, timeout=300).splitlines()[-1].split('","')[1])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--requests", type=int, default=200_000)
    parser.add_argument("--connections", type=int, default=50)
    options = parser.parse_args()
    exit_on_sigterm()
    with lab.Cluster(options.tern or release_server(), lines=["appendfsync everysec"]) as cluster:
        first = cluster.leader()
        leader, follower = cluster.node(first)[1], next(cluster.node(host)[1] for host in cluster.nodes if host != first)
        rate(leader, "set", 16, options)
        print("| | leader | follower | ratio |\n|---|---|---|---|")
        for title, command, depth, pause in ROWS:
            if pause is not None:
                words = [need("redis-cli"), "-p", str(leader), "-r", "-1", "-i", str(pause), "SET", "written", "x" * 64]
                writer = spawn(words, stderr=None)
            pairs = []
            for number in range(options.rounds):
                rates = {port: rate(port, command, depth, options) for port in (leader, follower)[::1 if number % 2 else -1]}
                pairs.append((rates[leader], rates[follower]))
            if pause is not None:
                kill(writer)
            ratios = sorted(b / a for a, b in pairs)
            print("| %s | %.0f | %.0f | %.2f (%.2f to %.2f) |" % (
                title, *map(statistics.median, zip(*pairs)), statistics.median(ratios), ratios[0], ratios[-1]), flush=True)
        if cluster.leader() != first:
            sys.exit("the leader has changed under the load")


if __name__ == "__main__":
    main()
