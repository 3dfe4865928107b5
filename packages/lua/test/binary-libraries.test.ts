// The libraries `bit`, `struct` and `cmsgpack`, compared with those of redis-server.

import fc from 'fast-check';
import { test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { type LuaFunction, LuaTable, type LuaValue, NULL_POINTER } from '../src/index.ts';
import { bitLibrary } from '../src/libraries/bit.ts';
import { cmsgpackLibrary } from '../src/libraries/cmsgpack/library.ts';
import { structLibrary } from '../src/libraries/struct.ts';
import { withOddArguments } from './support/odd-arguments.ts';
import { type Argument, type Call, RealLua, Sourced } from './support/real-lua.ts';

const LIBRARIES = { bit: bitLibrary(), struct: structLibrary(), cmsgpack: cmsgpackLibrary() };

/** `name` is that of a function with its library, such as `bit.band`. */
function call(name: string, ...args: Argument[]): Call {
  const [library, member] = name.split('.') as [keyof typeof LIBRARIES, string];
  return { name, ours: LIBRARIES[library].get(member) as LuaFunction, args };
}

/** A value, packed on both sides. */
const packed = (format: string, ...args: Argument[]): Call => call('struct.pack', format, ...args);

const bytes = (maxLength: number): fc.Arbitrary<string> =>
  fc.uint8Array({ maxLength }).map((array) => String.fromCharCode(...array));

const numbers = fc.oneof(
  fc.double({ noNaN: true }),
  fc.integer(),
  fc.integer({ min: -300, max: 300 }),
  fc.maxSafeInteger(),
  fc.integer().map((n) => n * 2 ** 32),
  fc.integer().map((n) => n / 2),
  fc.integer({ min: 0, max: 66 }).map((n) => 2 ** n),
  fc.integer({ min: 0, max: 66 }).map((n) => -(2 ** n) - 1),
);

describeOnReference('like the libraries of Valkey', (server) => {
  const real = new RealLua(server);

  test('odd arguments', async () => {
    await real.expectSame(
      [
        ...['tobit', 'bnot', 'bswap'].map((name) => call(`bit.${name}`, 5)),
        ...['band', 'bor', 'bxor'].map((name) => call(`bit.${name}`, 5, 6, 7)),
        ...['lshift', 'rshift', 'arshift', 'rol', 'ror', 'tohex'].map((name) =>
          call(`bit.${name}`, 0x12345678, 5),
        ),
        call('struct.pack', 'ic2', 5, 'ab'),
        call('struct.unpack', 'bb', '\x01\x02\x03', 2),
        call('struct.size', 'i'),
        call('cmsgpack.pack', 1, 'x'),
        call('cmsgpack.unpack', '\x01\x02'),
        call('cmsgpack.unpack_one', '\x01\x02', 1),
        call('cmsgpack.unpack_limit', '\x01\x02\x03', 2, 1),
      ].flatMap(withOddArguments),
    );
  });

  test('bit with random numbers', async () => {
    const names = fc.constantFrom(
      ...['tobit', 'bnot', 'bswap', 'band', 'bor', 'bxor'],
      ...['lshift', 'rshift', 'arshift', 'rol', 'ror', 'tohex'],
    );
    await real.expectSame(
      fc
        .sample(fc.tuple(names, numbers, numbers), 1500)
        .map(([name, a, b]) => call(`bit.${name}`, a, b)),
    );
  });

  test('struct with chosen formats', async () => {
    const data = '\x02\x00abcdefgh\xff\xfe\x00zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz';
    const formats = [
      ...[
        '',
        'b',
        'B',
        'h',
        'H',
        'l',
        'L',
        'T',
        'i',
        'I',
        'i1',
        'i3',
        'I5',
        'i7',
        'i8',
        'I16',
        'i16',
        'i32',
        'i33',
        'i0',
        'f',
        'd',
      ],
      ...[
        'x',
        's',
        'c',
        'c3',
        'c0',
        'bc0',
        'Bxc0',
        'dc0',
        'sc0',
        'c999',
        'c2147483647',
        'c2147483648',
        'i99999999999',
      ],
      ...[
        '>h',
        '<h',
        '>i3',
        '>l',
        '>d',
        '>f',
        '!4bi',
        '!bd',
        '!2bi',
        '!3b',
        '!0',
        '!16bl',
        '!8 b i3 b',
        'b!4h!1i',
        ' b b ',
        '>b<h',
      ],
      ...['y', 'a', 'z', '?', '%', 'b\0h', 'bhil', 'bbbbbbbbbb', 'i+', 'e', '\xff'],
    ];
    await real.expectSame(
      formats.flatMap((format) => [
        call('struct.size', format),
        packed(format, 1, 2, 3, 4),
        packed(format, -1.5, -2, 'x', 4),
        packed(format, 'ab\0c', 'd'),
        call('struct.unpack', format, data),
        call('struct.unpack', format, data, 2),
        call('struct.unpack', format, '\x03ab'),
      ]),
    );
  });

  test('struct with random values', async () => {
    const option = fc.constantFrom(
      ...'bBhHlLiITfd',
      'i3',
      'I5',
      'i6',
      'I7',
      '>',
      '<',
      '!',
      '!4',
      'x',
    );
    const format = fc.array(option, { maxLength: 6 }).map((options) => options.join(''));
    const values = fc.array(numbers, { minLength: 6, maxLength: 6 });
    await real.expectSame([
      ...fc.sample(fc.tuple(format, values), 1000).map(([f, v]) => packed(f, ...v)),
      ...fc.sample(fc.tuple(format, bytes(40)), 1000).map(([f, d]) => call('struct.unpack', f, d)),
    ]);
  });

  test('cmsgpack with chosen values', async () => {
    const tables = [
      '{}',
      '{1, 2}',
      '{1, nil, 3}',
      '{a = 1}',
      '{[2] = 1}',
      '{[1.5] = 1}',
      '{[true] = false}',
      '{[{}] = 1}',
      '{{{}}, {}}',
    ];
    const ours = [
      ...[[], [1, 2], [1, undefined, 3]].map((items) => new LuaTable(items)),
      ...(
        [
          ['a', 1],
          [2, 1],
          [1.5, 1],
          [true, false],
          [new LuaTable(), 1],
        ] as const
      ).map(([key, value]) => {
        const table = new LuaTable();
        table.set(key, value);
        return table;
      }),
      new LuaTable([new LuaTable([new LuaTable()]), new LuaTable()]),
    ];
    let deep: LuaValue = 1;
    for (let i = 0; i < 20; i++) deep = new LuaTable([deep]);
    const many = (count: number): Call => ({
      ...call('cmsgpack.pack'),
      name: 'packMany',
      setup: `local function packMany() return cmsgpack.pack(unpack({}, 1, ${count})) end`,
      ours: () =>
        (LIBRARIES.cmsgpack.get('pack') as LuaFunction)(...new Array(count).fill(undefined)),
    });
    await real.expectSame([
      ...tables.map((source, i) => call('cmsgpack.pack', new Sourced(source, ours[i]))),
      call('cmsgpack.pack', deep),
      call('cmsgpack.pack', Number.NaN, NULL_POINTER, undefined, Infinity),
      ...[31, 32, 255, 256, 65535, 65536].flatMap((length) => [
        call('cmsgpack.pack', 'x'.repeat(length)),
        call('cmsgpack.pack', new LuaTable(new Array(length).fill(1))),
      ]),
      many(4000),
    ]);
  });

  test('cmsgpack with chosen data', async () => {
    const codes = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code));
    await real.expectSame([
      ...codes.flatMap((code) => [
        call('cmsgpack.unpack', code),
        call('cmsgpack.unpack', `${code}\0\0\0\x02\x01\x02\xff\x03\x04\x05\x06`),
        call('cmsgpack.unpack', `${code}\0\x02\xa1a\xc0\x01\x02\x03\x04`),
        call('cmsgpack.unpack_one', `${code}\xff\xee\xdd\xcc\xbb\xaa\x99\x88\x77`),
      ]),
      ...[3999, 4000].flatMap((depth) => [
        call('cmsgpack.unpack', '\x91'.repeat(depth)),
        call('cmsgpack.unpack', '\x81\x01'.repeat(depth)),
        call('cmsgpack.unpack', '\x81\x91'.repeat(depth)),
      ]),
      ...[7998, 7999, 8000].map((count) => call('cmsgpack.unpack', '\x01'.repeat(count))),
      call('cmsgpack.unpack', '\x81\xcb\xff\xf8\0\0\0\0\0\0\x01'),
      call('cmsgpack.unpack', '\x81\xc0\x01'),
    ]);
  });

  test('cmsgpack with random data', async () => {
    await real.expectSame([
      ...fc.sample(numbers, 1500).map((number) => call('cmsgpack.pack', number)),
      ...fc.sample(bytes(12), 2000).map((data) => call('cmsgpack.unpack', data)),
    ]);
  });
});
