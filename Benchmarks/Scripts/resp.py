"""The RESP2 client of the scripts in Benchmarks and Tests. Unlike redis-py, it needs no installation, never retries, and costs little."""

import itertools
import socket


class ReplyError(RuntimeError):
    """An error reply of the server."""


def encode(*words):
    parts = [b"*%d\r\n" % len(words)]
    for word in words:
        word = word if isinstance(word, bytes) else str(word).encode()
        parts.append(b"$%d\r\n%s\r\n" % (len(word), word))
    return b"".join(parts)


class Client:
    """A connection to `address`, which is (host, port) or a port on loopback. Call it with the words of a command.

    Bulk strings are bytes, or str if `decodes`. An error reply is raised, or returned as a ReplyError unless `raises`."""

    def __init__(self, address, timeout=600, decodes=False, raises=True):
        self.decodes, self.raises = decodes, raises
        self.socket = socket.create_connection(("127.0.0.1", address) if isinstance(address, int) else address, timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.file = self.socket.makefile("rb")

    def reply(self):
        line = self.file.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        kind, rest = line[:1], line[1:-2]
        if kind == b"+":
            return rest.decode(errors="replace")
        if kind == b":":
            return int(rest)
        if kind == b"$":
            return None if rest == b"-1" else self.bulk(int(rest))
        if kind == b"*":
            return None if rest == b"-1" else [self.reply() for _ in range(int(rest))]
        if kind != b"-":
            raise ConnectionError("not RESP2: %r" % line)
        error = ReplyError(rest.decode(errors="replace"))
        if self.raises:
            raise error
        return error

    def bulk(self, count):
        data = self.file.read(count + 2)
        if len(data) < count + 2:
            raise ConnectionError("the server closed the connection")
        return data[:-2].decode(errors="replace") if self.decodes else data[:-2]

    def __call__(self, *words):
        self.socket.sendall(encode(*words))
        return self.reply()

    def batch(self, requests):
        """Sends a list of encoded requests in one write, and returns their replies."""
        self.socket.sendall(b"".join(requests))
        return [self.reply() for _ in requests]

    def pipeline(self, requests, depth=200):
        """Sends encoded requests, `depth` at a time, and discards the replies."""
        requests = iter(requests)
        while batch := list(itertools.islice(requests, depth)):
            self.batch(batch)

    def info(self, section):
        return fields(self("INFO", section))

    def close(self):
        self.file.close()
        self.socket.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


def ask(address, *words, timeout=1.0, password=None):
    """Sends one command on a new connection. Strings are decoded, and an error reply is returned."""
    with Client(address, timeout, decodes=True, raises=False) as client:
        if password:
            client("AUTH", password)
        return client(*words)


def fields(reply):
    """The reply of INFO as a dictionary; empty if the reply is not a string."""
    text = reply.decode() if isinstance(reply, bytes) else reply if isinstance(reply, str) else ""
    return dict(line.split(":", 1) for line in text.split("\r\n") if ":" in line)


def pairs(reply):
    """An array of alternating names and values as a dictionary; empty if the reply is not an array."""
    return dict(zip(reply[::2], reply[1::2])) if isinstance(reply, list) else {}
