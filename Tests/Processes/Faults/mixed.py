"""A steady load of mixed commands for rounds.py, from a client that is fast enough to measure latencies (Benchmarks/Clients/mixed.c)."""
import collections, subprocess, threading
import lab  # Also puts Benchmarks on the import path.
from resp import ask
from servers import compiled

PRIMARY = "the primary"


class MixedLoad:
    """Sends `rate` requests a second from `host`: to the node that most sentinels name, or without sentinels in equal shares to all members."""

    def __init__(self, network: lab.Network, cluster: lab.Cluster, host: str, rate: int) -> None:
        self.network, self.cluster = network, cluster
        targets = [PRIMARY] if cluster.sentinels else cluster.nodes
        words = network.command(host, [compiled("mixed.c", cluster.directory), str(max(1, rate // len(targets)))])
        self.processes = {target: subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) for target in targets}
        self.lock = threading.Lock()
        self.is_paused = True
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.follow, daemon=True)
        self.thread.start()

    def named_primary(self):
        votes = collections.Counter()
        for sentinel in self.cluster.sentinel_addresses():
            try:
                address, port = ask(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", lab.GROUP, timeout=0.3)
                votes[self.cluster.host_of((address, int(port)))] += 1
            except (OSError, TypeError, ValueError):
                pass  # It is down.
        return votes.most_common(1)[0][0] if votes else None

    def follow(self):
        self.network.enter("control")
        while not self.is_over.wait(0.2):
            primary = self.named_primary()
            with self.lock:
                for target, process in self.processes.items():
                    host = primary if target == PRIMARY else target
                    if host is not None and not self.is_paused:
                        process.stdin.write("%s %d\n" % self.cluster.node(host))

    def resume(self):
        self.is_paused = False

    def pause(self):
        with self.lock:
            self.is_paused = True
            for process in self.processes.values():
                process.stdin.write("pause\n")

    def stop(self) -> list[str]:
        """Returns the results for each target, in words."""
        self.is_over.set()
        self.thread.join()
        return ["on %s: %s" % (target, self.result(process)) for target, process in self.processes.items()]

    def result(self, process: subprocess.Popen) -> str:
        figures = [int(word) for word in process.communicate(timeout=30)[0].split()]
        if not figures:
            return "the client has failed"
        return "%d answered, %d refused, %d not answered; p50 %.2f ms, p99 %.2f ms, p99.9 %.2f ms" % (
            *figures[:3], *(microseconds / 1000 for microseconds in figures[3:]))
