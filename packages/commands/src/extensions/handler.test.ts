import { arg, CommandError, defineCommand, defineExtension, reply } from '@slotmesh/extension';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { bulk, payloadOf, startWith } from '../../test/support/extension-node.ts';
import { LENIENT_NOTES, NOTE, NOTES } from '../../test/support/notes-extension.ts';
import { TestNode } from '../../test/support/test-node.ts';
import { latin1Bytes } from '../bytes/bytes.ts';
import { DatasetCheck } from '../dataset/check.ts';
import { DatasetLoader } from '../dataset/loader.ts';
import { DatasetWriter } from '../dataset/writer.ts';
import { commandsWith } from '../extended-commands.ts';
import { DATA_TYPES } from '../types/index.ts';

const TWO_KEYS = { a: arg.writableKey(), b: arg.key() };

/** A node with the notes and the command `try`, and what its replicas would get. */
function start(run = (_args, _call) => null, args = TWO_KEYS, more = {}) {
  const own = defineExtension({ name: 'own', commands: [{ name: 'try', args, run, ...more }] });
  return startWith(NOTES, own);
}

describe('values', () => {
  const size = fc.oneof(fc.nat(20), fc.nat(40_000));
  const edit = fc.record({ key: fc.constantFrom('a', 'b'), at: fc.nat(), cut: size, added: size });
  const step = fc.record({
    edits: fc.array(edit, { minLength: 1, maxLength: 4 }),
    end: fc.constantFrom('note.edit', 'note.repeatable', 'fail', 'copy'),
  });

  test('equal a model at the node, in copies, in a snapshot and at a replica, and free their memory', () => {
    const letters = Array.from({ length: 9000 }, (_, i) => `${i} `).join('');
    const property = fc.property(fc.array(step, { minLength: 6, maxLength: 20 }), (steps) => {
      const { node, client, fed, commands } = start();
      const { databases, collections } = node.keyspace;
      let [model, saved, writer] = [{}, {}, null];
      for (const [i, { edits, end }] of steps.entries()) {
        if (i === 3)
          [saved, writer] = [model, new DatasetWriter(commands.types, databases, collections)];
        const next = { ...model };
        const words = edits.flatMap(({ key, at, cut, added }) => {
          const old = next[key] ?? '';
          const from = at % (old.length + 1);
          const [to, text] = [Math.min(old.length, from + cut), letters.slice(i, i + added)];
          next[key] = old.slice(0, from) + text + old.slice(to);
          return [key, `${from}`, `${to}`, text];
        });
        if (end === 'fail') {
          expect(client.run('NOTE.EDIT', ...words, 'a', '0', '99999999', '')).toMatch(
            /^-ERR beyond/,
          );
        } else if (end === 'copy') {
          if (client.run('COPY', 'a', 'b', 'REPLACE') === ':1\r\n')
            model = { ...model, b: model.a };
        } else {
          expect(client.run(end, ...words)[0]).toBe('*');
          model = next;
        }
      }
      const [replica, loaded] = [new TestNode({ commands }), new TestNode({ commands })];
      const link = replica.connect({ isPrimaryLink: true });
      for (const words of fed) link.run(...words);
      while (writer.step(1));
      const { keyspace } = loaded;
      const options = { bySlot: false, nowMs: 0, keepsExpired: false };
      const loader = new DatasetLoader(
        commands.types,
        keyspace.databases,
        keyspace.collections,
        options,
      );
      for (let part = writer.take(); part?.length > 0; part = writer.take()) loader.push(part);
      loader.end();
      for (const [one, texts] of [
        [node, model],
        [replica, model],
        [loaded, saved],
      ]) {
        for (const key of ['a', 'b']) {
          const expected = key in texts ? bulk(texts[key]) : '$-1\r\n';
          expect(one.connect().run('NOTE.GET', key) === expected).toBe(true);
        }
      }
      client.run('DEL', 'a', 'b');
      while (node.keyspace.reclaim(1000) > 0);
      const { valueBytes, keyedBytes, arena } = collections.blocks;
      expect([valueBytes, keyedBytes, arena.usedBytes]).toEqual([0, 0, 0]);
    });
    fc.assert(property, { numRuns: 40 });
  });

  test('hold numbers across chunks, in a tree of several levels', () => {
    const { client } = start(({ a }) => {
      const value = a.create(NOTE, 5_000_000);
      const edge = value.chunkAt(0).length;
      value.setFloat64(edge - 3, 2.5);
      value.setUint32(200 * edge - 1, 4_000_000_000);
      value.splice(edge + 5, 200 * edge - 1, Uint8Array.of(7));
      value.resize(edge + 11);
      return [value.getFloat64(edge - 3), value.getUint8(edge + 5), value.getUint32(edge + 6)];
    });
    expect(client.run('TRY', 'a', 'b')).toBe(`*3\r\n${bulk('2.5')}:7\r\n:4000000000\r\n`);
    expect(Number(client.run('MEMORY', 'USAGE', 'a').slice(1))).toBeLessThan(25_000);
  });

  test('hold integers of 64 bits and floats of 32', () => {
    const { client } = start(({ a }) => {
      const value = a.create(NOTE, 20);
      value.setBigInt64(0, -(2n ** 63n) + 1n);
      value.setBigUint64(8, 2n ** 63n + 5n);
      value.setFloat32(16, 0.1);
      return [
        value.getBigInt64(0),
        value.getBigUint64(8),
        value.getFloat32(16),
        value.getUint8(8),
      ].join();
    });
    expect(client.run('TRY', 'a', 'b')).toBe(
      bulk(`${-(2n ** 63n) + 1n},${2n ** 63n + 5n},${Math.fround(0.1)},5`),
    );
  });

  test.each([8, 16_370, 40_000])(
    'of %i bytes can be spliced with a view of themselves',
    (length) => {
      const text = Array.from({ length }, (_, i) => 'abcdefghijk'[i % 11]).join('');
      for (const [at, end, from] of [
        [0, 0, 1],
        [1, 8, 0],
        [0, length, 1],
      ]) {
        const { client } = start(({ a }) => {
          const value = a.edit(NOTE);
          value.splice(at, end, value.chunkAt(from).subarray(0, 7));
          return value.slice();
        });
        client.run('NOTE.EDIT', 'a', '0', '0', text);
        expect(client.run('TRY', 'a', 'b')).toBe(
          bulk(text.slice(0, at) + text.slice(from, from + 7) + text.slice(end)),
        );
      }
    },
  );

  test.each([
    [(key) => key.create(NOTE), ':5000000000000', 4],
    [(key) => key.setString('x'), ':5000000000000', 4],
    [() => null, ':-2', 0],
  ])('get an expiry that was set before they exist: %#', (create, time, commandCount) => {
    const { client, fed } = start(({ a }) => [a.expireAt(5e12), create(a)].length);
    client.run('TRY', 'a', 'b');
    expect([client.run('PEXPIRETIME', 'a').trim(), fed.length]).toEqual([time, commandCount]);
  });

  test('are refused before they exceed a limit', () => {
    const { client } = start(({ a, n }) => a.create(NOTE, n).length, {
      a: TWO_KEYS.a,
      n: arg.integer(),
    });
    expect(client.run('TRY', 'a', '1000000000000')).toContain('proto-max-bulk-len');
    client.run('CONFIG', 'SET', 'maxmemory', '10000000');
    expect(client.run('TRY', 'a', '6000000')).toBe(':6000000\r\n');
    expect(client.run('TRY', 'b', '6000000')).toMatch(/^-OOM/);
    expect(client.run('DBSIZE')).toBe(':1\r\n');
  });
});

