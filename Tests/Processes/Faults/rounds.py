#!/usr/bin/env python3
"""Rounds of faults for three data nodes, and three sentinels in the modes that have them, each on its own host. Clients record every reply.

  rounds.py [--modes quorum,swift,layout,embedded,async,redis] [--rounds 50] [--seed 1] [--faults NAME,…] [--tern PATH] [--member PATH]
            [--down-after 1500] [--minutes N] [--load RATE] [--loops N] [--line DIRECTIVE]… [--locks] [--keep] [--redis PATH] [--from PATH]

Needs redis-py, and root for network namespaces; without them nothing is cut, and only processes are killed and stopped.

In the modes quorum and swift the members use tern-join and tern-forward. The mode layout has separate sentinels and only Redis's directives,
and embedded is the same in Swift programs; async and redis have such sentinels and no quorum. Each mode gets the same faults, in an order
that the seed decides, each kind as often as the others:

  kill        kill -9 of the primary, which is started again after a time
  sleep       SIGSTOP of the primary for longer than down-after-milliseconds, then SIGCONT
  cut         the primary is cut off from everything, both ways
  peers       the primary is cut off from the other nodes and the sentinels, both ways; clients still reach it
  deaf        the primary receives nothing from the others, but they receive what it sends
  mute        the others receive nothing from the primary, but it receives what they send
  minority    the primary, one sentinel and a host with clients are cut off from the rest
  all         kill -9 of all processes at once, which are started again; appendfsync is `always` by default
and, if named with --faults,
  planned     TERN HANDOVER, or SENTINEL FAILOVER with COORDINATED or without; or SIGTERM of the primary, which is started again
  mixed       for some seconds, at random: any process is killed or stopped, any hosts are cut off from any others, one way or both
  wipe        kill -9 of the primary, whose disk is lost: it is started again, empty
  lag         the replicas receive nothing from the primary for a moment, then kill -9 of the primary, which is started again
  power       the primary's disk loses all that was not synced, and the primary is killed and started again. Needs a loop device.
  manual      a plain SENTINEL FAILOVER

With --from, the mode layout begins with that program, such as redis-server or an earlier release. Its first round, `move`, replaces the
processes one by one.

Clients: each of three hosts has a writer and a reader. They begin each round spread over all members, and move to the next member after an
error. If there are sentinels, they find the primary through redis-py's Sentinel client instead. Two more clients are connected to the
current primary and stay with it, whatever happens. Writers add unique members to a set, and set a register to unique values, which all
clients read, a third of the time through a script. In the mode swift the data nodes are Swift programs (Tests/Processes/Member) with more clients in
the same process: a writer with single commands, a reader, and one that writes and reads with closures and has a short time limit.

The results of each mode:
  lost        acknowledged members that are missing from the set after the cluster has recovered, at the end of their round or of the last one
  stale       reads of an old value that began after a later write was acknowledged
  not linear  rounds in which no order of the operations explains all values of the register (they are unique, so this can be decided exactly)
  two holders locks that were granted twice. Writers also try SET NX on a key that changes twenty times a second.
  without     the longest time in a round without an accepted write, among clients that are never cut off together with the primary
  load        with --load: the latencies of a further client, which sends many kinds of commands at a steady rate (mixed.py)
  lock        with --locks: the longest time that a data node has held its lock (Benchmarks/Scripts/locks.py). The checks between the rounds are left
              out, as DEBUG DIGEST reads all data at once.
Exits with 1 if a mode with a quorum loses a write, applies one that it refused, returns a stale read, or does not recover."""
import argparse, json, os, random, shutil, signal, statistics, subprocess, sys, threading, time
from typing import Any, Optional
import lab  # Also puts Benchmarks on the import path.
import locks
from mixed import MixedLoad
from power import Disk
from servers import TEST_SERVER, ROOT

FAULTS = ["kill", "sleep", "cut", "peers", "deaf", "mute", "minority", "all"]
MORE_FAULTS = ["planned", "mixed", "wipe", "lag", "power", "manual", "move"]
NODES, SENTINELS, CLIENTS = ["n1", "n2", "n3"], ["s1", "s2", "s3"], ["c1", "c2", "c3"]
OK, UNKNOWN, REFUSED = "ok", "unknown", "refused"


