from redis import Redis
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.retry import Retry

NEVER = Retry(NoBackoff(), 0)  # never resend a command whose connection broke


def direct(nodes):
    return RedisCluster(
        startup_nodes=[ClusterNode(host, port) for host, port in nodes],
        dynamic_startup_nodes=False,  # keep asking all these nodes
        retry=NEVER,
        socket_timeout=1.5,  # leave a silent node
        socket_connect_timeout=1,
    )


def through_proxy(host, port):
    return Redis(host, port, retry=NEVER, socket_timeout=30, socket_connect_timeout=1)
