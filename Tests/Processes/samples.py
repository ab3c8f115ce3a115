#!/usr/bin/env python3
"""Runs three instances of a sample that uses TernServices through faults: kill -9 of the leader, a rolling restart, and a partition.
Nothing may be lost, and nothing done twice.

    Tests/Processes/samples.py shop PROGRAM [seconds]      the seconds of work before each fault, by default 5
    Tests/Processes/samples.py deploy PROGRAM [seconds]    the shop, with a rolling deploy of NextShop, which lies beside it, instead of faults
    Tests/Processes/samples.py trio PROGRAM [seconds]
    Tests/Processes/samples.py shop PROGRAM seconds HOST:PORT,…     the data are on this Redis Cluster; only instances are restarted
    Tests/Processes/samples.py move PROGRAM [seconds]      the shop moves to three redis-servers, loses its leader, gets a fourth, and returns

As root, each instance has a network of its own, and the partition is one. Otherwise the leader is suspended (SIGSTOP).
"""
import http.client, os, shutil, signal, socket, sys, tempfile, threading, time, uuid

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "Faults"))
from lab import Network, end_on_signals  # Also puts Benchmarks on the import path.
from resp import ask, fields
from servers import RedisCluster, Servers, free_port, kill, spawn, wait_until

PASSWORD = "secret"


class Instances:
    def __init__(self, program, network, base=21000):
        self.program, self.network = os.path.abspath(program), network
        self.names = ["a", "b", "c"]
        self.directory = tempfile.mkdtemp(prefix="tern-samples-")
        on_loopback = network.setup_error is not None
        self.nodes = {name: (network.hosts[name].address, base + n if on_loopback else 7000) for n, name in enumerate(self.names)}
        self.web = {name: (network.hosts[name].address, base + 50 + n if on_loopback else 8000) for n, name in enumerate(self.names)}
        self.processes = {}

    def settings(self, name):
        return dict(
            TERN_PORT=str(self.nodes[name][1]), TERN_DIRECTORY=os.path.join(self.directory, name), TERN_PASSWORD=PASSWORD,
            TERN_CLUSTER_JOIN=" ".join("%s:%d" % address for address in self.nodes.values()),
            TERN_CLUSTER_OWN="%s:%d" % self.nodes[name])

    def start(self, name):
        environment = dict(os.environ, HTTP_HOST=self.web[name][0], HTTP_PORT=str(self.web[name][1]), **self.settings(name))
        self.processes[name] = spawn(self.network.command(name, [self.program]), os.path.join(self.directory, name + ".log"), env=environment)

    def end(self, name, number):
        self.processes[name].send_signal(number)
        return self.processes[name].wait(timeout=90)

    def ask(self, name, *words, timeout=5):
        return ask(self.nodes[name], *words, timeout=timeout, password=PASSWORD)

    def leads(self, name):
        try:
            info = str(self.ask(name, "INFO", "replication", timeout=1))
            return "role:master" in info and "connected_slaves:2" in info and self.ask(name, "SET", "probe", "1") == "OK"
        except OSError:
            return False

    def leader(self, timeout=60):
        """The name of the instance that takes writes, once both others are connected."""
        error = SystemExit("no leader within %d s; logs in %s" % (timeout, self.directory))
        return wait_until(lambda: next(filter(self.leads, self.names), None), timeout, 0.1, error)

    def inject_faults(self, seconds):
        def note(text):
            print("%s: %s" % (time.strftime("%H:%M:%S"), text), flush=True)

        time.sleep(seconds)
        leader = self.leader()
        note("kill -9 of the leader, %s" % leader)
        self.end(leader, signal.SIGKILL)
        time.sleep(seconds)
        self.start(leader)
        self.leader()
        for name in self.names:
            note("restart of %s" % name)
            status = self.end(name, signal.SIGTERM)
            if status != 0:
                raise SystemExit("%s ended with %d; logs in %s" % (name, status, self.directory))
            self.start(name)
            self.leader()
        time.sleep(seconds)
        leader = self.leader()
        if self.network.setup_error:
            note("the leader, %s, is suspended: %s" % (leader, self.network.setup_error))
            self.processes[leader].send_signal(signal.SIGSTOP)
            time.sleep(4 * seconds)
            self.processes[leader].send_signal(signal.SIGCONT)
        else:
            note("the leader, %s, is cut off from the others, but not from clients" % leader)
            self.network.cut([leader], [name for name in self.names if name != leader])
            time.sleep(4 * seconds)
            self.network.heal()
        note("healed")
        self.leader()
        time.sleep(seconds)

    def stop(self, keep):
        kill(*self.processes.values())
        if keep:
            print("logs are in %s" % self.directory)
        else:
            shutil.rmtree(self.directory, ignore_errors=True)


