import { arg, CommandError, defineExtension } from '@slotmesh/extension';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bulk, follow, startWith } from '../../test/support/extension-node.ts';
import { NOTE, NOTES } from '../../test/support/notes-extension.ts';
import { DatasetLoader } from '../dataset/loader.ts';
import { DatasetWriter } from '../dataset/writer.ts';

const KEYS = { a: arg.writableKey(), b: arg.key() };
const extensionOf = (run, args) =>
  defineExtension({ name: 'own', commands: [{ name: 'try', args, run, runsCommands: true }] });

function start(run, args = KEYS) {
  const started = startWith(NOTES, extensionOf(run, args));
  return { ...started, ask: (line) => started.client.run(...line.split(' ')) };
}

function refuse() {
  throw new CommandError('ERR refused');
}

test('random commands and edits are undone whole, or are equal to the same without a handler', () => {
  const names = ['hash', 'zset', 'set', 'list', 'note', 'text'];
  const templates =
    `HSET hash m# v# m#1 v; HINCRBY hash n# #; HDEL hash m# m#1; HGET hash m#; HPEXPIREAT hash 5000000000000 FIELDS 1 m#
    ZADD zset GT CH # m# 2.5 x#; ZINCRBY zset # m#; ZREM zset m#; ZPOPMIN zset; ZUNIONSTORE zset 2 zset set; SADD set x# m#; SREM set m#
    LPUSH list #; BRPOP list 0; APPEND text #; NOTE.EDIT note 0 0 #; NOTE.GET note; DEL @; RENAME @ text; COPY note text REPLACE; PERSIST @
    edit note 0 0 #; edit note 0 0 ##; expire @ 500000000000#; delete @`.split(/[;\n]\s*/);
  const line = fc
    .tuple(fc.constantFrom(...templates), fc.nat(9), fc.constantFrom(...names))
    .map(([text, n, name]) => text.replaceAll('#', n).replace('@', name).split(' '));
  const part = fc.record({ lines: fc.array(line, { maxLength: 6 }), fails: fc.boolean() });
  const call = fc.record({ outer: part, inner: part, last: fc.array(line, { maxLength: 2 }) });
  const PLAIN = { edit: 'NOTE.EDIT', expire: 'PEXPIREAT', delete: 'DEL' };
  const run = ({ plan, keys }, { execute }) => {
    const { lines, fails } = JSON.parse(plan);
    for (const [name, ...words] of lines) {
      const key = keys[names.indexOf(words[0])];
      try {
        if (name === 'edit')
          (key.edit(NOTE) ?? key.create(NOTE)).splice(0, 0, Buffer.from(words[3]));
        else if (name === 'expire') key.type && key.expireAt(Number(words[1]));
        else if (name === 'delete') key.delete();
        else execute(name, ...words);
      } catch (error) {
        if (error.code !== 'COMMAND_ERROR') throw error;
      }
    }
    return fails ? refuse() : 1;
  };
  const own = extensionOf(run, { plan: arg.text(), keys: arg.many(arg.writableKey()) });
  const stateOf = ({ client }) =>
    names.flatMap((name) => [
      client.run('DEBUG', 'DIGEST-VALUE', name),
      client.run('PEXPIRETIME', name),
      client.run('OBJECT', 'ENCODING', name),
    ]);
  const property = fc.property(
    fc.constantFrom(2, 700),
    fc.array(call, { minLength: 4, maxLength: 8 }),
    (size, calls) => {
      const [ours, model, replica, loaded] = [[own], [], [], []].map((more) =>
        startWith(NOTES, ...more),
      );
      const members = Array.from({ length: size }, (_, i) => `m${i}`);
      for (const { client } of [ours, model]) {
        client.run('HSET', 'hash', ...members.flatMap((one) => [one, one]));
        client.run('ZADD', 'zset', ...members.flatMap((one) => [one.slice(1), one]));
        client.run('SADD', 'set', ...members);
        client.run('RPUSH', 'list', ...members.map((one) => one.repeat(10)));
        client.run('NOTE.EDIT', 'note', '0', '0', members.join().repeat(10));
      }
      const first = stateOf(model);
      expect(first[0]).toMatch(/[1-9a-f]{2}.{20}/);
      const { keyspace } = ours.node;
      const writer = new DatasetWriter(
        ours.commands.types,
        keyspace.databases,
        keyspace.collections,
      );
      for (const { outer, inner, last } of calls) {
        const lines = [...outer.lines, ['TRY', JSON.stringify(inner), ...names], ...last];
        const reply = ours.client.run('TRY', JSON.stringify({ ...outer, lines }), ...names);
        expect(reply).toBe(outer.fails ? '-ERR refused\r\n' : ':1\r\n');
        const kept = outer.fails
          ? []
          : [...outer.lines, ...(inner.fails ? [] : inner.lines), ...last];
        for (const [name, ...words] of [['MULTI'], ...kept, ['EXEC']])
          model.client.run(PLAIN[name] ?? name, ...words);
      }
      follow(replica.node, ours.fed);
      expect(stateOf(ours)).toEqual(stateOf(model));
      expect(stateOf(replica)).toEqual(stateOf(model));
      const { databases, collections } = loaded.node.keyspace;
      const loader = new DatasetLoader(loaded.commands.types, databases, collections, {
        bySlot: false,
        nowMs: 0,
        keepsExpired: false,
      });
      while (writer.step(100));
      while (writer.length > 0) loader.push(writer.take());
      expect(stateOf(loaded)).toEqual(first);
      ours.client.run('DEL', ...names);
      while (keyspace.reclaim(1000) > 0);
      const { valueBytes, keyedBytes, arena } = keyspace.collections.blocks;
      expect([valueBytes, keyedBytes, arena.usedBytes]).toEqual([0, 0, 0]);
    },
  );
  fc.assert(property, { numRuns: Number(process.env.SLOTMESH_FUZZ_RUNS ?? 30) });
});