class Round:
    def __init__(self, number):
        self.number = number
        self.set_key, self.register_key = "written:%d" % number, "register:%d" % number
        self.members = []  # (member, begin, end, outcome, client)
        self.register = []  # (verb, value, begin, end, outcome, client)
        self.errors = {}
        self.grants = []  # the key of each lock that was granted

    def acknowledged(self):
        return [entry[0] for entry in self.members if entry[3] == OK]


def stale_reads(history):
    """Reads of an acknowledged value, when a value whose write began after that one's acknowledgement was acknowledged before the read began."""
    writes = {value: (begin, end) for verb, value, begin, end, outcome, _ in history if verb == "SET" and outcome == OK}
    acknowledged = sorted((end, begin) for begin, end in writes.values())
    latest, floors = float("-inf"), []
    for end, begin in acknowledged:
        latest = max(latest, begin)
        floors.append((end, latest))
    found, at = [], 0
    for entry in sorted((e for e in history if e[0] == "GET" and e[4] == OK), key=lambda e: e[2]):
        while at < len(floors) and floors[at][0] < entry[2]:
            at += 1
        floor = floors[at - 1][1] if at else float("-inf")
        written = -1.0 if entry[1] is None else writes.get(entry[1], (0, float("inf")))[1]
        if written < floor:
            found.append(entry)
    return found


def not_linear(history):
    """Why there is no linearization of a register's history with unique values (Gibbons and Korach 1997); None if there is one."""
    infinity = float("inf")
    zones = {None: [-1.0, -1.0]}  # value: least end, greatest begin
    begins = {None: -1.0}
    for verb, value, begin, end, outcome, _ in history:
        if verb == "SET":
            begins[value] = begin
    for verb, value, begin, end, outcome, client in history:
        if verb == "SET" and outcome == OK:
            zone = zones.setdefault(value, [infinity, -infinity])
            zone[0], zone[1] = min(zone[0], end), max(zone[1], begin)
        elif verb == "GET" and outcome == OK:
            if value not in begins:
                return "%s read %r, which nobody wrote" % (client, value)
            if end < begins[value]:
                return "%s read %r before it was written" % (client, value)
            zone = zones.setdefault(value, [infinity, -infinity])
            zone[0], zone[1] = min(zone[0], end), max(zone[1], begin, begins[value])
    forward = sorted((least, greatest, value) for value, (least, greatest) in zones.items() if least < greatest)
    for one, next_one in zip(forward, forward[1:]):
        if next_one[0] < one[1]:
            return "%r and %r were each read or written after the other" % (one[2], next_one[2])
    at = 0
    for greatest, least, value in sorted((greatest, least, value) for value, (least, greatest) in zones.items() if least >= greatest):
        while at < len(forward) and forward[at][1] < greatest:
            at += 1
        if at < len(forward) and forward[at][0] < greatest and least < forward[at][1]:
            return "%r took effect while %r was the value" % (value, forward[at][2])
    return None


def try_checkers():
    """Tests the checks above with correct and incorrect histories."""
    def entry(verb, value, begin, end, outcome=OK):
        return (verb, value, begin, end, outcome, "x")
    fine = [entry("GET", None, 0, 1), entry("SET", "a", 2, 3), entry("GET", "a", 4, 5), entry("SET", "b", 6, 9), entry("GET", "b", 7, 8),
            entry("SET", "c", 10, 11, UNKNOWN), entry("GET", "b", 12, 13), entry("SET", "d", 14, 15), entry("GET", "c", 16, 17)]
    assert not stale_reads(fine) and not_linear(fine) is None
    for history in (fine[:4] + [entry("GET", "a", 10, 11)], fine[:2] + [entry("GET", None, 4, 5)]):
        assert len(stale_reads(history)) == 1 and not_linear(history)
    # Newer and then older, while both were being written; and lost again after it was read.
    assert not_linear([entry("SET", "a", 0, 9), entry("SET", "b", 0, 9), entry("GET", "a", 1, 2), entry("GET", "b", 3, 4), entry("GET", "a", 5, 6)])
    assert not_linear([entry("SET", "a", 0, 1), entry("SET", "b", 2, 3, UNKNOWN), entry("GET", "b", 4, 5), entry("GET", "a", 6, 7)])
    assert not_linear([entry("GET", "z", 0, 1)]) and not_linear([entry("SET", "a", 5, 6), entry("GET", "a", 0, 1)])