class DeployedInstances(Instances):
    """Instances that change to the second version of the shop, one after the other. Both versions lead while they are mixed."""

    def lead(self, name):
        def hand_over():
            if self.leader() != name:
                self.ask(self.leader(), "TERN", "HANDOVER", "%s:%d" % self.nodes[name], timeout=30)
            return self.leader() == name

        wait_until(hand_over, 60, 0.1, SystemExit("%s does not take the lead; logs in %s" % (name, self.directory)), OSError)

    def inject_faults(self, seconds):
        self.program = os.path.join(os.path.dirname(self.program), "NextShop")
        time.sleep(seconds)
        for name in self.names:
            print("second version on %s" % name, flush=True)
            if self.end(name, signal.SIGTERM) != 0:
                raise SystemExit("%s ended with an error; logs in %s" % (name, self.directory))
            self.start(name)
            for leader in (name, self.names[-1]):
                self.lead(leader)
                time.sleep(seconds)


class RedisClusterInstances(Instances):
    """Instances whose data are on a Redis Cluster."""

    def __init__(self, program, network, servers):
        # Above the ports of other tests.
        super().__init__(program, network, base=30000 + os.getpid() % 2600)
        self.servers = servers

    def settings(self, name):
        return dict(SHOP_SERVERS=self.servers)

    def leader(self, timeout=60):
        """Returns when all instances serve. An earlier signal would end them at once."""
        for name in self.names:
            error = SystemExit("%s does not serve; logs in %s" % (name, self.directory))
            wait_until(lambda: socket.create_connection(self.web[name], timeout=1), timeout, 0.02, error, OSError).close()

    def inject_faults(self, seconds):
        for name in self.names:
            time.sleep(seconds)
            print("restart of %s" % name, flush=True)
            if self.end(name, signal.SIGTERM) != 0:
                raise SystemExit("%s ended with an error; logs in %s" % (name, self.directory))
            self.start(name)
            self.leader()
        time.sleep(seconds)