test('replies are values of JavaScript, and replicas get plain commands', () => {
  let seen = null;
  const { ask, fed } = start(({ a, b }, { execute, executeBinary }) => {
    seen = [
      execute('HSET', a, 'größe', 1.5, 'n', 2n ** 60n),
      execute('hincrby', a, 'n', 1),
      execute('HGETALL', a),
      executeBinary('HMGET', a.name, 'größe', 'none'),
      execute('ZRANGE', b, 0, -1, 'WITHSCORES'),
      execute('TYPE', b),
      a.type,
    ];
    return 1;
  });
  ask('ZADD b -inf x 0.1 y');
  ask('TRY a b');
  expect(seen).toEqual([
    2,
    2n ** 60n + 1n,
    new Map([
      ['größe', '1.5'],
      ['n', `${2n ** 60n + 1n}`],
    ]),
    [Uint8Array.of(49, 46, 53), null],
    [
      ['x', -Infinity],
      ['y', 0.1],
    ],
    'zset',
    'hash',
  ]);
  expect(fed.slice(1).map(([name]) => name)).toEqual(['MULTI', 'HSET', 'hincrby', 'EXEC']);
});

test.each([
  ['GET c', 'the key c is not declared with arg.key()'],
  ['DEL a b', 'the key b is not declared with arg.writableKey()'],
  ['SORT a ALPHA STORE c', 'the key c is not declared'],
  ['CLUSTERSCAN a', 'it names no key'],
  ['FLUSHALL', 'it names no key'],
  ['SELECT 1', 'it names no key'],
  ['MOVE a 1', 'another database'],
  ['EVAL return 1 a', 'cannot be undone'],
  ['WATCH a', 'cannot be undone'],
  ['GET', 'number of arguments'],
  ['NOSUCH a', "unknown command 'NOSUCH'"],
  ['TRY a b', 'inside one another'],
  ['GET a', '-WRONGTYPE'],
  ['LINDEX a 0', 'needs executeBinary'],
])('%s fails the handler, which changes nothing', (line, error) => {
  const { ask, fed } = start(({ a }, { execute }) => [
    execute('LPUSH', a, Uint8Array.of(0xff)),
    execute(...line.split(' ')),
  ]);
  expect(ask('TRY a b')).toContain(error);
  expect([ask('DBSIZE'), fed]).toEqual([':0\r\n', []]);
});

test.each([
  [({ a }, execute) => execute('SET', a, undefined), 'argument 2 of execute'],
  [({ a }, execute) => [a.expireAt(5e12), execute('SET', a, 1)], 'call expireAt after'],
  [
    ({ a }, execute) => a.create(NOTE, 1).getUint8(execute('EXISTS', a) - 1),
    'a command has used its key',
  ],
])('a mistake is named: %#', (run, error) => {
  const { ask } = start((keys, { execute }) => run(keys, execute));
  expect([ask('TRY a b'), ask('DBSIZE')]).toEqual([expect.stringContaining(error), ':0\r\n']);
});

test('a handler that only reads publishes nothing, and execute ends with its call', () => {
  let kept = null;
  const run = (_, { execute }) => {
    kept ??= execute;
    return kept('PUBLISH', 'news', 'x');
  };
  const { ask } = start(run, { b: arg.key() });
  expect(ask('TRY b')).toContain('no key is declared with arg.writableKey()');
  expect(ask('TRY b')).toContain('a call that has ended');
});