class Member:
    """The clients within one Swift program. Operations that had begun when the program was killed have an unknown outcome."""

    def __init__(self, load, host, process):
        self.load, self.host, self.process = load, host, process
        self.paused = threading.Event()
        self.begun = {}  # id: (client, round, verb, value, time)
        threading.Thread(target=self.listen, daemon=True).start()

    def round_commands(self, round):
        return ["round %d %s %s" % (round.number, round.set_key, round.register_key)]

    def send(self, *lines):
        try:
            self.process.stdin.write("".join(line + "\n" for line in lines))
            self.process.stdin.flush()
        except (OSError, ValueError):
            pass  # It was killed.

    def listen(self):
        for line in self.process.stdout:
            words = line.rstrip("\n").split(" ")
            if not line.endswith("\n"):
                break
            if words[0] == "begin":
                round = self.load.rounds[int(words[3])]
                self.begun[words[1]] = (words[2], round, words[4], words[5], float(words[6]))
            elif words[0] == "end":
                self.enter(self.begun.pop(words[1]), words[2], float(words[3]), words[4])
            elif words[0] == "error":
                errors = self.load.round.errors
                text = "swift: " + " ".join(words[2:])[:50]
                errors[text] = errors.get(text, 0) + 1
            elif words[0] == "paused":
                self.paused.set()
            else:
                self.load.unexpected_lines.append("%s: %s" % (self.host, line.rstrip()))
        for entry in self.begun.values():
            self.enter(entry, UNKNOWN, float("inf"), "-")
        self.paused.set()

    def enter(self, entry, outcome, end, found):
        client, round, verb, value, begin = entry
        if verb == "SADD":
            round.members.append((value, begin, end, outcome, client))
        else:
            value = value if verb == "SET" else None if found == "-" else found
            round.register.append((verb, value, begin, end, outcome, client))


