"""django-redis in database 1, as its manual has it."""

import json
import os

from django.conf import settings
from redis import Redis

URL = os.environ["REDIS_URL"]
settings.configure(
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"{URL}/1"}}
)

from django.core.cache import cache

other = Redis.from_url(URL, decode_responses=True)
other.set(":1:a", "kept")

cache.set_many({"a": 1, "b": 2, "c": 3}, timeout=600)
result = {"many": cache.get_many(["a", "b", "c", "none"]), "counted": cache.incr("a", 10)}
result["expires"] = 0 < cache.ttl("b") <= 600
result["keys"] = sorted(cache.keys("*"))
with cache.lock("lock"):
    result["locked"] = cache.lock("lock").locked()
cache.set_many({f"page:{i}": i for i in range(20)})
result["deleted"] = cache.delete_pattern("page:*")
cache.delete_many(["b", "c"])
cache.clear()
result["cleared"] = list(cache.iter_keys("*"))
result["otherDatabase"] = other.get(":1:a")
print(json.dumps(result))