describe('a handler that fails changes nothing', () => {
  const changeAll = (key) => {
    key.edit(NOTE).splice(0, 1, new Uint8Array(50_000));
    key.expireAt(5e12);
    key.create(NOTE, 50_000);
    key.delete();
    key.setString('other');
  };
  test.each([
    ['throws', () => JSON.parse('{'), 'extension own has failed'],
    [
      'edits in an endless recursion',
      ({ a }) => {
        const value = a.delete() && a.create(NOTE, 20_000);
        const deeper = () => [value.splice(0, 0, Uint8Array.of(1)), deeper()];
        return deeper();
      },
      'call stack',
    ],
    ['returns an error', () => new CommandError('NOPE é\r\n+OK'), '-NOPE Ã©  +OK\r\n'],
    ['returns no reply', () => [1, undefined], 'Undefined'],
    ['returns an instance of a class', () => new (class Point {})(), 'Point'],
    [
      'leaves an invalid value',
      ({ a }) => (a.delete() && a.create(NOTE, 1).setUint8(0, 0xff)) ?? 1,
      'isValid of the type test-note',
    ],
    ['is async', async ({ a }) => (await a).delete(), 'Promise'],
    ['miscounts an array', () => reply.array(2, [1]), '2 items'],
    ['deletes a key that it only reads', ({ b }) => b.delete(), 'writableKey'],
    ['changes a value that it only reads', ({ b }) => b.read(NOTE).setUint8(0, 1), 'for reading'],
    ['reads outside of a value', ({ b }) => b.read(NOTE).getUint32(1), 'not in a value of 3'],
    ['meets another type', ({ b }) => b.getString(), '-WRONGTYPE'],
    ['opens a type of the server', ({ b }) => b.read({ name: 'hash' }), 'no extension lists'],
  ])('if it %s', (_, fail, error) => {
    const { node, client, fed } = start((keys) => {
      changeAll(keys.a);
      return fail(keys);
    });
    client.run('NOTE.EDIT', 'a', '0', '0', 'one', 'b', '0', '0', 'two');
    client.run('WATCH', 'a');
    fed.length = 0;
    expect(client.run('TRY', 'a', 'b')).toContain(error);
    for (const line of ['MULTI', 'NOTE.GET a', 'NOTE.GET b', 'TTL a'])
      client.run(...line.split(' '));
    expect(client.run('EXEC')).toBe(`*3\r\n${bulk('one')}${bulk('two')}:-1\r\n`);
    expect(fed).toEqual([]);
    expect(node.keyspace.collections.blocks.hasUnkeyedValues).toBe(false);
  });

  test.each([(kept) => kept.key.delete(), (kept) => kept.value.getUint8(0)])(
    'if it uses what an earlier call has declared',
    (use) => {
      let kept = null;
      const { client } = start(({ a }) => {
        if (kept !== null) return use(kept);
        kept = { key: a, value: a.create(NOTE, 1) };
        return kept.value.getUint8(0);
      });
      client.run('TRY', 'first', 'b');
      expect(client.run('TRY', 'second', 'b')).toMatch(/^-ERR .* has ended/);
      expect(client.run('EXISTS', 'first')).toBe(':1\r\n');
    },
  );
});

