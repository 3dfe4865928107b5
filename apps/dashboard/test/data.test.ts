// The key browser's and the console's route, on a cluster in memory behind real ports.

import { COMMANDS, CommandTable } from '@slotmesh/command-table';
import { startCluster } from 'slotmesh/testing';
import { afterAll, describe, expect, it } from 'vitest';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { patternOf, textOf, wordOf } from '../page/model/bytes.ts';
import { ClippingReader } from '../src/data/clipping-reader.ts';
import { rightOf } from '../src/data/command-rights.ts';
import type { CommandResult, KeyPage, Refused, ValuePage } from '../src/data/messages.ts';
import { type DashboardOptions, startDashboard } from '../src/index.ts';

const config = { requirepass: 'pw', 'cluster-databases': 2 };
const cluster = await startCluster({ replicas: 0, config });
const start = (options: Partial<DashboardOptions>) =>
  startDashboard({
    seeds: [{ host: '127.0.0.1', port: cluster.port }],
    credentials: { password: 'pw' },
    port: 0,
    ...options,
  });
const writer = await start({ allowsData: true, allowsActions: true });
// As an open page does, this keeps the observer's view current.
const events = await fetch(`${writer.url}events`);
afterAll(async () => {
  await events.body?.cancel();
  await writer.stop();
  await cluster.stop();
});

type Answer = KeyPage & ValuePage & CommandResult & Refused;

