#!/usr/bin/env python3
"""What a collection costs on a Redis Cluster of 1, 3 and 6 shards. A node gets the records and moves them there by its mirror; one client
then runs each operation. A small machine cannot show a gain from more shards, so this counts requests and the servers' processor time.

  Benchmarks/Scripts/shards.py --client PATH [--server PATH] [--records 1000000] [--out FOLDER]

--client is tern-jobs (`swift build -c release --product tern-jobs`), and --server a redis-server or valkey-server. Three shards are also
measured with a tenth of the records. Let nothing else run on the machine."""
import argparse, statistics, subprocess, sys
import servers

OPERATIONS = [("insert", 2000), ("upsert", 2000), ("update", 2000), ("get", 2000), ("own-page", 2000), ("enqueue", 2000), ("page", 150),
              ("count", 150)]
ROUNDS = 3


def requests(member):
    """Scripts and transactions; the commands within them do not count."""
    stats = member.client.info("commandstats")
    return sum(int(stats.get("cmdstat_" + name, "calls=0").split(",")[0][6:]) for name in ("evalsha", "eval", "exec"))


def spread(values):
    return max(values) / statistics.mean(values)


def measure(options, shards, records):
    with servers.Servers() as group:
        cluster = servers.RedisCluster(group, shards, options.server)
        with subprocess.Popen([options.client, "--records", cluster.address], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
            def order(name, count):
                print(name, count, file=client.stdin, flush=True)
                return [float(word) for word in client.stdout.readline().split()]

            copy, switch, pause = order("move", records)
            column = {"copy, s": "%.0f" % copy, "switch, s; its pause, ms": "%.0f; %.0f" % (switch, pause)}
            column["bytes a record"] = "%d" % (sum(int(member.client.info("memory")["used_memory"]) for member in cluster.members) / records)
            column["keys: fullest shard / mean"] = "%.2f" % spread([member.client("DBSIZE") for member in cluster.members])
            work = [0] * shards
            for name, count in OPERATIONS:
                order(name, count // 2)
                rounds = []
                for _ in range(ROUNDS):
                    before = [(requests(member), member.cpu_nanoseconds()) for member in cluster.members]
                    median, slowest = order(name, count)
                    used = [member.cpu_nanoseconds() - time for member, (_, time) in zip(cluster.members, before)]
                    sent = sum(requests(member) - known for member, (known, _) in zip(cluster.members, before))
                    work = [sum(pair) for pair in zip(work, used)]
                    rounds.append((sent / count, sum(used) / count / 1000, median, slowest))
                sent, time, median, _ = (statistics.median(values) for values in zip(*rounds))
                column[name] = "%.1f; %.0f; %.0f (%.0f)" % (sent, time, median, max(values[3] for values in rounds))
            column["work: busiest shard / mean"] = "%.2f" % spread(work)
            client.stdin.close()
    print(shards, records, column, file=sys.stderr, flush=True)
    return column


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--client", required=True)
    parser.add_argument("--server", default=servers.need("redis-server"))
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--out", default="")
    options = parser.parse_args()
    servers.exit_on_sigterm()
    setups = [(3, options.records // 10)] + [(shards, options.records) for shards in (1, 3, 6)]
    columns = [measure(options, *setup) for setup in setups]
    titles = ["%d %s, %d records" % (shards, "shard" if shards == 1 else "shards", records) for shards, records in setups]
    rows = [[name] + [column[name] for column in columns] for name in columns[0]]
    name = servers.names_of(options.server)[0].capitalize()
    text = "The shards are %s %s; %s.\n" % (name, servers.version_of(options.server), servers.machine())
    text += "Each call shows: scripts sent; processor time of all servers; median duration (slowest). Times are in µs.\n\n"
    text += "| | %s |\n|%s\n" % (" | ".join(titles), "---|" * (len(titles) + 1))
    text += "".join("| %s |\n" % " | ".join(row) for row in rows)
    servers.write_report(options.out, "shards", text, [""] + titles, rows)


main()
