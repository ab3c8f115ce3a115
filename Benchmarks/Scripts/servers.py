"""Starts, measures and stops servers and other child processes, for the scripts in Benchmarks and Tests."""

import atexit
import contextlib
import csv
import ctypes
import glob
import math
import os
import random
import resource
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time

from resp import Client, ReplyError, encode

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
RELEASE_SERVER = os.path.join(ROOT, ".build/plain/release/tern-server")
TEST_SERVER = os.path.join(ROOT, ".build/release/tern-server")
PORTS = range(21000, 22000)
# A server's TLS port and its Redis Cluster bus port are this far above its own.
TLS_OFFSET, BUS_OFFSET = 1000, 10000
LIBC = ctypes.CDLL(None)
TICK = os.sysconf("SC_CLK_TCK")
# A child of the debug or test build creates this file when it violates an invariant.
INVARIANT_LOG = os.path.join(tempfile.gettempdir(), "tern-invariants-%d-%d" % (os.getpid(), time.time()))


def release_server():
    """tern-server, built here in release."""
    script = "set -eo pipefail; . Samples/setup.sh; build_programs release tern-server"
    subprocess.run(["bash", "-c", script], cwd=ROOT, check=True, stdout=sys.stderr)
    return RELEASE_SERVER


def need(program):
    path = shutil.which(program)
    if not path:
        sys.exit("%s is missing: apt-get install redis-tools redis-server" % program)
    return path


def compiled(source, folder, *flags):
    """Compiles a C file of Benchmarks/Clients into `folder`."""
    program = os.path.join(folder, os.path.splitext(source)[0])
    subprocess.run(["cc", "-O2", *flags, "-o", program, os.path.join(ROOT, "Benchmarks/Clients", source)], check=True)
    return program


class Certificate:
    """A server's, which is its own authority, in `folder`."""

    def __init__(self, folder):
        self.file, self.key = os.path.join(folder, "server.crt"), os.path.join(folder, "server.key")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=benchmark", "-keyout", self.key,
                        "-out", self.file], check=True, capture_output=True)

    def options(self, port):
        return ["--tls-port", str(port), "--tls-cert-file", self.file, "--tls-key-file", self.key, "--tls-ca-cert-file", self.file,
                "--tls-auth-clients", "no"]


def add_server_options(parser):
    parser.add_argument("--a", default="", help="the server to compare; tern-server by default, built in release")
    parser.add_argument("--b", default="", help="the server to compare with; redis-server by default")
    parser.add_argument("--options", default="", help="for both servers, as on their command lines")


def servers_of(arguments, several=False):
    """Their paths and names. With `several`, --b may have more than one, with commas between them."""
    a = os.path.abspath(arguments.a) if arguments.a else release_server()
    peers = [os.path.abspath(b) if os.sep in b else need(b or "redis-server") for b in (arguments.b.split(",") if several else [arguments.b])]
    for path in (a, *peers):
        if not os.access(path, os.X_OK):
            sys.exit("%s is not a program" % path)
    return (a, *peers), names_of(a, *peers)


def names_of(*paths):
    names = [os.path.basename(path).removesuffix("-server") for path in paths]
    return names if len(set(names)) == len(names) else [chr(ord("A") + i) for i in range(len(names))]


def title_of(paths):
    """Says what the ratios of a table are."""
    names = names_of(*paths)
    peers = " and ".join("%s %s" % (name, version_of(path)) for name, path in zip(names[1:], paths[1:]))
    return "%s / %s%s" % (names[0], "the better of " if len(paths) > 2 else "", peers)


def version_of(path):
    text = subprocess.run([path, "--version"], capture_output=True, text=True).stdout
    words = [word[2:] for word in text.split() if word.startswith("v=")]
    return words[0] if words else text.strip()


def machine():
    model = next((line.split(":", 1)[1].strip() for line in open("/proc/cpuinfo") if line.startswith("model name")), "unknown processor")
    return "%s, %d cores, Linux %s" % (model, os.cpu_count(), os.uname().release)


def raise_file_limit():
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    return hard


