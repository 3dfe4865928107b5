// Commands whose results are large: they are right, and what they gather is not on the JavaScript heap.

import { sortedIndexes } from '@slotmesh/collections/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { collectGarbage } from '../../../../../scripts/testing/collect-garbage.ts';
import { type TestClient, TestNode } from '../../../test/support/test-node.ts';
import { forEachRandomPosition } from '../random-choice.ts';

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const long = (i: number): string => String(i).padStart(70, 'f');
const stringsOf = (reply: string): string[] =>
  reply.split('\r\n').filter((line) => /^[^*$]/.test(line));

/** Counts the calls of a method. */
function countCalls<Name extends string>(
  object: Record<Name, (...args: never[]) => unknown>,
  name: Name,
): { count: number } {
  const calls = { count: 0 };
  const original = object[name];
  object[name] = (...args) => {
    calls.count++;
    return original.apply(object, args);
  };
  return calls;
}

it('sorts positions like a stable sort', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(9), { size: 'medium' }), (values) => {
      const compare = (i: number, j: number): number => values[i] - values[j];
      expect([...sortedIndexes(values.length, compare)]).toEqual(
        range(values.length).sort(compare),
      );
    }),
    { seed: 1 },
  );
});

it.each([3, 5000])('chooses %i different positions', (count) => {
  const chosen = new Set<number>();
  forEachRandomPosition(
    () => 7,
    { limit: 10_000, count },
    (position) => chosen.add(position),
  );
  expect(chosen.size).toBe(count);
  expect(Math.max(...chosen)).toBeLessThan(10_000);
});

describe('a scan follows OBJECT ENCODING', () => {
  const TYPES = [
    { scan: ['HSCAN', 'NOVALUES'], add: (name: string) => ['HSET', 'k', name, 'v'] },
    { scan: ['SSCAN'], add: (name: string) => ['SADD', 'k', name] },
    { scan: ['ZSCAN', 'NOSCORES'], add: (name: string) => ['ZADD', 'k', '1', name] },
  ];

  function pagesOf(
    client: TestClient,
    [name, ...options]: string[],
    between = (): void => {},
  ): string[][] {
    const pages: string[][] = [];
    let cursor = '0';
    do {
      const [next, ...page] = stringsOf(client.run(name, 'k', cursor, 'COUNT', '10', ...options));
      pages.push(page);
      cursor = next;
      between();
    } while (cursor !== '0');
    return pages;
  }

  it.each(TYPES)('$scan.0 returns a few long elements page by page', ({ scan, add }) => {
    const client = new TestNode().connect();
    const names = range(25).map(long);
    for (const name of names) client.run(...add(name));
    const pages = pagesOf(client, scan);
    expect(pages.map(({ length }) => length)).toEqual([10, 10, 5]);
    expect(pages.flat().sort()).toEqual(names.sort());
  });

  it.each(TYPES)(
    '$scan.0 returns each element once if the collection grows meanwhile',
    ({ scan, add }) => {
      const client = new TestNode().connect();
      const names = range(25).map(long);
      for (const name of names) client.run(...add(name));
      let added = 0;
      const pages = pagesOf(client, scan, () => {
        for (; added < 600; added++) client.run(...add(`new${added}`));
      });
      expect(
        pages
          .flat()
          .filter((name) => !name.startsWith('new'))
          .sort(),
      ).toEqual(names.sort());
    },
  );

  it.each(TYPES)('$scan.0 goes by the configured limits', ({ scan, add }) => {
    const sizes = [1, 1000].map((bytes) => {
      const node = new TestNode();
      const limits = {
        hashMaxListpackValue: bytes,
        setMaxListpackValue: bytes,
        zsetMaxListpackValue: bytes,
      };
      Object.assign(node.keyspace.collections.limits, limits);
      const client = node.connect();
      for (const i of range(25)) client.run(...add(bytes === 1 ? `m${i}` : long(i)));
      return pagesOf(client, scan).length;
    });
    expect(sizes).toEqual([3, 1]);
  });

  it.each([25, 500])('a hash of %i fields is a hash table when one expires', (count) => {
    const client = new TestNode().connect();
    client.run('HSET', 'k', ...range(count).flatMap((i) => [`f${i}`, 'v'.repeat(20)]));
    client.run('HEXPIRE', 'k', '100', 'FIELDS', '2', 'f3', 'f4');
    expect(client.run('HTTL', 'k', 'FIELDS', '3', 'f3', 'f4', 'f5')).toBe(
      '*3\r\n:100\r\n:100\r\n:-1\r\n',
    );
    const pages = pagesOf(client, ['HSCAN', 'NOVALUES']);
    expect(pages).toHaveLength(Math.ceil(count / 10));
    expect(new Set(pages.flat()).size).toBe(count);
  });
});

