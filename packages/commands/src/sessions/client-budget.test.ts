import { GlobPattern } from '@slotmesh/keyspace';
import { encodeCommand } from '@slotmesh/resp';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type TestClient, TestNode } from '../../test/support/test-node.ts';
import { latin1Bytes } from '../bytes/bytes.ts';

const BUDGET_BYTES = 1024 * 1024;
const REFUSED = /^-OOM not enough working memory for .*: the budget is 1048576 bytes\r\n$/;

function newNode() {
  const node = new TestNode({ memoryBudgetBytes: BUDGET_BYTES });
  const admin = node.connect();
  const info = (field: string): number =>
    Number(new RegExp(`\n${field}:(\\d+)`).exec(admin.run('INFO', 'everything', 'slotmesh'))![1]);
  return { node, admin, info, used: () => info('memory_budget_used') };
}

const names = (count: number, from = 0): string[] =>
  Array.from({ length: count }, (_, i) => `name:${100_000 + from + i}`);

const totalMemory = (admin: TestClient, { session }: TestClient): number =>
  Number(/tot-mem=(\d+)/.exec(admin.run('CLIENT', 'LIST', 'ID', String(session.id)))![1]);

describe.each<[string, (count: number) => string[]]>([
  ['SUBSCRIBE', (count) => ['SUBSCRIBE', ...names(count)]],
  ['PSUBSCRIBE', (count) => ['PSUBSCRIBE', ...names(count)]],
  ['SSUBSCRIBE', (count) => ['SSUBSCRIBE', ...names(count)]],
  ['WATCH', (count) => ['WATCH', ...names(count)]],
  ['BLPOP', (count) => ['BLPOP', ...names(count), '0']],
  [
    'XREAD',
    (count) => ['XREAD', 'BLOCK', '0', 'STREAMS', ...names(count), ...Array(count).fill('$')],
  ],
  [
    'PREFIX',
    (count) => ['CLIENT', 'TRACKING', 'ON', 'BCAST', ...names(count).flatMap((n) => ['PREFIX', n])],
  ],
  ['SETNAME', (count) => ['CLIENT', 'SETNAME', 'n'.repeat(30 * count)]],
  ['HELLO', (count) => ['HELLO', '2', 'SETNAME', 'n'.repeat(30 * count)]],
  ['SETINFO', (count) => ['CLIENT', 'SETINFO', 'LIB-VER', 'n'.repeat(30 * count)]],
])('%s', (_name, command) => {
  test('counts for its client until that leaves, and is refused as a whole past the budget', () => {
    const { node, admin, info, used } = newNode();
    const [first, second] = [node.connect(), node.connect()];
    const before = used();
    expect(first.run(...command(12_000))).toMatch(REFUSED);
    expect([used(), info('memory_budget_refusals')]).toEqual([before, 1]);
    expect(first.run('PING')).toBe('+PONG\r\n');
    expect(second.run(...command(5000))).not.toMatch(/^-/);
    expect(used() - before).toBeGreaterThan(5000 * 70);
    expect(totalMemory(admin, second)).toBeGreaterThan(used() - before);
    node.processor.disconnect(second.session);
    expect(used()).toBe(before);
  });
});