class Load:
    """The clients of one cluster."""

    def __init__(self, network, cluster):
        import redis
        from redis.backoff import NoBackoff
        from redis.retry import Retry
        self.redis, self.network, self.cluster = redis, network, cluster
        self.gate = lab.PauseGate()
        self.round = None
        self.rounds = {}  # by number
        self.unexpected_lines = []
        self.direct = None  # the address of the present primary
        self.counter = 0
        self.lock = threading.Lock()
        self.threads = []
        # No retry by the library: each attempt is one operation, with a result of its own.
        self.once = dict(retry=Retry(NoBackoff(), 0))
        for n, host in enumerate(CLIENTS):
            for role, home in (("writer", n), ("reader", n + 1)):
                self.threads.append(threading.Thread(target=self.run, args=("%s-%s" % (host, role), host, role, home), daemon=True))
        for n in range(2):
            self.threads.append(threading.Thread(target=self.run, args=("c1-direct%d" % n, "c1", "both", None), daemon=True))
        self.members = {}  # host: the Member that runs there

    def start(self):
        for thread in self.threads:
            thread.start()

    def member_started(self, host, process):
        member = Member(self, host, process)
        self.members[host] = member
        if self.round is not None:
            member.send(*member.round_commands(self.round), "go" if self.gate.open.is_set() else "pause")

    def begin(self, round):
        """Operations belong to this round from now on."""
        self.round = round
        for member in self.members.values():
            member.send(*member.round_commands(round), "go")
        self.gate.open.set()

    def pause(self):
        """Returns whether all operations have ended."""
        members = list(self.members.values())
        for member in members:
            member.paused.clear()
            member.send("pause")
        return self.gate.pause() and all([member.paused.wait(30) for member in members])

    def stop(self):
        self.gate.set()
        for thread in self.threads:
            if thread.ident is not None:
                thread.join(15)

    def connect(self, turn: Optional[int]) -> Any:
        """A client of the member whose turn it is, or of the sentinels. Without a turn, one that stays with the current primary."""
        if turn is not None:
            return self.cluster.redis_py(turn, self.cluster.sentinel_addresses(), decode_responses=True)
        return self.redis.Redis(*self.direct, socket_timeout=10, socket_connect_timeout=1, decode_responses=True, **self.once)

    def run(self, name: str, host: str, role: str, home: Optional[int]) -> None:
        self.network.enter(host)
        client, now, turn, n = None, None, home, 0
        while not self.gate.is_set():
            with self.gate as goes_on:
                if not goes_on:
                    return
                if now is not self.round:
                    client, now, turn = None, self.round, home
                client = client or self.connect(turn)
                n += 1
                # The readers read only; the others set the register, add a member, and read if they do both.
                verb = {"reader": ("GET",), "writer": ("SET", "SADD", "LOCK"), "both": ("GET", "SET", "SADD", "LOCK")}[role]
                done = self.operate(client, verb[n % len(verb)], now, name)
            if not done:
                if home is None:
                    time.sleep(0.02)
                else:
                    client.connection_pool.disconnect()
                    if not self.cluster.sentinels:
                        client, turn = None, turn + 1
                    time.sleep(0.01)
            time.sleep(0.004)

    def operate(self, client, verb, now, name):
        with self.lock:
            self.counter += 1
            value = "%d:%s" % (self.counter, name)
        begin, end, outcome, result = time.monotonic(), None, UNKNOWN, None
        try:
            if verb == "GET" and self.cluster.mode in lab.PLAIN_MODES:
                # As in Redis, a replica answers with its own data, so only the reads of a primary count.
                before, result, after = client.pipeline(transaction=False).role().get(now.register_key).role().execute()
                if before[0] != "master" or after[0] != "master":
                    return False
            elif verb == "GET" and int(value.split(":")[0]) % 3 == 0:
                result = client.eval("return redis.call('GET', KEYS[1])", 1, now.register_key)
            elif verb == "GET":
                result = client.get(now.register_key)
            elif verb == "LOCK":
                key = "lock:%d" % (begin * 20)
                if client.set(key, value, nx=True, ex=600):
                    now.grants.append(key)
                return True
            elif verb == "SET":
                result = client.set(now.register_key, value)
            else:
                result = client.sadd(now.set_key, value)
            end = time.monotonic()
            outcome = OK if verb == "GET" or result in (True, 1) else UNKNOWN
        except self.redis.RedisError as error:
            end = time.monotonic()
            text = "%s: %s" % (type(error).__name__, error)
            if isinstance(error, (self.redis.ReadOnlyError, self.redis.sentinel.MasterNotFoundError)) or text.startswith(
                    ("ResponseError: NOLEADER", "ResponseError: NOREPLICAS")):
                outcome = REFUSED
            text = text.split(" 10.77")[0][:60]
            now.errors[text] = now.errors.get(text, 0) + 1
        except OSError as error:
            end = time.monotonic()
            now.errors[repr(error)[:60]] = now.errors.get(repr(error)[:60], 0) + 1
        if verb == "SADD":
            now.members.append((value, begin, end, outcome, name))
        elif verb != "LOCK":
            now.register.append((verb, result if verb == "GET" else value, begin, end, outcome, name))
        return outcome == OK


