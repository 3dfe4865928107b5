// HyperLogLog. Facts as Redis 7.0.15 gives them, words our own.

import { arg, key } from '../arguments.ts';
import { keyAt, keyRange } from '../key-spec.ts';
import type { Row } from '../row.ts';

export const HYPERLOGLOG = [
  {
    name: 'pfadd',
    arity: -2,
    flags: 'write denyoom fast',
    keys: [keyAt(1, 'RW insert')],
    since: '2.8.9',
    summary: 'Adds elements to a HyperLogLog',
    complexity: 'O(1) for each element',
    arguments: [key('key'), arg('element', 'string', { flags: 'optional multiple' })],
  },
  {
    name: 'pfcount',
    arity: -2,
    flags: 'readonly',
    keys: [keyRange(1, -1, 'RW access')],
    since: '2.8.9',
    summary: 'Estimates how many different elements HyperLogLogs have seen together',
    complexity: 'O(1) for one key, O(N) for N keys',
    arguments: [key('key', { flags: 'multiple' })],
  },
  {
    name: 'pfdebug',
    arity: 3,
    flags: 'write denyoom admin',
    keys: [keyAt(2, 'RW access')],
    since: '2.8.9',
    summary: 'Shows or converts the inside of a HyperLogLog, for tests',
    complexity: 'O(1)',
    arguments: [arg('subcommand', 'string'), key('key')],
    docFlags: 'syscmd',
  },
  {
    name: 'pfmerge',
    arity: -2,
    flags: 'write denyoom',
    keys: [keyAt(1, 'RW access insert'), keyRange(2, -1, 'RO access')],
    since: '2.8.9',
    summary: 'Merges HyperLogLogs into one',
    complexity: 'O(N), N keys',
    arguments: [key('destkey'), key('sourcekey', { keySpec: 1, flags: 'multiple' })],
  },
  {
    name: 'pfselftest',
    arity: 1,
    flags: 'admin',
    since: '2.8.9',
    summary: 'Checks that HyperLogLogs count as they should, for tests',
    complexity: 'O(1)',
    docFlags: 'syscmd',
  },
] as const satisfies readonly Row[];
