"""Counters, a queue and a channel. One counter uses WATCH, and another logs in anew for each command."""

from redis import Redis
from report import IS_SHARDED, URL, Ledger, attempt, in_background, repeat, say, work_until_the_end

redis = Redis.from_url(URL)
script = redis.register_script("return redis.call('INCR', KEYS[1])")
items, messages = Ledger("redis-py-item"), Ledger("redis-py-message")


def count(name, increment):
    last = 0

    def step(_):
        nonlocal last
        for reply in increment(f"redis-py:{name}"):
            if reply != last + 1:
                say(f"wrong reply: {name} gave {reply} after {last}")
            last = reply

    repeat(step)


def watched(key):
    def change(pipe):
        pipe.get(key)
        pipe.multi()
        pipe.incr(key)

    return redis.transaction(change, key)


def on_new_connection(key):
    with Redis.from_url(URL) as client:
        return [client.incr(key)]


def push(number):
    redis.lpush("redis-py:queue", number)
    items.acknowledged.append(number)


def publish(number):
    (redis.spublish if IS_SHARDED else redis.publish)("redis-py:news", number)
    messages.acknowledged.append(number)


def consume(ledger, take):
    while True:
        attempt(lambda: ledger.arrived(int(take())))


subscriber = redis.pubsub()
(subscriber.ssubscribe if IS_SHARDED else subscriber.subscribe)("redis-py:news")
subscriber.get_message(timeout=None)
in_background(lambda: consume(messages, lambda: subscriber.get_message(timeout=None)["data"]))
in_background(lambda: consume(items, lambda: redis.brpop("redis-py:queue")[1]))

count("plain", lambda key: [redis.incr(key)])
count("pipeline", lambda key: redis.pipeline(transaction=False).incr(key).incr(key).execute())
count("transaction", lambda key: script([key], client=redis.pipeline().incr(key)).execute())
count("script", lambda key: [script([key])])
count("watched", watched)
count("login", on_new_connection)
repeat(push)
repeat(publish)
work_until_the_end(items, messages)
