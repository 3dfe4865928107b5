// The connection itself. Facts as Redis 7.0.15 gives them, words our own.

import { arg, block } from '../arguments.ts';
import type { Row } from '../row.ts';

export const CONNECTION = [
  {
    name: 'hello',
    arity: -1,
    flags: 'noscript loading stale fast no_auth allow_busy',
    since: '6.0.0',
    summary: 'Chooses the protocol, and may log in and name the connection',
    complexity: 'O(1)',
    arguments: [
      block(
        'arguments',
        [
          arg('protover', 'integer'),
          block('username_password', [arg('username'), arg('password')], {
            token: 'AUTH',
            flags: 'optional',
          }),
          arg('clientname', 'string', { token: 'SETNAME', flags: 'optional' }),
        ],
        { flags: 'optional' },
      ),
    ],
  },
  {
    name: 'auth',
    arity: -2,
    flags: 'noscript loading stale fast no_auth allow_busy',
    since: '1.0.0',
    summary: 'Logs the connection in',
    complexity: 'O(1)',
    arguments: [arg('username', 'string', { since: '6.0.0', flags: 'optional' }), arg('password')],
  },
  {
    name: 'ping',
    arity: -1,
    flags: 'fast',
    tips: 'request_policy:all_shards response_policy:all_succeeded',
    since: '1.0.0',
    summary: 'Answers, to show that the server is there',
    complexity: 'O(1)',
    arguments: [arg('message', 'string', { flags: 'optional' })],
  },
  {
    name: 'echo',
    arity: 2,
    flags: 'loading stale fast',
    since: '1.0.0',
    summary: 'Answers with its argument',
    complexity: 'O(1)',
    arguments: [arg('message')],
  },
  {
    name: 'select',
    arity: 2,
    flags: 'loading stale fast allow_busy',
    since: '1.0.0',
    summary: 'Chooses the database of the connection',
    complexity: 'O(1)',
    arguments: [arg('index', 'integer')],
  },
  {
    name: 'quit',
    arity: -1,
    flags: 'noscript loading stale fast no_auth allow_busy',
    since: '1.0.0',
    summary: 'Closes the connection after the reply',
    complexity: 'O(1)',
  },
  {
    name: 'reset',
    arity: 1,
    flags: 'noscript loading stale fast no_auth allow_busy',
    since: '6.2.0',
    summary: 'Puts the connection back into its first state',
    complexity: 'O(1)',
  },
] as const satisfies readonly Row[];
