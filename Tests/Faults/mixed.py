"""A steady load of mixed commands for rounds.py, from a client that is fast enough to measure latencies (Benchmarks/mixed.c)."""
import collections, subprocess, threading
import lab  # Also puts Benchmarks on the import path.
from resp import ask
from servers import compiled


class MixedLoad:
    """Sends `rate` requests a second from `host` to the node that most sentinels name."""

    def __init__(self, network, cluster, host, rate):
        self.network, self.cluster = network, cluster
        self.process = subprocess.Popen(network.command(host, [compiled("mixed.c", cluster.directory), str(rate)]),
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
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
                if primary is not None and not self.is_paused:
                    self.process.stdin.write("%s %d\n" % self.cluster.node(primary))

    def resume(self):
        self.is_paused = False

    def pause(self):
        with self.lock:
            self.is_paused = True
            self.process.stdin.write("pause\n")

    def stop(self):
        """Returns the results, in words."""
        self.is_over.set()
        self.thread.join()
        figures = [int(word) for word in self.process.communicate(timeout=30)[0].split()]
        if not figures:
            return "the client has failed"
        return "%d answered, %d refused, %d not answered; p50 %.2f ms, p99 %.2f ms, p99.9 %.2f ms" % (
            *figures[:3], *(microseconds / 1000 for microseconds in figures[3:]))