describe('the heap does not grow with a result', () => {
  const COUNT = 30_000;
  const node = new TestNode({ debug: 'yes' });
  const client = node.connect();
  const loop = (call: string): string =>
    client.run('EVAL', `for i = 1, ${COUNT} do redis.call(${call}) end`, '0');

  it.each([
    ["'set', 'key' .. i, i", 'KEYS key*'],
    ["'set', 'key' .. i, i", 'SCAN 0 COUNT 1000000 MATCH key*'],
    ["'geoadd', 'geo', i / 1e5, 0, i", 'GEOSEARCH geo FROMLONLAT 0 0 BYRADIUS 500 km DESC'],
    ["'sadd', 'set', i", `SRANDMEMBER set ${COUNT - 1}`],
    ["'xadd', 's', i, 'f', 'v'", 'XREADGROUP GROUP g c CLAIM 0 STREAMS s >'],
  ])('%s: %s', (fill, command) => {
    loop(fill);
    if (command.startsWith('X')) {
      client.run('XGROUP', 'CREATE', 's', 'g', '0');
      client.run('XREADGROUP', 'GROUP', 'g', 'other', 'STREAMS', 's', '>');
    }
    const heapBytes = (): number => {
      collectGarbage();
      return process.memoryUsage().heapUsed;
    };
    // Each of these commands has gathered its result when it begins its array.
    const { reply } = client.session;
    const { array } = reply;
    let during = 0;
    reply.array = (length) => {
      if (during === 0 && !command.startsWith('SRAND')) during = heapBytes();
      array.call(reply, length);
    };
    const { random } = node.ports;
    let draws = 0;
    Object.assign(node.ports, {
      random: () => {
        if (++draws === COUNT - 1) during = heapBytes();
        return random();
      },
    });
    const before = heapBytes();
    const answer = client.run(...command.split(' '));
    reply.array = array;
    expect(answer).toMatch(/\*(30000|29999)\r\n/);
    expect(during).toBeGreaterThan(0);
    expect(during - before).toBeLessThan(COUNT * 25);
  });
});

describe('work does not grow with the square of the input', () => {
  it.each(['SDIFF', 'ZDIFF'])('%s of one large set and many small ones', (command) => {
    const node = new TestNode();
    const client = node.connect();
    const keys = range(300).map((i) => `small${i}`);
    client.run('SADD', 'large', ...range(1000).map((i) => `m${i}`));
    for (const [i, key] of keys.entries()) client.run('SADD', key, `m${i}`, 'other');
    const { sets, otherSets } = node.keyspace.collections;
    const lookups = [countCalls(sets, 'has'), countCalls(otherSets, 'has')];
    const operands = [...(command === 'ZDIFF' ? ['302'] : []), 'large', 'missing', ...keys];
    const expected = range(700).map((i) => `m${i + 300}`);
    expect(stringsOf(client.run(command, ...operands)).sort()).toEqual(expected);
    expect(client.run(`${command}STORE`, 'large', ...operands)).toBe(':700\r\n');
    expect(lookups[0].count + lookups[1].count).toBeLessThan(5000);
  });

  it('HRANDFIELD while expired fields are hidden', () => {
    const node = new TestNode();
    const client = node.connect();
    const fields = range(2000).map(String);
    client.run('HSET', 'h', ...fields.flatMap((field) => [field, 'v']));
    client.run('HPEXPIRE', 'h', '1', 'FIELDS', '1000', ...fields.slice(0, 1000));
    node.nowMs += 10;
    const hashed = countCalls(node.keyspace.collections.probe, 'read');
    const chosen = stringsOf(client.run('HRANDFIELD', 'h', '900'));
    expect(new Set(chosen).size).toBe(900);
    expect(Math.min(...chosen.map(Number))).toBeGreaterThanOrEqual(1000);
    expect(hashed.count).toBeLessThan(10_000);
  });
});

describe('the budget', () => {
  const OOM = /^-OOM not enough working memory for .*: the budget is 100000 bytes\r\n$/;

  it('refuses a reply of repeated elements, also in a transaction and a script', () => {
    const client = new TestNode({ memoryBudgetBytes: 100_000 }).connect();
    client.run('SADD', 's', 'x'.repeat(30_000));
    client.run('HSET', 'h', 'f', 'v');
    client.run('ZADD', 'z', '1', 'm');
    expect(client.run('SRANDMEMBER', 's', '-2')).toMatch(/^\*2\r\n/);
    expect(client.run('SRANDMEMBER', 's', '-100')).toMatch(OOM);
    expect(client.run('HRANDFIELD', 'h', '-1000000000', 'WITHVALUES')).toMatch(OOM);
    expect(client.run('EVAL', "return redis.pcall('zrandmember', 'z', -2e9)", '0')).toMatch(OOM);
    client.run('MULTI');
    client.run('SRANDMEMBER', 's', '-100');
    client.run('SCARD', 's');
    expect(client.run('EXEC')).toMatch(/^\*2\r\n-OOM .*\r\n:1\r\n$/);
  });

  it.each([
    ['SUNIONSTORE', 'to', ...range(2000).map(() => 's')],
    ['BITFIELD', 'to', ...range(1000).flatMap(() => ['SET', 'u8', '0', '1'])],
    ['ZUNIONSTORE', 'to', '2000', ...range(2000).map(() => 's')],
    ['SORT', 's', ...range(200).flatMap(() => ['GET', '#']), 'STORE', 'to'],
  ])('refuses %s with too many operands, but not from the primary', (...command) => {
    const node = new TestNode({ memoryBudgetBytes: 100_000 });
    const client = node.connect();
    client.run('SADD', 's', '1');
    expect(client.run(...command)).toMatch(OOM);
    expect(client.run('EXISTS', 'to')).toBe(':0\r\n');
    node.connect({ isPrimaryLink: true }).run(...command);
    expect(client.run('EXISTS', 'to')).toBe(':1\r\n');
  });
});

it('BITFIELD takes more operations than a call has arguments', () => {
  const client = new TestNode().connect();
  const operation = '$3\r\nSET\r\n$2\r\nu8\r\n$1\r\n8\r\n$1\r\n7\r\n';
  client.feed(
    Buffer.from(`*${2 + 4 * 150_000}\r\n$8\r\nBITFIELD\r\n$1\r\nb\r\n${operation.repeat(150_000)}`),
  );
  expect(client.take()).toMatch(/^\*150000\r\n:0\r\n:7\r\n/);
});

it('an error quotes only the beginning of a long argument', () => {
  const reply = new TestNode().connect().run('SCAN', '0', 'TYPE', 'x'.repeat(1_000_000));
  expect(reply).toMatch(/^-ERR unknown type name 'x{65536}'\r\n$/);
});
