// Generates docs/configuration.md from the table of directives. A test compares the two; with UPDATE_DOCS=1 it writes the page.

import type { Directive } from '../../../../packages/server/src/config/directive.ts';
import {
  DIRECTIVES,
  RETIRED_DIRECTIVES,
} from '../../../../packages/server/src/config/table/index.ts';

/** Directives that are refused, or that have another effect than in Redis. */
const DIFFERENCES: readonly (readonly [what: string, how: string])[] = [
  ['`tls-port`, `tls-cluster`, `tls-replication`', 'only their defaults: there is no TLS.'],
  ['`daemonize yes`', 'refused: the process that is started is the server.'],
  ['`aclfile`, `user`', 'refused, except for the line about `default` that redis-server writes.'],
  ['`rename-command`, `loadmodule`', 'refused: a rule that is not enforced must not seem to be.'],
  ['`appendonly yes`', '**has no effect**, and the log says so: there is no append-only file.'],
  [
    '`repl-diskless-load swapdb`',
    'as `disabled`: the old data stay until the new are in a file, and are dropped before it is loaded.',
  ],
  [
    '`propagation-error-behavior`, `replica-ignore-disk-write-errors`',
    'a replica [never skips a command](replication.md#when-a-replica-cannot-follow).',
  ],
  ['`dir`', 'the process keeps its working directory; all other paths are relative to `dir`.'],
  [
    '`cluster-write-lease`, `slotmesh-*`',
    'only in slotmesh: see [failover](failover.md#directives) and [resharding](resharding.md#atomically).',
  ],
  ['`cluster-manual-failover-timeout`', 'as in Valkey 9; fixed in Redis.'],
  ['`cluster-slot-stats-enabled`', 'see [slot statistics](monitoring.md#slot-statistics).'],
];

/** Directives that take only their default, and so are not among those that are accepted. */
const REFUSED = new Set(['tls-port', 'tls-cluster', 'tls-replication', 'daemonize', 'aclfile']);

/** The page, as Markdown. */
export function directivesPage(): string {
  const used = DIRECTIVES.filter((one) => one.used);
  const accepted = DIRECTIVES.filter((one) => !one.used && !REFUSED.has(one.name));
  return `# Configuration

A node takes a file, and then \`--directive value\` pairs that override it: \`slotmesh node redis.conf --port 7000\`. The file \`-\` is standard input.
\`include\` and CONFIG GET, SET and REWRITE work as in Redis. All directives of Redis 7.0 to 8.8 and of Valkey up to 9.1 are known, also by their older names.
An unknown one ends the start with its line.

## What differs

${DIFFERENCES.map(([what, how]) => `- ${what}: ${how}`).join('\n')}

## In use

CONFIG SET can change them, unless the table says otherwise.

| directive | default |
|---|---|
${used.map(row).join('\n')}

## Accepted, without an effect

These are stored and shown, so that existing files and tools work. What they control does not exist here, or needs no setting.

${accepted.map(({ name }) => name).join(', ')}.

These of older servers are ignored: ${[...RETIRED_DIRECTIVES].join(', ')}.
`;
}

function row({ name, standard, fixed, guarded }: Directive): string {
  const value =
    name === 'dir' ? 'the working directory' : standard === '' ? 'none' : `\`${standard}\``;
  const note = fixed ? ' (at the start only)' : guarded ? ' (`enable-protected-configs`)' : '';
  return `| \`${name}\`${note} | ${value} |`;
}
