// Strings as sequences of bits. Facts as Redis 7.0.15 gives them, words our own.

import { arg, block, key, oneOf, token } from '../arguments.ts';
import { keyAt, keyRange } from '../key-spec.ts';
import type { Row } from '../row.ts';

export const BITMAPS = [
  {
    name: 'setbit',
    arity: 4,
    flags: 'write denyoom',
    keys: [keyAt(1, 'RW access update')],
    since: '2.2.0',
    summary: 'Sets or clears one bit of a string',
    complexity: 'O(1)',
    arguments: [key('key'), arg('offset', 'integer'), arg('value', 'integer')],
  },
  {
    name: 'getbit',
    arity: 3,
    flags: 'readonly fast',
    keys: [keyAt(1, 'RO access')],
    since: '2.2.0',
    summary: 'Returns one bit of a string',
    complexity: 'O(1)',
    arguments: [key('key'), arg('offset', 'integer')],
  },
  {
    name: 'bitcount',
    arity: -2,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '2.6.0',
    summary: 'Counts the set bits of a string',
    complexity: 'O(N), N bytes',
    arguments: [
      key('key'),
      block(
        'index',
        [
          arg('start', 'integer'),
          arg('end', 'integer'),
          oneOf('index_unit', [token('byte', 'BYTE'), token('bit', 'BIT')], {
            since: '7.0.0',
            flags: 'optional',
          }),
        ],
        { flags: 'optional' },
      ),
    ],
  },
  {
    name: 'bitpos',
    arity: -3,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '2.8.7',
    summary: 'Finds the first bit that is set, or clear',
    complexity: 'O(N), N bytes',
    arguments: [
      key('key'),
      arg('bit', 'integer'),
      block(
        'index',
        [
          arg('start', 'integer'),
          block(
            'end_index',
            [
              arg('end', 'integer'),
              oneOf('index_unit', [token('byte', 'BYTE'), token('bit', 'BIT')], {
                since: '7.0.0',
                flags: 'optional',
              }),
            ],
            { flags: 'optional' },
          ),
        ],
        { flags: 'optional' },
      ),
    ],
  },
  {
    name: 'bitop',
    arity: -4,
    flags: 'write denyoom',
    keys: [keyAt(2, 'OW update'), keyRange(3, -1, 'RO access')],
    since: '2.6.0',
    summary: 'Combines strings bit by bit',
    complexity: 'O(N), N bytes of the longest string',
    arguments: [
      oneOf('operation', [
        ...['AND', 'OR', 'XOR', 'NOT'].map((word) => token(word.toLowerCase(), word)),
        ...['DIFF', 'DIFF1', 'ANDOR', 'ONE'].map((word) =>
          token(word.toLowerCase(), word, { since: '8.2.0' }),
        ),
      ]),
      key('destkey'),
      key('key', { flags: 'multiple', keySpec: 1 }),
    ],
  },
  {
    name: 'bitfield',
    arity: -2,
    flags: 'write denyoom',
    keys: [
      keyAt(1, 'RW access update variable_flags', 'It is only read if all operations are GET'),
    ],
    since: '3.2.0',
    summary: 'Reads and changes integers of any width inside a string',
    complexity: 'O(1) an operation',
    arguments: [
      key('key'),
      oneOf(
        'operation',
        [
          block('encoding_offset', [arg('encoding'), arg('offset', 'integer')], { token: 'GET' }),
          block('write', [
            oneOf(
              'wrap_sat_fail',
              [token('wrap', 'WRAP'), token('sat', 'SAT'), token('fail', 'FAIL')],
              { token: 'OVERFLOW', flags: 'optional' },
            ),
            oneOf('write_operation', [
              block(
                'encoding_offset_value',
                [arg('encoding'), arg('offset', 'integer'), arg('value', 'integer')],
                { token: 'SET' },
              ),
              block(
                'encoding_offset_increment',
                [arg('encoding'), arg('offset', 'integer'), arg('increment', 'integer')],
                { token: 'INCRBY' },
              ),
            ]),
          ]),
        ],
        { flags: 'optional multiple' },
      ),
    ],
  },
  {
    name: 'bitfield_ro',
    arity: -2,
    flags: 'readonly fast',
    keys: [keyAt(1, 'RO access')],
    since: '6.0.0',
    summary: 'Reads integers of any width inside a string',
    complexity: 'O(1) an operation',
    arguments: [
      key('key'),
      block('encoding_offset', [arg('encoding'), arg('offset', 'integer')], {
        token: 'GET',
        flags: 'optional multiple multiple_token',
      }),
    ],
  },
] as const satisfies readonly Row[];
