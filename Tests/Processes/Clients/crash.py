"""kill -9 under load: arguments are the server's program, the number of rounds, and a seed (optional).

A server is killed again and again while several clients write, with each `appendfsync` in turn. After each start, what it holds of each client
must be what that client's commands make up to some point, at or behind the last one that was answered: nothing acknowledged is lost,
nothing is torn apart or out of order. The first violation ends the program with status 1; the data stay in the folder that is named.

Under `everysec` and `no`, Tern may answer before it has written while the disk makes writes wait, and says so in its log. Under `everysec`,
Redis does that for up to two seconds without a word. The last writes may then be lost, and are counted. The others must be whole and in order.
"""

import os
import random
import shutil
import sys
import tempfile
import threading
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../Benchmarks/Scripts"))
from resp import Client, ReplyError, encode, pairs
from servers import Server, free_port

CLIENTS = 6


class Lost(Exception):
    pass


class Writer:
    """A writer with keys of its own. Its n-th command follows from n alone."""

    def __init__(self, number):
        self.name = "client:%d" % number
        self.acknowledged = 0
        self.sent = 0
        self.checked = 0
        self.refusal = None
        self.model = {"a": None, "b": None, "list": 0, "last": None, "hash": {}, "zset": {}, "keys": {}}

    def command(self, n):
        """The bytes, and how many replies they bring."""
        name = self.name
        kind = n % 5
        if kind == 0:
            whole = encode("MULTI") + encode("SET", name + ":a", n) + encode("SET", name + ":b", n) + encode("EXEC")
            return whole, 4
        if kind == 1:
            return encode("RPUSH", name + ":list", n), 1
        if kind == 2:
            return encode("HSET", name + ":hash", n % 50, n), 1
        if kind == 3:
            return encode("ZADD", name + ":zset", n, n % 50), 1
        return encode("SET", "%s:key:%d" % (name, n % 100), str(n) * (1 + n % 40)), 1

    def apply(self, n):
        model, kind = self.model, n % 5
        if kind == 0:
            model["a"] = model["b"] = b"%d" % n
        elif kind == 1:
            model["list"] += 1
            model["last"] = b"%d" % n
        elif kind == 2:
            model["hash"][b"%d" % (n % 50)] = b"%d" % n
        elif kind == 3:
            model["zset"][b"%d" % (n % 50)] = b"%d" % n
        else:
            model["keys"][n % 100] = str(n).encode() * (1 + n % 40)

    def write(self, port, random, stopped):
        """Until the connection breaks."""
        try:
            connection = Client(port, 30)
            while not stopped.is_set():
                depth = random.choice([1, 1, 2, 5, 20])
                batch, replies = b"", []
                for n in range(self.sent + 1, self.sent + 1 + depth):
                    data, count = self.command(n)
                    batch += data
                    replies.append((n, count))
                self.sent += depth
                connection.socket.sendall(batch)
                for n, count in replies:
                    for _ in range(count):
                        connection.reply()
                    self.acknowledged = n
        except ReplyError as error:
            self.refusal = error
        except OSError:
            pass

    def found(self, connection):
        name = self.name
        keys = {i: connection("GET", "%s:key:%d" % (name, i)) for i in range(100)}
        return {
            "a": connection("GET", name + ":a"),
            "b": connection("GET", name + ":b"),
            "list": connection("LLEN", name + ":list"),
            "last": connection("LINDEX", name + ":list", -1),
            "hash": pairs(connection("HGETALL", name + ":hash")),
            "zset": pairs(connection("ZRANGE", name + ":zset", 0, -1, "WITHSCORES")),
            "keys": {i: value for i, value in keys.items() if value is not None},
        }

    def check(self, connection, may_lose):
        """Finds the point up to which the server has this client's commands. Returns how far it is beyond the last answer."""
        found = self.found(connection)
        last = self.checked if may_lose else self.acknowledged
        for n in range(self.checked + 1, last + 1):
            self.apply(n)
        while self.model != found:
            if last >= self.sent:
                different = [part for part in found if found[part] != self.model[part]]
                raise Lost(
                    "LOST or torn: %s, %d acknowledged, %d sent; %s differ: %r"
                    % (self.name, self.acknowledged, self.sent, different, found)
                )
            last += 1
            self.apply(last)
        beyond = last - self.acknowledged
        self.sent = self.acknowledged = self.checked = last
        return beyond


