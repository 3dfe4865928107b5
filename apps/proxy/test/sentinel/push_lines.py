# Pushes each line of its input to a list, and prints whether that was acknowledged. Arguments: the settings, the key, the Sentinel ports.

import sys

from redis.backoff import NoBackoff
from redis.retry import Retry
from redis.sentinel import Sentinel

settings, key, *ports = sys.argv[1:]
nodes = [("127.0.0.1", int(port)) for port in ports]
of_sentinels = {"retry": Retry(NoBackoff(), 0)} if settings == "no-retry" else None
client = Sentinel(nodes, sentinel_kwargs=of_sentinels).master_for("mymaster")
for line in sys.stdin:
    try:
        client.rpush(key, line.strip())
        print("OK", flush=True)
    except Exception as error:
        print(type(error).__name__, ascii(str(error)), flush=True)