describe('replicas get', () => {
  test('only the changed bytes', () => {
    const { client, fed } = start();
    client.run('NOTE.EDIT', 'a', '0', '0', 'x'.repeat(1000));
    client.run('NOTE.EDIT', 'a', '5', '7', 'new');
    expect(fed[1].join(' ')).toBe('SLOTMESH.PATCH a notes test-note COMPLETE 5 7 new');
    expect(client.run(...fed[1])).toMatch(/^-ERR only nodes/);
  });

  test('only the changed bytes of a deterministic command that reads the time last', () => {
    const run = ({ a }, call) => a.edit(NOTE).setUint8(3, 65) ?? call.nowMs;
    const { client, fed } = start(run, TWO_KEYS, { isDeterministic: true });
    client.run('NOTE.EDIT', 'a', '0', '0', 'x'.repeat(1000));
    client.run('TRY', 'a', 'b');
    expect(fed[1].slice(5)).toEqual(['3', '4', 'A']);
  });

  test.each([
    ['a deterministic command', ({ a }) => a.create(NOTE), 'TRY'],
    [
      'the bytes if it has read the time',
      ({ a }, call) => a.create(NOTE, call.nowMs % 2),
      'SLOTMESH.PATCH',
    ],
    [
      'plain commands for strings',
      ({ a }) => [a.setString('é'), a.expireAt(5e12)],
      'MULTI SET PEXPIREAT EXEC',
    ],
    [
      'the time of an expiry behind the command',
      ({ a }) => [a.create(NOTE), a.expireAt(Date.now() + 5e12)],
      'MULTI TRY PEXPIREAT EXEC',
    ],
    ['nothing without a change', ({ a }) => [a.create(NOTE), a.delete()], ''],
  ])('%s', (_, run, names) => {
    const { client, fed } = start((...call) => run(...call) && 1, TWO_KEYS, {
      isDeterministic: true,
    });
    expect(client.run('TRY', 'a', 'b')).toBe(':1\r\n');
    expect(fed.map(([name]) => name).join(' ')).toBe(names);
  });
});

