#!/usr/bin/env python3
"""How many requests a second one leader handles, by kind, with two followers; and how many reads a follower.

  Benchmarks/Scripts/capacity.py [--tern PATH] [--rounds 3] [--requests 200000] [--keys 100000] [--out FOLDER]

redis-benchmark sends the requests. The result is the number of requests for each second of processor time of the server's event loop, which is
the limit of a server on a machine of its own. So the clients on this machine do not matter."""
import argparse, os, statistics, time
import servers

KINDS = [
    ("GET", ["GET", "key:__rand_int__"]), ("SET, 100 bytes", ["SET", "key:__rand_int__", "x" * 100]),
    ("INCR", ["INCR", "count:__rand_int__"]), ("HSET", ["HSET", "hash:__rand_int__", "field", "value"]),
    ("RPUSH", ["RPUSH", "list:__rand_int__", "value"]), ("ZADD", ["ZADD", "scores", "__rand_int__", "member:__rand_int__"]),
    ("EVAL with a GET and a SET", ["EVAL", "redis.call('SET', KEYS[1], ARGV[1]) return redis.call('GET', KEYS[1])", "1", "key:__rand_int__", "x"]),
]


def rate(server, command, depth, options):
    before = int(server.client.info("stats")["eventloop_duration_sum"])
    servers.output_of(["redis-benchmark", "-p", server.port, "-n", options.requests, "-c", 50, "-P", depth, "-r", options.keys, "-q", *command])
    # The sum is updated ten times a second.
    time.sleep(0.2)
    return options.requests / (int(server.client.info("stats")["eventloop_duration_sum"]) - before) * 1e6


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--requests", type=int, default=200_000)
    parser.add_argument("--keys", type=int, default=100_000)
    parser.add_argument("--out", default="")
    options = parser.parse_args()
    servers.exit_on_sigterm()
    program = os.path.abspath(options.tern) if options.tern else servers.release_server()
    with servers.Servers() as group:
        leader, *followers = [group.start(program) for _ in range(3)]
        for follower in followers:
            follower.follow(leader)
        leader.fill(options.keys, "x" * 100)
        places = [(name, leader, command) for name, command in KINDS] + [("GET, on a follower", followers[0], KINDS[0][1])]
        rates = {(name, depth): [] for name, _, _ in places for depth in (1, 16)}
        for _ in range(options.rounds):
            for name, server, command in places:
                for depth in (1, 16):
                    rates[name, depth].append(rate(server, command, depth, options))
    text = "%d requests of 50 clients, %d keys, medians of %d rounds. %s.\n\n" % (options.requests, options.keys, options.rounds, servers.machine())
    text += "| requests a second | one by one | `-P 16` |\n|---|---|---|\n"
    rows = [[name, *(statistics.median(rates[name, depth]) for depth in (1, 16))] for name, _, _ in places]
    for name, single, batched in rows:
        text += "| %s | %d 000 | %d 000 |\n" % (name, round(single / 1000), round(batched / 1000))
    servers.write_report(options.out, "capacity", text, ["kind", "one by one", "P 16"], rows)


main()
