// Transactions. Facts as Valkey 9.1 gives them, words our own.

import { key } from '../arguments.ts';
import { keyRange } from '../key-spec.ts';
import type { Row } from '../row.ts';

export const TRANSACTIONS = [
  {
    name: 'multi',
    arity: 1,
    flags: 'noscript loading stale fast no_multi allow_busy',
    since: '1.2.0',
    summary: 'Begins a transaction',
    complexity: 'O(1)',
  },
  {
    name: 'exec',
    arity: 1,
    flags: 'noscript loading stale skip_commandlog',
    since: '1.2.0',
    summary: 'Runs the commands of a transaction',
    complexity: 'as the commands',
  },
  {
    name: 'discard',
    arity: 1,
    flags: 'noscript loading stale fast allow_busy',
    since: '2.0.0',
    summary: 'Forgets the commands of a transaction',
    complexity: 'O(N), N commands queued',
  },
  {
    name: 'watch',
    arity: -2,
    flags: 'noscript loading stale fast no_multi allow_busy',
    keys: [keyRange(1, -1, 'RO')],
    since: '2.2.0',
    summary: 'Lets the next transaction run only if keys stay as they are',
    complexity: 'O(N), N keys',
    arguments: [key('key', { flags: 'multiple' })],
  },
  {
    name: 'unwatch',
    arity: 1,
    flags: 'noscript loading stale fast allow_busy',
    since: '2.2.0',
    summary: 'Forgets the watched keys',
    complexity: 'O(N), N keys watched',
  },
] as const satisfies readonly Row[];
