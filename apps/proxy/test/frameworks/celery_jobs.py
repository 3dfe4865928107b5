"""Celery: several queues, priorities, a retry, a delay, a chain, a chord, results, and a message that a stopping worker restores."""

import json
import os
import subprocess
import sys

from celery import Celery, chord, exceptions

URL = os.environ["REDIS_URL"]
app = Celery("celery_jobs", broker=f"{URL}/0", backend=f"{URL}/2")


@app.task
def record(line):
    with open(os.environ["RUNS"], "a") as runs:
        runs.write(f"{line}\n")
    return line


@app.task(bind=True)
def retried(self):
    record(f"retried {self.request.retries}")
    if self.request.retries == 0:
        raise self.retry(countdown=0.2)
    return "second attempt"


@app.task
def count(parts):
    record("count")
    return len(parts)


def get(name, pending):
    try:
        return pending.get(timeout=120)
    except exceptions.TimeoutError:
        # SUCCESS means that the task has run, and only the message with its result was missed.
        state = app.backend.get_state(pending.id)
        sys.exit(f"No result for {name!r}. Its stored state is {state}.")


def main():
    # The worker holds this message without acknowledging it.
    record.apply_async(["never"], countdown=3600)
    command = "-m celery -A celery_jobs worker --concurrency 2 --queues celery,mail"
    worker = subprocess.Popen([sys.executable, *command.split()], stdout=sys.stderr)
    try:
        plain = [
            record.apply_async([f"plain {i}"], queue=["celery", "mail"][i % 2], priority=i % 10)
            for i in range(30)
        ]
        pending = {
            "retried": retried.delay(),
            "delayed": record.apply_async(["delayed"], countdown=0.5),
            "chain": (record.s("chained") | record.s())(),
            "chord": chord(record.s(f"part {i}") for i in range(6))(count.s()),
        }
        result = {name: get(name, one) for name, one in pending.items()}
        result["plain"] = len({get(f"plain {i}", one) for i, one in enumerate(plain)})
        result["workers"] = len(app.control.ping(timeout=60, limit=1))
    finally:
        worker.terminate()
        worker.wait()
    result["restored"] = app.control.purge()
    print(json.dumps(result))


if __name__ == "__main__":
    main()