def exit_on_sigterm():
    """Turns SIGTERM into SystemExit, so that servers are stopped and their directories removed."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def die_with_parent():
    """Runs in a child before exec. The child is killed when this script exits, for whatever reason."""
    if sys.platform == "linux":
        LIBC.prctl(1, signal.SIGKILL)


@atexit.register
def fail_after_violations():
    """Fails the script if a child has violated an invariant. An exit handler can change the status only by ending the process."""
    if os.path.exists(INVARIANT_LOG):
        with open(INVARIANT_LOG) as file:
            print(file.read(), end="", flush=True)
        os.remove(INVARIANT_LOG)
        os._exit(1)


def spawn(words, log=os.devnull, **options):
    """Starts a program, and appends its output to the file `log`. Call it on the main thread: the child is killed when the calling thread ends."""
    with open(log, "ab") as file:
        options = {"stdin": subprocess.DEVNULL, "stdout": file, "stderr": file, **options}
        options["env"] = dict(options.get("env") or os.environ, TERN_INVARIANT_LOG=INVARIANT_LOG)
        return subprocess.Popen([str(word) for word in words], preexec_fn=die_with_parent, **options)


def kill(*processes):
    for process in processes:
        process.kill()
    for process in processes:
        process.wait()


def output_of(words, **options):
    """Runs a program, which must succeed, and returns its standard output."""
    return subprocess.run([str(word) for word in words], check=True, stdout=subprocess.PIPE, text=True, preexec_fn=die_with_parent, **options).stdout


def children_cpu():
    """Seconds of all child processes that have ended. Running servers do not count."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def wait_until(condition, timeout=math.inf, interval=0.05, error=None, ignoring=()):
    """Polls `condition`, and returns its first true value. An exception of the types in `ignoring` counts as false.

    After `timeout` seconds, raises `error`, or returns None if there is none."""
    deadline = time.monotonic() + timeout
    while True:
        try:
            if value := condition():
                return value
        except ignoring:
            pass
        if time.monotonic() > deadline:
            if error:
                raise error
            return None
        time.sleep(interval)


def free_port(choices=PORTS, offsets=(0,)):
    """One of `choices`, such that it is free on loopback at each of the offsets. The choice 0 stands for an ephemeral port."""
    for port in random.sample(choices, len(choices)):
        try:
            for offset in offsets:
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", port + offset))
                    port = port or probe.getsockname()[1]
            return port
        except OSError:
            pass
    sys.exit("there are no free ports")


class Server:
    """A server on loopback, and `client`, a connection to it. `options` override the defaults.

    It has a temporary directory unless one is given. A `meter` of locks.py ends with the server. A start polls every `interval` seconds."""

    def __init__(self, path, options=(), appends=False, meter=None, certificate=None, directory=None, port=None, timeout=600, interval=0.02):
        self.path, self.meter, self.timeout, self.interval = path, meter, timeout, interval
        self.port = port or free_port(offsets=(0, TLS_OFFSET, BUS_OFFSET))
        self.tls_port = self.port + TLS_OFFSET
        self.is_temporary = directory is None
        self.directory = directory or tempfile.mkdtemp(prefix="tern-benchmark-")
        self.options = ["--port", self.port, "--bind", "127.0.0.1", "--dir", self.directory, "--save", "", "--appendonly", "yes" if appends else "no",
                        # Stated for both sides, since Tern's default is `always`.
                        "--appendfsync", "everysec",
                        "--protected-mode", "no", "--maxclients", "12000", "--repl-diskless-sync-delay", "0",
                        *(certificate.options(self.tls_port) if certificate else []), *options]
        self.start()

    def start(self, *options):
        """Also restarts it after `kill`, with further options. Returns when it has loaded its data, which took `start_seconds`."""
        log, began = os.path.join(self.directory, "log"), time.monotonic()
        self.process = spawn([self.path, *self.options, *options], log, env=self.meter.environment if self.meter else None)
        is_over = wait_until(lambda: self.process.poll() is not None or self.answers(), self.timeout, self.interval, ignoring=(OSError, ReplyError))
        self.start_seconds = time.monotonic() - began
        if not is_over or self.process.poll() is not None:
            with open(log, errors="replace") as file:
                problem = "%s does not start (status %s); the end of its log:\n%s" % (self.path, self.process.poll(), file.read()[-4000:])
            self.stop()
            sys.exit(problem)
        self.client = Client(self.port)

    def answers(self):
        with Client(self.port, 5) as client:
            return client("PING") == "PONG"

    def kill(self):
        kill(self.process)

    def stop(self):
        self.kill()
        if self.is_temporary:
            shutil.rmtree(self.directory, ignore_errors=True)
        if self.meter:
            self.meter.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def is_linked(self):
        return self.client.info("replication").get("master_link_status") == "up"

    def follow(self, primary):
        """Becomes a replica, and waits until its link is up."""
        self.client("REPLICAOF", "127.0.0.1", primary.port)
        wait_until(self.is_linked)

    def fill(self, count, value=b"a value of 24 bytes here"):
        """Sets `count` keys, named as redis-benchmark and pipeline.c name them."""
        self.client.pipeline(encode("SET", b"key:%012d" % i, value) for i in range(count))

    def cpu(self, children=False):
        """Seconds of all its threads, in user and in system mode, by ticks of 10 ms. `children` adds the forks that have ended."""
        with open("/proc/%d/stat" % self.process.pid) as stat:
            fields = stat.read().rsplit(")", 1)[1].split()
        return sum(map(int, fields[11:15 if children else 13])) / TICK

    def cpu_nanoseconds(self):
        """More precise than `cpu`, but counts only the threads that still exist."""
        total = 0
        for path in glob.glob("/proc/%d/task/*/schedstat" % self.process.pid):
            with contextlib.suppress(OSError), open(path) as file:
                total += int(file.read().split()[0])
        return total

    def memory(self):
        """Bytes of the process and its forks, with shared pages counted once (Pss)."""
        pids, total = [self.process.pid], 0
        with contextlib.suppress(OSError), open("/proc/%d/task/%d/children" % (pids[0], pids[0])) as file:
            pids += map(int, file.read().split())
        for pid in pids:
            # A fork may end at any time.
            with contextlib.suppress(OSError), open("/proc/%d/smaps_rollup" % pid) as file:
                total += sum(int(line.split()[1]) * 1024 for line in file if line.startswith("Pss:"))
        return total

    def resident(self):
        with open("/proc/%d/status" % self.process.pid) as status:
            return next(int(line.split()[1]) * 1024 for line in status if line.startswith("VmRSS"))

    def empty(self):
        """FLUSHALL, and the time that a server takes to give the memory back."""
        self.client("FLUSHALL")
        before = None
        for _ in range(50):
            time.sleep(0.2)
            used = int(self.client.info("memory")["used_memory"])
            if before is not None and before - used < 1 << 16:
                return
            before = used


