// CLIENT and its subcommands. Facts as Valkey 9.1 gives them, words our own.

import { type ArgumentSpec, arg, oneOf, token } from '../arguments.ts';
import { help, type Row } from '../row.ts';

const TYPES = ['normal', 'master', 'primary', 'slave', 'replica', 'pubsub'].map((name) =>
  token(name, name.toUpperCase()),
);

/** The filters that have an opposite, with `prefix` before their words. */
function negatableFilters(prefix: '' | 'NOT-'): ArgumentSpec[] {
  const named = (word: string, flags = 'optional') => ({ token: prefix + word, flags });
  return [
    oneOf('client-type', TYPES, named('TYPE')),
    arg('client-id', 'integer', named('ID', 'optional multiple')),
    arg('username', 'string', named('USER')),
    arg('addr', 'string', named('ADDR')),
    arg('laddr', 'string', named('LADDR')),
    arg('name', 'string', named('NAME')),
    arg('flags', 'string', named('FLAGS')),
    arg('lib-name', 'string', named('LIB-NAME')),
    arg('lib-ver', 'string', named('LIB-VER')),
    arg('db', 'integer', named('DB')),
    arg('capa', 'string', named('CAPA')),
    arg('ip', 'string', named('IP')),
  ];
}

/** Of CLIENT LIST and CLIENT KILL. */
const FILTERS: readonly ArgumentSpec[] = [
  ...negatableFilters(''),
  oneOf('skipme', [token('yes', 'YES'), token('no', 'NO')], { token: 'SKIPME', flags: 'optional' }),
  arg('maxage', 'integer', { token: 'MAXAGE', flags: 'optional' }),
  arg('idle', 'integer', { token: 'IDLE', flags: 'optional' }),
  ...negatableFilters('NOT-'),
];

