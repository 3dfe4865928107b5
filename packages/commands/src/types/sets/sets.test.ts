// Commands on sets against Valkey, what replicas and subscribers get, and scans of large sets.

import { describe, expect, test } from 'vitest';
import { describeOnReference } from '../../../../../scripts/testing/real-redis.ts';
import { compareWithRedis, grownFrom } from '../../../test/support/compare-with-redis.ts';
import { lines, NUMBERS } from '../../../test/support/corpus.ts';
import { replicating } from '../../../test/support/replicating.ts';
import { TestNode } from '../../../test/support/test-node.ts';

const LINES = `
  SADD s 1 2 3 2
  SADD s
  SADD s 3
  OBJECT ENCODING s
  SCARD s
  SMEMBERS s
  SISMEMBER s 2
  SISMEMBER s 02
  SISMEMBER s x
  SMISMEMBER s 1 x 3
  SMISMEMBER nothing 1 2
  SMISMEMBER s
  SADD s x
  OBJECT ENCODING s
  SMEMBERS s
  SREM s x
  OBJECT ENCODING s
  SREM s 1 1 9
  SREM s 2 3 4
  EXISTS s
  SREM s 1
  SADD wide 1 100000 -9223372036854775808 9223372036854775807 9223372036854775808
  SMEMBERS wide
  SADD wide2 -5 100000 -9223372036854775808 9223372036854775807 3 -32769 32767
  SMEMBERS wide2
  OBJECT ENCODING wide2
  SREM wide2 100000 -9223372036854775808
  SMEMBERS wide2
  SADD a 1 2 3 4 five
  SADD b 2 3 4 six
  SADD c 3 4 five 7
  SADD i 3 4 5
  SINTER a b c
  SINTER a
  SINTER a nothing
  SINTER a i
  SUNION a b c nothing
  SUNION nothing
  SDIFF a b
  SDIFF a a
  SDIFF nothing a
  SDIFF a nothing
  SDIFF a i b
  SINTERSTORE d a b c
  SMEMBERS d
  OBJECT ENCODING d
  SINTERSTORE d a nothing
  EXISTS d
  SINTERSTORE d nothing
  SUNIONSTORE a a b
  SMEMBERS a
  SDIFFSTORE a a b
  SMEMBERS a
  SUNIONSTORE i2 i i
  OBJECT ENCODING i2
  SUNIONSTORE nothing nothing2
  SINTERCARD 2 b c
  SINTERCARD 2 b c LIMIT 1
  SINTERCARD 2 b c LIMIT 0
  SINTERCARD 2 b c LIMIT 100 limit 1
  SINTERCARD 2 b c LIMIT
  SINTERCARD 2 b c LIMIT -1
  SINTERCARD 2 b c LIMIT x
  SINTERCARD 2 b c FOO 1
  SINTERCARD 3 b c
  SINTERCARD 0 b c
  SINTERCARD x b c
  SINTERCARD -1 b
  SINTERCARD 1
  SINTERCARD 2 b nothing
  SMOVE b c six
  SMOVE b c six
  SMOVE b b 2
  SMOVE b b x
  SMOVE nothing c x
  SMOVE b new 2
  SMEMBERS new
  OBJECT ENCODING new
  SADD one x
  SMOVE one c x
  EXISTS one
  SMEMBERS c
  SPOP one
  SPOP one 3
  SPOP c 0
  SPOP c -1
  SPOP c x
  SPOP c 1 2
  SPOP c 100
  EXISTS c
  SADD c x
  SPOP c
  EXISTS c
  SADD c 1 2 3
  SRANDMEMBER c
  SRANDMEMBER nothing
  SRANDMEMBER nothing 2
  SRANDMEMBER c 0
  SRANDMEMBER c 2
  SRANDMEMBER c 10
  SRANDMEMBER c -10
  SRANDMEMBER c 1 2
  SRANDMEMBER c x
  SSCAN c 0
  SSCAN c 0 MATCH 2*
  SSCAN c 0 COUNT 1000 MATCH [13]
  SSCAN c 0 COUNT 0
  SSCAN c 0 COUNT x
  SSCAN c 0 FOO
  SSCAN c 0 TYPE set
  SSCAN c x
  SSCAN nothing 0 FOO
  SSCAN nothing x
  SSCAN b 0 COUNT 1000
  SET str v
  SADD str 1
  SREM str 1
  SISMEMBER str 1
  SMISMEMBER str 1
  SCARD str
  SMEMBERS str
  SPOP str
  SPOP str 1
  SRANDMEMBER str
  SRANDMEMBER str 1
  SINTER b str
  SINTER nothing str
  SUNION str b
  SDIFF b str
  SINTERSTORE d b str
  SINTERSTORE str b
  TYPE str
  SET str v
  SINTERCARD 1 str
  SMOVE str b 1
  SMOVE b str 3
  SMOVE nothing str 3
  SMOVE b str nothing
  SSCAN str 0
  GET b
  EXPIRE b 1000
  SUNIONSTORE b b
  TTL b
`;