class Servers(list):
    """Servers that are stopped together, at the latest at the end of a `with` block."""

    def start(self, *arguments, **options):
        self.append(Server(*arguments, **options))
        return self[-1]

    def stop(self):
        while self:
            self.pop().stop()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()


class RedisCluster:
    """Primaries without replicas, which share the slots evenly. They are started in `group`."""

    def __init__(self, group, count, program=None):
        self.group, self.program, self.members = group, program or need("redis-server"), []
        for number in range(count):
            self.start().client("CLUSTER", "ADDSLOTSRANGE", number * 16384 // count, (number + 1) * 16384 // count - 1)
        self.address = "127.0.0.1:%d" % self.members[0].port
        self.await_agreement()

    def start(self):
        member = self.group.start(self.program, ["--cluster-enabled", "yes"])
        member.client("CLUSTER", "SET-CONFIG-EPOCH", len(self.members) + 1)
        if self.members:
            self.members[0].client("CLUSTER", "MEET", "127.0.0.1", member.port)
        self.members.append(member)
        return member

    def await_agreement(self):
        formed = ["cluster_state:ok", "cluster_known_nodes:%d" % len(self.members)]
        wait_until(lambda: all(line.encode() in member.client("CLUSTER", "INFO").split() for member in self.members for line in formed))

    def grow(self, keys):
        """Adds a primary, and moves the slots of these keys there, as an operator's tools do."""
        member = self.start()
        self.await_agreement()
        target = member.client("CLUSTER", "MYID")
        for slot in {member.client("CLUSTER", "KEYSLOT", key) for key in keys}:
            source = next(other for other in self.members if other.client("CLUSTER", "COUNTKEYSINSLOT", slot))
            member.client("CLUSTER", "SETSLOT", slot, "IMPORTING", source.client("CLUSTER", "MYID"))
            source.client("CLUSTER", "SETSLOT", slot, "MIGRATING", target)
            while names := source.client("CLUSTER", "GETKEYSINSLOT", slot, 10):
                source.client("MIGRATE", "127.0.0.1", member.port, "", 0, 5000, "KEYS", *names)
            for other in [member, source] + self.members:
                other.client("CLUSTER", "SETSLOT", slot, "NODE", target)
        return member


def write_report(out, name, text, columns, rows):
    """Prints a table, and writes it and its figures (Markdown, CSV) into the folder `out` if there is one. Returns whether there is."""
    print(text)
    if not out:
        return False
    os.makedirs(out, exist_ok=True)
    with open(os.path.join(out, name + ".md"), "w") as file:
        file.write(text + "\n")
    with open(os.path.join(out, name + ".csv"), "w", newline="") as file:
        csv.writer(file).writerows([columns] + list(rows))
    return True


def quantile(ascending, q):
    return ascending[min(len(ascending) - 1, int(len(ascending) * q))]


def spread(values):
    """The median, the least and the greatest."""
    return statistics.median(values), min(values), max(values)


def spread_text(values, digits=2):
    return "%.*f (%.*f-%.*f)" % (digits, statistics.median(values), digits, min(values), digits, max(values))
