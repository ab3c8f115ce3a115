"""Three zones on one machine. Each is a network namespace whose only link leads to Clients/relay.c, which delays every packet alike."""

import contextlib
import fcntl
import functools
import os
import struct
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import NamedTuple

from servers import LIBC, compiled, kill, spawn

NAMES: tuple[str, ...] = ("n1", "n2", "n3")
CLONE_NEWNET, TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x40000000, 0x400454CA, 0x1, 0x1000
OWN_NAMESPACE: str = "/proc/thread-self/ns/net"
PROGRAMS = tempfile.TemporaryDirectory(prefix="tern-programs-")
# PostgreSQL runs as another user, and preloads a library from here.
os.chmod(PROGRAMS.name, 0o755)


@functools.cache
def program(source: str, *flags: str) -> str:
    return str(compiled(source, PROGRAMS.name, *flags))


def require(status: int) -> None:
    if status != 0:
        sys.exit("zones need the right to create network namespaces: run this as root")


@contextlib.contextmanager
def restoring_namespace() -> Iterator[None]:
    with open(OWN_NAMESPACE) as original:
        try:
            yield
        finally:
            require(LIBC.setns(original.fileno(), CLONE_NEWNET))


class Host(NamedTuple):
    address: str = "127.0.0.1"
    namespace: int | None = None  # A descriptor. Without a name, a namespace cannot outlive its processes.


class Zones:
    """Can be the network of a `lab.Cluster`. Unless `are_apart`, all hosts are on loopback. The zones end with `stack`."""

    def __init__(self, stack: contextlib.ExitStack, are_apart: bool) -> None:
        self.hosts: dict[str, Host] = dict.fromkeys(NAMES, Host())
        self.setup_error: str | None = None if are_apart else "not wanted"
        self.relay: subprocess.Popen[bytes] | None = None
        if are_apart:
            devices: list[int] = [self.create(name, f"10.78.0.{number}", stack) for number, name in enumerate(NAMES, 1)]
            # A real network does not wait for the servers' cores.
            words: list[object] = ["nice", "-n", "-20", program("relay.c"), *devices]
            self.relay = spawn(words, stdin=subprocess.PIPE, stderr=None, bufsize=0, pass_fds=devices)
            stack.callback(kill, self.relay)

    def create(self, name: str, address: str, stack: contextlib.ExitStack) -> int:
        """Returns the descriptor of the zone's device."""
        with restoring_namespace():
            require(LIBC.unshare(CLONE_NEWNET))
            self.hosts[name] = Host(address, stack.enter_context(open(OWN_NAMESPACE)).fileno())
            device: int = stack.enter_context(open("/dev/net/tun", "r+b", buffering=0)).fileno()
            os.set_blocking(device, False)
            fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", b"relay", IFF_TUN | IFF_NO_PI).ljust(40, b"\0"))
            for line in ("link set lo up", "link set relay up mtu 9000 txqueuelen 4096", f"address add {address}/29 dev relay"):
                subprocess.run(["ip", *line.split()], check=True)
            return device

    def set_round_trip(self, milliseconds: float) -> None:
        if self.relay and self.relay.stdin:
            self.relay.stdin.write(struct.pack("q", round(milliseconds * 1e6 / 2)))

    def command(self, name: str, words: list[object]) -> list[object]:
        namespace: int | None = self.hosts[name].namespace
        return words if namespace is None else ["nsenter", f"--net=/proc/{os.getpid()}/fd/{namespace}", *words]

    @contextlib.contextmanager
    def inside(self, name: str = NAMES[0]) -> Iterator[None]:
        """Sockets and processes that the block creates belong to that zone."""
        with contextlib.ExitStack() as stack:
            if (namespace := self.hosts[name].namespace) is not None:
                stack.enter_context(restoring_namespace())
                require(LIBC.setns(namespace, CLONE_NEWNET))
            yield
