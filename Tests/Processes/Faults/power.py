#!/usr/bin/env python3
"""Cuts the power of nodes with default settings under load, and checks that every acknowledged write is still there.

  Tests/Processes/Faults/power.py --tern SERVER --tickets TICKETS [--rounds 6] [--seed 1]

The setups are one Swift program, three of them in a cluster, and a bare tern-server. Their directories are on an ext4
image. A cut shuts that file system down without a flush, so only what was synced survives. Redis clients write to all
nodes, and each Swift program inserts tickets. Needs root and a loop device.
"""
import argparse
import contextlib
import fcntl
import os
import random
import re
import struct
import subprocess
import sys
import tempfile
import threading
import time

import lab  # Also puts Benchmarks on the import path.
from resp import Client, ReplyError, ask
from servers import free_port, kill, spawn, wait_until

EXT4_IOC_SHUTDOWN = 0x8004587D
WITHOUT_FLUSHING_THE_JOURNAL = 2
SENTINEL_PORT_DISTANCE = 20000


class Disk:
    def __init__(self, folder: str) -> None:
        self.image = os.path.join(folder, "image")
        self.path = os.path.join(folder, "disk")
        os.mkdir(self.path)
        subprocess.run(["truncate", "-s", "512M", self.image], check=True)
        subprocess.run(["mkfs.ext4", "-q", self.image], check=True)

    def mount(self) -> None:
        subprocess.run(["mount", "-o", "loop", self.image, self.path], check=True)

    def unmount(self) -> None:
        subprocess.run(["umount", self.path], check=True)

    def restore_power(self) -> None:
        self.unmount()
        # A new file gets a new loop device. The old device stays shut down while any mount namespace still has it.
        subprocess.run(["cp", "--sparse=always", self.image, self.image + ".new"], check=True)
        os.replace(self.image + ".new", self.image)
        self.mount()

    def lose_power(self) -> None:
        descriptor = os.open(self.path, os.O_RDONLY)
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_FLUSHING_THE_JOURNAL))
        os.close(descriptor)


class Setup:
    """The nodes of one setup, and the writes that they have acknowledged in all rounds."""

    def __init__(self, program: str, count: int, is_swift: bool, folder: str, disk: Disk) -> None:
        self.program, self.is_swift, self.disk = program, is_swift, disk
        first = free_port(range(24000, 25000, 10), offsets=[n + d for n in range(count) for d in (0, SENTINEL_PORT_DISTANCE)])
        self.ports = list(range(first, first + count))
        self.log = os.path.join(folder, "log")
        self.processes: list[subprocess.Popen] = []
        self.keys: list[str] = []

    def start(self) -> None:
        for port in self.ports:
            directory = os.path.join(self.disk.path, str(port))
            environment = {name: value for name, value in os.environ.items() if not name.startswith("TERN_")}
            if not self.is_swift:
                self.processes.append(spawn([self.program, "--port", port], self.log, cwd=self.disk.path, env=environment))
                continue
            environment.update(TERN_PORT=str(port), TERN_DIRECTORY=directory, INTERVAL_MS="1")
            if len(self.ports) > 1:
                environment["TERN_CLUSTER_JOIN"] = ",".join(f"127.0.0.1:{each}" for each in self.ports)
            self.processes.append(spawn([self.program], self.log, env=environment))
        wait_until(self.is_ready, 120, error=SystemExit("the nodes do not become ready"), ignoring=(OSError,))

    def is_ready(self) -> bool:
        if any(process.poll() is not None for process in self.processes):
            raise SystemExit("a node does not start")
        return all(ask(port, "TERN", "READY", "STRICT") == "OK" for port in self.ports)

    def kill(self) -> None:
        kill(*self.processes)
        self.processes = []

    def write(self, port: int, prefix: str, rng: random.Random) -> None:
        """Until the first failure."""
        with contextlib.suppress(OSError, ReplyError), Client(port, 30) as client:
            for number in range(1_000_000):
                key = f"{prefix}:{number}"
                client("SET", key, "x" * rng.choice([1, 100, 100, 20_000]))
                self.keys.append(key)

    def acknowledged(self) -> list[str]:
        with open(self.log, errors="replace") as file:
            return self.keys + [f"ticket:{number}" for number in re.findall(r"stored ticket (\d+) in", file.read())]

    def count_lost(self, keys: list[str]) -> int:
        with Client(self.ports[0], 60) as client:
            found = sum(client("EXISTS", *keys[at:at + 1000]) for at in range(0, len(keys), 1000))
        # A lost ticket's id is given out again.
        return len(keys) - found + len(keys) - len(set(keys))

    def cut_under_load(self, name: str, rng: random.Random) -> None:
        writers = [
            threading.Thread(target=self.write, args=(port, f"{name}:{port}:{client}", random.Random(rng.random())))
            for port in self.ports for client in range(2)]
        before = len(self.keys)
        for writer in writers:
            writer.start()
        wait_until(lambda: len(self.keys) > before, 60, 0.001, error=SystemExit("no write is acknowledged"))
        time.sleep(rng.uniform(0, 1.5))
        if rng.random() < 0.5:
            ask(rng.choice(self.ports), rng.choice(["BGREWRITEAOF", "BGSAVE"]), timeout=30)
            time.sleep(rng.uniform(0, 0.1))
        self.disk.lose_power()
        self.kill()
        for writer in writers:
            writer.join()
        self.disk.restore_power()


def run(title: str, program: str, count: int, is_swift: bool, rounds: int, rng: random.Random) -> None:
    with tempfile.TemporaryDirectory(prefix="tern-power-") as folder:
        disk = Disk(folder)
        setup = Setup(program, count, is_swift, folder, disk)
        disk.mount()
        try:
            setup.start()
            for number in range(rounds):
                setup.cut_under_load(f"round{number}", rng)
                keys = setup.acknowledged()
                setup.start()
                if lost := setup.count_lost(keys):
                    raise SystemExit(f"{title}, cut {number + 1}: {lost} of {len(keys)} acknowledged writes are lost")
            print(f"{title}: {rounds} power cuts, {len(keys)} writes acknowledged, 0 lost", flush=True)
        except SystemExit:
            with open(setup.log, errors="replace") as file:
                print(*[line for line in file if "[Tickets]" not in line or " info " not in line][-30:], sep="", file=sys.stderr)
            raise
        finally:
            setup.kill()
            disk.unmount()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", required=True, type=os.path.abspath)
    parser.add_argument("--tickets", required=True, type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=6, choices=range(1, 101), metavar="1..100")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    options = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("Power cuts need root, to mount an image.")
    lab.end_on_signals()
    print(f"seed {options.seed}", flush=True)
    rng = random.Random(options.seed)
    run("one node", options.tickets, 1, True, options.rounds, rng)
    run("three instances", options.tickets, 3, True, options.rounds, rng)
    run("a bare tern-server", options.tern, 1, False, options.rounds, rng)


if __name__ == "__main__":
    main()
