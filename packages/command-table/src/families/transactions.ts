// Transactions. Facts as Valkey 9.1 gives them, words our own.

import { key } from '../arguments.ts';
import type { CommandFacts } from '../facts.ts';
import { keyRange } from '../key-spec.ts';

export const TRANSACTIONS = [
  {
    name: 'multi',
    arity: 1,
    flags: 'noscript loading stale fast no_multi allow_busy',
    categories: 'transaction',
    since: '1.2.0',
    group: 'transactions',
    summary: 'Begins a transaction',
    complexity: 'O(1)',
  },
  {
    name: 'exec',
    arity: 1,
    flags: 'noscript loading stale skip_commandlog',
    categories: 'transaction',
    since: '1.2.0',
    group: 'transactions',
    summary: 'Runs the commands of a transaction',
    complexity: 'as the commands',
  },
  {
    name: 'discard',
    arity: 1,
    flags: 'noscript loading stale fast allow_busy',
    categories: 'transaction',
    since: '2.0.0',
    group: 'transactions',
    summary: 'Forgets the commands of a transaction',
    complexity: 'O(N), N commands queued',
  },
  {
    name: 'watch',
    arity: -2,
    flags: 'noscript loading stale fast no_multi allow_busy',
    categories: 'transaction',
    keys: [keyRange(1, -1, 'RO')],
    since: '2.2.0',
    group: 'transactions',
    summary: 'Lets the next transaction run only if keys stay as they are',
    complexity: 'O(N), N keys',
    arguments: [key('key', { flags: 'multiple' })],
  },
  {
    name: 'unwatch',
    arity: 1,
    flags: 'noscript loading stale fast allow_busy',
    categories: 'transaction',
    since: '2.2.0',
    group: 'transactions',
    summary: 'Forgets the watched keys',
    complexity: 'O(N), N keys watched',
  },
] as const satisfies readonly CommandFacts[];
