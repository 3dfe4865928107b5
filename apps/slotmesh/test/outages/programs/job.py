"""The job of Celery and RQ. It creates a file with its name, and ends when the test has removed that file."""

import os
import time


def record(name):
    path = os.path.join(os.environ["RUNS"], name)
    open(path, "w").close()
    while os.path.exists(path):
        time.sleep(0.05)