async function ask(body: unknown, { url } = writer, init: RequestInit = {}) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${url}data`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
    ...init,
  });
  return { status: response.status, ...((await response.json()) as Answer) };
}

async function pages(body: object): Promise<Answer[]> {
  const all = [await ask(body)];
  while (all.at(-1)?.next) all.push(await ask({ ...body, cursor: all.at(-1)?.next }));
  return all;
}

const run = async (line: string, more = {}) =>
  (await ask({ kind: 'command', line, ...more })).replies.map(({ text }) => text).join('|');
const call = (name: string, key: string, ...args: string[]) =>
  cluster.nodeOf(key).call(name, key, ...args);
const namesIn = (all: Answer[]) =>
  all.flatMap(({ keys }) => keys.map(({ name }) => name.bytes)).sort();
const numbers = (length: number) => Array.from({ length }, (_, i) => String(i));

describe('rights', () => {
  it('show no data for --allow-actions alone, or to another page', async () => {
    const dashboard = forTest(await start({ allowsActions: true }));
    for (const kind of ['keys', 'value', 'command']) {
      expect(await ask({ kind, line: 'GET a' }, dashboard)).toMatchObject({
        status: 403,
        reason: expect.stringContaining('--allow-data'),
      });
    }
    const headers = { 'content-type': 'application/json', origin: 'http://other.test' };
    expect((await ask({ kind: 'keys' }, writer, { headers })).status).toBe(403);
  });

  it('let no reader write, and nobody manage a server', async () => {
    const all = new CommandTable(COMMANDS).all;
    const reading = all.filter((one) => rightOf(one) === 'read' && one.facts.name !== 'help');
    expect(reading.filter(({ facts }) => /write|admin/.test(facts.flags ?? ''))).toEqual([]);
    const reader = forTest(await start({ allowsData: true }));
    for (const line of ['"s\\x65t" a 1', 'EVAL_RO "return 1" 0', 'PUBLISH a b']) {
      expect((await ask({ kind: 'command', line }, reader)).reason).toContain('--allow-actions');
    }
    for (const line of [
      'CONFIG GET *',
      'ACL LIST',
      'SHUTDOWN',
      'MIGRATE',
      'MULTI',
      'SUBSCRIBE a',
      'HELLO 3',
    ]) {
      expect((await ask({ kind: 'command', line })).reason).toContain('use slotmesh cli');
    }
  });

  it.each([
    [null, 'kind must be'],
    [{ kind: 'value', key: 1 }, 'key must be'],
    [{ kind: 'keys', database: -1 }, 'whole number'],
    [{ kind: 'keys', cursor: 'gone:1' }, 'search again'],
    [{ kind: 'value', database: 7 }, 'out of range'],
    [{ kind: 'command', line: 'GET "a' }, 'quote'],
    [{ kind: 'command', line: 'PING', node: 'gone' }, 'no such node'],
  ])('refuse %j', async (body, reason) => {
    expect((await ask(body)).reason).toContain(reason);
  });
});

it('shows the beginning of a document, and leaves a large one to the console', async () => {
  const rowsWith = async (length: number) => {
    await call('JSON.SET', 'document', '$', JSON.stringify({ text: 'x'.repeat(length) }));
    return (await ask({ kind: 'value', key: 'document' })).rows;
  };
  expect((await rowsWith(1))[0][0].bytes).toBe('{\n  "text": "x"\n}');
  const [[{ bytes, length }]] = await rowsWith(100_000);
  expect([bytes.length, length]).toEqual([17 * 1024, 100_011]);
  expect(await rowsWith(2_000_000)).toEqual([]);
  expect(await run('JSON.STRLEN document .text')).toBe('(integer) 2000000');
});

describe('the console', () => {
  it("goes to a key's node, to all shards, or to the chosen node and database", async () => {
    expect(await run('SET a "x\\n"', { database: 1 })).toBe('OK');
    expect([await run('GET a', { database: 1 }), await run('GET a')]).toEqual(['"x\\n"', '(nil)']);
    expect(await run('KEYS *', { database: 1 })).toBe('(empty array)|(empty array)|1) "a"');
    expect(await run('GET a', { node: cluster.nodes[0].id })).toMatch(/^\(error\) MOVED/);
  });

  it('shows the beginning of a long reply', async () => {
    await call('SETRANGE', 'long', '999999', 'x');
    await call('RPUSH', 'many', ...numbers(5000));
    expect(await run('GET long')).toMatch(/"… \(868928 more bytes\)$/);
    expect(await run('LRANGE many 0 -1')).toMatch(/^ +1\) "0".*… \(4\d{3} more elements\)$/s);
  });

  it('leaves no blocked client when the page hangs up', async () => {
    const stop = new AbortController();
    const blocked = (count: number) =>
      eventually(`${count} blocked`, async () =>
        expect(await cluster.nodeOf('q').call('INFO', 'clients')).toContain(
          `blocked_clients:${count}`,
        ),
      );
    const asked = ask({ kind: 'command', line: 'BLPOP q 0' }, writer, { signal: stop.signal });
    await blocked(1);
    stop.abort();
    await expect(asked).rejects.toThrow();
    await blocked(0);
  });

  it('reads replies that arrive byte by byte', async () => {
    const bytes = [...Buffer.from('*4\r\n$5\r\na\r\nbc\r\n$-1\r\n:-7\r\n*1\r\n$0\r\n\r\n+OK\r\n')];
    const reader = new ClippingReader(async () => Uint8Array.of(bytes.shift()!), {
      stringBytesMax: 3,
      replyBytesMax: 10_000,
    });
    expect(await reader.next()).toEqual([
      { bytes: 'a\r\n', length: 5 },
      null,
      -7n,
      [{ bytes: '', length: 0 }],
    ]);
    expect(await reader.next()).toBe('OK');
  });
});

describe('the key browser', () => {
  it('lists each key of all shards once, in short pages', async () => {
    const names = numbers(300).flatMap((i) => [`k:${i}`, `k:{tag}${i}`]);
    await Promise.all(names.map((name) => call('SET', name, '1')));
    const all = await pages({ kind: 'keys', pattern: 'k:*' });
    expect(namesIn(all)).toEqual(names.sort());
    expect(Math.max(...all.map(({ keys }) => keys.length))).toBeLessThan(200);
    expect(namesIn(await pages({ kind: 'keys', pattern: 'k:*', type: 'set' }))).toEqual([]);
  });

  it.each(['\xff\x00*"\\', '\xef\xbb\xbfa', 'a\n"\xc3\xa9\\x41'])(
    'keeps the bytes of %j',
    async (key) => {
      await run(`SET ${wordOf(key)} ${wordOf(key)} EX 9999`);
      const pattern = patternOf(Buffer.from(key, 'latin1').toString('hex').replace(/../g, '\\x$&'));
      const facts = {
        type: 'string',
        slot: cluster.slotOf(Buffer.from(key, 'latin1')),
        ttlMs: expect.any(Number),
        memoryBytes: expect.any(Number),
      };
      expect((await ask({ kind: 'keys', pattern })).keys).toMatchObject([
        { name: { bytes: key }, facts },
      ]);
      expect((await ask({ kind: 'value', key })).rows).toMatchObject([[{ bytes: key }]]);
    },
  );

  it('cuts a string between its characters', async () => {
    await call('SET', 'text', '槽'.repeat(20_000));
    const texts = (await pages({ kind: 'value', key: 'text' })).map(({ rows }) =>
      textOf(rows[0][0].bytes),
    );
    expect([texts.length, texts.join('')]).toEqual([4, '槽'.repeat(20_000)]);
    expect(await ask({ kind: 'value', key: 'missing' })).toMatchObject({ type: 'none', rows: [] });
  });

  it.each(['"RPUSH", k', '"SADD", k', '"HSET", k, i', '"ZADD", k, i', '"XADD", k, "*", "f"'])(
    'pages through what %s has added',
    async (key) => {
      const script = `local k = KEYS[1] for i = 0, 599 do redis.call(${key}, "m" .. i) end return 1`;
      await cluster.nodeOf(key).call('EVAL', script, 1, key);
      const all = await pages({ kind: 'value', key });
      const cells = all.flatMap(({ rows }) => rows.flat().map(({ bytes }) => bytes));
      expect(cells.filter((cell) => cell[0] === 'm').sort()).toEqual(
        numbers(600)
          .map((i) => `m${i}`)
          .sort(),
      );
      expect(all.length).toBeGreaterThan(3);
    },
  );

  it('finds the keys of a moving slot on both nodes', async () => {
    const [source, target, slot] = [cluster.nodeOf('b'), cluster.nodeOf('a'), cluster.slotOf('b')];
    await run('SET {b}old 1');
    await target.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', source.id);
    await source.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', target.id);
    expect(await run('SET {b}new 2')).toBe('OK');
    const found = await ask({ kind: 'keys', pattern: '{b}*' });
    expect(found.keys.map(({ facts }) => facts?.type)).toEqual(['string', 'string']);
    expect((await ask({ kind: 'value', key: '{b}new' })).rows).toMatchObject([[{ bytes: '2' }]]);
  });

  it('names a shard that is down, and lists the others', async () => {
    await run('SET {a}last 1');
    const [first] = cluster.nodes;
    first.kill();
    const found = await ask({ kind: 'keys', pattern: '*last' });
    expect(namesIn([found])).toEqual(['{a}last']);
    expect(found.problems).toEqual([expect.stringContaining(`:${first.port}: `)]);
  });
});
