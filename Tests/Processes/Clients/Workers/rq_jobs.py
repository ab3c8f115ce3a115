"""For workers.py: adds the jobs in its arguments, or works if there are none."""

import os
import sys

import redis
import rq


def record(number: str) -> None:
    with open(os.environ["DONE"], "a") as file:
        file.write(f"{number}\n")


if __name__ == "__main__":
    queue = rq.Queue(connection=redis.Redis.from_url(os.environ["REDIS_URL"]))
    for argument in sys.argv[1:]:
        queue.enqueue("rq_jobs.record", argument)
    if len(sys.argv) == 1:
        rq.Worker([queue], connection=queue.connection).work()