describe('a transaction', () => {
  const fill = (client: TestClient): string => {
    client.run('MULTI');
    let reply = '';
    for (let i = 0; i < 2000 && !reply.startsWith('-'); i++) {
      reply = client.run('SET', `key:${i}`, 'v'.repeat(1000));
    }
    return reply;
  };

  test('takes little more memory than its arguments', () => {
    const { node, used } = newNode();
    const client = node.connect();
    client.run('MULTI');
    for (let i = 0; i < 20_000; i++) client.feed(encodeCommand(['INCR', 'counter']));
    expect(used()).toBeLessThan(20_000 * 2 * 'INCRcounter'.length * 1.25);
    client.take();
    expect(client.run('EXEC')).toMatch(/^\*20000\r\n:1\r\n.*:20000\r\n$/s);
    expect(used()).toBe(0);
  });

  test('past the budget writes nothing', () => {
    const { admin, used } = newNode();
    expect(fill(admin)).toMatch(REFUSED);
    expect(admin.run('SET', 'later', 'value')).toBe('+QUEUED\r\n');
    expect(admin.run('EXEC')).toMatch(/^-EXECABORT/);
    expect([admin.run('DBSIZE'), used()]).toEqual([':0\r\n', 0]);
  });

  test('past client-query-buffer-limit writes nothing', () => {
    const { node, admin } = newNode();
    node.config.set('client-query-buffer-limit', '100000');
    node.processor.readSettings();
    expect(fill(admin)).toMatch(/^-ERR this transaction exceeds client-query-buffer-limit/);
    expect(admin.run('EXEC')).toMatch(/^-EXECABORT/);
    expect(admin.run('DBSIZE')).toBe(':0\r\n');
  });

  test('does not run after a WATCH that was refused', () => {
    const { admin } = newNode();
    expect(admin.run('WATCH', ...names(15_000))).toMatch(REFUSED);
    admin.run('MULTI');
    admin.run('SET', 'key', 'value');
    expect(admin.run('EXEC')).toBe('*-1\r\n');
  });

  test('of the primary is never refused', () => {
    const { node, admin, used } = newNode();
    const { session } = node.connect({ isPrimaryLink: true });
    const apply = (...words: string[]): void => {
      const ends = Int32Array.from(words, (_, i) => words.slice(0, i + 1).join('').length);
      const starts = ends.map((end, i) => end - words[i].length);
      const buffer = latin1Bytes(words.join(''));
      node.processor.executeFromPrimary(session, { count: words.length, buffer, starts, ends });
    };
    apply('MULTI');
    for (const key of names(20)) apply('SET', key, 'v'.repeat(200_000));
    expect(used()).toBe(0);
    apply('EXEC');
    expect(admin.run('DBSIZE')).toBe(':20\r\n');
  });

  test('of a small client runs while a large client has taken all that it may', () => {
    const { node, admin } = newNode();
    const large = node.connect();
    for (let i = 0; !large.run('SUBSCRIBE', ...names(100, i)).startsWith('-'); i += 100);
    admin.run('MULTI');
    admin.run('SET', 'key', 'v'.repeat(20_000));
    expect(admin.run('EXEC')).toBe('*1\r\n+OK\r\n');
  });
});

test('tracked keys past the budget are invalidated, and each key that is gone has had its message', () => {
  const { node, info, used } = newNode();
  const client = node.connect();
  client.run('HELLO', '3');
  client.run('CLIENT', 'TRACKING', 'ON');
  const replies = client.run('MGET', ...names(20_000));
  const invalidated = replies.match(/name:\d+/g)!;
  expect(invalidated).toEqual(names(invalidated.length));
  expect(invalidated.length + info('tracking_total_keys')).toBe(20_000);
  expect(used()).toBeLessThanOrEqual(0.75 * BUDGET_BYTES);
  expect(info('memory_budget_refusals')).toBe(0);
  node.processor.disconnect(client.session);
  expect(used()).toBe(0);
});

test('each of many prefixes gets its own message, and an overlap is found among them', () => {
  const { node, admin } = newNode();
  const client = node.connect();
  client.run('HELLO', '3');
  const track = (prefix: string) =>
    client.run('CLIENT', 'TRACKING', 'ON', 'BCAST', 'PREFIX', prefix);
  for (let i = 0; i < 2000; i++) expect(track(`p${(i * 7919) % 2000}:`)).toBe('+OK\r\n');
  expect(track('p1234:x')).toContain("an existing prefix 'p1234:'");
  expect(track('p1999')).toContain("an existing prefix 'p1999:'");
  admin.run('MSET', 'p7:a', '', 'p1500:b', '', 'p7:c', '', 'p2000:d', '');
  expect(
    client
      .take()
      .match(/invalidate|p\d+:./g)!
      .join(' '),
  ).toBe('invalidate p1500:b invalidate p7:a p7:c');
});

test('subscribed patterns match what their globs match', () => {
  const text = fc.string({ unit: fc.constantFrom(...'aab**?[]\\^-'), maxLength: 5 });
  const { node, admin } = newNode();
  const property = fc.property(
    fc.uniqueArray(text, { minLength: 1 }),
    fc.array(text),
    (all, channels) => {
      const client = node.connect();
      client.run('PSUBSCRIBE', ...all);
      for (const channel of [...channels, '', 'a', 'ab', 'aab', 'ba']) {
        const matching = all.filter((one) =>
          new GlobPattern(latin1Bytes(one)).matches(latin1Bytes(channel)),
        );
        expect(admin.run('PUBLISH', channel, '')).toBe(`:${matching.length}\r\n`);
      }
      if (channels.length % 2 === 0) client.run('PUNSUBSCRIBE');
      node.processor.disconnect(client.session);
    },
  );
  fc.assert(property, { seed: 45, numRuns: 300 });
});

