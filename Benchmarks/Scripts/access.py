#!/usr/bin/env python3
"""The cost of limited rights: processor time of a GET by a user with few rights, compared with the same GET by one with all rights.

  Benchmarks/Scripts/access.py [--a SERVER] [--b SERVER] [--rounds 9] [--pipeline 16]

50 connections get keys of the `default` user, which is restricted in every other round: to keys that begin with `key:`, and to commands that do
not administer. Figures are the server's nanoseconds of processor time for one request, medians of the rounds; ratios are taken of neighbours,
with the least and the greatest.
"""

import argparse
import statistics
import tempfile

from servers import Server, add_server_options, compiled, exit_on_sigterm, machine, output_of, servers_of, spread_text, version_of

CONNECTIONS, REQUESTS, KEYS = 50, 1_000_000, 10_000
RIGHTS = {"full": ["allkeys", "+@all"], "restricted": ["resetkeys", "~key:*", "+@all", "-@admin"]}


def cost(server, admin, client, rights, pipeline):
    admin("ACL", "SETUSER", "default", *RIGHTS[rights])
    before = server.cpu_nanoseconds()
    output_of([client, server.port, CONNECTIONS, pipeline, REQUESTS, KEYS, "GET", "key:__rand_int__"])
    return (server.cpu_nanoseconds() - before) / REQUESTS


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--rounds", type=int, default=9)
    parser.add_argument("--pipeline", type=int, default=16)
    arguments = parser.parse_args()
    exit_on_sigterm()
    paths, labels = servers_of(arguments)
    print("%s %s beside %s %s; %s" % (labels[0], version_of(paths[0]), labels[1], version_of(paths[1]), machine()))
    with tempfile.TemporaryDirectory() as folder:
        client = compiled("pipeline.c", folder)
        for path, label in zip(paths, labels):
            with Server(path, arguments.options.split()) as server:
                server.client("ACL", "SETUSER", "admin", "on", "nopass", "allkeys", "+@all")
                server.client("AUTH", "admin", "any")
                server.fill(KEYS)
                cost(server, server.client, client, "full", arguments.pipeline)
                rounds = [[cost(server, server.client, client, rights, arguments.pipeline) for rights in RIGHTS] for _ in range(arguments.rounds)]
            full, restricted = ([figures[i] for figures in rounds] for i in (0, 1))
            print("%-8s full %4.0f ns   restricted %4.0f ns   %s" % (
                label, statistics.median(full), statistics.median(restricted), spread_text([b / a for a, b in zip(full, restricted)])), flush=True)


if __name__ == "__main__":
    main()
