"""A task and a chord in turn, with their results. A second worker has nothing to do."""

from celery import Celery, chord
from report import IS_SHARDED, PATIENCE_SECONDS, URL, Ledger, repeat, say, start_worker, wait_until, work_until_the_end

app = Celery("celery_app", broker=URL, backend=URL)
runs = Ledger("celery-task")


@app.task
def record(name):
    runs.arrived(name)
    return name


@app.task
def join(parts, name):
    runs.arrived(name)
    return sorted(parts)


def expect(pending, expected):
    # get() waits for a PUBLISH, which a failover can lose if there are several shards.
    if IS_SHARDED:
        wait_until(pending.ready)
    result = pending.get(timeout=PATIENCE_SECONDS)
    if result != expected:
        say(f"wrong reply: {result} instead of {expected}")


def step(number):
    single, parts, whole = f"single-{number}", [f"part-{number}a", f"part-{number}b"], f"chord-{number}"
    expect(record.delay(single), single)
    expect(chord(record.s(part) for part in parts)(join.s(whole)), parts)
    runs.acknowledged += [single, *parts, whole]


if __name__ == "__main__":
    for queue in ["celery", "idle"]:
        start_worker(*f"celery -A celery_app worker --concurrency 1 --queues {queue} --hostname {queue}".split())
    if not wait_until(lambda: len(app.control.ping(limit=2)) == 2):
        say("idle: the workers have not started")
    repeat(step, 0.25)
    work_until_the_end(runs)
