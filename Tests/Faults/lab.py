"""A network of namespaces on one machine, and clusters of data nodes and sentinels in it; for rounds.py and partition.py.

Each host is a network namespace with one link to a router, which is a namespace too. A cut is a routing rule that silently drops packets
from one host to another, so it can be one-way. Without the right to create namespaces, or without iproute2, all hosts are 127.0.0.1 with
different ports, and nothing can be cut.
"""
import ctypes, os, shutil, signal, subprocess, sys, tempfile, threading, time
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "Benchmarks"))
from resp import ask, fields, pairs
from servers import kill, spawn, wait_until

GROUP = "mymaster"
MODES = ("quorum", "swift", "async", "redis")


def ip(*words, check=True, batch=None):
    environment = dict(os.environ, PATH=os.environ.get("PATH", "") + ":/usr/sbin:/sbin")
    result = subprocess.run(["ip", *map(str, words)], input=batch, text=True, capture_output=True, env=environment)
    if check and result.returncode:
        raise OSError("ip %s: %s" % (" ".join(map(str, words)), result.stderr.strip()))
    return result.returncode == 0


class Host:
    def __init__(self, name, number, namespace):
        self.name, self.number, self.namespace = name, number, namespace
        self.address = "10.77.%d.2" % number if namespace else "127.0.0.1"


class Network:
    """Hosts by name. `control` is never cut off; the thread that checks the results runs there."""

    def __init__(self, names, namespaces=True):
        self.router = "tern-%d-router" % os.getpid()
        self.rules = []
        self.namespaces = []
        names = list(names) + ["control"]
        self.setup_error = self.try_namespaces(names) if namespaces else "not wanted"
        if self.setup_error:
            self.close()
        self.hosts = {name: Host(name, n + 1, None if self.setup_error else self.namespace(name)) for n, name in enumerate(names)}

    def namespace(self, name):
        return "tern-%d-%s" % (os.getpid(), name)

    def try_namespaces(self, names):
        try:
            self.namespaces.append(self.router)
            ip("netns", "add", self.router)
            for n, name in enumerate(names):
                own, link, net = self.namespace(name), "v%d" % (n + 1), "10.77.%d" % (n + 1)
                self.namespaces.append(own)
                ip("netns", "add", own)
                ip("-n", self.router, "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", own)
                ip("-n", self.router, "-batch", "-", batch="addr add %s.1/24 dev %s\nlink set %s up\n" % (net, link, link))
                ip("-n", own, "-batch", "-", batch="addr add %s.2/24 dev eth0\nlink set lo up\nlink set eth0 up\n" % net
                   + "route add default via %s.1\n" % net)
            # Written from within, since each namespace has its own file.
            ip("netns", "exec", self.router, sys.executable, "-c", "open('/proc/sys/net/ipv4/ip_forward', 'w').write('1')")
            ip("-n", self.router, "rule", "add", "from", "10.77.250.2", "to", "10.77.251.2", "blackhole")
            return None
        except OSError as error:
            return str(error)

    def enter(self, name):
        """From now on, this thread's sockets belong to that host."""
        namespace = self.hosts[name].namespace
        if namespace is None:
            return
        with open("/run/netns/" + namespace) as file:
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), 0x40000000):
                raise OSError(ctypes.get_errno(), "setns")

    def command(self, name, words):
        namespace = self.hosts[name].namespace
        return words if namespace is None else [shutil.which("ip", path=os.environ.get("PATH", "") + ":/usr/sbin:/sbin"), "netns", "exec", namespace] + words

    def cut(self, senders, receivers, both=True):
        """Drops packets from the senders to the receivers, and with `both` also in the other direction."""
        new = []
        for a in senders:
            for b in receivers:
                if a != b:
                    new += [(a, b), (b, a)] if both else [(a, b)]
        new = [pair for pair in dict.fromkeys(new) if pair not in self.rules]
        self.change("add", new)
        self.rules += new

    def heal(self):
        self.change("del", self.rules)
        self.rules = []

    def change(self, verb, rules):
        lines = ["rule %s pref 100 from %s to %s blackhole" % (verb, self.hosts[a].address, self.hosts[b].address) for a, b in rules]
        if lines:
            ip("-n", self.router, "-batch", "-", batch="\n".join(lines) + "\n")

    def close(self):
        for namespace in self.namespaces:
            ip("netns", "del", namespace, check=False)
        self.namespaces = []


