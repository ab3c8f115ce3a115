#!/usr/bin/env python3
"""Moves the same data to a cluster of three redis-servers, from tern-server by its mirror and from redis-server by `redis-cli --cluster import`,
in turns; and compares the requests a second of RedisClusterKeyspace with those of `redis-benchmark --cluster`.

  Benchmarks/Scripts/cluster.py [--tern PATH] [--client PATH] [--rounds 3] [--keys 200000] [--value 100] [--requests 200000] [--out FOLDER]

PATH of --tern is tern-server, by default built here in release; that of --client is tern-jobs (`swift build -c release --product tern-jobs`).
Without --client, only the copies are measured. Let nothing else run on the machine."""
import argparse, os, statistics, subprocess, sys, time
import servers

TASKS = 50


class Cluster(servers.RedisCluster):
    def __init__(self, group):
        super().__init__(group, 3)

    def empty(self):
        for member in self.members:
            member.client("FLUSHALL")

    def keys(self):
        return sum(member.client("DBSIZE") for member in self.members)


def mirrored(tern, cluster, options):
    """Seconds until the cluster has everything."""
    began = time.monotonic()
    tern.client("CONFIG", "SET", "mirror-to", cluster.address)
    while True:
        state = tern.client.info("replication")
        if state.get("tern_mirror_state") == "refused":
            sys.exit("the mirror says: " + state["tern_mirror_problem"])
        if state.get("tern_mirror_state") == "following" and state["tern_mirror_commands_open"] == state["tern_mirror_keys_waiting"] == "0":
            break
        time.sleep(0.005)
    seconds = time.monotonic() - began
    tern.client("CONFIG", "SET", "mirror-to", "")
    return seconds


def imported(redis, cluster, options):
    began = time.monotonic()
    subprocess.run(["redis-cli", "--cluster", "import", cluster.address, "--cluster-from", "127.0.0.1:%d" % redis.port, "--cluster-copy"],
                   check=True, stdout=subprocess.DEVNULL)
    return time.monotonic() - began


def copies(options, tern_path):
    pairs = []
    with servers.Servers() as group:
        cluster, tern, redis = Cluster(group), group.start(tern_path), group.start(servers.need("redis-server"))
        for server in (tern, redis):
            server.fill(options.keys, "x" * options.value)
        for number in range(options.rounds):
            pair = {}
            for name, job, source in [("tern", mirrored, tern), ("redis", imported, redis)][:: 1 if number % 2 == 0 else -1]:
                cluster.empty()
                seconds = job(source, cluster, options)
                # The mirror also stores its place there.
                if cluster.keys() != options.keys + (name == "tern"):
                    sys.exit("%s has copied %d keys instead of %d" % (name, cluster.keys(), options.keys))
                pair[name] = options.keys / seconds
            pairs.append(pair)
            print("copy", number + 1, {name: round(rate) for name, rate in pair.items()}, flush=True)
    return pairs


def ours(options, cluster):
    output = servers.output_of([options.client, "--cluster", cluster.address, options.requests, TASKS])
    return {name: float(rate) for name, rate in (line.split() for line in output.splitlines())}


def theirs(options, cluster):
    output = servers.output_of(["redis-benchmark", "--cluster", "-p", cluster.members[0].port, "-t", "set,get", "-n", options.requests, "-c", TASKS,
                                "-r", 100_000, "-d", 3, "--csv"])
    rows = [line.replace('"', "").split(",") for line in output.splitlines() if line.startswith(('"SET"', '"GET"'))]
    return {row[0].lower(): float(row[1]) for row in rows}


def requests(options):
    pairs = []
    with servers.Servers() as group:
        cluster = Cluster(group)
        for number in range(options.rounds):
            sides = {name: job(options, cluster) for name, job in [("tern", ours), ("redis", theirs)][:: 1 if number % 2 == 0 else -1]}
            pairs.append(sides)
            print("requests", number + 1, sides, flush=True)
    return [(name, [{side: pair[side][name] for side in pair} for pair in pairs]) for name in ("set", "get")]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern")
    parser.add_argument("--client")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--keys", type=int, default=200_000)
    parser.add_argument("--value", type=int, default=100, help="bytes")
    parser.add_argument("--requests", type=int, default=200_000)
    parser.add_argument("--out", default="")
    options = parser.parse_args()
    servers.exit_on_sigterm()
    rows = [("keys copied", copies(options, os.path.abspath(options.tern) if options.tern else servers.release_server()))]
    if options.client:
        rows += requests(options)
    text = "%d keys of %d bytes; %d requests by %d tasks or clients; medians of %d pairs (least-greatest). %s.\n\n" % (
        options.keys, options.value, options.requests, TASKS, options.rounds, servers.machine())
    text += "| a second | Tern | Redis's tools | ratio |\n|---|---|---|---|\n"
    table = []
    for name, pairs in rows:
        medians = [statistics.median(pair[side] for pair in pairs) for side in ("tern", "redis")]
        ratios = [pair["tern"] / pair["redis"] for pair in pairs]
        table.append([name, *medians, statistics.median(ratios)])
        text += "| %s | %d | %d | %s |\n" % (name, *medians, servers.spread_text(ratios, 1))
    servers.write_report(options.out, "cluster", text, ["a second", "tern", "redis", "ratio"], table)


main()
