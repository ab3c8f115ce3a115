"""The Celery application of workers.py. As a program, it adds the jobs in its arguments."""

import os
import sys
import time

import celery

app = celery.Celery(broker=os.environ["REDIS_URL"])


@app.task(name="record")
def record(number: str) -> None:
    time.sleep(0.03)
    with open(os.environ["DONE"], "a") as file:
        file.write(f"{number}\n")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        record.delay(argument)
