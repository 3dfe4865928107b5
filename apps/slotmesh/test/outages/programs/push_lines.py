# Each line of the input has a URL, a key and a value. Pushes the value to that list, and prints whether that was acknowledged.

import sys
from functools import cache

from redis import Redis


@cache
def client(url):
    return Redis.from_url(url, socket_timeout=1)


for line in sys.stdin:
    url, key, value = line.split()
    try:
        client(url).rpush(key, value)
        print("OK", flush=True)
    except Exception as error:
        print(type(error).__name__, flush=True)
