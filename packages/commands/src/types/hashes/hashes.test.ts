// Commands on hashes against Valkey, what replicas get, and scans of large hashes.

import { expect, test } from 'vitest';
import { describeOnReference } from '../../../../../scripts/testing/real-redis.ts';
import { compareWithRedis, grownFrom } from '../../../test/support/compare-with-redis.ts';
import { FRACTIONS, lines, NUMBERS } from '../../../test/support/corpus.ts';
import { replicating } from '../../../test/support/replicating.ts';
import { TestNode } from '../../../test/support/test-node.ts';

const LINES = `
  HSET h a 1
  HSET h a 2 b 3 a 4
  HSET h a
  HSET h a 1 b
  HSET h
  HGET h a
  HGET h nothing
  HGET nothing a
  HMSET h c 5 d six
  HMSET h c
  HMSET h c 1 d
  HMGET h a nothing d
  HMGET nothing a b
  HMGET h
  HSETNX h a 9
  HSETNX h e 9
  HSETNX new e 9
  HGETALL h
  HGETALL nothing
  HKEYS h
  HKEYS nothing
  HVALS h
  HVALS nothing
  HLEN h
  HLEN nothing
  HEXISTS h a
  HEXISTS h nothing
  HEXISTS nothing a
  HSTRLEN h d
  HSTRLEN h a
  HSTRLEN h nothing
  HSTRLEN nothing a
  OBJECT ENCODING h
  HDEL h a a nothing
  HDEL nothing a
  HDEL h b c d e f
  EXISTS h
  HINCRBY n f 5
  HINCRBY n f -7
  HINCRBY n f x
  HINCRBY n f 9223372036854775807
  HINCRBY n f 10
  HSET n t text m 9223372036854775807
  HINCRBY n t 1
  HINCRBY n m 1
  HINCRBY n m -1
  HINCRBYFLOAT n f 0.1
  HINCRBYFLOAT n f x
  HINCRBYFLOAT n f inf
  HINCRBYFLOAT n f nan
  HINCRBYFLOAT n t 1
  HINCRBYFLOAT n g 3.0e3
  HINCRBYFLOAT nothing g -5
  HGETALL nothing
  HSET n i inf
  HINCRBYFLOAT n i 1
  HSET long f xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  OBJECT ENCODING long
  HSET long f x
  OBJECT ENCODING long
  HINCRBY long xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx 1
  HSET r a 1 b 2 c 3
  HRANDFIELD r
  HRANDFIELD nothing
  HRANDFIELD r 2
  HRANDFIELD r 10
  HRANDFIELD r -10
  HRANDFIELD r 0
  HRANDFIELD nothing 5
  HRANDFIELD nothing 5 WITHVALUES
  HRANDFIELD r 2 WITHVALUES
  HRANDFIELD r 10 withvalues
  HRANDFIELD r -5 WITHVALUES
  HRANDFIELD r 2 FOO
  HRANDFIELD r 2 WITHVALUES x
  HRANDFIELD r x
  HRANDFIELD r x FOO
  HRANDFIELD r 9223372036854775807
  HRANDFIELD r 9223372036854775807 WITHVALUES
  HRANDFIELD r -9223372036854775807 WITHVALUES
  HRANDFIELD r -9223372036854775808
  HSCAN r 0
  HSCAN r 5
  HSCAN r -1
  HSCAN r 0 MATCH [ab]
  HSCAN r 0 COUNT 1
  HSCAN r 0 COUNT 0
  HSCAN r 0 FOO
  HSCAN r 0 TYPE hash
  HSCAN r x
  HSCAN nothing 0 FOO
  HSCAN long 0 COUNT 1000
  SET str v
  HSET str a 1
  HMSET str a 1
  HSETNX str a 1
  HGET str a
  HMGET str a
  HGETALL str
  HKEYS str
  HVALS str
  HLEN str
  HEXISTS str a
  HSTRLEN str a
  HDEL str a
  HINCRBY str a 1
  HINCRBY str a x
  HINCRBYFLOAT str a 1
  HRANDFIELD str
  HRANDFIELD str 1
  HSCAN str 0
  GET r
  SADD r 1
`;

const TEMPLATES = `
  HSET K F V; HSET K F V F V; HSET K F N; HMSET K F V F V; HSETNX K F V; HGET K F; HGET K F; HMGET K F F F; HGETALL K; HKEYS K; HVALS K
  HLEN K; HEXISTS K F; HSTRLEN K F; HDEL K F; HDEL K F F F; HINCRBY K F N; HINCRBY K F 1; HINCRBYFLOAT K F R; HINCRBYFLOAT K F N
  HRANDFIELD K 1000 WITHVALUES; HRANDFIELD K 1000; HSCAN K 0 COUNT 1000; HSCAN K 0 MATCH f1* COUNT 1000; OBJECT ENCODING K; COPY K K REPLACE
  RENAME K K; EXISTS K; HSET K F V; HSET K F V; HSET K F L`;

const POOLS: Readonly<Record<string, readonly string[]>> = {
  K: ['a', 'b', 'c'],
  F: Array.from({ length: 150 }, (_, i) => `f${i}`).concat('', '\x00\xff', '1', '-70000'),
  V: ['v', '', '\x00\xff', 'x'.repeat(64), '0', '-1', '12345', 'a value'],
  L: ['x'.repeat(65), 'x'.repeat(5000), 'x'.repeat(200)],
  N: NUMBERS,
  R: FRACTIONS,
};

describeOnReference('commands on hashes answer as those of Valkey', (server) => {
  for (const protocol of [2, 3] as const) {
    test(`RESP${protocol}`, async () => {
      expect(await compareWithRedis(server.port, lines(LINES), protocol)).toBe('');
      const templates = TEMPLATES.trim().split(/\s*[;\n]\s*/);
      const commands = grownFrom(templates, POOLS, { seed: protocol, count: 6000 });
      expect(await compareWithRedis(server.port, commands, protocol)).toBe('');
    });
  }
});

test('replicas get the sum that HINCRBYFLOAT has computed', () => {
  const { client, replication } = replicating('primary');
  client.run('HSET', 'h', 'f', '1');
  client.run('HINCRBYFLOAT', 'h', 'f', '0.5');
  client.run('HINCRBY', 'h', 'n', '2');
  client.run('HDEL', 'h', 'nothing');
  expect(replication.take()).toEqual(['0 HSET h f 1', '0 HSET h f 1.5', '0 HINCRBY h n 2']);
});

test('a large hash is scanned in steps, each field once', () => {
  const client = new TestNode().connect();
  const fields = Array.from({ length: 3000 }, (_, i) => [`f${i}`, `v${i}`]);
  client.run('HSET', 'h', ...fields.flat());
  const seen: string[] = [];
  for (let cursor = ''; cursor !== '0'; ) {
    const reply = client.run('HSCAN', 'h', cursor || '0', 'COUNT', '100').split('\r\n');
    cursor = reply[2];
    expect(reply[3]).toBe('*200');
    seen.push(...reply.slice(4).filter((text) => text.startsWith('f')));
  }
  expect(seen.sort()).toEqual(fields.map(([field]) => field).sort());
});
