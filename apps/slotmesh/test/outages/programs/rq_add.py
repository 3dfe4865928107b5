"""RQ. Adds a job with the name on the command line."""

import os
import sys

from redis import Redis
from rq import Queue

Queue(connection=Redis.from_url(os.environ["REDIS_URL"])).enqueue("job.record", sys.argv[1])
