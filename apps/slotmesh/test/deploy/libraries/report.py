"""What the Python applications of the scene share. `report.ts` describes their output."""

import collections
import itertools
import os
import re
import subprocess
import sys
import threading
import time

URL = os.environ["REDIS_URL"]
IS_SHARDED = os.environ["SHARDS"] != "1"
PATIENCE_SECONDS = 60

ended = threading.Event()
loops = []
steps = []


def say(text):
    os.write(1, (text.replace("\n", " ") + "\n").encode())


def in_background(work):
    thread = threading.Thread(target=work, daemon=True)
    thread.start()
    return thread


def attempt(step, *args):
    try:
        step(*args)
        steps.append(1)
    except Exception as error:
        say(f"error: {type(error).__name__}: {error}")
        time.sleep(0.1)


def repeat(step, pause_seconds=0.05):
    """Runs `step` with the numbers from 1 until the scene ends. A failed step is not repeated."""

    def loop():
        for number in itertools.count(1):
            attempt(step, number)
            if ended.wait(pause_seconds):
                return

    loops.append(in_background(loop))


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


class Ledger:
    """Each id that was acknowledged must arrive once. Arrivals are lines of a file, because workers are other processes."""

    def __init__(self, name):
        self.name = name
        self.acknowledged = []

    def arrived(self, id):
        with open(f"{self.name}.arrived", "a") as file:
            file.write(f"{id}\n")

    def audit(self):
        def counts():
            with open(f"{self.name}.arrived", "a+") as file:
                file.seek(0)
                return collections.Counter(file.read().split())

        def missing():
            return set(map(str, self.acknowledged)) - set(counts())

        if not self.acknowledged:
            say(f"idle: no {self.name} was acknowledged")
        if not wait_until(lambda: not missing()):
            say(f"lost: {self.name} {sorted(missing())}")
        for id, count in counts().items():
            if count > 1:
                say(f"duplicate: {self.name} {id}")


def start_worker(*args):
    """Reports the errors that a worker logs, and its exit. The scene's namespace ends the worker."""
    worker = subprocess.Popen(
        [sys.executable, "-m", *args],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )

    def watch():
        for line in worker.stdout:
            sys.stderr.write(line)
            if re.search(r"^[\w.]+(Error|Exception)\b|ERROR|CRITICAL|Could not connect|Connection to \w+ lost", line):
                say(f"error: {line}")
        say(f"exit: a worker has ended with {worker.wait()}")

    in_background(watch)


def work_until_the_end(*ledgers):
    say("ready")
    sys.stdin.read()
    ended.set()
    for loop in loops:
        loop.join()
    for ledger in ledgers:
        ledger.audit()
    say(f"done {len(steps)}")
    os._exit(0)