def start(program, directory, port, options):
    options = ["--auto-aof-rewrite-min-size", "200kb", *options]
    return Server(program, options, appends=True, directory=directory, port=port, timeout=120, interval=0.005)


def stalled(directory):
    """Whether the server that was killed last had said that the disk kept it waiting."""
    with open(os.path.join(directory, "log"), "rb") as log:
        runs = log.read().split(b"Ready to accept connections")
    return b"replies are sent before their writes" in b"".join(runs[-2:-1])


def check_all(clients, control, policy, directory):
    """Returns how many writes were found that had not been answered, and how many answered ones are lost, and may be."""
    is_tern = "tern_version" in control.info("server")
    may_lose = (policy != "always" and stalled(directory)) if is_tern else policy == "everysec"
    try:
        distances = [client.check(control, may_lose) for client in clients]
    except Lost as lost:
        raise SystemExit("appendfsync %s: %s" % (policy, lost))
    return sum(max(distance, 0) for distance in distances), sum(max(-distance, 0) for distance in distances)


def main():
    program, rounds = sys.argv[1], int(sys.argv[2])
    seed = int(sys.argv[3]) if len(sys.argv) > 3 else random.randrange(1 << 30)
    rng = random.Random(seed)
    directory = tempfile.mkdtemp(prefix="tern-crash-")
    print("program %s, %d rounds, seed %d, data in %s" % (program, rounds, seed, directory), flush=True)
    clients = [Writer(number) for number in range(CLIENTS)]
    server, policy = None, "always"
    # An ephemeral port, because other tests run at the same time and use the lower ones.
    total, beyond, rewriting, excused, slowest, port = 0, 0, 0, 0, 0.0, free_port([0])
    try:
        for number in range(1, rounds + 1):
            options = rng.choice([[], [], ["--aof-use-rdb-preamble", "no"], ["--aof-timestamp-enabled", "yes"]])
            next_policy = ["always", "everysec", "no"][number % 3]
            server = start(program, directory, port, options + ["--appendfsync", next_policy])
            control, slowest = Client(port, 30), max(slowest, server.start_seconds)
            unanswered, unwritten = check_all(clients, control, policy, directory)
            beyond, excused = beyond + unanswered, excused + unwritten
            policy = next_policy
            before, stopped = sum(client.acknowledged for client in clients), threading.Event()
            threads = [
                threading.Thread(target=client.write, args=(port, random.Random(rng.random()), stopped)) for client in clients
            ]
            for thread in threads:
                thread.start()
            time.sleep(rng.uniform(0.02, 0.5))
            if rng.random() < 0.5:
                try:
                    control("BGREWRITEAOF")
                except ReplyError:
                    pass  # one has begun by itself
                time.sleep(rng.uniform(0, 0.08))
            rewriting += control.info("persistence")["aof_rewrite_in_progress"] == "1"
            server.kill()
            stopped.set()
            for thread in threads:
                thread.join()
            for client in clients:
                if client.refusal:
                    raise SystemExit("%s was refused a write: %s" % (client.name, client.refusal))
            written = sum(client.acknowledged for client in clients) - before
            total += written
            if number % 10 == 0 or rounds < 10:
                print("round %d: %d writes were acknowledged before the kill" % (number, written), flush=True)
        server = start(program, directory, port, [])
        unanswered, unwritten = check_all(clients, Client(port, 30), policy, directory)
        beyond, excused = beyond + unanswered, excused + unwritten
        server.kill()
    except BaseException:
        if server:
            server.kill()
        print("seed %d, round %d, data in %s" % (seed, number, directory), file=sys.stderr)
        raise
    shutil.rmtree(directory)
    if total < rounds:
        raise SystemExit("only %d writes were acknowledged: nothing was tested" % total)
    print(
        "%d rounds: %d writes acknowledged, 0 lost; %d more were on disk and not answered yet; "
        "%d kills came during a rewrite; the slowest start took %.2f s" % (rounds, total, beyond, rewriting, slowest)
    )
    if excused:
        print("Not counted as lost: %d writes that were answered while the disk kept them waiting (never under always)" % excused)


main()
