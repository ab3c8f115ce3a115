"""A TCP proxy that cuts requests at random bytes, as a network may, and the places in a cluster that it can lead to."""

import contextlib
import itertools
import os
import random
import socket
import sys
import threading
import time
from typing import Any, Sequence

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "Faults"))
import lab

PLACES = ("leader", "follower", "spread")


def targets(cluster: lab.Cluster, place: str) -> list[lab.Address]:
    """The members that get the connections, by their roles at this moment."""
    leader = cluster.node(cluster.leader())
    followers = [address for address in cluster.node_addresses() if address != leader]
    return {"leader": [leader], "follower": followers[:1], "spread": [*followers, leader]}[place]


class Proxy:
    """Listens on loopback at `port`, and gives each connection to the next of `addresses` that accepts it, or else to one of `spares`.

    The seed decides the cuts within each block of bytes that arrives. The blocks themselves depend on timing."""

    def __init__(self, addresses: Sequence[lab.Address], seed: int, spares: Sequence[lab.Address] = ()) -> None:
        self.addresses, self.seed, self.spares = addresses, seed, spares
        self.listener = socket.create_server(("127.0.0.1", 0), backlog=512)
        self.port: int = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def __enter__(self) -> "Proxy":
        return self

    def __exit__(self, *_: Any) -> None:
        # Only a shutdown wakes the thread that waits in accept.
        with self.listener, contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            for number in itertools.count():
                threading.Thread(target=self.serve, args=(self.listener.accept()[0], number), daemon=True).start()

    def connect(self, number: int) -> socket.socket:
        turn = number % len(self.addresses)
        for address in (*self.addresses[turn:], *self.addresses[:turn], *self.spares):
            with contextlib.suppress(OSError):
                return socket.create_connection(address)
        raise ConnectionRefusedError

    def serve(self, client: socket.socket, number: int) -> None:
        with contextlib.suppress(OSError), client, self.connect(number) as server:
            for end in client, server:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            requests = threading.Thread(target=pass_requests, args=(client, server, random.Random(f"{self.seed}:{number}")), daemon=True)
            requests.start()
            with contextlib.suppress(OSError):
                while data := server.recv(1 << 16):
                    client.sendall(data)
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_RDWR)
            requests.join()


def pass_requests(client: socket.socket, server: socket.socket, rng: random.Random) -> None:
    with contextlib.suppress(OSError):
        while data := client.recv(1 << 16):
            start = 0
            for cut in sorted(rng.randrange(len(data)) for _ in range(rng.choice([0, 1, 1, 3]))):
                server.sendall(data[start:cut])
                start = cut
                # Without a pause, the server would usually read both parts at once.
                time.sleep(rng.choice([0.0001, 0.0001, 0.001]))
            server.sendall(data[start:])
    with contextlib.suppress(OSError):
        server.shutdown(socket.SHUT_WR)