test("commands need the caller's rights, also inside a script", () => {
  const { node, ask } = start(({ a }, { execute }) => [execute('SET', a, 1), execute('INCR', a)]);
  ask('ACL SETUSER ada on nopass ~* +try +set +eval');
  const ada = node.connect();
  ada.run('AUTH', 'ada', 'any');
  expect(ada.run('TRY', 'a', 'b')).toMatch(/^-NOPERM .* 'incr'/);
  expect(ada.run('EVAL', "return redis.call('TRY', 'a', 'b')", '0')).toMatch(/^-NOPERM/);
  expect([ask('DBSIZE'), ask('ACL LOG')]).toEqual([':0\r\n', expect.stringContaining('incr')]);
  ask('ACL SETUSER ada +incr');
  expect(ada.run('TRY', 'a', 'b')).toBe(`*2\r\n${bulk('OK')}:2\r\n`);
});

test.each([true, false])(
  'blocked, watching and subscribed clients notice it only if it succeeds: %s',
  (succeeds) => {
    const { node, ask } = start(({ a }, { execute }) => {
      execute('RPUSH', a, 'job');
      execute('PUBLISH', 'news', 'hello');
      return succeeds || refuse();
    });
    const [blocked, watcher, subscriber] = [node.connect(), node.connect(), node.connect()];
    ask('SWAPDB 0 1');
    ask('CONFIG SET notify-keyspace-events Kl');
    blocked.run('BLPOP', 'a', '0');
    watcher.run('WATCH', 'a');
    subscriber.run('PSUBSCRIBE', '*');
    for (const line of ['MULTI', 'SET b 1', 'TRY a b', 'EXEC']) ask(line);
    watcher.run('MULTI');
    expect([blocked.take().includes('job'), watcher.run('EXEC') === '*-1\r\n']).toEqual([
      succeeds,
      succeeds,
    ]);
    expect(subscriber.take().match(/rpush|hello/g)).toEqual(succeeds ? ['rpush', 'hello'] : null);
    expect(ask('DBSIZE')).toBe(':1\r\n');
  },
);

test.each([2, 700])('the groups of a stream with %i entries are restored', (size) => {
  let line = '';
  const { ask, fed } = start((_, { execute }) => [execute(...line.split(' ')), refuse()]);
  for (let i = 1; i <= size; i++) ask(`XADD a ${i} to ada`);
  ask('XGROUP CREATE a g 0');
  ask(`XREADGROUP GROUP g old COUNT ${size / 2} STREAMS a >`);
  const state = () => [ask('XINFO STREAM a FULL COUNT 0'), fed.length];
  const before = state();
  const lines = `XREADGROUP GROUP g new STREAMS a >; XREADGROUP GROUP g old STREAMS a 0; XREADGROUP GROUP g old NOACK STREAMS a >
    XCLAIM a g new 0 1; XAUTOCLAIM a g new 0 0; XACK a g 1; XGROUP DELCONSUMER a g old; XGROUP DESTROY a g; XTRIM a MAXLEN 0`;
  for (line of lines.split(/[;\n]\s*/)) {
    expect([ask('TRY a b'), state()], line).toEqual(['-ERR refused\r\n', before]);
  }
});

test('XREADGROUP is undone also for a key that is not declared as writable', () => {
  const { ask } = start((_, { execute }) => [
    execute(...'XREADGROUP GROUP g c STREAMS b >'.split(' ')),
    refuse(),
  ]);
  ask('XADD b 1 to ada');
  ask('XGROUP CREATE b g 0');
  const before = ask('XINFO STREAM b FULL');
  expect([ask('TRY a b'), ask('XINFO STREAM b FULL')]).toEqual(['-ERR refused\r\n', before]);
});

test('a pattern of SORT may lead only to declared keys', () => {
  const { ask } = start(({ a }, { execute }) =>
    execute('SORT', a, 'ALPHA', 'GET', '*', 'STORE', a),
  );
  for (const line of ['RPUSH a b', 'SET b c', 'SET c secret']) ask(line);
  expect(ask('TRY a b')).toBe(':1\r\n');
  expect(ask('TRY a b')).toContain('keys that are not declared');
  expect(ask('LINDEX a 0')).toBe(bulk('c'));
});

test('SORT may have patterns that lead to no key', () => {
  const { ask } = start(({ b }, { execute }) => execute('SORT', b, 'BY', 'nosort', 'GET', '#'));
  ask('RPUSH b x');
  expect(ask('TRY a b')).toBe(`*1\r\n${bulk('x')}`);
});
