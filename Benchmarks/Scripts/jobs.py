#!/usr/bin/env python3
"""Compares the jobs per second of TernServices, in its process, and of BullMQ for Python, with redis-server on the same machine. Both
append to a file that is synced once a second, start with an empty queue, and run 64 jobs at a time, which do nothing.

    Benchmarks/Scripts/jobs.py TERN_JOBS [rounds] [jobs]

TERN_JOBS is the program of `swift build -c release --product tern-jobs`. Needs bullmq: the tests install it in .build/python.
"""
import asyncio, json, statistics, sys, time
from servers import Server, output_of, spread_text

CONCURRENCY = 64


async def bullmq(port, count):
    from bullmq import Queue, Worker

    connection = {"host": "127.0.0.1", "port": port}
    queue = Queue("jobs", {"connection": connection})
    began = time.perf_counter()
    # Batches are its fastest way.
    for first in range(0, count, 500):
        await queue.addBulk([{"name": "work", "data": {"number": n}, "opts": {"removeOnComplete": True}} for n in range(first, min(first + 500, count))])
    enqueued = time.perf_counter()
    done, over = 0, asyncio.Event()

    async def process(job, token):
        nonlocal done
        done += 1
        if done == count:
            over.set()

    worker = Worker("jobs", process, {"connection": connection, "concurrency": CONCURRENCY})
    await asyncio.wait_for(over.wait(), 600)
    worked = time.perf_counter()
    await worker.close(True)
    await queue.close()
    return {"enqueued": count / (enqueued - began), "worked": count / (worked - enqueued), "both": count / (worked - began)}


def redis(count):
    with Server("redis-server", ["--appendfsync", "everysec"], appends=True) as server:
        return asyncio.run(bullmq(server.port, count))


def tern(program, count):
    return {name: float(value) for name, value in (line.split() for line in output_of([program, count]).splitlines())}


def main():
    if len(sys.argv) < 2 or sys.argv[1] in ("-h", "--help"):
        sys.exit(__doc__)
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 5
    count = int(sys.argv[3]) if len(sys.argv) > 3 else 20_000
    results = []
    for number in range(rounds):
        pair = (tern(sys.argv[1], count), redis(count))
        results.append(pair)
        print(json.dumps({"round": number + 1, "tern": {k: round(v) for k, v in pair[0].items()}, "bullmq": {k: round(v) for k, v in pair[1].items()}}), flush=True)
    print("| per second, medians of %d rounds | Tern | BullMQ | ratio |\n|---|---|---|---|" % rounds)
    for name in ("enqueued", "worked", "both"):
        ours, theirs = (statistics.median(pair[side][name] for pair in results) for side in (0, 1))
        ratios = [pair[0][name] / pair[1][name] for pair in results]
        print("| %s | %d | %d | %s |" % (name, ours, theirs, spread_text(ratios, 1)))
    for name in ("locked", "transactions"):
        print("| %s | %d | | |" % (name, statistics.median(pair[0][name] for pair in results)))


main()
