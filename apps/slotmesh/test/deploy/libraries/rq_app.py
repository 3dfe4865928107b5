"""Jobs that depend on each other. A second worker has nothing to do."""

from redis import Redis
from report import URL, Ledger, repeat, say, start_worker, wait_until, work_until_the_end
from rq import Queue, Worker

runs = Ledger("rq-job")


def record(name):
    runs.arrived(name)


def step(number):
    parent = queue.enqueue("rq_app.record", f"parent-{number}")
    child = queue.enqueue("rq_app.record", f"child-{number}", depends_on=parent)
    runs.acknowledged += [f"parent-{number}", f"child-{number}"]
    if not wait_until(lambda: child.is_finished):
        say(f"lost: child-{number} is {child.get_status()}")


if __name__ == "__main__":
    queue = Queue(connection=Redis.from_url(URL))
    for name in ["default", "idle"]:
        start_worker("rq.cli", "worker", "--url", URL, name)
    if not wait_until(lambda: Worker.count(connection=queue.connection) == 2):
        say("idle: the workers have not started")
    repeat(step, 0.5)
    work_until_the_end(runs)
