#!/usr/bin/env python3
"""Backs up a cluster of three under load while its leaders are killed or stopped, and restores random moments.

  restore.py --tern PATH [--seconds 60] [--moments 100] [--seed 1] [--place FOLDER-OR-rclone:…] [--from OLDER-SERVER | --sentinels]

One client appends the numbers 1, 2, … to a list, and notes when it sent each and when it was acknowledged. A restored list must be the
beginning of the final one, have every number that was acknowledged before its moment, and none that was sent after it. With --from, the
cluster starts with that earlier server, of 0.7.0 or later, and is upgraded one member at a time under the same load. Exits with 1 if
anything differs.
--sentinels selects Redis's layout: a primary, two replicas and three sentinels."""
import argparse, datetime, glob, os, random, shutil, signal, subprocess, sys, tempfile, threading, time
import lab  # Also puts Benchmarks on the import path.
from resp import Client
from servers import Server, exit_on_sigterm


def write(addresses: list[lab.Address], history: dict[int, list], stopping: threading.Event) -> None:
    """history: number → [sent, acknowledged or None]."""
    while not stopping.is_set():
        try:
            client = Client(random.choice(addresses), 1)
            while not stopping.is_set():
                number = len(history) + 1
                history[number] = [time.time(), None]
                client("RPUSH", "numbers", number)
                history[number][1] = time.time()
        except (OSError, RuntimeError):
            time.sleep(0.01)


def restored(options, moment):
    text = datetime.datetime.fromtimestamp(moment, datetime.timezone.utc).isoformat(timespec="milliseconds") if moment else None
    with Server(options.tern, ["--restore", options.place] + (["--restore-to", text] if moment else [])) as server:
        return [int(number) for number in server.client("LRANGE", "numbers", 0, -1)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, required=True)
    parser.add_argument("--from", type=os.path.abspath, dest="older")
    parser.add_argument("--place")
    parser.add_argument("--sentinels", action="store_true")
    for name, default in (("seconds", 60), ("moments", 100), ("seed", 1)):
        parser.add_argument("--" + name, type=int, default=default)
    options = parser.parse_args()
    if options.older and options.sentinels:
        parser.error("--from cannot be combined with --sentinels, since the sentinels of 0.7.0 may lose writes")
    exit_on_sigterm()
    rng, folder = random.Random(options.seed), tempfile.mkdtemp(prefix="tern-restore-")
    options.place = options.place or os.path.join(folder, "backup")
    history, stopping = {}, threading.Event()
    backup = ("--tern-backup-dir", options.place)
    cluster = lab.Cluster(options.older or options.tern, "layout" if options.sentinels else "quorum", down_after=1000,
                          lines=[] if options.older else ['tern-backup-dir "%s"' % options.place])
    with cluster:
        cluster.leader()
        writer = threading.Thread(target=write, args=(cluster.node_addresses(), history, stopping), daemon=True)
        writer.start()
        cluster.program = options.tern
        for kind, host in cluster.addresses if options.older else []:
            time.sleep(1)
            cluster.signal(kind, host, signal.SIGTERM)
            cluster.start_one(kind, host, *backup)
            cluster.leader()
        time.sleep(3)
        begin, failovers = time.time(), 0
        while time.time() < begin + options.seconds:
            time.sleep(rng.uniform(0.5, 3))
            host, fault = cluster.leader(), rng.choice([signal.SIGKILL, signal.SIGTERM, signal.SIGSTOP])
            cluster.signal("node", host, fault)
            if fault == signal.SIGSTOP:
                time.sleep(2.5)
                cluster.signal("node", host, signal.SIGCONT)
            else:
                time.sleep(rng.uniform(0, 1))
                cluster.start_one("node", host, *backup)
            failovers += 1
        leader = cluster.leader()
        end = time.time()
        stopping.set()
        writer.join()
        final = [int(number) for number in cluster.ask(leader, "LRANGE", "numbers", 0, -1, timeout=60)]
        time.sleep(3)
        # They may explain a problem that is found after the cluster has gone.
        for log in glob.glob(os.path.join(cluster.directory, "*.log")):
            shutil.copy(log, folder)

    acknowledged = {number: times[1] for number, times in history.items() if times[1]}
    problems = ["the cluster has lost writes"] if acknowledged.keys() - set(final) else []
    if restored(options, None) != final:
        problems.append("the latest state differs")
    for moment in sorted(round(rng.uniform(begin, end), 3) for _ in range(options.moments)):
        found = restored(options, moment)
        present = set(found)
        # The backup's times are whole milliseconds.
        missing = [number for number, at in acknowledged.items() if at < moment - 0.001 and number not in present]
        early = [number for number in found if history[number][0] > moment + 0.002]
        if found != final[:len(found)] or missing or early:
            problems.append("at %.3f: %d missing, %d too early" % (moment - begin, len(missing), len(early)))
    periods = subprocess.run([options.tern, "--restore-list", options.place], capture_output=True, text=True).stdout.splitlines()
    print("%d acknowledged writes, %d failovers, %d periods in the backup, %d moments restored, %d problems"
          % (len(acknowledged), failovers, len(periods), options.moments, len(problems)))
    if problems:
        sys.exit("\n".join(problems + ["see " + folder]))
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