class MovingInstances(Instances):
    """Instances that move their data to a Redis Cluster and back while they run."""

    def __init__(self, program, network):
        # The sentinels' ports are 20 000 higher, and must stay below those that the system gives to connections.
        offsets = [start + number for start in (0, 50, 20000) for number in range(3)]
        super().__init__(program, network, base=free_port(range(10000, 12600), offsets))
        self.servers = Servers()

    def mirror(self, name):
        return fields(self.ask(name, "INFO", "replication"))

    def order(self, *words):
        """Repeats a command of the mirror until the leader is ready for it."""
        replies = []

        def succeeds(name):
            if self.mirror(name).get("role") == "master":
                replies.append(self.ask(name, *words, timeout=60))
            return replies[-1:] == ["OK"]

        leader = wait_until(lambda: next(filter(succeeds, self.names), None), 90, 0.2, ignoring=OSError)
        if not leader:
            raise SystemExit("%s: %s; logs in %s" % (" ".join(words), replies[-1:], self.directory))
        print("%s: writes paused for %s ms" % (" ".join(words), self.mirror(leader).get("tern_mirror_last_pause_milliseconds")), flush=True)
        return leader

    def inject_faults(self, seconds):
        cluster = RedisCluster(self.servers, 3)
        time.sleep(seconds)
        for name in self.names:
            self.ask(name, "CONFIG", "SET", "mirror-to", cluster.address)
        leader = self.order("TERN", "MIRROR", "SWITCH")
        time.sleep(seconds)
        print("kill -9 of the leader, %s" % leader, flush=True)
        self.end(leader, signal.SIGKILL)
        wait_until(lambda: any(self.mirror(name).get("role") == "master" for name in self.names if name != leader), 60, ignoring=OSError)
        self.start(leader)
        before = self.made()
        fourth = cluster.grow([key for member in cluster.members for key in member.client("KEYS", "{~*}tern:ids:order")[:2]])
        time.sleep(seconds)
        wait_until(lambda: self.made() > before and fourth.client.info("commandstats").get("cmdstat_evalsha"), 60)
        shares = [len(member.client("KEYS", "{~*}order:*")) for member in cluster.members]
        print("orders by shard: %s" % shares, flush=True)
        if 0 in shares or self.made() <= before or not fourth.client.info("commandstats").get("cmdstat_evalsha"):
            raise SystemExit("the shop does not use all four shards; logs in %s" % self.directory)
        self.order("TERN", "MIRROR", "RETURN", "HOLD", "5000")
        time.sleep(seconds)

    def stop(self, keep):
        super().stop(keep)
        self.servers.stop()


def shop(instances, seconds):
    stock, items = 1_000_000, ["pen"] + ["ink%d" % number for number in range(23)]
    orders, stop, lock = {}, threading.Event(), threading.Lock()
    instances.made = lambda: len(orders)

    def request(name, method, path):
        connection = http.client.HTTPConnection(*instances.web[name], timeout=20)
        try:
            connection.request(method, path)
            response = connection.getresponse()
            return response.status, response.read().decode().strip()
        finally:
            connection.close()

    def retry(method, path, turn=0, timeout=120):
        """The same request to one instance after the other, until one answers."""
        end = time.monotonic() + timeout
        while time.monotonic() < end:
            turn += 1
            try:
                status, text = request(instances.names[turn % 3], method, path)
                if status == 200:
                    return text
            except (OSError, http.client.HTTPException):
                pass
            time.sleep(0.05)
        raise SystemExit("no answer to %s %s within %d s" % (method, path, timeout))

    def buy(number):
        instances.network.enter("control")
        turn = number
        while not stop.is_set():
            key, turn = str(uuid.uuid4()), turn + 1
            item = items[turn % len(items)]
            order = retry("POST", "/buy/%s?key=%s" % (item, key), turn)
            with lock:
                orders[key] = (order, item)
            time.sleep(0.01)

    def watch():
        """An order that a client writes to the leader appears in the live query of a follower."""
        follower = next(name for name in instances.names if name != leader)
        connection = http.client.HTTPConnection(*instances.web[follower], timeout=60)
        connection.request("GET", "/waiting")
        response = connection.getresponse()
        while response.readline().strip() not in (b"[]", b""):
            pass
        instances.ask(leader, "SET", "order:0", '{"id":0,"item":"ink","deliveries":0}')
        line = response.readline().strip()
        # The stream must not keep its instance from stopping.
        status = instances.end(follower, signal.SIGTERM)
        return [] if (line, status) == (b"[0]", 0) else ["the live query said %s, and its instance ended with %d" % (line, status)]

    instances.leader()
    for item in items:
        retry("POST", "/stock/%s?count=%d" % (item, stock))
    # A request that was repeated may have added twice.
    stocks = {item: int(retry("POST", "/stock/%s?count=0" % item)) for item in items}
    buyers = [threading.Thread(target=buy, args=(n,), daemon=True) for n in range(4)]
    for buyer in buyers:
        buyer.start()
    instances.inject_faults(seconds)
    stop.set()
    for buyer in buyers:
        buyer.join(130)
    problems = []
    bought = dict(orders.values())
    if len(bought) != len(orders):
        problems.append("two purchases have the same order")
    undelivered = set(bought)
    end = time.monotonic() + 90
    while undelivered and time.monotonic() < end:
        undelivered = {order for order in undelivered if retry("GET", "/orders/" + order) != bought[order] + ", deliveries: 1"}
    problems += ["order %s: %s" % (order, retry("GET", "/orders/" + order)) for order in sorted(undelivered)[:5]]
    leader = instances.leader()
    for n, item in enumerate(items):
        own = sorted((int(order) for order in bought if bought[order] == item), reverse=True)
        gone = stocks[item] - int(retry("POST", "/stock/%s?count=0" % item))
        if gone != len(own) or retry("GET", "/orders?item=" + item, n) != str(own[:20]):
            problems.append("%d purchases of %s, %d are gone, and the latest are %s" % (len(own), item, gone, retry("GET", "/orders?item=" + item)))
    if not isinstance(instances, RedisClusterInstances):
        problems += watch()
    if isinstance(instances, DeployedInstances):
        receipts = instances.ask(leader, "SMEMBERS", "receipts")
        lost = [order for order in receipts if '"receipt":"R%s"' % order not in instances.ask(leader, "GET", "order:" + order)]
        if lost or not 0 < len(receipts) < len(orders):
            problems.append("%d of %d orders had receipts, and %s have lost them" % (len(receipts), len(orders), lost[:5]))
    print("%d purchases, each delivered once" % len(orders) if not problems else "%d purchases" % len(orders))
    return problems if orders else ["nothing was bought"]


