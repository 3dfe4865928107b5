// The command line of `npm run soak`: what is asked for, or one sentence that says what is wrong with it.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  redisServer,
  type ServerKind,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

/** How a slot moves: by CLUSTER MIGRATESLOTS, or by SETSLOT and MIGRATE. */
export type MoveKind = 'atomic' | 'keys';

export interface SoakArguments {
  readonly rounds: number;
  /** Null: until the rounds are done. */
  readonly minutes: number | null;
  readonly kind: ServerKind;
  readonly wait: boolean;
  /** With durable writes. */
  readonly durable?: true;
  /** Of each primary; default 1. */
  readonly replicas?: number;
  readonly seed: number;
  readonly nodeTimeoutMs: number;
  readonly writers: number;
  readonly libraries: boolean;
  /** Further directives for the nodes. */
  readonly directives: readonly string[];
  /** For `bullmq`. */
  readonly moves: readonly MoveKind[];
}

/** A command line that cannot be carried out. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly code = 'USAGE';
}

export const HELP = `npm run soak [-- options]
npm run soak -- migration [--rounds N] [--minutes M] [--seed N]
npm run soak -- proxy [--rounds N] [--minutes M] [--servers KIND] [--node-timeout MS]
npm run soak -- bullmq [--rounds N] [--minutes M] [--servers KIND] [--moves KIND] [--seed N]

Kills, pauses or loses primaries at random while clients write, and explains every acknowledged write that is missing in the end.
With 'migration' it moves slots back and forth instead, among our nodes and a real one, and looks for keys that are lost, doubled or changed.
With 'proxy' 100 clients check every reply that they get through the proxy, while the same happens to primaries and slots move.
With 'bullmq' real BullMQ runs for ten minutes, directly and through the proxy, while the slots of its queues move back and forth and
primaries fail over by command. Every job must run exactly once.

  --rounds N          how many faults (20)
  --minutes M         end after this time, if the rounds are not done before
  --servers KIND      slotmesh, redis, valkey, or the path of a server program (slotmesh)
  --moves KIND        for 'bullmq': atomic (CLUSTER MIGRATESLOTS), keys (SETSLOT and MIGRATE) or both (both)
  --wait              a write counts only when WAIT says that every replica has it: then none may be missing
  --durable           with durable writes: none may be missing. The same faults then strike Valkey 9.1, for comparison
  --replicas N        of each primary (1)
  --seed N            decides which primary, which fault, and when (1)
  --node-timeout MS   cluster-node-timeout (2000; 15000 for 'bullmq')
  --writers N         clients that write (20)
  --no-libraries      without the writers that are ioredis, iovalkey, node-redis, and redis-cli
  --directive 'NAME VALUE'   a further directive for all nodes; may be given again
  --help              this text

Ends with 1 where anything is unexplained, and names the seed.`;

const KINDS = new Map([
  ['slotmesh', slotmeshNode],
  ['redis', redisServer],
  ['valkey', { name: 'valkey-server', command: 'valkey-server', args: [] }],
]);

const MOVES = new Map<string, readonly MoveKind[]>([
  ['atomic', ['atomic']],
  ['keys', ['keys']],
  ['both', ['atomic', 'keys']],
]);

function serverKind(servers: string): ServerKind {
  const kind = KINDS.get(servers);
  if (kind !== undefined) return kind;
  const command = resolve(process.env.INIT_CWD ?? '', servers);
  if (servers.includes('/') && existsSync(command)) return { name: servers, command, args: [] };
  throw new UsageError(`--servers takes slotmesh, redis, valkey or a program, not '${servers}'`);
}

/** Null where help is asked for. The default minutes apply only if no rounds are given. Throws UsageError. */
export function parseArguments(
  words: readonly string[],
  defaults: { readonly minutes?: number; readonly nodeTimeoutMs?: number } = {},
): SoakArguments | null {
  const values = new Map<string, string>();
  const directives: string[] = [];
  const rest = [...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, inline] = /^(--[a-z-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === '--help') return null;
    const takesValue = VALUED.has(name);
    if (!takesValue && !FLAGS.has(name))
      throw new UsageError(`unknown option '${word}'; see --help`);
    if (!takesValue) {
      values.set(name, '');
      continue;
    }
    const value = inline ?? rest.shift();
    if (value === undefined || value === '') throw new UsageError(`${name} needs a value`);
    if (name !== '--directive') {
      values.set(name, value);
      continue;
    }
    const [directive, ...args] = value.split(' ');
    directives.push(`--${directive}`, ...args);
  }
  const number = (name: string, missing: number, min: number, max: number): number => {
    const text = values.get(name);
    if (text === undefined) return missing;
    const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
    if (value >= min && value <= max) return value;
    throw new UsageError(`${name} takes a whole number from ${min} to ${max}, not '${text}'`);
  };
  if (defaults.minutes !== undefined && !values.has('--rounds') && !values.has('--minutes')) {
    values.set('--minutes', String(defaults.minutes));
  }
  const moves = MOVES.get(values.get('--moves') ?? 'both');
  if (moves === undefined) {
    throw new UsageError(`--moves takes atomic, keys or both, not '${values.get('--moves')}'`);
  }
  if (values.has('--durable') && (values.get('--servers') ?? 'slotmesh') !== 'slotmesh') {
    throw new UsageError('only slotmesh has --durable');
  }
  return {
    kind: serverKind(values.get('--servers') ?? 'slotmesh'),
    directives,
    moves,
    wait: values.has('--wait'),
    ...(values.has('--durable') && { durable: true }),
    ...(values.has('--replicas') && { replicas: number('--replicas', 1, 1, 5) }),
    libraries: !values.has('--no-libraries'),
    minutes: values.has('--minutes') ? number('--minutes', 1, 1, 100_000) : null,
    rounds: number('--rounds', values.has('--minutes') ? 1_000_000 : 20, 1, 1_000_000),
    seed: number('--seed', 1, 0, 2 ** 32 - 1),
    nodeTimeoutMs: number('--node-timeout', defaults.nodeTimeoutMs ?? 2000, 500, 600_000),
    writers: number('--writers', 20, 1, 1000),
  };
}

const VALUED = new Set([
  ...['--rounds', '--minutes', '--servers', '--seed', '--node-timeout', '--writers'],
  '--directive',
  '--moves',
  '--replicas',
]);
const FLAGS = new Set(['--wait', '--durable', '--no-libraries']);