export const CLIENT = [
  {
    name: 'client',
    arity: -2,
    since: '2.4.0',
    summary: 'Looks at connections and changes them',
    complexity: 'as the subcommand',
    subcommands: [
      {
        name: 'caching',
        arity: 3,
        flags: 'noscript loading stale allow_busy',
        since: '6.0.0',
        summary: 'Says whether the next command is tracked',
        complexity: 'O(1)',
        arguments: [oneOf('mode', [token('yes', 'YES'), token('no', 'NO')])],
      },
      {
        name: 'capa',
        arity: -3,
        flags: 'noscript loading stale allow_busy',
        since: '8.0.0',
        summary: 'Announces what the client can do, such as following a REDIRECT',
        complexity: 'O(N), N capabilities',
        arguments: [arg('capability', 'string', { flags: 'multiple' })],
      },
      {
        name: 'getname',
        arity: 2,
        flags: 'noscript loading stale allow_busy',
        since: '2.6.9',
        summary: 'Tells the name of the connection',
        complexity: 'O(1)',
      },
      {
        name: 'getredir',
        arity: 2,
        flags: 'noscript loading stale allow_busy',
        since: '6.0.0',
        summary: 'Tells which client gets the invalidation messages',
        complexity: 'O(1)',
      },
      help('5.0.0'),
      {
        name: 'id',
        arity: 2,
        flags: 'noscript loading stale allow_busy',
        since: '5.0.0',
        summary: 'Tells the number of the connection',
        complexity: 'O(1)',
      },
      {
        name: 'import-source',
        arity: 3,
        flags: 'noscript loading stale',
        since: '8.1.0',
        summary: 'Marks the connection as the source of an import, which sees expired keys',
        complexity: 'O(1)',
        arguments: [oneOf('enabled', [token('on', 'ON'), token('off', 'OFF')])],
      },
      {
        name: 'info',
        arity: 2,
        flags: 'noscript loading stale',
        tips: 'nondeterministic_output',
        since: '6.2.0',
        summary: 'Describes this connection',
        complexity: 'O(1)',
      },
      {
        name: 'kill',
        arity: -3,
        flags: 'admin noscript loading stale',
        since: '2.4.0',
        summary: 'Closes connections that pass filters',
        complexity: 'O(N), N connections',
        arguments: [
          oneOf('filter', [
            arg('ip:port', 'string', { deprecatedSince: '2.8.12' }),
            oneOf('new-format', FILTERS, { flags: 'multiple' }),
          ]),
        ],
      },
      {
        name: 'list',
        arity: -2,
        flags: 'admin noscript loading stale',
        tips: 'nondeterministic_output',
        since: '2.4.0',
        summary: 'Describes the connections that pass filters',
        complexity: 'O(N), N connections',
        arguments: FILTERS,
      },
      {
        name: 'no-evict',
        arity: 3,
        flags: 'admin noscript loading stale allow_busy',
        since: '7.0.0',
        summary: 'Exempts the connection from being closed for want of memory',
        complexity: 'O(1)',
        arguments: [oneOf('enabled', [token('on', 'ON'), token('off', 'OFF')])],
      },
      {
        name: 'no-touch',
        arity: 3,
        flags: 'noscript loading stale allow_busy',
        since: '7.2.0',
        summary: 'Says whether commands of the connection count as use of a key',
        complexity: 'O(1)',
        arguments: [oneOf('enabled', [token('on', 'ON'), token('off', 'OFF')])],
      },
      {
        name: 'pause',
        arity: -3,
        flags: 'admin noscript loading stale',
        since: '2.9.50',
        summary: 'Holds the commands of clients back for a time',
        complexity: 'O(1)',
        arguments: [
          arg('timeout', 'integer'),
          oneOf('mode', [token('write', 'WRITE'), token('all', 'ALL')], {
            since: '6.2.0',
            flags: 'optional',
          }),
        ],
      },
      {
        name: 'reply',
        arity: 3,
        flags: 'noscript loading stale no_multi allow_busy',
        since: '3.2.0',
        summary: 'Says whether commands are answered',
        complexity: 'O(1)',
        arguments: [
          oneOf('on_off_skip', [token('on', 'ON'), token('off', 'OFF'), token('skip', 'SKIP')]),
        ],
      },
      {
        name: 'setinfo',
        arity: 4,
        flags: 'noscript loading stale allow_busy',
        tips: 'request_policy:all_nodes response_policy:all_succeeded',
        since: '7.2.0',
        summary: 'Names the library that the client uses, or its version',
        complexity: 'O(1)',
        arguments: [
          oneOf('attr', [
            arg('libname', 'string', { token: 'LIB-NAME' }),
            arg('libver', 'string', { token: 'LIB-VER' }),
          ]),
        ],
      },
      {
        name: 'setname',
        arity: 3,
        flags: 'noscript loading stale allow_busy',
        tips: 'request_policy:all_nodes response_policy:all_succeeded',
        since: '2.6.9',
        summary: 'Names the connection',
        complexity: 'O(1)',
        arguments: [arg('connection-name')],
      },
      {
        name: 'tracking',
        arity: -3,
        flags: 'noscript loading stale',
        since: '6.0.0',
        summary: 'Turns invalidation messages for client caches on and off',
        complexity: 'O(1)',
        arguments: [
          oneOf('status', [token('on', 'ON'), token('off', 'OFF')]),
          arg('client-id', 'integer', { token: 'REDIRECT', flags: 'optional' }),
          arg('prefix', 'string', { token: 'PREFIX', flags: 'optional multiple multiple_token' }),
          token('bcast', 'BCAST', { flags: 'optional' }),
          token('optin', 'OPTIN', { flags: 'optional' }),
          token('optout', 'OPTOUT', { flags: 'optional' }),
          token('noloop', 'NOLOOP', { flags: 'optional' }),
        ],
      },
      {
        name: 'trackinginfo',
        arity: 2,
        flags: 'noscript loading stale',
        since: '6.2.0',
        summary: 'Describes the tracking of this connection',
        complexity: 'O(1)',
      },
      {
        name: 'unblock',
        arity: -3,
        flags: 'admin noscript loading stale',
        since: '5.0.0',
        summary: 'Wakes a client that waits in a blocking command',
        complexity: 'O(1)',
        arguments: [
          arg('client-id', 'integer'),
          oneOf('timeout_error', [token('timeout', 'TIMEOUT'), token('error', 'ERROR')], {
            flags: 'optional',
          }),
        ],
      },
      {
        name: 'unpause',
        arity: 2,
        flags: 'admin noscript loading stale',
        since: '6.2.0',
        summary: 'Lets held back commands go on',
        complexity: 'O(N), N held clients',
      },
    ],
  },
] as const satisfies readonly Row[];
