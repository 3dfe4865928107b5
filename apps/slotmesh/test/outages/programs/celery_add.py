"""Celery. Adds a job with the name on the command line."""

import os
import sys

from celery import Celery
from job import record

app = Celery("celery_add", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
task = app.task(record)

if __name__ == "__main__":
    task.delay(sys.argv[1])