test('arguments are parsed, checked and described by one declaration', () => {
  const { client } = start((values) => JSON.stringify(values), {
    count: arg.integer({ min: 1 }),
    label: arg.optional(arg.text()),
    rate: arg.option('rate', arg.number({ max: 9 })),
    side: arg.option('SIDE', arg.oneOf('left', 'right')),
    isNew: arg.flag('NX'),
  });
  for (const [line, expected] of [
    ['1', '{"count":1,"isNew":false}'],
    ['1 nx side LEFT RATE 0.5', '{"count":1,"rate":0.5,"side":"left","isNew":true}'],
    ['1 a NX', '"label":"a"'],
    ['0', '-ERR count must be at least 1'],
    ['1.5', '-ERR value is not an integer'],
    ['1 RATE inf', '-ERR value is not a valid float'],
    ['1 RATE 10', '-ERR rate must be at most 9'],
    ['1 RATE', '-ERR syntax error'],
    ['1 a b', '-ERR syntax error'],
    ['1 \xff', '-ERR label is not valid UTF-8'],
  ]) {
    expect(client.run('TRY', ...line.split(' ').map(latin1Bytes))).toContain(expected);
  }
  expect(client.run('NOTE.EDIT', 'a', '0', '0', '', 'b')).toContain('wrong number');
  const keys = client.run(...'COMMAND GETKEYS NOTE.EDIT a 0 0 x b 0 0 y'.split(' '));
  expect(keys).toBe(`*2\r\n${bulk('a')}${bulk('b')}`);
  expect(client.run('COMMAND', 'DOCS', 'try')).toContain(bulk('token') + bulk('RATE'));
  expect(client.run(...'COMMAND LIST FILTERBY MODULE own'.split(' '))).toBe(`*1\r\n${bulk('try')}`);
});

test('replies follow the protocol', () => {
  const { client } = start(
    () => new Map([[reply.status('A'), [true, reply.double(1), null, 2n ** 62n]]]),
    {},
  );
  expect(client.run('TRY')).toBe(`*2\r\n+A\r\n*4\r\n:1\r\n${bulk('1')}$-1\r\n:${2n ** 62n}\r\n`);
  expect(client.run('HELLO', '3')).toContain(bulk('name') + bulk('notes'));
  expect(client.run('TRY')).toBe(`%1\r\n+A\r\n*4\r\n#t\r\n,1\r\n_\r\n:${2n ** 62n}\r\n`);
});

test('execute needs its declaration', () => {
  const { client } = start(({ a }, { execute }) => execute('GET', a));
  expect(client.run('TRY', 'a', 'b')).toContain('runsCommands: true');
});

test('a plain object is a map, also with a member named kind', () => {
  const { client } = start(() => ({ kind: 'status', gone: undefined, n: { a: 1 } }), {});
  client.run('HELLO', '3');
  expect(client.run('TRY')).toBe(
    `%2\r\n${bulk('kind')}${bulk('status')}${bulk('n')}%1\r\n${bulk('a')}:1\r\n`,
  );
});

