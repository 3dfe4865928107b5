// Values as bytes that another server understands. Facts as Redis 7.0.15 gives them, words our own.

import { arg, key, token } from '../arguments.ts';
import { keyAt } from '../key-spec.ts';
import type { Row } from '../row.ts';

const RESTORE_ARGUMENTS = [
  key('key'),
  arg('ttl', 'integer'),
  arg('serialized-value'),
  token('replace', 'REPLACE', { since: '3.0.0', flags: 'optional' }),
  token('absttl', 'ABSTTL', { since: '5.0.0', flags: 'optional' }),
  arg('seconds', 'integer', { token: 'IDLETIME', since: '5.0.0', flags: 'optional' }),
  arg('frequency', 'integer', { token: 'FREQ', since: '5.0.0', flags: 'optional' }),
];

export const DUMPS = [
  {
    name: 'dump',
    arity: 2,
    flags: 'readonly',
    tips: 'nondeterministic_output',
    keys: [keyAt(1, 'RO access')],
    since: '2.6.0',
    summary: 'Returns a value as bytes that RESTORE takes',
    complexity: 'O(N), N bytes',
    arguments: [key('key')],
  },
  {
    name: 'restore',
    arity: -4,
    flags: 'write denyoom',
    categories: 'keyspace dangerous',
    keys: [keyAt(1, 'OW update')],
    since: '2.6.0',
    summary: 'Creates a key from the bytes that DUMP returned',
    complexity: 'O(N), N bytes',
    arguments: RESTORE_ARGUMENTS,
  },
  {
    name: 'restore-asking',
    arity: -4,
    flags: 'write denyoom asking',
    categories: 'keyspace dangerous',
    keys: [keyAt(1, 'OW update')],
    since: '3.0.0',
    group: 'server',
    summary: 'Combines ASKING and RESTORE; MIGRATE sends it to the node that imports a slot',
    complexity: 'O(N), N bytes',
    docFlags: 'syscmd',
    arguments: RESTORE_ARGUMENTS,
  },
] as const satisfies readonly Row[];
