"""Libraries that do their work in Lua scripts, as applications use them: jobs with BullMQ and Celery, channels with Django's layer.

usage: script_libraries.py PORT PASSWORD

places.py also runs it against the members of a cluster.
"""

import asyncio
import os
import subprocess
import sys

import celery

port, password = int(sys.argv[1]), sys.argv[2]
url = f"redis://:{password}@127.0.0.1:{port}"

app = celery.Celery("script_libraries", broker=url + "/1", backend=url + "/2")
app.conf.update(broker_connection_retry_on_startup=True, worker_hijack_root_logger=False)


@app.task(name="add")
def add(a, b):
    return a + b


@app.task(name="total")
def total(numbers):
    return sum(numbers)


def run_celery():
    # The worker is this program again.
    worker = subprocess.Popen([sys.executable, os.path.abspath(__file__), str(port), password, "worker"])
    try:
        assert add.delay(1, 2).get(timeout=30) == 3
        assert celery.group(add.s(i, i) for i in range(5))().get(timeout=30) == [0, 2, 4, 6, 8]
        assert celery.chord([add.s(1, 1), add.s(2, 2)])(total.s()).get(timeout=30) == 6
        assert add.apply_async((1, 1), countdown=0.2).get(timeout=30) == 2
    finally:
        worker.terminate()
        worker.wait(60)


async def run_bullmq():
    from bullmq import Queue, Worker

    options = {"connection": {"host": "127.0.0.1", "port": port, "password": password}}
    queue, results, finished = Queue("jobs", options), {}, asyncio.Event()

    async def work(job, token):
        if job.name == "fails once" and job.attemptsMade < 1:
            raise ValueError("not yet")
        await job.updateProgress(50)
        return job.data["n"] * 2

    def completed(job, result):
        results[job.name] = result
        if len(results) == 5:
            finished.set()

    worker = Worker("jobs", work, options)
    worker.on("completed", completed)
    await queue.add("plain", {"n": 1}, {})
    await queue.add("delayed", {"n": 2}, {"delay": 50})
    await queue.add("important", {"n": 3}, {"priority": 5})
    await queue.add("fails once", {"n": 4}, {"attempts": 3, "backoff": {"type": "fixed", "delay": 50}})
    await queue.addBulk([{"name": "one of many", "data": {"n": 5}, "opts": {}}])
    await asyncio.wait_for(finished.wait(), 60)
    assert results == {"plain": 2, "delayed": 4, "important": 6, "fails once": 8, "one of many": 10}, results
    counts = await queue.getJobCounts("completed", "failed", "wait", "delayed")
    assert counts == {"completed": 5, "failed": 0, "wait": 0, "delayed": 0}, counts
    await worker.close()
    await queue.obliterate(True)
    await queue.close()


async def run_channels():
    from channels.exceptions import ChannelFull
    from channels_redis.core import RedisChannelLayer

    layer = RedisChannelLayer(hosts=[url], capacity=3)
    channel = await layer.new_channel()
    await layer.group_add("group", channel)
    await layer.group_send("group", {"type": "greeting", "n": 1})
    assert (await asyncio.wait_for(layer.receive(channel), 60))["n"] == 1
    for _ in range(3):
        await layer.send("full", {"type": "greeting"})
    try:
        await layer.send("full", {"type": "greeting"})
        raise AssertionError("a full channel took a message")
    except ChannelFull:
        pass
    await layer.flush()
    await layer.close_pools()


if len(sys.argv) > 3:
    app.worker_main(["worker", "--pool=threads", "--concurrency=2", "--loglevel=WARNING", "--without-mingle", "--without-gossip"])
else:
    asyncio.run(run_bullmq())
    print("passed: bullmq", flush=True)
    asyncio.run(run_channels())
    print("passed: channels-redis", flush=True)
    run_celery()
    print("passed: celery", flush=True)
