#!/usr/bin/env python3
"""Moves a tern-server to a cluster of six redis-servers while clients write, through faults: slots move during the first copy, a primary is
killed, and tern-server is killed and started again. Then the clients are sent to the cluster, and back. All keys and every acknowledged write
are compared.

  mirror.py TERN_SERVER [--keys 1000000] [--slots 200] [--writers 4]

Exits with 1 if anything is missing. Needs redis-server and redis-cli."""
import argparse, os, random, subprocess, sys, threading, time
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../Benchmarks/Scripts"))
from resp import Client, ReplyError, encode
from servers import Servers, exit_on_sigterm, wait_until

BATCH = 1000


def connect(port, timeout=60):
    return Client(port, timeout, raises=False)


class Writer(threading.Thread):
    """Counts, appends and sets until it is sent away, and remembers what was acknowledged."""

    def __init__(self, number, port):
        super().__init__(daemon=True)
        self.number, self.port, self.counted, self.appended, self.values = number, port, 0, 0, {}
        self.random, self.worst = random.Random(number), 0
        self.start()

    def run(self):
        client, n = None, 0
        while True:
            try:
                client = client or connect(self.port, 30)
                n += 1
                key = "k:%d:%d" % (self.number, self.random.randrange(2000))
                began = time.monotonic()
                counted, done, appended = client.batch(
                    [encode("INCR", "count:%d" % self.number), encode("SET", key, n), encode("RPUSH", "list:%d" % self.number, n)])
                if isinstance(counted, int):
                    self.counted = counted
                if done == "OK":
                    self.values[key] = n
                if isinstance(appended, int):
                    self.appended = appended
                if any(isinstance(reply, ReplyError) and str(reply).startswith("MOVED") for reply in (counted, done, appended)):
                    return
                self.worst = max(self.worst, time.monotonic() - began)
            except (OSError, ValueError):
                client = None
                time.sleep(0.02)


class Trial:
    def __init__(self, options):
        self.options, self.problems, self.began = options, 0, time.monotonic()
        with Servers() as self.servers:
            self.run()

    def say(self, text):
        print("%6.1f s  %s" % (time.monotonic() - self.began, text), flush=True)

    def cli(self, *words):
        return subprocess.run(["redis-cli", *[str(word) for word in words]], capture_output=True, text=True).stdout

    def state(self):
        info = connect(self.tern.port).info("replication")
        return {name[12:]: value for name, value in info.items() if name.startswith("tern_mirror_")}

    def wait(self, what, condition):
        # There is no state at first.
        state = wait_until(lambda: (now := self.state()) and condition(now) and now, 1800, 0.1)
        if not state:
            sys.exit("timed out waiting until %s: %s" % (what, self.state()))
        self.say("%s (%s commands were sent)" % (what, state["commands_sent"]))

    def primaries(self):
        for server in self.servers[:6]:
            if server.process.poll() is None:
                client = connect(server.port)
                if client("ROLE")[0] == b"master" and client("DBSIZE"):
                    yield client

    def data(self):
        """All strings, and the lengths of lists."""
        found = {}
        for client in self.primaries():
            cursor = "0"
            while True:
                cursor, names = client("SCAN", cursor, "COUNT", BATCH)
                values = client.batch([encode("LLEN" if name.startswith(b"list:") else "GET", name) for name in names])
                found.update(zip(names, values))
                if cursor == b"0":
                    break
        return found

    def compare(self, writers):
        found = self.data()

        def expect(name, value, least=False):
            actual = found.get(name.encode())
            if actual is None or int(actual) < value or not least and int(actual) != value:
                self.problems += 1
                if self.problems < 10:
                    self.say("LOST %s: %s instead of %s" % (name, actual, value))

        for i in range(self.options.keys):
            expect("key:%d" % i, i)
        for writer in writers:
            # A write without an answer may have been applied.
            expect("count:%d" % writer.number, writer.counted, True)
            expect("list:%d" % writer.number, writer.appended, True)
            for key, value in writer.values.items():
                expect(key, value, True)
        self.say("compared %d keys and %d acknowledged writes: %d missing" % (
            len(found), sum(writer.counted * 3 for writer in writers), self.problems))

    def run(self):
        ports = [self.servers.start("redis-server", ["--cluster-enabled", "yes", "--cluster-node-timeout", "2000"]).port for _ in range(6)]
        addresses = ["127.0.0.1:%d" % port for port in ports]
        self.cli("--cluster", "create", *addresses, "--cluster-replicas", "1", "--cluster-yes")
        self.tern = self.servers.start(self.options.tern, appends=True)
        client = connect(self.tern.port)
        for first in range(0, self.options.keys, BATCH):
            client.batch([encode("SET", "key:%d" % i, i) for i in range(first, min(first + BATCH, self.options.keys))])
        self.say("%d keys are here" % self.options.keys)
        writers = [Writer(number, self.tern.port) for number in range(self.options.writers)]

        client("CONFIG", "SET", "mirror-to", addresses[0])
        self.wait("the first copy has begun", lambda state: int(state["keys_copied"]) > 0)
        ids = [self.cli("-p", port, "cluster", "myid").strip() for port in ports[:2]]
        self.cli("--cluster", "reshard", addresses[0], "--cluster-from", ids[0], "--cluster-to", ids[1], "--cluster-slots", self.options.slots,
                 "--cluster-yes")
        self.say("%d slots were moved" % self.options.slots)
        self.servers[2].kill()
        self.say("a primary was killed")
        self.wait("all keys are there, and changes follow", lambda state: state["state"] == "following" and state["keys_waiting"] == "0")
        # So that it has stored its place in the log there. Otherwise everything is copied again.
        time.sleep(3)
        self.tern.kill()
        self.tern.start("--mirror-to", ",".join(addresses))
        self.say("tern-server was killed, and has started again")
        self.wait("changes follow", lambda state: state["state"] == "following" and int(state["lag_bytes"]) < 1 << 16)
        time.sleep(2)
        for _ in range(120):  # each call continues the comparison
            answer = connect(self.tern.port)("TERN", "MIRROR", "SWITCH", "TIMEOUT", 5000)
            if "took too long" not in str(answer):
                break
        if answer != "OK":
            sys.exit("the switch failed: %s" % answer)
        self.wait("clients are with the cluster", lambda state: "last_pause_milliseconds" in state)
        self.say("writes were paused for %s ms" % self.state()["last_pause_milliseconds"])
        for writer in writers:
            writer.join()
        self.compare(writers)

        # What is written there comes back.
        port = next(self.primaries()).socket.getpeername()[1]
        for i in range(100):
            self.cli("-c", "-p", port, "SET", "key:%d" % i, i + 1)
        self.wait("clients can return", lambda state: state["can_return"] == "1")
        answer = connect(self.tern.port)("TERN", "MIRROR", "RETURN", "HOLD", "0")
        if answer != "OK":
            sys.exit("the return failed: %s" % answer)
        time.sleep(0.1)
        self.say("clients are served here again; writes were paused for %s ms" % self.state()["last_pause_milliseconds"])
        values = connect(self.tern.port).batch([encode("GET", "key:%d" % i) for i in range(1000)])
        wrong = sum(int(value or -1) != i + (i < 100) for i, value in enumerate(values))
        self.say("%d of 1000 keys are wrong here" % wrong)
        self.problems += wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tern")
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--slots", type=int, default=200, help="that move during the first copy")
    parser.add_argument("--writers", type=int, default=4)
    exit_on_sigterm()
    sys.exit(1 if Trial(parser.parse_args()).problems else 0)


main()