class Cluster:
    """Data nodes and sentinels, each on a host. The modes quorum and async use tern-server; redis uses redis-server and redis-sentinel. In the
    mode swift the data nodes run in `member`, a Swift program whose own tasks write and read (Tests/Member)."""

    def __init__(self, network, mode, nodes, sentinels, program, down_after=1500, failover_timeout=3000, base=23000,
                 lines=(), member=None, on_member=None):
        self.network, self.mode, self.program = network, mode, program
        # `on_member(host, process)` is called for each start of one.
        self.member, self.on_member = member, on_member
        # Called for each start of a data node. Returns the words to put before its command, such as `env`.
        self.prefix = list
        self.is_quorum = mode in ("quorum", "swift")
        self.nodes, self.sentinels = list(nodes), list(sentinels)
        self.down_after, self.failover_timeout = down_after, failover_timeout
        self.directory = tempfile.mkdtemp(prefix="tern-lab-%s-" % mode)
        self.processes = {}
        on_loopback = network.setup_error is not None
        self.addresses = {}
        for n, host in enumerate(self.nodes):
            self.addresses["node", host] = (network.hosts[host].address, base + n if on_loopback else 6379)
        for n, host in enumerate(self.sentinels):
            self.addresses["sentinel", host] = (network.hosts[host].address, base + 100 + n if on_loopback else 26379)
        self.write_files(lines)

    def node(self, host):
        return self.addresses["node", host]

    def sentinel_addresses(self):
        return [self.addresses["sentinel", host] for host in self.sentinels]

    def host_of(self, address):
        return next((host for host in self.nodes if self.node(host) == address), None)

    def note(self, text):
        now = time.time()
        line = "%s.%03d %s" % (time.strftime("%H:%M:%S", time.localtime(now)), now % 1 * 1000, text)
        with open(os.path.join(self.directory, "faults.log"), "a") as file:
            file.write(line + "\n")

    def write_files(self, lines):
        first = self.node(self.nodes[0])
        for host in self.nodes:
            address, port = self.node(host)
            folder = os.path.join(self.directory, "node-" + host)
            os.makedirs(folder)
            text = ["port %d" % port, "bind %s" % address, "protected-mode no", "dir %s" % folder, 'save ""', "appendonly yes",
                    "appendfsync always", "repl-diskless-sync-delay 0", "repl-timeout 5", "repl-ping-replica-period 1",
                    "enable-debug-command yes", *lines]
            if self.is_quorum:
                text += ["tern-durability quorum", "tern-quorum-timeout 2000",
                         "tern-members " + " ".join("%s:%d" % self.node(member) for member in self.nodes)]
            elif self.node(host) != first:
                text.append("replicaof %s %d" % first)
            self.write("node-" + host, text)
        for host in self.sentinels:
            address, port = self.addresses["sentinel", host]
            folder = os.path.join(self.directory, "sentinel-" + host)
            os.makedirs(folder)
            self.write("sentinel-" + host, [
                "port %d" % port, "bind %s" % address, "protected-mode no", "dir %s" % folder,
                "sentinel monitor %s %s %d %d" % (GROUP, first[0], first[1], len(self.sentinels) // 2 + 1),
                "sentinel down-after-milliseconds %s %d" % (GROUP, self.down_after),
                "sentinel failover-timeout %s %d" % (GROUP, self.failover_timeout),
                "sentinel parallel-syncs %s %d" % (GROUP, len(self.nodes) - 1)])

    def write(self, name, lines):
        with open(os.path.join(self.directory, name, "conf"), "w") as file:
            file.write("\n".join(lines) + "\n")

    def start_one(self, kind, host):
        name = "%s-%s" % (kind, host)
        is_member = kind == "node" and self.member is not None
        words = [self.member if is_member else self.program, os.path.join(self.directory, name, "conf")]
        words += [host] if is_member else ["--sentinel"] if kind == "sentinel" else []
        if kind == "node":
            words = self.prefix() + words
        pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) if is_member else {}
        log = os.path.join(self.directory, name + ".log")
        self.processes[kind, host] = spawn(self.network.command(host, words), log, cwd=self.directory, **pipes)
        if is_member:
            self.on_member(host, self.processes[kind, host])
        self.note("start %s, pid %d" % (name, self.processes[kind, host].pid))

    def start(self):
        for kind, host in self.addresses:
            self.start_one(kind, host)

    def signal(self, kind, host, number):
        self.note("%s to %s-%s" % (signal.Signals(number).name, kind, host))
        process = self.processes[kind, host]
        process.send_signal(number)
        if number == signal.SIGKILL:
            process.wait()

    def empty(self, host):
        """Deletes a data node's files, except for its configuration."""
        folder = os.path.join(self.directory, "node-" + host)
        for name in os.listdir(folder):
            path = os.path.join(folder, name)
            if name != "conf":
                shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)

    def running(self, kind, host):
        process = self.processes.get((kind, host))
        return process is not None and process.poll() is None

    def primary(self):
        """The host that all sentinels report as the primary; None if they differ."""
        replies = {tuple(ask(address, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", GROUP)) for address in self.sentinel_addresses()}
        if len(replies) != 1:
            return None
        address, port = replies.pop()
        return self.host_of((address, int(port)))

    def settle(self, timeout=90):
        """Waits until all nodes and sentinels agree. Returns the primary's host; or None, with the reason in `self.why`."""
        end = time.monotonic() + timeout
        self.why = ""
        while time.monotonic() < end:
            try:
                primary = self.primary()
                self.why = self.unsettled(primary)
                if not self.why:
                    return primary
            except (OSError, TypeError, ValueError, KeyError) as error:
                self.why = repr(error)
            time.sleep(0.1)
        self.note("not settled: %s" % self.why)
        return None

    def unsettled(self, primary):
        if primary is None:
            return "the sentinels name different primaries"
        others = len(self.nodes) - 1
        leader = fields(ask(self.node(primary), "INFO", "replication"))
        if leader.get("role") != "master" or leader.get("connected_slaves") != str(others):
            return "primary %s: %s" % (primary, leader)
        if self.is_quorum and leader.get("tern_state") != "leader":
            return "primary %s: %s" % (primary, leader)
        for host in self.nodes:
            if host == primary:
                continue
            info = fields(ask(self.node(host), "INFO", "replication"))
            if info.get("role") != "slave" or info.get("master_link_status") != "up" or info.get("master_host") != self.node(primary)[0] \
                    or info.get("master_port") != str(self.node(primary)[1]) or info.get("master_sync_in_progress") != "0":
                return "replica %s: %s" % (host, info)
            if self.is_quorum and (info.get("tern_state") != "follower" or info.get("tern_trusted") != "1"):
                return "replica %s: %s" % (host, info)
        for address in self.sentinel_addresses():
            state = pairs(ask(address, "SENTINEL", "MASTER", GROUP))
            if state["flags"] != "master" or state["num-other-sentinels"] != str(len(self.sentinels) - 1) or state["num-slaves"] != str(others):
                return "sentinel %s: %s" % (address[0], state)
            for replica in ask(address, "SENTINEL", "REPLICAS", GROUP):
                if pairs(replica)["flags"] != "slave":
                    return "sentinel %s: %s" % (address[0], pairs(replica))
        return ""

    def digests(self, timeout=10):
        """The set of the nodes' digests: only one if they have the same data."""
        end = time.monotonic() + timeout
        while True:
            replies = {str(ask(self.node(host), "DEBUG", "DIGEST", timeout=10)) for host in self.nodes}
            if len(replies) == 1 or time.monotonic() > end:
                return replies
            time.sleep(0.2)

    def stop(self, keep):
        kill(*self.processes.values())
        if keep:
            print("logs, files and the times of the faults are in %s" % self.directory, flush=True)
        else:
            shutil.rmtree(self.directory, ignore_errors=True)


def need_redis_py():
    try:
        import redis  # noqa: F401
    except ImportError:
        sys.exit("redis-py is missing: python3 -m venv .build/python && .build/python/bin/pip install 'redis>=5.1,<9', and start this with "
                 ".build/python/bin/python")


def end_on_signals():
    """Treats SIGTERM and SIGHUP like Ctrl-C, so that all child processes are ended."""
    def stop(number, frame):
        raise KeyboardInterrupt
    signal.signal(signal.SIGTERM, stop)
    signal.signal(signal.SIGHUP, stop)


class PauseGate(threading.Event):
    """Stops threads, or pauses them, between two operations."""

    def __init__(self):
        super().__init__()
        self.open = threading.Event()
        self.busy = 0
        self.lock = threading.Lock()

    def pause(self, timeout=30):
        """Returns true when no operation is in progress. None begins until `open` is set."""
        with self.lock:
            self.open.clear()
        return bool(wait_until(lambda: self.busy == 0, timeout, 0.005))

    def __enter__(self):
        while not self.is_set():
            self.open.wait(0.2)
            with self.lock:
                if self.open.is_set():
                    self.busy += 1
                    return True
        return False

    def __exit__(self, *_):
        # This also happens at the end, without an operation. The count no longer matters then.
        with self.lock:
            self.busy -= 1