def inject(fault, cluster, network, primary, random):
    """One fault and its end. Returns when all processes run and nothing is cut."""
    down = cluster.down_after / 1000
    others = [host for host in NODES + SENTINELS if host != primary]
    cluster.note("fault %s, primary %s" % (fault, primary))
    if fault == "kill":
        cluster.signal("node", primary, signal.SIGKILL)
        time.sleep(random.choice([random.uniform(0.05, down), down + random.uniform(0.5, 3)]))
        cluster.start_one("node", primary)
        time.sleep(down)
    elif fault == "sleep":
        cluster.signal("node", primary, signal.SIGSTOP)
        time.sleep(down + random.uniform(0.7, 4))
        cluster.signal("node", primary, signal.SIGCONT)
        time.sleep(1.5)
    elif fault == "wipe":
        cluster.signal("node", primary, signal.SIGKILL)
        cluster.empty(primary)
        time.sleep(random.choice([0.05, down + random.uniform(0.5, 3)]))
        cluster.start_one("node", primary)
        time.sleep(down)
    elif fault == "lag":
        network.cut([primary], [host for host in NODES if host != primary], both=False)
        time.sleep(random.uniform(0.1, 1.0))
        cluster.signal("node", primary, signal.SIGKILL)
        # With an earlier heal, the primary's system would still deliver what the process had sent.
        time.sleep(down + random.uniform(1.5, 3))
        network.heal()
        cluster.start_one("node", primary)
        time.sleep(down)
    elif fault == "power":
        network.cut([primary], others + CLIENTS)
        cluster.disks[primary].lose_power()
        cluster.signal("node", primary, signal.SIGKILL)
        cluster.disks[primary].restore_power()
        time.sleep(random.choice([0.05, down + random.uniform(0.5, 3)]))
        network.heal()
        cluster.start_one("node", primary)
        time.sleep(down)
    elif fault == "manual":
        cluster.note("SENTINEL FAILOVER: %s" % cluster.hand_over(random.randrange(len(NODES))))
        time.sleep(down)
    elif fault == "move":
        move(cluster, primary)
    elif fault == "planned":
        way = random.choice(["COORDINATED", "", "SIGTERM"])
        if way == "SIGTERM":
            try:
                cluster.signal("node", primary, signal.SIGTERM)
            except subprocess.TimeoutExpired:
                cluster.note("SIGTERM did not end the primary in time")
                cluster.signal("node", primary, signal.SIGKILL)
            cluster.start_one("node", primary)
        else:
            # redis-sentinel does not support COORDINATED.
            options = [way] if way and cluster.mode != "redis" else []
            cluster.note("planned failover %s: %s" % (way, cluster.hand_over(random.randrange(len(NODES)), *options)))
        time.sleep(down)
    elif fault == "mixed":
        mix(cluster, network, random, random.uniform(6, 12))
    elif fault == "all":
        for kind, host in list(cluster.addresses):
            cluster.processes[kind, host].send_signal(signal.SIGKILL)
        cluster.note("SIGKILL to all")
        for process in cluster.processes.values():
            process.wait()
        order = list(cluster.addresses)
        random.shuffle(order)
        for kind, host in order:
            time.sleep(random.uniform(0, 0.4))
            cluster.start_one(kind, host)
        time.sleep(down)
    else:
        if fault == "cut":
            network.cut([primary], others + CLIENTS)
        elif fault == "peers":
            network.cut([primary], others)
        elif fault == "deaf":
            network.cut(others, [primary], both=False)
        elif fault == "mute":
            network.cut([primary], others, both=False)
        elif fault == "minority":
            side = [primary, random.choice(SENTINELS), "c1"]
            network.cut(side, [host for host in NODES + SENTINELS + CLIENTS if host not in side])
        cluster.note("cut: %s" % sorted(network.rules))
        time.sleep(down + random.uniform(1.5, 5))
        cluster.note("heal")
        network.heal()
        time.sleep(1.0)


def move(cluster, primary):
    """Replaces each process by one of `cluster.next_program`: the sentinels, the replicas, and after a handover the primary."""
    def replace(kind, host):
        cluster.signal(kind, host, signal.SIGTERM)
        cluster.start_one(kind, host)
        cluster.leader()

    cluster.program = cluster.next_program
    for host in cluster.sentinels:
        replace("sentinel", host)
    for host in NODES:
        if host != primary:
            replace("node", host)
    cluster.note("handover: %s" % cluster.hand_over(0, "COORDINATED"))
    lab.wait_until(lambda: cluster.primary() not in (None, primary), 60, error=SystemExit("there is no handover"))
    cluster.leader()
    replace("node", primary)
    cluster.is_quorum = True


def mix(cluster, network, random, seconds):
    """Overlapping faults. At the end all processes run, and nothing is cut."""
    down = cluster.down_after / 1000
    due = []  # (time, kind, host, number): when a process is continued or started again
    everywhere = NODES + cluster.sentinels + CLIENTS

    def finish(all_of_them=False):
        for entry in sorted(due):
            if all_of_them or entry[0] <= time.monotonic():
                due.remove(entry)
                if entry[3] == signal.SIGCONT:
                    cluster.signal(entry[1], entry[2], signal.SIGCONT)
                else:
                    cluster.start_one(entry[1], entry[2])

    end = time.monotonic() + seconds
    while time.monotonic() < end:
        finish()
        idle = [key for key in cluster.addresses if key not in {entry[1:3] for entry in due}]
        what = random.choice(["kill", "stop", "cut", "cut", "one way", "heal"])
        if what in ("kill", "stop") and idle:
            # A data node more often than a sentinel.
            kind, host = random.choice(idle + [key for key in idle if key[0] == "node"])
            number = signal.SIGKILL if what == "kill" else signal.SIGSTOP
            cluster.signal(kind, host, number)
            due.append((time.monotonic() + random.uniform(0.05, 2 * down), kind, host, signal.SIGCONT if what == "stop" else number))
        elif what in ("cut", "one way"):
            side = random.sample(everywhere, random.randint(1, 4))
            rest = [host for host in everywhere if host not in side]
            if random.random() < 0.5:
                rest = random.sample(rest, random.randint(1, len(rest)))
            if random.random() < 0.5:
                side, rest = rest, side
            network.cut(side, rest, both=what == "cut")
            cluster.note("%s: %s %s" % (what, side, rest))
        elif what == "heal":
            network.heal()
            cluster.note("heal")
        time.sleep(random.uniform(0.1, down))
    network.heal()
    cluster.note("heal, end of the mixture")
    finish(True)


