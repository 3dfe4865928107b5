import { arg, defineCommand, defineExtension } from 'slotmesh/extension';

// A bucket is two doubles: its tokens, and the time at which they were counted.
const BUCKET = { name: 'ratelimit', isValid: (value) => value.length === 16 };
const [TOKENS, TIME] = [0, 8];

const take = defineCommand({
  name: 'limit.take',
  args: {
    key: arg.writableKey(),
    capacity: arg.integer({ min: 1 }),
    perSecond: arg.number({ min: 0.001 }),
    cost: arg.option('COST', arg.integer({ min: 1 })),
  },
  run({ key, capacity, perSecond, cost = 1 }, { nowMs }) {
    const old = key.edit(BUCKET);
    const seconds = old ? Math.max(0, nowMs - old.getFloat64(TIME)) / 1000 : Infinity;
    const tokens = Math.min(capacity, (old?.getFloat64(TOKENS) ?? 0) + seconds * perSecond);
    if (tokens < cost) return [false, Math.floor(tokens)];

    const bucket = old ?? key.create(BUCKET, 16);
    bucket.setFloat64(TOKENS, tokens - cost);
    bucket.setFloat64(TIME, nowMs);
    key.expireAt(nowMs + (capacity / perSecond) * 1000); // by then the bucket is full
    return [true, Math.floor(tokens - cost)];
  },
});

export default defineExtension({ name: 'limiter', commands: [take], types: [BUCKET] });
