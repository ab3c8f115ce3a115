#!/usr/bin/env python3
"""Checks the orderings of Drivers/Host/SharedReads.swift and CoreLock.swift on a model of a processor that reorders accesses, as arm64 does.

One holder of the lock writes two words and opens the keyspace, the next closes it and writes them again, and a reader comes at any time.
In every allowed order, the reader must see one holder's words, and the second holder must see the reader's counter. The orderings are read
from the source. Each is then weakened, and the model must find a failure.
"""
import collections, itertools, os, re, sys

SOURCE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../Sources/Runtime/Drivers/Host/SharedReads.swift")
PLACES = {
    "open": r"phase\.store\(\.open", "close": r"phase\.store\(reopens", "mark": r"usedSlots\.bitwiseOr\(",
    "marks": r"var used: .*usedSlots\.load\(", "take": r"let \(isTaken, owner\) = .*compareExchange\(\s*",
    "check": r"_slowPath\(control\.pointee\.phase\.load\(",
    "wait": r"var attempts: Int = 0\s+while !hasGivenUp, slot\.pointee\.load\(", "leave": r"func end\(\) .*store\(",
}
CLOSED, OPEN, CLOSING = range(3)
# An access that reads waits until it finds `expects`, if that is given: the other outcome is another path, or a harmless retry.
Access = collections.namedtuple("Access", "word ordering expects writes notes", defaults=("relaxed", None, None, None))


def programs(orderings):
    """The threads, for each path of the second holder."""
    def atomic(place, word, **more):
        return Access(word, orderings[place], **more)

    def words(value):
        return [Access("a", writes=value), Access("b", writes=value)]

    first = words(1) + [atomic("open", "phase", writes=OPEN), Access("lock", orderings["unlock"], writes=0)]
    reader = [atomic("mark", "used", expects=0, writes=1), atomic("take", "slot", expects=0, writes=1), atomic("check", "phase", expects=OPEN),
              Access("a", notes="a"), Access("b", notes="b"), Access("hits", writes=1), atomic("leave", "slot", writes=0)]
    closing = [Access("phase", expects=OPEN), atomic("close", "phase", writes=CLOSING)]
    for path in ([Access("phase", expects=CLOSED)], closing + [atomic("marks", "used", expects=0)],
                 closing + [atomic("marks", "used", expects=1), atomic("wait", "slot", expects=0)]):
        yield first, reader, [Access("lock", orderings["lock"], expects=0, writes=1)] + path + [Access("hits", notes="hits")] + words(2)


def may_overtake(later, earlier):
    is_strict = [access.ordering == "sequentiallyConsistent" for access in (earlier, later)]
    decides, writes = earlier.expects is not None, later.writes is not None
    acquires = decides and (is_strict[0] or earlier.ordering == "acquiring")
    releases = writes and (is_strict[1] or later.ordering == "releasing")
    # A processor may read ahead of a decision, but not write.
    return not (later.word == earlier.word or acquires or releases or all(is_strict) or decides and writes)


def outcomes(threads):
    start = (tuple(map(tuple, threads)), frozenset({("lock", 1)}), frozenset())
    seen, pending = {start}, [start]
    while pending:
        left, memory, notes = pending.pop()
        if not any(left):
            yield dict(notes)
        for number, thread in enumerate(left):
            for i, access in enumerate(thread):
                value = dict(memory).get(access.word, 0)
                if access.expects not in (None, value) or not all(may_overtake(access, earlier) for earlier in thread[:i]):
                    continue
                state = (left[:number] + (thread[:i] + thread[i + 1:],) + left[number + 1:],
                         memory if access.writes is None else memory - {(access.word, value)} | {(access.word, access.writes)},
                         notes | {(access.notes, value)} if access.notes else notes)
                if state not in seen:
                    seen.add(state)
                    pending.append(state)


def holds(orderings):
    found = list(itertools.chain.from_iterable(map(outcomes, programs(orderings))))
    return bool(found) and all(outcome == {"a": 1, "b": 1, "hits": 1} for outcome in found)


def main():
    with open(SOURCE) as file:
        text = file.read()
    # CoreLock's mutex is that of POSIX.
    orderings = {"lock": "acquiring", "unlock": "releasing"}
    for place, pattern in PLACES.items():
        matches = re.findall(pattern + r".*?ordering: \.(\w+)", text)
        if len(matches) != 1:
            sys.exit("error: %d accesses in SharedReads.swift match '%s' instead of one" % (len(matches), place))
        orderings[place] = matches[0]
    if not holds(orderings):
        sys.exit("error: with these orderings, a reader can be inside while the lock's holder writes: %s" % orderings)
    needed = [place for place in orderings if not holds({**orderings, place: "relaxed"})]
    print("the orderings hold; the model fails if one of these is relaxed: " + ", ".join(needed))
    if missed := {"lock", "unlock", "open", "close", "marks", "check", "wait", "leave"} - set(needed):
        sys.exit("error: the model does not notice a relaxed " + ", ".join(sorted(missed)))


if __name__ == "__main__":
    main()
