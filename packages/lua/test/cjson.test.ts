// The library `cjson`, compared with the one of redis-server.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { type LuaFunction, LuaTable, type LuaValue, NULL_POINTER } from '../src/index.ts';
import { cjsonLibrary } from '../src/libraries/cjson/library.ts';
import { withOddArguments } from './support/odd-arguments.ts';
import { type Argument, answerOf, type Call, RealLua, Sourced } from './support/real-lua.ts';

type Setting = readonly [option: string, ...values: LuaValue[]];

/** Sets options of a new library and calls one of its functions. */
function callWith(settings: readonly Setting[], name: string, ...args: Argument[]): Call {
  const setup = settings.map(
    ([option, ...values]) =>
      `library.${option}(${values.map((v) => JSON.stringify(v)).join(', ')})`,
  );
  return {
    name: `library.${name}`,
    setup: `local library = cjson.new() ${setup.join(' ')}`,
    ours: (...given) => {
      const library = cjsonLibrary();
      for (const [option, ...values] of settings) (library.get(option) as LuaFunction)(...values);
      return (library.get(name) as LuaFunction)(...given);
    },
    args,
  };
}

const call = (name: string, ...args: Argument[]): Call => callWith([], name, ...args);

const nested = (depth: number, wrap: (inner: LuaValue) => LuaTable): LuaValue => {
  let value: LuaValue = 1;
  for (let i = 0; i < depth; i++) value = wrap(value);
  return value;
};

function objectOf(...fields: [LuaValue, LuaValue][]): LuaTable {
  const table = new LuaTable();
  for (const [key, value] of fields) table.set(key, value);
  return table;
}

const TEXTS = [
  ...[
    '',
    ' ',
    '1',
    ' 1 ',
    '1 2',
    '-1',
    '+1',
    '01',
    '-01',
    '0x1F',
    '1.5',
    '1.',
    '.5',
    '-.5',
    '-',
    '--1',
    '1e5',
    '1E-2',
    '1e',
    '0e5',
  ],
  ...[
    '12345678901234567890',
    '123456789012345',
    '1234567890123456',
    '0.1',
    '123.456',
    '0.000000000000001',
    '1e400',
    '0.',
    '00',
    '-0',
  ],
  ...[
    'nan',
    'NaN',
    '-nan',
    'inf',
    'Infinity',
    '-Infinity',
    'infinit',
    'nul',
    'null',
    'nullx',
    'true',
    'tru',
    'false',
    'True',
    'x',
    "'",
  ],
  ...[
    '[]',
    '[ ]',
    '[1]',
    '[1,]',
    '[,1]',
    '[1 2]',
    '[1',
    '[',
    ']',
    '[1}',
    '[null,null]',
    '[[],[[]],{}]',
    '[1,2,3] x',
    '[-]',
    '[0x]',
  ],
  ...[
    '{}',
    '{ }',
    '{"a":1}',
    '{"a":1,}',
    '{"a" 1}',
    '{"a"}',
    '{a:1}',
    '{1:1}',
    '{"a":}',
    '{"a":1',
    '{"a":1 "b":2}',
    '{',
    '}',
    '{]',
  ],
  ...[
    '{"a":1,"a":2}',
    '{"__proto__":1,"constructor":2}',
    '{"":1}',
    '{"a":null}',
    '{"1":1}',
    '{"a":{"b":[1,{"c":2}]}}',
    '\t{\n"a"\r:\n1 }',
    '{"a":1}{',
    '{"\\u0041":1}',
  ],
  ...[
    '"',
    '"a',
    '"a"',
    '"a\nb"',
    '"\\n\\t\\r\\b\\f\\/\\\\\\""',
    '"\\x"',
    '"\\',
    '"\\u"',
    '"\\u12"',
    '"\\u0041"',
    '"\\u00e9"',
    '"\\u20AC"',
  ],
  ...[
    '"\\ud83d\\ude00"',
    '"\\ud83d"',
    '"\\ud83d\\u0041"',
    '"\\ude00"',
    '"\\ud83d\\n"',
    '"\\u0000"',
    '"\xe9\xff"',
    '"a\0b"',
    '1\0x',
    '\x001',
  ],
  ...[
    '\0',
    '"\x01"',
    '{"a":1}\0x',
    'a\0',
    '[1,"a\\q"]',
    '{"a\\q":1}',
    '["a" "b\\q"]',
    '/* */1',
    '[1,\0]',
    `"${'x'.repeat(100)}\\n"`,
  ],
];

