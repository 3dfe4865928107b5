// The data of an application, for benchmarks of files and memory: mostly cached JSON, and small collections.

import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';

const BATCH = 1000;
const DAY_S = 86_400;

/** Of 18 keys, 10 are strings, 5 are strings that expire, 2 are hashes, and one is a list, a set or a sorted set. */
function commandFor(n: number): (string | number)[] {
  const kind = n % 18;
  const token = (Math.imul(n, 0x9e3779b1) >>> 0).toString(36);
  if (kind < 10) {
    const user = { id: n, name: `user ${token}`, email: `${token}@example.org`, active: n % 3 > 0 };
    return ['SET', `cache:${n}`, JSON.stringify(user)];
  }
  if (kind < 15) return ['SET', `session:${n}`, token, 'EX', DAY_S];
  if (kind < 17) return ['HSET', `user:${n}`, 'name', token, 'visits', n % 1000, 'plan', 'free'];
  const members = [1, 2, 3, 4, 5].map((i) => `${token}:${i}`);
  if (n % 54 === 17) return ['RPUSH', `list:${n}`, ...members];
  if (n % 54 === 35) return ['SADD', `set:${n}`, ...members];
  return ['ZADD', `ranks:${n}`, ...members.flatMap((member, i) => [i, member])];
}

/** Creates `count` keys. */
export async function fillWithSampleData(port: number, count: number): Promise<void> {
  const connection = await RespConnection.open(port);
  for (let first = 0; first < count; first += BATCH) {
    const numbers = Array.from({ length: Math.min(BATCH, count - first) }, (_, i) => first + i);
    await connection.pipeline(numbers.map(commandFor));
  }
  connection.close();
}
