"""Random pipelines of reads, writes, transactions and scripts, whose replies must be those of a single node."""

import contextlib
import random
from typing import Any

import redis

from differences import differs

Command = tuple[Any, ...]

# Words that begin with $ are filled in by `command`. No reply depends on the time or on chance.
READS = [
    "GET $string", "GET $string", "MGET $string $string $string", "STRLEN $string", "GETRANGE $string 1 $number", "GET $counter",
    "EXISTS $string $list", "TYPE $any", "LRANGE $list -3 -1", "LLEN $list", "HGET $hash $member", "HGETALL $hash", "SMEMBERS $set",
    "SISMEMBER $set $member", "ZRANGE $ranking 0 -1 WITHSCORES", "XLEN $stream", "DBSIZE", "KEYS list:*", "ECHO $value", "PING",
    "EVAL_RO return(redis.call('GET',KEYS[1])) 1 $string", "LLEN $any", "GET",
]
WRITES = [
    "SET $string $value", "SET $string $value NX", "SET $string $value XX GET", "SET $string $value EX 86400", "APPEND $string $member",
    "MSET $string $value $string $value", "GETDEL $string", "DEL $any", "INCRBY $counter $number", "INCR $any", "RPUSH $list $value $member",
    "LPOP $list", "LMOVE $list $list LEFT RIGHT", "HSET $hash $member $value", "HDEL $hash $member", "SADD $set $member $member",
    "SREM $set $member", "ZADD $ranking $number $member", "ZPOPMIN $ranking", "XADD $stream 1-* n $number", "COPY $string $string REPLACE",
    "EVAL return(redis.call('INCRBY',KEYS[1],ARGV[1])) 1 $counter $number", "PUBLISH nobody $value",
]
# These concern the connection or the server. They may be in the manual's table, and are then sent only outside transactions.
OTHERS = ["SELECT $database", "CLIENT SETNAME $member", "CLIENT GETNAME", "CONFIG GET databases", "ACL WHOAMI", "PUBSUB NUMSUB nobody"]
# Even two single nodes order these replies differently.
UNORDERED = {"HGETALL", "SMEMBERS", "KEYS"}
KINDS = ["string", "counter", "list", "hash", "set", "ranking", "stream"]


def command(rng: random.Random, templates: list[str]) -> Command:
    def fill(word: str) -> Any:
        match word:
            case "$value":
                # The server reads 16 KB at a time.
                return rng.randbytes(rng.choices([rng.randrange(40), rng.randrange(2000), 20_000, rng.randrange(100_000)], [80, 14, 5, 1])[0])
            case "$number":
                return rng.randrange(1000)
            case "$member":
                return f"m{rng.randrange(12)}"
            case "$database":
                return rng.randrange(2)
            case "$any":
                return fill("$" + rng.choice(KINDS))
        return f"{word[1:]}:{rng.randrange(4)}" if word.startswith("$") else word

    return tuple(map(fill, rng.choice(templates).split()))


def pipeline(rng: random.Random) -> list[Command]:
    depth = rng.choice([1, 2, 3, rng.randint(4, 30), rng.randint(4, 30), rng.randint(30, 300)])
    templates = rng.choice([READS, READS * 5 + WRITES, READS + WRITES + OTHERS, WRITES + OTHERS])
    commands = []
    while len(commands) < depth:
        kind = rng.random()
        if kind < 0.08:
            body = [command(rng, templates) for _ in range(rng.randint(0, 5))]
            watch = [command(rng, ["WATCH $string $counter"]), command(rng, templates)] if kind < 0.03 else []
            commands += [*watch, ("MULTI",), *(words for words in body if not differs(*words)), ("DISCARD" if rng.random() < 0.1 else "EXEC",)]
        elif kind < 0.1 and templates is not READS:
            # It never waits, as the list has just got an element.
            push = command(rng, ["RPUSH queue $value"])
            commands += [push, ("BLPOP", "queue", 0)]
        else:
            commands.append(command(rng, templates))
    return commands


def comparable(words: Command, reply: Any) -> Any:
    if isinstance(reply, redis.ResponseError):
        return "error", str(reply)
    if differs(*words):
        return type(reply)
    if words[0] == "HGETALL" and isinstance(reply, list):
        return dict(zip(reply[::2], reply[1::2]))
    return sorted(reply) if words[0] in UNORDERED and isinstance(reply, (list, set)) else reply


def replies(connection: redis.Connection, commands: list[Command]) -> list[Any]:
    connection.send_packed_command([b"".join(connection.pack_commands(commands))])
    found, queued = [], []
    for words in commands:
        try:
            reply = connection.read_response()
        except redis.ResponseError as error:
            reply = error
        if words == ("MULTI",):
            queued = []
        elif reply == b"QUEUED":
            queued.append(words)
        elif words == ("EXEC",) and isinstance(reply, list) and len(reply) == len(queued):
            reply = list(map(comparable, queued, reply))
        found.append(comparable(words, reply))
    return found


def compare(port: int, single_port: int, password: str, seed: int, count: int) -> None:
    """Sends `count` pipelines to both ports. Six connections take turns, so each must see what the others have written."""
    rng = random.Random(seed)
    with contextlib.ExitStack() as stack:
        def connect(port: int, protocol: int) -> redis.Connection:
            connection = redis.Connection(host="127.0.0.1", port=port, password=password, protocol=protocol, socket_timeout=30)
            stack.callback(connection.disconnect)
            connection.connect()
            return connection

        pairs = [(connect(port, 2 + n % 2), connect(single_port, 2 + n % 2)) for n in range(6)]
        for number in range(count + 1):
            commands = pipeline(rng) if number else [("FLUSHALL",)]
            found, expected = (replies(connection, commands) for connection in rng.choice(pairs))
            for at, words in enumerate(commands):
                assert found[at] == expected[at], (
                    f"pipeline {number}, command {at + 1} of {len(commands)}: {words!r:.200} got {found[at]!r:.300}, and from a single node "
                    f"{expected[at]!r:.300}. It came after {[earlier[0] for earlier in commands[max(0, at - 8):at]]}")
