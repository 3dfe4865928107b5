# Pushes each line of its input to a list, and prints whether that was acknowledged. Arguments: the way, the key, the ports.

import sys

from settings.redis_py import direct, through_proxy

way, key, *ports = sys.argv[1:]
nodes = [("127.0.0.1", int(port)) for port in ports]
client = None
for line in sys.stdin:
    try:
        client = client or (direct(nodes) if way == "direct" else through_proxy(*nodes[0]))
        client.rpush(key, line.strip())
        print("OK", flush=True)
    except Exception as error:
        print(type(error).__name__, ascii(str(error)), flush=True)
