"""RQ: two workers on three queues, dependencies, a retry, a scheduled job, a failure, and results."""

import json
import os
import subprocess
import sys
import time
from datetime import timedelta

from redis import Redis
from rq import Queue, Retry, Worker, get_current_job

URL = os.environ["REDIS_URL"]


def record(line):
    with open(os.environ["RUNS"], "a") as runs:
        runs.write(f"{line}\n")
    if line == "broken" or (line == "retried" and get_current_job().retries_left):
        raise RuntimeError(line)
    return line


def wait_until(condition):
    while not condition():
        time.sleep(0.05)


def main():
    redis = Redis.from_url(URL)
    names = ["high", "default", "low"]
    queues = [Queue(name, connection=redis) for name in names]
    command = [sys.executable, "-m", "rq.cli", "worker", "--with-scheduler", "--url", URL, *names]
    # A worker that starts looks for scheduled jobs of the queues that exist.
    jobs = [queues[0].enqueue_in(timedelta(seconds=1), "rq_jobs.record", "scheduled")]
    workers = [subprocess.Popen(command, stdout=sys.stderr) for _ in range(2)]
    try:
        wait_until(lambda: Worker.count(connection=redis) == 2)
        parents = []
        for i in range(12):
            # The parent may be queued, running or finished when its child is added.
            parents.append(queues[i % 3].enqueue("rq_jobs.record", f"plain {i}"))
            jobs.append(queues[1].enqueue("rq_jobs.record", f"child {i}", depends_on=parents[i]))
        jobs.append(queues[2].enqueue("rq_jobs.record", "fan-in", depends_on=parents))
        many = [Queue.prepare_data("rq_jobs.record", [f"many {i}"]) for i in range(4)]
        jobs += queues[1].enqueue_many(many)
        jobs.append(queues[1].enqueue("rq_jobs.record", "retried", retry=Retry(max=1)))
        broken = queues[1].enqueue("rq_jobs.record", "broken")
        wait_until(lambda: broken.is_failed and all(job.is_finished for job in jobs))
        result = {
            "value": parents[0].return_value(),
            "failed": queues[1].failed_job_registry.count,
            "deferred": sum(queue.deferred_job_registry.count for queue in queues),
            "queued": sum(len(queue) for queue in queues),
            "workers": len(Worker.all(connection=redis)),
        }
        broken.delete()
    finally:
        for worker in workers:
            worker.terminate()
        for worker in workers:
            worker.wait()
    print(json.dumps(result))


if __name__ == "__main__":
    main()