def trio(instances, seconds):
    # A lookout that is killed before its first look leaves no trace, and its successor would seem to be the only one.
    error = SystemExit("no lookout has begun; logs in %s" % instances.directory)
    wait_until(lambda: instances.ask(instances.leader(), "LLEN", "lookouts") > 0, 60, 0.1, error, OSError)
    instances.inject_faults(seconds)
    # The last slots may not have been run yet.
    time.sleep(20)
    leader = instances.leader()
    ticks = [int(text) for text in instances.ask(leader, "LRANGE", "ticks", 0, -1)]
    lookouts = [int(text) for text in instances.ask(leader, "LRANGE", "lookouts", 0, -1)]
    # At one moment, as the instances go on.
    steps, number = map(int, instances.ask(leader, "MGET", "steps", "number"))
    problems = []
    if len(set(ticks)) != len(ticks):
        problems.append("seconds that were run twice: %s" % sorted({tick for tick in ticks if ticks.count(tick) > 1}))
    missing = sorted(set(range(min(ticks), max(ticks) + 1)) - set(ticks))
    if missing:
        problems.append("seconds that were not run: %s" % missing)
    if lookouts != sorted(lookouts) or len(set(lookouts)) < 2:
        problems.append("a lookout that was relieved went on, or none ever was: %s" % sorted(set(lookouts)))
    if number != steps or steps == 0:
        problems.append("two changed the number at once: it is %d after %d steps" % (number, steps))
    print("%d seconds, each run once; %d lookouts, one after the other; %d steps" % (len(ticks), len(set(lookouts)), steps))
    return problems


def main():
    if len(sys.argv) < 3 or sys.argv[1] not in ("shop", "deploy", "move", "trio"):
        sys.exit(__doc__)
    end_on_signals()
    seconds = float(sys.argv[3]) if len(sys.argv) > 3 else 5
    servers = sys.argv[4] if len(sys.argv) > 4 else None
    network = Network(["a", "b", "c"], namespaces=servers is None and sys.argv[1] != "move")
    kind = {"deploy": DeployedInstances, "move": MovingInstances}.get(sys.argv[1], Instances)
    instances = RedisClusterInstances(sys.argv[2], network, servers) if servers else kind(sys.argv[2], network)
    problems = ["interrupted"]
    try:
        network.enter("control")
        for name in instances.names:
            instances.start(name)
        problems = (trio if sys.argv[1] == "trio" else shop)(instances, seconds)
    finally:
        instances.stop(bool(problems))
        network.close()
    for problem in problems:
        print("FAILED: " + problem)
    sys.exit(1 if problems else 0)


main()