test('users count until they are deleted, and can be locked when the budget is full', () => {
  const { admin, used } = newNode();
  let count = 0;
  while (admin.run('ACL', 'SETUSER', `user${count}`, 'on', `~${count}:*`) === '+OK\r\n') count++;
  expect(count).toBeGreaterThan(300);
  expect(admin.run('ACL', 'GETUSER', `user${count}`)).toBe('$-1\r\n');
  expect(admin.run('ACL', 'SETUSER', 'user0', ...names(50).map((n) => `~${n}`))).toMatch(REFUSED);
  expect(admin.run('ACL', 'SETUSER', 'user0', 'off', 'resetkeys', '-@all')).toBe('+OK\r\n');
  for (let i = 0; i < count; i++) admin.run('ACL', 'DELUSER', `user${i}`);
  expect(used()).toBe(0);
});

test('whatever clients do, the budget is free when they have left', () => {
  const lines =
    `MULTI; MULTI; EXEC; DISCARD; RESET; WATCH a b; WATCH c; UNWATCH; SET a 1; DEL a b; GET a; MGET b c; SELECT 1; FLUSHALL
    SWAPDB 0 1; SUBSCRIBE a b; UNSUBSCRIBE a; UNSUBSCRIBE; PSUBSCRIBE a*; PUNSUBSCRIBE; SSUBSCRIBE a; SUNSUBSCRIBE; PUBLISH a b; HELLO 3
    HELLO 3 SETNAME some; CLIENT SETNAME other; CLIENT SETINFO LIB-NAME lib; CLIENT TRACKING ON; CLIENT TRACKING ON BCAST PREFIX a
    CLIENT TRACKING OFF; BLPOP b c b 0; BLMOVE c b LEFT LEFT 0; RPUSH c 1; XREAD BLOCK 0 STREAMS s $; XADD s * a 1; NOSUCH
    CLIENT KILL TYPE pubsub; CLIENT KILL TYPE normal SKIPME no; CLIENT PAUSE 10 WRITE; CLIENT UNPAUSE; QUIT; leave`.split(
      /[;\n]\s*/,
    );
  const step = fc.tuple(fc.nat(2), fc.constantFrom(...lines));
  const property = fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
    const node = new TestNode({ memoryBudgetBytes: BUDGET_BYTES });
    const clients = [0, 1, 2].map(() => node.connect());
    for (const [i, line] of steps) {
      const { session } = clients[i];
      if (line === 'leave' || session.closed || session.closeAfterReply) {
        node.processor.disconnect(session);
        clients[i] = node.connect();
      } else clients[i].run(...line.split(' '));
    }
    for (const { session } of clients) node.processor.disconnect(session);
    const used = node.processor.statistics().find(([name]) => name === 'memory_budget_used');
    expect(used?.[1]).toBe(0);
    expect(node.calls.filter((call) => call.startsWith('commandThrew'))).toEqual([]);
  });
  fc.assert(property, { seed: 45, numRuns: 60 });
});

test('the slow log keeps the latest entries across its blocks', () => {
  const { node, admin } = newNode();
  node.config.set('slowlog-log-slower-than', '0').set('slowlog-max-len', '150');
  node.processor.readSettings();
  for (const name of names(400)) admin.run('ECHO', name);
  const entries = admin.run('SLOWLOG', 'GET', '-1');
  expect(entries).toMatch(/^\*150\r\n\*6\r\n:399\r\n/);
  expect(entries.match(/name:\d+/g)).toEqual(names(150, 250).reverse());
});

test('a monitor gets a long line whole', () => {
  const { node, admin } = newNode();
  const monitor = node.connect();
  monitor.run('MONITOR');
  admin.run('SET', 'key', new Uint8Array(20_000).fill(1));
  expect(monitor.take().split('] ')[1]).toBe(`"SET" "key" "${'\\x01'.repeat(20_000)}"\r\n`);
});

test('a session shows copies of its subscriptions and watches', () => {
  const { node, admin } = newNode();
  admin.run('SET', 'a', '1');
  admin.run('WATCH', 'a', 'b');
  admin.run('SUBSCRIBE', 'news');
  const { session } = admin;
  expect([session.channels, session.patterns]).toEqual([new Set(['news']), new Set()]);
  const a = { database: 0, key: 'a', slot: 0, existed: true, sinceMs: node.nowMs };
  expect(session.watches).toEqual([a, { database: 0, key: 'b', slot: 0, existed: false }]);
  session.watches = [a];
  expect(session.watches).toEqual([a]);
});