const VALUES: readonly Argument[] = [
  ...[
    undefined,
    true,
    false,
    NULL_POINTER,
    0,
    -0,
    1,
    -1.5,
    0.1,
    1e14,
    2 ** 53,
    1e300,
    1 / 3,
    Infinity,
    Number.NaN,
  ],
  ...['', 'a', 'a/b"c\\d\n\r\t\b\f\x0b\0\x7f\x80\xff', `${'x'.repeat(60)}/`, 'é'],
  new LuaTable(),
  new LuaTable([1, 2, 3]),
  new LuaTable([1, undefined, 3]),
  new LuaTable([new LuaTable(), new LuaTable(['x'])]),
  new LuaTable([...Array.from({ length: 20 }, () => undefined), 1]),
  objectOf(['a', 1]),
  objectOf(['a', new LuaTable([1])]),
  objectOf([1.5, 1]),
  objectOf([0, 1]),
  objectOf([-1, 1]),
  objectOf([3, 1]),
  objectOf([10, 1]),
  objectOf([11, 1]),
  objectOf([1e10, 1]),
  objectOf([true, 1]),
  objectOf([Infinity, 1]),
  new Sourced('tostring', () => ''),
  new Sourced('{tostring}', new LuaTable([() => ''])),
];

test('objects with the keys of earlier ones, and with others', () => {
  const library = cjsonLibrary();
  const decode = library.get('decode') as LuaFunction;
  const encode = library.get('encode') as LuaFunction;
  const many = (count: number, name: string): string =>
    `{${Array.from({ length: count }, (_, i) => `"${name}${i}":${i}`).join(',')}}`;
  for (const text of [
    ...[
      '{"a":1,"b":2}',
      '{"a":1,"b":3}',
      '{"a":1,"bc":2}',
      '{"a":1}',
      '{"b":1,"a":2}',
      '{"a":1,"b":2,"c":3}',
    ],
    ...[
      '{"a":{"a":{"a":1}},"b":[{"a":1},{"a":2,"b":3}]}',
      '{"a\\"b":1}',
      '{"a\\"b":2}',
      '{"a":1,"":2}',
      '{"a":1,"":3}',
    ],
    ...[many(31, 'k'), many(33, 'k'), many(40, 'k'), many(33, 'k')],
    // More objects than there are shared lists of keys.
    ...Array.from({ length: 1200 }, (_, i) => `{"id${i}":1,"x":2}`),
  ]) {
    expect(encode(decode(text) as LuaValue)).toBe(text);
  }
  expect(encode(decode('{"a":1,"b":2,"a":3}') as LuaValue)).toBe('{"a":3,"b":2}');
});

test('a table that contains itself is an error', () => {
  const table = new LuaTable();
  table.set('a', table);
  expect(answerOf(call('encode', table))).toBe(
    'error "Cannot serialise, excessive nesting (1001)"',
  );
});

