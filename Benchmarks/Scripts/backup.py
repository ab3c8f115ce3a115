#!/usr/bin/env python3
"""The cost of the log's checksums and of a running backup, and the speed of a restore.

    Benchmarks/Scripts/backup.py [--tern PATH] [--before PATH] [--rounds R] [--requests N] [--keys N]

Each round runs redis-benchmark (SET, 50 connections, 64 bytes, 100 000 keys) against three servers with `appendfsync everysec`, in a random
order: without checksums, with them, and with a backup to a folder as well. Then a backup of --keys keys is restored, beside a start from the
same data in a dump.rdb. Prints ratios to the first of each: medians with least and greatest.

--before names another tern-server. Then only the pipelined backup and the restore are measured, as ratios to that server."""
import argparse, random, shutil, statistics, tempfile, time
from servers import Server, exit_on_sigterm, need, output_of, release_server, spread_text, wait_until


def load(server, requests, depth, keys=100_000):
    """Seconds and processor seconds."""
    words = [need("redis-benchmark"), "-p", server.port, "-t", "set", "-d", 64, "-r", keys, "-n", requests, "-P", depth, "-q"]
    begin, cpu = time.monotonic(), server.cpu()
    output_of(words)
    return time.monotonic() - begin, server.cpu() - cpu


def cost(options, depth):
    names, figures = ["no checksums", "checksums", "checksums and backup"], {}
    for _ in range(options.rounds):
        for name in random.sample(names, 3):
            with tempfile.TemporaryDirectory(prefix="tern-benchmark-") as folder:
                more = [["--tern-aof-checksums", "no"], [], ["--tern-backup-dir", folder]][names.index(name)]
                with Server(options.tern, more, appends=True) as server:
                    figures.setdefault(name, []).append(load(server, options.requests * (8 if depth > 1 else 1), depth))
    for name in names[1:]:
        pairs = list(zip(figures[names[0]], figures[name]))
        print("| %s, `-P %d` | %s | %s |" % (name, depth, spread_text([a[0] / b[0] for a, b in pairs]), spread_text([b[1] / a[1] for a, b in pairs])))


def compare(options):
    pairs = []
    for _ in range(options.rounds):
        figures = {}
        for program in random.sample([options.before, options.tern], 2):
            with tempfile.TemporaryDirectory(prefix="tern-benchmark-") as folder:
                with Server(program, ["--tern-backup-dir", folder], appends=True) as server:
                    figures[program] = load(server, options.requests * 8, 16)
        pairs.append((figures[options.before], figures[options.tern]))
    print("| a backup, `-P 16` | %s | %s |" % (spread_text([a[0] / b[0] for a, b in pairs]), spread_text([b[1] / a[1] for a, b in pairs])))


def start_time(program, words):
    with Server(program, words) as server:
        return server.start_seconds, server.client("DBSIZE")


def restore(options):
    with tempfile.TemporaryDirectory(prefix="tern-benchmark-") as folder:
        with Server(options.tern, ["--enable-debug-command", "yes"]) as source:
            source.client("DEBUG", "POPULATE", options.keys, "key", 64)
            source.client("SAVE")
            shutil.copy(source.directory + "/dump.rdb", folder)
        with Server(options.before or options.tern, ["--dir", folder, "--tern-backup-dir", folder + "/backup"]) as source:
            wait_until(lambda: "tern_backup_verified_age_seconds" in source.client.info("persistence"), interval=0.1)
        restoring = ["--restore", folder + "/backup"]
        first = (options.before, restoring) if options.before else (options.tern, ["--dir", folder])
        pairs = [(start_time(*first), start_time(options.tern, restoring)) for _ in range(options.rounds)]
    assert all(a[1] == b[1] == options.keys for a, b in pairs), pairs
    print("%d keys: %s in %.2f s, a backup is restored in %.2f s; ratio %s" % (
        options.keys, "the other server restores" if options.before else "a dump loads",
        statistics.median(a[0] for a, _ in pairs), statistics.median(b[0] for _, b in pairs), spread_text([b[0] / a[0] for a, b in pairs])))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern")
    parser.add_argument("--before")
    for name, default in (("rounds", 7), ("requests", 300_000), ("keys", 2_000_000)):
        parser.add_argument("--" + name, type=int, default=default)
    options = parser.parse_args()
    options.tern = options.tern or release_server()
    exit_on_sigterm()
    print("| | requests a second | processor time |\n|---|---|---|")
    if options.before:
        compare(options)
    else:
        for depth in (1, 16):
            cost(options, depth)
    restore(options)


main()