const TEMPLATES = `
  SADD K M; SADD K M M M; SADD K I I; SADD K M; SADD K I; SADD K M M; SREM K M; SREM K M I M; SISMEMBER K M; SISMEMBER K I
  SMISMEMBER K M I M; SCARD K; SMEMBERS K; SMOVE K K M; SMOVE K K I; SINTER K K; SINTER K K K; SUNION K K; SDIFF K K
  SDIFF K K K; SINTERSTORE K K K; SUNIONSTORE K K K; SDIFFSTORE K K K; SINTERCARD 2 K K; SINTERCARD 2 K K LIMIT 2
  OBJECT ENCODING K; SSCAN K 0 COUNT 1000; SSCAN K 0 MATCH m* COUNT 1000; DEL K; EXISTS K; TYPE K; SRANDMEMBER K 1000; COPY K K
  COPY K K REPLACE; RENAME K K; SPOP K 1000`;

const POOLS: Readonly<Record<string, readonly string[]>> = {
  K: ['a', 'b', 'c', 'd', 'e'],
  M: Array.from({ length: 60 }, (_, i) => `m${i}`).concat('', '\x00\xff', '01', 'x'.repeat(300)),
  I: Array.from({ length: 300 }, (_, i) => String((i - 100) * 7)).concat(NUMBERS),
};

describeOnReference('commands on sets answer as those of Valkey', (server) => {
  for (const protocol of [2, 3] as const) {
    test(`RESP${protocol}`, async () => {
      expect(await compareWithRedis(server.port, lines(LINES), protocol)).toBe('');
      const templates = TEMPLATES.trim().split(/\s*[;\n]\s*/);
      const commands = grownFrom(templates, POOLS, { seed: protocol, count: 6000 });
      expect(await compareWithRedis(server.port, commands, protocol)).toBe('');
    });
  }
});

test('replicas get the members that SPOP has chosen', () => {
  const { client, replication } = replicating('primary');
  client.run('SADD', 's', ...Array.from({ length: 100 }, (_, i) => `m${i}`));
  replication.take();
  const [, member] = client.run('SPOP', 's').split('\r\n');
  expect(replication.take()).toEqual([`0 SREM s ${member}`]);
  const members = client.run('SPOP', 's', '3').split('\r\n');
  expect(replication.take()).toEqual([`0 SREM s ${members[2]} ${members[4]} ${members[6]}`]);
  client.run('SPOP', 's', '1000');
  expect(replication.take()).toEqual(['0 DEL s']);
});

describe('a large set', () => {
  const MEMBERS = 3000;
  function nodeWithSet(): TestNode {
    const node = new TestNode();
    node.connect().run('SADD', 's', ...Array.from({ length: MEMBERS }, (_, i) => `m${i}`));
    return node;
  }

  test('is scanned in steps, each member once', () => {
    const client = nodeWithSet().connect();
    const seen: string[] = [];
    let steps = 0;
    for (let cursor = ''; cursor !== '0'; steps++) {
      const reply = client.run('SSCAN', 's', cursor || '0', 'COUNT', '100').split('\r\n');
      cursor = reply[2];
      seen.push(...reply.slice(4).filter((text) => text.startsWith('m')));
    }
    expect(seen).toHaveLength(MEMBERS);
    expect(new Set(seen).size).toBe(MEMBERS);
    expect(steps).toBe(MEMBERS / 100);
  });

  test('gives each member to SPOP and SRANDMEMBER with the same probability', () => {
    const client = nodeWithSet().connect();
    const counts = new Map<string, number>();
    for (let i = 0; i < 30; i++) {
      const reply = client.run('SRANDMEMBER', 's', '-1000').split('\r\n');
      for (const member of reply.filter((text) => text.startsWith('m'))) {
        counts.set(member, (counts.get(member) ?? 0) + 1);
      }
    }
    // Each is drawn ten times on average.
    expect(counts.size).toBeGreaterThan(0.99 * MEMBERS);
    expect(Math.max(...counts.values())).toBeLessThan(40);
    const chosen = client.run('SRANDMEMBER', 's', '1500').split('\r\n').slice(1);
    expect(new Set(chosen.filter((text) => text.startsWith('m'))).size).toBe(1500);
    const popped = client.run('SPOP', 's', '2999').split('\r\n').slice(1);
    expect(new Set(popped.filter((text) => text.startsWith('m'))).size).toBe(2999);
    expect(client.run('SCARD', 's')).toBe(':1\r\n');
  });
});