describeOnReference('like the cjson of Valkey', (server) => {
  const real = new RealLua(server);

  test('odd arguments', async () => {
    await real.expectSame(
      [
        call('encode', 'x'),
        call('decode', '1'),
        call('encode_sparse_array', true, 3, 20),
        call('encode_max_depth', 5),
        call('decode_max_depth', 5),
        call('encode_number_precision', 5),
        call('encode_keep_buffer', false),
        call('encode_invalid_numbers', 'null'),
        call('decode_invalid_numbers', false),
      ].flatMap(withOddArguments),
    );
  });

  test('decoding', async () => {
    await real.expectSame(
      TEXTS.flatMap((text) => [
        call('decode', text),
        callWith([['decode_invalid_numbers', false]], 'decode', text),
      ]),
    );
  });

  test('encoding', async () => {
    await real.expectSame(
      VALUES.flatMap((value) => [
        call('encode', value),
        callWith([['encode_number_precision', 3]], 'encode', value),
        callWith([['encode_invalid_numbers', true]], 'encode', value),
        callWith([['encode_invalid_numbers', 'null']], 'encode', value),
        callWith([['encode_sparse_array', true]], 'encode', value),
        callWith([['encode_sparse_array', false, 0]], 'encode', value),
        callWith([['encode_sparse_array', false, 1, 0]], 'encode', value),
      ]),
    );
  });

  test('depth', async () => {
    const array = (inner: LuaValue): LuaTable => new LuaTable([inner]);
    const object = (inner: LuaValue): LuaTable => objectOf(['a', inner]);
    const build = (depth: number, item: string, wrap: (inner: LuaValue) => LuaTable): Sourced =>
      new Sourced(
        `(function() local t = 1 for i = 1, ${depth} do t = {${item}t} end return t end)()`,
        nested(depth, wrap),
      );
    const deep: readonly Setting[] = [
      ['encode_max_depth', 1e6],
      ['decode_max_depth', 1e6],
    ];
    await real.expectSame([
      ...[1000, 1001].map((depth) => call('encode', build(depth, '', array))),
      ...[7997, 7998].map((depth) => callWith(deep, 'encode', build(depth, '', array))),
      ...[3999, 4000].map((depth) => callWith(deep, 'encode', build(depth, 'a=', object))),
      callWith([['encode_max_depth', 2]], 'encode', build(3, '', array)),
      ...[1000, 1001].map((depth) => call('decode', '['.repeat(depth))),
      ...[7998, 7999].map((depth) => callWith(deep, 'decode', '['.repeat(depth))),
      ...[3999, 4000].map((depth) => callWith(deep, 'decode', '{"a":'.repeat(depth))),
      ...[3999, 4000].map((depth) => callWith(deep, 'decode', `${'[{"a":'.repeat(depth)}`)),
      callWith([['decode_max_depth', 2]], 'decode', ' [ [ [ 1 ] ] ]'),
    ]);
  });

  test('random texts', async () => {
    const json = fc.json({ maxDepth: 4 }).map((text) => Buffer.from(text).toString('latin1'));
    const damaged = fc
      .tuple(json, fc.nat(), fc.constantFrom(...'{}[]:,"\\ue1-.0n t\0'))
      .map(([text, place, letter]) => {
        const at = place % (text.length + 1);
        return text.slice(0, at) + letter + text.slice(at + (place % 2));
      });
    const numbers = fc.oneof(
      fc.double().map(String),
      fc.stringMatching(/^-?[0-9]{1,17}(\.[0-9]{0,17})?([eE][-+]?[0-9]{1,3})?$/),
    );
    await real.expectSame(
      [...fc.sample(json, 700), ...fc.sample(damaged, 2000), ...fc.sample(numbers, 1500)].map(
        (text) => call('decode', text),
      ),
    );
  });

  test('random values', async () => {
    // C has keys in another order, so no object has more than one.
    const { value } = fc.letrec<{ value: LuaValue }>((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        fc.double({ noNaN: true, noDefaultInfinity: true }),
        fc.integer(),
        fc.boolean(),
        fc.string({ unit: fc.nat(255).map((code) => String.fromCharCode(code)) }),
        fc.array(tie('value'), { maxLength: 4 }).map((items) => new LuaTable(items)),
        fc
          .tuple(fc.string({ unit: 'grapheme-ascii' }), tie('value'))
          .map((field) => objectOf(field)),
      ),
    }));
    await real.expectSame(fc.sample(value, 2000).map((sample) => call('encode', sample)));
  });
});