test('ACL rules, scripts, WATCH, tracking and notifications see the commands', () => {
  const { node, client } = start();
  const other = node.connect();
  client.run(...'ACL SETUSER reader on nopass +@notes %R~a'.split(' '));
  client.run('CONFIG', 'SET', 'notify-keyspace-events', 'Kd');
  for (const line of ['HELLO 3', 'CLIENT TRACKING ON', 'NOTE.GET a', 'WATCH a', 'PSUBSCRIBE *']) {
    other.run(...line.split(' '));
  }
  expect(client.run('EVAL', "return redis.call('NOTE.EDIT', 'a', 0, 0, 'x')[1]", '0')).toBe(
    ':1\r\n',
  );
  expect(other.take()).toMatch(/invalidate.*note\.edit|note\.edit.*invalidate/s);
  other.run('MULTI');
  expect(other.run('EXEC')).toBe('_\r\n');
  client.run('AUTH', 'reader', 'any');
  expect(client.run('NOTE.GET', 'a')).toBe(bulk('x'));
  expect(client.run('NOTE.GET', 'b')).toMatch(/^-NOPERM/);
  expect(client.run('NOTE.EDIT', 'a', '0', '0', 'x')).toMatch(/^-NOPERM/);
});

test('payloads are checked by their type, and refused by name without it', () => {
  const { node, client, commands } = start();
  const source = new TestNode({ commands: commandsWith([LENIENT_NOTES]) }).connect();
  source.run('NOTE.EDIT', 'good', '0', '0', '12', 'bad', '0', '0', Uint8Array.of(0xff));
  const [good, bad] = ['good', 'bad'].map((key) => payloadOf(source.run('DUMP', key)));
  expect(Buffer.from(good.subarray(0, -10)).toString('hex')).toMatchInlineSnapshot(
    `"0781b5eb2dfa7a2d7800050e736c6f746d6573683a6e6f74657305c00c00"`,
  );
  expect(client.run('RESTORE', 'copy', '0', bad)).toBe('-ERR Bad data format\r\n');
  client.run('RESTORE', 'copy', '0', good);
  expect(client.run('NOTE.GET', 'copy')).toBe(bulk('12'));
  const lack = 'lacks the type test-note of the extension notes';
  expect(new TestNode().connect().run('RESTORE', 'copy', '0', good)).toContain(lack);
  const writer = new DatasetWriter(
    commands.types,
    node.keyspace.databases,
    node.keyspace.collections,
  );
  while (writer.step(1));
  expect(() => new DatasetCheck(DATA_TYPES, 1).push(writer.take())).toThrow(lack);
});

test('a partial value is saved as such, and no handler sees it', () => {
  const node = new TestNode({ commands: commandsWith([NOTES]) });
  const [link, client] = [node.connect({ isPrimaryLink: true }), node.connect()];
  link.run(
    'SLOTMESH.PATCH',
    'a',
    'notes',
    'test-note',
    'PARTIAL',
    '0',
    '-1',
    Uint8Array.of(97, 0xff),
  );
  client.run('RESTORE', 'b', '0', payloadOf(client.run('DUMP', 'a')));
  expect(client.run('NOTE.GET', 'b')).toContain('not arrived completely');
  link.run('SLOTMESH.PATCH', 'b', 'notes', 'test-note', 'COMPLETE', '1', '-1', 'b');
  expect(client.run('NOTE.GET', 'b')).toBe(bulk('ab'));
});

const withArgs = (args, name = 'try') => ({
  commands: [defineCommand({ name, args, run: () => 1 })],
});

test.each([
  [{ name: 'a b' }, 'needs a name'],
  [{ apiVersion: 3 }, 'apiVersion is 3'],
  [{ category: 'read' }, 'new word'],
  [{ types: [{ name: 'short' }] }, 'nine letters'],
  [{ types: [NOTE] }, 'the type test-note exists already'],
  [{ types: [...'abcdefgh'].map((letter) => ({ name: letter.repeat(9) })) }, 'may add 8 types'],
  [withArgs({}, 'GET'), 'the command get exists already'],
  [withArgs({}, 'client own'), 'the command client exists already'],
  [withArgs({ key: arg.key }), 'the command try: the argument key: it must be made by a call'],
  [withArgs({ key: arg.optional(arg.key()) }), 'neither optional'],
  [withArgs({ items: arg.many(arg.text()), key: arg.key() }), 'varying length'],
  [withArgs({ items: arg.many(arg.text()), isNew: arg.flag('NX') }), 'may follow many'],
])('a malformed extension is refused: %#', (fields, problem) => {
  const extension = defineExtension({ name: 'own', commands: [], ...fields });
  expect(() => commandsWith([NOTES, extension])).toThrow(problem);
});
