#!/usr/bin/env python3
"""Backs up a cluster of three under load while its leaders are killed or stopped, and restores random moments.

  restore.py --tern PATH [--seconds 60] [--moments 100] [--seed 1] [--place FOLDER-OR-rclone:…] [--from OLDER-SERVER]

One client appends the numbers 1, 2, … to a list, and notes when it sent each and when it was acknowledged. A restored list must be the
beginning of the final one, have every number that was acknowledged before its moment, and none that was sent after it. With --from, the
cluster starts with that earlier server, and is upgraded one member at a time under the same load. Exits with 1 if anything differs."""
import argparse, datetime, os, random, shutil, signal, subprocess, sys, tempfile, threading, time
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "Benchmarks"))
from resp import Client
from servers import Server, exit_on_sigterm, free_port, spawn, wait_until


class Trio:
    def __init__(self, folder):
        # Three ports for the data nodes, followed by three for their sentinels.
        first = free_port(range(24000, 25000, 10), offsets=range(6))
        self.folder, self.ports, self.processes = folder, [first, first + 1, first + 2], {}

    def start(self, port, program, *options):
        directory = os.path.join(self.folder, str(port))
        os.makedirs(directory, exist_ok=True)
        words = ["--port", port, "--bind", "127.0.0.1", "--dir", directory, "--logfile", "log", "--save", "", "--appendonly", "yes",
                 "--appendfsync", "always", "--repl-diskless-sync-delay", 0, "--tern-durability", "quorum", "--tern-cluster", "trio",
                 "--tern-sentinel-port", port + 3, "--tern-sentinel-down-after", 1000, "--tern-members", *("127.0.0.1:%d" % p for p in self.ports)]
        self.processes[port] = spawn([program, *words, *options], stdout=None, stderr=None)

    def end(self, port, number):
        self.processes[port].send_signal(number)
        self.processes[port].wait()

    def leader(self):
        """Waits until both others follow it."""
        def settled():
            infos = {port: Client(port, 2).info("replication") for port in self.ports}
            if all(info.get("tern_trusted") == "1" for info in infos.values()) and sum(i.get("master_link_status") == "up" for i in infos.values()) == 2:
                return next((port for port, info in infos.items() if info["tern_state"] == "leader"), None)

        return wait_until(settled, 60, 0.1, SystemExit("the cluster does not settle; see " + self.folder), (OSError, RuntimeError))


def write(ports, history, stopping):
    """history: number → [sent, acknowledged or None]."""
    while not stopping.is_set():
        try:
            client = Client(random.choice(ports), 1)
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
    parser.add_argument("--tern", required=True)
    parser.add_argument("--from", dest="older")
    parser.add_argument("--place")
    for name, default in (("seconds", 60), ("moments", 100), ("seed", 1)):
        parser.add_argument("--" + name, type=int, default=default)
    options = parser.parse_args()
    exit_on_sigterm()
    rng, folder = random.Random(options.seed), tempfile.mkdtemp(prefix="tern-restore-")
    options.place = options.place or os.path.join(folder, "backup")
    trio, history, stopping = Trio(folder), {}, threading.Event()
    new = (options.tern, "--tern-backup-dir", options.place)
    for port in trio.ports:
        trio.start(port, *((options.older,) if options.older else new))
    trio.leader()
    writer = threading.Thread(target=write, args=(trio.ports, history, stopping), daemon=True)
    writer.start()
    for port in trio.ports if options.older else []:
        time.sleep(1)
        trio.end(port, signal.SIGTERM)
        trio.start(port, *new)
        trio.leader()
    time.sleep(3)
    begin, failovers = time.time(), 0
    while time.time() < begin + options.seconds:
        time.sleep(rng.uniform(0.5, 3))
        port, fault = trio.leader(), rng.choice([signal.SIGKILL, signal.SIGTERM, signal.SIGSTOP])
        if fault == signal.SIGSTOP:
            trio.processes[port].send_signal(fault)
            time.sleep(2.5)
            trio.processes[port].send_signal(signal.SIGCONT)
        else:
            trio.end(port, fault)
            time.sleep(rng.uniform(0, 1))
            trio.start(port, *new)
        failovers += 1
    leader = trio.leader()
    end = time.time()
    stopping.set()
    writer.join()
    final = [int(number) for number in Client(leader)("LRANGE", "numbers", 0, -1)]
    time.sleep(3)
    for port in trio.ports:
        trio.end(port, signal.SIGKILL)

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
