"""The launcher of clusters for the scripts in Tests and Benchmarks, and a network of namespaces on one machine to run them in.

Each host is a network namespace with one link to a router, which is a namespace too. A cut is a routing rule that silently drops packets
from one host to another, so it can be one-way. Without the right to create namespaces, or without iproute2, all hosts are 127.0.0.1 with
different ports, and nothing can be cut.
"""
import ctypes, os, shutil, signal, subprocess, sys, tempfile, threading, time
from typing import Any, Callable, Optional, Sequence
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../Benchmarks/Scripts"))
from resp import ask, fields, pairs
from servers import free_port, kill, spawn, wait_until

GROUP = "mymaster"
PLAIN_MODES = ("layout", "embedded")
QUORUM_MODES = ("quorum", "swift", *PLAIN_MODES)
MODES = (*QUORUM_MODES, "async", "redis")
Address = tuple[str, int]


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
            ip("netns", "add", self.router)
            self.namespaces.append(self.router)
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
    """Data nodes of `program`, each on a host of `network`, or on loopback without one. The modes:

      quorum      tern-join and tern-forward: the members elect their leader, and clients may use any of them
      swift       the same, but the nodes run in `member`, a Swift program whose own tasks write and read (Tests/Processes/Member)
      layout      a primary and its replicas, with sentinels in processes of their own, from Redis's directives alone
      embedded    the same, but the nodes run in `member`
      async       like layout, with tern-durability async
      redis       the same, where `program` is redis-server or Valkey

    The sentinels run on the hosts `sentinels`, or beside the nodes. `down_after` is also the members' election timeout, in milliseconds.
    On loopback the nodes, and then the sentinels, have consecutive ports from `base`. `lines` override the nodes' directives.
    A `with` block starts the cluster, and stops it. The files stay if the block fails, or with `keep`."""

    def __init__(self, program: str, mode: str = "quorum", *, network: Optional[Network] = None, nodes: Sequence[str] = ("n1", "n2", "n3"),
                 sentinels: Sequence[str] = (), down_after: int = 1500, failover_timeout: int = 3000, base: Optional[int] = None,
                 lines: Sequence[str] = (), password: Optional[str] = None, member: Optional[str] = None, keep: bool = False) -> None:
        self.program, self.mode, self.member, self.password, self.keep = program, mode, member, password, keep
        self.network = network or Network(nodes, namespaces=False)
        # Called with the host and the process for each start of a `member`.
        self.on_member: Callable[[str, subprocess.Popen], None] = lambda host, process: None
        # Called for each start of a data node. Returns the words to put before its command, such as `env`.
        self.prefix: Callable[[], list[str]] = list
        self.is_quorum = mode in QUORUM_MODES
        self.nodes = list(nodes)
        self.sentinels = [] if mode in ("quorum", "swift") else list(sentinels or nodes)
        self.down_after, self.failover_timeout = down_after, failover_timeout
        self.directory = tempfile.mkdtemp(prefix="tern-lab-%s-" % mode)
        self.processes = {}
        keys = [("node", host) for host in self.nodes] + [("sentinel", host) for host in self.sentinels]
        if self.network.setup_error:
            base = base or free_port(range(24000, 25000, 10), offsets=range(len(keys)))
            ports = range(base, base + len(keys))
        else:
            ports = [6379 if kind == "node" else 26379 for kind, _ in keys]
        self.addresses = {(kind, host): (self.network.hosts[host].address, port) for (kind, host), port in zip(keys, ports)}
        self.write_files(lines)

    def __enter__(self) -> "Cluster":
        self.start()
        return self

    def __exit__(self, failure: Optional[type], *_: Any) -> None:
        self.stop(self.keep or failure is not None)

    def ask(self, host: str, *words: Any, timeout: float = 5) -> Any:
        return ask(self.node(host), *words, timeout=timeout, password=self.password)

    def node_addresses(self) -> list[Address]:
        return [self.node(host) for host in self.nodes]

    def node(self, host):
        return self.addresses["node", host]

    def sentinel_addresses(self):
        return [self.addresses["sentinel", host] for host in self.sentinels]

    def host_of(self, address):
        return next((host for host in self.nodes if self.node(host) == address), None)

    def redis_py(self, turn: int, sentinels: Sequence[Address], **options: Any) -> Any:
        """A redis-py client with short timeouts and no retries. It asks `sentinels` for the primary, or else uses member number `turn`."""
        import redis.backoff, redis.retry, redis.sentinel
        once = dict(retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0))
        options.update(socket_timeout=1.0, socket_connect_timeout=0.5, **once)
        if not sentinels:
            return redis.Redis(*self.node(self.nodes[turn % len(self.nodes)]), **options)
        lookup = dict(socket_timeout=0.3, socket_connect_timeout=0.3, **once)
        return redis.sentinel.Sentinel(sentinels, sentinel_kwargs=lookup, **options).master_for(GROUP)

    def note(self, text):
        now = time.time()
        line = "%s.%03d %s" % (time.strftime("%H:%M:%S", time.localtime(now)), now % 1 * 1000, text)
        with open(os.path.join(self.directory, "faults.log"), "a") as file:
            file.write(line + "\n")

    def write_files(self, lines: Sequence[str]) -> None:
        first = self.node(self.nodes[0])
        members = " ".join("%s:%d" % address for address in self.node_addresses())
        for host in self.nodes:
            text = ['save ""', "appendonly yes", "appendfsync always", "repl-diskless-sync-delay 0", "enable-debug-command yes"]
            if self.password:
                text += ["requirepass " + self.password, "masterauth " + self.password]
            if not self.sentinels:
                text += ["tern-join " + members, "tern-size %d" % len(self.nodes), "tern-forward yes", "tern-election-timeout %d" % self.down_after]
            elif self.node(host) != first:
                text.append("replicaof %s %d" % first)
            if self.mode == "async":
                text.append("tern-durability async")
            self.write("node", host, [*text, *lines])
        for host in self.sentinels:
            self.write("sentinel", host, [
                "sentinel monitor %s %s %d %d" % (GROUP, first[0], first[1], len(self.sentinels) // 2 + 1),
                "sentinel down-after-milliseconds %s %d" % (GROUP, self.down_after),
                "sentinel failover-timeout %s %d" % (GROUP, self.failover_timeout),
                "sentinel parallel-syncs %s %d" % (GROUP, len(self.nodes) - 1),
                *(["sentinel auth-pass %s %s" % (GROUP, self.password)] if self.password else [])])

    def write(self, kind: str, host: str, lines: Sequence[str]) -> None:
        address, port = self.addresses[kind, host]
        folder = os.path.join(self.directory, "%s-%s" % (kind, host))
        os.makedirs(folder)
        with open(os.path.join(folder, "conf"), "w") as file:
            print("port %d" % port, "bind " + address, "protected-mode no", 'dir "%s"' % folder, *lines, sep="\n", file=file)

    def start_one(self, kind: str, host: str, *options: str) -> None:
        name = "%s-%s" % (kind, host)
        is_member = kind == "node" and self.member is not None
        words = [self.member if is_member else self.program, os.path.join(self.directory, name, "conf")]
        words += [host] if is_member else ["--sentinel"] if kind == "sentinel" else options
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

    def signal(self, kind: str, host: str, number: int) -> None:
        """After SIGKILL or SIGTERM, waits until the process has ended."""
        self.note("%s to %s-%s" % (signal.Signals(number).name, kind, host))
        process = self.processes[kind, host]
        process.send_signal(number)
        if number in (signal.SIGKILL, signal.SIGTERM):
            process.wait(60)

    def hand_over(self, number: int, *options: str) -> Any:
        """Asks a sentinel, or else a member, for a planned failover. `number` chooses it; `options` are those of SENTINEL FAILOVER."""
        if self.sentinels:
            return ask(self.sentinel_addresses()[number], "SENTINEL", "FAILOVER", GROUP, *options, timeout=30)
        return self.ask(self.nodes[number], "TERN", "HANDOVER", timeout=30)

    def empty(self, host):
        """Deletes a data node's files, except for its configuration."""
        folder = os.path.join(self.directory, "node-" + host)
        for name in os.listdir(folder):
            path = os.path.join(folder, name)
            if name != "conf":
                shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)

    def primary(self) -> Optional[str]:
        """The host that all sentinels report as the primary, or else the only member that claims to lead; None if they differ."""
        if not self.sentinels:
            leaders = [host for host in self.nodes if self.replication(host).get("tern_state") == "leader"]
            return leaders[0] if len(leaders) == 1 else None
        replies = {tuple(ask(address, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", GROUP)) for address in self.sentinel_addresses()}
        if len(replies) != 1:
            return None
        address, port = replies.pop()
        return self.host_of((address, int(port)))

    def replication(self, host: str) -> dict[str, str]:
        """INFO replication; empty if the node does not answer."""
        try:
            return fields(self.ask(host, "INFO", "replication"))
        except OSError:
            return {}

    def leader(self) -> str:
        """Like `settle`, but a failure ends the program."""
        return self.settle() or sys.exit("%s does not settle: %s" % (self.program, self.why))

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
            return "there is no agreement on the primary"
        others = len(self.nodes) - 1
        leader = self.replication(primary)
        if leader.get("role") != "master" or leader.get("connected_slaves") != str(others):
            return "primary %s: %s" % (primary, leader)
        if self.is_quorum and leader.get("tern_state") != "leader":
            return "primary %s: %s" % (primary, leader)
        if self.mode in PLAIN_MODES and self.is_quorum and leader.get("tern_members", "").count(",") != others:
            return "primary %s: %s" % (primary, leader)
        for host in self.nodes:
            if host == primary:
                continue
            info = self.replication(host)
            if info.get("role") != "slave" or info.get("master_link_status") != "up" or info.get("master_host") != self.node(primary)[0] \
                    or info.get("master_port") != str(self.node(primary)[1]) or info.get("master_sync_in_progress") != "0":
                return "replica %s: %s" % (host, info)
            if self.is_quorum and (info.get("tern_state") != "follower" or info.get("tern_trusted") != "1"):
                return "replica %s: %s" % (host, info)
        if not self.sentinels:
            diagnosis = self.ask(primary, "TERN", "DOCTOR")
            # Voters that were told not to sync are never SAFE.
            return "" if isinstance(diagnosis, list) and "takes writes, and it can lose" in diagnosis[0] else str(diagnosis)
        for address in self.sentinel_addresses():
            state = pairs(ask(address, "SENTINEL", "MASTER", GROUP))
            if state["flags"] != "master" or state["num-other-sentinels"] != str(len(self.sentinels) - 1) or state["num-slaves"] != str(others):
                return "sentinel %s: %s" % (address[0], state)
            for replica in map(pairs, ask(address, "SENTINEL", "REPLICAS", GROUP)):
                if replica["flags"] != "slave":
                    return "sentinel %s: %s" % (address[0], replica)
        return ""

    def digests(self, timeout=10):
        """The set of the nodes' digests: only one if they have the same data."""
        end = time.monotonic() + timeout
        while True:
            replies = {str(self.ask(host, "DEBUG", "DIGEST", timeout=10)) for host in self.nodes}
            if len(replies) == 1 or time.monotonic() > end:
                return replies
            time.sleep(0.2)

    def data_alarms(self) -> list[str]:
        """The log lines with which the members' own comparison has reported different data."""
        alarms: list[str] = []
        for name in sorted(name for name in os.listdir(self.directory) if name.endswith(".log")):
            with open(os.path.join(self.directory, name), errors="replace") as log:
                alarms += [line.strip() for line in log if "ALARM: the members' data differ" in line]
        return alarms

    def stop(self, keep):
        kill(*self.processes.values())
        if alarms := self.data_alarms():
            sys.exit("\n".join([*alarms, "The members' data have differed. The files are in " + self.directory]))
        if keep:
            print("logs, files and the times of the faults are in %s" % self.directory, flush=True)
        else:
            shutil.rmtree(self.directory, ignore_errors=True)


def fault_lines(mode: str) -> list[str]:
    """Directives that let nodes give up on a silent peer within one round of faults."""
    return ["repl-timeout 5", "repl-ping-replica-period 1"] + (["tern-quorum-timeout 2000"] if mode in QUORUM_MODES and mode not in PLAIN_MODES else [])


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