def longest_gap(now, begin, end):
    """Between two accepted writes of the clients that stay with the majority."""
    times = [entry[2] for entry in now.members if entry[3] == OK and entry[4][:2] in ("c2", "c3")]
    times += [entry[3] for entry in now.register if entry[0] == "SET" and entry[4] == OK and entry[5][:2] in ("c2", "c3")]
    times = [begin] + sorted(time for time in times if begin <= time <= end) + [end]
    return max(b - a for a, b in zip(times, times[1:]))


def members_on(cluster, primary, key):
    """Reads the set from the primary. If the reply takes longer than down-after, there is a failover; then the next primary is asked."""
    for _ in range(5):
        reply = cluster.ask(primary, "SMEMBERS", key, timeout=20)
        if isinstance(reply, list):
            return set(reply)
        primary = cluster.settle() or primary
    raise ConnectionError("SMEMBERS: %s" % reply)


class Mode:
    """The rounds of one mode, and their results."""

    def __init__(self, mode, network, options):
        self.mode, self.network, self.options = mode, network, options
        self.results = []  # per round: fault, acknowledged, lost, stale, not linear, gap
        self.problems = []
        self.is_complete = False
        self.mixed, self.latencies = None, None
        self.meters, self.holds = [], []  # one for each start of a data node

    def metered(self):
        meter = locks.Meter()
        meter.begin()
        self.meters.append(meter)
        return ["env"] + ["%s=%s" % (name, meter.environment[name]) for name in ("LD_PRELOAD", "TERN_LOCKS")]

    def run(self):
        options = self.options
        moves = self.mode == "layout" and options.old is not None
        program = options.redis if self.mode == "redis" else options.old if moves else options.tern
        member = options.member if self.mode in ("swift", "embedded") else None
        # Redis's threads spin, which would harm it on a machine without spare cores.
        loops = [] if self.mode == "redis" else ["io-threads %d" % options.loops]
        self.random = random.Random(options.seed)
        lines = [*lab.fault_lines(self.mode), "appendfsync " + options.appendfsync, *loops, *options.lines]
        self.cluster = lab.Cluster(program, self.mode, network=self.network, nodes=NODES, sentinels=SENTINELS, down_after=options.down_after,
                                   failover_timeout=options.failover_timeout, base=options.base, lines=lines, member=member)
        cluster, keep = self.cluster, options.keep
        cluster.next_program, cluster.disks = options.tern, {}
        cluster.is_quorum = cluster.is_quorum and not moves
        load = Load(self.network, cluster)
        cluster.on_member = load.member_started
        if options.locks and self.mode != "redis":
            cluster.prefix = self.metered
        try:
            if "power" in options.faults:
                self.mount_disks()
            cluster.start()
            primary = cluster.settle()
            if primary is None:
                self.problems.append("does not start: %s" % cluster.why)
                return
            rounds, deck = [], ["move"] if moves else []
            load.direct = cluster.node(primary)
            load.round = load.rounds[0] = Round(0)
            load.start()
            if options.load:
                self.mixed = MixedLoad(self.network, cluster, "c2", options.load)
            end = time.monotonic() + 60 * options.minutes
            while time.monotonic() < end if options.minutes else len(rounds) < options.rounds:
                number = len(rounds) + 1
                if not deck:
                    deck = list(options.faults)
                    self.random.shuffle(deck)
                now = Round(number)
                rounds.append(now)
                primary = self.one_round(number, deck.pop(), now, load, primary)
                if primary is None:
                    return
            self.final_check(rounds, primary)
            self.is_complete = True
        finally:
            load.stop()
            self.latencies = self.mixed and self.mixed.stop()
            self.network.heal()
            self.holds = [holds for holds in (meter.end() for meter in self.meters) if holds]
            lab.kill(*cluster.processes.values())
            for disk in cluster.disks.values():
                disk.unmount()
            cluster.stop(keep or bool(self.problems))
            for meter in self.meters:
                meter.close()

    def mount_disks(self):
        """Gives each data node a file system of its own, which can lose its power."""
        for host in NODES:
            folder = os.path.join(self.cluster.directory, "node-" + host)
            disk = Disk(folder)
            disk.mount()
            self.cluster.disks[host] = disk
            with open(os.path.join(folder, "conf"), "a") as file:
                print('dir "%s"' % disk.path, file=file)

    def measure(self, is_on):
        for meter in self.meters:
            meter.switch(is_on)
        if self.mixed:
            (self.mixed.resume if is_on else self.mixed.pause)()

    def one_round(self, number, fault, now, load, primary):
        cluster = self.cluster
        cluster.note("round %d: %s, primary %s" % (number, fault, primary))
        load.direct, load.rounds[number] = cluster.node(primary), now
        self.measure(True)
        load.begin(now)
        begin = time.monotonic()
        time.sleep(1.0)
        inject(fault, cluster, self.network, primary, self.random)
        primary = cluster.settle()
        if primary is not None:
            time.sleep(0.7)
        end = time.monotonic()
        self.measure(False)
        if not load.pause():
            self.problems.append("round %d: clients hang" % number)
        if load.unexpected_lines:
            self.problems.append("round %d: %s" % (number, load.unexpected_lines[:3]))
        if primary is None:
            self.problems.append("round %d (%s): not recovered after 90 s: %s" % (number, fault, cluster.why))
            self.save(now)
            return None
        held = members_on(cluster, primary, now.set_key)
        acknowledged = now.acknowledged()
        lost = [member for member in acknowledged if member not in held]
        stale, odd = stale_reads(now.register), not_linear(now.register)
        gap = longest_gap(now, begin, end)
        twice = len(now.grants) - len(set(now.grants))
        digests = cluster.digests()
        writes = len(acknowledged) + sum(entry[0] == "SET" and entry[4] == OK for entry in now.register)
        reads = sum(entry[0] == "GET" and entry[4] == OK for entry in now.register)
        print("%s round %d %-8s %d writes and %d reads answered, %d of %d members lost, %d stale reads, %d locks with two holders, %s, %.0f ms without a write%s" % (
            self.mode, number, fault, writes, reads, len(lost), len(acknowledged), len(stale), twice, "not linear" if odd else "linear", gap * 1000,
            "" if len(digests) == 1 else ", DIFFERENT DATA"), flush=True)
        if len(digests) != 1:
            self.problems.append("round %d (%s): different data on the nodes" % (number, fault))
        self.results.append((fault, len(acknowledged), len(lost), len(stale), 1 if odd else 0, gap, writes, reads))
        if self.cluster.is_quorum and (lost or stale or odd or twice):
            self.problems.append("round %d (%s): lost %s, stale %s, %s, %d second holders" % (number, fault, lost[:3], stale[:3], odd, twice))
        applied = [entry[0] for entry in now.members if entry[3] == REFUSED and entry[0] in held]
        if applied:
            self.problems.append("round %d (%s): refused, but applied: %s" % (number, fault, applied[:3]))
        if lost or stale or odd or applied or self.options.histories:
            self.save(now, lost=lost, stale=stale, odd=odd)
        return primary

    def final_check(self, rounds, primary):
        """Finds members that were lost after their round."""
        later = 0
        for now, result in zip(rounds, self.results):
            held = members_on(self.cluster, primary, now.set_key)
            later += max(0, sum(member not in held for member in now.acknowledged()) - result[2])
        if later:
            print("%s: %d members that were there after their round are gone at the end" % (self.mode, later))
            self.results.append(("later", 0, later, 0, 0, None, 0, 0))
            if self.cluster.is_quorum:
                self.problems.append("%d members lost later" % later)

    def save(self, now, **found):
        with open(os.path.join(self.cluster.directory, "round-%d.json" % now.number), "w") as file:
            json.dump(dict(members=now.members, register=now.register, errors=now.errors, offset=time.time() - time.monotonic(), **found), file)

    def table(self):
        lines = []
        for fault in FAULTS + MORE_FAULTS + ["later", "together"]:
            rows = [row for row in self.results if fault in (row[0], "together")]
            if not rows:
                continue
            gaps = [row[5] * 1000 for row in rows if row[5] is not None]
            total = [sum(row[n] for row in rows) for n in (6, 1, 2, 7, 3, 4)]
            lines.append("%-9s %-9s %6d %8d %8d %7d %8d %6d %10d %8s %8s" % (
                self.mode, fault, len(rows), *total, "%.0f" % statistics.median(gaps) if gaps else "", "%.0f" % max(gaps) if gaps else ""))
        return lines

    def times(self):
        lines = ["%-9s load %s" % (self.mode, line) for line in self.latencies or []]
        if self.holds:
            long = sum(count for holds in self.holds for step, count in enumerate(holds.counts) if locks.least_of(step + 1) > 1e6)
            lines.append("%-9s lock: %d holds; processor time at most %.3f ms, over 1 ms in %d; by the clock at most %.3f ms, over 1 ms in %d" % (
                self.mode, sum(holds.count for holds in self.holds), max(holds.cpu_max for holds in self.holds) / 1e6,
                sum(holds.cpu_long for holds in self.holds), max(holds.wall_max for holds in self.holds) / 1e6, long))
        return lines


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, default=TEST_SERVER)
    parser.add_argument("--member", default=os.path.join(ROOT, ".build/release/tern-member"), help="for the modes swift and embedded")
    parser.add_argument("--redis", default=shutil.which("redis-server"), help="for the mode redis")
    parser.add_argument("--from", dest="old", help="the program from which the mode layout moves")
    parser.add_argument("--modes", default="quorum,swift,layout,embedded,async,redis")
    parser.add_argument("--rounds", type=int, default=50)
    parser.add_argument("--minutes", type=float, default=0, help="of each mode, instead of a number of rounds")
    parser.add_argument("--load", type=int, default=0, help="requests a second of a client that measures latencies")
    parser.add_argument("--loops", type=int, default=1, help="io-threads of Tern's data nodes")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--faults", default=",".join(FAULTS))
    parser.add_argument("--down-after", type=int, default=1500, dest="down_after")
    parser.add_argument("--failover-timeout", type=int, default=3000, dest="failover_timeout")
    parser.add_argument("--appendfsync", choices=["always", "everysec", "no"], default="always")
    parser.add_argument("--line", action="append", default=[], dest="lines", help="a directive for the data nodes, such as 'save 2 1'")
    parser.add_argument("--base-port", type=int, default=23000, dest="base", help="where there are no namespaces")
    parser.add_argument("--locks", action="store_true", help="measure how long data nodes hold their locks, which slows them down")
    parser.add_argument("--keep", action="store_true", help="keep logs and files")
    parser.add_argument("--histories", action="store_true", help="save the answers of every round")
    options = parser.parse_args()
    options.faults = options.faults.split(",")
    modes = options.modes.split(",")
    if not set(modes) <= set(lab.MODES) or not set(options.faults) <= set(FAULTS + MORE_FAULTS) or options.rounds < 1:
        parser.error("modes are %s, faults %s" % (",".join(lab.MODES), ",".join(FAULTS + MORE_FAULTS)))
    if "move" in options.faults or {"power", "wipe"} <= set(options.faults):
        parser.error("move comes with --from, and power cannot be combined with wipe")
    lab.need_redis_py()
    try_checkers()
    lab.end_on_signals()
    network = lab.Network(NODES + SENTINELS + CLIENTS)
    done = []
    print("seed %d" % options.seed, flush=True)
    try:
        if network.setup_error:
            print("No network namespaces here (%s): nothing is cut." % network.setup_error)
            options.faults = [fault for fault in options.faults if fault in ("kill", "sleep", "all", "planned", "wipe")] or ["kill"]
        network.enter("control")
        for name in modes:
            mode = Mode(name, network, options)
            done.append(mode)
            mode.run()
            for line in mode.problems:
                print("%s: %s" % (name, line), flush=True)
    except KeyboardInterrupt:
        print("interrupted")
    finally:
        network.close()
    print("\n%-9s %-9s %6s %8s %8s %7s %8s %6s %10s %17s" % ("", "fault", "rounds", "writes", "members", "lost", "reads", "stale", "not linear", "ms without: median, max"))
    for mode in done:
        print("\n".join(mode.table()))
    for line in [line for mode in done for line in mode.times()]:
        print(line)
    sys.exit(1 if any(mode.mode in lab.QUORUM_MODES and (mode.problems or not mode.is_complete) for mode in done) else 0)


if __name__ == "__main__":
    main()
